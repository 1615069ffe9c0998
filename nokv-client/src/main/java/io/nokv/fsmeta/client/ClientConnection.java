package io.nokv.fsmeta.client;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.CompositeCallCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.nokv.base.thread.VirtualThreads;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.proto.fsmeta.v1.LeaderHint;
import io.nokv.proto.fsmeta.v1.WatchSubtreeRequest;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The channel of one {@link NamespaceClient}, with its transport, retries and watch streams. Thread-safe. */
final class ClientConnection {
    private static final long CLOSE_SECONDS = 5;

    private final ManagedChannel channel;
    private final EventLoop loop;
    private final Transport transport;
    private final RetryScheduler retries;
    private final WatchLines watches;
    private final TransferChannels transfers;
    /** Null if all calls go to the configured servers. */
    private final @Nullable LeaderRouter router;
    private final NamespaceClientOptions options;
    /** Mixed into request ids, because {@link ThreadLocalRandom} is seeded from the clock and can repeat in another process. */
    private final long[] idSalt;
    private final AtomicBoolean closed;
    private final RetryPolicy policy;

    ClientConnection(NamespaceClientOptions options, List<ClientInterceptor> interceptors, boolean runsOnCallers,
            boolean checksRelease) {
        this.options = options;
        idSalt = new SecureRandom().longs(2).toArray();
        closed = new AtomicBoolean();
        policy = RetryPolicy.DEFAULT;
        // This can fail, so it comes before the loop is taken.
        ClientInterceptor authorization = options.login() == null ? null : Authorization.of(options);
        loop = runsOnCallers ? new CallerRunsLoop() : ClientLoops.take();
        ServerFailover failover = new ServerFailover(options.host().split(",", -1).length);
        List<ClientInterceptor> all = new ArrayList<>();
        if (authorization != null) {
            all.add(authorization);
        }
        all.add(new ClientHeaders(options.maxResponseBytes()));
        all.addAll(interceptors);
        channel = channelTo(options.host(), options.credentials(), failover).intercept(all).build();
        router = !options.leaderRouting()
                ? null
                : new LeaderRouter(channel, new LeaderConnections(options, hint -> connectTo(hint, all)));
        retries = new RetryScheduler(loop, channel, ServerList.describe(options.host(), options.port()),
                options.maxAttempts(), failover, System::nanoTime);
        Transport calls = options.pipelined() ? new PipelineTransport(channel, loop) : new UnaryTransport(channel);
        transport = checksRelease ? new ReleaseCheck(calls, channel, retries.target()) : calls;
        retries.through(transport);
        watches = new WatchLines(retries);
        transfers = new TransferChannels(options.host(),
                (server, transferLoop) -> channelTo(server, options.credentials(), new ServerFailover(1))
                        .eventLoopGroup(transferLoop).maxInboundMessageSize(2 * BlobTransfers.MAX_MESSAGE_BYTES)
                        // Netty's default would take four system calls for each message.
                        .withOption(ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator(
                                1 << 10, 16 << 10, 2 * BlobTransfers.MAX_MESSAGE_BYTES))
                        .intercept(all).build());
    }

    /** Creates a view of {@code shared} whose calls follow another policy. */
    ClientConnection(ClientConnection shared, RetryPolicy policy) {
        this.policy = policy;
        channel = shared.channel;
        loop = shared.loop;
        transport = shared.transport;
        retries = shared.retries;
        watches = shared.watches;
        transfers = shared.transfers;
        router = shared.router;
        options = shared.options;
        idSalt = shared.idSalt;
        closed = shared.closed;
    }

    /** Moves the call credentials from the channel to interceptors, because a channel would also send them to a node that is not identified yet. */
    private LeaderConnection connectTo(LeaderHint hint, List<ClientInterceptor> interceptors) {
        List<ClientInterceptor> all = new ArrayList<>(interceptors);
        ChannelCredentials credentials = options.credentials();
        while (credentials instanceof CompositeChannelCredentials both) {
            all.add(0, attaching(both.getCallCredentials()));
            credentials = both.getChannelCredentials();
        }
        return new LeaderConnection(hint, channelTo(hint.getAddress(), credentials, new ServerFailover(1)).build(), all,
                loop, options);
    }

