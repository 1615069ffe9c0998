package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.BlobUse;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.content.BlobReferences;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The rights of one user to the blobs of mounts with {@link MountOption#SERVE_BLOBS}. A blob id alone grants nothing there: the user receives a byte only
 * as part of a readable file, and can add to a file only such bytes or an own upload. Thread-safe.
 */
public final class BlobRights {
    private final LocalNamespace all;
    private final Rights rights;
    private final ExtentSearch.Cache cache;

    BlobRights(LocalNamespace all, Rights rights, ExtentSearch.Cache cache) {
        this.all = all;
        this.rights = rights;
        this.cache = cache;
    }

    /** Throws MOUNT_NOT_FOUND unless the user sees some part of a mount. */
    public void requireMount(String mount) {
        rights.requireRead(mount);
    }

    /** Requires the right to move the blobs of a mount. */
    public void requireMove(String mount) {
        requireMount(mount);
        rights.requireAdministrator("move blobs");
    }

    /** Requires the right to read any blob of a mount, whether or not a file has it. */
    public void requireStored(String mount) {
        requireMount(mount);
        rights.requireAdministrator("read stored blobs");
    }

    private void requireServed(NamespaceView latest, String mount) {
        requireMount(mount);
        if (!latest.servesBlobs(mount)) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "the server does not serve the blobs of mount " + mount
                    + "; an administrator can run nokv mount set-storage " + mount + " --serve-blobs=true");
        }
    }

    /**
     * Requires that each range is part of a file that the user may read, at the range's version or at the latest one. The latter lets a reader of an
     * unchanged file outlast the retention period.
     */
    public void requireRead(String mount, List<BlobTransfers.Range> ranges) {
        try (NamespaceView latest = CallGuard.latest(all)) {
            requireServed(latest, mount);
            ranges.forEach(range -> requireValid(range.extent()));
            List<BlobTransfers.Range> left = new ArrayList<>(ranges);
            ranges.stream().map(BlobTransfers.Range::version).filter(version -> version != 0).distinct()
                    .forEach(version -> ReadableFiles.at(all, mount, rights, version, files -> left
                            .removeIf(
                                    range -> range.version() == version && files.has(range.inode(), range.extent()))));
            ReadableFiles files = new ReadableFiles(latest, mount, rights);
            for (BlobTransfers.Range range : left) {
                if (!files.has(range.inode(), range.extent())) {
                    throw new NamespaceException(Reason.NOT_PERMITTED, "cannot read blob " + range.extent().blob()
                            + ": the user may not read inode " + range.inode() + " of mount " + mount
                            + ", or no kept version of it has these bytes; open the file again");
                }
            }
        }
    }

    private static void requireValid(Extent extent) {
        if (!BlobRanges.isValid(extent)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "an extent needs a positive length, and offsets that are not negative and do not overflow: "
                            + extent);
        }
    }

    /** Requires that the user has begun the upload of each blob, and that no file refers to it yet. */
    public void requireUploads(String mount, List<BlobId> blobs) {
        rights.requireWrite(mount);
        try (NamespaceView latest = CallGuard.latest(all)) {
            requireServed(latest, mount);
            Map<BlobId, BlobUse> uses = latest.blobUses(mount, blobs);
            long user = Principals.id(rights.principal());
            for (BlobId blob : blobs) {
                BlobUse use = uses.get(blob);
                if (use == null) {
                    throw BlobReferences.notFound(blob);
                }
                BlobUse.Origin origin = use.origin();
                if (!use.isUpload() || origin == null || origin.creator() != user) {
                    throw new NamespaceException(Reason.NOT_PERMITTED, "cannot write blob " + blob
                            + ": it is not the user's own upload, or a file refers to it; upload the bytes under a new id");
                }
            }
        }
    }

    static List<Extent> newExtents(ContentChange change) {
        return switch (change) {
            case null -> List.of();
            case ContentChange.Replace replace -> replace.content().extents();
            case ContentChange.Write write -> write.extents();
            case ContentChange.Append append -> append.extents();
            case ContentChange.Compact compact -> compact.replacement();
            case ContentChange.Truncate _,ContentChange.Punch _,ContentChange.SetChecksum _ -> List.of();
        };
    }

    /**
     * Requires that the user may add extents to a file. It ignores released blobs, which the change itself rejects.
     *
     * @param view the transaction of the change, or the latest version
     * @param target the file, or 0 if it does not exist yet
     */
    void requireExtents(NamespaceView view, String mount, long target, List<Extent> extents) {
        if (extents.isEmpty() || rights.isUnrestricted() || !view.servesBlobs(mount)) {
            return;
        }
        extents.forEach(BlobRights::requireValid);
        BlobRanges wanted = new BlobRanges();
        extents.forEach(wanted::add);
        Map<BlobId, BlobUse> uses = view.blobUses(mount, wanted.blobs());
        GatewayUploads gateway = new GatewayUploads(all.users(), rights);
        wanted.blobs().retainAll(uses.keySet());
        uses.forEach((blob, use) -> {
            BlobUse.Origin origin = use.origin();
            // An upload from before the option keeps the earlier rule, under which its id suffices.
            if (use.isUpload() && (origin == null || rights.owns(origin.creator())
                    || (gateway.apply() && gateway.isGateway(origin.creator(), mount)))) {
                wanted.blobs().remove(blob);
            }
        });
        if (wanted.blobs().isEmpty()) {
            return;
        }
        ExtentSearch search = new ExtentSearch(all, rights, mount, cache, uses, wanted, extents.getFirst().offset());
        search.inRecordedFiles(new ReadableFiles(view, mount, rights), target);
        if (!wanted.blobs().isEmpty()) {
            try (NamespaceView latest = CallGuard.latest(all)) {
                if (gateway.apply() && target > 0 && !view.parentsOf(mount, target).isEmpty()) {
                    gateway.removeParts(latest, mount, search.recordedFiles(),
                            blob -> Objects.requireNonNull(uses.get(blob)).origin() != null,
                            view.pathOf(mount, target), wanted);
                }
                search.inAllVersions(latest, target);
            }
        }
        if (!wanted.blobs().isEmpty()) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "cannot use blob " + wanted.blobs().iterator().next()
                    + ": it is not the user's own upload, and the range was not found in a file that the user may read;"
                    + " upload the bytes under a new id");
        }
    }
}
