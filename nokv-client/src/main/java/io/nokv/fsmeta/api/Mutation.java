package io.nokv.fsmeta.api;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A change of the namespace, atomic by itself. Inode arguments may be {@link #resultOf} inside
 * {@link Namespace#transact}. What each does on missing, present and wrong kind is said at its record; all answer
 * MOUNT_NOT_FOUND, MOUNT_RETIRED, NOT_FOUND for a missing parent, NOT_A_DIRECTORY for a parent of another type.
 */
public sealed interface Mutation extends Operation {
    /** Stands for the inode of the result of step {@code index} (from 0) of the same transaction. */
    static long resultOf(int index) {
        return -1L - index;
    }

    /** Makes an inode of any type with one name. ALREADY_EXISTS, QUOTA_EXCEEDED, TOO_MANY_LINKS (subdirectories). */
    record Create(String mount, long parent, FileName name, NewInode inode) implements Mutation {}

    /**
     * Changes the given attributes; null leaves one alone. ctime becomes the time of the commit unless given. NOT_FOUND
     * when the inode does not exist; QUOTA_EXCEEDED when {@code size} grows past one.
     *
     * @param facts replaces all stored facts; null keeps those that {@linkplain SourceFacts#after remain true}
     */
    record SetAttr(String mount, long inode, Integer mode, Integer uid, Integer gid, Long size, Long atimeNs,
            Long mtimeNs, Long ctimeNs, Set<SetAttrOption> options, @Nullable SourceFacts facts) implements Mutation {
        public SetAttr(String mount, long inode, Integer mode, Integer uid, Integer gid, Long size, Long atimeNs,
                Long mtimeNs, Long ctimeNs, Set<SetAttrOption> options) {
            this(mount, inode, mode, uid, gid, size, atimeNs, mtimeNs, ctimeNs, options, null);
        }

        public SetAttr(String mount, long inode, Integer mode, Integer uid, Integer gid, Long size, Long atimeNs,
                Long mtimeNs, Long ctimeNs) {
            this(mount, inode, mode, uid, gid, size, atimeNs, mtimeNs, ctimeNs, Set.of());
        }

        /** The same with these options alone. */
        public SetAttr with(SetAttrOption... chosen) {
            return new SetAttr(mount, inode, mode, uid, gid, size, atimeNs, mtimeNs, ctimeNs, Set.of(chosen), facts);
        }

        /** The same of another inode. */
        public SetAttr of(long other) {
            return new SetAttr(mount, other, mode, uid, gid, size, atimeNs, mtimeNs, ctimeNs, options, facts);
        }

        public SetAttr withFacts(@Nullable SourceFacts given) {
            return new SetAttr(mount, inode, mode, uid, gid, size, atimeNs, mtimeNs, ctimeNs, options, given);
        }

        /** Returns a {@linkplain SetAttrOption#REFRESH refresh}. Null keeps the stored value. */
        public static SetAttr refresh(String mount, long inode, @Nullable Long atimeNs, @Nullable SourceFacts facts) {
            return new SetAttr(mount, inode, null, null, null, null, atimeNs, null, null, Set.of(SetAttrOption.REFRESH),
                    facts);
        }

        public boolean has(SetAttrOption option) {
            return options.contains(option);
        }
    }

    /** What {@link SetAttr} takes from the moment of the change, so that two clients at once do not undo each other. */
    enum SetAttrOption {
        /** {@code size} is the least: a larger one stays. For whoever has written up to there. */
        SIZE_AT_LEAST,
        /** atime becomes the server's present time. */
        ATIME_NOW,
        /** mtime becomes the server's present time. */
        MTIME_NOW,
        /**
         * Stores only the atime and the facts, as an observation of the source. The inode keeps its ctime and its version, and no event is sent. A
         * concurrent transaction on the inode does not conflict with it, unless the allocated bytes change.
         */
        REFRESH
    }

    /** A further name for a non-directory. IS_A_DIRECTORY for a directory, ALREADY_EXISTS, TOO_MANY_LINKS. */
    record Link(String mount, long inode, long parent, FileName name) implements Mutation {}

    /** Removes a name of a non-directory; the inode goes with its last name. IS_A_DIRECTORY, NOT_FOUND. */
    record Unlink(String mount, long parent, FileName name) implements Mutation {}

    /**
     * Binds a file to a session: when it loses its last name it keeps its inode, which {@link Namespace#getAttr} and {@link SetAttr} find, until
     * every session that has it open closes it or ends. Open already: nothing happens. SESSION_NOT_FOUND, NOT_FOUND, IS_A_DIRECTORY.
     */
    record Open(String mount, long inode, long session) implements Mutation {}

    /** Ends {@link Open}; {@code inodeRemoved} says whether the file went with it. SESSION_NOT_FOUND; NOT_FOUND when it is not open there. */
    record Close(String mount, long inode, long session) implements Mutation {}

    /** Removes an empty directory. NOT_A_DIRECTORY, NOT_EMPTY, NOT_FOUND. */
    record RemoveDir(String mount, long parent, FileName name) implements Mutation {}

    /**
     * Removes an entry with everything below in one step. It goes to a directory of its own in {@link Namespace#TRASH_INODE}, from where a
     * rename brings it back until its time has passed; what is removed in the trash is gone. NOT_FOUND, and QUOTA_EXCEEDED never.
     */
    record RemoveSubtree(String mount, long parent, FileName name) implements Mutation {}

    /**
     * Gives an entry another parent or name. INTO_ITSELF for a directory below itself; with {@link RenameMode#REPLACE}
     * an existing target of the same kind is removed (NOT_EMPTY, IS_A_DIRECTORY, NOT_A_DIRECTORY as POSIX has them);
     * two names of the same inode: nothing happens. {@code toMount} must equal {@code mount}, else CROSS_MOUNT.
     */
    record Rename(String mount, long fromParent, FileName fromName, String toMount, long toParent, FileName toName,
            RenameMode mode) implements Mutation {}

    /**
     * Sets an extended attribute; ctime becomes the time of the commit. ALREADY_EXISTS and XATTR_NOT_FOUND as {@code mode} says; TOO_LARGE above
     * 65,536 bytes, or above 1 MiB for all of the inode.
     */
    record SetXattr(String mount, long inode, XattrName name, byte[] value, XattrMode mode) implements Mutation {}

    /**
     * A change of a regular file's content, together with its size and times. It fails with NOT_FOUND, IS_A_DIRECTORY, BLOB_NOT_FOUND, CONTENT_CHANGED or
     * QUOTA_EXCEEDED.
     *
     * @param mtimeNs null for the server's time
     */
    record WriteContent(String mount, long inode, ContentChange change, @Nullable Long mtimeNs) implements Mutation {
        public WriteContent(String mount, long inode, ContentChange change) {
            this(mount, inode, change, null);
        }

        /** Returns the same change of another inode. */
        public WriteContent of(long other) {
            return new WriteContent(mount, other, change, mtimeNs);
        }
    }

    /** Takes an extended attribute away. XATTR_NOT_FOUND. */
    record RemoveXattr(String mount, long inode, XattrName name) implements Mutation {}

    /** What {@link SetXattr} asks of the attribute that may be there: as setxattr(2). */
    enum XattrMode {
        ANY, CREATE, REPLACE
    }

    /** What a rename does with an existing target. */
    enum RenameMode {
        /** rename(2). */
        REPLACE,
        /** ALREADY_EXISTS when the target exists. */
        NO_REPLACE,
        /** Both must exist and change places. */
        EXCHANGE
    }
}
