package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Principals;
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

    /** Removes the ranges of those files that are parts of a multipart upload whose object the user is writing as {@code target}. */
    void removeParts(NamespaceView latest, String mount, Set<Long> files, byte[] target, BlobRanges wanted) {
        CallContext.of(null).call(() -> {
            Entry uploads = latest.batchLookup(mount, List.of(new EntryKey(Namespace.ROOT_INODE, DIRECTORY)))
                    .getFirst();
            Map<Long, Optional<Attributes>> directories = new HashMap<>();
            for (Entry part : uploads == null ? List.<Entry>of() : latest.namesOf(mount, List.copyOf(files))) {
                // A user who moves another's file into a directory of that shape does not own both.
                if (directories
                        .computeIfAbsent(part.parent(),
                                parent -> upload(latest, mount, uploads.inode(), parent, target))
                        .filter(upload -> upload.uid() == part.attributes().uid()).isPresent()) {
                    ReadableFiles.visitUnchecked(latest, mount, part.inode(), 0, Long.MAX_VALUE, extent -> {
                        wanted.remove(extent);
                        return true;
                    });
                }
            }
            return wanted;
        });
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
