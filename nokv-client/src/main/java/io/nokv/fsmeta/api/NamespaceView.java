package io.nokv.fsmeta.api;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads at one version: every answer belongs to the same state. Safe for one thread at a time. */
public interface NamespaceView extends AutoCloseable {
    long version();

    /**
     * Fails with NOT_PERMITTED if the view's user has lost read access since the view was opened. Every read checks this itself. Call it after opening
     * a further view for the same result, which would otherwise hide rows silently. Any thread may call it.
     */
    default void requireReadAccess() {}

    /**
     * The same state as tables show it: what is in the trash is not there for lookups by name or number and for scans, however narrow.
     * The others of these methods answer as here, where it can be listed and looked up by who names the place. Closed with this view.
     */
    NamespaceView withoutTrash();

    Mount mount(String name);

    List<Mount> mounts();

    /** Returns the directories at which the caller's part of a mount starts, or null if neither grants nor modes restrict the caller. */
    default Set<Long> grantedDirectories(String mount) {
        return null;
    }

    Entry lookup(String mount, long parent, FileName name);

    Entry lookupPath(String mount, byte[] path, boolean followLast);

    /**
     * Resolves a path as if the entries that {@code filter} rejects did not exist. This includes the entries on the way and those that symlinks
     * lead through.
     */
    Entry lookupPath(String mount, byte[] path, boolean followLast, PathFilter filter);

    /** Resolves a path that may be relative, as if the entries that {@code filter} rejects did not exist. */
    Entry lookupPath(String mount, EntryPath path, PathFilter filter);

    Attributes getAttr(String mount, long inode);

    /** Null where absent. */
    List<Entry> batchLookup(String mount, List<EntryKey> keys);

    /**
     * Works like {@link #batchLookup(String, List)} for a caller that needs only some fields, which include the inode and the type. The other
     * attributes may be 0, and the target of a symlink may be null.
     */
    default List<Entry> batchLookup(String mount, List<EntryKey> keys, Set<EntryBlock.Field> fields) {
        return batchLookup(mount, keys);
    }

    /** Null where absent. */
    List<Attributes> batchGetAttr(String mount, List<Long> inodes);

    /** All names of these inodes, with attributes: one each, unless they are hard-linked; none for roots and what does not exist. */
    List<Entry> namesOf(String mount, List<Long> inodes);

    /** The directories in which the inode has a name: one, unless it is hard-linked; none for the root and what does not exist. */
    List<Long> parentsOf(String mount, long inode);

    /** Returns the parent of a directory that the caller knows to exist, or 0 for a root. It may come from a cache. */
    default long parentOfExisting(String mount, long directory) {
        List<Long> parents = parentsOf(mount, directory);
        return parents.isEmpty() ? 0 : parents.get(0);
    }

    /** The path of one name of the inode, "/" for the root. NOT_FOUND. */
    byte[] pathOf(String mount, long inode);

    /** Returns the paths of several directories by their numbers, with batched reads. It leaves out the directories that this view does not show. */
    Map<Long, byte[]> pathsOf(String mount, Collection<Long> directories);

    /** Works like {@link #pathsOf} for directories that the caller knows to exist. Their paths may come from a cache without any read. */
    default Map<Long, byte[]> pathsOfExisting(String mount, Collection<Long> directories) {
        return pathsOf(mount, directories);
    }

    /**
     * Entries of the whole mount in (parent, name) order, within the bounds. {@code attributes} false: only inode and type
     * are filled, everything else is 0 (cheaper for directories and hard links).
     */
    Rows<Entry> scanEntries(String mount, EntryRange range, boolean attributes);

    /** As {@link #scanEntries}, many at a time and only these fields of them: for whoever reads a lot. */
    default Rows<EntryBlock> scanBlocks(String mount, EntryRange range, Set<EntryBlock.Field> fields) {
        return ReadEntries.blocks(scanEntries(mount, range, EntryBlock.needsAttributes(fields)), fields);
    }

    /**
     * Works like {@link #scanBlocks}, but may also return the entries of directories in the trash. A caller that selects the directories itself saves
     * the cost of listing the trash.
     */
    default Rows<EntryBlock> scanBlocksWithTrash(String mount, EntryRange range, Set<EntryBlock.Field> fields) {
        return scanBlocks(mount, range, fields);
    }

