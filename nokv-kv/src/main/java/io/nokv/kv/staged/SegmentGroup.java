package io.nokv.kv.staged;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.percolator.CheckTxnStatus;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The segments of one pass of a transaction in one store or region, and the cached outcome of the transaction. Thread-safe. */
final class SegmentGroup {
    final Timestamp startTs;
    final int pass;
    /** By first key. They do not overlap. */
    final ConcurrentSkipListMap<byte[], Segment> segments = new ConcurrentSkipListMap<>(Bytes.ORDER);
    private volatile @Nullable Timestamp commitTs;
    private volatile boolean aborted;
    /** The transaction does not commit at or below this version. A lost update only lowers it. */
    private volatile Timestamp undecidedUpTo;

    SegmentGroup(Timestamp startTs, int pass) {
        this.startTs = startTs;
        this.pass = pass;
        this.undecidedUpTo = startTs;
    }

    boolean isDecided() {
        return aborted || commitTs != null;
    }

    /** Returns null if the transaction has aborted, or is not known to have committed. */
    @Nullable
    Timestamp commitTs() {
        return commitTs;
    }

    /** Returns the commit timestamp if a reader at {@code at} sees the transaction; otherwise null. May ask the host. */
    @Nullable
    Timestamp visibleAt(Timestamp at, SegmentHost host) {
        if (!isDecided() && at.isAfter(undecidedUpTo)) {
            refresh(at, host);
        }
        Timestamp committed = commitTs;
        return committed == null || committed.isAfter(at) ? null : committed;
    }

    void refresh(Timestamp at, SegmentHost host) {
        switch (host.outcome(startTs, at)) {
            case CheckTxnStatus.Outcome.Committed(Timestamp version) -> commitTs = version;
            case CheckTxnStatus.Outcome.Running _ -> undecidedUpTo = Timestamp.max(undecidedUpTo, at);
            // The record of a commit is collected only after its segments, so a cached commit is never contradicted.
            case CheckTxnStatus.Outcome.RolledBack _,CheckTxnStatus.Outcome.Forgotten _ -> aborted = true;
        }
    }

    /** Returns a version up to which these segments add nothing. */
    Timestamp invisibleUpTo() {
        Timestamp committed = commitTs;
        return committed != null ? committed.previous() : aborted ? Timestamp.MAX : undecidedUpTo;
    }

    /** Returns the segment whose range includes {@code key}, or null. */
    @Nullable
    Segment covering(byte[] key) {
        Map.Entry<byte[], Segment> before = segments.floorEntry(key);
        return before != null && Bytes.ORDER.compare(key, before.getValue().header.last()) <= 0
                ? before.getValue()
                : null;
    }

    /** Returns the first or, in reverse, the last segment that overlaps {@code range}; null if none does. */
    @Nullable
    Segment first(KeyRange range, boolean reverse) {
        if (range.isEmpty()) {
            return null;
        }
        if (reverse) {
            Map.Entry<byte[], Segment> last = range.to() == null
                    ? segments.lastEntry()
                    : segments.lowerEntry(range.to());
            return last != null && Bytes.ORDER.compare(last.getValue().header.last(), range.from()) >= 0
                    ? last.getValue()
                    : null;
        }
        Segment covering = covering(range.from());
        if (covering != null) {
            return covering;
        }
        Map.Entry<byte[], Segment> next = segments.ceilingEntry(range.from());
        return next != null && range.contains(next.getKey()) ? next.getValue() : null;
    }

    /** Returns the first stored segments that overlap {@code range}, at most {@code limit}. */
    List<Segment> stored(KeyRange range, int limit) {
        List<Segment> found = new ArrayList<>();
        for (Segment next = first(range, false); next != null && found.size() < limit; next = first(
                new KeyRange(Bytes.successor(next.header.last()), range.to()), false)) {
            if (next.unwritten == null) {
                found.add(next);
            }
        }
        return found;
    }
}
