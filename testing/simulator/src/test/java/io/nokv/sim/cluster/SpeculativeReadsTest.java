package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.codec.Bytes;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.World;
import io.nokv.sql.api.SqlFailure;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The invariant that a short read that does not wait for its timestamp still sees every change that another node has acknowledged. */
@Tag(Tier.INTEGRATION)
final class SpeculativeReadsTest {
    private static final long ROUND_TRIP_NANOS = 200_000;
    private static final String ROW = "SELECT n FROM counters WHERE id = 1";
    private static final String FILE = "SELECT size FROM files WHERE path = '/data/a/f'";
    private static final String SCRIPT = """
            CREATE TABLE counters (id int PRIMARY KEY, n bigint)
            INSERT INTO counters VALUES (1, 1)
            INSERT INTO nokv.files (path, size) VALUES ('/data/a/f', 1), ('/data/b/f', 7)
            GRANT SELECT ON counters TO ada
            GRANT SELECT ON DIRECTORY '/data' TO ada
            """;

    /** @param outcome the rows of the query, or {@code refused} */
    private record Step(String query, String change, String outcome, String repair) {}

    private static final List<Step> STEPS = List.of(
            new Step(ROW, "UPDATE counters SET n = 2", "[[2]]", "UPDATE counters SET n = 1"),
            new Step(ROW, "DELETE FROM counters", "[]", "INSERT INTO counters VALUES (1, 1)"),
            new Step(ROW, "REVOKE SELECT ON counters FROM ada", "refused", "GRANT SELECT ON counters TO ada"),
            new Step(ROW, "ALTER TABLE counters RENAME TO other", "refused", "ALTER TABLE other RENAME TO counters"),
            new Step(ROW, "TRUNCATE counters", "[]", "INSERT INTO counters VALUES (1, 1)"),
            new Step(FILE, "UPDATE nokv.files SET size = 2 WHERE path = '/data/a/f'", "[[2]]",
                    "UPDATE nokv.files SET size = 1 WHERE path = '/data/a/f'"),
            new Step(FILE, "UPDATE nokv.files SET path = '/data/c' WHERE path = '/data/a'", "[]",
                    "UPDATE nokv.files SET path = '/data/a' WHERE path = '/data/c'"),
            new Step(FILE, "UPDATE nokv.files SET path = '/moved' WHERE path = '/data'", "[]",
                    "UPDATE nokv.files SET path = '/data' WHERE path = '/moved'"),
            new Step(FILE, "REVOKE SELECT ON DIRECTORY '/data' FROM ada", "[]",
                    "GRANT SELECT ON DIRECTORY '/data' TO ada"));

    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
    private final SqlCluster cluster = new SqlCluster(world);

    @Test
    void theNextStatementSeesEachChange() {
        world.run(() -> {
            cluster.begin(SCRIPT);
            world.net().setUsual(new SimNet.Link(0, 0, 0));
            world.net().setFixedDelay(ROUND_TRIP_NANOS / 2);
            SqlClient admin = cluster.connect(1, "admin");
            byte[] files = MountKeys.of(cluster.number(admin, "SELECT INODE_OF('/data/a')"));
            cluster.split(MountKeys.start());
            cluster.split(files);
            cluster.lead(Bytes.EMPTY, 1);
            cluster.lead(MountKeys.start(), 2);
            cluster.lead(files, 2);
            for (long node : List.of(3L, SqlCluster.WITHOUT_REPLICAS)) {
                for (Step step : STEPS) {
                    SqlClient reader = cluster.connect(node, "ada");
                    requireSpeculation(reader, step);
                    var _ = cluster.run(admin, step.change);
                    assertEquals(step.outcome, outcome(reader, step.query), step.change);
                    var _ = cluster.run(admin, step.repair);
                    assertEquals("[[1]]", outcome(reader, step.query), step.repair);
                }
            }
        });
    }

    /** Only a speculation answers within one round trip. */
    private void requireSpeculation(SqlClient reader, Step step) {
        String query = step.query;
        cluster.pause(300 * SimulatedCluster.MILLI);
        for (int i = 0; i < 3; i++) {
            assertEquals("[[1]]", outcome(reader, query));
        }
        long nanos = cluster.on(reader.node(), _ -> {
            long start = world.nowNanos();
            var _ = reader.run(query);
            return world.nowNanos() - start;
        });
        assertEquals(1, Math.round(nanos / (double) ROUND_TRIP_NANOS), step::toString);
    }

    private String outcome(SqlClient reader, String query) {
        return cluster.on(reader.node(), _ -> {
            try {
                return reader.run(query).toString();
            } catch (SqlFailure e) {
                return e.sqlState().startsWith("42") ? "refused" : e.toString();
            }
        });
    }
}
