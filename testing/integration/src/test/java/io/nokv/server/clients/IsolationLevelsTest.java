package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.execute;
import static io.nokv.server.clients.ClientServer.rows;
import static io.nokv.server.clients.Protocol.run;
import static io.nokv.server.clients.Protocol.startWaiting;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The isolation levels that a client can request, and the levels that a transaction reports. */
@Tag(Tier.SYSTEM)
class IsolationLevelsTest {
    @RegisterExtension
    static final ClientServer SERVER = new ClientServer();

    private static final String SIZE = "SELECT size FROM files WHERE path = '/out/counter'";
    private static final String INCREMENT = "UPDATE files SET size = size + 1 WHERE path = '/out/counter'";
    private static final String SHARE = "SELECT 1 FROM files WHERE path = '/data/a' FOR SHARE";
    private static final String LEVEL = "SHOW transaction_isolation";
    private static final String BEGIN = "BEGIN ISOLATION LEVEL READ COMMITTED";

    private Connection other;

    @BeforeEach
    void createCounter() throws SQLException {
        other = SERVER.connect("ada");
        execute(other, "INSERT INTO files (path, size) VALUES ('/out/counter', 0)");
    }

    @AfterEach
    void close() throws SQLException {
        other.close();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void readCommittedSeesOtherCommitsAndItsOwnWrites(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            execute(c, BEGIN, "INSERT INTO files (path) VALUES ('/out/own')", "SAVEPOINT s",
                    "DECLARE before CURSOR FOR " + ClientServer.WRITTEN);
            execute(other, "INSERT INTO files (path) VALUES ('/out/_SUCCESS')");
            assertEquals(List.of("_SUCCESS", "counter", "own"), rows(c, ClientServer.WRITTEN));
            assertEquals(List.of("counter", "own"), rows(c, "FETCH ALL FROM before"));
            assertEquals("read committed", run(c, LEVEL));
            execute(c, "DELETE FROM files WHERE path = '/out/_SUCCESS'", "ROLLBACK TO s", "COMMIT");
            assertEquals(List.of("_SUCCESS", "counter", "own"), rows(other, ClientServer.WRITTEN));
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void theDriverRequestsReadCommitted(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            c.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            c.setAutoCommit(false);
            for (int size = 0; size < 2; size++) {
                assertEquals("" + size, run(c, SIZE));
                execute(other, INCREMENT);
                assertEquals("" + (size + 1), run(c, SIZE));
                assertEquals(Connection.TRANSACTION_READ_COMMITTED, c.getTransactionIsolation());
                c.rollback();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aWriteAtReadCommittedWaitsAndLosesNoUpdate(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            execute(c, BEGIN, SIZE);
            execute(other, BEGIN, INCREMENT);
            CompletableFuture<String> second = startWaiting(c, INCREMENT + " RETURNING size");
            execute(other, "COMMIT");
            assertEquals("2", second.join());
            execute(c, "COMMIT");
            assertEquals("2", run(other, SIZE));
        }
    }

    @Test
    void workersAtReadCommittedShareAMissingDirectory() throws SQLException {
        try (Connection c = SERVER.connect("ada")) {
            execute(c, BEGIN, "INSERT INTO files (path) VALUES ('/out/new/a')");
            execute(other, "INSERT INTO files (path) VALUES ('/out/new/b')");
            assertEquals("2", run(c, "SELECT count(*) FROM SUBTREE('/out/new')"));
            execute(c, "COMMIT");
        } finally {
            execute(other, "DELETE FROM files WHERE path LIKE '/out/%'");
        }
    }

    /** Returns the SQLSTATE with which the open transaction fails to overwrite a concurrent update of a value that it has read, or null. */
    private String overwrite(Connection c) throws SQLException {
        String read = run(c, SIZE);
        execute(other, INCREMENT);
        execute(c, SHARE, "UPDATE files SET size = " + read + " + 1 WHERE path = '/out/counter'");
        return run(c, "COMMIT");
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aTransactionNeverReportsMoreThanItProvides(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            for (String report : List.of(LEVEL, "SELECT current_setting('transaction_isolation')")) {
                execute(c, "BEGIN ISOLATION LEVEL REPEATABLE READ");
                assertEquals("repeatable read", run(c, report));
                assertEquals("40001", overwrite(c));

                execute(c, "BEGIN", SIZE);
                execute(other, INCREMENT);
                execute(c, SHARE);
                assertEquals(run(other, SIZE), run(c, SIZE), "the default level is READ COMMITTED");
                assertEquals("read committed", run(c, report));
                assertEquals(Connection.TRANSACTION_READ_COMMITTED, c.getTransactionIsolation());
                assertEquals("25001", run(c, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"));
                execute(c, "ROLLBACK");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void theDriverRequestsRepeatableRead(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            c.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            c.setAutoCommit(false);
            c.rollback();
            assertEquals("40001", overwrite(c));
        }
    }

    @Test
    void aStartupOptionRequestsRepeatableRead() throws SQLException {
        try (Connection c = DriverManager.getConnection(
                SERVER.url() + "&options=-c%20default_transaction_isolation=repeatable%5C%20read", "ada",
                ClientServer.PASSWORD)) {
            execute(c, "BEGIN");
            assertEquals("40001", overwrite(c));
        }
    }

    @Test
    void aUserWhoMayNotLockARowCanStillRemoveItsNameAtReadCommitted() throws SQLException {
        try (Connection root = SERVER.connect("root")) {
            execute(root, "CREATE USER remover PASSWORD 'secret' UID 7 GID 7",
                    "GRANT ALL ON MOUNT \"default\" TO remover",
                    "INSERT INTO files (path, type, uid) VALUES ('/out/own', 'DIRECTORY', 7)",
                    "INSERT INTO files (path, inode) VALUES ('/out/own/link', INODE_OF('/out/counter'))");
            try (Connection c = SERVER.connect("remover")) {
                assertEquals("NSACC", run(c, "SELECT 1 FROM files WHERE path = '/out/own/link' FOR UPDATE"));
                execute(c, BEGIN);
                assertEquals("link", run(c, "DELETE FROM files WHERE path = '/out/own/link' RETURNING name"));
                assertEquals("NSACC", run(c, INCREMENT));
            } finally {
                execute(root, "DROP USER remover", "DELETE FROM files WHERE path LIKE '/out/%'");
            }
        }
    }
}
