package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Who sees and changes a stored view, and what the view and {@code files} show to a user with a grant on one directory. */
final class ViewRightsTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    private SqlSession login(String user) {
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        return sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, user, user, ZoneOffset.UTC));
    }

    @Test
    void aViewIsReadWithTheRightsOfItsReader() {
        sql.update("INSERT INTO files (path) VALUES ('/data/open/a'), ('/data/secret/b')");
        for (String statement : List.of("CREATE USER root SUPERUSER", "CREATE USER ann", "CREATE USER bob",
                "CREATE ROLE team",
                "GRANT team TO bob", "GRANT ALL ON MOUNT m TO ann", "GRANT SELECT ON DIRECTORY '/data/open' TO bob")) {
            sql.update(statement);
        }
        try (SqlSession ann = login("ann"); SqlSession bob = login("bob")) {
            String read = "SELECT path FROM leaves ORDER BY 1";
            sql.update(ann, "CREATE VIEW leaves AS SELECT path FROM files WHERE type = 'FILE'");
            assertEquals(2, sql.rows(ann, read).size());
            assertEquals("42P01", sql.failure(bob, read).sqlState());
            assertEquals(List.of(), sql.rows(bob, "SELECT viewname FROM pg_views WHERE viewname = 'leaves'"));
            assertEquals("42501", sql.failure(bob, "CREATE VIEW mine AS SELECT 1").sqlState());

            sql.update(ann, "GRANT SELECT ON leaves TO team");
            assertEquals(List.of(List.of("/data/open/a")), sql.rows(bob, read));
            assertEquals(List.of(),
                    sql.rows(bob, "SELECT path FROM files WHERE path IN ('/data/secret', '/data/secret/b')"));
            assertEquals("42501", sql.failure(bob, "DROP VIEW leaves").sqlState());
            assertEquals("42501", sql.failure(bob, "GRANT SELECT ON leaves TO PUBLIC").sqlState());

            sql.update(ann, "REVOKE SELECT ON leaves FROM team");
            assertEquals("42P01", sql.failure(bob, read).sqlState());
        }
        assertEquals(1, sql.fs.reopen().storedViews().list(NamespaceUnderTest.MOUNT).size());
    }

    @Test
    void aPinnedSessionUsesTheFormerDefinitionOfAViewOrWarns() {
        List.of("CREATE USER root SUPERUSER", "CREATE USER bob", "GRANT SELECT ON MOUNT m TO bob",
                "CREATE VIEW split AS SELECT 8 AS n", "CREATE VIEW outer_view AS SELECT n FROM split",
                "CREATE VIEW dropped AS SELECT 1 AS n", "CREATE VIEW taken AS SELECT 1 AS n",
                "GRANT SELECT ON dropped TO bob", "GRANT SELECT ON outer_view TO bob").forEach(sql::update);
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'v1', fixed => TRUE)");
        List.of("CREATE OR REPLACE VIEW split AS SELECT 5 AS n", "DROP VIEW dropped", "DROP VIEW taken",
                "GRANT SELECT ON split TO bob", "GRANT ALL ON MOUNT m TO bob").forEach(sql::update);
        try (SqlSession bob = login("bob")) {
            List<String> warnings = new ArrayList<>();
            bob.sendNoticesTo(warnings::add);
            sql.update(bob, "CREATE VIEW taken AS SELECT 2 AS n");
            sql.update(bob, "SET nokv.snapshot = 'v1'");
            String read = "SELECT n FROM outer_view";
            assertEquals("[[8]]", sql.rows(bob, read).toString());
            sql.update(bob, "SET nokv.snapshot_views = off");
            assertEquals("[[5]]", sql.rows(bob, read).toString());
            assertTrue(warnings.toString().matches(".view split .*nokv.snapshot_views.*"), warnings::toString);

            sql.update(bob, "RESET nokv.snapshot_views");
            assertEquals("[[8]]", sql.rows(bob, read).toString());
            assertEquals("[[outer_view], [split]]", sql.rows(bob,
                    "SELECT viewname FROM pg_views WHERE viewname IN ('split', 'outer_view', 'dropped', 'taken') ORDER BY 1")
                    .toString());
            assertEquals(1, warnings.size());
            sql.update("REVOKE SELECT ON outer_view FROM bob");
            for (String view : List.of("outer_view", "dropped", "taken")) {
                assertEquals("42P01", sql.failure(bob, "SELECT n FROM " + view).sqlState(), view);
            }
            sql.update(bob, "RESET nokv.snapshot");
            assertEquals("[[5]]", sql.rows(bob, "SELECT n FROM split").toString());
        }
        List.of("SET nokv.snapshot_views = on", "SET nokv.snapshot = 'v1'").forEach(sql::update);
        assertEquals(List.of("1"), sql.lines("SELECT n FROM dropped"));
    }
}
