package io.nokv.fsmeta.api;

/**
 * The attributes of an inode. Times are nanoseconds since the Unix epoch.
 *
 * @param mode permission bits, 0 to 07777; the type is beside it
 * @param linkCount names of a file; 2 + subdirectories for a directory
 * @param size bytes; for a symlink the length of its target; for a directory whatever was set, 0 at first
 * @param rdev device number of a device inode, else 0
 * @param version the version that last changed this inode; 0 for a change of the reading transaction itself
 * @param target the target of a symlink, else null
 * @param facts {@link SourceFacts#NONE} unless an import or a listing has stored some
 * @param creator {@link Creator#NONE} in the results of a scan of columns, and in those of a server before 0.10.0
 */
public record Attributes(long inode, FileType type, int mode, int uid, int gid, long linkCount, long size, long rdev,
        long atimeNs, long mtimeNs, long ctimeNs, long createdNs, long version, byte[] target, SourceFacts facts,
        Creator creator) {
    public Attributes(long inode, FileType type, int mode, int uid, int gid, long linkCount, long size, long rdev,
            long atimeNs, long mtimeNs, long ctimeNs, long createdNs, long version, byte[] target, SourceFacts facts) {
        this(inode, type, mode, uid, gid, linkCount, size, rdev, atimeNs, mtimeNs, ctimeNs, createdNs, version, target,
                facts, Creator.NONE);
    }

    public Attributes(long inode, FileType type, int mode, int uid, int gid, long linkCount, long size, long rdev,
            long atimeNs, long mtimeNs, long ctimeNs, long createdNs, long version, byte[] target) {
        this(inode, type, mode, uid, gid, linkCount, size, rdev, atimeNs, mtimeNs, ctimeNs, createdNs, version, target,
                SourceFacts.NONE);
    }

    public boolean isDirectory() {
        return type == FileType.DIRECTORY;
    }

    /**
     * Returns the link count that SQL shows. It includes the names that an imported file has only in its source, and is
     * never less than {@link #linkCount}.
     */
    public long totalLinkCount() {
        return isDirectory() ? linkCount : Math.max(linkCount, facts.linkCount());
    }

    /** Returns whether the inode is private to another login than {@code login}, on a mount with {@link MountOption#PRIVATE_FILES}. */
    public boolean excludes(long login) {
        return creator.excludes(login, mode);
    }

    /** Returns whether this is a file that another login than {@code login} can make private, together with its earlier versions. */
    public boolean mayBeClosedTo(long login) {
        return type == FileType.FILE && creator.excludes(login, 0);
    }
}
