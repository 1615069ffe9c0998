package io.nokv.content.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** The trust in private certificate authorities. */
final class CaBundle {
    private CaBundle() {}

    /**
     * Returns trust managers for the certificates of a PEM file, together with those of Java's trust store.
     *
     * @throws S3SettingsException if the file cannot be read, or has no certificate
     */
    static TrustManager[] trustManagers(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            List<Certificate> trusted = new ArrayList<>(
                    CertificateFactory.getInstance("X.509").generateCertificates(in));
            if (trusted.isEmpty()) {
                throw new CertificateException("the file has none");
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509TrustManager ofJava) {
                    trusted.addAll(List.of(ofJava.getAcceptedIssuers()));
                }
            }
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < trusted.size(); i++) {
                store.setCertificateEntry("authority-" + i, trusted.get(i));
            }
            factory.init(store);
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw new S3SettingsException("cannot read the certificates of the CA bundle " + file + ": " + e, e);
        }
    }
}
