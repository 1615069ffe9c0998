package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.quota.ScopeCounters;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.runtime.ClusterTxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.leader.LedRegion;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes fill the quotas of one mount exactly, while it is split into regions. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class SplitMountQuotasTest {
    private static final String MOUNT = "default";
    private static final int DIRECTORIES = 4;

    private final AtomicLong names = new AtomicLong();
    private final Set<Long> numbers = ConcurrentHashMap.newKeySet();

    private static NamespaceExecutor executor(TestCluster cluster, int turn) {
        return cluster.running().get(turn % cluster.running().size()).namespace().executor().get();
    }

    private static void split(TestCluster cluster, byte[] key) {
        Await.until("a split", () -> {
            for (ClusterNode node : cluster.running()) {
                for (LedRegion region : node.regions().leaderships().open()) {
                    if (Arrays.equals(region.keys().from(), key)) {
                        return true;
                    }
                    if (region.keys().contains(key)) {
                        node.regions().leaderships().cut(region.region().id(), List.of(key));
                    }
                }
            }
            return false;
        });
    }

    /** Returns the new inode, or 0 if a quota rejects it. Retries as a client does. */
    private long create(Namespace namespace, long parent, NewInode inode) {
        long number = names.incrementAndGet();
        Mutation create = new Mutation.Create(MOUNT, parent, FileName.of("n" + number), inode);
        long made = Await.value("a create", () -> {
            try {
                return namespace.apply(create, new RequestId(1, number)).entry().inode();
            } catch (NamespaceException e) {
                if (e.reason() == Reason.OVERLOADED || e.reason() == Reason.UNKNOWN_OUTCOME) {
                    return -1L;
                }
                assertEquals(Reason.QUOTA_EXCEEDED, e.reason(), e::getMessage);
                return 0L;
            }
        }, result -> result >= 0);
        assertTrue(made == 0 || numbers.add(made), "inode " + made + " was given out twice");
        return made;
    }

    /** Creates files from all nodes until each writer is rejected, and returns their number. */
    private int fill(TestCluster cluster, long[] directories, Runnable meanwhile) throws Exception {
        List<Future<Integer>> writers = new ArrayList<>();
        try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 2 * DIRECTORIES; i++) {
                Namespace namespace = executor(cluster, i);
                long directory = directories[i % DIRECTORIES];
                writers.add(pool.submit(() -> {
                    int files = 0;
                    while (create(namespace, directory, NewInode.file(0644)) != 0) {
                        files++;
                    }
                    return files;
                }));
            }
            meanwhile.run();
        }
        int files = 0;
        for (Future<Integer> writer : writers) {
            files += writer.get();
        }
        return files;
    }

    @Test
    void limitsAreExactAcrossRegionsAndNodes(@TempDir Path data) throws Exception {
        try (TestCluster cluster = new TestCluster(data)) {
            Namespace first = executor(cluster, 0);
            long scope = create(first, Namespace.ROOT_INODE, NewInode.directory(0755));
            long[] directories = new long[DIRECTORIES];
            Arrays.setAll(directories, i -> create(executor(cluster, i), scope, NewInode.directory(0755)));
            split(cluster, Keys.mountPrefix(1));
            split(cluster, Keys.groupPrefix(1, Inodes.group(directories[0])));
            int room = Integer.getInteger("nokv.files", 80);

            first.setQuota(MOUNT, scope, 0, DIRECTORIES + room);
            assertEquals(room, fill(cluster, directories, () -> Arrays.stream(directories)
                    .forEach(directory -> split(cluster, Keys.groupPrefix(1, Inodes.group(directory))))));

            long owner = QuotaScope.ofUser(0);
            executor(cluster, 1).setQuota(MOUNT, scope, 0, 1_000_000);
            executor(cluster, 2).setQuota(MOUNT, owner, 0, 1_000_000);
            for (int i = 0; i < 2 * DIRECTORIES; i++) {
                create(executor(cluster, i), directories[i % DIRECTORIES], NewInode.file(0644));
            }
            // Every region has a large allowance now.
            first.setQuota(MOUNT, owner, 0, numbers.size() + 20L);
            assertEquals(20, fill(cluster, directories, () -> {}));

            assertEquals(numbers.size(), executor(cluster, 1).quota(MOUNT, Namespace.ROOT_INODE).usedInodes());
            View view = new ClusterTxnRunner(cluster.node(1).regions().kv().store(), true).latest();
            assertTrue(ScopeCounters.read(view, 1, owner).counters().size() > 2);
            assertEquals(List.of(), Fsck.findings(view, 10));
        }
    }
}
