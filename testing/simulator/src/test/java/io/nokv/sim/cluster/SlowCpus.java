package io.nokv.sim.cluster;

import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.raft.store.Applier;

/**
 * One slow core for each node of a cluster. A step of a task costs a fixed time, and more for each row that it writes and each byte that it receives
 * or applies. The times do not depend on the real machine, so runs replay exactly.
 */
final class SlowCpus {

    private static final long STEP_NANOS = 100_000;
    private static final long NANOS_PER_ROW = 1_000_000;
    private static final long NANOS_PER_REQUEST_BYTE = 2_000;
    private static final long NANOS_PER_APPLIED_BYTE = 1_000;

    private boolean isOn;
    private long stepNanos;

    /** Prepares a cluster that has not started. Its nodes are infinitely fast until {@link #slowDown}. */
    SlowCpus(SimulatedCluster cluster) {
        cluster.world().useQueues((_, step) -> {
            stepNanos = STEP_NANOS;
            step.run();
            return isOn ? stepNanos : 0;
        });
        cluster.wrapAppliers(applier -> Proxies.of(Applier.class, (_, method, arguments) -> {
            if (method.getName().equals("apply")) {
                stepNanos += NANOS_PER_APPLIED_BYTE * ((byte[]) arguments[3]).length;
            }
            return method.invoke(applier, arguments);
        }));
        cluster.wrapRunners(runner -> Proxies.of(TxnRunner.class, (_, method, arguments) -> {
            Object result = method.invoke(runner, arguments);
            return isOn && result instanceof Txn txn ? charged(txn) : result;
        }));
        cluster.calls().observe(message -> {
            if (isOn && message.isRequest(message.call())) {
                cluster.process(message.callee()).node().processor()
                        .charge(NANOS_PER_REQUEST_BYTE * message.bytes().length);
            }
        });
    }

    private Txn charged(Txn txn) {
        return Proxies.of(Txn.class, (_, method, arguments) -> {
            if (method.getName().equals("commit")) {
                stepNanos += NANOS_PER_ROW * txn.size();
            }
            return method.invoke(txn, arguments);
        });
    }

    void slowDown() {
        isOn = true;
    }
}
