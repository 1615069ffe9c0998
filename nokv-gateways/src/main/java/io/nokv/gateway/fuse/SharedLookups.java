package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The lookups of names. Those that arrive while a call for their directory is in flight share the next call. None joins a call that has been sent, so
 * each sees every change that preceded it. Thread-safe.
 */
final class SharedLookups {
    /** A larger batch would wait for a sync on the server. */
    private static final int MAX_NAMES = 256;

    /** The names of one call. Guarded by the enclosing instance until it is sent. */
    private static final class Batch {
        final List<FileName> names = new ArrayList<>(2);
        final CompletableFuture<List<@Nullable Entry>> entries = new CompletableFuture<>();
        boolean isSent;
    }

    private final Namespace namespace;
    private final String mount;
    private final long maxWaitMillis;
    private final LongConsumer requireAccess;
    /** The latest unfinished batch of each directory. */
    private final Map<Long, Batch> latest = new HashMap<>();

    /**
     * @param maxWaitMillis the longest wait for the previous call, so that timeouts and long round trips do not add up
     * @param requireAccess fails if a directory in which nothing was found is hidden from the user
     */
    SharedLookups(Namespace namespace, String mount, long maxWaitMillis, LongConsumer requireAccess) {
        this.requireAccess = requireAccess;
        this.maxWaitMillis = maxWaitMillis;
        this.namespace = namespace;
        this.mount = mount;
    }

    /** Returns null if the name or the directory does not exist. */
    @SuppressWarnings("ReferenceEquality") // A batch has no value.
    @Nullable
    Entry find(long directory, FileName name) {
        Batch previous;
        Batch batch;
        int index;
        synchronized (this) {
            previous = latest.get(directory);
            batch = previous == null || previous.isSent || previous.names.size() == MAX_NAMES ? new Batch() : previous;
            latest.put(directory, batch);
            if (!batch.names.contains(name)) {
                batch.names.add(name);
            }
            index = batch.names.indexOf(name);
        }
        if (batch != previous) {
            send(directory, batch, previous);
        }
        try {
            return batch.entries.join().get(index);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    private List<@Nullable Entry> lookUp(long directory, List<FileName> names) {
        List<@Nullable Entry> found = Collections.nCopies(names.size(), null);
        try {
            // The server's event loop responds to a single lookup itself.
            if (names.size() == 1) {
                return Collections.singletonList(namespace.lookup(mount, directory, names.getFirst(), 0));
            }
            found = namespace.batchLookup(mount, directory, names, 0);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            } else if (String.valueOf(e.getMessage())
                    .contains("directory " + directory + " of mount " + mount + " has no entry ")) {
                return found; // Only a visible directory gives this text. Any other text costs one more call.
            }
        }
        if (found.stream().allMatch(Objects::isNull)) {
            requireAccess.accept(directory);
        }
        return found;
    }

    private void send(long directory, Batch batch, @Nullable Batch previous) {
        if (previous != null) {
            Waits.atMost(previous.entries, maxWaitMillis);
        }
        synchronized (this) {
            batch.isSent = true;
        }
        try {
            batch.entries.complete(lookUp(directory, batch.names));
        } catch (RuntimeException | Error e) {
            batch.entries.completeExceptionally(e);
        }
        synchronized (this) {
            latest.remove(directory, batch);
        }
    }
}
