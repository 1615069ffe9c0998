package io.nokv.fsmeta.grpc;

import io.grpc.ServerCall;
import io.nokv.base.net.Watchdog;
import io.nokv.fsmeta.grpc.wire.Rpc;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A stream in which the server receives one request at a time and sends responses, on a thread of its own and no faster than the client reads. */
final class DialogueStream<Q, R> extends FlowControlledStream<Q, R> {
    /** The server's side of one stream. */
    interface Dialogue<Q, R> {
        /** Whatever it throws becomes the failure of the call. */
        void run(Client<Q, R> client) throws InterruptedException;
    }

    /** The other end of the stream. */
    interface Client<Q, R> {
        /** Waits until the client takes more. Throws if the stream has ended. */
        void send(R response);

        /** Waits for the next request. Returns null after the last one, and throws if the stream has ended. */
        @Nullable
        Q receive() throws InterruptedException;

        /** Creates a watchdog that fails the call. */
        Watchdog newWatchdog();

        /** Passes each request to {@code handler}, until the stream ends. */
        void serve(Consumer<Q> handler) throws InterruptedException;
    }

    /** The settings and state that all calls of one method share. */
    record Method<Q, R>(Rpc<Q, R> rpc, Dialogue<Q, R> dialogue, RpcMetrics.Recorder recorder, Failures failures,
            StreamRegistry streams, CallThreads threads) {
        ServerCall.Listener<Q> start(ServerCall<Q, R> call) {
            DialogueStream<Q, R> stream = new DialogueStream<>(this, call);
            stream.start();
            return stream;
        }
    }

    private final Dialogue<Q, R> dialogue;
    private final ServerCall<Q, R> call;
    /** An empty element marks the end. */
    private final BlockingQueue<Optional<Q>> requests = new LinkedBlockingQueue<>();

    private DialogueStream(Method<Q, R> method, ServerCall<Q, R> call) {
        super(new Context(method.rpc, method.recorder, method.failures, method.streams, method.threads), call);
        this.dialogue = method.dialogue;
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
    public void onCancel() {
        requests.add(Optional.empty());
        super.onCancel();
    }

    @Override
    void respond() throws InterruptedException {
        dialogue.run(new ToClient());
        // Draining also ends the requests, which must not look like a success.
        requireOpen();
    }

    private final class ToClient implements Client<Q, R> {
        @Override
        public void send(R response) {
            DialogueStream.this.send(response);
        }

        @Override
        public @Nullable Q receive() throws InterruptedException {
            call.request(1);
            Optional<Q> request = requests.take();
            requireOpen();
            return request.orElse(null);
        }

        @Override
        public Watchdog newWatchdog() {
            return new Watchdog(DialogueStream.this::stall);
        }

        @Override
        public void serve(Consumer<Q> handler) throws InterruptedException {
            for (Q request = receive(); request != null; request = receive()) {
                handler.accept(request);
            }
        }
    }
}
