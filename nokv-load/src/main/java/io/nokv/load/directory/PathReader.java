package io.nokv.load.directory;

import io.nokv.fsmeta.api.FileType;
import io.nokv.load.input.InputException;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.PathEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the present state of some paths of a local tree. It goes down from the top, so it follows no symlink and notices a missing file system. */
final class PathReader {
    private static final byte[] SELF = {'.'};

    private static final int NAMES_PER_TASK = 32;

    /** An entry of the source, with its status. */
    record Found(String path, PathEntry entry, FileStatus status) {}

    /**
     * The state of some paths and their ancestors. A path that cannot be read is in neither list.
     *
     * @param found in depth-first order
     * @param absent the highest path of each missing part
     * @param directories the found directories whose entries are mirrored, with their devices
     */
    record State(List<Found> found, List<String> absent, Map<String, Long> directories) {}

    /** The outcome of reading one path: either the entry or a failure. */
    private record Outcome(String path, @Nullable Found found, @Nullable PosixException failure) {}

    /** The receiver of the paths that cannot be read. */
    interface Failures {
        /** Reports a path. If it {@code isDenied}, the follower lacks the permission, so a retry will not help. */
        void unreadable(String path, String cause, boolean isDenied);
    }

    private final ImportOptions options;
    private final LocalEntries entries;
    private final Posix posix;
    private final MountPoints mounts;
    private final Failures failures;
    private final ScanThreads threads;

    PathReader(ImportOptions options, LocalEntries entries, Posix posix, ScanThreads threads, MountPoints mounts,
            Failures failures) {
        this.options = options;
        this.entries = entries;
        this.posix = posix;
        this.threads = threads;
        this.mounts = mounts;
        this.failures = failures;
    }

    /** Throws if the top directory cannot be read, or is not mounted. */
    State read(Collection<String> paths) {
        SortedSet<String> all = new TreeSet<>(BytePaths.DEPTH_FIRST);
        paths.forEach(path -> BytePaths.addWithAncestors(path, all));
        all.removeIf(path -> options.excludes(BytePaths.bytes(path), null));
        State state = new State(new ArrayList<>(), new ArrayList<>(), new HashMap<>());
        try (Posix.Directory top = open(posix, "")) {
            FileStatus status = top.status();
            long parentDevice = top.parentDevice();
            if (mounts.isUnmounted("", status, parentDevice)) {
                throw new InputException(unmounted(""));
            }
            add(state, new Found("", entries.entry(new byte[0], status, top, SELF, parentDevice), status), true);
        }
        // A level is read concurrently, once the one above has shown which of its paths are directories.
        Map<Long, List<String>> levels = new TreeMap<>();
        all.forEach(path -> levels.computeIfAbsent(path.chars().filter(c -> c == '/').count(), _ -> new ArrayList<>())
                .add(path));
        for (List<String> level : levels.values()) {
            threads.map(siblings(level, state), posix, (calls, siblings) -> read(calls, siblings, state))
                    .forEach(outcomes -> outcomes.forEach(outcome -> accept(outcome, state)));
        }
        state.found.sort(Comparator.comparing(Found::path, BytePaths.DEPTH_FIRST));
        return state;
    }

    /** Returns the paths whose parents are mirrored, in short lists that each have one parent. */
    private static List<List<String>> siblings(List<String> level, State state) {
        List<List<String>> groups = new ArrayList<>();
        String current = null;
        for (String path : level) {
            String parent = BytePaths.parent(path);
            if (state.directories.containsKey(parent)) {
                if (!parent.equals(current) || groups.getLast().size() == NAMES_PER_TASK) {
                    groups.add(new ArrayList<>());
                    current = parent;
                }
                groups.getLast().add(path);
            }
        }
        return groups;
    }

    private List<Outcome> read(Posix calls, List<String> siblings, State state) {
        long device = Objects.requireNonNull(state.directories.get(BytePaths.parent(siblings.getFirst())));
        try (Posix.Directory parent = open(calls, BytePaths.parent(siblings.getFirst()))) {
            return siblings.stream().map(path -> read(parent, path, device)).toList();
        } catch (PosixException e) {
            return siblings.stream().map(path -> new Outcome(path, null, e)).toList();
        }
    }

    private Outcome read(Posix.Directory parent, String path, long parentDevice) {
        byte[] name = BytePaths.name(path).bytes();
        try {
            FileStatus status = parent.status(name, !options.oneFileSystem());
            return new Outcome(path,
                    new Found(path, entries.entry(BytePaths.bytes(path), status, parent, name, parentDevice), status),
                    null);
        } catch (PosixException e) {
            return new Outcome(path, null, e);
        }
    }

    private void accept(Outcome outcome, State state) {
        if (outcome.found != null) {
            accept(outcome.found, state);
        } else if (outcome.failure != null && outcome.failure.vanished()) {
            state.absent.add(outcome.path);
        } else if (outcome.failure != null) {
            failures.unreadable(outcome.path, String.valueOf(outcome.failure.getMessage()), outcome.failure.isDenied());
        }
    }

    private void accept(Found found, State state) {
        long device = Objects.requireNonNull(state.directories.get(BytePaths.parent(found.path)));
        FileStatus status = found.status;
        boolean isDirectory = status.type() == FileType.DIRECTORY;
        if (isDirectory && options.excludes(found.entry.path, status)) {
            return;
        }
        boolean descends = isDirectory && (!options.oneFileSystem() || status.device() == device);
        if (descends && mounts.isUnmounted(found.path, status, device)) {
            failures.unreadable(found.path, unmounted(found.path), false);
            return;
        }
        add(state, found, descends);
    }

    private static void add(State state, Found found, boolean descends) {
        found.entry.isPartial = true;
        state.found.add(found);
        if (descends) {
            state.directories.put(found.path, found.status.device());
        }
    }

    private String unmounted(String path) {
        return MissingMounts.message(entries.shown(BytePaths.bytes(path)));
    }

    private Posix.Directory open(Posix calls, String path) {
        return calls.openDirectory(entries.localPath(BytePaths.bytes(path)), path.isEmpty());
    }
}
