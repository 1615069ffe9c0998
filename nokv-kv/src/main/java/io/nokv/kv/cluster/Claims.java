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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Hands out numbers from counters in the memory of the leaders. Each node records its own claims, and a new leader collects these records before its
 * first claim, so it does not repeat the numbers of open transactions. It can repeat those of a node that responds late. Thread-safe.
 */
final class Claims {
    /** How long the first claim of a leadership waits for a silent node. */
    private static final long COLLECT_NANOS = 500_000_000L;
    private static final long CALL_NANOS = 5_000_000_000L;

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

    private final Regions regions;
    private final Rpc rpc;
    private final KvCounters counters;
    private final KvNode.Host host;
    private final Router.Endpoint<List<Claim>, List<Long>> claim;
    private final Counters own = new Counters();

    Claims(Regions regions, Rpc rpc, KvNode.Host host, KvCounters counters) {
        this.counters = counters;
        this.regions = regions;
        this.rpc = rpc;
        this.host = host;
        this.claim = regions.endpoint(CLAIM, this::serve);
        rpc.serve(COLLECT, this::ownClaims);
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

    /** Returns empty claims that start after the last numbers that this node has claimed in {@code keys}. */
    private List<Claim> ownClaims(KeyRange keys) {
        List<Claim> claims = new ArrayList<>();
        own.forEach((key, next) -> {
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
                    collect(region);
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
        return firsts;
    }

    private void collect(LedRegion region) {
        Scheduler scheduler = regions.ports().scheduler();
        Patience patience = regions.patience(COLLECT_NANOS);
        adopt(region, ownClaims(region.keys()));
        List<Promise<Void>> pending = new ArrayList<>();
        for (long node : Stream.concat(host.members().stream(), host.gateways().stream()).toList()) {
            if (node != host.id()) {
                Promise<Void> adopted = scheduler.promise();
                pending.add(adopted);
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
