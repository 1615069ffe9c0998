package io.nokv.kv.cluster;

import io.nokv.base.codec.ByteWriter;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.kv.gc.HeldBytes;
import io.nokv.kv.leader.LedRegion;
import io.nokv.lsm.Range;
import io.nokv.raft.region.KeyRange;
import java.util.List;

/** Estimates {@link HeldBytes} from a sample of each region, at its leader. The result is for one replica. Thread-safe. */
final class SpaceEstimates {
    private record Request(int maxBytes, HeldBytes holds) {}

    private static final Call<Request, List<Long>> SAMPLE = new Call<>(60, "estimate held bytes",
            new Codec<>((out, request) -> request.holds.write(out.varint(request.maxBytes)),
                    in -> new Request(in.varint(HeldBytes.SAMPLE_BYTES), HeldBytes.read(in))),
            new Codec<Long>(ByteWriter::varint, in -> in.varint()).list());

    private final Regions regions;
    private final Router.Endpoint<Request, List<Long>> sample;

    SpaceEstimates(Regions regions) {
        this.regions = regions;
        this.sample = regions.endpoint(SAMPLE, SpaceEstimates::serve);
    }

    private static List<Long> serve(LedRegion region, Request request) {
        KeyRange range = region.region().range();
        HeldBytes part = request.holds.fresh();
        part.sample(region.engine().engine, new Range(range.from(), range.to()), request.maxBytes);
        return part.result();
    }

    void addTo(HeldBytes estimate) {
        Patience patience = regions.clientPatience();
        Request request = new Request(
                Math.max(2 * HeldBytes.RUN_BYTES, HeldBytes.SAMPLE_BYTES / regions.router().all(patience).size()),
                estimate);
        regions.forAll(patience, (route, own) -> sample.once(route, request, own)).forEach(estimate::add);
    }
}
