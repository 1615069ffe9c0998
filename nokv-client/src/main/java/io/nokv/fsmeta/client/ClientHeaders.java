package io.nokv.fsmeta.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.nokv.base.release.ProductRelease;
import io.nokv.fsmeta.grpc.wire.WireResponseLimit;

/** The interceptor that states the client's release, and its response limit on every call that does not carry its own. */
final class ClientHeaders implements ClientInterceptor {
    private static final Metadata.Key<String> RELEASE = Metadata.Key.of(ProductRelease.HEADER,
            Metadata.ASCII_STRING_MARSHALLER);

    private final String maxBytes;

    ClientHeaders(int maxBytes) {
        this.maxBytes = Integer.toString(maxBytes);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                if (!headers.containsKey(WireResponseLimit.HEADER)) {
                    headers.put(WireResponseLimit.HEADER, maxBytes);
                }
                headers.put(RELEASE, ProductRelease.CURRENT);
                super.start(listener, headers);
            }
        };
    }
}
