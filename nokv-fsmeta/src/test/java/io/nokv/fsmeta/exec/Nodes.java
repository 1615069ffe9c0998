package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Ports;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.forward.ForwardedOperations;
import io.nokv.fsmeta.forward.ForwardingNamespace;
import io.nokv.fsmeta.forward.Leaders;
import io.nokv.fsmeta.fsck.Finding;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.fsmeta.txn.SpreadStore;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Three executors over one store, each with its own hooks into commits, and with calls forwarded as in a cluster. Node 0 leads at first. */
final class Nodes implements AutoCloseable {
    static final String MOUNT = "m";
    static final int COUNT = 3;

    final ManualClock clock = new ManualClock();
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final Ports ports = new Ports(clock, new SeededEntropy(1), scheduler, null);
    final TxnRunner store = TestStore.KV.open(ports);
    final SpreadStore spread = new SpreadStore(store, COUNT);
    private final List<MeanwhileRunner> runners = new ArrayList<>();
    private final List<NamespaceExecutor> executors = new ArrayList<>();

    Nodes(ExecutorOptions options, UnaryOperator<TxnRunner> wrapper) {
        for (int i = 0; i < COUNT; i++) {
            runners.add(new MeanwhileRunner(wrapper.apply(spread.node(i))));
            executors.add(NamespaceExecutor.start(runners.get(i), ports, options));
        }
        node(0).registerMount(MOUNT);
    }

    Nodes() {
        this(ExecutorOptions.DEFAULT, UnaryOperator.identity());
    }

    NamespaceExecutor node(int number) {
        return executors.get(number);
    }

    /** Runs {@code action} just before the node's next commit. */
    void beforeNextCommit(int node, Runnable action) {
        runners.get(node).beforeNextCommit(action);
    }

    /** Returns the namespace that clients of a node use. */
    LocalNamespace front(int number) {
        return ForwardingNamespace.create(() -> node(number), () -> true, new Leaders() {
            @Override
            public boolean isLocal(byte[] key) {
                return spread.leader(key) == number;
            }

            @Override
            public <T> T call(byte[] key, Retry retry, Function<ForwardedOperations, T> call) {
                for (int attempt = 1;; attempt++) {
                    try {
                        return call.apply(ForwardedOperations.of(node(spread.leader(key))));
                    } catch (NamespaceException e) {
                        if (e.reason() != Reason.OVERLOADED || attempt == 1_000) {
                            throw e;
                        }
                        scheduler.pause(10_000_000);
                    }
                }
            }
        }, ports.entropy());
    }

    /** Makes a node the leader of the mount's group 0. */
    void lead(int node) {
        spread.split(Keys.mountPrefix(1), node);
        settle();
    }

    /** Waits for all background work that is due. */
    void settle() {
        for (NamespaceExecutor executor : executors) {
            executor.awaitSessionsEnded();
            executor.awaitIndexes();
            executor.awaitReclaimed();
        }
    }

    long mkdir(int node, long parent, String name) {
        return create(node, parent, name, NewInode.directory(0777));
    }

    long file(int node, long parent, String name) {
        return create(node, parent, name, NewInode.file(0644));
    }

    private long create(int node, long parent, String name, NewInode inode) {
        return node(node).apply(new Mutation.Create(MOUNT, parent, FileName.of(name), inode), null).entry().inode();
    }

    void move(int node, long from, String name, long to) {
        node(node).apply(new Mutation.Rename(MOUNT, from, FileName.of(name), MOUNT, to, FileName.of(name),
                Mutation.RenameMode.NO_REPLACE), null);
    }

    void remove(int node, long parent, String name) {
        node(node).apply(new Mutation.RemoveSubtree(MOUNT, parent, FileName.of(name)), null);
    }

    List<String> names(long directory) {
        return node(0).readDir(MOUNT, directory, null, Namespace.MAX_PAGE, 0).items().stream()
                .map(item -> item.name().toString()).toList();
    }

    @Override
    public void close() {
        executors.forEach(NamespaceExecutor::close);
        List<Finding> findings = Fsck.findings(store.latest(), 10);
        store.close();
        scheduler.close();
        assertEquals(List.of(), findings);
    }
}
