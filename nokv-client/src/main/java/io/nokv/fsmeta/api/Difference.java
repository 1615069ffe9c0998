package io.nokv.fsmeta.api;

import java.util.Set;

/**
 * How a name, or what it names, differs between two versions of a directory's tree. An inode is the same one whatever it is called: a name
 * that another inode took over is {@link Kind#REMOVED} for the one and {@link Kind#CREATED} for the other.
 *
 * @param pathBefore relative to the directory, without a leading '/', empty for the directory itself; null when there was no such name
 * @param pathAfter the same of the later version
 * @param before the inode as it was; null when it had no name in the tree
 * @param after the same of the later version
 * @param changes what else differs; of an inode with several names it stands with one of them
 */
public record Difference(Kind kind, long inode, byte[] pathBefore, byte[] pathAfter, Attributes before,
        Attributes after, Set<Change> changes) {
    /** What happened to the name. */
    public enum Kind {
        /** The first name of an inode that was not in the tree. */
        CREATED,
        /** The name is gone, perhaps not the inode's only one. */
        REMOVED,
        /** A further name. */
        LINKED,
        /** The name is another one, or in another directory. What is below a directory that was renamed is not told for that. */
        RENAMED,
        /** The same name, in a directory that may have been renamed, of an inode that changed. */
        CHANGED
    }

    /**
     * What can change of an inode. Times of access are not compared, nor what moves by itself: ctime, the link count, and the mtime of a
     * directory, which moves when entries come or go.
     */
    public enum Change {
        SIZE, MODE, UID, GID, MTIME, XATTRS, CONTENT
    }

    /**
     * Returns whether two files of {@link Namespace#diffTrees} have the same checksum, and differ only in their mtimes and in where their bytes are stored.
     * Both trees must name their versions.
     */
    public boolean isRewriteOfSameBytes(Contents contents, TreeRef first, TreeRef second) {
        if (kind != Kind.CHANGED || after.type() != FileType.FILE
                || !Set.of(Change.CONTENT, Change.MTIME).containsAll(changes)) {
            return false;
        }
        String checksum = contents.read(first.mount(), before.inode(), 0, 0, 1, first.version()).content().checksum();
        return !checksum.isEmpty() && checksum
                .equals(contents.read(second.mount(), after.inode(), 0, 0, 1, second.version()).content().checksum());
    }

    /** The one that is there, rather that of the later version. */
    public Attributes attributes() {
        return after != null ? after : before;
    }
}
