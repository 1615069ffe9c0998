package io.nokv.fsmeta.exec.lease;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The directory leases of a cluster, on one of its nodes. The leader of the root region has the table, because it issues every commit timestamp. The other
 * nodes forward their calls to it. Thread-safe.
 */
final class ClusterLeases implements LeaseDeployment {
    private static final List<byte[]> ROOT_KEY = List.of(new byte[0]);

    private final TxnRunner runner;
    private final Ports ports;
    private final RegionCalls regions;
    private final LeaseFlag flag;
    private final LeaseService service = new LeaseMessages(this::callRoot);
    /** Null unless this node leads the root, and has received a call in this leadership. */
    private final AtomicReference<@Nullable RootLessor> lessor = new AtomicReference<>();
    /** The monitor guards both fields. */
    private int maxWeight;
    private boolean isClosed;

    ClusterLeases(TxnRunner runner, Ports ports, Attempts attempts, RegionCalls regions) {
        this.runner = runner;
        this.ports = ports;
        this.regions = regions;
        this.flag = new LeaseFlag(runner.commitLog(), attempts);
        regions.directoryLeases().serve((root, request) -> lessorOf(root).serve(request));
        // The end of a leadership also runs these listeners.
        runner.commitLog().onChange(this::dropEndedLeadership);
    }

    /** Frees the table of a leadership that has ended. The calls that wait there then fail, and are repeated at the new leader. */
    private void dropEndedLeadership() {
        RootLessor held = lessor.get();
        if (held != null && held.root.isClosed() && lessor.compareAndSet(held, null)) {
            held.table.wakeAll();
        }
    }

    private byte[] callRoot(byte[] request) {
        byte[][] response = new byte[1][];
        regions.directoryLeases().forEach(ROOT_KEY, key -> key, (_, leader) -> response[0] = leader.apply(request));
        return response[0];
    }

    private synchronized RootLessor lessorOf(RegionCalls.Region root) {
        RootLessor current = lessor.get();
        if (current != null && current.root.equals(root)) {
            return current;
        }
        if (isClosed) {
            throw new NokvException(FailureCode.OVERLOADED, "the leader of the root region is stopping; try again");
        }
        RootLessor created = new RootLessor(root, regions.timestampsOf(root), ports, flag, maxWeight);
        lessor.set(created);
        return created;
    }

    @Override
    public LeaseService service() {
        return service;
    }

    @Override
    public CommitGate.@Nullable Condition whileUnused() {
        return flag.whileUnset();
    }

    @Override
    public View latest() {
        return runner.latest();
    }

    @Override
    public synchronized void limit(int max) {
        maxWeight = max;
        RootLessor current = lessor.get();
        if (current != null) {
            current.table.limit(max);
        }
    }

    @Override
    public int weight() {
        RootLessor current = lessor.get();
        return current == null ? 0 : current.table.weight();
    }

    /** Returns at once, because the next leader of the root waits for the leases. */
    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
