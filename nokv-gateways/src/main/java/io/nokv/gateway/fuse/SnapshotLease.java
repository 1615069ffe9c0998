package io.nokv.gateway.fuse;

import io.nokv.base.thread.RenewalLoop;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.gateway.ServedSnapshot;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** The permission to serve a snapshot from caches. A thread verifies the snapshot periodically, and requests fail while that fails. Thread-safe. */
final class SnapshotLease implements AutoCloseable {
    private static final Logger LOG = System.getLogger(SnapshotLease.class.getName());

    private final Namespace namespace;
    private final ServedSnapshot snapshot;
    private final RenewalLoop renewals = new RenewalLoop("fuse-snapshot", RenewalLoop.Clock.SYSTEM,
            () -> ServedSnapshot.CHECK_INTERVAL, this::renew);
    private volatile Runnable onLoss = () -> {};
    /** The errno of the last verification, or 0. */
    private volatile int errno;

    SnapshotLease(Namespace namespace, ServedSnapshot snapshot) {
        this.namespace = namespace;
        this.snapshot = snapshot;
    }

    /** Starts the thread. {@code onLoss} runs on it when requests have begun to fail. */
    void start(Runnable onLoss) {
        this.onLoss = onLoss;
        renewals.start();
    }

    private boolean renew() {
        try {
            snapshot.verify(namespace);
            if (errno != 0) {
                LOG.log(Level.INFO, "serving " + snapshot + " again");
            }
            errno = 0;
        } catch (RuntimeException e) {
            int next = errnoOf(e);
            if (next != errno && !renewals.isClosed()) {
                errno = next;
                LOG.log(Level.WARNING, "all requests now fail: " + e.getMessage());
                onLoss.run();
            }
        }
        return true;
    }

    /** Returns the errno of a failed read. A snapshot loses no inode, so a missing one is hidden from the user. */
    static int errnoOf(RuntimeException e) {
        Reason reason = e instanceof NamespaceException rejected ? rejected.reason() : Reason.INTERNAL;
        return switch (reason) {
            case SNAPSHOT_NOT_FOUND, VERSION_TOO_OLD -> Errno.ESTALE;
            case NOT_FOUND -> Errno.EACCES;
            default -> Errno.of(e);
        };
    }

    /** @throws Errno.Refusal ESTALE after the retirement, EACCES after a revocation, or EIO after an outage longer than the timeout */
    void require() {
        int current = errno;
        if (current != 0) {
            throw new Errno.Refusal(current);
        }
    }

    @Override
    public void close() {
        renewals.close();
    }
}
