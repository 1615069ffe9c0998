package io.nokv.kv.staged;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Scheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.layout.SegmentRecord;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.percolator.KeyState;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.Prewrite;
import io.nokv.kv.percolator.SegmentBody;
import io.nokv.lsm.BatchCutter;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The segments of one store or region: it stages them, finds those that block a writer, and resolves them. Thread-safe. */
public final class StagedWrites {
    private static final System.Logger LOG = System.getLogger(StagedWrites.class.getName());
    /** Ordinary commits wait for at most one batch of this many resolved segments. */
    private static final int COMMITTED_PER_BATCH = 4;
    private static final int ABORTED_PER_BATCH = 64;

    private final Engine latest;
    private final Engine applied;
    private final KeyRange keys;
    private final SegmentHost host;
    private final Scheduler scheduler;
    private final SegmentIndex index;
    /** Held until a batch of resolutions is durable. */
    private final FairMutex resolving;
    private final SegmentIngestion ingestion;
    private volatile boolean retired;

    /**
     * Loads the stored segments.
     *
     * @param latest shows every sequenced write
     * @param applied shows what scans see
     * @param range the engine keys of the store or region
     * @param segmentKeys the most keys in a segment
     */
    public StagedWrites(Engine latest, Engine applied, KeyRange range, int segmentKeys, SegmentHost host,
            Scheduler scheduler) {
        this.latest = latest;
        this.applied = applied;
        this.keys = VersionedKey.userRange(range);
        this.host = host;
        this.scheduler = scheduler;
        this.index = new SegmentIndex(SegmentRecord.readAll(latest, new Range(range.from(), range.to())), segmentKeys);
        this.resolving = new FairMutex(scheduler);
        this.ingestion = new SegmentIngestion(latest, host, index, scheduler);
    }

    public boolean isEmpty() {
        return index.groups().isEmpty();
    }

    public int segments() {
        return index.groups().stream().mapToInt(group -> group.segments.size()).sum();
    }

    /** Returns the start of the oldest transaction with a segment; {@link Timestamp#MAX} if there is none. */
    public Timestamp oldest() {
        Timestamp oldest = Timestamp.MAX;
        for (SegmentGroup group : index.groups()) {
            oldest = Timestamp.min(oldest, group.startTs);
        }
        // Last, because writers may resolve all segments that an ingestion has read.
        return Timestamp.min(oldest, ingestion.startTs());
    }

    /** Returns a version up to which the present segments add nothing. */
    public Timestamp invisibleUpTo() {
        Timestamp bound = Timestamp.MAX;
        for (SegmentGroup group : index.groups()) {
            bound = Timestamp.min(bound, group.invisibleUpTo());
        }
        return bound;
    }

    // ---- writers -------------------------------------------------------------------------------------------------

    /** Validates mutations and stores them as segments, all or none. A repeated request adds nothing. */
    public Prewrite.Outcome stage(StageRequest request) {
        return stage(request, (batch, _, stored) -> {
            host.write(batch);
            stored.run();
        });
    }

    /** Works like {@link #stage(StageRequest)}, but passes the segments to {@code sink}. */
    public Prewrite.Outcome stage(StageRequest request, SegmentSink sink) {
        List<Segment> reserved = index.reserve(request);
        boolean stored = false;
        try {
            Prewrite.Outcome outcome = store(request, reserved, sink);
            stored = outcome instanceof Prewrite.Outcome.Prewritten;
            return outcome;
        } finally {
            if (stored) {
                reserved.forEach(segment -> segment.unwritten = null);
            } else {
                index.remove(reserved);
            }
        }
    }

