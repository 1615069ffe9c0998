package io.nokv.fsmeta.exec.lock;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.exec.lock.LockService.Lock;
import io.nokv.fsmeta.exec.lock.LockService.Request;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.RegionCalls.LastChange;
import io.nokv.fsmeta.txn.Txn;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lock requests that a statement has postponed; see {@link io.nokv.fsmeta.api.NamespaceTxn#deferLocks}. {@link TransactionLocks} already counts
 * their locks as held. They are acquired with the next SKIP request, at the end of the statement, or with the commit. Not thread-safe.
 */
public final class DeferredLocks {
    /** A statement with more locks or writes acquires its locks at once, because repeating it would cost more than the calls. */
    private static final int MAX_LOCKS = 1_024;
    private static final int MAX_WRITES = 4_096;

    /** The receiver of the effects on the transaction's locks. */
    interface Holder {
        /** Runs before a call that may acquire a lock. */
        void register();

        /** Starts to renew the lease, after a call that may have acquired a lock. */
        void renew();

        /** Records a row that is locked, and has passed its check. */
        void confirm(RowProbe probe, LastChange change);
    }

    /** @param areUnchanged whether all locked rows have passed their checks */
    record Skipped(List<Outcome> outcomes, boolean areUnchanged) {}

    private final RowLocks locks;
    private final Txn txn;
    private final long owner;
    private final Holder holder;
    private final List<Request> requests = new ArrayList<>(0);
    private final List<RowProbe> probes = new ArrayList<>(0);
    private boolean isOpen;
    private boolean isRejected;
    private int count;
    private int writesBefore;

    DeferredLocks(RowLocks locks, Txn txn, long owner, Holder holder) {
        this.locks = locks;
        this.txn = txn;
        this.owner = owner;
        this.holder = holder;
    }

    /** Starts to postpone requests. The cluster must serve {@linkplain RowLocks#batches batches}. */
    void begin() {
        isOpen = true;
        count = 0;
        writesBefore = txn.size();
    }

    private LockBatches batches() {
        return Objects.requireNonNull(locks.batches());
    }

    /** Returns whether {@link #add} accepts a request. */
    boolean accepts(Request request) {
        if (isOpen && count + request.inodes().size() > MAX_LOCKS) {
            require(finish());
        }
        return isOpen && request.policy() != Policy.SKIP && batches().accepts(request);
    }

    /** @param added the locks of the request that the transaction did not hold before */
    void add(Request request, List<Lock> added, List<RowProbe> checks) {
        count += request.inodes().size();
        if (!added.isEmpty()) {
            requests.add(
                    new Request(owner, request.version(), request.mount(), added.stream().map(Lock::inode).toList(),
                            request.mode(), Policy.NOWAIT, 0));
        }
        probes.addAll(checks);
    }

    /** Acquires the postponed locks if the statement has written many rows. Throws CONFLICT if that fails. */
    public void endIfLong() {
        if (isOpen && txn.size() - writesBefore > MAX_WRITES) {
            require(finish());
        }
    }

    /** Implements {@link io.nokv.fsmeta.api.NamespaceTxn#acquireDeferredLocks}. */
    public boolean finish() {
        isOpen = false;
        if (!isRejected && !(requests.isEmpty() && probes.isEmpty())) {
            run(null, List.of());
        }
        return !isRejected;
    }

    public boolean isRejected() {
        return isRejected;
    }

    /**
     * Runs a request with SKIP, in one call with the postponed requests. If those fail, it sets {@link #isRejected}.
     *
     * @param candidates one probe for each lock of the request
     */
    Skipped skip(Request request, List<RowProbe> candidates) {
        return run(request, candidates);
    }

    private Skipped run(@Nullable Request skipping, List<RowProbe> candidates) {
        List<RowProbe> checks = List.copyOf(probes);
        LockBatch batch = new LockBatch(txn.version(), List.copyOf(requests),
                checks.stream().map(RowProbe::key).toList(), skipping,
                candidates.stream().map(RowProbe::key).toList());
        boolean hasRequired = !(requests.isEmpty() && probes.isEmpty());
        requests.clear();
        probes.clear();
        // After an exception, the transaction counts locks as held that it may not have.
        isRejected = hasRequired;
        holder.register();
        LockBatch.Result result = batches().run(owner, batch);
        holder.renew();
        if (result.changes() == null) {
            return new Skipped(List.of(), false);
        }
        Iterator<LastChange> changes = result.changes().iterator();
        isRejected = !confirm(checks, changes);
        List<Outcome> outcomes = skipping == null ? List.of() : result.outcomes().getLast();
        List<RowProbe> locked = new ArrayList<>();
        for (int i = 0; i < outcomes.size(); i++) {
            if (outcomes.get(i) == Outcome.LOCKED) {
                locked.add(candidates.get(i));
            }
        }
        return new Skipped(outcomes, confirm(locked, changes));
    }

    /** Returns whether all probes pass. */
    private boolean confirm(List<RowProbe> checks, Iterator<LastChange> changes) {
        boolean allPass = true;
        for (RowProbe probe : checks) {
            LastChange change = changes.next();
            if (probe.passes(change, txn.version())) {
                holder.confirm(probe, change);
            } else {
                allPass = false;
            }
        }
        return allPass;
    }

    /** Throws CONFLICT unless the postponed locks were acquired. */
    static void require(boolean areAcquired) {
        if (!areAcquired) {
            throw new NamespaceException(Reason.CONFLICT,
                    "another transaction has locked or changed a row that the statement needs; run the statement again");
        }
    }

    /** Discards the postponed requests, and returns their locks, which no table has. */
    Set<Lock> discard() {
        Set<Lock> unsent = requests.isEmpty() ? Set.of() : new HashSet<>(unsent());
        requests.clear();
        probes.clear();
        isOpen = false;
        isRejected = false;
        return unsent;
    }

    private List<Lock> unsent() {
        return requests.stream().flatMap(request -> request.locks().stream()).toList();
    }

    private boolean canRelay() {
        return !txn.isReadOnly() && txn.size() <= MAX_WRITES && !txn.isSpilled();
    }

    /** Acquires the postponed locks, unless the commit can take them along. It then validates their rows. Throws CONFLICT. */
    public void prepareCommit() {
        if (requests.isEmpty() || isRejected || !canRelay() || !batches().areInOneRegion(unsent())) {
            require(finish());
            return;
        }
        isOpen = false;
        // The statement adds to each guard, and that fails if the guard is gone.
        probes.stream().filter(probe -> probe.kind() != RowProbe.Kind.GUARD).forEach(probe -> txn.check(probe.key()));
        probes.clear();
    }

    /**
     * Runs one attempt to commit. Throws CONFLICT if a postponed lock is busy.
     *
     * @param hasLocks whether a table may have locks of the transaction
     */
    CommitOutcome commit(boolean hasLocks, Supplier<CommitOutcome> commit) {
        if (!canRelay()) {
            require(finish());
            return commit.get();
        }
        if (locks.batches() == null || (!hasLocks && requests.isEmpty())) {
            return commit.get();
        }
        holder.register();
        try (LockBatches.Relay relay = batches().relay(owner, List.copyOf(requests))) {
            txn.commitThrough(relay);
            CommitOutcome outcome = commit.get();
            isRejected = relay.isRejected();
            require(!isRejected);
            return outcome;
        }
    }
}
