package io.nokv.fsmeta.exec.lock;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.exec.lock.LockService.Lock;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.RefreshedRows;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.RegionCalls.LastChange;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The row locks of one transaction. It is used by the thread of the transaction, and read by the renewal of leases. */
public final class TransactionLocks implements Leaseholder {
    /** The number of locks that make up the lock of a table. */
    public static final int TABLE_SHARDS = 32;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record LockedRow(byte[] key, long readVersion) {}

    private final RowLocks locks;
    private final TxnRunner runner;
    private final Txn txn;
    private final long owner;
    /** Guards changes of {@link #held}, and reads by other threads. */
    private final ReentrantLock mutex = new ReentrantLock();
    /** In the order of acquisition. */
    private final LinkedHashSet<Lock> held = new LinkedHashSet<>();
    /** The key of the row with the attributes, for each lock other than WRITE. */
    private final Map<Lock, byte[]> guarded = new HashMap<>();
    /** The guarded rows that were current when they were locked. The commit itself detects only changes after the transaction's final version. */
    private final Map<Lock, LockedRow> lockedRows = new HashMap<>();
    /** The exclusive locks on guards. They belong to their rows, and do not count towards the limit. */
    private final Set<Lock> ofParents = new HashSet<>();
    private final DeferredLocks deferred;
    /** The guard at which the last request for parents has stopped. */
    private byte @Nullable [] busyGuard;
    /** Whether the table may have a lock of this owner. */
    private boolean registered;
    private boolean hasClaims;
    private volatile boolean lost;

    TransactionLocks(RowLocks locks, TxnRunner runner, Txn txn, long owner) {
        this.locks = locks;
        this.runner = runner;
        this.txn = txn;
        this.owner = owner;
        this.deferred = new DeferredLocks(locks, txn, owner, new Confirmations());
    }

    private final class Confirmations implements DeferredLocks.Holder {
        @Override
        public void register() {
            registered = true;
        }

        @Override
        public void renew() {
            locks.keepAlive(owner, TransactionLocks.this);
        }

        @Override
        public void confirm(RowProbe probe, LastChange change) {
            if (guard(probe) && probe.isChecked() && change.exists()) {
                lockedRows.putIfAbsent(probe.lock(), new LockedRow(probe.key(), txn.version()));
            }
        }
    }

    /** Makes the commit check the row of a probe if its lock requires that, and returns whether it does. */
    private boolean guard(RowProbe probe) {
        boolean isGuarded = probe.kind() == RowProbe.Kind.ROW && probe.lock().mode() != Mode.WRITE;
        if (isGuarded) {
            guarded.put(probe.lock(), probe.key());
        }
        return isGuarded;
    }

    public DeferredLocks deferred() {
        return deferred;
    }

    /** Implements {@link io.nokv.fsmeta.api.NamespaceTxn#deferLocks} for a cluster that serves {@linkplain RowLocks#batches batches}. */
    public void defer() {
        busyGuard = null;
        deferred.begin();
    }

    /** Runs one attempt to commit, which may also acquire the deferred locks and release all locks. */
    public CommitOutcome commit(Supplier<CommitOutcome> commit) {
        return deferred.commit(registered, commit);
    }

    /** See {@link io.nokv.fsmeta.api.NamespaceTxn#lockRows}. */
    public List<Outcome> acquire(long mount, RowLockRequest request) {
        return acquire(new LockService.Request(owner, txn.version(), mount, request.inodes(), request.mode(),
                request.policy(), request.wanted()), (granted, _) -> findChanged(granted), this::probesOfInodes);
    }

    /** Locks the stored keys of a table; see {@link io.nokv.fsmeta.api.TableWriter#lockKeys}. */
    public List<Outcome> acquireKeys(long mount, List<byte[]> keys, Mode mode, Policy policy, int wanted) {
        return acquire(
                new LockService.Request(owner, txn.version(), LockIds.claimSpace(mount), map(keys, LockIds::ofKey),
                        mode, policy, wanted),
                (granted, positions) -> findChangedKeys(granted, map(positions, keys::get)),
                all -> probes(all, keys, RowProbe.Kind.ROW));
    }

