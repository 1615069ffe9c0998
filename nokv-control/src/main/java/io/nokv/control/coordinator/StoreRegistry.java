package io.nokv.control.coordinator;

import io.nokv.base.port.Clock;
import io.nokv.control.heartbeat.Heartbeat;
import io.nokv.control.heartbeat.StoreStats;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.schedule.Scheduling;
import io.nokv.control.schedule.StoreView;
import io.nokv.control.schedule.StoreView.Liveness;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The last heartbeat and the silence of each store, for one tenure. Silence is counted in ticks of at most two periods, so neither a clock that jumps
 * nor a paused coordinator makes a store look dead. Thread-safe; no method waits.
 */
final class StoreRegistry {
    /** How a heartbeat relates to the earlier ones of its store. */
    enum Order {
        /** Is complete, or continues the previous one. */
        NEXT,
        /** Is a delta to a heartbeat that this coordinator lacks. */
        GAP,
        /** Has been overtaken. */
        STALE
    }

    private static final System.Logger LOG = System.getLogger(StoreRegistry.class.getName());

    private static final class Store {
        private StoreStats stats = StoreStats.UNKNOWN;
        private long heartbeats;
        private long life;
        private long sequence;
        private long silentNanos;
        private long recoveringNanos;
    }

    private final CoordinatorOptions options;
    private final Clock clock;
    private final Map<Long, Store> stores = new HashMap<>();
    private long tickedAtNanos;

    StoreRegistry(CoordinatorOptions options, Clock clock) {
        this.options = options;
        this.clock = clock;
        this.tickedAtNanos = clock.monotonicNanos();
    }

    private Store of(long id) {
        return stores.computeIfAbsent(id, _ -> new Store());
    }

    synchronized Order received(Heartbeat beat) {
        Store store = of(beat.store());
        boolean isSameLife = store.heartbeats > 0 && store.life == beat.life();
        if (isSameLife && beat.sequence() <= store.sequence) {
            return Order.STALE;
        }
        if (store.silentNanos >= options.outageNanos()) {
            LOG.log(System.Logger.Level.INFO, "node {0} is reachable again", beat.store());
        }
        if (store.silentNanos >= options.silentNanos() && beat.stats().replicas() > 0) {
            store.recoveringNanos = options.outageNanos();
        }
        store.silentNanos = 0;
        store.stats = beat.stats();
        store.heartbeats++;
        if (!beat.full() && !(isSameLife && beat.sequence() == store.sequence + 1)) {
            return Order.GAP;
        }
        store.life = beat.life();
        store.sequence = beat.sequence();
        return Order.NEXT;
    }

    /** Counts the time since the last tick. Returns whether a store has just stopped counting as up. */
    synchronized boolean tick(MemberList members) {
        long now = clock.monotonicNanos();
        long passed = Math.min(now - tickedAtNanos, 2 * options.periodNanos());
        tickedAtNanos = now;
        boolean changed = false;
        for (Member member : members.byId().values()) {
            Store store = of(member.id());
            long before = store.silentNanos;
            store.silentNanos += passed;
            store.recoveringNanos = Math.max(0, store.recoveringNanos - passed);
            changed |= before < options.silentNanos() && store.silentNanos >= options.silentNanos();
            if (!member.isRemoved() && before < options.outageNanos() && store.silentNanos >= options.outageNanos()) {
                LOG.log(System.Logger.Level.INFO, "node {0} has sent no heartbeat for {1} s", member.id(),
                        store.silentNanos / 1_000_000_000L);
            }
        }
        return changed;
    }

    /** Returns the time since the last heartbeat of a store, or since the start of this tenure. */
    synchronized long silentNanos(long id) {
        return of(id).silentNanos;
    }

    /** Returns how many heartbeats of a store this tenure has received. */
    synchronized long heartbeats(long id) {
        return of(id).heartbeats;
    }

    synchronized boolean isUp(long id) {
        return of(id).heartbeats > 0 && of(id).silentNanos < options.silentNanos();
    }

    synchronized StoreStats stats(long id) {
        return of(id).stats;
    }

    /** Returns the members as the scheduler sees them. A reserved place is left out. */
    synchronized SortedMap<Long, StoreView> views(MemberList members, Scheduling scheduling) {
        SortedMap<Long, StoreView> views = new TreeMap<>();
        for (Member member : members.byId().values()) {
            Store store = of(member.id());
            if (!member.directory().isEmpty() || store.heartbeats > 0 || member.state().departs()) {
                StoreStats stats = store.stats;
                views.put(member.id(),
                        new StoreView(member.id(), member.state(), store.heartbeats > 0 ? stats.zone() : member.zone(),
                                liveness(member.id(), scheduling), stats.hasSpace(), stats.capacityBytes(),
                                stats.freeBytes(), Set.copyOf(stats.damaged()), stats.cpu()));
            }
        }
        return views;
    }

    private Liveness liveness(long id, Scheduling scheduling) {
        Store store = of(id);
        if (isUp(id)) {
            return store.recoveringNanos > 0 ? Liveness.RECOVERING : Liveness.UP;
        }
        if (store.silentNanos >= Math.max(options.silentNanos(), scheduling.restoreAfterMillis() * 1_000_000L)) {
            return Liveness.DOWN;
        }
        return store.silentNanos >= options.outageNanos() ? Liveness.OUT : Liveness.SILENT;
    }
}
