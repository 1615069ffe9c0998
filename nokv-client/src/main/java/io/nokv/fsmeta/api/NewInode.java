package io.nokv.fsmeta.api;

/**
 * What a create asks for; the server numbers the inode.
 *
 * @param times null: all times are the time of the commit; else {atime, mtime, ctime} in nanoseconds, as an import sets them
 * @param target required for a symlink (1 to 4,095 bytes), else null
 * @param inheritsGroup whether a parent with the setgid bit gives its group, and to a directory that bit, as in Linux. The default ACL of the
 *        parent then applies too
 * @param number 0, or the number that a restored inode keeps; see {@link MountRestore.Begin}
 */
public record NewInode(FileType type, int mode, int uid, int gid, long size, long rdev, Times times, byte[] target,
        boolean inheritsGroup, SourceFacts facts, long number) {
    /** Nanoseconds since the epoch. */
    public record Times(long atimeNs, long mtimeNs, long ctimeNs) {}

    public NewInode(FileType type, int mode, int uid, int gid, long size, long rdev, Times times, byte[] target) {
        this(type, mode, uid, gid, size, rdev, times, target, false);
    }

    public NewInode(FileType type, int mode, int uid, int gid, long size, long rdev, Times times, byte[] target,
            boolean inheritsGroup) {
        this(type, mode, uid, gid, size, rdev, times, target, inheritsGroup, SourceFacts.NONE);
    }

    public NewInode(FileType type, int mode, int uid, int gid, long size, long rdev, Times times, byte[] target,
            boolean inheritsGroup, SourceFacts facts) {
        this(type, mode, uid, gid, size, rdev, times, target, inheritsGroup, facts, 0);
    }

    public NewInode withNumber(long kept) {
        return new NewInode(type, mode, uid, gid, size, rdev, times, target, inheritsGroup, facts, kept);
    }

    public NewInode withFacts(SourceFacts given) {
        return new NewInode(type, mode, uid, gid, size, rdev, times, target, inheritsGroup, given, number);
    }

    public static NewInode file(int mode) {
        return new NewInode(FileType.FILE, mode, 0, 0, 0, 0, null, null);
    }

    public static NewInode directory(int mode) {
        return new NewInode(FileType.DIRECTORY, mode, 0, 0, 0, 0, null, null);
    }

    public static NewInode symlink(byte[] target) {
        return new NewInode(FileType.SYMLINK, 0777, 0, 0, target.length, 0, null, target);
    }

    /** The same with the group of its parent, when that has the setgid bit. */
    public NewInode inheritingGroup() {
        return new NewInode(type, mode, uid, gid, size, rdev, times, target, true, facts, number);
    }
}
