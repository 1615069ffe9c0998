package io.nokv.fsmeta.access;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.BoundedCache;
import io.nokv.base.tree.Ancestors;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.DirectoryPath;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.NamespaceView.PathFilter;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.api.NamespaceView.UnlinkedFile;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.auth.ModeBits;
import io.nokv.fsmeta.exec.read.CachedAncestors;
import io.nokv.fsmeta.exec.read.PathWalk;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.record.Inodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The part of a mount that a user may see, at one version: some directories with everything below them. Membership is decided by inodes, so names
 * play no part. A removed tree counts as being where it was removed. So does an unlinked file while the user has it open. Safe for one
 * thread at a time.
 *
 * <p>With an identity, the trash and the entries of a directory that it may not list are hidden. A lookup by name needs only the right to search,
 * as in Linux. An inode that was {@linkplain #reached reached} by name is visible in this view from then on.
 */
final class SubtreeView {
    private static final long MAX_LISTABLE_BYTES = 5 << 20;

    /** The view without checks. */
    final NamespaceView all;
    private final String mount;
    private final Set<Long> grants;
    /** The directories of {@link #grants} that are not below a private directory. */
    private final Set<Long> granted;
    /** Null unless the private directories of other logins may hide entries. */
    final PrivateFilter privacy;
    private final LongPredicate isUser;
    /** Null when modes do not count. */
    private final ModeBits modes;
    private final BoundedCache<Long, Boolean> listable = new BoundedCache<>(MAX_LISTABLE_BYTES,
            (_, _) -> BoundedCache.LONG_BYTES);
    /** By inode. */
    private final Map<Long, Entry> reached = new HashMap<>();
    private final GrantedDirectories visible;
    /** The directories to which lookups by name lead. */
    private final GrantedDirectories reachable;
    /** The directories above the granted ones; null until a path is resolved. */
    private Set<Long> ancestors;
    /** Null until one is wanted. */
    private SubtreeScans scans;
    /** The directories of the latest path, or null. */
    private CachedAncestors onPath;
    /** The directory in which the latest path has looked up its last name. */
    private long lastSearched;

    SubtreeView(NamespaceView all, String mount, Set<Long> granted, Rights rights) {
        Identity who = rights.identity();
        this.isUser = rights::owns;
        this.modes = who == null ? null : new ModeBits(all, mount, who);
        this.privacy = rights.privateDirectories(all, mount);
        this.all = all;
        this.mount = mount;
        this.grants = granted;
        this.granted = privacy == null ? granted : privacy.reachable(granted);
        this.visible = new GrantedDirectories(all, mount, this::isRoot, this::isExistingListable, who == null);
        this.reachable = who == null
                ? visible
                : new GrantedDirectories(all, mount, this::isRoot, this::isSearchable, false);
        Entry byPath = who == null ? null : ReachedEntry.current(mount, all.version());
        if (byPath != null) {
            reached(byPath);
        }
    }

    private boolean isRoot(long inode) {
        return granted.contains(inode) || reached.containsKey(inode);
    }

    /** Drops the cached state, after a change in the transaction that this view reads. */
    void invalidate() {
        visible.invalidate();
        reachable.invalidate();
        listable.clear();
        ancestors = null;
        scans = null;
        approaching(null);
    }

    /** Lets the checks of these directories use the server's cache, so that a path does not read the regions of its ancestors. */
    void approaching(CachedAncestors directories) {
        onPath = directories;
        visible.approaching(directories);
        reachable.approaching(directories);
    }

    private boolean isOnPath(long directory) {
        return onPath != null && onPath.contains(directory);
    }

    boolean isOf(Set<Long> directories, Rights rights) {
        return grants.equals(directories) && Objects.equals(rights.identity(), identity())
                && (privacy != null) == (rights.privateDirectories(all, mount) != null);
    }

    long version() {
        return all.version();
    }

    /** Returns whether the inode exists, visible or not. */
    boolean exists(long inode) {
        return stat(inode) != null;
    }

    private Attributes stat(long inode) {
        return all.batchGetAttr(mount, List.of(inode)).getFirst();
    }

    /** Returns whether the inode is one of the directories, has a name below one, or has lost its last name there and is open for the user. */
    boolean has(long inode) {
        if (Inodes.mayBeDirectory(inode)) {
            return visible.contains(inode);
        }
        if (inode <= 0 || isRoot(inode)) {
            return inode > 0;
        }
        List<Long> parents = all.parentsOf(mount, inode);
        return parents.isEmpty() ? hasUnlinked(inode) : parents.stream().anyMatch(this::lists);
    }

    /** An open session alone grants nothing, because the file may have left the user's part before it was unlinked. */
    private boolean hasUnlinked(long inode) {
        UnlinkedFile file = all.unlinkedFile(mount, inode);
        return file != null && file.sessions().stream().anyMatch(id -> id == Session.RECOVERY_ID || isOwnSession(id))
                && file.directories().stream().filter(this::exists).limit(1).anyMatch(this::lists);
    }

    /** Whether the entries of a directory are there. */
    boolean lists(long directory) {
        // A granted directory is visible even if it has been removed.
        return has(directory) && ((isRoot(directory) || !Inodes.mayBeDirectory(directory))
                ? isListable(directory)
                : isExistingListable(directory));
    }

    /** Returns the visible ones among the paths of existing directories. Reading the paths has cached the ancestors that the checks need. */
    Map<Long, byte[]> visiblePaths(Map<Long, byte[]> found) {
        preparePermissions(found.keySet());
        Map<Long, byte[]> paths = new HashMap<>(found);
        paths.keySet().removeIf(directory -> !visible.containsExisting(directory));
        return paths;
    }

    /** Decides together whether the directories of some entries are visible, where single checks would each take round trips. */
    void prepareParents(List<Entry> entries) {
        prepare(entries.stream().filter(Objects::nonNull).map(Entry::parent));
    }

    /** Implements {@link NamespaceView#prefetchInodes}, including the rows that decide whether the inodes are visible. */
    boolean prefetch(Collection<Long> inodes, boolean withContents) {
        if (!all.prefetchInodes(mount, inodes, withContents)) {
            return false;
        }
        prepare(inodes.stream().filter(inode -> inode > 0).flatMap(inode -> all.parentsOf(mount, inode).stream()));
        return true;
    }

    private void prepare(Stream<Long> directories) {
        List<Long> unknown = all.hasRegions()
                ? directories.distinct().filter(directory -> !visible.isKnown(directory)).toList()
                : List.of();
        if (!unknown.isEmpty()) {
            var _ = visiblePaths(all.pathsOfExisting(mount, unknown));
        }
    }

    /** Reads the permissions of some existing directories and their ancestors in one batch, in a cluster. */
    private void preparePermissions(Collection<Long> directories) {
        if (showsWholeTrees() || !all.hasRegions()) {
            return;
        }
        Set<Long> needed = new HashSet<>();
        for (long directory : directories) {
            long at = directory;
            while (at != 0 && !granted.contains(at) && !visible.isKnown(at) && needed.add(at)) {
                at = all.parentOfExisting(mount, at);
            }
        }
        long[] sorted = needed.stream().mapToLong(Long::longValue).sorted().toArray();
        long[] permitted = retainListable(sorted);
        for (long directory : sorted) {
            listable.put(directory, Arrays.binarySearch(permitted, directory) >= 0);
        }
    }

    /** Implements {@link NamespaceView#resolveDirectories}. A path must start at a visible directory, and lead only through listable ones. */
    List<DirectoryPath.Resolved> resolveDirectories(List<DirectoryPath> paths, boolean verifies,
            UnaryOperator<long[]> filter) {
        UnaryOperator<long[]> mayEnter = showsWholeTrees()
                ? filter
                : level -> filter == null ? retainListable(level) : filter.apply(retainListable(level));
        List<DirectoryPath.Resolved> found = all.resolveDirectories(mount,
                paths.stream().map(path -> has(path.start()) ? path : new DirectoryPath(0, List.of())).toList(),
                verifies, mayEnter);
        for (DirectoryPath.Resolved directory : found) {
            // The lookups in it then need no further check.
            if (directory.inode() != 0) {
                listed(directory.inode());
                if (!showsWholeTrees()) {
                    listable.put(directory.inode(), true);
                }
            }
        }
        return found;
    }

    /** Records that a listable directory has this subdirectory. */
    void listed(long subdirectory) {
        visible.add(subdirectory);
    }

    /** Returns whether names can be looked up in a directory. */
    boolean searches(long directory) {
        return (has(directory) || reachable.contains(directory)) && isSearchable(directory);
    }

    boolean isInTrash(long directory) {
        return Ancestors.of(mount, each -> all.parentsOf(mount, each).stream().findFirst().orElse(Ancestors.NONE))
                .nearestOrRoot(directory, each -> each == Namespace.TRASH_INODE) == Namespace.TRASH_INODE;
    }

    /** Returns whether the directory's own permissions allow listing it, wherever it is. */
    boolean isListable(long directory) {
        if (showsWholeTrees()) {
            return true;
        }
        return listable.get(directory, _ -> {
            boolean isPrivate = isPrivate(directory);
            if (isPrivate || modes == null) {
                return !isPrivate;
            }
            if (isOnPath(directory)) {
                return onPath.permits(directory, modes.who(), Permissions.READ | Permissions.SEARCH);
            }
            Attributes found = stat(directory);
            // What is no directory has no entries to hide.
            return found == null || !found.isDirectory() || modes.mayList(found);
        });
    }

    /** Works like {@link #isListable} for a directory that is known to exist, whose permissions may come from the server's cache. */
    private boolean isExistingListable(long directory) {
        return (showsWholeTrees() || isOnPath(directory))
                ? isListable(directory)
                : listable.get(directory, _ -> retainListable(new long[]{directory}).length > 0);
    }

    /** Returns those of some existing directories whose own permissions allow listing them. */
    long[] retainListable(long[] directories) {
        long[] open = privacy == null ? directories : privacy.retainOpen(directories);
        return modes == null ? open : all.listableBy(mount, open, modes.who());
    }

    /** Returns whether a directory is itself private to another login. */
    boolean isPrivate(long directory) {
        return privacy != null && Inodes.mayBeDirectory(directory) && privacy.excludes(directory);
    }

    /** Fails with PERMISSION_DENIED if a visible directory is private to another login. */
    void requireOpen(long directory) {
        if (privacy != null && Inodes.mayBeDirectory(directory) && !isListable(directory) && has(directory)) {
            privacy.require(directory);
        }
    }

    private boolean isSearchable(long directory) {
        if (isListable(directory)) {
            return true;
        } else if (modes == null || isPrivate(directory)) {
            return false;
        }
        return isOnPath(directory)
                ? onPath.permits(directory, modes.who(), Permissions.SEARCH)
                : modes.maySearch(stat(directory));
    }

    /** Makes the inode of an entry visible if the user could find it by its name, even though its directory may not be listed. */
    void reached(Entry entry) {
        if (modes != null && !has(entry.inode()) && searches(entry.parent())) {
            reached.put(entry.inode(), entry);
            visible.invalidate();
        }
    }

    /** NOT_FOUND, PERMISSION_DENIED. */
    void requireList(long directory) {
        require(directory);
        requireOpen(directory);
        if (modes != null && !lists(directory)) {
            throw new NamespaceException(Reason.PERMISSION_DENIED, "user " + Integer.toUnsignedString(modes.who().uid())
                    + " may not list directory " + directory + " of mount " + mount
                    + ": the POSIX permissions do not allow it for this uid");
        }
    }

    /** Returns whether the POSIX permissions allow a change of an inode of this part. A missing inode passes, because no change finds it. */
    boolean modesAllowChange(long inode) {
        return modes == null || !exists(inode) || modes.mayChange(inode, this::has);
    }

    /** Returns the identity whose modes count. It is null for a user without a uid. */
    Identity identity() {
        return modes == null ? null : modes.who();
    }

    String mount() {
        return mount;
    }

    /** Returns the path of a granted directory with a final slash, or an empty array if it has none. */
    byte[] prefixOf(long directory) {
        try {
            return directory == Namespace.ROOT_INODE
                    ? new byte[]{'/'}
                    : Bytes.concat(all.pathOf(mount, directory), new byte[]{'/'});
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return new byte[0];
        }
    }

    boolean isGranted(long directory) {
        return granted.contains(directory);
    }

    /** Returns whether the POSIX permissions allow reading an inode, or it no longer exists. */
    boolean mayReadIfPresent(long inode) {
        return modes == null || !exists(inode) || modes.mayRead(inode);
    }

    /** Of an inode that is there. */
    boolean mayRead(long inode, XattrName attribute) {
        return modes == null || modes.mayRead(inode, attribute);
    }

    /** NOT_FOUND, in the words for an inode that does not exist. */
    void require(long inode) {
        if (!has(inode)) {
            throw new NamespaceException(Reason.NOT_FOUND, "mount " + mount + " has no inode " + inode);
        }
    }

    static NamespaceException noEntry(String mount, long parent, FileName name) {
        return new NamespaceException(Reason.NOT_FOUND,
                "directory " + parent + " of mount " + mount + " has no entry " + name);
    }

    /** Requires that {@code name} may be looked up in {@code parent}. Fails with NOT_FOUND or PERMISSION_DENIED. */
    void requireLookup(long parent, FileName name) {
        if (modes == null) {
            require(parent);
            requireOpen(parent);
            return;
        }
        requireSearch(parent);
        boolean searches = searches(parent);
        // Without a name that exists, a directory that is only reachable cannot be told from a missing one. The trash has no entry.
        if (!searches || (!has(parent) || parent == Namespace.ROOT_INODE)
                && all.batchLookup(mount, List.of(new EntryKey(parent, name))).getFirst() == null) {
            require(parent);
            throw noEntry(mount, parent, name);
        }
    }

    /** Fails with PERMISSION_DENIED if a directory is visible and its mode forbids lookups in it. */
    void requireSearch(long directory) {
        requireOpen(directory);
        if (modes != null && has(directory) && !searches(directory)) {
            throw new NamespaceException(Reason.PERMISSION_DENIED, "user " + Integer.toUnsignedString(modes.who().uid())
                    + " may not search inode " + directory + " of mount " + mount
                    + ": looking up a name requires execute (x) permission on the directory");
        }
    }

    Entry lookup(long parent, FileName name) {
        requireLookup(parent, name);
        return all.lookup(mount, parent, name);
    }

    /** Resolves a path through visible entries and the directories above the granted ones. The latter are no result themselves. */
    Entry lookupPath(byte[] path, boolean followLast, PathFilter filter) {
        return endOf(path, () -> all.lookupPath(mount, path, followLast, passable(filter)));
    }

    private PathFilter passable(PathFilter filter) {
        return new PathWalk.Observer() {
            @Override
            public void approaching(CachedAncestors directories) {
                SubtreeView.this.approaching(directories);
            }

            @Override
            public void searched(long directory) {
                lastSearched = directory;
            }

            @Override
            public boolean accepts(long parent, long inode) {
                return mayPass(parent, inode) && filter.accepts(parent, inode);
            }
        };
    }

    Entry lookupPath(EntryPath path, PathFilter filter) {
        if (path.start() != 0) {
            require(path.start());
        }
        Supplier<Entry> walk = () -> all.lookupPath(mount, path, passable(filter));
        return path.bytes().length == 0 ? withVisibleName(walk.get()) : endOf(path.bytes(), walk);
    }

    /** Resolves a path for a file system client. A visible directory that forbids the search gives PERMISSION_DENIED, because readers skip a missing file. */
    Entry open(EntryPath path) {
        lastSearched = 0;
        try {
            return lookupPath(path, (_, _) -> true);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_FOUND && lastSearched != 0) {
                requireSearch(lastSearched);
            }
            throw e;
        }
    }

    private Entry endOf(byte[] path, Supplier<Entry> walk) {
        Entry found = null;
        try {
            found = walk.get();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
        }
        if (found == null || !mayEndAt(found)) {
            throw new NamespaceException(Reason.NOT_FOUND, "no such file or directory: " + NameEscapes.escape(path)
                    + " in mount " + mount);
        }
        return found;
    }

    boolean mayEndAt(Entry entry) {
        return granted.contains(entry.inode()) || searches(entry.parent()) || has(entry.inode());
    }

    boolean mayPass(long parent, long inode) {
        if (inode == Namespace.TRASH_INODE) {
            return modes == null || ancestors().contains(inode);
        }
        return searches(parent) || Inodes.mayBeDirectory(inode) && (has(inode)
                || (onPath != null && onPath.leadsThrough(inode, granted)) || ancestors().contains(inode));
    }

    private Set<Long> ancestors() {
        if (ancestors == null) {
            ancestors = new HashSet<>();
            Ancestors above = Ancestors.of(mount,
                    directory -> all.parentsOf(mount, directory).stream().findFirst().orElse(Ancestors.NONE));
            for (long directory : granted) {
                Ancestors.Cursor at = above.from(directory);
                for (boolean isNew = true; isNew;) {
                    isNew = at.up() && ancestors.add(at.directory());
                }
            }
        }
        return ancestors;
    }

    /** Returns the entry of a visible inode under its first visible name, or without a place if it has none. */
    Entry withVisibleName(Entry entry) {
        if (entry.name() == null || lists(entry.parent())) {
            return entry;
        }
        Entry name = visibleName(entry.inode());
        return name == null
                ? new Entry(0, null, entry.attributes())
                : new Entry(name.parent(), name.name(), entry.attributes());
    }

    private Entry visibleName(long inode) {
        return all.namesOf(mount, List.of(inode)).stream().filter(name -> lists(name.parent())).findFirst()
                .orElse(reached.get(inode));
    }

    Attributes getAttr(long inode) {
        require(inode);
        return all.getAttr(mount, inode);
    }

    /** Returns the results of a lookup of some keys, with null for the hidden ones. */
    List<Entry> withoutHidden(List<EntryKey> keys, List<Entry> results) {
        prepareParents(results);
        List<Entry> found = new ArrayList<>(results);
        for (int i = 0; i < found.size(); i++) {
            if (found.get(i) != null && !lists(keys.get(i).parent())) {
                found.set(i, null);
            }
        }
        return found;
    }

    List<Attributes> batchGetAttr(List<Long> inodes) {
        List<Attributes> found = new ArrayList<>(all.batchGetAttr(mount, inodes));
        found.replaceAll(attributes -> attributes == null || !has(attributes.inode()) ? null : attributes);
        return found;
    }

    List<Long> parentsOf(long inode) {
        return all.parentsOf(mount, inode).stream().filter(this::lists).toList();
    }

    /** By a name that is seen, when the inode has several. */
    byte[] pathOf(long inode) {
        require(inode);
        Entry name = Inodes.mayBeDirectory(inode) ? null : visibleName(inode);
        if (name == null) {
            return all.pathOf(mount, inode);
        }
        return new ByteWriter()
                .raw(name.parent() == Namespace.ROOT_INODE ? Bytes.EMPTY : all.pathOf(mount, name.parent())).u8('/')
                .raw(name.name().bytes()).toBytes();
    }

    static boolean isOfOneDirectory(EntryRange range) {
        return range.toParent() != 0 && (range.toParent() == range.fromParent()
                || (range.toParent() == range.fromParent() + 1 && range.toName() == null));
    }

    Rows<Entry> scanEntries(EntryRange range, boolean attributes) {
        if (!isOfOneDirectory(range)) {
            return scans().entries(range, attributes);
        }
        return lists(range.fromParent())
                ? all.scanEntries(mount, range, attributes)
                : new SubtreeScans(this, all, mount, Set.of()).entries(range, attributes);
    }

    /** Returns the directories within {@code ranges} whose entries are visible, each as a range of its own. */
    List<RegionScans.Range> listable(List<RegionScans.Range> ranges) {
        return ranges.stream()
                .flatMapToLong(range -> range.from() == range.to()
                        ? LongStream.of(range.from()).filter(this::lists)
                        : scans().directories(range.from(), range.to()))
                .mapToObj(directory -> new RegionScans.Range(directory, directory)).toList();
    }

    /** Returns whether neither modes nor private directories hide anything, so that everything below a granted directory is visible. */
    boolean showsWholeTrees() {
        return modes == null && privacy == null;
    }

    Rows<Attributes> scanInodes(long from, long to) {
        return scans().inodes(from, to);
    }

    SubtreeScans scans() {
        if (scans == null) {
            scans = new SubtreeScans(this, all, mount, granted);
        }
        return scans;
    }

    Rows<InodeXattr> scanXattrs(long from, long to) {
        if (to == from + 1) {
            return of(all.scanXattrs(mount, from, to));
        }
        return new FilteredRows<>(scans().xattrs(from, to), next -> mayRead(next.inode(), next.xattr().name()));
    }

    /** Those of {@code found} whose inodes are seen. */
    Rows<InodeXattr> of(Rows<InodeXattr> found) {
        return new FilteredRows<>(found, next -> has(next.inode()) && mayRead(next.inode(), next.xattr().name()));
    }

    /** Returns the rows whose files are visible and may be read. The rows of a file follow each other. */
    <T> Rows<T> ofReadableFiles(Rows<T> found, ToLongFunction<T> inodeOf) {
        return FilteredRows.byInode(found, inodeOf, inode -> has(inode) && (modes == null || modes.mayRead(inode)));
    }

    DiskUsage du(long directory, Runnable tick) {
        requireList(directory);
        return showsWholeTrees()
                ? all.du(mount, directory, tick)
                : VisibleUsage.sum(all, mount, directory, this::retainListable, tick);
    }

    /** @param maxDepth must be 0 unless this view {@linkplain #showsWholeTrees shows whole trees} */
    Rows<DirectoryCount> countBelow(long directory, int maxDepth) {
        require(directory);
        if (showsWholeTrees()) {
            return all.countBelow(mount, directory, maxDepth);
        }
        // A scan finds nothing in a missing directory, where a walk fails.
        all.walk(mount, directory, 1).close();
        return VisibleUsage.counts(all, mount, directory, this::retainListable);
    }

    /** Walks a tree and stops at each directory that may not be listed, even if another grant begins below it. */
    Rows<TreeEntry> walk(long directory, int maxDepth) {
        require(directory);
        Rows<TreeEntry> tree = all.walk(mount, directory, maxDepth);
        if (showsWholeTrees()) {
            return tree;
        }
        return new FilteredRows<>(tree, new ListableEntries(isListable(directory),
                found -> (privacy != null && found.excludes(privacy.login()))
                        || (modes != null && !modes.mayList(found))));
    }

    List<Quota> quotas() {
        return all.quotas(mount).stream().filter(quota -> lists(quota.scope())).toList();
    }

    List<SnapshotInfo> snapshots() {
        return all.snapshots(mount).stream().filter(this::shows).map(this::withVisiblePath).toList();
    }

    /** Returns the result of {@link NamespaceView#snapshotsNamed} for the whole mount, including hidden snapshots. */
    List<SnapshotInfo> allSnapshotsNamed(String name) {
        return all.snapshotsNamed(mount, name);
    }

    /** The user who created a snapshot knows its path. */
    SnapshotInfo withVisiblePath(SnapshotInfo snapshot) {
        return isUser.test(snapshot.owner()) ? snapshot : SnapshotPlace.withVisiblePath(all, this, snapshot);
    }

    boolean shows(SnapshotInfo snapshot) {
        return SnapshotPlace.isListed(all, this, snapshot);
    }

    boolean isAboveGrant(long directory) {
        return ancestors().contains(directory);
    }

    boolean isOwnSession(long id) {
        Session session = all.session(mount, id);
        return session != null && isUser.test(session.owner());
    }

    List<SubtreeAuthority> authorities() {
        return all.authorities(mount).stream().filter(authority -> has(authority.directory())).toList();
    }
}
