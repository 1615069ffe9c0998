package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gateway answers counts of a spread mount from subtree totals, with the options of a real server. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class GatewayTotalsTest {
    private static final String MOUNT = "default";

    private static String run(SqlSession session, String sql) {
        List<String> lines = new ArrayList<>();
        try (SqlResult result = session.execute(session.prepare(sql), List.of(), 1, 0, 0)) {
            for (Object[] row = result.next(); row != null; row = result.next()) {
                lines.add(Arrays.toString(row));
            }
        }
        return String.join("\n", lines);
    }

    private static boolean usesTotals(SqlSession session) {
        return run(session, "EXPLAIN ANALYZE SELECT count(*) FROM entries").lines()
                .anyMatch(line -> line.contains("DirectoryCounts") && line.contains("(rows=1 "));
    }

    @Test
    void countsComeFromTotalsAndIncludeLaterChanges(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.withGateway(directory, 3);
                SqlSession session = cluster.gateway().sql().open(new SqlEngine.SessionOptions(MOUNT, "tester"))) {
            run(session, "INSERT INTO files (path, size) SELECT '/d' || g % 4 || '/e' || g % 400 || '/f' || g, 1"
                    + " FROM generate_series(1, 10000) AS numbers (g)");
            cluster.split(MOUNT, "/d1");
            cluster.split(MOUNT, "/d2/e2");
            Await.until("the totals are built", () -> usesTotals(session));
            assertEquals("[10404]", run(session, "SELECT count(*) FROM entries"));

            run(session, "UPDATE files SET path = '/d1/moved' WHERE path = '/d2'");
            session.setAutoCommit(false);
            run(session, "INSERT INTO files (path, size) VALUES ('/d1/moved/e2/own', 7)");
            assertEquals("[5001, 202, 5007]", run(session, "SELECT files, directories, bytes FROM DU('/d1')"));
            assertEquals("[5202, 5007]", run(session, "SELECT count(*), sum(size) FROM files WHERE path LIKE '/d1/%'"));
            session.commit();
            session.setAutoCommit(true);
            assertEquals("[10405, 10007]", run(session, "SELECT count(*), sum(size) FROM entries"));
            assertEquals(true, usesTotals(session));
            assertEquals(0, cluster.gateway().database().namespace().checkDatabase(_ -> {}, _ -> {}).findings());
        }
    }
}
