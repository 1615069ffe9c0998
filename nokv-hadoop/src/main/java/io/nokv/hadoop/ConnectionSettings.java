package io.nokv.hadoop;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.nokv.content.ContentOptions;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.s3.S3SettingsException;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.jspecify.annotations.Nullable;

/** The options {@code fs.nokv.*} that apply to one URL. An option that is not set is empty. */
record ConnectionSettings(String servers, Duration timeout, Login login, String tokenFile, Tls tls, S3 s3,
        ContentOptions.@Nullable Access blobAccess) {
    private static final String PREFIX = "fs.nokv.";
    private static final int DEFAULT_PORT = 8090;
    private static final long DEFAULT_TIMEOUT_MILLIS = 120_000;

    /** A name with its secret. */
    record Login(String name, String secret) implements Serializable {
        @Override
        public String toString() {
            return name;
        }
    }

    record Tls(boolean isEnabled, String caFile, String certificateFile, String keyFile) implements Serializable {}

    record S3(@Nullable URI endpoint, String region, Login keys, String caBundle, boolean requesterPays) {}

    /** The configuration as it applies to one host: {@code fs.nokv.host.HOST.OPTION} overrides {@code fs.nokv.OPTION}. */
    record Options(Configuration configuration, String host) {
        String hostKey(String option) {
            return PREFIX + "host." + host + "." + option;
        }

        String key(String option) {
            return configuration.get(hostKey(option)) == null ? PREFIX + option : hostKey(option);
        }

        String text(String option) {
            return configuration.getTrimmed(key(option), "");
        }

        /** {@link Configuration#getBoolean} would take a misspelled value for the default, and could turn TLS off. */
        boolean flag(String option, boolean otherwise) throws IOException {
            String value = text(option);
            if (!value.isEmpty() && !value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
                throw new IOException(key(option) + " must be true or false, not \"" + value + "\"");
            }
            return value.isEmpty() ? otherwise : Boolean.parseBoolean(value);
        }

        /** Also searches Hadoop's credential providers. */
        String secret(String option) throws IOException {
            char[] secret = configuration.getPassword(hostKey(option));
            if (secret == null) {
                secret = configuration.getPassword(PREFIX + option);
            }
            return secret == null ? "" : new String(secret);
        }
    }

    /** @param host the part of the URL that names the servers */
    static ConnectionSettings read(Configuration configuration, String host) throws IOException {
        Options options = new Options(configuration, host);
        return new ConnectionSettings(configuration.getTrimmed(options.hostKey("servers"), host), timeout(options),
                login(options), options.text("token.file"), tls(options), s3(options), blobAccess(options));
    }

    private static ContentOptions.@Nullable Access blobAccess(Options options) throws IOException {
        return ContentOptions.Access.parse(options.key("blob.access"), options.text("blob.access"));
    }

    private static Duration timeout(Options options) throws IOException {
        try {
            return Duration.ofMillis(options.configuration().getTimeDuration(options.key("timeout"),
                    DEFAULT_TIMEOUT_MILLIS + "ms", TimeUnit.SECONDS, TimeUnit.MILLISECONDS));
        } catch (NumberFormatException e) {
            throw new IOException(options.key("timeout") + " must be a duration such as 90s, not \""
                    + options.text("timeout") + "\"", e);
        }
    }

    private static Login login(Options options) throws IOException {
        String user = options.text("user");
        if (user.isEmpty()) {
            return new Login("", "");
        }
        if (!options.text("token.file").isEmpty()) {
            throw new IOException(
                    "set either " + options.key("user") + " or " + options.key("token.file") + ", not both");
        }
        String configured = options.secret("password");
        String password = configured.isEmpty()
                ? Objects.requireNonNullElse(System.getenv("NOKV_PASSWORD"), "")
                : configured;
        if (password.isEmpty()) {
            throw new IOException("user " + user + " has no password; set " + PREFIX
                    + "password or the environment variable NOKV_PASSWORD");
        }
        return new Login(user, password);
    }

    private static Tls tls(Options options) throws IOException {
        String caFile = options.text("ca.file");
        String certificateFile = options.text("certificate.file");
        String keyFile = options.text("key.file");
        requireBothOrNeither("certificate.file", certificateFile, "key.file", keyFile);
        boolean isEnabled = options.flag("tls", !caFile.isEmpty() || !certificateFile.isEmpty());
        return new Tls(isEnabled, caFile, certificateFile, keyFile);
    }

    private static S3 s3(Options options) throws IOException {
        Login keys = new Login(options.secret("s3.access.key"), options.secret("s3.secret.key"));
        requireBothOrNeither("s3.access.key", keys.name(), "s3.secret.key", keys.secret());
        String endpoint = options.text("s3.endpoint");
        try {
            return new S3(endpoint.isEmpty() ? null : S3Settings.parseEndpoint(endpoint), options.text("s3.region"),
                    keys, options.text("s3.ca.bundle"), options.flag("s3.requester.pays", false));
        } catch (S3SettingsException e) {
            throw new IOException(options.key("s3.endpoint") + ": " + e.getMessage(), e);
        }
    }

    private static void requireBothOrNeither(String first, String firstValue, String second, String secondValue)
            throws IOException {
        if (firstValue.isEmpty() != secondValue.isEmpty()) {
            throw new IOException("set both " + PREFIX + first + " and " + PREFIX + second + ", or neither");
        }
    }

    NamespaceClientOptions clientOptions() throws IOException {
        NamespaceClientOptions options = NamespaceClientOptions.of(servers, DEFAULT_PORT).withDeadline(timeout);
        if (tls.isEnabled()) {
            options = options.withCredentials(credentials());
        }
        if (!tokenFile.isEmpty()) {
            return options.withTokenFile(Path.of(tokenFile));
        }
        return login.name().isEmpty() ? options : options.withLogin(login.name(), login.secret());
    }

    private ChannelCredentials credentials() throws IOException {
        TlsChannelCredentials.Builder builder = TlsChannelCredentials.newBuilder();
        try {
            if (!tls.caFile().isEmpty()) {
                builder.trustManager(new File(tls.caFile()));
            }
            if (!tls.certificateFile().isEmpty()) {
                builder.keyManager(new File(tls.certificateFile()), new File(tls.keyFile()));
            }
        } catch (IOException e) {
            // Callers would take a FileNotFoundException for a missing entry.
            throw new IOException("cannot read a TLS file: " + e.getMessage(), e);
        }
        return builder.build();
    }

    ContentOptions contentOptions() {
        S3Settings settings = S3Settings.DEFAULT.withEndpoint(s3.endpoint())
                .withRegion(s3.region().isEmpty() ? null : s3.region())
                .withCaBundle(s3.caBundle().isEmpty() ? null : Path.of(s3.caBundle()))
                .withRequesterPays(s3.requesterPays());
        return ContentOptions.DEFAULT.withAccess(blobAccess).withS3(
                s3.keys().name().isEmpty() ? settings : settings.withKeys(s3.keys().name(), s3.keys().secret()));
    }
}