    /** Every statement takes locks, and a stream would cost more than its few elements. */
    private static <T, R> List<R> map(List<T> items, Function<T, R> function) {
        List<R> mapped = new ArrayList<>(items.size());
        for (T item : items) {
            mapped.add(function.apply(item));
        }
        return mapped;
    }

    /** See {@link io.nokv.fsmeta.api.TableWriter#lockGuards}. The commit must not check these rows, because other holders add to them. */
    public List<Outcome> acquireGuards(long mount, List<byte[]> keys) {
        long space = LockIds.claimSpace(mount);
        List<Long> ids = keys.stream().map(LockIds::ofKey).toList();
        if (held.size() + keys.size() > RowLockRequest.MAX_WRITE_LOCKS
                || ids.stream().allMatch(id -> held.contains(new Lock(space, id, Mode.SHARE)))) {
            return Collections.nCopies(keys.size(), Outcome.LOCKED);
        }
        return acquire(new LockService.Request(owner, txn.version(), space, ids, Mode.SHARE, Policy.WAIT, ids.size()),
                (_, positions) -> findDeleted(positions.stream().map(keys::get).toList()),
                all -> probes(all, keys, RowProbe.Kind.GUARD));
    }

    /**
     * See {@link io.nokv.fsmeta.api.TableWriter#lockParents}. It never waits for a guard while it holds the guard's row, or the reverse. Otherwise it would
     * deadlock with a transaction that inserts a child and updates the parent, in either order. So it locks the rows, tries their guards, and releases
     * everything from the first row with a busy guard on. The caller's next request waits for that guard alone, and starts again.
     */
    public List<Outcome> acquireParents(long mount, List<byte[]> keys, List<List<byte[]>> guards, Policy policy,
            int wanted) {
        int mark = held.size();
        byte[] awaited = busyGuard;
        if (policy == Policy.WAIT && awaited != null
                && guards.getFirst().stream().anyMatch(guard -> Arrays.equals(guard, awaited))) {
            Outcome outcome = excludeChildren(mount, List.of(awaited), Policy.WAIT).getFirst();
            if (!isHeld(outcome, policy)) {
                return new ArrayList<>(List.of(outcome));
            }
            releaseSince(mark);
        }
        busyGuard = null;
        List<Outcome> outcomes = new ArrayList<>(acquireKeys(mount, keys, Mode.EXCLUSIVE, policy, wanted));
        List<Integer> locked = IntStream.range(0, outcomes.size()).filter(row -> isHeld(outcomes.get(row), policy))
                .boxed().toList();
        Iterator<Outcome> ofGuards = excludeChildren(mount,
                locked.stream().flatMap(row -> guards.get(row).stream()).toList(), Policy.NOWAIT).iterator();
        Set<Long> complete = new HashSet<>();
        for (int row : locked) {
            for (byte[] guard : guards.get(row)) {
                Outcome outcome = ofGuards.next();
                if (outcome != Outcome.LOCKED) {
                    outcomes.set(row, outcome);
                }
                if (!isHeld(outcome, policy)) {
                    busyGuard = guard;
                    release(since(mark).stream().filter(lock -> !complete.contains(lock.inode())).toList());
                    return outcomes.subList(0, row + 1);
                }
            }
            complete.add(LockIds.ofKey(keys.get(row)));
            complete.addAll(map(guards.get(row), LockIds::ofKey));
        }
        return outcomes;
    }

    private static boolean isHeld(Outcome outcome, Policy policy) {
        return outcome == Outcome.LOCKED || (outcome == Outcome.CHANGED && policy != Policy.SKIP);
    }

