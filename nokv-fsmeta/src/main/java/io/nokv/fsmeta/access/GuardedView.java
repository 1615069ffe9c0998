package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobUse;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.Content;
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
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OpenFile;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/** Reads at one version for one user, by his rights of now and not of then. Safe for one thread at a time. */
class GuardedView<V extends NamespaceView> implements NamespaceView {
    final V all;
    final Rights rights;
    private final ViewRights kept;
    private final ClosedFiles closed;
    /** By mount. */
    private final Map<String, SubtreeView> parts = new TreeMap<>();
    private final Map<String, LabelledContents> labelledByMount = new TreeMap<>();
    /** Whether this view backs tables. Their rows must not depend on the lookups that came before. */
    private final boolean ofTables;
    /** The last result of {@link #part}, and the user and mount for which it holds. The mount is null before the first call. */
    private SubtreeView lastPart;
    private User lastUser;
    private String lastMount;

    GuardedView(V all, Rights rights) {
        this(all, rights, null);
    }

    /** @param closed null if the view has the latest version */
    GuardedView(V all, Rights rights, ClosedFiles closed) {
        this(all, rights, closed, new ViewRights(rights), false);
    }

    private GuardedView(V all, Rights rights, ClosedFiles closed, ViewRights kept, boolean ofTables) {
        this.closed = closed;
        this.kept = kept;
        this.ofTables = ofTables;
        this.all = all;
        this.rights = rights;
    }

    /** The part that the user may see; null for the whole mount. */
    @SuppressWarnings("ReferenceEquality") // An unchanged user is the same cached object.
    private SubtreeView part(String mount) {
        User user = kept.user();
        if (user != lastUser || lastMount == null || !lastMount.equals(mount)) {
            lastPart = part(user, mount);
            lastUser = user;
            lastMount = mount;
        }
        return lastPart;
    }

    private VisibleBlocks blocks(SubtreeView part) {
        return new VisibleBlocks(all, part, kept::user);
    }

    private SubtreeView part(User user, String mount) {
        Set<Long> directories = rights.visible(user, mount);
        if (directories == null) {
            return null;
        }
        SubtreeView part = parts.get(mount);
        if (part == null || !part.isOf(directories, rights)) {
            part = new SubtreeView(all, mount, directories, rights);
            parts.put(mount, part);
        }
        return part;
    }

    /** Drops what is cached about directories, after a transaction has changed or rolled back. */
    void invalidate() {
        lastMount = null;
        parts.values().forEach(SubtreeView::invalidate);
    }

    private Entry reached(SubtreeView part, Entry entry) {
        if (!ofTables) {
            part.reached(entry);
        }
        return entry;
    }

    @Override
    public long version() {
        return all.version();
    }

    @Override
    public GuardedJournalView journals() {
        return new GuardedJournalView(all.journals(), rights, this::part);
    }

    @Override
    public TableReader tables(String mount) {
        Rights.requireRead(kept.user(), mount);
        return new GuardedTableReader<>(all.tables(mount), rights, mount);
    }

    @Override
    public NamespaceView withoutTrash() {
        return new GuardedView<>(all.withoutTrash(), rights, closed, kept, true);
    }

    @Override
    public Mount mount(String name) {
        Rights.requireRead(kept.user(), name);
        return all.mount(name);
    }

    @Override
    public Set<Long> grantedDirectories(String mount) {
        return rights.visible(kept.user(), mount);
    }

    @Override
    public List<Mount> mounts() {
        User user = kept.user();
        return all.mounts().stream().filter(mount -> user == null || user.sees(mount.name())).toList();
    }

    @Override
    public void requireReadAccess() {
        kept.user();
    }

    @Override
    public Entry lookup(String mount, long parent, FileName name) {
        SubtreeView part = part(mount);
        return part == null ? all.lookup(mount, parent, name) : reached(part, part.lookup(parent, name));
    }

    @Override
    public Entry lookupPath(String mount, byte[] path, boolean followLast) {
        return lookupPath(mount, path, followLast, (_, _) -> true);
    }

    @Override
    public Entry lookupPath(String mount, byte[] path, boolean followLast, PathFilter filter) {
        SubtreeView part = part(mount);
        return part == null
                ? all.lookupPath(mount, path, followLast, filter)
                : reached(part, part.lookupPath(path, followLast, filter));
    }