    /**
     * Works like {@link #scanBlocksWithTrash} for the entries of a list of directories. Its cost does not depend on the directories between them.
     *
     * @param directories ascending and distinct
     */
    Rows<EntryBlock> scanDirectories(String mount, long[] directories, Set<EntryBlock.Field> fields);

    /**
     * Returns the entries that walks of some directories return, each once and in no particular order. One directory may be below another. As with
     * {@link #scanBlocksWithTrash}, the caller must leave out directories in the trash. It must not {@linkplain EntryBlock#rejectBounds reject} blocks.
     */
    Rows<EntryBlock> scanBelow(String mount, Collection<Long> directories, Set<EntryBlock.Field> fields);

    /**
     * Returns a way to run {@link #scanBelow} in the regions, one level at a time, or null if the caller should scan this view itself. The view of each
     * part supports only one call of {@link #scanBlocks}, which returns that part whatever its range is, and which must be read to its end.
     *
     * @param filter returns those of some ascending directories that the scan may enter, in the same order
     * @param paths if not null, the view of each part also supports {@link #pathOf} for the directories that it lists
     */
    default RegionScans treeInRegions(String mount, Collection<Long> directories, UnaryOperator<long[]> filter,
            RegionScans.Paths paths) {
        return null;
    }

    /**
     * Resolves paths of directories through the server's cache of ancestors, without following symlinks. It reads the uncached names of all paths
     * together, one level at a time.
     *
     * @param verifies whether all results must be verified. Otherwise, an entry that the caller finds in a directory proves its result
     * @param filter returns those of some ascending directories that a path may enter or end at, in the same order; null for all
     */
    List<DirectoryPath.Resolved> resolveDirectories(String mount, List<DirectoryPath> paths, boolean verifies,
            UnaryOperator<long[]> filter);

    /**
     * Returns those of some directories whose own modes and ACLs let an identity list them, in the same order. The permissions may come from a cache,
     * so the result can include a directory that has been removed.
     */
    long[] listableBy(String mount, long[] directories, Identity who);

    /**
     * Returns a function that scans the entries of one directory, as {@link #scanBlocks} does. It is meant for one depth-first walk of at most
     * {@code maxDepth} levels (0: all), for which it may read ahead.
     */
    default LongFunction<Rows<EntryBlock>> directoryScans(String mount, int maxDepth, Set<EntryBlock.Field> fields) {
        return directoryScans(mount, maxDepth, fields, false);
    }

    /** Works like {@link #directoryScans(String, int, Set)}. A walk that {@code mayStopEarly} reads only as far ahead as it has already come. */
    default LongFunction<Rows<EntryBlock>> directoryScans(String mount, int maxDepth, Set<EntryBlock.Field> fields,
            boolean mayStopEarly) {
        return directory -> scanBlocks(mount, EntryRange.of(directory), fields);
    }

    /**
     * Numbers of directories, ascending, at which a scan of those {@code from} (inclusive) to {@code to} (exclusive; 0: no end)
     * can be divided into at most {@code parts}. The parts are as equal as can be told without looking at them.
     */
    default List<Long> divide(String mount, long from, long to, int parts) {
        return List.of();
    }

    /**
     * Returns up to about {@code count} entries in key order, spread evenly over a directory, without reading all of it. An entry may be repeated. The
     * result has few distinct entries or none if the directory is small, or if the user may not list it.
     *
     * @param directory 0 for the whole mount
     */
    default List<EntryKey> sampleEntries(String mount, long directory, int count) {
        return List.of();
    }

    /** Works like {@link #sampleEntries} for the extended attributes of a whole mount, and returns their inodes. */
    default List<Long> sampleXattrs(String mount, int count) {
        return List.of();
    }

    /** Returns whether modes can hide entries from the user. Counting a tree then reads all its entries. */
    default boolean checksModes(String mount) {
        return false;
    }

    /** Returns whether the rows are in the regions of a cluster. */
    default boolean hasRegions() {
        return false;
    }

    /** Returns whether this is a node of a cluster that lacks some regions of a mount. */
    default boolean hasRemoteRegions(String mount) {
        return false;
    }

    /**
     * Fetches the attributes, names and extended attributes of some inodes in a few rounds of calls, if their rows are on other machines. Later reads of
     * single inodes are then served from memory. It changes no result.
     *
     * @param withContents whether to fetch the contents too, without their extents
     * @return false if the rows are local, or too few to be fetched together
     */
    default boolean prefetchInodes(String mount, Collection<Long> inodes, boolean withContents) {
        return false;
    }

