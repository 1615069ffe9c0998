package io.nokv.system.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.process.ClassArchive;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.ServerConfigs;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers, as people start them, on one PostgreSQL database: the second takes over when the first is killed. */
@Tag(Tier.SYSTEM)
class ServerOnPostgresTest {
    private static final String MOUNT = "default";

    @TempDir
    private Path directory;

    private ChildProcess start(String name, PostgresServer postgres) throws IOException {
        Path config = ServerConfigs.write(directory.resolve(name + ".json"), directory.resolve(name), List.of());
        return new ChildProcess(ClassArchive.nokv().command("server", "--config", config.toString(), "--store",
                "postgresql://postgres@127.0.0.1:" + postgres.port() + "/postgres"), directory.resolve(name + ".log"));
    }

    private ChildProcess startAndAwait(String name, PostgresServer postgres) throws IOException {
        ChildProcess server = start(name, postgres);
        server.readyLine();
        return server;
    }

    private static Namespace connect(ChildProcess server) {
        return NamespaceClient.connect(server.address("grpc"), 1);
    }

    private static List<String> names(ChildProcess server) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.address("jdbc") + "/" + MOUNT);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT LISTAGG(name, ' ') WITHIN GROUP (ORDER BY name)"
                        + " FROM entries WHERE parent = INODE_OF('/')")) {
            rows.next();
            return List.of(rows.getString(1).split(" "));
        }
    }

    private static void create(Namespace namespace, String name) {
        namespace.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(name), NewInode.directory(0755)),
                null);
    }

    @Test
    void theSecondServerTakesOverWithEverythingThatWasAcknowledged() throws Exception {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries are there for Linux on x86-64 only");
        try (PostgresServer postgres = PostgresServer.start(directory.resolve("postgres"), Map.of());
                ChildProcess first = startAndAwait("first", postgres);
                ChildProcess second = start("second", postgres)) {
            String standby = second.awaitLogged("is a standby");
            assertTrue(standby.contains("process " + first.pid()), standby);
            try (Namespace namespace = connect(first)) {
                create(namespace, "a");
                create(namespace, "b");
                assertEquals(2, namespace.readDirPlus(MOUNT, Namespace.ROOT_INODE, null, 10, 0).entries().size());
                NamespaceException refused = assertThrows(NamespaceException.class, () -> namespace.copyDatabase()
                        .close());
                assertEquals(Reason.UNSUPPORTED, refused.reason());
                assertTrue(refused.getMessage().contains("pg_dump"), refused.getMessage());
            }
            assertEquals(List.of("a", "b"), names(first));
            first.kill();
            // As if some seconds had passed.
            try (Connection connection = postgres.connect(Map.of());
                    Statement statement = connection.createStatement()) {
                statement.execute("UPDATE nokv.store SET until = now() - interval '1 second'");
            }
            try (Namespace namespace = connect(second)) {
                create(namespace, "c");
            }
            assertEquals(List.of("a", "b", "c"), names(second));
        }
    }
}
