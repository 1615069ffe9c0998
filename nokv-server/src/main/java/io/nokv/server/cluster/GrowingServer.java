package io.nokv.server.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.system.SystemClock;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.FreeSpaceProbe;
import io.nokv.server.standalone.StandaloneServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The server on a data directory: one that works alone until somebody asks it to take others in, or a node of a cluster. It becomes a node in
 * the same process and on the same ports, and opens its database again after the log had met the end of the disk. Clients notice what they notice of a
 * restart. Thread-safe.
 *
 * <p>Who asks leaves a file in the data directory, so it is somebody who may write there.
 */
public final class GrowingServer implements AutoCloseable {
    private static final String REQUEST = "nokv.grow";
    private static final long LOOK_MILLIS = 500;
    private static final System.Logger LOG = System.getLogger(GrowingServer.class.getName());

    private final Path directory;
    private final Clock clock;
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    private NokvConfig config;
    private StandaloneServer alone;
    private ClusterNode node;
    private volatile boolean closed;

    private GrowingServer(Path directory, NokvConfig config, Clock clock) {
        this.clock = clock;
        this.directory = directory;
        this.config = config;
        open();
    }

    /** Starts what the configuration and the directory say, as {@link ClusterNode#start(Path, NokvConfig)} or {@link StandaloneServer#start}. */
    public static GrowingServer start(Path directory, NokvConfig config) {
        return start(directory, config, new SystemClock());
    }

    /** The same, with the clock that it has as a node. */
    public static GrowingServer start(Path directory, NokvConfig config, Clock clock) {
        GrowingServer server = new GrowingServer(directory, config, clock);
        Thread.ofVirtual().name("nokv-grow").start(server::watch);
        return server;
    }

    /** Ports that are chosen stay. */
    private void open() {
        if (ClusterNode.isNode(directory, config)) {
            node = ClusterNode.start(directory, config, clock);
            node.ended().thenAccept(ended::complete);
            config = config.cluster().isStore()
                    ? config.withPorts(null, null, null, port(node.httpAddress()))
                    : on(node.jdbcAddress(), node.grpcAddress(), node.httpAddress(), node.postgresAddress());
            return;
        }
        if (config.cluster().isGateway() || config.cluster().isStore()) {
            throw NokvException.invalid("cannot start the server: \"cluster.role\" is set, but " + directory
                    + " does not belong to a cluster node; list nodes of an existing cluster in \"cluster.join\"");
        }
        alone = StandaloneServer.start(directory, config);
        config = on(alone.jdbcAddress(), alone.grpcAddress(), alone.httpAddress(), alone.postgresAddress());
    }

    private NokvConfig on(String jdbc, String grpc, String http, String postgres) {
        return config.withPorts(null, port(jdbc), port(grpc), port(http)).withPostgresPort(port(postgres));
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** Asks the server that has {@code directory} open to take others in, which reach it at {@code address}, HOST:PORT. Returns at once. */
    public static void ask(Path directory, String address) {
        ClusterSection.parse("address", address);
        try {
            Path complete = Files.writeString(directory.resolve(REQUEST + ".tmp"), address);
            Files.move(complete, directory.resolve(REQUEST), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Takes the request back; false when a server has taken it up. */
    public static boolean takeBack(Path directory) {
        try {
            return Files.deleteIfExists(directory.resolve(REQUEST));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The server as long as it works alone; else null. */
    public synchronized StandaloneServer alone() {
        return alone;
    }

    /** The node that it has become; null as long as it has not. */
    public synchronized ClusterNode node() {
        return node;
    }

    /** As {@link ClusterNode#ended()}. */
    public CompletableFuture<String> ended() {
        return ended;
    }

    private void watch() {
        try {
            while (!closed) {
                String address = alone() == null ? null : request();
                if (address != null) {
                    grow(address);
                }
                openAgain();
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Everything that was acknowledged is in the log, and what was not is gone with the store that could not write it. */
    private synchronized void openAgain() {
        boolean isOpen = alone != null || node != null;
        boolean isStopped = alone != null ? alone.database().isEndedByFullDisk() : isOpen && node.isEndedByFullDisk();
        if (closed || ended.isDone() || isOpen && !isStopped || !FreeSpaceProbe.succeeds(new RealVfs(directory))) {
            return;
        }
        LOG.log(System.Logger.Level.INFO, "disk space is available again; reopening the database");
        try {
            stop();
        } catch (RuntimeException e) {
            // What it could not write; everything is released.
            LOG.log(System.Logger.Level.DEBUG, "error while closing the database after the disk was full", e);
        }
        reopen();
    }

    private void reopen() {
        try {
            open();
        } catch (NokvException e) {
            if (e.code() == FailureCode.NO_SPACE) {
                LOG.log(System.Logger.Level.WARNING, "the disk is full again: {0}", e.getMessage());
                return;
            }
            lose(e);
        } catch (RuntimeException e) {
            lose(e);
        }
    }

    private void lose(RuntimeException why) {
        LOG.log(System.Logger.Level.ERROR, "cannot reopen the database", why);
        ended.complete("cannot reopen the database: " + why.getMessage());
    }

    /** Null when there is none. */
    private String request() {
        Path file = directory.resolve(REQUEST);
        try {
            String address = Files.exists(file) ? Files.readString(file).strip() : null;
            Files.deleteIfExists(file);
            return address;
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot read the file nokv.grow, "
                    + "in which \"nokv cluster begin\" requests the conversion to a cluster; "
                    + "this server remains a single server", e);
            return null;
        }
    }

    /** Why a server with this configuration cannot take others in that reach it at {@code address}; null when it can. */
    public static String problem(NokvConfig config, String address) {
        try {
            Exposure.check(config.withCluster(config.cluster().with(address, null)));
            InetSocketAddress own = ClusterSection.parse("address", address);
            new ServerSocket(own.getPort(), 1, InetAddress.getByName(own.getHostString())).close();
            return null;
        } catch (ConfigException | NokvException | IOException e) {
            return "it cannot listen for other nodes at " + address + ": " + e.getMessage();
        }
    }

    /**
     * Makes the database in {@code directory}, which no server has open, that of the first node of a cluster. LOCKED when a server has it open;
     * nothing has changed then.
     */
    public static void convert(Path directory, NokvConfig config, String address) {
        NokvConfig quiet = config.withPorts(null, null, null, 0)
                .withCluster(config.cluster().with(address, null).as(ClusterSection.STORE));
        try (ClusterNode first = ClusterNode.start(directory, quiet)) {
            first.awaitLeadership();
        }
    }

    private synchronized void grow(String address) {
        if (closed) {
            return;
        }
        String problem = problem(config, address);
        if (problem != null) {
            LOG.log(System.Logger.Level.WARNING, "this server remains a single server, because " + problem);
            return;
        }
        LOG.log(System.Logger.Level.INFO, "reopening the database as the first node of a cluster");
        config = config.withCluster(config.cluster().with(address, null));
        stop();
        reopen();
        if (node != null) {
            LOG.log(System.Logger.Level.INFO, "other nodes can reach this node at {0}", address);
        }
    }

    private void stop() {
        StandaloneServer server = alone;
        ClusterNode member = node;
        alone = null;
        node = null;
        if (server != null) {
            server.close();
        }
        if (member != null) {
            member.close();
        }
    }

    /** Idempotent. */
    @Override
    public void close() {
        closed = true;
        synchronized (this) {
            stop();
        }
    }
}
