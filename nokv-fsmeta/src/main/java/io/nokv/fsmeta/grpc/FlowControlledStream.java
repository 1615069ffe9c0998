package io.nokv.fsmeta.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.nokv.base.net.Watchdog;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.Failures.Failure;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** A streaming call that runs on a thread of its own, and sends its responses no faster than the client reads them. */
abstract class FlowControlledStream<Q, R> extends ServerCall.Listener<Q> implements StreamRegistry.Stream {
    /** The settings and state that all calls of one method share. */
    record Context(Rpc<?, ?> rpc, RpcMetrics.Recorder recorder, Failures failures, StreamRegistry streams,
            CallThreads threads) {}

    /** Unwinds the thread when the client has left or the server is draining. */
    private static final class StreamEndedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StreamEndedException() {
            super(null, null, false, false);
        }
    }

    private final Context context;
    private final ServerCall<Q, R> call;
    /** Released at every change of the call's readiness. */
    private final Semaphore changed = new Semaphore(0);
    private volatile boolean draining;
    private volatile boolean stalled;
    private boolean hasSent;

    FlowControlledStream(Context context, ServerCall<Q, R> call) {
        this.context = context;
        this.call = call;
    }

    /** Does the work of the call, on its thread. Whatever it throws becomes the failure of the call. */
    abstract void respond() throws InterruptedException;

    /** Starts the thread, or fails the call if the server is shutting down. */
    final void start() {
        if (!context.threads.start(this::run)) {
            reject(new Failure(Reason.CLOSED, CallThreads.CLOSING));
        }
    }

    /** Fails a call that has not started. */
    final void reject(Failure failure) {
        end(context.recorder.start(), failure);
    }

    /** Waits until the client takes more, and sends a response. Throws if the stream has ended. */
    final void send(R response) {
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

    /** Ends the work if the client has left or the server is draining. */
    final void requireOpen() {
        if (stalled) {
            throw new NamespaceException(Reason.TIMEOUT,
                    "the client has made no progress for " + Watchdog.timeoutMillis() + " ms");
        }
        if (draining || call.isCancelled()) {
            throw new StreamEndedException();
        }
    }

    @Override
    public final void onReady() {
        changed.release();
    }

    @Override
    public void onCancel() {
        changed.release();
    }

    @Override
    public final void drain() {
        draining = true;
        onCancel();
    }

    /** Fails the call because its client makes no progress. */
    final void stall() {
        stalled = true;
        onCancel();
    }

    private void run() {
        long start = context.recorder.start();
        Failure failure = null;
        context.streams.add(this);
        try {
            respond();
        } catch (StreamEndedException _) {
            failure = draining ? new Failure(Reason.CLOSED, "the server is shutting down") : null;
        } catch (Throwable t) {
            failure = context.failures.of(context.rpc.name(), t);
        } finally {
            context.streams.remove(this);
        }
        end(start, failure);
    }

    private void end(long start, @Nullable Failure failure) {
        if (failure != null) {
            context.recorder.failed(start, failure.reason());
            call.close(WireErrors.status(failure.reason(), failure.message()), failure.trailers());
            return;
        }
        context.recorder.succeeded(start);
        if (!call.isCancelled()) {
            call.close(Status.OK, new Metadata());
        }
    }
}
