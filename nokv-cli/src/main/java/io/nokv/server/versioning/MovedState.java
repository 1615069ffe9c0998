package io.nokv.server.versioning;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;

/** The state directory of a tracked folder or file that the user has moved. That directory is named after the former path. */
final class MovedState {
    private MovedState() {}

    /**
     * Returns the state directory of a tracked path. If the path has none, it takes over the directory whose base describes the same folder or file.
     *
     * @param stateName the name of the state file for the path's dataset
     * @param isDryRun whether to return that directory without renaming it
     */
    static Path follow(TrackedPath path, String stateName, boolean isDryRun) throws IOException {
        Path own = path.stateDirectory();
        if (Files.exists(own) || !Files.isDirectory(path.localDirectory())
                || !(Files.isDirectory(path.data(), LinkOption.NOFOLLOW_LINKS)
                        || Files.isRegularFile(path.data(), LinkOption.NOFOLLOW_LINKS))) {
            return own;
        }
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(path.localDirectory())) {
            for (Path directory : directories) {
                Path file = directory.resolve(stateName);
                if (Files.isReadable(file) && describes(StateFile.read(file), path)) {
                    return isDryRun ? directory : Files.move(directory, own, StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
        return own;
    }

    /** Returns whether a record is that of a path. FolderState still checks that the inode number of a directory was not reused. */
    private static boolean describes(FolderRecord record, TrackedPath path) throws IOException {
        if (Files.isDirectory(path.data(), LinkOption.NOFOLLOW_LINKS)) {
            return record.folder.equals(FolderIdentity.of(path.data()));
        }
        // The record of a file names its directory, which the user may have moved as a whole.
        return record.base.keySet().equals(Set.of(path.name()))
                && (record.folder.equals(FolderIdentity.of(path.directory()))
                        || record.hasFile(path.name(), LocalTree.Status.of(path.data()).identity()));
    }
}
