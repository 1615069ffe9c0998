package io.nokv.kv.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.AdmissionControl.Priority;
import io.nokv.base.port.Ports;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Parallel;
import io.nokv.control.rpc.Patience;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.percolator.Mutation;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The regions of the cluster by user key, as one node sees them: those that it leads, and the way to all others. Thread-safe. */
final class Regions {
    /** Items whose keys lie in one region. */
    record Group<T>(Route route, List<T> items) {}

    /** The approximate size of a version or a lock, besides its key and value. */
    private static final long RECORD_BYTES = 64;

    private final Router router;
    private final Ports ports;
    private final BooleanSupplier givenUp;
    private final LongFunction<@Nullable LedRegion> led;

    /** @param givenUp whether waiting for a leader has become pointless */
    Regions(Router router, Ports ports, BooleanSupplier givenUp, LongFunction<@Nullable LedRegion> led) {
        this.router = router;
        this.ports = ports;
        this.givenUp = givenUp;
        this.led = led;
    }

    Router router() {
        return router;
    }

    Ports ports() {
        return ports;
    }

    /** Returns the key by which a user key is routed. */
    static byte[] place(byte[] key) {
        return VersionedKey.escapedBeginning(key);
    }

    Patience clientPatience() {
        return Patience.ofClient(ports, givenUp);
    }

    Patience clientPatience(long nanos) {
        return Patience.ofClient(ports, givenUp, nanos);
    }

    /** Runs a step that writes {@code mutations}, once this node's admission control has room for them. */
    <T> T admitted(Priority priority, List<Mutation> mutations, @Nullable Object request, Supplier<T> step) {
        return ports.admission().run(priority, bytesOf(mutations), request, step);
    }

    boolean isBulk(List<Mutation> mutations) {
        return ports.admission().isBulk(bytesOf(mutations));
    }

    private static long bytesOf(List<Mutation> mutations) {
        long bytes = 0;
        for (Mutation mutation : mutations) {
            bytes += mutation.payloadBytes() + RECORD_BYTES;
        }
        return bytes;
    }

    Patience patience(long nanos) {
        return new Patience(ports, givenUp, nanos);
    }

    /** Serves {@code call} for the regions that this node leads, and returns the way to send it. */
    <Q, A> Router.Endpoint<Q, A> endpoint(Call<Q, A> call, BiFunction<LedRegion, Q, A> handler) {
        return router.endpoint(call, (id, version, request) -> handler.apply(led(id, version), request));
    }

    /** Returns the region of a local route. OVERLOADED if the route is stale. */
    LedRegion led(Route route) {
        return led(route.region().id(), route.region().epoch().version());
    }

    /** Whether this node serves the region of {@code route} now. */
    boolean leads(Route route) {
        LedRegion region = led.apply(route.region().id());
        return region != null && !region.isClosed();
    }

    /** Returns whether this node leads a region with exactly this range. */
    boolean leads(RegionVersion wanted) {
        return ledOrNull(wanted.id(), wanted.version()) != null;
    }

    /** Returns a region that this node leads. Throws OVERLOADED if it does not, or if the range has changed. */
    LedRegion led(long id, long version) {
        LedRegion region = ledOrNull(id, version);
        if (region == null) {
            throw Router.notLeader(id);
        }
        return region;
    }

    private @Nullable LedRegion ledOrNull(long id, long version) {
        LedRegion region = led.apply(id);
        return region == null || region.isClosed() || region.region().epoch().version() != version ? null : region;
    }

    /** Divides {@code items}, which are in key order, by the cached routes. */
    <T> List<Group<T>> group(List<T> items, Function<T, byte[]> keyOf, Patience patience) {
        List<Group<T>> groups = new ArrayList<>(1);
        int from = 0;
        while (from < items.size()) {
            Route route = router.locate(place(keyOf.apply(items.get(from))), patience);
            int to = from + 1;
            if (to < items.size()) {
                KeyRange keys = VersionedKey.userRange(route.region().range());
                while (to < items.size() && keys.contains(keyOf.apply(items.get(to)))) {
                    to++;
                }
            }
            groups.add(new Group<>(route, items.subList(from, to)));
            from = to;
        }
        return groups;
    }

    /**
     * Runs {@code call} for the items of each region, side by side, and returns the answers in key order. After a failure that is {@code repeatable}
     * the items of that call are routed again.
     *
     * @param items in key order
     */
    <T, A> List<A> forEach(List<T> items, Function<T, byte[]> keyOf, Patience patience,
            Predicate<NokvException> repeatable, BiFunction<Group<T>, Patience, A> call) {
        List<A> answers = new ArrayList<>(1);
        List<Group<T>> groups = group(items, keyOf, patience);
        while (groups.size() == 1) {
            Group<T> only = groups.getFirst();
            try {
                answers.add(call.apply(only, patience));
                return answers;
            } catch (NokvException e) {
                if (!repeatable.test(e)) {
                    throw e;
                }
                router.recover(place(keyOf.apply(items.getFirst())), only.route, e, patience);
            }
            groups = group(items, keyOf, patience);
        }
        Parallel.map(ports.scheduler(), groups, group -> forEach(group.items, keyOf, patience.copy(), repeatable, call))
                .forEach(answers::addAll);
        return answers;
    }

    /**
     * Runs {@code call} for every region, side by side, and returns the answers in key order. The routes are fixed before the first call and each
     * leader insists on its route's range, so the answers cover every key exactly once.
     */
    <A> List<A> forAll(Patience patience, BiFunction<Route, Patience, A> call) {
        while (true) {
            List<Route> all = router.all(patience);
            try {
                return Parallel.map(ports.scheduler(), all, route -> {
                    try {
                        return call.apply(route, patience.copy());
                    } catch (NokvException e) {
                        if (Router.isTransient(e)) {
                            router.routes().refresh(route.region().range().from(), route);
                            router.outages().check(route.region(), patience);
                        }
                        throw e;
                    }
                });
            } catch (NokvException e) {
                if (!Router.isTransient(e)) {
                    throw e;
                }
                if (patience.isOver()) {
                    throw patience.failure(String.valueOf(e.getMessage()));
                }
                patience.pause();
            }
        }
    }
}
