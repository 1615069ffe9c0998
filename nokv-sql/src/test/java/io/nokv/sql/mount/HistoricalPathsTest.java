package io.nokv.sql.mount;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.engine.SqlUnderTest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Paths beside a historical table. After the snapshot, /d was renamed to /e, /e/b was removed and a new /d was created. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HistoricalPathsTest {
    private static final String PAST = "entries FOR SYSTEM_TIME AS OF s.created_at";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.REFERENCE);

    @BeforeAll
    void populate() {
        sql.update("INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'd', 'DIRECTORY')");
        sql.update("INSERT INTO entries (parent, name, size) VALUES (INODE_OF('/d'), 'a', 1), (INODE_OF('/d'), 'b', 2),"
                + " (INODE_OF('/d'), 'c', 7)");
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/d')");
        sql.fs.clock.passMillis(10);
        sql.update("UPDATE entries SET name = 'e' WHERE name = 'd'");
        sql.update("DELETE FROM entries WHERE name = 'b'");
        sql.update("INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'd', 'DIRECTORY')");
        sql.fs.clock.passMillis(10);
    }

    @AfterAll
    void close() {
        sql.close();
    }

    private void gives(String rows, String query) {
        assertEquals(rows, String.join(" ", sql.lines(query).stream().sorted().toList()), query);
    }

    @Test
    void pathIsResolvedAtTheVersionOfTheTableThatItIsComparedWith() {
        gives("3", "SELECT count(*) FROM snapshots s, LATERAL (SELECT name FROM " + PAST
                + " WHERE parent = INODE_OF('/d')) e");
        gives("3", "SELECT count(*) FROM snapshots s, LATERAL (SELECT parent FROM " + PAST
                + ") e WHERE parent = INODE_OF('/d')");
        gives("a c", "SELECT o.name FROM snapshots s, LATERAL (SELECT * FROM " + PAST + ") o JOIN entries n"
                + " ON n.inode = o.inode WHERE o.parent = INODE_OF('/d') AND n.parent = INODE_OF('/e')");
        gives("b", "SELECT name FROM snapshots s, LATERAL SUBTREE('/d', snapshot => s.read_version)"
                + " WHERE inode = INODE_OF('/d/b')");
    }

    @Test
    void inodeNumberIsResolvedAtItsVersion() {
        gives("/d/a /d/b", "SELECT e.path FROM snapshots s, LATERAL (SELECT PATH_OF(mount, inode) AS path FROM " + PAST
                + " WHERE name IN ('a', 'b')) e");
        gives("/d/c",
                "SELECT PATH_OF(e.mount, e.i) FROM snapshots s, LATERAL (SELECT mount, max(inode) AS i FROM " + PAST
                        + " WHERE size = 7 GROUP BY mount) e");
        gives("/d/a|/e/a /d/b|NULL /d/c|/e/c", "SELECT PATH_OF(o.mount, o.inode), PATH_OF(n.mount, n.inode)"
                + " FROM snapshots s CROSS JOIN LATERAL SUBTREE('/d', snapshot => s.read_version) o"
                + " LEFT JOIN entries n ON n.inode = o.inode");
        gives("/d/b",
                "SELECT PATH_OF(mount, inode) FROM SUBTREE('/d', snapshot => (SELECT read_version FROM snapshots))"
                        + " WHERE name = 'b'");
    }

    @Test
    void uncomparedPathIsResolvedAtTheVersionOfTheTablesBesideIt() {
        gives("true", "SELECT e.found FROM snapshots s, LATERAL (SELECT INODE_OF('/d/b') IS NOT NULL AS found FROM "
                + PAST + " WHERE name = 'a') e");
    }

    @Test
    void tableFunctionInheritsTheVersionOfItsArgument() {
        String directory = " FROM snapshots s, LATERAL (SELECT * FROM " + PAST + " WHERE name = 'd') e, LATERAL ";
        gives("a b c", "SELECT r.name" + directory + "READDIRPLUS(e.mount, e.inode) r");
        gives("10", "SELECT u.bytes" + directory + "DU(PATH_OF(e.mount, e.inode)) u");
        gives("a c", "SELECT r.name" + directory + "READDIRPLUS(e.mount, e.inode, snapshot => 0) r");
    }

    @Test
    void argumentIsResolvedAtTheVersionOfItsTableFunction() {
        gives("a b c",
                "SELECT name FROM snapshots s, LATERAL READDIRPLUS('m', INODE_OF('/d'), snapshot => s.read_version)");
        gives("/d/a /d/b /d/c", "SELECT path FROM snapshots s,"
                + " LATERAL SUBTREE(PATH_OF(s.mount, s.root_inode), snapshot => s.read_version)");
    }

    @Test
    void writtenPathIsResolvedAtTheLatestVersion() {
        sql.update("BEGIN");
        assertEquals(List.of("/d/b"), sql.lines("INSERT INTO entries (parent, name) SELECT INODE_OF('/d'), name FROM"
                + " snapshots s, LATERAL (SELECT name FROM " + PAST + " WHERE parent = INODE_OF('/d') AND size = 2) e"
                + " RETURNING PATH_OF(mount, inode)"));
        sql.update("ROLLBACK");
    }

    @Test
    void ambiguousVersionIsRejected() {
        SqlFailure failure = sql.failure("SELECT PATH_OF(mount, inode) FROM (SELECT e.mount, e.inode FROM snapshots s,"
                + " LATERAL (SELECT * FROM " + PAST + ") e UNION ALL SELECT mount, inode FROM entries) t");
        assertEquals("0A000", failure.sqlState());
        assertTrue(failure.getMessage().contains("cannot determine which version"), failure.getMessage());
    }

    @Test
    void nullVersionIsRejected() {
        Object[] nothing = {null};
        assertEquals("22004", sql.state("SELECT * FROM SUBTREE('/d', snapshot => ?)", nothing));
        assertEquals("22004", sql.state("SELECT * FROM entries FOR SYSTEM_TIME AS OF ?", nothing));
        assertEquals("22004", sql.state("SELECT count(*) FROM entries FOR SYSTEM_TIME AS OF ?", nothing));
        assertEquals("22004", sql.state("SELECT count(*) FROM SUBTREE('/d', snapshot => ?)", nothing));
    }

    @Test
    void aSubqueryAsTheVersionIsRejectedWithAWorkingAlternative() {
        sql.update("CREATE TABLE kept (k int)");
        assertAll(Stream.of("files FOR VERSION AS OF (SELECT max(read_version) FROM snapshots)",
                "entries FOR SYSTEM_TIME AS OF (SELECT max(created_at) FROM snapshots)",
                "files FOR VERSION AS OF CASE WHEN EXISTS (SELECT 1 FROM snapshots) THEN 0 END",
                "files FOR VERSION AS OF (VALUES (0))", "kept FOR VERSION AS OF (SELECT 0)")
                .map(from -> () -> assertEquals("cannot use a subquery in AS OF",
                        sql.failure("SELECT * FROM " + from).getMessage().split(";", -1)[0], from)));
        gives("/d/b",
                "SELECT f.path FROM (SELECT max(read_version) AS v FROM snapshots) s, LATERAL (SELECT * FROM files FOR VERSION AS OF s.v) f WHERE f.name = 'b'");
    }
}
