package io.nokv.fsmeta.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.Failures.Failure;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A stream in which the server speaks first and then responds to one request at a time, on a thread of its own and no faster than the client reads. */
final class DialogueStream<Q, R> extends ServerCall.Listener<Q> implements StreamRegistry.Stream {
    /** The server's side of one stream. */
    interface Dialogue<Q, R> {
        /** Whatever it throws becomes the failure of the call. */
        void run(Client<Q, R> client) throws InterruptedException;
    }

    /** The other end of the stream. */
    interface Client<Q, R> {
        /** Waits until the client takes more. Throws if the stream has ended. */
        void send(R response);

        /** Passes each request to {@code handler}, until the stream ends. */
        void serve(Consumer<Q> handler) throws InterruptedException;
    }

    /** The settings and state that all calls of one method share. */
    record Method<Q, R>(Rpc<Q, R> rpc, Dialogue<Q, R> dialogue, RpcMetrics.Recorder recorder, Failures failures,
            StreamRegistry streams, CallThreads threads) {
        ServerCall.Listener<Q> start(ServerCall<Q, R> call) {
            DialogueStream<Q, R> stream = new DialogueStream<>(this, call);
            if (!threads.start(stream::run)) {
                stream.end(recorder.start(), new Failure(Reason.CLOSED, CallThreads.CLOSING));
            }
            return stream;
        }
    }

    /** Unwinds the thread when the stream has ended. */
    private static final class StreamEndedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StreamEndedException() {
            super(null, null, false, false);
        }
    }

    private final Method<Q, R> method;
    private final ServerCall<Q, R> call;
    /** An empty element marks the end. */
    private final BlockingQueue<Optional<Q>> requests = new LinkedBlockingQueue<>();
    /** Released at every change of the call's readiness. */
    private final Semaphore changed = new Semaphore(0);
    private volatile boolean draining;

    private DialogueStream(Method<Q, R> method, ServerCall<Q, R> call) {
        this.method = method;
        this.call = call;
    }

    @Override
    public void onMessage(Q request) {
        requests.add(Optional.of(request));
    }

    @Override
    public void onHalfClose() {
        requests.add(Optional.empty());
    }

    @Override
    public void onReady() {
        changed.release();
    }

    @Override
    public void onCancel() {
        requests.add(Optional.empty());
        changed.release();
    }

    @Override
    public void drain() {
        draining = true;
        onCancel();
    }

    private void run() {
        long start = method.recorder.start();
        Failure failure = null;
        method.streams.add(this);
        try {
            method.dialogue.run(new ToClient());
        } catch (StreamEndedException _) {
            // The client has left, or the server is draining.
        } catch (Throwable t) {
            failure = method.failures.of(method.rpc.name(), t);
        } finally {
            method.streams.remove(this);
        }
        end(start, failure == null && draining ? new Failure(Reason.CLOSED, "the server is shutting down") : failure);
    }

    private void end(long start, @Nullable Failure failure) {
        if (failure != null) {
            method.recorder.failed(start, failure.reason());
            call.close(WireErrors.status(failure.reason(), failure.message()),
                    WireErrors.trailers(failure.reason(), failure.message()));
            return;
        }
        method.recorder.succeeded(start);
        if (!call.isCancelled()) {
            call.close(Status.OK, new Metadata());
        }
    }

    private final class ToClient implements Client<Q, R> {
        private boolean hasSent;

        @Override
        public void send(R response) {
            if (!hasSent) {
                hasSent = true;
                call.sendHeaders(new Metadata());
            }
            requireOpen();
            while (!call.isReady()) {
                changed.acquireUninterruptibly();
                changed.drainPermits();
                requireOpen();
            }
            call.sendMessage(response);
        }

        @Override
        public void serve(Consumer<Q> handler) throws InterruptedException {
            while (true) {
                call.request(1);
                Optional<Q> request = requests.take();
                if (request.isEmpty()) {
                    return;
                }
                handler.accept(request.get());
            }
        }

        private void requireOpen() {
            if (draining || call.isCancelled()) {
                throw new StreamEndedException();
            }
        }
    }
}
