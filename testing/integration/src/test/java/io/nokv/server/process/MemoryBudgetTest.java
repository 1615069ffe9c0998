package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.spill.SharedTemporaryFiles;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Large but legal work against a server with {@code --memory 512M}. It succeeds or fails with 53200, and other clients are still served. */
@Tag(Tier.SYSTEM)
@Timeout(600)
class MemoryBudgetTest {
    private static final String JDBC = "jdbc";
    private static final String POSTGRES = "postgres";
    private static final String OK = "00000";
    private static final String OUT_OF_MEMORY = "53200";
    /** The plan cache keeps its share after the sessions have ended. */
    private static final long MAX_IDLE_SESSION_BYTES = 12L << 20;

    private static ServerProcess server;
    private final List<Connection> connections = Collections.synchronizedList(new ArrayList<>());

    private interface Work {
        void run(int client) throws Exception;
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        server = ServerProcess.within(512L << 20, directory.resolve("data"), directory.resolve("log"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void othersAreServedAndEverythingIsReleased() throws Exception {
        assertFalse(server.errors().contains("OutOf"), server.errors());
        try {
            for (String protocol : List.of(JDBC, POSTGRES)) {
                execute(connect(protocol), "INSERT INTO files (path, type) VALUES ('/probe', 'FILE')");
                execute(connect(protocol), "DELETE FROM files WHERE path = '/probe'");
            }
        } finally {
            for (Connection connection : connections) {
                connection.close();
            }
        }
        Await.until("the memory is released", () -> gauge("used") == gauge("session")
                && gauge("session") < MAX_IDLE_SESSION_BYTES);
    }

    private static long gauge(String pool) {
        return metric("nokv_memory_" + pool + "_bytes");
    }

    private static long metric(String name) {
        try (InputStream in = URI.create("http://" + server.address("http") + "/metrics").toURL().openStream()) {
            String prefix = name + " ";
            return (long) Double.parseDouble(new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> line.startsWith(prefix)).findFirst().orElseThrow().substring(prefix.length()));
        } catch (IOException e) {
            throw new AssertionError(server.errors(), e);
        }
    }

    private Connection connect(String protocol) throws SQLException {
        Connection connection = DriverManager.getConnection(protocol.equals(JDBC)
                ? "jdbc:nokv://" + server.address(JDBC) + "/default"
                : "jdbc:postgresql://" + server.address(POSTGRES) + "/default?user=nokv&prepareThreshold=1");
        connections.add(connection);
        return connection;
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    rows.getObject(1);
                }
            }
        }
    }

    private static String list(int count, String separator, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(separator));
    }

    /** Runs the clients, {@code threads} at a time, and returns their SQLSTATEs. Fails for any other than success and a lack of memory. */
    private static List<String> run(int clients, int threads, Work work) throws Exception {
        List<String> states = new ArrayList<>();
        try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
            List<Future<String>> results = IntStream.range(0, clients).mapToObj(client -> executor.submit(() -> {
                try {
                    work.run(client);
                    return OK;
                } catch (SQLException e) {
                    assertTrue(Set.of(OUT_OF_MEMORY, "53000").contains(e.getSQLState()),
                            () -> e.getSQLState() + " " + e + "\n" + server.errors());
                    return e.getSQLState();
                }
            })).toList();
            for (Future<String> result : results) {
                states.add(result.get());
            }
        }
        return states;
    }

    private static void assertFirstSucceedsAndLastFails(List<String> states) {
        assertEquals(List.of(OK, OUT_OF_MEMORY), List.of(states.getFirst(), states.getLast()), states::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {JDBC, POSTGRES})
    void rowsAndValuesThatAreTooLargeFail(String protocol) throws SQLException {
        Connection connection = connect(protocol);
        for (String sql : List.of("SELECT " + list(300, ", ", _ -> "repeat('x', 1000000)"),
                "SELECT " + list(300, ", ", i -> "repeat('€', n + " + i + ")")
                        + " FROM generate_series(999000, 999001) t(n)",
                "SELECT " + list(300, ", ", _ -> "x") + " FROM (SELECT repeat('x', 999999) || random()::int AS x) t",
                "SELECT " + list(300, ", ", _ -> "repeat('x', 999000 + random()::int)") + " FROM generate_series(1, 2)",
                "SELECT jsonb_array_length(jsonb_agg(repeat('x', 1000000 - n))) FROM generate_series(1, 30) t(n)",
                "SELECT length(string_agg('a', repeat('x', 1000000))) FROM generate_series(1, 300) t(n)",
                "SELECT cardinality(ARRAY[" + list(300, ", ", i -> "repeat('x', 999000 + " + i + ")") + "])",
                "SELECT " + list(20, ", ", i -> "array_fill(" + i + ", ARRAY[900000])"))) {
            SQLException failure = assertThrows(SQLException.class, () -> execute(connection, sql));
            assertEquals(OUT_OF_MEMORY, failure.getSQLState(), () -> sql.substring(0, 60) + failure + server.errors());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {JDBC, POSTGRES})
    void aWideRowThatFitsArrivesWhole(String protocol) throws SQLException {
        int columns = protocol.equals(JDBC) ? 8 : 16;
        try (Statement statement = connect(protocol).createStatement();
                ResultSet rows = statement
                        .executeQuery("SELECT " + list(columns, ", ", i -> "repeat('" + i % 10 + "', 1000000)"))) {
            assertTrue(rows.next());
            for (int i = 0; i < columns; i++) {
                assertTrue(rows.getString(i + 1).equals(Integer.toString(i % 10).repeat(1_000_000)), "column " + i);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {JDBC, POSTGRES})
    void aChangeWhoseReturnedRowIsTooWideIsNotCommitted(String protocol) throws SQLException {
        Connection connection = connect(protocol);
        String insert = "INSERT INTO files (path) VALUES ('/returned-" + protocol + "') RETURNING ";
        assertEquals(OUT_OF_MEMORY, assertThrows(SQLException.class,
                () -> execute(connection, insert + list(16, ", ", _ -> "repeat('x', 1000000)"))).getSQLState());
        execute(connection, insert + "repeat('x', 1000000)");
    }

    @Test
    void manySmallTemporaryTablesMoveToDisk() throws Exception {
        int tables = Tier.size(140, 250);
        assertEquals(Collections.nCopies(12, OK), run(12, 2, _ -> {
            Connection connection = connect(POSTGRES);
            for (int i = 0; i < tables; i++) {
                execute(connection, "CREATE TEMP TABLE t" + i + " AS SELECT repeat('x', 15000) AS v");
            }
        }));
        assertTrue(gauge("session") < 12L * tables * 2_000 + 6_000_000 + MAX_IDLE_SESSION_BYTES);
        try (Statement statement = connections.getLast().createStatement();
                ResultSet rows = statement.executeQuery("SELECT v FROM t" + (tables - 1))) {
            assertTrue(rows.next());
            assertEquals("x".repeat(15_000), rows.getString(1));
        }
    }

    @Test
    void temporaryTablesShareAFewDescriptors() throws Exception {
        Connection connection = connect(POSTGRES);
        long before = metric("process_files_open_files");
        for (int i = 0; i < 60; i++) {
            execute(connection, "CREATE TEMP TABLE t" + i + " AS SELECT repeat('x', 17000) AS v");
        }
        long added = metric("process_files_open_files") - before;
        assertTrue(added < 2 * SharedTemporaryFiles.MAX_DESCRIPTORS, added + " descriptors");
    }

    @Test
    void longParametersOfOpenCursorsAreLimited() throws Exception {
        String value = "p".repeat(3_000_000);
        assertFirstSucceedsAndLastFails(run(Tier.size(20, 100), 1, client -> {
            Connection connection = connect(client % 2 == 0 ? POSTGRES : JDBC);
            connection.setAutoCommit(false);
            PreparedStatement statement = connection
                    .prepareStatement("SELECT n + length(CAST(? AS VARCHAR)) FROM generate_series(1, 10) t(n)");
            statement.setFetchSize(1);
            statement.setString(1, value);
            statement.executeQuery();
        }));
    }

    @ParameterizedTest
    @ValueSource(strings = {JDBC, POSTGRES})
    void preparedStatementsAreLimited(String protocol) throws Exception {
        Connection connection = connect(protocol);
        String padding = "x".repeat(900_000);
        List<String> states = run(Tier.size(12, 300), 1, i -> {
            String sql = "SELECT length('" + padding + i + "')";
            if (protocol.equals(JDBC)) {
                connection.prepareStatement(sql);
            } else {
                execute(connection, "PREPARE s" + i + " AS " + sql);
            }
        });
        // The plan cache shares the pool, and its evictions can make room for a statement after a rejected one.
        assertEquals(OK, states.getFirst(), states::toString);
        assertTrue(states.contains(OUT_OF_MEMORY), states::toString);
        assertTrue(gauge("session") >= 4L * padding.length() * Collections.frequency(states, OK),
                () -> "an accepted statement is not charged: " + states);
    }

    @Test
    void settingsThatSavepointsKeepAreLimited() throws Exception {
        Connection connection = connect(POSTGRES);
        connection.setAutoCommit(false);
        SQLException failure = assertThrows(SQLException.class, () -> {
            for (int i = 0; i < 400; i++) {
                execute(connection, "SELECT length(set_config('application_name', repeat('x', 1000000 - " + i
                        + "), true)); SAVEPOINT s");
            }
        });
        assertEquals(OUT_OF_MEMORY, failure.getSQLState(), failure::toString);
    }

    @Test
    @Tag(Tier.SLOW)
    void openTransactionsSpillAndCommit() throws Exception {
        int files = 10_000;
        assertEquals(Collections.nCopies(40, OK), run(40, 4, client -> {
            Connection connection = connect(POSTGRES);
            execute(connection, "INSERT INTO files (path, type) VALUES ('/open" + client + "', 'DIRECTORY')");
            connection.setAutoCommit(false);
            execute(connection, "INSERT INTO files (path, type) SELECT '/open" + client
                    + "/' || repeat('n', 100) || n, 'FILE' FROM generate_series(1, " + files + ") t(n)");
        }));
        assertTrue(gauge("transaction") > 0);
        connections.getFirst().commit();
        connections.getLast().commit();
        try (Statement statement = connect(JDBC).createStatement();
                ResultSet rows = statement.executeQuery("SELECT count(*) FROM files WHERE path LIKE '/open%/%'")) {
            assertTrue(rows.next());
            assertEquals(2 * files, rows.getInt(1));
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void allConnectionsHoldTransactionsTablesAndCursors() throws Exception {
        execute(connect(JDBC),
                "INSERT INTO files (path, type) SELECT '/many/' || n, 'FILE' FROM generate_series(1, 20000) t(n)");
        List<String> states = run(990, 8, client -> {
            Connection connection = connect(client % 2 == 0 ? POSTGRES : JDBC);
            execute(connection, "CREATE TEMP TABLE t AS SELECT repeat('x', 15000) AS v");
            connection.setAutoCommit(false);
            Statement statement = connection.createStatement();
            statement.setFetchSize(100);
            statement.executeQuery("SELECT * FROM files");
            execute(connection, "INSERT INTO files (path, type) SELECT '/many/c" + client
                    + "-' || n, 'FILE' FROM generate_series(1, 300) t(n)");
        });
        assertEquals(OK, states.getFirst());
    }

    @ParameterizedTest
    @Tag(Tier.SLOW)
    @ValueSource(strings = {"SELECT cardinality(array_fill(n, ARRAY[900000])) FROM generate_series(1, 5) t(n)",
            "SELECT length(jsonb_agg(jsonb_build_object('k', n))::text) FROM generate_series(1, 100000) t(n)",
            "SELECT length(to_json(string_to_array(repeat('a,', 400000 + n), ','))::text) FROM generate_series(1, 3) t(n)",
            "SELECT repeat('x', 1000000), repeat('y', 999000 + n) FROM generate_series(1, 10) t(n)",
            "SELECT jsonb_array_length(jsonb_agg(repeat('x', 1000000 - n))) FROM generate_series(1, 10) t(n)",
            "SELECT length(string_agg('a', repeat('x', 1000000))) FROM generate_series(1, 20) t(n)",
            "SELECT count(DISTINCT repeat('x', 500) || n) FROM generate_series(1, 100000) t(n)",
            "SELECT count(*) FROM (SELECT repeat('x', 1000000 - n) x FROM generate_series(1, 60) t(n) ORDER BY 1 OFFSET 1) s"})
    void concurrentQueriesOfLargeValues(String sql) throws Exception {
        run(30, 30, client -> execute(connect(client % 2 == 0 ? POSTGRES : JDBC), sql));
        execute(connect(POSTGRES), sql);
    }

    @Test
    @Tag(Tier.SLOW)
    void concurrentLongStatements() throws Exception {
        run(16, 16, client -> execute(connect(POSTGRES),
                "SELECT count(*) FROM files WHERE size IN (" + list(60_000, ",", i -> "" + (i + client)) + ")"));
        run(16, 16, client -> execute(connect(JDBC),
                "SELECT count(*) FROM (VALUES " + list(20_000, ",", i -> "(" + i + ",'v" + client + "')")
                        + ") t(a, b)"));
    }

    @Test
    @Tag(Tier.SLOW)
    void concurrentBatchesAndCopies() throws Exception {
        run(12, 12, _ -> {
            Connection connection = connect(JDBC);
            execute(connection, "CREATE TEMP TABLE t (a int, b int, c int, d int)");
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (?, ?, ?, ?)")) {
                for (int i = 0; i < 100_000; i++) {
                    for (int column = 1; column <= 4; column++) {
                        insert.setInt(column, 1);
                    }
                    insert.addBatch();
                }
                insert.executeBatch();
            }
        });
        String lines = ("x".repeat(900_000) + "\n").repeat(40);
        run(12, 12, _ -> {
            Connection connection = connect(POSTGRES);
            execute(connection, "CREATE TEMP TABLE t (v text)");
            connection.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY t FROM STDIN", new StringReader(lines));
        });
    }

    @Test
    @Tag(Tier.SLOW)
    void clientsThatDoNotReadHoldLittle() throws Exception {
        run(300, 4, _ -> connect(POSTGRES).unwrap(PGConnection.class).getCopyAPI()
                .copyOut("COPY (SELECT repeat('x', 2000), n FROM generate_series(1, 1000000) t(n)) TO STDOUT"));
        execute(connect(POSTGRES), "SELECT repeat('x', 1000000)");
        for (Connection connection : connections) {
            connection.abort(Runnable::run);
        }
    }

    @Test
    void aTransactWhoseWritesDoNotFitFails() {
        try (NamespaceClient client = server.connect()) {
            long parent = client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("links"),
                    NewInode.directory(0755)), null).entry().inode();
            for (String name : List.of("a", "b")) {
                client.apply(new Mutation.Create("default", parent, FileName.of(name),
                        NewInode.symlink(name.repeat(4_095).getBytes(StandardCharsets.US_ASCII))), null);
            }
            List<Operation> steps = Collections.nCopies(8_801, new Mutation.Rename("default", parent, FileName.of("a"),
                    "default", parent, FileName.of("b"), Mutation.RenameMode.EXCHANGE));
            long before = client.lookup("default", parent, FileName.of("a"), 0).inode();
            assertEquals(Reason.TOO_LARGE,
                    assertThrows(NamespaceException.class, () -> client.transact(steps, null)).reason());
            assertEquals(before, client.lookup("default", parent, FileName.of("a"), 0).inode());
        }
    }
}
