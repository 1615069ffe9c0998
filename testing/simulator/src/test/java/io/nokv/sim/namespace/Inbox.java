package io.nokv.sim.namespace;

import io.nokv.base.port.CallBatch;
import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sim.check.NamespaceAnswer;
import io.nokv.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The stand-in for a server's pipeline: calls that arrive within a short time form a message, which runs as one {@link CallBatch}. */
public final class Inbox {
    private final SimNode node;
    private final long windowNanos;
    private List<Queued> message = new ArrayList<>();

    private static final class Queued implements CallBatch.Call {
        private final Supplier<NamespaceAnswer> call;
        private final Promise<NamespaceAnswer> reply;
        private NamespaceAnswer result;

        Queued(Supplier<NamespaceAnswer> call, Promise<NamespaceAnswer> reply) {
            this.call = call;
            this.reply = reply;
        }

        @Override
        public void run() {
            result = call.get();
        }

        @Override
        public void finish(Throwable failure) {
            if (failure != null && !(failure instanceof NamespaceException e && e.reason() == Reason.UNKNOWN_OUTCOME)) {
                throw new AssertionError("the wait for durability failed with a known outcome", failure);
            }
            reply.complete(failure == null ? result : null);
        }
    }

    /** @param windowNanos how long after its first call a message arrives */
    public Inbox(SimNode node, long windowNanos) {
        this.node = node;
        this.windowNanos = windowNanos;
    }

    /** Runs {@code call} with the next message. Completes {@code reply} with its result, or with null if the outcome is unknown. */
    public Promise<NamespaceAnswer> send(Supplier<NamespaceAnswer> call, Promise<NamespaceAnswer> reply) {
        message.add(new Queued(call, reply));
        if (message.size() == 1) {
            node.scheduler().after(windowNanos, "message", () -> {
                List<Queued> arrived = message;
                message = new ArrayList<>();
                CallBatch.run(arrived, task -> node.scheduler().execute("message", task), () -> {});
            });
        }
        return reply;
    }
}
