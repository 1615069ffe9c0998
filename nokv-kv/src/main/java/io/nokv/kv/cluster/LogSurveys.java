package io.nokv.kv.cluster;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Promise;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Parallel;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.kv.KvOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The source of the log positions at which replicas are complete up to one version. The root's leader queries every store once, which is a
 * <i>survey</i>, and shares the result among all nodes. It repeats a survey only after it has issued a commit timestamp, or after some seconds.
 * Thread-safe.
 */
final class LogSurveys {
    /** The longest reuse of a survey while nothing is committed. */
    private static final long IDLE_NANOS = 10_000_000_000L;
    /** The generation of a result to which no later result refers. */
    static final long NO_GENERATION = 0;
    /** The node id that requests the marks of all regions. */
    static final long ALL_NODES = 0;

    /** A replica of this range that has applied the log up to {@code index} has everything up to the version of the survey. */
    record Mark(long region, long rangeVersion, long index) {
        Mark later(Mark other) {
            return other.index > index ? other : this;
        }
    }

    /**
     * A request for the marks of a node's replicas.
     *
     * @param maxAgeNanos the result may lack the commits that were acknowledged this long before the request
     * @param generation of the result that the node has
     * @param since the version of that result
     */
    record Request(long node, long maxAgeNanos, long timeoutNanos, long generation, Timestamp since) {}

    /**
     * The result of a survey for one node.
     *
     * @param generation changes with the routes, and with the node that surveys
     * @param ageNanos the version has every commit that was acknowledged this long before the request
     * @param isDelta whether the marks that the node has are omitted, if they still apply
     */
    record Result(Timestamp version, long generation, long ageNanos, boolean isDelta, List<Mark> marks) {}

    /** @param result null if the survey has failed */
    private record Response(@Nullable Result result, String failure) {}

    /** @param outcome is completed with an empty string, or with the reason for the failure */
    private record Attempt(long startNanos, Promise<String> outcome) {}

    private static final class Entry {
        Mark mark;
        /** The version of the survey that has last raised the mark. */
        Timestamp changedAt = Timestamp.ZERO;

        Entry(Mark mark) {
            this.mark = mark;
        }
    }

    private static final Codec<List<Mark>> MARK_LIST = new Codec<Mark>(
            (out, mark) -> out.varint(mark.region).varint(mark.rangeVersion).varint(mark.index),
            in -> new Mark(in.varint(), in.varint(), in.varint())).list();
    private static final Codec<Result> RESULT = new Codec<>(LogSurveys::write,
            in -> new Result(Wire.TIMESTAMP.read(in), in.u64(), in.u64(), Codec.BOOLEAN.read(in), MARK_LIST.read(in)));
    private static final Call<Timestamp, List<Mark>> MARKS = new Call<>(48, "catch up", Wire.TIMESTAMP, MARK_LIST);
    private static final Call<Request, Response> SURVEY = new Call<>(100, "survey logs",
            new Codec<>((out, request) -> out.u64(request.node).u64(request.maxAgeNanos).u64(request.timeoutNanos)
                    .u64(request.generation).u64(request.since.value()), LogSurveys::readRequest),
            new Codec<>((out, response) -> {
                RESULT.writeNullable(out, response.result);
                Codec.TEXT.write(out, response.failure);
            }, in -> new Response(RESULT.readNullable(in), Codec.TEXT.read(in))));

    private final Regions regions;
    private final TimestampClient timestamps;
    private final Clock clock;
    private final long retentionMillis;
    private final StoreQueries.Endpoint<Timestamp, List<Mark>> leaders;
    private final Router.Endpoint<Request, Response> root;

    // The monitor guards the fields below. Only the attempt in flight changes the last survey.
    private @Nullable Attempt attempt;
    private Timestamp version = Timestamp.ZERO;
    private long surveyedNanos;
    private long planRevision = -1;
    private long generation = NO_GENERATION;
    private Map<Long, Entry> byRegion = Map.of();
    private Map<Long, List<Entry>> byNode = Map.of();

    LogSurveys(Regions regions, Replicas replicas, StoreQueries stores, LockResolver resolver,
            TimestampClient timestamps, KvOptions options) {
        this.regions = regions;
        this.timestamps = timestamps;
        this.clock = regions.ports().clock();
        this.retentionMillis = options.retentionMillis();
        this.leaders = stores.endpoint(MARKS,
                (written, at) -> Parallel.map(regions.ports().scheduler(), written, region -> {
                    region.complete(region.keys(), at, resolver.forReader(region, at));
                    long index = region.position().index();
                    replicas.tellCommit(region.region().id());
                    return new Mark(region.region().id(), region.region().epoch().version(), index);
                }));
        this.root = regions.endpoint(SURVEY, (_, request) -> serve(request));
    }

    private static void write(ByteWriter out, Result result) {
        Codec.BOOLEAN.write(out.u64(result.version.value()).u64(result.generation).u64(result.ageNanos),
                result.isDelta);
        MARK_LIST.write(out, result.marks);
    }

    private static Request readRequest(ByteReader in) {
        return new Request(in.u64(), in.u64(), in.u64(), in.u64(), Wire.TIMESTAMP.read(in));
    }

    /**
     * Returns the result of a recent survey. This node's topic marks are complete up to its version.
     *
     * @throws NokvException OVERLOADED if a region has no leader in time
     */
    Result fetch(Request request, Patience patience) {
        while (true) {
            Response response = root.call(Bytes.EMPTY, request, patience);
            Result result = response.result;
            if (result != null) {
                if (result.version.isAfter(timestamps.latest())) {
                    timestamps.poll(patience);
                }
                return result;
            }
            // A caller that accepts an older survey would only receive the same failure again.
            if (request.maxAgeNanos > 0 || patience.isOver()) {
                throw patience.failure(response.failure);
            }
            patience.pause();
        }
    }

