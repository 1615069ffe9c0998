package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.execute;
import static io.nokv.server.clients.ClientServer.rows;
import static io.nokv.server.clients.Protocol.run;
import static io.nokv.server.clients.Protocol.startWaiting;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Advisory locks on one server. The session under test uses either protocol, and competes with a PostgreSQL client. */
@Tag(Tier.SYSTEM)
class AdvisoryLocksTest {
    @RegisterExtension
    static final ClientServer SERVER = new ClientServer();

    private Connection other;

    @BeforeEach
    void connect() throws SQLException {
        other = SERVER.connect("ada");
    }

    @AfterEach
    void close() throws SQLException {
        execute(other, "SELECT pg_advisory_unlock_all()");
        other.close();
    }

    private boolean isFree(String key) {
        return Boolean.parseBoolean(run(other, "SELECT pg_try_advisory_xact_lock(" + key + ")"));
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void sessionLocksAreCountedAndSurviveARollback(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "bob"); Connection elsewhere = SERVER.connect("root", "other")) {
            execute(c, "BEGIN", "SELECT pg_advisory_lock(-1), pg_advisory_lock(-1), pg_advisory_lock(0, 2)",
                    "ROLLBACK");
            assertEquals(List.of(false, false, true, true),
                    Stream.of("-1", "0, 2", "2", "-1, -1").map(this::isFree).toList());
            assertEquals("true", run(elsewhere, "SELECT pg_try_advisory_xact_lock(-1)"), "each mount has its own keys");
            assertEquals("false", run(other, "SELECT pg_advisory_unlock(-1)"));
            assertEquals("false", run(c, "SELECT pg_advisory_unlock_shared(-1)"));
            assertEquals("true", run(c, "SELECT pg_advisory_unlock(-1)"));
            assertFalse(isFree("-1"));
            assertEquals("true", run(c, "SELECT pg_advisory_unlock(-1)"));
            assertTrue(isFree("-1"));
            assertEquals("null", run(c, "SELECT pg_try_advisory_lock(NULL)"));
            for (String releaseAll : List.of("SELECT pg_advisory_unlock_all()", "DISCARD ALL")) {
                execute(c, "SELECT pg_advisory_lock(0, 2)", releaseAll);
                assertTrue(isFree("0, 2"));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void transactionLocksEndWithTheirTransactionOrSavepoint(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            assertEquals("true", run(c, "SELECT pg_try_advisory_xact_lock(42)"));
            assertTrue(isFree("42"));
            execute(c, "BEGIN", "SELECT pg_advisory_xact_lock(1)", "SAVEPOINT s",
                    "SELECT pg_advisory_xact_lock(1), pg_advisory_xact_lock(2), pg_advisory_unlock_all()");
            assertEquals("false", run(c, "SELECT pg_advisory_unlock(2)"));
            assertFalse(isFree("2"));
            assertEquals("22012",
                    run(c, "SELECT pg_advisory_xact_lock(3), 1 / (size - 1) FROM files WHERE path = '/data/a'"));
            execute(c, "ROLLBACK TO s");
            assertEquals(List.of(false, true, true), Stream.of("1", "2", "3").map(this::isFree).toList());
            execute(c, "COMMIT");
            assertTrue(isFree("1"));
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void sharedLocksExcludeOnlyExclusiveOnes(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            execute(c, "SELECT pg_advisory_lock_shared(5)");
            assertEquals("true", run(other, "SELECT pg_try_advisory_lock_shared(5)"));
            assertEquals("false", run(c, "SELECT pg_try_advisory_lock(5)"));
            CompletableFuture<String> exclusive = startWaiting(c, "SELECT pg_advisory_lock(5)");
            assertEquals("true", run(other, "SELECT pg_advisory_unlock_shared(5)"));
            assertEquals("", exclusive.join());
            assertEquals("false", run(other, "SELECT pg_try_advisory_xact_lock_shared(5)"));
            execute(c, "SELECT pg_advisory_unlock_all()");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aWaitEndsWithATimeoutOrTheHoldersSession(Protocol protocol) throws SQLException {
        CompletableFuture<String> waiting;
        try (Connection c = protocol.connect(SERVER, "ada")) {
            execute(other, "SELECT pg_advisory_lock(6)");
            execute(c, "SELECT pg_advisory_lock(7)", "SET lock_timeout = 1");
            assertEquals("55P03", run(c, "SELECT pg_advisory_lock(6)"));
            execute(c, "RESET lock_timeout", "SET statement_timeout = 1");
            assertEquals("57014", run(c, "SELECT pg_advisory_xact_lock_shared(6)"));
            waiting = startWaiting(other, "SELECT pg_advisory_lock(7)");
        }
        assertEquals("", waiting.join());
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void theLocksOfAClientThatDiesAreReleased(Protocol protocol) throws SQLException {
        Connection c = protocol.connect(SERVER, "ada");
        execute(c, "SELECT pg_advisory_lock(8)");
        c.abort(Runnable::run);
        assertEquals("", run(other, "SELECT pg_advisory_lock(8)"));
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aDeadlockWithARowLockIsDetected(Protocol protocol) throws SQLException {
        String row = "SELECT size FROM files WHERE path = '/data/a' FOR UPDATE";
        try (Connection c = protocol.connect(SERVER, "ada")) {
            execute(c, "BEGIN", row);
            execute(other, "BEGIN", "SELECT pg_advisory_xact_lock(9)");
            CompletableFuture<String> first = startWaiting(c, "SELECT pg_advisory_xact_lock(9)");
            CompletableFuture<String> second = CompletableFuture.supplyAsync(() -> run(other, row));
            CompletableFuture.anyOf(first, second).join();
            if (first.isDone() && first.join().equals("40P01")) {
                execute(c, "ROLLBACK");
            }
            assertEquals(1, Stream.of(first.join(), second.join()).filter("40P01"::equals).count());
            execute(other, "ROLLBACK");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void theNextHolderSeesTheChangesOfThePreviousOne(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            execute(other, "BEGIN", "SELECT pg_advisory_xact_lock(hashtext('job'))",
                    "INSERT INTO files (path) VALUES ('/out/done')");
            execute(c, "BEGIN");
            CompletableFuture<String> lock = startWaiting(c, "SELECT pg_advisory_xact_lock(hashtext('job'))");
            execute(other, "COMMIT");
            assertEquals("", lock.join());
            assertEquals(List.of("done"), rows(c, ClientServer.WRITTEN));
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aStatementTakesEachLockOnce(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            assertEquals("1",
                    run(c, "SELECT size FROM files WHERE path LIKE '/data/%' AND pg_try_advisory_lock(size) LIMIT 1"));
            assertEquals(List.of(false, true, true), Stream.of("1", "20", "300").map(this::isFree).toList());

            execute(other, "INSERT INTO files (path) VALUES ('/out/item')");
            execute(other, "BEGIN", "SELECT 1 FROM files WHERE path = '/out/item' FOR UPDATE",
                    "UPDATE files SET size = 1 WHERE path = '/out/item'");
            CompletableFuture<String> restarted = startWaiting(c,
                    "UPDATE files SET size = size + 1 WHERE path = '/out/item' AND pg_try_advisory_lock(10) RETURNING size");
            execute(other, "COMMIT");
            assertEquals("2", restarted.join());
            assertEquals("true", run(c, "SELECT pg_advisory_unlock(10)"));
            assertTrue(isFree("10"));

            assertEquals("54000", run(c, "SELECT count(pg_advisory_xact_lock(n)) FROM generate_series(100, 20000) n"));
            assertTrue(isFree("100"));
            assertEquals("0A000", run(c, "CREATE TEMP VIEW v AS SELECT pg_advisory_lock(1)"));
            execute(c, "SELECT pg_advisory_unlock_all()");
        }
    }
}
