package io.nokv.kv.cluster;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.WaitFree;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import io.nokv.kv.leader.Counters;
import io.nokv.kv.leader.LedRegion;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Hands out numbers from counters in the memory of the leaders. A new leader must not repeat the numbers of open transactions. After a split
 * or a transfer, it takes over the counters of its predecessor. Otherwise it collects the records that each node keeps of its own claims, and can
 * repeat the numbers of a node that responds late. Thread-safe.
 */
final class Claims {
    /** How long the first claim of a leadership waits for a silent node. */
    private static final long COLLECT_NANOS = 500_000_000L;
    private static final long CALL_NANOS = 5_000_000_000L;
    /** How long a new leader waits for the counters of its predecessor before it collects the claims of all nodes. */
    private static final long HANDOVER_NANOS = 50_000_000L;
    /** The limit of the counters that a node keeps for its successors. */
    private static final int MAX_RETIRED_COUNTERS = 65_536;

    /** @param size the share of {@link #MAX_RETIRED_COUNTERS} */
    private record Retired(Counters counters, int size) {}

    /** One leadership of a region with one range. */
    private record Tenure(long region, long version, long term) {}

    private static final Codec<Claim> CODEC = new Codec<>(
            (out, claim) -> out.bytes(claim.key()).u64(claim.floor()).varint(claim.count()),
            in -> new Claim(in.bytes(), in.u64(), in.varint(Integer.MAX_VALUE)));
    private static final Call<List<Claim>, List<Long>> CLAIM = new Call<>(25, "claim numbers", CODEC.list(),
            Codec.LONG.list());
    /** The request is a range of user keys; an empty end stands for the end of the keys. */
    private static final Call<KeyRange, List<Claim>> COLLECT = new Call<>(40, "claimed numbers",
            new Codec<>((out, keys) -> out.bytes(keys.from()).bytes(keys.to() == null ? new byte[0] : keys.to()),
                    in -> {
                        byte[] from = in.bytes();
                        byte[] to = in.bytes();
                        return new KeyRange(from, to.length == 0 ? null : to);
                    }),
            CODEC.list());

    /** The response has one element if the node was the leader in that term, and none otherwise. */
    private static final Call<Tenure, List<List<Claim>>> HAND_OVER = new Call<>(71, "counters of a former leader",
            new Codec<>((out, tenure) -> out.varint(tenure.region).varint(tenure.version).varint(tenure.term),
                    in -> new Tenure(in.varint(), in.varint(), in.varint())),
            CODEC.list().list());

    private final Regions regions;
    private final Rpc rpc;
    private final KvCounters counters;
    private final KvNode.Host host;
    private final Router.Endpoint<List<Claim>, List<Long>> claim;
    private final Counters own = new Counters();
    /** The counters of this node's ended leaderships, oldest first. Guarded by the monitor, like their total size. */
    private final LinkedHashMap<Tenure, Retired> retired = new LinkedHashMap<>();
    private int retiredCounters;

    Claims(Regions regions, Rpc rpc, KvNode.Host host, KvCounters counters) {
        this.counters = counters;
        this.regions = regions;
        this.rpc = rpc;
        this.host = host;
        this.claim = regions.endpoint(CLAIM, this::serve);
        rpc.serve(COLLECT, keys -> claimsOf(own, keys));
        rpc.serve(HAND_OVER, this::handOver);
    }

    /** Keeps the counters of a leadership that has ended for the leader of the next term. */
    synchronized void retire(LedRegion region) {
        Counters ended = region.countersToHandOver();
        Tenure tenure = tenureOf(region, region.term());
        // The region can be opened several times in one term, and only the last counters are complete.
        Retired earlier = retired.remove(tenure);
        retiredCounters -= earlier == null ? 0 : earlier.size;
        if (ended != null) {
            Retired kept = new Retired(ended, ended.size() + 1);
            retired.put(tenure, kept);
            retiredCounters += kept.size;
        }
        while (retiredCounters > MAX_RETIRED_COUNTERS) {
            retiredCounters -= retired.pollFirstEntry().getValue().size;
        }
    }

