package io.nokv.sim.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.sim.Lives;
import io.nokv.sim.Seeds;
import io.nokv.sim.check.TreeAudit;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Quotas come and go while directories move between their scopes and into the trash and files change, in several lives: what is used is
 * always what a recount finds, and no allowance goes beyond a limit. What is removed for good goes meanwhile.
 */
@Tag(Tier.INTEGRATION)
class UsageStormTest {
    private static final String MOUNT = "m";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final Set<Reason> REFUSALS = EnumSet.of(Reason.NOT_FOUND, Reason.ALREADY_EXISTS, Reason.NOT_EMPTY,
            Reason.INTO_ITSELF, Reason.QUOTA_EXCEEDED, Reason.IS_A_DIRECTORY, Reason.NOT_A_DIRECTORY);

    /** One life of the database. */
    private static final class Life {
        private final SpreadExecutors executors;
        private final SimEntropy random;
        private final long[] directories;

        Life(SpreadExecutors executors, SimEntropy random) {
            this.executors = executors;
            this.random = random;
            List<Long> found = new ArrayList<>(List.of(ROOT));
            for (String name : List.of("a", "b", "moving")) {
                attempt(() -> executors.any().apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name),
                        NewInode.directory(0755)), null));
            }
            try (NamespaceView view = executors.any().view(0); var rows = view.walk(MOUNT, ROOT, 0)) {
                for (var row = rows.next(); row != null; row = rows.next()) {
                    if (row.entry().attributes().isDirectory()) {
                        found.add(row.entry().inode());
                    }
                }
            }
            this.directories = found.stream().mapToLong(Long::longValue).toArray();
        }

        private static void attempt(Runnable action) {
            try {
                action.run();
            } catch (NamespaceException e) {
                assertTrue(REFUSALS.contains(e.reason()), e.toString());
            }
        }

        private long directory() {
            return directories[random.nextInt(directories.length)];
        }

        private FileName name() {
            return FileName.of(random.nextInt(4) == 0 ? "moving" : "f" + random.nextInt(6));
        }

        /** Or removes for good, sometimes. */
        private void restore() {
            for (Entry kept : executors.any().readDirPlus(MOUNT, Namespace.TRASH_INODE, null, 2, 0).entries()) {
                if (random.nextInt(4) == 0) {
                    executors.any().apply(new Mutation.RemoveSubtree(MOUNT, Namespace.TRASH_INODE, kept.name()), null);
                    continue;
                }
                for (Entry tree : executors.any().readDirPlus(MOUNT, kept.inode(), null, 1, 0).entries()) {
                    executors.any()
                            .apply(new Mutation.Rename(MOUNT, kept.inode(), tree.name(), MOUNT, directory(), name(),
                                    Mutation.RenameMode.NO_REPLACE), null);
                }
            }
        }

        void step() {
            long size = random.between(0, 20) << 28;
            NewInode file = new NewInode(FileType.FILE, 0644, 0, 0, size, 0, null, null);
            switch (random.nextInt(12)) {
                case 0, 1, 2, 3 ->
                    attempt(() -> executors.any().apply(new Mutation.Create(MOUNT, directory(), name(), file), null));
                case 4 -> attempt(() -> executors.any().apply(new Mutation.Unlink(MOUNT, directory(), name()), null));
                case 5, 6 -> attempt(() -> executors.any().apply(new Mutation.Rename(MOUNT, directory(), name(), MOUNT,
                        directory(), name(), Mutation.RenameMode.REPLACE), null));
                case 7 -> attempt(() -> {
                    long inode = executors.any().lookup(MOUNT, directory(), name(), 0).inode();
                    executors.any().apply(new Mutation.SetAttr(MOUNT, inode, null, null, null, size, null, null, null),
                            null);
                });
                case 8 -> attempt(() -> {
                    long inode = executors.any().lookup(MOUNT, directory(), name(), 0).inode();
                    executors.any().apply(new Mutation.Link(MOUNT, inode, directory(), name()), null);
                });
                case 9 -> attempt(
                        () -> executors.any().apply(new Mutation.RemoveSubtree(MOUNT, directory(), name()), null));
                case 10 -> attempt(this::restore);
                default -> attempt(() -> executors.any().setQuota(MOUNT, directory(),
                        random.nextInt(3) == 0 ? 0 : random.between(1, 200) << 28, random.nextInt(3) * 12));
            }
        }
    }

    private static void storm(long seed, String replay) {
        World world = new World(seed, replay);
        SimEntropy random = world.entropy("storm");
        ExecutorOptions options = ExecutorOptions.DEFAULT.withTrashMillis(random.nextInt(3) * 50);
        world.run(() -> new Lives(world, new SimDisk(world, "d")).run(3, 900, 60, (node, _) -> {
            KvTxnRunner runner = KvTxnRunner.open("db", EngineOptions.defaults(), KvOptions.defaults(), node.ports());
            TxnRunner store = new PreemptingRunner(runner, node);
            SpreadExecutors executors = new SpreadExecutors(store, node.ports(), options, random);
            LocalNamespace namespace = executors.any();
            namespace.registerMount(MOUNT);
            whole(namespace, store);
            Life life = new Life(executors, random);
            List<Promise<Void>> ends = new ArrayList<>();
            for (int client = 0; client < 4; client++) {
                ends.add(node.scheduler().start("client", () -> {
                    for (int i = 0; i < 20; i++) {
                        life.step();
                    }
                }));
            }
            ends.forEach(Promise::await);
            whole(namespace, store);
            executors.close();
            assertEquals(List.of(), Fsck.findings(store.latest(), 5));
            store.close();
        }, () -> {}));
    }

    private static void whole(LocalNamespace namespace, TxnRunner store) {
        assertEquals(List.of(), Fsck.findings(store.latest(), 5));
        try (NamespaceView view = namespace.view(0)) {
            assertEquals(List.of(), TreeAudit.findings(view, MOUNT));
        }
    }

    @Test
    void usageIsWhatARecountFinds() {
        Seeds.run(UsageStormTest.class, "usageIsWhatARecountFinds", Tier.size(10, 40), UsageStormTest::storm);
    }
}
