package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.runtime.PostgresRelay;
import io.nokv.fsmeta.runtime.PostgresRelay.Point;
import io.nokv.fsmeta.runtime.SharedPostgresTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.kv.postgres.SharedOptions;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.testing.Tier;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The budgets for the requests with which a statement reads and writes the rows of the PostgreSQL store. */
@Tag(Tier.SYSTEM)
final class PostgresStoreTripsTest {
    private static final int SAMPLES = 4;
    /** An active server also polls for versions, which would make the counts depend on the time. */
    private static final Set<Point> OF_ROWS = EnumSet.of(Point.READ, Point.LOCK, Point.COMMIT);

    private final AtomicInteger requests = new AtomicInteger();

    /** Takes the fewest requests of several runs, because the totals cause some in the background. */
    private Executable budget(String name, int maxTrips, IntConsumer statement) {
        int trips = Integer.MAX_VALUE;
        for (int run = 0; run < SAMPLES; run++) {
            int before = requests.get();
            statement.accept(run);
            trips = Math.min(trips, requests.get() - before);
        }
        String result = name + ": " + trips + " trips";
        System.out.println(result);
        boolean isMet = trips <= maxTrips;
        return () -> assertTrue(isMet, result + ", but the budget is " + maxTrips);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statementsKeepTheirTrips(boolean isActive) {
        InstalledPostgres postgres = InstalledPostgres.shared();
        try (PostgresRelay relay = new PostgresRelay(postgres.port())) {
            PostgresAddress address = relay.address(postgres.database());
            relay.inject(request -> {
                if (OF_ROWS.contains(request.point())) {
                    requests.incrementAndGet();
                }
                return null;
            });
            try (SqlUnderTest sql = new SqlUnderTest(NamespaceUnderTest.open(ports -> isActive
                    ? new SharedPostgresTxnRunner(SharedPostgresKv.open(address, null,
                            new SharedOptions("a test", "127.0.0.1:1", 600_000, null), KvOptions.defaults(), ports,
                            _ -> {}))
                    : new KvTxnRunner(PostgresKv.open(address, null, 16 << 20, "a test", KvOptions.defaults(), ports,
                            _ -> {}))))) {
                // From its first use, a new leader of the row locks waits for those of its predecessor.
                sql.update("INSERT INTO files (path) VALUES ('/first')");
                sql.update("UPDATE files SET size = 1 WHERE path = '/first'");
                sql.fs.clock.passMillis(60_000);
                measure(sql, isActive);
            }
        }
    }

    private void measure(SqlUnderTest sql, boolean isActive) {
        // Another tree's directories lie between those of the report.
        """
                INSERT INTO files (path, type) SELECT t || d, 'DIRECTORY' FROM generate_series(0, 199) d, (VALUES ('/data/d'), ('/other/d')) v (t) ORDER BY d
                INSERT INTO files (path, size) SELECT '/data/d' || n % 200 || '/f' || n, n FROM generate_series(0, 1999) n
                CREATE TABLE samples (id bigint PRIMARY KEY, batch int, inode bigint, score bigint)
                CREATE INDEX ON samples (batch)
                INSERT INTO samples SELECT size, size / 100, inode, 0 FROM files WHERE type = 'FILE' AND path LIKE '/data/%'
                """
                .lines().forEach(sql::update);
        // An active server has no cache of rows.
        assertAll(
                budget("a row by key", isActive ? 7 : 3,
                        run -> assertEquals(1, sql.rows("SELECT * FROM samples WHERE id = ?", run).size())),
                budget("a file by path", isActive ? 7 : 3,
                        _ -> assertEquals(7L, sql.value("SELECT size FROM files WHERE path = '/data/d7/f7'"))),
                budget("an update of a row", isActive ? 7 : 3,
                        run -> sql.update("UPDATE samples SET score = 1 WHERE id = ?", run)),
                budget("a new file", isActive ? 7 : 3,
                        run -> sql.update("INSERT INTO files (path) VALUES (?)", "/other/d0/f" + run)),
                budget("an update of a file", isActive ? 7 : 3,
                        run -> sql.update("UPDATE files SET size = 1 WHERE path = ?", "/other/d0/f" + run)),
                budget("a deleted file", isActive ? 7 : 3,
                        run -> sql.update("DELETE FROM files WHERE path = ?", "/other/d0/f" + run)),
                budget("100 rows with their files", isActive ? 16 : 8, run -> assertEquals(100, sql.rows(
                        "SELECT s.id, f.path, f.size FROM samples s JOIN files f ON f.inode = s.inode WHERE s.batch = ?",
                        run).size())),
                budget("the largest files of 200 directories", 20, _ -> assertEquals("/data/d199/f1999", sql.rows(
                        "SELECT path FROM files WHERE path LIKE '/data/%' ORDER BY size DESC LIMIT 10").getFirst()
                        .getFirst())),
                budget("space by owner of 200 directories", 20, _ -> assertEquals(1, sql.rows(
                        "SELECT uid, sum(size) FROM files WHERE path LIKE '/data/%' GROUP BY uid").size())),
                budget("the paths of 200 directories", 20,
                        _ -> assertEquals(2200, sql.rows("SELECT path FROM files WHERE path LIKE '/data/%'").size())));
    }
}
