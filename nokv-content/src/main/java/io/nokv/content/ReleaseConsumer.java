package io.nokv.content;

import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Contents;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The consumer of a mount's release queue: it deletes the released blobs and then acknowledges them. Several processes may do so at once.
 *
 * <p>The clients of a mount without a recorded store may have different directories. There, an absent blob is acknowledged only after a grace period, in
 * which another client can delete it.
 */
final class ReleaseConsumer {
    private static final int PAGE = 1_000;

    private final Contents contents;
    private final String mount;
    private final Stores stores;
    private final Duration grace;
    /** The {@link System#nanoTime} at which each absent blob was first found in the queue. */
    private Map<BlobId, Long> absentSince = Map.of();

    ReleaseConsumer(Contents contents, String mount, Stores stores, Duration grace) {
        this.contents = contents;
        this.mount = mount;
        this.stores = stores;
        this.grace = grace;
    }

    /** Processes the queue unless it is empty. An idle poll sends no request to the store. A server that carries the bytes also deletes them. */
    void poll() throws IOException {
        if (!contents.released(mount, null, 1).isEmpty() && stores.served() == null) {
            drain();
        }
    }

    /** Processes the whole queue once, and returns the number of blobs that it has acknowledged. */
    synchronized int drain() throws IOException {
        stores.refresh();
        BlobStore store = stores.require();
        stores.requireOwned(store);
        boolean isRecorded = !store.equals(stores.given());
        long now = System.nanoTime();
        Map<BlobId, Long> absent = new HashMap<>();
        int acknowledged = 0;
        List<BlobId> page = contents.released(mount, null, PAGE);
        for (; !page.isEmpty(); page = contents.released(mount, page.get(page.size() - 1), PAGE)) {
            List<BlobId> done = new ArrayList<>();
            for (BlobId blob : page) {
                long since = absentSince.getOrDefault(blob, now);
                if (isRecorded || now - since >= grace.toNanos() || store.size(blob) >= 0) {
                    done.add(blob);
                } else {
                    absent.put(blob, since);
                }
            }
            if (!done.isEmpty()) {
                store.delete(done);
                contents.acknowledge(mount, done);
                acknowledged += done.size();
            }
        }
        absentSince = absent;
        return acknowledged;
    }
}