    /** The reserved segments already block new writers, so the validation needs no latches. */
    private Prewrite.Outcome store(StageRequest request, List<Segment> reserved, SegmentSink sink) {
        host.awaitWriters();
        Prewrite.Outcome.Locked locked = lockOn(request.mutations(), request.startTs());
        if (locked != null) {
            return locked;
        }
        WriteBatch batch = new WriteBatch();
        ByteWriter body = new ByteWriter();
        KeyState state = host.latestState(request.mutations());
        for (Segment segment : reserved) {
            body.reset();
            Prewrite.Outcome outcome = SegmentBody.validate(Objects.requireNonNull(segment.unwritten),
                    request.startTs(), request.readTs(), state, body);
            if (!(outcome instanceof Prewrite.Outcome.Prewritten)) {
                return outcome;
            }
            byte[] bytes = body.toBytes();
            segment.buffered = bytes;
            segment.header.put(bytes, batch);
            scheduler.makeWay();
        }
        host.requireHistory(request.readTs(), Mutation.keysOf(request.mutations()));
        if (!batch.isEmpty()) {
            sink.write(batch, request.mutations().size(),
                    () -> reserved.forEach(segment -> segment.buffered = null));
        }
        return new Prewrite.Outcome.Prewritten();
    }

    /** Returns the first of the mutations' keys that a segment locks, or null. A writer calls this under its latches, before it reads any version. */
    public Prewrite.Outcome.@Nullable Locked lockOn(List<Mutation> mutations) {
        return isEmpty() ? null : lockOn(mutations, Timestamp.ZERO);
    }

    private Prewrite.Outcome.@Nullable Locked lockOn(List<Mutation> mutations, Timestamp except) {
        for (SegmentGroup group : index.groups()) {
            if (group.startTs.equals(except)) {
                continue;
            }
            for (Mutation mutation : mutations) {
                Segment segment = group.covering(mutation.key());
                if (segment != null && segment.blocks(mutation, latest)) {
                    return new Prewrite.Outcome.Locked(mutation.key(), LockRecord.ofSegment(group.startTs));
                }
            }
        }
        return null;
    }

    /** Resolves the segments of a transaction that cover {@code key}. Returns false if the transaction is still running. */
    public boolean release(byte[] key, Timestamp startTs) {
        for (SegmentGroup group : index.groups()) {
            Segment segment = group.startTs.equals(startTs) ? group.covering(key) : null;
            if (segment != null && !(segment.unwritten == null && decide(group))) {
                return false;
            }
            if (segment != null) {
                resolveBatch(group, new KeyRange(key, Bytes.successor(key)));
            }
        }
        return true;
    }

    private boolean decide(SegmentGroup group) {
        if (!group.isDecided()) {
            group.refresh(host.now(), host);
        }
        return group.isDecided();
    }

    // ---- readers -------------------------------------------------------------------------------------------------

    /** Returns the staged version of {@code key} that a reader at {@code at} sees, or null. Call it before reading the key's stored versions. */
    public @Nullable WriteRecord versionAt(byte[] key, Timestamp at) {
        for (SegmentGroup group : index.groups()) {
            Segment segment = group.covering(key);
            Timestamp commitTs = segment != null && segment.header.mayContain(key) ? group.visibleAt(at, host) : null;
            SegmentBody body = segment == null || commitTs == null ? null : bodyForReader(segment, latest);
            WriteRecord version = body == null || commitTs == null ? null : body.version(key, group.startTs, commitTs);
            if (version != null) {
                return version;
            }
        }
        return null;
    }

    /** Makes readers fail from now on. A split or the next leadership may replace the stored segments, which the index would not show. */
    public void retire() {
        retired = true;
    }

    /** Returns null if the segment is resolved. */
    @Nullable
    SegmentBody bodyForReader(Segment segment, Engine engine) {
        SegmentBody body = segment.body(engine);
        if (retired) {
            throw new NokvException(FailureCode.OVERLOADED,
                    "this node's leadership of the region ended during a read; try again");
        }
        return body;
    }

    private List<SegmentGroup> visible(KeyRange range, Timestamp at) {
        return index.groups().stream()
                .filter(group -> group.first(range, false) != null && group.visibleAt(at, host) != null).toList();
    }

    /**
     * Returns a reader that shows the committed segments within {@code range} over the stored versions. It writes nothing.
     *
     * @param stored returned as it is if no segment is visible
     */
    public RowReader over(SnapshotReader stored, KeyRange range) {
        List<SegmentGroup> visible = isEmpty() ? List.of() : visible(range, stored.at());
        return visible.isEmpty() ? stored : new StagedReader(this, stored, visible, applied);
    }

    /** Returns whether a reader at {@code at} sees a segment within {@code range}. */
    public boolean isVisible(KeyRange range, Timestamp at) {
        return !isEmpty() && !visible(range, at).isEmpty();
    }

