package io.nokv.load.directory;

import io.nokv.fsmeta.api.FileType;
import io.nokv.load.directory.ImportOptions.FileId;
import io.nokv.load.input.InputException;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.PathEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the present state of some paths of a local tree. It goes down from the top, so it follows no symlink and notices a missing file system. */
final class PathReader {
    private static final byte[] SELF = {'.'};
    private static final byte[] PARENT = {'.', '.'};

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
    private String openedPath = "";
    private Posix.@Nullable Directory opened;

    PathReader(ImportOptions options, LocalEntries entries, Posix posix, MountPoints mounts,
            Failures failures) {
        this.options = options;
        this.entries = entries;
        this.posix = posix;
        this.mounts = mounts;
        this.failures = failures;
    }

    /** Throws if the top directory cannot be read, or is not mounted. */
    State read(Collection<String> paths) {
        SortedSet<String> all = new TreeSet<>(BytePaths.DEPTH_FIRST);
        paths.forEach(path -> BytePaths.addWithAncestors(path, all));
        State state = new State(new ArrayList<>(), new ArrayList<>(), new HashMap<>());
        try {
            Posix.Directory top = open("");
            FileStatus status = top.status();
            if (mounts.isUnmounted("", status, top.status(PARENT).device())) {
                throw new InputException(unmounted(""));
            }
            add(state, new Found("", entries.entry(new byte[0], status, top, SELF), status), true);
            all.forEach(path -> read(path, state));
        } finally {
            close();
        }
        return state;
    }

    private void read(String path, State state) {
        Long device = state.directories.get(BytePaths.parent(path));
        if (device == null) {
            return;
        }
        byte[] name = BytePaths.name(path).bytes();
        try {
            Posix.Directory parent = open(BytePaths.parent(path));
            FileStatus status = parent.status(name);
            boolean isDirectory = status.type() == FileType.DIRECTORY;
            if (isDirectory && options.excluded().contains(FileId.of(status))) {
                return;
            }
            if (isDirectory && !options.oneFileSystem() && mounts.isUnmounted(path, status, device)) {
                failures.unreadable(path, unmounted(path), false);
                return;
            }
            add(state, new Found(path, entries.entry(BytePaths.bytes(path), status, parent, name), status),
                    isDirectory && (!options.oneFileSystem() || status.device() == device));
        } catch (PosixException e) {
            if (e.vanished()) {
                state.absent.add(path);
            } else {
                failures.unreadable(path, String.valueOf(e.getMessage()), e.isDenied());
            }
        }
    }

    private static void add(State state, Found found, boolean descends) {
        found.entry.isPartial = true;
        state.found.add(found);
        if (descends) {
            state.directories.put(found.path, found.status.device());
        }
    }

    private String unmounted(String path) {
        return entries.shown(BytePaths.bytes(path)) + " is not mounted, so its entries are kept; if its file system is"
                + " gone for good, call drop_source and start the follower again";
    }

    private Posix.Directory open(String path) {
        if (opened == null || !path.equals(openedPath)) {
            close();
            opened = posix.openDirectory(entries.localPath(BytePaths.bytes(path)), path.isEmpty());
            openedPath = path;
        }
        return opened;
    }

    private void close() {
        if (opened != null) {
            opened.close();
            opened = null;
        }
    }
}
