package io.nokv.control.schedule;

import io.nokv.control.members.Member;
import io.nokv.control.regions.Replicas;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The bytes and the moves of each store during one scheduling round, including those that the round has planned. */
final class StoreUsage {
    /** A region counts with at least this share of the split size, so that small regions are levelled by number. */
    private static final int MIN_SIZE_DIVISOR = 16;
    private static final long MAX_RESERVE_BYTES = 1L << 30;
    private static final int RESERVE_DIVISOR = 20;

    private final ClusterView view;
    private final long minRegionBytes;
    private final double meanCapacity;
    private final List<StoreView> active;
    private final Map<Long, Long> bytes = new HashMap<>();
    private final Map<Long, Integer> sending = new HashMap<>();
    private final Map<Long, Integer> receiving = new HashMap<>();

    StoreUsage(ClusterView view) {
        this.view = view;
        long splitBytes = view.scheduling().splitBytes();
        this.minRegionBytes = (splitBytes == 0 ? Scheduling.DEFAULT.splitBytes() : splitBytes) / MIN_SIZE_DIVISOR;
        this.active = view.stores().values().stream()
                .filter(store -> store.state() == Member.State.ACTIVE && store.isUp()).toList();
        this.meanCapacity = active.stream().mapToLong(StoreView::capacityBytes).filter(capacity -> capacity > 0)
                .average().orElse(1);
        for (RegionView region : view.regions()) {
            region.descriptor().peers().forEach(peer -> bytes.merge(peer.storeId(), size(region), Long::sum));
            for (long learner : Replicas.learners(region.descriptor())) {
                if (view.store(learner).state().votes() && view.store(learner).isUp()) {
                    countMove(region, learner);
                }
            }
        }
    }

    /** Returns the stores that are up and may get replicas. */
    List<StoreView> active() {
        return active;
    }

    /** Returns the bytes of a store, scaled to a disk of the mean capacity. */
    double score(long store) {
        return scaled(store, bytes.getOrDefault(store, 0L));
    }

    /** Returns the score that {@code store} would have with {@code copies} more replicas of {@code region}. */
    double scoreWith(long store, RegionView region, double copies) {
        return score(store) + copies * scaled(store, size(region));
    }

    Comparator<Long> byScore() {
        return Comparator.comparingDouble(this::score);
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
        bytes.merge(store, size(region), Long::sum);
        countMove(region, store);
    }

    /** Records that {@code store} loses its replica of {@code region}. */
    void remove(RegionView region, long store) {
        bytes.merge(store, -size(region), Long::sum);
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
