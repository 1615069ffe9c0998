package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SpreadSqlCluster.FILES;
import static io.nokv.sim.cluster.SpreadSqlCluster.PROJECTS;
import static io.nokv.sim.cluster.SpreadSqlCluster.TOP;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.MountOption;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.sql.api.SqlFailure;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Private directories stay hidden when the regions compute a report, and on a node other than the one that has changed their modes. */
@Tag(Tier.INTEGRATION)
final class PrivateFragmentsTest {
    /** Every fourth project is private to the administrator. */
    private static final int SHARED_FILES = PROJECTS * 3 / 4 * FILES;
    private static final int SECRETS = 100;
    private static final List<Integer> OWNING_PROJECTS = List.of(2, 20, 44);
    private static final String SELECTED = " FROM nokv.files WHERE type = 'FILE' AND path LIKE '/data/%'";

    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
    private final SpreadSqlCluster cluster = new SpreadSqlCluster(world, 5);

    @Test
    void aReportOmitsThePrivateDirectoriesOfOtherLogins() {
        world.run(() -> {
            cluster.start();
            SqlClient admin = cluster.connect(1, "admin");
            cluster.run(admin, "CREATE USER cy");
            cluster.run(admin, "CREATE USER dee");
            cluster.run(admin, "GRANT ALL ON DIRECTORY '/data' TO cy");
            cluster.run(admin, "GRANT SELECT ON DIRECTORY '/' TO dee");
            cluster.on(1, process -> process.namespace().contents().setOption(MOUNT, MountOption.PRIVATE_FILES, true));
            SqlClient creator = cluster.connect(cluster.gateway(), "cy");
            for (int project : OWNING_PROJECTS) {
                String keys = TOP + "/p" + project + "/keys";
                cluster.run(creator, "INSERT INTO nokv.files (path, size, uid) SELECT '" + keys
                        + "/inner/secret' || n, 5000 + n, 9 FROM generate_series(1, " + SECRETS + ") n");
            }
            List<SqlClient> colleagues = List.of(cluster.connect(cluster.gateway(), "ada"),
                    cluster.connect(cluster.store(), "ada"), cluster.connect(cluster.gateway(), "dee"),
                    cluster.connect(cluster.store(), "dee"));
            int secrets = OWNING_PROJECTS.size() * SECRETS;
            // The first round fills the caches of all nodes with the shared directories.
            for (int mode : List.of(0755, 0700, 0750)) {
                cluster.run(creator, "UPDATE nokv.files SET mode = " + mode + " WHERE name = 'keys'");
                colleagues.forEach(client -> checkReports(client, mode == 0700 ? 0 : secrets));
                checkReports(creator, secrets);
            }
            assertEquals("NSACC", cluster.on(cluster.gateway(), _ -> assertThrows(SqlFailure.class,
                    () -> colleagues.getFirst().runText("UPDATE nokv.files SET mode = 448 WHERE name = 'keys'"))
                    .sqlState()));
        });
    }

    private void checkReports(SqlClient client, long secrets) {
        int[] fragments = {0};
        Runnable stop = cluster.calls().observe(message -> fragments[0] += message.isRequest(NodeCall.FRAGMENT)
                || message.isRequest(NodeCall.FRAGMENTS) ? 1 : 0);
        assertEquals(SHARED_FILES + secrets, cluster.run(client, "SELECT uid, count(*)" + SELECTED + " GROUP BY uid")
                .stream().mapToLong(row -> (Long) row.get(1)).sum());
        stop.run();
        assertTrue(fragments[0] > 0, "the regions have computed nothing");
        assertEquals(secrets, cluster.run(client, "SELECT path" + SELECTED + " AND name LIKE '%ecre%'").size());
        assertEquals(secrets, cluster.run(client, "SELECT name FROM nokv.entries WHERE size > 5000").size());
        assertEquals(List.of(List.of(secrets == 0 ? 800L : 5000L + SECRETS)),
                cluster.run(client, "SELECT size" + SELECTED + " ORDER BY size DESC LIMIT 1"));
        assertEquals(List.of(List.of(secrets / OWNING_PROJECTS.size())),
                cluster.run(client, "SELECT count(*) FROM generate_series(1, " + SECRETS
                        + ") n JOIN nokv.files f ON f.path = '" + TOP + "/p20/keys/inner/secret' || n"));
    }
}
