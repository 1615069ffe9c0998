package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.kv.leader.LastChange;
import io.nokv.kv.leader.LedRegion;
import io.nokv.raft.region.KeyRange;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The lookup of the latest changes of keys. A leader needs no new timestamp for it, unless a commit of another home affects the keys. Thread-safe. */
final class LastChanges {
    private record Request(List<byte[]> keys, Timestamp atLeast) {}

    private static final Call<Request, List<LastChange>> CALL = new Call<>(111, "last changes",
            new Codec<>((out, request) -> Wire.KEYS.write(out.u64(request.atLeast.value()), request.keys), in -> {
                Timestamp atLeast = Wire.TIMESTAMP.read(in);
                return new Request(Wire.KEYS.read(in), atLeast);
            }),
            new Codec<LastChange>(
                    (out, change) -> Codec.BOOLEAN.write(out.u64(change.version().value()), change.exists()),
                    in -> new LastChange(Wire.TIMESTAMP.read(in), Codec.BOOLEAN.read(in))).list());

    private final Regions regions;
    private final TimestampClient timestamps;
    private final LockResolver resolver;
    private final Router.Endpoint<Request, List<LastChange>> endpoint;

    LastChanges(Regions regions, TimestampClient timestamps, LockResolver resolver) {
        this.regions = regions;
        this.timestamps = timestamps;
        this.resolver = resolver;
        this.endpoint = regions.endpoint(CALL, this::serve);
    }

    /** See {@link LeaderCalls#lastChanges}. */
    List<LastChange> of(List<byte[]> keys, Timestamp atLeast) {
        if (keys.isEmpty()) {
            return List.of();
        }
        List<byte[]> sorted = keys.stream().sorted(Bytes.ORDER).toList();
        Iterator<byte[]> next = sorted.iterator();
        Map<byte[], LastChange> found = new TreeMap<>(Bytes.ORDER);
        regions.forEach(sorted, key -> key, regions.clientPatience(), Router::isTransient,
                (group, patience) -> endpoint.once(group.route(), new Request(group.items(), atLeast), patience))
                .forEach(changes -> changes.forEach(change -> found.put(next.next(), change)));
        return keys.stream().map(key -> Objects.requireNonNull(found.get(key))).toList();
    }

    /** Applies the rules of {@link SpeculativeReader}. */
    private List<LastChange> serve(LedRegion region, Request request) {
        region.requireLease();
        Timestamp known = Timestamp.max(timestamps.latest(), request.atLeast);
        Timestamp at = request.keys.stream()
                .anyMatch(key -> region.mayHaveForeignCommits(new KeyRange(key, Bytes.successor(key)), known))
                        ? timestamps.now(regions.clientPatience())
                        : known;
        return region.lastChanges(request.keys, at, resolver.forReader(region, at));
    }
}
