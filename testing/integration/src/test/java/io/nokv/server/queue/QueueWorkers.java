package io.nokv.server.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Workers that empty three queues: one of files to delete, one of files to move, and one of attribute values. Half of them claim in one statement,
 * and half in a transaction. None has a retry loop for serialization failures. Some die while they hold locks.
 */
public final class QueueWorkers {
    /**
     * The statements for one queue.
     *
     * @param candidates selects the inodes of unfinished items
     * @param finish completes the items whose inodes follow it
     */
    private record Queue(String candidates, String finish) {}

    private static final List<Queue> QUEUES = List.of(
            new Queue("SELECT inode FROM entries WHERE parent = INODE_OF('/delete') ORDER BY name",
                    "DELETE FROM entries WHERE inode"),
            new Queue("SELECT inode FROM files WHERE path LIKE '/move/%'",
                    "UPDATE files SET path = '/done/' || name, size = size + 1 WHERE inode"),
            new Queue("SELECT inode FROM xattrs WHERE name = 'user.state' AND text = 'ready' ORDER BY inode",
                    "UPDATE xattrs SET text = text || ', done' WHERE name = 'user.state' AND inode"));
    private static final int INSERTED_AT_ONCE = 2_000;

    private final List<String> urls;
    private final int itemsPerQueue;
    /** The worker that was told of its commit, by inode. */
    private final Map<Long, Integer> claims = new ConcurrentHashMap<>();
    /** The most items that can have been committed without a response. */
    private final AtomicInteger unknown = new AtomicInteger();
    private final Map<String, Integer> errors = new ConcurrentHashMap<>();
    private final Set<String> down = ConcurrentHashMap.newKeySet();

    /** @param urls the workers use them in turn; the last one must stay up */
    public QueueWorkers(List<String> urls, int items) {
        this.urls = urls;
        this.itemsPerQueue = Math.ceilDiv(items, QUEUES.size());
    }

    /** Returns the URLs of one server for both drivers. */
    public static List<String> urls(String jdbcAddress, String postgresAddress) {
        return List.of("jdbc:nokv://" + jdbcAddress + "/default",
                "jdbc:postgresql://" + postgresAddress + "/default?user=worker");
    }

    /** Checks that a lock taken at one server holds at another, also after {@code failOver} has removed the keeper of the locks. */
    public static void requireSharedLocks(String one, String other, Runnable failOver) throws SQLException {
        String change = "UPDATE files SET size = size + 1 WHERE path = '/shared' RETURNING size";
        String lock = "SELECT size FROM files WHERE path = '/shared' FOR UPDATE";
        try (Connection holder = DriverManager.getConnection(one);
                Connection second = DriverManager.getConnection(other);
                Statement settings = second.createStatement()) {
            numbers(second, "INSERT INTO files (path) VALUES ('/shared') RETURNING size");
            numbers(second, change);
            holder.setAutoCommit(false);
            assertEquals(List.of(1L), numbers(holder, lock));
            settings.execute("SET lock_timeout = 1");
            assertEquals("55P03", assertThrows(SQLException.class, () -> numbers(second, change)).getSQLState());
            failOver.run();
            assertEquals(List.of(), numbers(second, lock + " SKIP LOCKED"));
            assertEquals("55P03", assertThrows(SQLException.class, () -> numbers(second, change)).getSQLState());
            numbers(holder, change);
            holder.commit();
            assertEquals(List.of(2L), numbers(second, lock + " NOWAIT"));
            settings.execute("DELETE FROM files WHERE path = '/shared'");
        }
    }

