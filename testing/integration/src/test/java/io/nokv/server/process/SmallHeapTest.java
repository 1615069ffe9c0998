package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.http.EndpointOptions;
import io.nokv.sql.parse.syntax.StatementParser;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server with the heap of a small machine at its limits, above them, and at ten times as much: it refuses and lives. */
@Tag("slow")
@Timeout(600)
class SmallHeapTest {
    private static final int CLIENTS = 24;
    private static final int ENTRIES = 100;

    @TempDir
    Path directory;
    private ServerProcess server;

    private interface Call {
        void run() throws SQLException;
    }

    private static void refused(String state, Call call) {
        assertEquals(state, assertThrows(SQLException.class, call::run).getSQLState());
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + server.address("jdbc") + "/default");
    }

    /** What each of many clients that ask at once gets: "rows", or a SQLSTATE. */
    private List<String> atOnce(String sql, Object parameter) throws Exception {
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<String>> answers = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                answers.add(clients.submit(() -> {
                    try (Connection connection = connect();
                            PreparedStatement statement = connection.prepareStatement(sql)) {
                        statement.setObject(1, parameter);
                        try (ResultSet rows = statement.executeQuery()) {
                            return rows.next() ? "rows" : "none";
                        }
                    } catch (SQLException e) {
                        return e.getSQLState();
                    }
                }));
            }
            List<String> all = new ArrayList<>();
            for (Future<String> answer : answers) {
                all.add(answer.get());
            }
            return all;
        }
    }

    @Test
    void whatIsAboveALimitIsRefusedAndTheServerLivesOn() throws Exception {
        try (ServerProcess started = ServerProcess.server(directory.resolve("data"), directory.resolve("log"))) {
            server = started;
            limits();
            assertEquals(143, server.terminate(), server.errors());
            assertFalse(server.errors().contains("OutOfMemoryError"), server.errors());
        }
    }

    /** What is open at the same time, at the limit, one above and ten times above; another client is answered meanwhile. */
    @Test
    void whatIsOpenAtATimeIsLimited() throws Exception {
        try (ServerProcess started = ServerProcess.server(directory.resolve("data"), directory.resolve("log"))) {
            server = started;
            try (NamespaceClient other = server.connect(); Connection connection = connect()) {
                for (int i = 0; i < ENTRIES; i++) {
                    create(other, "file-" + i);
                }
                statementsAndResults(connection);
                connections(other);
                watches(other);
                listingsAtOnce(other);
                create(other, "still-there");
            }
            assertEquals(143, server.terminate(), server.errors());
            assertFalse(server.errors().contains("OutOfMemoryError"), server.errors());
        }
    }

    private static void statementsAndResults(Connection connection) throws SQLException {
        MetaOptions limits = MetaOptions.defaults();
        List<Statement> open = new ArrayList<>();
        String rows = "SELECT a.name FROM entries a, entries b";
        for (int i = 0; i < limits.maxCursorsPerConnection(); i++) {
            open.add(connection.createStatement());
            open.getLast().setFetchSize(1);
            assertTrue(open.getLast().executeQuery(rows).next());
        }
        for (int i = 0; i < 10; i++) {
            try (Statement more = connection.createStatement()) {
                more.setFetchSize(1);
                refused("54000", () -> more.executeQuery(rows));
            }
        }
        for (Statement one : open) {
            one.close();
        }
        open.clear();
        for (int i = 0; i < limits.maxStatementsPerConnection(); i++) {
            open.add(connection.prepareStatement("SELECT 1"));
        }
        for (int i = 0; i < 10; i++) {
            refused("54000", () -> connection.prepareStatement("SELECT 1"));
        }
        for (Statement one : open) {
            one.close();
        }
        try (Statement one = connection.createStatement()) {
            assertTrue(one.executeQuery(rows).next());
        }
    }

    private void connections(Namespace other) throws SQLException {
        int limit = MetaOptions.defaults().maxConnections();
        List<Connection> open = new ArrayList<>();
        for (int i = 1; i < limit; i++) { // one is the test's own
            open.add(connect());
        }
        for (int i = 0; i < 9 * limit; i++) {
            refused("53300", this::connect);
        }
        other.readVersion();
        for (Connection one : open) {
            one.close();
        }
        connect().close();
    }

    private void watches(Namespace other) {
        int limit = GrpcServerOptions.defaults().maxWatches();
        int each = limit / 5; // fewer than the calls of a connection
        List<NamespaceClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < limit; i++) {
                if (i % each == 0) {
                    clients.add(server.connect());
                }
                clients.getLast().watch("default", Namespace.ROOT_INODE, 0, 10);
            }
            // A client with the default options would retry each rejected watch until its deadline.
            clients.add(NamespaceClient.connect(NamespaceClientOptions
                    .of("127.0.0.1", Integer.parseInt(server.address("grpc").split(":")[1])).withMaxAttempts(1)));
            for (int i = 0; i < 9 * limit; i++) {
                assertEquals(Reason.OVERLOADED, assertThrows(NamespaceException.class,
                        () -> clients.getLast().watch("default", Namespace.ROOT_INODE, 0, 10)).reason());
            }
            create(other, "seen-by-all");
        } finally {
            clients.forEach(NamespaceClient::close);
        }
    }

    /** More large answers than there is memory, to clients that are slower than the server. */
    private void listingsAtOnce(NamespaceClient other) throws Exception {
        long parent = other.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("large"),
                NewInode.directory(0755)), null).entry().inode();
        List<Operation> steps = new ArrayList<>();
        for (int file = 0; file < NamespaceLimits.MAX_STEPS; file++) {
            steps.add(new Mutation.Create("default", parent, FileName.of("file-" + file), NewInode.file(0644)));
        }
        other.transact(steps, null);
        try (NamespaceClient lister = server.connect();
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> answers = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                answers.add(callers.submit(() -> {
                    try {
                        lister.readDirPlus("default", parent, null, Namespace.MAX_PAGE, 0);
                    } catch (NamespaceException e) {
                        assertTrue(e.reason().retryable(), e::getMessage);
                    }
                }));
            }
            for (Future<?> answer : answers) {
                other.readVersion();
                answer.get();
            }
        }
    }

    private void limits() throws Exception {
        try (NamespaceClient namespace = server.connect(); Connection connection = connect()) {
            for (int i = 0; i < ENTRIES; i++) {
                create(namespace, "file-" + i);
            }
            statementTexts(connection);
            textsOfFunctions(connection);
            transactions(namespace);
            messages();

            // The value of one aggregate must fit into memory; a sort or a window continues on disk.
            String wide = " FROM (SELECT a.name || repeat('x', 100000) AS x FROM entries a, entries b LIMIT ?) t";
            assertEquals(Collections.nCopies(CLIENTS, "rows"), atOnce("SELECT x, count(*) OVER ()" + wide, 400));
            String sort = "SELECT char_length(string_agg(x, ''))" + wide;
            assertEquals(Collections.nCopies(CLIENTS, "53200"), atOnce(sort, 7_000), "ten times what one may have");
            // The aggregate counts each value twice, so these rows take most of a statement's 64 MiB.
            List<String> many = atOnce(sort, 275);
            assertTrue(many.contains("rows") && many.stream().allMatch(s -> s.equals("rows") || s.equals("53200")),
                    many::toString);
            assertEquals(Collections.nCopies(CLIENTS, "rows"),
                    atOnce("SELECT max(char_length(x)) FROM (SELECT x FROM (SELECT"
                            + " a.name || repeat('x', 500000) AS x FROM entries a LIMIT ?) t ORDER BY x OFFSET 1) s",
                            ENTRIES),
                    "external sorts of wide rows");
            List<String> large = atOnce("SELECT char_length(CAST(? AS VARCHAR))",
                    "x".repeat(EndpointOptions.defaults().maxRequestBytes() - 2_000));
            assertTrue(large.contains("rows") && large.stream().allMatch(s -> s.equals("rows") || s.equals("53000")),
                    large::toString);

            largeTransactionsAtOnce(namespace);
            create(namespace, "still-there");
        }
    }

    private static void create(Namespace namespace, String name) {
        namespace.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)),
                null);
    }

    private static void statementTexts(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            String one = "SELECT 1 --";
            int pad = StatementParser.MAX_BYTES - one.length();
            assertTrue(statement.executeQuery(one + "x".repeat(pad)).next());
            refused("54000", () -> statement.executeQuery(one + "x".repeat(pad + 1)));
            refused("54000", () -> statement.executeQuery(one + "x".repeat(10 * pad)));
        }
    }

    private static void textsOfFunctions(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection
                .prepareStatement("SELECT char_length(repeat('x', CAST(? AS INTEGER)))")) {
            statement.setInt(1, 1 << 20);
            assertTrue(statement.executeQuery().next());
            for (int size : new int[]{(1 << 20) + 1, 10 << 20}) {
                statement.setInt(1, size);
                refused("54000", statement::executeQuery);
            }
        }
    }

    private static void transactions(Namespace namespace) {
        Operation missing = new Mutation.Unlink("default", Namespace.ROOT_INODE, FileName.of("missing"));
        for (int steps : new int[]{NamespaceLimits.MAX_STEPS + 1, 10 * NamespaceLimits.MAX_STEPS}) {
            assertEquals(Reason.TOO_LARGE, assertThrows(NamespaceException.class,
                    () -> namespace.transact(Collections.nCopies(steps, missing), null)).reason());
        }
    }

    /** Each as large as it may be: done, or refused because there is too much at once. */
    private static void largeTransactionsAtOnce(Namespace namespace) throws Exception {
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<?>> answers = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                long parent = namespace.apply(new Mutation.Create("default", Namespace.ROOT_INODE,
                        FileName.of("directory-" + i), NewInode.directory(0755)), null).entry().inode();
                List<Operation> steps = new ArrayList<>();
                for (int file = 0; file < NamespaceLimits.MAX_STEPS; file++) {
                    steps.add(new Mutation.Create("default", parent, FileName.of("file-" + file), NewInode.file(0644)));
                }
                answers.add(clients.submit(() -> {
                    try {
                        namespace.transact(steps, null);
                    } catch (NamespaceException e) {
                        assertTrue(e.reason().retryable(), e::getMessage);
                    }
                }));
            }
            for (Future<?> answer : answers) {
                answer.get();
            }
        }
    }

    /** With a client that knows of no limit. */
    private void messages() {
        String[] address = server.address("grpc").split(":");
        List<Operation> steps = Collections.nCopies(NamespaceLimits.MAX_STEPS,
                new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("link"),
                        NewInode.symlink("x".repeat(4_000).getBytes(java.nio.charset.StandardCharsets.US_ASCII))));
        for (boolean pipelined : new boolean[]{true, false}) {
            try (NamespaceClient client = NamespaceClient
                    .connect(
                            NamespaceClientOptions.of(address[0], Integer.parseInt(address[1])).withPipelined(pipelined)
                                    .withMaxRequestBytes(Integer.MAX_VALUE))) {
                NamespaceException refusal = assertThrows(NamespaceException.class, () -> client.transact(steps, null));
                assertEquals(Reason.TOO_LARGE, refusal.reason(), refusal::getMessage);
            }
        }
    }
}
