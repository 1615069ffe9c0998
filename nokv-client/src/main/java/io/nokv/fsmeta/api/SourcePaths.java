package io.nokv.fsmeta.api;

import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The real paths of the indexed entries of one mount at one version, read with the rights of the view's user. It is
 * internal to NoKV, and no stable API. Used by one thread.
 */
public final class SourcePaths {
    private static final int MAX_CACHED_DIRECTORIES = 4_096;
    private static final int MAX_CACHED_ENTRIES = 8_192;
    private static final int MAX_READ_AHEAD = 512;
    /** A scan reads this many entries for each entry that the caller has used from the previous scan. */
    private static final int READ_AHEAD_GROWTH = 4;

    /**
     * The place of an entry in its source.
     *
     * @param path an escaped absolute path, or the URL of an object
     * @param host the machine on which the path is valid; empty for an object, and if the address is hidden
     */
    public record Place(String path, String host) {}

    /**
     * A directory below which the real paths of one source are the paths with another prefix. Both paths are escaped,
     * and neither ends with a slash.
     */
    public record Prefix(long source, String path, String realPath, String host) {}

    /** The sources of a user from whom access control may hide addresses. */
    public interface Restricted {
        /** Returns the user's granted directories whose real paths in a hidden source equal their paths. */
        List<Prefix> grantedPrefixes(String mount, long version);
    }

    /** @param source the source that has shown the inode under this name, or 0 */
    private record Name(long inode, long source, boolean isLinked) {
        static Name of(Attributes entry) {
            return new Name(entry.inode(), sourceOf(entry), entry.facts().linkCount() > 1);
        }
    }

    /** The cached state of the directory at one path. */
    private static final class Directory {
        /** Whether the directory is at or below a prefix. */
        private boolean isCovered;
        private @Nullable Attributes attributes;
        /** The number of entries that the caller has used since the last scan. */
        private int used;
        /** The prefix of each source's entries; empty if they have no real paths. */
        private final Map<Long, Optional<Prefix>> prefixes = new HashMap<>(2);
    }

    private final NamespaceView view;
    private final String mount;
    private final List<Prefix> prefixes = new ArrayList<>();
    private final Map<String, Map<Long, Prefix>> byPathAndSource = new HashMap<>();
    private final Map<String, Directory> directories = new HashMap<>();
    private final Map<String, Name> names = new HashMap<>();

    public SourcePaths(Sources sources, NamespaceView view, String mount) {
        this.view = view;
        this.mount = mount;
        for (Import source : sources.imports(mount, view.version())) {
            String realPath = source.realPath();
            if (realPath != null && source.number() != 0) {
                String target = NameEscapes.escape(view.pathOf(mount, source.directory()));
                prefixes.add(new Prefix(source.number(), target.equals("/") ? "" : target, realPath, source.host()));
            }
        }
        if (sources instanceof Restricted restricted) {
            prefixes.addAll(restricted.grantedPrefixes(mount, view.version()));
        }
        for (Prefix prefix : prefixes) {
            byPathAndSource.computeIfAbsent(prefix.path, path -> new HashMap<>()).put(prefix.source, prefix);
        }
    }

    /** Returns the prefixes. Each real path is the result of replacing one of them. */
    public List<Prefix> prefixes() {
        return Collections.unmodifiableList(prefixes);
    }

