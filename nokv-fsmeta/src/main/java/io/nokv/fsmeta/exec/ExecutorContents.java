package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobOwnership;
import io.nokv.fsmeta.api.BlobPage;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.RetainedBytes;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.fsmeta.exec.content.BlobMoves;
import io.nokv.fsmeta.exec.content.BlobOwners;
import io.nokv.fsmeta.exec.content.ContentReads;
import io.nokv.fsmeta.exec.content.ReleaseQueue;
import io.nokv.fsmeta.exec.content.RetainedBlobs;
import io.nokv.fsmeta.exec.content.StoredBlobs;
import io.nokv.fsmeta.exec.mount.ViewTable;
import io.nokv.fsmeta.exec.recovery.RestoreCompletion;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@link Contents} of an executor. Thread-safe. */
final class ExecutorContents implements Contents {
    private final Namespace namespace;
    private final NamespaceParts parts;
    private final ViewTable.Gate reading;
    private final ViewTable.Gate changing;

    ExecutorContents(Namespace namespace, NamespaceParts parts, ViewTable.Gate reading, ViewTable.Gate changing) {
        this.namespace = namespace;
        this.parts = parts;
        this.reading = reading;
        this.changing = changing;
    }

    private <T> T changeHolds(Supplier<T> change) {
        return RestoreCompletion.asHousekeeping(() -> changing.pass(change));
    }

    private ContentReads reads(String mount, long version) {
        boolean isLatest = version == 0 && CallContext.current().maxStalenessMillis() == 0;
        return new ContentReads(parts.mounts.reads(parts.viewAt(version), mount), isLatest ? null : parts.horizons);
    }

    @Override
    public ContentPage read(String mount, long inode, long offset, long length, int limit, long version) {
        return reading.pass(() -> reads(mount, version).read(inode, offset, length, limit));
    }

    @Override
    public List<@Nullable ContentPage> readAll(String mount, List<Long> inodes, long version) {
        return reading.pass(() -> reads(mount, version).readAll(inodes));
    }

    @Override
    public ContentDirPage readDirPlus(String mount, long directory, @Nullable FileName after, int limit, long version) {
        DirPage page = namespace.readDirPlus(mount, directory, after, limit, version);
        return ContentDirPage.of(page, reading.pass(() -> reads(mount, page.version()).readListed(page.entries())));
    }

    @Override
    public Uploads beginUploads(String mount, long near, int count, long leaseMillis) {
        return changing.pass(() -> parts.uploads.begin(mount, near, count, leaseMillis));
    }

    @Override
    public Uploads adoptBlobs(String mount, List<BlobId> blobs, long leaseMillis) {
        return changing.pass(() -> parts.uploads.adopt(mount, blobs, leaseMillis));
    }

    @Override
    public long renewUploads(String mount, List<BlobId> blobs, long leaseMillis) {
        return changing.pass(() -> parts.uploads.renew(mount, blobs, leaseMillis));
    }

    @Override
    public void abortUploads(String mount, List<BlobId> blobs) {
        changing.pass(() -> {
            parts.uploads.abort(mount, blobs);
            return mount;
        });
    }

    @Override
    public BackupHold beginHold(String id, String destination, long ttlMillis) {
        return changeHolds(() -> parts.holds.begin(id, destination, ttlMillis));
    }

    @Override
    public BackupHold finishHold(String id, String backup, long version) {
        return changeHolds(() -> parts.holds.finish(id, backup, version));
    }

    @Override
    public List<BackupHold> holds() {
        return reading.pass(() -> parts.holds.list(parts.runner.latest()));
    }

    @Override
    public void dropHold(String id) {
        changeHolds(() -> parts.holds.drop(id));
    }

    @Override
    public List<BlobId> released(String mount, @Nullable BlobId after, int limit) {
        return reading.pass(() -> ReleaseQueue.list(parts.mounts.reads(parts.runner.latest(), mount), after, limit));
    }

    @Override
    public void acknowledge(String mount, List<BlobId> blobs) {
        changing.pass(
                () -> parts.attempts.run(txn -> ReleaseQueue.acknowledge(txn, parts.mounts.number(txn, mount), blobs)));
    }

    @Override
    public List<BlobState> blobStates(String mount, List<BlobId> blobs) {
        return reading.pass(() -> ReleaseQueue.states(parts.mounts.reads(parts.runner.latest(), mount), blobs));
    }

    @Override
    public List<RetainedBytes> measureRetained(String mount) {
        List<RetainedBytes> retained = new ArrayList<>();
        Attributes trash = namespace.batchGetAttr(mount, List.of(Namespace.TRASH_INODE), 0).getFirst();
        long trashed = trash == null ? 0 : namespace.du(mount, Namespace.TRASH_INODE, 0).bytes();
        if (trash != null && trashed > 0) {
            // No tree was removed after the last change of the trash's root.
            retained.add(new RetainedBytes(RetainedBytes.Cause.TRASH, trashed,
                    parts.trashMillis == Long.MAX_VALUE
                            ? 0
                            : TimeUnit.NANOSECONDS.toMillis(trash.mtimeNs()) + parts.trashMillis,
                    false));
        }
        retained.addAll(reading.pass(() -> {
            View view = parts.runner.latest();
            return RetainedBlobs.measure(view, parts.mounts.number(view, mount), parts.runner.history().retainedFrom(),
                    parts.ports.clock().wallMillis(), parts.holds.list(view));
        }));
        return retained;
    }

    @Override
    public Mount setOption(String mount, MountOption option, boolean enabled) {
        return changing.pass(() -> parts.mounts.setOption(mount, option, enabled));
    }

    @Override
    public Mount setStorage(String mount, MountStorage storage) {
        return changing.pass(() -> parts.mounts.setStorage(mount, storage));
    }

    @Override
    public BlobOwnership ownership(String mount) {
        return reading.pass(() -> BlobOwners.of(parts.mounts.reads(parts.runner.latest(), mount)));
    }

    @Override
    public BlobOwnership confirmOwnership(String mount) {
        return changing
                .pass(() -> parts.attempts.run(txn -> BlobOwners.confirm(txn, parts.mounts.reads(txn, mount))).value());
    }

    @Override
    public BlobOwnership shareBlobs(String mount, String owner) {
        return changing.pass(() -> {
            return parts.attempts.run(txn -> BlobOwners.share(txn, parts.mounts.reads(txn, mount), owner)).value();
        });
    }

    @Override
    public BlobPage listBlobs(String mount, String token) {
        return reading.pass(() -> StoredBlobs.page(parts.mounts.reads(parts.runner.latest(), mount), token));
    }

    @Override
    public BlobMove moveBlobs(String mount, BlobMove.Phase phase, long sequence, BlobMove.Store target) {
        if (phase == BlobMove.Phase.NONE) {
            return reading.pass(() -> BlobMoves.of(parts.mounts.reads(parts.runner.latest(), mount)));
        }
        return changing.pass(() -> {
            return parts.attempts
                    .run(txn -> BlobMoves.advance(txn, parts.mounts.reads(txn, mount), phase, sequence, target))
                    .value();
        });
    }
}
