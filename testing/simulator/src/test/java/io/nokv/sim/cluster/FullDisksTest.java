package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.DiskSpace;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster of three nodes with small disks, which NoKV or another process fills. */
@Tag(Tier.INTEGRATION)
class FullDisksTest {
    private static final long DISK_BYTES = 56 << 20;
    private static final int LINKS_PER_WRITE = 25;
    private static final String FOREIGN_FILE = "foreign";

    /** One run, with a mount whose two directories are in separate regions. */
    private static final class Run {
        final SimulatedCluster cluster;
        final Random random;
        final List<MemVfs> disks = new ArrayList<>();
        final SpreadMount mount;
        final long data;
        int writes;

        Run(World world, long seed) {
            random = new Random(seed);
            cluster = new SimulatedCluster(world, SimulatedCluster.Settings.production(3).withNamespace()
                    .withKv(KvOptions.defaults().withRetentionMillis(2_000).withSafePointIntervalMillis(1_000)),
                    PlantedBug.NONE);
            cluster.fitEnginesTo(DISK_BYTES);
            for (StoreMachine machine : cluster.stores().machines()) {
                disks.add(new MemVfs(DISK_BYTES));
                machine.replaceDisk(disks.getLast());
            }
            mount = new SpreadMount(cluster, 2);
            for (long directory : mount.directories()) {
                assertEquals(null, call(namespace -> namespace.apply(SpreadMount.newFile(directory, "f"), null)));
            }
            data = cluster
                    .on(1, process -> process.namespace().apply(SpreadMount.mkdir(Namespace.ROOT_INODE, "data"), null))
                    .entry().inode();
        }

        /** Runs a call on any node, again if that only needs a leader. Returns the reason of its failure, or null. */
        Reason call(Consumer<Namespace> call) {
            Reason[] failure = {null};
            cluster.await("a call finds its leaders", () -> {
                List<ClusterProcess> serving = cluster.serving();
                failure[0] = cluster.on(serving.get(random.nextInt(serving.size())).id(), process -> {
                    try {
                        call.accept(process.namespace());
                        return null;
                    } catch (NamespaceException e) {
                        return e.reason();
                    }
                });
                return failure[0] != Reason.OVERLOADED && failure[0] != Reason.CONFLICT;
            });
            return failure[0];
        }

        /** Creates 100 KB of symlinks that cannot be compressed. */
        Reason write(long directory) {
            List<Mutation> links = IntStream.range(0, LINKS_PER_WRITE).<Mutation>mapToObj(i -> {
                byte[] target = new byte[4_000];
                for (int at = 0; at < target.length; at++) {
                    target[at] = (byte) random.nextInt('0', 'z');
                }
                return new Mutation.Create(MOUNT, directory, FileName.of(writes + "-" + i), NewInode.symlink(target));
            }).toList();
            Reason failure = call(namespace -> namespace.transact(links, null));
            writes += failure == null ? 1 : 0;
            return failure;
        }

        void requireAllWritesReadable() {
            cluster.insist("a read succeeds",
                    process -> assertEquals((long) writes * LINKS_PER_WRITE,
                            process.namespace().du(MOUNT, data, 0).files()));
        }

        /** Restarts the leader of the root on its full disk, and reads while it is down. */
        void restartRootLeader() {
            StoreMachine leader = cluster.stores().machine(cluster.awaitLeader(Bytes.EMPTY).process().id());
            leader.crash();
            requireAllWritesReadable();
            restart(leader);
        }

        void restart(StoreMachine machine) {
            machine.start().await();
            assertFalse(machine.engine().isEndedByFullDevice());
            cluster.await("all nodes serve", () -> cluster.serving().size() == 3);
        }

        /** Kills a node while it deletes files in two regions. A reader then has to resolve its locks. */
        void interruptDeletion() {
            ClusterProcess client = cluster.awaitLeader(MountKeys.start()).process();
            cluster.attempt(client, process -> process.namespace().transact(mount.directories().stream()
                    .map(directory -> new Mutation.Unlink(MOUNT, directory, FileName.of("f"))).toList(), null));
            for (int waits = 0; cluster.locks() == 0; waits++) {
                assertTrue(waits < 100_000, "the deletion takes no lock");
                cluster.pause(MILLI / 20);
            }
            StoreMachine machine = cluster.stores().machine(client.id());
            machine.crash();
            cluster.insist("the deletion is all or nothing", process -> {
                long version = process.runner().readVersion();
                assertEquals(1, mount.directories().stream()
                        .map(directory -> process.namespace().readDir(MOUNT, directory, null, 10, version).items()
                                .size())
                        .distinct().count());
            });
            cluster.await("the locks are resolved", () -> cluster.locks() == 0);
            restart(machine);
        }

        /** Starts a process that takes every free byte of a disk, again and again, until its file is deleted. */
        void fillContinuously(MemVfs disk) {
            VfsFile file = disk.open(FOREIGN_FILE, Vfs.Mode.CREATE_NEW);
            disk.syncDir("");
            cluster.world().driver().scheduler().execute("foreign", () -> {
                while (disk.exists(FOREIGN_FILE)) {
                    try (VfsFile reopened = disk.open(FOREIGN_FILE, Vfs.Mode.READ_WRITE)) {
                        reopened.allocate(reopened.size() + disk.freeBytes());
                        reopened.sync();
                    }
                    cluster.pause(50 * MILLI);
                }
            });
            file.close();
        }

