package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.FairMutex;
import io.nokv.control.route.Route;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.backup.Page;
import io.nokv.kv.backup.PageRequest;
import io.nokv.kv.backup.Row;
import io.nokv.kv.backup.RowLists;
import io.nokv.kv.cluster.RegionExports.ChangePage;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The change logs of all regions up to the version of a {@link ClusterExport}, merged in version order. Thread-safe.
 *
 * <p>It buffers one page of each region between requests. Ascending requests therefore fetch each change once, and call a region only when they
 * reach its next change. A request for earlier changes starts again with all regions.
 *
 * <p>The buffers stay valid although regions change, because no commit can appear at or below the export's version. A split leaves the log where it is. A
 * merge copies the source's log to the target, and changes the range of both. The next fetch from either then starts again with all regions.
 */
final class ExportedChangeLog {
    /** The regions share this budget, but each returns at least one change. */
    private static final int BUFFER_BYTES = 4 << 20;
    private static final int MIN_REGION_BYTES = 1 << 10;

    /** The unread changes of one region. */
    private static final class Buffer {
        final Route route;
        final ChangePage page;
        int read;

        Buffer(Route route, ChangePage page) {
            this.route = route;
            this.page = page;
        }

        boolean isEmpty() {
            return read == page.rows().size();
        }

        /** Returns the version of the region's next change, or {@link Timestamp#MAX} if it has none. */
        Timestamp next() {
            return isEmpty() ? page.next() : page.rows().get(read).commitTs();
        }
    }

    private final Regions regions;
    private final RegionExports exports;
    private final Timestamp last;
    private final FairMutex mutex;

    // The mutex guards the fields below.
    private final PriorityQueue<Buffer> buffers = new PriorityQueue<>(Comparator.comparing(Buffer::next));
    /** The changes of the last version that was taken from the buffers. A request can end between them. */
    private final List<Row> newest = new ArrayList<>();
    /** The buffers and {@link #newest} have all changes from this version on. */
    private Timestamp completeFrom = Timestamp.MAX;
    /** The highest floor that a region has reported. */
    private Timestamp floor = Timestamp.ZERO;

    ExportedChangeLog(Regions regions, RegionExports exports, Timestamp last) {
        this.regions = regions;
        this.exports = exports;
        this.last = last;
        this.mutex = new FairMutex(regions.ports().scheduler());
    }

    /** Returns the first changes of the requested range. */
    Page read(PageRequest request) {
        mutex.acquire();
        try {
            return merge(request);
        } catch (RuntimeException e) {
            completeFrom = Timestamp.MAX;
            throw e;
        } finally {
            mutex.release();
        }
    }

    private Page merge(PageRequest request) {
        KeyRange range = request.range().intersect(new KeyRange(Bytes.EMPTY, Row.firstVersionKey()));
        Timestamp first = Timestamp.min(Row.commitTsOfChange(range.from()), last.next());
        if (first.isBefore(completeFrom)) {
            newest.clear();
            fetchAll(first, request.maxBytes());
            completeFrom = first;
        }
        List<Row> rows = new ArrayList<>(newest);
        long bytes = 0;
        for (Timestamp next = nextVersion(); !next.equals(Timestamp.MAX); next = nextVersion()) {
            if (next.isBefore(first)) {
                skip(first, request.maxBytes());
                continue;
            }
            byte[] key = Row.firstChangeKey(next);
            if (next.isAfter(first) && (!range.contains(key) || bytes > request.maxBytes())) {
                range = range.intersect(new KeyRange(Bytes.EMPTY, key));
                break;
            }
            take(next, request.maxBytes());
            rows.addAll(newest);
            bytes += RowLists.bytes(newest);
        }
        return request.respond(RowLists.within(RowLists.union(rows, List.of()),
                range.intersect(new KeyRange(Row.firstChangeKey(floor.next()), null))), range.to(), floor);
    }

    private Timestamp nextVersion() {
        return buffers.element().next();
    }

    /** Moves the buffer with the oldest change towards a later version. */
    private void skip(Timestamp to, int pageBytes) {
        completeFrom = to;
        advance(to, pageBytes);
    }

    /** Moves all changes of the oldest version from the buffers to {@link #newest}. */
    private void take(Timestamp version, int pageBytes) {
        newest.clear();
        completeFrom = version;
        while (nextVersion().equals(version)) {
            Buffer oldest = buffers.element();
            if (!oldest.isEmpty()) {
                newest.add(oldest.page.rows().get(oldest.read));
            }
            advance(version, pageBytes);
        }
    }

    /** Drops the oldest buffered change. If the region of the oldest change has none in its buffer, it fetches those from {@code first} on. */
    private void advance(Timestamp first, int pageBytes) {
        int count = buffers.size();
        Buffer oldest = buffers.remove();
        if (!oldest.isEmpty()) {
            oldest.read++;
            buffers.add(oldest);
            return;
        }
        Patience patience = regions.patience(ClusterExport.PATIENCE_NANOS);
        RegionVersion known = RegionVersion.of(oldest.route);
        List<Buffer> fetched = regions.router().retry(oldest.route.region().range().from(), patience,
                route -> RegionVersion.of(route).equals(known)
                        ? List.of(fetch(route, first, share(pageBytes, count), patience))
                        : List.of());
        if (fetched.isEmpty()) {
            fetchAll(first, pageBytes);
        } else {
            add(fetched.getFirst());
        }
    }

    private void fetchAll(Timestamp first, int pageBytes) {
        Patience patience = regions.patience(ClusterExport.PATIENCE_NANOS);
        int bytes = share(pageBytes, regions.router().all(patience).size());
        buffers.clear();
        regions.forAll(patience, (route, own) -> fetch(route, first, bytes, own)).forEach(this::add);
    }

    private static int share(int pageBytes, int regions) {
        return Math.min(pageBytes, Math.max(MIN_REGION_BYTES, BUFFER_BYTES / regions));
    }

    private Buffer fetch(Route route, Timestamp first, int bytes, Patience patience) {
        return new Buffer(route, exports.changes(route, first, last, bytes, patience));
    }

    private void add(Buffer buffer) {
        floor = Timestamp.max(floor, buffer.page.floor());
        buffers.add(buffer);
    }
}
