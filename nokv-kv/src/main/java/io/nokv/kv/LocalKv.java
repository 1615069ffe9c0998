package io.nokv.kv;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Scheduler;
import io.nokv.control.route.LocalRouteTable;
import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Horizon;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampOracle;
import io.nokv.control.time.Topics;
import io.nokv.kv.client.BackgroundWork;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.client.Committer;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.gc.GarbageSweeper;
import io.nokv.kv.gc.Lifetimes;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.gc.TimestampFence;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.mvcc.ChangedKeys;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.kv.mvcc.VersionScan;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.replica.ReplicaKv;
import io.nokv.kv.replica.ReplicatedEngine;
import io.nokv.kv.shared.Ballot;
import io.nokv.kv.shared.SharedCommits;
import io.nokv.kv.shared.Stores;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.ChangeLog;
import io.nokv.kv.store.CommitListener;
import io.nokv.kv.store.CommitSequencer;
import io.nokv.kv.store.KvStore;
import io.nokv.kv.store.LatchTable;
import io.nokv.kv.store.LockIndex;
import io.nokv.kv.store.SharedParts;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.raft.log.ApplyObserver;
import io.nokv.raft.log.RegionStore;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * A transactional store in one directory: engine, regions, timestamps and garbage collection put together. Thread-safe.
 * Calls after {@link #close} are CLOSED.
 */
public final class LocalKv implements TransactionalStore {
    private static final long STORE_ID = 1;

    private final Ports ports;
    private final KvOptions options;
    /** Of this store, whoever writes to it. */
    private final Engine engine;
    private final Engine written;
    private final VersionFilter.Work filtering;
    private final Runnable beforeAll;
    private final Horizon horizon;
    private final RegionStore regions;
    private final LocalRouteTable routes;
    private final TimestampOracle oracle;
    private final Lifetimes lifetimes;
    private final CommitSequencer sequencer;
    private final LockIndex locks;
    private final KvStore store;
    private final SharedParts parts;
    private final SharedCommits shared;
    private final ChangeLog changes;
    private final SafePoint safePoint;
    private final GarbageSweeper sweeper;
    private final BackgroundWork background;
    private final Committer committer;
    private volatile Scheduler.Timer safePointTimer;
    private volatile boolean closed;

    /** Rows that expire are promised no more than this. */
    private static final long LONGEST_TTL_MILLIS = 3_600_000;
    /** More than a successor begins ahead of the clock where fences move slowly: see {@link TimestampOracle}. */
    private static final long NOTED_MILLIS = 30_000;
    private static final System.Logger LOG = System.getLogger(LocalKv.class.getName());

    /**
     * @param written what this writes to, and {@code engine} what shows its writes once they are durable; may be the same
     * @param beforeAll runs before every call; what it throws is thrown there
     * @param horizon null when there are no other stores whose versions these follow
     * @param others that transactions may have parts in
     */
    private LocalKv(Engine written, Engine engine, VersionFilter filter, KvOptions options, Ports ports,
            Runnable beforeAll, Horizon horizon, Stores others) {
        Scheduler scheduler = ports.scheduler();
        this.beforeAll = beforeAll;
        this.horizon = horizon;
        this.written = written;
        this.ports = ports;
        this.options = options;
        this.engine = engine;
        this.locks = new LockIndex(written);
        DeadRows dead = new DeadRows(options.deadRunRows(), this::scanLater);
        ApplyObserver observer = locks;
        if (written instanceof ReplicatedEngine replicated) {
            replicated.observe(dead);
        } else {
            observer = locks.andThen(dead);
        }
        this.regions = RegionStore.open(written, observer, scheduler, STORE_ID);
        this.routes = new LocalRouteTable(regions::descriptors);
        TimestampFence fence = new TimestampFence(written, ports.clock());
        Timestamp before = new Timestamp(fence.load());
        warnOfClock(before.millis(), ports.clock().wallMillis());
        this.oracle = written.isEndedByFullDevice()
                ? TimestampOracle.openAtFence(fence, ports.clock(), scheduler, options.timestampWindowMillis())
                : TimestampOracle.open(fence, ports.clock(), scheduler, options.timestampWindowMillis());
        this.lifetimes = new Lifetimes(oracle, ports.clock(), fence.lastMillis(),
                Math.max(options.retentionMillis(), LONGEST_TTL_MILLIS));
        fence.follow(lifetimes);
        this.sequencer = new CommitSequencer(oracle, scheduler, written::durableSequence);
        this.changes = new ChangeLog(written, engine, before, oracle.current());
        this.safePoint = SafePoint.of(written, scheduler);
        this.sweeper = new GarbageSweeper(written, safePoint, this::sweepLater);
        this.parts = new SharedParts(written, scheduler);
        this.store = new KvStore(written, engine, regions, locks, dead, parts,
                new LatchTable(scheduler, options.latchStripes()),
                sequencer, oracle, safePoint, lifetimes);
        this.background = new BackgroundWork(scheduler);
        this.shared = new SharedCommits(store, parts, written, oracle, scheduler, background, others,
                key -> range().contains(VersionedKey.escapedBeginning(key)),
                () -> regions.descriptors().getFirst().header(), this::requireOpen);
        this.committer = new Committer(store, routes, sequencer, oracle, ports, background, options.lockTtlMillis());
        this.filtering = filter.start(range(), safePoint, sweeper, written == engine);
    }

    /**
     * Opens or creates the store in {@code directory} (a path of {@code ports.vfs()}). The compaction filter of
     * {@code engineOptions} and the tail of family WRITE are replaced by this layer's. Failures are those of {@link Engine#open}.
     */
    public static LocalKv open(String directory, EngineOptions engineOptions, KvOptions options, Ports ports) {
        VersionFilter filter = new VersionFilter();
        Engine engine = Engine.open(directory, optionsOf(engineOptions, filter), ports);
        try {
            LocalKv kv = new LocalKv(engine, engine, filter, options, ports, () -> {}, null, Stores.none());
            kv.scheduleSafePoint();
            return kv;
        } catch (RuntimeException | Error e) {
            engine.close();
            throw e;
        }
    }

    /** What the engine of a store needs: its garbage is told by {@code filter}. */
    public static EngineOptions optionsOf(EngineOptions options, VersionFilter filter) {
        return options.withCompactionFilter(filter).withTail(Family.WRITE, VersionedKey.TIMESTAMP_BYTES);
    }

    /**
     * Opens the store that a region holds, for as long as this node leads it. Closing it leaves the engine below open.
     *
     * @param filter of the engine below, which has {@link #optionsOf}
     * @param lease runs before every call; throws when this node does not lead any more
     * @param horizon of the node; versions follow it when the region is one of several
     * @param others the other regions. Before anything else, {@link SharedCommits#recover} is to find out what became of transactions over several
     */
    public static LocalKv lead(ReplicatedEngine engine, VersionFilter filter, KvOptions options, Ports ports,
            Runnable lease, Horizon horizon, Stores others) {
        LocalKv kv = new LocalKv(engine, engine.applied(), filter, options, ports, lease,
                engine.range().equals(KeyRange.ALL) ? null : horizon, others);
        kv.scheduleSafePoint();
        return kv;
    }

    private static void warnOfClock(long lastMillis, long nowMillis) {
        if (lastMillis - nowMillis > NOTED_MILLIS) {
            LOG.log(System.Logger.Level.WARNING,
                    "the clock says {0}, but the newest version is of {1}: one of them was wrong. Versions count on from there"
                            + " until the clock has caught up; reads of the past by time are off for as long",
                    Instant.ofEpochMilli(nowMillis), Instant.ofEpochMilli(lastMillis));
        }
    }

    private void scheduleSafePoint() {
        safePointTimer = ports.scheduler().after(options.safePointIntervalMillis() * 1_000_000L, "safe-point", () -> {
            if (closed) {
                return;
            }
            background.run("safe-point-move", () -> {
                try {
                    advanceSafePoint();
                    changes.collect(oldestWanted());
                    sweeper.sweep();
                } catch (NokvException e) {
                    // The engine takes no writes: nothing is dropped then, and writers hear of it themselves.
                    return;
                }
            });
            scheduleSafePoint();
        });
    }

    private void sweepLater() {
        if (!closed) {
            background.run("sweep", () -> {
                try {
                    sweeper.sweep();
                } catch (NokvException e) {
                    // As when the safe point cannot be moved.
                    return;
                }
            });
        }
    }

    /** Sees to it that {@link DeadRows} knows them before a reader has to walk through them; no longer than they are worth. */
    private void scanLater(DeadRows.Deleted rows) {
        background.run("deleted-rows", () -> {
            try {
                Timestamp now = oracle.current();
                sequencer.awaitReadable(now);
                try (VersionScan scan = store.scanPastLocks(rows.from(), rows.to(), now)) {
                    long alive = 0;
                    while (!closed && alive < rows.rows() && scan.next()) {
                        alive++;
                    }
                }
            } catch (NokvException e) {
                // Then the next reader does it.
                return;
            }
        });
    }

    /** CLOSED after {@link #close}. */
    @Override
    public void requireOpen() {
        if (closed) {
            throw new NokvException(FailureCode.CLOSED, "the store is closed");
        }
        beforeAll.run();
    }

    /** A version at which every acknowledged commit is visible and everything visible is durable. */
    @Override
    public Timestamp readVersion() {
        requireOpen();
        oracle.catchUp();
        if (horizon == null) {
            return sequencer.readVersion();
        }
        horizon.pull(oracle);
        Timestamp version = sequencer.readVersion();
        horizon.saw(version);
        return version;
    }

    /**
     * A version at which every commit that was told to {@code ordered} of {@link #commit} is visible, with others that are not durable
     * yet. Of what is visible a crash undoes the latest.
     */
    @Override
    public Timestamp orderedVersion() {
        requireOpen();
        oracle.catchUp();
        if (horizon != null) {
            horizon.pull(oracle);
        }
        return sequencer.orderedVersion();
    }

    /** Reads at {@code version}, which {@link #orderedVersion} gave. */
    @Override
    public SnapshotReader readerAtOrderedVersion(Timestamp version) {
        requireOpen();
        return committer.orderedReader(version);
    }

    /**
     * A {@link #readVersion}, and how far a replica of the region must be to read at it. For a store that {@link #lead leads} one.
     *
     * @param wanted the version is not below, unless this is ahead of the clock: commits that are under way there are waited for
     */
    public ReplicaKv.Position position(Timestamp wanted) {
        Timestamp version = readVersion();
        if (wanted.isAfter(version) && !oracle.isAhead(wanted)) {
            store.awaitReadable(wanted);
            version = wanted;
        }
        return new ReplicaKv.Position(version, ((ReplicatedEngine) written).durableIndex());
    }

    /**
     * Reads at {@code version}. Waits for commits at or below it that are under way.
     *
     * @throws NokvException VERSION_TOO_OLD below the safe point, INVALID_ARGUMENT ahead of the clock
     */
    @Override
    public SnapshotReader readerAt(Timestamp version) {
        requireOpen();
        safePoint.check(version);
        if (horizon != null) {
            horizon.pull(oracle);
        }
        requireNotAhead(version);
        store.awaitReadable(version);
        return committer.reader(version);
    }

    private void requireNotAhead(Timestamp version) {
        if (oracle.isAhead(version)) {
            throw NokvException.invalid("version " + version.value() + " is ahead of the store's clock at "
                    + oracle.current().value());
        }
    }

    /** Reads at {@code version}, which {@link #readVersion} gave. */
    @Override
    public SnapshotReader readerAtReadVersion(Timestamp version) {
        requireOpen();
        return committer.reader(version);
    }

    /**
     * Commits all of {@code mutations} or nothing, durably; see {@link Committer#commit}. The commit is above all versions that the node has heard of.
     *
     * @param readTs what the transaction saw; held by {@link #hold} meanwhile
     * @param annotation for the commit listeners and the change log, or null
     */
    public CommitAnswer commit(Timestamp readTs, List<Mutation> mutations, Annotation annotation) {
        return commit(new WriteSet(readTs, mutations, annotation, Topics.NONE), null);
    }

    /**
     * The same.
     *
     * @param ordered is told the version when {@link #orderedVersion} has reached it: a crash may undo the commit until this returns, with
     *     all later ones. Not told of all; null for nobody
     */
    @Override
    public CommitAnswer commit(WriteSet writes, Consumer<Timestamp> ordered) {
        requireOpen();
        if (horizon != null) {
            horizon.pull(oracle);
        }
        return seen(committer.commit(writes, ordered == null || horizon == null
                ? ordered
                : commitTs -> {
                    horizon.saw(commitTs);
                    ordered.accept(commitTs);
                }));
    }

    @Override
    public ChangeMarks marks() {
        return store.marks();
    }

    private CommitAnswer seen(CommitAnswer answer) {
        if (horizon != null && answer instanceof CommitAnswer.Committed(Timestamp commitTs)) {
            horizon.saw(commitTs);
        }
        return answer;
    }

    /** As {@link #commit}, of a part of a transaction over several stores; see {@link SharedCommits#commit}. */
    @Override
    public CommitAnswer commitPart(Timestamp readTs, List<Mutation> mutations, Annotation annotation, Ballot ballot) {
        requireOpen();
        return seen(shared.commit(readTs, mutations, annotation, ballot));
    }

    /** Parts of transactions over several stores. */
    public SharedCommits shared() {
        return shared;
    }

    /** Holds the safe point at or below {@code version} until closed; VERSION_TOO_OLD when it is past that. */
    @Override
    public SafePoint.Hold hold(Timestamp version, String holder) {
        requireOpen();
        return safePoint.hold(version, holder);
    }

    /** Versions below this may be gone. */
    @Override
    public Timestamp safePoint() {
        return safePoint.get();
    }

    /** Who holds the safe point back, oldest version first. */
    @Override
    public List<SafePoint.Hold> holds() {
        return safePoint.holds();
    }

    /** Adds a listener for annotated commits that become durable from now on. */
    @Override
    public void listen(CommitListener listener) {
        sequencer.listen(listener);
    }

    /**
     * Moves the safe point as far as retention, holds and locks allow, durably. Happens by itself from time to time.
     *
     * @return where it is now
     */
    public Timestamp advanceSafePoint() {
        requireOpen();
        return safePoint.advance(Timestamp.min(oldestWanted(), Timestamp.min(locks.oldest(), parts.oldest())));
    }

    private Timestamp oldestWanted() {
        return Timestamp.min(Timestamp.ofMillis(lifetimes.now() - options.retentionMillis()), readVersion());
    }

    /**
     * What was committed above {@code after}, up to {@code last}, with annotations; close it. Waits for commits under way.
     * VERSION_TOO_OLD when some of that may be gone, INVALID_ARGUMENT when {@code last} is ahead of the clock.
     */
    @Override
    public ChangeLog.Changes changes(Timestamp after, Timestamp last) {
        requireOpen();
        requireNotAhead(last);
        store.awaitReadable(last);
        if (written instanceof ReplicatedEngine replicated) {
            replicated.changeLog().await();
        }
        return changes.read(after, last);
    }

    /** As {@link KvStore#changedKeys}. Waits for commits under way. */
    @Override
    public ChangedKeys changedKeys(byte[] from, byte[] to, Timestamp after, Timestamp last) {
        requireOpen();
        requireNotAhead(last);
        store.awaitReadable(last);
        return store.changedKeys(from, to, after, last);
    }

    /** Moves the safe point and removes all history below it now. Rewrites everything; for tests and maintenance. */
    public void collectGarbage() {
        advanceSafePoint();
        changes.collect(oldestWanted());
        engine.flush();
        engine.compact(Family.WRITE, Range.ALL);
        sweeper.sweep();
        engine.flush();
        engine.compact(Family.WRITE, Range.ALL);
        engine.compact(Family.DEFAULT, Range.ALL);
    }

    /** Splits the region that holds {@code key} there. */
    public void split(byte[] key, long newRegionId) {
        requireOpen();
        routes.refresh();
        regions.split(routes.locate(key).id(), key, newRegionId);
        routes.refresh();
    }

    /** The regions, by range. */
    public List<RegionDescriptor> regions() {
        return regions.descriptors();
    }

    /** How many commits since the opening were over several regions, and so took two phases. */
    public long commitsOverRegions() {
        return committer.overRegions();
    }

    /** How many locks there are; those of dead transactions stay until somebody meets them. */
    public int lockCount() {
        return locks.size();
    }

    /** Waits until nothing runs that outlives the call it was started by, such as committing secondary keys. */
    public void awaitBackground() {
        background.awaitIdle();
    }

    /** For what must look below: statistics, tests. */
    public Engine engine() {
        return engine;
    }

    /** What of the keys of {@link #engine} belongs to this store. */
    @Override
    public KeyRange range() {
        return written instanceof ReplicatedEngine replicated ? replicated.range() : KeyRange.ALL;
    }

    /** What this writes to. Where a region holds the store, what is written here comes to all replicas. */
    public Engine written() {
        return written;
    }

    /** Below the client: for tests of the protocol itself. */
    public KvStore store() {
        return store;
    }

    public TimestampOracle oracle() {
        return oracle;
    }

    public CommitSequencer sequencer() {
        return sequencer;
    }

    /** Waits for work in the background, then closes the engine. Idempotent; nothing that was acknowledged is lost. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        shared.close();
        filtering.stop();
        Scheduler.Timer timer = safePointTimer;
        if (timer != null) {
            timer.cancel();
        }
        try {
            background.awaitIdle();
            oracle.close();
        } catch (NokvException e) {
            // An engine that takes no writes keeps the fence where it is, which is safe.
        } finally {
            written.close();
        }
    }
}
