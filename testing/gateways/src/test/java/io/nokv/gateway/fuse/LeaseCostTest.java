package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@link LeaseBudgets} on a single server. */
@Tag(Tier.SYSTEM)
class LeaseCostTest {
    @TempDir
    static Path scratch;
    private static LocalServer server;
    private static NamespaceClient client;
    private static LeaseBudgets budgets;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        LeaseBudgets.requireTools();
        server = LocalServer.start(scratch.resolve("data"));
        client = server.connect();
        budgets = new LeaseBudgets(scratch, client);
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            client.close();
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ordinaryPrograms(boolean hasAcl) throws Exception {
        budgets.checkOrdinaryPrograms(hasAcl);
    }

    @Test
    void aBusyDirectoryCostsNoMoreThanWithoutLeases() throws Exception {
        Map<Boolean, Integer> costs = new TreeMap<>();
        for (boolean leases : new boolean[]{false, true}) {
            try (TestMount _ = budgets.mount(leases)) {
                budgets.run("", "mkdir -p mounted/busy; touch mounted/busy/file");
                long busy = client.lookup(MOUNT, Namespace.ROOT_INODE, FileName.of("busy"), 0).inode();
                int total = 0;
                for (int round = 0; round < 10; round++) {
                    for (long directory : new long[]{Namespace.ROOT_INODE, busy}) {
                        client.apply(new Mutation.Create(MOUNT, directory, FileName.of("f" + leases + round),
                                NewInode.file(0644)), null);
                    }
                    budgets.count("for i in {1..20}; do test -e busy/file; done");
                    total += budgets.calls.getOrDefault("lookup", 0) + budgets.calls.getOrDefault("leaseDirectory", 0);
                }
                costs.put(leases, total);
            }
        }
        assertEquals(400, costs.get(false));
        assertTrue(costs.get(true) <= 400, costs.toString());
    }
}
