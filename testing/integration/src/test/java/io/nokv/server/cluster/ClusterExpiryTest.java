package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Expiry in a cluster follows the clock of the majority. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterExpiryTest {
    private static final String MOUNT = "default";
    private static final long DAY_MILLIS = 86_400_000;

    private static void removeTree(Namespace namespace, String name) {
        namespace.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(name), NewInode.directory(0755)),
                null);
        namespace.apply(new Mutation.RemoveSubtree(MOUNT, Namespace.ROOT_INODE, FileName.of(name)), null);
    }

    @Test
    void aLeaderWithAWrongClockExpiresOnlyWhatIsDue(@TempDir Path directory) {
        try (TestCluster cluster = new TestCluster(directory);
                NamespaceClient client = NamespaceClient.connect(cluster.grpcAddresses(), 8090)) {
            removeTree(client, "first");
            SnapshotInfo kept = client.snapshotSubtree(MOUNT, Namespace.ROOT_INODE, "kept", DAY_MILLIS);
            client.contents().beginUploads(MOUNT, 0, 1, 0);
            int trees = 1;
            for (long days : new long[]{2, -2, 0}) {
                int leader = cluster.leader();
                cluster.clock(leader).step(days * DAY_MILLIS);
                Await.until("the node to know the error of its clock",
                        () -> (cluster.node(leader).describe().getClockErrorMillis() != 0) == (days != 0));
                removeTree(client, "tree" + trees++);
                SnapshotInfo due = client.snapshotSubtree(MOUNT, Namespace.ROOT_INODE, "due", 1);
                Await.until("the short snapshot to expire", () -> !client.snapshots(MOUNT).contains(due));
                cluster.running().forEach(node -> node.namespace().executor().get().collectBlobs());
                assertEquals(List.of(kept), client.snapshots(MOUNT));
                assertEquals(trees, client.readDir(MOUNT, Namespace.TRASH_INODE, null, 10, 0).items().size());
                assertTrue(client.contents().released(MOUNT, null, 10).isEmpty());
            }
        }
    }
}
