package io.nokv.fsmeta.grpc;

import io.grpc.ServerServiceDefinition;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.fsmeta.api.Namespace;

/**
 * The same service for calls that the servers of a database pass on to each other, on a gRPC server that is there already. Whoever passes a call on
 * has made sure who may do it. Thread-safe.
 */
public final class PassedCalls implements AutoCloseable {
    private static final long DRAIN_SECONDS = 2;

    private final StreamRegistry streams = new StreamRegistry();
    private final CallThreads threads;
    private final ServerServiceDefinition service;

    private PassedCalls(Namespace namespace, GrpcServerOptions options, ServerMemory memory) {
        // Nodes of earlier releases declare no limit, and receive as much as the Java client.
        GrpcServerOptions forNodes = options.toBuilder().maxResponseBytes(GrpcServerOptions.MAX_RESPONSE_BYTES).build();
        threads = CallThreads.start(new RequestMemory(options.maxLargeRequestsBytes(), memory.requests()));
        service = FsmetaGrpcServer.service(namespace, forNodes, new RpcMetrics(new SystemClock()), streams, threads,
                new Failures(new SystemEntropy()), new AnswerMemory(options.maxAnswersBytes(), memory.responses()),
                SlowCalls.NONE,
                Admission.ALL);
    }

    /** Calls of {@code namespace}; of the options the limits count. */
    public static PassedCalls of(Namespace namespace, GrpcServerOptions options, ServerMemory memory) {
        return new PassedCalls(namespace, options, memory);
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
