package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database whose memory budget is that of a heap of 16 MiB. */
@Tag(Tier.INTEGRATION)
class SmallBudgetTest {
    private static final ServerMemory MEMORY = ServerMemory.ofHeap(16L << 20);

    private static ThreadScheduler scheduler;
    private static Database database;
    private final List<SqlSession> sessions = new ArrayList<>();

    @BeforeAll
    static void open(@TempDir Path directory) {
        scheduler = new ThreadScheduler(2);
        database = Database.open("small",
                new Ports(new SystemClock(), new SystemEntropy(), scheduler, new RealVfs(directory), MEMORY),
                DatabaseOptions.defaults());
    }

    @AfterAll
    static void close() {
        database.close();
        scheduler.close();
        assertEquals(0, MEMORY.total().usedBytes());
    }

    @AfterEach
    void onlyCachedPlansOutliveTheSessions() {
        sessions.forEach(SqlSession::close);
        assertEquals(MEMORY.sessions().usedBytes(), MEMORY.total().usedBytes());
    }

    private SqlSession session() {
        sessions.add(database.sql().open(new SqlEngine.SessionOptions("default", "")));
        return sessions.getLast();
    }

    /** Returns the first value of the result as text, or the update count. */
    private static String run(SqlSession session, String sql, Object... parameters) {
        try (SqlResult result = session.execute(session.prepare(sql), List.of(parameters), 1, 0, 0)) {
            return String.valueOf(result.updateCount() >= 0 ? result.updateCount() : result.next()[0]);
        }
    }

    private static String insert(SqlSession session, String directory, int files) {
        return run(session, "INSERT INTO files (path) SELECT ? || '/' || repeat('n', 200) || i"
                + " FROM generate_series(1, CAST(? AS INTEGER)) t(i)", directory, files);
    }

    private static String count(SqlSession session, String pattern) {
        return run(session, "SELECT count(*) FROM files WHERE type = 'FILE' AND path LIKE ?", pattern);
    }

    /** Runs {@code work} while the pool is full. */
    private static void whileFull(MemoryPool pool, Runnable work) {
        pool.overdraw(pool.limitBytes());
        try {
            work.run();
        } finally {
            pool.release(pool.limitBytes());
        }
    }

    @Test
    void openTransactionsSpillInsteadOfFailing() {
        run(session(), "INSERT INTO files (path, type) VALUES ('/open', 'DIRECTORY')");
        List<SqlSession> open = IntStream.range(0, 6).mapToObj(_ -> session()).toList();
        for (int i = 0; i < open.size(); i++) {
            run(open.get(i), "BEGIN");
            insert(open.get(i), "/open/" + i, 1_000);
            open.get(i).execute(open.get(i).prepare("SAVEPOINT s"), List.of(), 1, 0, 0).close();
            insert(open.get(i), "/open/" + i + "/undone", 500);
            open.get(i).execute(open.get(i).prepare("ROLLBACK TO s"), List.of(), 1, 0, 0).close();
        }
        assertTrue(MEMORY.transactions().usedBytes() > 0);
        open.subList(1, open.size()).forEach(session -> run(session, "COMMIT"));
        assertEquals("5000", count(session(), "/open/%"));
    }

    @Test
    void smallRequestsSucceedAndLargeOnesFailCleanlyWhileTheBudgetIsExhausted() {
        SqlSession session = session();
        insert(session, "/full/locked", 100);
        List<Operation> creates = IntStream.range(0, 200).<Operation>mapToObj(
                i -> new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("rpc" + i), NewInode.file(0644)))
                .toList();
        whileFull(MEMORY.total(), () -> {
            assertEquals("1", insert(session, "/full/small", 1));
            assertEquals("b", run(session, "SELECT x FROM (VALUES ('a'), ('b')) t(x) ORDER BY x DESC"));
            assertEquals("2", run(session, "SELECT count(*) OVER () FROM (VALUES ('a'), ('b')) t(x)"));
            database.namespace().transact(creates.subList(0, 2), null);
            for (String sql : List.of("SELECT repeat('x', 1000000)", "CREATE TEMP TABLE t (a int)",
                    "SELECT path FROM files WHERE path LIKE '/full/locked/%' FOR UPDATE",
                    "INSERT INTO files (path) SELECT '/full/large/' || i FROM generate_series(1, 500) t(i)")) {
                assertEquals("53200", assertThrows(SqlFailure.class, () -> run(session, sql), sql).sqlState(), sql);
            }
            assertEquals(Reason.OVERLOADED, assertThrows(NamespaceException.class,
                    () -> database.namespace().transact(creates.subList(2, 200), null)).reason());
        });
        assertEquals(List.of("0", "2"), List.of(count(session, "/full/large/%"), count(session, "/rpc%")));
        database.namespace().transact(creates.subList(2, 200), null);
    }

    @Test
    void aCommittedChangeDoesNotFailForLackOfMemory() {
        SqlSession session = session();
        run(session, "CREATE TEMP TABLE emptied (a int) ON COMMIT DELETE ROWS");
        run(session, "BEGIN");
        run(session, "INSERT INTO emptied VALUES (1)");
        whileFull(MEMORY.total(), () -> {
            run(session, "COMMIT");
            try (SqlResult result = session.execute(
                    session.prepare("INSERT INTO files (path) VALUES ('/returned') RETURNING name"), List.of(), 1, 0,
                    0)) {
                result.pause();
                assertEquals("returned", result.next()[0]);
            }
        });
        assertEquals("0", run(session, "SELECT count(*) FROM emptied"));
    }

    @Test
    void rowLocksAreChargedUntilTheirTransactionEnds() {
        SqlSession session = session();
        insert(session, "/locks", 500);
        run(session, "BEGIN");
        run(session, "SELECT inode FROM files WHERE path LIKE '/locks/%' FOR UPDATE");
        assertTrue(MEMORY.transactions().usedBytes() > 50_000);
        run(session, "ROLLBACK");
        assertEquals(0, MEMORY.transactions().usedBytes());
    }

    @Test
    void attributesLargerThanTheBudgetAreWrittenAndScanned() {
        SqlSession session = session();
        run(session,
                "INSERT INTO files (path, xattrs) SELECT '/attributes/' || (1000 + i), jsonb_build_object('user.a',"
                        + " repeat('x', CASE WHEN i <= 240 THEN 1 ELSE 60000 END) || i) FROM generate_series(1, 400) t(i)");
        String matches = "xattrs ->> 'user.a' LIKE '%x' || (CAST(name AS INTEGER) - 1000)";
        assertEquals("400",
                run(session, "SELECT count(*) FROM files WHERE path LIKE '/attributes/%' AND " + matches));
        assertEquals("400", run(session, "SELECT count(*) FROM generate_series(1001, 1400) t(i)"
                + " JOIN files ON path = '/attributes/' || i WHERE " + matches));
    }
}
