package io.nokv.fsmeta.api;

import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The namespace, as an embedded program and the gRPC client both have it. Thread-safe. Everything refused or failed is a
 * {@link NamespaceException}. {@code version} arguments: 0 means latest, else a read version or a snapshot's.
 */
public interface Namespace extends AutoCloseable {
    /** The inode of the root of every mount. */
    long ROOT_INODE = 1L << 24;

    /**
     * The root of the trash of every mount, {@code /.trash}, which is there from the first {@link Mutation.RemoveSubtree} on. No listing, scan
     * or watch of the mount has it or what is below.
     */
    long TRASH_INODE = Long.MAX_VALUE >>> 24 << 24;

    /** The extended attribute in which a directory of the trash has the path of the directory that its entry was in. */
    XattrName REMOVED_FROM = XattrName.of("user.removed_from");

    /** The inode of that directory, in decimal digits: who may see it may see what was removed there. */
    XattrName REMOVED_FROM_INODE = XattrName.of("user.removed_from_inode");

    /** @param value of {@link #REMOVED_FROM_INODE}; 0 for anything else that somebody wrote there */
    static long removedFrom(byte[] value) {
        String digits = new String(value, StandardCharsets.US_ASCII);
        return digits.matches("\\d{1,18}") ? Long.parseLong(digits) : 0;
    }

    /** The most entries a page may be asked for. */
    int MAX_PAGE = 10_000;

    // ---- releases and formats ---------------------------------------------------------------------------------

    /** Returns the capabilities of the server. A client does not cache them, because the server can be replaced. */
    default Set<Capability> capabilities() {
        return EnumSet.allOf(Capability.class);
    }

    /** Returns the user as whom the server has authenticated the caller. */
    default Login login() {
        return Login.NONE;
    }

    /** Returns the storage format of the database. */
    FormatStatus storageFormat();

    /**
     * Activates the newest storage format, so that earlier releases can no longer open the database. The mounts of earlier
     * releases then get {@link MountOption#PRIVATE_FILES}, which takes a scan of their inodes. Idempotent.
     *
     * @param keepsShared whether all existing entries stay shared, also those that {@link #checkUpgrade} lists
     * @throws NamespaceException UNSUPPORTED if a server of the database may run an earlier release; NOT_PERMITTED unless
     *         the user is an administrator
     */
    FormatStatus finalizeUpgrade(boolean keepsShared);

    default FormatStatus finalizeUpgrade() {
        return finalizeUpgrade(false);
    }

    /**
     * Returns a page of the entries of a mount that {@link #finalizeUpgrade()} would make private. Only for administrators.
     *
     * @param from 0, or the {@code next} of the previous page
     */
    UpgradeCheck checkUpgrade(String mount, long from);

    // ---- mounts -----------------------------------------------------------------------------------------------

    /** Registers a mount with its root directory; the same again is answered as it stands. INVALID_NAME, MOUNT_RETIRED. */
    Mount registerMount(String name);

    /** Final; idempotent. Reads go on, changes are refused. */
    Mount retireMount(String name);

    /** Has all entries of a retired mount removed in the background; idempotent. INVALID_ARGUMENT for a mount that is not retired. */
    Mount purgeMount(String name);

    /** MOUNT_NOT_FOUND. */
    Mount mount(String name);

    /** In name order. */
    List<Mount> mounts();

    // ---- reads ------------------------------------------------------------------------------------------------

    /** A version at which everything acknowledged so far is visible. */
    long readVersion();

    /** NOT_FOUND, NOT_A_DIRECTORY. */
    Entry lookup(String mount, long parent, FileName name, long version);

    /**
     * Walks {@code path} ("/a/b"; bytes, components as {@link FileName}) from the root; "/" is the root's entry. Symlinks on
     * the way are followed, at the end only when {@code followLast}. NOT_FOUND, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS (40), PATH_TOO_LONG.
     */
    Entry lookupPath(String mount, byte[] path, boolean followLast, long version);

