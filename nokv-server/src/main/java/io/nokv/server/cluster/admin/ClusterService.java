package io.nokv.server.cluster.admin;

import static io.nokv.server.cluster.admin.CoordinatorCalls.done;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.cluster.NodeRuntime;
import io.nokv.cluster.member.Membership;
import io.nokv.cluster.region.BoundaryNames;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.members.Member;
import io.nokv.control.route.Route;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.runtime.RegionNames;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeBlockingStub;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeImplBase;
import io.nokv.proto.cluster.v1.DeclareLostRequest;
import io.nokv.proto.cluster.v1.DeclareLostResponse;
import io.nokv.proto.cluster.v1.DrainMemberRequest;
import io.nokv.proto.cluster.v1.DrainMemberResponse;
import io.nokv.proto.cluster.v1.GetNodeRequest;
import io.nokv.proto.cluster.v1.JoinRequest;
import io.nokv.proto.cluster.v1.JoinResponse;
import io.nokv.proto.cluster.v1.ListLocksRequest;
import io.nokv.proto.cluster.v1.ListLocksResponse;
import io.nokv.proto.cluster.v1.ListMembersRequest;
import io.nokv.proto.cluster.v1.ListMembersResponse;
import io.nokv.proto.cluster.v1.ListOperatorsRequest;
import io.nokv.proto.cluster.v1.ListOperatorsResponse;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.ListRegionsResponse;
import io.nokv.proto.cluster.v1.ListSqlSessionsRequest;
import io.nokv.proto.cluster.v1.ListSqlSessionsResponse;
import io.nokv.proto.cluster.v1.LookAtUsersRequest;
import io.nokv.proto.cluster.v1.LookAtUsersResponse;
import io.nokv.proto.cluster.v1.MergeRegionRequest;
import io.nokv.proto.cluster.v1.MergeRegionResponse;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.RemoveMemberRequest;
import io.nokv.proto.cluster.v1.RemoveMemberResponse;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.proto.cluster.v1.SetSchedulingResponse;
import io.nokv.proto.cluster.v1.SignalSqlSessionRequest;
import io.nokv.proto.cluster.v1.SignalSqlSessionResponse;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.proto.cluster.v1.SplitMountResponse;
import io.nokv.proto.cluster.v1.TransactionLock;
import io.nokv.proto.cluster.v1.TransferLeaderRequest;
import io.nokv.proto.cluster.v1.TransferLeaderResponse;
import io.nokv.server.cluster.namespace.NodeNamespace;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.sql.api.SessionRegistry;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The service that a node offers to other nodes and to operators. Calls arrive on event loops, so those that wait continue in tasks of their own. */
public final class ClusterService extends ClusterNodeImplBase {

    private static final long LISTING_MILLIS = 6_000;
    private static final System.Logger LOG = System.getLogger(ClusterService.class.getName());

    private final NodeRuntime host;
    private final NodeNamespace namespace;
    private final Supplier<Node> description;
    private final Membership membership;
    private final Nodes nodes;
    private final Path directory;
    private final Scheduler scheduler;
    private final CoordinatorCalls calls;
    private final RangeCalls ranges;
    private final SessionRegistry sessions;

    /** @param description returns null until the node's ports are open, and does not wait */
    public ClusterService(NodeRuntime host, NodeNamespace namespace, Supplier<Node> description, Nodes nodes,
            Scheduler scheduler, Path directory, SessionRegistry sessions) {
        this.sessions = sessions;
        this.directory = directory;
        this.host = host;
        this.namespace = namespace;
        this.description = description;
        this.membership = host.membership();
        this.nodes = nodes;
        this.scheduler = scheduler;
        this.calls = new CoordinatorCalls(host, nodes, scheduler);
        this.ranges = new RangeCalls(host, namespace, calls);
    }

    @Override
    public void getNode(GetNodeRequest request, StreamObserver<Node> out) {
        Node node = description.get();
        if (node == null) {
            out.onError(Status.UNAVAILABLE.withDescription("this node is starting").asRuntimeException());
            return;
        }
        if (request.getWithBlobStores()) {
            answer(out, () -> BlobPlacement.describe(node, namespace.executor().get().mounts(), directory));
            return;
        }
        out.onNext(node);
        out.onCompleted();
    }

    @Override
    public void lookAtUsers(LookAtUsersRequest request, StreamObserver<LookAtUsersResponse> out) {
        answer(out, () -> {
            namespace.lookAtUsers();
            return LookAtUsersResponse.getDefaultInstance();
        });
    }

    @Override
    public void listRegions(ListRegionsRequest request, StreamObserver<ListRegionsResponse> out) {
        answer(out, () -> regions(request.getPassedOn(), !request.getWithoutPaths()));
    }

