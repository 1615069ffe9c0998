package io.nokv.kv.leader;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.route.Router;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.BackgroundWork;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.gc.GarbageScan;
import io.nokv.kv.gc.GarbageSweeper;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.gc.SafePoints;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.gc.VersionRanges;
import io.nokv.kv.layout.ChangeCopy;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.kv.mvcc.KeyCursor;
import io.nokv.kv.replica.ReplicatedEngine;
import io.nokv.kv.staged.StagedWrites;
import io.nokv.kv.store.ChangeLog;
import io.nokv.kv.store.CommittedChanges;
import io.nokv.kv.store.KvStore;
import io.nokv.kv.store.LockIndex;
import io.nokv.kv.store.Predecessor;
import io.nokv.kv.store.StoredRow;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteTicket;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A region for one leadership of this node and one range: its rows, locks and change log. Versions passed to it have been issued by the root. Calls
 * are OVERLOADED once another node may lead. Thread-safe.
 */
public final class LedRegion implements AutoCloseable {
    /** Handles the locks that block a reader. */
    public interface LockHandler {
        /** Resolves the locks of the decided transactions. The others cannot commit at or below the reader's version. */
        void clear(List<LockRecord> oneOfEachTransaction);
    }

    private final RegionDescriptor region;
    private final long term;
    private final KeyRange keys;
    private final ReplicatedEngine engine;
    private final LeaderLease lease;
    private final RegionContext node;
    private final RegionActivity.Entry activity;
    private final LongAdder reads = new LongAdder();
    private final KeySample readKeys = new KeySample();
    private final LockIndex locks;
    private final WaitingWriters waitingWriters;
    private final SafePoint safePoint;
    private final GarbageSweeper sweeper;
    private final GarbageScan scan;
    private final KvStore store;
    private final CommitQueue queue;
    private final RegionWrites writes;
    private final ChangeLog changes;
    private final Counters counters;
    private final AtomicBoolean collectsCounters = new AtomicBoolean();
    private final Promise<Void> countersCollected;
    private final BackgroundWork background;
    private final VersionFilter.Work filtering;
    /** A version that was issued before a successful check of the lease, so every later leader commits above it. */
    private volatile Timestamp leased = Timestamp.ZERO;
    private volatile boolean closed;
    /** The last write and the last collected change at the previous garbage collection. Both belong to the collecting task. */
    private long collectedSequence;
    private Timestamp collectedChanges = Timestamp.ZERO;
    /** The last kept versions of the cluster that contained all of this region's; null if there are none. It belongs to the collecting task. */
    private @Nullable VersionRanges comparedKept;

    /** @param inherited the counters of all earlier leaders, or null if they must be collected */
    LedRegion(RegionContext node, RegionDescriptor region, long term, ReplicatedEngine engine, LeaderLease lease,
            @Nullable Counters inherited) {
        Scheduler scheduler = node.ports().scheduler();
        this.region = region;
        this.term = term;
        this.counters = inherited == null ? new Counters() : inherited;
        this.countersCollected = inherited == null ? scheduler.promise() : scheduler.completed(null);
        this.keys = VersionedKey.userRange(region.range());
        this.engine = engine;
        this.lease = lease;
        this.node = node;
        this.activity = node.activity().entryOf(this, region.id());
        this.background = new BackgroundWork(scheduler);
        this.locks = new LockIndex(engine, region.range(), scheduler);
        this.waitingWriters = new WaitingWriters(scheduler);
        this.safePoint = SafePoint.of(engine, scheduler);
        this.sweeper = new GarbageSweeper(engine, safePoint, this::sweepLater);
        this.scan = new GarbageScan(engine, region.range(), safePoint, sweeper);
        DeadRows dead = new DeadRows(node.options().deadRunRows(), this::scanLater);
        engine.observe(dead);
        this.store = new KvStore(engine, engine.applied(), dead, () -> {
            engine.requireRows(term);
            return safePoint.ofRows();
        }, node.timestamps()::lifetimeMillis,
                new KvStore.RunCheck(node.options().minRunKeys(), engine::hasPendingRecord));
        this.queue = new CommitQueue(engine, node, () -> closed, activity::write);
        this.writes = new RegionWrites(node, engine, store, locks, queue, safePoint, this::requireLease,
                activity::write);
        this.changes = new ChangeLog(engine, engine.applied());
        this.filtering = node.filter().start(region.range(), safePoint, sweeper, false);
        node.activity().add(activity);
    }

