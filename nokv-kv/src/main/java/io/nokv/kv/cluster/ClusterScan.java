package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.KeyValues;
import io.nokv.base.codec.Slice;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.ReadMeter;
import io.nokv.control.route.Route;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of a range over all regions that it spans. Each part is routed when the scan reaches it, so it resumes by key. Not thread-safe. */
final class ClusterScan implements RowReader.Rows {
    private static final int FIRST_PAGE_BYTES = 16 << 10;
    private static final int MAX_PAGE_BYTES = 1 << 20;

    private final Regions regions;
    private final RegionReads reads;
    private final boolean reverse;
    private final Timestamp at;
    /** Null unless a statement reads. */
    private final @Nullable ReceivedRows received;
    /** What lies beyond the open part; null if nothing does. */
    private @Nullable KeyRange rest;
    private RowReader.Rows part = new PageRows(List.of());
    private boolean triesReplica = true;
    /** The first region of the scan, and whether the replicas of the others have been prepared. */
    private long firstRegion;
    private boolean isPrepared;
    private int pageBytes = FIRST_PAGE_BYTES;
    /** The region and the last page of a leader that has more rows; null otherwise. */
    private @Nullable Route unfinished;
    private RegionReads.@Nullable Page page;

    ClusterScan(Regions regions, RegionReads reads, KeyRange range, boolean reverse, Timestamp at,
            @Nullable ReceivedRows received) {
        this.received = received;
        this.regions = regions;
        this.reads = reads;
        this.reverse = reverse;
        this.at = at;
        this.rest = range.isEmpty() ? null : range;
        // At once, so that a version below the safe point fails here.
        openNext();
    }

    private boolean openNext() {
        KeyRange wanted = rest;
        if (wanted == null) {
            return false;
        }
        Patience patience = regions.clientPatience();
        while (true) {
            Route route = reverse
                    ? lastRoute(wanted, patience)
                    : regions.router().locate(Regions.place(wanted.from()), patience);
            KeyRange range = wanted.intersect(VersionedKey.userRange(route.region().range()));
            firstRegion = firstRegion == 0 ? route.region().id() : firstRegion;
            if (!isPrepared && route.region().id() != firstRegion) {
                isPrepared = true;
                reads.prepareReplicas(wanted, at);
            }
            try {
                KeyRange done = open(route, range, patience);
                KeyRange beyond = reverse
                        ? new KeyRange(wanted.from(), done.from())
                        : done.to() == null ? null : new KeyRange(done.to(), wanted.to());
                rest = beyond == null || beyond.isEmpty() ? null : beyond;
                return true;
            } catch (NokvException e) {
                regions.router().recover(Regions.place(range.from()), route, e, patience);
            }
        }
    }

    /** Returns the route of the greatest key of {@code range}. */
    private Route lastRoute(KeyRange range, Patience patience) {
        byte[] end = range.to() == null ? null : Regions.place(range.to());
        Route route = regions.router().locate(Regions.place(range.from()), patience);
        while (route.region().range().to() != null
                && (end == null || Bytes.ORDER.compare(route.region().range().to(), end) < 0)) {
            route = regions.router().locate(route.region().range().to(), patience);
        }
        return route;
    }

    /** Opens the first rows of {@code range}, and returns the range that they cover. */
    private KeyRange open(Route route, KeyRange range, Patience patience) {
        RegionReads.Page last = route.equals(unfinished) ? page : null;
        unfinished = null;
        RowReader local = last == null ? firstReader(route, range) : reads.replicaAfter(route, last, at);
        // A scan over segments does not outlive the leadership, so it is read in pages, which can be repeated.
        if (local instanceof SnapshotReader) {
            ReadMeter.current().read(route.region().id(), 0, false);
            part = local.scan(range.from(), range.to(), reverse);
            return range;
        }
        RegionReads.Page next = fetch(route, range, patience);
        part = new PageRows(next.rows());
        if (!next.more()) {
            return range;
        }
        // A replica that did not keep up is not waited for again.
        triesReplica &= last == null;
        unfinished = triesReplica && next.isComplete() ? route : null;
        page = next;
        pageBytes = last == null && unfinished != null ? pageBytes : Math.min(MAX_PAGE_BYTES, 4 * pageBytes);
        byte[] key = next.rows().getLast().key();
        return reverse ? new KeyRange(key, range.to()) : new KeyRange(range.from(), Bytes.successor(key));
    }

    private RegionReads.Page fetch(Route route, KeyRange range, Patience patience) {
        ReceivedRows cache = page == null && !reverse ? received : null;
        RegionReads.Page next = cache == null ? null : cache.firstPage(range);
        if (next == null) {
            next = reads.page(route, range, reverse, at, pageBytes, received != null, patience);
            ReadMeter.current().read(route.region().id(),
                    next.rows().stream().mapToLong(RegionReads.KeyedRow::bytes).sum(), false);
            if (cache != null) {
                cache.putFirstPage(range, next);
            }
        }
        return next;
    }

    /** Returns a reader of this node's rows, or null if the leader should read the first page. */
    private @Nullable RowReader firstReader(Route route, KeyRange range) {
        if (received != null && !regions.router().isLocal(route)) {
            if (reads.hasDeletedRun(range)) {
                return null;
            }
            reads.awaitReplica(route, at);
        }
        return reads.localReader(route, range, at);
    }

    @Override
    public boolean next() {
        while (!part.next()) {
            part.close();
            part = new PageRows(List.of());
            if (!openNext()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public byte[] key() {
        return part.key();
    }

    @Override
    public byte[] value() {
        return part.value();
    }

    @Override
    public void lendKey(Slice into) {
        part.lendKey(into);
    }

    @Override
    public void lendValue(Slice into) {
        part.lendValue(into);
    }

    @Override
    public void take(byte[] prefix, KeyValues into) {
        part.take(prefix, into);
    }

    @Override
    public boolean skipTo(byte[] key) {
        KeyRange beyond = rest;
        if (reverse) {
            return false;
        }
        if (beyond == null || Bytes.ORDER.compare(key, beyond.from()) < 0) {
            return part.skipTo(key);
        }
        part.close();
        part = new PageRows(List.of());
        KeyRange ahead = new KeyRange(key.clone(), beyond.to());
        rest = ahead.isEmpty() ? null : ahead;
        return true;
    }

    @Override
    public Timestamp commitTs() {
        return part.commitTs();
    }

    @Override
    public void close() {
        rest = null;
        part.close();
        part = new PageRows(List.of());
    }

    /** The rows that a leader has sent. */
    private static final class PageRows implements RowReader.Rows {
        private final List<RegionReads.KeyedRow> rows;
        private int index = -1;

        PageRows(List<RegionReads.KeyedRow> rows) {
            this.rows = rows;
        }

        @Override
        public boolean next() {
            return ++index < rows.size();
        }

        @Override
        public byte[] key() {
            return rows.get(index).key().clone();
        }

        @Override
        public byte[] value() {
            return rows.get(index).row().value().clone();
        }

        @Override
        public boolean skipTo(byte[] key) {
            while (index + 1 < rows.size() && Bytes.ORDER.compare(rows.get(index + 1).key(), key) < 0) {
                index++;
            }
            return true;
        }

        @Override
        public Timestamp commitTs() {
            return rows.get(index).row().commitTs();
        }

        @Override
        public void close() {}
    }
}
