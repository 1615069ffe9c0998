package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.Delays;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sessions of a cluster that take turns with one lock are not in a deadlock. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
final class RepeatedWaitsTest {
    /** Long enough for several reports of a wait, and shorter than their expiry. */
    private static final Duration TURN = Duration.ofMillis(500);

    @Test
    void twoSessionsWaitForEachOtherInTurn(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory);
                ExecutorService pool = Executors.newSingleThreadExecutor();
                Connection first = DriverManager
                        .getConnection("jdbc:nokv://" + cluster.node(cluster.leader()).jdbcAddress());
                Connection second = DriverManager.getConnection("jdbc:nokv://" + cluster.follower().jdbcAddress())) {
            List<Statement> sessions = List.of(first.createStatement(), second.createStatement());
            sessions.getFirst().execute("CREATE TABLE t AS SELECT 0 AS n");
            assertEquals(1, increment(sessions.getFirst()));
            for (int turn = 0; turn < 5; turn++) {
                Statement waiter = sessions.get((turn + 1) % 2);
                Future<Integer> updated = pool.submit(() -> increment(waiter));
                Delays.hold(TURN);
                sessions.get(turn % 2).execute("COMMIT");
                assertEquals(1, updated.get());
            }
        }
    }

    private static int increment(Statement session) throws SQLException {
        session.execute("BEGIN");
        session.execute("SELECT n FROM t FOR UPDATE");
        return session.executeUpdate("UPDATE t SET n = n + 1");
    }
}
