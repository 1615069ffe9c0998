package io.nokv.fsmeta.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import io.nokv.base.thread.VirtualThreads;
import io.nokv.fsmeta.api.MutationResult.Refusal;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContext;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.proto.fsmeta.v1.PipelineCall;
import io.nokv.proto.fsmeta.v1.PipelineReply;
import io.nokv.proto.fsmeta.v1.PipelineRequest;
import io.nokv.proto.fsmeta.v1.PipelineResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One pipeline stream, from its first call to its end.
 *
 * <p>Callers encode their call and leave it in a queue; the event loop takes all that gathered meanwhile into one message:
 * the busier the client, the larger its messages, without a delay. The event loop alone touches the stream and the table of
 * unanswered calls. It also ends calls whose deadline has passed, so a lost answer costs no timer per call.
 */
final class PipelineConnection {
    private static final int CALLS_PER_MESSAGE = 256;
    /** With what is around its calls, a message is within the least that a server may be told to take, 64 KiB. */
    private static final int BYTES_PER_MESSAGE = 63 << 10;
    /** What a message has around its only call, at most. */
    private static final int ENVELOPE_BYTES = 6;
    private static final int MESSAGES_AHEAD = 16;
    /** The shortest time between two searches for calls whose deadline has passed. */
    private static final long MIN_SWEEP_NANOS = 20_000_000;

    /** Calls queued and not yet taken by the server; beyond it OVERLOADED, so that a stuck server costs bounded memory. */
    private static final int MAX_QUEUED = 65_536;

    private static final AtomicLong IDS = new AtomicLong();

    /** An exchange with its encoded call. */
    private record Pending<Q, R>(Exchange<Q, R> exchange, PipelineCall call, int bytes) {
        static <Q, R> Pending<Q, R> of(Exchange<Q, R> exchange) {
            PipelineCall call = WireContext.put(exchange.context(),
                    exchange.rpc().call(IDS.incrementAndGet(), exchange.request()));
            return new Pending<>(exchange, call, call.getSerializedSize());
        }

        void answer(PipelineReply reply) {
            if (reply.hasError()) {
                exchange.refused(WireErrors.refusal(reply.getError()), WireErrors.step(reply.getError()),
                        reply.getError().getRegionUnavailable());
                return;
            }
            R response = exchange.rpc().response(reply);
            if (response == null) {
                exchange.lost(Status.INTERNAL.withDescription("the server's response does not match the request"),
                        true);
            } else {
                exchange.answered(response);
            }
        }
    }

    private final EventLoop loop;
    private final ClientCall<PipelineRequest, PipelineResponse> call;
    private final Queue<Pending<?, ?>> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicBoolean flushScheduled = new AtomicBoolean();

    /** Set on the event loop, once. */
    private volatile Status end;
    /** Whether other calls were waiting for an answer when the last message was sent. */
    private volatile boolean isBusy;

    // Of the event loop.
    private final LongObjectMap<Pending<?, ?>> unanswered = new LongObjectHashMap<>();
    /** Runs at the earliest deadline; null if no call has been sent since the last sweep. */
    private ScheduledFuture<?> sweep;
    /** 0 until the server has said it. */
    private int maxMessageBytes;

    PipelineConnection(Channel channel, EventLoop loop) {
        this.loop = loop;
        this.call = channel.newCall(Rpc.PIPELINE.method(), CallOptions.DEFAULT);
        onLoop(this::open);
    }

    boolean isDead() {
        return end != null;
    }

    /** Never waits. */
    void send(Exchange<?, ?> exchange) {
        if (queued.get() >= MAX_QUEUED) {
            exchange.refused(new Refusal(Reason.OVERLOADED,
                    "too many calls are waiting to be sent (limit " + MAX_QUEUED + "); the server is not keeping up"));
            return;
        }
        Pending<?, ?> pending = Pending.of(exchange);
        queued.incrementAndGet();
        queue.add(pending);
        if (flushScheduled.compareAndSet(false, true)) {
            if (isBusy && VirtualThreads.isCurrent()) {
                // Callers that are about to run add their calls to the same message.
                Thread.yield();
            }
            onLoop(this::flush);
        }
    }

    void close() {
        onLoop(() -> call.cancel("the client was closed", null));
    }

    /** A closed event loop means a closed client. */
    private void onLoop(Runnable work) {
        try {
            loop.execute(work);
        } catch (RejectedExecutionException e) {
            end = Status.CANCELLED.withDescription("the client was closed");
            loseQueued();
        }
    }

    private void here(Runnable work) {
        if (loop.inEventLoop()) {
            work.run();
        } else {
            onLoop(work);
        }
    }

    // ---- on the event loop ------------------------------------------------------------------------------------

    private void open() {
        try {
            call.start(listener(), new Metadata());
            call.request(MESSAGES_AHEAD);
        } catch (IllegalStateException e) {
            // The channel was shut down in between: such a call has no listener to hear of its end.
            ended(Status.CANCELLED.withDescription("the client was closed").withCause(e), new Metadata());
        }
    }

