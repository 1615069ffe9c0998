package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Promise;
import io.nokv.sim.cluster.SimCalls.Message;
import io.nokv.sim.world.World;
import io.nokv.sql.api.SqlFailure;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Known races of statements that defer their locks, release them with the commit, and read cached definitions or their node's replica. */
@Tag(Tier.INTEGRATION)
class StatementRacesTest {
    private static final long SOON = 300 * SimulatedCluster.MILLI;
    private static final String SCRIPT = """
            CREATE TABLE t (id int PRIMARY KEY, n bigint)
            INSERT INTO t SELECT g, 0 FROM generate_series(1, 20) g
            CREATE TABLE children (parent int REFERENCES t)
            INSERT INTO nokv.files (path, type) VALUES ('/mine/in', 'DIRECTORY'), ('/mine/f', 'FILE')
            GRANT ALL ON DIRECTORY '/mine' TO ada
            GRANT ALL ON t, children TO ada
            """;

    private SqlCluster cluster;
    private SqlClient first;
    private SqlClient second;
    private SqlClient admin;

    private void run(Runnable... scenes) {
        World world = new World(1, "run the test again");
        cluster = new SqlCluster(world);
        world.run(() -> {
            cluster.begin(SCRIPT);
            first = cluster.connect(2, "ada");
            second = cluster.connect(3, "ada");
            admin = cluster.connect(SqlCluster.WITHOUT_REPLICAS, "admin");
            List.of(scenes).forEach(Runnable::run);
        });
    }

    @Test
    void deferredLocksActAsImmediateOnes() {
        run(this::aSingleStatementWaitsForAHolder, this::aChangeBeforeTheDeferredLockIsSeen,
                this::anErrorWaitsForTheHolderOfItsKey,
                this::aRemovedParentIsNoticed, this::aTruncationBeforeTheLocksIsSeen, this::filesAreLockedLikeRows,
                this::aWaitRepeatsNoEffect, this::aCommitReleasesItsLocks, this::aLostResponseLeavesNoLock,
                this::aDirectoryThatLeavesTheGrantStopsTheCommit,
                this::theHeadOfALongQueueIsReadAtTheLeader, this::locksThatANewLeaderHasCollectedAreReleased);
    }

    private Promise<Long> start(SqlClient client, String sql) {
        return cluster.start(cluster.process(client.node()), _ -> client.number(sql));
    }

    private long result(Promise<Long> statement) {
        assertTrue(cluster.settles(statement, 2 * SimulatedCluster.SECOND), "the statement has ended");
        return statement.await();
    }

    private void execute(SqlClient client, String... statements) {
        List.of(statements).forEach(sql -> cluster.run(client, sql));
    }

    /** Starts a statement, holds its first matching message while {@code meanwhile} runs, and returns the statement's result. */
    private long interrupted(SqlClient client, String sql, Predicate<Message> at, Runnable meanwhile) {
        Promise<Message> held = cluster.calls()
                .holdNext(message -> message.caller() == client.node() && at.test(message));
        Promise<Long> statement = start(client, sql);
        assertTrue(cluster.settles(held, SOON), "the statement sends the message");
        meanwhile.run();
        held.await().release();
        return result(statement);
    }

    private static boolean locksOrCommits(Message message) {
        return message.isRequest(NodeCall.ROW_LOCKS) || message.isRequest(NodeCall.RELAYED_COMMIT);
    }

    private void aSingleStatementWaitsForAHolder() {
        execute(first, "BEGIN", "SELECT n FROM t WHERE id = 1 FOR UPDATE");
        Promise<Long> update = start(second, "UPDATE t SET n = n * 10 WHERE id = 1 RETURNING n");
        assertFalse(cluster.settles(update, SOON));
        execute(first, "UPDATE t SET n = 7 WHERE id = 1", "COMMIT");
        assertEquals(70, result(update));

        execute(first, "BEGIN", "LOCK TABLE t IN SHARE MODE");
        Promise<Long> none = start(second, "UPDATE t SET n = 0 WHERE id = 0");
        assertFalse(cluster.settles(none, SOON), "a statement without rows waits for the table");
        execute(first, "ROLLBACK");
        assertEquals(0, result(none));
    }

    @Test
    void aStatementSeesTheCommitOfTheTableLockThatItWaitedFor() {
        run(() -> {
            int id = 100;
            for (String begin : List.of("SELECT 1", "BEGIN")) {
                for (String statement : List.of("UPDATE t SET n = 1 WHERE id = ",
                        "SELECT count(*) FROM (SELECT id FROM t FOR SHARE) locked WHERE id = ")) {
                    execute(first, "BEGIN", "LOCK TABLE t", "INSERT INTO t VALUES (" + ++id + ", 0)");
                    execute(second, begin);
                    Promise<Long> waiting = start(second, statement + id);
                    assertFalse(cluster.settles(waiting, SOON));
                    execute(first, "COMMIT");
                    assertEquals(1, result(waiting), begin + "; " + statement);
                    execute(second, begin.equals("BEGIN") ? "COMMIT" : begin);
                }
            }
            // The holder commits after the deferred request has failed, so the next attempt does not wait.
            execute(first, "BEGIN", "LOCK TABLE t", "INSERT INTO t VALUES (200, 0)");
            execute(second, "BEGIN");
            Promise<Message> busy = cluster.calls()
                    .holdNext(message -> message.caller() == second.node() && message.isResponse(NodeCall.ROW_LOCKS));
            Promise<Long> update = start(second, "UPDATE t SET n = 1 WHERE id = 200");
            assertTrue(cluster.settles(busy, SOON));
            execute(first, "COMMIT");
            busy.await().release();
            assertEquals(1, result(update));
            execute(second, "COMMIT");
            theHolderCommitsBeforeARepeatedRequest();
            aDefinitionSeesTheCommitOfTheHolder();
        });
    }