    // ---- resolution ----------------------------------------------------------------------------------------------

    /** Resolves the segments within {@code range} that a reader at {@code at} sees. */
    public void resolveVisible(KeyRange range, Timestamp at) {
        visible(range, at).forEach(group -> resolve(group, range, () -> true));
    }

    /** Refreshes the outcomes of the transactions with segments, and returns the starts of those that are running. */
    public List<Timestamp> running() {
        return index.groups().stream().filter(group -> !decide(group)).map(group -> group.startTs).distinct().toList();
    }

    /** Resolves the segments of the decided transactions, as long as {@code proceeds} holds. One thread at a time may call this. */
    public void resolveDecided(BooleanSupplier proceeds) {
        index.groups().stream().filter(this::decide).forEach(group -> {
            ingestion.resolve(group, proceeds);
            resolve(group, KeyRange.ALL, proceeds);
        });
    }

    private void resolve(SegmentGroup group, KeyRange range, BooleanSupplier proceeds) {
        boolean more = true;
        while (more && proceeds.getAsBoolean()) {
            more = resolveBatch(group, range);
        }
    }

    /** Resolves the first segments of a decided transaction within {@code range}. Returns false if there were none. */
    private boolean resolveBatch(SegmentGroup group, KeyRange range) {
        Timestamp commitTs = group.commitTs();
        if (commitTs != null) {
            // A commit with an earlier timestamp must meet the segment, and not the versions that replace it.
            host.awaitSequenced(commitTs);
        }
        resolving.acquire();
        try {
            List<Segment> segments = group.stored(range,
                    commitTs == null ? ABORTED_PER_BATCH : COMMITTED_PER_BATCH);
            WriteBatch batch = new WriteBatch();
            segments.forEach(segment -> resolve(segment, commitTs, batch));
            if (!batch.isEmpty()) {
                host.write(batch);
            }
            index.remove(segments);
            return !segments.isEmpty();
        } finally {
            resolving.release();
        }
    }

    private void resolve(Segment segment, @Nullable Timestamp commitTs, WriteBatch batch) {
        SegmentBody body = commitTs == null ? null : segment.body(latest);
        if (body != null && !keys.contains(segment.header.last())) {
            // A split cuts its segments. Only a recovery that keeps later commits gives up a part of a region without that.
            LOG.log(System.Logger.Level.WARNING,
                    "discarding the writes of a large transaction (version {0}) that are outside the key "
                            + "range {1} of this region",
                    commitTs, keys);
            body = body.within(keys);
        }
        if (body != null && commitTs != null) {
            body.commit(segment.header.startTs(), commitTs, batch);
        }
        segment.header.delete(batch);
    }

    /**
     * Cuts each segment of a region at the boundaries of a split, without waiting for durability. The caller must exclude other writes.
     *
     * @param range the engine keys of the region
     * @param boundaries ascending engine keys
     */
    public static void cut(Engine engine, KeyRange range, List<byte[]> boundaries) {
        List<byte[]> cuts = boundaries.stream().map(VersionedKey::beginningOf).toList();
        List<KeyRange> parts = IntStream.rangeClosed(0, cuts.size())
                .mapToObj(
                        i -> new KeyRange(i == 0 ? Bytes.EMPTY : cuts.get(i - 1), i < cuts.size() ? cuts.get(i) : null))
                .toList();
        BatchCutter batches = new BatchCutter(engine);
        for (SegmentRecord header : SegmentRecord.readAll(engine, new Range(range.from(), range.to()))) {
            if (parts.stream().anyMatch(part -> part.contains(header.first()) && part.contains(header.last()))) {
                continue;
            }
            SegmentBody whole = new SegmentBody(engine.get(Family.DEFAULT, header.key(), null));
            WriteBatch batch = batches.nextGroup();
            // The first part has the key of the whole, and replaces it.
            parts.stream().map(whole::within).filter(body -> body.bytes().length > 0)
                    .forEach(body -> SegmentRecord.of(header.startTs(), header.pass(), body.keys()).put(body.bytes(),
                            batch));
        }
        batches.flush();
    }
}