    private List<Outcome> excludeChildren(long mount, List<byte[]> guards, Policy policy) {
        List<Lock> wanted = map(guards,
                guard -> new Lock(LockIds.claimSpace(mount), LockIds.ofKey(guard), Mode.EXCLUSIVE));
        ofParents.addAll(wanted);
        try {
            return guards.isEmpty() ? List.of() : acquireKeys(mount, guards, Mode.EXCLUSIVE, policy, guards.size());
        } finally {
            wanted.stream().filter(lock -> !held.contains(lock)).forEach(ofParents::remove);
        }
    }

    private List<Integer> findDeleted(List<byte[]> keys) {
        View latest = runner.latest();
        if (latest.version() <= txn.version()) {
            return List.of();
        }
        List<byte[]> now = latest.multiGet(keys);
        return IntStream.range(0, keys.size()).filter(i -> now.get(i) == null && txn.written(keys.get(i)) == null)
                .boxed().toList();
    }

    /**
     * Locks a table. A writer locks one of its shards, and any other mode locks them all. The lock table has no queue, so with a single lock,
     * overlapping writers could keep a change of the definition waiting for ever.
     *
     * @param key identifies the table
     * @param hasChanged runs once the lock is complete
     */
    public Outcome acquireTable(long mount, byte[] key, Mode mode, Policy policy, BooleanSupplier hasChanged) {
        return acquireShards(key, LockIds.claimSpace(mount), LockIds.ofKey(key), mode == Mode.WRITE, mode, policy,
                hasChanged);
    }

    /** See {@link io.nokv.fsmeta.api.TableWriter#lockDefinition}. Its shards follow those of {@link #acquireTable}. */
    public Outcome acquireDefinition(long mount, byte[] key, Mode mode, Policy policy, BooleanSupplier hasChanged) {
        long space = LockIds.claimSpace(mount);
        long first = LockIds.ofKey(key);
        for (Mode ofTable : Mode.values()) {
            // Any lock of the table already holds off DDL. That DDL has the definition's lock, so a wait would be a deadlock.
            if (mode == Mode.WRITE && held.contains(new Lock(space, first + ownShard(), ofTable))) {
                return Outcome.LOCKED;
            }
        }
        // A large transaction gets no further WRITE locks, and no commit check would replace this one.
        return acquireShards(key, space, first + TABLE_SHARDS, mode == Mode.WRITE,
                mode == Mode.WRITE ? Mode.SHARE : mode,
                policy, hasChanged);
    }

    private long ownShard() {
        return (owner >>> 1) % TABLE_SHARDS;
    }

    private Outcome acquireShards(byte[] key, long space, long first, boolean isOneShard, Mode mode, Policy policy,
            BooleanSupplier hasChanged) {
        requireNotLost();
        long from = isOneShard ? ownShard() : 0;
        List<Long> missing = new ArrayList<>();
        for (long shard = from; shard < (isOneShard ? from + 1 : TABLE_SHARDS); shard++) {
            if (!held.contains(new Lock(space, first + shard, mode))) {
                missing.add(first + shard);
            }
        }
        if (missing.isEmpty()) {
            return Outcome.LOCKED;
        }
        Policy waiting = policy == Policy.SKIP ? Policy.NOWAIT : policy;
        if (isOneShard && tryDefer(new LockService.Request(owner, txn.version(), space, missing, mode, Policy.WAIT, 1),
                all -> probes(all, List.of(key), RowProbe.Kind.DEFINITION))) {
            return Outcome.LOCKED;
        }
        while (!missing.isEmpty()) {
            List<Outcome> outcomes = acquireNow(new LockService.Request(owner, txn.version(), space, missing, mode,
                    waiting, missing.size()), (_, _) -> List.of(), null);
            if (outcomes.getLast() != Outcome.LOCKED) {
                return outcomes.getLast();
            }
            missing = missing.subList(outcomes.size(), missing.size());
        }
        return hasChanged.getAsBoolean() ? Outcome.CHANGED : Outcome.LOCKED;
    }

