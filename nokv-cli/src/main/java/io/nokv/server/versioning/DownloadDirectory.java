package io.nokv.server.versioning;

import io.nokv.server.project.PrivateFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/**
 * The private directory in which a pull collects its files. It is beside the folder, because a data loader would take
 * a directory inside for a class. It outlives a failed pull, so that the next one reuses its files.
 */
final class DownloadDirectory implements AutoCloseable {
    static final String NAME = FolderState.PREFIX + ".downloads";

    final Path path;
    private final boolean isInData;

    /** Creates the directory inside the folder, whose group and ACL it inherits, and moves it out if the parent permits. */
    DownloadDirectory(LocalTree folder) throws IOException {
        Path inside = inside(folder);
        Path outside = outside(folder);
        FolderWriter.createPrivate(inside);
        path = outside != null && moveOut(inside, outside) ? outside : inside;
        isInData = folder.onlyName == null && path.equals(inside);
    }

    private static Path inside(LocalTree folder) {
        return folder.top.resolve(folder.onlyName == null ? NAME : NAME + "-" + FileTree.fingerprint(folder.onlyName));
    }

    private static @Nullable Path outside(LocalTree folder) {
        Path name = folder.top.getFileName();
        return name == null || folder.onlyName != null || folder.mountPoints.contains("")
                ? null
                : folder.top.resolveSibling(NAME + "-" + FileTree.fingerprint(name.toString()));
    }

    private static boolean moveOut(Path inside, Path outside) throws IOException {
        if (Files.exists(outside, LinkOption.NOFOLLOW_LINKS)) {
            // Another user can create this name in a shared parent.
            boolean isOwn = Files.isDirectory(outside, LinkOption.NOFOLLOW_LINKS)
                    && Files.getOwner(outside).equals(Files.getOwner(inside)) && PrivateFiles.isPrivate(outside);
            if (isOwn) {
                delete(inside);
            }
            return isOwn;
        }
        try {
            Files.move(inside, outside, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (FileSystemException _) {
            return false;
        }
    }

    /** Deletes the directories that pulls have left in or beside a folder. */
    static void deleteAll(LocalTree folder) throws IOException {
        Path outside = outside(folder);
        delete(inside(folder));
        if (outside != null && Files.isWritable(outside) && Files.isWritable(outside.resolveSibling("."))
                && Files.getOwner(outside, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(folder.top))) {
            delete(outside);
        }
        if (folder.onlyName == null) {
            LegacyState.deleteDirectory(folder.top.resolve(LegacyState.DIRECTORY));
        }
    }

    static void delete(Path directory) throws IOException {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> unused = Files.newDirectoryStream(directory)) {
                for (Path file : unused) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
        }
    }

    /** Deletes the directory if it could not leave the folder. */
    @Override
    public void close() throws IOException {
        if (isInData) {
            delete(path);
        }
    }
}
