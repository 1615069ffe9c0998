package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.UploadHeaders;
import io.nokv.fsmeta.api.Users;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The bytes that an S3 gateway has stored for a user. The gateway uploads them with its own login, and then commits the object with the user's access key.
 * They count as that user's own uploads.
 */
record GatewayUploads(Users users, Rights rights) {
    private static final FileName DIRECTORY = FileName.of(UploadHeaders.MULTIPART_DIRECTORY);
    private static final int GROUP_AND_OTHERS = 0077;

    /** Returns whether a gateway can act for the user. */
    boolean apply() {
        return !rights.user().accessKeys().isEmpty();
    }

    /** Returns whether a user can run a gateway. Only its creator learns the id of an upload, so the caller must have received it from there. */
    boolean isGateway(long creator, String mount) {
        // An upload without a user comes from a program that embeds the database.
        return creator == Principals.NO_ID || users.all().stream()
                .anyMatch(user -> user.id() == creator && user.privilege(mount) == Privilege.WRITE);
    }

    /**
     * Removes the ranges of the parts of a multipart upload whose object the user is writing as {@code target}.
     *
     * @param files the files that the rows of the wanted blobs name
     * @param hasOrigin tests whether a blob's row names files, which it does not if the blob is older than the mount's option
     */
    void removeParts(NamespaceView latest, String mount, Set<Long> files, Predicate<BlobId> hasOrigin, byte[] target,
            BlobRanges wanted) {
        CallContext.of(null).call(() -> {
            Entry uploads = latest.batchLookup(mount, List.of(new EntryKey(Namespace.ROOT_INODE, DIRECTORY)))
                    .getFirst();
            if (uploads == null || !uploads.attributes().isDirectory()) {
                return wanted;
            }
            Map<Long, Optional<Attributes>> directories = new HashMap<>();
            for (Entry part : latest.namesOf(mount, List.copyOf(files))) {
                directories
                        .computeIfAbsent(part.parent(),
                                parent -> upload(latest, mount, uploads.inode(), parent, target))
                        .ifPresent(upload -> removePart(latest, mount, upload, part, wanted));
            }
            if (!wanted.blobs().stream().allMatch(hasOrigin)) {
                forEachEntry(latest, mount, uploads.inode(),
                        directory -> upload(latest, mount, uploads.inode(), directory.inode(), target)
                                .filter(Attributes::isDirectory)
                                .ifPresent(upload -> forEachEntry(latest, mount, directory.inode(),
                                        part -> removePart(latest, mount, upload, part, wanted))));
            }
            return wanted;
        });
    }

    private static void forEachEntry(NamespaceView latest, String mount, long directory, Consumer<Entry> action) {
        try (Rows<Entry> entries = latest.scanEntries(mount, EntryRange.of(directory), true)) {
            for (Entry next = entries.next(); next != null; next = entries.next()) {
                action.accept(next);
            }
        }
    }

    private void removePart(NamespaceView latest, String mount, Attributes upload, Entry part,
            BlobRanges wanted) {
        // A user who moves another's file into a directory of that shape does not own both.
        if (part.attributes().type() == FileType.FILE && upload.uid() == part.attributes().uid()
                && (!part.attributes().excludes(upload.creator().id())
                        || rights.privateEntries(mount) == PrivateEntries.NONE)) {
            ReadableFiles.visitUnchecked(latest, mount, part.inode(), 0, Long.MAX_VALUE, extent -> {
                wanted.remove(extent);
                return true;
            });
        }
    }

    /** Returns the attributes of a directory if it is an open upload of the target. */
    private static Optional<Attributes> upload(NamespaceView latest, String mount, long uploads, long directory,
            byte[] target) {
        if (!latest.parentsOf(mount, directory).equals(List.of(uploads))) {
            return Optional.empty();
        }
        try (Rows<InodeXattr> xattrs = latest.scanXattrs(mount, directory, directory + 1)) {
            for (InodeXattr next = xattrs.next(); next != null; next = xattrs.next()) {
                if (next.xattr().name().equals(UploadHeaders.MULTIPART_TARGET)
                        && Arrays.equals(next.xattr().value(), target)) {
                    return Optional.of(latest.getAttr(mount, directory))
                            .filter(found -> (found.mode() & GROUP_AND_OTHERS) == 0);
                }
            }
        }
        return Optional.empty();
    }
}
