package io.nokv.fsmeta.exec.lease;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.txn.RegionCalls;
import java.util.concurrent.TimeUnit;

/**
 * The lease table of one leadership of the root region. The leases of earlier leaders may be valid for one term after the leadership began, so the table
 * admits no footprint until then. The {@link LeaseFlag} is set before the first holder registers, and cleared some time after the last. Thread-safe.
 */
final class RootLessor {
    private static final System.Logger LOG = System.getLogger(RootLessor.class.getName());
    /** A commit clears the flag if no commit has found leases in use for this long. */
    private static final long CLEAR_NANOS = TimeUnit.SECONDS.toNanos(10);

    final RegionCalls.Region root;
    final LeaseTable table;
    private final Ports ports;
    private final LeaseFlag flag;
    private final Lessor lessor;
    /** Orders the registrations and the changes of the flag, and guards {@link #isFlagSet}. */
    private final FairMutex changing;
    private boolean isFlagSet;
    /** The latest time at which a commit found leases in use, or started to clear the flag. Only {@link #admits} uses it. */
    private long usedNanos;

    /** Creates the table, and makes it check the footprints of this leadership. */
    RootLessor(RegionCalls.Region root, RegionCalls.Timestamps timestamps, Ports ports, LeaseFlag flag, int maxWeight) {
        this.root = root;
        this.ports = ports;
        this.flag = flag;
        this.changing = new FairMutex(ports.scheduler());
        this.table = new LeaseTable(ports.clock(), ports.scheduler(), timestamps.beganNanos() + LeaseTable.TERM_NANOS);
        this.lessor = new Lessor(ports, table, this::whileFlagIsSet);
        this.usedNanos = ports.clock().monotonicNanos();
        table.limit(maxWeight);
        timestamps.checkFootprintsWith(this::admits);
    }

    /** Runs a request of {@link LeaseMessages}. */
    byte[] serve(byte[] request) {
        byte[] response = LeaseMessages.serve(lessor, request);
        // In this order: an extension counts only if it precedes the next leadership, whose wait then covers it.
        root.requireLease();
        return response;
    }

    private boolean admits(byte[] footprint, long version) {
        long now = ports.clock().monotonicNanos();
        if (table.isInUse()) {
            usedNanos = now;
        } else if (now - usedNanos >= CLEAR_NANOS) {
            usedNanos = now;
            ports.scheduler().execute("clear-lease-flag", this::clearFlag);
        }
        return table.admits(footprint, version);
    }

    private void whileFlagIsSet(Runnable register) {
        changeFlag(() -> {
            if (!isFlagSet) {
                flag.set();
                isFlagSet = true;
            }
            register.run();
        });
    }

    private void clearFlag() {
        changeFlag(() -> {
            if (!table.isInUse()) {
                isFlagSet = false;
                flag.clear(root);
            }
        });
    }

    /** Runs a change that may fail. A mount then continues without leases, and registers again a second later. */
    private void changeFlag(Runnable change) {
        changing.acquire();
        try {
            change.run();
        } catch (NokvException | NamespaceException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot record whether directory leases are in use; will retry", e);
        } finally {
            changing.release();
        }
    }
}
