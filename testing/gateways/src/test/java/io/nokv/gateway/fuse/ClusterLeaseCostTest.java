package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link LeaseBudgets} on five stores, for a mount of their gateway node. */
@Tag(Tier.SYSTEM)
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterLeaseCostTest {
    @TempDir
    static Path scratch;
    private static FiveStores cluster;
    private static NamespaceClient client;
    private static LeaseBudgets budgets;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        LeaseBudgets.requireTools();
        cluster = new FiveStores(scratch.resolve("cluster"));
        client = NamespaceClient.connect(cluster.gateway().grpcAddress(), 1);
        budgets = new LeaseBudgets(scratch, client);
        try (TestMount _ = budgets.mount(true)) {
            budgets.run("", "mkdir mounted/tree; tar -xf files.tar -C mounted/tree");
        }
        cluster.spread(MOUNT, List.of("/tree", "/tree/src/library/d3", "/tree/src/library/d6"));
    }

    @AfterAll
    static void stop() {
        if (client != null) {
            client.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void ordinaryPrograms() throws Exception {
        budgets.checkOrdinaryPrograms(true);
    }

    @Test
    @Tag(Tier.SLOW)
    void aSecondListingIsServedFromLeasesUntilAStatementChangesAFile() throws Exception {
        QuietDirectories.await(client);
        try (TestMount _ = budgets.mount(true);
                Connection connection = DriverManager.getConnection("jdbc:nokv://" + cluster.gateway().jdbcAddress());
                Statement sql = connection.createStatement()) {
            budgets.count("ls -lR tree >/dev/null");
            budgets.check("ls -lR tree >/dev/null", 0.05);
            assertEquals(1, sql.executeUpdate("UPDATE files SET mode = 384 WHERE path = '/tree/src/library/d4/f1.py'"));
            assertEquals(0600,
                    (int) Files.getAttribute(scratch.resolve("mounted/tree/src/library/d4/f1.py"), "unix:mode") & 0777);
        }
    }
}
