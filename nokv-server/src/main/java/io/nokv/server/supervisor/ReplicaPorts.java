package io.nokv.server.supervisor;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.server.database.ServedDatabase;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The ports on which a cluster node serves reads from its own replicas. They open in the background, once the cluster has a leader. Thread-safe. */
final class ReplicaPorts implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ReplicaPorts.class.getName());
    private static final long RETRY_MILLIS = 500;

    private record Open(OpenDatabase.ReadReplica replica, ClientServers servers) {
        void close() {
            servers.stop(Duration.ZERO);
            replica.close().run();
        }
    }

    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile @Nullable Open open;

    /** Returns at once. */
    void start(Supplier<OpenDatabase.ReadReplica> replicas, Function<ServedDatabase, ClientServers> listen) {
        // The SQL warm-up computes for seconds. On a virtual thread it would hold a carrier that Raft and the heartbeats need.
        Thread.ofPlatform().daemon().name("nokv-replica-server").start(() -> {
            try {
                openEventually(replicas, listen);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void openEventually(Supplier<OpenDatabase.ReadReplica> replicas,
            Function<ServedDatabase, ClientServers> listen) throws InterruptedException {
        String logged = "";
        do {
            try {
                open(replicas.get(), listen);
                return;
            } catch (RuntimeException e) {
                // A missing leader is logged elsewhere. A port that is in use needs an operator.
                if (!NamespaceException.isRetryable(e) && !isClosed() && !logged.equals(e.toString())) {
                    logged = e.toString();
                    LOG.log(Level.WARNING, "cannot serve reads from this replica yet: {0}", logged);
                }
            }
        } while (!closing.await(RETRY_MILLIS, TimeUnit.MILLISECONDS));
    }

    private synchronized void open(OpenDatabase.ReadReplica replica, Function<ServedDatabase, ClientServers> listen) {
        try {
            if (!isClosed()) {
                open = new Open(replica, listen.apply(replica.database()));
            }
        } finally {
            if (open == null) {
                replica.close().run();
            }
        }
    }

    private boolean isClosed() {
        return closing.getCount() == 0;
    }

    /** Returns the servers, or null while they do not listen. Does not block. */
    @Nullable
    ClientServers servers() {
        Open now = open;
        return now == null ? null : now.servers;
    }

    @Override
    public synchronized void close() {
        closing.countDown();
        Open now = open;
        open = null;
        if (now != null) {
            now.close();
        }
    }
}
