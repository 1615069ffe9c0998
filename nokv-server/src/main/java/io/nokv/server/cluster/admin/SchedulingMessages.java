package io.nokv.server.cluster.admin;

import io.nokv.base.error.NokvException;
import io.nokv.cluster.region.BoundaryNames;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.coordinator.OperatorBoard;
import io.nokv.control.schedule.Operator;
import io.nokv.control.schedule.Scheduling;
import io.nokv.proto.cluster.v1.ListOperatorsResponse;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Translates between the scheduler's types and the messages of the node service. */
final class SchedulingMessages {
    private SchedulingMessages() {}

    static ListOperatorsResponse operators(Coordinator coordinator, BoundaryNames names) {
        Scheduling settings = coordinator.scheduling();
        ListOperatorsResponse.Builder all = ListOperatorsResponse.newBuilder().setPaused(settings.paused())
                .setSplitAbove(settings.splitAbove()).setReplicas(settings.replicas())
                .setRegionBytes(settings.splitBytes()).setMergeAfterMillis(settings.mergeAfterMillis())
                .setMaxMoves(settings.maxMoves()).setRestoreAfterMillis(settings.restoreAfterMillis())
                .setSplitNeedsIdleCpu(settings.splitNeedsIdleCpu());
        for (OperatorBoard.Entry entry : coordinator.operators()) {
            all.addOperatorsBuilder().setId(entry.operator().id()).setNode(entry.store())
                    .setState(entry.state().name().toLowerCase(Locale.ROOT)).setSinceMillis(entry.sinceMillis())
                    .setWhat(entry.operator().describe(names::of)
                            + (entry.failure().isEmpty() ? "" : " (not yet: " + entry.failure() + ")"));
        }
        return all.build();
    }

    /** Returns {@code before} with the changes of {@code request}. Throws INVALID_ARGUMENT for a value out of range. */
    static Scheduling changed(Scheduling before, SetSchedulingRequest request, Coordinator coordinator) {
        return before.with(settings -> {
            if (request.hasPaused()) {
                settings.paused = request.getPaused();
                if (!request.getPaused()) {
                    settings.cancelled.clear();
                }
            }
            if (!request.getCancel().isEmpty()) {
                requireCancellable(request.getCancel(), coordinator);
                settings.cancelled.add(request.getCancel());
            }
            if (request.hasRegionBytes()) {
                settings.regionBytes(request.getRegionBytes());
            }
            settings.splitAbove = request.hasSplitAbove() ? request.getSplitAbove() : before.splitAbove();
            settings.splitNeedsIdleCpu = request.hasSplitNeedsIdleCpu()
                    ? request.getSplitNeedsIdleCpu()
                    : before.splitNeedsIdleCpu();
            settings.replicas = request.hasReplicas() ? request.getReplicas() : before.replicas();
            settings.maxMoves = request.hasMaxMoves() ? request.getMaxMoves() : before.maxMoves();
            settings.mergeAfterMillis = request.hasMergeAfterMillis()
                    ? request.getMergeAfterMillis()
                    : before.mergeAfterMillis();
            settings.restoreAfterMillis = request.hasRestoreAfterMillis()
                    ? request.getRestoreAfterMillis()
                    : before.restoreAfterMillis();
        });
    }

    private static void requireCancellable(String id, Coordinator coordinator) {
        List<String> kinds = Stream.of(Operator.Kind.values()).filter(Operator.Kind::isOptional)
                .map(Operator.Kind::label).toList();
        int colon = id.indexOf(':');
        if (colon < 0 || !kinds.contains(id.substring(0, colon))) {
            throw NokvException.invalid(
                    "cannot cancel this operator (" + id
                            + "): it does not name a kind of operator that can be cancelled; "
                            + "use --cancel KIND:REGION, where KIND is one "
                            + "of " + String.join(", ", kinds));
        }
        String region = id.substring(colon + 1);
        if (!region.matches("[1-9][0-9]{0,17}") || coordinator.route(Long.parseLong(region)) == null) {
            throw NokvException.invalid("there is no region " + region);
        }
    }
}
