package io.nokv.fsmeta.api;

import java.util.List;

/** The path of a directory, as the names that lead to it from the existing directory {@code start}. */
public record DirectoryPath(long start, List<FileName> names) {
    /**
     * The result of resolving a path.
     *
     * @param inode 0 if the path leads to no directory
     * @param isVerified false if the number comes from a cache and the directory may have been removed, so that another one may have the path
     */
    public record Resolved(long inode, boolean isVerified) {
        public static final Resolved ABSENT = new Resolved(0, true);
    }
}
