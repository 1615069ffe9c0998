package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.base.tree.PathOrderWalk;
import io.nokv.base.tree.TreeWalk.Step;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.TreeRange.Directories;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.record.inode.DentryRecord;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The keys of a {@link TreeRange} in order. A file has its key at its entry, and a directory at the place where the walk enters it. Not thread-safe. */
final class SubtreeKeys {
    /** A file or a directory with its key. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Leaf(byte[] key, Found found) {}

    private final NamespaceReads reads;
    private final TreeRange range;
    /** The login to which the private directories of others look empty, or {@link Principals#NO_ID}. */
    private final long login;
    /** The first key that is not wanted; null for none. */
    private final byte @Nullable [] end;
    private final PathOrderWalk<DentryListing> walk;

    /** Fails with NOT_FOUND or NOT_A_DIRECTORY for {@code directory}. */
    SubtreeKeys(NamespaceReads reads, long directory, TreeRange range, long login) {
        reads.requireDirectory(directory);
        this.login = login;
        this.reads = range.directories() == Directories.GROUPS ? reads : TreeReadAhead.of(reads, 0);
        this.range = range;
        byte[] prefixEnd = range.prefix().length == 0 ? null : Bytes.prefixEnd(range.prefix());
        byte[] start = Arrays.compareUnsigned(range.start(), range.prefix()) < 0 ? range.prefix() : range.start();
        this.end = range.end().length == 0 || (prefixEnd != null && Arrays.compareUnsigned(prefixEnd, range.end()) < 0)
                ? prefixEnd
                : range.end();
        // The listings get no upper bound, because they must show whether a directory is empty.
        this.walk = new PathOrderWalk<>(reads.mountName, DentryListing.from(this.reads, directory, start), 0);
    }

    /** Returns null at the end. */
    @Nullable
    Leaf next() {
        for (Step step = walk.next(); step != Step.END; step = walk.next()) {
            DentryListing listing = walk.listing();
            Leaf leaf = leafOf(step, listing);
            if (leaf != null && end != null && Arrays.compareUnsigned(leaf.key, end) >= 0) {
                walk.close();
            } else if (leaf != null && step == Step.ENTER && isHidden(leaf.found)) {
                walk.prune();
                if (listing.bounds().from().length == 0) {
                    return leaf;
                }
            } else if (leaf != null && (step != Step.ENTER || isReportedOnEntering(leaf, listing.bounds().from()))) {
                return leaf;
            }
        }
        return null;
    }

    private boolean isHidden(@Nullable Found directory) {
        return login != Principals.NO_ID && directory != null
                && directory.record() instanceof DentryRecord.Embedded embedded
                && embedded.body().creator().excludes(login, embedded.body().mode());
    }

    /** Returns the key that a step may report, or null. */
    private @Nullable Leaf leafOf(Step step, DentryListing listing) {
        if (step == Step.ENTRY) {
            return listing.dentry().isDirectory() ? null : new Leaf(listing.entryPath(), listing.dentry());
        }
        Found self = listing.self();
        boolean mayReport = step == Step.ENTER
                || (listing.wasEmpty() && !isHidden(self) && range.directories() != Directories.ALL);
        return self != null && mayReport ? new Leaf(listing.path(), self) : null;
    }

    /**
     * Returns whether the directory that the walk has just entered is a key. It prunes a directory that is a group.
     *
     * @param start the start of the range relative to the directory; empty if the range starts before it
     */
    private boolean isReportedOnEntering(Leaf directory, byte[] start) {
        if (range.directories() == Directories.GROUPS && directory.key.length > range.prefix().length) {
            walk.prune();
            return hasAny(directory, start);
        }
        return range.directories() == Directories.ALL && start.length == 0;
    }

    /** Returns whether the range has a key below the directory. That needs a read only if the range starts or ends there. */
    private boolean hasAny(Leaf directory, byte[] start) {
        byte[] last = end != null && Bytes.startsWith(end, directory.key)
                ? Arrays.copyOfRange(end, directory.key.length, end.length)
                : Bytes.EMPTY;
        if (last.length == 0 && start.length == 0) {
            return true;
        }
        long inode = directory.found.inode();
        return new SubtreeKeys(reads, inode, new TreeRange(Bytes.EMPTY, start, last, Directories.EMPTY), login)
                .next() != null
                || (start.length == 0 && reads.requireDirectory(inode).state().entries() == 0);
    }
}
