package io.nokv.sim.namespace;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.txn.SpreadStore;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.sim.world.SimEntropy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Either the one executor of a single server, or three over the same store whose regions and leaders change at random. */
final class SpreadExecutors {
    private static final int NODES = 3;

    private final SimEntropy random;
    private final @Nullable SpreadStore spread;
    private final List<LocalNamespace> executors = new ArrayList<>();

    SpreadExecutors(TxnRunner store, Ports ports, ExecutorOptions options, SimEntropy random) {
        this.random = random;
        this.spread = random.nextInt(3) == 0 ? null : new SpreadStore(store, NODES);
        for (int i = 0; i < (spread == null ? 1 : NODES); i++) {
            executors.add(NamespaceExecutor.open(spread == null ? store : spread.node(i), ports, options));
        }
    }

    /** Returns a random executor, and sometimes changes the regions first. */
    LocalNamespace any() {
        if (spread != null && random.nextInt(6) == 0) {
            spread.shuffle(random);
        }
        return executors.get(random.nextInt(executors.size()));
    }

    void close() {
        executors.forEach(LocalNamespace::close);
    }
}
