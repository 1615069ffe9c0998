package io.nokv.server.process;

import io.nokv.testing.Delays;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/**
 * Threads that work for the consumer "annotating". For each change, a worker inserts {@link #BOXES} rows, and it labels a new file with the id of its
 * change. Now and then it abandons its connection before the commit.
 */
final class AnnotatingWorkers implements AutoCloseable {
    static final int BOXES = 3;
    /** The states of a lost server or a lost race, after which a client tries again. */
    static final String TRANSIENT = "08...|57P0.|57014|40...|53...|55P03";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    private final Queue<SQLException> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads;
    private volatile boolean stopped;

    /** Starts {@code count} workers, which take the URLs in turn. */
    AnnotatingWorkers(List<String> urls, int count, Random random) {
        threads = IntStream.range(0, count).mapToObj(worker -> {
            Random own = new Random(random.nextLong());
            return Thread.ofPlatform().daemon().start(() -> work(urls.get(worker % urls.size()), own));
        }).toList();
    }

    private void work(String url, Random random) {
        while (!stopped) {
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                connection.setAutoCommit(false);
                statement.setQueryTimeout(60);
                while (!stopped) {
                    boolean found = annotate(statement);
                    if (found && random.nextInt(20) == 0) {
                        break;
                    }
                    connection.commit();
                    Delays.hold(found ? Duration.ZERO : POLL_INTERVAL);
                }
            } catch (SQLException e) {
                if (!String.valueOf(e.getSQLState()).matches(TRANSIENT)) {
                    failures.add(e);
                }
                Delays.hold(POLL_INTERVAL);
            }
        }
    }

    private static boolean annotate(Statement statement) throws SQLException {
        List<String[]> claimed = new ArrayList<>();
        try (ResultSet rows = statement
                .executeQuery("SELECT id, operation, inode FROM CLAIM_CHANGES('annotating', 3)")) {
            while (rows.next()) {
                claimed.add(new String[]{rows.getString(1), rows.getString(2), rows.getString(3)});
            }
        }
        for (String[] change : claimed) {
            try (var insert = statement.getConnection().prepareStatement(
                    "INSERT INTO boxes (change, n) SELECT CAST(? AS bigint), n FROM generate_series(1, " + BOXES
                            + ") AS g(n)")) {
                insert.setLong(1, Long.parseLong(change[0]));
                insert.execute();
            }
            if (change[1].equals("CREATE")) {
                try (var label = statement.getConnection()
                        .prepareStatement("INSERT INTO xattrs (inode, name, text) VALUES (?, 'user.label', ?)")) {
                    label.setLong(1, Long.parseLong(change[2]));
                    label.setString(2, change[0]);
                    label.execute();
                }
            }
        }
        return !claimed.isEmpty();
    }

    /** Fails if a worker has met an error that is not transient. */
    void requireNoFailure() {
        SQLException first = failures.peek();
        if (first != null) {
            throw new AssertionError("a worker failed with " + first.getSQLState(), first);
        }
    }

    @Override
    public void close() {
        stopped = true;
        for (Thread thread : threads) {
            try {
                if (!thread.join(Duration.ofMinutes(2))) {
                    throw new AssertionError("a worker did not stop");
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }
}
