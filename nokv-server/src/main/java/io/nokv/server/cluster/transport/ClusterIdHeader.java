package io.nokv.server.cluster.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.nokv.cluster.member.ClusterIds;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc;
import java.util.function.Supplier;

/**
 * Names the caller's cluster in every call between nodes, and rejects calls from another cluster. Only {@code GetNode} is exempt, because it is how
 * a node learns the other side's cluster. Commands and nodes of earlier releases send no id and are accepted.
 */
final class ClusterIdHeader implements ClientInterceptor, ServerInterceptor {
    private static final Metadata.Key<String> KEY = Metadata.Key.of("nokv-cluster-id",
            Metadata.ASCII_STRING_MARSHALLER);

    private final Supplier<String> clusterId;

    /** @param clusterId returns the id of this node's cluster, or an empty string while that is unknown */
    ClusterIdHeader(Supplier<String> clusterId) {
        this.clusterId = clusterId;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                String own = clusterId.get();
                if (!own.isEmpty()) {
                    headers.put(KEY, own);
                }
                super.start(listener, headers);
            }
        };
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        String caller = headers.get(KEY);
        String own = clusterId.get();
        if (caller == null || !ClusterIds.differ(caller, own) || call.getMethodDescriptor().getFullMethodName()
                .equals(ClusterNodeGrpc.getGetNodeMethod().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        call.close(Status.UNAVAILABLE.withDescription("this node belongs to the cluster " + own + ", not to " + caller),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