    /**
     * Returns a way to scan some rows of a permanent table in the regions, or null if the caller should read them itself. In the view of each part,
     * {@link TableReader#scan} returns only that part.
     *
     * @param ranges ascending and disjoint
     */
    default RegionScans rowsInRegions(String mount, StoredTable table, List<RegionScans.RowKeys> ranges) {
        return null;
    }

    /** Returns whether the rows are in the PostgreSQL store, where each uncached read is a round trip. */
    default boolean hasExternalStore() {
        return false;
    }

    /**
     * Returns a way to scan a table in the regions that store it. Returns null if the caller should scan this view itself, for example because this
     * node has all the rows. Only a view {@link #withoutTrash} offers it.
     *
     * @param ranges ascending and disjoint
     */
    default RegionScans inRegions(String mount, RegionScans.Table table, List<RegionScans.Range> ranges) {
        return null;
    }

    /** Inodes {@code from} (inclusive) to {@code to} (exclusive; 0: no end) in inode order. */
    Rows<Attributes> scanInodes(String mount, long from, long to);

    /**
     * Everything below a directory (itself excluded), depth first, parents before children, names in order. Depth 1 are its own
     * entries; {@code maxDepth} 0 means no limit. Streams: memory grows with depth, not with the number of entries.
     */
    Rows<TreeEntry> walk(String mount, long directory, int maxDepth);

    /**
     * What each directory of the mount counts of its entries, in the order of their numbers {@code from} (inclusive) to {@code to}
     * (exclusive; 0: no end), without reading the entries if it can. Empty directories are left out.
     */
    default Rows<DirectoryCount> countEntries(String mount, long from, long to) {
        Rows<Entry> entries = scanEntries(mount, new EntryRange(from, null, to, null), true);
        return ReadEntries.counts(entries::next, entries);
    }

    /**
     * The same of {@code directory} and those below that {@link #walk} of this depth lists, in any order, perhaps several counts of one
     * directory, which together are it.
     */
    default Rows<DirectoryCount> countBelow(String mount, long directory, int maxDepth) {
        Rows<TreeEntry> tree = walk(mount, directory, maxDepth);
        return ReadEntries.counts(() -> {
            TreeEntry next = tree.next();
            return next == null ? null : next.entry();
        }, tree);
    }

    /**
     * Returns counts that add up to those of {@link #countBelow} without a depth limit, from stored subtree totals. One count may cover the whole
     * subtree of its directory.
     *
     * @param bytes whether the caller needs sizes; a count with {@link DirectoryCount#UNKNOWN} bytes then covers only its own directory
     * @param tick runs periodically, and may throw to cancel
     * @return null if this view has no totals for the directory
     */
    default Rows<DirectoryCount> totalsBelow(String mount, long directory, boolean bytes, Runnable tick) {
        return null;
    }

    /** Returns the counters of some directories in the same order, and reads them in one batch. It omits a number that is not a directory. */
    List<DirectoryCounters> countersOf(String mount, long[] directories);

    /**
     * As {@link Namespace#du}.
     *
     * @param tick called for every directory; what it throws ends the sum
     */
    DiskUsage du(String mount, long directory, Runnable tick);

    /** Extended attributes of the inodes {@code from} (inclusive) to {@code to} (exclusive; 0: no end), by inode and name. */
    Rows<InodeXattr> scanXattrs(String mount, long from, long to);

    /**
     * Extended attributes of one name by the first 256 bytes of the value and inode; null when the mount has no index that is ready at this
     * version.
     */
    Rows<InodeXattr> findXattrs(String mount, XattrName attribute, XattrValues values);

    /** In the order in which they were made. */
    List<XattrIndex> indexes(String mount);

    /** Returns the indexes on columns, in the order of their creation. */
    default List<ColumnIndex> columnIndexes(String mount) {
        return List.of();
    }

    /** Opens a scan of an index on columns. Returns null if the index is not usable at this version. */
    default ColumnIndex.Scan scanIndex(String mount, ColumnIndex.Query query) {
        return null;
    }

    /**
     * Estimates how many entries a walk of a directory reads. The result may count hidden entries, so it must not be shown to the user.
     *
     * @param maxDepth as in {@link #walk}
     * @param enough the estimate may stop at this number
     */
    default long estimateEntries(String mount, long directory, int maxDepth, long enough) {
        return enough;
    }

    /** Returns whether a mount has {@link MountOption#SERVE_BLOBS}. */
    default boolean servesBlobs(String mount) {
        return mount(mount).has(MountOption.SERVE_BLOBS);
    }

