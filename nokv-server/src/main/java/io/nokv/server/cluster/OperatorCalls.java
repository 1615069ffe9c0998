package io.nokv.server.cluster;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.kv.members.Scheduling;
import io.nokv.proto.cluster.v1.ListOperatorsRequest;
import io.nokv.proto.cluster.v1.ListOperatorsResponse;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.OperatorStatus;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.raft.region.RegionDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What people ask about operators. */
final class OperatorCalls {
    private static final long ANSWER_MILLIS = 3_000;

    private OperatorCalls() {}

    /** Those of all nodes, the oldest first. */
    static ListOperatorsResponse ofAll(ClusterService.Host host, Nodes nodes) {
        ListOperatorsResponse.Builder all = host.operators().toBuilder().clearOperators();
        List<OperatorStatus> operators = new ArrayList<>();
        for (Member member : host.members().getMembersList()) {
            try {
                ListOperatorsResponse its = nodes.at(member.getAddress(), ANSWER_MILLIS)
                        .listOperators(ListOperatorsRequest.newBuilder().setPassedOn(true).build());
                operators.addAll(its.getOperatorsList());
                if (member.getRole() == MemberRole.MEMBER_ROLE_LEADER) {
                    all.setPaused(its.getPaused()).setSplitAbove(its.getSplitAbove());
                }
            } catch (StatusRuntimeException e) {
                all.addSilentNodes(member.getId());
            }
        }
        operators.sort(Comparator.comparingLong(OperatorStatus::getSinceMillis));
        return all.addAllOperators(operators).build();
    }

    /** {@code before} with what the request says; FAILED_PRECONDITION when that cannot be. */
    static Scheduling changed(Scheduling before, SetSchedulingRequest request, List<RegionDescriptor> regions) {
        Set<String> cancelled = new TreeSet<>(
                request.hasPaused() && !request.getPaused() ? Set.of() : before.cancelled());
        if (!request.getCancel().isEmpty()) {
            String[] id = request.getCancel().split(":", 2);
            if (id.length < 2 || !Operator.isOptional(id[0])) {
                throw refusal("only " + Operator.BALANCE_LEADER + ":REGION and " + Operator.SPLIT_HOT_REGION
                        + ":REGION can be cancelled; other operators end with nokv cluster remove or nokv cluster drain --end");
            }
            if (regions.stream().noneMatch(region -> Long.toString(region.id()).equals(id[1]))) {
                throw refusal("there is no region " + id[1]);
            }
            cancelled.add(request.getCancel());
        }
        if (request.getSplitAbove() < 0) {
            throw refusal("the commits a second above which a region is split are 0 to " + Integer.MAX_VALUE);
        }
        return new Scheduling(request.hasPaused() ? request.getPaused() : before.paused(),
                request.hasSplitAbove() ? request.getSplitAbove() : before.splitAbove(), cancelled);
    }

    private static StatusRuntimeException refusal(String why) {
        return Status.FAILED_PRECONDITION.withDescription(why).asRuntimeException();
    }
}
