package io.nokv.fsmeta.api;

/**
 * What a {@link Quota} is about, as one number: the inode of a directory, or, below 0, all that a user or a group owns in the mount.
 */
public final class QuotaScope {
    private static final long GROUPS = 1L << 32;

    /** In {@link Namespace#quota}, the uid that is assigned to the calling database user, or else uid 0. */
    public static final long OWN_USER = -4 * GROUPS;
    /** The corresponding primary group. */
    public static final long OWN_GROUP = OWN_USER - 1;

    private QuotaScope() {}

    /** Replaces {@link #OWN_USER} and {@link #OWN_GROUP} by the scopes of an owner, and returns any other scope unchanged. */
    public static long resolve(long scope, int uid, int gid) {
        return scope == OWN_USER ? ofUser(uid) : scope == OWN_GROUP ? ofGroup(gid) : scope;
    }

    /** @param uid unsigned */
    public static long ofUser(int uid) {
        return -1 - Integer.toUnsignedLong(uid);
    }

    /** @param gid unsigned */
    public static long ofGroup(int gid) {
        return -1 - GROUPS - Integer.toUnsignedLong(gid);
    }

    /** Whether it is a user or a group. */
    public static boolean isOwner(long scope) {
        return scope < 0 && scope >= -2 * GROUPS;
    }

    public static boolean isUser(long scope) {
        return scope < 0 && scope >= -GROUPS;
    }

    /** The uid or gid, from 0 to 4294967295. */
    public static long owner(long scope) {
        return -1 - scope - (isUser(scope) ? 0 : GROUPS);
    }

    /** For messages. */
    public static String describe(long scope) {
        return !isOwner(scope)
                ? "below directory " + scope
                : (isUser(scope) ? "of user " : "of group ") + owner(scope);
    }
}