    /** Resolves a path, and returns its entry with the read version. NOT_FOUND, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS, PATH_TOO_LONG. */
    Stat stat(String mount, EntryPath path, long version);

    /**
     * Resolves a path and passes the result to {@code read}, which reads the entry by its inode at that version. A user with a uid then sees the
     * entry even if its ancestors may only be searched, as in Linux.
     */
    default <T> T readByPath(String mount, EntryPath path, long version, Function<Stat, T> read) {
        return read.apply(stat(mount, path, version));
    }

    /** Resolves a path, and reads further parts of its entry at the same version. */
    default Stat stat(String mount, EntryPath path, Set<Stat.Part> parts, long version) {
        return readByPath(mount, path, version, found -> {
            long inode = found.entry().inode();
            return new Stat(found.entry(),
                    parts.contains(Stat.Part.XATTRS) ? listXattrs(mount, inode, found.version()) : List.of(),
                    parts.contains(Stat.Part.CONTENT) && found.entry().attributes().type() == FileType.FILE
                            ? contents().read(mount, inode, 0, 0, Stat.EXTENTS, found.version())
                            : null,
                    found.version());
        });
    }

    Attributes getAttr(String mount, long inode, long version);

    /**
     * One name of an inode, with attributes: of a directory the only one, so this tells its parent. The root is in itself without a name; a
     * file that lost its last name while it was open is in 0. NOT_FOUND.
     */
    Entry lookupInode(String mount, long inode, long version);

    /** The i-th answer belongs to the i-th name; null when it does not exist. At most {@link #MAX_PAGE}. */
    List<Entry> batchLookup(String mount, long parent, List<FileName> names, long version);

    /** The i-th answer belongs to the i-th inode; null when it does not exist. At most {@link #MAX_PAGE}. */
    List<Attributes> batchGetAttr(String mount, List<Long> inodes, long version);

    /** The value of an extended attribute. NOT_FOUND, XATTR_NOT_FOUND. */
    byte[] getXattr(String mount, long inode, XattrName name, long version);

    /** All extended attributes of an inode, by name. NOT_FOUND. */
    List<Xattr> listXattrs(String mount, long inode, long version);

    /**
     * Returns the result of {@link #listXattrs} for the first of 1 to {@link #MAX_PAGE} inodes, and for as many of the following ones as fit into about
     * 1 MiB. It fails as that call does for the first inode, and ends before any other inode for which it would fail.
     */
    default List<List<Xattr>> batchListXattrs(String mount, List<Long> inodes, long version) {
        return List.of(listXattrs(mount, inodes.get(0), version));
    }

    /** Entries after {@code after} (null: from the start), at most {@code limit} (1 to {@link #MAX_PAGE}). */
    NamePage readDir(String mount, long directory, FileName after, int limit, long version);

    /** As {@link #readDir}, with attributes: one scan. */
    DirPage readDirPlus(String mount, long directory, FileName after, int limit, long version);

    /**
     * The entries of many directories at one version. The i-th page belongs to the i-th directory; null when there is no such directory. All
     * pages together have {@code limit} entries at most (1 to {@link #MAX_PAGE}), so there may be fewer pages than directories, and the last
     * one may have a {@code next}. At most {@link #MAX_PAGE} directories.
     */
    List<DirPage> batchReadDir(String mount, List<Long> directories, int limit, long version);

    /**
     * What is below a directory, files and empty directories, in the order of their keys across all directories, as S3 lists objects: one call
     * for a page, whatever the tree looks like. At most {@code limit} (1 to {@link #MAX_PAGE}), and about 1 MiB. NOT_FOUND, NOT_A_DIRECTORY.
     *
     * @param xattrs extended attributes that are wanted with each, at most {@link TreePage#MAX_XATTRS}
     */
    TreePage listSubtree(String mount, long directory, TreeRange range, List<XattrName> xattrs, int limit,
            long version);

