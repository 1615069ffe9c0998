package io.nokv.fsmeta.api;

/**
 * What a create asks for; the server numbers the inode.
 *
 * @param times null: all times are the time of the commit; else {atime, mtime, ctime} in nanoseconds, as an import sets them
 * @param target required for a symlink (1 to 4,095 bytes), else null
 * @param inheritsGroup whether a parent with the setgid bit gives its group, and to a directory that bit, as in Linux. The default ACL of the
 *        parent then applies too
 * @param number 0, or the number that a restored inode keeps; see {@link MountRestore.Begin}
 * @param omitted the values that a mount with {@link MountOption#POSIX_DEFAULTS} supplies. Other mounts and earlier servers store the given ones
 * @param creator {@link Creator#CALLER} by default. Only a superuser may name another login
 */
public record NewInode(FileType type, int mode, int uid, int gid, long size, long rdev, Times times, byte[] target,
        boolean inheritsGroup, SourceFacts facts, long number, Omitted omitted, Creator creator) {
    /**
     * The values that the client has not chosen. If there are any, the default ACL of the parent applies.
     *
     * @param uid whether the parent gives its owner, unless the call has an identity
     * @param gid whether the parent gives its group, unless the call has an identity
     * @param maskedMode the permission bits that a umask has removed from the mode. A default ACL replaces the umask, and can grant them
     */
    public record Omitted(boolean uid, boolean gid, int maskedMode) {
        public static final Omitted NONE = new Omitted(false, false, 0);
        /** The bits that the usual modes 0644 and 0755 lack. */
        public static final int USUAL_UMASK = 0022;

        public boolean isEmpty() {
            return !uid && !gid && maskedMode == 0;
        }
    }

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

    public NewInode(FileType type, int mode, int uid, int gid, long size, long rdev, Times times, byte[] target,
            boolean inheritsGroup, SourceFacts facts, long number) {
        this(type, mode, uid, gid, size, rdev, times, target, inheritsGroup, facts, number, Omitted.NONE);
    }

    public NewInode(FileType type, int mode, int uid, int gid, long size, long rdev, Times times, byte[] target,
            boolean inheritsGroup, SourceFacts facts, long number, Omitted omitted) {
        this(type, mode, uid, gid, size, rdev, times, target, inheritsGroup, facts, number, omitted, Creator.CALLER);
    }

    public NewInode withCreator(Creator given) {
        return new NewInode(type, mode, uid, gid, size, rdev, times, target, inheritsGroup, facts, number, omitted,
                given);
    }

    public NewInode omitting(Omitted values) {
        return new NewInode(type, mode, uid, gid, size, rdev, times, target, inheritsGroup, facts, number, values,
                creator);
    }

    /** Returns a copy that leaves the owner and the group to the server, and keeps its mode as an upper limit. */
    public NewInode omittingOwner() {
        return inheritingGroup().omitting(new Omitted(true, true, omitted.maskedMode));
    }

    /** Returns a copy that leaves the owner and the group to the server, and whose mode is the result of the umask 022. */
    public NewInode omittingAll() {
        return inheritingGroup().omitting(new Omitted(true, true, Omitted.USUAL_UMASK));
    }

    public NewInode withNumber(long kept) {
        return new NewInode(type, mode, uid, gid, size, rdev, times, target, inheritsGroup, facts, kept, omitted,
                creator);
    }

    public NewInode withFacts(SourceFacts given) {
        return new NewInode(type, mode, uid, gid, size, rdev, times, target, inheritsGroup, given, number, omitted,
                creator);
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
        return new NewInode(type, mode, uid, gid, size, rdev, times, target, true, facts, number, omitted, creator);
    }
}
