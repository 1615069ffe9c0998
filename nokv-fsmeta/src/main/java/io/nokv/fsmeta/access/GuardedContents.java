package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobOwnership;
import io.nokv.fsmeta.api.BlobPage;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RetainedBytes;
import io.nokv.fsmeta.api.Uploads;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The {@link Contents} for one user. {@link BlobRights} decides which blobs the user may refer to. Thread-safe. */
final class GuardedContents implements Contents {
    private final LocalNamespace guarded;
    private final LocalNamespace all;
    private final Rights rights;

    GuardedContents(LocalNamespace guarded, LocalNamespace all, Rights rights) {
        this.guarded = guarded;
        this.all = all;
        this.rights = rights;
    }

    @Override
    public ContentPage read(String mount, long inode, long offset, long length, int limit, long version) {
        if (rights.requireRead(mount) == null && needsNoLabelCheck(version) && hasNoPrivateFiles(mount)) {
            ContentPage page = all.contents().read(mount, inode, offset, length, limit, version);
            if (hasNoPrivateFiles(mount)) {
                return page;
            }
        }
        try (NamespaceView view = guarded.view(version)) {
            return view.content(mount, inode, offset, length, limit);
        }
    }

    /** Callers check again after a read, which may have brought the first private entry of the mount to this node. */
    private boolean hasNoPrivateFiles(String mount) {
        return rights.privateEntries(mount) == PrivateEntries.NONE;
    }

    private boolean needsNoLabelCheck(long version) {
        return version == 0 || rights.isUnrestricted();
    }

    @Override
    public List<@Nullable ContentPage> readAll(String mount, List<Long> inodes, long version) {
        if (rights.requireRead(mount) == null && needsNoLabelCheck(version) && hasNoPrivateFiles(mount)) {
            List<@Nullable ContentPage> pages = all.contents().readAll(mount, inodes, version);
            if (hasNoPrivateFiles(mount)) {
                return pages;
            }
        }
        try (NamespaceView view = all.view(version)) {
            Set<Long> directories = rights.requireRead(mount);
            PrivateFilter privacy = rights.privateFiles(view, mount, rights.closedFilesAt(version));
            SubtreeView part = directories == null ? null : new SubtreeView(view, mount, directories, rights);
            List<Long> visible = (privacy == null ? inodes : privacy.withoutPrivate(inodes)).stream()
                    .map(inode -> part == null || part.has(inode) ? inode : Long.valueOf(0)).toList();
            List<@Nullable ContentPage> pages = new ArrayList<>(
                    rights.asUser(() -> all.contents().readAll(mount, visible, view.version())));
            LabelledContents labelled = rights.labelledContents(view, mount);
            for (int i = 0; labelled != null && i < pages.size(); i++) {
                ContentPage page = pages.get(i);
                if (page != null && !labelled.permits(inodes.get(i), page.content())) {
                    pages.set(i, null);
                }
            }
            return pages;
        }
    }

    @Override
    public ContentDirPage readDirPlus(String mount, long directory, @Nullable FileName after, int limit, long version) {
        return ContentDirPage.of(guarded.readDirPlus(mount, directory, after, limit, version), this, mount);
    }

    @Override
    public Uploads beginUploads(String mount, long near, int count, long leaseMillis) {
        rights.requireWrite(mount);
        return rights.asActor(() -> all.contents().beginUploads(mount, near, count, leaseMillis));
    }

    @Override
    public Uploads adoptBlobs(String mount, List<BlobId> blobs, long leaseMillis) {
        rights.requireRead(mount);
        rights.requireAdministrator("adopt blobs");
        return all.contents().adoptBlobs(mount, blobs, leaseMillis);
    }

    @Override
    public long renewUploads(String mount, List<BlobId> blobs, long leaseMillis) {
        rights.requireWrite(mount);
        return all.contents().renewUploads(mount, blobs, leaseMillis);
    }

    @Override
    public void abortUploads(String mount, List<BlobId> blobs) {
        rights.requireWrite(mount);
        all.contents().abortUploads(mount, blobs);
    }

    @Override
    public BackupHold beginHold(String id, String destination, long ttlMillis) {
        rights.requireAdministrator("hold blobs");
        return all.contents().beginHold(id, destination, ttlMillis);
    }

    @Override
    public BackupHold finishHold(String id, String backup, long version) {
        rights.requireAdministrator("hold blobs");
        return all.contents().finishHold(id, backup, version);
    }

    @Override
    public List<BackupHold> holds() {
        rights.requireAdministrator("list holds");
        return all.contents().holds();
    }

    @Override
    public void dropHold(String id) {
        rights.requireAdministrator("drop a hold");
        all.contents().dropHold(id);
    }

    @Override
    public List<BlobId> released(String mount, @Nullable BlobId after, int limit) {
        requireWholeMount(mount);
        return all.contents().released(mount, after, limit);
    }

    @Override
    public void acknowledge(String mount, List<BlobId> blobs) {
        requireWholeMount(mount);
        all.contents().acknowledge(mount, blobs);
    }

    @Override
    public List<BlobState> blobStates(String mount, List<BlobId> blobs) {
        requireWholeMount(mount);
        return all.contents().blobStates(mount, blobs);
    }

    @Override
    public List<RetainedBytes> measureRetained(String mount) {
        requireWholeMount(mount);
        return all.contents().measureRetained(mount);
    }

    @Override
    public Mount setOption(String mount, MountOption option, boolean enabled) {
        rights.requireRead(mount);
        rights.requireAdministrator("set the options of mounts");
        return all.contents().setOption(mount, option, enabled);
    }

    @Override
    public Mount setStorage(String mount, MountStorage storage) {
        rights.requireRead(mount);
        rights.requireAdministrator("set the storage of mounts");
        return all.contents().setStorage(mount, storage);
    }

    @Override
    public BlobOwnership ownership(String mount) {
        rights.requireRead(mount);
        return all.contents().ownership(mount);
    }

    @Override
    public BlobOwnership confirmOwnership(String mount) {
        rights.requireRead(mount);
        rights.requireAdministrator("confirm the ownership of blobs");
        return all.contents().confirmOwnership(mount);
    }

    @Override
    public BlobOwnership shareBlobs(String mount, String owner) {
        rights.requireRead(mount);
        rights.requireAdministrator("share blobs between mounts");
        return all.contents().shareBlobs(mount, owner);
    }

    private void requireWholeMount(String mount) {
        rights.requireRead(mount);
        if (!rights.hasWholeMount(mount)) {
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    "cannot access the blob release queue of mount " + mount
                            + "; log in as a user who has write access to the whole mount and no POSIX uid");
        }
    }

    @Override
    public BlobPage listBlobs(String mount, String token) {
        rights.requireRead(mount);
        rights.requireAdministrator("list blobs");
        return all.contents().listBlobs(mount, token);
    }

    @Override
    public BlobMove moveBlobs(String mount, BlobMove.Phase phase, long sequence, BlobMove.Store target) {
        rights.requireRead(mount);
        rights.requireAdministrator("move blobs");
        return all.contents().moveBlobs(mount, phase, sequence, target);
    }
}