    private Response serve(Request request) {
        long arrivalNanos = clock.monotonicNanos();
        Timestamp lastCommit = timestamps.lastCommit();
        Patience patience = regions.patience(request.timeoutNanos);
        Attempt awaited = null;
        while (true) {
            Attempt next;
            boolean isOwn = false;
            synchronized (this) {
                if (isCurrent(lastCommit, arrivalNanos)) {
                    return respond(request, 0);
                }
                next = attempt;
                // A survey that has started after the arrival is known by its identity, because the clock may not have advanced.
                boolean isRecent = next != null && (arrivalNanos - next.startNanos < request.maxAgeNanos
                        || next.startNanos - arrivalNanos > 0 || next.equals(awaited));
                if (next != null && isRecent && next.outcome.isDone()) {
                    String failure = next.outcome.await();
                    return failure.isEmpty()
                            ? respond(request, Math.max(0, arrivalNanos - surveyedNanos))
                            : new Response(null, failure);
                }
                if (next == null || next.outcome.isDone()) {
                    next = new Attempt(clock.monotonicNanos(), regions.ports().scheduler().promise());
                    attempt = next;
                    awaited = next;
                    isOwn = true;
                }
            }
            if (isOwn) {
                run(next, patience);
            } else if (!patience.await(next.outcome, Long.MAX_VALUE)) {
                return new Response(null, "the leaders of the regions have not reported their log positions in time");
            }
        }
    }

    /**
     * Returns whether the last survey still has every commit. It is renewed well before garbage collection can pass its version.
     *
     * @param lastCommit null unless this node leads the root
     */
    private boolean isCurrent(@Nullable Timestamp lastCommit, long nowNanos) {
        return lastCommit != null && !lastCommit.isAfter(version)
                && planRevision == regions.router().routes().revision() && nowNanos - surveyedNanos < IDLE_NANOS
                && timestamps.lifetimeMillis() - version.millis() < retentionMillis / 2;
    }

    private Response respond(Request request, long ageNanos) {
        if (request.node == ALL_NODES) {
            return new Response(new Result(version, NO_GENERATION, ageNanos, false,
                    byRegion.values().stream().map(entry -> entry.mark).toList()), "");
        }
        boolean isDelta = request.generation == generation;
        // A second survey at the version that the node has may have raised a mark for later commits.
        List<Mark> marks = isDelta && !version.isAfter(request.since)
                ? List.of()
                : byNode.getOrDefault(request.node, List.of()).stream()
                        .filter(entry -> !isDelta || !entry.changedAt.isBefore(request.since)).map(entry -> entry.mark)
                        .toList();
        return new Response(new Result(version, generation, ageNanos, isDelta, marks), "");
    }

    private void run(Attempt own, Patience patience) {
        String failure = "the survey of the regions' logs has failed";
        try {
            Timestamp next = timestamps.now(patience);
            // If an idle region is new in the plan, all regions must report.
            if (adopt(leaders.ask(version(), next, patience), next, own.startNanos)
                    || adopt(leaders.ask(Timestamp.ZERO, next, patience), next, own.startNanos)) {
                failure = "";
            }
        } catch (NokvException e) {
            failure = String.valueOf(e.getMessage());
            if (e.code() != FailureCode.OVERLOADED && !Router.isTransient(e)) {
                throw e;
            }
        } finally {
            own.outcome.complete(failure);
        }
    }

    private synchronized Timestamp version() {
        return version;
    }

    /** Makes the responses of the leaders the last survey. Returns false if a region has no mark. */
    private synchronized boolean adopt(StoreQueries.Answers<List<Mark>> answers, Timestamp at, long startNanos) {
        Map<Long, Mark> reported = new HashMap<>();
        answers.byStore().forEach(marks -> marks.forEach(mark -> reported.put(mark.region, mark)));
        if (answers.plan().revision() == planRevision) {
            for (Mark mark : reported.values()) {
                Entry entry = Objects.requireNonNull(byRegion.get(mark.region));
                if (mark.index > entry.mark.index) {
                    entry.mark = mark;
                    entry.changedAt = at;
                }
            }
        } else if (!index(answers.plan(), reported)) {
            return false;
        }
        version = at;
        surveyedNanos = startNanos;
        return true;
    }

    private boolean index(StoreQueries.Plan plan, Map<Long, Mark> reported) {
        Map<Long, Entry> entries = new TreeMap<>();
        Map<Long, List<Entry>> replicas = new HashMap<>();
        for (StoreQueries.Share share : plan.shares()) {
            for (Route route : share.routes()) {
                Entry before = byRegion.get(route.region().id());
                Mark mark = reported.getOrDefault(route.region().id(), before == null ? null : before.mark);
                if (mark == null || mark.rangeVersion != route.region().epoch().version()) {
                    return false;
                }
                Entry entry = new Entry(mark);
                entries.put(mark.region, entry);
                route.region().peers()
                        .forEach(peer -> replicas.computeIfAbsent(peer.storeId(), _ -> new ArrayList<>()).add(entry));
            }
        }
        byRegion = entries;
        byNode = replicas;
        planRevision = plan.revision();
        generation = regions.ports().entropy().nextLong() | 1;
        return true;
    }
}