    /** Returns the uses of those blobs that have not been released. Only for administrators. */
    Map<BlobId, BlobUse> blobUses(String mount, Collection<BlobId> blobs);

    /** Returns the retained versions at which a file most likely had a blob that it has lost since. Only for administrators. */
    List<Long> versionsWithBlob(String mount, BlobId blob);

    /**
     * Returns a test of whether an inode is in a fixed snapshot of this version. Only for administrators.
     *
     * @param followSymlinks whether the targets of the snapshots' symlinks count, with everything below them. That walks each snapshot once
     * @return null unless only fixed snapshots keep this version
     */
    @Nullable
    LongPredicate labelledInodes(String mount, boolean followSymlinks);

    /** See {@link Contents#read}. */
    ContentPage content(String mount, long inode, long offset, long length, int limit);

    /** Returns the contents of the inodes {@code from} (inclusive) to {@code to} (exclusive; 0: no end). It leaves out files with neither a kind nor a checksum. */
    Rows<FileContent> scanContents(String mount, long from, long to);

    /** Returns the extents of the same inodes as {@link #scanContents}, by inode and offset. */
    Rows<FileExtent> scanExtents(String mount, long from, long to);

    /** By directory. */
    List<SubtreeAuthority> authorities(String mount);

    List<Quota> quotas(String mount);

    List<SnapshotInfo> snapshots(String mount);

    /** Returns a list that includes the snapshots with this label or version. For the label of fixed snapshots, it need not read the others. */
    default List<SnapshotInfo> snapshotsNamed(String mount, String name) {
        return snapshots(mount);
    }

    /** By number. */
    List<Session> sessions(String mount);

    /** Returns one session, or null if it does not exist. */
    default Session session(String mount, long id) {
        return sessions(mount).stream().filter(session -> session.id() == id).findFirst().orElse(null);
    }

    /**
     * A file that has lost its last name and is still open.
     *
     * @param directories the directory of that name and its nearest ancestors at that time, nearest first; empty if an earlier release removed it
     * @param sessions the sessions that have it open
     */
    record UnlinkedFile(List<Long> directories, List<Long> sessions) {}

    /** Returns null unless the inode is an unlinked open file and the view shows the whole mount. */
    UnlinkedFile unlinkedFile(String mount, long inode);

    /** By inode and session. */
    List<OpenFile> openFiles(String mount);

    /** By inode, kind and first byte. */
    List<FileLock> locks(String mount);

    @Override
    void close();

    JournalView journals();

    /** Returns the permanent tables of a mount. The result is closed with this view. */
    TableReader tables(String mount);

    /** A predicate over the entries that a path passes through. */
    interface PathFilter {
        boolean accepts(long parent, long inode);
    }

    /** An extended attribute and whose it is. */
    record InodeXattr(long inode, Xattr xattr) {}

    /** Where an entry is. */
    record EntryKey(long parent, FileName name) {}

    /**
     * Entry bounds; {@code fromName}/{@code toName} null mean the start of that parent. {@code toParent} 0: no end. Upper bounds are exclusive.
     *
     * @param wantedFrom with {@code wantedTo}: a scan may leave out the names of each directory that are not between these; null: no bound
     * @param wantedNumbers of an entry outside of them a block may have any values but for its name, its parent and that field; null: all are
     *        wanted
     */
    record EntryRange(long fromParent, FileName fromName, long toParent, FileName toName, FileName wantedFrom,
            FileName wantedTo, EntryBlock.Interval wantedNumbers) {
        public static final EntryRange ALL = new EntryRange(0, null, 0, null);

        public EntryRange(long fromParent, FileName fromName, long toParent, FileName toName) {
            this(fromParent, fromName, toParent, toName, null, null, null);
        }

        /** All entries of one directory. */
        public static EntryRange of(long parent) {
            return new EntryRange(parent, null, parent + 1, null);
        }
    }

    /** @param path relative to where the walk began, without a leading '/' */
    record TreeEntry(byte[] path, int depth, Entry entry) {}

    /** Returns those of some existing directories that are not private to another login. Only access control calls it. */
    long[] openTo(String mount, long[] directories, long login);

    /** Works like {@link Namespace#listSubtree}, but shows the private directories of other logins as empty. Only access control calls it. */
    TreePage listSubtreeAs(String mount, long directory, TreeRange range, List<XattrName> xattrs, int limit,
            long login);
}
