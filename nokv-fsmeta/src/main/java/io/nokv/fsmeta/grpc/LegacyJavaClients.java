package io.nokv.fsmeta.grpc;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.nokv.fsmeta.grpc.wire.WireResponseLimit;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;

/**
 * Declares the response limit on behalf of the Java clients of releases 0.1.0 and 0.2.0, which accept 128 MiB but do not say so. Their requests look
 * like those of any stub of grpc-java. Only their HTTP/2 settings differ: they announce a header limit of 16 KiB instead of 8 KiB.
 */
final class LegacyJavaClients extends ServerTransportFilter implements ServerInterceptor {
    private static final long HEADER_LIST_BYTES = 16 << 10;
    private static final String AGENT_PREFIX = "grpc-java-netty/";
    private static final Metadata.Key<String> USER_AGENT = Metadata.Key.of("user-agent",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final Attributes.Key<Boolean> HAS_LEGACY_SETTINGS = Attributes.Key.create("nokv-legacy-settings");
    /** Whether the settings that this event loop is passing to gRPC are those of such a client. gRPC does not expose them. */
    private static final ThreadLocal<Boolean> READS_LEGACY_SETTINGS = ThreadLocal.withInitial(() -> false);

    /** Returns the event loops that the server must use for its connections. */
    static EventLoopGroup newEventLoops(int count, ThreadFactory threads) {
        return new MultiThreadIoEventLoopGroup(count, threads, NioIoHandler.newFactory()) {
            @Override
            public ChannelFuture register(Channel channel) {
                channel.pipeline().addFirst(new PrefaceObserver());
                return super.register(channel);
            }
        };
    }

    /** Waits until the server writes its HTTP/2 preface, which follows the TLS handshake and precedes the reading of the client's settings. */
    private static final class PrefaceObserver extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
            Http2ConnectionHandler http2 = context.pipeline().get(Http2ConnectionHandler.class);
            super.write(context, message, promise);
            if (http2 != null) {
                context.pipeline().remove(this);
                UploadWindows.observe(http2.decoder());
                observeSettings(http2.decoder());
            }
        }
    }

    private static void observeSettings(Http2ConnectionDecoder decoder) {
        Http2FrameListener grpc = decoder.frameListener();
        decoder.frameListener(new Http2FrameListenerDecorator(grpc) {
            @Override
            public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
                decoder.frameListener(grpc);
                READS_LEGACY_SETTINGS.set(Objects.equals(settings.maxHeaderListSize(), HEADER_LIST_BYTES));
                try {
                    grpc.onSettingsRead(context, settings);
                } finally {
                    READS_LEGACY_SETTINGS.remove();
                }
            }
        });
    }

    /** Runs while gRPC reads the client's first settings. */
    @Override
    public Attributes transportReady(Attributes attributes) {
        return READS_LEGACY_SETTINGS.get() ? attributes.toBuilder().set(HAS_LEGACY_SETTINGS, true).build() : attributes;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        if (!headers.containsKey(WireResponseLimit.HEADER) && call.getAttributes().get(HAS_LEGACY_SETTINGS) != null
                && String.valueOf(headers.get(USER_AGENT)).startsWith(AGENT_PREFIX)) {
            headers.put(WireResponseLimit.HEADER, Integer.toString(GrpcServerOptions.MAX_RESPONSE_BYTES));
        }
        return next.startCall(call, headers);
    }
}
