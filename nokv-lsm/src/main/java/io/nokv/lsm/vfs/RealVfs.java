package io.nokv.lsm.vfs;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.spill.SharedTemporaryFiles;
import io.nokv.base.system.DescriptorBudget;
import io.nokv.base.system.WaitFree;
import io.nokv.base.vfs.ForwardingFile;
import io.nokv.base.vfs.NoDescriptorException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The files below one directory of this machine. New files get mode 0600, new directories 0700. Opening a file for reading,
 * and reading what the page cache does not have, end with WouldWait on a {@link WaitFree} thread. Thread-safe.
 */
public final class RealVfs implements Vfs {
    private static final AtomicLong TEMPORARY_FILES = new AtomicLong();

    private final Path root;
    private final Consumer<Path> syncer;
    private final SharedTemporaryFiles temporary = new SharedTemporaryFiles(
            () -> Vfs.super.createTemporary("shared-" + TEMPORARY_FILES.incrementAndGet()));

    /** @param root an absolute or working-directory-relative directory; created on demand, durably, by {@link #makeDirectories} */
    public RealVfs(Path root) {
        this(root, RealVfs::syncDirectory);
    }

    /** @param syncer makes the names in a directory durable */
    RealVfs(Path root, Consumer<Path> syncer) {
        this.root = root.toAbsolutePath().normalize();
        this.syncer = syncer;
    }

    /** The directory all paths are relative to, absolute. */
    public Path root() {
        return root;
    }

    private Path resolve(String path) {
        Path resolved = root.resolve(VfsPath.checked(path)).normalize();
        if (!resolved.startsWith(root)) {
            throw NokvException.invalid(path + ": the path is outside the root directory");
        }
        return resolved;
    }

    private interface FileCall<T> {
        T run() throws IOException;
    }

    /** For calls that only look. */
    private static <T> T looking(String what, String path, FileCall<T> call) {
        try {
            return call.run();
        } catch (NoSuchFileException e) {
            throw NokvException.inFile(FailureCode.FILE_NOT_FOUND, path, what + ": no such file", e);
        } catch (IOException e) {
            if (e instanceof FileSystemException failed
                    && String.valueOf(failed.getReason()).startsWith("Too many open files")) {
                throw new NoDescriptorException(path, what);
            }
            throw NokvException.inFile(FailureCode.IO_ERROR, path,
                    what + ": " + (e instanceof AccessDeniedException ? "permission denied" : e.getMessage()), e);
        }
    }

    @Override
    public VfsFile open(String path, Mode mode) {
        if (mode == Mode.READ) {
            WaitFree.refuse();
        }
        int flags = switch (mode) {
            case READ -> Posix.READ_ONLY;
            case READ_WRITE -> Posix.READ_WRITE;
            case CREATE_NEW -> Posix.READ_WRITE | Posix.CREATE | Posix.EXCLUSIVE;
            case CREATE_OR_TRUNCATE -> Posix.READ_WRITE | Posix.CREATE | Posix.TRUNCATE;
        };
        int fd = Posix.open(resolve(path).toString(), path, flags);
        return new RealFile(path, fd, mode != Mode.READ);
    }

    /** Opens a temporary file, or fails with OVERLOADED if temporary files have used up their share of the process's descriptors. */
    @Override
    public VfsFile openUnlinked(String path, Mode mode) {
        DescriptorBudget budget = DescriptorBudget.ofProcess();
        if (!budget.temporaryFiles().tryAcquire()) {
            throw new NokvException(FailureCode.OVERLOADED, budget.tooManyTemporaryFiles());
        }
        try {
            return new ForwardingFile(Vfs.super.openUnlinked(path, mode)) {
                private final AtomicBoolean closed = new AtomicBoolean();

                @Override
                public void close() {
                    if (closed.compareAndSet(false, true)) {
                        budget.temporaryFiles().release();
                        file.close();
                    }
                }
            };
        } catch (RuntimeException | Error e) {
            budget.temporaryFiles().release();
            throw e;
        }
    }

    @Override
    public void makeDirectories(String path) {
        Path resolved = resolve(path);
        boolean rootIsNew = !Files.isDirectory(root);
        make(resolved, path);
        if (rootIsNew) {
            syncNamesOfRoot();
        }
    }

    private static void make(Path directory, String path) {
        if (Files.isDirectory(directory)) {
            return;
        }
        if (directory.getParent() != null) {
            make(directory.getParent(), path);
        }
        try {
            Posix.makeDirectory(directory.toString(), path);
        } catch (NokvException e) {
            // Somebody else may have made it meanwhile.
            if (e.code() != FailureCode.FILE_EXISTS || !Files.isDirectory(directory)) {
                throw e;
            }
        }
    }

    /**
     * Makes the name of the root durable, and those of the directories above it as far up as its file system goes: nobody knows which of
     * them are new, and no caller can reach them with {@link #syncDir}. One that may not be read was not made by us.
     */
    public void syncNamesOfRoot() {
        Object device = device(root);
        for (Path above = root.getParent(); above != null && device.equals(device(above)); above = above.getParent()) {
            if (Files.isReadable(above)) {
                syncer.accept(above);
            }
        }
    }

    private static Object device(Path directory) {
        return looking("look", directory.toString(), () -> Files.getAttribute(directory, "unix:dev"));
    }

    private static void syncDirectory(Path directory) {
        String name = directory.toString();
        int fd = Posix.open(name, name, Posix.READ_ONLY);
        try {
            Posix.syncAll(fd, name);
        } finally {
            Posix.close(fd, name);
        }
    }

    @Override
    public List<String> list(String directory) {
        Path resolved = resolve(directory);
        return looking("list", directory, () -> {
            try (Stream<Path> children = Files.list(resolved)) {
                return children.map(child -> child.getFileName().toString()).sorted().toList();
            }
        });
    }

    @Override
    public boolean exists(String path) {
        return Files.exists(resolve(path));
    }

    @Override
    public long size(String path) {
        return looking("size", path, () -> Files.size(resolve(path)));
    }

    @Override
    public void rename(String from, String to) {
        Posix.rename(resolve(from).toString(), resolve(to).toString(), from, to);
    }

    @Override
    public void link(String from, String to) {
        Posix.link(resolve(from).toString(), resolve(to).toString(), from, to);
    }

    @Override
    public void delete(String path) {
        Posix.remove(resolve(path).toString(), path);
    }

    @Override
    public void syncDir(String directory) {
        syncer.accept(resolve(directory));
    }

    @Override
    public AutoCloseable lock(String path) {
        int fd = Posix.open(resolve(path).toString(), path, Posix.READ_WRITE | Posix.CREATE);
        RealFile file = new RealFile(path, fd, true);
        try {
            Posix.lock(fd, path);
            return file;
        } catch (NokvException e) {
            file.close();
            throw e;
        }
    }

    @Override
    public VfsFile createTemporary(String name) {
        return temporary.create(name);
    }

    @Override
    public long freeBytes() {
        return looking("free space", root.toString(), () -> {
            // Finding the file store reads the table of all mounts. File returns 0 for an error, too.
            long bytes = root.toFile().getUsableSpace();
            return bytes > 0 ? bytes : Files.getFileStore(root).getUsableSpace();
        });
    }
}
