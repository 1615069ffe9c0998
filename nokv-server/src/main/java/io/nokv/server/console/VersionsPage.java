package io.nokv.server.console;

import io.nokv.fsmeta.access.PermittedActions;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.merge.VersionHistory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the snapshots, the schedule and the drafts of one directory, with the actions that the user may perform on them. Used for one request. */
final class VersionsPage {
    private static final int PAGE_SIZE = 100;
    private static final int MAX_PLACES = 200;
    private static final long MAX_SUM_NANOS = 5_000_000_000L;

    /**
     * The directory of the page.
     *
     * @param draftPath a free path at which the user may create a draft of it; null if there is none
     */
    record Directory(String path, long inode, boolean maySnapshot, boolean mayRestore, boolean maySchedule,
            @Nullable String draftPath, boolean mayCompare) {}

    /**
     * A snapshot of the directory, or a fixed snapshot of an earlier directory at its path.
     *
     * @param author empty if the snapshot has no owner, or the user may not see that owner
     * @param expiresMillis 0 for never
     * @param usage null if the page ran out of time to sum it, or the user may not read that version
     * @param parents the versions from which a fixed snapshot descends; empty for other snapshots
     */
    record Snapshot(long root, long at, String label, long createdMillis, long expiresMillis, boolean fixed,
            String message, String author, @Nullable DiskUsage usage, boolean mayRetire,
            List<Parent> parents) {}

    /**
     * A version from which another descends.
     *
     * @param label the number of the version if the history has lost its label
     * @param kept whether the version can still be read
     */
    record Parent(long at, String label, boolean kept) {}

    /** A version whose label is retired, and from which others descend. */
    record Retired(long at, String label, List<Parent> parents) {}

    record Schedule(int hourly, int daily, int weekly, long lastTakenMillis, String problem) {}

    /** A draft. A path is null if its directory is deleted or hidden. Its changes are relative to {@code basePath} at {@code baseVersion}. */
    record Draft(long inode, @Nullable String path, @Nullable String origin, long createdMillis, boolean mayReview,
            boolean mayMerge, boolean mayDrop, @Nullable String basePath, long baseVersion) {}

    /** Another directory that has versions, or that was granted to the user. */
    record Place(String path, int snapshots, int schedules, int drafts) {
        Place plus(Place other) {
            return new Place(path, snapshots + other.snapshots, schedules + other.schedules, drafts + other.drafts);
        }
    }

    /**
     * The content of the page.
     *
     * @param version the version that was read, at which a review shows and merges a draft
     * @param directory null at the top of a mount of which the user sees only some directories
     * @param snapshots newest first
     * @param retired the newest retired versions in the range of this page
     * @param next the version below which the next page of snapshots starts; null on the last page
     * @param drafts the drafts of the directory, and the directory itself if it is a draft
     */
    record Page(String mount, List<String> mounts, long version, List<Space.Step> way, @Nullable Directory directory,
            List<Snapshot> snapshots, List<Retired> retired, @Nullable Long next, @Nullable Schedule schedule,
            List<Draft> drafts,
            List<Place> below, boolean moreBelow) {}

    private final LocalNamespace namespace;
    private final PermittedActions may;
    private final NamespaceView view;
    private final MountChoice choice;
    private final String mount;
    private final Map<Long, Optional<String>> paths = new HashMap<>();
    /** The versions of the directory, the newest first. */
    private final Map<Long, VersionHistory.Node> history = new LinkedHashMap<>();
    private final long startNanos = System.nanoTime();

    private VersionsPage(LocalNamespace namespace, PermittedActions may, NamespaceView view, MountChoice choice) {
        this.namespace = namespace;
        this.may = may;
        this.view = view;
        this.choice = choice;
        this.mount = choice.mount();
    }

    /**
     * Reads the page.
     *
     * @param path null for the top of what the user can see
     * @param before the {@link Page#next} of the previous page, or 0
     */
    static Page of(LocalNamespace namespace, PermittedActions may, MountChoice choice, @Nullable String path,
            long before) {
        try (NamespaceView view = namespace.view(0)) {
            return new VersionsPage(namespace, may, view, choice).read(path, before);
        }
    }

