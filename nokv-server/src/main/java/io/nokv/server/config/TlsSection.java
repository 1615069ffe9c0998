package io.nokv.server.config;

/**
 * Encrypted connections; without a certificate all is plain text. Files are in PEM form; relative ones are in the working
 * directory.
 *
 * @param certificate A PEM file with the server's certificate chain. It makes TLS mandatory.
 * @param key The certificate's required private key, as unencrypted PKCS #8 ({@code BEGIN PRIVATE KEY}).
 * @param authority The CA certificates that verify clients and other servers. With TLS, clusters and several active servers require it.
 * @param requireClientCertificate Whether clients need a certificate of {@code tls.authority}, except for health checks and metrics.
 */
public record TlsSection(String certificate, String key, String authority, Boolean requireClientCertificate) {
    public TlsSection {
        certificate = certificate == null ? "" : LocalPath.field("tls.certificate", certificate);
        key = key == null ? "" : LocalPath.field("tls.key", key);
        authority = authority == null ? "" : LocalPath.field("tls.authority", authority);
        requireClientCertificate = requireClientCertificate != null && requireClientCertificate;
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new ConfigException("tls.certificate",
                    "fields \"tls.certificate\" and \"tls.key\" must be set together");
        }
        if (certificate.isEmpty() && !authority.isEmpty()) {
            throw ConfigException.ofField("tls.authority", "needs \"tls.certificate\" and \"tls.key\"");
        }
        if (requireClientCertificate && authority.isEmpty()) {
            throw ConfigException.ofField("tls.requireClientCertificate", "needs \"tls.authority\"");
        }
    }

    /** Whether the server takes TLS connections, and no others. */
    public boolean isOn() {
        return !certificate.isEmpty();
    }
}
