package io.nokv.sim.namespace;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.sim.disk.Fault;
import io.nokv.sim.disk.FaultPlan;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cuts the power again and again while an index is built by ingestion, each time a few disk calls later. A file is deleted in each life. */
@Tag(Tier.INTEGRATION)
class IndexIngestionCrashTest {
    private static final int TRANSACTIONS = 17;
    private static final int FILES_EACH = 1_000;
    private static final int STRIDE = Tier.size(9, 1);

    private final World world = new World(1, Knobs.calm(), "run the test again", null);
    private final SimDisk disk = new SimDisk(world, "disk");
    private boolean isComplete;
    private int temporaryFiles;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theIndexIsExactAfterAnyPowerCut(boolean spills) {
        world.run(() -> {
            SimNode first = disk.boot("server");
            first.scheduler().start("load", () -> load(first)).await();
            disk.cutPower();
            int lives = 0;
            while (!isComplete) {
                assertTrue(++lives < 200, "the build does not end");
                SimNode node = disk.boot("server");
                Promise<Void> powerLost = disk.powerLost();
                int life = lives;
                node.scheduler().execute("build",
                        () -> build(node, life, spills ? spilling(node.ports()) : node.ports()));
                powerLost.await();
                disk.plan(FaultPlan.none());
            }
            assertTrue(lives > 3, "only " + lives + " lives");
            assertEquals(spills, temporaryFiles > 0);
        });
    }

    private static KvTxnRunner open(SimNode node) {
        return KvTxnRunner.open("db", EngineOptions.defaults(), KvOptions.defaults(), node.ports());
    }

    private static void load(SimNode node) {
        try (KvTxnRunner store = open(node);
                NamespaceExecutor namespace = NamespaceExecutor.start(store, node.ports(), ExecutorOptions.DEFAULT)) {
            namespace.registerMount(MOUNT);
            for (int i = 0; i < TRANSACTIONS; i++) {
                namespace.transact(IntStream.range(i * FILES_EACH, (i + 1) * FILES_EACH).mapToObj(
                        n -> new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("f" + n),
                                NewInode.file(0644)))
                        .toList(), null);
            }
            store.kv().engine().flush();
        }
    }

    /** Returns ports with a large disk, and without memory for sorting. */
    private Ports spilling(Ports ports) {
        ServerMemory memory = ServerMemory.unlimited();
        memory.operators().overdraw(memory.operators().limitBytes());
        return new Ports(ports.clock(), ports.entropy(), ports.scheduler(), new ForwardingVfs(ports.vfs()) {
            @Override
            public long freeTemporaryBytes() {
                return 1L << 40;
            }

            @Override
            public VfsFile createTemporary(String name) {
                temporaryFiles++;
                return super.createTemporary(name);
            }
        }, memory);
    }

    private void build(SimNode node, int life, Ports ports) {
        KvTxnRunner store = open(node);
        assertEquals(List.of(), node.ports().vfs().list("db").stream().filter(name -> name.contains("keys")).toList());
        NamespaceExecutor namespace = NamespaceExecutor.start(store, ports, ExecutorOptions.DEFAULT);
        namespace.apply(new Mutation.Unlink(MOUNT, Namespace.ROOT_INODE, FileName.of("f" + life)), null);
        if (life == 1) {
            namespace.columnIndexes().create(MOUNT, "i", "files",
                    List.of(new ColumnIndex.Key(IndexedColumn.NAME, false)));
        }
        disk.plan(new FaultPlan().atCall(disk.calls() + (long) life * STRIDE, new Fault.PowerCut(life % 2 == 0)));
        namespace.awaitIndexes();
        disk.plan(FaultPlan.none());
        try (NamespaceView view = namespace.view(0)) {
            assertTrue(view.columnIndexes(MOUNT).getFirst().ready());
        }
        assertEquals(List.of(), Fsck.findings(store.latest(), 10));
        isComplete = true;
        disk.cutPower();
    }
}
