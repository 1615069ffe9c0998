package io.nokv.fsmeta.api;

/**
 * What setting a tree back took.
 *
 * @param changes made; 0 when nothing differed
 * @param missing files that are not what they were, because their inodes are gone or have left the tree
 */
public record RestoreResult(long changes, long missing) {
    /** The policy for a file without content references whose inode was deleted or moved out of the tree. */
    public enum Missing {
        /** Nothing is restored: NOT_FOUND. */
        REFUSE,
        /** The others are restored. What has the file's name now stays. */
        SKIP,
        /** A new inode with the same attributes takes its place. Who keeps contents by inode number has none for it. */
        RECREATE
    }
}
