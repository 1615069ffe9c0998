package io.nokv.content;

import io.nokv.base.thread.RenewalLoop;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Uploads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The upload leases of this process. It fetches blob ids in batches and renews the leases of the uploads in flight. Thread-safe. */
final class Leases implements AutoCloseable {
    /** The interval of renewals, and the age up to which a prefetched id is used. Together they are a third of a lease. */
    private static final Duration RENEWAL = Duration.ofMillis(Uploads.DEFAULT_LEASE_MILLIS / 6);
    private static final Logger LOG = System.getLogger(Leases.class.getName());
    private static final int MAX_BATCH = 256;

    private final Contents contents;
    private final String mount;
    private final RenewalLoop renewals = new RenewalLoop("nokv-upload-leases", RenewalLoop.Clock.SYSTEM, () -> RENEWAL,
            this::renewAll);
    private final Set<BlobId> inFlight = ConcurrentHashMap.newKeySet();
    private final Queue<BlobId> prefetched = new ArrayDeque<>();
    /** Wall-clock time, because leases also run while this machine is suspended. */
    private long fetchedAtMillis;
    /** The size of the last batch. It starts small, because each unused id passes through the release queue. */
    private int batch;
    private String store = "";
    /** The temporary failure of a call, until the server issues ids again. Each call can take the client's whole deadline, so uploads share the failure. */
    private volatile @Nullable NamespaceException outage;

    Leases(Contents contents, String mount) {
        this.contents = contents;
        this.mount = mount;
    }

    /** Begins an upload to the store with this address. A move to another store aborts the prefetched ids. */
    BlobId begin(long near, String address) {
        NamespaceException earlier = outage;
        synchronized (this) {
            NamespaceException latest = outage;
            if (latest != null && !latest.equals(earlier)) {
                throw new NamespaceException(latest.reason(), latest.getMessage(), latest);
            }
            if (!address.equals(store)) {
                store = address;
                prefetched.clear();
            }
            return begin(near);
        }
    }

    /** @param near the inode that will use the blob, or 0 */
    synchronized BlobId begin(long near) {
        long now = System.currentTimeMillis();
        if (prefetched.isEmpty() || Math.abs(now - fetchedAtMillis) > RENEWAL.toMillis()) {
            int count = prefetched.isEmpty() ? Math.min(MAX_BATCH, 2 * batch + 1) : 1;
            prefetched.clear();
            try {
                prefetched.addAll(contents.beginUploads(mount, near, count, Uploads.DEFAULT_LEASE_MILLIS).blobs());
            } catch (NamespaceException e) {
                recordOutage(e);
                throw e;
            }
            outage = null;
            if (batch == 0) {
                renewals.start();
            }
            batch = count;
            fetchedAtMillis = now;
        }
        BlobId blob = prefetched.remove();
        inFlight.add(blob);
        return blob;
    }

    private void recordOutage(NamespaceException failure) {
        if (failure.reason().isTemporary() && !Thread.currentThread().isInterrupted()) {
            outage = failure;
        }
    }

    void committed(List<BlobId> blobs) {
        blobs.forEach(inFlight::remove);
    }

    /** Releases the blobs that no file refers to, so this is safe after a commit whose outcome is unknown. During an outage, their leases just expire. */
    void abort(List<BlobId> blobs) {
        if (blobs.isEmpty()) {
            return;
        }
        committed(blobs);
        dropPrefetched();
        try {
            for (int i = 0; i < blobs.size() && outage == null; i += Uploads.MAX_BLOBS) {
                contents.abortUploads(mount, blobs.subList(i, Math.min(blobs.size(), i + Uploads.MAX_BLOBS)));
            }
        } catch (NamespaceException e) {
            recordOutage(e);
            LOG.log(Level.DEBUG, "cannot abort " + blobs.size() + " uploads; their leases will expire", e);
        }
    }

    /** Drops the prefetched ids. The upload may have failed because a restored database knows none of them. */
    private synchronized void dropPrefetched() {
        prefetched.clear();
    }

    private boolean renewAll() {
        List<BlobId> all = List.copyOf(inFlight);
        for (int i = 0; i < all.size(); i += Uploads.MAX_BLOBS) {
            renew(all.subList(i, Math.min(all.size(), i + Uploads.MAX_BLOBS)));
        }
        return true;
    }

    private void renew(List<BlobId> blobs) {
        try {
            contents.renewUploads(mount, blobs, Uploads.DEFAULT_LEASE_MILLIS);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.BLOB_NOT_FOUND) {
                throw e;
            } else if (blobs.size() == 1) {
                committed(blobs); // The commit of this upload will fail and report it.
            } else {
                blobs.forEach(blob -> renew(List.of(blob)));
            }
        }
    }

    @Override
    public void close() {
        renewals.close();
    }
}
