package io.nokv.server.cluster;

import io.grpc.InsecureChannelCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.nokv.base.error.Closer;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.ClusterMigration;
import io.nokv.cluster.member.KnownMembers;
import io.nokv.cluster.member.NodeFiles;
import io.nokv.cluster.member.NodeStatus;
import io.nokv.lsm.DiskReserve;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeImplBase;
import io.nokv.proto.cluster.v1.DeclareLostRequest;
import io.nokv.proto.cluster.v1.DeclareLostResponse;
import io.nokv.proto.cluster.v1.GetNodeRequest;
import io.nokv.proto.cluster.v1.ListMembersRequest;
import io.nokv.proto.cluster.v1.ListMembersResponse;
import io.nokv.proto.cluster.v1.Migration;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.RemoveMemberRequest;
import io.nokv.proto.cluster.v1.RemoveMemberResponse;
import io.nokv.raft.node.RaftNode;
import io.nokv.raft.transport.StoreCredentials;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.MigrationFile;
import io.nokv.server.database.StoppedNode;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.server.tls.ServerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node that waits in a {@link ClusterMigration}. It has its data directory locked, and reports its state on the port
 * for other nodes. It opens its engine only in memory, so the directory is unchanged until the migration marks it.
 */
final class MigratingNode extends ClusterNodeImplBase implements AutoCloseable {
    private static final long CLOSE_SECONDS = 1;

    private final ClusterMigration migration;
    private final Closer opened;

    private MigratingNode(ClusterMigration migration, Closer opened) {
        this.migration = migration;
        this.opened = opened;
    }

    /** Locks the server's data directory, and listens for the other members. If that fails, nothing is left open. */
    static MigratingNode open(ServerSupervisor server) {
        Path directory = server.directory().toAbsolutePath().normalize();
        NokvConfig config = server.config();
        Closer opened = new Closer();
        try {
            DataDirectory.prepare(directory);
            RealVfs files = new RealVfs(directory);
            NodeFiles.requireStartable(files);
            opened.register(DataDirectory.lock(files, directory.toString()));
            ThreadScheduler scheduler = new ThreadScheduler(1);
            opened.register(scheduler);
            ServerTls tls = server.tls();
            Nodes nodes = new Nodes(tls == null ? InsecureChannelCredentials.create() : tls.toNodes());
            opened.register(nodes);
            // The other members would wait for good if a full disk kept this node from writing its mark.
            Vfs reserved = DiskReserve.filesOf(files, DataDirectory.ENGINE, scheduler, opened::register);
            Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, reserved);
            ClusterMigration migration;
            try (RaftNode stopped = StoppedNode.openInMemory(ports, DatabaseOptions.of(config).engine())) {
                migration = ClusterMigration.of(stopped.engine(), config.cluster().settings(config.listen()), nodes,
                        ports, () -> MigrationFile.beforeConversion(reserved));
            }
            NodeStorage.completed(config, migration.address());
            List<String> hosts = Stream.concat(config.cluster().hosts().stream(),
                    Stream.concat(migration.otherAddresses().stream(), Stream.of(migration.address()))
                            .map(ClusterSection::hostOf))
                    .toList();
            server.trustPeers(() -> hosts);
            MigratingNode node = new MigratingNode(migration, opened);
            node.listen(tls == null ? StoreCredentials.none() : tls.nodes());
            return node;
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    private void listen(StoreCredentials credentials) {
        InetSocketAddress own = ClusterSection.parse("cluster.address", migration.address());
        try {
            Server port = NettyServerBuilder
                    .forAddress(new InetSocketAddress(own.getHostString(), own.getPort()), credentials.accepting())
                    .addService(this).build().start();
            opened.register(() -> {
                if (!port.shutdown().awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                    port.shutdownNow().awaitTermination();
                }
            });
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR, "cannot listen for other nodes on " + migration.address()
                    + ": " + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    /** See {@link ClusterMigration#advance}. */
    @Nullable
    String advance() {
        return migration.advance();
    }

    @Override
    public void getNode(GetNodeRequest request, StreamObserver<Node> out) {
        NodeStatus status = migration.status();
        KnownMembers known = Objects.requireNonNull(status.migration());
        out.onNext(Node.newBuilder().setId(status.id()).setProtocol(status.protocol()).setFormat(status.format())
                .setClusterId(status.clusterId()).setDirectoryId(status.directoryId()).setProblem(status.problem())
                .setMigration(Migration.newBuilder().addAllRemoved(known.removed()).addAllReserved(known.reserved())
                        .addAllWithData(known.withData()))
                .build());
        out.onCompleted();
    }

    @Override
    public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> out) {
        reject(out);
    }

    @Override
    public void removeMember(RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> out) {
        reject(out);
    }

    private void reject(StreamObserver<?> out) {
        NodeStatus status = migration.status();
        out.onError(Status.UNAVAILABLE.withDescription("node " + status.id() + " " + status.problem())
                .asRuntimeException());
    }

    @Override
    public void declareLost(DeclareLostRequest request, StreamObserver<DeclareLostResponse> out) {
        try {
            migration.declareLost(request.getIdsList());
        } catch (NokvException e) {
            out.onError(Status.FAILED_PRECONDITION.withDescription(e.getMessage()).asRuntimeException());
            return;
        }
        out.onNext(DeclareLostResponse.getDefaultInstance());
        out.onCompleted();
    }

    @Override
    public void close() {
        opened.close();
    }
}
