package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.execute;
import static io.nokv.server.clients.ClientServer.rows;
import static io.nokv.server.clients.Protocol.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Savepoints, settings, cursors and PREPARE, which one session implements for both protocols. */
@Tag(Tier.SYSTEM)
class SessionCommandsTest {
    @RegisterExtension
    static final ClientServer SERVER = new ClientServer();

    private static String insert(String name) {
        return "INSERT INTO files (path) VALUES ('/out/" + name + "')";
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void savepointsUndoChangesAndSettings(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            assertEquals("25P01", run(c, "SAVEPOINT a"));
            execute(c, "BEGIN", "SAVEPOINT a", insert("undone"), "SET application_name = undone", "ROLLBACK TO a",
                    insert("kept"), "SET application_name = kept", "SAVEPOINT b", insert("released"), "RELEASE b",
                    "SET LOCAL lock_timeout = '1s'");
            assertEquals("1s", run(c, "SHOW lock_timeout"));
            execute(c, "COMMIT AND CHAIN", insert("chained"));
            assertEquals("3B001", run(c, "ROLLBACK TO a"));
            execute(c, "ROLLBACK");
            assertEquals(List.of("kept", "released"), rows(c, ClientServer.WRITTEN));
            assertEquals("kept", run(c, "SHOW application_name"));
            assertEquals("0", run(c, "SHOW lock_timeout"));
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void tablesAreLockedOnlyInModesThatBlockNobody(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            assertEquals("25P01", run(c, "LOCK files IN ACCESS SHARE MODE"));
            execute(c, "BEGIN");
            assertEquals("0A000", run(c, "LOCK TABLE files"));
            execute(c, "ROLLBACK");
            execute(c, "BEGIN", "LOCK TABLE nokv.files, ONLY entries IN ROW EXCLUSIVE MODE NOWAIT");
            assertEquals("42P01", run(c, "LOCK TABLE folders IN ACCESS SHARE MODE"));
            execute(c, "ROLLBACK");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void theDriverSetsSavepoints(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            assertThrows(SQLException.class, c::setSavepoint);
            c.setAutoCommit(false);
            execute(c, insert("a"));
            Savepoint named = c.setSavepoint("it's \"here\"");
            execute(c, insert("b"));
            Savepoint numbered = c.setSavepoint();
            assertEquals("it's \"here\"", named.getSavepointName());
            assertThrows(SQLException.class, named::getSavepointId);
            assertThrows(SQLException.class, numbered::getSavepointName);
            assertEquals("23505", run(c, insert("b")));
            c.rollback(numbered);
            assertEquals(List.of("a", "b"), rows(c, ClientServer.WRITTEN));
            c.rollback(named);
            c.releaseSavepoint(named);
            c.commit();
            assertEquals(List.of("a"), rows(c, ClientServer.WRITTEN));
            assertThrows(SQLException.class, () -> c.rollback(numbered));
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void settingsTakeEffect(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada")) {
            execute(c, "SET TIME ZONE 'Asia/Tokyo'");
            assertEquals("9", run(c, "SELECT extract(hour FROM mtime)::int FROM files WHERE path = '/data/a'"));
            assertEquals("107 bytes", run(c, "SELECT pg_size_pretty(avg(size)::numeric(10)) FROM SUBTREE('/data')"));
            assertEquals("x", run(c, "SELECT set_config('application_name', 'x', false)"));
            assertEquals("22012", run(c, "SELECT set_config('application_name', 'y', false), 1 / (size - 1) FROM files"
                    + " WHERE path = '/data/a'"));
            assertEquals("x", run(c, "SHOW application_name"));
            execute(c, "SET search_path = nokv", "SET statement_timeout = 1");
            assertEquals("57014", run(c, ClientServer.ENDLESS));
            execute(c, "RESET ALL");
            assertEquals("public, nokv", run(c, "SHOW search_path"));
            assertEquals("42704", run(c, "SET nonsense = 1"));
            assertEquals("55P02", run(c, "SET server_version = 1"));
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void cursorsAndPreparedStatements(Protocol protocol) throws SQLException {
        try (Connection c = protocol.connect(SERVER, "ada"); Statement s = c.createStatement()) {
            execute(c, "PREPARE put(text) AS INSERT INTO files (path) VALUES ('/out/' || $1)",
                    "PREPARE size(text) AS SELECT size FROM files WHERE path = $1");
            assertEquals(1, s.executeUpdate("EXECUTE put('new')"));
            assertEquals("20", run(c, "EXECUTE size('/data/b')"));
            execute(c, "DEALLOCATE size");
            assertEquals("26000", run(c, "EXECUTE size('/data/b')"));
            execute(c, "BEGIN", "DECLARE n CURSOR FOR SELECT * FROM generate_series(1, 9)",
                    "DECLARE held CURSOR WITH HOLD FOR SELECT name FROM SUBTREE('/data') ORDER BY name");
            assertEquals(List.of("1", "2"), rows(c, "FETCH 2 FROM n"));
            assertEquals(5, s.executeUpdate("MOVE 5 IN n"));
            assertEquals(List.of("8", "9"), rows(c, "FETCH ALL FROM n"));
            execute(c, "COMMIT");
            assertEquals("34000", run(c, "FETCH n"));
            assertEquals(List.of("a", "b", "c"), rows(c, "FETCH ALL FROM held"));
            assertEquals(List.of("new"), rows(c, ClientServer.WRITTEN));
        }
    }

    @Test
    void overJdbcASavepointUndoesAFailedStatement() throws SQLException {
        try (Connection c = SERVER.connectNatively("ada")) {
            execute(c, "SET LOCAL lock_timeout = 1", "BEGIN", insert("a"), "BEGIN", "SAVEPOINT s");
            for (List<String> failure : List.of(
                    List.of("23505",
                            "INSERT INTO files (path) VALUES (set_config('application_name', '/out/a', false))"),
                    List.of("22012", "DECLARE c CURSOR FOR SELECT 1 / (size - 1) FROM files FOR UPDATE"),
                    List.of("0A000", "LISTEN \"/out\""), List.of("0A000", "COPY files FROM STDIN"))) {
                assertEquals(failure.getFirst(), run(c, failure.getLast()));
                assertEquals("25P02", run(c, "SELECT 1"));
                execute(c, "ROLLBACK TO s");
            }
            execute(c, "DECLARE c CURSOR FOR SELECT 1", "COMMIT");
            assertEquals(List.of("a"), rows(c, ClientServer.WRITTEN));
            assertEquals("", run(c, "SHOW application_name"));
        }
    }

    /** The console and the MCP server run a user's statements on such a connection. */
    @Test
    void noStatementMakesAReadOnlyConnectionWritable() throws SQLException {
        try (Connection c = SERVER.connectNatively("ada")) {
            c.setReadOnly(true);
            for (String attempt : List.of("SET default_transaction_read_only = off", "RESET ALL", "DISCARD ALL",
                    "BEGIN READ WRITE", "SET transaction_read_only = off")) {
                execute(c, attempt);
                assertEquals("on", run(c, "SHOW transaction_read_only"));
                assertEquals("25006", run(c, insert("a")), attempt);
                execute(c, "ROLLBACK");
            }
        }
    }

    @Test
    void theIdleTimeoutOfAJdbcSessionRollsItsTransactionBack() throws SQLException {
        String lock = "SELECT size FROM files WHERE path = '/data/a' FOR UPDATE";
        try (Connection idle = SERVER.connectNatively("ada"); Connection other = SERVER.connectNatively("ada")) {
            execute(idle, "BEGIN", lock, "SET idle_in_transaction_session_timeout = 1");
            assertEquals("1", run(other, lock));
            assertEquals("08003", run(idle, "SELECT 1"));
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aUserStartsWithTheStoredSettings(Protocol protocol) throws SQLException {
        try (Connection root = protocol.connect(SERVER, "root"); Connection ada = protocol.connect(SERVER, "ada")) {
            execute(root, "CREATE USER tuned PASSWORD 'secret' UID 7 GID 7",
                    "ALTER USER tuned SET lock_timeout = '5s'",
                    "ALTER ROLE tuned SET search_path TO nokv, public", "GRANT SELECT ON MOUNT \"default\" TO tuned");
            try {
                assertEquals(List.of("{lock_timeout=5s,\"search_path=nokv, public\"}"),
                        rows(root, "SELECT rolconfig::text FROM pg_roles WHERE rolname = 'tuned'"));
                assertEquals("22023", run(root, "ALTER USER tuned SET nokv.dialect = nokv"));
                assertEquals("42704", run(root, "ALTER USER tuned SET nonsense = 1"));
                assertEquals("0A000", run(root, "ALTER USER tuned SET transaction_read_only = on"));
                assertEquals("42501", run(ada, "ALTER USER tuned RESET ALL"));
                try (Connection tuned = protocol.connect(SERVER, "tuned")) {
                    execute(tuned, "SET lock_timeout = 1", "RESET lock_timeout");
                    assertEquals("5s", run(tuned, "SHOW lock_timeout"));
                    execute(tuned, "ALTER USER tuned RESET lock_timeout");
                }
                try (Connection tuned = protocol.connect(SERVER, "tuned")) {
                    assertEquals("0", run(tuned, "SHOW lock_timeout"));
                    assertEquals("nokv, public", run(tuned, "SHOW search_path"));
                }
            } finally {
                execute(root, "DROP USER tuned");
            }
        }
    }
}
