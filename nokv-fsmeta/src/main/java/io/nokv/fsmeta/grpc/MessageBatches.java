package io.nokv.fsmeta.grpc;

import io.nokv.base.port.CallBatch;
import io.nokv.proto.fsmeta.v1.GetAttrRequest;
import io.nokv.proto.fsmeta.v1.GetMountRequest;
import io.nokv.proto.fsmeta.v1.GetReadVersionRequest;
import io.nokv.proto.fsmeta.v1.GetXattrRequest;
import io.nokv.proto.fsmeta.v1.LookupPathRequest;
import io.nokv.proto.fsmeta.v1.LookupRequest;
import io.nokv.proto.fsmeta.v1.PipelineCall;
import io.nokv.proto.fsmeta.v1.StatRequest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Sorts the short calls of one pipeline message into {@linkplain CallBatch batches}. Not thread-safe. */
final class MessageBatches {
    private enum Group {
        LATEST_READS,
        /** Reads of a given or a stale version. They must not wait for a timestamp, which needs the root's leader. */
        OTHER_READS,
        /** They take much longer than reads, and wait for the disk. */
        CHANGES
    }

    private final Consumer<List<PipelineCall>> start;
    private final Map<Group, List<PipelineCall>> groups = new EnumMap<>(Group.class);

    /** @param start receives each batch */
    MessageBatches(Consumer<List<PipelineCall>> start) {
        this.start = start;
    }

    /** Returns whether a call is small and short enough for a batch. */
    static boolean accepts(Calls.Bound<?, ?> bound, PipelineCall call) {
        return bound.isPointRead(call)
                || (ChangeCalls.isOneTransaction(bound.rpc()) && !bound.takesLong(call) && bound.answerBytes(call) == 0
                        && RequestMemory.countedBytes(call, false) == 0);
    }

    /** Adds a call that {@link #accepts} has accepted. */
    void add(Calls.Bound<?, ?> bound, PipelineCall call) {
        Group group = !bound.isPointRead(call)
                ? Group.CHANGES
                : call.getMaxStalenessMs() == 0 && readsLatest(bound.rpc().request(call))
                        ? Group.LATEST_READS
                        : Group.OTHER_READS;
        List<PipelineCall> batch = groups.computeIfAbsent(group, _ -> new ArrayList<>());
        batch.add(call);
        if (batch.size() == CallBatch.MAX_CALLS) {
            start.accept(groups.remove(group));
        }
    }

    private static boolean readsLatest(Object request) {
        return switch (request) {
            case LookupRequest r -> r.getVersion() == 0;
            case LookupPathRequest r -> r.getVersion() == 0;
            case StatRequest r -> r.getVersion() == 0;
            case GetAttrRequest r -> r.getVersion() == 0;
            case GetXattrRequest r -> r.getVersion() == 0;
            case GetReadVersionRequest _,GetMountRequest _ -> true;
            default -> false;
        };
    }

    /** Starts the batches that are not full. A batch never waits for the next message. */
    void startRest() {
        groups.values().forEach(start);
    }
}