    @Override
    public Entry lookupPath(String mount, EntryPath path, PathFilter filter) {
        SubtreeView part = part(mount);
        return part == null
                ? all.lookupPath(mount, path, filter)
                : reached(part, part.lookupPath(path, filter));
    }

    @Override
    public Attributes getAttr(String mount, long inode) {
        SubtreeView part = part(mount);
        return part == null ? all.getAttr(mount, inode) : part.getAttr(inode);
    }

    @Override
    public List<Entry> batchLookup(String mount, List<EntryKey> keys) {
        SubtreeView part = part(mount);
        List<Entry> found = all.batchLookup(mount, keys);
        return part == null ? found : part.withoutHidden(keys, found);
    }

    @Override
    public List<Entry> batchLookup(String mount, List<EntryKey> keys, Set<EntryBlock.Field> fields) {
        SubtreeView part = part(mount);
        List<Entry> found = all.batchLookup(mount, keys, fields);
        return part == null ? found : part.withoutHidden(keys, found);
    }

    @Override
    public List<Attributes> batchGetAttr(String mount, List<Long> inodes) {
        SubtreeView part = part(mount);
        return part == null ? all.batchGetAttr(mount, inodes) : part.batchGetAttr(inodes);
    }

    @Override
    public List<Entry> namesOf(String mount, List<Long> inodes) {
        SubtreeView part = part(mount);
        List<Entry> names = all.namesOf(mount, inodes);
        if (part == null) {
            return names;
        }
        part.prepareParents(names);
        return names.stream().filter(name -> part.lists(name.parent())).toList();
    }

    @Override
    public List<Long> parentsOf(String mount, long inode) {
        SubtreeView part = part(mount);
        return part == null ? all.parentsOf(mount, inode) : part.parentsOf(inode);
    }

    @Override
    public byte[] pathOf(String mount, long inode) {
        SubtreeView part = part(mount);
        return part == null ? all.pathOf(mount, inode) : part.pathOf(inode);
    }

    @Override
    public Map<Long, byte[]> pathsOf(String mount, Collection<Long> directories) {
        SubtreeView part = part(mount);
        return part == null ? all.pathsOf(mount, directories) : part.visiblePaths(all.pathsOf(mount, directories));
    }

    @Override
    public Map<Long, byte[]> pathsOfExisting(String mount, Collection<Long> directories) {
        SubtreeView part = part(mount);
        Map<Long, byte[]> paths = all.pathsOfExisting(mount, directories);
        return part == null ? paths : part.visiblePaths(paths);
    }

    @Override
    public List<DirectoryPath.Resolved> resolveDirectories(String mount, List<DirectoryPath> paths, boolean verifies,
            UnaryOperator<long[]> filter) {
        SubtreeView part = part(mount);
        return part == null
                ? all.resolveDirectories(mount, paths, verifies, filter)
                : part.resolveDirectories(paths, verifies, filter);
    }

    @Override
    public RegionScans treeInRegions(String mount, Collection<Long> directories, UnaryOperator<long[]> filter,
            RegionScans.Paths paths) {
        SubtreeView part = part(mount);
        return part == null
                ? all.treeInRegions(mount, directories, filter, paths)
                : blocks(part).belowInRegions(directories, filter, paths);
    }

    @Override
    public RegionScans rowsInRegions(String mount, StoredTable table, List<RegionScans.RowKeys> ranges) {
        Rights.requireRead(kept.user(), mount);
        RegionScans scans = all.rowsInRegions(mount, table, ranges);
        return scans != null && (tables(mount).privileges(table) & StoredTable.SELECT) != 0 ? scans : null;
    }

    @Override
    public boolean hasRemoteRegions(String mount) {
        Rights.requireRead(kept.user(), mount);
        return all.hasRemoteRegions(mount);
    }

    @Override
    public boolean prefetchInodes(String mount, Collection<Long> inodes, boolean withContents) {
        SubtreeView part = part(mount);
        return part == null ? all.prefetchInodes(mount, inodes, withContents) : part.prefetch(inodes, withContents);
    }

