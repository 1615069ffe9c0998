package io.nokv.server.cli.support;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The file that a command writes, or its standard output. A regular file appears only when it is complete. */
public final class Destination implements AutoCloseable {
    private static final int BUFFER_SIZE = 1 << 16;

    private final String name;
    private final OutputStream out;
    private final @Nullable Path replaced;
    private final @Nullable Path unfinished;

    /**
     * @param name a file name, or "-" for the standard output
     * @param binary whether the data must not be shown on a terminal
     */
    public Destination(String name, boolean binary, Terminal terminal) {
        this.name = name;
        if (name.equals("-")) {
            if (binary && terminal.data().equals(terminal.out())) {
                throw new CommandFailure(ExitCode.USAGE, "cannot write Parquet to a terminal; specify a file");
            }
            replaced = null;
            unfinished = null;
            out = new BufferedOutputStream(new CheckedStream(terminal.data()), BUFFER_SIZE);
            return;
        }
        try {
            replaced = regularFile(Path.of(name));
            unfinished = replaced == null
                    ? null
                    : replaced.resolveSibling(replaced.getFileName() + "." + ProcessHandle.current().pid() + ".tmp");
            if (unfinished != null && replaced != null && hasPermissions(replaced)) {
                // Other users must not open the new file before it has the permissions of the old one.
                Files.deleteIfExists(unfinished);
                Files.createFile(unfinished,
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            out = new BufferedOutputStream(Files.newOutputStream(unfinished == null ? Path.of(name) : unfinished),
                    BUFFER_SIZE);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Returns the file that the output replaces, or null for a pipe, a device, a dangling link or a descriptor such as /dev/stdout. */
    private static @Nullable Path regularFile(Path target) throws IOException {
        if (!Files.isSymbolicLink(target)) {
            return Files.exists(target) && !Files.isRegularFile(target) ? null : target;
        }
        Path absolute = target.toAbsolutePath().normalize();
        boolean isDescriptor = absolute.startsWith("/dev") || absolute.startsWith("/proc");
        return isDescriptor || !Files.isRegularFile(target) ? null : target.toRealPath();
    }

    private static boolean hasPermissions(Path file) {
        return Files.exists(file) && Files.getFileAttributeView(file, PosixFileAttributeView.class) != null;
    }

    /** Gives a file the permissions of the one that it replaces, and also its group and owner if this process may set them. */
    private static void copyPermissions(Path from, Path to) throws IOException {
        PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
        PosixFileAttributeView view = Files.getFileAttributeView(to, PosixFileAttributeView.class);
        Set<PosixFilePermission> permissions = new HashSet<>(old.permissions());
        try {
            view.setGroup(old.group());
            view.setOwner(old.owner());
        } catch (FileSystemException _) {
            if (!view.readAttributes().group().equals(old.group())) {
                // These permissions were meant for another group.
                permissions.removeAll(PosixFilePermissions.fromString("---rwx---"));
            }
        }
        // Some file systems reject every change of permissions.
        if (!view.readAttributes().permissions().equals(permissions)) {
            view.setPermissions(permissions);
        }
    }

    public OutputStream stream() {
        return out;
    }

    /** Returns the error to report for a failed write. */
    public CommandFailure failure(@Nullable IOException cause) {
        return new CommandFailure(ExitCode.FAILED,
                "cannot write " + (name.equals("-") ? "the output" : name) + ": " + cause);
    }

    /** Completes the output. */
    public void commit() {
        try {
            out.close();
            if (unfinished != null && replaced != null) {
                // Otherwise a crash could leave an empty file in place of the old one.
                try (FileChannel written = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
                    if (hasPermissions(replaced)) {
                        copyPermissions(replaced, unfinished);
                    }
                    written.force(true);
                }
                Files.move(unfinished, replaced, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Deletes the file unless it was committed. */
    @Override
    public void close() {
        try (out) {
            if (unfinished != null) {
                Files.deleteIfExists(unfinished);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** A stream that throws the errors that a {@link PrintStream} only records, and leaves it open. */
    private static final class CheckedStream extends OutputStream {
        private final PrintStream target;

        CheckedStream(PrintStream target) {
            this.target = target;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[]{(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            target.write(bytes, offset, length);
            if (target.checkError()) {
                throw new IOException("the output cannot be written, because the pipe is closed or the disk is full");
            }
        }
    }
}