    /**
     * @param changed receives the granted locks and their positions in the request, and returns the indexes of those whose rows have changed
     * @param probes receives all locks of the request, and returns the probe of each. If they pass, {@code changed} would find nothing
     */
    private List<Outcome> acquire(LockService.Request request,
            BiFunction<List<Lock>, List<Integer>, List<Integer>> changed,
            Function<List<Lock>, List<RowProbe>> probes) {
        requireNotLost();
        if (tryDefer(request, probes)) {
            return Collections.nCopies(request.inodes().size(), Outcome.LOCKED);
        }
        LockBatches batches = request.policy() == Policy.SKIP && request.mode() != Mode.WRITE ? locks.batches() : null;
        return acquireNow(request, changed,
                batches != null && batches.accepts(request) ? probes.apply(request.locks()) : null);
    }

    private static boolean checksRows(LockService.Request request) {
        return request.mode() != Mode.WRITE || request.policy() == Policy.WAIT;
    }

    /** Postpones a request if the statement allows that, and returns whether it has. */
    private boolean tryDefer(LockService.Request request, Function<List<Lock>, List<RowProbe>> probes) {
        if (!deferred.accepts(request) || held.size() + request.inodes().size() > RowLockRequest.MAX_WRITE_LOCKS) {
            return false;
        }
        List<Lock> all = request.locks();
        List<RowProbe> checks = checksRows(request) ? probes.apply(all) : List.of();
        checks.forEach(this::guard);
        // A row that has been locked since its check needs no second one.
        deferred.add(request, add(all),
                checks.stream().filter(probe -> probe.isChecked() && !lockedRows.containsKey(probe.lock())).toList());
        return true;
    }

    private List<RowProbe> probes(List<Lock> all, List<byte[]> keys, RowProbe.Kind kind) {
        return IntStream.range(0, all.size())
                .mapToObj(i -> new RowProbe(all.get(i), keys.get(i), kind, txn.written(keys.get(i)) == null)).toList();
    }

    /** @param candidates the probes of a SKIP request that runs as a batch, and otherwise null */
    private List<Outcome> acquireNow(LockService.Request request,
            BiFunction<List<Lock>, List<Integer>, List<Integer>> changed,
            @Nullable List<RowProbe> candidates) {
        requireNotLost();
        DeferredLocks.require(!deferred.isRejected());
        long mount = request.mount();
        boolean wasRegistered = registered;
        registered = true;
        DeferredLocks.Skipped batch = candidates == null ? null : deferred.skip(request, candidates);
        List<Outcome> outcomes = new ArrayList<>(batch == null ? locks.acquire(request) : batch.outcomes());
        if (outcomes.isEmpty() && batch == null) {
            registered = wasRegistered;
            return Collections.nCopies(request.inodes().size(), Outcome.LOCKED);
        }
        locks.keepAlive(owner, this);
        List<Integer> granted = new ArrayList<>(outcomes.size());
        for (int i = 0; i < outcomes.size(); i++) {
            if (outcomes.get(i) == Outcome.LOCKED) {
                granted.add(i);
            }
        }
        List<Lock> all = map(granted, i -> new Lock(mount, request.inodes().get(i), request.mode()));
        int before = held.size();
        List<Lock> added = add(all);
        if (request.mode() != Mode.WRITE
                && guarded.size() + added.size() - ofParents.size() > RowLockRequest.MAX_LOCKS) {
            releaseSince(before);
            throw new NamespaceException(Reason.TOO_LARGE, "a transaction can lock at most " + RowLockRequest.MAX_LOCKS
                    + " rows; add a LIMIT, and commit after each batch");
        }
        DeferredLocks.require(!deferred.isRejected());
        if (!all.isEmpty() && checksRows(request) && (batch == null || !batch.areUnchanged())) {
            List<Lock> skipped = new ArrayList<>();
            for (int i : changed.apply(all, granted)) {
                outcomes.set(granted.get(i), Outcome.CHANGED);
                if (request.policy() == Policy.SKIP && added.contains(all.get(i))) {
                    skipped.add(all.get(i));
                }
            }
            release(skipped);
        }
        return outcomes;
    }

