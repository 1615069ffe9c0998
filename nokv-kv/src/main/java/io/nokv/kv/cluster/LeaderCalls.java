package io.nokv.kv.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Parallel;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampService;
import io.nokv.kv.leader.LastChange;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.leader.RegionActivity;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls with which the namespace runs its own services at the leaders of regions. Every call may be repeated. Thread-safe. */
public final class LeaderCalls {
    /** A service, with the id of its call. */
    public enum Service {
        ROW_LOCKS(101), RECLAIMING(103), DIRECTORY_LEASES(120);

        private final int id;

        Service(int id) {
            this.id = id;
        }
    }

    /** The leader's end of a {@link CommitRelay}. */
    public interface RelayHandler {
        /**
         * Serves a request that comes with a commit.
         *
         * @param commit forwards the commit, and returns its version, or 0 if it has failed; the handler calls it at most once
         */
        void around(LedRegion region, byte[] request, LongSupplier commit);
    }

    /**
     * The timestamp service of one leadership of the root.
     *
     * @param beganNanos a time of the monotonic clock at which all earlier leaderships had ended
     */
    public record RootTimestamps(LedRegion root, TimestampService service, long beganNanos) {}

    private static final Call<byte[], byte[]> HELD_LOCKS = new Call<>(102, "held row locks", Codec.BYTES, Codec.BYTES);

    private final Regions regions;
    private final Rpc rpc;
    private final KvNode.Host host;
    private final RegionActivity activity;
    private final LastChanges lastChanges;
    private final RelayedCommits relayed;
    private final Map<Service, BiFunction<LedRegion, byte[], byte[]>> handlers = new ConcurrentHashMap<>();
    private final Map<Service, Router.Endpoint<byte[], byte[]>> endpoints = new EnumMap<>(Service.class);
    /** Null unless this node issues the timestamps. */
    private volatile @Nullable RootTimestamps rootTimestamps;
    private volatile UnaryOperator<byte[]> heldLocks = _ -> {
        throw notOpen();
    };

    LeaderCalls(Regions regions, Rpc rpc, KvNode.Host host, RegionActivity activity, LastChanges lastChanges,
            RelayedCommits relayed) {
        this.lastChanges = lastChanges;
        this.relayed = relayed;
        this.regions = regions;
        this.rpc = rpc;
        this.host = host;
        this.activity = activity;
        for (Service service : Service.values()) {
            endpoints.put(service, regions.endpoint(new Call<>(service.id, service.name(), Codec.BYTES, Codec.BYTES),
                    (region, request) -> handle(service, region, request)));
        }
        rpc.serve(HELD_LOCKS, request -> heldLocks.apply(request));
    }

    static NokvException notOpen() {
        return new NokvException(FailureCode.OVERLOADED,
                "the leader of the region has not opened the database yet; try again");
    }

    private byte[] handle(Service service, LedRegion region, byte[] request) {
        BiFunction<LedRegion, byte[], byte[]> handler = handlers.get(service);
        if (handler == null) {
            throw notOpen();
        }
        return handler.apply(region, request);
    }

    /** Sets the handler of a service for the regions that this node leads. */
    public void serve(Service service, BiFunction<LedRegion, byte[], byte[]> handler) {
        handlers.put(service, handler);
    }

    /**
     * Runs {@code call} for the items of each region, concurrently. It receives the way to send a request to the leader, and runs again after a
     * change of the leader or of the range.
     *
     * @param items in the order of their keys
     */
    public <T> void forEach(Service service, List<T> items, Function<T, byte[]> keyOf,
            BiConsumer<List<T>, UnaryOperator<byte[]>> call) {
        forEach(service, items, keyOf, call, regions.clientPatience());
    }

    private <T> List<Boolean> forEach(Service service, List<T> items, Function<T, byte[]> keyOf,
            BiConsumer<List<T>, UnaryOperator<byte[]>> call, Patience patience) {
        Router.Endpoint<byte[], byte[]> endpoint = Objects.requireNonNull(endpoints.get(service));
        return regions.forEach(items, keyOf, patience, Router::isTransient,
                (group, own) -> {
                    call.accept(group.items(), request -> endpoint.once(group.route(), request, own));
                    return true;
                });
    }

    /** As {@link #forEach}, but a region that fails or has no leader does not delay the others, and is skipped. */
    public <T> void forEachAvailable(Service service, List<T> items, Function<T, byte[]> keyOf,
            BiConsumer<List<T>, UnaryOperator<byte[]>> call) {
        Patience patience = regions.clientPatience();
        Parallel.map(regions.ports().scheduler(), byCachedRoute(items, keyOf), group -> {
            try {
                return forEach(service, group, keyOf, call, patience.copy());
            } catch (NokvException _) {
                return List.<Boolean>of();
            }
        });
    }

    private <T> List<List<T>> byCachedRoute(List<T> items, Function<T, byte[]> keyOf) {
        List<List<T>> groups = new ArrayList<>();
        long previous = -1;
        for (T item : items) {
            Route route = regions.router().routes().get(Regions.place(keyOf.apply(item)));
            long region = route == null ? 0 : route.region().id();
            if (region != previous) {
                groups.add(new ArrayList<>());
                previous = region;
            }
            groups.getLast().add(item);
        }
        return groups;
    }

    /** Records that this node starts to issue timestamps as the leader of {@code root}. Returns the action that records the end. */
    Runnable leadRoot(LedRegion root, TimestampService service) {
        rootTimestamps = new RootTimestamps(root, service, regions.ports().clock().monotonicNanos());
        return () -> rootTimestamps = null;
    }

    /** Returns the timestamp service of a leadership of the root. Throws OVERLOADED if the service has not started yet, or has ended. */
    public RootTimestamps timestampsOf(LedRegion root) {
        RootTimestamps current = rootTimestamps;
        if (current == null || !current.root.equals(root)) {
            throw Router.notLeader(root.region().id());
        }
        return current;
    }

    /** Sets the handler of relayed commits for the regions that this node leads. */
    public void serveRelays(RelayHandler handler) {
        relayed.serveWith(handler);
    }

    /**
     * Returns the last change of each key. The result includes every commit up to {@code atLeast}, and every commit that was acknowledged before
     * this call.
     */
    public List<LastChange> lastChanges(List<byte[]> keys, Timestamp atLeast) {
        return lastChanges.of(keys, atLeast);
    }

    /** Sets the handler of {@link #collectLocks} on this node. */
    public void serveHeldLocks(UnaryOperator<byte[]> handler) {
        heldLocks = handler;
    }

    /** Sends a request to every member and gateway, and returns the responses that arrive within {@code timeoutNanos}. */
    public List<byte[]> collectLocks(byte[] request, long timeoutNanos) {
        List<Promise<byte[]>> sent = Stream.concat(host.members().stream(), host.gateways().stream())
                .filter(node -> node != host.id()).map(node -> rpc.send(node, HELD_LOCKS, request, timeoutNanos))
                .toList();
        List<byte[]> responses = new ArrayList<>(List.of(heldLocks.apply(request)));
        for (Promise<byte[]> response : sent) {
            try {
                responses.add(response.await());
            } catch (NokvException _) {
                // That node restores its locks when it next renews them, if they are still free.
            }
        }
        return responses;
    }

    /** Returns the user keys of the regions that this node leads, and that may have a commit at or above {@code since}. Does not wait. */
    public List<KeyRange> writtenRanges(Timestamp since) {
        return activity.writtenSince(since).stream().map(LedRegion::keys).toList();
    }
}
