package io.nokv.gateway.fuse;

import io.nokv.base.thread.RenewalLoop;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.function.Function;

/**
 * The server session that holds this mount's open files and locks. An expired session is replaced. A user who may not write the mount cannot have a session.
 * Thread-safe.
 */
final class MountSession implements AutoCloseable {
    private static final Logger LOG = System.getLogger(MountSession.class.getName());

    private final Namespace namespace;
    private final String mount;
    private final long root;
    private final Runnable onRestore;
    private final RenewalLoop renewals = new RenewalLoop("fuse-session", RenewalLoop.Clock.SYSTEM,
            () -> Duration.ofMillis(current().ttlMillis() / 3), this::keepAlive);
    /** Its id is 0 on a read-only mount. */
    private volatile Session session;

    /** @param onRestore runs when a new session shows that the database has been restored from a backup */
    MountSession(Namespace namespace, String mount, long root, Runnable onRestore) {
        this.root = root;
        this.namespace = namespace;
        this.mount = mount;
        this.onRestore = onRestore;
        this.session = beginIfPermitted(namespace, mount, root);
        if (!isReadOnly()) {
            renewals.start();
        }
    }

    private static Session beginIfPermitted(Namespace namespace, String mount, long root) {
        try {
            return begin(namespace, mount, root);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED) {
                throw e;
            }
            return new Session(mount, 0, "", 0, 0);
        }
    }

    private static Session begin(Namespace namespace, String mount, long root) {
        String name = "fuse, process " + ProcessHandle.current().pid();
        try {
            if (root != Namespace.ROOT_INODE) {
                return namespace.createSession(mount, name, 0, root);
            }
        } catch (NamespaceException e) {
            // The directory may be gone.
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            warnOfRemoval(String.valueOf(e.getMessage()));
        }
        return namespace.createSession(mount, name, 0);
    }

    private static void warnOfRemoval(String reason) {
        LOG.log(Level.WARNING,
                "an S3 client or an import can remove the mounted directory when it is empty: " + reason);
    }

    boolean isReadOnly() {
        return session.id() == 0;
    }

    Session current() {
        return session;
    }

    /** Makes a call with the session. If the session has ended, repeats the call with a new one. */
    <T> T call(Function<Session, T> call) {
        Session first = session;
        try {
            return call.apply(first);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.SESSION_NOT_FOUND || renewals.isClosed()) {
                throw e;
            }
            replace(first);
            return call.apply(session);
        }
    }

    /** Begins a new session, unless another thread has already replaced the ended one. */
    private synchronized void replace(Session ended) {
        if (!session.equals(ended) || renewals.isClosed()) {
            return;
        }
        Session next = begin(namespace, mount, root);
        if (next.restoreId() == ended.restoreId()) {
            LOG.log(Level.WARNING, "session " + ended.id() + " has ended, so all locks of this mount are lost");
        } else {
            LOG.log(Level.WARNING, "the database has been restored from a backup, so all open files are stale");
            onRestore.run();
        }
        session = next;
    }

    void renew() {
        if (!isReadOnly()) {
            var _ = call(current -> namespace.renewSession(mount, current.id()));
        }
    }

    private boolean keepAlive() {
        try {
            renew();
        } catch (NamespaceException e) {
            LOG.log(Level.DEBUG, "cannot renew the session; will retry", e);
        }
        return true;
    }

    @Override
    public void close() {
        renewals.close();
        try {
            if (!isReadOnly()) {
                namespace.destroySession(mount, session.id());
            }
        } catch (NamespaceException e) {
            LOG.log(Level.INFO, "cannot end the session; it will expire", e);
        }
    }
}
