package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Interleavings of transactions that lock the files 1 to 4 of the directory /q. The expected results are PostgreSQL's at READ COMMITTED. */
final class RowLocksTest {
    private static final String QUEUE = "SELECT name FROM entries WHERE parent = INODE_OF('/q') ORDER BY name";
    private static final String FREE = QUEUE + " FOR UPDATE SKIP LOCKED";
    private static final long STATEMENT = 7;
    private static final SqlUnderTest SQL = SqlUnderTest.open(TestStore.KV);

    private final SqlSession a = SQL.openSession();
    private final SqlSession b = SQL.openSession();
    private final SqlSession other = SQL.openSession();

    @BeforeEach
    void fillQueue() {
        run(other, "DELETE FROM files WHERE path LIKE '/q/%'");
        run(other, "INSERT INTO files (path) VALUES ('/q/1'), ('/q/2'), ('/q/3'), ('/q/4')");
        a.setAutoCommit(false);
        b.setAutoCommit(false);
    }

    @AfterEach
    void closeSessions() {
        Stream.of(a, b, other).forEach(SqlSession::close);
    }

    @AfterAll
    static void close() {
        SQL.close();
    }

    /** Returns the first column, the update count, or the SQLSTATE. */
    static String run(SqlSession session, String sql) {
        try (SqlResult result = session.execute(session.prepare(sql), List.of(), STATEMENT, 0, 0)) {
            List<String> values = new ArrayList<>();
            for (Object[] row = result.next(); row != null; row = result.next()) {
                values.add(String.valueOf(row[0]));
            }
            return result.updateCount() >= 0 ? "changed " + result.updateCount() : String.join(" ", values);
        } catch (SqlFailure e) {
            return e.sqlState();
        }
    }

    private static String file(int name, String clause) {
        return "SELECT size FROM files WHERE path = '/q/" + name + "' " + clause;
    }

    private static String grow(int name) {
        return "UPDATE files SET size = size + 1 WHERE path = '/q/" + name + "'";
    }

    /** Starts a statement, and returns when it waits for a lock. */
    static CompletableFuture<String> blocked(SqlSession session, String sql) {
        return blocked(sql, () -> run(session, sql));
    }

    static CompletableFuture<String> blocked(String sql, Supplier<String> statement) {
        CompletableFuture<String> result = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform().daemon().start(() -> result.completeAsync(statement, Runnable::run));
        Await.until("the statement waits", () -> result.isDone() || Arrays.stream(thread.getStackTrace())
                .anyMatch(
                        frame -> frame.getClassName().endsWith("LockTable") && frame.getMethodName().equals("await")));
        assertFalse(result.isDone(), sql);
        return result;
    }