    private static Tenure tenureOf(LedRegion region, long term) {
        return new Tenure(region.region().id(), region.region().epoch().version(), term);
    }

    private synchronized List<List<Claim>> handOver(Tenure tenure) {
        Retired ended = retired.get(tenure);
        return ended == null ? List.of() : List.of(claimsOf(ended.counters, KeyRange.ALL));
    }

    /** Returns the first number of each claim, with one call per region. The claims are in key order. */
    List<Long> claim(List<Claim> claims) {
        List<Long> firsts = new ArrayList<>(claims.size());
        regions.forEach(claims, Claim::key, regions.clientPatience(), Router::isTransient,
                (group, patience) -> {
                    counters.remoteReads.add(regions.router().isLocal(group.route()) ? 0 : 1);
                    return claim.once(group.route(), group.items(), patience);
                }).forEach(firsts::addAll);
        for (int i = 0; i < firsts.size(); i++) {
            own.claim(claims.get(i).key(), firsts.get(i) + claims.get(i).count(), 0);
        }
        return firsts;
    }

    /** Returns empty claims that start after the last numbers of the counters in {@code keys}. */
    private static List<Claim> claimsOf(Counters counters, KeyRange keys) {
        List<Claim> claims = new ArrayList<>();
        counters.forEach((key, next) -> {
            if (keys.contains(key)) {
                claims.add(new Claim(key, next, 0));
            }
        });
        return claims;
    }

    private List<Long> serve(LedRegion region, List<Claim> asked) {
        Promise<Void> collected = region.countersCollected();
        if (!collected.isDone()) {
            WaitFree.refuse();
            if (region.beginCollectingCounters()) {
                try {
                    if (!takeOver(region)) {
                        collect(region);
                    }
                } finally {
                    collected.complete(null);
                }
            }
            collected.await();
        }
        List<Long> firsts = new ArrayList<>(asked.size());
        for (Claim one : asked) {
            firsts.add(region.claim(one.key(), one.floor(), one.count()));
        }
        if (region.isClosed()) {
            // The next leader may have copied the counters already.
            throw Router.notLeader(region.region().id());
        }
        return firsts;
    }

    /** Adopts the counters of the previous term's leader, which is another replica. Returns false if none has them. */
    private boolean takeOver(LedRegion region) {
        List<Long> others = region.region().peers().stream().map(Peer::storeId)
                .filter(node -> node != host.id() && !host.isUnreachable(node)).toList();
        Promise<List<List<Claim>>> found = regions.ports().scheduler().promise();
        AtomicInteger pending = new AtomicInteger(others.size());
        for (long node : others) {
            rpc.send(node, HAND_OVER, tenureOf(region, region.term() - 1), HANDOVER_NANOS).whenDone((response, _) -> {
                if (response != null && !response.isEmpty()) {
                    found.complete(response);
                } else if (pending.decrementAndGet() == 0) {
                    found.complete(List.of());
                }
            });
        }
        List<List<Claim>> counted = others.isEmpty() ? List.of() : found.await();
        counted.forEach(claims -> adopt(region, claims));
        return !counted.isEmpty();
    }

    private void collect(LedRegion region) {
        Scheduler scheduler = regions.ports().scheduler();
        Patience patience = regions.patience(COLLECT_NANOS);
        adopt(region, claimsOf(own, region.keys()));
        List<Promise<Void>> pending = new ArrayList<>();
        for (long node : Stream.concat(host.members().stream(), host.gateways().stream()).toList()) {
            if (node != host.id()) {
                Promise<Void> adopted = scheduler.promise();
                if (!host.isUnreachable(node)) {
                    pending.add(adopted);
                }
                rpc.send(node, COLLECT, region.keys(), CALL_NANOS).whenDone((claims, _) -> {
                    adopt(region, claims == null ? List.of() : claims);
                    adopted.complete(null);
                });
            }
        }
        pending.forEach(adopted -> patience.await(adopted, COLLECT_NANOS));
    }

    private static void adopt(LedRegion region, List<Claim> claims) {
        claims.forEach(claim -> region.claim(claim.key(), claim.floor(), 0));
    }
}
