package io.nokv.control.route;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Clock;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Rpc;
import io.nokv.raft.region.KeyRange;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routes that one node knows. It learns from its sources (its own replicas and, at the root's leader, the coordinator), and asks other nodes when a
 * route fails. Thread-safe.
 */
public final class RouteCache {
    private static final Call<byte[], List<Route>> LOCATE = new Call<>(1, "locate", Codec.BYTES, Route.CODEC.list());
    /** The interval between requests for one route doubles from the first value to the second, because a split or a transfer ends within milliseconds. */
    private static final long MIN_ASK_INTERVAL_NANOS = 2_000_000L;
    private static final long MAX_ASK_INTERVAL_NANOS = 50_000_000L;
    /** A route that was not requested for this long starts again with the shortest interval. */
    private static final long ASK_MEMORY_NANOS = 1_000_000_000L;
    private static final long ASK_TIMEOUT_NANOS = 1_000_000_000L;
    /** An overdue probe already counts as silence. Its late response still shows that the leader is only slow. */
    private static final long PROBE_TIMEOUT_NANOS = 3_000_000_000L;

    private record Asked(long atNanos, long intervalNanos) {}

    private final Rpc rpc;
    private final Clock clock;
    private final LongSupplier self;
    private final Supplier<? extends Collection<Long>> members;
    private final List<RouteSource> sources = new CopyOnWriteArrayList<>();
    /** By first key; the ranges never overlap. Changed under the monitor. */
    private final ConcurrentSkipListMap<byte[], Route> routes = new ConcurrentSkipListMap<>(Bytes.ORDER);
    /** The last request for each region, by its id; for a gap, by the negated id of the region before it, or 0. Guarded by the monitor. */
    private final Map<Long, Asked> asked = new HashMap<>();
    private long prunedAtNanos;
    private volatile long revision;
    private final Map<Long, LeaderProbe> probes = new ConcurrentHashMap<>();

    /** @param members the nodes to ask when not even the root's leader is known */
    public RouteCache(Rpc rpc, Clock clock, LongSupplier self, Supplier<? extends Collection<Long>> members) {
        this.rpc = rpc;
        this.clock = clock;
        this.self = self;
        this.members = members;
        this.prunedAtNanos = clock.monotonicNanos();
        rpc.serve(LOCATE, this::ownRoutes);
    }

    /** Consults {@code source} until the returned action runs. */
    public Runnable add(RouteSource source) {
        sources.add(source);
        return () -> sources.remove(source);
    }

    private List<Route> ownRoutes(byte[] key) {
        return sources.stream().flatMap(source -> source.routesOf(key).stream()).toList();
    }

    /** Returns the cached route of {@code key}, or null. */
    public @Nullable Route get(byte[] key) {
        Map.Entry<byte[], Route> before = routes.floorEntry(key);
        return before != null && before.getValue().region().range().contains(key) ? before.getValue() : null;
    }

    /** Returns the last known boundary at or before {@code key}. That is the start of its region, also while only the other half of a split is cached. */
    public byte[] boundaryAtOrBefore(byte[] key) {
        Map.Entry<byte[], Route> before = routes.floorEntry(key);
        if (before == null) {
            return Bytes.EMPTY;
        }
        KeyRange range = before.getValue().region().range();
        return range.contains(key) ? range.from() : Objects.requireNonNull(range.to());
    }

    /** Returns all cached routes in key order. There may be gaps. */
    public List<Route> all() {
        return List.copyOf(routes.values());
    }

    /** Returns a number that changes after a cached route has. */
    public long revision() {
        return revision;
    }

    /** Adopts {@code route}, unless a cached one is newer. */
    public synchronized void learn(Route route) {
        KeyRange range = route.region().range();
        byte[] before = routes.floorKey(range.from());
        NavigableMap<byte[], Route> tail = routes.tailMap(before == null ? range.from() : before, true);
        List<Route> overlapped = (range.to() == null ? tail : tail.headMap(range.to(), false)).values().stream()
                .filter(old -> !old.region().range().intersect(range).isEmpty()).toList();
        Route next = route;
        for (Route old : overlapped) {
            next = old.region().id() == route.region().id() ? old.merge(route) : next;
        }
        if (!next.region().range().equals(range)) {
            // The cached range is the newer one; only the leader may be news.
            put(next);
            return;
        }
        long version = next.region().epoch().version();
        if (overlapped.stream().noneMatch(old -> old.region().epoch().version() > version)) {
            put(next);
            overlapped.stream().map(old -> old.region().range().from())
                    .filter(from -> !Arrays.equals(from, range.from()))
                    .forEach(routes::remove);
        }
    }

    private synchronized void put(Route route) {
        if (!route.equals(routes.put(route.region().range().from(), route))) {
            revision = revision + 1;
        }
    }

    /**
     * Looks for a better route of {@code key} than {@code failed}. If this node's sources have none, it asks other nodes without waiting for them.
     *
     * @return whether the cache has another route now
     */
    public boolean refresh(byte[] key, @Nullable Route failed) {
        ownRoutes(key).forEach(this::learn);
        Route now = get(key);
        if (now != null && now.leader() != 0 && !now.equals(failed)) {
            return true;
        }
        Map.Entry<byte[], Route> before = routes.floorEntry(key);
        Asked request = nextRequest(
                now != null ? now.region().id() : before == null ? 0 : -before.getValue().region().id());
        if (request != null) {
            informants(key, now, request.intervalNanos == MAX_ASK_INTERVAL_NANOS)
                    .forEach(node -> rpc.send(node, LOCATE, key, ASK_TIMEOUT_NANOS).whenDone((found, _) -> {
                        if (found != null) {
                            found.forEach(this::learn);
                        }
                    }));
        }
        return false;
    }

    /**
     * Returns whether a call that waits for the leader of {@code route} should give up, because another node leads by now. Other nodes are queried
     * only while that leader is silent. A leader that is merely slow costs one small call at a time, however many calls wait for it.
     */
    public boolean hasMoved(Route route) {
        byte[] key = route.region().range().from();
        LeaderProbe probe = probeOf(route);
        if (probe.begin()) {
            rpc.send(route.leader(), LOCATE, key, PROBE_TIMEOUT_NANOS).whenDone((found, _) -> {
                probe.end(found != null);
                if (found != null) {
                    found.forEach(this::learn);
                }
            });
        }
        if (probe.isSilent()) {
            refresh(key, route);
        }
        Route now = get(key);
        return now != null && now.leader() != route.leader();
    }

    /** Returns whether the region has had an election since {@code route}. A leader that has restarted and won it responds to probes, but has lost its calls. */
    boolean hasLaterTerm(Route route) {
        Route now = get(route.region().range().from());
        return now != null && now.region().id() == route.region().id() && now.term() > route.term();
    }

    /** Returns how long a call waits for the leader of {@code route} before it asks {@link #hasMoved}: longer if that leader is known to be merely slow. */
    public long checkNanos(Route route) {
        return probeOf(route).checkNanos();
    }

    /** Returns whether the leader of {@code route} has failed to respond to the last probe of {@link #hasMoved}. */
    public boolean isSilent(Route route) {
        return probeOf(route).isSilent();
    }

    /** Returns the monotonic time at which the leader of {@code route} last responded to a probe of {@link #hasMoved}. */
    long answeredNanos(Route route) {
        return probeOf(route).answeredNanos();
    }

    private LeaderProbe probeOf(Route route) {
        return probes.computeIfAbsent(route.leader(), _ -> new LeaderProbe(clock));
    }

    /** Records a request to other nodes, or returns null if the previous one was too recent. */
    private synchronized @Nullable Asked nextRequest(long subject) {
        long now = clock.monotonicNanos();
        if (now - prunedAtNanos > ASK_MEMORY_NANOS) {
            asked.values().removeIf(old -> now - old.atNanos > ASK_MEMORY_NANOS);
            prunedAtNanos = now;
        }
        Asked last = asked.get(subject);
        if (last != null && now - last.atNanos < last.intervalNanos) {
            return null;
        }
        Asked next = new Asked(now, last == null
                ? MIN_ASK_INTERVAL_NANOS
                : Math.min(2 * last.intervalNanos, MAX_ASK_INTERVAL_NANOS));
        asked.put(subject, next);
        return next;
    }

    /**
     * Returns the root's leader and the members of the region. For a gap, these are the members of the adjacent regions, because a split leaves a gap
     * next to the half that was learned first. Returns all nodes if the root itself is sought, or a gap persists.
     */
    private Set<Long> informants(byte[] key, @Nullable Route route, boolean persists) {
        Set<Long> nodes = new TreeSet<>();
        Route root = get(Bytes.EMPTY);
        if (root == null || root.leader() == 0
                || (route == null ? persists : route.region().id() == root.region().id())) {
            nodes.addAll(members.get());
        } else {
            nodes.add(root.leader());
        }
        Stream<Route> known = route != null
                ? Stream.of(route)
                : Stream.of(routes.floorEntry(key), routes.higherEntry(key)).filter(Objects::nonNull)
                        .map(Map.Entry::getValue);
        known.forEach(near -> near.region().peers().forEach(peer -> nodes.add(peer.storeId())));
        nodes.remove(self.getAsLong());
        return nodes;
    }
}
