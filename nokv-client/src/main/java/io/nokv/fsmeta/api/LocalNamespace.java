package io.nokv.fsmeta.api;

import java.util.List;
import java.util.function.Predicate;

/** The namespace beside its store: transactions held open by the caller and the scans that SQL is made of. Thread-safe. */
public interface LocalNamespace extends Namespace {
    /** A transaction that reads at {@link #readVersion}. Close it. */
    default NamespaceTxn begin() {
        return begin(0);
    }

    /** A transaction that reads at {@code version} (0: as {@link #begin()}); fails as {@link #view}. Close it. */
    NamespaceTxn begin(long version);

    /** Scans at {@code version} (0: latest, fixed once here). VERSION_TOO_OLD, VERSION_IN_FUTURE. Close it. */
    NamespaceView view(long version);

    /** Who may use the database. */
    Users users();

    StoredViews storedViews();

    ColumnIndexes columnIndexes();

    /**
     * As {@link #setQuota}, but only if the quota still has the limits of {@code expected}. Two limits of 0 mean that there is no quota.
     *
     * @return false if the limits differ; nothing has changed then
     */
    boolean compareAndSetQuota(Quota expected, long limitBytes, long limitInodes);

    /** Returns the objects of a mount whose directories were removed, by kind and directory. It needs a superuser. */
    List<DetachedObject> detachedObjects(String mount);

    /**
     * Drops the detached quota, schedule and source of a directory, and returns them. It needs a superuser.
     *
     * @throws NamespaceException NOT_FOUND if the directory has none
     */
    List<DetachedObject> dropDetached(String mount, long directory);

    /** Returns whether the database has the marker of PostgreSQL mode, which its creation or migration writes. */
    default boolean isPostgresMode() {
        return isPostgresMode(0);
    }

    /** Works like {@link #isPostgresMode()} at a version, or at the latest version for 0. */
    boolean isPostgresMode(long version);

    /**
     * Stores PostgreSQL mode permanently. It needs a superuser. Idempotent.
     *
     * @throws NamespaceException UNSUPPORTED until all nodes of a cluster run release 0.6.0 or later
     */
    void enablePostgresMode();

    /** Returns whether the stored definitions that name no rules for regular expressions have those of release 0.6.0. */
    default boolean usesRe2() {
        return false;
    }

    /** Stores the value of {@link #usesRe2}. It needs a superuser. */
    void setUsesRe2(boolean usesRe2);

    VersionLeases versionLeases();

    AdvisoryLockSource rowLocks();

    /** Versions below this are refused. */
    long safePoint();

    /** Whether this is a replica for reads: every change is READ_ONLY. */
    default boolean isReadOnly() {
        return false;
    }

    /** Calls the overload with a TTL, whose default calls this one. An implementation must override one of the two. */
    @Override
    default SnapshotInfo snapshotSubtree(String mount, long rootInode, String label) {
        return snapshotSubtree(mount, rootInode, label, 0);
    }

    /** Returns the kinds of private entries that a mount may have at any version that this server has read. It rarely reads a row. */
    default PrivateEntries privateEntries(String mount) {
        return PrivateEntries.NONE;
    }

    /** Returns whether a mount has got {@link MountOption#PRIVATE_FILES} from an upgrade. Its versions without the option then have no private entries. */
    boolean sharesHistory(String mount);

    /**
     * Returns a test for the files of an earlier version that another login than {@code login} has made private since. The test is for one thread.
     *
     * @param version the version whose fixed snapshots exempt their files, or 0
     */
    Predicate<Attributes> closedFiles(String mount, long version, long login);
}