    /**
     * Returns the place of one name of an inode, or null unless a visible source has shown the entry at that path.
     * Calls for the entries of a directory share their reads if they come in the order of the names.
     *
     * @param path the escaped path in the mount, without symlinks
     */
    public @Nullable Place of(long inode, String path) {
        try {
            String below = path.equals("/") ? "" : path;
            Prefix prefix = prefixes.isEmpty() ? null : prefixOfEntry(inode, below);
            if (prefix == null) {
                return null;
            }
            String real = prefix.realPath + below.substring(prefix.path.length());
            return new Place(real.isEmpty() ? "/" : real, prefix.host);
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, PERMISSION_DENIED, NOT_A_DIRECTORY, INVALID_NAME, NAME_TOO_LONG, PATH_TOO_LONG -> null;
                default -> throw e;
            };
        }
    }

    private @Nullable Prefix prefixOfEntry(long inode, String path) {
        Map<Long, Prefix> own = byPathAndSource.get(path);
        Prefix top = own == null ? null : own.get(sourceOf(view.getAttr(mount, inode)));
        if (top != null || path.isEmpty()) {
            return top;
        }
        String parent = parentOf(path);
        Directory directory = directory(parent);
        if (!directory.isCovered) {
            return null;
        }
        Name name = names.get(path);
        if (name == null && directory.used > 0) {
            readAhead(parent, directory, FileName.ofEscaped(path.substring(parent.length() + 1)));
            name = names.get(path);
        }
        directory.used = Math.min(directory.used + 1, MAX_READ_AHEAD);
        name = name != null && name.inode == inode ? name : Name.of(view.getAttr(mount, inode));
        long source = name.source;
        if (name.isLinked && source != 0) {
            // A file can have names in several sources, and records only one of them.
            SourceFacts above = (parent.isEmpty() ? view.getAttr(mount, Namespace.ROOT_INODE) : attributes(parent))
                    .facts();
            source = above.isShared() ? source : above.source();
        }
        return directory.prefixes.computeIfAbsent(source, key -> Optional.ofNullable(confirmedPrefix(parent, key)))
                .orElse(null);
    }

    /** Returns the source that has shown an entry under its current name, or 0. */
    private static long sourceOf(Attributes entry) {
        // A bucket has no hard links, so they were made in NoKV.
        boolean isLinkedObject = !entry.isDirectory() && entry.linkCount() > 1 && entry.facts().ctimeNs() == 0;
        return entry.facts().isUnconfirmed() || isLinkedObject ? 0 : entry.facts().source();
    }

    /** Caches the next entries of a directory, starting at a name. */
    private void readAhead(String path, Directory directory, FileName first) {
        if (names.size() > MAX_CACHED_ENTRIES) {
            names.clear();
        }
        long inode = path.isEmpty() ? Namespace.ROOT_INODE : attributes(path).inode();
        int wanted = Math.min(MAX_READ_AHEAD, READ_AHEAD_GROWTH * directory.used);
        directory.used = 0;
        try (Rows<Entry> entries = view.scanEntries(mount, new EntryRange(inode, first, inode + 1, null), true)) {
            for (Entry entry = entries.next(); entry != null; entry = --wanted > 0 ? entries.next() : null) {
                names.put(path + "/" + entry.name().escaped(), Name.of(entry.attributes()));
            }
        }
    }

    /** Returns a source's nearest prefix at or above a directory, unless a directory up to there is unconfirmed. */
    private @Nullable Prefix confirmedPrefix(String directory, long source) {
        String top = nearest(directory, path -> byPathAndSource.getOrDefault(path, Map.of()).containsKey(source));
        if (top == null) {
            return null;
        }
        for (String at = directory; !at.isEmpty() && at.length() >= top.length(); at = parentOf(at)) {
            if (attributes(at).facts().isUnconfirmed()) {
                return null;
            }
        }
        return byPathAndSource.getOrDefault(top, Map.of()).get(source);
    }

    /** Returns the longest path at or above a directory that a predicate accepts, or null. */
    private static @Nullable String nearest(String directory, Predicate<String> wanted) {
        String at = directory;
        while (!wanted.test(at)) {
            if (at.isEmpty()) {
                return null;
            }
            at = parentOf(at);
        }
        return at;
    }

    private static String parentOf(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    private Directory directory(String path) {
        Directory directory = directories.get(path);
        if (directory == null) {
            if (directories.size() > MAX_CACHED_DIRECTORIES) {
                directories.clear();
            }
            directory = new Directory();
            directory.isCovered = nearest(path, byPathAndSource::containsKey) != null;
            directories.put(path, directory);
        }
        return directory;
    }

    /** Returns the attributes of a directory other than the root. A cached parent saves the resolution of the path. */
    private Attributes attributes(String path) {
        Directory directory = directory(path);
        if (directory.attributes == null) {
            Directory parent = directories.get(parentOf(path));
            Entry found = parent == null || parent.attributes == null
                    ? view.lookupPath(mount, NameEscapes.unescape(path), false)
                    : view.lookup(mount, parent.attributes.inode(),
                            FileName.ofEscaped(path.substring(path.lastIndexOf('/') + 1)));
            directory.attributes = found.attributes();
        }
        return directory.attributes;
    }
}
