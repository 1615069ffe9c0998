package io.nokv.sql.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.IdleStateHandler;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.Reservation;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.ClientListener;
import io.nokv.base.system.LoopThreads;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.avatica.NokvMeta;
import io.nokv.sql.limit.ClientLimits;
import io.nokv.sql.limit.InProgress;
import io.nokv.sql.limit.SharedLimit;
import io.nokv.sql.limit.SlicedWrites;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The JDBC port: Avatica's protocol over HTTP/1.1, for stock Avatica drivers and ours. Thread-safe. Owns the
 * {@link NokvMeta} that it makes, not the engine.
 */
public final class AvaticaEndpoint implements AutoCloseable {
    private static final int MAX_INITIAL_LINE_BYTES = 4_096;
    private static final int MAX_CHUNK_BYTES = 64 << 10;
    /** A response of a few rows needs no reservation. */
    private static final long RESPONSE_ALLOWANCE_BYTES = 16L << 10;
    /** For the last answers on their way: that the statement was cancelled. */
    private static final long ANSWER_NANOS = 1_000_000_000L;

    private final EndpointOptions options;
    private final Authenticator authenticator;
    private final Scheduler scheduler;
    private final NokvMeta meta;
    private final RequestDesk desk;
    private final MultiThreadIoEventLoopGroup loops;
    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
    /** Channels beyond the limit: served with refusals only. */
    private final Set<Channel> surplus = ConcurrentHashMap.newKeySet();
    private final InProgress requests;
    private final ClientLimits limits;
    private final ServerMemory memory;
    private volatile boolean draining;
    private Channel server;

    private AvaticaEndpoint(SqlEngine engine, MetaOptions metaOptions, EndpointOptions options,
            Authenticator authenticator, Clock clock, Scheduler scheduler) {
        this.options = options;
        this.authenticator = authenticator;
        this.scheduler = scheduler;
        requests = new InProgress(scheduler);
        memory = engine.serverMemory();
        limits = new ClientLimits(new SharedLimit(metaOptions.maxConnections()),
                memory.requests().limitedTo(options.bodyBytes()));
        meta = new NokvMeta(engine, metaOptions, limits.sessions(), clock, scheduler);
        desk = new RequestDesk(meta, scheduler, memory.requests());
        loops = new MultiThreadIoEventLoopGroup(options.ioThreads(), new LoopThreads("nokv-jdbc-io"),
                NioIoHandler.newFactory());
    }

    /**
     * Starts listening. The caller warms the engine up before, so that the first user finds it warm.
     *
     * @throws NokvException IO_ERROR naming the address when it cannot be bound
     */
    public static AvaticaEndpoint start(SqlEngine engine, MetaOptions metaOptions, EndpointOptions options,
            Authenticator authenticator, Clock clock, Scheduler scheduler) {
        AvaticaEndpoint endpoint = new AvaticaEndpoint(engine, metaOptions, options, authenticator, clock, scheduler);
        try {
            endpoint.bind();
        } catch (RuntimeException e) {
            endpoint.close();
            throw e;
        }
        return endpoint;
    }

    /** {@link #start(SqlEngine, MetaOptions, EndpointOptions, Authenticator, Clock, Scheduler)} without authentication. */
    public static AvaticaEndpoint start(SqlEngine engine, MetaOptions metaOptions, EndpointOptions options, Clock clock,
            Scheduler scheduler) {
        return start(engine, metaOptions, options, Authenticator.NONE, clock, scheduler);
    }

