package io.nokv.fsmeta.grpc;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.net.Watchdog;
import io.nokv.base.system.ClientListener;
import io.nokv.base.system.LoopThreads;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.proto.fsmeta.v1.CheckDatabaseRequest;
import io.nokv.proto.fsmeta.v1.CheckDatabaseResponse;
import io.nokv.proto.fsmeta.v1.CheckUsageRequest;
import io.nokv.proto.fsmeta.v1.CheckUsageResponse;
import io.nokv.proto.fsmeta.v1.CloneSubtreeRequest;
import io.nokv.proto.fsmeta.v1.CloneSubtreeResponse;
import io.nokv.proto.fsmeta.v1.CopyClusterRequest;
import io.nokv.proto.fsmeta.v1.CopyClusterResponse;
import io.nokv.proto.fsmeta.v1.CopyDatabaseRequest;
import io.nokv.proto.fsmeta.v1.CopyDatabaseResponse;
import io.nokv.proto.fsmeta.v1.CreateDraftResponse;
import io.nokv.proto.fsmeta.v1.DiffTreesRequest;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import io.nokv.proto.fsmeta.v1.MergeDraftRequest;
import io.nokv.proto.fsmeta.v1.MergeDraftResponse;
import io.nokv.proto.fsmeta.v1.MergeVersionsRequest;
import io.nokv.proto.fsmeta.v1.MergeVersionsResponse;
import io.nokv.proto.fsmeta.v1.PatchAttempt;
import io.nokv.proto.fsmeta.v1.PublishPatchResponse;
import io.nokv.proto.fsmeta.v1.RestoreSubtreeRequest;
import io.nokv.proto.fsmeta.v1.RestoreSubtreeResponse;
import io.nokv.proto.fsmeta.v1.RollbackRequest;
import io.nokv.proto.fsmeta.v1.RollbackResponse;
import io.nokv.proto.fsmeta.v1.SnapshotDiffRequest;
import io.nokv.proto.fsmeta.v1.SnapshotDiffResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves a namespace as {@code nokv.fsmeta.v1.FSMetadata}, with {@code grpc.health.v1} and reflection beside it.
 * Thread-safe. Closing it leaves the namespace open: that belongs to whoever opened it.
 */
public final class FsmetaGrpcServer implements AutoCloseable {
    /** How long {@link #close()} waits for calls in flight. */
    public static final Duration DEFAULT_DRAIN = Duration.ofSeconds(10);

    /** A connection that resets more streams than this per {@link #RESET_WINDOW_SECONDS} is closed (CVE-2023-44487). */
    private static final int MAX_RESETS = 2_000;
    private static final int RESET_WINDOW_SECONDS = 10;

    /** A server that closes cuts clients off when none has asked anything for so long. */
    private static final long QUIET_MILLIS = 50;
    private static final long LOOK_MILLIS = 5;

    /** So long a call that does not end when it is cut off keeps the event loops. */
    private static final long HANGING_SECONDS = 60;

    /** The memory of a connection's answers. */
    static final Attributes.Key<AnswerMemory.Connection> CONNECTION = Attributes.Key.create("nokv-connection");

    private final Server server;
    private final int port;
    private final RpcMetrics metrics;
    private final StreamRegistry streams;
    private final HealthReporter health;
    private final CallThreads threads;
    private final EventLoopGroup acceptor;
    private final EventLoopGroup workers;
    private final AtomicBoolean closed = new AtomicBoolean();

    private FsmetaGrpcServer(Server server, RpcMetrics metrics, StreamRegistry streams, HealthReporter health,
            CallThreads threads, EventLoopGroup acceptor, EventLoopGroup workers) {
        this.server = server;
        this.port = server.getPort(); // gRPC forgets it when it stops listening
        this.metrics = metrics;
        this.streams = streams;
        this.health = health;
        this.threads = threads;
        this.acceptor = acceptor;
        this.workers = workers;
    }

    /**
     * Listens. The event loops try point reads themselves: a namespace that would wait in one, other than through the
     * ports, calls {@link io.nokv.base.system.WaitFree#refuse} first. NokvException IO_ERROR naming the address when it cannot.
     */
    public static FsmetaGrpcServer start(Namespace namespace, GrpcServerOptions options) {
        return start(namespace, options, InsecureServerCredentials.create());
    }