    /** Locks the first {@code wanted} free keys of consumers' changes. Returns, for each key that it has tried, whether it is locked. */
    public List<Boolean> tryLockClaims(long mount, List<Long> keys, int wanted) {
        requireNotLost();
        registered = true;
        hasClaims = true;
        long space = LockIds.claimSpace(mount);
        List<Boolean> locked = locks.acquire(new LockService.Request(owner, txn.version(), space, keys, Mode.EXCLUSIVE,
                Policy.SKIP, wanted)).stream().map(outcome -> outcome == Outcome.LOCKED).toList();
        locks.keepAlive(owner, this);
        add(IntStream.range(0, locked.size()).filter(locked::get)
                .mapToObj(i -> new Lock(space, keys.get(i), Mode.EXCLUSIVE)).toList());
        return locked;
    }

    public void unlockClaims(long mount, List<Long> keys) {
        release(keys.stream().map(key -> new Lock(LockIds.claimSpace(mount), key, Mode.EXCLUSIVE)).toList());
    }

    /** Records granted locks, and returns those that are new. */
    private List<Lock> add(List<Lock> granted) {
        List<Lock> added = new ArrayList<>();
        mutex.lock();
        try {
            for (Lock lock : granted) {
                if ((lock.mode() != Mode.WRITE || held.size() < RowLockRequest.MAX_WRITE_LOCKS) && held.add(lock)) {
                    added.add(lock);
                }
            }
        } finally {
            mutex.unlock();
        }
        return added;
    }

