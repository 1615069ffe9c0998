package io.nokv.server.cluster.transport;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.nokv.base.format.StorageFormat;
import io.nokv.cluster.member.DirectoryProgress;
import io.nokv.cluster.member.JoinResult;
import io.nokv.cluster.member.KnownMembers;
import io.nokv.cluster.member.NodeIdentity;
import io.nokv.cluster.member.NodeStatus;
import io.nokv.cluster.member.Peers;
import io.nokv.cluster.member.Releases;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.forward.ForwardedOperations;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeBlockingStub;
import io.nokv.proto.cluster.v1.GetNodeRequest;
import io.nokv.proto.cluster.v1.JoinRequest;
import io.nokv.proto.cluster.v1.JoinResponse;
import io.nokv.proto.cluster.v1.LookAtUsersRequest;
import io.nokv.proto.cluster.v1.Migration;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.RootEventsGrpc;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.tls.ServerTls;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Connections to the nodes of a cluster, where they listen for each other. Thread-safe. */
public final class Nodes implements Peers {
    /** How long the coordinator may take; a removal waits for a majority, and for the next coordinator when it takes this one out. */
    public static final long COORDINATOR_MILLIS = 30_000;

    private static final long ANSWER_MILLIS = STATUS_MILLIS;
    /** What a node takes from another one: whoever passes something on has looked at the limits for clients. */
    private static final int MAX_MESSAGE_BYTES = GrpcServerOptions.MOST_REQUEST_BYTES;
    private static final Duration CALL = Duration.ofSeconds(30);

    private final ChannelCredentials credentials;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<String, NamespaceClient> namespaces = new ConcurrentHashMap<>();

    private volatile Supplier<String> clusterId = () -> "";
    private volatile BooleanSupplier isolated = () -> false;
    private volatile IntSupplier activeFormat = () -> StorageFormat.OLDEST;
    private final ClusterIdHeader header = new ClusterIdHeader(() -> clusterId.get(),
            () -> activeFormat.getAsInt());

    public Nodes(ChannelCredentials credentials) {
        this.credentials = credentials;
    }

    /** Makes these the connections of a node, whose calls name its cluster. */
    public void belongTo(Supplier<String> ownClusterId, BooleanSupplier ownIsolation, IntSupplier ownActiveFormat) {
        activeFormat = ownActiveFormat;
        clusterId = ownClusterId;
        isolated = ownIsolation;
    }

    /** Returns whether this node is cut off from its cluster, so that waiting for a leader is pointless. */
    public boolean isIsolated() {
        return isolated.getAsBoolean();
    }

    /** Returns {@code services} guarded against calls from other clusters. */
    public ServerServiceDefinition[] guard(ServerServiceDefinition... services) {
        return Stream.of(services).map(service -> ServerInterceptors.intercept(service, header))
                .toArray(ServerServiceDefinition[]::new);
    }

    @Override
    public void disconnect(String address) {
        ManagedChannel channel = channels.remove(address);
        if (channel != null) {
            channel.shutdownNow();
        }
        disconnectForwarded(address);
    }

    @Override
    public void disconnectForwarded(String address) {
        NamespaceClient client = namespaces.remove(address);
        if (client != null) {
            Thread.ofVirtual().name("nokv-disconnect").start(client::close);
        }
    }

    /** As a node of {@code config} would ask, which knows nodes at {@code hosts}. */
    public static Nodes of(NokvConfig config, Collection<String> hosts) {
        return new Nodes(config.tls().isOn()
                ? ServerTls.read(config.tls(), () -> hosts).toNodes()
                : InsecureChannelCredentials.create());
    }

    /** Where the node with its data in {@code directory} is reached, and those it began with; empty when there is none. */
    public static List<String> addressesIn(Path directory) {
        NodeIdentity identity = Files.isDirectory(directory) ? NodeIdentity.read(new RealVfs(directory)) : null;
        if (identity == null) {
            return List.of();
        }
        Set<String> all = new LinkedHashSet<>(List.of(identity.address()));
        all.addAll(identity.members().values());
        return List.copyOf(all);
    }

    /** The service of the node at {@code address}, HOST:PORT, for one call. */
    public ClusterNodeBlockingStub at(String address, long answerMillis) {
        return ClusterNodeGrpc.newBlockingStub(channel(address)).withDeadlineAfter(answerMillis, TimeUnit.MILLISECONDS);
    }

    /** The root log of the node at {@code address}, for a stream without a deadline. */
    public RootEventsGrpc.RootEventsBlockingStub rootEvents(String address) {
        return RootEventsGrpc.newBlockingStub(channel(address));
    }

    public ManagedChannel channel(String address) {
        ManagedChannel channel = channels.computeIfAbsent(address, _ -> {
            InetSocketAddress to = ClusterSection.parse("address", address);
            return NettyChannelBuilder.forAddress(to.getHostString(), to.getPort(), credentials)
                    .maxInboundMessageSize(MAX_MESSAGE_BYTES).intercept(header).build();
        });
        // The next question is to try at once and not to wait for a back-off.
        channel.resetConnectBackoff();
        return channel;
    }

    /** What the node at {@code address} leads of the namespace. A call is tried once: whoever asks looks for the next leader himself. */
    public ForwardedOperations namespace(String address) {
        return ForwardedOperations.of(namespaces.computeIfAbsent(address, _ -> client(address, CALL)));
    }

