package io.nokv.load.tree;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The rules in which the sources of a {@link TreeWriter} differ. The writer calls these methods from several threads. */
public interface TreeSource {
    /** The ways to delete an entry that the source lacks. */
    enum Deletion {
        /** Deletes each entry immediately. */
        PERMANENT,
        /** Moves a directory to the trash, and deletes a file immediately. */
        TRASH_DIRECTORIES,
        /** Moves files and directories to the trash. */
        TRASH_ALL
    }

    /** Receives an entry that is skipped, because only a deletion could make room for it. */
    void conflict(PathEntry entry, String cause);

    /** Receives an entry that is skipped, because a {@linkplain ProtectedEntries protected entry} has its path. */
    default void blocked(PathEntry entry, String cause) {
        conflict(entry, cause);
    }

    /** Receives the labels that have returned to an inode from the {@link KeptLabels}. */
    default void received(long inode, List<Xattr> labels) {}

    /** Returns the position of an entry in the input, for messages, or an empty string. */
    default String place(PathEntry entry) {
        return "";
    }

    /** Returns whether a different ctime alone causes an update. */
    default boolean comparesCtime() {
        return false;
    }

    /** Returns whether a ctime of the source differs from the stored one, if {@link #comparesCtime}. */
    default boolean isOtherCtime(long ofSourceNs, long storedNs) {
        return ofSourceNs != storedNs;
    }

    /** Returns the entries that the writer may delete now, of those that the source lacks. The keys are {@link BytePaths}. */
    default Map<String, Entry> deletable(Map<String, Entry> absent) {
        return absent;
    }

    /**
     * Receives a stored entry that has labels, or may have some below it, when another file takes its path. Its own file may have been moved
     * elsewhere. It is called only if the source {@link #keepsLabels}.
     *
     * @param heir the inode that has the labels afterwards, if they are {@linkplain Displacement#INHERITED inherited}. If that inode is
     *     new, there is a call with 0 before it is created, and another afterwards.
     */
    default void displaces(String path, Entry stored, List<Xattr> labels, Displacement how, long heir) {}

    /**
     * Returns those of the stored directories that the writer must leave as they are, although other files have taken their paths.
     *
     * @param areDeleted whether the other files are no directories, so that the stored trees would be deleted
     */
    default Set<String> defer(Map<String, Entry> displaced, boolean areDeleted) {
        return Set.of();
    }

    /** Receives a directory whose stored entry has another identity, before anything is written there. It may throw to end the work. */
    default void checkSuccessor(PathEntry successor, Entry stored) {}

    /** Returns whether a stored directory is known to stand for the parent of the source's top. */
    default boolean isParentOfTop(Attributes stored) {
        return false;
    }

    /** Returns whether a path is in a result of {@link #defer}, so that its entry stands for another file. */
    default boolean isDeferred(String path) {
        return false;
    }

    /** Runs before each transaction that writes entries, so that the source can store the entries that {@link #displaces} has received. */
    default void beforeCommit() {}

    /** Returns whether the file system of an entry keeps its inode numbers when it is mounted again. */
    default boolean hasStableInodes(PathEntry entry) {
        return false;
    }

    /** Returns whether the source now passes only a few entries of each directory, so that listing the stored directories would not pay. Such a source prunes no directory. */
    default boolean isSparse() {
        return false;
    }

    /** Returns whether a directory replaces a stored file even without {@link LoadOptions#delete}. */
    default boolean replacesFilesByDirectories() {
        return false;
    }

    /** Returns whether {@link #displaces} receives the {@linkplain ImportedXattrs#labels labels} of replaced entries. */
    default boolean keepsLabels() {
        return false;
    }

    /** Returns the extended attributes that are removed from a stored entry if the source's entry lacks them. */
    default Set<XattrName> managedXattrs() {
        return Set.of();
    }

    /** Adjusts {@link PathEntry#content} to the content that the file has in the namespace, before the two are compared. */
    default void adjustContent(PathEntry entry, Content stored) {}

    /**
     * Returns whether a stored directory stands for a file system that is no longer mounted there. The writer then keeps its attributes. With
     * {@link LoadOptions#delete}, it changes nothing below it either. The thread that passes the entries calls this method.
     *
     * @param hasSameParent whether the stored parent has the identity of the parent in the source
     */
    default boolean isUnmounted(PathEntry entry, Attributes stored, boolean hasSameParent) {
        return false;
    }

    /** Returns whether the source has a directory only while it has a key below it. A protected directory is then emptied instead of deleted. */
    default boolean impliesDirectories() {
        return false;
    }

    default Deletion deletion() {
        return Deletion.PERMANENT;
    }

    /** Handles a deletion that failed because another client has changed the entry. The writer continues unless this method throws. */
    default void deletionFailed(NamespaceException failure) {
        throw failure;
    }
}