    @Override
    public Rows<Entry> scanEntries(String mount, EntryRange range, boolean attributes) {
        SubtreeView part = part(mount);
        return part == null ? all.scanEntries(mount, range, attributes) : part.scanEntries(range, attributes);
    }

    @Override
    public Rows<EntryBlock> scanBlocks(String mount, EntryRange range, Set<EntryBlock.Field> fields) {
        SubtreeView part = part(mount);
        Rows<EntryBlock> found = part == null ? all.scanBlocks(mount, range, fields) : blocks(part).in(range, fields);
        return found != null ? found : NamespaceView.super.scanBlocks(mount, range, fields);
    }

    @Override
    public Rows<EntryBlock> scanDirectories(String mount, long[] directories, Set<EntryBlock.Field> fields) {
        SubtreeView part = part(mount);
        return part == null ? all.scanDirectories(mount, directories, fields) : blocks(part).of(directories, fields);
    }

    @Override
    public Rows<EntryBlock> scanBelow(String mount, Collection<Long> directories, Set<EntryBlock.Field> fields) {
        SubtreeView part = part(mount);
        return part == null ? all.scanBelow(mount, directories, fields) : blocks(part).below(directories, fields);
    }

    @Override
    public long[] listableBy(String mount, long[] directories, Identity who) {
        SubtreeView part = part(mount);
        return all.listableBy(mount,
                part == null ? directories : Arrays.stream(directories).filter(part::has).toArray(), who);
    }

    @Override
    public long[] openTo(String mount, long[] directories, long login) {
        rights.requireRead(mount);
        rights.requireAdministrator("read as another login");
        return all.openTo(mount, directories, login);
    }

    @Override
    public TreePage listSubtreeAs(String mount, long directory, TreeRange range, List<XattrName> xattrs, int limit,
            long login) {
        rights.requireRead(mount);
        rights.requireAdministrator("read as another login");
        return all.listSubtreeAs(mount, directory, range, xattrs, limit, login);
    }

    @Override
    public Rows<EntryBlock> scanBlocksWithTrash(String mount, EntryRange range, Set<EntryBlock.Field> fields) {
        return part(mount) == null ? all.scanBlocksWithTrash(mount, range, fields) : scanBlocks(mount, range, fields);
    }

    @Override
    public LongFunction<Rows<EntryBlock>> directoryScans(String mount, int maxDepth, Set<EntryBlock.Field> fields,
            boolean mayStopEarly) {
        Rights.requireRead(kept.user(), mount);
        LongFunction<Rows<EntryBlock>> scans = all.directoryScans(mount, maxDepth, fields, mayStopEarly);
        return directory -> {
            SubtreeView part = part(mount);
            if (part == null) {
                return scans.apply(directory);
            }
            return part.lists(directory)
                    ? blocks(part).listing(scans.apply(directory), fields)
                    : scanBlocks(mount, EntryRange.of(directory), fields);
        };
    }

    @Override
    public List<Long> divide(String mount, long from, long to, int parts) {
        return part(mount) == null
                ? all.divide(mount, from, to, parts)
                : NamespaceView.super.divide(mount, from, to, parts);
    }

    @Override
    public List<EntryKey> sampleEntries(String mount, long directory, int count) {
        SubtreeView part = part(mount);
        return part == null || (directory != 0 && part.lists(directory))
                ? all.sampleEntries(mount, directory, count)
                : List.of();
    }

    @Override
    public List<Long> sampleXattrs(String mount, int count) {
        return part(mount) == null ? all.sampleXattrs(mount, count) : List.of();
    }

    @Override
    public boolean checksModes(String mount) {
        SubtreeView part = part(mount);
        return part != null && !part.showsWholeTrees();
    }

    @Override
    public boolean hasRegions() {
        return all.hasRegions();
    }

    @Override
    public boolean hasExternalStore() {
        return all.hasExternalStore();
    }

    @Override
    public RegionScans inRegions(String mount, RegionScans.Table table, List<RegionScans.Range> ranges) {
        SubtreeView part = part(mount);
        if (part == null) {
            return all.inRegions(mount, table, ranges);
        }
        // Only entries are stored with the directory that decides who may see them.
        boolean isOfEntries = table == RegionScans.Table.ENTRIES || table == RegionScans.Table.COUNTS;
        return isOfEntries ? all.inRegions(mount, table, part.listable(ranges)) : null;
    }