    private void bind() {
        ServerBootstrap bootstrap = new ServerBootstrap().group(loops).channel(ClientListener.class)
                .option(ChannelOption.SO_REUSEADDR, true).option(ChannelOption.SO_BACKLOG, 1_024)
                .childOption(ChannelOption.TCP_NODELAY, true).childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        if (options.tls() != null) {
                            channel.pipeline().addLast(new TlsOnly(options.tls()));
                        }
                        TransferWatch transfers = new TransferWatch(channel);
                        channel.pipeline().addLast(transfers, new IdleStateHandler(0, 0, options.idleSeconds()),
                                new SlicedWrites(MAX_CHUNK_BYTES, transfers::progress),
                                new HttpServerCodec(MAX_INITIAL_LINE_BYTES, options.maxHeaderBytes(), MAX_CHUNK_BYTES),
                                new HttpFront(AvaticaEndpoint.this, transfers));
                    }
                });
        Promise<Channel> bound = scheduler.promise();
        bootstrap.bind(options.address()).addListener(future -> {
            if (future.isSuccess()) {
                bound.complete(((io.netty.channel.ChannelFuture) future).channel());
            } else {
                bound.fail(new NokvException(FailureCode.IO_ERROR, "cannot listen for JDBC on " + options.address()
                        + ": " + future.cause().getMessage(), future.cause()));
            }
        });
        server = bound.await();
    }

    /** Where it listens, with the port that was chosen. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    /** Open client connections, for statistics. */
    public int connectionCount() {
        return meta.connectionCount();
    }

    /** Requests being served, for statistics. */
    public int inFlight() {
        return requests.count();
    }

    /** What clients of this endpoint use together with those of others. */
    public ClientLimits limits() {
        return limits;
    }

    /**
     * Stops gracefully: no new HTTP connections, answers carry "Connection: close", requests in flight get
     * {@code graceNanos} to finish, then everything is closed and open transactions are rolled back. Waits.
     */
    public void stop(long graceNanos) {
        // The loop that tells of the end may itself have ended since an earlier call.
        boolean again = draining;
        draining = true;
        if (server != null && !again) {
            // A connection that is accepted later would come to a loop that takes none any more.
            Promise<Void> deaf = scheduler.promise();
            server.close().addListener(_ -> deaf.complete(null));
            deaf.await();
        }
        for (Channel c : channels) {
            c.eventLoop().execute(() -> c.pipeline().fireUserEventTriggered(
                    io.netty.handler.timeout.IdleStateEvent.ALL_IDLE_STATE_EVENT));
        }
        requests.awaitNone(graceNanos);
        meta.close();
        requests.awaitNone(ANSWER_NANOS);
        for (Channel c : channels) {
            c.close();
        }
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /** {@link #stop} without patience. */
    @Override
    public void close() {
        stop(0);
    }

    EndpointOptions options() {
        return options;
    }

    Authenticator authenticator() {
        return authenticator;
    }

    boolean draining() {
        return draining;
    }

    void channelOpened(Channel channel) {
        channels.add(channel);
        if (channels.size() > options.maxChannels()) {
            surplus.add(channel);
        }
    }

    void channelClosed(Channel channel) {
        channels.remove(channel);
        surplus.remove(channel);
    }

    /** Returns whether this server has the session, but neither receives nor executes the request. Either it or its response is then stuck on the way. */
    boolean hasLost(String connectionId, String requestId, String principal) {
        return connectionId != null && requestId != null && meta.hasConnection(connectionId, principal)
                && channels.stream().map(channel -> channel.pipeline().get(HttpFront.class))
                        .noneMatch(front -> front != null && requestId.equals(front.requestId()));
    }

    /** Counts a request in, unless there are too many; {@link #finished} counts it out. */
    boolean admit(Channel channel) {
        return !surplus.contains(channel) && admit();
    }

    /** Counts in a request that has no channel of this endpoint. */
    boolean admit() {
        if (requests.begin() > options.maxInFlight()) {
            requests.end();
            return false;
        }
        return true;
    }

    /** Counts bytes of a body in; false, and nothing counted, when the bodies in progress have too many. */
    boolean takeBody(long bytes) {
        return limits.requestBytes().tryReserve(bytes);
    }

    Reservation newResponseMemory() {
        return new Reservation(memory.responses(), RESPONSE_ALLOWANCE_BYTES);
    }

    void giveBodyBack(long bytes) {
        limits.requestBytes().release(bytes);
    }

    void finished() {
        requests.end();
    }

    Scheduler scheduler() {
        return scheduler;
    }

    RequestDesk desk() {
        return desk;
    }
}
