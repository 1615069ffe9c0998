package io.nokv.server.cli.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.client.NamespaceClientOptions.Login;
import io.nokv.server.access.FirstUser;
import io.nokv.server.config.TlsSection;
import io.nokv.server.database.ServerFile;
import io.nokv.server.project.Environment;
import io.nokv.server.project.PrivateFiles;
import io.nokv.server.project.ProjectSecrets;
import io.nokv.server.project.StoredLogins;
import io.nokv.server.tls.ClientTls;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The servers of one database, with the TLS settings and the login that apply to all their ports.
 *
 * @param addresses the gRPC addresses
 * @param parameters those of the URL
 * @param directoryId the data directory that the server must have open, or an empty string for any
 */
public record Servers(List<HostPort> addresses, Tls tls, @Nullable Login login, Map<String, String> parameters,
        String directoryId) {
    static final String USUAL_PORT = "the default gRPC port is 8090";
    /** A mistyped address is reported after this many attempts. */
    private static final int FIRST_ATTEMPTS = 6;

    /** The arguments of {@link ClientTls#of}. */
    public record Tls(ClientTls.@Nullable Mode mode, @Nullable Path root, TlsSection identity) {
        /** Returns null for plain text. */
        public @Nullable ClientTls load() {
            try {
                return ClientTls.of(mode, root, identity);
            } catch (NokvException e) {
                throw new CommandFailure(ExitCode.USAGE, e.getMessage());
            }
        }

        private Map<String, String> jdbcProperties() {
            if (load() == null) {
                return Map.of();
            }
            return Map.of("sslmode",
                    mode == null ? "verify-full" : mode.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                    "sslrootcert",
                    root != null
                            ? root.toString()
                            : identity.authority().isEmpty() ? identity.certificate() : identity.authority(),
                    "sslcert", identity.certificate(), "sslkey", identity.key());
        }
    }

    /** Returns the credentials of a gRPC channel, without the login. */
    ChannelCredentials channel() {
        ClientTls settings = tls.load();
        ChannelCredentials transport = settings == null ? InsecureChannelCredentials.create() : settings.grpc();
        return directoryId.isEmpty() ? transport : CompositeChannelCredentials.create(transport, new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
                Metadata headers = new Metadata();
                headers.put(Metadata.Key.of(ServerFile.HEADER, Metadata.ASCII_STRING_MARSHALLER), directoryId);
                applier.apply(headers);
            }
        });
    }

    /**
     * Returns the options of a gRPC client, after verifying that a server responds to it.
     *
     * @param needsLeader whether a cluster without a leader counts as unreachable
     */
    public NamespaceClientOptions connect(Duration deadline, long keepAliveMillis, boolean needsLeader) {
        if (!directoryId.isEmpty()) {
            // Another server on this port must not receive the login.
            PortDiscovery.find(this, PortDiscovery.Port.JDBC);
        }
        NamespaceClientOptions defaults = NamespaceClientOptions.of(joined(addresses), addresses.getFirst().port());
        NamespaceClientOptions options = new NamespaceClientOptions(defaults.host(), defaults.port(), true, deadline,
                defaults.maxAttempts(),
                defaults.maxRequestBytes(), defaults.maxResponseBytes(), keepAliveMillis, defaults.callbackExecutor(),
                channel(), login, directoryId.isEmpty());
        try (NamespaceClient trial = NamespaceClient.connect(options.withMaxAttempts(FIRST_ATTEMPTS))) {
            trial.readVersion();
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_AUTHENTICATED || e.reason() == Reason.INVALID_ARGUMENT) {
                throw e;
            } else if (needsLeader || e.reason() != Reason.OVERLOADED) {
                throw Unreachable.failure(addresses.getLast(), e, USUAL_PORT);
            }
        }
        return options;
    }

    /**
     * Writes a user's new password into the files from which commands take this login. Returns whether there were any.
     *
     * @throws IOException if the project's file with the administrator's password cannot be written
     */
    public boolean storeNewPassword(String user, String password, Environment environment) throws IOException {
        if (login == null || !login.user().equals(user)) {
            return false;
        }
        StoredLogins logins = new StoredLogins(environment);
        Login changed = new Login(user, password);
        Path trusted = tls.root();
        if (directoryId.isEmpty() || trusted == null) {
            return logins.replace(addresses.stream().map(HostPort::toString).toList(), login, changed);
        }
        boolean found = logins.replaceLocal(addresses.getFirst().port(), trusted, login, changed);
        Path secrets = trusted.toAbsolutePath().getParent();
        if (secrets != null && ProjectSecrets.isAt(secrets) && user.equals(FirstUser.NAME)) {
            Path file = new ProjectSecrets(secrets).adminPassword();
            if (Files.exists(file) && Passwords.read(file).equals(login.password())) {
                PrivateFiles.write(file, password + "\n");
                return true;
            }
        }
        return found;
    }

    /** Returns the JDBC URL of a mount. It can contain the password, so it must not be shown. */
    public String jdbcUrl(String mount) {
        Map<String, String> properties = new TreeMap<>(tls.jdbcProperties());
        if (login != null) {
            properties.putAll(Map.of("user", login.user(), "password", login.password(), "tokenFile",
                    Objects.toString(login.tokenFile(), "")));
        }
        String query = properties.entrySet().stream().filter(property -> !property.getValue().isEmpty())
                .map(property -> property.getKey() + "=" + encoded(property.getValue()))
                .collect(Collectors.joining("&"));
        return "jdbc:nokv://" + joined(PortDiscovery.find(this, PortDiscovery.Port.JDBC)) + "/" + encoded(mount)
                + (query.isEmpty() ? "" : "?" + query);
    }

    private static String encoded(String value) {
        return URLEncoder.encode(value, UTF_8).replace("+", "%20");
    }

    private static String joined(List<HostPort> addresses) {
        return addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    /** Returns the gRPC addresses, separated by commas. */
    @Override
    public String toString() {
        return joined(addresses);
    }
}
