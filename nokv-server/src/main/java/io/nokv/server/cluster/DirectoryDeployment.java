package io.nokv.server.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.system.SystemClock;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.FreeSpaceProbe;
import io.nokv.server.database.LostDirectory;
import io.nokv.server.standalone.StandaloneDatabase;
import io.nokv.server.supervisor.Deployment;
import io.nokv.server.supervisor.OpenDatabase;
import io.nokv.server.supervisor.ServerSupervisor;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The deployment on a data directory: a single server or a cluster node, as the directory and the configuration say. The database is reopened when a
 * single server {@linkplain ClusterConversion becomes a node}, and when space is free again after the log had reached the end of the disk. The server
 * ends when its directory is lost.
 */
public final class DirectoryDeployment implements Deployment {
    private static final System.Logger LOG = System.getLogger(DirectoryDeployment.class.getName());

    private final Clock clock;
    /** The address for other nodes that a conversion has requested. */
    private @Nullable String requestedAddress;
    private @Nullable OpenDatabase database;
    private @Nullable LostDirectory watched;
    private boolean isLost;
    private boolean waitsForSpace;

    private DirectoryDeployment(Clock clock) {
        this.clock = clock;
    }

    /** Starts a server, and fails as {@link ServerSupervisor#start}. */
    public static ServerSupervisor start(Path directory, NokvConfig config) {
        return start(directory, config, new SystemClock());
    }

    /** Starts a server that uses {@code clock} while it is a cluster node. */
    public static ServerSupervisor start(Path directory, NokvConfig config, Clock clock) {
        return ServerSupervisor.start(directory, config, new MigratingDeployment(new DirectoryDeployment(clock)));
    }

    @Override
    public OpenDatabase open(ServerSupervisor server) {
        if (watched != null && isLost) {
            throw watched.failure();
        }
        if (waitsForSpace && !hasSpace(server)) {
            throw new NokvException(FailureCode.NO_SPACE, "cannot write to " + server.directory());
        }
        waitsForSpace = false;
        NokvConfig config = server.config().withCluster(server.config().cluster().with(requestedAddress, null));
        // A node that joins gets its rows from the others.
        if (config.cluster().join().isEmpty() && config.cluster().members().size() <= 1) {
            LostDirectory.requireNotEmptied(server.directory());
        }
        if (ClusterNode.isNode(server.directory(), config)) {
            database = NodeDatabase.open(server, config, clock, false);
        } else if (config.cluster().isGateway() || config.cluster().isStore()) {
            throw NokvException.invalid("cannot start the server: \"cluster.role\" is set, but " + server.directory()
                    + " does not belong to a cluster node; list nodes of an existing cluster in \"cluster.join\"");
        } else {
            database = StandaloneDatabase.open(server);
        }
        watched = LostDirectory.watch(server.directory());
        return database;
    }

    @Override
    public boolean needsReopening(ServerSupervisor server) {
        isLost = watched != null && watched.isLost();
        if (isLost) {
            return true;
        }
        if (database instanceof StandaloneDatabase && acceptsConversion(server)) {
            LOG.log(Level.INFO,
                    "reopening the database as the first node of a cluster; other nodes can reach it at {0}",
                    requestedAddress);
            return true;
        }
        // Every acknowledged commit is in the log. The others are lost with the engine that could not write them.
        boolean isStopped = (database instanceof StandaloneDatabase single && single.served().isEndedByFullDisk())
                || (database instanceof NodeDatabase node && node.isEndedByFullDisk());
        if (!isStopped || !hasSpace(server)) {
            return false;
        }
        LOG.log(Level.INFO, "disk space is available again; reopening the database");
        return true;
    }

    private boolean acceptsConversion(ServerSupervisor server) {
        String address = ClusterConversion.takeRequest(server.directory());
        if (address == null) {
            return false;
        }
        String problem = ClusterConversion.problem(server.config(), address);
        if (problem != null) {
            LOG.log(Level.WARNING, "this server remains a single server, because " + problem);
            return false;
        }
        requestedAddress = address;
        return true;
    }

    private static boolean hasSpace(ServerSupervisor server) {
        return FreeSpaceProbe.succeeds(new RealVfs(server.directory()));
    }

    @Override
    public @Nullable Standby standby(RuntimeException failure, boolean isFirstAttempt) {
        waitsForSpace = !isFirstAttempt && failure instanceof NokvException e && e.code() == FailureCode.NO_SPACE;
        return waitsForSpace
                ? new Standby("the disk is full", false, "the disk is full again: " + failure.getMessage())
                : null;
    }
}
