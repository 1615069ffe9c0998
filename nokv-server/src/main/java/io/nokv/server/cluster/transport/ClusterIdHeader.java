package io.nokv.server.cluster.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.Releases;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Names the caller's cluster in every call between nodes, and rejects calls from another cluster. Only {@code GetNode} is exempt, because it is how
 * a node learns the other side's cluster. Commands send no id and are accepted. Calls from nodes of a release before the active format are
 * rejected too, also on the streams that they have open, and no stream of calls is opened to such a node.
 */
final class ClusterIdHeader implements ClientInterceptor, ServerInterceptor {
    private static final Metadata.Key<String> KEY = Metadata.Key.of("nokv-cluster-id",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> PROTOCOL = Metadata.Key.of("nokv-protocol",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final Status OUTDATED = Status.UNAVAILABLE
            .withDescription("the cluster has been upgraded and refuses earlier releases; upgrade this node");

    private final Supplier<String> clusterId;
    private final IntSupplier activeFormat;

    /** @param clusterId returns the id of this node's cluster, or an empty string while that is unknown */
    ClusterIdHeader(Supplier<String> clusterId, IntSupplier activeFormat) {
        this.clusterId = clusterId;
        this.activeFormat = activeFormat;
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
                headers.put(PROTOCOL, String.valueOf(Releases.PROTOCOL));
                super.start(isExchange(method) ? checkingCallee(listener) : listener, headers);
            }
        };
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        String caller = headers.get(KEY);
        String own = clusterId.get();
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        if (method.getFullMethodName().equals(ClusterNodeGrpc.getGetNodeMethod().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        if (caller != null && ClusterIds.differ(caller, own)) {
            return refuse(call,
                    Status.UNAVAILABLE
                            .withDescription("this node belongs to the cluster " + own + ", not to " + caller));
        }
        boolean isExchange = isExchange(method);
        int protocol = protocolOf(headers);
        if (protocol >= Releases.PROTOCOL) {
            return next.startCall(isExchange ? statingProtocol(call) : call, headers);
        }
        // A join is rejected by its handler, with a status that ends the node.
        if ((caller == null && !isExchange)
                || method.getFullMethodName().equals(ClusterNodeGrpc.getJoinMethod().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        if (activeFormat.getAsInt() > protocol) {
            return refuse(call, OUTDATED);
        }
        // The previous release checks its callee too.
        return isExchange
                ? untilOutdated(next.startCall(statingProtocol(call), headers), protocol)
                : next.startCall(call, headers);
    }

    private static boolean isExchange(MethodDescriptor<?, ?> method) {
        return GrpcNodeCalls.SERVICE.equals(method.getServiceName());
    }

    private static <Q, R> ServerCall<Q, R> statingProtocol(ServerCall<Q, R> call) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata headers) {
                headers.put(PROTOCOL, String.valueOf(Releases.PROTOCOL));
                super.sendHeaders(headers);
            }
        };
    }

    /** Fails a stream before its first request if the callee's release is too old. */
    private <R> ClientCall.Listener<R> checkingCallee(ClientCall.Listener<R> listener) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onHeaders(Metadata headers) {
                if (activeFormat.getAsInt() > protocolOf(headers)) {
                    throw OUTDATED.asRuntimeException();
                }
                super.onHeaders(headers);
            }
        };
    }

    private static int protocolOf(Metadata headers) {
        String protocol = headers.get(PROTOCOL);
        return protocol == null ? 0 : Integer.parseInt(protocol);
    }

    /** Fails the stream at its first message after the activation of a later format. */
    private <Q> ServerCall.Listener<Q> untilOutdated(ServerCall.Listener<Q> listener, int protocol) {
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onMessage(Q message) {
                if (activeFormat.getAsInt() > protocol) {
                    // Other threads may be sending responses, so the call cannot be closed from here.
                    throw OUTDATED.asRuntimeException();
                }
                super.onMessage(message);
            }
        };
    }

    private static <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
