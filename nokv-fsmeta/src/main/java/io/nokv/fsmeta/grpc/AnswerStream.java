package io.nokv.fsmeta.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.Failures.Failure;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContext;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import java.util.concurrent.Semaphore;

/** A call with one request and any number of answers, made on a thread of its own and sent no faster than the client reads. */
final class AnswerStream<Q, R> extends ServerCall.Listener<Q> implements StreamRegistry.Stream {
    /** Makes the answers. */
    interface Source<Q, R> {
        /** Whatever it throws becomes the failure of the call. */
        void answer(Q request, Outlet<R> to);
    }

    /** The way to the client. */
    interface Outlet<R> {
        /** Waits until the client takes more. */
        void send(R answer);

        /** To be called all along by who works for long: lets others have their turn, and ends the work when nobody wants it any more. */
        void makeWay();
    }

    /** The settings and state that all calls of one method share. */
    record Method<Q, R>(Rpc<Q, R> rpc, Source<Q, R> source, RpcMetrics.Recorder recorder, Failures failures,
            StreamRegistry streams, CallThreads threads) {
        ServerCall.Listener<Q> start(ServerCall<Q, R> call, Metadata headers) {
            call.request(2);
            return new AnswerStream<>(this, call, headers);
        }
    }

    /** Leaves the thread when nobody wants the rest. */
    private static final class Gone extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Gone() {
            super(null, null, false, false);
        }
    }

    /** A power of two. */
    private static final int STEPS_PER_TURN = 256;

    private final Method<Q, R> method;
    private final ServerCall<Q, R> call;
    private final Metadata headers;

    /** Raised by every change of {@link #call}'s readiness, to wake the thread when it waits for that. */
    private final Semaphore changed = new Semaphore(0);
    private volatile boolean draining;
    private Q request;
    private int messages;

    private AnswerStream(Method<Q, R> method, ServerCall<Q, R> call, Metadata headers) {
        this.method = method;
        this.call = call;
        this.headers = headers;
    }

    @Override
    public void onMessage(Q message) {
        request = message;
        messages++;
    }

    @Override
    public void onHalfClose() {
        if (messages != 1) {
            end(method.recorder.start(), new Failure(Reason.INVALID_ARGUMENT,
                    "this call accepts exactly one request, but received " + messages));
        } else if (!method.threads.start(this::run)) {
            end(method.recorder.start(), new Failure(Reason.CLOSED, CallThreads.CLOSING));
        }
    }

    @Override
    public void onReady() {
        changed.release();
    }

    @Override
    public void onCancel() {
        changed.release();
    }

    @Override
    public void drain() {
        draining = true;
        changed.release();
    }

    private void run() {
        long start = method.recorder.start();
        Failure failure = null;
        method.streams.add(this);
        try {
            // Long work is always durable, and reads what is.
            WireContext.of(headers).withAsyncLeader(0).withMaxStalenessMillis(0).call(() -> {
                method.source.answer(request, new ToClient());
                return null;
            });
        } catch (Gone _) {
            failure = draining ? new Failure(Reason.CLOSED, "the server is shutting down") : null;
        } catch (Throwable t) {
            failure = method.failures.of(method.rpc.name(), t);
        } finally {
            method.streams.remove(this);
        }
        end(start, failure);
    }

    /** @param failure null for none */
    private void end(long start, Failure failure) {
        if (failure != null) {
            method.recorder.failed(start, failure.reason());
            call.close(WireErrors.status(failure.reason(), failure.message()),
                    WireErrors.trailers(failure.reason(), failure.message()));
            return;
        }
        method.recorder.succeeded(start);
        if (!call.isCancelled()) {
            call.close(io.grpc.Status.OK, new Metadata());
        }
    }

    /** Of the thread. */
    private final class ToClient implements Outlet<R> {
        private boolean answered;
        private int steps;

        @Override
        public void send(R answer) {
            if (!answered) {
                answered = true;
                call.sendHeaders(new Metadata());
            }
            requireListener();
            while (!call.isReady()) {
                changed.acquireUninterruptibly();
                changed.drainPermits();
                requireListener();
            }
            call.sendMessage(answer);
        }

        @Override
        public void makeWay() {
            if ((++steps & STEPS_PER_TURN - 1) == 0) {
                requireListener();
                Thread.yield();
            }
        }

        private void requireListener() {
            if (draining || call.isCancelled()) {
                throw new Gone();
            }
        }
    }
}