        DiskSpace space(long node) {
            return cluster.stores().machine(node).engine().diskSpace();
        }

        void requireConsistent() {
            assertEquals(0, cluster.on(1, process -> process.namespace().checkDatabase(_ -> {}, _ -> {})).findings());
        }
    }

    private static void simulate(Consumer<Run> story) {
        LongStream.rangeClosed(1, Tier.size(1, 5)).forEach(seed -> {
            World world = new World(seed, Knobs.calm(), "./nokv test --all FullDisksTest", null);
            world.run(() -> story.accept(new Run(world, seed)));
        });
    }

    @Test
    void usersFreeTheDisksThatNokvHasFilled() {
        simulate(run -> {
            Reason failure;
            do {
                failure = run.write(run.data);
            } while (failure == null && run.writes < 30);
            SnapshotInfo snapshot = run.cluster.on(1,
                    process -> process.namespace().snapshotSubtree(MOUNT, Namespace.ROOT_INODE, ""));
            while (failure == null) {
                failure = run.write(run.data);
            }
            assertEquals(Reason.NO_SPACE, failure);
            // The first round of compactions may free a little.
            for (int rejections = 0; rejections < 10;) {
                run.cluster.pause(SECOND);
                int before = run.writes;
                do {
                    failure = run.write(run.data);
                } while (failure == null);
                assertEquals(Reason.NO_SPACE, failure);
                rejections = run.writes == before ? rejections + 1 : 0;
            }
            run.restartRootLeader();
            run.interruptDeletion();

            int filled = run.writes;
            assertEquals(null, run.call(
                    namespace -> namespace.apply(new Mutation.Unlink(MOUNT, run.data, FileName.of("0-0")), null)));
            assertEquals(null, run.call(namespace -> namespace
                    .apply(new Mutation.RemoveSubtree(MOUNT, Namespace.ROOT_INODE, FileName.of("data")), null)));
            assertEquals(null,
                    run.call(namespace -> namespace.readDir(MOUNT, Namespace.TRASH_INODE, null, 10, 0).items()
                            .forEach(item -> namespace.apply(
                                    new Mutation.RemoveSubtree(MOUNT, Namespace.TRASH_INODE, item.name()), null))));
            assertEquals(null, run
                    .call(namespace -> namespace.retireSnapshot(MOUNT, Namespace.ROOT_INODE, snapshot.readVersion())));
            run.cluster.pause(70 * SECOND);
            for (long node = 1; node <= 3; node++) {
                assertEquals(DiskSpace.AMPLE, run.space(node));
            }
            while (run.writes < filled + filled / 2) {
                assertEquals(null, run.write(Namespace.ROOT_INODE), "write " + run.writes + " after " + filled);
            }
            run.requireConsistent();
        });
    }

    @Test
    void aClusterStaysAvailableWhileAnotherProcessFillsItsDisks() {
        simulate(run -> {
            assertEquals(null, run.write(run.data));
            run.fillContinuously(run.disks.get(0));
            run.cluster.pause(SECOND);
            assertEquals(null, run.write(run.data), "two nodes have space");

            run.fillContinuously(run.disks.get(1));
            run.cluster.lead(Bytes.EMPTY, 3);
            run.cluster.pause(SECOND);
            for (int i = 0; i < 10; i++) {
                assertEquals(Reason.NO_SPACE, run.write(run.data));
            }
            run.restartRootLeader();

            run.fillContinuously(run.disks.get(2));
            run.cluster.pause(SECOND);
            run.restartRootLeader();
            run.interruptDeletion();
            run.cluster.pause(2 * SECOND);
            assertEquals(Reason.NO_SPACE, run.write(run.data));
            run.requireAllWritesReadable();

            run.disks.forEach(disk -> disk.delete(FOREIGN_FILE));
            run.cluster.await("writes resume", () -> run.write(run.data) == null);
            run.requireAllWritesReadable();
            run.requireConsistent();
        });
    }

    @Test
    void neitherAFastWriterNorCompactionUsesUpTheSpaceForDeletions() {
        simulate(run -> {
            for (MemVfs disk : run.disks.subList(0, 2)) {
                try (VfsFile file = disk.open(FOREIGN_FILE, Vfs.Mode.CREATE_NEW)) {
                    file.allocate(disk.freeBytes());
                }
            }
            Reason failure;
            do {
                failure = run.write(run.data);
            } while (failure == null);
            assertEquals(Reason.NO_SPACE, failure);
            // Each round of compactions flushes, and so ends a segment of the log that the Raft logs keep.
            run.cluster.pause(120 * SECOND);
            assertEquals(List.of(DiskSpace.LOW, DiskSpace.LOW), List.of(run.space(1), run.space(2)),
                    "after " + run.writes + " writes");
        });
    }

    @Test
    void aFullNodeIsNotUsedUpInPlaceOfOneThatIsDown() {
        simulate(run -> {
            run.cluster.stores().machine(1).crash();
            run.fillContinuously(run.disks.get(1));
            run.cluster.pause(5 * SECOND);
            assertEquals(Reason.NO_SPACE, run.write(run.data));
            run.restart(run.cluster.stores().machine(1));
            run.cluster.await("writes resume", () -> run.write(run.data) == null);
            run.disks.get(1).delete(FOREIGN_FILE);
        });
    }
}