    private void theHolderCommitsBeforeARepeatedRequest() {
        int id = 300;
        for (String begin : List.of("SELECT 1", "BEGIN")) {
            // The first request finds the lock busy. The next one may only release the locks of that attempt.
            for (int overtaken = 2; overtaken <= 4; overtaken++) {
                execute(first, "BEGIN", "LOCK TABLE t", "INSERT INTO t VALUES (" + ++id + ", 0)");
                execute(second, begin);
                AtomicInteger left = new AtomicInteger(overtaken);
                assertEquals(1, interrupted(second, "UPDATE t SET n = 1 WHERE id = " + id,
                        message -> locksOrCommits(message) && left.decrementAndGet() == 0,
                        () -> execute(first, "COMMIT")), begin + ", request " + overtaken);
                execute(second, begin.equals("BEGIN") ? "COMMIT" : begin);
            }
        }
    }

    private void aDefinitionSeesTheCommitOfTheHolder() {
        execute(first, "BEGIN", "LOCK TABLE t", "INSERT INTO t VALUES (400, 0)");
        Promise<Long> copy = start(admin,
                "CREATE TABLE moved AS WITH d AS (DELETE FROM t WHERE id = 400 RETURNING id) SELECT id FROM d");
        assertFalse(cluster.settles(copy, SOON));
        execute(first, "COMMIT");
        assertEquals(1, result(copy), "rows of CREATE TABLE AS");
    }