    private Page read(@Nullable String wanted, long before) {
        List<SnapshotInfo> snapshots = view.snapshots(mount);
        List<SnapshotSchedule> schedules = namespace.snapshotSchedules(mount);
        List<DraftInfo> drafts = namespace.drafts().list(mount);
        Map<String, Place> places = new TreeMap<>();
        snapshots.forEach(one -> add(places, one.rootInode(), 1, 0, 0));
        schedules.forEach(one -> add(places, one.rootInode(), 0, 1, 0));
        drafts.forEach(one -> add(places, pathOf(one.origin()) == null ? one.inode() : one.origin(), 0, 0, 1));
        Set<Long> granted = wanted == null ? view.grantedDirectories(mount) : null;
        if (granted != null && !granted.contains(Namespace.ROOT_INODE)) {
            granted.forEach(directory -> add(places, directory, 0, 0, 0));
            return new Page(mount, choice.mounts(), view.version(), List.of(), null, List.of(), List.of(), null, null,
                    List.of(),
                    places.values().stream().limit(MAX_PLACES).toList(), places.size() > MAX_PLACES);
        }
        String requested = wanted == null ? "/" : wanted;
        long inode = EscapedPaths.directory(view, mount, requested);
        String path = Objects.requireNonNullElse(pathOf(inode), requested);
        places.keySet().removeIf(other -> other.equals(path) || !other.startsWith(path.equals("/") ? "/" : path + "/"));
        List<SnapshotInfo> all = snapshots.stream().filter(one -> one.rootInode() == inode || isFixedAt(one, path))
                .sorted(Comparator.comparingLong(SnapshotInfo::readVersion).reversed()).toList();
        List<SnapshotInfo> own = all.stream().filter(one -> before == 0 || one.readVersion() < before).toList();
        Long next = own.size() > PAGE_SIZE ? Long.valueOf(own.get(PAGE_SIZE - 1).readVersion()) : null;
        readHistory(inode, all.stream().filter(SnapshotInfo::isFixed).toList());
        Map<Long, String> names = new HashMap<>();
        for (User user : namespace.users().all()) {
            names.put(user.id(), user.name());
        }
        boolean isLive = isLive(path);
        return new Page(mount, choice.mounts(), view.version(), Space.way(view, mount, path),
                new Directory(path, inode, isLive && may.write(mount, inode), isLive && may.replaceTree(mount, inode),
                        may.schedule(mount, inode), isLive && inode != Namespace.ROOT_INODE ? draftPath(path) : null,
                        may.compareTrees()),
                own.stream().limit(PAGE_SIZE).map(one -> snapshot(one, names)).toList(),
                history.values().stream()
                        .filter(node -> node.snapshot() == null && (before == 0 || node.version() < before)
                                && (next == null || node.version() > next))
                        .limit(PAGE_SIZE)
                        .map(node -> new Retired(node.version(), node.label(), parents(node.version())))
                        .toList(),
                next,
                schedules.stream().filter(one -> one.rootInode() == inode).map(one -> new Schedule(one.hourly(),
                        one.daily(), one.weekly(), one.lastTakenAtMillis(), one.problem())).findAny().orElse(null),
                drafts.stream().filter(one -> one.origin() == inode || one.inode() == inode).map(this::draft).toList(),
                places.values().stream().limit(MAX_PLACES).toList(), places.size() > MAX_PLACES);
    }

    /** Reads the parents of the fixed snapshots. A user who may not read the directory's attributes gets none. */
    private void readHistory(long inode, List<SnapshotInfo> labels) {
        try {
            if (!labels.isEmpty()) {
                new VersionHistory(namespace, mount, inode, labels).nodes()
                        .forEach(node -> history.put(node.version(), node));
            }
        } catch (NamespaceException e) {
            if (e.reason().isFailure()) {
                throw e;
            }
        }
    }

