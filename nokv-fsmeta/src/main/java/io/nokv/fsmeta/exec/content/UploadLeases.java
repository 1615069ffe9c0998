package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobUse;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.fsmeta.exec.mount.Anchors;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The blobs that no file has referred to yet. Each has a row in an index by expiry, which the collector removes when it is due. Thread-safe. */
public final class UploadLeases {
    private static final int BATCH = 1_000;

    private final Ports ports;
    private final ExpiryClock expiry;
    private final Attempts attempts;
    private final Mounts mounts;
    private final Anchors anchors;
    private final Horizons horizons;
    private final BlobFence fence;

    public UploadLeases(Ports ports, ExpiryClock expiry, Attempts attempts, Mounts mounts, Anchors anchors,
            Horizons horizons, BlobFence fence) {
        this.fence = fence;
        this.ports = ports;
        this.expiry = expiry;
        this.attempts = attempts;
        this.mounts = mounts;
        this.anchors = anchors;
        this.horizons = horizons;
    }

    public Uploads begin(String name, long near, int count, long leaseMillis) {
        requireCount(count);
        if (near < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the field `near` of a BeginUploads request must be an inode number or 0, not " + near);
        }
        long group = Math.max(Inodes.group(near), Inodes.ROOT_GROUP);
        long lease = requireLease(leaseMillis);
        return mounts.change(name, txn -> {
            long mount = activeMount(txn, name);
            fence.checkLease(txn, mount, name);
            long end = expiry.startMillis(txn) + lease;
            txn.addsData();
            horizons.ensure(txn, mount);
            Anchors.Use used = anchors.in(txn);
            BlobRecord upload = newUpload(txn, mount, name, end, CallContext.current().actorId());
            List<BlobId> blobs = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                blobs.add(
                        ContentKeys.newBlob(group, ports.entropy().nextSecretLong(), ports.entropy().nextSecretLong()));
                insert(txn, used, mount, blobs.getLast(), upload);
            }
            used.prepareCommit();
            return new Uploads(blobs, end);
        }).value();
    }

    public Uploads adopt(String name, List<BlobId> blobs, long leaseMillis) {
        requireCount(blobs.size());
        long lease = requireLease(leaseMillis);
        List<BlobId> distinct = blobs.stream().distinct().toList();
        return mounts.change(name, txn -> {
            long mount = activeMount(txn, name);
            fence.checkLease(txn, mount, name);
            long end = expiry.startMillis(txn) + lease;
            txn.addsData();
            horizons.ensure(txn, mount);
            Anchors.Use used = anchors.in(txn);
            Map<BlobId, BlobRecord> known = BlobReferences.read(txn, mount, distinct);
            new SharedBlobs(txn, mount).adopt(distinct.stream().filter(blob -> !known.containsKey(blob)).toList());
            List<byte[]> queued = txn
                    .multiGet(distinct.stream().map(blob -> ContentKeys.released(mount, blob)).toList());
            for (int i = 0; i < distinct.size(); i++) {
                BlobId blob = distinct.get(i);
                BlobRecord record = known.get(blob);
                if (queued.get(i) != null) {
                    throw BlobReferences.notFound(blob);
                } else if (record == null) {
                    insert(txn, used, mount, blob, newUpload(txn, mount, name, end, BlobUse.Origin.ADOPTED));
                } else {
                    extend(txn, mount, blob, record, end);
                }
            }
            used.prepareCommit();
            return new Uploads(blobs, end);
        }).value();
    }

    public long renew(String name, List<BlobId> blobs, long leaseMillis) {
        requireCount(blobs.size());
        long lease = requireLease(leaseMillis);
        return attempts.run(txn -> renew(txn, activeMount(txn, name), blobs, lease)).value();
    }

    /** Extends leases in the caller's transaction, and returns their end. */
    public long renew(Txn txn, long mount, List<BlobId> blobs, long leaseMillis) {
        long end = expiry.startMillis(txn) + leaseMillis;
        Map<BlobId, BlobRecord> known = BlobReferences.read(txn, mount, blobs);
        for (BlobId blob : blobs) {
            extend(txn, mount, blob, BlobReferences.require(known, blob, nowMillis(expiry, txn)), end);
        }
        return end;
    }

    public void abort(String name, List<BlobId> blobs) {
        requireCount(blobs.size());
        attempts.run(txn -> {
            long mount = mounts.number(txn, name);
            SharedBlobs shared = new SharedBlobs(txn, mount);
            BlobReferences.read(txn, mount, blobs).forEach((blob, record) -> {
                if (record.isUpload()) {
                    shared.release(blob);
                }
            });
            return mount;
        });
    }

    /** Returns the number of a mount that is not retired. */
    private long activeMount(Txn txn, String name) {
        long mount = mounts.number(txn, name);
        mounts.settings(txn, mount, name, false);
        return mount;
    }

    private BlobRecord newUpload(Txn txn, long mount, String name, long end, long creator) {
        boolean isServed = mounts.settings(txn, mount, name, false).record().has(MountOption.SERVE_BLOBS);
        return new BlobRecord(0, 0, 0, end, isServed ? new BlobUse.Origin(creator, 0, 0) : null);
    }

    private static void insert(Txn txn, Anchors.Use anchors, long mount, BlobId blob, BlobRecord upload) {
        byte[] key = ContentKeys.blob(mount, blob);
        txn.insert(key, upload.encode());
        txn.put(ContentKeys.upload(mount, anchors.of(mount, key), upload.leaseEndMillis(), blob),
                MarkerRecord.encode(RowKind.UPLOAD));
    }

    private static void extend(Txn txn, long mount, BlobId blob, BlobRecord record, long end) {
        if (record.isUpload()) {
            txn.add(ContentKeys.blob(mount, blob), List.of(CounterRecord.Delta.max(BlobRecord.LEASE_END, end)));
        }
    }

    /** Returns whether {@link #expire} has work at an anchor. */
    boolean hasDue(View view, long mount, long anchor) {
        try (View.Rows rows = view.scan(ContentKeys.uploads(mount, anchor, 0),
                ContentKeys.uploads(mount, anchor, nowMillis(expiry, view) + 1), false)) {
            return rows.next();
        }
    }

    /** Removes a batch of due index rows. It releases the expired uploads and indexes the renewed ones again. Returns whether more may be due. */
    boolean expire(Txn txn, long mount, long anchor) {
        long now = nowMillis(expiry, txn);
        List<ContentKey.Upload> due = new ArrayList<>();
        try (View.Rows rows = txn.scan(ContentKeys.uploads(mount, anchor, 0),
                ContentKeys.uploads(mount, anchor, now + 1),
                false)) {
            while (due.size() < BATCH && rows.next()) {
                due.add((ContentKey.Upload) RowKey.parse(rows.key()));
            }
        }
        due.forEach(row -> txn.delete(row.encode()));
        SharedBlobs shared = new SharedBlobs(txn, mount);
        BlobReferences.read(txn, mount, due.stream().map(ContentKey.Upload::blob).toList()).forEach((blob, record) -> {
            if (record.isExpired(now)) {
                shared.release(blob);
            } else if (record.isUpload()) {
                txn.put(ContentKeys.upload(mount, anchor, record.leaseEndMillis(), blob),
                        MarkerRecord.encode(RowKind.UPLOAD));
            }
        });
        return due.size() == BATCH;
    }

    /** Returns the time by which leases end. The length of a lease is not stored, so the longest one counts. */
    static long nowMillis(ExpiryClock expiry, View view) {
        return expiry.nowMillis(view, Uploads.MAX_LEASE_MILLIS);
    }

    private static long requireLease(long leaseMillis) {
        long lease = leaseMillis == 0 ? Uploads.DEFAULT_LEASE_MILLIS : leaseMillis;
        if (lease < Uploads.MIN_LEASE_MILLIS || lease > Uploads.MAX_LEASE_MILLIS) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the lease of an upload must be between "
                    + Uploads.MIN_LEASE_MILLIS + " and " + Uploads.MAX_LEASE_MILLIS + " ms, not " + leaseMillis);
        }
        return lease;
    }

    private static void requireCount(int count) {
        if (count < 1 || count > Uploads.MAX_BLOBS) {
            throw new NamespaceException(count == 0 ? Reason.INVALID_ARGUMENT : Reason.TOO_LARGE,
                    "the number of uploads in a call must be between 1 and " + Uploads.MAX_BLOBS + ", not "
                            + Integer.toUnsignedString(count));
        }
    }
}
