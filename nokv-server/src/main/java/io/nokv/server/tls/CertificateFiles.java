package io.nokv.server.tls;

import com.google.common.hash.Hashing;
import io.nokv.server.config.TlsSection;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** Operations on X.509 certificates for commands. Methods throw {@link NokvException} for an unusable certificate. */
public final class CertificateFiles {
    private static final String CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";

    private CertificateFiles() {}

    /** Returns the certificates of a PEM file. There is at least one. */
    public static List<X509Certificate> read(Path file) {
        return List.of(Identity.certificates(file));
    }

    /** Returns the host names and addresses of a certificate. */
    public static List<String> hosts(X509Certificate certificate) {
        try {
            return Identity.names(certificate);
        } catch (GeneralSecurityException e) {
            throw Identity.unusable("cannot read the hosts of a certificate: " + e.getMessage(), e);
        }
    }

    /** Returns the SHA-256 of the DER encoding, as {@code sha256:HEX}. */
    public static String fingerprint(X509Certificate certificate) {
        return "sha256:" + Hashing.sha256().hashBytes(encoded(certificate));
    }

    public static String pem(List<X509Certificate> certificates) {
        return certificates.stream().map(one -> "-----BEGIN CERTIFICATE-----\n"
                + Base64.getMimeEncoder(64, new byte[]{'\n'}).encodeToString(encoded(one))
                + "\n-----END CERTIFICATE-----\n").collect(Collectors.joining());
    }

    private static byte[] encoded(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (GeneralSecurityException e) {
            throw Identity.unusable("cannot encode a certificate: " + e.getMessage(), e);
        }
    }

    public static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** Returns the file that verifies a server with this configuration, or an empty string without TLS. Its authority may be only that of clients. */
    public static String trustedFile(TlsSection server) {
        return isIssuedByAuthority(server) ? server.authority() : server.certificate();
    }

    /** Returns whether a server with this configuration would reject its own certificate if a client presented it. */
    public static boolean rejectsOwnCertificate(TlsSection server) {
        if (server.authority().isEmpty()) {
            return false;
        }
        try {
            List<String> usages = read(Path.of(server.certificate())).getFirst().getExtendedKeyUsage();
            return !isIssuedByAuthority(server)
                    || (usages != null && !usages.contains(CLIENT_AUTHENTICATION) && !usages.contains(ANY_USAGE));
        } catch (GeneralSecurityException e) {
            throw Identity.unusable(server.certificate() + ": " + e.getMessage(), e);
        }
    }

    private static boolean isIssuedByAuthority(TlsSection server) {
        if (server.authority().isEmpty()) {
            return false;
        }
        List<X509Certificate> authorities = read(Path.of(server.authority()));
        return read(Path.of(server.certificate())).stream()
                .anyMatch(one -> authorities.stream().anyMatch(ca -> one.equals(ca) || isSignedBy(one, ca)));
    }
}