    /** {@link #start(Namespace, GrpcServerOptions)} with TLS. */
    public static FsmetaGrpcServer start(Namespace namespace, GrpcServerOptions options,
            ServerCredentials credentials) {
        return start(_ -> namespace, Authenticator.NONE, options, credentials);
    }

    /**
     * {@link #start(Namespace, GrpcServerOptions)} for users.
     *
     * @param namespaces what each user, whom {@code authenticator} has found, may see and change
     */
    public static FsmetaGrpcServer start(Function<String, Namespace> namespaces, Authenticator authenticator,
            GrpcServerOptions options, ServerCredentials credentials) {
        return start(namespaces, authenticator, options, credentials, SlowCalls.NONE);
    }

    /** {@link #start(Function, Authenticator, GrpcServerOptions, ServerCredentials)}, and {@code slow} hears of calls that took long. */
    public static FsmetaGrpcServer start(Function<String, Namespace> namespaces, Authenticator authenticator,
            GrpcServerOptions options, ServerCredentials credentials, SlowCalls slow) {
        return start(namespaces, _ -> Admission.ALL, authenticator, options, credentials, slow);
    }

    /** The same, and {@code admissions} keeps each user within quotas. */
    public static FsmetaGrpcServer start(Function<String, Namespace> namespaces,
            Function<String, ? extends Admission> admissions, Authenticator authenticator, GrpcServerOptions options,
            ServerCredentials credentials, SlowCalls slow) {
        return start(namespaces, admissions, authenticator, options, credentials, slow, () -> true,
                ServerMemory.unlimited(), null, _ -> {}, _ -> null);
    }

