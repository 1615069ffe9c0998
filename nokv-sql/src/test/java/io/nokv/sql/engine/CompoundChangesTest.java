package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** MERGE and changes in WITH, together with the features that PostgreSQL has no counterpart of. EverydayStatementsTest compares their results. */
final class CompoundChangesTest {
    private static final String MOVE = "WITH gone AS (DELETE FROM files WHERE path LIKE '/a/%' RETURNING name, size),"
            + " logged AS (INSERT INTO log SELECT name FROM gone)"
            + " INSERT INTO files (path, size) SELECT '/b/' || name, size FROM gone";
    private static final String FILES = "SELECT path, size FROM files WHERE type = 'FILE' ORDER BY 1";

    private final SqlUnderTest sql = new SqlUnderTest(
            NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 1_000)));

    @BeforeEach
    void fill() {
        sql.update("INSERT INTO files (path, size) VALUES ('/a/x', 1), ('/a/y', 2), ('/b/z', 3)");
        sql.update("CREATE TEMP TABLE log (name text)");
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(sql.fs.runner.latest(), 10));
        sql.close();
    }

    private void assertUnchanged() {
        assertEquals(List.of("/a/x|1", "/a/y|2", "/b/z|3"), sql.lines(FILES));
        assertEquals(0L, sql.value("SELECT count(*) FROM log"));
    }

    @Test
    void aQuotaThatRejectsOnePartUndoesAllParts() {
        sql.update("INSERT INTO nokv.quotas (scope, limit_bytes) VALUES (INODE_OF('/b'), 5)");
        for (String begin : List.of("SELECT 1", "BEGIN")) {
            sql.update(begin);
            assertEquals("NSDQT", sql.state(MOVE));
            assertEquals("NSDQT", sql.state("MERGE INTO files USING (VALUES ('/a/x'), ('/b/new')) s(p) ON path = p"
                    + " WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT (path, size) VALUES (p, 3)"));
            assertEquals("22012", sql.state("WITH gone AS (DELETE FROM files WHERE size > 0 RETURNING size),"
                    + " logged AS (INSERT INTO log VALUES ('') RETURNING 1) SELECT 1 / (size - 3) FROM gone, logged"));
            assertUnchanged();
        }
        sql.update("DELETE FROM files WHERE path = '/b/z'");
        assertEquals(List.of("1|0"), sql.lines("WITH added AS (INSERT INTO files (path, size) VALUES ('/b/w', 1)"
                + " RETURNING size) SELECT size, used_bytes FROM added, quotas"));
        assertEquals(2, sql.update(MOVE));
        sql.update("COMMIT");
        assertEquals(List.of("/b/w|1", "/b/x|1", "/b/y|2"), sql.lines(FILES));
        assertEquals(2L, sql.value("SELECT count(*) FROM log"));
    }

    @Test
    void everyPartNeedsItsRights() {
        List.of("CREATE USER root SUPERUSER", "CREATE USER ann", "GRANT ALL ON DIRECTORY '/a' TO ann")
                .forEach(sql::update);
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        try (SqlSession ann = sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "ann", "ann", ZoneOffset.UTC))) {
            sql.update(ann, "CREATE TEMP TABLE log (name text)");
            // The user cannot see /b.
            assertEquals("NSENT", sql.failure(ann, MOVE).sqlState());
            assertUnchanged();
            assertEquals(List.of(List.of(1L, 3L)), sql.rows(ann, "WITH gone AS (DELETE FROM files WHERE size IN (1, 3)"
                    + " RETURNING size) SELECT size, (SELECT sum(size)::bigint FROM files) FROM gone"));
            assertEquals(1, sql.update(ann, "MERGE INTO files USING log ON false"
                    + " WHEN NOT MATCHED BY SOURCE AND type = 'FILE' THEN DELETE"));
        }
        assertEquals(List.of("/b/z|3"), sql.lines(FILES));
    }

    @Test
    void aReadOnlyTransactionChangesOnlyTemporaryTables() {
        sql.update("BEGIN READ ONLY");
        assertEquals(1L,
                sql.value("WITH logged AS (INSERT INTO log VALUES ('a') RETURNING 1) SELECT count(*) FROM logged"));
        for (String change : List.of("WITH gone AS (DELETE FROM files WHERE size = 1) SELECT 1",
                "WITH gone AS (DELETE FROM files WHERE size = 1) SELECT 1 AS one INTO TEMP t",
                "MERGE INTO files USING log ON true WHEN MATCHED THEN DELETE")) {
            assertEquals("25006", sql.state(change), change);
            sql.update("ROLLBACK");
            sql.update("BEGIN READ ONLY");
        }
        assertUnchanged();
    }

    @Test
    void removedTreesAndOtherMountsStayOutOfSight() {
        sql.update("INSERT INTO mounts (mount) VALUES ('other')");
        sql.update("INSERT INTO files (mount, path, size) VALUES ('other', '/a/x', 7)");
        sql.fs.apply(new Mutation.RemoveSubtree(NamespaceUnderTest.MOUNT, Namespace.ROOT_INODE,
                FileName.of("b")));
        assertEquals(List.of("x|2", "y|2"), sql.lines("WITH up AS (UPDATE entries SET uid = 5 WHERE type = 'FILE'"
                + " RETURNING name) SELECT name, (SELECT count(*) FROM entries WHERE size > 0) FROM up ORDER BY 1"));
        assertEquals(2, sql.update("MERGE INTO files USING (VALUES ('/a/x')) s(p) ON path = p WHEN MATCHED THEN UPDATE"
                + " SET size = 0 WHEN NOT MATCHED BY SOURCE AND type = 'FILE' THEN DELETE"));
        assertEquals(List.of("m|0", "other|7"),
                sql.lines("SELECT mount, size FROM all_mounts.files WHERE type = 'FILE' ORDER BY 1"));
        assertEquals("0A000", sql.state("WITH added AS (INSERT INTO mounts (mount) VALUES ('third')) SELECT 1"));
        assertEquals("0A000", sql.state("MERGE INTO nokv.quotas USING log ON true WHEN MATCHED THEN DELETE"));
    }

    @Test
    void aCachedPlanRunsItsChangesEachTimeWithItsParameters() {
        String add = "WITH dir AS (INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), ?, 'DIRECTORY')"
                + " RETURNING inode), file AS (INSERT INTO entries (parent, name, size) SELECT inode, 'f', ? FROM dir"
                + " RETURNING inode, size + ? AS more), tag AS (INSERT INTO xattrs (inode, name, text)"
                + " SELECT inode, 'user.a', ? FROM file RETURNING text) SELECT more, text || ? FROM file, tag";
        assertEquals(List.of("11|ab"), sql.lines(add, "c", 1, 10, "a", "b"));
        assertEquals(List.of("22|cd"), sql.lines(add, "d", 2, 20, "c", "d"));
        assertEquals(List.of("/c/f", "/d/f"),
                sql.lines("SELECT path FROM files WHERE xattrs ->> 'user.a' > '' ORDER BY 1"));
        assertEquals(List.of("Change insert files (path, size)", "CTE gone", "CTE logged"),
                sql.explain(MOVE).stream().filter(line -> !line.startsWith(" ")).toList());
    }

    @Test
    void aMergeLocksOnlyTheRowsThatItChanges() {
        try (SqlSession other = sql.openSession()) {
            sql.update("BEGIN");
            sql.update("MERGE INTO files USING (VALUES (1), (2)) s(n) ON size = n WHEN MATCHED AND n = 1 THEN DELETE");
            sql.update("WITH up AS (UPDATE files SET size = 4 WHERE size = 3) SELECT 1");
            assertEquals(List.of(List.of("y")),
                    sql.rows(other, "SELECT name FROM files WHERE size > 0 FOR UPDATE SKIP LOCKED"));
        }
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void theSnapshotHoldsWhenRowsAndWritesGoToDisk() {
        sql.update("CREATE INDEX sizes ON files (size)");
        sql.update("BEGIN");
        sql.update(
                "INSERT INTO files (path, size) SELECT '/a/' || repeat('n', 240) || i, 10 FROM generate_series(1, 2000) i");
        assertEquals(List.of("2000|2000|20003"),
                sql.lines("WITH gone AS (DELETE FROM files WHERE size = 10 RETURNING name,"
                        + " repeat(name, 8) AS wide), back AS (INSERT INTO files (path, size) SELECT '/b/' || name, 20 FROM gone"
                        + " RETURNING name) SELECT count(*), (SELECT count(*) FROM files WHERE size = 10),"
                        + " (SELECT sum(size) FROM files WHERE path LIKE '/a/%') FROM gone JOIN back USING (name)"));
        sql.update("COMMIT");
        assertEquals(40_006L, sql.value("SELECT sum(size)::bigint FROM files"));
    }

    @Test
    void aReadOnlyColumnCanBeAssignedItsPresentValue() {
        sql.update("INSERT INTO files (path, target) VALUES ('/a/link', 'x')");
        for (List<Object> row : sql.rows("SELECT type, inode, depth, target, size, mode, name, path FROM files")) {
            assertEquals(1, sql.update("UPDATE files SET uid = 5, type = ?, inode = ?, depth = ?, target = ?, size = ?,"
                    + " mode = ?, name = ? WHERE path = ?", row.toArray()));
        }
        assertEquals(6, sql.update("UPDATE inodes SET size = size, link_count = link_count WHERE uid = 5"));
        String upsert = "INSERT INTO files (path, type) VALUES (?, 'FILE') ON CONFLICT (path) DO UPDATE SET type = excluded.type";
        String merge = "MERGE INTO files USING (VALUES (1)) s ON path = ? WHEN MATCHED THEN UPDATE SET type = 'FILE'";
        for (String change : List.of(upsert, merge, "UPDATE files SET type = 'FILE', gid = 1 WHERE path = ?")) {
            assertEquals(1, sql.update(change, "/a/x"), change);
            assertEquals("42501", sql.state(change, "/a"), change);
        }

        assertUnchanged();
    }

    @Test
    void aSequenceHasNoGapsAfterAnOperatorRestartsOnDisk() {
        sql.update("CREATE TEMP TABLE s (id serial, v int)");
        assertEquals(150, sql.update("INSERT INTO s VALUES (DEFAULT, 0)" + ", (DEFAULT, 0)".repeat(149)));
        assertEquals(List.of("151|850"), sql.lines("SELECT min(n), max(n) FROM (SELECT nextval('s_id_seq') AS n,"
                + " repeat('x', 100000) || i AS wide FROM generate_series(1, 700) i ORDER BY 2, 1 OFFSET 0) s WHERE wide > ''"));
    }

    @Test
    void aPathDeterminesTheOtherColumnsOnlyWithinOneMount() {
        sql.update("INSERT INTO mounts (mount) VALUES ('other')");
        sql.update("INSERT INTO files (mount, path, size) VALUES ('other', '/a/x', 7)");
        String both = " FROM files WHERE mount IN ('m', 'other') AND name = 'x' GROUP BY path";
        assertEquals(List.of("8|1"),
                sql.lines("SELECT sum(size) AS size, count(*) FILTER (WHERE size > 1)" + both + " ORDER BY size"));
        assertEquals("42803", sql.state("SELECT size" + both));
        assertEquals(List.of("1", "7"), sql.lines("SELECT size" + both + ", mount ORDER BY 1"));
    }
}
