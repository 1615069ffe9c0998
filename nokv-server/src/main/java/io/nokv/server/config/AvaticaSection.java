package io.nokv.server.config;

import org.jspecify.annotations.Nullable;

/**
 * The settings of the listener that runs Apache's {@code avatica-server}, which an add-on provides.
 *
 * @param port The port of Apache's {@code avatica-server}. With {@code null}, the listener is off.
 * @param authentication {@code basic} or {@code digest}.
 * @param passwordFile Jetty's file of users and passwords.
 */
public record AvaticaSection(@Nullable Integer port, String authentication, String passwordFile) {
    static final Bounds PORT = Bounds.port("avatica.port", 0);

    public AvaticaSection(@Nullable Integer port, @Nullable String authentication, @Nullable String passwordFile) {
        this.port = port == null ? null : PORT.of(port);
        this.authentication = authentication == null ? "basic" : authentication;
        this.passwordFile = passwordFile == null
                ? "avatica-passwords"
                : LocalPath.field("avatica.passwordFile", passwordFile);
        if (!this.authentication.equals("basic") && !this.authentication.equals("digest")) {
            throw ConfigException.ofField("avatica.authentication",
                    "must be \"basic\" or \"digest\", not \"" + authentication + "\"");
        }
    }

    public boolean usesDigest() {
        return authentication.equals("digest");
    }
}