    @Override
    public Rows<DirectoryCount> countEntries(String mount, long from, long to) {
        return part(mount) == null
                ? all.countEntries(mount, from, to)
                : NamespaceView.super.countEntries(mount, from, to);
    }

    @Override
    public Rows<DirectoryCount> countBelow(String mount, long directory, int maxDepth) {
        SubtreeView part = part(mount);
        if (maxDepth != 0 && checksModes(mount)) {
            return NamespaceView.super.countBelow(mount, directory, maxDepth);
        }
        return part == null ? all.countBelow(mount, directory, maxDepth) : part.countBelow(directory, maxDepth);
    }

    @Override
    public Rows<Attributes> scanInodes(String mount, long from, long to) {
        SubtreeView part = part(mount);
        return part == null ? all.scanInodes(mount, from, to) : part.scanInodes(from, to);
    }

    @Override
    public Rows<TreeEntry> walk(String mount, long directory, int maxDepth) {
        SubtreeView part = part(mount);
        return part == null ? all.walk(mount, directory, maxDepth) : part.walk(directory, maxDepth);
    }

    @Override
    public Rows<DirectoryCount> totalsBelow(String mount, long directory, boolean bytes, Runnable tick) {
        SubtreeView part = part(mount);
        if (checksModes(mount)) {
            return null;
        }
        if (part != null) {
            part.require(directory);
        }
        return all.totalsBelow(mount, directory, bytes, tick);
    }

    @Override
    public List<DirectoryCounters> countersOf(String mount, long[] directories) {
        SubtreeView part = part(mount);
        return all.countersOf(mount,
                part == null ? directories : Arrays.stream(directories).filter(part::lists).toArray());
    }

    @Override
    public DiskUsage du(String mount, long directory, Runnable tick) {
        SubtreeView part = part(mount);
        return part == null ? all.du(mount, directory, tick) : part.du(directory, tick);
    }

    @Override
    public Rows<InodeXattr> scanXattrs(String mount, long from, long to) {
        SubtreeView part = part(mount);
        return part == null ? all.scanXattrs(mount, from, to) : part.scanXattrs(from, to);
    }

    @Override
    public Rows<InodeXattr> findXattrs(String mount, XattrName attribute, XattrValues values) {
        SubtreeView part = part(mount);
        Rows<InodeXattr> found = all.findXattrs(mount, attribute, values);
        return part == null || found == null ? found : part.of(found);
    }

    @Override
    public Map<BlobId, BlobUse> blobUses(String mount, Collection<BlobId> blobs) {
        rights.requireRead(mount);
        rights.requireAdministrator("read the uses of blobs");
        return all.blobUses(mount, blobs);
    }

    @Override
    public List<Long> versionsWithBlob(String mount, BlobId blob) {
        rights.requireRead(mount);
        rights.requireAdministrator("read the uses of blobs");
        return all.versionsWithBlob(mount, blob);
    }

    @Override
    public LongPredicate labelledInodes(String mount, boolean followSymlinks) {
        rights.requireRead(mount);
        rights.requireAdministrator("read the inodes of fixed snapshots");
        return all.labelledInodes(mount, followSymlinks);
    }

    @Override
    public ContentPage content(String mount, long inode, long offset, long length, int limit) {
        SubtreeView part = part(mount);
        if (part != null) {
            part.require(inode);
        }
        PrivateFilter privacy = rights.privateFiles(all, mount, closed);
        if (privacy != null) {
            privacy.require(inode);
        }
        ContentPage page = rights.asUser(() -> all.content(mount, inode, offset, length, limit));
        LabelledContents labelled = labelled(mount);
        if (labelled == null) {
            return page;
        }
        Content content = page.content();
        if (offset == Long.MAX_VALUE && !labelled.permits(inode, content)) {
            // This offset selects only the metadata of a content.
            return new ContentPage(new Content(content.kind(), content.size(), List.of(), content.location(),
                    new byte[0], content.checksum(), content.versionId(), content.etag()), 0, page.version());
        }
        labelled.require(inode, content);
        return page;
    }

