package io.nokv.server.cluster.namespace;

import io.nokv.base.error.AdmissionRejected;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NodeIsolated;
import io.nokv.base.error.NokvException;
import io.nokv.base.error.RegionUnavailable;
import io.nokv.base.port.Ports;
import io.nokv.base.system.WaitFree;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Patience;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.forward.ForwardedOperations;
import io.nokv.fsmeta.forward.Leaders;
import io.nokv.kv.cluster.KvNode;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.server.cluster.transport.Nodes;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Runs namespace calls on the node that leads a key, and sends them again when the leadership moves. Thread-safe. */
public final class ForwardedCalls implements Leaders {
    /** What a node says that does not lead any more, or the way to it. */
    private static final Set<Reason> ELSEWHERE = Set.of(Reason.OVERLOADED, Reason.IO_ERROR, Reason.CLOSED,
            Reason.TIMEOUT,
            Reason.CANCELLED, Reason.UNKNOWN_OUTCOME);

    private final KvNode kv;
    private final Supplier<? extends Namespace> here;
    private final LongFunction<String> addressOf;
    private final Nodes nodes;
    private final Ports ports;

    public ForwardedCalls(KvNode kv, Supplier<? extends Namespace> here, LongFunction<String> addressOf, Nodes nodes,
            Ports ports) {
        this.kv = kv;
        this.here = here;
        this.addressOf = addressOf;
        this.nodes = nodes;
        this.ports = ports;
    }

    @Override
    public boolean isLocal(byte[] key) {
        return kv.store().leads(key);
    }

    @Override
    public <T> T call(byte[] key, Retry retry, Function<ForwardedOperations, T> call) {
        byte[] place = VersionedKey.escapedBeginning(key);
        Router router = kv.router();
        Patience patience = Patience.ofClient(ports, nodes::isIsolated);
        boolean mayHaveHappened = false;
        try {
            while (true) {
                Route route = router.locate(place, patience);
                try {
                    CallContext context = mayHaveHappened ? CallContext.current().asRetry() : CallContext.current();
                    return context.call(() -> router.isLocal(route)
                            ? call.apply(ForwardedOperations.of(here.get()))
                            : callThere(route, call));
                } catch (NamespaceException e) {
                    mayHaveHappened |= e.reason() == Reason.UNKNOWN_OUTCOME && retry == Retry.BY_REQUEST_ID;
                    // The client repeats a call that was not admitted, because only the client knows its deadline.
                    if (!ELSEWHERE.contains(e.reason())
                            || (!mayHaveHappened && AdmissionRejected.matches(e.getMessage()))
                            || Thread.currentThread().isInterrupted()
                            || (router.isLocal(route) && !e.reason().retryable())) {
                        throw mayHaveHappened && !e.reason().isConclusive() ? unknownOutcome(e) : e;
                    }
                    String message = String.valueOf(e.getMessage());
                    router.recover(place, route, RegionUnavailable.isCauseOf(e)
                            ? new RegionUnavailable(message)
                            : new NokvException(FailureCode.OVERLOADED, message), patience);
                }
            }
        } catch (NokvException e) {
            throw mayHaveHappened ? unknownOutcome(e) : NamespaceException.of(e);
        }
    }

    private static NamespaceException unknownOutcome(RuntimeException last) {
        return new NamespaceException(Reason.UNKNOWN_OUTCOME,
                "the change may or may not have taken effect: " + last.getMessage());
    }

    /** Gives up when another node leads meanwhile: the one that was asked may be cut off. */
    private <T> T callThere(Route route, Function<ForwardedOperations, T> call) {
        WaitFree.refuse();
        if (nodes.isIsolated()) {
            // The cached route may still name a leader. Sending to it would turn a rejection into an unknown outcome.
            throw NamespaceException.of(new NodeIsolated());
        }
        String address = addressOf.apply(route.leader());
        if (address == null) {
            throw new NamespaceException(Reason.OVERLOADED,
                    "cannot forward the request: the address of node " + route.leader() + " is unknown; try again");
        }
        CallContext context = CallContext.current();
        FutureTask<T> answer = new FutureTask<>(() -> context.call(() -> call.apply(nodes.namespace(address))));
        Thread.ofVirtual().name("nokv-forwarded").start(answer);
        try {
            while (true) {
                try {
                    return answer.get(kv.router().routes().checkNanos(route), TimeUnit.NANOSECONDS);
                } catch (TimeoutException _) {
                    requireSameLeader(route);
                }
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IllegalStateException(e);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.UNKNOWN_OUTCOME,
                    "the request was interrupted while it waited for the leader's response, "
                            + "so its outcome is unknown");
        } finally {
            answer.cancel(true);
        }
    }

    private void requireSameLeader(Route asked) {
        if (kv.router().routes().hasMoved(asked) || nodes.isIsolated()
                || (kv.router().routes().isSilent(asked) && kv.router().outages().isLost(asked.region()))) {
            throw new NamespaceException(Reason.UNKNOWN_OUTCOME, "node " + asked.leader() + " did not answer"
                    + " the request that was forwarded to it, so the outcome is unknown");
        }
    }
}
