package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatGate;
import io.nokv.base.port.StatementScope;
import io.nokv.base.port.TimeLimit;
import io.nokv.base.system.WaitFree;
import io.nokv.control.regions.Boundary;
import io.nokv.control.route.RegionOutages;
import io.nokv.control.route.Route;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.kv.Staging;
import io.nokv.kv.TransactionalStore;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.HeldBytes;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.mvcc.KeyCursor;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.replica.CompleteVersion;
import io.nokv.kv.store.CommitListener;
import io.nokv.kv.store.CommittedChanges;
import io.nokv.kv.store.StoredRow;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.DiskSpace;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.store.RaftStore;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rows of a whole cluster, for the namespace on one node. It keeps only caches. Thread-safe. */
public final class ClusterKv implements TransactionalStore, FormatGate {
    /** A version that is ahead of the root by less is waited for, because a client may have made it from its own clock. */
    private static final long SKEW_MILLIS = 250;
    /** Readers who accept a stale version have it renewed at this age, so that their bound is left for a time without a leader. */
    private static final long REFRESH_NANOS = 200_000_000L;
    private static final long CATCH_UP_NANOS = 1_000_000_000L;

    /** A version that the replicas of this node have, with everything that was acknowledged before a moment of the monotonic clock. */
    private record Recent(Timestamp version, long asOfNanos) {}

    private final Regions regions;
    private final TimestampClient timestamps;
    private final RegionReads reads;
    private final ReplicaCatchUp replicas;
    private final CommitClient commits;
    private final Staging staging;
    private final MergedChangeLog log;
    private final FilteredChangeLog filteredLog;
    private final SafePoint safePoint;
    private final GarbageCollection garbage;
    private final Claims claims;
    private final KvNode.Host host;
    private final ClusterSpace space;
    private final SurvivingReplicas survivors;
    private final Supplier<ClusterExport> exports;
    private final RegionFragments fragments;
    private final RangeBatches batches;
    private final LeaderCalls leaderCalls;
    private final SpaceEstimates estimates;
    private final RegionSamples samples;
    private final Speculation speculation;
    private final RangeErasure erasure;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private volatile @Nullable Recent recent;
    /** The latest version at the first check of the marks. Older commits may lack topics that were added later. */
    private volatile Timestamp marksSince = Timestamp.ZERO;
    private volatile Consumer<KeyRange> leadershipListener = _ -> {};
    private volatile boolean closed;

    ClusterKv(Regions regions, TimestampClient timestamps, RegionReads reads, ReplicaCatchUp replicas,
            CommitClient commits, Staging staging,
            MergedChangeLog log, FilteredChangeLog filteredLog, GarbageCollection garbage,
            Claims claims, Supplier<ClusterExport> exports, SurvivingReplicas survivors, ClusterSpace space,
            LeaderCalls leaderCalls, KvNode.Host host) {
        this.survivors = survivors;
        this.leaderCalls = leaderCalls;
        this.host = host;
        this.space = space;
        this.regions = regions;
        this.timestamps = timestamps;
        this.reads = reads;
        this.replicas = replicas;
        this.commits = commits;
        this.staging = staging;
        this.log = log;
        this.filteredLog = filteredLog;
        this.safePoint = garbage.holds();
        this.garbage = garbage;
        this.claims = claims;
        this.exports = exports;
        this.fragments = new RegionFragments(regions, reads, host);
        this.batches = new RangeBatches(regions, reads);
        this.estimates = new SpaceEstimates(regions);
        this.samples = new RegionSamples(regions);
        this.speculation = new Speculation(regions, timestamps, reads);
        this.erasure = new RangeErasure(regions);
    }

    /** Returns whether the marks are complete up to a version, and all later commits announce their topics. */
    public boolean hasCompleteMarks(long version) {
        Timestamp latest = timestamps.latest();
        if (marksSince.equals(Timestamp.ZERO)) {
            marksSince = latest;
        }
        return version >= marksSince.value() && version <= latest.value();
    }