    static String result(CompletableFuture<String> statement) {
        return statement.orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Test
    void skipLockedTakesTheNextRowsAndLocksNoneBeyondItsLimit() {
        assertEquals("1", run(a, QUEUE + " LIMIT 1 FOR UPDATE SKIP LOCKED"));
        assertEquals("3", run(b, QUEUE + " LIMIT 1 OFFSET 1 FOR UPDATE SKIP LOCKED"));
        assertEquals("4", run(other, FREE));
        assertEquals("1 4", run(a, FREE));
        assertTrue(a.holdsLocks());
        a.rollback();
        b.close();
        assertEquals("1 2 3 4", run(other, FREE));
    }

    @Test
    void theLockOfAnInodeCoversAllItsTables() {
        run(other, "UPDATE files SET xattrs = '{\"user.a\": \"1\", \"user.b\": \"2\"}' WHERE path LIKE '/q/%'");
        assertEquals("1 1", run(a, "SELECT e.name FROM entries e JOIN xattrs x USING (inode)"
                + " WHERE e.parent = INODE_OF('/q') ORDER BY 1 LIMIT 2 FOR UPDATE OF x SKIP LOCKED"));
        assertEquals("2 3 4", run(other, FREE));
        assertEquals("55P03", run(other, "SELECT 1 FROM inodes WHERE inode = INODE_OF('/q/1') FOR SHARE NOWAIT"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aWaiterSeesTheNewRowAndCommitsItsOwnChange() {
        assertEquals("changed 1", run(b, grow(4)));
        run(a, file(1, "FOR UPDATE"));
        CompletableFuture<String> waiter = blocked(b, file(1, "FOR UPDATE"));
        run(a, grow(1));
        a.commit();
        assertEquals("1", result(waiter));
        run(b, grow(1));
        b.commit();
        assertEquals("2 0 0 1", run(other, "SELECT size FROM files WHERE path LIKE '/q/%' ORDER BY path"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aWaiterMovesOnIfTheRowIsGone() {
        run(a, file(1, "FOR UPDATE"));
        CompletableFuture<String> waiter = blocked(b, QUEUE + " LIMIT 1 FOR UPDATE");
        run(a, "DELETE FROM files WHERE path = '/q/1'");
        a.commit();
        assertEquals("2", result(waiter));
    }

    @Test
    void aClaimSeesChangesAfterTheSnapshot() {
        assertEquals("1 2 3 4", run(a, QUEUE));
        run(other, "DELETE FROM files WHERE path = '/q/1'");
        run(other, grow(2));
        assertEquals("2", run(a, QUEUE + " LIMIT 1 FOR UPDATE SKIP LOCKED"));
        run(a, grow(2));
        run(other, "INSERT INTO files (path) VALUES ('/q/0')");
        assertEquals("0", run(a, QUEUE + " LIMIT 1 FOR UPDATE SKIP LOCKED"));
        run(a, "DELETE FROM files WHERE path = '/q/0'");
        a.commit();
        assertEquals("2", run(other, file(2, "")));
        assertEquals("3", run(other, "SELECT count(*) FROM entries WHERE parent = INODE_OF('/q')"));
    }

    @Test
    void movingToTheLatestVersionDoesNotHideAConflict() {
        run(a, grow(1));
        long inode = Long.parseLong(run(other, "SELECT INODE_OF('/q/1')"));
        SQL.fs.apply(new Mutation.SetAttr(NamespaceUnderTest.MOUNT, inode, null, 5, null, null, null, null, null));
        assertEquals("40001", run(a, file(2, "FOR UPDATE")));
        assertEquals("40001", run(a, "COMMIT"));

        run(a, "INSERT INTO xattrs (inode, name, text) VALUES (INODE_OF('/q/3'), 'user.late', 'x')");
        run(other, "CREATE INDEX late ON xattrs (value) WHERE name = 'user.late'");
        assertEquals("40001", run(a, file(2, "FOR UPDATE")));
        assertEquals("40001", run(a, "COMMIT"));
    }

    @Test
    void movingToTheLatestVersionFailsIfTheDirectoryOfANewEntryIsGone() {
        run(other, "INSERT INTO files (path, type) VALUES ('/q/gone', 'DIRECTORY')");
        assertEquals("changed 1", run(a, "INSERT INTO files (path) VALUES ('/q/gone/new')"));
        assertEquals("changed 1", run(other, "DELETE FROM files WHERE path = '/q/gone'"));
        assertEquals("40001", run(a, file(2, "FOR UPDATE")));
    }

    @Test
    void anExplicitRepeatableReadKeepsItsSnapshot() {
        run(a, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        run(a, QUEUE);
        run(other, grow(1));
        assertEquals("0", run(a, file(2, "FOR UPDATE")));
        assertEquals("40001", run(a, file(1, "FOR UPDATE")));
        assertEquals("0", run(a, file(1, "")));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void plainChangesWaitForLocksAndAreSkipped() {
        run(a, file(1, "FOR SHARE"));
        assertEquals("0", run(b, file(1, "FOR SHARE NOWAIT")));
        b.rollback();
        CompletableFuture<String> writer = blocked(b, grow(1));
        run(a, grow(1));
        a.commit();
        assertEquals("changed 1", result(writer));
        assertEquals("2 3 4", run(other, FREE));
        b.commit();
        assertEquals("2", run(other, file(1, "FOR UPDATE NOWAIT")));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aPlainChangeAfterAReadDoesNotOverwriteTheChangeThatItWaitedFor() {
        b.setIsolation("repeatable read");
        assertEquals("0", run(b, file(1, "")));
        run(a, file(1, "FOR UPDATE"));
        run(a, grow(1));
        CompletableFuture<String> writer = blocked(b, "UPDATE files SET size = 1 WHERE path = '/q/1'");
        a.commit();
        assertEquals("40001", result(writer));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void upsertsAndNewAttributesWaitToo() {
        for (String change : List.of("INSERT INTO xattrs (inode, name, text) VALUES (INODE_OF('/q/1'), 'user.n', 'x')",
                "INSERT INTO files (path) VALUES ('/q/1') ON CONFLICT (path) DO UPDATE SET size = files.size + 1")) {
            run(a, file(1, "FOR UPDATE"));
            CompletableFuture<String> writer = blocked(other, change);
            run(a, grow(1));
            assertEquals("changed 0", run(a, "COMMIT"));
            assertEquals("changed 1", result(writer));
        }
        assertEquals("3", run(other, file(1, "")));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aDeadlockFailsOneStatement() {
        run(a, file(1, "FOR UPDATE"));
        run(b, file(2, "FOR UPDATE"));
        CompletableFuture<String> first = blocked(a, file(2, "FOR UPDATE"));
        assertEquals("40P01", run(b, file(1, "FOR UPDATE")));
        b.rollback();
        assertEquals("0", result(first));
    }

    @Test
    void aFailedStatementAndASavepointReleaseTheirLocks() {
        run(a, file(1, "FOR UPDATE"));
        run(b, file(4, "FOR UPDATE"));
        assertEquals("55P03", run(a, QUEUE + " FOR UPDATE NOWAIT"));
        run(a, "SAVEPOINT s");
        run(a, file(2, "FOR UPDATE"));
        assertEquals("3", run(other, FREE));
        run(a, "ROLLBACK TO s");
        assertEquals("2 3", run(other, FREE));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aWaitCanBeCancelled() {
        run(a, file(2, "FOR UPDATE"));
        CompletableFuture<String> waiter = blocked(b, QUEUE + " FOR UPDATE");
        assertTrue(b.cancel(STATEMENT));
        a.commit();
        assertEquals("57014", result(waiter));
        assertEquals("1 2 3 4", run(other, FREE));
    }

    @Test
    void aChangeOverTheNamespaceApiFailsTheHoldersCommit() {
        long inode = Long.parseLong(run(a, "SELECT inode FROM files WHERE path = '/q/1' FOR UPDATE"));
        run(a, grow(2));
        SQL.fs.namespace().apply(new Mutation.SetXattr(NamespaceUnderTest.MOUNT, inode, XattrName.ofEscaped("user.a"),
                new byte[1], Mutation.XattrMode.CREATE), null);
        assertEquals("40001", run(a, "COMMIT"));
    }

    @Test
    void aChangeOverTheNamespaceApiIsDetectedAfterTheHolderHasAdvancedPastIt() {
        long inode = Long.parseLong(run(a, "SELECT inode FROM files WHERE path = '/q/1' FOR UPDATE"));
        SQL.fs.namespace().apply(new Mutation.SetXattr(NamespaceUnderTest.MOUNT, inode, XattrName.ofEscaped("user.a"),
                new byte[1], Mutation.XattrMode.CREATE), null);
        assertEquals("0", run(a, file(2, "FOR UPDATE")));
        assertEquals("changed 1", run(a, grow(1)));
        assertEquals("40001", run(a, "COMMIT"));
    }

    @Test
    void theUsualStatementsOfAWorkerStartOnAThreadForShortWork() {
        String claim = "SELECT inode FROM files WHERE path LIKE '/q/%' ORDER BY path LIMIT 1 FOR UPDATE SKIP LOCKED";
        for (String sql : List.of(FREE, claim,
                "DELETE FROM entries WHERE inode = (" + claim + ") RETURNING inode",
                "UPDATE files SET path = '/done/' || name WHERE inode IN (" + claim + ") RETURNING path",
                "UPDATE xattrs SET text = 'done' WHERE name = 'user.state' AND inode = (SELECT inode FROM xattrs"
                        + " WHERE name = 'user.state' AND text = 'ready' ORDER BY inode LIMIT ? FOR UPDATE) RETURNING inode",
                "UPDATE files SET xattrs = xattrs || '{\"user.state\": \"running\"}' WHERE inode IN (SELECT inode"
                        + " FROM files WHERE xattrs ->> 'user.state' = 'ready' LIMIT 1 FOR UPDATE SKIP LOCKED)")) {
            assertTrue(a.prepare(sql).startsShort(false), sql);
        }
        assertTrue(a.prepare("UPDATE entries SET parent = INODE_OF('/done') WHERE inode = ?").startsShort(true));
        for (String sql : List.of(grow(1),
                "DELETE FROM files WHERE inode IN (" + claim + ") RETURNING repeat(name, 99)",
                "DELETE FROM files WHERE inode IN (SELECT inode FROM files WHERE md5(name) > 'a' FOR UPDATE)")) {
            assertFalse(a.prepare(sql).startsShort(false), sql);
        }
    }

    @Test
    void aLongClaimThatStartsOnAThreadForShortWorkTakesEffectOnce() {
        run(other, "INSERT INTO files (path) SELECT '/q/n' || n FROM generate_series(5, 1500) n");
        String all = "UPDATE entries SET size = size + 1 WHERE inode IN (SELECT inode FROM entries"
                + " WHERE parent = INODE_OF('/q') FOR UPDATE SKIP LOCKED)";
        assertTrue(a.prepare(all).startsShort(false));
        for (SqlSession session : List.of(other, a)) {
            assertEquals("changed 1500",
                    result(CompletableFuture.supplyAsync(() -> run(session, all), Thread::startVirtualThread)));
        }
        assertEquals("", run(other, FREE));
        a.commit();
        assertEquals("1500", run(other, "SELECT count(*) FROM entries WHERE size = 2"));
    }

    @Test
    void claimsCanFillTemporaryTables() {
        assertEquals("changed 1", run(a, "CREATE TEMP TABLE mine AS " + QUEUE + " LIMIT 1 FOR UPDATE"));
        assertEquals("changed 1", run(a, "INSERT INTO mine SELECT name FROM files WHERE path = '/q/3' FOR UPDATE"));
        assertEquals("1 3", run(a, "SELECT name FROM mine FOR UPDATE"));
        assertEquals("2 4", run(other, FREE));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aLockNeedsThePosixPermissionToChangeItsRow() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            Stream.of("""
                    INSERT INTO files (path, type, mode, uid) VALUES ('/open', 'DIRECTORY', 511, 0),
                        ('/sticky', 'DIRECTORY', 1023, 0), ('/private', 'FILE', 384, 0), ('/readable', 'FILE', 420, 0),
                        ('/writable', 'FILE', 438, 0), ('/own', 'FILE', 0, 1000), ('/open/item', 'FILE', 384, 0),
                        ('/sticky/item', 'FILE', 420, 0)""",
                    "INSERT INTO files (path, target) VALUES ('/symlink', 'own')",
                    "INSERT INTO files (path, inode) VALUES ('/open/link', INODE_OF('/private'))",
                    "CREATE USER root SUPERUSER", "CREATE USER ann", "ALTER USER ann UID 1000 GID 1000",
                    "GRANT ALL ON MOUNT m TO ann").forEach(sql::update);
            AccessControl access = new AccessControl(sql.fs.namespace(), false);
            try (SqlSession ann = sql.engine.forClients(access::as, access::isAdministrator)
                    .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "ann", "ann", ZoneOffset.UTC))) {
                ann.setAutoCommit(false);
                for (String path : List.of("/private", "/readable", "/symlink", "/sticky", "/sticky/item",
                        "/open/link")) {
                    String where = " WHERE path = '" + path + "'";
                    assertEquals("NSACC", run(ann, "SELECT 1 FROM files" + where + " FOR UPDATE"), path);
                    assertEquals("NSACC", run(ann, "SELECT 1 FROM files" + where + " FOR SHARE SKIP LOCKED"), path);
                    assertEquals("NSACC", run(ann, "UPDATE files SET name = name" + where), path);
                }
                for (String path : List.of("/writable", "/own", "/open", "/open/item")) {
                    assertEquals("1", run(ann, "SELECT 1 FROM files WHERE path = '" + path + "' FOR UPDATE"), path);
                }
                ann.rollback();

                // While a change waits, it holds no lock on a row that it may not change.
                sql.session.setAutoCommit(false);
                run(sql.session, "SELECT 1 FROM files WHERE path = '/writable' FOR UPDATE");
                CompletableFuture<String> waiter = blocked(ann,
                        "UPDATE files SET size = 1 WHERE path IN ('/private', '/writable')");
                assertEquals("1", run(sql.session, "SELECT 1 FROM files WHERE path = '/private' FOR UPDATE NOWAIT"));
                sql.session.rollback();
                assertEquals("NSACC", result(waiter));
            }
        }
    }

    @Test
    void aLockNeedsTheRightToChangeItsRow() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            Stream.of("INSERT INTO files (path) VALUES ('/q/1'), ('/read/1'), ('/secret/1')",
                    "CREATE USER root SUPERUSER", "CREATE USER ann", "GRANT ALL ON DIRECTORY '/q' TO ann",
                    "GRANT SELECT ON DIRECTORY '/read' TO ann").forEach(sql::update);
            AccessControl access = new AccessControl(sql.fs.namespace(), false);
            try (SqlSession ann = sql.engine.forClients(access::as, access::isAdministrator)
                    .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "ann", "ann", ZoneOffset.UTC))) {
                sql.session.setAutoCommit(false);
                String hidden = run(sql.session, "SELECT inode FROM files WHERE path = '/secret/1' FOR UPDATE");
                assertEquals("0", run(ann, file(1, "FOR UPDATE")));
                assertEquals("42501", run(ann, "SELECT 1 FROM files WHERE path = '/read/1' FOR SHARE"));
                assertEquals("", run(ann, "SELECT 1 FROM inodes WHERE inode = " + hidden + " FOR UPDATE NOWAIT"));
                assertEquals("NSENT",
                        run(ann, "INSERT INTO xattrs (inode, name, text) VALUES (" + hidden + ", 'user.a', 'x')"));
            }
        }
    }
}
