package io.nokv.fsmeta.api;

/**
 * What du(1) sums of a directory with everything below: each inode once, however many names it has.
 *
 * @param files inodes that are no directory
 * @param directories itself included
 * @param bytes sum of the sizes, its own included
 * @param allocatedBytes the sum of the known {@linkplain SourceFacts#allocatedBytes allocated bytes}, its own included
 */
public record DiskUsage(long files, long directories, long bytes, long allocatedBytes) {
    public DiskUsage(long files, long directories, long bytes) {
        this(files, directories, bytes, 0);
    }
}
