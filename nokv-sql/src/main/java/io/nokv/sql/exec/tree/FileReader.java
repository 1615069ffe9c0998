package io.nokv.sql.exec.tree;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.DirectoryPath;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.InodeRows;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.scan.TreeBatches;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.limit.RowMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Batched reads of the table {@code files} in one mount at one version. It caches the paths of directories. Used by one thread. */
public final class FileReader {
    /** The limit for each of the two caches of directories. */
    private static final long MAX_CACHED_BYTES = 6L << 20;
    /** The heap size of a number and a path, without the characters. */
    private static final int CACHE_ENTRY_BYTES = 64;
    private static final long ABSENT = 0;
    static final Set<Field> OF_DIRECTORIES = EnumSet.of(Field.INODE, Field.TYPE);
    private static final Map<String, Long> WHOLE_MOUNT = Map.of("", Namespace.ROOT_INODE);
    private static final Jsonb NO_XATTRS = Jsonb.parse("{}");

    private record Key(long version, String mount) {}

    private final NamespaceView view;
    private final String mount;
    private final boolean restricted;
    /** Null if the user sees the whole mount. */
    private final @Nullable Set<Long> granted;
    /** Null for a user with directory grants until {@link #roots} is called. */
    private @Nullable Map<String, Long> roots;
    /** Null until {@link #rootsOfLookups} is called. */
    private @Nullable Map<String, Long> cachedRoots;
    /** The two caches are created on their first use, because most statements look up one batch. */
    private @Nullable BoundedCache<String, Long> inodes;
    private @Nullable BoundedCache<Long, String> paths;
    /** The directories of the last {@link #lookUp}, which the next one adds to {@link #inodes}. */
    private Collection<Directory> lastDirectories = List.of();
    private final RowMemory.Slot xattrMemory;
    private final RowMemory.Slot pathMemory;
    private final RowMemory.Slot inodeMemory;

    private FileReader(NamespaceView view, String mount, RowMemory memory) {
        this.xattrMemory = memory.newSlot();
        this.pathMemory = memory.newSlot();
        this.inodeMemory = memory.newSlot();
        this.view = view;
        this.mount = mount;
        this.granted = view.grantedDirectories(mount);
        this.restricted = granted != null;
        this.roots = restricted ? null : WHOLE_MOUNT;
    }

    /** Returns the reader that an operator uses for the rest of an execution. */
    public static FileReader of(Object owner, Execution x, NamespaceView view, String mount) {
        return x.memos().<Map<Key, FileReader>>stateOf(owner, HashMap::new).computeIfAbsent(
                new Key(view.version(), mount),
                _ -> new FileReader(view, mount, x.rowMemory()));
    }

    /** Returns the directories at which the user's part of the tree starts, by path. The path of the root is empty. */
    Map<String, Long> roots() {
        if (roots == null) {
            roots = byPath(view.pathsOf(mount, Objects.requireNonNull(granted)));
        }
        return roots;
    }

    /**
     * Works like {@link #roots}, but saves the read that proves their existence. A lookup below a removed root finds nothing, which is right unless another
     * root has the same paths.
     */
    private Map<String, Long> rootsOfLookups() {
        if (roots == null && cachedRoots == null) {
            Map<Long, byte[]> found = view.pathsOfExisting(mount, Objects.requireNonNull(granted));
            Map<String, Long> byPath = byPath(found);
            List<String> sorted = byPath.keySet().stream().map(path -> path + "/").sorted().toList();
            boolean areDisjoint = sorted.size() == found.size()
                    && IntStream.range(1, sorted.size()).noneMatch(i -> sorted.get(i).startsWith(sorted.get(i - 1)));
            cachedRoots = areDisjoint ? byPath : roots();
        }
        return cachedRoots != null ? cachedRoots : roots();
    }

    private static Map<String, Long> byPath(Map<Long, byte[]> paths) {
        Map<String, Long> found = new HashMap<>();
        paths.forEach((directory, path) -> found.put(directory == Namespace.ROOT_INODE ? "" : NameEscapes.escape(path),
                directory));
        return found;
    }