    /** Returns the region as it was when the leadership began; its members may have changed since. */
    public RegionDescriptor region() {
        return region;
    }

    public long term() {
        return term;
    }

    /** Returns the range of user keys. */
    public KeyRange keys() {
        return keys;
    }

    public boolean isRoot() {
        return region.range().from().length == 0;
    }

    /** Returns the engine that writes through the region's log. */
    public ReplicatedEngine engine() {
        return engine;
    }

    public RegionWrites writes() {
        return writes;
    }

    public LockIndex locks() {
        return locks;
    }

    public WaitingWriters waitingWriters() {
        return waitingWriters;
    }

    public StagedWrites staged() {
        return writes.staged();
    }

    public ChangeLog changeLog() {
        return changes;
    }

    public Timestamp safePoint() {
        return safePoint.get();
    }

    public ReadableVersions readable() {
        return safePoint.readable();
    }

    public boolean isClosed() {
        return closed;
    }

    /** OVERLOADED unless this node has led the region at some moment after the call began. */
    public void requireLease() {
        lease.run();
        if (closed) {
            throw Router.notLeader(region.id());
        }
    }

    /** See {@link io.nokv.raft.store.RaftStore#leaseEndsNanos}. */
    public long leaseEndsNanos() {
        return lease.isSplitting() ? node.ports().clock().bootNanos() : lease.endNanos();
    }

    /** Prepares the reads that are served during a split. The region stays active, so that no query over all regions skips its lease check. */
    void beginSplit() {
        lease.beginSplit();
        activity.write();
    }

    /** Returns whether the region has no lock, no queued commit and no write in flight. */
    boolean isAtRest() {
        // In this order: a commit leaves the queue, and a lock the index, only after its write was submitted.
        return !lease.isSplitting() && queue.isEmpty() && locks.isEmpty() && staged().isEmpty()
                && engine.visibleSequence() == engine.durableSequence();
    }

    CommitQueue queue() {
        return queue;
    }

    /** Returns how many read requests this leadership has served. */
    public long reads() {
        return reads.sum();
    }

    /** Returns one key of each of some recent read requests. */
    public List<byte[]> sampledReadKeys() {
        return readKeys.keys();
    }

    /** Counts a client's read of {@code requested} towards the region's load. */
    public void countRead(List<byte[]> requested) {
        reads.increment();
        readKeys.add(requested);
        activity.use();
    }

    /**
     * Returns whether rows may have an acknowledged commit above {@code at} whose timestamp this node has not requested. Such a commit has its home
     * in another region, or precedes this leadership. The caller must have checked the lease.
     */
    public boolean mayHaveForeignCommits(KeyRange range, Timestamp at) {
        // In this order: a commit is recorded as resolved before its locks are removed.
        return locks.within(range).stream().anyMatch(LockRecord::changesRow) || !staged().isEmpty()
                || writes.newestResolved().isAfter(at) || queue.firstCommit().isAfter(at) || lease.isSplitting()
                || closed;
    }

    /** Returns whether no commit above {@code at} has changed some rows, or is about to. The caller must have checked the lease. */
    public boolean areUnchangedSince(List<byte[]> wanted, Timestamp at) {
        // In this order: a commit is recorded as resolved before its locks and segments are removed.
        if (!staged().isEmpty()
                || wanted.stream().anyMatch(key -> locks.on(key).stream().anyMatch(LockRecord::changesRow))) {
            return false;
        }
        writes.awaitResolutions();
        return wanted.stream().map(key -> store.versionAt(key, Timestamp.MAX))
                .allMatch(record -> record == null || !record.commitTs().isAfter(at)) && !lease.isSplitting()
                && !closed;
    }

    private void beginRead(Timestamp at) {
        confirmLease(at);
        queue.awaitPlaced(at);
    }

