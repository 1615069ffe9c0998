package io.nokv.server.peer;

import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.kv.postgres.ActiveServer;
import io.nokv.kv.postgres.SharedPostgresKv;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The transport between an active server and the row lock table, which the leading server keeps. Thread-safe. */
final class RowLockCalls implements AutoCloseable {
    /** Shorter than the grace period of a new leader, so that a call to a frozen one does not outlast it. */
    private static final long DEADLINE_MILLIS = 1_000;
    private static final String SERVICE = "nokv.peer.RowLocks";

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw Status.INTERNAL.withCause(e).asRuntimeException();
            }
        }
    };
    /** The response is 0 and the result, or 1 and a failure. */
    private static final MethodDescriptor<byte[], byte[]> CALL = MethodDescriptor.newBuilder(BYTES, BYTES)
            .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName(SERVICE + "/Call").build();

    private final SharedPostgresKv kv;
    private final RowLocks local;
    private final ChannelCredentials credentials;
    private final Ports ports;
    /** The channel to the server {@link #connectedId}. Both are guarded by the monitor. */
    private @Nullable ManagedChannel channel;
    private String connectedId = "";
    private volatile boolean closed;

    RowLockCalls(SharedPostgresKv kv, RowLocks local, ChannelCredentials credentials, Ports ports) {
        this.kv = kv;
        this.local = local;
        this.credentials = credentials;
        this.ports = ports;
    }

    static ServerServiceDefinition service(Supplier<RowLocks> locks) {
        return ServerServiceDefinition.builder(SERVICE).addMethod(CALL, ServerCalls.asyncUnaryCall(
                (request, response) -> Thread.ofVirtual().name("nokv-row-locks")
                        .start(() -> serve(locks.get(), request, response))))
                .build();
    }

    private static void serve(RowLocks locks, byte[] request, StreamObserver<byte[]> response) {
        ByteWriter out = new ByteWriter();
        try {
            byte[] result = locks.serve(request);
            out.u8(0).raw(result);
        } catch (NokvException e) {
            Rpc.writeFailure(out.u8(1), e);
        }
        try {
            response.onNext(out.finish());
            response.onCompleted();
        } catch (StatusRuntimeException _) {
            // The caller has given up, and repeats the request.
        }
    }

    /** Runs a request at the leader. Repeats it for some seconds while there is none. */
    byte[] call(byte[] request) {
        Patience patience = Patience.ofClient(ports, () -> closed);
        while (true) {
            kv.requireOpen();
            ActiveServer leader = kv.servers().getFirst();
            try {
                return leader.id().equals(kv.id()) ? local.serve(request) : send(leader, request);
            } catch (NokvException e) {
                if (!Router.isTransient(e)) {
                    throw e;
                }
                if (patience.isOver()) {
                    throw new NokvException(FailureCode.OVERLOADED,
                            "the server that manages row locks, " + leader + ", is unavailable: " + e.getMessage(),
                            e);
                }
                patience.pause();
            }
        }
    }

    private byte[] send(ActiveServer leader, byte[] request) {
        ByteReader in;
        try {
            in = new ByteReader(ClientCalls.blockingUnaryCall(channel(leader), CALL,
                    CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS), request));
        } catch (StatusRuntimeException e) {
            throw new NokvException(FailureCode.OVERLOADED, String.valueOf(e.getMessage()), e);
        }
        if (in.u8() != 0) {
            throw Rpc.readFailure(in);
        }
        return in.rest();
    }

    private synchronized ManagedChannel channel(ActiveServer leader) {
        if (closed) {
            throw new NokvException(FailureCode.CLOSED, "the server is stopping");
        }
        if (channel == null || !connectedId.equals(leader.id())) {
            disconnect();
            connectedId = leader.id();
            channel = NettyChannelBuilder.forAddress(leader.host(), leader.port(), credentials)
                    .intercept(ServerIdHeader.to(leader.id())).build();
        }
        return channel;
    }

    private synchronized void disconnect() {
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    @Override
    public void close() {
        closed = true;
        disconnect();
    }
}
