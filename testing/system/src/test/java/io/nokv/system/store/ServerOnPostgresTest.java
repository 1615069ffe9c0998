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
import io.nokv.server.cli.Main;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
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
@Tag(Tier.SLOW)
class ServerOnPostgresTest {
    private static final String MOUNT = "default";

    @TempDir
    private Path directory;

    /** A server in a process of its own. */
    private static final class Server implements AutoCloseable {
        private final Process process;
        private final BufferedReader out;
        private String ready;

        Server(Path data, int postgresPort) throws IOException {
            process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx512m",
                    "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djava.util.logging.config.file=",
                    "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-cp",
                    System.getProperty("java.class.path"), Main.class.getName(), "server", "--data", data.toString(),
                    "--store", "postgresql://postgres@127.0.0.1:" + postgresPort + "/postgres", "--jdbc-port", "0",
                    "--grpc-port", "0", "--http-port", "0", "--postgres-port", "0").redirectErrorStream(true).start();
            out = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        }

        /** Reads what it prints until a line has {@code text}. */
        String await(String text) throws IOException {
            StringBuilder before = new StringBuilder();
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                if (line.contains(text)) {
                    return line;
                }
                before.append(line).append('\n');
            }
            throw new AssertionError("the server ended: " + before);
        }

        Server ready() throws IOException {
            ready = await("ready ");
            return this;
        }

        private String address(String door) {
            return List.of(ready.split(" ")).stream().filter(word -> word.startsWith(door + "=")).findFirst()
                    .orElseThrow().substring(door.length() + 1);
        }

        Namespace connect() {
            String[] at = address("grpc").split(":");
            return NamespaceClient.connect(at[0], Integer.parseInt(at[1]));
        }

        List<String> names() throws SQLException {
            try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + address("jdbc") + "/" + MOUNT);
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT LISTAGG(name, ' ') WITHIN GROUP (ORDER BY name)"
                            + " FROM entries WHERE parent = INODE_OF('/')")) {
                rows.next();
                return List.of(rows.getString(1).split(" "));
            }
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }

        @Override
        public void close() {
            kill();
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
                Server first = new Server(directory.resolve("first"), postgres.port()).ready();
                Server second = new Server(directory.resolve("second"), postgres.port())) {
            String standby = second.await("is a standby");
            assertTrue(standby.contains("process " + first.process.pid()), standby);
            try (Namespace namespace = first.connect()) {
                create(namespace, "a");
                create(namespace, "b");
                assertEquals(2, namespace.readDirPlus(MOUNT, Namespace.ROOT_INODE, null, 10, 0).entries().size());
                NamespaceException refused = assertThrows(NamespaceException.class, () -> namespace.copyDatabase()
                        .close());
                assertEquals(Reason.UNSUPPORTED, refused.reason());
                assertTrue(refused.getMessage().contains("pg_dump"), refused.getMessage());
            }
            assertEquals(List.of("a", "b"), first.names());
            first.kill();
            // As if some seconds had passed.
            try (Connection connection = postgres.connect(Map.of());
                    Statement statement = connection.createStatement()) {
                statement.execute("UPDATE nokv.store SET until = now() - interval '1 second'");
            }
            second.ready();
            try (Namespace namespace = second.connect()) {
                create(namespace, "c");
            }
            assertEquals(List.of("a", "b", "c"), second.names());
        }
    }
}
