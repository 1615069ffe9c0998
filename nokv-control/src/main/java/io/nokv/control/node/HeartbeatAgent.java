package io.nokv.control.node;

import io.nokv.base.port.Ports;
import io.nokv.control.heartbeat.Heartbeat;
import io.nokv.control.heartbeat.HeartbeatReply;
import io.nokv.control.heartbeat.StoreStats;
import io.nokv.control.route.Route;
import io.nokv.control.schedule.Scheduling;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Builds the heartbeats of one store. It reports a region only when the coordinator's copy differs. One task builds, and another one measures. */
final class HeartbeatAgent {
    private final RaftStore store;
    private final RegionMeters meters;
    private final Supplier<ControlNode.Machine> machine;
    private final long life;
    /** The led regions as of the last heartbeat. */
    private final Map<Long, Heartbeat.Region> reported = new TreeMap<>();
    private List<Long> damaged = List.of();
    private int replicas;
    private long storeRevision = -1;
    private boolean isAcknowledged;
    private long sequence;

    HeartbeatAgent(RaftStore store, LocalRegions regions, Supplier<ControlNode.Machine> machine, Ports ports) {
        this.store = store;
        this.meters = new RegionMeters(store, regions, ports.clock());
        this.machine = machine;
        this.life = ports.entropy().nextLong();
    }

    /** Returns the next heartbeat: a delta if the previous one was {@linkplain #acknowledged acknowledged}, else a full one. */
    Heartbeat next(long revision, List<Heartbeat.Result> results) {
        boolean isFull = !isAcknowledged;
        isAcknowledged = false;
        List<Long> remeasured = meters.takeChanged();
        long currentRevision = store.revision();
        List<Long> released = List.of();
        List<RegionStatus> candidates;
        if (isFull || currentRevision != storeRevision) {
            storeRevision = currentRevision;
            candidates = store.regions();
            replicas = candidates.size();
            damaged = candidates.stream().filter(status -> status.state() == RegionStatus.State.STOPPED)
                    .map(RegionStatus::regionId).toList();
            Set<Long> led = candidates.stream().filter(HeartbeatAgent::isLed).map(RegionStatus::regionId)
                    .collect(Collectors.toSet());
            released = reported.keySet().stream().filter(id -> !led.contains(id)).toList();
            released.forEach(reported::remove);
        } else {
            candidates = remeasured.stream().map(store::status).filter(Objects::nonNull).toList();
        }
        List<Heartbeat.Region> changed = new ArrayList<>();
        for (RegionStatus status : candidates) {
            if (isLed(status)) {
                Heartbeat.Region region = new Heartbeat.Region(Route.of(status, store.storeId()), meters.load(status));
                if (!region.equals(reported.put(status.regionId(), region)) || isFull) {
                    changed.add(region);
                }
            }
        }
        ControlNode.Machine now = machine.get();
        return new Heartbeat(store.storeId(), life, ++sequence, isFull, revision, new StoreStats(now.zone(),
                store.hasSpace() && now.isWritable(), now.capacityBytes(), now.freeBytes(), replicas, damaged,
                now.cpu()),
                changed, released, results);
    }

    private static boolean isLed(RegionStatus status) {
        return status.isLeader() && status.region() != null && status.state() != RegionStatus.State.STOPPED;
    }

    void acknowledged(HeartbeatReply reply) {
        isAcknowledged = !reply.wantsFull();
    }

    /** Takes one sample of the regions that are in use. May wait. */
    void measure(Scheduling scheduling) {
        meters.sample(scheduling);
    }
}
