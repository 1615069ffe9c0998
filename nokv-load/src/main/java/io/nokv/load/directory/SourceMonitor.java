package io.nokv.load.directory;

import io.nokv.fsmeta.api.SourceHealth.AccessTimes;
import io.nokv.fsmeta.api.Sources;
import io.nokv.load.directory.ImportOptions.FileId;
import io.nokv.load.follow.Mirror;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.ScanOrigin;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The properties of a followed tree that no event reports: its top directory, its file systems, and whether all of it is watched. Not thread-safe. */
final class SourceMonitor {
    private static final String UNWATCHED = "unwatched";

    private enum Watches {
        COMPLETE,
        /** The limit of watches was reached since the start of the last comparison. */
        EXHAUSTED,
        /** A comparison is adding the missing watches. */
        RECOVERING
    }

    private final SourceCalls calls;
    private final LocalEntries entries;
    private final MountTable mountTable;
    private final MountPoints mounts;
    private final Mirror.Context context;
    private volatile Watches watches = Watches.COMPLETE;
    private AccessTimes accessTimes = AccessTimes.UNKNOWN;
    private FileSystems.Space space = FileSystems.Space.UNKNOWN;
    private boolean isShared;
    /** The top directory at the last check, and the time of that check. */
    private @Nullable FileId top;
    private long checked;

    SourceMonitor(SourceCalls calls, LocalEntries entries, MountTable mountTable, MountPoints mounts,
            Mirror.Context context) {
        this.calls = calls;
        this.entries = entries;
        this.mountTable = mountTable;
        this.mounts = mounts;
        this.context = context;
    }

    /** Adds hints for a replaced top directory, and for the file systems that were mounted or unmounted below it. */
    void check() {
        long start = context.hints().now();
        Map.Entry<FileId, String> current = calls.call(call -> {
            try (Posix.Directory directory = call.open("")) {
                return Map.entry(FileId.of(directory.status()), BytePaths.of(directory.realPath()));
            }
        });
        if (top != null && !current.getKey().equals(top)) {
            context.hints().lose();
        }
        Set<String> aliases = mountTable.aliases();
        Set<String> changed = mountTable.changes(current.getValue());
        // The path that is gone may have had the watches of the remaining one.
        if (!mountTable.aliases().containsAll(aliases)) {
            context.hints().lose();
        }
        // The first comparison covers the mounts that exist at the start.
        if (top != null) {
            changed.forEach(path -> context.hints().add(path, true, checked));
        }
        top = current.getKey();
        checked = start;
    }

    /** Records that a directory could not be watched. Thread-safe. */
    void watchFailed() {
        watches = Watches.EXHAUSTED;
        context.problems().setCondition(UNWATCHED, "",
                "only comparisons find the changes in some directories, because the"
                        + " limit of watches is reached; raise fs.inotify.max_user_watches",
                false);
    }

    void comparisonStarted(boolean listsEverything) {
        if (listsEverything && watches == Watches.EXHAUSTED) {
            watches = Watches.RECOVERING;
        }
        checkFileSystems();
    }

    void comparisonEnded() {
        if (watches == Watches.RECOVERING) {
            watches = Watches.COMPLETE;
            context.problems().setCondition(UNWATCHED, "", "", false);
        }
        checkFileSystems();
    }

    /** Returns whether inotify reports the changes of the whole tree. A directory with two paths has only one watch. */
    boolean isFullyWatched() {
        return watches == Watches.COMPLETE && !isShared && mountTable.aliases().stream().noneMatch(mounts::wasSeenHere);
    }

    FileSystems.Space space() {
        return space;
    }

    /** Returns the identity of the top directory at the last check. */
    Sources.Identity top() {
        return top == null ? ScanOrigin.NO_TOP : new Sources.Identity(top.inode(), top.birthNs());
    }

    AccessTimes accessTimes() {
        return accessTimes;
    }

    private void checkFileSystems() {
        accessTimes = FileSystems.combined(ofEachFileSystem(FileSystems::accessTimes, AccessTimes.UNKNOWN));
        space = ofEachFileSystem(FileSystems::space, FileSystems.Space.UNKNOWN).getFirst();
        isShared = ofEachFileSystem(FileSystems::isShared, false).contains(true);
    }

    private <T> List<T> ofEachFileSystem(Function<byte[], T> property, T ifHung) {
        return calls.map(Stream.concat(Stream.of(""), mounts.paths().stream().filter(calls::isMountPoint)).toList(),
                (call, path) -> {
                    try {
                        call.at(path);
                        return property.apply(entries.localPath(BytePaths.bytes(path)));
                    } catch (PosixException _) {
                        // The next read of the hung file system reports it.
                        return ifHung;
                    }
                });
    }
}