    private static ClientInterceptor attaching(CallCredentials credentials) {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions how, Channel next) {
                CallCredentials others = how.getCredentials();
                return next.newCall(method, how.withCallCredentials(
                        others == null ? credentials : new CompositeCallCredentials(credentials, others)));
            }
        };
    }

    private NettyChannelBuilder channelTo(String hosts, ChannelCredentials credentials, ServerFailover failover) {
        return ServerList.channel(hosts, options.port(), credentials).eventLoopGroup(loop)
                .setNameResolverArg(ServerList.FAILOVER, failover)
                .channelFactory(failover::newSocket, InetSocketAddress.class).directExecutor().disableRetry()
                .maxInboundMessageSize(options.maxResponseBytes()).maxInboundMetadataSize(16 << 10)
                .keepAliveTime(options.keepAliveMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(options.keepAliveMillis(), TimeUnit.MILLISECONDS);
    }

    private <Q, R> Exchange<Q, R> exchange(Rpc<Q, R> rpc, Q request) {
        return new Exchange<>(rpc, request, policy, policy.deadlineNanos(options), retries);
    }

    private <Q, R> void send(Exchange<Q, R> exchange, @Nullable Destination to) {
        int bytes = exchange.requestBytes();
        if (closed.get()) {
            exchange.refusedHere(Reason.CLOSED, "the client is closed");
        } else if (bytes > options.maxRequestBytes()) {
            exchange.refusedHere(Reason.TOO_LARGE, exchange.rpc().name() + " request of " + bytes
                    + " bytes exceeds the client's limit of " + options.maxRequestBytes() + " bytes");
        } else {
            // Any replica serves a stale read, so it stays on the node that the caller has chosen.
            RoutedCall routed = router == null || to == null || exchange.context().maxStalenessMillis() != 0
                    ? null
                    : router.route(to);
            exchange.routeBy(routed);
            if (routed == null || !routed.send(exchange)) {
                transport.send(exchange);
            }
        }
    }

    /** Sends a request and waits for its response. */
    <Q, R> R call(Rpc<Q, R> rpc, Q request) {
        return call(rpc, null, request);
    }

    /** Sends a request that may be repeated, preferably to the leader of {@code to}, and waits for its response. */
    <Q, R> R call(Rpc<Q, R> rpc, @Nullable Destination to, Q request) {
        if (ClientLoops.isHere() || loop.inEventLoop()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot make a blocking call on the client's I/O thread; "
                            + "use a callback executor with its own threads");
        }
        Exchange<Q, R> exchange = exchange(rpc, request);
        if (loop instanceof CallerRunsLoop shared) {
            return shared.call(exchange, () -> send(exchange, to));
        }
        send(exchange, to);
        return exchange.await();
    }

    <Q, R, T> CompletableFuture<T> callAsync(Rpc<Q, R> rpc, Q request,
            Function<R, T> translate) {
        return callAsync(rpc, null, request, translate);
    }

    <Q, R, T> CompletableFuture<T> callAsync(Rpc<Q, R> rpc, @Nullable Destination to, Q request,
            Function<R, T> translate) {
        Exchange<Q, R> exchange = exchange(rpc, request);
        CompletableFuture<T> future = exchange.future(translate, options.callbackExecutor());
        send(exchange, to);
        return future;
    }

    /** Works like {@link #call(Rpc, Object)} for a request that waits at the server. Other callers can still do their own I/O meanwhile. */
    <Q, R> R poll(Rpc<Q, R> rpc, Q request) {
        if (!(loop instanceof CallerRunsLoop) || loop.inEventLoop()) {
            return call(rpc, request);
        }
        Exchange<Q, R> exchange = exchange(rpc, request);
        send(exchange, null);
        return exchange.await();
    }

    /** Returns {@code given}, or a random id if it is null. */
    RequestId id(@Nullable RequestId given) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return given != null ? given : new RequestId(random.nextLong() ^ idSalt[0], random.nextLong() ^ idSalt[1]);
    }

    /** Returns {@code given}, or a new id that is stored in the region of {@code to} if possible. */
    RequestId id(@Nullable RequestId given, @Nullable Destination to) {
        return id(given != null || router == null || to == null ? given : router.newId(to));
    }

    /** Returns the starter of streaming calls. It throws CLOSED if the client is closed. */
    RetryScheduler streams() {
        if (closed.get()) {
            throw new NamespaceException(Reason.CLOSED, "the client is closed");
        }
        return retries;
    }

    /** Creates a streaming call. */
    <Q, R> ClientCall<Q, R> newCall(Rpc<Q, R> rpc) {
        return streams().newCall(rpc.method());
    }

    TransferChannels transfers() {
        return transfers;
    }

    /** Returns for how long a failed transfer is retried. */
    long retryNanos() {
        return policy.isStopped() || closed.get() ? 0 : policy.deadlineNanos(options);
    }

    Namespace.Watch watch(WatchSubtreeRequest.Builder request) {
        return StreamWatch.open(watches, streams(), request.setProgressNotify(true).build(),
                policy.deadlineNanos(options));
    }

    void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        retries.close();
        if (router != null) {
            router.close();
        }
        transport.close();
        channel.shutdownNow();
        if (ClientLoops.isHere() || loop.inEventLoop()) {
            VirtualThreads.executor("nokv-client-close").execute(this::giveLoopBack);
        } else {
            giveLoopBack();
        }
    }

    /** Releases the event loop last, because the channel needs it to end its calls. */
    private void giveLoopBack() {
        transfers.close(CLOSE_SECONDS);
        try {
            channel.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        ClientLoops.giveBack(loop);
    }
}
