package io.nokv.fsmeta.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.nokv.base.port.CallBatch;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.Failures.Failure;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.fsmeta.grpc.wire.WireResponseLimit;
import io.nokv.proto.fsmeta.v1.PipelineCall;
import io.nokv.proto.fsmeta.v1.PipelineReply;
import io.nokv.proto.fsmeta.v1.PipelineRequest;
import io.nokv.proto.fsmeta.v1.PipelineResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One pipeline.
 *
 * <p>In: messages are asked for one at a time, and not while too many calls are unanswered, so a client that sends without
 * reading is stopped by the flow control of HTTP/2. When the memory for what such clients have sent ahead is used up,
 * the stream is read on, and cut when it has {@value #TOO_MANY} times as many unanswered calls. The event loop answers the point
 * reads that need no wait. The other point reads and the small changes of a message run in {@linkplain MessageBatches batches}. Every
 * other call gets a task of its own.
 *
 * <p>Out: replies go to a queue; the thread that raises {@link #turns} from 0 sends for all until nothing is left, up to
 * {@value #REPLIES_PER_MESSAGE} replies a message. It stops while the transport is full; a call counts as unanswered until
 * its reply left the queue.
 */
final class PipelineStream extends ServerCall.Listener<PipelineRequest> implements StreamRegistry.Stream {

    /** Reads of one message that the event loop answers itself, so that other connections get their turn. */
    private static final int READS_IN_PLACE = 256;
    private static final int TOO_MANY = 4;
    private static final int MAX_UNCHARGED_REPLY_BYTES = 8 << 10;
    private static final int REPLIES_PER_MESSAGE = 256;
    private static final int BYTES_PER_MESSAGE = 256 << 10;
    /** An upper bound of what a message has around its only response: tags, lengths, the call's id and the horizon. */
    private static final int ENVELOPE_BYTES = 40;

    /** Sent alone, and its memory given back then. */
    private record LargeReply(PipelineReply reply, AnswerMemory.Charge charge) {}

    private final PipelineHandler server;
    private final ServerCall<PipelineRequest, PipelineResponse> call;
    private final WireResponseLimit responseLimit;
    /** The most bytes of replies that share a message. A larger reply is sent alone. */
    private final int batchBytes;
    private final Queue<PipelineReply> replies = new ConcurrentLinkedQueue<>();
    private final Queue<LargeReply> largeReplies = new ConcurrentLinkedQueue<>();
    private final AtomicInteger turns = new AtomicInteger();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicBoolean paused = new AtomicBoolean();
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean halfClosed;

    /** Not null: no further call is started, and the stream ends with this when the started ones have their answers. */
    private volatile Failure ending;

    /** Do not wait for the answers of the started ones. */
    private volatile boolean cut;

    /** Whether calls arrived after {@link #ending} was set. They get no reply, so the stream must not end with OK. */
    private volatile boolean dropped;
    /** Written and read by the sender only. */
    private boolean closed;

    PipelineStream(PipelineHandler server, ServerCall<PipelineRequest, PipelineResponse> call, int maxMessageBytes) {
        this.server = server;
        this.responseLimit = new WireResponseLimit(Math.max(1, maxMessageBytes - ENVELOPE_BYTES));
        this.batchBytes = Math.min(BYTES_PER_MESSAGE, maxMessageBytes / 2);
        this.call = call;
        server.metrics().pipelineOpened(1);
        Metadata headers = new Metadata();
        headers.put(Rpc.MAX_MESSAGE_BYTES, Integer.toString(server.maxRequestBytes()));
        call.sendHeaders(headers);
        server.streams().add(this);
        RequestMemory.whenCrowded(this::cut);
        call.request(1);
    }

    // ---- in ---------------------------------------------------------------------------------------------------

    @Override
    public void onMessage(PipelineRequest message) {
        int count = message.getCallsCount();
        // Counted before looking at `ending`, as the sender looks at the count after it: one of them sees the other.
        int now = unanswered.addAndGet(count);
        if (ending == null && count > Rpc.MAX_PIPELINE_CALLS) {
            ending = new Failure(Reason.TOO_LARGE, "a Pipeline message can have at most " + Rpc.MAX_PIPELINE_CALLS
                    + " calls, not " + count + "; calls without a response were not started");
        }
        if (ending != null) {
            dropped = true;
            unanswered.addAndGet(-count);
            send();
            return;
        }
        start(message.getCallsList());
        if (now < server.maxCallsInFlight()) {
            call.request(1);
        } else if (server.threads().requests().leaveUnread()) {
            server.metrics().pipelinePaused();
            paused.set(true);
            readOn();
        } else if (now < TOO_MANY * server.maxCallsInFlight()) {
            call.request(1);
        } else {
            cut();
        }
    }

    /** Asks for the next message if reading had stopped and may go on. */
    private void readOn() {
        if (unanswered.get() < server.maxCallsInFlight() && paused.compareAndSet(true, false)) {
            server.threads().requests().readAgain();
            call.request(1);
        }
    }

    private void start(List<PipelineCall> calls) {
        MessageBatches batches = null;
        int here = 0;
        for (PipelineCall one : calls) {
            Calls.Bound<?, ?> bound = server.calls().of(one.getCallCase());
            if (bound == null) {
                reply(error(one, Reason.INVALID_ARGUMENT, "the call is empty or unknown to this server"));
            } else if (!server.metrics().enterRequest(server.maxRequestsInFlight())) {
                reply(error(one, Reason.OVERLOADED,
                        "the server has reached its limit of " + server.maxRequestsInFlight()
                                + " concurrent requests"));
            } else if (here < READS_IN_PLACE && bound.inPlace(one) && answerHere(bound, one)) {
                here++;
            } else if (calls.size() > 1 && MessageBatches.accepts(bound, one)) {
                // After one read that must wait, such as for a timestamp, trying the others here would mostly be wasted.
                here = bound.inPlace(one) ? READS_IN_PLACE : here;
                if (batches == null) {
                    batches = new MessageBatches(this::startBatch);
                }
                batches.add(bound, one);
            } else {
                startAlone(bound, one);
            }
        }
        if (batches != null) {
            batches.startRest();
        }
        send();
    }

    private void startAlone(Calls.Bound<?, ?> bound, PipelineCall one) {
        boolean takesLong = bound.takesLong(one);
        int size = RequestMemory.countedBytes(one, takesLong);
        if (!server.threads().requests().admit(size)) {
            server.metrics().leaveRequest();
            reply(error(one, Reason.OVERLOADED, RequestMemory.CROWDED));
            return;
        }
        long answerBytes = bound.answerBytes(one);
        AnswerMemory.Charge charge = answerBytes == 0
                ? null
                : server.answers().charge(call.getAttributes().get(FsmetaGrpcServer.CONNECTION), answerBytes);
        Runnable task = () -> {
            if (charge == null) {
                answer(bound, one);
            } else {
                answerLarge(bound, one, charge);
            }
            send();
        };
        Runnable start = () -> {
            if (!server.threads().start(bound.rpc(), takesLong, size, task)) {
                notStarted(one);
                if (charge != null) {
                    charge.release();
                }
                send();
            }
        };
        if (charge == null) {
            start.run();
        } else {
            charge.start(start);
        }
    }

    private void startBatch(List<PipelineCall> batch) {
        if (batch.size() == 1) {
            startAlone(server.calls().of(batch.getFirst().getCallCase()), batch.getFirst());
        } else if (!server.threads().start(() -> CallBatch.run(batch.stream().map(BatchedCall::new).toList(),
                server.threads()::resume, this::send))) {
            batch.forEach(this::notStarted);
        }
    }

    /** A call whose result is held back until the batch has made it durable. */
    private final class BatchedCall implements CallBatch.Call {
        private final PipelineCall one;
        private final Calls.Bound<?, ?> bound;
        private long startNanos;
        /** Both are null if the stream ended before the call's turn. */
        private PipelineReply result;
        private Throwable rejection;

        BatchedCall(PipelineCall one) {
            this.one = one;
            this.bound = server.calls().of(one.getCallCase());
        }

        @Override
        public void run() {
            if (!ended.get()) {
                startNanos = bound.recorder().start();
                try {
                    result = bound.respond(one, responseLimit);
                } catch (Throwable t) {
                    rejection = t;
                }
            }
        }

        @Override
        public void finish(Throwable failure) {
            try {
                if (failure != null || rejection != null) {
                    reply(bound.failed(startNanos, one, failure != null ? failure : rejection));
                } else if (result != null) {
                    bound.succeeded(startNanos, bound.rpc().request(one));
                    reply(bound, one, result);
                }
            } finally {
                server.metrics().leaveRequest();
            }
        }
    }

    private void notStarted(PipelineCall one) {
        server.metrics().leaveRequest();
        reply(error(one, Reason.CLOSED, CallThreads.CLOSING));
    }

    /** False when the answer needs a wait, which the event loop does not do. */
    private boolean answerHere(Calls.Bound<?, ?> bound, PipelineCall one) {
        try {
            reply(bound, one, bound.answer(one, responseLimit));
        } catch (WaitFree.WouldWait _) {
            return false;
        }
        server.metrics().leaveRequest();
        return true;
    }

    private void answer(Calls.Bound<?, ?> bound, PipelineCall one) {
        try {
            if (!ended.get()) {
                reply(bound, one, bound.answer(one, responseLimit));
            }
        } finally {
            server.metrics().leaveRequest();
        }
    }

    private void answerLarge(Calls.Bound<?, ?> bound, PipelineCall one, AnswerMemory.Charge charge) {
        try {
            if (!ended.get()) {
                PipelineReply reply = bound.answer(one, responseLimit);
                charge.settle(Calls.memoryOf(reply));
                largeReplies.add(new LargeReply(reply, charge));
            } else {
                charge.release();
            }
        } finally {
            server.metrics().leaveRequest();
        }
        if (ended.get()) {
            dropReplies(); // the end may have come before the reply was in the queue
        }
    }

    private void dropReplies() {
        replies.clear();
        LargeReply reply;
        while ((reply = largeReplies.poll()) != null) {
            reply.charge().release();
        }
    }

    private static PipelineReply error(PipelineCall one, Reason reason, String message) {
        return PipelineReply.newBuilder().setId(one.getId()).setError(WireErrors.error(reason, message)).build();
    }

    @Override
    public void onHalfClose() {
        halfClosed = true;
        send();
    }

    @Override
    public void onCancel() {
        end();
        dropReplies();
    }

    @Override
    public void onComplete() {
        end();
        dropReplies();
    }

    private void end() {
        if (ended.compareAndSet(false, true)) {
            if (paused.compareAndSet(true, false)) {
                server.threads().requests().readAgain();
            }
            server.streams().remove(this);
            server.metrics().pipelineOpened(-1);
        }
    }

    /** No further call is started; the stream ends when all that were have their answers. */
    @Override
    public void drain() {
        if (ending == null) {
            ending = new Failure(Reason.CLOSED,
                    "the server is shutting down; calls without a response were not started");
        }
        send();
    }

    /** What has arrived must go, for others need the memory. */
    private void cut() {
        ending = new Failure(Reason.OVERLOADED,
                RequestMemory.CROWDED + "; calls without a response may have been started");
        cut = true;
        send();
    }

    // ---- out --------------------------------------------------------------------------------------------------

    /** Queues the reply to a call that was not expected to have a large one. A read fails if its reply finds no memory. */
    private void reply(Calls.Bound<?, ?> bound, PipelineCall one, PipelineReply reply) {
        if (reply.getSerializedSize() <= MAX_UNCHARGED_REPLY_BYTES
                || (bound.rpc().kind() != Rpc.Kind.POINT_READ && bound.rpc().kind() != Rpc.Kind.READ)) {
            reply(reply);
            return;
        }
        AnswerMemory.Charge charge = server.answers().charge(call.getAttributes().get(FsmetaGrpcServer.CONNECTION),
                reply.getSerializedSize());
        if (!charge.tryStart()) {
            reply(error(one, Reason.OVERLOADED, "the server has too many large responses that clients have not read"));
            return;
        }
        largeReplies.add(new LargeReply(reply, charge));
        if (ended.get()) {
            dropReplies();
        }
    }

    private void reply(PipelineReply reply) {
        replies.add(reply);
    }

    @Override
    public void onReady() {
        send();
    }

    /** Sends what waits, unless another thread is at it: then that one looks again. */
    private void send() {
        if (turns.getAndIncrement() != 0) {
            return;
        }
        if (unanswered.get() > 1 && Thread.currentThread().isVirtual()) {
            // Calls that committed together are about to run, and add their replies to the same message.
            Thread.yield();
        }
        int seen = 1;
        do {
            while (!closed && !(replies.isEmpty() && largeReplies.isEmpty()) && call.isReady()) {
                sendOne();
                if (!largeReplies.isEmpty()) {
                    sendLarge();
                }
            }
            closeIfDone();
            seen = turns.addAndGet(-seen);
        } while (seen != 0);
        readOn();
    }

    /** Returns whether {@code reply} may join a message whose replies have {@code bytes} so far. */
    private boolean fits(PipelineReply reply, int bytes) {
        return bytes == 0 || (long) bytes + reply.getSerializedSize() <= batchBytes;
    }

    private void sendOne() {
        PipelineResponse.Builder message = PipelineResponse.newBuilder();
        int count = 0;
        int bytes = 0;
        PipelineReply reply;
        while (count < REPLIES_PER_MESSAGE && (reply = replies.peek()) != null && fits(reply, bytes)
                && replies.poll() != null) {
            message.addReplies(reply);
            bytes += reply.getSerializedSize();
            count++;
        }
        if (count > 0) {
            call.sendMessage(message.build());
            unanswered.addAndGet(-count);
            readOn();
        }
    }

    private void sendLarge() {
        PipelineResponse.Builder message = PipelineResponse.newBuilder();
        List<AnswerMemory.Charge> charges = new ArrayList<>();
        int bytes = 0;
        LargeReply large;
        while (call.isReady() && (large = largeReplies.peek()) != null && fits(large.reply(), bytes)
                && (large = largeReplies.poll()) != null) {
            message.addReplies(large.reply());
            bytes += large.reply().getSerializedSize();
            charges.add(large.charge());
        }
        if (!charges.isEmpty()) {
            try {
                call.sendMessage(message.build());
            } finally {
                charges.forEach(AnswerMemory.Charge::release);
            }
            unanswered.addAndGet(-charges.size());
            readOn();
        }
    }

    private void closeIfDone() {
        Failure end = ending;
        if (closed || ended.get() || unanswered.get() != 0 && !cut) {
            return;
        }
        if (halfClosed && !cut && !dropped) {
            closed = true;
            call.close(Status.OK, new Metadata());
        } else if (end != null) {
            closed = true;
            call.close(WireErrors.status(end.reason(), end.message()),
                    WireErrors.trailers(end.reason(), end.message()));
        }
    }
}
