package io.nokv.hadoop;

import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.testing.LocalServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;

/** A server in this process, with the superuser {@code admin}. Every user has the same password, and each mount has a directory for its blobs. */
final class TestDatabase implements AutoCloseable {
    static final String PASSWORD = "secret";

    private final Path directory;
    private final LocalServer server;
    private final NamespaceClient client;

    TestDatabase(Path directory) throws IOException {
        this.directory = directory;
        Path password = Files.writeString(directory.resolve("password"), PASSWORD);
        server = LocalServer.start(directory.resolve("data"),
                LocalServer.config().withAdminPasswordFile(password.toString()));
        client = NamespaceClient.connect(NamespaceClientOptions.of(address(), 1).withLogin("admin", PASSWORD));
    }

    String address() {
        return server.grpcAddress();
    }

    NamespaceClient client() {
        return client;
    }

    Path blobs(String mount) {
        return directory.resolve("blobs-" + mount);
    }

    void createMount(String mount) throws IOException {
        client.registerMount(mount);
        client.contents().setStorage(mount,
                MountStorage.NONE.withBlobStore(Files.createDirectory(blobs(mount)).toString()));
    }

    void execute(String mount, String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/" + mount,
                "admin", PASSWORD); Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    static Configuration configuration(String user) {
        Configuration configuration = new Configuration(false);
        configuration.set("fs.AbstractFileSystem.nokv.impl", NokvAbstractFileSystem.class.getName());
        configuration.set("fs.AbstractFileSystem.file.impl", "org.apache.hadoop.fs.local.LocalFs");
        configuration.setBoolean("fs.nokv.impl.disable.cache", true);
        configuration.set("fs.nokv.user", user);
        configuration.set("fs.nokv.password", PASSWORD);
        configuration.set("fs.permissions.umask-mode", "022");
        return configuration;
    }

    /** Returns the URL whose root is the list of mounts. */
    URI uri() {
        return URI.create("nokv://" + address());
    }

    /** Returns the URL whose root is one mount. */
    URI uri(String mount) {
        return URI.create("nokv://" + mount + "@" + address());
    }

    static FileSystem fileSystem(URI uri) throws IOException {
        return FileSystem.get(uri, configuration("admin"));
    }

    static FileContext context(URI uri) throws IOException {
        return FileContext.getFileContext(uri, configuration("admin"));
    }

    @Override
    public void close() {
        client.close();
        server.close();
    }
}