    @Override
    public @Nullable String pendingUpgrade(int format) {
        return host.pendingUpgrade(format);
    }

    @Override
    public void finalizeUpgrade() {
        host.finalizeUpgrade();
    }

    @Override
    public void requireOpen() {
        if (closed) {
            throw new NokvException(FailureCode.CLOSED, "the store is closed");
        }
    }

    @Override
    public Timestamp readVersion() {
        requireOpen();
        StatementScope statement = StatementScope.current();
        if (statement == null) {
            return timestamps.now(regions.clientPatience());
        }
        Route root = regions.router().routes().get(Bytes.EMPTY);
        Timestamp version = timestamps.now(root != null && reads.hasReplica(root), regions.clientPatience());
        statement.record(version.value());
        return version;
    }

    /** Returns a version with every commit that was acknowledged more than {@code maxStalenessNanos} ago, if possible without asking another node. */
    public Timestamp recentVersion(long maxStalenessNanos) {
        requireOpen();
        Recent last = recent;
        long age = last == null ? Long.MAX_VALUE : regions.ports().clock().monotonicNanos() - last.asOfNanos;
        if (last != null && age <= maxStalenessNanos && !last.version.isBefore(safePoint.get())) {
            if (age > Math.min(maxStalenessNanos / 2, REFRESH_NANOS) && refreshing.compareAndSet(false, true)) {
                regions.ports().scheduler().execute("recent-version", () -> refresh(Math.min(age, REFRESH_NANOS) / 2));
            }
            return last.version;
        }
        WaitFree.refuse();
        Timestamp refreshed = refreshing.compareAndSet(false, true) ? refresh(0) : null;
        return refreshed == null ? readVersion() : refreshed;
    }

    private @Nullable Timestamp refresh(long maxAgeNanos) {
        try {
            return catchUp(regions.patience(Math.min(CATCH_UP_NANOS, TimeLimit.leftNanos())), maxAgeNanos, false)
                    .version();
        } catch (NokvException _) {
            // A reader whose bound is over goes to the leaders.
            return null;
        } finally {
            refreshing.set(false);
        }
    }

    /**
     * Waits until this node has a replica of every region, each with everything that was acknowledged before the call. Returns a version up to which they
     * are complete. OVERLOADED if that takes longer than {@code timeoutNanos}.
     */
    public Timestamp catchUp(long timeoutNanos) {
        return catchUp(regions.patience(timeoutNanos), 0, true).version();
    }

    /** As {@link #catchUp(long)}, for the replicas that this node has. They may lack what was acknowledged in the last {@code maxAgeNanos}. */
    public CompleteVersion catchUpOwn(long maxAgeNanos, long timeoutNanos) {
        return catchUp(regions.patience(timeoutNanos), maxAgeNanos, false);
    }

    /** Waits until this node's replica of the region of {@code key} has everything that was acknowledged before the call. OVERLOADED otherwise. */
    public void catchUp(byte[] key, long timeoutNanos) {
        Patience patience = regions.patience(timeoutNanos);
        Timestamp version = timestamps.now(patience);
        regions.router().retry(Regions.place(key), patience, route -> {
            reads.catchUp(route, version, patience);
            return route;
        });
    }

    private CompleteVersion catchUp(Patience patience, long maxAgeNanos, boolean needsAll) {
        long nowNanos = regions.ports().clock().monotonicNanos();
        ReplicaCatchUp.Reached reached = needsAll || replicas.hasStore()
                ? replicas.run(maxAgeNanos, needsAll, patience)
                : new ReplicaCatchUp.Reached(new CompleteVersion(timestamps.now(patience), List.of()), nowNanos);
        Timestamp version = reached.complete().version();
        synchronized (this) {
            Recent before = recent;
            recent = before != null && before.version.isAfter(version)
                    ? before
                    : new Recent(version, reached.asOfNanos());
        }
        return reached.complete();
    }

