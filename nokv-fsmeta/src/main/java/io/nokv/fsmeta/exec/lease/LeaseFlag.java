package io.nokv.fsmeta.exec.lease;

import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.RegionCalls;
import org.jspecify.annotations.Nullable;

/**
 * The flag that a cluster has while a directory lease may be valid. Without the flag, commits carry no footprint, and wait for no leader.
 *
 * <p>The flag is a row, but only a new leader of the root reads it, and announces {@link Topic#LEASES_BEGIN} again if it exists. Every node learns of the flag
 * with its timestamps: the flag is set if that topic has a later mark than {@link Topic#LEASES_END}. Thread-safe.
 */
final class LeaseFlag {
    private static final long BEGIN = Topic.LEASES_BEGIN.of(Keys.SYSTEM_MOUNT);
    private static final long END = Topic.LEASES_END.of(Keys.SYSTEM_MOUNT);

    private final CommitLog marks;
    private final Attempts attempts;

    LeaseFlag(CommitLog marks, Attempts attempts) {
        this.marks = marks;
        this.attempts = attempts;
    }

    /** Returns the condition that the flag is still unset, or null if this node knows it to be set. */
    CommitGate.@Nullable Condition whileUnset() {
        long begun = marks.lastChange(BEGIN);
        return begun > marks.lastChange(END) ? null : new CommitGate.Condition.Unchanged(BEGIN, begun);
    }

    void set() {
        attempts.run(txn -> {
            txn.put(Keys.leaseFlag(), NumberRecord.encode(RowKind.LEASE_FLAG, 1));
            txn.announce(BEGIN);
            return true;
        });
    }

    /** Clears the flag. It fails if the leadership of {@code root} has ended, because a later leader may have set the flag for its own holders. */
    void clear(RegionCalls.Region root) {
        attempts.run(txn -> {
            // A later leader, or a later call of set, moves the mark of BEGIN above the transaction's version.
            root.requireLease();
            txn.requireUnchanged(BEGIN, txn.version());
            txn.delete(Keys.leaseFlag());
            txn.announce(END);
            return true;
        });
    }
}
