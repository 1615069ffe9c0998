package io.nokv.fsmeta.exec.lock;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.FenceRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * The lock table of a distributed store, on the node that leads {@link RowLocks#leaderKey}. Each leadership starts with an empty table and a grace
 * period, in which the holders reclaim their locks. In a cluster, the row locks are in {@link RegionTables} instead. Thread-safe.
 */
final class LockLeader implements LockService {
    static final long LEASE_NANOS = 6_000_000_000L;
    /** The holder of an advisory lock gives it up this long before its lease ends. */
    static final long MARGIN_NANOS = 500_000_000L;
    static final long GRACE_NANOS = 2_000_000_000L;

    /** Whether transactions use row locks other than WRITE. The order gives the codes in messages. */
    enum Usage {
        UNUSED, IN_USE,
        /** Transactions may hold locks from the time of an earlier leader. */
        UNCERTAIN
    }

    private static final class Term {
        final LockTable table;
        final WaitGraph waits;
        final long startNanos;
        /** Whether a lock other than WRITE has been requested. */
        volatile boolean inUse;
        volatile boolean announced;
        /** Whether it is known that no transaction holds a lock of an earlier leader. */
        volatile boolean inheritsNothing;

        Term(Ports ports) {
            table = new LockTable(ports, LEASE_NANOS);
            waits = new WaitGraph(ports.clock());
            startNanos = ports.clock().monotonicNanos();
        }
    }

    private final TxnRunner runner;
    private final Ports ports;
    private final Attempts attempts;
    private final FairMutex announcing;
    private final byte[] key = RowLocks.leaderKey();
    private final AtomicReference<@Nullable Term> term = new AtomicReference<>();

    LockLeader(TxnRunner runner, Ports ports, Attempts attempts) {
        this.runner = runner;
        this.ports = ports;
        this.attempts = attempts;
        this.announcing = new FairMutex(ports.scheduler());
    }

    /** Starts or ends a term if the leadership has changed. Returns null unless this node leads. Does not wait. */
    private @Nullable Term currentTerm() {
        boolean leads = runner.leadership().leads(key);
        return term.updateAndGet(known -> !leads ? null : known != null ? known : new Term(ports));
    }

    void followLeadership() {
        runner.commitLog().onChange(this::currentTerm);
        currentTerm();
    }

    private Term requireTerm() {
        Term current = currentTerm();
        if (current == null) {
            throw new NokvException(FailureCode.OVERLOADED,
                    "cannot lock rows: this node no longer manages the row locks; try again");
        }
        return current;
    }

    @Override
    public List<Outcome> acquire(Request request) {
        Term current = requireTerm();
        long grace = current.startNanos + GRACE_NANOS - ports.clock().monotonicNanos();
        if (request.mode() != Mode.WRITE) {
            // Plain changes never wait for an advisory lock, so they need not know of one.
            if (!LockIds.isAdvisory(request.mount())) {
                announce(current);
            }
        } else if (!LockIds.isClaim(request.mount()) && !current.inUse && !inheritsLocks(current, grace > 0)) {
            return List.of();
        }
        if (grace <= 0) {
            return current.table.acquire(request);
        }
        ports.scheduler().pause(Math.min(grace, LockTable.WAIT_NANOS));
        if (request.mode() == Mode.WRITE) {
            // A plain change ignores errors of this call, but waits for a busy row.
            return List.of(Outcome.BUSY);
        }
        throw new NokvException(FailureCode.OVERLOADED,
                "cannot lock rows while another node takes over the row locks; try again");
    }

    /** Returns whether plain writes need locks. With {@code isExplicit}, they do from now on. */
    Usage usage(boolean isExplicit) {
        Term current = requireTerm();
        if (isExplicit) {
            announce(current);
        }
        if (current.announced) {
            return Usage.IN_USE;
        }
        return current.inUse
                || inheritsLocks(current, ports.clock().monotonicNanos() - current.startNanos < GRACE_NANOS)
                        ? Usage.UNCERTAIN
                        : Usage.UNUSED;
    }

    LockTable table() {
        return requireTerm().table;
    }

    WaitGraph waits() {
        return requireTerm().waits;
    }

    /**
     * Returns whether transactions may hold locks of an earlier leader. If none has claimed any in the grace period, this clears the stored flag, so
     * that plain changes do not wait for the next leader.
     */
    private boolean inheritsLocks(Term current, boolean inGrace) {
        if (current.inheritsNothing) {
            return false;
        }
        announcing.acquire();
        try {
            boolean flagged = current.inUse || fence(runner.latest()).rowLocksInUse();
            if (current.inUse || (flagged && inGrace)) {
                return true;
            }
            if (flagged) {
                attempts.run(txn -> flag(txn, false));
            }
            current.inheritsNothing = true;
            return false;
        } finally {
            announcing.release();
        }
    }

    /** Returns the row of {@link #key}, which exists since the first mount. */
    private FenceRecord fence(View view) {
        return NamespaceReads.decoded(key, Objects.requireNonNull(view.get(key)), FenceRecord::decode);
    }

    private boolean flag(Txn txn, boolean inUse) {
        txn.put(key, new FenceRecord(fence(txn).next(), inUse).encode());
        return true;
    }

    /** Makes all nodes request WRITE locks from now on, and the next leader delay them during its grace period. */
    private void announce(Term current) {
        current.inUse = true;
        if (current.announced) {
            return;
        }
        announcing.acquire();
        try {
            if (!current.announced) {
                attempts.run(txn -> {
                    Topic.ROW_LOCKS.announce(txn, Keys.SYSTEM_MOUNT);
                    return flag(txn, true);
                });
                current.announced = true;
            }
        } finally {
            announcing.release();
        }
    }

    @Override
    public boolean reclaim(long owner, List<Lock> locks) {
        Term current = requireTerm();
        if (!locks.isEmpty() && LockIds.isAdvisory(locks.getFirst().mount())) {
            // After the grace period, another owner may have taken and released a lock that the table lacks.
            return ports.clock().monotonicNanos() - current.startNanos < GRACE_NANOS
                    ? current.table.reclaim(owner, locks)
                    : current.table.renew(Map.of(owner, locks.size())).isEmpty();
        }
        boolean complete = current.table.reclaim(owner, locks);
        announce(current);
        return complete;
    }

    @Override
    public void release(long owner, List<Lock> locks) {
        requireTerm().table.release(owner, locks);
    }

    @Override
    public void releaseAll(long owner, long commitVersion) {
        requireTerm().table.releaseAll(owner, commitVersion);
    }

    @Override
    public List<Long> renew(Map<Long, Integer> held) {
        return requireTerm().table.renew(held);
    }
}
