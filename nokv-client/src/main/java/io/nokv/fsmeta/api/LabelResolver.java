package io.nokv.fsmeta.api;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rule by which a snapshot label or a version number and a path select a version. The server applies it for all clients.
 * Thread-safe.
 *
 * <p>A snapshot <i>covers</i> a path if the path leads to the snapshot's directory or below it. A label means the fixed snapshot that covers the path,
 * or else the newest snapshot of the nearest directory.
 */
public final class LabelResolver {
    /** Shorter numbers, such as 20260131, are labels first. */
    private static final Pattern VERSION = Pattern.compile("[0-9]{18,19}");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,19}");
    private static final int NOT_COVERED = Integer.MAX_VALUE;

    /** The last directory on a path, and the number of components after it. The directory is 0 if the caller sees none. */
    private record Place(long directory, int remaining) {}

    /** A snapshot, the number of levels that a path is below its directory, and that path at its version. */
    private record Cover(SnapshotInfo snapshot, int distance, EntryPath path) {}

    private final Namespace visible;
    private final Namespace all;
    private final String mount;

    /**
     * @param visible resolves paths with the privileges of the caller
     * @param all supplies the ancestors of a visible directory
     */
    public LabelResolver(Namespace visible, Namespace all, String mount) {
        this.visible = visible;
        this.all = all;
        this.mount = mount;
    }

    /** Returns the version that {@code name} means whatever labels exist, or 0 if it may be a label. */
    public static long literalVersion(String name) {
        return VERSION.matcher(name).matches() ? number(name) : 0;
    }

    private static long number(String name) {
        return NUMBER.matcher(name).matches() ? Math.max(0, Long.parseUnsignedLong(name)) : 0;
    }

    /** Returns the snapshots that {@code name} can mean: those with the label, or else those with the version. */
    public static List<SnapshotInfo> candidates(List<SnapshotInfo> snapshots, String name) {
        List<SnapshotInfo> labelled = literalVersion(name) != 0 ? List.of() : SnapshotInfo.labelled(snapshots, name);
        long version = number(name);
        return labelled.isEmpty() ? snapshots.stream().filter(one -> one.readVersion() == version).toList() : labelled;
    }

    /** Implements {@link Namespace#resolveVersion} over the snapshots that the caller may use. */
    public ResolvedVersion resolve(List<SnapshotInfo> snapshots, String name, @Nullable EntryPath path) {
        List<SnapshotInfo> candidates = candidates(snapshots, name);
        SnapshotInfo found = candidates.isEmpty()
                ? null
                : path == null ? only(candidates, name) : nearest(candidates, path);
        if (found != null) {
            return new ResolvedVersion(found.readVersion(), found);
        }
        long version = number(name);
        if (!candidates.isEmpty() && candidates.get(0).readVersion() != version) {
            throw notCovered(mount, name, path);
        } else if (version == 0) {
            throw new NamespaceException(Reason.SNAPSHOT_NOT_FOUND,
                    "mount " + mount + " has no snapshot with the label '" + shorten(name) + "'");
        }
        return new ResolvedVersion(version, null);
    }

    static NamespaceException notCovered(String mount, String label, @Nullable EntryPath path) {
        return new NamespaceException(Reason.SNAPSHOT_NOT_FOUND,
                "no snapshot with the label '" + shorten(label) + "' contains the path " + mount + ":" + path);
    }

    /** Implements {@link Namespace#resolvePath} over the snapshots that the caller may use. */
    public ResolvedPath resolvePath(List<SnapshotInfo> snapshots, String name, EntryPath path) {
        if (path.start() != 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot resolve the relative path " + path + " in a snapshot; pass an absolute path");
        }
        List<SnapshotInfo> candidates = candidates(snapshots, name);
        if (candidates.isEmpty()) {
            return ResolvedPath.literal(resolve(candidates, name, path).version(), path);
        }
        boolean isNumber = candidates.get(0).readVersion() == number(name);
        Map<EntryPath, Place> present = new HashMap<>();
        Cover found = nearest(candidates, path, snapshot -> {
            Place then = locate(path, snapshot.readVersion());
            int distance = distance(snapshot, then);
            // A number names a version of the whole mount, so a path that existed then keeps its meaning.
            return distance != NOT_COVERED || (isNumber && find(path, snapshot.readVersion()) != null)
                    ? new Cover(snapshot, distance, path)
                    : byNewPath(snapshot, path, present);
        });
        if (found != null) {
            return new ResolvedPath(found.snapshot.readVersion(), found.snapshot, found.path, List.of());
        } else if (isNumber) {
            return ResolvedPath.literal(number(name), path);
        }
        return above(candidates, path, true).or(() -> above(candidates, path, false))
                .orElseThrow(() -> new NamespaceException(Reason.SNAPSHOT_NOT_FOUND,
                        notCovered(mount, name, path).getMessage()
                                + visible.snapshots(mount).stream().filter(one -> one.label().equals(name))
                                        .map(SnapshotInfo::fixed).filter(Objects::nonNull).findFirst()
                                        .map(fixed -> "; a fixed snapshot with this label has the path " + fixed.path())
                                        .orElse("")));
    }

    /**
     * Replaces the shortest prefix of a path that now leads to a directory of the snapshot by that directory's former path.
     *
     * @param present caches the places of the prefixes
     */
    private Cover byNewPath(SnapshotInfo snapshot, EntryPath path, Map<EntryPath, Place> present) {
        Deque<EntryPath> prefixes = new ArrayDeque<>();
        for (EntryPath at = path; at.name() != null; at = at.parent()) {
            prefixes.push(at.withoutTrailingSlash());
        }
        while (!prefixes.isEmpty()) {
            EntryPath prefix = prefixes.pop();
            Place place = present.computeIfAbsent(prefix, at -> {
                Entry entry = orNull(() -> visible.lookupPath(mount, at.bytes(), true, 0));
                return new Place(entry != null && entry.attributes().isDirectory() ? entry.inode() : 0,
                        prefixes.size());
            });
            int distance = distance(snapshot, place);
            EntryPath former = distance == NOT_COVERED ? null : pathOf(place.directory, snapshot.readVersion());
            if (former != null && find(former, snapshot.readVersion()) != null) {
                ByteArrayOutputStream joined = new ByteArrayOutputStream();
                joined.writeBytes(former.bytes());
                joined.write(path.bytes(), prefix.bytes().length, path.bytes().length - prefix.bytes().length);
                return new Cover(snapshot, distance, EntryPath.of(joined.toByteArray()).with(path.symlinks()));
            }
        }
        return new Cover(snapshot, NOT_COVERED, path);
    }

    /** Returns the names in a directory that lead to the snapshots' directories, either at their versions or now. */
    private Optional<ResolvedPath> above(List<SnapshotInfo> candidates, EntryPath path, boolean atSnapshot) {
        Set<FileName> names = new TreeSet<>(Comparator.comparing(FileName::bytes, Arrays::compareUnsigned));
        long newest = 0;
        long latest = atSnapshot ? 0 : all.readVersion();
        for (SnapshotInfo snapshot : candidates) {
            long version = atSnapshot ? snapshot.readVersion() : latest;
            FileName name = unlessRetired(snapshot, () -> nameTowards(snapshot.rootInode(), path, version));
            if (name != null) {
                names.add(name);
                newest = Math.max(newest, version);
            }
        }
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(new ResolvedPath(newest, null, path, List.copyOf(names)));
    }

    /** Returns the name in {@code ancestor} that leads to a directory, or null if there is none that the caller could list. */
    private @Nullable FileName nameTowards(long directory, EntryPath ancestor, long version) {
        EntryPath child = pathOf(directory, version);
        if (child == null || !child.startsWith(ancestor) || ancestor.startsWith(child)) {
            return null;
        }
        while (!ancestor.startsWith(child.parent())) {
            child = child.parent();
        }
        return find(child, version) != null && orNull(() -> visible.readDir(mount, ancestor, null, 1, version)) != null
                ? child.name()
                : null;
    }

    private @Nullable Entry find(EntryPath path, long version) {
        return orNull(() -> visible.lookupPath(mount, path.bytes(), false, version));
    }

    /** Returns the path of a directory, or null if it is removed or too deep for a path. */
    private @Nullable EntryPath pathOf(long directory, long version) {
        String path = "";
        int depth = 0;
        for (long at = directory; at != Namespace.ROOT_INODE;) {
            long inode = at;
            Entry entry = orNull(() -> all.lookupInode(mount, inode, version));
            if (entry == null || entry.parent() == at || ++depth > NamespaceLimits.MAX_PATH_COMPONENTS) {
                return null;
            }
            path = "/" + entry.name().escaped() + path;
            at = entry.parent();
        }
        byte[] bytes = NameEscapes.unescape(path.isEmpty() ? "/" : path);
        return bytes.length > NamespaceLimits.MAX_PATH_BYTES ? null : EntryPath.of(bytes);
    }

    private static String shorten(String label) {
        return label.length() <= 100 ? label : label.substring(0, label.offsetByCodePoints(0, 50)) + "...";
    }

    private static SnapshotInfo only(List<SnapshotInfo> candidates, String label) {
        List<Long> versions = candidates.stream().map(SnapshotInfo::readVersion).distinct().toList();
        if (versions.size() > 1) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "several snapshots have the label '" + shorten(label)
                    + "'; specify one by its version: " + versions + ", or in SQL by its directory, as in '/DIRECTORY@"
                    + shorten(label) + "'");
        }
        return candidates.get(0);
    }

    /** Returns the one of {@code candidates}, which have the same label, that a path means, or null if none contains it. */
    public @Nullable SnapshotInfo nearest(List<SnapshotInfo> candidates, EntryPath path) {
        Map<EntryPath, Place> present = new HashMap<>();
        Cover found = nearest(candidates, path, snapshot -> new Cover(snapshot,
                distance(snapshot, path, present.computeIfAbsent(path, at -> locate(at, 0))), path));
        return found == null ? null : found.snapshot;
    }

    private @Nullable Cover nearest(List<SnapshotInfo> candidates, EntryPath path,
            Function<SnapshotInfo, Cover> measure) {
        // At most one fixed snapshot matches, because none can take the label of another above or below its path.
        for (SnapshotInfo snapshot : candidates) {
            SnapshotInfo.Fixed fixed = snapshot.fixed();
            if (fixed != null && path.startsWith(fixed.path())) {
                return new Cover(snapshot, 0, path);
            }
        }
        List<Cover> covers = candidates.stream().map(snapshot -> unlessRetired(snapshot, () -> measure.apply(snapshot)))
                .filter(Objects::nonNull).filter(one -> one.distance != NOT_COVERED).toList();
        List<SnapshotInfo> fixed = covers.stream().map(Cover::snapshot).filter(SnapshotInfo::isFixed).toList();
        // A symlink has led to each of them at its time. Choosing the newer one would change what a fixed label means.
        if (path.start() == 0 && fixed.stream().map(SnapshotInfo::readVersion).distinct().count() > 1) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the path " + path
                    + " leads to several fixed snapshots with the label '" + shorten(fixed.get(0).label())
                    + "'; use the path at which one of them was created");
        }
        return covers.stream()
                .min(Comparator.comparing((Cover one) -> !one.snapshot.isFixed()).thenComparingInt(Cover::distance)
                        .thenComparingLong(one -> -one.snapshot.readVersion()))
                .orElse(null);
    }

    /** Returns null if a snapshot is retired while it is read. The retirement of an unrelated snapshot must not fail a call. */
    private <T> @Nullable T unlessRetired(SnapshotInfo snapshot, Supplier<@Nullable T> read) {
        try {
            return read.get();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.VERSION_TOO_OLD
                    || all.snapshots(mount).stream().anyMatch(other -> other.readVersion() == snapshot.readVersion())) {
                throw e;
            }
            return null;
        }
    }

    /** Returns how many levels the path is below the directory of a snapshot. */
    private int distance(SnapshotInfo snapshot, EntryPath path, Place present) {
        if (path.start() == snapshot.rootInode() && path.name() == null) {
            // The caller may use the snapshot even if its directory is an ancestor that the caller cannot see.
            return 0;
        }
        Place then = locate(path, snapshot.readVersion());
        int byPath = distance(snapshot, then);
        // The directory may have had another path in the snapshot. If this path existed too, a fixed label would select a tree that it never covered.
        boolean isSettled = then.equals(present) || (then.remaining == 0 && then.directory != 0
                && (byPath != NOT_COVERED || snapshot.isFixed()));
        return isSettled ? byPath : Math.min(byPath, distance(snapshot, present));
    }

    private int distance(SnapshotInfo snapshot, Place place) {
        Set<Long> passed = new HashSet<>();
        for (long at = place.directory; at != snapshot.rootInode(); at = parent(at, snapshot.readVersion())) {
            if (at == 0 || !passed.add(at)) {
                return NOT_COVERED;
            }
        }
        return place.remaining + passed.size();
    }

    /** Returns the parent of a directory, the directory itself for a root, or 0 if it does not exist. */
    private long parent(long directory, long version) {
        Entry entry = orNull(() -> all.lookupInode(mount, directory, version));
        return entry == null ? 0 : entry.parent();
    }

    private Place locate(EntryPath path, long version) {
        int remaining = 0;
        for (EntryPath at = path;; at = at.parent(), remaining++) {
            EntryPath prefix = at;
            Entry entry = orNull(() -> prefix.start() == 0
                    ? visible.lookupPath(mount, prefix.bytes(), true, version)
                    : prefix.name() == null
                            ? visible.lookupInode(mount, prefix.start(), version)
                            : visible.stat(mount, prefix.with(EntryPath.Symlinks.ALL), version).entry());
            if (entry != null && entry.attributes().isDirectory()) {
                return new Place(entry.inode(), remaining);
            } else if (at.name() == null) {
                return new Place(entry == null ? 0 : entry.parent(), remaining + 1);
            }
        }
    }

    private static <T> @Nullable T orNull(Supplier<T> lookup) {
        try {
            return lookup.get();
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, PERMISSION_DENIED, TOO_MANY_SYMLINKS -> null;
                default -> throw e;
            };
        }
    }
}
