package io.nokv.server.project;

import io.nokv.server.database.BlobDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/**
 * The marker of an empty Git repository in the directories of a project's database, blobs and keys. Git ignores these
 * directories, but {@code git clean -xdf} and {@code git stash --all} skip a nested repository.
 */
public final class GitCleanGuard {
    private GitCleanGuard() {}

    /** Marks those of the directories that exist in the project, and that belong to this user. Idempotent. */
    public static void protect(Project project, Path data) {
        for (Path directory : List.of(data, BlobDirectories.beside(data), ProjectSecrets.of(project).directory())) {
            try {
                if (directory.startsWith(project.directory()) && !directory.equals(project.directory())
                        && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS) && Files.isWritable(directory)
                        && Files.getOwner(directory).getName().equals(Project.currentUser())) {
                    // Git refuses to add a tree with an empty repository that no outer rule ignores.
                    if (!Files.exists(directory.resolve(".git"))) {
                        ignore(project, data, directory);
                    }
                    mark(directory.resolve(".git"));
                }
            } catch (IOException e) {
                // A database must open on a full disk. The next command tries again.
                if (directory.toFile().getUsableSpace() >= 1 << 20) {
                    throw new UncheckedIOException("cannot protect " + directory + " from git clean: " + e, e);
                }
            }
        }
    }

    private static void ignore(Project project, Path data, Path directory) throws IOException {
        if (directory.equals(ProjectSecrets.of(project).directory())) {
            ProjectFiles.ignoreSecret(project, directory);
        } else {
            ProjectFiles.ignoreInGit(project, data);
        }
    }

    private static void mark(Path repository) throws IOException {
        Files.createDirectories(repository.resolve("objects"));
        Files.createDirectories(repository.resolve("refs"));
        Path head = repository.resolve("HEAD");
        if (!Files.exists(head) || Files.size(head) == 0) {
            Files.writeString(head, "ref: refs/heads/nokv\n");
        }
    }
}
