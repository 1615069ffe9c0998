package io.nokv.sql.exec.tree;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.expr.TextOrder;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.limit.RowMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Batched reads of the table {@code files} in one mount at one version. It caches the paths of directories. Used by one thread. */
public final class FileReader {
    /** The limit for each of the two caches of directories. */
    private static final long MAX_CACHED_BYTES = 6L << 20;
    /** The heap size of a number and a path, without the characters. */
    private static final int CACHE_ENTRY_BYTES = 64;
    private static final long ABSENT = 0;
    static final Set<Field> OF_DIRECTORIES = EnumSet.of(Field.INODE, Field.TYPE);
    private static final Jsonb NO_XATTRS = Jsonb.parse("{}");

    private record Key(long version, String mount) {}

    private final NamespaceView view;
    private final String mount;
    private final boolean restricted;
    /** Null if the user sees the whole mount. */
    private final @Nullable Set<Long> granted;
    /** Null until {@link #roots} is called. */
    private @Nullable Map<String, Long> roots;
    private final BoundedCache<String, Long> inodes = new BoundedCache<>(MAX_CACHED_BYTES,
            (path, _) -> CACHE_ENTRY_BYTES + path.length());
    private final BoundedCache<Long, String> paths = new BoundedCache<>(MAX_CACHED_BYTES,
            (_, path) -> CACHE_ENTRY_BYTES + path.length());
    private final RowMemory.Slot xattrMemory;
    private final RowMemory.Slot pathMemory;
    private final RowMemory.Slot inodeMemory;
    private boolean hasLookedUp;

