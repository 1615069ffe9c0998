package io.nokv.kv.cluster;

import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.control.route.Route;
import io.nokv.control.route.RouteCache;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Rpc;
import io.nokv.lsm.DiskReserve;
import io.nokv.lsm.DiskSpace;
import io.nokv.raft.region.RegionDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The full disks of a cluster, as one node knows them. A node whose disk is full announces that to all others until it has space again. A region
 * accepts a transaction while a majority of its voters have space for it. Thread-safe.
 */
final class ClusterSpace {
    static final long ANNOUNCE_NANOS = 1_000_000_000L;
    private static final long CALL_NANOS = 2_000_000_000L;
    private static final long EXPIRY_NANOS = 10_000_000_000L;

    /** @param silent the members that do not respond to {@code node}; they cannot complete a majority in its place */
    private record Announcement(long node, DiskSpace space, List<Long> silent) {}

    private record Received(Announcement announcement, long atNanos) {}

    private static final List<DiskSpace> CODES = List.of(DiskSpace.AMPLE, DiskSpace.LOW, DiskSpace.CRITICAL);
    private static final Call<Announcement, Boolean> ANNOUNCE = new Call<>(62, "announce disk space", new Codec<>(
            (out, one) -> Codec.LONG.list().write(out.u64(one.node).varint(CODES.indexOf(one.space)), one.silent),
            in -> new Announcement(in.u64(), CODES.get(in.varint(CODES.size() - 1)), Codec.LONG.list().read(in))),
            Codec.BOOLEAN);

    private final @Nullable DiskReserve reserve;
    private final Rpc rpc;
    private final RouteCache routes;
    private final KvNode.Host host;
    private final Ports ports;
    /** The announcements of other nodes whose disks are full. */
    private final Map<Long, Received> full = new ConcurrentSkipListMap<>();
    private final Set<Long> silent = new ConcurrentSkipListSet<>();
    private final FairMutex announcing;
    /** Guarded by {@link #announcing}. */
    private DiskSpace announced = DiskSpace.AMPLE;

    ClusterSpace(@Nullable DiskReserve reserve, Rpc rpc, RouteCache routes, KvNode.Host host, Ports ports) {
        this.reserve = reserve;
        this.rpc = rpc;
        this.routes = routes;
        this.host = host;
        this.ports = ports;
        this.announcing = new FairMutex(ports.scheduler());
        rpc.serve(ANNOUNCE, this::receive);
    }

    private boolean receive(Announcement announcement) {
        if (announcement.space == DiskSpace.AMPLE) {
            full.remove(announcement.node);
        } else {
            full.put(announcement.node, new Received(announcement, ports.clock().monotonicNanos()));
        }
        return true;
    }

    boolean hasReserve() {
        return reserve != null;
    }

    /** Runs {@code work} on a thread of its own after each change of this node's disk. */
    void onChange(Runnable work) {
        if (reserve != null) {
            reserve.setListener(() -> ports.scheduler().execute("disk-space", work));
        }
    }

    DiskSpace own() {
        return reserve == null ? DiskSpace.AMPLE : reserve.space();
    }

    /**
     * Announces the state of this node's disk if it is full or has changed. It is called every {@link #ANNOUNCE_NANOS}, and at once after a change,
     * because other nodes write into the reserve until they know.
     */
    void announce() {
        announcing.acquire();
        try {
            DiskSpace space = own();
            if (space != DiskSpace.AMPLE || announced != DiskSpace.AMPLE) {
                announced = space;
                send(space);
            }
        } finally {
            announcing.release();
        }
    }

    private void send(DiskSpace space) {
        List<Long> members = host.members().stream().filter(id -> id != host.id()).toList();
        Announcement announcement = new Announcement(host.id(), space, List.copyOf(silent));
        for (long member : members) {
            rpc.send(member, ANNOUNCE, announcement, CALL_NANOS).whenDone((_, failure) -> {
                if (failure == null) {
                    silent.remove(member);
                } else {
                    silent.add(member);
                }
            });
        }
        host.gateways().forEach(gateway -> rpc.send(gateway, ANNOUNCE, announcement, CALL_NANOS));
    }

    /**
     * Fails with NO_SPACE if a region has no majority of voters whose disks are at most {@code tolerated}.
     *
     * @param keys user keys that select the regions; null selects all
     */
    void require(DiskSpace tolerated, @Nullable Iterable<byte[]> keys) {
        List<Announcement> worse = worseThan(tolerated);
        if (worse.isEmpty()) {
            return;
        }
        if (keys == null) {
            routes.all().forEach(route -> require(route, worse));
            return;
        }
        for (byte[] key : keys) {
            require(routes.get(Regions.place(key)), worse);
        }
    }

    /** @param route null if it is not cached; all members then stand for its voters */
    private void require(@Nullable Route route, List<Announcement> worse) {
        Announcement blocking = blocking(route == null ? host.members() : votersOf(route.region()), worse);
        if (blocking != null) {
            throw blocking.space.rejection("the disk of node " + blocking.node);
        }
    }

    /** Returns whether full disks keep {@code region} from accepting more data. */
    boolean isFull(RegionDescriptor region) {
        List<Announcement> worse = worseThan(DiskSpace.AMPLE);
        return !worse.isEmpty() && blocking(votersOf(region), worse) != null;
    }

    private static Collection<Long> votersOf(RegionDescriptor region) {
        return io.nokv.control.regions.Replicas.voters(region);
    }

    private List<Announcement> worseThan(DiskSpace tolerated) {
        DiskSpace space = own();
        if (full.isEmpty() && space == DiskSpace.AMPLE) {
            return List.of();
        }
        long now = ports.clock().monotonicNanos();
        full.values().removeIf(received -> now - received.atNanos > EXPIRY_NANOS);
        List<Announcement> all = new ArrayList<>(List.of(new Announcement(host.id(), space, List.copyOf(silent))));
        full.values().forEach(received -> all.add(received.announcement));
        return all.stream().filter(one -> one.space.isWorseThan(tolerated)).toList();
    }

    /** Returns a full voter without which {@code voters} have no majority, or null. */
    private static @Nullable Announcement blocking(Collection<Long> voters, List<Announcement> worse) {
        List<Announcement> fullVoters = worse.stream().filter(one -> voters.contains(one.node)).toList();
        long usable = voters.stream()
                .filter(voter -> fullVoters.stream().noneMatch(one -> one.node == voter || one.silent.contains(voter)))
                .count();
        return fullVoters.isEmpty() || usable > voters.size() / 2 ? null : fullVoters.getFirst();
    }
}
