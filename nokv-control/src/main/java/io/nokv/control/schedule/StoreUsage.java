package io.nokv.control.schedule;

import io.nokv.control.members.Member;
import io.nokv.control.regions.Replicas;
import io.nokv.raft.region.Peer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * The bytes, the load and the moves of each store during one scheduling round, including those that the round has planned. Hot regions are placed by
 * load and all others by bytes, so the two goals do not undo each other's moves.
 */
final class StoreUsage {
    /** A region counts with at least this share of the split size, so that small regions are levelled by number. */
    private static final int MIN_SIZE_DIVISOR = 16;
    private static final long MAX_RESERVE_BYTES = 1L << 30;
    private static final int RESERVE_DIVISOR = 20;
    /** A hot region has at least one part in this many of the mean load of a store. */
    private static final int MAX_HOT_PER_STORE = 16;
    /** With less of a disk free, all its regions are placed by bytes. A store gets replicas for load only with the second share free. */
    private static final double SCARCE_SPACE = 0.2;
    private static final double AMPLE_SPACE = 0.3;

    private final ClusterView view;
    private final long minRegionBytes;
    private final double meanCapacity;
    private final List<StoreView> active;
    private final long totalLoad;
    private final double lowestBytes;
    private final double meanBytes;
    private final double meanLoad;
    private final Map<Long, Long> bytes = new HashMap<>();
    /** The load on each store, counting only hot regions. */
    private final Map<Long, Long> loads = new HashMap<>();
    private final Map<Long, Integer> sending = new HashMap<>();
    private final Map<Long, Integer> receiving = new HashMap<>();
    private final Set<Long> losing = new HashSet<>();

    StoreUsage(ClusterView view) {
        this.view = view;
        long splitBytes = view.scheduling().splitBytes();
        this.minRegionBytes = (splitBytes == 0 ? Scheduling.DEFAULT.splitBytes() : splitBytes) / MIN_SIZE_DIVISOR;
        this.active = view.stores().values().stream()
                .filter(store -> store.state() == Member.State.ACTIVE && store.isUp()).toList();
        this.meanCapacity = active.stream().mapToLong(StoreView::capacityBytes).filter(capacity -> capacity > 0)
                .average().orElse(1);
        this.totalLoad = view.regions().stream().mapToLong(RegionView::load).sum();
        for (RegionView region : view.regions()) {
            for (Peer peer : region.descriptor().peers()) {
                if (peer.role() == Peer.Role.OUTGOING_VOTER) {
                    // Its replacement counts already. Counting both would move further replicas away from its store.
                    losing.add(peer.storeId());
                } else {
                    count(region, peer.storeId(), 1);
                }
            }
            for (long learner : Replicas.learners(region.descriptor())) {
                if (view.store(learner).state().votes() && view.store(learner).isUp()) {
                    countMove(region, learner);
                }
            }
        }
        this.lowestBytes = active.stream().mapToDouble(store -> scaledBytes(store.id())).min().orElse(0);
        this.meanBytes = perActiveStore(this::size);
        this.meanLoad = perActiveStore(region -> isHot(region) ? region.load() : 0);
    }

    /** Returns the mean amount on a store. Moves in flight do not change it. */
    private double perActiveStore(ToLongFunction<RegionView> amount) {
        return (double) view.regions().stream().mapToLong(amount).sum() * view.wantedVoters()
                / Math.max(1, active.size());
    }

    /** Returns the stores that are up and may get replicas. */
    List<StoreView> active() {
        return active;
    }

    /** Returns whether the region has a significant part of the cluster's load. */
    boolean isHot(RegionView region) {
        return region.load() >= RegionView.MIN_HOT_LOAD
                && region.load() * MAX_HOT_PER_STORE * active.size() >= totalLoad;
    }

    /** Returns whether a split by load can help: the region has more than half of the mean load of a store, and another store could take a part. */
    boolean isWorthSplitting(RegionView region) {
        return active.size() > 1 && 2 * region.load() * active.size() > totalLoad
                && (!view.scheduling().splitNeedsIdleCpu()
                        || active.stream().anyMatch(store -> canRelieve(store, region)));
    }

    /** A store with a replica already applies every write. It can only take over the leader's work, which costs further messages. */
    private boolean canRelieve(StoreView store, RegionView region) {
        return region.descriptor().peerOn(store.id()) == null
                || (store.id() != region.leader() && store.cpu().canRelieve(view.store(region.leader()).cpu()));
    }

