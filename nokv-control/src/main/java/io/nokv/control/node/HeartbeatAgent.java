package io.nokv.control.node;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.heartbeat.Heartbeat;
import io.nokv.control.heartbeat.HeartbeatReply;
import io.nokv.control.heartbeat.RegionLoad;
import io.nokv.control.heartbeat.StoreStats;
import io.nokv.control.route.Route;
import io.nokv.control.schedule.Scheduling;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Builds the heartbeats of one store. It reports a region only when the coordinator's copy differs. One task builds, and another one measures. */
final class HeartbeatAgent {
    private static final System.Logger LOG = System.getLogger(HeartbeatAgent.class.getName());

    private final RaftStore store;
    private final LocalRegions regions;
    private final Supplier<ControlNode.Machine> machine;
    private final Ports ports;
    private final long life;
    private volatile Map<Long, RegionMeter> meters = Map.of();
    /** The regions as of the last heartbeat. */
    private Map<Long, Heartbeat.Region> reported = Map.of();
    private boolean isAcknowledged;
    private long sequence;

    HeartbeatAgent(RaftStore store, LocalRegions regions, Supplier<ControlNode.Machine> machine, Ports ports) {
        this.store = store;
        this.regions = regions;
        this.machine = machine;
        this.ports = ports;
        this.life = ports.entropy().nextLong();
    }

    /** Returns the next heartbeat: a delta if the previous one was {@linkplain #acknowledged acknowledged}, else a full one. */
    Heartbeat next(long revision, List<Heartbeat.Result> results) {
        List<RegionStatus> hosted = store.regions();
        Map<Long, Heartbeat.Region> led = new HashMap<>();
        List<Heartbeat.Region> changed = new ArrayList<>();
        List<Long> damaged = new ArrayList<>();
        boolean isFull = !isAcknowledged;
        for (RegionStatus status : hosted) {
            if (status.state() == RegionStatus.State.STOPPED) {
                damaged.add(status.regionId());
            } else if (status.isLeader() && status.region() != null) {
                RegionMeter meter = meters.get(status.regionId());
                Heartbeat.Region region = new Heartbeat.Region(Route.of(status, store.storeId()),
                        meter != null && meter.measures(status) ? meter.load() : RegionLoad.UNKNOWN);
                led.put(status.regionId(), region);
                if (isFull || !region.equals(reported.get(status.regionId()))) {
                    changed.add(region);
                }
            }
        }
        List<Long> released = reported.keySet().stream().filter(id -> !led.containsKey(id)).sorted().toList();
        reported = led;
        isAcknowledged = false;
        ControlNode.Machine now = machine.get();
        return new Heartbeat(store.storeId(), life, ++sequence, isFull, revision, new StoreStats(now.zone(),
                store.hasSpace() && now.isWritable(), now.capacityBytes(), now.freeBytes(), hosted.size(), damaged),
                changed, released, results);
    }

    void acknowledged(HeartbeatReply reply) {
        isAcknowledged = !reply.wantsFull();
    }

    /** Takes one sample of every region that this store leads. May wait. */
    void measure(Scheduling scheduling) {
        Map<Long, RegionMeter> next = new HashMap<>();
        for (RegionStatus status : store.regions()) {
            if (status.isLeader() && status.region() != null) {
                RegionMeter meter = meters.get(status.regionId());
                meter = meter != null && meter.measures(status) ? meter : new RegionMeter(status);
                next.put(status.regionId(), meter);
                try {
                    meter.sample(status, regions, scheduling, ports.clock());
                } catch (NokvException e) {
                    LOG.log(System.Logger.Level.DEBUG, "cannot measure region " + status.regionId(), e);
                }
            }
        }
        meters = next;
    }
}
