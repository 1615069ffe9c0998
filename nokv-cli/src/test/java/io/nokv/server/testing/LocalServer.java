package io.nokv.server.testing;

import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.config.NewMountsSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A single server in the JVM of the test. */
public final class LocalServer implements AutoCloseable {
    private final StandaloneServer server;

    /** A server with its temporary directory, which JUnit closes after the last test. */
    private record Shared(LocalServer server, Path directory) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            server.close();
            Directories.delete(directory);
        }
    }

    private LocalServer(StandaloneServer server) {
        this.server = server;
    }

    /** Returns the default configuration. The system chooses every port, so that servers never compete for one. */
    public static NokvConfig config() {
        return NokvConfig.defaults().withPorts(null, 0, 0, 0).withPostgresPort(0);
    }

    /** Returns a configuration whose mounts have no blob store, for a client that stores the bytes by itself, or only pretends to. */
    public static NokvConfig configWithoutBlobStores() {
        return config().withNewMounts(new NewMountsSection(null, "", null, null, false, null));
    }

    /** Starts a server with {@link #config} on a new or existing data directory. */
    public static LocalServer start(Path data) {
        return start(data, config());
    }

    public static LocalServer start(Path data, NokvConfig config) {
        return new LocalServer(StandaloneServer.start(data, config));
    }

    /**
     * Returns the server that all users of an extension and a configuration share. JUnit closes it after the last test.
     *
     * @param setUp runs once, after the start
     */
    public static LocalServer shared(ExtensionContext context, Class<?> extension, NokvConfig config,
            Consumer<LocalServer> setUp) {
        ExtensionContext.Store store = context.getRoot().getStore(ExtensionContext.Namespace.create(extension, config));
        LocalServer server = store.computeIfAbsent(Shared.class, _ -> startShared(config), Shared.class).server();
        // A separate entry, so that the server is closed even if its set-up fails.
        store.computeIfAbsent("set up", _ -> {
            setUp.accept(server);
            return true;
        });
        return server;
    }

    private static Shared startShared(NokvConfig config) {
        try {
            Path directory = Files.createTempDirectory("nokv-shared-server");
            return new Shared(start(directory, config), directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a new gRPC client without a login. */
    public NamespaceClient connect() {
        return NamespaceClient.connect(grpcAddress(), 1);
    }

    public String grpcAddress() {
        return server.grpcAddress();
    }

    public String jdbcAddress() {
        return server.jdbcAddress();
    }

    public String postgresAddress() {
        return server.postgresAddress();
    }

    public String avaticaAddress() {
        return server.avaticaAddress();
    }

    public String httpAddress() {
        return server.httpAddress();
    }

    /** Returns the database behind the server, without any access control. */
    public Database database() {
        return server.database();
    }

    @Override
    public void close() {
        server.close();
    }
}
