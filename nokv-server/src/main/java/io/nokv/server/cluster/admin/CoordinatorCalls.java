package io.nokv.server.cluster.admin;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.cluster.NodeRuntime;
import io.nokv.cluster.region.NodeRegions;
import io.nokv.control.coordinator.Answer;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.route.Router;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeBlockingStub;
import io.nokv.server.cluster.transport.Nodes;

/** Runs an operator's request at the coordinator, on this node or another. Thread-safe. */
final class CoordinatorCalls {
    private static final long RETRY_FOR_NANOS = 15_000_000_000L;
    private static final long RETRY_NANOS = 50_000_000L;

    /** One attempt of a request. {@code again} is true if an earlier attempt may have taken effect. */
    interface Attempt<T, A> {
        A run(T target, boolean again);
    }

    private final NodeRuntime host;
    private final Nodes nodes;
    private final Scheduler scheduler;

    CoordinatorCalls(NodeRuntime host, Nodes nodes, Scheduler scheduler) {
        this.host = host;
        this.nodes = nodes;
        this.scheduler = scheduler;
    }

    /** Returns the id in a Done answer, and throws for any other. */
    static long done(Answer answer) {
        return switch (answer) {
            case Answer.Done(long id) -> id;
            case Answer.NotLeader _ -> throw Router.notLeader(NodeRegions.FIRST);
            case Answer.Later(String why) -> throw Status.ABORTED.withDescription(why).asRuntimeException();
            case Answer.Refused(String why) -> throw refusal(why);
        };
    }

    static StatusRuntimeException refusal(String why) {
        return Status.FAILED_PRECONDITION.withDescription(why).asRuntimeException();
    }

    /**
     * Runs {@code local} if this node is the coordinator, else {@code remote}. Retries for some seconds while there is none, or it changes.
     *
     * @param isForwarded whether the caller is another node, which retries itself
     */
    <A> A call(boolean isForwarded, Attempt<Coordinator, A> local, Attempt<ClusterNodeBlockingStub, A> remote) {
        boolean again = false;
        long end = System.nanoTime() + RETRY_FOR_NANOS;
        while (true) {
            Coordinator coordinator = host.control().node().coordinator();
            String leader = coordinator != null || isForwarded ? null : host.regions().rootLeaderAddress();
            String why = "this node knows no leader";
            try {
                if (coordinator != null) {
                    return local.run(coordinator, again);
                }
                if (leader != null) {
                    return remote.run(nodes.at(leader, Nodes.COORDINATOR_MILLIS), again);
                }
            } catch (NokvException e) {
                if (e.code() == FailureCode.INVALID_ARGUMENT) {
                    throw refusal(String.valueOf(e.getMessage()));
                }
                why = String.valueOf(e.getMessage());
                again = true;
            } catch (StatusRuntimeException e) {
                Status.Code code = e.getStatus().getCode();
                if (code == Status.Code.FAILED_PRECONDITION || code == Status.Code.ABORTED) {
                    throw e;
                }
                again = true;
            }
            if (isForwarded || host.isClosing() || System.nanoTime() - end > 0) {
                throw Status.UNAVAILABLE.withDescription(why).asRuntimeException();
            }
            scheduler.pause(RETRY_NANOS);
        }
    }
}
