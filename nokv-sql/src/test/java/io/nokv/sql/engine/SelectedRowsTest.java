package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.blocked;
import static io.nokv.sql.engine.RowLocksTest.result;
import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The conflicts of rows that a statement selects by their paths, or to which it assigns the values that they have. */
@Tag(Tier.SYSTEM_CASES)
@Tag(Tier.INTEGRATION)
@ParameterizedClass
@ValueSource(strings = {"small", "staged", "postgres"})
final class SelectedRowsTest {
    private static final String MOVE = "UPDATE files SET path = '/keep' WHERE path = '/scratch/d'";
    private static final String DELETE = "DELETE FROM files WHERE path LIKE '/scratch/%' AND type = 'FILE'";
    private static final String F = "/scratch/d/e/f";

    @Parameter
    String store;
    private SqlUnderTest sql;
    private SqlSession a;
    private SqlSession b;
    /** The start of the transaction of {@link #commitAfter}. */
    private String begin = "BEGIN";

    @BeforeEach
    void open() {
        sql = new SqlUnderTest(switch (store) {
            case "staged" -> NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 1));
            case "postgres" -> TestStore.POSTGRES.namespace();
            default -> TestStore.KV.namespace();
        });
        a = sql.openSession();
        b = sql.openSession();
        reset();
    }

    private void reset() {
        run(b, "ROLLBACK");
        sql.update("DELETE FROM files");
        sql.update("INSERT INTO files (path, xattrs) VALUES ('" + F + "', '{\"user.state\": \"ready\"}'),"
                + " ('/other/g', '{}')");
        sql.update("INSERT INTO files (path, target) VALUES ('/link', 'scratch/d')");
    }

    @AfterEach
    void close() {
        if (sql != null) {
            a.close();
            b.close();
            sql.close();
        }
    }

    /** Runs {@code own} in a transaction, during which {@code concurrent} commits. Returns the outcome of the commit. */
    private String commitAfter(String own, String concurrent) {
        reset();
        run(b, begin);
        // This write comes first, so that a staging store has spilled before the statement, and a lock is followed by a commit.
        assertEquals("changed 2", run(b, "INSERT INTO files (path) VALUES ('/one'), ('/two')"));
        assertTrue(run(b, own).matches("(changed )?[1-9]"), own);
        assertEquals("changed 1", run(a, concurrent), concurrent);
        return run(b, "COMMIT");
    }

    private void assertCommits(String expected, String concurrent, String... statements) {
        assertAll(Stream.of(statements).map(
                own -> (Executable) () -> assertEquals(expected, commitAfter(own, concurrent),
                        own + "; " + concurrent)));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aDeleteThatWaitsForALockSkipsAFileThatWasMovedAway() {
        for (String waiting : List.of(DELETE, "SELECT name FROM files WHERE path LIKE '/scratch/%/f' FOR UPDATE")) {
            reset();
            run(a, "BEGIN");
            run(a, "SELECT 1 FROM files WHERE path = '" + F + "' FOR UPDATE");
            run(b, "BEGIN");
            CompletableFuture<String> waiter = blocked(b, waiting);
            run(a, MOVE);
            assertEquals("changed 0", run(a, "COMMIT"));
            assertEquals(waiting.equals(DELETE) ? "changed 0" : "", result(waiter));
            assertEquals("changed 0", run(b, "COMMIT"));
            assertEquals("/keep/e/f", run(a, "SELECT path FROM files WHERE name = 'f'"));
        }
    }

    @Test
    void everyWayOfSelectingByPathConflictsWithAMoveOfAnAncestor() {
        sql.update("CREATE VIEW doomed AS SELECT inode FROM files WHERE path = '" + F + "'");
        assertCommits("40001", MOVE, DELETE,
                "UPDATE files SET size = 1 WHERE path = '" + F + "'",
                "UPDATE files SET size = 1 WHERE depth = 4",
                "UPDATE files SET size = length(path) WHERE name = 'f'",
                "UPDATE files f SET size = 1 WHERE to_jsonb(f) ->> 'path' = '" + F + "'",
                "UPDATE files f SET size = 1 FROM (VALUES ('" + F + "')) v(p) WHERE v.p = f.path",
                "UPDATE inodes SET size = 1 WHERE inode = INODE_OF('" + F + "')",
                "UPDATE inodes SET size = 1 WHERE PATH_OF(mount, inode) = '" + F + "'",
                "UPDATE inodes SET size = 1 WHERE inode IN (SELECT inode FROM doomed)",
                "UPDATE inodes SET size = 1 WHERE inode IN (SELECT i FROM (SELECT inode, path FROM files) f(i, p)"
                        + " WHERE p = '" + F + "')",
                "DELETE FROM entries WHERE inode IN (SELECT inode FROM SUBTREE('/scratch') WHERE type = 'FILE')",
                "DELETE FROM dentries WHERE inode IN (SELECT inode FROM READDIRPLUS('/scratch/d/e'))",
                "WITH t AS (SELECT * FROM files) DELETE FROM xattrs x USING t WHERE t.inode = x.inode AND t.path = '"
                        + F
                        + "'",
                "INSERT INTO xattrs (inode, name, text) VALUES (INODE_OF('" + F + "'), 'user.new', 'x')",
                "INSERT INTO files (path) VALUES ('/scratch/d/e/new')",
                "INSERT INTO files (path) VALUES ('/scratch/d/e/new/new')",
                "INSERT INTO files (path) VALUES ('" + F + "') ON CONFLICT (path) DO UPDATE SET size = 1",
                "INSERT INTO entries (parent, name) VALUES (INODE_OF('/scratch/d/e'), 'new')",
                "INSERT INTO files (path, inode) VALUES ('/other/new', INODE_OF('" + F + "'))",
                "UPDATE files SET path = '/scratch/d/e/g' WHERE name = 'g'",
                "UPDATE entries SET parent = INODE_OF('/scratch/d/e') WHERE name = 'g'",
                "SELECT 1 FROM files WHERE path = '" + F + "' FOR UPDATE",
                "SELECT 1 FROM entries WHERE parent = INODE_OF('/scratch/d/e') FOR SHARE SKIP LOCKED");
    }

    @Test
    void aPathThroughASymlinkConflictsWithItsRemoval() {
        assertCommits("40001", "DELETE FROM files WHERE path = '/link'",
                "DELETE FROM entries WHERE parent = INODE_OF('/link/e')",
                "DELETE FROM entries WHERE inode IN (SELECT inode FROM SUBTREE('/link') WHERE type = 'FILE')");
    }

    @Test
    void otherWorkDoesNotConflict() {
        assertCommits("changed 0", MOVE, "DELETE FROM files WHERE name = 'f'",
                "UPDATE files SET size = 1 WHERE xattrs ->> 'user.state' = 'ready' RETURNING length(path) / 7",
                "SELECT 1 FROM files WHERE name = 'f' FOR UPDATE", "DELETE FROM files WHERE path = '/other/g'");
        for (String concurrent : List.of("INSERT INTO files (path) VALUES ('/scratch/d/e/x')",
                "UPDATE files SET path = '/scratch/d/e/other' WHERE path = '/other'",
                "UPDATE files SET xattrs = '{\"user.a\": \"b\"}', mtime_ns = 1 WHERE path = '/scratch/d'")) {
            assertCommits("changed 0", concurrent, "UPDATE files SET size = 1 WHERE path = '" + F + "'",
                    "INSERT INTO files (path) VALUES ('/scratch/d/e/new')");
        }
    }

    @Test
    void aPathIsCheckedAfterTheTransactionHasAdvancedButNotAfterARollback() {
        run(b, "BEGIN");
        run(b, "SAVEPOINT s");
        assertEquals("changed 1", run(b, DELETE));
        run(a, MOVE);
        String lock = "SELECT name FROM files WHERE path = '/other/g' FOR UPDATE";
        assertEquals("40001", run(b, lock));
        run(b, "ROLLBACK TO s");
        assertEquals("g", run(b, lock));
        assertEquals("changed 1", run(b, "DELETE FROM files WHERE path = '/other/g'"));
        assertEquals("changed 0", run(b, "COMMIT"));
    }

    @Test
    void aDirectoryThatTheTransactionHasMovedDependsOnItsNewAncestors() {
        long other = (Long) sql.value("SELECT INODE_OF('/other')");
        run(b, "BEGIN");
        run(b, "UPDATE files SET size = 1 WHERE path = '" + F + "'");
        run(b, "UPDATE entries SET parent = " + other + " WHERE name = 'e'");
        assertEquals("changed 1", run(b, "DELETE FROM files WHERE path = '/other/e/f'"));
        run(a, "UPDATE files SET path = '/keep' WHERE path = '/other'");
        assertEquals("40001", run(b, "COMMIT"));
    }

    @Test
    void aStatementOverManyDirectoriesDependsOnTheLastOne() {
        if (!store.equals("small")) {
            Tier.requireAll();
        }
        sql.update("INSERT INTO files (path) SELECT '/scratch/n' || n || '/f' FROM generate_series(1000, 5200) n");
        run(b, "BEGIN");
        assertEquals("changed 4202", run(b, DELETE));
        run(a, "UPDATE files SET path = '/scratch/kept' WHERE path = '/scratch/n5200'");
        assertEquals("40001", run(b, "COMMIT"));
        assertEquals("changed 4202", run(b, DELETE));
    }

    @Test
    void anAssignmentOfTheSameValueConflictsInBothOrders() {
        // At READ COMMITTED, the second writer would wait.
        begin = "BEGIN ISOLATION LEVEL REPEATABLE READ";
        String running = "UPDATE files SET xattrs = '{\"user.state\": \"running\"}' WHERE name = 'f'";
        String directory = "UPDATE files SET mtime_ns = 5 WHERE name = 'e'";
        assertAll(Stream.of("files SET xattrs = '{\"user.state\": \"ready\"}'", "files SET path = path",
                "files SET name = name", "entries SET parent = parent", "dentries SET name = 'f'",
                "files SET size = size", "files SET mode = mode", "files SET uid = uid, gid = gid",
                "files SET atime_ns = atime_ns", "files SET mtime_ns = mtime_ns", "files SET ctime_ns = ctime_ns")
                .map(set -> "UPDATE " + set + " WHERE name = 'f'").map(same -> () -> {
                    assertCommits("40001", running, same);
                    assertCommits("40001", same, running);
                }));
        assertCommits("40001", running, "UPDATE xattrs SET text = text",
                "INSERT INTO files (path) VALUES ('" + F + "') ON CONFLICT (path) DO UPDATE SET xattrs = files.xattrs");
        assertCommits("40001", directory, directory, "UPDATE files SET xattrs = '{}' WHERE name = 'e'",
                "UPDATE inodes SET ctime_ns = ctime_ns WHERE inode = INODE_OF('/scratch/d/e')");
    }

    @Test
    void anAssignmentOfTheSameAttributesChangesNothing() {
        String all = "SELECT path, ctime_ns, mtime_ns, xattrs FROM files ORDER BY path";
        sql.update("INSERT INTO files (path, inode) VALUES ('/hard', INODE_OF('/other/g'))");
        List<String> before = sql.lines(all);
        assertNotEquals(0, sql.update("UPDATE files SET xattrs = xattrs, path = path"));
        assertEquals(before, sql.lines(all));
    }
}
