package io.nokv.fsmeta.exec;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobUse;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.DirectoryCounters;
import io.nokv.fsmeta.api.DirectoryPath;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileContent;
import io.nokv.fsmeta.api.FileExtent;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.JournalView;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OpenFile;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.exec.auth.Authorities;
import io.nokv.fsmeta.exec.change.OpenFiles;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.column.ColumnReader;
import io.nokv.fsmeta.exec.content.BlobReferences;
import io.nokv.fsmeta.exec.content.ContentReads;
import io.nokv.fsmeta.exec.content.ContentScan;
import io.nokv.fsmeta.exec.index.ColumnIndexScan;
import io.nokv.fsmeta.exec.index.EntryEstimates;
import io.nokv.fsmeta.exec.index.MountIndexes;
import io.nokv.fsmeta.exec.index.XattrIndexScan;
import io.nokv.fsmeta.exec.read.DirectoryCounts;
import io.nokv.fsmeta.exec.read.DirectoryPaths;
import io.nokv.fsmeta.exec.read.DirectoryResolver;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.EntryScan;
import io.nokv.fsmeta.exec.read.InodeScan;
import io.nokv.fsmeta.exec.read.LevelScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PathWalk;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.read.RowSamples;
import io.nokv.fsmeta.exec.read.SubtreeEntries;
import io.nokv.fsmeta.exec.read.TreeListing;
import io.nokv.fsmeta.exec.read.TreeReadAhead;
import io.nokv.fsmeta.exec.read.TreeUsage;
import io.nokv.fsmeta.exec.read.XattrScan;
import io.nokv.fsmeta.exec.session.FileLocks;
import io.nokv.fsmeta.exec.session.Sessions;
import io.nokv.fsmeta.exec.table.StoredTableReader;
import io.nokv.fsmeta.exec.totals.PendingDeltas;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.txn.History.Retention;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads at one version, which cannot be collected before {@link #close}. */
class ExecutorView implements NamespaceView {
    final ViewSources sources;
    private View view;
    private final Retention retention;
    final ColumnReader columns;
    /** The statement that has opened this view; null for a transaction. */
    private final @Nullable StatementScope statement;
    private RemoteReads charged;
    private Runnable releaseCache = () -> {};
    private boolean closed;

    /**
     * Creates a view. A speculating statement gets no column cache, because only the leaders can check its rows.
     *
     * @param retention closed with the view; null when the view holds its version by itself
     */
    ExecutorView(ViewSources sources, View view, Retention retention) {
        this(sources, view, retention,
                sources == null || StatementScope.currentSpeculation() != null ? null : sources.columns().get());
    }

    private ExecutorView(ViewSources sources, View view, Retention retention, @Nullable ColumnCache cache) {
        this.sources = sources;
        this.view = view;
        this.retention = retention;
        this.columns = new ColumnReader(cache);
        this.statement = this instanceof ExecutorTxn ? null : StatementScope.current();
        if (retention != null) {
            chargeCache();
        }
    }

    /** Charges the view's cache of remote rows to the memory budget until {@link #close}. A transaction calls it for each of its versions. */
    final void chargeCache() {
        RemoteReads remote = view.remote();
        if (remote != null && remote != charged) {
            releaseCache.run();
            releaseCache = remote.chargeCacheTo(sources.prefetchMemory());
            charged = remote;
        }
    }

    /** Replaces the view by one with the same rows. */
    final void readThrough(View same) {
        view = same;
    }

    /** Creates a view whose subclass overrides {@link #reads}, and which supports only the calls that need nothing else. */
    ExecutorView(View view, @Nullable ColumnCache cache) {
        this(null, view, null, cache);
    }

    /** Runs {@code action} while open, with failures as the namespace reports them. */
    final <T> T call(Supplier<T> action) {
        requireOpen();
        try {
            return action.get();
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    final void requireOpen() {
        if (isClosed()) {
            throw new NamespaceException(Reason.CLOSED, "cannot read from a NamespaceView that has been closed");
        }
    }

    @Override
    public TableReader tables(String mount) {
        return call(() -> new StoredTableReader(sources.runner(), view, sources.mounts().number(view, mount),
                this::requireOpen, statement, columns.cache()));
    }

    NamespaceReads reads(String mount) {
        return sources.mounts().reads(view, mount);
    }

    /** Whether it sees moves within the mount that are not committed. */
    boolean movesWithin(String mount) {
        return false;
    }

    /** Returns the uncommitted changes of directories that this view shows, or null if it has no record of any. */
    @Nullable
    PendingDeltas pendingDeltas() {
        return null;
    }

    private @Nullable LongFunction<DirectoryTotals> totals(NamespaceReads reads, long directory, Runnable tick) {
        return sources == null ? null : sources.totals().read(reads, directory, pendingDeltas(), tick);
    }

    @Override
    public ExecutorView withoutTrash() {
        return new TablesView(this, view);
    }

    @Override
    public final long version() {
        return view.version();
    }

    @Override
    public final JournalView journals() {
        return call(() -> sources.journals().at(view.version()));
    }

    @Override
    public final boolean hasRegions() {
        return view.regions() != null;
    }

    @Override
    public final boolean hasExternalStore() {
        return view.remote() != null && view.regions() == null;
    }

    @Override
    public final Mount mount(String name) {
        return call(() -> sources.mounts().mount(view, name));
    }

    @Override
    public final List<Mount> mounts() {
        return call(() -> sources.mounts().list(view));
    }

    @Override
    public final Entry lookup(String mount, long parent, FileName name) {
        return call(() -> reads(mount).lookup(parent, name));
    }

    @Override
    public final Entry lookupPath(String mount, byte[] path, boolean followLast) {
        return call(() -> PathWalk.lookup(reads(mount), sources.directories(), path, followLast));
    }

    @Override
    public final Entry lookupPath(String mount, byte[] path, boolean followLast, PathFilter filter) {
        return call(() -> PathWalk.lookup(reads(mount), sources.directories(), path, followLast, filter));
    }

    @Override
    public final Entry lookupPath(String mount, EntryPath path, PathFilter filter) {
        return call(() -> PathWalk.lookup(reads(mount), sources.directories(), path, filter));
    }

    @Override
    public final Attributes getAttr(String mount, long inode) {
        return call(() -> reads(mount).getAttr(inode));
    }

    @Override
    public final List<Entry> batchLookup(String mount, List<EntryKey> keys) {
        return call(() -> {
            NamespaceReads reads = reads(mount);
            return EntryBatch.entries(reads, EntryBatch.dentries(reads, keys));
        });
    }

    @Override
    public final List<Entry> batchLookup(String mount, List<EntryKey> keys, Set<EntryBlock.Field> fields) {
        return call(() -> columns.lookUp(reads(mount), keys, fields));
    }

    @Override
    public final List<Attributes> batchGetAttr(String mount, List<Long> inodes) {
        return call(() -> EntryBatch.attributes(reads(mount), inodes));
    }

    @Override
    public final List<Entry> namesOf(String mount, List<Long> inodes) {
        return call(() -> EntryBatch.names(reads(mount), inodes));
    }

    @Override
    public final List<Long> parentsOf(String mount, long inode) {
        return call(() -> reads(mount).parentsOf(inode));
    }

    @Override
    public final long parentOfExisting(String mount, long directory) {
        return call(() -> sources.ancestors().parentOf(reads(mount), directory));
    }

    @Override
    public byte[] pathOf(String mount, long inode) {
        return call(() -> reads(mount).pathOf(inode));
    }

    @Override
    public final Map<Long, byte[]> pathsOf(String mount, Collection<Long> directories) {
        return call(
                () -> DirectoryPaths.of(reads(mount), sources.directories(), sources.ancestors(), directories, false));
    }

    @Override
    public final Map<Long, byte[]> pathsOfExisting(String mount, Collection<Long> directories) {
        return call(
                () -> DirectoryPaths.of(reads(mount), sources.directories(), sources.ancestors(), directories, true));
    }

    @Override
    public final Rows<Entry> scanEntries(String mount, EntryRange range, boolean attributes) {
        return call(() -> new EntryScan(reads(mount), range, attributes));
    }

    @Override
    public Rows<EntryBlock> scanBlocks(String mount, EntryRange range, Set<EntryBlock.Field> fields) {
        return call(() -> columns.scan(reads(mount), range, fields));
    }

    @Override
    public final Rows<EntryBlock> scanBlocksWithTrash(String mount, EntryRange range, Set<EntryBlock.Field> fields) {
        return call(() -> {
            NamespaceReads reads = reads(mount);
            return columns.scan(new NamespaceReads(reads.view, reads.mount, mount) {
                @Override
                public LongPredicate hidden(boolean one) {
                    return NONE;
                }
            }, range, fields);
        });
    }

    @Override
    public final Rows<EntryBlock> scanDirectories(String mount, long[] directories, Set<EntryBlock.Field> fields) {
        return call(() -> columns.scan(reads(mount), directories, fields));
    }

    @Override
    public final Rows<EntryBlock> scanBelow(String mount, Collection<Long> directories, Set<EntryBlock.Field> fields) {
        return call(() -> LevelScan.ofBlocks(this, mount, directories, fields, UnaryOperator.identity()));
    }

    @Override
    public final RegionScans treeInRegions(String mount, Collection<Long> directories, UnaryOperator<long[]> filter,
            RegionScans.Paths paths) {
        return hasRegions() ? call(() -> TreeFragments.of(this, reads(mount), directories, filter, paths)) : null;
    }

    @Override
    public final RegionScans rowsInRegions(String mount, StoredTable table, List<RegionScans.RowKeys> ranges) {
        return hasRegions()
                ? call(() -> RowFragments.of(sources.mounts().reads(view, mount), table, ranges))
                : null;
    }

    @Override
    public final boolean hasRemoteRegions(String mount) {
        return hasRegions() && call(() -> reads(mount).remote() != null);
    }

    @Override
    public final boolean prefetchInodes(String mount, Collection<Long> inodes, boolean withContents) {
        return view.remote() != null && call(() -> RowPrefetch.inodes(reads(mount), inodes, withContents));
    }

    @Override
    public final List<DirectoryPath.Resolved> resolveDirectories(String mount, List<DirectoryPath> paths,
            boolean verifies, UnaryOperator<long[]> filter) {
        return call(() -> new DirectoryResolver(reads(mount), withoutTrash().reads(mount), sources.directories(),
                verifies, filter).resolve(paths));
    }

    @Override
    public final long[] listableBy(String mount, long[] directories, Identity who) {
        return call(() -> sources.directories().retainPermitted(reads(mount), directories, who,
                Permissions.READ | Permissions.SEARCH));
    }

    @Override
    public final LongFunction<Rows<EntryBlock>> directoryScans(String mount, int maxDepth,
            Set<EntryBlock.Field> fields, boolean mayStopEarly) {
        NamespaceReads reads = call(() -> TreeReadAhead.of(reads(mount), maxDepth, mayStopEarly));
        int[] listings = {0};
        return directory -> call(() -> {
            // The listing of a single directory needs only its own region.
            if (++listings[0] == 2) {
                ColumnReader.prepareReplicas(reads);
            }
            return columns.scan(reads, EntryRange.of(directory), fields);
        });
    }

    @Override
    public final List<Long> divide(String mount, long from, long to, int parts) {
        return call(() -> DirectoryCounts.divide(reads(mount), from, to, parts));
    }

    @Override
    public final List<EntryKey> sampleEntries(String mount, long directory, int count) {
        return call(() -> RowSamples.entries(sources.runner(), reads(mount), directory, count));
    }

    @Override
    public final List<Long> sampleXattrs(String mount, int count) {
        return call(() -> RowSamples.xattrs(sources.runner(), reads(mount), count));
    }

    @Override
    public final Rows<Attributes> scanInodes(String mount, long from, long to) {
        return call(() -> new InodeScan(reads(mount), from, to));
    }

    @Override
    public final Rows<TreeEntry> walk(String mount, long directory, int maxDepth) {
        checkDepth(maxDepth);
        return call(() -> new SubtreeEntries(reads(mount), directory, maxDepth));
    }

    private static void checkDepth(int maxDepth) {
        if (maxDepth < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "depth must not be negative: " + maxDepth + "; use 0 for no limit");
        }
    }

    @Override
    public final Rows<DirectoryCount> countEntries(String mount, long from, long to) {
        return call(() -> DirectoryCounts.ofMount(reads(mount), from, to));
    }

    @Override
    public final Rows<DirectoryCount> countBelow(String mount, long directory, int maxDepth) {
        checkDepth(maxDepth);
        return call(() -> DirectoryCounts.below(reads(mount), directory, maxDepth));
    }

    @Override
    public final List<DirectoryCounters> countersOf(String mount, long[] directories) {
        return call(() -> DirectoryCounts.of(reads(mount), directories));
    }

    @Override
    public final DiskUsage du(String mount, long directory, Runnable tick) {
        return call(() -> {
            NamespaceReads reads = reads(mount);
            return TreeUsage.of(reads, directory, totals(reads, directory, tick), tick);
        });
    }

    final DiskUsage chargedUsage(String mount, long directory) {
        return call(() -> {
            NamespaceReads reads = reads(mount);
            return TreeUsage.charged(reads, directory, totals(reads, directory, () -> {}));
        });
    }

    @Override
    public final Rows<DirectoryCount> totalsBelow(String mount, long directory, boolean bytes, Runnable tick) {
        return call(() -> {
            NamespaceReads reads = reads(mount);
            LongFunction<DirectoryTotals> totals = totals(reads, directory, tick);
            return totals == null ? null : DirectoryCounts.ofTotals(reads, directory, totals, bytes);
        });
    }

    @Override
    public final Rows<InodeXattr> scanXattrs(String mount, long from, long to) {
        return call(() -> new XattrScan(reads(mount), from, to));
    }

    @Override
    public final Rows<InodeXattr> findXattrs(String mount, XattrName attribute, XattrValues values) {
        return call(() -> XattrIndexScan.open(reads(mount), attribute, values));
    }

    @Override
    public final boolean servesBlobs(String mount) {
        return call(() -> sources.mounts().has(reads(mount), MountOption.SERVE_BLOBS));
    }

    @Override
    public final Map<BlobId, BlobUse> blobUses(String mount, Collection<BlobId> blobs) {
        return call(() -> BlobReferences.uses(reads(mount), blobs));
    }

    @Override
    public final List<Long> versionsWithBlob(String mount, BlobId blob) {
        return call(() -> BlobReferences.versionsWith(reads(mount), blob, sources.runner().history().retainedFrom()));
    }

    @Override
    public final @Nullable LongPredicate labelledInodes(String mount, boolean followSymlinks) {
        return view instanceof Txn
                ? null
                : call(() -> sources.labelled().inodes(this, mount, sources.mounts().number(view, mount),
                        followSymlinks));
    }

    @Override
    public final ContentPage content(String mount, long inode, long offset, long length, int limit) {
        return call(() -> new ContentReads(reads(mount), sources.horizons()).read(inode, offset, length, limit));
    }

    @Override
    public final Rows<FileContent> scanContents(String mount, long from, long to) {
        return call(() -> ContentScan.contents(reads(mount), from, to));
    }

    @Override
    public final Rows<FileExtent> scanExtents(String mount, long from, long to) {
        return call(() -> {
            // A join with the files of a fixed snapshot may scan the extents of the whole mount.
            sources.horizons().requirePartlyKept(reads(mount));
            return ContentScan.extents(reads(mount), from, to);
        });
    }

    /** A page of what tables have. */
    final XattrPage findXattrs(String mount, XattrName attribute, XattrValues values, byte[] after, int limit) {
        return call(() -> XattrIndexScan.page(withoutTrash().reads(mount), attribute, values, after, limit));
    }

    @Override
    public final List<XattrIndex> indexes(String mount) {
        return call(() -> MountIndexes.list(sources.mounts(), reads(mount)));
    }

    @Override
    public final List<ColumnIndex> columnIndexes(String mount) {
        return call(() -> MountIndexes.listOnColumns(sources.mounts(), sources.mounts().reads(view, mount)));
    }

    @Override
    public final ColumnIndex.Scan scanIndex(String mount, ColumnIndex.Query query) {
        return call(() -> ColumnIndexScan.open(sources.mounts(), reads(mount), query));
    }

    @Override
    public final long estimateEntries(String mount, long directory, int maxDepth, long enough) {
        return call(() -> EntryEstimates.below(reads(mount), directory, maxDepth, enough,
                () -> totalsBelow(mount, directory, false, () -> {})));
    }

    @Override
    public List<SubtreeAuthority> authorities(String mount) {
        return call(() -> Authorities.list(reads(mount)));
    }

    @Override
    public List<Quota> quotas(String mount) {
        return call(() -> sources.quotas().list(reads(mount)));
    }

    @Override
    public final List<SnapshotInfo> snapshots(String mount) {
        return call(() -> sources.snapshots().list(reads(mount)));
    }

    @Override
    public final List<SnapshotInfo> snapshotsNamed(String mount, String name) {
        return call(() -> sources.snapshots().named(reads(mount), name));
    }

    @Override
    public final List<Session> sessions(String mount) {
        return call(() -> Sessions.list(reads(mount)));
    }

    @Override
    public final Session session(String mount, long id) {
        return call(() -> Sessions.find(sources.sessions(), reads(mount), id));
    }

    @Override
    public final UnlinkedFile unlinkedFile(String mount, long inode) {
        return call(() -> OpenFiles.unlinked(reads(mount), inode));
    }

    @Override
    public final List<OpenFile> openFiles(String mount) {
        return call(() -> {
            NamespaceReads reads = reads(mount);
            // Tables leave out files without a name; this one is about them.
            return OpenFiles.list(new NamespaceReads(reads.view, reads.mount, mount));
        });
    }

    @Override
    public final List<FileLock> locks(String mount) {
        return call(() -> FileLocks.list(reads(mount)));
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            releaseCache.run();
            if (retention != null) {
                retention.close();
            }
        }
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public final long[] openTo(String mount, long[] directories, long login) {
        return call(() -> sources.directories().retainOpen(reads(mount), directories, login));
    }

    @Override
    public final TreePage listSubtreeAs(String mount, long directory, TreeRange range, List<XattrName> xattrs,
            int limit,
            long login) {
        Permissions.notForIdentities("listing a whole tree");
        return call(() -> TreeListing.page(reads(mount), directory, range, xattrs, limit, login));
    }
}
