package io.nokv.kv.cluster;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatFeature;
import io.nokv.base.format.FormatGate;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.port.StatementScope;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs computations where the rows are. A <i>fragment</i> is one such computation over key ranges at one version. Each region runs its share, on its
 * leader or on this node's replica. A handler can read the whole cluster, so its result does not depend on where it runs.
 * Thread-safe.
 */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public final class RegionFragments {
    /** The timeout of one call. A dead leader is noticed much earlier; this covers a store that first has to load the handler's classes. */
    private static final long CALL_NANOS = 90_000_000_000L;
    /** A call for several regions starts no further one once its requests or its results have this size, or after this time. */
    private static final int BATCH_BYTES = 1 << 20;
    private static final long BATCH_NANOS = 500_000_000L;
    private static final int BATCH_THREADS = 4;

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
     * @param prefix starts the request of every call
     * @param request returns the middle of the request for keys within the given range; any thread may call it
     * @param suffix ends the request of every call
     * @param eager whether the caller will read all results, so that many regions should start at once
     */
    public record Fragment(int kind, Timestamp at, List<KeyRange> ranges, byte[] prefix,
            Function<KeyRange, byte[]> request,
            byte[] suffix, boolean eager) {}

    /** The prefix and the suffix of a fragment whose calls to one node share them. */
    record Ends(SharedParts.Part prefix, SharedParts.Part suffix) {}

    /** The ranges of a fragment within one region. */
    record Share(Route route, List<KeyRange> ranges) {}

    /**
     * The outcome for one region of a call for several.
     *
     * @param output null if the region has failed, or if the call has ended before it
     * @param hasFailed whether only a call for this region alone can recover, or report the cause
     */
    record Outcome(@Nullable Output output, boolean hasFailed) {
        static final Outcome SKIPPED = new Outcome(null, false);
        static final Outcome FAILED = new Outcome(null, true);
    }

    private record Request(int kind, Timestamp at, List<KeyRange> ranges, byte[] body) {}

    private record RegionRequest(RegionVersion region, Request request) {}

    /** Requests whose bodies lack their common ends. */
    private record SharingRequests(Ends ends, List<RegionRequest> middles) {}

    private static final Codec<Request> REQUEST = new Codec<>((out, request) -> {
        Wire.RANGE.list().write(out.u8(request.kind).u64(request.at.value()), request.ranges);
        out.bytes(request.body);
    }, in -> new Request(in.u8(), Wire.TIMESTAMP.read(in), Wire.RANGE.list().read(in), in.bytes()));
    private static final Codec<Output> OUTPUT = new Codec<>((out, output) -> {
        Codec.BYTES.writeNullable(out, output.bytes);
        Codec.BYTES.writeNullable(out, output.resume);
    }, in -> new Output(Codec.BYTES.readNullable(in), Codec.BYTES.readNullable(in)));
    private static final Call<Request, Output> RUN = new Call<>(42, "run fragment", REQUEST, OUTPUT);
    private static final Codec<List<RegionRequest>> REGION_REQUESTS = new Codec<RegionRequest>((out, one) -> {
        RegionVersion.CODEC.write(out, one.region);
        REQUEST.write(out, one.request);
    }, in -> new RegionRequest(RegionVersion.CODEC.read(in), REQUEST.read(in))).list();
    private static final Codec<List<Outcome>> OUTCOMES = new Codec<Outcome>((out, outcome) -> {
        OUTPUT.writeNullable(out, outcome.output);
        Codec.BOOLEAN.write(out, outcome.hasFailed);
    }, in -> new Outcome(OUTPUT.readNullable(in), Codec.BOOLEAN.read(in))).list();
    private static final Call<List<RegionRequest>, List<Outcome>> RUN_ALL = new Call<>(43, "run fragments",
            REGION_REQUESTS, OUTCOMES);
    /** The response is empty if the node lacks a shared part. */
    private static final Call<SharingRequests, List<Outcome>> RUN_SHARING = new Call<>(45,
            "run fragments with shared parts",
            new Codec<>((out, call) -> {
                SharedParts.Part.CODEC.write(out, call.ends.prefix);
                SharedParts.Part.CODEC.write(out, call.ends.suffix);
                REGION_REQUESTS.write(out, call.middles);
            }, in -> new SharingRequests(new Ends(SharedParts.Part.CODEC.read(in), SharedParts.Part.CODEC.read(in)),
                    REGION_REQUESTS.read(in))),
            OUTCOMES);

    private final Regions regions;
    private final RegionReads reads;
    private final Map<Integer, Handler> handlers = new ConcurrentHashMap<>();
    private final AtomicLong newestVersion = new AtomicLong();
    private final Router.Endpoint<Request, Output> run;
    private final Router.Endpoint<List<RegionRequest>, List<Outcome>> runAll;
    private final Router.Endpoint<SharingRequests, List<Outcome>> runSharing;
    private final SharedParts sharedParts = new SharedParts();
    private final FormatGate format;

    RegionFragments(Regions regions, RegionReads reads, FormatGate format) {
        this.format = format;
        this.regions = regions;
        this.reads = reads;
        this.run = regions.endpoint(RUN, (_, request) -> runHere(request));
        this.runAll = regions.router().endpoint(RUN_ALL,
                (_, _, requests) -> runHere(requests, UnaryOperator.identity(), regions::leads));
        this.runSharing = regions.router().endpoint(RUN_SHARING, (_, _, call) -> runHere(call));
    }

    /** Sets the handler of a kind of fragment on this node. A node without a handler declines. */
    public void serve(int kind, Handler handler) {
        handlers.put(kind, handler);
    }

    /** Returns the results of a fragment in key order. Nothing runs before the first one is requested. */
    public FragmentCursor open(Fragment fragment) {
        StatementScope.bypassSpeculation();
        boolean shares = Math.max(fragment.prefix.length, fragment.suffix.length) >= SharedParts.MIN_BYTES
                && format.isActive(FormatFeature.SHARED_FRAGMENT_PARTS);
        return new FragmentCursor(regions, this, fragment,
                shares ? new Ends(SharedParts.Part.of(fragment.prefix), SharedParts.Part.of(fragment.suffix)) : null);
    }

    /** Returns whether some of {@code ranges} are in a region of which this node has no replica, by the cached routes. Does not wait. */
    public boolean isRemote(List<KeyRange> ranges) {
        for (KeyRange range : ranges) {
            KeyRange rest = range;
            while (rest != null && !rest.isEmpty()) {
                Route route = regions.router().routes().get(Regions.place(rest.from()));
                if (route == null || !hasReplica(route)) {
                    return true;
                }
                byte[] end = VersionedKey.userRange(route.region().range()).to();
                rest = end == null ? null : new KeyRange(end, range.to());
            }
        }
        return false;
    }

    /** Makes this node's replicas of {@code range} readable at {@code at} with one round of calls, as far as their leaders respond at once. */
    public void prepareReplicas(KeyRange range, Timestamp at) {
        reads.prepareReplicas(range, at);
    }

    boolean hasReplica(Route route) {
        return reads.hasReplica(route);
    }

    /** Returns a request without the ends of its body. */
    private static Request middle(Fragment fragment, List<KeyRange> ranges) {
        return new Request(fragment.kind, fragment.at, ranges,
                fragment.request.apply(new KeyRange(ranges.getFirst().from(), ranges.getLast().to())));
    }

    private static Request whole(byte[] prefix, Request middle, byte[] suffix) {
        return new Request(middle.kind, middle.at, middle.ranges,
                new ByteWriter(prefix.length + middle.body.length + suffix.length).raw(prefix).raw(middle.body)
                        .raw(suffix).finish());
    }

    /** Runs a fragment once for one region. */
    Output call(Share share, boolean readsReplica, Fragment fragment) {
        Request request = whole(fragment.prefix, middle(fragment, share.ranges), fragment.suffix);
        if (readsReplica) {
            return runHere(request);
        }
        countCall(share.route);
        return run.once(share.route, request, regions.patience(CALL_NANOS));
    }

    private void countCall(Route route) {
        if (!regions.router().isLocal(route)) {
            reads.countRemoteRead();
        }
    }

    /**
     * Runs a fragment once for several regions, and returns an outcome for each. The first one is never skipped.
     *
     * @param readsReplicas whether to run it on this node's replicas; otherwise all regions have the same leader
     * @param ends null if each request carries its ends
     */
    List<Outcome> callAll(List<Share> shares, boolean readsReplicas, Fragment fragment, @Nullable Ends ends) {
        UnaryOperator<Request> complete = middle -> whole(fragment.prefix, middle, fragment.suffix);
        List<RegionRequest> requests = new ArrayList<>();
        for (long bytes = 0; requests.size() < shares.size() && bytes < BATCH_BYTES;) {
            Share share = shares.get(requests.size());
            Request middle = middle(fragment, share.ranges);
            requests.add(
                    new RegionRequest(RegionVersion.of(share.route), ends == null ? complete.apply(middle) : middle));
            bytes += requests.getLast().request.body.length;
        }
        List<Outcome> outcomes = new ArrayList<>(shares.size());
        try {
            if (readsReplicas) {
                reads.prepareReplicas(shares.stream().map(Share::route).toList(), fragment.at);
                outcomes.addAll(runHere(requests, ends == null ? UnaryOperator.identity() : complete, _ -> true));
            } else {
                countCall(shares.getFirst().route);
                outcomes.addAll(ends == null
                        ? runAll.once(shares.getFirst().route, requests, regions.patience(CALL_NANOS))
                        : callSharing(shares.getFirst().route, ends, requests));
            }
        } catch (NokvException e) {
            if (!Router.isTransient(e)) {
                throw e;
            }
            outcomes.addAll(Collections.nCopies(shares.size(), Outcome.FAILED));
        }
        outcomes.addAll(Collections.nCopies(shares.size() - outcomes.size(), Outcome.SKIPPED));
        return outcomes;
    }

    private List<Outcome> callSharing(Route route, Ends ends, List<RegionRequest> middles) {
        Ends sent = new Ends(sharedParts.forNode(route.leader(), ends.prefix),
                sharedParts.forNode(route.leader(), ends.suffix));
        List<Outcome> outcomes = runSharing.once(route, new SharingRequests(sent, middles),
                regions.patience(CALL_NANOS));
        return outcomes.isEmpty()
                ? runSharing.once(route, new SharingRequests(ends, middles), regions.patience(CALL_NANOS))
                : outcomes;
    }

    private List<Outcome> runHere(SharingRequests call) {
        byte[] prefix = sharedParts.receive(call.ends.prefix);
        byte[] suffix = sharedParts.receive(call.ends.suffix);
        return prefix == null || suffix == null
                ? List.of()
                : runHere(call.middles, middle -> whole(prefix, middle, suffix), regions::leads);
    }

    /** @param complete adds the missing ends to a request */
    private List<Outcome> runHere(List<RegionRequest> requests, UnaryOperator<Request> complete,
            Predicate<RegionVersion> isServed) {
        Clock clock = regions.ports().clock();
        long startNanos = clock.monotonicNanos();
        Outcome[] outcomes = new Outcome[requests.size()];
        AtomicInteger next = new AtomicInteger();
        AtomicLong bytes = new AtomicLong();
        Supplier<Boolean> work = () -> {
            for (int i = next.getAndIncrement(); i < outcomes.length; i = next.getAndIncrement()) {
                outcomes[i] = i > 0
                        && (bytes.get() >= BATCH_BYTES || clock.monotonicNanos() - startNanos >= BATCH_NANOS)
                                ? Outcome.SKIPPED
                                : attempt(requests.get(i), complete, isServed, bytes);
            }
            return true;
        };
        Stream.generate(() -> startLong(work)).limit(Math.min(outcomes.length, BATCH_THREADS)).toList()
                .forEach(Promise::await);
        return List.of(outcomes);
    }

    private Outcome attempt(RegionRequest one, UnaryOperator<Request> complete, Predicate<RegionVersion> isServed,
            AtomicLong resultBytes) {
        try {
            if (!isServed.test(one.region)) {
                return Outcome.FAILED;
            }
            Output output = handle(complete.apply(one.request));
            resultBytes.addAndGet(output.bytes == null ? 0 : output.bytes.length);
            return new Outcome(output, false);
        } catch (NokvException _) {
            return Outcome.FAILED;
        }
    }

    private Output runHere(Request request) {
        return startLong(() -> handle(request)).await();
    }

    /** Returns whether the sender of a fragment has read at this version or a later one, so that the root has issued it. */
    boolean hasSeen(Timestamp version) {
        return version.value() <= newestVersion.get();
    }

    private Output handle(Request request) {
        newestVersion.accumulateAndGet(request.at.value(), Math::max);
        Handler handler = handlers.get(request.kind);
        return handler == null
                ? Output.DECLINED
                : handler.run(new ClusterReader(regions, reads, request.at), request.ranges, request.body);
    }

    /** Starts long work, which yields to point reads and commits. */
    private <T> Promise<T> startLong(Supplier<T> work) {
        Scheduler scheduler = regions.ports().scheduler();
        Promise<T> result = scheduler.promise();
        scheduler.executeLong("fragment", () -> {
            try {
                result.complete(work.get());
            } catch (RuntimeException | Error e) {
                result.fail(e);
            }
        });
        return result;
    }
}