    /**
     * What a directory uses with everything below, from what its directories count: no file is read, so a tree costs what its directories
     * are. NOT_FOUND, NOT_A_DIRECTORY.
     */
    DiskUsage du(String mount, long directory, long version);

    /**
     * Works like {@link #du}, but counts a hard-linked inode only in its accounting directory, which may be outside the tree. Hard links therefore do not
     * add to the cost.
     */
    default DiskUsage chargedUsage(String mount, long directory, long version) {
        return du(mount, directory, version);
    }

    /** Resolves a path and lists its names at one version. Further pages should pass the version of the first. */
    default NamePage readDir(String mount, EntryPath directory, FileName after, int limit, long version) {
        return readByPath(mount, directory.forListing(), version,
                found -> readDir(mount, found.entry().inode(), after, limit, found.version()));
    }

    /** Resolves a path and lists its entries at one version. */
    default DirPage readDirPlus(String mount, EntryPath directory, FileName after, int limit, long version) {
        return readByPath(mount, directory.forListing(), version,
                found -> readDirPlus(mount, found.entry().inode(), after, limit, found.version()));
    }

    /** Resolves a path and lists its tree at one version. */
    default TreePage listSubtree(String mount, EntryPath directory, TreeRange range, List<XattrName> xattrs, int limit,
            long version) {
        return readByPath(mount, directory.forListing(), version,
                found -> listSubtree(mount, found.entry().inode(), range, xattrs, limit, found.version()));
    }

    /** Resolves a path and sums its tree at one version. */
    default DiskUsage du(String mount, EntryPath directory, long version) {
        return readByPath(mount, directory.forListing(), version,
                found -> du(mount, found.entry().inode(), found.version()));
    }

    /**
     * What differs below a directory, itself included, between two versions, in the order of inode numbers. A later {@code from} than
     * {@code to} tells the way back. Costs what has happened since the earlier of the two as long as watches could begin there, and
     * what the tree has after that. Close it. NOT_FOUND, NOT_A_DIRECTORY, also of a directory that was none at one of the versions.
     *
     * @param progress is told all along how many bytes more are held for the answer; what it throws ends the comparison
     */
    Rows<Difference> diff(String mount, long directory, long from, long to, LongConsumer progress);

    // ---- changes ----------------------------------------------------------------------------------------------

    /**
     * Applies one change, retrying conflicts inside. {@code id} null: no answer is remembered. The same id with another
     * mutation of the same directory is REQUEST_ID_REUSED.
     */
    MutationResult apply(Mutation mutation, RequestId id);

    /** Applies one change with its paths and conditions. It is a transaction of one step. CONDITION_FAILED. */
    default MutationResult apply(Change change, RequestId id) {
        return transact(List.of(change), id).get(0);
    }

    /** As {@link #apply} of a rename, but NOT_A_DIRECTORY when the source is something else at the moment of the change. */
    MutationResult renameSubtree(Mutation.Rename rename, RequestId id);

    /** All steps or none, in order, each seeing those before; the i-th result belongs to the i-th step. At most 10,000 steps. */
    List<MutationResult> transact(List<? extends Operation> steps, RequestId id);

    /**
     * Waits until every change of a mount is durable that was answered before, also those that did not wait for that: see {@link CallContext}.
     * CHANGES_LOST when a crash has undone {@code version}, and perhaps changes before it; also when that was an hour ago and nobody knows any more.
     *
     * @param leader what this answered last; 0 before that
     * @param version the greatest one that a change was answered with under {@code leader}; 0 when there was none
     * @return for {@link CallContext#asyncLeader}
     */
    long sync(String mount, long leader, long version);

    /** Waits until every change of a mount is durable that was answered before. */
    default void sync(String mount) {
        sync(mount, 0, 0);
    }

    /** Returns the calls for journals and their consumers. */
    Journals journals();

    /** Returns the calls for file contents, uploads and the release queue. */
    Contents contents();

    // ---- quotas -----------------------------------------------------------------------------------------------