    /**
     * Starts a server whose health service follows a readiness check.
     *
     * @param isReady runs on the event loops, so it must not block
     * @param memory the budget to which large requests and responses are charged
     * @param hints null unless this is the main port of a cluster's node
     * @param extension adds further services and interceptors
     * @param blobs returns the blob transfers of a user, or null for none
     */
    public static FsmetaGrpcServer start(Function<String, Namespace> namespaces,
            Function<String, ? extends Admission> admissions, Authenticator authenticator, GrpcServerOptions options,
            ServerCredentials credentials, SlowCalls slow, BooleanSupplier isReady, ServerMemory memory,
            @Nullable LeaderHints hints, Consumer<ServerBuilder<?>> extension,
            Function<String, @Nullable BlobService> blobs) {
        RpcMetrics metrics = new RpcMetrics(new SystemClock());
        StreamRegistry streams = new StreamRegistry();
        HealthReporter health = new HealthReporter(isReady);
        RequestMemory requests = new RequestMemory(options.maxLargeRequestsBytes(), memory.requests());
        AnswerMemory answers = new AnswerMemory(options.maxAnswersBytes(), memory.responses());
        CallThreads threads = CallThreads.start(requests, hints != null);
        EventLoopGroup acceptor = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("nokv-grpc-accept", true),
                NioIoHandler.newFactory());
        EventLoopGroup workers = UploadWindows.newEventLoops(Runtime.getRuntime().availableProcessors(),
                new LoopThreads("nokv-grpc"));
        ServerServiceDefinition service = service(namespaces, admissions, authenticator, options, metrics, streams,
                threads, answers, slow, blobs);
        NettyServerBuilder builder = NettyServerBuilder
                .forAddress(new InetSocketAddress(options.host(), options.port()), credentials)
                .bossEventLoopGroup(acceptor)
                .workerEventLoopGroup(workers).channelType(ClientListener.class).directExecutor()
                .flowControlWindow(RequestMemory.WINDOW_BYTES).maxInboundMessageSize(options.maxRequestBytes())
                .maxInboundMetadataSize(options.maxMetadataBytes())
                .maxConcurrentCallsPerConnection(options.maxCallsPerConnection())
                .handshakeTimeout(options.handshakeTimeoutMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(options.minKeepAliveMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(options.keepAliveMillis(), TimeUnit.MILLISECONDS)
                .intercept(new UploadWindows())
                .keepAliveTimeout(Watchdog.timeoutMillis() / 3, TimeUnit.MILLISECONDS)
                .maxConnectionIdle(options.maxConnectionIdleMillis(), TimeUnit.MILLISECONDS)
                .maxRstFramesPerWindow(MAX_RESETS, RESET_WINDOW_SECONDS).addTransportFilter(counting(metrics))
                .addStreamTracerFactory(requests)
                .withChildOption(ChannelOption.RECVBUF_ALLOCATOR, new ReadBuffers())
                .addService(service)
                .addService(health.service())
                .addService(ProtoReflectionServiceV1.newInstance()).addService(earlierReflection());
        extension.accept(builder);
        if (hints != null) {
            RoutingService routing = new RoutingService(hints, service, namespaces, authenticator, threads,
                    new Failures(new SystemEntropy()));
            builder.addService(routing.service()).fallbackHandlerRegistry(routing);
        }
        if (options.maxConnectionAgeMillis() > 0) {
            builder.maxConnectionAge(options.maxConnectionAgeMillis(), TimeUnit.MILLISECONDS);
        }
        Server server;
        try {
            server = builder.build().start();
        } catch (IOException e) {
            acceptor.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
            workers.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
            Throwable why = e.getCause() == null ? e : e.getCause();
            threads.shutdown();
            throw new NokvException(FailureCode.IO_ERROR, "the gRPC server cannot listen on " + options.host() + ":"
                    + options.port() + ": " + why.getMessage(), e);
        }
        health.startPolling(acceptor);
        return new FsmetaGrpcServer(server, metrics, streams, health, threads, acceptor, workers);
    }

    /** {@code grpc.reflection.v1alpha}, which is the only one that many tools know. */
    @SuppressWarnings("deprecation")
    private static BindableService earlierReflection() {
        return io.grpc.protobuf.services.ProtoReflectionService.newInstance();
    }

    /** Takes each call to the handler of its user. */
    private static ServerServiceDefinition service(Function<String, Namespace> namespaces,
            Function<String, ? extends Admission> admissions, Authenticator authenticator, GrpcServerOptions options,
            RpcMetrics metrics, StreamRegistry streams, CallThreads threads, AnswerMemory answers, SlowCalls slow,
            Function<String, @Nullable BlobService> blobs) {
        Failures failures = new Failures(new SystemEntropy());

        Map<String, ServerServiceDefinition> users = new ConcurrentHashMap<>();
        ServerServiceDefinition.Builder service = ServerServiceDefinition
                .builder(FSMetadataGrpc.getServiceDescriptor());
        for (Rpc<?, ?> rpc : Rpc.ALL) {
            add(service, rpc.method(), authenticator, user -> {
                ServerServiceDefinition known = users.get(user);
                return known != null
                        ? known
                        : users.computeIfAbsent(user, name -> service(namespaces.apply(name), options, metrics, streams,
                                threads, failures, answers, slow, admissions.apply(name), blobs.apply(name)));
            }, threads, failures);
        }
        return service.build();
    }

    private static <Q, R> void add(ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method,
            Authenticator authenticator, Function<String, ServerServiceDefinition> users, CallThreads threads,
            Failures failures) {
        String name = method.getFullMethodName();
        service.addMethod(method, new IdentifyingHandler<Q, R>(authenticator,
                user -> handler(users.apply(user), name), threads, failures));
    }

    /** The types are those of the method, which both definitions have. */
    @SuppressWarnings("unchecked")
    private static <Q, R> ServerCallHandler<Q, R> handler(ServerServiceDefinition service, String method) {
        return (ServerCallHandler<Q, R>) service.getMethod(method).getServerCallHandler();
    }

    /** All calls for one user. */
    private static ServerServiceDefinition service(Namespace namespace, GrpcServerOptions options, RpcMetrics metrics,
            StreamRegistry streams, CallThreads threads, Failures failures, AnswerMemory answers, SlowCalls slow,
            Admission admission, @Nullable BlobService blobs) {
        Calls calls = new Calls(namespace, options, metrics, failures, slow, admission);
        ServerServiceDefinition.Builder service = ServerServiceDefinition
                .builder(FSMetadataGrpc.getServiceDescriptor());
        addCalls(service, calls, options, metrics, streams, threads, failures, answers);
        Watches watches = new Watches(namespace, metrics, metrics.recorder(Rpc.WATCH_SUBTREE), failures, streams,
                threads, options.maxWatches(), admission);
        service.addMethod(Rpc.WATCH_SUBTREE.method(), (call, _) -> WatchStream.start(watches, call));
        service.addMethod(Rpc.WATCH.method(), (call, _) -> ManyWatches.start(watches, call));
        AnswerStream.Method<SnapshotDiffRequest, SnapshotDiffResponse> diff = new AnswerStream.Method<>(
                Rpc.SNAPSHOT_DIFF, admitted(admission, new SnapshotDiffs(namespace)),
                metrics.recorder(Rpc.SNAPSHOT_DIFF), failures, streams, threads);
        service.addMethod(Rpc.SNAPSHOT_DIFF.method(), diff::start);
        AnswerStream.Method<RestoreSubtreeRequest, RestoreSubtreeResponse> restore = new AnswerStream.Method<>(
                Rpc.RESTORE_SUBTREE, admitted(admission, new Restorations(namespace)),
                metrics.recorder(Rpc.RESTORE_SUBTREE), failures, streams, threads);
        service.addMethod(Rpc.RESTORE_SUBTREE.method(), restore::start);
        AnswerStream.Method<CloneSubtreeRequest, CloneSubtreeResponse> clone = new AnswerStream.Method<>(
                Rpc.CLONE_SUBTREE, admitted(admission, new Clones(namespace)), metrics.recorder(Rpc.CLONE_SUBTREE),
                failures, streams, threads);
        service.addMethod(Rpc.CLONE_SUBTREE.method(), clone::start);
        DraftCalls drafts = new DraftCalls(namespace);
        AnswerStream.Method<DiffTreesRequest, SnapshotDiffResponse> diffTrees = new AnswerStream.Method<>(
                Rpc.DIFF_TREES,
                admitted(admission, drafts::diff), metrics.recorder(Rpc.DIFF_TREES), failures, streams, threads);
        service.addMethod(Rpc.DIFF_TREES.method(), diffTrees::start);
        AnswerStream.Method<RollbackRequest, RollbackResponse> rollback = new AnswerStream.Method<>(Rpc.ROLLBACK,
                admitted(admission, drafts::rollback), metrics.recorder(Rpc.ROLLBACK), failures, streams, threads);
        service.addMethod(Rpc.ROLLBACK.method(), rollback::start);
        AnswerStream.Method<CloneSubtreeRequest, CreateDraftResponse> createDraft = new AnswerStream.Method<>(
                Rpc.CREATE_DRAFT,
                admitted(admission, drafts::create), metrics.recorder(Rpc.CREATE_DRAFT), failures, streams, threads);
        service.addMethod(Rpc.CREATE_DRAFT.method(), createDraft::start);
        AnswerStream.Method<MergeDraftRequest, MergeDraftResponse> merge = new AnswerStream.Method<>(Rpc.MERGE_DRAFT,
                admitted(admission, drafts::merge), metrics.recorder(Rpc.MERGE_DRAFT), failures, streams, threads);
        service.addMethod(Rpc.MERGE_DRAFT.method(), merge::start);
        AnswerStream.Method<PatchAttempt, PublishPatchResponse> publish = new AnswerStream.Method<>(Rpc.PUBLISH_PATCH,
                admitted(admission, drafts::publish), metrics.recorder(Rpc.PUBLISH_PATCH), failures, streams, threads);
        service.addMethod(Rpc.PUBLISH_PATCH.method(), publish::start);
        AnswerStream.Method<MergeVersionsRequest, MergeVersionsResponse> mergeVersions = new AnswerStream.Method<>(
                Rpc.MERGE_VERSIONS,
                admitted(admission, drafts::mergeVersions), metrics.recorder(Rpc.MERGE_VERSIONS), failures, streams,
                threads);
        service.addMethod(Rpc.MERGE_VERSIONS.method(), mergeVersions::start);
        AnswerStream.Method<CheckUsageRequest, CheckUsageResponse> check = new AnswerStream.Method<>(Rpc.CHECK_USAGE,
                new UsageChecks(namespace), metrics.recorder(Rpc.CHECK_USAGE), failures, streams, threads);
        service.addMethod(Rpc.CHECK_USAGE.method(), check::start);
        AnswerStream.Method<CheckDatabaseRequest, CheckDatabaseResponse> fsck = new AnswerStream.Method<>(
                Rpc.CHECK_DATABASE, new DatabaseChecks(namespace), metrics.recorder(Rpc.CHECK_DATABASE), failures,
                streams, threads);
        service.addMethod(Rpc.CHECK_DATABASE.method(), fsck::start);
        new BlobCalls(blobs, admission, metrics, failures, streams, threads).addTo(service);
        CopyDialogues copies = new CopyDialogues(namespace);
        DialogueStream.Method<CopyDatabaseRequest, CopyDatabaseResponse> files = new DialogueStream.Method<>(
                Rpc.COPY_DATABASE, copies::files, metrics.recorder(Rpc.COPY_DATABASE), failures, streams, threads);
        service.addMethod(Rpc.COPY_DATABASE.method(), (call, _) -> files.start(call));
        DialogueStream.Method<CopyClusterRequest, CopyClusterResponse> rows = new DialogueStream.Method<>(
                Rpc.COPY_CLUSTER, copies::rows, metrics.recorder(Rpc.COPY_CLUSTER), failures, streams, threads);
        service.addMethod(Rpc.COPY_CLUSTER.method(), (call, _) -> rows.start(call));
        return service.build();
    }

    /** Adds each of {@code calls} as a unary method, and the pipeline that carries them all. */
    static void addCalls(ServerServiceDefinition.Builder service, Calls calls, GrpcServerOptions options,
            RpcMetrics metrics, StreamRegistry streams, CallThreads threads, Failures failures, AnswerMemory answers) {
        for (Calls.Bound<?, ?> bound : calls.all()) {
            addUnary(service, bound, metrics, failures, threads, answers, options);
        }
        service.addMethod(Rpc.PIPELINE.method(), new PipelineHandler(calls, metrics, streams, threads,
                answers, options.maxPipelineCallsInFlight(), options.maxRequestsInFlight(), options.maxRequestBytes()));
    }

    private static <Q, R> AnswerStream.Source<Q, R> admitted(Admission admission, AnswerStream.Source<Q, R> source) {
        return (request, to) -> {
            admission.admitRequest();
            source.answer(request, to);
        };
    }

    private static <Q, R> void addUnary(ServerServiceDefinition.Builder service, Calls.Bound<Q, R> bound,
            RpcMetrics metrics, Failures failures, CallThreads threads, AnswerMemory answers,
            GrpcServerOptions options) {
        service.addMethod(bound.rpc().method(),
                new UnaryHandler<>(bound, metrics, failures, threads, answers, options.maxRequestsInFlight()));
    }

    private static ServerTransportFilter counting(RpcMetrics metrics) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                metrics.connected(1);
                return IdentifyingHandler.identifiable(attributes).set(CONNECTION, new AnswerMemory.Connection())
                        .build();
            }