    @Test
    void aSingleStatementIsNotStarvedByWritersAtTheLeader() {
        run(() -> {
            cluster.lead(Bytes.EMPTY, 1);
            String increment = "UPDATE t SET n = n + 1 WHERE id = 1";
            AtomicBoolean isDone = new AtomicBoolean();
            List<Promise<Long>> writers = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                SqlClient client = cluster.connect(1, "ada");
                writers.add(cluster.start(cluster.process(1), _ -> {
                    long count = 0;
                    while (!isDone.get()) {
                        count += client.number(increment);
                    }
                    return count;
                }));
            }
            for (int i = 0; i < 5; i++) {
                assertEquals(1, result(start(second, increment)));
            }
            isDone.set(true);
            long others = writers.stream().mapToLong(this::result).sum();
            assertEquals(5 + others, cluster.number(first, "SELECT n FROM t WHERE id = 1"));
        });
    }

    private void aChangeBeforeTheDeferredLockIsSeen() {
        execute(first, "BEGIN");
        assertEquals(6,
                interrupted(first, "UPDATE t SET n = n + 1 WHERE id = 2 RETURNING n",
                        StatementRacesTest::locksOrCommits,
                        () -> execute(second, "UPDATE t SET n = 5 WHERE id = 2")));
        assertEquals(4,
                interrupted(first,
                        "SELECT id FROM t WHERE id >= 3 AND n = 0 ORDER BY id LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED",
                        StatementRacesTest::locksOrCommits,
                        () -> execute(second, "BEGIN", "UPDATE t SET n = 5 WHERE id = 3", "COMMIT")));
        execute(first, "COMMIT");
    }

    private void anErrorWaitsForTheHolderOfItsKey() {
        execute(first, "BEGIN", "DELETE FROM t WHERE id = 5");
        Promise<Long> insert = start(second, "INSERT INTO t VALUES (5, 1)");
        assertFalse(cluster.settles(insert, SOON));
        execute(first, "COMMIT");
        assertEquals(1, result(insert));
    }

    private void aRemovedParentIsNoticed() {
        for (int parent : List.of(6, 7)) {
            execute(first, parent == 6 ? "BEGIN" : "SELECT 1");
            assertEquals("23503",
                    assertThrows(SqlFailure.class,
                            () -> interrupted(first, "INSERT INTO children VALUES (" + parent + ")",
                                    StatementRacesTest::locksOrCommits,
                                    () -> execute(second, "DELETE FROM t WHERE id = " + parent)))
                            .sqlState());
            execute(first, "ROLLBACK");
        }
    }

    private void aTruncationBeforeTheLocksIsSeen() {
        String copy = "INSERT INTO t SELECT 100 + parent, 0 FROM (SELECT parent FROM children FOR SHARE) c";
        for (String begin : List.of("BEGIN", "SELECT 1")) {
            execute(first, "INSERT INTO children VALUES (8)", begin);
            assertEquals(0, interrupted(first, copy, StatementRacesTest::locksOrCommits,
                    () -> execute(admin, "TRUNCATE children")));
            execute(first, begin.equals("BEGIN") ? "COMMIT" : begin);
        }
    }

    private void filesAreLockedLikeRows() {
        String lock = "SELECT size FROM files WHERE path = '/mine/f' FOR UPDATE";
        // A node's first requests find out that files are locked at all.
        execute(first, lock, lock);
        execute(second, lock, lock);
        execute(first, "BEGIN");
        assertEquals(3, interrupted(first, lock, StatementRacesTest::locksOrCommits,
                () -> execute(second, "UPDATE nokv.files SET size = 3 WHERE path = '/mine/f'")));
        Promise<Long> update = start(second,
                "UPDATE nokv.files SET size = size * 10 WHERE path = '/mine/f' RETURNING size");
        assertFalse(cluster.settles(update, SOON));
        execute(first, "UPDATE nokv.files SET size = 4 WHERE path = '/mine/f'", "COMMIT");
        assertEquals(40, result(update));
    }

    private void aWaitRepeatsNoEffect() {
        execute(first, "BEGIN", "SELECT n FROM t WHERE id = 13 FOR UPDATE");
        Promise<Long> update = start(admin,
                "UPDATE t SET n = (SELECT count(*) FROM SNAPSHOT_SUBTREE('/mine')) WHERE id = 13");
        assertFalse(cluster.settles(update, SOON));
        execute(first, "ROLLBACK");
        assertEquals(1, result(update));
        assertEquals(1, cluster.number(admin, "SELECT count(*) FROM nokv.snapshots"));
    }

    private void aCommitReleasesItsLocks() {
        execute(first, "BEGIN", "UPDATE t SET n = 1 WHERE id = 9");
        Runnable release = cluster.calls()
                .holdAll(message -> message.caller() == first.node() && message.isRequest(NodeCall.ROW_LOCKS));
        assertTrue(cluster.settles(start(first, "COMMIT"), SOON));
        assertEquals(1, cluster.number(second, "SELECT n FROM t WHERE id = 9 FOR UPDATE NOWAIT"));
        release.run();
    }

    private void aLostResponseLeavesNoLock() {
        for (boolean isResponse : List.of(true, false)) {
            Promise<Message> held = cluster.calls()
                    .holdNext(message -> isResponse
                            ? message.isResponse(NodeCall.RELAYED_COMMIT)
                            : message.isRequest(NodeCall.RELAYED_COMMIT));
            Promise<Long> update = start(first, "UPDATE t SET n = n + 1 WHERE id = 10");
            held.await().reset();
            assertEquals(1, result(update));
            // The late request must not commit a second time.
            held.await().release();
            cluster.pause(SOON);
            assertEquals(isResponse ? 1 : 2, cluster.number(second, "SELECT n FROM t WHERE id = 10 FOR UPDATE NOWAIT"));
        }
    }

    private void aDirectoryThatLeavesTheGrantStopsTheCommit() {
        long directory = cluster.number(admin, "SELECT INODE_OF('/mine/in')");
        assertThrows(SqlFailure.class,
                () -> interrupted(first, "INSERT INTO nokv.entries (parent, name) VALUES (" + directory + ", 'new')",
                        message -> message.isRequest(NodeCall.COMMIT),
                        () -> execute(admin, "UPDATE nokv.files SET path = '/out' WHERE path = '/mine/in'")));
        assertEquals(0, cluster.number(admin, "SELECT count(*) FROM files WHERE path LIKE '/out/%'"));
    }

    private void theHeadOfALongQueueIsReadAtTheLeader() {
        execute(admin, "CREATE TABLE queue (id int PRIMARY KEY)", "INSERT INTO queue SELECT generate_series(1, 1100)",
                "GRANT ALL ON queue TO ada", "DELETE FROM queue WHERE id <= 1050");
        List<Integer> scans = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            cluster.pause(SOON);
            scans.add(Traffic
                    .during(cluster,
                            () -> assertEquals(1051, cluster.number(first, "SELECT id FROM queue ORDER BY id LIMIT 1")))
                    .only(call -> call.caller() == first.node()).byKind().getOrDefault(NodeCall.SCAN, 0));
        }
        assertEquals(List.of(0, 1), scans);
    }

    private void locksThatANewLeaderHasCollectedAreReleased() {
        execute(first, "BEGIN", "UPDATE t SET n = 1 WHERE id = 11");
        interrupted(first, "COMMIT", message -> message.isResponse(NodeCall.RELAYED_COMMIT), () -> {
            cluster.lead(Bytes.EMPTY, 3);
            execute(second, "SELECT n FROM t WHERE id = 12 FOR UPDATE");
        });
        assertEquals(1, cluster.number(second, "SELECT n FROM t WHERE id = 11 FOR UPDATE NOWAIT"));
    }
}
