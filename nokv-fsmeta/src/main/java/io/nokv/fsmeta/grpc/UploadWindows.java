package io.nokv.fsmeta.grpc;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.nokv.fsmeta.grpc.wire.Rpc;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/2 windows of uploads of blobs. A fixed window moves half its size in each round trip. An upload that has its memory therefore gets a window for
 * all its bytes, so that neither the delay nor the window limits it. gRPC's own tuning would enlarge the windows of all calls, outside the memory budget.
 */
final class UploadWindows implements ServerInterceptor {
    /** The window of a connection with large uploads. It takes no memory, because gRPC refills it when bytes arrive, and not when they are read. */
    private static final int CONNECTION_BYTES = 64 << 20;
    /** The room in a window for the checksums and the headers of the messages. */
    private static final int FRAMING_BYTES = 64 << 10;
    private static final Attributes.Key<Window> WINDOW = Attributes.Key.create("nokv-upload-window");

    /** The stream whose headers this event loop is passing to gRPC, which does not expose it. */
    private static final ThreadLocal<@Nullable Window> STARTING = new ThreadLocal<>();

    /** The window of one stream. */
    private record Window(ChannelHandlerContext context, Http2Connection connection, int streamId) {

        void widen(int bytes) {
            Http2LocalFlowController flow = connection.local().flowController();
            Http2Stream whole = connection.connectionStream();
            Http2Stream stream = connection.stream(streamId);
            try {
                if (stream != null && stream.state().remoteSideOpen()) {
                    flow.incrementWindowSize(whole, CONNECTION_BYTES - flow.initialWindowSize(whole));
                    flow.incrementWindowSize(stream, bytes);
                    context.flush();
                }
            } catch (Http2Exception e) {
                context.fireExceptionCaught(e);
            }
        }
    }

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

    /** Waits until the server writes its HTTP/2 preface, which follows the TLS handshake and precedes all streams. */
    private static final class PrefaceObserver extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
            Http2ConnectionHandler http2 = context.pipeline().get(Http2ConnectionHandler.class);
            super.write(context, message, promise);
            if (http2 != null) {
                context.pipeline().remove(this);
                observe(http2.decoder());
            }
        }
    }

    /** Observes the new streams of a connection. */
    private static void observe(Http2ConnectionDecoder decoder) {
        decoder.frameListener(new Http2FrameListenerDecorator(decoder.frameListener()) {

            @Override
            public void onHeadersRead(ChannelHandlerContext context, int streamId, Http2Headers headers,
                    int dependency, short weight, boolean exclusive, int padding, boolean endOfStream)
                    throws Http2Exception {
                STARTING.set(new Window(context, decoder.connection(), streamId));
                try {
                    super.onHeadersRead(context, streamId, headers, dependency, weight, exclusive, padding,
                            endOfStream);
                } finally {
                    STARTING.set(null);
                }
            }
        });
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        Window window = STARTING.get();
        if (window == null || !call.getMethodDescriptor().getFullMethodName()
                .equals(Rpc.WRITE_BLOBS.method().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        Attributes attributes = call.getAttributes().toBuilder().set(WINDOW, window).build();
        return next.startCall(new ForwardingServerCall.SimpleForwardingServerCall<>(call) {

            @Override
            public Attributes getAttributes() {
                return attributes;
            }
        }, headers);
    }

    /** The growth of one upload's window, which counts against the budget until it is closed. Not thread-safe. */
    static final class Growth implements AutoCloseable {

        private final @Nullable Window window;
        private final RequestMemory memory;
        private final int bytes;
        private boolean isGranted;

        Growth(Attributes call, RequestMemory memory, int dataBytes) {
            this.window = call.get(WINDOW);
            this.memory = memory;
            this.bytes = dataBytes + FRAMING_BYTES - RequestMemory.WINDOW_BYTES;
        }

        /** Lets the client send all its bytes ahead of the reader, unless it already may or the budget has no room yet. */
        void tryWiden() {
            if (window != null && bytes > 0 && !isGranted && memory.widen(bytes)) {
                isGranted = true;
                window.context.executor().execute(() -> window.widen(bytes));
            }
        }

        @Override
        public void close() {
            memory.narrow(isGranted ? bytes : 0);
        }
    }
}
