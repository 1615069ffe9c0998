package io.nokv.sim.namespace;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.sim.check.NamespaceAnswer;
import io.nokv.sim.check.NamespaceCall;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** Cuts the power at the moment at which a call of a batch gets its reply. Every change that any reply has shown must survive. */
class BatchCrashTest {
    /** The repeated names conflict with earlier calls of the batch, and are rejected because of them. */
    private static final List<String> NAMES = List.of("a", "b", "c", "a", "d", "e", "d", "f");

    @Test
    void noReplyPrecedesDurability() {
        for (int replies = 1; replies <= NAMES.size(); replies++) {
            assertEquals(List.of(), lostAfter(replies, (store, _) -> store), "after reply " + replies);
        }
    }

    @Test
    void aReplyBeforeDurabilityIsFound() {
        assertNotEquals(List.of(), lostAfter(1, PlantedBug.REPLY_BEFORE_DURABILITY::in));
    }

    /** Returns the names that the first replies have reported as created or as existing, and that are missing after a power cut. */
    private static List<String> lostAfter(int replies, BiFunction<TxnRunner, SimNode, TxnRunner> between) {
        World world = new World(1, Knobs.calm(), "run the test again", null);
        List<String> reported = new ArrayList<>();
        world.run(() -> {
            SimDisk disk = new SimDisk(world, "disk");
            SimNode first = disk.boot("server");
            Promise<Void> powerLost = disk.powerLost();
            first.scheduler().execute("clients", () -> {
                LocalNamespace namespace = open(between.apply(store(first), first), first);
                // Fills the caches, so that the calls of the batch need not wait.
                Clients.ask(namespace, create("first"), null);
                Inbox inbox = new Inbox(first, 1);
                for (String name : NAMES) {
                    inbox.send(() -> Clients.ask(namespace, create(name), null), first.scheduler().promise())
                            .whenDone((NamespaceAnswer _, Throwable _) -> {
                                reported.add(name);
                                if (reported.size() == replies) {
                                    disk.cutPower();
                                }
                            });
                }
            });
            powerLost.await();
            SimNode second = disk.boot("server");
            second.scheduler().start("check", () -> {
                try (TxnRunner store = store(second); LocalNamespace namespace = open(store, second)) {
                    NamespaceStory.audit(namespace, store);
                    Clients.tree(namespace, 0).forEach(entry -> reported.removeIf(entry.name().escaped()::equals));
                }
            }).await();
        });
        return reported;
    }

    private static NamespaceCall create(String name) {
        return new NamespaceCall.Change(
                new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)));
    }

    private static TxnRunner store(SimNode node) {
        return KvTxnRunner.open("db", EngineOptions.defaults(), KvOptions.defaults(), node.ports());
    }

    private static LocalNamespace open(TxnRunner store, SimNode node) {
        LocalNamespace namespace = NamespaceExecutor.open(store, node.ports(), ExecutorOptions.DEFAULT);
        namespace.registerMount(MOUNT);
        return namespace;
    }
}
