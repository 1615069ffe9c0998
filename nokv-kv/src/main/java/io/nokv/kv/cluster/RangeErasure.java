package io.nokv.kv.cluster;

import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;

/** The call that removes all versions of a range of keys, with one replicated range tombstone in each region. It may be repeated. Thread-safe. */
final class RangeErasure {
    /** @param readable the versions of the cluster, none of which uses the range */
    private record Request(KeyRange range, ReadableVersions readable) {}

    private static final Call<Request, Boolean> ERASE = new Call<>(105, "erase range", new Codec<>((out, request) -> {
        Wire.RANGE.write(out, request.range);
        request.readable.write(out);
    }, in -> new Request(Wire.RANGE.read(in), ReadableVersions.read(in))), Codec.BOOLEAN);

    private final Regions regions;
    private final Router.Endpoint<Request, Boolean> endpoint;

    RangeErasure(Regions regions) {
        this.regions = regions;
        this.endpoint = regions.endpoint(ERASE, (region, request) -> {
            region.erase(request.range, request.readable);
            return true;
        });
    }

    /** Erases a range that has an end, one region after another. Each leader checks that it has the range of its route. */
    void erase(KeyRange range, ReadableVersions readable) {
        for (byte[] from = range.from(); from != null && range.contains(from);) {
            Patience patience = regions.clientPatience();
            from = regions.router().retry(Regions.place(from), patience, route -> {
                endpoint.once(route, new Request(range, readable), patience);
                return VersionedKey.userRange(route.region().range());
            }).to();
        }
    }
}