    /** Returns the path of a directory, or null if it does not exist. */
    @Nullable
    public String pathOf(long directory) {
        if (directory == Namespace.ROOT_INODE) {
            return "";
        }
        try {
            String path = paths().get(directory, _ -> NameEscapes.escape(view.pathOf(mount, directory)));
            pathMemory.track(paths());
            return path;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    private BoundedCache<Long, String> paths() {
        if (paths == null) {
            paths = new BoundedCache<>(MAX_CACHED_BYTES, (_, path) -> CACHE_ENTRY_BYTES + path.length());
        }
        return paths;
    }

    /** Returns the row of an entry that the view has returned. */
    public FileRow rowOf(Entry entry) {
        return new FileRow(Objects.requireNonNull(pathOf(entry.parent())) + "/" + entry.name().escaped(), entry, null);
    }

    /** Returns the rows of entries that were read from blocks, and that therefore lack the targets of symlinks. */
    List<FileRow> rowsOf(List<Entry> entries, FileColumns columns) {
        List<Entry> whole = columns.lookups() != FileColumns.Lookups.NONE
                ? view.batchLookup(mount,
                        entries.stream().map(entry -> new EntryKey(entry.parent(), entry.name())).toList())
                : entries;
        return rowsOf(whole);
    }

    /** Returns the rows of entries that the view has returned. It reads the paths of their directories together. */
    List<FileRow> rowsOf(List<Entry> entries) {
        loadPaths(entries.stream().map(Entry::parent).toList());
        return entries.stream().map(this::rowOf).toList();
    }

    /** Returns the function that reads ahead for the reader of an operator. */
    static TreeBatches.Loader loader(Object owner, InodeRows needed) {
        return (x, tree, directories, inodes) -> {
            of(owner, x, tree.view(), tree.mount()).loadPaths(directories);
            needed.prefetch(tree.view(), tree.mount(), inodes);
        };
    }

    /** Caches the paths of some existing directories. A cluster has their ancestors in its cache, so that is cheaper even for a single one. */
    private void loadPaths(Collection<Long> directories) {
        List<Long> unknown = directories.stream().distinct()
                .filter(directory -> directory != Namespace.ROOT_INODE && paths().get(directory) == null).toList();
        if (unknown.size() > (view.hasRegions() ? 0 : 1)) {
            view.pathsOfExisting(mount, unknown)
                    .forEach((directory, path) -> paths().put(directory, NameEscapes.escape(path)));
            pathMemory.track(paths());
        }
    }

    /** Returns a row for each name of some distinct inodes, in their order. */
    public List<@Nullable FileRow> lookUpInodes(List<Long> wanted) {
        return new ArrayList<>(rowsOf(view.namesOf(mount, wanted)));
    }

    /** Returns the row of each path, or null where there is none. With the directories in the server's cache, it needs one round of reads. */
    public List<@Nullable FileRow> lookUp(List<String> wanted, FileColumns columns) {
        cacheLastDirectories();
        Map<String, Directory> directories = new LinkedHashMap<>(2 * wanted.size());
        List<Lookup> lookups = new ArrayList<>(wanted.size());
        for (int i = 0; i < wanted.size(); i++) {
            String path = wanted.get(i);
            int slash = path.lastIndexOf('/');
            FileName name = slash < 0 ? null : KeyRanges.nameShownAs(path.substring(slash + 1));
            if (name != null) {
                lookups.add(new Lookup(i, path, directories.computeIfAbsent(path.substring(0, slash), Directory::new),
                        name));
            }
        }
        List<@Nullable FileRow> rows = new ArrayList<>(Collections.nCopies(wanted.size(), null));
        resolve(directories.values(), false);
        fetch(lookups, columns, rows);
        // A directory in which nothing was found may have been removed, and another one may have its path.
        List<Directory> doubtful = new ArrayList<>();
        for (Directory directory : directories.values()) {
            if (!directory.isVerified) {
                doubtful.add(directory);
            }
        }
        if (!doubtful.isEmpty()) {
            resolve(doubtful, true);
            fetch(lookups.stream().filter(lookup -> lookup.directory.isReplaced).toList(), columns, rows);
        }
        lastDirectories = directories.values();
        return rows;
    }

    private void cacheLastDirectories() {
        if (lastDirectories.isEmpty()) {
            return;
        }
        if (inodes == null) {
            inodes = new BoundedCache<>(MAX_CACHED_BYTES, (path, _) -> CACHE_ENTRY_BYTES + path.length());
        }
        for (Directory directory : lastDirectories) {
            if (directory.isVerified && !directory.isCached) {
                inodes.put(directory.path, directory.inode);
            }
        }
        lastDirectories = List.of();
        inodeMemory.track(inodes);
    }

    /** A path whose row belongs at {@code index}. */
    private record Lookup(int index, String path, Directory directory, FileName name) {}

    /** The directory of some paths. */
    private final class Directory {
        private final String path;
        private final boolean isCached;
        private long inode;
        private boolean isVerified;
        /** Whether a verification has found another directory at the path. */
        private boolean isReplaced;

        Directory(String path) {
            Long cached = inodes == null ? null : inodes.get(path);
            this.path = path;
            this.inode = cached == null ? ABSENT : cached;
            this.isCached = cached != null;
            this.isVerified = isCached;
        }

        /** Returns the way from the deepest root above the directory, or null if there is none. */
        @Nullable
        DirectoryPath fromRoot() {
            Map.Entry<String, Long> deepest = null;
            for (Map.Entry<String, Long> root : rootsOfLookups().entrySet()) {
                int length = root.getKey().length();
                if ((deepest == null || length > deepest.getKey().length()) && path.startsWith(root.getKey())
                        && (path.length() == length || path.charAt(length) == '/')) {
                    deepest = root;
                }
            }
            List<FileName> names = deepest == null
                    ? null
                    : KeyRanges.namesShownAs(path, deepest.getKey().length(), path.length());
            return deepest == null || names == null ? null : new DirectoryPath(deepest.getValue(), names);
        }
    }

    private void resolve(Collection<Directory> directories, boolean verifies) {
        List<Directory> open = new ArrayList<>(directories.size());
        List<DirectoryPath> ways = new ArrayList<>(directories.size());
        for (Directory directory : directories) {
            DirectoryPath way = directory.isVerified ? null : directory.fromRoot();
            if (way == null) {
                directory.isVerified = true;
            } else {
                open.add(directory);
                ways.add(way);
            }
        }
        List<DirectoryPath.Resolved> found = ways.isEmpty()
                ? List.of()
                : view.resolveDirectories(mount, ways, verifies, null);
        for (int i = 0; i < found.size(); i++) {
            Directory directory = open.get(i);
            directory.isReplaced = verifies && directory.inode != found.get(i).inode();
            directory.inode = found.get(i).inode();
            if (found.get(i).isVerified()) {
                directory.isVerified = true;
            }
        }
    }

    /** Reads the entries of some paths in one batch. An entry proves that its directory exists. */
    private void fetch(List<Lookup> lookups, FileColumns columns, List<@Nullable FileRow> into) {
        List<Lookup> possible = new ArrayList<>(lookups.size());
        List<EntryKey> keys = new ArrayList<>(lookups.size());
        for (Lookup lookup : lookups) {
            if (lookup.directory.inode != ABSENT) {
                possible.add(lookup);
                keys.add(new EntryKey(lookup.directory.inode, lookup.name));
            }
        }
        List<Entry> found = keys.isEmpty()
                ? List.of()
                : columns.lookups() != FileColumns.Lookups.NONE
                        ? view.batchLookup(mount, keys)
                        : view.batchLookup(mount, keys, columns.fields());
        for (int i = 0; i < found.size(); i++) {
            if (found.get(i) != null) {
                Lookup lookup = possible.get(i);
                into.set(lookup.index, new FileRow(lookup.path, found.get(i), null));
                lookup.directory.isVerified = true;
            }
        }
    }

    /** Fetches further rows of the files that are not null, if those rows are on other machines. */
    public void prefetch(List<@Nullable FileRow> rows, InodeRows needed) {
        if (needed != InodeRows.NONE && InodeRows.mayBeRemote(view)) {
            needed.prefetch(view, mount,
                    rows.stream().filter(Objects::nonNull).map(row -> row.entry().inode()).toList());
        }
    }

    /**
     * Adds the extended attributes to the rows that are not null. Returns the approximate size in bytes of those that it has read at once. The
     * attributes beyond {@link XattrBatch#MAX_BYTES} are read when their row is used.
     */
    public long addXattrs(List<@Nullable FileRow> rows) {
        long[] wanted = rows.stream().filter(Objects::nonNull).mapToLong(row -> row.entry().inode()).sorted().distinct()
                .toArray();
        xattrMemory.set(0);
        XattrBatch batch = new XattrBatch(view, mount, restricted, wanted);
        xattrMemory.set(batch.bytes());
        for (int i = 0; i < rows.size(); i++) {
            FileRow row = rows.get(i);
            if (row != null) {
                long inode = row.entry().inode();
                Jsonb xattrs = batch.has(inode) ? xattrsOf(batch, inode) : null;
                rows.set(i, new FileRow(row.path(), row.entry(),
                        xattrs != null
                                ? () -> xattrs
                                : () -> xattrsOf(new XattrBatch(view, mount, restricted, new long[]{inode}), inode)));
            }
        }
        return batch.bytes();
    }

    private static Jsonb xattrsOf(XattrBatch batch, long inode) {
        Map<String, @Nullable String> own = batch.of(inode);
        return own.isEmpty() ? NO_XATTRS : Jsonb.ofTexts(own).asAttributes();
    }
}
