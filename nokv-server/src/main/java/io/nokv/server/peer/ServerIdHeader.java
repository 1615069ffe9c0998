package io.nokv.server.peer;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Names the called server in every call between active servers. Only a reader of {@code nokv.servers} knows the id. So a server rejects calls that
 * are meant for an earlier owner of its port, and calls from outside its store.
 */
final class ServerIdHeader {
    private static final Metadata.Key<String> KEY = Metadata.Key.of("nokv-server-id", Metadata.ASCII_STRING_MARSHALLER);

    private ServerIdHeader() {}

    static ClientInterceptor to(String id) {
        Metadata headers = new Metadata();
        headers.put(KEY, id);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /** @param ownId returns null while this server takes no calls */
    static ServerInterceptor require(Supplier<@Nullable String> ownId) {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
                    ServerCallHandler<Q, R> next) {
                String own = ownId.get();
                String called = headers.get(KEY);
                if (own != null && called != null && MessageDigest.isEqual(own.getBytes(StandardCharsets.UTF_8),
                        called.getBytes(StandardCharsets.UTF_8))) {
                    return next.startCall(call, headers);
                }
                call.close(Status.UNAVAILABLE.withDescription(
                        "this port serves only the other active servers of its store; clients use the gRPC port"),
                        new Metadata());
                return new ServerCall.Listener<>() {};
            }
        };
    }
}