    /**
     * Sets the limits of a {@link QuotaScope}; 0 for none. The first call on one counts what is there. Usage already above a
     * limit stays, growth is refused. NOT_A_DIRECTORY.
     */
    Quota setQuota(String mount, long scope, long limitBytes, long limitInodes);

    /** Usage of a scope with a quota, or of the whole mount (scope = root inode), which is always counted. NOT_FOUND otherwise. */
    Quota quota(String mount, long scope);

    List<Quota> quotas(String mount);

    /**
     * Returns the limits on bytes that a file at an absolute path would count towards. The caller must be allowed to create a file there, with its missing
     * parents.
     */
    default WriteLimits writeLimits(String mount, EntryPath path) {
        return WriteLimitSearch.find(this, this, mount, path);
    }

    /**
     * Counts all files of a mount at the present version, while others change it, and compares that with what is kept of its usage. OVERLOADED
     * while another one repairs.
     *
     * @param repair whether what is kept is corrected
     * @param progress is told all along how many directories were counted; what it throws ends the check
     */
    UsageReport checkUsage(String mount, boolean repair, LongConsumer progress);

    // ---- indexes ----------------------------------------------------------------------------------------------

    /**
     * Begins an index over the values of an extended attribute. It is built in the background while changes go on, also after a restart, and
     * found in {@link #indexes} as ready when it is complete. ALREADY_EXISTS, TOO_LARGE.
     */
    XattrIndex createIndex(String mount, String name, XattrName attribute);

    /** Answers what it was. INDEX_NOT_FOUND. */
    XattrIndex dropIndex(String mount, String name);

    /** In the order in which they were made. */
    List<XattrIndex> indexes(String mount);

    /**
     * The inodes that have an extended attribute with such a value, by an index, at most {@code limit} (1 to {@link #MAX_PAGE}) and about
     * 1 MiB of values. INDEX_NOT_FOUND when there is none, or none that is ready.
     *
     * @param after {@link XattrPage#next} of the page before; null for the first
     */
    XattrPage findByXattr(String mount, XattrName attribute, XattrValues values, byte[] after, int limit,
            long version);

    // ---- subtree authorities ----------------------------------------------------------------------------------

    /**
     * Answers with the authority as it is now, or as it was when it is released. FENCED, NOT_FOUND, NOT_A_DIRECTORY, MOUNT_RETIRED; TOO_LARGE above
     * {@link SubtreeAuthority#MAX_AUTHORITIES}.
     *
     * @param owner as {@code action} says; else empty
     * @param era as {@code action} says; else 0
     */
    SubtreeAuthority changeAuthority(String mount, long directory, SubtreeAuthority.Action action, String owner,
            long era);

    /** By directory. */
    List<SubtreeAuthority> authorities(String mount);

    /** Returns the calls for directories that follow a bucket or a file tree. */
    Sources sources();

    // ---- snapshots --------------------------------------------------------------------------------------------

    /** Publishes the current version of a subtree; {@code label} may be empty. NOT_A_DIRECTORY. */
    SnapshotInfo snapshotSubtree(String mount, long rootInode, String label);

    /** Publishes a snapshot that is retired automatically after {@code ttlMillis}; 0 for never. */
    SnapshotInfo snapshotSubtree(String mount, long rootInode, String label, long ttlMillis);

    /**
     * Creates a fixed snapshot. Until it is retired, no other snapshot of the directory, an ancestor or a descendant can take its label. It holds only
     * the blobs of the files below the directory.
     *
     * @param author recorded only if the call has no authenticated user
     * @param keepExisting whether to return the directory's fixed snapshot with this label, if there is one
     * @throws NamespaceException ALREADY_EXISTS if a snapshot of the directory, an ancestor or a descendant has the label
     */
    SnapshotInfo createFixedSnapshot(String mount, long rootInode, String label, String message, String author,
            boolean keepExisting);