    /**
     * Fills the queues, lets the workers empty them, and checks that each item was finished once.
     *
     * @param failing the URLs that {@code failure} takes down when a third of the items is finished
     */
    public void run(int workers, List<String> failing, Runnable failure)
            throws SQLException, InterruptedException, ExecutionException {
        fill();
        ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < workers; i++) {
                int worker = i;
                running.add(threads.submit(() -> {
                    work(worker);
                    return true;
                }));
            }
            Await.until("a third of the items to be finished", Duration.ofMinutes(20), () -> claims
                    .size() >= itemsPerQueue || running.stream().anyMatch(one -> one.state() == Future.State.FAILED));
            down.addAll(failing);
            failure.run();
            for (Future<?> worker : running) {
                worker.get();
            }
        } finally {
            threads.shutdownNow();
        }
        verify();
    }

    private void fill() throws SQLException {
        try (Connection connection = DriverManager.getConnection(urls.getLast());
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO files (path, type) VALUES ('/done', 'DIRECTORY')");
            statement.execute("CREATE INDEX by_state ON xattrs (value) WHERE name = 'user.state'");
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO files (path, xattrs) SELECT"
                    + " d || n, CAST(x AS jsonb) FROM generate_series(?, ?) n, (VALUES ('/delete/', '{}'),"
                    + " ('/move/', '{}'), ('/tag/', '{\"user.state\": \"ready\"}')) q (d, x)")) {
                for (int first = 1; first <= itemsPerQueue; first += INSERTED_AT_ONCE) {
                    insert.setLong(1, first);
                    insert.setLong(2, Math.min(itemsPerQueue, first + INSERTED_AT_ONCE - 1));
                    insert.execute();
                }
            }
        }
    }

    private void work(int worker) throws SQLException {
        int limit = 1 + worker % 5;
        boolean inOneStatement = worker / urls.size() % 2 == 0;
        boolean dies = worker % 7 == 3;
        String url = urls.get(worker % urls.size());
        for (int finished = 0; finished < QUEUES.size();) {
            url = down.contains(url) ? urls.getLast() : url;
            try (Connection connection = DriverManager.getConnection(url)) {
                connection.setAutoCommit(inOneStatement && !dies);
                if (dies) {
                    numbers(connection,
                            QUEUES.get(worker % QUEUES.size()).candidates + " LIMIT 3 FOR UPDATE SKIP LOCKED");
                    connection.abort(Runnable::run);
                    return;
                }
                for (; finished < QUEUES.size(); finished++) {
                    drain(worker, connection, QUEUES.get((worker + finished) % QUEUES.size()), limit);
                }
            } catch (SQLException e) {
                if (down.isEmpty() || errors.merge(e.getSQLState() + (down.contains(url) ? " at the failed node" : ""),
                        1, Integer::sum) > 1_000) {
                    throw e;
                }
                unknown.addAndGet(limit);
            }
        }
    }

    /** Claims items until the queue is empty. The last ones may be locked by a worker or a node that has died. */
    private void drain(int worker, Connection connection, Queue queue, int limit) throws SQLException {
        for (boolean empty = false; !empty;) {
            if (!claim(worker, connection, queue, limit + " FOR UPDATE SKIP LOCKED")) {
                empty = worker > 1 || !claim(worker, connection, queue, limit + " FOR UPDATE");
            }
        }
    }

    private boolean claim(int worker, Connection connection, Queue queue, String clause) throws SQLException {
        String select = queue.candidates + " LIMIT " + clause;
        List<Long> inodes;
        if (connection.getAutoCommit()) {
            inodes = numbers(connection, queue.finish + " IN (" + select + ") RETURNING inode");
        } else {
            inodes = numbers(connection, select);
            try (PreparedStatement finish = connection.prepareStatement(queue.finish + " = ?")) {
                for (long inode : inodes) {
                    finish.setLong(1, inode);
                    assertEquals(1, finish.executeUpdate());
                }
            }
            connection.commit();
        }
        inodes.forEach(inode -> assertNull(claims.put(inode, worker), "inode " + inode + " was claimed twice"));
        return !inodes.isEmpty();
    }

    private void verify() throws SQLException {
        int items = QUEUES.size() * itemsPerQueue;
        System.out.println(
                claims.size() + " of " + items + " claims were confirmed; errors after the failure: " + errors);
        assertTrue(claims.size() <= items && claims.size() >= items - unknown.get(), claims.size() + " claims");
        try (Connection connection = DriverManager.getConnection(urls.getLast())) {
            assertEquals(List.of(0L, (long) itemsPerQueue, (long) itemsPerQueue), numbers(connection, """
                    SELECT count(*) FROM entries WHERE parent IN (INODE_OF('/delete'), INODE_OF('/move'))
                    UNION ALL SELECT count(*) FROM entries WHERE parent = INODE_OF('/done') AND size = 1
                    UNION ALL SELECT count(*) FROM xattrs WHERE name = 'user.state' AND text = 'ready, done'"""));
        }
    }

    private static List<Long> numbers(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql);
                ResultSet rows = statement.executeQuery()) {
            List<Long> numbers = new ArrayList<>();
            while (rows.next()) {
                numbers.add(rows.getLong(1));
            }
            return numbers;
        }
    }
}