    boolean isPlacedByLoad(RegionView region) {
        return isHot(region) && region.descriptor().peers().stream()
                .allMatch(peer -> hasFree(view.store(peer.storeId()), SCARCE_SPACE));
    }

    /**
     * Returns whether a replica of {@code region} may move to {@code store} for balance. A store that has its share gets none while another is being
     * filled, because it would have to pass the replica on.
     */
    boolean accepts(StoreView store, RegionView region) {
        return (!isPlacedByLoad(region) || hasFree(store, AMPLE_SPACE))
                && (isBelowMean(store.id(), region)
                        || receiving.keySet().stream().noneMatch(other -> isBelowMean(other, region)));
    }

    private boolean isBelowMean(long store, RegionView region) {
        return scoreWith(store, region, 0.5) < meanScore(region);
    }

    private static boolean hasFree(StoreView store, double share) {
        return (double) store.freeBytes() >= share * (double) store.capacityBytes();
    }

    /** Returns the measure by which {@code region} is placed: the store's load, or its bytes scaled to a disk of the mean capacity. */
    double score(long store, RegionView region) {
        return isPlacedByLoad(region) ? (double) loads.getOrDefault(store, 0L) : scaledBytes(store);
    }

    /** Returns the score that {@code store} would have with {@code copies} more replicas of {@code region}. */
    double scoreWith(long store, RegionView region, double copies) {
        return score(store, region)
                + copies * (isPlacedByLoad(region) ? (double) region.load() : scaled(store, size(region)));
    }

    /** Returns a quick estimate of the lowest score among the active stores. */
    double lowestScore(RegionView region) {
        return isPlacedByLoad(region) ? 0 : lowestBytes;
    }

    /** Returns the score that each active store would have in a perfect balance. */
    double meanScore(RegionView region) {
        return isPlacedByLoad(region) ? meanLoad : meanBytes;
    }

    Comparator<Long> byScore(RegionView region) {
        return Comparator.comparingDouble((Long store) -> score(store, region)).thenComparingDouble(this::scaledBytes);
    }

    private double scaledBytes(long store) {
        return scaled(store, bytes.getOrDefault(store, 0L));
    }

    /** Returns whether {@code store} has room for a replica of {@code region}, and both it and the leader can start another move. */
    boolean canReceive(StoreView store, RegionView region) {
        long reserve = Math.min(MAX_RESERVE_BYTES, store.capacityBytes() / RESERVE_DIVISOR);
        return (store.capacityBytes() == 0 || store.freeBytes() > 2 * region.bytes() + reserve)
                && canStartMove(store, region);
    }

    /** Like {@link #canReceive}, without keeping a reserve on the disk. */
    boolean canStartMove(StoreView store, RegionView region) {
        return store.isUp() && store.hasSpace() && canSend(region)
                && receiving.getOrDefault(store.id(), 0) < view.scheduling().maxMoves();
    }

    boolean canSend(RegionView region) {
        return sending.getOrDefault(region.leader(), 0) < view.scheduling().maxMoves();
    }

    /** Records that {@code store} gets a replica of {@code region}. */
    void add(RegionView region, long store) {
        count(region, store, 1);
        countMove(region, store);
    }

    /** Records that {@code store} loses its replica of {@code region}. */
    void remove(RegionView region, long store) {
        count(region, store, -1);
        losing.add(store);
    }

    /** Returns whether a move that is planned or in flight takes a replica from {@code store}. */
    boolean isLosingReplicas(long store) {
        return losing.contains(store);
    }

    /** Returns whether any replica move is planned or in flight. */
    boolean hasMoves() {
        return !receiving.isEmpty() || !losing.isEmpty();
    }

    private void count(RegionView region, long store, int sign) {
        bytes.merge(store, sign * size(region), Long::sum);
        if (isHot(region)) {
            loads.merge(store, sign * region.load(), Long::sum);
        }
    }

    private void countMove(RegionView region, long to) {
        sending.merge(region.leader(), 1, Integer::sum);
        receiving.merge(to, 1, Integer::sum);
    }

    private long size(RegionView region) {
        return Math.max(minRegionBytes, region.bytes());
    }

    private double scaled(long store, long size) {
        long capacity = view.store(store).capacityBytes();
        return capacity == 0 ? size : size * meanCapacity / capacity;
    }
}
