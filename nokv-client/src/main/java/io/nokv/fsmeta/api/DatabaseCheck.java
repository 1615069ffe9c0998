package io.nokv.fsmeta.api;

import org.jspecify.annotations.Nullable;

/**
 * The totals of a consistency check of all mounts.
 *
 * @param version the version that was checked
 * @param bytes the sum of the sizes of all inodes
 * @param findings the number of inconsistencies
 */
public record DatabaseCheck(long version, long mounts, long directories, long inodes, long entries, long bytes,
        long findings) {
    /**
     * An inconsistency.
     *
     * @param kind a name in lower case, such as {@code link_count}
     * @param inode the inode or directory concerned; 0 for the mount
     * @param name the entry concerned, if any
     */
    public record Finding(String kind, String mount, long inode, @Nullable FileName name, String detail) {}
}
