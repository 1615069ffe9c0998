package io.nokv.kv.cluster;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.control.route.Route;
import io.nokv.control.rpc.Parallel;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.kv.backup.ExportHeader;
import io.nokv.kv.backup.Page;
import io.nokv.kv.backup.PageRequest;
import io.nokv.kv.backup.Row;
import io.nokv.kv.backup.RowExport;
import io.nokv.kv.backup.SliceTasks;
import io.nokv.kv.gc.SafePoints;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * All rows of the cluster at one version, with the older versions that are readable, which stay so until this is closed. Pages are routed by key, so
 * an export outlives splits, merges, moves and elections. It needs no replica on this node. Not thread-safe.
 */
public final class ClusterExport implements RowExport {
    /** How long a page waits for its region. */
    static final long PATIENCE_NANOS = 6 * Patience.CLIENT_NANOS;
    private static final int MAX_BOUNDARIES = 64;

    private final Regions regions;
    private final RegionExports exports;
    /** Null if the client must fetch all rows. */
    private final @Nullable SliceWriters writers;
    private final Set<Long> decliningNodes = ConcurrentHashMap.newKeySet();
    private final GarbageCollection.Pin pin;
    private final ExportHeader header;
    private final ExportedChangeLog changes;

    private ClusterExport(Regions regions, RegionExports exports, GarbageCollection.Pin pin, ExportHeader header,
            @Nullable SliceWriters writers) {
        this.writers = writers;
        this.regions = regions;
        this.exports = exports;
        this.pin = pin;
        this.header = header;
        this.changes = new ExportedChangeLog(regions, exports, header.version());
    }

    static ClusterExport open(Regions regions, RegionExports exports, GarbageCollection garbage,
            TimestampClient timestamps, SliceWriters writers) {
        Patience patience = regions.patience(PATIENCE_NANOS);
        GarbageCollection.Pin pin = garbage.pin("backup", patience);
        try {
            Timestamp version = timestamps.now(patience);
            long ahead = Math.max(0, version.millis() - timestamps.lifetimeMillis());
            // Regions of release 0.2.0 may have collected more than the cluster.
            List<SafePoints.OfRange> later = regions
                    .forAll(patience, (route, own) -> exports.safePoints(route, own).within(route.region().range())
                            .filter(range -> !range.readable().containsAll(pin.readable())).toList())
                    .stream().flatMap(List::stream).toList();
            List<Route> routes = regions.router().all(patience);
            int step = Math.ceilDiv(routes.size(), MAX_BOUNDARIES);
            List<byte[]> boundaries = IntStream.iterate(step, i -> i < routes.size(), i -> i + step)
                    .mapToObj(i -> routes.get(i).region().range().from()).toList();
            SafePoints safePoints = new SafePoints(pin.readable(), later);
            pin.hold().narrowTo(version);
            return new ClusterExport(regions, exports, pin, new ExportHeader(version, safePoints, ahead, boundaries),
                    writers.hasDestination() ? writers : null);
        } catch (RuntimeException | Error e) {
            pin.hold().close();
            throw e;
        }
    }

    @Override
    public ExportHeader header() {
        return header;
    }

    @Override
    public byte[] encodedHeader() {
        return writers == null ? header.encode() : header.encodeAcceptingTasks();
    }

    /**
     * Reads the pages of an encoded list of {@link PageRequest}s in parallel, or runs {@link SliceTasks}, and returns the encoded response.
     *
     * @throws NokvException OVERLOADED if a region stays without a leader; VERSION_TOO_OLD if this node has lost its hold on the safe point
     */
    @Override
    public byte[] read(byte[] request) {
        ByteWriter out = new ByteWriter();
        if (writers != null && SliceTasks.matches(request)) {
            SliceTasks.RESPONSE.write(out, writers.run(header, SliceTasks.decode(request), decliningNodes));
            return out.toBytes();
        }
        Page.CODEC.list().write(out, Parallel.map(regions.ports().scheduler(), PageRequest.decodeAll(request),
                page -> Bytes.ORDER.compare(page.range().from(), Row.firstVersionKey()) < 0
                        ? changes.read(page)
                        : versions(page)));
        return out.toBytes();
    }

    private Page versions(PageRequest request) {
        Patience patience = regions.patience(PATIENCE_NANOS);
        RegionExports.Versions wanted = new RegionExports.Versions(request, header.safePoints(), true,
                header.version());
        return regions.router()
                .retry(request.range().from(), patience, route -> exports.versions(route, wanted, patience)).page();
    }

    @Override
    public void close() {
        pin.hold().close();
    }
}
