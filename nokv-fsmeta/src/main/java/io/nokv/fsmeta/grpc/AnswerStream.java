package io.nokv.fsmeta.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.Failures.Failure;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContext;

/** A call with one request and any number of answers, made on a thread of its own and sent no faster than the client reads. */
final class AnswerStream<Q, R> extends FlowControlledStream<Q, R> {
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

    /** A power of two. */
    private static final int STEPS_PER_TURN = 256;

    private final Source<Q, R> source;
    private final Metadata headers;
    private Q request;
    private int messages;

    private AnswerStream(Method<Q, R> method, ServerCall<Q, R> call, Metadata headers) {
        super(new Context(method.rpc, method.recorder, method.failures, method.streams, method.threads), call);
        this.source = method.source;
        this.headers = headers;
    }

    @Override
    public void onMessage(Q message) {
        request = message;
        messages++;
    }

    @Override
    public void onHalfClose() {
        if (messages == 1) {
            start();
        } else {
            reject(new Failure(Reason.INVALID_ARGUMENT,
                    "this call accepts exactly one request, but received " + messages));
        }
    }

    @Override
    void respond() {
        // Long work is always durable, and reads what is.
        WireContext.of(headers).withAsyncLeader(0).withMaxStalenessMillis(0).call(() -> {
            source.answer(request, new ToClient());
            return null;
        });
    }

    /** Of the thread. */
    private final class ToClient implements Outlet<R> {
        private int steps;

        @Override
        public void send(R answer) {
            AnswerStream.this.send(answer);
        }

        @Override
        public void makeWay() {
            if ((++steps & STEPS_PER_TURN - 1) == 0) {
                requireOpen();
                Thread.yield();
            }
        }
    }
}