    private NamespaceClient client(String address, Duration deadline) {
        InetSocketAddress to = ClusterSection.parse("address", address);
        return NamespaceClient.connectToPeer(NamespaceClientOptions.of(to.getHostString(), to.getPort())
                .withCredentials(credentials).withMaxAttempts(1).withLeaderRouting(false).withDeadline(deadline)
                .withMaxRequestBytes(MAX_MESSAGE_BYTES), header);
    }

    /** What the node at {@code address} says of itself; null when it does not answer in time. */
    public Node ask(String address) {
        return ask(address, ANSWER_MILLIS);
    }

    @Override
    public NodeStatus status(String address, long timeoutMillis) {
        Node node = ask(address, timeoutMillis);
        return node == null
                ? null
                : new NodeStatus(node.getId(), node.getProtocol(), node.getFormat(), node.getClusterId(),
                        node.getDirectoryId(),
                        node.getLeaderId(), node.getProblem(),
                        node.getProgressMap().entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey,
                                entry -> new DirectoryProgress.Mark(entry.getValue().getRun(),
                                        entry.getValue().getStart(), entry.getValue().getDurable(),
                                        entry.getValue().getRestoredNode()))),
                        node.hasMigration() ? knownMembers(node.getMigration()) : null);
    }

    private static KnownMembers knownMembers(Migration migration) {
        return new KnownMembers(Set.copyOf(migration.getRemovedList()), Set.copyOf(migration.getReservedList()),
                Set.copyOf(migration.getWithDataList()));
    }

    @Override
    public JoinResult join(String address, NodeIdentity node, long wantedId, boolean isSpare) {
        try {
            JoinResponse response = at(address, COORDINATOR_MILLIS)
                    .join(JoinRequest.newBuilder().setProtocol(Releases.PROTOCOL).setDirectoryId(node.directory())
                            .setAddress(node.address()).setId(wantedId).setSpare(isSpare).build());
            Map<Long, String> members = new TreeMap<>();
            response.getMembersList().forEach(member -> members.put(member.getId(), member.getAddress()));
            return new JoinResult.Admitted(response.getId(), response.getClusterId(), members, response.getFormat());
        } catch (StatusRuntimeException e) {
            String reason = String.valueOf(e.getStatus().getDescription());
            return switch (e.getStatus().getCode()) {
                case FAILED_PRECONDITION -> new JoinResult.Rejected(reason);
                case ABORTED -> new JoinResult.Deferred(reason);
                default -> new JoinResult.Unavailable(reason);
            };
        }
    }

    private Node ask(String address, long timeoutMillis) {
        return ask(address, timeoutMillis, node -> node.getNode(GetNodeRequest.getDefaultInstance()));
    }

    private <A> A ask(String address, long timeoutMillis, Function<ClusterNodeBlockingStub, A> question) {
        try {
            return question.apply(at(address, timeoutMillis));
        } catch (StatusRuntimeException e) {
            // Then it may as well not be there.
            return null;
        }
    }

    /** Whether each of those that run has read the users again. */
    public boolean lookAtUsers(List<String> addresses) {
        List<Future<Boolean>> answers;
        try (ExecutorService asking = Executors.newVirtualThreadPerTaskExecutor()) {
            answers = addresses.stream().map(address -> asking.submit(() -> lookAtUsers(address))).toList();
        }
        return answers.stream().allMatch(Future::resultNow);
    }

    /** Returns whether every one of these gateways has read the users again. */
    public boolean lookAtUsersOfGateways(Map<Long, String> addresses) {
        return !askAll(addresses, gateway -> gateway.lookAtUsers(LookAtUsersRequest.getDefaultInstance()))
                .containsValue(null);
    }

    private boolean lookAtUsers(String address) {
        try {
            at(address, ANSWER_MILLIS / 3).lookAtUsers(LookAtUsersRequest.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException e) {
            // Nobody listens there.
            return e.getCause() instanceof ConnectException;
        }
    }

    /** Every one of {@code addresses} by its id; null for those that do not answer. */
    public <I extends Comparable<I>> Map<I, Node> askAll(Map<I, String> addresses) {
        return askAll(addresses, node -> node.getNode(GetNodeRequest.getDefaultInstance()));
    }

    /** The same with another question. */
    public <I extends Comparable<I>, A> Map<I, A> askAll(Map<I, String> addresses,
            Function<ClusterNodeBlockingStub, A> question) {
        return askUntil(addresses, question, _ -> false);
    }

    /** Works like {@link #askAll(Map, Function)}, but abandons the other requests at the first sufficient response. The result omits their nodes. */
    public <I extends Comparable<I>, A> Map<I, A> askUntil(Map<I, String> addresses,
            Function<ClusterNodeBlockingStub, A> question, Predicate<A> isSufficient) {
        Map<I, A> responses = new TreeMap<>();
        CompletableFuture<Map<I, A>> result = new CompletableFuture<>();
        try (ExecutorService asking = Executors.newVirtualThreadPerTaskExecutor()) {
            addresses.forEach((id, address) -> asking.execute(() -> {
                try {
                    A response = ask(address, ANSWER_MILLIS, question);
                    synchronized (responses) {
                        responses.put(id, response);
                        if (responses.size() == addresses.size() || (response != null && isSufficient.test(response))) {
                            result.complete(new TreeMap<>(responses));
                        }
                    }
                } catch (RuntimeException | Error e) {
                    result.completeExceptionally(e);
                }
            }));
            try {
                return addresses.isEmpty() ? new TreeMap<>() : result.join();
            } finally {
                // An interrupt cancels a call in flight.
                asking.shutdownNow();
            }
        }
    }

    @Override
    public void close() {
        namespaces.values().forEach(NamespaceClient::close);
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
