package io.nokv.server.versioning;

import io.nokv.fsmeta.merge.Moves;
import java.io.IOException;
import java.nio.file.Files;

/** The pull of a tracked path without the server. It takes the listing from an earlier state, and the files from the folder and the cache. */
public final class CachedPull {
    private CachedPull() {}

    /** Moves a folder to the version of its pointer. If the cache lacks a file, it fails before it changes the folder. */
    public static Report run(TrackedPath path, Pointer pointer, WorkingCopy.Setting setting, Pull.Options options)
            throws IOException {
        if (Files.isSymbolicLink(path.data())
                || (pointer.isFile() ? Files.isDirectory(path.data()) : !Files.isDirectory(path.data()))) {
            throw new IOException(path.relative() + " is missing, is a symlink or has another type than its pointer");
        }
        try (FolderState state = FolderState.offline(path, pointer, setting.dryRun(), setting.transfers().listener)) {
            LocalTree folder = WorkingCopy.list(path, pointer.isFile(), state, setting);
            if (PythonDownload.version(PythonDownload.fileOf(folder), state) != 0) {
                throw new IOException("the Python package has changed the base of " + path.relative()
                        + " since its last push or pull");
            }
            return new Pull(folder, state, options, setting.transfers()).run(0, state.cachedVersion());
        }
    }
}