    @Override
    public RowReader readerAt(Timestamp version) {
        requireIssued(version);
        safePoint.check(version);
        return readerAtReadVersion(version);
    }

    /** A commit could still get a timestamp below a version that the root has not passed. */
    private void requireIssued(Timestamp version) {
        requireOpen();
        if (!version.isAfter(timestamps.latest())) {
            return;
        }
        Patience patience = regions.clientPatience();
        Timestamp now = timestamps.now(patience);
        Patience skew = regions.patience(2 * SKEW_MILLIS * 1_000_000L);
        while (version.isAfter(timestamps.latest())) {
            if (version.millis() - now.millis() > SKEW_MILLIS || skew.isOver()) {
                throw NokvException
                        .invalid("cannot read version " + version.value()
                                + ", which is in the future; the current version is " + now.value());
            }
            skew.pause();
            now = timestamps.now(patience);
        }
    }

    @Override
    public RowReader readerAtReadVersion(Timestamp version) {
        requireOpen();
        if (StatementScope.currentSpeculation() instanceof ReadSpeculation running
                && running.version() == version.value()) {
            return running.reader();
        }
        return new ClusterReader(regions, reads, version, version.value() == StatementScope.currentVersion());
    }

    /**
     * Returns a reader at this node's last known version, or null if the caller should request a new one. A read throws
     * {@link io.nokv.base.error.StaleVersionException} rather than miss a commit that was acknowledged before this call.
     */
    public @Nullable RowReader speculativeReader() {
        requireOpen();
        return speculation.reader();
    }

    /** Returns the version at which the current statement reads without waiting for a timestamp, or 0. See {@link StatementScope#speculate}. */
    public long speculativeVersion() {
        requireOpen();
        return StatementScope.speculate(() -> speculation.startRead(safePoint));
    }

    /** Removes all versions of a range of keys that no readable version uses and that is never written again. */
    public void erase(byte[] from, byte[] to) {
        requireOpen();
        erasure.erase(new KeyRange(from, to), safePoint.readable());
    }

    /** Never tells {@code ordered}: a cluster answers only what is durable. */
    @Override
    public CommitAnswer commit(WriteSet writes, @Nullable Consumer<Timestamp> ordered) {
        requireOpen();
        return commits.commit(writes);
    }

    /** Commits through the leader of the transaction's row locks. The result is {@link CommitAnswer.Busy} if that leader rejects the commit. */
    public CommitAnswer commitThrough(WriteSet writes, CommitRelay relay) {
        requireOpen();
        return commits.commit(writes, relay);
    }

    @Override
    public long maxBatchBytes() {
        return RaftStore.MAX_COMMAND_BYTES;
    }

    /** A commit writes one batch in each region. */
    @Override
    public long largestBatchBytes(List<Mutation> mutations) {
        return regions.group(mutations, Mutation::key, regions.clientPatience()).stream()
                .mapToLong(group -> Mutation.writtenBytes(group.items())).max().orElse(0);
    }

    @Override
    public void requireSpace(DiskSpace tolerated, @Nullable Iterable<byte[]> keys) {
        space.require(tolerated, keys);
    }

    @Override
    public Staging staging() {
        return staging;
    }

    @Override
    public ChangeMarks marks() {
        return timestamps.marks();
    }

    @Override
    public void confirmHold(Timestamp version) {
        GarbageCollection.Pin pin = garbage.pin("confirmation of a hold", regions.clientPatience());
        pin.hold().close();
        pin.readable().check(version);
    }

    @Override
    public SafePoint versions() {
        return safePoint;
    }

    @Override
    public Timestamp retainedFrom() {
        return garbage.retained();
    }

    @Override
    public void sample(HeldBytes estimate) {
        requireOpen();
        estimates.addTo(estimate);
    }

    @Override
    public List<byte[]> sampleKeys(byte[] from, byte[] to, int count) {
        requireOpen();
        return samples.of(from, to, count);
    }

    /** A cluster pushes no commits; see {@link #changeWaiter}. */
    @Override
    public void listen(CommitListener listener) {}

