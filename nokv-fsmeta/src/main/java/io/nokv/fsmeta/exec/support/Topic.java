package io.nokv.fsmeta.exec.support;

import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.Txn;

/**
 * The kinds of rows that executors cache or wait for. A commit that changes such rows announces the topic, which tells every executor of the store; see
 * {@link CommitLog#lastChange}. The codes travel between nodes and must not change.
 */
public enum Topic {
    /** Accompanies every topic that starts background work, so that an idle executor compares one number. Of mount 0. */
    BACKGROUND(0, false),
    /** The names of the mounts. Of mount 0. */
    REGISTRY(1, true),
    /** The users. Of mount 0. */
    USERS(2, false),
    /** The row of a mount, and with it the quotas and the scopes and authorities around each directory. */
    SETTINGS(3, true),
    /** The removed trees, and which directories are in them; also the start of a large restore. */
    TRASH(4, true),
    /** The open files without a name. */
    ORPHANS(5, false),
    SESSION_STARTS(6, true),
    SESSION_ENDS(7, true),
    /** File locks that a node has released while another node may have waiters. */
    LOCKS(8, true),
    /** The parents of directories. */
    MOVES(9, false),
    /** Never announced. Its mark moves only when the timestamp service restarts, that is, after an outage. Of mount 0. */
    RESTARTS(10, false),
    /** Announced when a leader grants its first explicit row lock. The topic belongs to mount 0. */
    ROW_LOCKS(30, false),
    /** The start of a period in which a cluster may have directory leases. The topic belongs to mount 0. */
    LEASES_BEGIN(31, false),
    /** The end of a period in which a cluster may have directory leases. The topic belongs to mount 0. */
    LEASES_END(32, false),
    /** The commit of a serializable transaction. The topic belongs to mount 0. */
    SERIAL_COMMITS(34, false),
    /** The holds of backups. The topic belongs to mount 0. */
    HOLDS(27, false),
    /** The definitions and grants of a mount's tables and views. */
    CATALOG(17, false),
    /** A request to build the subtree totals of a mount. */
    TOTALS(40, true),
    /** The settings of journals. A change announces it of mount 0 and of its own mount. */
    JOURNALS(25, true),
    /** A new snapshot that expires. */
    EXPIRING_SNAPSHOTS(20, true),
    /** A new snapshot with a label. */
    SNAPSHOT_LABELS(23, false),
    /** A new or retired fixed snapshot. */
    FIXED_SNAPSHOTS(33, false),
    /** A snapshot that a transaction has created of its own commit. */
    COMMIT_LABELS(46, true),
    /** A new or changed snapshot schedule. */
    SNAPSHOT_SCHEDULES(24, true),
    /** Key spaces or sequences that a table no longer lists. */
    DROPPED_TABLES(44, true),
    /** A new or ended lease on a version. A new one is also announced of mount 0. */
    VERSION_LEASES(47, true),
    /** The end of a snapshot whose version has an overlay. */
    OVERLAYS(38, true),
    /** A new draft. */
    DRAFTS(37, true),
    /** The versions of a mount whose blobs are kept. */
    HORIZON(21, false),
    /** The pinned versions below the horizon of a mount. */
    HORIZON_PINS(29, false),
    /** The start of the removal of an anchor. */
    ANCHORS(26, false),
    /** The listing of an anchor. */
    NEW_ANCHORS(28, false),
    /** The first upload of a mount, which starts its blob collector. */
    FIRST_UPLOAD(22, true);

    private static final int CODE_BITS = 8;
    /** Sessions are spread over this many topics, so that the end of one disturbs few others. Their codes follow this number. */
    private static final int SESSION_SHARES = 64;

    /** Directories and symlinks are spread over 2 to the power of this many topics. Their codes follow that number. */
    private static final int PATH_SHARE_BITS = 7;

    /** Removed directories are spread over 2 to the power of this many topics. Their codes start at {@link #FIRST_REMOVAL_CODE}. */
    private static final int REMOVAL_SHARE_BITS = 4;
    private static final int FIRST_REMOVAL_CODE = 48;

    private final int code;
    private final boolean startsWork;

    Topic(int code, boolean startsWork) {
        this.code = code;
        this.startsWork = startsWork;
    }

    /** Returns the store's number for this topic of a mount. */
    public long of(long mount) {
        return (mount << CODE_BITS) | code;
    }

    /** Returns the store's number for the topic that the end of a session announces. */
    public static long ofSession(long mount, long session) {
        return (mount << CODE_BITS) | (SESSION_SHARES + (session >>> 1) % SESSION_SHARES);
    }

    /** Returns the store's number for the topic that is announced when paths through a directory or symlink may get another outcome. */
    public static long ofPathComponent(long mount, long inode) {
        return share(mount, inode, 1 << PATH_SHARE_BITS, PATH_SHARE_BITS);
    }

    /** Returns the store's number for the topic that the removal of an empty directory announces, unless the store is distributed. */
    public static long ofDirectoryRemoval(long mount, long directory) {
        return share(mount, directory, FIRST_REMOVAL_CODE, REMOVAL_SHARE_BITS);
    }

    /** Returns the change that a store's topic number stands for, as the object of "conflict with". */
    static String describe(long topic) {
        long code = topic & ((1 << CODE_BITS) - 1);
        if (code >= 1 << PATH_SHARE_BITS) {
            return "a concurrent change of a directory or symlink on a path";
        }
        if (code >= SESSION_SHARES) {
            return "the concurrent end of a session";
        }
        if (code == SERIAL_COMMITS.code) {
            return "the commits of other serializable transactions";
        }
        return code == SETTINGS.code
                ? "a concurrent change of the mount's quotas, indexes or subtree authorities"
                : code == USERS.code ? "a concurrent change of the users" : "a concurrent change of the mount";
    }

    private static long share(long mount, long inode, int firstCode, int bits) {
        return (mount << CODE_BITS) | firstCode | ((inode * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - bits));
    }

    public void announce(Txn txn, long mount) {
        txn.announce(of(mount));
        if (startsWork) {
            txn.announce(BACKGROUND.of(Keys.SYSTEM_MOUNT));
        }
    }
}
