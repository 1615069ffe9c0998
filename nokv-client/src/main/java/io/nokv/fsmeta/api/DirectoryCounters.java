package io.nokv.fsmeta.api;

/**
 * The stored counters of one directory. They cover its own entries, but nothing below its subdirectories.
 *
 * @param hasExtraNames whether an entry is an additional name of a hard-linked inode. The sizes then omit that entry
 */
public record DirectoryCounters(long directory, long entries, long subdirectories, long bytes, long allocatedBytes,
        boolean hasExtraNames) {}
