package io.nokv.load.directory;

import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Watches and lists the directories of a followed tree.
 *
 * @param watches null if the events do not come from inotify
 * @param unwatched runs when the limit of watches is reached
 */
record DirectoryLister(SourceCalls calls, LocalEntries entries, @Nullable WatchTree watches,
        PathReader.Failures failures, Runnable unwatched) {
    private static final int ENOSPC = 28;

    /** The names of a directory, or null if it cannot be listed or is too large. */
    private record Listing(@Nullable List<byte[]> names, boolean isTooLarge) {}

    /** Implements {@link Sweep.Lister}. The results end before the first further directory that is too large to be listed beside the others. */
    List<Optional<List<byte[]>>> names(List<String> paths) {
        return calls.map(IntStream.range(0, paths.size()).boxed().toList(),
                (call, i) -> list(call, paths.get(i), i == 0 ? Long.MAX_VALUE : TreeScan.MAX_NAME_BYTES_AHEAD))
                .stream().takeWhile(listing -> !listing.isTooLarge).map(listing -> Optional.ofNullable(listing.names))
                .toList();
    }

    private Listing list(SourceCalls.Call call, String path, long maxBytes) {
        try {
            call.at(path);
            watch(path);
            try (Posix.Directory directory = call.open(path)) {
                List<byte[]> names = directory.names(maxBytes);
                return new Listing(names, names == null);
            }
        } catch (PosixException e) {
            if (path.isEmpty()) {
                throw e;
            }
            if (!e.vanished()) {
                failures.unreadable(path, e);
            }
            return new Listing(null, false);
        }
    }

    private void watch(String path) {
        try {
            if (watches != null) {
                watches.watch(path, entries.localPath(BytePaths.bytes(path)));
            }
        } catch (PosixException e) {
            if (e.errno() != ENOSPC) {
                throw e;
            }
            unwatched.run();
        }
    }
}
