package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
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
}