    /** Returns the regions and stores as the coordinator sees them, or as this node does when there is none. */
    public ListRegionsResponse regions(boolean isForwarded, boolean withPaths) {
        return listAtRoot(isForwarded, leader -> leader
                .listRegions(ListRegionsRequest.newBuilder().setPassedOn(true).setWithoutPaths(!withPaths).build()),
                () -> ownRegions(names(withPaths && host.control().node().coordinator() != null)));
    }

    /** Returns this node's listing for the metrics, which need no login. It identifies mounts and directories by number. */
    ListRegionsResponse regionsWithoutNames() {
        return ownRegions(BoundaryNames.numbered());
    }

    private ListRegionsResponse ownRegions(BoundaryNames names) {
        Coordinator coordinator = host.control().node().coordinator();
        RegionListing listing = new RegionListing(names,
                coordinator == null ? membership.members() : coordinator.members().list(), scheduler);
        return coordinator == null
                ? listing.of(host.regions().routes(), host.regions().replicationFactor())
                : listing.of(coordinator);
    }

    private BoundaryNames names(boolean withPaths) {
        return new BoundaryNames(host.control().mountNames(),
                withPaths ? new RegionNames(host.kv().store()) : null, System::nanoTime);
    }

    @Override
    public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> out) {
        answer(out, () -> members(request.getPassedOn()));
    }

    /** Returns the members as the coordinator sees them, or as this node does when there is none or the call {@code isForwarded}. */
    public ListMembersResponse members(boolean isForwarded) {
        ListMembersResponse listed = listAtRoot(isForwarded,
                leader -> leader.listMembers(ListMembersRequest.newBuilder().setPassedOn(true).build()),
                () -> MemberListing.of(membership, host.regions(), host.control().node().coordinator(), nodes));
        return membership.isGateway()
                ? MemberListing.withGateway(listed, membership.id(), membership.address())
                : listed;
    }

    private <A> A listAtRoot(boolean isForwarded, Function<ClusterNodeBlockingStub, A> remote, Supplier<A> local) {
        String leader = isForwarded ? null : host.regions().rootLeaderAddress();
        try {
            return leader == null ? local.get() : remote.apply(nodes.at(leader, LISTING_MILLIS));
        } catch (StatusRuntimeException e) {
            // The leader may just have died, which is worth showing.
            return local.get();
        }
    }

    @Override
    public void listSqlSessions(ListSqlSessionsRequest request, StreamObserver<ListSqlSessionsResponse> out) {
        answer(out, () -> SessionCalls.serve(sessions, request));
    }

    @Override
    public void signalSqlSession(SignalSqlSessionRequest request, StreamObserver<SignalSqlSessionResponse> out) {
        answer(out, () -> SessionCalls.serve(sessions, request));
    }

    @Override
    public void listLocks(ListLocksRequest request, StreamObserver<ListLocksResponse> out) {
        answer(out, () -> {
            ListLocksResponse.Builder all = ListLocksResponse.newBuilder();
            for (LedRegion region : host.regions().leaderships().open()) {
                Map<Timestamp, TransactionLock.Builder> byTransaction = new TreeMap<>();
                for (LockRecord lock : region.locks().within(region.keys())) {
                    TransactionLock.Builder row = byTransaction.computeIfAbsent(lock.startTs(),
                            _ -> describe(lock, region));
                    row.setLockedRows(row.getLockedRows() + 1).setRows(row.getRows() + (lock.changesRow() ? 1 : 0));
                }
                byTransaction.values().forEach(all::addLocks);
            }
            return all.build();
        });
    }

    private TransactionLock.Builder describe(LockRecord lock, LedRegion region) {
        Route primary = host.regions().kv().router().routes().get(VersionedKey.prefix(lock.primary()));
        return TransactionLock.newBuilder().setRegionId(region.region().id()).setTransaction(lock.startTs().value())
                .setVersion(lock.age().value()).setPrimaryRegionId(primary == null ? 0 : primary.region().id());
    }

    @Override
    public void splitMount(SplitMountRequest request, StreamObserver<SplitMountResponse> out) {
        answer(out, () -> SplitMountResponse.newBuilder().setRegionId(ranges.split(request)).build());
    }

    @Override
    public void mergeRegion(MergeRegionRequest request, StreamObserver<MergeRegionResponse> out) {
        answer(out, () -> MergeRegionResponse.newBuilder().setRegionId(ranges.merge(request)).build());
    }

    @Override
    public void listOperators(ListOperatorsRequest request, StreamObserver<ListOperatorsResponse> out) {
        answer(out,
                () -> calls.call(request.getPassedOn(),
                        (coordinator, _) -> SchedulingMessages.operators(coordinator, names(true)),
                        (leader, _) -> leader.listOperators(request.toBuilder().setPassedOn(true).build())));
    }

    @Override
    public void setScheduling(SetSchedulingRequest request, StreamObserver<SetSchedulingResponse> out) {
        answer(out, () -> calls.call(request.getPassedOn(), (coordinator, _) -> {
            done(coordinator.schedule(before -> SchedulingMessages.changed(before, request, coordinator)));
            return SetSchedulingResponse.getDefaultInstance();
        }, (leader, _) -> leader.setScheduling(request.toBuilder().setPassedOn(true).build())));
    }

    @Override
    public void join(JoinRequest request, StreamObserver<JoinResponse> out) {
        try {
            requireProtocol(request);
        } catch (StatusRuntimeException e) {
            out.onError(e);
            return;
        }
        Member.State role = request.getSpare() ? Member.State.SPARE : Member.State.ACTIVE;
        answer(out, () -> calls.call(request.getPassedOn(), (coordinator, _) -> {
            requireProtocol(request);
            long id = done(coordinator.members().join(request.getDirectoryId(), request.getAddress(), request.getId(),
                    request.getGateway() ? Member.State.GATEWAY : role));
            return JoinResponse.newBuilder().setId(id).setClusterId(coordinator.members().list().clusterId())
                    .setFormat(membership.format().marked()).addAllMembers(members(true).getMembersList()).build();
        }, (leader, _) -> leader.join(request.toBuilder().setPassedOn(true).build())));
    }

    /** Rejects a node whose release lacks the format of this node's directory. A reservation states no protocol. */
    private void requireProtocol(JoinRequest request) {
        if (!request.getDirectoryId().isEmpty() && request.getProtocol() < membership.format().marked()) {
            throw Status.FAILED_PRECONDITION
                    .withDescription("the joining node runs an earlier release than the cluster; upgrade the node")
                    .asRuntimeException();
        }
    }

    @Override
    public void declareLost(DeclareLostRequest request, StreamObserver<DeclareLostResponse> out) {
        out.onError(Status.FAILED_PRECONDITION.withDescription("node " + membership.id()
                + " is not waiting for a migration; remove a lost node with nokv cluster remove").asRuntimeException());
    }

    @Override
    public void removeMember(RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> out) {
        answer(out, () -> {
            try {
                return calls.call(request.getPassedOn(), (coordinator, again) -> {
                    done(coordinator.members().remove(request.getId(), again || request.getAgain()));
                    return RemoveMemberResponse.getDefaultInstance();
                }, (leader, again) -> leader.removeMember(
                        request.toBuilder().setPassedOn(true).setAgain(again || request.getAgain()).build()));
            } catch (StatusRuntimeException e) {
                if (request.getId() == membership.id() && membership.isRemoved()) {
                    // This node has been removed and is closing.
                    return RemoveMemberResponse.getDefaultInstance();
                }
                throw e;
            }
        });
    }

    @Override
    public void drainMember(DrainMemberRequest request, StreamObserver<DrainMemberResponse> out) {
        Member.State drained = request.getReplicas() ? Member.State.EVACUATED : Member.State.DRAINED;
        answer(out, () -> calls.call(request.getPassedOn(), (coordinator, _) -> {
            done(coordinator.members().drain(request.getId(), request.getDrained() ? drained : Member.State.ACTIVE));
            return DrainMemberResponse.getDefaultInstance();
        }, (leader, _) -> leader.drainMember(request.toBuilder().setPassedOn(true).build())));
    }

    @Override
    public void transferLeader(TransferLeaderRequest request, StreamObserver<TransferLeaderResponse> out) {
        answer(out, () -> calls.call(request.getPassedOn(), (_, _) -> {
            done(host.control().node().transferRoot(request.getId()));
            return TransferLeaderResponse.getDefaultInstance();
        }, (leader, _) -> leader.transferLeader(request.toBuilder().setPassedOn(true).build())));
    }

    private <A> void answer(StreamObserver<A> out, Supplier<A> work) {
        scheduler.execute("cluster-call", () -> {
            try {
                out.onNext(work.get());
                out.onCompleted();
            } catch (StatusRuntimeException e) {
                out.onError(e);
            } catch (NokvException e) {
                // Mostly a leader that leads no more: another node knows, or this one soon.
                out.onError(
                        (e.code().retryable() ? Status.UNAVAILABLE : Status.INTERNAL).withDescription(e.getMessage())
                                .asRuntimeException());
            } catch (RuntimeException e) {
                LOG.log(host.isClosing() ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                        "a request to read or change the members of the cluster failed", e);
                out.onError(Status.INTERNAL.withDescription(e.toString()).asRuntimeException());
            }
        });
    }
}
