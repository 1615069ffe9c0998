package io.nokv.kv.cluster;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs computations where the rows are. A <i>fragment</i> is one such computation over key ranges at one version. Each region runs its share, on this
 * node if it has a replica and otherwise on the leader. A handler can read the whole cluster, so its result does not depend on where it runs.
 * Thread-safe.
 */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public final class RegionFragments {
    /** The timeout of one call. A dead leader is noticed much earlier; this covers a store that first has to load the handler's classes. */
    private static final long CALL_NANOS = 90_000_000_000L;

    /** The code that computes one kind of fragment. It must have no side effects, because a call may be repeated. */
    public interface Handler {
        /**
         * Computes a result for a prefix of {@code ranges}. It should return within about a second.
         *
         * @param ranges ascending, disjoint and within one region
         */
        Output run(RowReader reader, List<KeyRange> ranges, byte[] request);
    }

    /**
     * The result of one call.
     *
     * @param bytes null if the handler declines; the caller must then read these ranges itself
     * @param resume the first key that the result does not cover; null if it covers all ranges
     */
    public record Output(byte @Nullable [] bytes, byte @Nullable [] resume) {
        /** Declines all ranges. */
        public static final Output DECLINED = new Output(null, null);
    }

    /**
     * A computation to run.
     *
     * @param ranges ascending and disjoint
     * @param request returns the request of a call for keys within the given range; any thread may call it
     * @param eager whether the caller will read all results, so that many regions should start at once
     */
    public record Fragment(int kind, Timestamp at, List<KeyRange> ranges, Function<KeyRange, byte[]> request,
            boolean eager) {}

    private record Request(int kind, Timestamp at, List<KeyRange> ranges, byte[] body) {}

    private static final Call<Request, Output> RUN = new Call<>(42, "run fragment", new Codec<>((out, request) -> {
        Wire.RANGE.list().write(out.u8(request.kind).u64(request.at.value()), request.ranges);
        out.bytes(request.body);
    }, in -> new Request(in.u8(), Wire.TIMESTAMP.read(in), Wire.RANGE.list().read(in), in.bytes())),
            new Codec<>((out, output) -> {
                Codec.BYTES.writeNullable(out, output.bytes);
                Codec.BYTES.writeNullable(out, output.resume);
            }, in -> new Output(Codec.BYTES.readNullable(in), Codec.BYTES.readNullable(in))));

    private final Regions regions;
    private final RegionReads reads;
    private final Map<Integer, Handler> handlers = new ConcurrentHashMap<>();
    private final Router.Endpoint<Request, Output> run;

    RegionFragments(Regions regions, RegionReads reads) {
        this.regions = regions;
        this.reads = reads;
        this.run = regions.endpoint(RUN, (_, request) -> runHere(request));
    }

    /** Sets the handler of a kind of fragment on this node. A node without a handler declines. */
    public void serve(int kind, Handler handler) {
        handlers.put(kind, handler);
    }

    /** Returns the results of a fragment in key order. Nothing runs before the first one is requested. */
    public FragmentCursor open(Fragment fragment) {
        return new FragmentCursor(regions, this, fragment);
    }

    /** Returns whether some of {@code ranges} are in a region of which this node has no replica, by the cached routes. Does not wait. */
    public boolean isRemote(List<KeyRange> ranges) {
        for (KeyRange range : ranges) {
            KeyRange rest = range;
            while (rest != null && !rest.isEmpty()) {
                Route route = regions.router().routes().get(Regions.place(rest.from()));
                if (route == null || !isLocal(route)) {
                    return true;
                }
                byte[] end = VersionedKey.userRange(route.region().range()).to();
                rest = end == null ? null : new KeyRange(end, range.to());
            }
        }
        return false;
    }

    boolean isLocal(Route route) {
        return reads.hasReplica(route);
    }

    /** Runs a fragment once for {@code ranges}, which are within the region of {@code route}. */
    Output call(Route route, boolean isLocal, Fragment fragment, List<KeyRange> ranges) {
        Request request = new Request(fragment.kind, fragment.at, ranges,
                fragment.request.apply(new KeyRange(ranges.getFirst().from(), ranges.getLast().to())));
        if (isLocal) {
            return runHere(request);
        }
        reads.countRemoteRead();
        return run.once(route, request, regions.patience(CALL_NANOS));
    }

    /** Runs the handler as long work, which yields to point reads and commits. */
    private Output runHere(Request request) {
        Handler handler = handlers.get(request.kind);
        if (handler == null) {
            return Output.DECLINED;
        }
        Scheduler scheduler = regions.ports().scheduler();
        Promise<Output> output = scheduler.promise();
        scheduler.executeLong("fragment", () -> {
            try {
                output.complete(
                        handler.run(new ClusterReader(regions, reads, request.at), request.ranges, request.body));
            } catch (RuntimeException | Error e) {
                output.fail(e);
            }
        });
        return output.await();
    }
}
