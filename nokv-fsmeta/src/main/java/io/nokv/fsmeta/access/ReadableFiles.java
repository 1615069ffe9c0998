package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The files of one version whose extents a user may read. Callers already know a blob id of the file, so the right to look up its name suffices, as for a
 * read by path. Not thread-safe.
 */
final class ReadableFiles {
    private static final int PAGE = 1_000;
    private static final Set<Reason> UNREADABLE = Set.of(Reason.NOT_FOUND, Reason.PERMISSION_DENIED,
            Reason.IS_A_DIRECTORY, Reason.VERSION_TOO_OLD, Reason.VERSION_IN_FUTURE, Reason.MOUNT_NOT_FOUND);

    private final NamespaceView view;
    private final String mount;
    private final Rights rights;
    /** Null if the user reads the whole mount. */
    private final @Nullable SubtreeView part;
    /** Null unless only fixed snapshots keep the version. */
    private final @Nullable LabelledContents labelled;
    /** Null at the latest version. */
    private final @Nullable ClosedFiles closed;

    /** Creates the files of the latest version, or of a transaction. */
    ReadableFiles(NamespaceView view, String mount, Rights rights) {
        this(view, mount, rights, null, null);
    }

    ReadableFiles(NamespaceView view, String mount, Rights rights, @Nullable LabelledContents labelled,
            @Nullable ClosedFiles closed) {
        this.closed = closed;
        Set<Long> directories = rights.requireRead(mount);
        this.view = view;
        this.mount = mount;
        this.rights = rights;
        this.labelled = labelled;
        this.part = directories == null ? null : new SubtreeView(view, mount, directories, rights);
    }

    /** Runs a read, and ignores that its file, its directory or its version is gone or forbidden. */
    static void ifReadable(Runnable read) {
        try {
            read.run();
        } catch (NamespaceException e) {
            if (!UNREADABLE.contains(e.reason())) {
                throw e;
            }
        }
    }

    /** Runs an action on the files of a version, unless that version is no longer kept. The version 0 is the latest. */
    static void at(LocalNamespace all, String mount, Rights rights, long version, Consumer<ReadableFiles> action) {
        ifReadable(() -> {
            try (NamespaceView view = version == 0 ? CallGuard.latest(all) : all.view(version)) {
                action.accept(new ReadableFiles(view, mount, rights, LabelledContents.of(all, rights, view, mount),
                        rights.closedFilesAt(version)));
            }
        });
    }

    long version() {
        return view.version();
    }

    boolean lists(long directory) {
        return part == null || part.lists(directory);
    }

    /** Returns whether the fixed snapshots of the version let the user read an extent of a file that the user may read. */
    boolean isPublished(long inode, Extent extent) {
        return labelled == null || labelled.permits(inode, Content.ofExtents(extent.end(), List.of(extent)));
    }

    /** Returns whether a file of this version is private to another login, or has been made so since. */
    boolean isPrivate(Attributes file) {
        return rights.isExcludedFrom(mount, file, closed);
    }

    private boolean isVisible(long inode) {
        PrivateFilter privacy = rights.privateFiles(view, mount, closed);
        return inode > 0 && (privacy == null || !privacy.excludes(inode))
                && (part == null || part.has(inode) || view.parentsOf(mount, inode).stream().anyMatch(part::searches));
    }

    /** Passes the extents between two offsets of a file to a visitor until it returns false. An unreadable file has none. */
    void visit(long inode, long from, long to, Predicate<Extent> visitor) {
        if (from < to && isVisible(inode)) {
            ifReadable(() -> rights.asUser(() -> visitUnchecked(view, mount, inode, from, to,
                    extent -> !isPublished(inode, extent.clip(from, to)) || visitor.test(extent))));
        }
    }

    /** Visits extents without checking grants, and returns whether the visitor has accepted all. */
    static boolean visitUnchecked(NamespaceView view, String mount, long inode, long from, long to,
            Predicate<Extent> visitor) {
        long next = from;
        do {
            ContentPage page = view.content(mount, inode, next, to - next, PAGE);
            if (!page.content().extents().stream().allMatch(visitor)) {
                return false;
            }
            next = page.next();
        } while (next != 0);
        return true;
    }

    /** Returns whether the user may read a file that has the inline data and the extents of a content. */
    boolean has(long inode, Content content) {
        return content.data().length == 0
                ? content.extents().stream().allMatch(extent -> has(inode, extent))
                : isVisible(inode) && Arrays.equals(content.data(),
                        rights.asUser(() -> view.content(mount, inode, 0, 0, 1)).content().data());
    }

    /** Returns whether the user may read a file that has the bytes of an extent within the extent's range. */
    boolean has(long inode, Extent extent) {
        BlobRanges wanted = new BlobRanges();
        wanted.add(extent);
        visit(inode, extent.offset(), extent.end(), stored -> {
            wanted.remove(stored);
            return true;
        });
        return wanted.blobs().isEmpty();
    }
}
