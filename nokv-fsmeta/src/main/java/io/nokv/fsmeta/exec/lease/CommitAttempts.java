package io.nokv.fsmeta.exec.lease;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.CommitGate.Condition;
import io.nokv.fsmeta.txn.View;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one commit to pass the leases. While leases are unused, an attempt only requires that they still are. Otherwise it carries the commit's
 * footprint, and a rejected attempt waits for the recalls before the next. Not thread-safe.
 */
final class CommitAttempts implements CommitGate.Attempts {
    /** The second attempt with a footprint fails only after a change of the leader, or if it is much slower than the first. */
    private static final int MAX_ATTEMPTS = 16;

    private final LeaseDeployment deployment;
    private final Clock clock;
    private final Consumer<CommitGate.Rows> writes;
    private final View before;
    private int attempts;
    /** Null until an attempt needs it. */
    private @Nullable Footprint footprint;
    private long attemptBeganNanos;

    CommitAttempts(LeaseDeployment deployment, Clock clock, Consumer<CommitGate.Rows> writes, View before) {
        this.deployment = deployment;
        this.clock = clock;
        this.writes = writes;
        this.before = before;
    }

    @Override
    public Condition next() {
        if (++attempts > MAX_ATTEMPTS) {
            throw new NokvException(FailureCode.OVERLOADED, "cannot commit: mounts have leased the changed directories"
                    + " again before each of " + MAX_ATTEMPTS + " attempts; try again");
        }
        if (footprint == null) {
            if (attempts > 1) {
                // Another node may have rejected the last attempt. A new version brings its marks to this node.
                var _ = deployment.latest();
            }
            Condition unused = deployment.whileUnused();
            if (unused != null) {
                return unused;
            }
            FootprintBuilder builder = new FootprintBuilder(before);
            writes.accept(builder);
            footprint = builder.build(Caller.current(CallContext.current().leaseHolder()));
        } else {
            long attemptNanos = clock.monotonicNanos() - attemptBeganNanos;
            deployment.service().recall(footprint, LeaseTable.TERM_NANOS + 2 * attemptNanos);
        }
        attemptBeganNanos = clock.monotonicNanos();
        return footprint.isEmpty() ? Condition.NONE : new Condition.Admitted(footprint.encode());
    }
}
