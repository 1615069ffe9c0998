package io.nokv.server.project;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Files and directories that only their owner can access. */
public final class PrivateFiles {
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");

    private PrivateFiles() {}

    /** Creates a directory for secrets. Its own ignore files override all rules above it, and also apply to copies and to earlier releases. */
    static void createDirectory(Path directory) throws IOException {
        Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(OWNER));
        restrict(directory);
        for (String rules : List.of(".gitignore", ".nokvignore")) {
            if (!Files.exists(directory.resolve(rules))) {
                write(directory.resolve(rules), "*\n");
            }
        }
    }

    public static boolean isPrivate(Path path) throws IOException {
        return OWNER.containsAll(Files.getPosixFilePermissions(path));
    }

    /** Removes the access of other users to a directory. Returns whether they had any. */
    public static boolean restrict(Path directory) throws IOException {
        if (isPrivate(directory)) {
            return false;
        }
        Files.setPosixFilePermissions(directory, OWNER);
        if (!isPrivate(directory)) {
            throw new IOException("the file system of " + directory + " ignores permissions; use another one");
        }
        return true;
    }

    /** Replaces a file atomically and durably. */
    public static void write(Path file, String text) throws IOException {
        write(file, text, PosixFilePermissions.fromString("rw-------"));
    }

    /** Lets root replace a file of a service without locking the service out. */
    private static void keepOwner(Path old, Path replacement) throws IOException {
        if (Files.isRegularFile(old, LinkOption.NOFOLLOW_LINKS)
                && (int) Files.getAttribute(replacement, "unix:uid") == 0) {
            for (String id : List.of("unix:uid", "unix:gid")) {
                Object owner = Files.getAttribute(old, id, LinkOption.NOFOLLOW_LINKS);
                if (!owner.equals(Files.getAttribute(replacement, id))) {
                    Files.setAttribute(replacement, id, owner);
                }
            }
        }
    }

    static void write(Path file, String text, Set<PosixFilePermission> permissions) throws IOException {
        Path directory = Objects.requireNonNull(file.getParent());
        Path unfinished = Files.createTempFile(directory, ".nokv-", ".tmp");
        try (FileChannel parent = FileChannel.open(directory)) {
            Files.writeString(unfinished, text, StandardOpenOption.SYNC);
            Files.setPosixFilePermissions(unfinished, permissions);
            keepOwner(file, unfinished);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            parent.force(true);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }
}
