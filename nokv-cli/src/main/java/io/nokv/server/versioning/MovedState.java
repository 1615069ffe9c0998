package io.nokv.server.versioning;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** The state directory of a tracked folder that the user has moved. That directory is named after the folder's former path. */
final class MovedState {
    private MovedState() {}

    /**
     * Returns the state directory of a tracked path. If the path has none, it takes over the directory whose base describes the same folder.
     *
     * @param stateName the name of the state file for the path's dataset
     * @param isDryRun whether to return that directory without renaming it
     */
    static Path follow(TrackedPath path, String stateName, boolean isDryRun) throws IOException {
        Path own = path.stateDirectory();
        if (Files.exists(own) || !Files.isDirectory(path.localDirectory())
                || !Files.isDirectory(path.data(), LinkOption.NOFOLLOW_LINKS)) {
            return own;
        }
        FolderIdentity folder = FolderIdentity.of(path.data());
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(path.localDirectory())) {
            for (Path directory : directories) {
                Path file = directory.resolve(stateName);
                // FolderState still checks that the inode number was not reused.
                if (Files.isReadable(file) && StateFile.read(file).folder.equals(folder)) {
                    return isDryRun ? directory : Files.move(directory, own, StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
        return own;
    }
}
