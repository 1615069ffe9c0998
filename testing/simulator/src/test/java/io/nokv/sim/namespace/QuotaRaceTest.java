package io.nokv.sim.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.sim.Lives;
import io.nokv.sim.Seeds;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many clients fill a quota together: as many creates succeed as it allows, never one more and never one less. */
@Tag(Tier.INTEGRATION)
class QuotaRaceTest {
    private static final String MOUNT = "m";
    private static final long GIB = 1L << 30;

    private static void race(long seed, String replay) {
        World world = new World(seed, replay);
        world.run(() -> new Lives(world, new SimDisk(world, "d")).one(true, -1, (node, _) -> {
            int limit = (int) world.entropy("limit").between(1, 25);
            TxnRunner store = new PreemptingRunner(
                    KvTxnRunner.open("db", EngineOptions.defaults(), KvOptions.defaults(), node.ports()), node);
            SpreadExecutors executors = new SpreadExecutors(store, node.ports(), ExecutorOptions.DEFAULT,
                    world.entropy("executors"));
            LocalNamespace namespace = executors.any();
            namespace.registerMount(MOUNT);
            long scope = namespace.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("scope"),
                    NewInode.directory(0755)), null).entry().inode();
            long below = namespace.apply(
                    new Mutation.Create(MOUNT, scope, FileName.of("below"), NewInode.directory(0755)), null).entry()
                    .inode();
            namespace.setQuota(MOUNT, scope, 0, limit + 1);
            int[] made = {0};
            List<Promise<Void>> ends = new ArrayList<>();
            for (int client = 0; client < 6; client++) {
                String prefix = "c" + client + "-";
                ends.add(node.scheduler().start("client", () -> {
                    for (int i = 0; i < 8; i++) {
                        if (create(executors.any(), i % 2 == 0 ? scope : below, prefix + i)) {
                            made[0]++;
                        }
                    }
                }));
            }
            ends.forEach(Promise::await);
            assertEquals(limit, made[0]);
            Quota quota = namespace.quota(MOUNT, scope);
            assertEquals(limit + 1, quota.usedInodes());
            executors.close();
            store.close();
        }));
    }

    /** Files come and go in several lives; the limit holds, and none of it is lost with a dead process. */
    private static void lives(long seed, String replay) {
        World world = new World(seed, replay);
        long limit = world.entropy("limit").between(3, 200) * GIB;
        int[] life = {0};
        world.run(() -> new Lives(world, new SimDisk(world, "d")).run(4, 600, 60, (node, last) -> {
            TxnRunner store = new PreemptingRunner(
                    KvTxnRunner.open("db", EngineOptions.defaults(), KvOptions.defaults(), node.ports()), node);
            SpreadExecutors executors = new SpreadExecutors(store, node.ports(), ExecutorOptions.DEFAULT,
                    world.entropy("executors"));
            LocalNamespace namespace = executors.any();
            namespace.registerMount(MOUNT);
            namespace.setQuota(MOUNT, Namespace.ROOT_INODE, limit, 0);
            whole(store, limit);
            String prefix = "life" + life[0]++ + "-";
            List<Promise<Void>> ends = new ArrayList<>();
            for (int client = 0; client < 4; client++) {
                SimEntropy random = world.entropy("client " + client);
                String mine = prefix + client + "-";
                long directory = namespace.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(mine),
                        NewInode.directory(0755)), null).entry().inode();
                ends.add(node.scheduler().start("client", () -> {
                    for (int i = 0; i < 12; i++) {
                        FileName name = FileName.of(mine + i);
                        if (create(executors.any(), directory, mine + i, random.between(1, 12) * GIB)
                                && random.nextInt(2) == 0) {
                            executors.any().apply(new Mutation.Unlink(MOUNT, directory, name), null);
                        }
                    }
                }));
            }
            ends.forEach(Promise::await);
            whole(store, limit);
            if (last) {
                for (int i = 0; create(namespace, Namespace.ROOT_INODE, "rest" + i, GIB); i++) {
                    whole(store, limit);
                }
                assertEquals(limit, namespace.quota(MOUNT, Namespace.ROOT_INODE).usedBytes());
            }
            executors.close();
            whole(store, limit);
            store.close();
        }, () -> {}));
    }

    private static void whole(TxnRunner store, long limit) {
        assertEquals(List.of(), Fsck.findings(store.latest(), 5));
        assertTrue(Fsck.check(store.latest(), _ -> {}).bytes() <= limit);
    }

    private static boolean create(LocalNamespace namespace, long directory, String name) {
        return create(namespace, directory, name, 0);
    }

    private static boolean create(LocalNamespace namespace, long directory, String name, long size) {
        try {
            NewInode file = new NewInode(FileType.FILE, 0644, 0, 0, size, 0, null, null);
            namespace.apply(new Mutation.Create(MOUNT, directory, FileName.of(name), file), null);
            return true;
        } catch (NamespaceException e) {
            assertEquals(Reason.QUOTA_EXCEEDED, e.reason(), e.getMessage());
            return false;
        }
    }

    @Test
    void aQuotaHoldsThroughDeaths() {
        Seeds.run(QuotaRaceTest.class, "aQuotaHoldsThroughDeaths", Tier.size(10, 40), QuotaRaceTest::lives);
    }

    @Test
    void aQuotaIsFilledExactly() {
        Seeds.run(QuotaRaceTest.class, "aQuotaIsFilledExactly", Tier.size(8, 30), QuotaRaceTest::race);
    }
}