    private ClientCall.Listener<PipelineResponse> listener() {
        return new ClientCall.Listener<>() {
            @Override
            public void onHeaders(Metadata headers) {
                here(() -> begun(headers));
            }

            @Override
            public void onMessage(PipelineResponse message) {
                here(() -> answered(message));
            }

            @Override
            public void onReady() {
                here(PipelineConnection.this::flush);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                here(() -> ended(status, trailers));
            }
        };
    }

    private void begun(Metadata headers) {
        String limit = headers.get(Rpc.MAX_MESSAGE_BYTES);
        maxMessageBytes = limit == null ? Integer.MAX_VALUE : Integer.parseInt(limit);
        flush();
    }

    /**
     * What is next is larger than the server is known to take: it is refused, or waits until the server has said what it takes.
     *
     * @return false when it waits
     */
    private boolean refuseNext() {
        Pending<?, ?> next = queue.peek();
        if (next != null && maxMessageBytes == 0) {
            return false;
        }
        // A small call may have arrived since the queue was found empty.
        if (next != null && next.bytes() + ENVELOPE_BYTES > maxMessageBytes) {
            queue.remove();
            queued.decrementAndGet();
            next.exchange().tooLarge(maxMessageBytes);
        }
        return true;
    }

    private void flush() {
        flushScheduled.set(false);
        if (end != null) {
            loseQueued();
            return;
        }
        long earliestNanos = Long.MAX_VALUE;
        while (call.isReady() && !queue.isEmpty()) {
            PipelineRequest.Builder message = PipelineRequest.newBuilder();
            int bytes = 0;
            Pending<?, ?> next;
            while ((next = queue.peek()) != null && message.getCallsCount() < CALLS_PER_MESSAGE
                    && (bytes + next.bytes() <= BYTES_PER_MESSAGE
                            || bytes == 0 && next.bytes() + ENVELOPE_BYTES <= maxMessageBytes)) {
                queue.remove();
                queued.decrementAndGet();
                if (!next.exchange().isDone()) {
                    unanswered.put(next.call().getId(), next);
                    earliestNanos = Math.min(earliestNanos, next.exchange().remainingNanos());
                    message.addCalls(next.call());
                    bytes += next.bytes();
                }
            }
            if (bytes > 0) {
                isBusy = unanswered.size() > 1;
                call.sendMessage(message.build());
            } else if (!refuseNext()) {
                break;
            }
        }
        // Queued calls may have any deadline.
        sweepWithin(queue.isEmpty() ? earliestNanos : 0);
    }

    private void answered(PipelineResponse message) {
        for (PipelineReply reply : message.getRepliesList()) {
            Pending<?, ?> pending = unanswered.remove(reply.getId());
            if (pending != null) {
                pending.answer(reply);
            }
        }
        call.request(1);
    }

    /** Makes sure that a sweep runs in about {@code nanos} at the latest. */
    private void sweepWithin(long nanos) {
        long delayNanos = Math.max(MIN_SWEEP_NANOS, nanos);
        if (end != null || nanos == Long.MAX_VALUE
                || (sweep != null && sweep.getDelay(TimeUnit.NANOSECONDS) - MIN_SWEEP_NANOS <= delayNanos)) {
            return;
        }
        cancelSweep();
        sweep = loop.schedule(this::expire, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void cancelSweep() {
        if (sweep != null) {
            sweep.cancel(false);
            sweep = null;
        }
    }

    private void expire() {
        sweep = null;
        long earliestNanos = Long.MAX_VALUE;
        Status late = Status.DEADLINE_EXCEEDED.withDescription("no response before the deadline");
        List<Pending<?, ?>> expired = null;
        for (Pending<?, ?> pending : unanswered.values()) {
            long remainingNanos = pending.exchange().remainingNanos();
            if (remainingNanos <= 0) {
                expired = expired == null ? new ArrayList<>() : expired;
                expired.add(pending);
            } else {
                earliestNanos = Math.min(earliestNanos, remainingNanos);
            }
        }
        if (expired != null) {
            for (Pending<?, ?> pending : expired) {
                unanswered.remove(pending.call().getId());
                pending.exchange().lost(late, true);
            }
        }
        for (Iterator<Pending<?, ?>> waiting = queue.iterator(); waiting.hasNext();) {
            Pending<?, ?> pending = waiting.next();
            if (pending.exchange().remainingNanos() <= 0) {
                waiting.remove();
                queued.decrementAndGet();
                pending.exchange().lost(late, false);
            }
        }
        sweepWithin(queue.isEmpty() ? earliestNanos : 0);
    }

    private void ended(Status status, Metadata trailers) {
        if (end != null) {
            return;
        }
        Refusal said = WireErrors.refusal(status, trailers);
        boolean started = said == null || said.reason() != Reason.CLOSED && said.reason() != Reason.TOO_LARGE
                && said.reason() != Reason.NOT_AUTHENTICATED;
        end = status.isOk() ? Status.UNAVAILABLE.withDescription("the server ended the stream") : status;
        cancelSweep();
        List<Pending<?, ?>> lost = new ArrayList<>(unanswered.values());
        unanswered.clear();
        for (Pending<?, ?> pending : lost) {
            pending.exchange().lost(end, started);
        }
        loseQueued();
    }

    private void loseQueued() {
        Pending<?, ?> pending;
        while ((pending = queue.poll()) != null) {
            queued.decrementAndGet();
            pending.exchange().lost(end, false);
        }
    }
}
