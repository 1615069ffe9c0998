package io.nokv.server.cluster;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.members.Member;
import io.nokv.kv.members.MemberAnswer;
import io.nokv.kv.members.MemberKeeper;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeBlockingStub;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeImplBase;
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
import io.nokv.proto.cluster.v1.LookAtUsersRequest;
import io.nokv.proto.cluster.v1.LookAtUsersResponse;
import io.nokv.proto.cluster.v1.MergeRegionRequest;
import io.nokv.proto.cluster.v1.MergeRegionResponse;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.RemoveMemberRequest;
import io.nokv.proto.cluster.v1.RemoveMemberResponse;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.proto.cluster.v1.SetSchedulingResponse;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.proto.cluster.v1.SplitMountResponse;
import io.nokv.proto.cluster.v1.TransferLeaderRequest;
import io.nokv.proto.cluster.v1.TransferLeaderResponse;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * What a node is asked by others and by operators. Calls arrive on the event loops of connections, which must not wait, so those that do go on
 * in flows of their own.
 */
final class ClusterService extends ClusterNodeImplBase {
    /** How long the leader may take; a removal waits for a majority, and for the next leader when it takes this one out. */
    static final long CALL_MILLIS = 30_000;
    private static final long PATIENCE_NANOS = 15_000_000_000L;
    private static final long RETRY_NANOS = 50_000_000L;
    private static final System.Logger LOG = System.getLogger(ClusterService.class.getName());

    /** The node that answers. */
    interface Host {
        /** Null until its ports are open. Does not wait. */
        Node describe();

        /** Null when this node does not serve as the leader. */
        MemberKeeper keeper();

        /** Null when it takes no part yet. */
        NodeRegions regions();

        /** Where the node that leads is reached; null when that is this one, or nobody knows. */
        String leaderAddress();

        /** All members, as this node sees them. */
        ListMembersResponse members();

        /** Those that this node carries out. */
        ListOperatorsResponse operators();

        boolean isClosing();

        /** Whether this node is out of the cluster. */
        boolean isRemoved();
    }

    /** What the leader does; null when it leads no more. */
    private interface AtLeader<A> {
        A ask(MemberKeeper keeper, boolean again);
    }

    /** The same, asked of another node. */
    private interface PassedOn<A> {
        A ask(ClusterNodeBlockingStub leader, boolean again);
    }

    private final Host host;
    private final Nodes nodes;
    private final Scheduler scheduler;

    ClusterService(Host host, Nodes nodes, Scheduler scheduler) {
        this.host = host;
        this.nodes = nodes;
        this.scheduler = scheduler;
    }

    @Override
    public void getNode(GetNodeRequest request, StreamObserver<Node> out) {
        Node node = host.describe();
        if (node == null) {
            out.onError(Status.UNAVAILABLE.withDescription("this node is starting").asRuntimeException());
            return;
        }
        out.onNext(node);
        out.onCompleted();
    }

    @Override
    public void lookAtUsers(LookAtUsersRequest request, StreamObserver<LookAtUsersResponse> out) {
        answer(out, () -> {
            host.regions().namespace().lookAtUsers();
            return LookAtUsersResponse.getDefaultInstance();
        });
    }

    @Override
    public void listRegions(ListRegionsRequest request, StreamObserver<ListRegionsResponse> out) {
        answer(out, () -> {
            NodeRegions regions = host.regions();
            return regions == null ? ListRegionsResponse.getDefaultInstance() : regions.list();
        });
    }

    @Override
    public void listLocks(ListLocksRequest request, StreamObserver<ListLocksResponse> out) {
        answer(out, () -> {
            ListLocksResponse.Builder all = ListLocksResponse.newBuilder();
            for (LedRegion region : host.regions().leaderships().open()) {
                Map<Timestamp, Integer> rows = new TreeMap<>();
                region.locks().within(region.keys()).values()
                        .forEach(lock -> rows.merge(lock.startTs(), 1, Integer::sum));
                rows.forEach((startTs, count) -> all.addLocksBuilder().setRegionId(region.region().id())
                        .setTransaction(startTs.value()).setVersion(startTs.value()).setRegions(2).setRows(count));
            }
            return all.build();
        });
    }

    @Override
    public void splitMount(SplitMountRequest request, StreamObserver<SplitMountResponse> out) {
        answer(out, () -> SplitMountResponse.newBuilder().setRegionId(new RangeChanges(host, nodes, scheduler)
                .split(request.getMount(), request.getPassedOn())).build());
    }

    @Override
    public void mergeRegion(MergeRegionRequest request, StreamObserver<MergeRegionResponse> out) {
        answer(out, () -> MergeRegionResponse.newBuilder().setRegionId(new RangeChanges(host, nodes, scheduler)
                .merge(request.getRegionId(), request.getPassedOn())).build());
    }

    @Override
    public void listOperators(ListOperatorsRequest request, StreamObserver<ListOperatorsResponse> out) {
        answer(out, () -> request.getPassedOn() ? host.operators() : OperatorCalls.ofAll(host, nodes));
    }

    @Override
    public void setScheduling(SetSchedulingRequest request, StreamObserver<SetSchedulingResponse> out) {
        answer(out, () -> lead(request.getPassedOn(), false,
                (keeper, _) -> done(
                        keeper.schedule(before -> OperatorCalls.changed(before, request, host.regions().all()))) == null
                                ? null
                                : SetSchedulingResponse.getDefaultInstance(),
                (leader, _) -> leader.setScheduling(request.toBuilder().setPassedOn(true).build())));
    }