    private void confirmLease(Timestamp at) {
        requireLease();
        if (at.isAfter(leased)) {
            // A lost update only lowers the resolved version.
            leased = at;
        }
    }

    /**
     * Reads rows; null where there is none. It waits for the replication of these keys only.
     *
     * @param maxBytes the result ends with the row that reaches this size
     */
    public List<StoredRow> get(List<byte[]> wanted, Timestamp at, long maxBytes, LockHandler handler) {
        beginRead(at);
        countRead(wanted);
        List<StoredRow> rows = new ArrayList<>(wanted.size());
        Set<Timestamp> cleared = new HashSet<>(0);
        Timestamp newest = Timestamp.ZERO;
        long bytes = 0;
        while (rows.size() < wanted.size() && bytes < maxBytes) {
            byte[] key = wanted.get(rows.size());
            clearLocks(locks.on(key), at, cleared, handler);
            WriteRecord record = staged().isEmpty() ? null : staged().versionAt(key, at);
            record = record == null ? store.versionAt(key, at) : record;
            newest = record == null ? newest : Timestamp.max(newest, record.commitTs());
            StoredRow row = store.rowOf(key, record, at);
            rows.add(row);
            bytes += row == null ? 0 : row.value().length;
        }
        queue.awaitDurable(newest);
        return rows;
    }

    /** Returns the last change up to {@code at} of each key, without its value. The result may include commits that are not durable yet. */
    public List<LastChange> lastChanges(List<byte[]> wanted, Timestamp at, LockHandler handler) {
        beginRead(at);
        List<LastChange> found = new ArrayList<>(wanted.size());
        Set<Timestamp> cleared = new HashSet<>(0);
        for (byte[] key : wanted) {
            clearLocks(locks.on(key), at, cleared, handler);
            WriteRecord record = staged().isEmpty() ? null : staged().versionAt(key, at);
            record = record == null ? store.versionAt(key, at) : record;
            found.add(record == null
                    ? LastChange.NONE
                    : new LastChange(record.commitTs(), record.isPresentAt(at.millis())));
        }
        engine.requireRows(term);
        safePoint.ofRows().checkHistory(at, wanted);
        return found;
    }

    /** Returns the newest version up to {@code at} of keys that are never staged, deletions included; {@link Timestamp#ZERO} where there is none. */
    public List<Timestamp> newestVersions(List<byte[]> wanted, Timestamp at, LockHandler handler) {
        beginRead(at);
        List<Timestamp> versions = new ArrayList<>(wanted.size());
        for (byte[] key : wanted) {
            clearLocks(locks.on(key), at, new HashSet<>(0), handler);
            WriteRecord record = store.versionAt(key, at);
            versions.add(record == null ? Timestamp.ZERO : record.commitTs());
        }
        engine.requireRows(term);
        queue.awaitDurable(Collections.max(versions));
        return versions;
    }

    /**
     * Clears the locks that may commit at or below {@code at}. A lock that is written later belongs to a commit above that version.
     *
     * @param cleared the transactions that the reader has handled already
     */
    private static void clearLocks(List<LockRecord> found, Timestamp at, Set<Timestamp> cleared, LockHandler handler) {
        List<LockRecord> blocking = new ArrayList<>(0);
        for (LockRecord lock : found) {
            if (lock.changesRow() && !lock.startTs().isAfter(at) && cleared.add(lock.startTs())) {
                blocking.add(lock);
            }
        }
        if (!blocking.isEmpty()) {
            handler.clear(blocking);
        }
    }

    /** Waits until the applied rows of {@code range} have everything up to {@code at}, and returns the reader of these rows. */
    public SnapshotReader complete(KeyRange range, Timestamp at, LockHandler handler) {
        SnapshotReader stored = stored(range, at, handler);
        if (staged().isVisible(range, at)) {
            resolveAlone(() -> staged().resolveVisible(range, at));
        }
        return stored;
    }

    /**
     * Returns a reader of {@code range} without waiting for the resolution of segments. If it is a {@link SnapshotReader}, the applied rows are
     * {@linkplain #complete complete}.
     */
    public RowReader reader(KeyRange range, Timestamp at, LockHandler handler) {
        return staged().over(stored(range, at, handler), range);
    }

