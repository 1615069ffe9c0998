package io.nokv.server.standalone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Statements that would take days, twice as many as there are cores: nobody else notices, and they end when told to. */
@Tag(Tier.SYSTEM)
class LongStatementsTest {
    /** 100 entries to the sixth power. */
    private static final String ENDLESS = "SELECT count(*) FROM entries a, entries b, entries c, entries d, entries e,"
            + " entries f WHERE a.size + b.size + c.size + d.size + e.size + f.size = 7";
    private static final int ENTRIES = 100;
    private static final int CALLS = 20;

    private final HttpClient http = HttpClient.newHttpClient();
    @TempDir
    Path data;
    private LocalServer server;
    private final List<Statement> statements = new ArrayList<>();
    private final List<CompletableFuture<String>> states = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        server = LocalServer.start(data);
        List<Operation> steps = new ArrayList<>();
        for (int i = 0; i < ENTRIES; i++) {
            steps.add(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("file-" + i),
                    NewInode.file(0644)));
        }
        server.database().namespace().transact(steps, null);
        for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
            Statement statement = connect().createStatement();
            statements.add(statement);
            states.add(CompletableFuture.supplyAsync(() -> sqlState(statement),
                    work -> Thread.ofPlatform().daemon().start(work)));
        }
        Await.until("the statements to begin", () -> {
            for (CompletableFuture<String> state : states) {
                assertFalse(state.isDone(), () -> "a statement ended at once: " + state.join());
            }
            return vars().contains("\"requests_in_flight\" : " + statements.size());
        });
    }

    @AfterEach
    void close() {
        server.close();
    }

    private static String sqlState(Statement statement) {
        try (ResultSet rows = statement.executeQuery(ENDLESS)) {
            return "ended with " + rows.next();
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default");
    }

    private String get(String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + server.httpAddress() + path)).build(),
                BodyHandlers.ofString()).body();
    }

    /** What the SQL server counts. */
    private String vars() throws Exception {
        String all = get("/debug/vars");
        return all.substring(all.indexOf("\"nokv_jdbc\""));
    }

    @Test
    void pointCallsHealthAndNewStatementsGoOnAndCancellingEndsThem() throws Exception {
        String[] grpc = server.grpcAddress().split(":");
        try (NamespaceClient client = NamespaceClient.connect(grpc[0], Integer.parseInt(grpc[1]));
                Connection connection = connect();
                PreparedStatement point = connection
                        .prepareStatement("SELECT size FROM entries WHERE mount = ? AND parent = ? AND name = ?")) {
            for (int i = 0; i < CALLS; i++) {
                client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("new-" + i),
                        new NewInode(FileType.FILE, 0644, 0, 0, i, 0, null, null)), null);
                point.setString(1, "default");
                point.setLong(2, Namespace.ROOT_INODE);
                point.setString(3, "new-" + i);
                try (ResultSet row = point.executeQuery()) {
                    assertTrue(row.next());
                    assertEquals(i, row.getLong(1));
                }
                assertEquals("ok\n", get("/healthz"));
                try (Connection fresh = connect();
                        ResultSet row = fresh.createStatement()
                                .executeQuery("SELECT count(*) + " + i + " FROM entries WHERE name LIKE 'new-%'")) {
                    assertTrue(row.next());
                    assertEquals(2 * i + 1, row.getInt(1));
                }
            }
        }
        assertTrue(states.stream().noneMatch(CompletableFuture::isDone), "the statements run all the while");
        for (int i = 0; i < statements.size(); i++) {
            statements.get(i).cancel();
            assertEquals("57014", states.get(i).get());
        }
    }

    @Test
    void aStatementEndsWhenItsClientHasGone() throws Exception {
        for (Statement statement : statements) {
            statement.getConnection().abort(Runnable::run);
        }
        Await.until("the statements to end", () -> vars().contains("\"requests_in_flight\" : 0"));
    }

    @Test
    void closingTheServerEndsThem() throws Exception {
        server.close();
        for (CompletableFuture<String> state : states) {
            assertTrue(List.of("57014", "08S01", "08003", "08001").contains(state.get()), state.get());
        }
    }
}
