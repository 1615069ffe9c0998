package io.nokv.jdbc;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertPathBuilderException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.sql.SQLException;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** How connections are encrypted, by properties named as in PostgreSQL's driver. Immutable. */
final class TlsSettings {
    /** Names of the properties. */
    static final Set<String> NAMES = Set.of("ssl", "sslmode", "sslrootcert", "sslcert", "sslkey");

    private static final Pattern KEY = Pattern
            .compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
    private static final char[] NO_PASSWORD = new char[0];

    private final SSLContext context;
    private final boolean checksHost;

    private TlsSettings(SSLContext context, boolean checksHost) {
        this.context = context;
        this.checksHost = checksHost;
    }

    /** Null for plain text. 08001 naming the property that cannot be used. */
    static TlsSettings of(Map<String, String> properties) throws SQLException {
        String mode = mode(properties);
        if (mode.equals("disable")) {
            return null;
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity(properties), trust(mode, properties.getOrDefault("sslrootcert", "")), null);
            return new TlsSettings(context, mode.equals("verify-full"));
        } catch (GeneralSecurityException | IOException e) {
            throw new SQLException("TLS cannot be used: " + e.getMessage(), "08001", e);
        }
    }

    /** Any property about TLS means verify-full, unless sslmode says otherwise. */
    private static String mode(Map<String, String> properties) throws SQLException {
        String ssl = properties.getOrDefault("ssl", "").trim();
        if (!Set.of("", "true", "false").contains(ssl)) {
            throw new SQLException("connection property 'ssl' must be true or false, not '" + ssl + "'", "08001");
        }
        String mode = properties.getOrDefault("sslmode", "").trim();
        switch (mode) {
            case "disable", "require", "verify-ca", "verify-full" :
                return mode;
            case "" :
                boolean named = NAMES.stream().anyMatch(name -> !properties.getOrDefault(name, "").isEmpty());
                return ssl.equals("false") || !named ? "disable" : "verify-full";
            case "allow", "prefer" :
                throw new SQLException("connection property 'sslmode': " + mode
                        + " would fall back to plain text and is not supported; use verify-full or disable", "08001");
            default :
                throw new SQLException(
                        "connection property 'sslmode' must be disable, require, verify-ca or verify-full, not '" + mode
                                + "'",
                        "08001");
        }
    }

    /** Null for the authorities that Java trusts. */
    private static TrustManager[] trust(String mode, String file) throws GeneralSecurityException, IOException {
        if (file.isEmpty()) {
            return mode.equals("require") ? new TrustManager[]{new Anybody()} : null;
        }
        KeyStore known = empty();
        int number = 0;
        for (Certificate certificate : certificates("sslrootcert", file)) {
            known.setCertificateEntry("root-" + number++, certificate);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(known);
        return factory.getTrustManagers();
    }

    /** Null without a certificate of the client. */
    private static KeyManager[] identity(Map<String, String> properties) throws GeneralSecurityException, IOException {
        String certificate = properties.getOrDefault("sslcert", "");
        String key = properties.getOrDefault("sslkey", "");
        if (certificate.isEmpty() && key.isEmpty()) {
            return null;
        }
        if (certificate.isEmpty() || key.isEmpty()) {
            throw new GeneralSecurityException("connection properties 'sslcert' and 'sslkey' must be set together");
        }
        KeyStore own = empty();
        own.setKeyEntry("client", key(key), NO_PASSWORD,
                certificates("sslcert", certificate).toArray(new Certificate[0]));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(own, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static byte[] read(String property, String file) throws IOException {
        try {
            return Files.readAllBytes(Path.of(file));
        } catch (IOException e) {
            throw new IOException("connection property '" + property + "': cannot read " + file, e);
        }
    }

    private static Collection<? extends Certificate> certificates(String property, String file)
            throws GeneralSecurityException, IOException {
        Collection<? extends Certificate> all = List.of();
        GeneralSecurityException failure = null;
        try {
            all = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(read(property, file)));
        } catch (GeneralSecurityException e) {
            failure = e;
        }
        if (all.isEmpty()) {
            throw new GeneralSecurityException(
                    "connection property '" + property + "': " + file + " contains no PEM certificate", failure);
        }
        return all;
    }

    private static PrivateKey key(String file) throws GeneralSecurityException, IOException {
        Matcher pem = KEY.matcher(new String(read("sslkey", file), StandardCharsets.ISO_8859_1));
        if (pem.find()) {
            PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1)));
            for (String algorithm : new String[]{"EC", "RSA", "EdDSA"}) {
                try {
                    return KeyFactory.getInstance(algorithm).generatePrivate(spec);
                } catch (InvalidKeySpecException e) {
                    // Of another kind.
                    continue;
                }
            }
        }
        throw new GeneralSecurityException("connection property 'sslkey': " + file
                + " contains no unencrypted PKCS #8 private key (BEGIN PRIVATE KEY)");
    }

    /** TLS over {@code plain}, after the handshake. */
    Socket wrap(Socket plain, String host, int port) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true);
        if (checksHost) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
        }
        try {
            socket.startHandshake();
        } catch (SSLException e) {
            throw new SSLException(explained(e), e);
        }
        return socket;
    }

    private static String explained(SSLException e) {
        for (Throwable t = e; t != null; t = t.getCause()) {
            if (t instanceof CertPathBuilderException) {
                return "the server's certificate is signed by an unknown certificate authority; "
                        + "set sslrootcert to the CA certificate";
            }
        }
        String message = String.valueOf(e.getMessage());
        if (message.contains("terminated the handshake")) {
            return "the server closed the connection: either its cluster has no leader, or this is not a JDBC port";
        }
        return message.contains("unrecognized SSL message")
                ? "the server does not use TLS; connect with sslmode=disable"
                : message;
    }

    /** For sslmode=require, which encrypts and does not ask who answers. */
    private static final class Anybody implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {
            throw new UnsupportedOperationException(
                    "this trust manager is used only by clients and cannot verify client certificates");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {
            // Whoever it is.
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
