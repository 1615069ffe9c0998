package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A result has all its rows or ends in an error, whatever happens while it is read. */
final class WholeResultsTest {
    private static final SqlUnderTest SQL = SqlUnderTest.open(TestStore.KV);
    private static final List<String> QUERIES = List.of("SELECT path FROM files",
            "SELECT path, xattrs FROM files WHERE path LIKE '/data/%'",
            "SELECT path FROM SUBTREE('/data')",
            "SELECT 1 UNION ALL SELECT inode FROM inodes",
            "SELECT 1 UNION ALL SELECT inode FROM ALL_MOUNTS.entries",
            "SELECT 1 UNION ALL SELECT inode FROM entries FOR SYSTEM_TIME AS OF CURRENT_TIMESTAMP",
            "SELECT n FROM generate_series(1, 6) n WHERE INODE_OF('/data/' || n) IS NOT NULL");
    private static int users;

    @BeforeAll
    static void fill() {
        SQL.update(
                "INSERT INTO files (path, type, mode) VALUES ('/data', 'DIRECTORY', 448), ('/else', 'DIRECTORY', 493)");
        SQL.update("INSERT INTO files (path) SELECT '/data/' || n % 7 || '/' || n FROM generate_series(1, 60) n");
        Stream.of("CREATE USER root SUPERUSER", "CREATE ROLE team", "GRANT SELECT ON MOUNT m TO team")
                .forEach(SQL::update);
    }

    @AfterAll
    static void close() {
        SQL.close();
    }

    private static void administer(String statements, String user) {
        Stream.of(statements.replace("@", user).split(";", -1)).forEach(SQL::update);
    }

    /** Reads one row as a new user, changes the user's rights, and returns "whole" or the SQLSTATE. Fails for a partial result. */
    private static String read(String query, String granted, String change, boolean inTransaction) {
        String user = "u" + users++;
        administer("CREATE USER @;" + granted, user);
        AccessControl access = new AccessControl(SQL.fs.namespace(), false);
        try (SqlSession session = SQL.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, user, user, ZoneOffset.UTC))) {
            session.setAutoCommit(!inTransaction);
            if (inTransaction && granted.startsWith("GRANT ALL")) {
                SQL.update(session, "INSERT INTO files (path) VALUES ('/data/own')");
            }
            int all = SQL.rows(session, query).size();
            try (SqlResult result = SQL.run(session, query)) {
                assertNotNull(result.next());
                administer(change, user);
                int rows = 1;
                while (result.next() != null) {
                    rows++;
                }
                assertTrue(rows >= all, query + " returned " + rows + " of " + all + " rows");
                return "whole";
            } catch (SqlFailure e) {
                return e.sqlState();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
            "GRANT ALL ON MOUNT m TO @ | REVOKE ALL ON MOUNT m FROM @",
            "GRANT team TO @ | REVOKE team FROM @",
            "ALTER USER @ SUPERUSER | ALTER USER @ NOSUPERUSER",
            "GRANT SELECT ON MOUNT m TO @ | ALTER USER @ UID 1000 GID 1000",
            "GRANT ALL ON DIRECTORY '/data' TO @; GRANT ALL ON DIRECTORY '/else' TO @ | REVOKE ALL ON DIRECTORY '/data' FROM @"})
    void aLossOfReadAccessNeverShortensAResult(String granted, String change) {
        assertAll(QUERIES.stream().map(query -> () -> {
            for (boolean inTransaction : List.of(false, true)) {
                String outcome = read(query, granted, change, inTransaction);
                assertTrue(outcome.equals("whole") || outcome.equals("42501"), query + ": " + outcome);
            }
        }));
    }

    @Test
    void otherChangesOfRightsDoNotDisturbAResult() {
        for (String change : List.of("GRANT SELECT ON MOUNT m TO @", "ALTER USER @ PASSWORD 'another'",
                "REVOKE INSERT, UPDATE, DELETE ON DIRECTORY '/data' FROM @")) {
            assertEquals("whole", read(QUERIES.getFirst(), "GRANT ALL ON DIRECTORY '/data' TO @", change, true),
                    change);
        }
    }

    @Test
    void aResultThatFailedOrLostItsSessionDoesNotEndNormally() {
        try (SqlResult result = SQL.run(SQL.session, "SELECT 1 / (2 - n) FROM generate_series(1, 3) n")) {
            assertNotNull(result.next());
            assertEquals("22012", assertThrows(SqlFailure.class, result::next).sqlState());
            assertEquals("24000", assertThrows(SqlFailure.class, result::next).sqlState());
        }
        SqlSession session = SQL.openSession();
        try (SqlResult result = SQL.run(session, QUERIES.getFirst())) {
            session.close();
            assertEquals("24000", assertThrows(SqlFailure.class, result::next).sqlState());
        }
    }
}
