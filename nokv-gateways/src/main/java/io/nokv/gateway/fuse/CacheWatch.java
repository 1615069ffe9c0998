package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Follows what other clients change and has the kernel forget it. */
final class CacheWatch implements AutoCloseable {
    private static final Logger LOG = System.getLogger(CacheWatch.class.getName());
    private static final int MOST_AT_ONCE = 1_000;
    private static final long PAUSE_MILLIS = 1_000;
    /** The events of this mount's own changes collect for this time, so that they do not each wake the thread. */
    private static final long OWN_EVENTS_NANOS = 10_000_000;

    private final Namespace namespace;
    private final String mount;
    private final long root;
    private final Inodes inodes;
    private final KernelCache cache;
    private final KernelMount kernel;
    private final Syncs syncs;
    private final MountSession session;
    private final OpenFiles files;
    private final DelayedCloses closes;
    private long checkedNanos = System.nanoTime();
    private int losses;
    private long restoreId;
    private final Thread thread;
    private volatile Namespace.Watch watch;
    private final CountDownLatch closed = new CountDownLatch(1);

    private CacheWatch(Namespace namespace, String mount, long root, Inodes inodes, KernelCache cache,
            KernelMount kernel, Syncs syncs, MountSession session, OpenFiles files, DelayedCloses closes) {
        this.root = root;
        this.files = files;
        this.closes = closes;
        this.session = session;
        this.restoreId = session.current().restoreId();
        this.namespace = namespace;
        this.mount = mount;
        this.inodes = inodes;
        this.cache = cache;
        this.kernel = kernel;
        this.syncs = syncs;
        this.watch = namespace.watchSubtree(mount, root, 0);
        this.thread = Thread.ofPlatform().daemon().name("fuse-watch").unstarted(this::follow);
    }

    /** Starts to follow the changes below a directory. */
    static CacheWatch start(Namespace namespace, String mount, long root, Inodes inodes, KernelCache cache,
            KernelMount kernel, Syncs syncs, MountSession session, OpenFiles files, DelayedCloses closes) {
        CacheWatch started = new CacheWatch(namespace, mount, root, inodes, cache, kernel, syncs, session, files,
                closes);
        started.thread.start();
        return started;
    }

    private void follow() {
        while (closed.getCount() > 0) {
            try {
                hear();
            } catch (NamespaceException e) {
                if (closed.getCount() > 0) {
                    LOG.log(Level.WARNING, "changes of others were missed, so the kernel forgets everything: " + e);
                    startAgain();
                }
            }
        }
    }

    private void hear() {
        List<WatchEvent> events = new ArrayList<>();
        WatchEvent next = watch.next(PAUSE_MILLIS);
        if (next == null) {
            forgetWhatIsLost();
            inodes.passed(watch.cursor());
            return;
        }
        for (; next != null; next = events.size() < MOST_AT_ONCE ? watch.next(0) : null) {
            events.add(next);
        }
        // An answer under way may be older than the event, and a change of ours not be known as such yet.
        kernel.awaitAnswers();
        boolean areAllOwn = true;
        for (WatchEvent event : events) {
            if (!inodes.isOwn(event.version())) {
                areAllOwn = false;
                tell(event);
            }
        }
        closes.expedite(events.stream().filter(event -> event.kind() == WatchEvent.Kind.REMOVED).map(WatchEvent::inode)
                .toList());
        inodes.passed(events.getLast().version());
        if (System.nanoTime() - checkedNanos >= TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS)) {
            forgetWhatIsLost();
        }
        if (areAllOwn && events.size() < MOST_AT_ONCE) {
            LockSupport.parkNanos(OWN_EVENTS_NANOS);
        }
    }

    /** A server that has restarted may not have the last changes, and nobody tells of what did not happen. */
    private void forgetWhatIsLost() {
        checkedNanos = System.nanoTime();
        files.confirm();
        if (syncs.losses() != losses || session.current().restoreId() != restoreId) {
            losses = syncs.losses();
            session.renew();
            restoreId = session.current().restoreId();
            inodes.doubt();
            forgetAll();
        }
    }

    private void forgetAll() {
        kernel.awaitAnswers();
        inodes.all().forEach(inode -> kernel.forgetInode(inode, true));
    }

    private void tell(WatchEvent event) {
        if (event.name() != null && inodes.find(event.parent()) != null && event.kind() != WatchEvent.Kind.CHANGED) {
            // Missing names are not cached, and a name that is replaced has an event of its own.
            if (event.kind() != WatchEvent.Kind.CREATED) {
                kernel.forgetName(event.parent(), event.name().bytes(), mayEvict(event));
            }
            kernel.forgetInode(event.parent(), false);
        }
        Node node = inodes.find(event.inode());
        if (node == null) {
            return;
        }
        node.mayBeCapable(true);
        if (node.isOpen()) {
            inodes.attributes(event.inode()); // Appends go to the cached size.
        }
        if (node.known().type() == FileType.FILE) {
            cache.advanceUnlessStalled(node, event.version());
        } else {
            kernel.forgetInode(event.inode(), event.kind() == WatchEvent.Kind.CHANGED);
        }
    }

    /** Returns false if the name may be that of a directory by now. Evicting it would make getcwd(3) fail in that directory. */
    private boolean mayEvict(WatchEvent event) {
        Node node = inodes.find(event.inode());
        if (node == null || !node.known().isDirectory()) {
            return node != null;
        }
        try {
            return !namespace.lookup(mount, event.parent(), event.name(), 0).attributes().isDirectory();
        } catch (NamespaceException e) {
            return e.reason() == Reason.NOT_FOUND;
        }
    }

    /** Retries until there is a new watch. The failure can last, for example after the user has lost a privilege. */
    private void startAgain() {
        watch.close();
        kernel.forgetInode(root, false); // After a revoke, no new watch starts.
        try {
            do {
                try {
                    watch = namespace.watchSubtree(mount, root, 0);
                    session.renew(); // Finds out whether the database has been restored.
                    inodes.doubt();
                    forgetAll();
                    return;
                } catch (NamespaceException e) {
                    watch.close();
                    LOG.log(Level.DEBUG, "cannot watch the mount; will retry", e);
                }
            } while (!closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException _) {
            closed.countDown();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        watch.close();
        try {
            thread.join(Duration.ofSeconds(5)); // longer only while it looks for a server that is gone
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