    /** Resolves the segments of the decided transactions. Waits. */
    public void resolveSegments() {
        resolveAlone(() -> staged().resolveDecided(() -> !closed));
    }

    private void resolveAlone(Runnable work) {
        node.resolving().acquire();
        try {
            work.run();
        } finally {
            node.resolving().release();
        }
    }

    private SnapshotReader stored(KeyRange range, Timestamp at, LockHandler handler) {
        beginRead(at);
        clearLocks(locks.within(range), at, new HashSet<>(0), handler);
        queue.awaitDurable(at);
        writes.awaitResolutions();
        return new SnapshotReader(store, at);
    }

    /** Returns the keys of {@code range} that changed above {@code after}, up to {@code last}; close them. */
    public KeyCursor changedKeys(KeyRange range, Timestamp after, Timestamp last, LockHandler handler) {
        complete(range, last, handler);
        return checked(store.changedKeys(range, after, last), KeyCursor::close);
    }

    /** Returns the annotations of the commits above {@code after}, up to {@code last}, whose home was here; close them. */
    public CommittedChanges changes(Timestamp after, Timestamp last) {
        beginRead(last);
        queue.awaitDurable(last);
        engine.changeLog().await();
        return checked(changes.read(after, last), CommittedChanges::close);
    }

    /**
     * Returns the parts of the commits above {@code after}, up to {@code last}, whose home was another region; close them.
     *
     * @param wanted the keys of the {@link ChangeCopy copies} that must not be missing
     */
    public CommittedChanges changeCopies(List<KeyRange> wanted, Timestamp after, Timestamp last, LockHandler handler) {
        beginRead(last);
        for (KeyRange range : wanted) {
            if (!locks.within(range).isEmpty()) {
                stored(range, last, handler);
            }
        }
        writes.awaitResolutions();
        engine.changeLog().await();
        return checked(changes.readParts(after, last), CommittedChanges::close);
    }

    /** See {@link ChangeLog#predecessors}. */
    public List<Predecessor> predecessors(Timestamp after) {
        engine.changeLog().await();
        return changes.predecessors(after);
    }

    /** Returns a cursor that was just opened, unless the replica has lost its rows before. */
    private <C> C checked(C cursor, Consumer<C> close) {
        try {
            engine.requireRows(term);
            return cursor;
        } catch (NokvException e) {
            close.accept(cursor);
            throw e;
        }
    }

    /** Returns what replicas may read without asking. Does not wait. */
    public Position position() {
        // In this order: a lock that is missed here is gone, or belongs to a later commit.
        Timestamp resolved = Timestamp.min(Timestamp.min(leased, queue.settled()), locks.oldest());
        resolved = Timestamp.min(resolved, staged().invisibleUpTo());
        return new Position(writes.resolutionsAreDurable() ? resolved : Timestamp.ZERO, engine.durableIndex());
    }

    /** Returns a {@link #position} that reaches {@code at} unless an earlier commit is still in flight. Does not wait for commits. */
    public Position positionAt(Timestamp at) {
        confirmLease(at);
        queue.markPlaced(at);
        return position();
    }

    /** Returns the start of the oldest transaction whose lock the next leader could find; {@link Timestamp#MAX} if there is none. */
    public Timestamp oldestLock() {
        requireLease();
        Timestamp oldest = Timestamp.min(locks.oldest(), staged().oldest());
        writes.awaitResolutions();
        return oldest;
    }

    /** Returns true to one caller only, which collects the counters of earlier leaders and then completes {@link #countersCollected}. */
    public boolean beginCollectingCounters() {
        return collectsCounters.compareAndSet(false, true);
    }

    public Promise<Void> countersCollected() {
        return countersCollected;
    }

    /** Returns the first of {@code count} numbers from a counter that this leadership keeps in memory. */
    public long claim(byte[] key, long floor, int count) {
        return counters.claim(key, floor, count);
    }

    /** Returns the counters for the next leadership, or null if this one has not collected those of its predecessors. Call after it has ended. */
    public @Nullable Counters countersToHandOver() {
        return countersCollected.isDone() ? counters : null;
    }

