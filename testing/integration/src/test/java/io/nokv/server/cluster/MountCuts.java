package io.nokv.server.cluster;

import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.raft.store.TopologyOutcome;
import io.nokv.testing.Await;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Cuts a mount of a test cluster into regions. A cluster spreads directory numbers evenly, so the regions share the mount's future directories. */
final class MountCuts {
    private static final long DIRECTORY_GROUPS = 1L << 28;

    private MountCuts() {}

    /** Starts regions at group 0 and at the root directory, and divides all other directories into {@code parts} ranges. */
    static void spread(TestCluster cluster, String mount, int parts) {
        long number = number(cluster, mount);
        cut(cluster, Keys.mountPrefix(number));
        cut(cluster, Keys.groupPrefix(number, Inodes.ROOT_GROUP));
        for (int part = 0; part < parts; part++) {
            cut(cluster, Keys.groupPrefix(number, Inodes.ROOT_GROUP + 1 + part * DIRECTORY_GROUPS / parts));
        }
    }

    /** Returns the node that leads the region of {@code key}; waits for one. */
    static ClusterNode leader(TestCluster cluster, byte[] key) {
        return Await.value("a leader", () -> cluster.running().stream()
                .filter(node -> node.regions().kv().store().leads(key)).findFirst(), Optional::isPresent).orElseThrow();
    }

    private static void cut(TestCluster cluster, byte[] key) {
        byte[] start = VersionedKey.escapedBeginning(key);
        Await.until("a region to start at the key", () -> {
            for (ClusterNode node : cluster.running()) {
                for (LedRegion led : node.regions().leaderships().open()) {
                    if (led.region().range().contains(start)) {
                        return Arrays.equals(led.region().range().from(), start) || node.regions().leaderships()
                                .cut(led.region().id(), List.of(key)) instanceof TopologyOutcome.Done;
                    }
                }
            }
            return false;
        });
    }

    /** Returns the number that a mount has in keys. */
    static long number(TestCluster cluster, String mount) {
        return cluster.running().getFirst().namespace().executor().get().mountNames().entrySet().stream()
                .filter(named -> named.getValue().equals(mount)).findFirst().orElseThrow().getKey();
    }
}
