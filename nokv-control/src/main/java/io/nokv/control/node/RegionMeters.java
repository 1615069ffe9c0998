package io.nokv.control.node;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.control.heartbeat.RegionLoad;
import io.nokv.control.schedule.Scheduling;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** The meters of the regions that one store leads. A round samples the regions in use and a fixed number of idle ones. One task samples; any thread reads. */
final class RegionMeters {
    private static final System.Logger LOG = System.getLogger(RegionMeters.class.getName());
    private static final int IDLE_REGIONS_PER_ROUND = 8;

    private final RaftStore store;
    private final LocalRegions regions;
    private final Clock clock;
    private final NavigableMap<Long, RegionMeter> meters = new ConcurrentSkipListMap<>();
    private final NavigableSet<Long> changed = new ConcurrentSkipListSet<>();
    private final Set<Long> inUse = new TreeSet<>();
    private long storeRevision = -1;
    private long splitBytes = -1;
    private long lastIdle;
    private long round;

    RegionMeters(RaftStore store, LocalRegions regions, Clock clock) {
        this.store = store;
        this.regions = regions;
        this.clock = clock;
    }

    /** Returns the last measurement of a led region. */
    RegionLoad load(RegionStatus status) {
        RegionMeter meter = meters.get(status.regionId());
        return meter != null && meter.measures(status) ? meter.load() : RegionLoad.UNKNOWN;
    }

    /** Returns the regions whose measurement has changed since the previous call. */
    List<Long> takeChanged() {
        List<Long> ids = new ArrayList<>();
        for (Long id = changed.pollFirst(); id != null; id = changed.pollFirst()) {
            ids.add(id);
        }
        return ids;
    }

    /** Runs one round. May wait. */
    void sample(Scheduling scheduling) {
        round++;
        followLeaderships();
        if (splitBytes != scheduling.splitBytes()) {
            splitBytes = scheduling.splitBytes();
            inUse.addAll(meters.keySet());
        }
        inUse.addAll(regions.takeUsed());
        for (int i = 0; i < IDLE_REGIONS_PER_ROUND; i++) {
            Map.Entry<Long, RegionMeter> next = meters.higherEntry(lastIdle);
            lastIdle = next == null ? 0 : next.getKey();
            if (next != null && next.getValue().isStale(round)) {
                inUse.add(next.getKey());
            }
        }
        inUse.removeIf(id -> !sample(id, scheduling));
    }

    private void followLeaderships() {
        long revision = store.revision();
        if (revision == storeRevision) {
            return;
        }
        storeRevision = revision;
        Set<Long> led = new HashSet<>();
        for (RegionStatus status : store.regions()) {
            if (status.isLeader() && status.region() != null) {
                led.add(status.regionId());
                RegionMeter meter = meters.get(status.regionId());
                if (meter == null || !meter.measures(status)) {
                    meters.put(status.regionId(), new RegionMeter(status));
                    inUse.add(status.regionId());
                }
            }
        }
        meters.keySet().retainAll(led);
    }

    /** Returns whether the region needs a sample in the next round too. */
    private boolean sample(long id, Scheduling scheduling) {
        RegionMeter meter = meters.get(id);
        RegionStatus status = store.status(id);
        if (meter == null || status == null || !meter.measures(status)) {
            return false;
        }
        RegionLoad before = meter.load();
        try {
            meter.sample(status, round, regions, scheduling, clock);
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot measure the size and load of region " + id, e);
            return true;
        }
        if (!before.equals(meter.load())) {
            changed.add(id);
        }
        return !meter.isIdle(status);
    }
}