    @Override
    public CommittedChanges changes(Timestamp after, Timestamp last) {
        StatementScope.bypassSpeculation();
        requireIssued(last);
        return log.changes(after, last);
    }

    /** Sets the format of annotations. Call it before the first commit with one. */
    public void useChangeFormat(ChangeFormat format) {
        filteredLog.placement().use(format);
    }

    /** Returns the changes above {@code after}, up to {@code last}, that a query selects. It needs only the regions of the query, and the root. */
    public CommittedChanges changes(ChangeFormat.Query query, Timestamp after, Timestamp last) {
        StatementScope.bypassSpeculation();
        requireIssued(last);
        return filteredLog.changes(query, after, last);
    }

    public ChangeWaiter changeWaiter(ChangeFormat.Query query) {
        return filteredLog.waiter(query);
    }

    @Override
    public KeyCursor changedKeys(byte[] from, byte @Nullable [] to, Timestamp after, Timestamp last) {
        requireOpen();
        StatementScope.bypassSpeculation();
        if (!fragments.hasSeen(last)) {
            requireIssued(last);
        }
        return new ClusterChangedKeys(regions, reads, new KeyRange(from, to), after, last);
    }

    /** Opens an export at the latest version; close it. */
    @Override
    public ClusterExport export() {
        requireOpen();
        return exports.get();
    }

    public RegionFragments fragments() {
        return fragments;
    }

    public LeaderCalls leaderCalls() {
        return leaderCalls;
    }

    public RangeBatches batches() {
        return batches;
    }

    /** Returns the cached route of a user key, or null. */
    public @Nullable Route route(byte[] key) {
        return regions.router().routes().get(Regions.place(key));
    }

    /** Returns the first user key of the region of {@code key}, by the cached routes. */
    public byte[] regionStart(byte[] key) {
        return VersionedKey.beginningOf(regions.router().routes().boundaryAtOrBefore(Regions.place(key)));
    }

    /** Returns false while the region of {@code key} is known to have no majority. Does not wait. */
    public boolean isAvailable(byte[] key) {
        return regions.router().isAvailable(Regions.place(key));
    }

    /** See {@link RegionOutages#nameWith}. */
    public void nameRegionsWith(Function<Boundary, String> namer) {
        regions.router().outages().nameWith(key -> namer.apply(new Boundary(key)));
    }

    /** Returns the value of a row for a message, or null. If its region has no majority, the value is that of a surviving replica, and may be outdated. */
    public byte @Nullable [] lastKnownValue(byte[] key, Timestamp version) {
        Route route = route(key);
        if (route != null && regions.router().outages().isLost(route.region())) {
            return survivors.read(route.region(), key);
        }
        StoredRow row = readerAtReadVersion(version).get(key);
        return row == null ? null : row.value();
    }

    /** Whether this node leads the region of {@code key}, as far as it knows. */
    public boolean leads(byte[] key) {
        Route route = route(key);
        return route != null && regions.leads(route);
    }

    /** Sets the listener that receives the range of each region, as keys of the engine, when this node begins to lead it. It must not wait. */
    public void whenLeading(Consumer<KeyRange> listener) {
        leadershipListener = listener;
    }

    void leadershipBegan(KeyRange range) {
        leadershipListener.accept(range);
    }

    /** Returns the first of {@code count} numbers, at least {@code floor}, from a counter in the memory of the leader of {@code key}. */
    public long claim(byte[] key, long floor, int count) {
        requireOpen();
        return claims.claim(List.of(new Claim(key, floor, count))).getFirst();
    }

    /** As {@link #claim}, for several counters in key order, with one call per region. */
    public List<Long> claimAll(List<Claim> wanted) {
        requireOpen();
        return claims.claim(wanted);
    }

    /** Makes later calls CLOSED. The node's regions go on. */
    @Override
    public void close() {
        closed = true;
        filteredLog.placement().close();
    }
}