            @Override
            public void transportTerminated(Attributes attributes) {
                if (attributes != null) {
                    metrics.connected(-1);
                }
            }
        };
    }

    /** Where it listens, or listened before it was closed. */
    public int port() {
        return port;
    }

    public RpcMetrics metrics() {
        return metrics;
    }

    /** {@link #close(Duration)} with {@link #DEFAULT_DRAIN}. */
    @Override
    public void close() {
        close(DEFAULT_DRAIN);
    }

    /**
     * Reports NOT_SERVING, asks pipelines and watches to end, accepts no connection and no call any more, lets calls in
     * flight finish for at most {@code drain}, then cuts what is left. Waits for all of that, so that afterwards
     * nothing uses the namespace unless it hangs there; idempotent.
     */
    public void close(Duration drain) {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        health.stop();
        streams.drainAll(); // first: once the port is closed no pipeline starts a call
        server.shutdown();
        boolean interrupted = false;
        boolean over = false;
        try {
            if (!awaitCalls(drain.toNanos())) {
                server.shutdownNow();
                server.awaitTermination(1, TimeUnit.SECONDS);
            }
            threads.shutdown();
            over = threads.await(2); // those whose clients are gone
        } catch (InterruptedException e) {
            server.shutdownNow();
            threads.shutdown();
            interrupted = true;
        }
        if (over) {
            endLoops();
        } else {
            // A call that still runs wants to hand its answer to the loop of its connection.
            Thread.ofVirtual().name("nokv-grpc-end").start(() -> {
                try {
                    threads.await(HANGING_SECONDS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                endLoops();
            });
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Waits until no call is open, for no longer than {@code nanos}; whether all connections have ended with them. The server itself would wait for
     * a second longer while clients are connected that ask nothing.
     */
    private boolean awaitCalls(long nanos) throws InterruptedException {
        long begun = System.nanoTime();
        long askedAt = begun;
        while (!server.awaitTermination(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
            long now = System.nanoTime();
            askedAt = threads.requests().hasOpenCalls() ? now : askedAt;
            if (now - begun > nanos || now - askedAt > TimeUnit.MILLISECONDS.toNanos(QUIET_MILLIS)) {
                return false;
            }
        }
        return true;
    }

    private void endLoops() {
        acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        workers.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
