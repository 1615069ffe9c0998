package io.nokv.server.database;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests that open each kind of store that a release wrote: a data directory, a backup, a node and a PostgreSQL store. The servers were killed. */
@Tag(Tier.SYSTEM)
abstract class ReleasedStores {
    private final String fixture;
    @TempDir
    private Path directory;

    /** @param fixture the common prefix of the four fixtures' names */
    ReleasedStores(String fixture) {
        this.fixture = fixture;
    }

    /** Checks the opened database through the clients of the superuser and of the user {@code ada}. */
    abstract void check(Namespace root, Namespace ada, String jdbcAddress) throws IOException, SQLException;

    /** Returns the active format after {@link #check}, which may finalize the upgrade. */
    int formatAfterCheck() {
        return StorageFormat.OLDEST;
    }

    private Path unpack(String name) throws IOException {
        Path target = Files.createDirectory(directory.resolve(name));
        DataDirectoryRecipe.unpack(name, target);
        return target;
    }

    @Test
    void aDataDirectory() throws Exception {
        checkServer(unpack(fixture), NokvConfig.defaults());
    }

    @Test
    void aBackup() throws Exception {
        Path data = directory.resolve("data");
        CapturedRun.of("restore", unpack(fixture + "-backup").toString(), "--data", data.toString()).expect(0);
        checkServer(data, NokvConfig.defaults());
    }

    @Test
    @Tag(Tier.CLUSTER)
    void aNode() throws Exception {
        try (HeldPorts ports = new HeldPorts(1);
                ClusterNode node = ClusterNode.start(unpack(fixture + "-node"),
                        NokvConfig.defaults().withPorts(null, 0, 0, 0)
                                .withCluster(new ClusterSection(1, Map.of(1, "127.0.0.1:" + ports.get(0)))))) {
            checkAt(node.grpcAddress(), node.jdbcAddress());
        }
    }

    @Test
    void aPostgresStore() throws Exception {
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresAddress address = postgres.database();
        try (ZipInputStream in = new ZipInputStream(
                getClass().getResourceAsStream("/formats/" + fixture + "-postgres.zip"))) {
            assertEquals("killed.sql", in.getNextEntry().getName());
            postgres.execute(address.database(), new String(in.readAllBytes(), UTF_8));
        }
        // The lease of the killed server has expired, whatever the date is.
        postgres.execute(address.database(), "UPDATE nokv.store SET until = now()");
        Path config = Files.writeString(directory.resolve("nokv.json"), "{\"store\": {\"url\": \"" + address + "\"}}");
        long format = postgres.count(address.database(), "SELECT format FROM nokv.store");
        if (format >= StorageFormat.OLDEST) {
            checkServer(directory.resolve("data"), ConfigFile.find(config, directory));
            return;
        }
        for (String command : List.of("status", "fsck")) {
            String error = CapturedRun.of(command, "--config", config.toString()).expect(1).err();
            assertTrue(error.contains("has format " + format + ", and this command does not migrate it"), error);
        }
        try (KilledMigration _ = new KilledMigration(address, formatAfterCheck())) {
            checkServer(directory.resolve("data"), ConfigFile.find(config, directory));
        }
    }

    private void checkServer(Path data, NokvConfig config) throws Exception {
        try (StandaloneServer server = StandaloneServer.start(data, config.withPorts(null, 0, 0, 0))) {
            checkAt(server.grpcAddress(), server.jdbcAddress());
        }
    }

    private static NamespaceClient connect(String address, String user) {
        return NamespaceClient.connect(NamespaceClientOptions.of(address, 1).withLogin(user, Format4Recipe.PASSWORD));
    }

    private void checkAt(String grpcAddress, String jdbcAddress) throws IOException, SQLException {
        try (NamespaceClient root = connect(grpcAddress, "root"); NamespaceClient ada = connect(grpcAddress, "ada")) {
            check(root, ada, jdbcAddress);
            assertEquals(0, root.checkDatabase(_ -> {}, _ -> {}).findings());
        }
    }

    /** Returns the only value of a query's result. */
    static String value(String url, String user, String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url, user, TablesRecipe.PASSWORD);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            assertTrue(rows.next(), query);
            String value = rows.getString(1);
            assertFalse(rows.next(), query);
            return value;
        }
    }
}
