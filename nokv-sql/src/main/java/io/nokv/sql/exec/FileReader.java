package io.nokv.sql.exec;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.json.Jsonb;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Batched reads of the table {@code files} in one mount at one version. It caches the paths of directories. Used by one thread. */
final class FileReader {
    private static final int MAX_CACHED_DIRECTORIES = 32_768;
    /** Inodes whose numbers differ by at most this much have their extended attributes read in one scan. */
    private static final int MAX_GAP = 256;
    private static final long ABSENT = 0;
    private static final Jsonb NO_XATTRS = Jsonb.parse("{}");

    private record Key(long version, String mount) {}

    private final NamespaceView view;
    private final String mount;
    private final boolean restricted;
    /** The directories at which the user's part of the tree starts, by path. The path of the root is empty. */
    private final Map<String, Long> roots = new HashMap<>();
    private final Map<String, Long> inodes = new HashMap<>();
    private final Map<Long, String> paths = new HashMap<>();

    private FileReader(NamespaceView view, String mount) {
        this.view = view;
        this.mount = mount;
        Set<Long> granted = view.grantedDirectories(mount);
        restricted = granted != null;
        for (long directory : granted == null ? Set.of(Namespace.ROOT_INODE) : granted) {
            String path = pathOf(directory);
            if (path != null) {
                roots.put(path, directory);
            }
        }
    }

    /** Returns the reader that an operator uses for the rest of an execution. */
    static FileReader of(Operator owner, Execution x, NamespaceView view, String mount) {
        return x.<Map<Key, FileReader>>stateOf(owner, HashMap::new).computeIfAbsent(new Key(view.version(), mount),
                _ -> new FileReader(view, mount));
    }

    Map<String, Long> roots() {
        return roots;
    }

    /** Returns the path of a directory, or null if it does not exist. */
    @Nullable
    String pathOf(long directory) {
        if (directory == Namespace.ROOT_INODE) {
            return "";
        }
        if (paths.size() > MAX_CACHED_DIRECTORIES) {
            paths.clear();
        }
        try {
            return paths.computeIfAbsent(directory, _ -> NameEscapes.escape(view.pathOf(mount, directory)));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    /** Returns the row of an entry that the view has returned. */
    FileRow rowOf(Entry entry) {
        return new FileRow(Objects.requireNonNull(pathOf(entry.parent())) + "/" + entry.name().escaped(), entry, null);
    }

    /** Returns the row of each path, or null where there is none. Each round reads one more name of all paths. */
    List<@Nullable FileRow> lookUp(List<String> wanted) {
        if (inodes.size() > MAX_CACHED_DIRECTORIES) {
            inodes.clear();
        }
        List<Lookup> lookups = wanted.stream().map(Lookup::new).toList();
        for (List<Lookup> open = lookups; !open.isEmpty();) {
            Map<NamespaceView.EntryKey, List<Lookup>> round = new LinkedHashMap<>();
            open.forEach(lookup -> {
                NamespaceView.EntryKey key = lookup.nextKey();
                if (key != null) {
                    round.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(lookup);
                }
            });
            Iterator<Entry> found = round.isEmpty()
                    ? Collections.emptyIterator()
                    : view.batchLookup(mount, List.copyOf(round.keySet())).iterator();
            open = new ArrayList<>();
            for (List<Lookup> same : round.values()) {
                Entry entry = found.next();
                same.forEach(lookup -> lookup.accept(entry));
                open.addAll(same);
            }
        }
        List<@Nullable FileRow> rows = new ArrayList<>(lookups.size());
        lookups.forEach(lookup -> rows.add(lookup.row));
        return rows;
    }

    /** The resolution of one path. It follows no symlinks. */
    private final class Lookup {
        private final String path;
        private long directory = ABSENT;
        /** The index of the slash after the path of {@link #directory}. */
        private int at = -1;
        private @Nullable FileRow row;

        Lookup(String path) {
            this.path = path;
            int last = path.lastIndexOf('/');
            Long parent = last < 0 ? null : inodes.get(path.substring(0, last));
            if (parent != null) {
                directory = parent;
                at = last;
                return;
            }
            roots.forEach((root, inode) -> {
                if (root.length() > at && path.startsWith(root) && path.startsWith("/", root.length())) {
                    directory = inode;
                    at = root.length();
                }
            });
        }

        /** Returns the next entry to read, or null if the lookup has ended. */
        NamespaceView.@Nullable EntryKey nextKey() {
            while (directory != ABSENT) {
                int end = path.indexOf('/', at + 1);
                Long cached = end < 0 ? null : inodes.get(path.substring(0, end));
                if (cached == null) {
                    FileName name = KeyRanges.nameShownAs(path.substring(at + 1, end < 0 ? path.length() : end));
                    return name == null ? null : new NamespaceView.EntryKey(directory, name);
                }
                directory = cached;
                at = end;
            }
            return null;
        }

        void accept(@Nullable Entry entry) {
            int end = path.indexOf('/', at + 1);
            if (end < 0) {
                row = entry == null ? null : new FileRow(path, entry, null);
                directory = ABSENT;
                return;
            }
            directory = entry != null && entry.attributes().isDirectory() ? entry.inode() : ABSENT;
            at = end;
            String reached = path.substring(0, end);
            if (!roots.containsKey(reached)) {
                inodes.put(reached, directory);
            }
        }
    }

    /** Adds the extended attributes to the rows that are not null, and returns their approximate size in bytes. */
    long addXattrs(List<@Nullable FileRow> rows) {
        long[] wanted = rows.stream().filter(Objects::nonNull).mapToLong(row -> row.entry().inode()).sorted().distinct()
                .toArray();
        Map<Long, Map<String, @Nullable String>> found = new HashMap<>();
        // A restricted view walks all granted directories before it scans a range of inodes.
        int gap = restricted ? 0 : MAX_GAP;
        for (int first = 0, last = 0; first < wanted.length; first = ++last) {
            while (last + 1 < wanted.length && wanted[last + 1] - wanted[last] <= gap) {
                last++;
            }
            try (Rows<NamespaceView.InodeXattr> scan = view.scanXattrs(mount, wanted[first], wanted[last] + 1)) {
                for (NamespaceView.InodeXattr next = scan.next(); next != null; next = scan.next()) {
                    if (Arrays.binarySearch(wanted, next.inode()) >= 0) {
                        found.computeIfAbsent(next.inode(), _ -> new HashMap<>()).put(next.xattr().name().escaped(),
                                FileRow.textOf(next.xattr().value()));
                    }
                }
            }
        }
        long bytes = 0;
        for (int i = 0; i < rows.size(); i++) {
            FileRow row = rows.get(i);
            if (row != null) {
                Map<String, @Nullable String> own = found.get(row.entry().inode());
                Jsonb xattrs = own == null ? NO_XATTRS : Jsonb.ofTexts(own);
                rows.set(i, new FileRow(row.path(), row.entry(), xattrs));
                bytes += xattrs.weight();
            }
        }
        return bytes;
    }
}
