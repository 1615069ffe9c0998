package io.nokv.hadoop;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.AccessControlException;

/** The directories into which Hadoop's shell moves deleted files: {@code /user/NAME/.Trash} in each mount. */
final class HadoopTrash {
    private static final String HOMES = FileSystem.USER_HOME_PREFIX.substring(1);

    private HadoopTrash() {}

    /** @param usual the trash in the user's home directory */
    static Path rootOf(Path qualified, Path usual) {
        String mount = MountPath.of(qualified).mount();
        boolean isMountTheRoot = qualified.toUri().getAuthority().contains("@");
        // The home directories are in the mount "user", if there is one.
        return isMountTheRoot || mount.isEmpty() || mount.equals(HOMES)
                ? usual
                : new Path(usual, "/" + mount + usual.toUri().getPath());
    }

    /** Returns the trash directories that exist and are visible, of the current user or of all. */
    static List<FileStatus> existingRoots(FileSystem files, boolean allUsers) throws IOException {
        Path top = new Path(files.getUri() + "/");
        List<Path> mounts = files.getUri().getAuthority().contains("@") ? List.of(top) : children(files, top);
        List<FileStatus> roots = new ArrayList<>();
        for (Path mount : mounts) {
            Path own = files.getTrashRoot(mount);
            for (Path home : allUsers ? children(files, own.getParent().getParent()) : List.of(own.getParent())) {
                try {
                    roots.add(files.getFileStatus(new Path(home, FileSystem.TRASH_PREFIX)));
                } catch (FileNotFoundException | AccessControlException e) {
                    // This user has no trash in this mount.
                }
            }
        }
        return roots;
    }

    private static List<Path> children(FileSystem files, Path directory) throws IOException {
        try {
            return Stream.of(files.listStatus(directory)).map(FileStatus::getPath).toList();
        } catch (FileNotFoundException | AccessControlException e) {
            return List.of();
        }
    }
}
