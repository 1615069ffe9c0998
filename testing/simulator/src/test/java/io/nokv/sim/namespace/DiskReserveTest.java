package io.nokv.sim.namespace;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.DiskReserve;
import io.nokv.lsm.DiskSpace;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The disk reserve of a single server. */
@Tag(Tier.INTEGRATION)
class DiskReserveTest {
    private static final long DISK_BYTES = 56 << 20;
    private static final int LINKS = 25;
    private static final long SECOND = 1_000_000_000L;

    private final MemVfs disk = new MemVfs(DISK_BYTES);
    private final Random random = new Random(1);
    private Ports ports;
    private Engine engine;
    private NamespaceExecutor namespace;
    private int writes;
    /** Whether the size of the disk acts as a quota, which the free space does not reflect. */
    private boolean hasQuota;

    private void simulate(Runnable story) {
        World world = new World(1, Knobs.calm(), "./nokv test DiskReserveTest", null);
        world.run(() -> {
            SimNode node = new SimDisk(world, "disk", disk).boot("server");
            ports = new Ports(node.clock(), node.ports().entropy(), node.scheduler(),
                    new ForwardingVfs(node.ports().vfs()) {
                        @Override
                        public long freeBytes() {
                            return hasQuota ? Long.MAX_VALUE : super.freeBytes();
                        }
                    });
            Promise<Void> done = world.driver().scheduler().promise();
            node.scheduler().execute("client", () -> {
                try (KvTxnRunner runner = KvTxnRunner.open("db",
                        EngineOptions.defaults().fittedTo(DISK_BYTES).withDiskReserve(),
                        KvOptions.defaults().withRetentionMillis(2_000).withSafePointIntervalMillis(1_000), ports);
                        NamespaceExecutor executor = NamespaceExecutor.start(runner, ports, ExecutorOptions.DEFAULT)) {
                    engine = runner.kv().engine();
                    namespace = executor;
                    namespace.registerMount(MOUNT);
                    story.run();
                }
                done.complete(null);
            });
            done.await();
        });
    }

    /** Creates 100 KB of symlinks that cannot be compressed. */
    private void write() {
        namespace.transact(IntStream.range(0, LINKS).mapToObj(i -> {
            byte[] target = new byte[4_000];
            for (int at = 0; at < target.length; at++) {
                target[at] = (byte) random.nextInt('0', 'z');
            }
            return new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(writes + "-" + i),
                    NewInode.symlink(target));
        }).toList(), null);
        writes++;
    }

    private void writeUntilFull() {
        assertEquals(Reason.NO_SPACE, assertThrows(NamespaceException.class, () -> {
            while (writes < 1_000) {
                write();
            }
        }).reason());
    }

    private void unlink(int write) {
        namespace.transact(IntStream.range(0, LINKS)
                .mapToObj(i -> new Mutation.Unlink(MOUNT, Namespace.ROOT_INODE, FileName.of(write + "-" + i))).toList(),
                null);
    }

    private static void requireNoSpace(Runnable call) {
        assertEquals(Reason.NO_SPACE, assertThrows(NamespaceException.class, call::run).reason());
    }

    @Test
    void deletionsFreeTheDiskOnceNoSnapshotKeepsTheirData() {
        simulate(() -> {
            while (writes < 10) {
                write();
            }
            int before;
            SnapshotInfo snapshot = namespace.snapshotSubtree(MOUNT, Namespace.ROOT_INODE, "");
            // A compaction may free a little, so the disk is filled again.
            do {
                before = writes;
                writeUntilFull();
                ports.scheduler().pause(10 * SECOND);
            } while (writes > before);
            requireNoSpace(() -> namespace.snapshotSubtree(MOUNT, Namespace.ROOT_INODE, "more"));
            requireNoSpace(() -> namespace.apply(
                    new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("d"), NewInode.directory(0755)),
                    null));

            int filled = writes;
            IntStream.range(0, filled).forEach(this::unlink);
            ports.scheduler().pause(70 * SECOND);
            assertEquals(10 * LINKS, namespace.du(MOUNT, Namespace.ROOT_INODE, snapshot.readVersion()).files());
            namespace.retireSnapshot(MOUNT, Namespace.ROOT_INODE, snapshot.readVersion());
            ports.scheduler().pause(70 * SECOND);
            while (writes < filled + filled / 2) {
                write();
            }
            assertEquals(0, namespace.checkDatabase(_ -> {}, _ -> {}).findings());
        });
    }

    @Test
    void aQuotaOfTheFileSystemIsAFullDisk() {
        hasQuota = true;
        simulate(() -> {
            VfsFile foreign = disk.open("foreign", Vfs.Mode.CREATE_NEW);
            foreign.allocate(disk.freeBytes() - (4 << 20));
            foreign.close();
            writeUntilFull();
            ports.scheduler().pause(5 * SECOND);
            unlink(0);
            assertFalse(engine.hasFailed());

            disk.delete("foreign");
            ports.scheduler().pause(5 * SECOND);
            write();
            assertEquals((writes - 1L) * LINKS, namespace.du(MOUNT, Namespace.ROOT_INODE, 0).files());
        });
    }

    @Test
    void theSecondHalfOfTheReserveIsOnlyForRetiringSnapshotsAndBackgroundWork() {
        simulate(() -> {
            write();
            SnapshotInfo snapshot = namespace.snapshotSubtree(MOUNT, Namespace.ROOT_INODE, "");
            try (VfsFile foreign = disk.open("foreign", Vfs.Mode.CREATE_NEW)) {
                foreign.allocate(disk.freeBytes());
            }
            ports.scheduler().pause(SECOND);
            assertEquals(DiskSpace.LOW, engine.diskSpace());
            long held = disk.size("db/" + DiskReserve.FILE);
            for (int i = 0; engine.diskSpace() == DiskSpace.LOW; i++) {
                byte[] value = new byte[50_000];
                random.nextBytes(value);
                engine.write(new WriteBatch().put(Family.LOCAL, new byte[]{'t', (byte) i}, value), Durability.FSYNC);
            }
            assertTrue(disk.size("db/" + DiskReserve.FILE) < held);

            requireNoSpace(() -> unlink(0));
            namespace.retireSnapshot(MOUNT, Namespace.ROOT_INODE, snapshot.readVersion());
            ports.scheduler().pause(10 * SECOND);
            assertEquals(LINKS, namespace.du(MOUNT, Namespace.ROOT_INODE, 0).files());

            disk.delete("foreign");
            ports.scheduler().pause(5 * SECOND);
            write();
            assertTrue(disk.size("db/" + DiskReserve.FILE) >= held, "the reserve is refilled");
        });
    }
}
