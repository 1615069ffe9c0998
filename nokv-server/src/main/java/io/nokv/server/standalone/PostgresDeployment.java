package io.nokv.server.standalone;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.kv.postgres.LeaseObserver;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.StoreSection;
import io.nokv.server.database.PostgresStore;
import io.nokv.server.supervisor.Deployment;
import io.nokv.server.supervisor.OpenDatabase;
import io.nokv.server.supervisor.ServerSupervisor;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The deployment on a PostgreSQL store. The server stands by while another one holds a lease that it cannot share. When the store finds that cached
 * state may differ from the database, every layer is closed and opened again.
 */
public final class PostgresDeployment implements Deployment {
    private static final System.Logger LOG = System.getLogger("io.nokv.server");

    private final StoreSection store;
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final LeaseObserver lease;
    private @Nullable StandaloneDatabase database;
    private boolean hasTried;
    /** Whether the last attempt has failed before it touched the store. */
    private boolean isCheckingLease;

    private PostgresDeployment(StoreSection store) {
        this.store = store;
        this.lease = new LeaseObserver(store.address(), () -> PostgresStore.of(store).password(),
                new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs()));
    }

    /**
     * Starts a server that serves, or stands by if another server holds the lease.
     *
     * @throws NokvException if the database cannot be reached or opened; nothing is left open then
     */
    public static ServerSupervisor start(Path directory, NokvConfig config) {
        return ServerSupervisor.start(directory, config, new PostgresDeployment(config.store()));
    }

    @Override
    public OpenDatabase open(ServerSupervisor server) {
        if (hasTried) {
            isCheckingLease = true;
            if (store.active()) {
                lease.requireFreeOrShared();
            } else {
                lease.requireFree();
            }
            isCheckingLease = false;
        }
        hasTried = true;
        lease.close();
        database = StandaloneDatabase.open(server);
        return database;
    }

    @Override
    public boolean needsReopening(ServerSupervisor server) {
        if (database == null || !database.lost().isDone()) {
            return false;
        }
        if (database.served().wasTakenOver()) {
            server.end(database.lost().join());
            return false;
        }
        LOG.log(Level.WARNING, "reopening the namespace from the PostgreSQL store; all clients are disconnected");
        return true;
    }

    @Override
    public @Nullable Standby standby(RuntimeException failure, boolean isFirstAttempt) {
        String message = failure.getMessage() + "; this server is a standby";
        if (failure instanceof NokvException e && e.code() == FailureCode.LOCKED) {
            return new Standby("standby: another server holds the lease", true, message);
        }
        boolean mayPass = (isCheckingLease && failure instanceof NokvException)
                || NamespaceException.isRetryable(failure);
        return mayPass && !isFirstAttempt ? new Standby("the PostgreSQL store is unavailable", false, message) : null;
    }

    @Override
    public boolean startsWithProbes() {
        return true;
    }

    @Override
    public void close() {
        try (scheduler) {
            lease.close();
        }
    }
}
