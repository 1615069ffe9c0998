package io.nokv.server.cluster.admin;

import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.Membership;
import io.nokv.cluster.region.NodeRegions;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.members.Member;
import io.nokv.control.regions.Replicas;
import io.nokv.control.route.Route;
import io.nokv.control.schedule.RegionView;
import io.nokv.control.schedule.Scheduling;
import io.nokv.proto.cluster.v1.ListMembersResponse;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RegionStatus;
import io.nokv.server.cluster.transport.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds one list of the members of a cluster, as this node sees them. */
public final class MemberListing {
    public static final String LEAVING = "is being removed";

    private final NodeRegions regions;
    private final @Nullable Coordinator coordinator;
    private final @Nullable RegionStatus root;
    private final int replicas;
    /** A region may be listed twice: as its leader has reported it, and as this node's replica has it. */
    private final List<RegionDescriptor> descriptors;

    private MemberListing(NodeRegions regions, @Nullable Coordinator coordinator) {
        this.regions = regions;
        this.coordinator = coordinator;
        this.root = regions.rootReplica();
        this.replicas = coordinator == null ? regions.replicationFactor() : coordinator.scheduling().replicas();
        this.descriptors = new ArrayList<>(regions.all());
        descriptors.addAll(coordinator == null
                ? regions.routes().stream().map(Route::region).toList()
                : coordinator.view().regions().stream().map(RegionView::descriptor).toList());
    }

    /** Queries all members and lists them. */
    static ListMembersResponse of(Membership membership, NodeRegions regions, @Nullable Coordinator coordinator,
            Nodes nodes) {
        membership.look();
        Map<Long, Node> answers = nodes.askAll(membership.addresses());
        membership.look();
        MemberListing listing = new MemberListing(regions, coordinator);
        ListMembersResponse.Builder all = ListMembersResponse.newBuilder().setClusterId(membership.clusterId())
                .setToldBy(membership.id());
        membership.addresses().forEach((id, address) -> {
            Node answer = answers.get(id);
            boolean isItself = answer != null && answer.getId() == id
                    && !ClusterIds.differ(membership.clusterId(), answer.getClusterId());
            Member stored = membership.members().get(id);
            Member member = stored != null ? stored : new Member(id, address, "", Member.State.ACTIVE);
            if (!listing.isReplaced(member)) {
                all.addMembers(listing.describe(member, isItself ? answer : null).setAddress(address));
            }
        });
        regions.gateways().live().forEach((id, address) -> addGateway(all, id, address));
        return all.build();
    }

    /** Adds a gateway to a list that lacks it. The node that made the list may not have received the gateway's announcement yet. */
    static ListMembersResponse withGateway(ListMembersResponse listed, long id, String address) {
        return listed.getMembersList().stream().anyMatch(member -> member.getId() == id)
                ? listed
                : addGateway(listed.toBuilder(), id, address).build();
    }

    private static ListMembersResponse.Builder addGateway(ListMembersResponse.Builder list, long id, String address) {
        list.addMembersBuilder().setId(id).setAddress(address).setRole(MemberRole.MEMBER_ROLE_GATEWAY)
                .setEntriesBehind(0).setSilentMillis(0);
        return list;
    }

    /** A lost member without replicas is about to be removed. */
    private boolean isReplaced(Member member) {
        return member.state() == Member.State.LOST && !descriptors.isEmpty()
                && descriptors.stream().allMatch(region -> region.peerOn(member.id()) == null);
    }

    private io.nokv.proto.cluster.v1.Member.Builder describe(Member member, @Nullable Node answer) {
        long id = member.id();
        var listed = io.nokv.proto.cluster.v1.Member.newBuilder().setId(id).setRole(role(member))
                .setNote(note(member, answer))
                .setDrained(member.state() == Member.State.DRAINED || member.state() == Member.State.EVACUATED);
        if (answer != null && root != null && (replicas == Scheduling.EVERY_NODE || root.region().peerOn(id) != null)) {
            listed.setEntriesBehind(Math.max(0, root.committed() - answer.getAppliedIndex()));
        }
        long silent = answer != null ? 0 : regions.silentNanos(id);
        if (silent < 0 && coordinator != null) {
            silent = coordinator.silentNanos(id);
        }
        return silent < 0 ? listed : listed.setSilentMillis(silent / 1_000_000);
    }

    private String note(Member member, @Nullable Node answer) {
        String note = coordinator == null ? "" : coordinator.noteOf(member);
        if (member.state() == Member.State.LEAVING || member.state() == Member.State.EVACUATED) {
            return (member.state() == Member.State.LEAVING ? LEAVING : "is drained of its replicas")
                    + (note.isEmpty() ? "" : "; " + note);
        }
        return note.isEmpty() && answer != null && answer.getJdbcAddress().isEmpty()
                ? "is a storage-only node and does not serve clients"
                : note;
    }

    private MemberRole role(Member member) {
        long id = member.id();
        if (member.state() == Member.State.LOST || member.state() == Member.State.GATEWAY) {
            return member.state() == Member.State.LOST ? MemberRole.MEMBER_ROLE_LOST : MemberRole.MEMBER_ROLE_GATEWAY;
        }
        if (id == (root == null ? regions.rootLeader() : root.leaderStoreId())) {
            return MemberRole.MEMBER_ROLE_LEADER;
        }
        if (member.state().departs() || descriptors.isEmpty()) {
            return MemberRole.MEMBER_ROLE_CHANGING;
        }
        return replicas == Scheduling.EVERY_NODE ? roleWithAllRegions(member) : roleWithFactor(member);
    }

    /** A member is a follower once it votes in all regions. Until then the loss of another node could leave one without a majority. */
    private MemberRole roleWithAllRegions(Member member) {
        Peer peer = descriptors.getFirst().peerOn(member.id());
        if (peer != null && peer.role() == Peer.Role.LEARNER) {
            return member.state() == Member.State.SPARE ? MemberRole.MEMBER_ROLE_SPARE : MemberRole.MEMBER_ROLE_LEARNER;
        }
        return descriptors.stream().allMatch(region -> votes(member, region))
                ? MemberRole.MEMBER_ROLE_FOLLOWER
                : MemberRole.MEMBER_ROLE_CHANGING;
    }

    /** A member is a follower once no region needs it to reach the replication factor. */
    private MemberRole roleWithFactor(Member member) {
        if (member.state() == Member.State.SPARE) {
            return MemberRole.MEMBER_ROLE_SPARE;
        }
        if (member.directory().isEmpty()) {
            return MemberRole.MEMBER_ROLE_CHANGING;
        }
        return descriptors.stream()
                .allMatch(region -> votes(member, region) || Replicas.voters(region).size() >= replicas)
                        ? MemberRole.MEMBER_ROLE_FOLLOWER
                        : MemberRole.MEMBER_ROLE_LEARNER;
    }

    private static boolean votes(Member member, RegionDescriptor region) {
        Peer peer = region.peerOn(member.id());
        return peer != null && peer.role() == Peer.Role.VOTER;
    }
}
