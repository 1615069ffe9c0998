package io.nokv.kv;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Scheduler;
import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampOracle;
import io.nokv.control.time.Topics;
import io.nokv.kv.client.BackgroundWork;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.client.Committer;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.gc.GarbageScan;
import io.nokv.kv.gc.GarbageSweeper;
import io.nokv.kv.gc.HeldBytes;
import io.nokv.kv.gc.Lifetimes;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.gc.SpaceRecovery;
import io.nokv.kv.gc.TimestampFence;
import io.nokv.kv.gc.UndoneCommits;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.layout.KeySample;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.kv.mvcc.KeyCursor;
import io.nokv.kv.mvcc.WrittenKeys;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.ChangeLog;
import io.nokv.kv.store.CommitListener;
import io.nokv.kv.store.CommitSequencer;
import io.nokv.kv.store.KvStore;
import io.nokv.kv.store.LatchTable;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.DiskSpace;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * A transactional store in one directory: engine, timestamps and garbage collection put together. Thread-safe.
 * Calls after {@link #close} are CLOSED.
 */
public final class LocalKv implements TransactionalStore {
    /** More than a successor begins ahead of the clock where fences move slowly: see {@link TimestampOracle}. */
    private static final long NOTED_MILLIS = 30_000;
    private static final System.Logger LOG = System.getLogger(LocalKv.class.getName());

    private final Ports ports;
    private final KvOptions options;
    private final Engine engine;
    private final VersionFilter.Work filtering;
    private final TimestampOracle oracle;
    private final Lifetimes lifetimes;
    private final CommitSequencer sequencer;
    private final KvStore store;
    private final ChangeLog changes;
    private final SafePoint safePoint;
    private final GarbageSweeper sweeper;
    private final GarbageScan scan;
    private final BackgroundWork background;
    private final Committer committer;
    private final CommitProgress progress;
    private final LocalStaging large;
    private final WrittenKeys written;
    private final Staging staging;
    private final LocalRanges ranges;
    private final SpaceRecovery spaceRecovery;
    private volatile Scheduler.Timer safePointTimer;
    /** The retention period does not apply below this version. */
    private volatile Timestamp discardedBefore = Timestamp.ZERO;
    private volatile boolean closed;
    private final Timestamp fenceAtOpening;

    /** Returns the bound of the timestamps that were issued before this opening. */
    public Timestamp fenceAtOpening() {
        return fenceAtOpening;
    }

    private LocalKv(Engine engine, VersionFilter filter, KvOptions options, Ports ports) {
        Scheduler scheduler = ports.scheduler();
        this.ports = ports;
        this.options = options;
        this.engine = engine;
        this.progress = new CommitProgress(ports.clock());
        DeadRows dead = new DeadRows(options.deadRunRows(), this::scanLater);
        TimestampFence fence = new TimestampFence(engine, ports.clock());
        Timestamp before = new Timestamp(fence.load());
        this.fenceAtOpening = before;
        warnOfClock(before.millis(), ports.clock().wallMillis());
        this.oracle = engine.isEndedByFullDevice()
                ? TimestampOracle.openAtFence(fence, ports.clock(), scheduler, options.timestampWindowMillis())
                : TimestampOracle.open(fence, ports.clock(), scheduler, options.timestampWindowMillis());
        this.lifetimes = new Lifetimes(oracle, ports.clock(), fence.lastMillis(), options.longestPromiseMillis());
        fence.follow(lifetimes);
        this.sequencer = new CommitSequencer(oracle, scheduler, engine::durableSequence);
        this.changes = new ChangeLog(engine, engine);
        changes.open(before, oracle.current());
        this.safePoint = SafePoint.of(engine, scheduler);
        this.ranges = new LocalRanges(engine, safePoint, dead);
        this.sweeper = new GarbageSweeper(engine, safePoint, this::sweepLater);
        this.scan = new GarbageScan(engine, KeyRange.ALL, safePoint, sweeper);
        this.store = new KvStore(engine, engine, dead, safePoint::ofRows, lifetimes::now,
                new KvStore.RunCheck(options.minRunKeys(), _ -> false));
        this.background = new BackgroundWork(scheduler);
        LatchTable latches = new LatchTable(scheduler, options.latchStripes());
        this.written = new WrittenKeys(dead, oracle.current().value());
        this.large = new LocalStaging(engine, store, written, dead, latches, sequencer, safePoint, options, ports);
        this.committer = new Committer(engine, store, written, latches, sequencer, oracle, safePoint, large);
        this.staging = new Staging(options, ports,
                readTs -> large.begin(oracle.next(), readTs, writes -> commit(writes, null)));
        this.spaceRecovery = new SpaceRecovery(engine, ports, () -> engine.diskSpace() != DiskSpace.AMPLE,
                this::sweepLater);
        this.filtering = filter.start(KeyRange.ALL, safePoint, sweeper, !UndoneCommits.mayExist(engine));
    }

    /**
     * Opens or creates the store in {@code directory} (a path of {@code ports.vfs()}). The compaction filter of
     * {@code engineOptions} and the tail of family WRITE are replaced by this layer's. Failures are those of {@link Engine#open}.
     */
    public static LocalKv open(String directory, EngineOptions engineOptions, KvOptions options, Ports ports) {
        VersionFilter filter = new VersionFilter();
        Engine engine = Engine.open(directory, optionsOf(engineOptions, filter), ports);
        try {
            LocalKv kv = new LocalKv(engine, filter, options, ports);
            kv.scheduleSafePoint();
            kv.large.resolveLater();
            kv.spaceRecovery.start();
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

    /** Logs a warning if the clock is far behind the newest version. */
    public static void warnOfClock(long lastMillis, long nowMillis) {
        if (lastMillis - nowMillis > NOTED_MILLIS) {
            LOG.log(System.Logger.Level.WARNING,
                    "the system time {0} is earlier than the time of the latest stored version, {1},"
                            + " so the clock is or was "
                            + "wrong. New versions continue from the stored one; "
                            + "historical queries by time are inaccurate until the clock catches up",
                    Instant.ofEpochMilli(nowMillis), Instant.ofEpochMilli(lastMillis));
        }
    }

    private void scheduleSafePoint() {
        safePointTimer = ports.scheduler().after(options.safePointIntervalMillis() * 1_000_000L, "safe-point", () -> {
            if (closed) {
                return;
            }
            large.resolveLater();
            background.run("safe-point-move", () -> {
                try {
                    advanceSafePoint();
                    collectChanges();
                } catch (NokvException e) {
                    LOG.log(System.Logger.Level.DEBUG, "cannot advance the safe point until the next round", e);
                }
                try {
                    sweeper.sweep();
                    scan.round(GarbageScan.ROWS_PER_ROUND, () -> !closed);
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
                store.learnDeleted(rows, now, () -> !closed);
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
    }

    /** A version at which every acknowledged commit is visible and everything visible is durable. */
    @Override
    public Timestamp readVersion() {
        requireOpen();
        oracle.catchUp();
        return sequencer.readVersion();
    }

    /**
     * A version at which every commit that was told to {@code ordered} of {@link #commit} is visible, with others that are not durable
     * yet. Of what is visible a crash undoes the latest.
     */
    @Override
    public Timestamp orderedVersion() {
        requireOpen();
        oracle.catchUp();
        return sequencer.orderedVersion();
    }

    /** Reads at {@code version}, which {@link #orderedVersion} gave. */
    @Override
    public RowReader readerAtOrderedVersion(Timestamp version) {
        requireOpen();
        return reader(version);
    }

    private RowReader reader(Timestamp version) {
        return large.staged().over(new SnapshotReader(store, version), KeyRange.ALL);
    }

    /**
     * Reads at {@code version}. Waits for commits at or below it that are under way.
     *
     * @throws NokvException VERSION_TOO_OLD if it is not kept, INVALID_ARGUMENT ahead of the clock
     */
    @Override
    public RowReader readerAt(Timestamp version) {
        requireOpen();
        safePoint.check(version);
        requireNotAhead(version);
        sequencer.awaitReadable(version);
        return reader(version);
    }

    private void requireNotAhead(Timestamp version) {
        if (oracle.isAhead(version)) {
            throw NokvException.invalid("cannot read version " + version.value()
                    + ", which is in the future; the current version is " + oracle.current().value());
        }
    }

    /** Reads at {@code version}, which {@link #readVersion} gave. */
    @Override
    public RowReader readerAtReadVersion(Timestamp version) {
        requireOpen();
        return reader(version);
    }

    /**
     * Commits all of {@code mutations} or nothing, durably; see {@link Committer#commit}.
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
        progress.begin();
        try {
            return committer.commit(writes, ordered);
        } finally {
            progress.end();
        }
    }

    @Override
    public CommitAnswer commitDeferred(WriteSet writes, Consumer<Runnable> durability) {
        requireOpen();
        progress.begin();
        try {
            return committer.commitDeferred(writes, wait -> durability.accept(() -> awaitDeferred(wait)));
        } finally {
            progress.end();
        }
    }

    private void awaitDeferred(Runnable wait) {
        progress.begin();
        try {
            wait.run();
        } finally {
            progress.end();
        }
    }

    /** Returns why commits have stalled, or null. It compares successive calls, so call it at least every two seconds. Does not wait. */
    public String commitProblem() {
        return progress.check();
    }

    @Override
    public void requireSpace(DiskSpace tolerated, Iterable<byte[]> keys) {
        DiskSpace space = engine.diskSpace();
        if (space.isWorseThan(tolerated)) {
            throw space.rejection("the disk");
        }
    }

    @Override
    public Staging staging() {
        return staging;
    }

    public LocalRanges ranges() {
        requireOpen();
        return ranges;
    }

    /** Returns the row versions that are written. Those of a large transaction follow its commit; see {@link #showsSegments}. */
    public WrittenKeys writtenKeys() {
        return written;
    }

    /** Returns whether a reader at {@code version} sees writes of a large transaction that are not yet row versions. */
    public boolean showsSegments(Timestamp version) {
        return large.staged().isVisible(KeyRange.ALL, version);
    }

    /** Returns the number of unresolved segments of large transactions. */
    public int segments() {
        return large.staged().segments();
    }

    @Override
    public ChangeMarks marks() {
        return committer.marks();
    }

    @Override
    public SafePoint versions() {
        return safePoint;
    }

    @Override
    public void sample(HeldBytes estimate) {
        requireOpen();
        estimate.sample(engine, Range.ALL, HeldBytes.SAMPLE_BYTES);
    }

    @Override
    public List<byte[]> sampleKeys(byte[] from, byte[] to, int count) {
        requireOpen();
        return KeySample.of(engine, VersionedKey.versionsBetween(from, to), count).keys();
    }

    /** Adds a listener for annotated commits that become durable from now on. */
    @Override
    public void listen(CommitListener listener) {
        sequencer.listen(listener);
    }

    /**
     * Moves the safe point as far as retention and holds allow, durably. Happens by itself from time to time.
     *
     * @return where it is now
     */
    public Timestamp advanceSafePoint() {
        requireOpen();
        // In this order: a transaction whose segments are missed here commits above the wanted version.
        Timestamp wanted = oldestWanted();
        return safePoint.pullAndAdvance(Timestamp.min(wanted, large.staged().oldest())).safePoint();
    }

    @Override
    public Timestamp retainedFrom() {
        return oldestWanted();
    }

    private void collectChanges() {
        // In this order: a journal that starts later needs no change up to the retained version.
        Timestamp retained = oldestWanted();
        changes.collect(Timestamp.min(retained, safePoint.durableHolds().changesNeededAfter().get()));
    }

    private Timestamp oldestWanted() {
        return Timestamp.max(discardedBefore,
                Timestamp.min(Timestamp.ofMillis(lifetimes.now() - options.retentionMillis()), readVersion()));
    }

    /** Ends the retention period of all historical versions, whatever the clock shows. Held versions stay. */
    public void discardHistory() {
        discardedBefore = readVersion();
        advanceSafePoint();
    }

    /**
     * What was committed above {@code after}, up to {@code last}, with annotations; close it. Waits for commits under way.
     * VERSION_TOO_OLD when some of that may be gone, INVALID_ARGUMENT when {@code last} is ahead of the clock.
     */
    @Override
    public ChangeLog.Changes changes(Timestamp after, Timestamp last) {
        requireOpen();
        requireNotAhead(last);
        sequencer.awaitReadable(last);
        return changes.read(after, last);
    }

    /** Invalidates the cursors between the last change and the current version, durably. No commit may be in flight. */
    public void expireCursorsAfterLastChange() {
        engine().write(ChangeLog.noteOpening(new WriteBatch(), ChangeLog.last(engine()), readVersion()),
                Durability.FSYNC);
    }

    /** As {@link KvStore#changedKeys}; null while a large commit in the range is unresolved. Waits for commits in flight. */
    @Override
    public KeyCursor changedKeys(byte[] from, byte[] to, Timestamp after, Timestamp last) {
        requireOpen();
        requireNotAhead(last);
        sequencer.awaitReadable(last);
        KeyRange range = new KeyRange(from, to);
        return large.staged().isVisible(range, last) ? null : store.changedKeys(range, after, last);
    }

    /** Moves the safe point and removes all history below it now. Rewrites everything; for tests and maintenance. */
    public void collectGarbage() {
        advanceSafePoint();
        collectChanges();
        engine.flush();
        engine.compact(Family.WRITE, Range.ALL);
        sweeper.sweep();
        engine.flush();
        engine.compact(Family.WRITE, Range.ALL);
        engine.compact(Family.DEFAULT, Range.ALL);
    }

    /** Waits until nothing runs that outlives the call it was started by. */
    public void awaitBackground() {
        large.awaitIdle();
        background.awaitIdle();
    }

    /** For what must look below: statistics, tests. */
    public Engine engine() {
        return engine;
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
        spaceRecovery.close();
        filtering.stop();
        Scheduler.Timer timer = safePointTimer;
        if (timer != null) {
            timer.cancel();
        }
        try {
            large.close();
            background.awaitIdle();
            oracle.close();
        } catch (NokvException e) {
            // An engine that takes no writes keeps the fence where it is, which is safe.
        } finally {
            engine.close();
        }
    }
}
