package io.nokv.server.cluster.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.rpc.NodeCalls;
import io.nokv.control.rpc.Rpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Calls between nodes over gRPC: one stream to each node carries all of them. Each request has a number, which its answer repeats.
 * The server opens with answer 0. Nothing is sent before that, so a call to a node that is down is known not to have arrived. Thread-safe.
 */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public final class GrpcNodeCalls implements NodeCalls {
    static final String SERVICE = "nokv.cluster.v1.NodeCalls";
    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream in) {
            try {
                return in.readNBytes(in instanceof KnownLength ? in.available() : Integer.MAX_VALUE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };
    private static final MethodDescriptor<byte[], byte[]> EXCHANGE = MethodDescriptor.newBuilder(BYTES, BYTES)
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING).setFullMethodName(SERVICE + "/Exchange").build();
    /** Names the called node, because its former address can lead to another member. */
    private static final Metadata.Key<String> CALLED_NODE = Metadata.Key.of("nokv-called-node",
            Metadata.ASCII_STRING_MARSHALLER);

    private static final Status CLOSING = Status.UNAVAILABLE.withDescription("this node is shutting down");
    private static final long QUIET_MILLIS = 50;

    private final LongFunction<@Nullable Channel> channels;
    private final Scheduler scheduler;
    private final Map<Long, Connection> connections = new ConcurrentHashMap<>();
    private final Set<Answers> streams = ConcurrentHashMap.newKeySet();
    private final LongAdder answered = new LongAdder();

    /** @param channels returns the channel to a node, or null if its address is unknown */
    public GrpcNodeCalls(LongFunction<@Nullable Channel> channels, Scheduler scheduler) {
        this.channels = channels;
        this.scheduler = scheduler;
    }

    /** Returns the service that answers other nodes with {@code handler}. It rejects a stream that is meant for another node. */
    public ServerServiceDefinition service(LongSupplier ownId, UnaryOperator<byte[]> handler) {
        return ServerServiceDefinition.builder(SERVICE).addMethod(EXCHANGE, (call, headers) -> {
            String called = headers.get(CALLED_NODE);
            if (!Long.toString(ownId.getAsLong()).equals(called)) {
                call.close(Status.UNAVAILABLE.withDescription("this address belongs to another node"), new Metadata());
                return new ServerCall.Listener<>() {};
            }
            return new Answers(call, handler).open();
        }).build();
    }

    /**
     * Ends the streams of other nodes, which would otherwise stay open until the server cuts them. First waits until no
     * call has run for a moment, so that callers get their responses and turn to the new leaders.
     *
     * @param limit the time after which calls in flight are cut
     */
    public void drain(Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        try {
            long seen;
            do {
                seen = answered.sum();
                TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
            } while ((answered.sum() != seen || streams.stream().anyMatch(Answers::isBusy))
                    && System.nanoTime() - end < 0);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        streams.forEach(Answers::end);
    }

    private final class Answers extends ServerCall.Listener<byte[]> {
        private final ServerCall<byte[], byte[]> call;
        private final UnaryOperator<byte[]> handler;
        private final CallBatches answers = new CallBatches(this::sendMessage);
        private final AtomicInteger running = new AtomicInteger();
        /** Guarded by the monitor. */
        private boolean hasEnded;

        Answers(ServerCall<byte[], byte[]> call, UnaryOperator<byte[]> handler) {
            this.call = call;
            this.handler = handler;
        }

        Answers open() {
            call.sendHeaders(new Metadata());
            answers.add(0, Bytes.EMPTY);
            answers.flush(false);
            call.request(Integer.MAX_VALUE);
            streams.add(this);
            return this;
        }

        boolean isBusy() {
            return running.get() > 0;
        }

        private synchronized void sendMessage(byte[] message) {
            if (!hasEnded && !call.isCancelled()) {
                call.sendMessage(message);
            }
        }

        synchronized void end() {
            if (!hasEnded) {
                hasEnded = true;
                call.close(CLOSING, new Metadata());
            }
        }

        @Override
        public void onCancel() {
            streams.remove(this);
        }

        @Override
        public void onMessage(byte[] message) {
            call.request(1);
            CallBatches.unpack(message, (number, request) -> {
                running.incrementAndGet();
                scheduler.execute("node-call", () -> {
                    answers.add(number, handler.apply(request));
                    answered.increment();
                    answers.flush(running.decrementAndGet() > 0);
                });
            });
        }
    }

    @Override
    public Promise<byte[]> call(long node, byte[] request) {
        Promise<byte[]> answer = scheduler.promise();
        connections.computeIfAbsent(node, Connection::new).send(request, answer);
        return answer;
    }

    private final class Connection extends ClientCall.Listener<byte[]> {
        private record Unsent(byte[] request, Promise<byte[]> answer) {}

        private final long node;
        private final Map<Long, Promise<byte[]>> sent = new ConcurrentHashMap<>();
        private final CallBatches requests = new CallBatches(this::sendMessage);
        /** Guarded by the monitor, as the fields below. */
        private final List<Unsent> unsent = new ArrayList<>();
        private @Nullable ClientCall<byte[], byte[]> call;
        private boolean ready;
        private boolean closed;
        private long last;

        Connection(long node) {
            this.node = node;
        }

        void send(byte[] request, Promise<byte[]> answer) {
            if (offer(request, answer)) {
                requests.flush(sent.size() > 1);
            } else {
                answer.fail(unreachable());
                onClose(Status.UNAVAILABLE, new Metadata());
            }
        }

        private synchronized void sendMessage(byte[] message) {
            if (call != null && !closed) {
                call.sendMessage(message);
            }
        }

        private synchronized boolean offer(byte[] request, Promise<byte[]> answer) {
            if (closed) {
                return false;
            }
            if (call != null && ready) {
                long number = ++last;
                sent.put(number, answer);
                answer.whenDone((_, _) -> sent.remove(number));
                requests.add(number, request);
                return true;
            }
            unsent.removeIf(waiting -> waiting.answer.isDone());
            unsent.add(new Unsent(request, answer));
            if (call == null) {
                Channel channel = channels.apply(node);
                if (channel == null) {
                    return false;
                }
                call = channel.newCall(EXCHANGE, CallOptions.DEFAULT.withExecutor(Runnable::run));
                Metadata headers = new Metadata();
                headers.put(CALLED_NODE, Long.toString(node));
                call.start(this, headers);
                call.request(Integer.MAX_VALUE);
            }
            return true;
        }

        private NokvException unreachable() {
            return new NokvException(FailureCode.OVERLOADED, "node " + node + " cannot be reached");
        }

        @Override
        public void onMessage(byte[] message) {
            CallBatches.unpack(message, (number, body) -> {
                Promise<byte[]> answer = sent.remove(number);
                if (answer != null) {
                    answer.complete(body);
                } else if (number == 0) {
                    sendUnsent();
                }
            });
        }

        private synchronized void sendUnsent() {
            ready = true;
            List<Unsent> waiting = List.copyOf(unsent);
            unsent.clear();
            waiting.stream().filter(one -> !one.answer.isDone()).forEach(one -> send(one.request, one.answer));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            List<Unsent> waiting;
            synchronized (this) {
                closed = true;
                waiting = List.copyOf(unsent);
                unsent.clear();
            }
            connections.remove(node, this);
            waiting.forEach(one -> one.answer.fail(unreachable()));
            sent.values().forEach(answer -> answer.fail(Rpc.noAnswer(node)));
        }
    }
}