    private List<Parent> parents(long version) {
        VersionHistory.Node node = history.get(version);
        return node == null ? List.of() : node.parents().stream().map(at -> {
            VersionHistory.Node parent = history.get(at);
            return parent == null
                    ? new Parent(at, Long.toString(at), false)
                    : new Parent(at, parent.label(), parent.snapshot() != null);
        }).toList();
    }

    /** Returns a free path for a draft: beside its origin if the user may write there, or else in another directory of the user. */
    private @Nullable String draftPath(String origin) {
        if (!may.compareTrees()) {
            return null;
        }
        List<String> writable = may.writableDirectories(mount).stream().map(this::pathOf).filter(Objects::nonNull)
                .filter(path -> isLive(path) && !EscapedPaths.isWithin(path, origin)).sorted().toList();
        if (writable.isEmpty()) {
            return null;
        }
        String beside = origin + "-draft";
        String first = writable.stream().anyMatch(path -> EscapedPaths.isWithin(origin, path))
                ? beside
                : EscapedPaths.join(writable.getFirst(), beside.substring(beside.lastIndexOf('/') + 1));
        String path = first;
        for (int number = 2; number < MAX_PLACES && exists(path); number++) {
            path = first + "-" + number;
        }
        return path;
    }

    private boolean exists(String path) {
        try {
            EscapedPaths.lookup(view, mount, path);
            return true;
        } catch (NamespaceException e) {
            if (e.reason().isFailure()) {
                throw e;
            }
            return false;
        }
    }

    private void add(Map<String, Place> places, long directory, int snapshots, int schedules, int drafts) {
        String path = pathOf(directory);
        if (path != null) {
            places.merge(path, new Place(path, snapshots, schedules, drafts), Place::plus);
        }
    }

    private @Nullable String pathOf(long directory) {
        return paths.computeIfAbsent(directory, _ -> Optional.ofNullable(EscapedPaths.of(view, mount, directory)))
                .orElse(null);
    }

    private static boolean isLive(@Nullable String path) {
        return path != null && !(path + "/").startsWith("/.trash/");
    }

    private static boolean isFixedAt(SnapshotInfo snapshot, String path) {
        SnapshotInfo.Fixed fixed = snapshot.fixed();
        return fixed != null && fixed.path().toString().equals(path);
    }

    private Snapshot snapshot(SnapshotInfo one, Map<Long, String> names) {
        SnapshotInfo.Fixed fixed = one.fixed();
        return new Snapshot(one.rootInode(), one.readVersion(), one.label(), one.createdAtMillis(),
                one.expiresAtMillis(), fixed != null, fixed == null ? "" : VersionHistory.message(one),
                fixed == null ? names.getOrDefault(one.owner(), "") : fixed.author(), usage(one), may.retire(one),
                fixed == null ? List.of() : parents(one.readVersion()));
    }

    private @Nullable DiskUsage usage(SnapshotInfo snapshot) {
        Runnable limit = () -> {
            if (System.nanoTime() - startNanos > MAX_SUM_NANOS) {
                throw new Space.TooLong();
            }
        };
        try (NamespaceView past = namespace.view(snapshot.readVersion())) {
            limit.run();
            return past.du(mount, snapshot.rootInode(), limit);
        } catch (Space.TooLong _) {
            return null;
        } catch (NamespaceException e) {
            if (e.reason().isFailure()) {
                throw e;
            }
            return null;
        }
    }

    private Draft draft(DraftInfo one) {
        String path = pathOf(one.inode());
        String origin = pathOf(one.origin());
        return new Draft(one.inode(), path, origin, one.createdAtMillis(), isLive(path) && may.compareTrees(),
                isLive(path) && isLive(origin) && may.replaceTree(mount, one.origin()),
                isLive(path) && may.dropDraft(mount, one.inode()), basePath(one), one.baseVersion());
    }

    private @Nullable String basePath(DraftInfo draft) {
        try (NamespaceView base = namespace.view(draft.baseVersion())) {
            return EscapedPaths.of(base, mount, draft.baseDirectory());
        } catch (NamespaceException e) {
            if (e.reason().isFailure()) {
                throw e;
            }
            return null;
        }
    }
}