    /**
     * Drops the versions that the cluster no longer reads, and the change log up to {@code changesUpTo}. An idle region is written only a few more
     * times, until its last write is collected and its last row with a lifetime has expired, and when a version that it keeps is released. Waits.
     */
    public void collectGarbage(ReadableVersions cluster, Timestamp changesUpTo) {
        Timestamp idleSince = activity.idleSince();
        boolean isWritten = idleSince.equals(Timestamp.MAX) || engine.visibleSequence() != collectedSequence;
        if (isWritten || isCollectionDue(idleSince, cluster.safePoint()) || keepsTooMuch(cluster)) {
            safePoint.advance(cluster);
        }
        if (isWritten || passes(idleSince, collectedChanges, changesUpTo)) {
            changes.collect(changesUpTo);
            collectedChanges = changesUpTo;
        }
        sweeper.sweep();
        collectedSequence = engine.visibleSequence();
    }

    /** Durably removes all versions of the region's keys in {@code range}, whose values must be short. No version of {@code cluster} uses them. */
    public void erase(KeyRange range, ReadableVersions cluster) {
        // A node that still takes an older version for readable must get an error, and not an empty range.
        safePoint.advance(cluster);
        Range versions = VersionedKey.versionsBetween(range.from(), range.to());
        KeyRange own = new KeyRange(versions.from(), versions.to()).intersect(region.range());
        if (!own.isEmpty()) {
            WriteTicket ticket = engine.submit(new WriteBatch().deleteRange(Family.WRITE, own.from(), own.to()));
            activity.write();
            ticket.awaitDurable();
        }
    }

    private boolean isCollectionDue(Timestamp idleSince, Timestamp next) {
        long promiseMillis = node.options().longestPromiseMillis();
        Timestamp expired = Timestamp.ofMillis(idleSince.millis() + promiseMillis);
        Timestamp own = safePoint.get();
        return passes(idleSince, own, next) || passes(expired, own, next)
                || (own.isBefore(expired) && next.millis() - own.millis() >= promiseMillis);
    }

    /** Returns whether the region keeps a version that the cluster has released, or a list of versions that a merge has left. */
    private boolean keepsTooMuch(ReadableVersions cluster) {
        SafePoints own = safePoint.ofRows();
        if (!own.keepsVersions()) {
            return false;
        }
        if (!own.later().isEmpty()) {
            return own.advancedTo(cluster).later().size() < own.later().size() || hasReleased(own, cluster);
        }
        // Comparing two sets is much cheaper than subtracting them, and the cluster's set rarely changes.
        if (cluster.kept().equals(comparedKept)) {
            return false;
        }
        boolean released = hasReleased(own, cluster);
        comparedKept = released || cluster.safePoint().isBefore(own.least()) ? null : cluster.kept();
        return released;
    }

    private static boolean hasReleased(SafePoints own, ReadableVersions cluster) {
        return !own.readable().kept().minus(cluster.ranges()).isEmpty();
    }

    private static boolean passes(Timestamp mark, Timestamp from, Timestamp to) {
        return from.isBefore(mark) && !to.isBefore(mark);
    }

    /** Runs a round of the region's {@link GarbageScan}, and returns the part of the budget that it has used. Waits. */
    public long scanGarbage(long budget) {
        return scan.round(budget, () -> !closed);
    }

    private void sweepLater() {
        later("sweep", sweeper::sweep);
    }

    private void scanLater(DeadRows.Deleted rows) {
        later("deleted-rows", () -> store.learnDeleted(rows, position().resolved(), () -> !closed));
    }

    /** Runs optional work that a failure or the end of the leadership may drop. */
    private void later(String name, Runnable work) {
        if (!closed) {
            background.run(name, () -> {
                try {
                    work.run();
                } catch (NokvException _) {
                    // The next compaction or reader finds the same work.
                }
            });
        }
    }

    /** Rejects further reads; the writes under way may still end. */
    void retire() {
        closed = true;
        staged().retire();
        node.activity().remove(activity);
        filtering.stop();
    }

    @Override
    public void close() {
        retire();
        engine.close();
        background.awaitIdle();
    }
}
