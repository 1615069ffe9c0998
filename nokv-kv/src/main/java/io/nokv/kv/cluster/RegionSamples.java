package io.nokv.kv.cluster;

import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.kv.layout.KeySample;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.lsm.Range;
import io.nokv.raft.region.KeyRange;
import java.util.List;

/** The {@link KeySample} of a range that may span regions, from their leaders. Thread-safe. */
final class RegionSamples {
    private static final int MIN_REGION_KEYS = 4;
    /** A response with this many of the longest keys has 16 MiB. */
    private static final int MAX_REGION_KEYS = 4_096;

    private record Request(KeyRange range, int count) {}

    private static final Codec<List<byte[]>> KEYS = Codec.BYTES.list();
    private static final Call<Request, KeySample> SAMPLE = new Call<>(61, "sample keys",
            new Codec<>(
                    (out, request) -> out.bytes(request.range.from()).bytes(request.range.to()).varint(request.count),
                    in -> new Request(new KeyRange(in.bytes(), in.bytes()), in.varint(MAX_REGION_KEYS))),
            new Codec<>((out, sample) -> {
                KEYS.write(out, sample.keys());
                out.varint(sample.bytes());
            }, in -> new KeySample(KEYS.read(in), in.varint())));

    private final Regions regions;
    private final Router.Endpoint<Request, KeySample> sample;

    RegionSamples(Regions regions) {
        this.regions = regions;
        this.sample = regions.endpoint(SAMPLE, RegionSamples::serve);
    }

    private static KeySample serve(LedRegion region, Request request) {
        KeyRange range = region.region().range().intersect(request.range);
        return KeySample.of(region.engine().engine, new Range(range.from(), range.to()), request.count);
    }

    List<byte[]> of(byte[] from, byte[] to, int count) {
        KeyRange range = new KeyRange(VersionedKey.prefix(from), VersionedKey.prefix(to));
        Patience patience = regions.clientPatience();
        long overlapping = regions.router().all(patience).stream().filter(route -> overlaps(route, range)).count();
        Request request = new Request(range,
                Math.clamp(2L * count / Math.max(1, overlapping), MIN_REGION_KEYS, MAX_REGION_KEYS));
        return KeySample.merge(regions.forAll(patience,
                (route, own) -> overlaps(route, range)
                        ? sample.once(route, request, own)
                        : new KeySample(List.of(), 0)),
                count).keys();
    }

    private static boolean overlaps(Route route, KeyRange range) {
        return !route.region().range().intersect(range).isEmpty();
    }
}
