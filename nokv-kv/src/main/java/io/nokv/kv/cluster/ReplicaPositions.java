package io.nokv.kv.cluster;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Parallel;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.leader.Position;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The round of calls that makes many replicas of this node readable at one version. Each leader receives one call for all its regions. The round
 * is only an optimization: a read of a replica that it has missed calls that region's leader. Thread-safe.
 */
final class ReplicaPositions {
    /** A slower leader is left to the reads that need its regions. */
    private static final long CALL_NANOS = 500_000_000L;
    /** The limit on the regions of one round. */
    static final int MAX_REGIONS = 4_096;
    /** The log index of a region for which the leader has none. */
    private static final long UNKNOWN = -1;

    private record Request(Timestamp at, List<RegionVersion> regions) {}

    private static final Call<Request, List<Long>> POSITIONS = new Call<>(44, "read positions",
            new Codec<>(
                    (out, request) -> RegionVersion.CODEC.list().write(out.u64(request.at.value()), request.regions),
                    in -> new Request(Wire.TIMESTAMP.read(in), RegionVersion.CODEC.list().read(in))),
            new Codec<Long>(ByteWriter::signedVarint, ByteReader::signedVarint).list());

    private final Regions regions;
    private final LockResolver resolver;
    private final Replicas replicas;
    private final KvCounters counters;
    private final Router.Endpoint<Request, List<Long>> positions;

    ReplicaPositions(Regions regions, LockResolver resolver, Replicas replicas, KvCounters counters) {
        this.regions = regions;
        this.resolver = resolver;
        this.replicas = replicas;
        this.counters = counters;
        this.positions = regions.router().endpoint(POSITIONS,
                (_, _, request) -> request.regions.stream().map(region -> index(region, request.at)).toList());
    }

    /** Returns the log index at which a replica has everything up to {@code at}. It does not wait for the segments of a large transaction. */
    private long index(RegionVersion wanted, Timestamp at) {
        try {
            LedRegion region = regions.led(wanted.id(), wanted.version());
            if (!(region.reader(region.keys(), at, resolver.forReader(region, at)) instanceof SnapshotReader)) {
                return UNKNOWN;
            }
            Position position = region.position();
            replicas.tellCommit(wanted.id(), position);
            return position.index();
        } catch (NokvException e) {
            if (!e.code().retryable()) {
                throw e;
            }
            return UNKNOWN;
        }
    }

    /** Requests the positions of regions that other nodes lead, and waits briefly until the local replicas have reached them. */
    void fetch(List<Route> routes, Timestamp at) {
        Map<Long, List<Route>> byLeader = routes.stream()
                .collect(Collectors.groupingBy(Route::leader, TreeMap::new, Collectors.toList()));
        Parallel.map(regions.ports().scheduler(), List.copyOf(byLeader.values()), led -> fetchFromLeader(led, at));
        routes.forEach(route -> replicas.awaitReported(route.region(), at));
    }

    private boolean fetchFromLeader(List<Route> led, Timestamp at) {
        long sentNanos = regions.ports().clock().monotonicNanos();
        List<Long> indexes;
        try {
            counters.remoteReads.increment();
            indexes = positions.once(led.getFirst(), new Request(at, led.stream().map(RegionVersion::of).toList()),
                    regions.patience(CALL_NANOS));
        } catch (NokvException e) {
            if (!e.code().retryable() && !Router.isTransient(e)) {
                throw e;
            }
            return false;
        }
        long waitNanos = regions.ports().clock().monotonicNanos() - sentNanos;
        for (int i = 0; i < led.size(); i++) {
            if (indexes.get(i) != UNKNOWN) {
                replicas.learn(led.get(i).region(), new Position(at, indexes.get(i)), waitNanos);
            }
        }
        return true;
    }
}
