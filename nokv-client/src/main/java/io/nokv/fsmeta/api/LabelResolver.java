package io.nokv.fsmeta.api;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rule by which a snapshot label or a version number and a path select a version. The server applies it for all clients; the Java client applies it
 * itself only if the server is of release 0.4.0 or earlier. Thread-safe.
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
            throw new NamespaceException(Reason.SNAPSHOT_NOT_FOUND,
                    "no snapshot with the label '" + shorten(name) + "' contains the path " + mount + ":" + path);
        } else if (version == 0) {
            throw new NamespaceException(Reason.SNAPSHOT_NOT_FOUND,
                    "mount " + mount + " has no snapshot with the label '" + shorten(name) + "'");
        }
        return new ResolvedVersion(version, null);
    }

    private static String shorten(String label) {
        return label.length() <= 100 ? label : label.substring(0, label.offsetByCodePoints(0, 50)) + "...";
    }

    private static SnapshotInfo only(List<SnapshotInfo> candidates, String label) {
        List<Long> versions = candidates.stream().map(SnapshotInfo::readVersion).distinct().toList();
        if (versions.size() > 1) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "several snapshots have the label '" + shorten(label)
                    + "'; specify one by its version: " + versions);
        }
        return candidates.get(0);
    }

    /** Returns the one of {@code candidates}, which have the same label, that a path means, or null if none contains it. */
    public @Nullable SnapshotInfo nearest(List<SnapshotInfo> candidates, EntryPath path) {
        // At most one fixed snapshot matches, because none can take the label of another above or below its path.
        for (SnapshotInfo snapshot : candidates) {
            SnapshotInfo.Fixed fixed = snapshot.fixed();
            if (fixed != null && path.startsWith(fixed.path())) {
                return snapshot;
            }
        }
        Place present = locate(path, 0);
        Map<SnapshotInfo, Integer> distances = new LinkedHashMap<>();
        for (SnapshotInfo snapshot : candidates) {
            try {
                distances.put(snapshot, distance(snapshot, path, present));
            } catch (NamespaceException e) {
                // The retirement of an unrelated snapshot must not fail the call.
                if (e.reason() != Reason.VERSION_TOO_OLD || all.snapshots(mount).stream()
                        .anyMatch(other -> other.readVersion() == snapshot.readVersion())) {
                    throw e;
                }
            }
        }
        distances.values().removeIf(distance -> distance == NOT_COVERED);
        return distances.keySet().stream().min(Comparator.comparing((SnapshotInfo one) -> !one.isFixed())
                .thenComparing(one -> distances.getOrDefault(one, NOT_COVERED))
                .thenComparingLong(one -> -one.readVersion())).orElse(null);
    }

    /** Returns how many levels the path is below the directory of a snapshot. */
    private int distance(SnapshotInfo snapshot, EntryPath path, Place present) {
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
            // Servers before release 0.3.0 have no Stat.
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

    private static @Nullable Entry orNull(Supplier<Entry> lookup) {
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
