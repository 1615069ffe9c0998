package io.nokv.fsmeta.exec.lock;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.TimeLimit;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The locks of a store with several servers. One leader has the table, and this class renews the leases of the local owners and restores their locks at
 * a new leader. A cluster spreads the row locks with {@link RegionalLocks}. Thread-safe.
 */
public final class LeasedRowLocks extends RowLocks {
    private static final long RENEW_NANOS = 250_000_000L;
    /** The time limit for calls whose failure the statement survives. */
    private static final long OPTIONAL_CALL_NANOS = 1_000_000_000L;
    private static final long TOPIC = Topic.ROW_LOCKS.of(Keys.SYSTEM_MOUNT);

    private final LockLeader local;
    private volatile LockService service;
    /** The owners whose leases need renewal. */
    private final Map<Long, Leaseholder> leased = owners.holders;
    private final AtomicBoolean renewing = new AtomicBoolean();
    /** The mark of the topic at which the leader last reported that nobody uses locks. Until it moves, plain changes need no call. */
    private volatile long unusedAt = -1;
    private volatile boolean inUse;
    private volatile boolean closed;

    public LeasedRowLocks(TxnRunner runner, Ports ports, Attempts attempts, Mounts mounts) {
        super(runner, ports, mounts);
        this.local = new LockLeader(runner, ports, attempts);
        this.service = local;
    }

    @Override
    public void connect(UnaryOperator<byte[]> leader) {
        LockMessages root = new LockMessages(leader);
        RegionCalls regions = runner.regionCalls();
        service = regions == null ? root : new RegionalLocks(runner, ports, root, regions);
        local.followLeadership();
    }

    @Override
    public @Nullable LockBatches batches() {
        return service instanceof RegionalLocks regional ? regional.batches() : null;
    }

    @Override
    public byte[] serve(byte[] request) {
        try {
            return LockMessages.serve(local, request);
        } catch (NamespaceException e) {
            throw new NokvException(e.reason().retryable() || e.reason() == Reason.CLOSED
                    ? FailureCode.OVERLOADED
                    : FailureCode.IO_ERROR, "cannot initialize row locking: " + e.getMessage(), e);
        } catch (NokvException e) {
            throw e.code() == FailureCode.CLOSED
                    ? new NokvException(FailureCode.OVERLOADED, "the node is stopping")
                    : e;
        }
    }

    /** A change does not depend on the leader as long as no transaction is known to use locks. */
    @Override
    List<Outcome> send(LockService.Request request) {
        if (LockIds.isAdvisory(request.mount())) {
            return service.acquire(request);
        }
        if (request.mode() != Mode.WRITE) {
            inUse = true;
            return service.acquire(request);
        }
        long mark = runner.commitLog().lastChange(TOPIC);
        if (mark == unusedAt) {
            return List.of();
        }
        List<Outcome> outcomes;
        if (inUse) {
            outcomes = service.acquire(request);
        } else {
            try {
                outcomes = briefly(() -> service.acquire(request));
            } catch (NokvException | NamespaceException _) {
                // The conflict check of the commit still protects the rows.
                return List.of();
            }
        }
        inUse = !outcomes.isEmpty();
        if (outcomes.isEmpty()) {
            unusedAt = mark;
        }
        return outcomes;
    }

    @Override
    boolean release(long owner, List<LockService.Lock> locks) {
        return tryCall(() -> service.release(owner, locks));
    }

    @Override
    void sendReleaseAll(long owner, long commitVersion) {
        tryCall(() -> service.releaseAll(owner, commitVersion));
    }

    /** Makes a call that may fail. A lock whose release is lost ends with its transaction or its lease. */
    private boolean tryCall(Runnable call) {
        try {
            return briefly(() -> {
                call.run();
                return true;
            });
        } catch (NokvException | NamespaceException _) {
            // The leader is unreachable.
            return false;
        }
    }

    private static <T> T briefly(Supplier<T> call) {
        return TimeLimit.within(() -> OPTIONAL_CALL_NANOS, call);
    }

    @Override
    void keepAlive(long owner, Leaseholder locks) {
        super.keepAlive(owner, locks);
        scheduleRenewal();
    }

    @Override
    boolean mayHaveExpired(long sinceRenewalNanos) {
        return sinceRenewalNanos > LockLeader.LEASE_NANOS - LockLeader.MARGIN_NANOS;
    }

    private void scheduleRenewal() {
        if (!closed && !leased.isEmpty() && renewing.compareAndSet(false, true)) {
            ports.scheduler().after(RENEW_NANOS, "row-lock-renewal", this::renew);
        }
    }

    private void renew() {
        try {
            Map<Long, Integer> held = new HashMap<>();
            leased.forEach((owner, locks) -> held.put(owner, locks.count()));
            if (held.isEmpty() || closed) {
                return;
            }
            long sentNanos = ports.clock().monotonicNanos();
            Set<Long> incomplete = new HashSet<>(service.renew(held));
            for (long owner : held.keySet()) {
                Leaseholder locks = leased.get(owner);
                if (locks != null) {
                    locks.renewed(service, !incomplete.contains(owner), sentNanos);
                }
            }
        } catch (NokvException | NamespaceException _) {
            // There is no leader. The next round tries again.
        } finally {
            renewing.set(false);
            scheduleRenewal();
        }
    }

    @Override
    public void close() {
        closed = true;
        if (service instanceof RegionalLocks regional) {
            regional.close();
        }
    }
}
