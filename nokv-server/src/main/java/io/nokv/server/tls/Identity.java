package io.nokv.server.tls;

import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.CertificateUtils;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** A certificate, those of the authorities that signed it, and the private key of the first. */
record Identity(X509Certificate[] chain, PrivateKey key) {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    /** NokvException when a file holds nothing of use, or the two do not belong together. */
    static Identity read(Path certificate, Path key) {
        X509Certificate[] chain = certificates(certificate);
        PrivateKey secret = key(key);
        if (!belong(chain[0].getPublicKey(), secret)) {
            throw unusable("the private key in " + key + " does not match the certificate in " + certificate, null);
        }
        return new Identity(chain, secret);
    }

    /** Returns the earliest expiry in the chain. */
    Instant validUntil() {
        return Arrays.stream(chain).map(one -> one.getNotAfter().toInstant()).min(Instant::compareTo).orElseThrow();
    }

    /** Describes the first certificate that has expired or is not valid yet, or returns null. */
    static String outOfDate(Instant now, X509Certificate... certificates) {
        for (X509Certificate one : certificates) {
            String name = "the certificate " + one.getSubjectX500Principal().getName();
            if (now.isAfter(one.getNotAfter().toInstant())) {
                return name + " expired on " + one.getNotAfter().toInstant();
            } else if (now.isBefore(one.getNotBefore().toInstant())) {
                return name + " is not valid before " + one.getNotBefore().toInstant();
            }
        }
        return null;
    }

    static X509Certificate[] certificates(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            X509Certificate[] all = CertificateUtils.getX509Certificates(in);
            if (all.length > 0) {
                return all;
            }
        } catch (IOException | GeneralSecurityException e) {
            throw unusable(file + " contains no PEM certificate: " + e.getMessage(), e);
        }
        throw unusable(file + " contains no PEM certificate", null);
    }

    private static PrivateKey key(Path file) {
        String text;
        try {
            text = Files.readString(file);
        } catch (IOException e) {
            throw unusable(file + " cannot be read: " + e.getMessage(), e);
        }
        if (!text.contains("-----BEGIN PRIVATE KEY-----")) {
            throw unusable(file + " contains no unencrypted PKCS #8 private key (BEGIN PRIVATE KEY); "
                    + "convert other keys with \"openssl pkcs8 -topk8 -nodes\"", null);
        }
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateUtils.getPrivateKey(in);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw unusable(file + " contains no usable private key", e);
        }
    }

    private static boolean belong(PublicKey open, PrivateKey secret) {
        String algorithm = switch (secret.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> secret.getAlgorithm();
        };
        try {
            byte[] anything = {1, 2, 3};
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(secret);
            signature.update(anything);
            byte[] signed = signature.sign();
            signature.initVerify(open);
            signature.update(anything);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            // Another kind of key.
            return false;
        }
    }

    /** One spelling for each IPv6 address. */
    private static String normal(String host) {
        try {
            return InetAddress.ofLiteral(host).getHostAddress();
        } catch (IllegalArgumentException e) {
            return host.toLowerCase(Locale.ROOT);
        }
    }

    static AdvancedTlsX509TrustManager trust(AdvancedTlsX509TrustManager.Builder how) {
        try {
            return how.build();
        } catch (CertificateException e) {
            throw unusable("TLS cannot be used: " + e.getMessage(), e);
        }
    }

    /** @param cause null for none */
    static NokvException unusable(String message, Throwable cause) {
        return new NokvException(FailureCode.INVALID_ARGUMENT, message, cause);
    }

    /** Hosts and addresses that a certificate is for. */
    static List<String> names(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        List<String> names = new ArrayList<>();
        if (alternatives != null) {
            for (List<?> name : alternatives) {
                int type = (Integer) name.getFirst();
                if (type == DNS_NAME || type == IP_ADDRESS) {
                    names.add(normal((String) name.get(1)));
                }
            }
        }
        return names;
    }

    /** A name with {@code *} as its first label covers one label. */
    static boolean covers(List<String> names, String host) {
        String wanted = normal(host);
        int dot = wanted.indexOf('.');
        return names.contains(wanted) || dot > 0 && names.contains("*" + wanted.substring(dot));
    }
}
