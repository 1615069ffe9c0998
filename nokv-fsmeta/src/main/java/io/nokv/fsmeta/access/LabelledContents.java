package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that a user may read at a version that only fixed snapshots keep. Such a snapshot keeps the rows of all mounts for ever, but publishes only
 * its own tree and the targets of its symlinks. Another file is readable only if the user may read the same bytes of it now, or in a snapshot that covers
 * it. This check follows the check of the user's rights at the version. Not thread-safe.
 */
final class LabelledContents {

    private final LocalNamespace all;
    private final Rights rights;
    private final NamespaceView view;
    private final String mount;
    private final LongPredicate isInTree;

    /** Null until a file needs it, because finding the symlinks walks the trees. */
    private @Nullable LongPredicate isInTreeOrLinked;
    /** The mount's snapshots by ascending version; null until a file needs them. */
    private @Nullable List<SnapshotInfo> snapshots;

    private LabelledContents(LocalNamespace all, Rights rights, NamespaceView view, String mount,
            LongPredicate isInTree) {
        this.all = all;
        this.rights = rights;
        this.view = view;
        this.mount = mount;
        this.isInTree = isInTree;
    }

    /**
     * Returns null if the user's rights at the version suffice.
     *
     * @param view a view without access control
     */
    static @Nullable LabelledContents of(LocalNamespace all, Rights rights, NamespaceView view, String mount) {
        LongPredicate isInTree = rights.isUnrestricted() ? null : view.labelledInodes(mount, false);
        return isInTree == null ? null : new LabelledContents(all, rights, view, mount, isInTree);
    }

    /** Returns whether the user may get the inline data and the extents of {@code content}, which is a part of a file at the view's version. */
    boolean permits(long inode, Content content) {
        return (content.extents().isEmpty() && content.data().length == 0) || isInTree.test(inode)
                || isReadableAt(0, inode, content, null) || isLinked(inode) || isInOtherSnapshot(inode, content);
    }

    /** Throws PERMISSION_DENIED unless the user may get a part of a file. */
    void require(long inode, Content content) {
        if (!permits(inode, content)) {
            throw denied(inode);
        }
    }

    private NamespaceException denied(long inode) {
        return new NamespaceException(Reason.PERMISSION_DENIED, "cannot read the bytes of inode " + inode + " of mount "
                + mount + " at version " + view.version()
                + ": the file is outside the fixed snapshots of that version, and the user may not read these bytes now;"
                + " use a snapshot that contains the file");
    }

    /** Throws PERMISSION_DENIED unless the user may get the bytes of a file, or of all files below a directory. */
    void requireTree(long top) {
        if (isInTree.test(top)) {
            return;
        }
        Attributes attributes = view.getAttr(mount, top);
        if (!attributes.isDirectory()) {
            requireWhole(attributes);
            return;
        }
        try (Rows<TreeEntry> entries = view.walk(mount, top, 0)) {
            for (TreeEntry next = entries.next(); next != null; next = entries.next()) {
                requireWhole(next.entry().attributes());
            }
        }
    }

    private void requireWhole(Attributes file) {
        if (file.type() == FileType.FILE && !isInTree.test(file.inode())) {
            long next = 0;
            do {
                ContentPage page = view.content(mount, file.inode(), next, 0, Content.MAX_EXTENTS);
                require(file.inode(), page.content());
                next = page.next();
            } while (next != 0);
        }
    }

    private boolean isLinked(long inode) {
        if (isInTreeOrLinked == null) {
            isInTreeOrLinked = Objects.requireNonNullElse(view.labelledInodes(mount, true), isInTree);
        }
        return isInTreeOrLinked.test(inode);
    }

    private boolean isInOtherSnapshot(long inode, Content content) {
        if (snapshots == null) {
            try (NamespaceView latest = CallGuard.latest(all)) {
                snapshots = latest.snapshots(mount).stream()
                        .sorted(Comparator.comparingLong(SnapshotInfo::readVersion)).toList();
            }
        }
        int later = (int) snapshots.stream().filter(one -> one.readVersion() <= view.version()).count();
        // A file exists in consecutive snapshots, so each search ends at the first one without it.
        return Stream.of(snapshots.subList(later, snapshots.size()), snapshots.subList(0, later).reversed())
                .anyMatch(nearestFirst -> nearestFirst.stream().takeWhile(one -> exists(inode, one.readVersion()))
                        .anyMatch(one -> isReadableAt(one.readVersion(), inode, content, one)));
    }

    /** Returns true for the version of a snapshot that has just been retired, so that the search continues. */
    private boolean exists(long inode, long version) {
        boolean[] exists = {true};
        ReadableFiles.ifReadable(() -> exists[0] = all.batchGetAttr(mount, List.of(inode), version).getFirst() != null);
        return exists[0];
    }

    /** @param snapshot the snapshot of the version, which must cover the file; null for the latest version */
    private boolean isReadableAt(long version, long inode, Content content, @Nullable SnapshotInfo snapshot) {
        boolean[] isReadable = {false};
        ReadableFiles.ifReadable(() -> {
            try (NamespaceView other = version == 0 ? CallGuard.latest(all) : all.view(version)) {
                LongPredicate isCovered = snapshot != null && snapshot.isFixed()
                        ? other.labelledInodes(mount, false)
                        : null;
                isReadable[0] = (isCovered == null || isCovered.test(inode))
                        && new ReadableFiles(other, mount, rights, null, rights.closedFilesAt(version)).has(inode,
                                content);
            }
        });
        return isReadable[0];
    }
}