    private FileReader(NamespaceView view, String mount, RowMemory memory) {
        this.xattrMemory = memory.newSlot();
        this.pathMemory = memory.newSlot();
        this.inodeMemory = memory.newSlot();
        this.view = view;
        this.mount = mount;
        this.granted = view.grantedDirectories(mount);
        this.restricted = granted != null;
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
            Map<String, Long> found = new HashMap<>();
            if (granted == null) {
                found.put("", Namespace.ROOT_INODE);
            } else {
                view.pathsOf(mount, granted).forEach((directory, path) -> found
                        .put(directory == Namespace.ROOT_INODE ? "" : NameEscapes.escape(path), directory));
            }
            roots = found;
        }
        return roots;
    }

    /** Returns the path of a directory, or null if it does not exist. */
    @Nullable
    public String pathOf(long directory) {
        if (directory == Namespace.ROOT_INODE) {
            return "";
        }
        try {
            String path = paths.get(directory, _ -> NameEscapes.escape(view.pathOf(mount, directory)));
            pathMemory.track(paths);
            return path;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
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
        List<Long> unknown = entries.stream().map(Entry::parent).distinct()
                .filter(parent -> parent != Namespace.ROOT_INODE && paths.get(parent) == null).toList();
        if (unknown.size() > 1) {
            view.pathsOf(mount, unknown).forEach((directory, path) -> paths.put(directory, NameEscapes.escape(path)));
        }
        return entries.stream().map(this::rowOf).toList();
    }

    /** Returns a row for each name of some distinct inodes, in their order. */
    public List<@Nullable FileRow> lookUpInodes(List<Long> wanted) {
        return new ArrayList<>(rowsOf(view.namesOf(mount, wanted)));
    }

    /** Returns the row of each path, or null where there is none. Each round reads one more name of all paths. */
    public List<@Nullable FileRow> lookUp(List<String> wanted, FileColumns columns) {
        EntryPath only = wanted.size() == 1 && !hasLookedUp && !restricted ? resolvable(wanted.getFirst()) : null;
        hasLookedUp = true;
        if (only != null) {
            return new ArrayList<>(Collections.singletonList(resolve(wanted.getFirst(), only)));
        }
        List<Lookup> lookups = wanted.stream().map(Lookup::new).toList();
        for (List<Lookup> open = lookups; !open.isEmpty();) {
            open = resolveDirectories(open);
        }
        List<EntryKey> keys = new ArrayList<>(lookups.size());
        lookups.stream().filter(lookup -> lookup.key != null).forEach(lookup -> keys.add(lookup.key));
        Iterator<Entry> found = keys.isEmpty()
                ? Collections.emptyIterator()
                : (columns.lookups() != FileColumns.Lookups.NONE
                        ? view.batchLookup(mount, keys)
                        : view.batchLookup(mount, keys, columns.fields()))
                        .iterator();
        List<@Nullable FileRow> rows = new ArrayList<>(lookups.size());
        for (Lookup lookup : lookups) {
            Entry entry = lookup.key == null ? null : found.next();
            rows.add(entry == null ? null : new FileRow(lookup.path, entry, null));
        }
        return rows;
    }

    /** Returns a path as the namespace takes it. Returns null if the namespace would reject it, or accept a spelling that no row has. */
    private static @Nullable EntryPath resolvable(String path) {
        String[] names = path.split("/", -1);
        if (names.length < 2 || names.length > NamespaceLimits.MAX_PATH_COMPONENTS || !names[0].isEmpty()) {
            return null;
        }
        for (int i = 1; i < names.length; i++) {
            if (KeyRanges.nameShownAs(names[i]) == null) {
                return null;
            }
        }
        byte[] bytes = TextOrder.bytes(path);
        return bytes.length > NamespaceLimits.MAX_PATH_BYTES ? null : new EntryPath(0, bytes, EntryPath.Symlinks.NONE);
    }

    /** Reads one file through the server's cache of ancestors, because a statement's own cache is empty at its first lookup. */
    private @Nullable FileRow resolve(String text, EntryPath path) {
        try {
            return new FileRow(text, view.lookupPath(mount, path, (_, inode) -> inode != Namespace.TRASH_INODE), null);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_A_DIRECTORY) {
                throw e;
            }
            return null;
        }
    }

    /** Resolves one more directory of each path that has not reached its last name, and returns these lookups. */
    private List<Lookup> resolveDirectories(List<Lookup> lookups) {
        List<Lookup> open = new ArrayList<>();
        List<EntryKey> keys = new ArrayList<>();
        Map<EntryKey, Integer> indexes = new HashMap<>();
        for (Lookup lookup : lookups) {
            if (lookup.key != null && lookup.end < lookup.path.length()) {
                Integer known = indexes.putIfAbsent(lookup.key, keys.size());
                lookup.index = known == null ? keys.size() : known;
                lookup.isFirst = known == null;
                if (known == null) {
                    keys.add(lookup.key);
                }
                open.add(lookup);
            }
        }
        List<Entry> found = keys.isEmpty() ? List.of() : view.batchLookup(mount, keys, OF_DIRECTORIES);
        open.forEach(lookup -> lookup.enter(found.get(lookup.index)));
        return open;
    }

    /** The resolution of one path. It follows no symlinks. */
    private final class Lookup {
        private final String path;
        /** The next entry to read, or null if the path does not exist. */
        private @Nullable EntryKey key;
        /** The end of that entry's name in the path. */
        private int end = -1;
        /** The place of the key in the current round, and whether no earlier lookup has it. */
        private int index;
        private boolean isFirst;

        Lookup(String path) {
            this.path = path;
            long directory = ABSENT;
            for (Map.Entry<String, Long> root : roots().entrySet()) {
                int length = root.getKey().length();
                if (length > end && path.startsWith(root.getKey()) && path.startsWith("/", length)) {
                    directory = root.getValue();
                    end = length;
                }
            }
            for (int slash = path.lastIndexOf('/'); end >= 0 && slash > end; slash = path.lastIndexOf('/', slash - 1)) {
                Long cached = inodes.get(path.substring(0, slash));
                if (cached != null) {
                    directory = cached;
                    end = slash;
                }
            }
            continueIn(directory);
        }

        private void continueIn(long directory) {
            int start = end + 1;
            int slash = path.indexOf('/', start);
            end = slash < 0 ? path.length() : slash;
            FileName name = directory == ABSENT ? null : KeyRanges.nameShownAs(path.substring(start, end));
            key = name == null ? null : new EntryKey(directory, name);
        }

        void enter(@Nullable Entry entry) {
            long directory = entry != null && entry.attributes().isDirectory() ? entry.inode() : ABSENT;
            if (isFirst) {
                inodes.put(path.substring(0, end), directory);
                inodeMemory.track(inodes);
            }
            continueIn(directory);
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
