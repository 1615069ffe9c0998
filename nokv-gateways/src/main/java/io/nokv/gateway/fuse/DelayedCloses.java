package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.client.RetryPolicy;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The files that are open on the server although they have no handle. They are closed together after a short delay, unless a program opens them again.
 * A close is repeated if it fails or a crash undoes it, because the file would otherwise outlive its last name until the unmount. Thread-safe.
 */
final class DelayedCloses implements AutoCloseable {
    /** The session in which a file is open, and the value of {@link Syncs#losses} at which that was true. */
    record Binding(long session, int losses) {}

    /** The losses of a file that may or may not be open. */
    static final int IN_DOUBT = -1;

    private static final Logger LOG = System.getLogger(DelayedCloses.class.getName());
    private static final long DELAY_MILLIS = 100;
    private static final int MAX_BATCH = 128;
    /** Beyond this backlog, the thread that adds a file sends a batch itself. */
    private static final int MAX_QUEUED = 4_096;

    private final Namespace namespace;
    private final String mount;
    private final Inodes inodes;
    private final Syncs syncs;
    private final ScheduledExecutorService timer = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("fuse-close").factory());
    private final Map<Long, Binding> queued = new LinkedHashMap<>();
    private final Map<Long, CompletableFuture<Void>> inFlight = new HashMap<>();
    /** The closes that are not known to be durable, with the losses before each. */
    private final Map<Long, Binding> unsynced = new HashMap<>();
    private boolean isScheduled;

    /** @param namespace has asynchronous commits */
    DelayedCloses(Namespace namespace, String mount, Inodes inodes, Syncs syncs) {
        this.namespace = namespace;
        this.mount = mount;
        this.inodes = inodes;
        this.syncs = syncs;
    }

    void add(long inode, Binding binding) {
        if (enqueue(inode, binding) > MAX_QUEUED) {
            send(oldest());
        }
    }

    private synchronized int enqueue(long inode, Binding binding) {
        queued.put(inode, binding);
        if (!isScheduled && !timer.isShutdown()) {
            isScheduled = true;
            var _ = timer.schedule(this::sendQueued, DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
        return queued.size();
    }

    /** Cancels the close of a file that is about to be opened, or waits for it. Returns null if the file is closed on the server. */
    @Nullable
    Binding cancel(long inode) {
        while (true) {
            CompletableFuture<Void> call;
            synchronized (this) {
                call = inFlight.get(inode);
                if (call == null) {
                    unsynced.remove(inode);
                    return queued.remove(inode);
                }
            }
            call.join();
        }
    }

    /** Closes a queued file now, because that frees its space or its locks. */
    void expedite(long inode) {
        send(List.of(inode));
    }

    private synchronized List<Long> oldest() {
        return queued.keySet().stream().limit(MAX_BATCH).toList();
    }

    private void sendQueued() {
        int batches;
        synchronized (this) {
            isScheduled = false;
            batches = Math.ceilDiv(queued.size(), MAX_BATCH);
        }
        for (int i = 0; i < batches; i++) {
            send(oldest());
        }
    }

    private void send(List<Long> files) {
        List<Mutation.Close> closes = new ArrayList<>();
        CompletableFuture<Void> call = new CompletableFuture<>();
        synchronized (this) {
            for (long inode : files) {
                Binding binding = queued.remove(inode);
                if (binding != null) {
                    closes.add(new Mutation.Close(mount, inode, binding.session));
                    inFlight.put(inode, call);
                }
            }
        }
        if (closes.isEmpty()) {
            return;
        }
        int losses = syncs.losses();
        try {
            List<MutationResult> results = namespace.transact(closes.stream().map(MayFail::new).toList(), null);
            for (MutationResult result : results) {
                Node node = result.inodeRemoved() ? inodes.find(result.entry().inode()) : null;
                if (node != null) {
                    node.remove();
                }
            }
        } catch (NamespaceException e) {
            LOG.log(Level.DEBUG, "cannot close " + closes.size() + " files on the server", e);
            // After another error, the end of the session closes them.
            losses = RetryPolicy.isTemporary(e.reason()) || e.reason().retryable() ? IN_DOUBT : losses;
        } finally {
            synchronized (this) {
                for (Mutation.Close close : closes) {
                    inFlight.remove(close.inode());
                    unsynced.put(close.inode(), new Binding(close.session(), losses));
                }
            }
            call.complete(null);
        }
    }

    /** Waits until the earlier opens and closes are durable or counted as lost, and queues the closes again that may not have happened. */
    @SuppressWarnings("ReferenceEquality") // A later close of the same file has an equal binding.
    void confirm() {
        Map<Long, Binding> sent;
        synchronized (this) {
            sent = new HashMap<>(unsynced);
        }
        syncs.sync();
        synchronized (this) {
            sent.forEach((inode, close) -> {
                if (unsynced.get(inode) == close) {
                    unsynced.remove(inode);
                    if (close.losses != syncs.losses()) {
                        enqueue(inode, new Binding(close.session, IN_DOUBT));
                    }
                }
            });
        }
    }

    /** Stops the timer. The end of the session closes the remaining files. */
    @Override
    public synchronized void close() {
        queued.clear();
        timer.shutdown();
    }
}