    @Override
    public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> out) {
        answer(out, () -> members(request.getPassedOn()));
    }

    /** All members as the leader sees them, or as this node does when there is none. @param isPassedOn another node asks */
    ListMembersResponse members(boolean isPassedOn) {
        String leader = isPassedOn ? null : host.leaderAddress();
        if (leader != null) {
            try {
                return nodes.at(leader, CALL_MILLIS / 5)
                        .listMembers(ListMembersRequest.newBuilder().setPassedOn(true).build());
            } catch (StatusRuntimeException e) {
                // It may just have died, which is worth showing.
                return host.members();
            }
        }
        return host.members();
    }

    @Override
    public void join(JoinRequest request, StreamObserver<JoinResponse> out) {
        answer(out, () -> lead(request.getPassedOn(), false, (keeper, _) -> {
            if (!request.getDirectoryId().isEmpty() && request.getProtocol() < Releases.PROTOCOL) {
                throw Status.FAILED_PRECONDITION
                        .withDescription("it runs release 0.2.0 or earlier, and the cluster a later one; upgrade it")
                        .asRuntimeException();
            }
            MemberAnswer answer = keeper.join(request.getDirectoryId(), request.getAddress(), request.getId(),
                    request.getGateway()
                            ? Member.State.GATEWAY
                            : request.getSpare() ? Member.State.SPARE : Member.State.ACTIVE);
            return done(answer) instanceof MemberAnswer.Done(var member)
                    ? JoinResponse.newBuilder().setId(member.id()).setClusterId(keeper.members().clusterId())
                            .addAllMembers(host.members().getMembersList()).build()
                    : null;
        }, (leader, _) -> leader.join(request.toBuilder().setPassedOn(true).build())));
    }

    @Override
    public void removeMember(RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> out) {
        answer(out, () -> {
            try {
                return lead(request.getPassedOn(), request.getAgain(),
                        (keeper, again) -> done(keeper.remove(request.getId(), again)) == null
                                ? null
                                : RemoveMemberResponse.getDefaultInstance(),
                        (leader, again) -> leader
                                .removeMember(request.toBuilder().setPassedOn(true).setAgain(again).build()));
            } catch (StatusRuntimeException e) {
                if (host.isRemoved() && request.getId() == host.describe().getId()) {
                    // It was this node, which hears no more of the others.
                    return RemoveMemberResponse.getDefaultInstance();
                }
                throw e;
            }
        });
    }

    @Override
    public void drainMember(DrainMemberRequest request, StreamObserver<DrainMemberResponse> out) {
        answer(out, () -> lead(request.getPassedOn(), false,
                (keeper, _) -> done(keeper.drain(request.getId(), request.getDrained())) == null
                        ? null
                        : DrainMemberResponse.getDefaultInstance(),
                (leader, _) -> leader.drainMember(request.toBuilder().setPassedOn(true).build())));
    }

    @Override
    public void transferLeader(TransferLeaderRequest request, StreamObserver<TransferLeaderResponse> out) {
        answer(out, () -> lead(request.getPassedOn(), false,
                (keeper, _) -> done(keeper.transferLeader(request.getId())) == null
                        ? null
                        : TransferLeaderResponse.getDefaultInstance(),
                (leader, _) -> leader.transferLeader(request.toBuilder().setPassedOn(true).build())));
    }

    private static MemberAnswer.Done done(MemberAnswer answer) {
        return switch (answer) {
            case MemberAnswer.Done done -> done;
            case MemberAnswer.NotLeader _ -> null;
            case MemberAnswer.Later(String why) -> throw Status.ABORTED.withDescription(why).asRuntimeException();
            case MemberAnswer.Refused(String why) ->
                throw Status.FAILED_PRECONDITION.withDescription(why).asRuntimeException();
        };
    }

    /**
     * Has the leader do something, be it this node or another one. Asks again for some seconds when there is none, or it changes meanwhile.
     *
     * @param isPassedOn another node asks, which tries again itself
     * @param askedBefore and may have had its way
     */
    private <A> A lead(boolean isPassedOn, boolean askedBefore, AtLeader<A> here, PassedOn<A> there) {
        boolean again = askedBefore;
        long end = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            MemberKeeper keeper = host.keeper();
            String leader = keeper != null || isPassedOn ? null : host.leaderAddress();
            try {
                A answer = keeper != null
                        ? here.ask(keeper, again)
                        : leader != null ? there.ask(nodes.at(leader, CALL_MILLIS), again) : null;
                if (answer != null) {
                    return answer;
                }
                again |= keeper != null;
            } catch (NokvException e) {
                // It leads no more, and may have written what was asked for.
                again = true;
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION
                        || e.getStatus().getCode() == Status.Code.ABORTED) {
                    throw e;
                }
                again = true;
            }
            if (isPassedOn || host.isClosing() || System.nanoTime() - end > 0) {
                throw Status.UNAVAILABLE.withDescription("no node leads at the moment").asRuntimeException();
            }
            scheduler.pause(RETRY_NANOS);
        }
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
                        "a call about members failed", e);
                out.onError(Status.INTERNAL.withDescription(e.toString()).asRuntimeException());
            }
        });
    }
}
