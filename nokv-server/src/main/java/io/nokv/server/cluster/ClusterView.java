package io.nokv.server.cluster;

import io.nokv.kv.members.Member;
import io.nokv.kv.members.MemberList;
import io.nokv.kv.members.Scheduling;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.Peer.Role;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.PeerChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * The cluster as one node sees it at a moment, and the operators that follow for the regions which that node leads. Pure.
 *
 * @param regions by id; the first region is among them
 * @param eligible the nodes that may be given a leadership: they answer, have space and are not drained
 */
record ClusterView(long self, SortedMap<Long, RegionView> regions, MemberList members, Set<Long> eligible,
        Scheduling scheduling) {
    /** No hot region is split when there are so many: each costs every node messages and syncs of its own. */
    static final int MOST_REGIONS = 32;
    /** A mount with more of the commits of its region would be as hot in a region of its own. */
    private static final double MOST_SHARE = 0.75;

    /**
     * @param leader 0 when none is known
     * @param settled whether the leadership has lasted long enough to be moved
     * @param commitsPerSecond by mount, as they have been for a while
     */
    record RegionView(RegionDescriptor descriptor, long leader, boolean settled, Map<String, Long> commitsPerSecond) {}

    /** At most one for each region. Of those that may run, at most one moves a leader for balance or splits. */
    List<Operator> operators() {
        List<Operator> all = new ArrayList<>();
        boolean isBusy = false;
        for (RegionView region : regions.values()) {
            if (region.leader != self) {
                continue;
            }
            Operator next = required(region.descriptor);
            if (next == null && region.settled && !isBusy) {
                next = optional(region);
                isBusy = next != null && !scheduling.cancelled().contains(next.id());
            }
            if (next != null) {
                all.add(next);
            }
        }
        return all;
    }

    private Operator required(RegionDescriptor own) {
        RegionDescriptor first = regions.get(NodeRegions.FIRST).descriptor;
        List<PeerChange> changes = own.id() == first.id() ? changesOfMembers(first) : changes(first, own, self);
        if (changes != null && !changes.isEmpty()) {
            return new Operator.ChangePeers(own.id(), changes);
        }
        Member member = members.get(self);
        if (changes != null && (member == null || member.state() == Member.State.ACTIVE)) {
            return null;
        }
        Long to = idlest(own, eligible::contains);
        if (to == null && changes == null) {
            // A drained node is better than one that is out.
            to = idlest(own, node -> members.get(node) != null && members.get(node).state() == Member.State.DRAINED);
        }
        return to == null ? null : new Operator.TransferLeader(own.id(), to, true);
    }

    /** What the first region lacks of what the rows of the members say. */
    private List<PeerChange> changesOfMembers(RegionDescriptor first) {
        List<PeerChange> changes = new ArrayList<>();
        for (Member member : members.byId().values()) {
            Peer peer = first.peerOn(member.id());
            if (member.isRemoved() || member.state() == Member.State.LOST) {
                if (peer != null) {
                    changes.add(new PeerChange.Remove(member.id()));
                }
            } else if (peer == null && !member.directory().isEmpty()) {
                changes.add(new PeerChange.AddLearner(member.id()));
            } else if (peer != null && peer.role() == Role.LEARNER && member.isToVote()) {
                changes.add(new PeerChange.Promote(member.id()));
            }
        }
        return changes;
    }

    /**
     * What makes the members of {@code own} those of {@code first}: nothing while either changes; null when the leader itself is to go.
     *
     * @param leader of {@code own}
     */
    private static List<PeerChange> changes(RegionDescriptor first, RegionDescriptor own, long leader) {
        List<PeerChange> changes = new ArrayList<>();
        if (isChanging(first) || isChanging(own)) {
            return changes;
        }
        for (Peer peer : first.peers()) {
            Peer here = own.peerOn(peer.storeId());
            if (here == null) {
                return List.of(new PeerChange.AddLearner(peer.storeId()));
            }
            if (here.role() == Role.LEARNER && peer.role() == Role.VOTER) {
                changes.add(new PeerChange.Promote(peer.storeId()));
            }
        }
        for (Peer peer : own.peers()) {
            if (first.peerOn(peer.storeId()) == null) {
                if (peer.storeId() == leader) {
                    return null;
                }
                changes.add(new PeerChange.Remove(peer.storeId()));
            }
        }
        return changes;
    }

    private static boolean isChanging(RegionDescriptor region) {
        return region.peers().stream().anyMatch(peer -> peer.role() != Role.VOTER && peer.role() != Role.LEARNER);
    }

    private Operator optional(RegionView region) {
        long id = region.descriptor.id();
        Long to = idlest(region.descriptor, eligible::contains);
        if (to == null) {
            return null;
        }
        if (id != NodeRegions.FIRST && leaderships(self) - leaderships(to) >= 2) {
            return new Operator.TransferLeader(id, to, false);
        }
        long commits = region.commitsPerSecond.values().stream().mapToLong(Long::longValue).sum();
        if (scheduling.splitAbove() == 0 || commits <= scheduling.splitAbove() || regions.size() >= MOST_REGIONS) {
            return null;
        }
        Map.Entry<String, Long> busiest = Collections.max(region.commitsPerSecond.entrySet(),
                Map.Entry.comparingByValue());
        return busiest.getValue() > commits * MOST_SHARE ? null : new Operator.Split(id, busiest.getKey());
    }

    /** The other voter that leads the fewest regions, of those that are {@code wanted}; null when there is none. */
    private Long idlest(RegionDescriptor region, Predicate<Long> wanted) {
        return region.peers().stream().filter(peer -> peer.role() == Role.VOTER && peer.storeId() != self)
                .map(Peer::storeId)
                .filter(wanted).min(Comparator.comparing(this::leaderships)).orElse(null);
    }

    private long leaderships(long node) {
        return regions.values().stream().filter(region -> region.leader == node).count();
    }
}
