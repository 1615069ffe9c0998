package io.nokv.server.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.system.SystemClock;
import io.nokv.cluster.region.NodeRegions;
import io.nokv.control.rpc.Patience;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.server.cluster.namespace.NodeNamespace;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.ServedDatabase;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.sql.api.SqlEngine;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A running node of a cluster. Thread-safe. */
public final class ClusterNode implements AutoCloseable {
    private final ServerSupervisor server;
    private final NodeDatabase node;

    private ClusterNode(ServerSupervisor server, NodeDatabase node) {
        this.server = server;
        this.node = node;
    }

    /** Returns the node that {@code server} has open now, or null if it is a single server. Closing the node closes the server. */
    public static ClusterNode of(ServerSupervisor server) {
        return server.database() instanceof NodeDatabase node ? new ClusterNode(server, node) : null;
    }

    /** Whether a server with this configuration, on this directory, is a node of a cluster. */
    public static boolean isNode(Path directory, NokvConfig config) {
        return !config.cluster().isAlone() || DataDirectory.kindOf(directory) == DataDirectory.Kind.NODE;
    }

    /**
     * Opens what the node has in {@code directory}, or begins as the configuration says, and takes part. It answers clients as soon as one of
     * the nodes leads, which takes a majority of them. With a directory of an earlier format, it first waits for all other members.
     */
    public static ClusterNode start(Path directory, NokvConfig config) {
        return start(directory, config, new SystemClock());
    }

    /** As {@link #start(Path, NokvConfig)}, with a clock of its own. */
    public static ClusterNode start(Path directory, NokvConfig config, Clock clock) {
        ServerSupervisor server = ServerSupervisor.start(directory, config,
                new MigratingDeployment(opening -> NodeDatabase.open(opening, config, clock, false)));
        try {
            server.serving().join();
        } catch (CompletionException e) {
            server.close();
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
        return of(server);
    }

    /** Starts a gateway that serves only this process, through {@link #database} and {@link #sql}. */
    public static ClusterNode startEmbedded(NokvConfig config) {
        return of(ServerSupervisor.start(Path.of(""), config,
                server -> NodeDatabase.open(server, config, new SystemClock(), true)));
    }

    /** Settled with the reason when this node can take no part any more; it is to be closed then. */
    public CompletableFuture<String> ended() {
        return server.ended();
    }

    /** Waits until this node, the only one, leads. TIMEOUT when that takes long. */
    void awaitLeadership() {
        Patience patience = Patience.ofClient(node.served().ports(), () -> false);
        while (!node.leads()) {
            if (patience.isOver()) {
                throw new NokvException(FailureCode.TIMEOUT, "this node is not the leader yet; try again");
            }
            patience.pause();
        }
    }

    /** The id of this node. */
    public long id() {
        return node.runtime().membership().id();
    }

    /** How many members the cluster has, as far as this node knows. */
    public int size() {
        return node.runtime().membership().size();
    }

    public ServedDatabase database() {
        return node.served();
    }

    /** Returns SQL without a check of rights. */
    public SqlEngine sql() {
        return node.served().sql();
    }

    public NodeRegions regions() {
        return node.runtime().regions();
    }

    public NodeNamespace namespace() {
        return node.namespace();
    }

    /** Returns the node's response to {@code GetNode}. */
    public Node describe() {
        return node.describe();
    }

    /** "host:port" for JDBC clients; empty in a dedicated store, as the next two. */
    public String jdbcAddress() {
        return server.addresses().jdbc();
    }

    /** "host:port" for clients of PostgreSQL. */
    public String postgresAddress() {
        return server.addresses().postgres();
    }

    /** "host:port" for namespace clients. */
    public String grpcAddress() {
        return server.addresses().grpc();
    }

    /** "host:port" of health and metrics. */
    public String httpAddress() {
        return server.httpAddress();
    }

    /** Lets requests in progress end, hands the leadership over, and closes everything. Idempotent. */
    @Override
    public void close() {
        server.close();
    }
}