    /**
     * Returns the version that a snapshot label or a version number means for a path, by the rule of {@link LabelResolver}.
     *
     * @param path need not exist. If it is null, the label must be unique in the mount
     * @throws NamespaceException SNAPSHOT_NOT_FOUND; INVALID_ARGUMENT if the label is ambiguous
     */
    default ResolvedVersion resolveVersion(String mount, String name, @Nullable EntryPath path) {
        return new LabelResolver(this, this, mount).resolve(snapshots(mount), name, path);
    }

    /**
     * Works like {@link #resolveVersion} for a caller that goes on to read an absolute path. It also returns the path that a renamed directory had in
     * its snapshot, and accepts the ancestors of a label's directories.
     */
    default ResolvedPath resolvePath(String mount, String name, EntryPath path) {
        return new LabelResolver(this, this, mount).resolvePath(snapshots(mount), name, path);
    }

    /** Retires a snapshot. Fails with SNAPSHOT_NOT_FOUND, or with NOT_PERMITTED if it is fixed. */
    SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion);

    /** Retires a snapshot. With {@code force}, it may be a fixed one. */
    default SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion, boolean force) {
        return retireSnapshot(mount, rootInode, readVersion);
    }

    List<SnapshotInfo> snapshots(String mount);

    /** Returns the calls that control how much history snapshots keep. */
    SnapshotRetention retention();

    /** Returns the directory's newest snapshot with this label, or publishes one if there is none. The label must not be empty. */
    SnapshotInfo ensureSnapshot(String mount, long rootInode, String label, long ttlMillis);

    /** Sets how many hourly, daily and weekly snapshots of a directory the server keeps. Three zeros remove the schedule, but not its snapshots. */
    SnapshotSchedule scheduleSnapshots(String mount, long rootInode, int hourly, int daily, int weekly);

    /** Returns the schedules of a mount, by directory. */
    List<SnapshotSchedule> snapshotSchedules(String mount);

    /**
     * Sets a directory with everything below back to what it was at {@code version}, as {@link #diff} compares them, and writes nothing else. What
     * came since goes to the trash; what is in the trash comes back from there. Deleted files with content references are created again. Quotas apply to the net result. A restore is either rejected
     * before its first change or runs to its end, also after a crash; of a large one, readers see some changes before others. NOT_FOUND, NOT_A_DIRECTORY; QUOTA_EXCEEDED.
     *
     * @param fromItself whether inodes come back only from the directory itself and from what was removed below it, and no file gets a name
     *            again that is elsewhere now: for those who may not change the rest of the mount
     * @param progress is told all along how many changes were made; an exception from it cancels the restore only before the first change
     */
    RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, LongConsumer progress);

    /** As {@link #restoreSubtree(String, long, long, RestoreResult.Missing, boolean, LongConsumer)}, from the whole mount. */
    default RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            LongConsumer progress) {
        return restoreSubtree(mount, directory, version, missing, false, progress);
    }

    /**
     * Copies a directory with everything below, as it was at {@code version}, to a new name: as new inodes with the same attributes. The copy
     * appears there at once when it is complete. If the call fails or is interrupted, the partial copy is deleted.
     * NOT_FOUND, NOT_A_DIRECTORY, ALREADY_EXISTS, QUOTA_EXCEEDED.
     *
     * @param progress is told all along how many entries were copied; what it throws ends the work between two steps
     * @return the inode of the copy
     */
    long cloneSubtree(String mount, long directory, long version, long toParent, FileName toName,
            LongConsumer progress);

    /**
     * Compares any two trees by path, parents first and in name order. A difference is CREATED, REMOVED or CHANGED, and a path whose type differs is
     * REMOVED and then CREATED. Two versions of one directory cost what {@link #diff} does; other trees are listed. Close the result.
     *
     * @param progress receives the further bytes that are held, often 0. An exception from it ends the comparison
     * @throws NamespaceException NOT_FOUND, NOT_A_DIRECTORY
     */
    Rows<Difference> diffTrees(TreeRef before, TreeRef after, LongConsumer progress);

    /**
     * Gives a path an earlier state, whichever inode it has now, and changes nothing elsewhere. A directory at the path keeps its inode. Other entries
     * keep their inodes if these are in the tree or in the trash, and are copied otherwise. Displaced entries go to the trash. A restore is either
     * rejected before its first change or runs to its end, also after a crash.
     *
     * @param restore usually a result of {@link PathRestore#resolve}
     * @param progress receives the number of changes so far. An exception from it cancels the restore only before the first commit
     * @throws NamespaceException NOT_FOUND, NOT_PERMITTED, QUOTA_EXCEEDED, TOO_LARGE, VERSION_TOO_OLD
     */
    PathRestore.Result restorePath(String mount, PathRestore restore, LongConsumer progress);

    /**
     * Runs {@link #restorePath} in one transaction, and recreates missing files. A symlink at the end of the path is not followed.
     *
     * @param progress receives the number of changes so far. An exception from it cancels the rollback
     * @throws NamespaceException NOT_FOUND if the path did not exist, or its parent is missing now; QUOTA_EXCEEDED; TOO_LARGE; VERSION_TOO_OLD
     */
    default RollbackResult rollback(String mount, byte[] path, long version, LongConsumer progress) {
        return PathRollback.run(this, mount, path, null, version, progress);
    }

    /**
     * Rolls back to what {@code inode} was at a version, as {@link #rollback(String, byte[], long, LongConsumer)} does.
     *
     * @param name of the entry of {@code directory} to roll back, which need not exist; null for the directory itself
     */
    RollbackResult rollback(String mount, long inode, long version, long directory, FileName name,
            LongConsumer progress);

    /** Returns the calls for drafts. */
    Drafts drafts();

    // ---- sessions ---------------------------------------------------------------------------------------------

    /**
     * Begins a session, which {@link Mutation.Open} and locks need. It ends when it is not renewed for {@code ttlMillis} (0:
     * {@link Session#DEFAULT_TTL_MILLIS}) by the server's clock; a new leader, or a server that starts, gives it all of that time anew. With it
     * end its open files and locks.
     *
     * @param client for whoever looks at the list; may be empty
     */
    default Session createSession(String mount, String client, long ttlMillis) {
        return createSession(mount, client, ttlMillis, 0);
    }

    /** Begins a session that serves a directory, unless that is 0. The directory is not {@linkplain Change#ifImplied implied} while the session lasts. */
    Session createSession(String mount, String client, long ttlMillis, long directory);

    /** The heartbeat. Writes nothing. SESSION_NOT_FOUND when the session has ended: what it had open may be gone. */
    Session renewSession(String mount, long session);

    /** Ends a session, one's own or that of somebody who is gone. SESSION_NOT_FOUND. */
    Session destroySession(String mount, long session);

    /** By number. */
    List<Session> sessions(String mount);

    /**
     * Gives an owner a lock of a file that its session has open, changes it or takes it away: fcntl(2) with F_SETLK, or flock(2). While others
     * have one that does not go with it, waits up to {@code waitMillis}, at most 5,000: to wait longer, ask again. SESSION_NOT_FOUND;
     * NOT_FOUND when the file is not open there; TOO_LARGE with 10,000 locks of a file.
     */
    LockResult setLock(String mount, FileLock wanted, long waitMillis);

    /** A lock that keeps {@code wanted} from being given, as F_GETLK; null when it would be. NOT_FOUND. */
    FileLock getLock(String mount, FileLock wanted);

    /** Reads a directory, and leases it unless another client has just changed it. Fails with UNSUPPORTED if the server grants no leases. */
    DirectoryLease.Page leaseDirectory(String mount, DirectoryLease.Request request);

    /** Registers a holder of directory leases or extends its leases, and returns the recalled ones. Fails as {@link #leaseDirectory} does. */
    DirectoryLease.Status renewDirectoryLeases(String mount, DirectoryLease.Renewal renewal);

    // ---- watch ------------------------------------------------------------------------------------------------

    /**
     * Events of one directory after {@code cursor}, which an event, a watch or the version of an answer gave (0: from now). At
     * most {@code windowEvents} that come from now on wait unread, then the subscription ends with WATCH_OVERFLOW.
     * WATCH_EXPIRED when the events after {@code cursor} are no longer kept.
     */
    Watch watch(String mount, long directory, long cursor, int windowEvents);

    /**
     * As {@link #watch}, of a directory and everything below, wherever its directories move: what moves in is heard of from then on, what
     * moves out no more. Events stand in the order of commits across all directories. Nothing waits unread, so it never overflows.
     */
    Watch watchSubtree(String mount, long directory, long cursor);

    /**
     * Works like {@link #watchSubtree}, and also reports each new fixed snapshot of the directory or of one below it.
     *
     * @throws NamespaceException UNSUPPORTED before format 9
     */
    Watch watchSubtreeWithLabels(String mount, long directory, long cursor);

    /** A subscription. One reader. */
    interface Watch extends AutoCloseable {
        /** The cursor from which a later subscription goes on. */
        long cursor();

        /**
         * Returns the id of the database to which the cursors belong. It is the same for all watches of a mount,
         * and differs in a restored copy. Save it with the cursor, for {@link #requireDatabase}.
         */
        default long databaseId() {
            return 0;
        }

        /**
         * Checks that a resumed watch continues in the database of its cursor, and returns this watch.
         *
         * @param expected the {@link #databaseId} of the watch that returned the cursor; 0 skips the check
         * @throws NamespaceException WATCH_EXPIRED for another database; the watch is then closed
         */
        default Watch requireDatabase(long expected) {
            try {
                long actual = expected == 0 ? 0 : databaseId();
                if (actual != 0 && actual != expected) {
                    throw new NamespaceException(Reason.WATCH_EXPIRED, "the cursor belongs to database " + expected
                            + ", but this is database " + actual
                            + ", which may be a restored copy; list the directory again");
                }
                return this;
            } catch (RuntimeException e) {
                close();
                throw e;
            }
        }

        /**
         * The next event, waiting up to {@code timeoutMillis} for it; null when none came: then {@link #cursor} has moved on to where
         * nothing else happened.
         */
        WatchEvent next(long timeoutMillis);

        @Override
        void close();
    }

    // ---- copy ---------------------------------------------------------------------------------------------------

    /** The whole database at the present version, as files for a backup. Close it. UNSUPPORTED when there are none; OVERLOADED. */
    DatabaseCopy copyDatabase();

    /**
     * Opens the rows of all regions of a cluster, or of a PostgreSQL store, at the latest version, for a backup. Close it.
     *
     * @throws NamespaceException UNSUPPORTED if the database is a single server with its own files; OVERLOADED if a region has no leader
     */
    ClusterCopy copyCluster();

    /**
     * Runs one step of the restore of a mount's permanent tables. It requires a superuser.
     *
     * @return the users and roles that the step names and this database lacks. The step leaves their privileges out
     * @throws NamespaceException ALREADY_EXISTS if the mount has or had tables, or if a view has the name of a table
     */
    List<String> restoreTables(String mount, TableRestore step);

    /** Runs one step of a partial restore. It requires a superuser. */
    MountRestore.Result restoreMount(String mount, MountRestore step);

    /** Returns the objects that are attached at or below a directory, by kind. For the root, these are all objects of the mount. It requires a superuser. */
    List<OwnedObjects> ownedObjects(String mount, long directory, long version);

    /** Returns the directories to which something is attached. It omits missing and hidden ones. */
    DirectoryAttachments attachments(String mount, List<Long> directories);

    /**
     * Checks the consistency of all mounts at the latest version, while others change them. It repairs nothing.
     *
     * @param findings receives each inconsistency
     * @param progress receives the number of directories checked so far, from time to time; what it throws ends the check
     */
    DatabaseCheck checkDatabase(Consumer<DatabaseCheck.Finding> findings, LongConsumer progress);

    @Override
    void close();
}