    /** Returns the rows with the attributes of inodes. Every change of an inode writes that row. */
    private List<RowProbe> probesOfInodes(List<Lock> granted) {
        List<byte[]> keys = map(granted, lock -> Keys.inode(lock.mount(), lock.inode()));
        RemoteReads remote = txn.remote();
        if (remote != null) {
            // The statement reads these rows again for their paths.
            remote.prefetch(keys);
        }
        List<byte[]> rows = txn.multiGet(keys);
        List<RowProbe> probes = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            Lock lock = granted.get(i);
            byte[] key = rows.get(i) != null && NamespaceReads.decoded(keys.get(i), rows.get(i),
                    InodeRecord::decode) instanceof InodeRecord.Located at
                            ? Keys.dentry(lock.mount(), at.parent(), at.name())
                            : keys.get(i);
            // The commit validates the rows that this transaction has written.
            probes.add(new RowProbe(lock, key, RowProbe.Kind.ROW, rows.get(i) != null && txn.written(key) == null));
        }
        return probes;
    }

    /** Returns the positions of the inodes that others have changed after the transaction's version. */
    private List<Integer> findChanged(List<Lock> granted) {
        List<RowProbe> probes = probesOfInodes(granted);
        probes.forEach(this::guard);
        List<byte[]> keys = map(probes, RowProbe::key);
        View latest = runner.latest();
        List<View.Versioned> now = latest.version() <= txn.version() ? null : latest.multiGetVersioned(keys);
        List<Integer> changed = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            if (!probes.get(i).isChecked()) {
                continue;
            }
            if (now != null && hasChanged(now.get(i), txn.version())
                    && !RefreshedRows.mayOverwrite(txn, keys.get(i), now.get(i))) {
                changed.add(i);
            } else if (granted.get(i).mode() != Mode.WRITE) {
                lockedRows.putIfAbsent(granted.get(i), new LockedRow(keys.get(i), txn.version()));
            }
        }
        return changed;
    }

    /** Works like {@link #findChanged} for the keys of a table, which need not exist. */
    private List<Integer> findChangedKeys(List<Lock> granted, List<byte[]> keys) {
        List<byte[]> rows = txn.multiGet(keys);
        View latest = runner.latest();
        List<View.Versioned> now = latest.version() <= txn.version() ? null : latest.multiGetVersioned(keys);
        List<Integer> changed = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            Lock lock = granted.get(i);
            if (lock.mode() != Mode.WRITE) {
                guarded.put(lock, keys.get(i));
            }
            if (txn.written(keys.get(i)) != null) {
                continue;
            }
            if (now != null && (now.get(i) == null ? rows.get(i) != null : now.get(i).version() > txn.version())) {
                changed.add(i);
            } else if (lock.mode() != Mode.WRITE && rows.get(i) != null) {
                lockedRows.putIfAbsent(lock, new LockedRow(keys.get(i), txn.version()));
            }
        }
        return changed;
    }

    private static boolean hasChanged(View.@Nullable Versioned row, long since) {
        return row == null || row.version() > since;
    }

    /** Returns the number of locks, which is a mark for {@link #releaseSince}. */
    @Override
    public int count() {
        mutex.lock();
        try {
            return held.size();
        } finally {
            mutex.unlock();
        }
    }

    /** Returns whether the transaction holds a lock other than WRITE. */
    public boolean hasExplicitLocks() {
        return hasClaims || !guarded.isEmpty();
    }

    @Override
    public List<Lock> all() {
        mutex.lock();
        try {
            return List.copyOf(held);
        } finally {
            mutex.unlock();
        }
    }

    public void releaseSince(int mark) {
        release(since(mark), deferred.discard());
    }

    /** Notes that the statement which began at {@code mark} starts again, so its client has not seen the rows that it locked. */
    public void restartAt(int mark) {
        since(mark).forEach(lockedRows::remove);
    }

    private List<Lock> since(int mark) {
        return held.size() <= mark ? List.of() : held.reversed().stream().limit(held.size() - mark).toList();
    }

    private void release(List<Lock> some) {
        release(some, Set.of());
    }

    /** @param unsent the locks that no table has */
    private void release(List<Lock> some, Set<Lock> unsent) {
        if (some.isEmpty()) {
            return;
        }
        mutex.lock();
        try {
            some.forEach(held::remove);
        } finally {
            mutex.unlock();
        }
        some.forEach(guarded::remove);
        some.forEach(ofParents::remove);
        some.forEach(lockedRows::remove);
        List<Lock> sent = unsent.isEmpty() ? some : some.stream().filter(lock -> !unsent.contains(lock)).toList();
        if (!sent.isEmpty()) {
            locks.release(owner, sent);
        }
    }

    @Override
    public void renewed(LockService table, boolean complete, long sentNanos) {
        if (complete) {
            return;
        }
        if (!table.reclaim(owner, all())) {
            lost = true;
        }
        if (!locks.isRenewed(owner)) {
            // The transaction has ended meanwhile.
            table.releaseAll(owner, 0);
        }
    }

    private void requireNotLost() {
        if (lost) {
            throw new NamespaceException(Reason.CONFLICT,
                    "the transaction lost a row lock while this node was unreachable; retry the transaction");
        }
    }

    /** Makes the commit fail if a locked row has been changed nevertheless: by a client that takes no locks, or after the loss of a lock. */
    public void prepareCommit() {
        requireNotLost();
        guarded.values().forEach(txn::check);
        List<LockedRow> earlier = lockedRows.values().stream().filter(row -> row.readVersion < txn.version()).toList();
        if (!earlier.isEmpty()) {
            List<View.Versioned> now = runner.viewAt(txn.version())
                    .multiGetVersioned(earlier.stream().map(LockedRow::key).toList());
            if (IntStream.range(0, earlier.size()).anyMatch(i -> hasChanged(now.get(i), earlier.get(i).readVersion)
                    && !RefreshedRows.isOnlyRefreshedSince(earlier.get(i).readVersion, earlier.get(i).key,
                            now.get(i)))) {
                throw new NamespaceException(Reason.CONFLICT,
                        "another client changed a row that this transaction had locked; retry the transaction");
            }
        }
    }

    /** Releases all locks. The version is 0 unless the transaction has committed changes. */
    public void releaseAll(long commitVersion) {
        if (registered) {
            registered = false;
            locks.releaseAll(owner, commitVersion);
        }
    }
}