    private <T> Rows<T> ofOpenFiles(String mount, Rows<T> rows, ToLongFunction<T> inodeOf) {
        PrivateFilter privacy = rights.privateFiles(all, mount, closed);
        return privacy == null ? rows : privacy.ofOpenFiles(rows, inodeOf);
    }

    private LabelledContents labelled(String mount) {
        if (rights.isUnrestricted()) {
            return null;
        }
        // A null result is not cached, because the version can leave the retention period.
        return labelledByMount.computeIfAbsent(mount, _ -> rights.labelledContents(all, mount));
    }

    @Override
    public Rows<FileContent> scanContents(String mount, long from, long to) {
        SubtreeView part = part(mount);
        Rows<FileContent> found = ofOpenFiles(mount, all.scanContents(mount, from, to), FileContent::inode);
        Rows<FileContent> readable = part == null ? found : part.ofReadableFiles(found, FileContent::inode);
        LabelledContents labelled = labelled(mount);
        return labelled == null
                ? readable
                : new FilteredRows<>(readable, file -> labelled.permits(file.inode(), Content.inline(file.data())));
    }

    @Override
    public Rows<FileExtent> scanExtents(String mount, long from, long to) {
        SubtreeView part = part(mount);
        Rows<FileExtent> found = ofOpenFiles(mount, all.scanExtents(mount, from, to), FileExtent::inode);
        return part == null ? found : part.ofReadableFiles(found, FileExtent::inode);
    }

    /** They tell nothing of files. */
    @Override
    public List<XattrIndex> indexes(String mount) {
        Rights.requireRead(kept.user(), mount);
        return all.indexes(mount);
    }

    @Override
    public List<ColumnIndex> columnIndexes(String mount) {
        Rights.requireRead(kept.user(), mount);
        return all.columnIndexes(mount);
    }

    @Override
    public ColumnIndex.Scan scanIndex(String mount, ColumnIndex.Query query) {
        SubtreeView part = part(mount);
        ColumnIndex.Scan scan = all.scanIndex(mount, query);
        return part == null || scan == null ? scan : new GuardedIndexes.VisibleScan(scan, part);
    }

    @Override
    public long estimateEntries(String mount, long directory, int maxDepth, long enough) {
        SubtreeView part = part(mount);
        if (part == null || part.has(directory)) {
            return all.estimateEntries(mount, directory, maxDepth, enough);
        }
        return grantedDirectories(mount).stream().filter(part::exists)
                .mapToLong(granted -> all.estimateEntries(mount, granted, maxDepth, enough)).sum();
    }

    @Override
    public List<SubtreeAuthority> authorities(String mount) {
        SubtreeView part = part(mount);
        return part == null ? all.authorities(mount) : part.authorities();
    }

    @Override
    public List<Quota> quotas(String mount) {
        SubtreeView part = part(mount);
        return part == null ? all.quotas(mount) : part.quotas();
    }

    @Override
    public List<SnapshotInfo> snapshots(String mount) {
        SubtreeView part = part(mount);
        return part == null ? all.snapshots(mount) : part.snapshots();
    }

    @Override
    public List<Session> sessions(String mount) {
        SubtreeView part = part(mount);
        return part == null ? all.sessions(mount) : new OwnSessions(all, part, rights).sessions();
    }

    @Override
    public Session session(String mount, long id) {
        boolean whole = part(mount) == null;
        Session found = all.session(mount, id);
        return whole || found != null && rights.owns(found.owner()) ? found : null;
    }

    @Override
    public UnlinkedFile unlinkedFile(String mount, long inode) {
        return part(mount) == null ? all.unlinkedFile(mount, inode) : null;
    }

    @Override
    public List<OpenFile> openFiles(String mount) {
        SubtreeView part = part(mount);
        return part == null ? all.openFiles(mount) : new OwnSessions(all, part, rights).openFiles();
    }

    @Override
    public List<FileLock> locks(String mount) {
        SubtreeView part = part(mount);
        return part == null ? all.locks(mount) : new OwnSessions(all, part, rights).locks();
    }

    @Override
    public void close() {
        all.close();
    }
}
