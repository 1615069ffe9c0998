package io.nokv.fsmeta.grpc;

import io.grpc.ServerServiceDefinition;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.fsmeta.forward.ForwardedOperations;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import java.util.function.LongSupplier;

/**
 * The gRPC service of the {@link ForwardedOperations}, for a port on which the servers of one database call each other. Its methods are a subset of
 * those for clients. The caller has authenticated the user. Thread-safe.
 */
public final class PassedCalls implements AutoCloseable {
    private static final long DRAIN_SECONDS = 2;

    private final StreamRegistry streams = new StreamRegistry();
    private final CallThreads threads;
    private final ServerServiceDefinition service;

    private PassedCalls(ForwardedOperations operations, LongSupplier readVersion, GrpcServerOptions options,
            ServerMemory memory, boolean isOfCluster) {
        // Nodes receive as much as the Java client.
        GrpcServerOptions forNodes = options.toBuilder().maxResponseBytes(GrpcServerOptions.MAX_RESPONSE_BYTES).build();
        threads = CallThreads.start(new RequestMemory(options.maxLargeRequestsBytes(), memory.requests()), isOfCluster);
        RpcMetrics metrics = new RpcMetrics(new SystemClock());
        Failures failures = new Failures(new SystemEntropy());
        ServerServiceDefinition.Builder methods = ServerServiceDefinition.builder(FSMetadataGrpc.SERVICE_NAME);
        FsmetaGrpcServer.addCalls(methods, new Calls(operations, readVersion, forNodes, metrics, failures), forNodes,
                metrics, streams, threads, failures, new AnswerMemory(options.maxAnswersBytes(), memory.responses()));
        service = methods.build();
    }

    /** Creates the service of a cluster node. Only the limits of {@code options} are used. */
    public static PassedCalls of(ForwardedOperations operations, GrpcServerOptions options, ServerMemory memory) {
        return new PassedCalls(operations, null, options, memory, true);
    }

    /**
     * Creates the service of an active server.
     *
     * @param reloadUsers handles {@code GetReadVersion}, with which another server reports a change of the users; returns the read version
     */
    public static PassedCalls of(ForwardedOperations operations, LongSupplier reloadUsers, GrpcServerOptions options,
            ServerMemory memory) {
        return new PassedCalls(operations, reloadUsers, options, memory, false);
    }

    public ServerServiceDefinition service() {
        return service;
    }

    /** Asks streams to end and takes no further call. Waits a little for those that run. */
    @Override
    public void close() {
        streams.drainAll();
        threads.shutdown();
        try {
            threads.await(DRAIN_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
