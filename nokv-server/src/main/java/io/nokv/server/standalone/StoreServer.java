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
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Closer;
import io.nokv.server.database.PostgresStore;
import io.nokv.server.supervisor.OperatorPort;
import io.nokv.server.tls.ServerTls;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The supervisor of a server whose namespace is in a PostgreSQL database. It stands by while another server holds a lease that it cannot share. When the store finds
 * that cached state may differ from the database, it closes every layer and opens them again on the same ports. The HTTP port stays open
 * throughout. Thread-safe.
 */
public final class StoreServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("io.nokv.server");
    private static final long POLL_MILLIS = 500;

    private final Path directory;
    private final @Nullable ServerTls tls;
    private final OperatorPort http;
    private final ThreadScheduler scheduler;
    private final LeaseObserver lease;
    private final CompletableFuture<StandaloneServer> serving = new CompletableFuture<>();
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    private final CountDownLatch closing = new CountDownLatch(1);

    private NokvConfig config;
    private @Nullable StandaloneServer server;
    /** Completed by the store of {@link #server} when it stops serving. */
    private CompletableFuture<String> storeStopped = new CompletableFuture<>();
    private String lastWaitReason = "";
    private boolean warnedOfPort;
    private boolean closed;

    private StoreServer(Path directory, NokvConfig config) {
        this.directory = directory;
        this.config = config;
        this.tls = config.tls().isOn() ? ServerTls.open(config.tls(), List::of) : null;
        this.http = new OperatorPort(config, tls);
        this.scheduler = new ThreadScheduler(1);
        this.lease = new LeaseObserver(config.store().address(), () -> PostgresStore.of(config.store()).password(),
                new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs()));
    }

    /**
     * Starts to serve, or to stand by if another server holds the lease.
     *
     * @throws NokvException when the database cannot be reached or opened; nothing is left open then
     */
    public static StoreServer start(Path directory, NokvConfig config) {
        Exposure.check(config);
        StoreServer supervisor = new StoreServer(directory, config);
        try {
            supervisor.openFirst();
        } catch (RuntimeException | Error e) {
            supervisor.close();
            throw e;
        }
        Thread.ofPlatform().daemon().name("nokv-store-supervisor").start(supervisor::supervise);
        return supervisor;
    }

    /** Returns a future that completes when this server first serves clients, or fails when it cannot take over. */
    public CompletableFuture<StandaloneServer> serving() {
        return serving;
    }

    /** Returns a future that completes with the reason when this server stops by itself. */
    public CompletableFuture<String> ended() {
        return ended;
    }

    /** Returns "host:port" of the probes and metrics, or an empty string while that port is in use. */
    public String httpAddress() {
        return http.address();
    }

    private synchronized void openFirst() {
        tryToListen();
        try {
            open();
        } catch (NokvException e) {
            if (e.code() != FailureCode.LOCKED) {
                throw e;
            }
            standBy(e);
        }
    }

    private void tryToListen() {
        try {
            http.listen();
        } catch (NokvException e) {
            // The active server may run on this machine with the same ports. Serving without the port fails.
            if (!warnedOfPort) {
                warnedOfPort = true;
                LOG.log(Level.WARNING,
                        e.getMessage() + "; the HTTP health probes are unavailable until the port is free");
            }
        }
    }

    private void open() {
        lease.close();
        storeStopped = new CompletableFuture<>();
        StandaloneServer opened = StandaloneServer.start(directory, config, storeStopped::complete, http);
        server = opened;
        lastWaitReason = "";
        config = config.withPorts(null, port(opened.jdbcAddress()), port(opened.grpcAddress()), null)
                .withPostgresPort(port(opened.postgresAddress()));
        if (!serving.complete(opened)) {
            LOG.log(Level.INFO, "reopened the namespace in " + config.store().address());
        }
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private void standBy(RuntimeException cause) {
        boolean isLocked = cause instanceof NokvException e && e.code() == FailureCode.LOCKED;
        http.show(isLocked
                ? OperatorPort.Content.standby()
                : OperatorPort.Content.notReady("the PostgreSQL store is unavailable"));
        String reason = String.valueOf(cause.getMessage());
        if (!reason.equals(lastWaitReason)) {
            lastWaitReason = reason;
            LOG.log(isLocked ? Level.INFO : Level.WARNING,
                    reason + "; this server is a standby" + (httpAddress().isEmpty() ? "" : ", http=" + httpAddress()));
        }
    }

    private void supervise() {
        try {
            while (!closing.await(POLL_MILLIS, TimeUnit.MILLISECONDS) && !ended.isDone()) {
                poll();
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            LOG.log(Level.ERROR, "cannot open the namespace", e);
            serving.completeExceptionally(e);
            ended.complete("cannot open the namespace: " + e.getMessage());
        }
    }

    private synchronized void poll() {
        if (closing.getCount() == 0) {
            return;
        }
        if (server != null) {
            if (!storeStopped.isDone()) {
                return;
            }
            if (server.database().wasTakenOver()) {
                ended.complete(storeStopped.join());
                return;
            }
            discard(server);
        }
        tryToListen();
        try {
            if (config.store().active()) {
                lease.requireFreeOrShared();
            } else {
                lease.requireFree();
            }
        } catch (NokvException e) {
            standBy(e);
            return;
        }
        try {
            open();
        } catch (NokvException | NamespaceException e) {
            if (!isRetryable(e)) {
                throw e;
            }
            standBy(e);
        }
    }

    private static boolean isRetryable(RuntimeException e) {
        return (e instanceof NokvException below && below.code().retryable())
                || (e instanceof NamespaceException above && above.reason().retryable());
    }

    private void discard(StandaloneServer stale) {
        LOG.log(Level.WARNING, "reopening the namespace from the PostgreSQL store; all clients are disconnected");
        server = null;
        http.show(OperatorPort.Content.notReady("reopening the namespace"));
        try {
            stale.closeExceptHttp();
        } catch (RuntimeException e) {
            // Every layer is closed even if one of them fails.
            LOG.log(Level.WARNING, "error while closing the namespace", e);
        }
    }

    /** Lets requests in progress end and releases the lease. Idempotent. */
    @Override
    public void close() {
        closing.countDown();
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            try (Closer steps = new Closer()) {
                steps.register(scheduler);
                steps.register(lease);
                if (tls != null) {
                    steps.register(tls);
                }
                // A server closes the HTTP port itself, before its successor can take the lease.
                steps.register(server == null ? http : server);
            }
        }
    }
}
