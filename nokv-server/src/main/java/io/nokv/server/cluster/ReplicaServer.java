package io.nokv.server.cluster;

import io.nokv.base.port.Ports;
import io.nokv.lsm.Engine;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.console.ConsoleClients;
import io.nokv.server.supervisor.ClientServers;
import io.nokv.server.tls.ServerTls;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.Topology;
import java.time.Duration;

/**
 * Answers reads of clients from the replica of this node, on ports of its own, whoever leads. It begins as soon as a leader tells the present
 * version. Thread-safe.
 */
final class ReplicaServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ReplicaServer.class.getName());
    private static final long RETRY_NANOS = 500_000_000L;

    private final NodeRegions regions;
    private final Engine engine;
    private final Topology topology;
    private final Ports ports;
    private final NokvConfig config;
    private final ServerTls tls;
    private final NodeHealth health;
    private WholeDatabase database;
    private ClientServers clients;
    private boolean closed;

    /** @param tls null for plain text */
    private ReplicaServer(NodeRegions regions, Engine engine, Topology topology, Ports ports, NokvConfig config,
            ServerTls tls, NodeHealth health) {
        this.regions = regions;
        this.engine = engine;
        this.topology = topology;
        // What sessions leave on the disk is for those that may write.
        this.ports = ports.withVfs(new DisklessFiles());
        this.config = config.withPorts(null, config.jdbc().replicaPort(), config.grpc().replicaPort(), null)
                .withPostgresPort(config.postgres().replicaPort());
        this.tls = tls;
        this.health = health;
    }

    /** Returns at once. */
    static ReplicaServer start(NodeRegions regions, Engine engine, Topology topology, Ports ports, NokvConfig config,
            ServerTls tls, NodeHealth health) {
        ReplicaServer server = new ReplicaServer(regions, engine, topology, ports, config, tls, health);
        // The SQL warm-up computes for seconds. On a virtual thread it would hold a carrier that Raft and the heartbeats need.
        Thread.ofPlatform().daemon().name("nokv-replica-server").start(server::openAtLast);
        return server;
    }

    private void openAtLast() {
        String told = "";
        while (!isClosed()) {
            try {
                open();
                return;
            } catch (RuntimeException e) {
                // Nobody may lead for a while, which others say; a port that is taken is for people to free.
                if (!NodeExecutor.isRetryable(e) && !isClosed() && !told.equals(e.toString())) {
                    told = e.toString();
                    LOG.log(System.Logger.Level.WARNING, "cannot serve reads from this replica yet: {0}", told);
                }
                ports.scheduler().pause(RETRY_NANOS);
            }
        }
    }

    private void open() {
        WholeDatabase opened = new WholeDatabase(regions.namespace().forReaders(), regions, topology, engine, ports,
                config.jdbc().tempFileBytes());
        try {
            warmUp(opened);
            keep(opened, health.guard(ClientServers.start(opened, config, tls, health::reasonNotReady)));
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    /** Loads what planning needs, also for the day when this node leads and its clients wait. */
    private static void warmUp(WholeDatabase opened) {
        try {
            opened.sql().warmUp();
        } catch (SqlFailure e) {
            LOG.log(System.Logger.Level.WARNING, "SQL warm-up failed, the first query will be slower: {0}",
                    e.getMessage());
        }
    }

    private synchronized void keep(WholeDatabase opened, ClientServers listening) {
        database = opened;
        clients = listening;
        if (closed) {
            stop();
        }
    }

    /** "host:port" for JDBC clients; empty as long as it does not listen. */
    synchronized String jdbcAddress() {
        return clients == null ? "" : clients.jdbcAddress();
    }

    /** "host:port" for clients of PostgreSQL; empty as long as it does not listen. */
    synchronized String postgresAddress() {
        return clients == null ? "" : clients.postgresAddress();
    }

    /** "host:port" for namespace clients; empty as long as it does not listen. */
    synchronized String grpcAddress() {
        return clients == null ? "" : clients.grpcAddress();
    }

    /** For the console; null as long as it does not listen. */
    synchronized ConsoleClients console() {
        return clients == null ? null : clients.console();
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void stop() {
        clients.stop(Duration.ZERO);
        database.close();
        clients = null;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (clients != null) {
            stop();
        }
    }
}
