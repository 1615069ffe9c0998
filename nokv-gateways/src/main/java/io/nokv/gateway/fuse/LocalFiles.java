package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.gateway.GatewayMetrics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The same way to the kernel over a local directory instead of a namespace: the baseline of {@code ./nokv benchmark features}, which shows
 * what FUSE itself costs. It has the calls of mdtest and no others: mkdir, create, write, stat and unlink.
 */
public final class LocalFiles implements KernelMount.FileSystem {
    private final AtomicLong numbers = new AtomicLong(Namespace.ROOT_INODE);
    private final Map<Long, Path> paths = new ConcurrentHashMap<>();
    private final Map<Path, Long> inodes = new ConcurrentHashMap<>();
    private final Map<Long, FileChannel> open = new ConcurrentHashMap<>();

    private LocalFiles(Path directory) {
        paths.put(Namespace.ROOT_INODE, directory);
    }

    /** Serves {@code directory} at {@code mountPoint} until it is unmounted. */
    public static void serve(Path mountPoint, Path directory) throws IOException, InterruptedException {
        try (KernelMount kernel = KernelMount.on(mountPoint, "passthrough", Namespace.ROOT_INODE, false, false,
                ShownOwners.stored())) {
            kernel.serve(new LocalFiles(Files.createDirectories(directory)), GatewayMetrics.NONE,
                    Protocol.ALL_FEATURES);
            Runtime.getRuntime().addShutdownHook(new Thread(kernel::close));
            System.out.println("mounted on " + mountPoint + "; Ctrl-C or umount ends it");
            kernel.awaitEnd();
        }
    }

    @Override
    public boolean answer(Request r) throws IOException {
        switch (r.opcode()) {
            case Protocol.LOOKUP -> putEntry(r, child(r));
            case Protocol.GETATTR ->
                r.put(r.answer().putLong(Request.ATTRIBUTE_CACHE.toSeconds()).putLong(0),
                        attributes(r.inode(), path(r)));
            case Protocol.MKDIR -> {
                r.skip(8);
                putEntry(r, Files.createDirectory(child(r)));
            }
            case Protocol.CREATE -> {
                r.skip(16);
                Path file = child(r);
                open.put(inode(file), FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
                putEntry(r, file).putLong(0).putInt(Protocol.OPEN_KEEP_CACHE).putInt(0);
            }
            case Protocol.WRITE -> {
                r.skip(8);
                long offset = r.nextLong();
                int size = r.nextInt();
                r.skip(20);
                int written = open.get(r.inode()).write(r.next(size), offset);
                r.answer().putInt(written).putInt(0);
            }
            case Protocol.FLUSH -> {
                // Nothing is buffered; the answer only has the kernel ask as often as it asks the namespace's mount.
            }
            case Protocol.RELEASE -> open.remove(r.inode()).close();
            case Protocol.GETXATTR -> throw new Errno.Refusal(Errno.ENODATA);
            case Protocol.UNLINK -> {
                Path file = child(r);
                Files.delete(file);
                paths.remove(inodes.remove(file));
            }
            case Protocol.FORGET, Protocol.BATCH_FORGET, Protocol.INTERRUPT -> {
                return false;
            }
            default -> throw new Errno.Refusal(Errno.ENOSYS);
        }
        return true;
    }

    private Path path(Request r) {
        Path path = paths.get(r.inode());
        if (path == null) {
            throw new Errno.Refusal(Errno.ENOENT);
        }
        return path;
    }

    private Path child(Request r) {
        return path(r).resolve(r.nextName().toString());
    }

    private long inode(Path path) {
        return inodes.computeIfAbsent(path, _ -> {
            long inode = numbers.incrementAndGet();
            paths.put(inode, path);
            return inode;
        });
    }

    private ByteBuffer putEntry(Request r, Path path) throws IOException {
        Attributes found = Files.exists(path) ? attributes(inode(path), path) : null;
        ByteBuffer out = r.answer();
        r.putEntry(out, found, Duration.ZERO);
        return out;
    }

    private static Attributes attributes(long inode, Path path) throws IOException {
        BasicFileAttributes a = Files.readAttributes(path, BasicFileAttributes.class);
        long time = a.lastModifiedTime().to(TimeUnit.NANOSECONDS);
        return new Attributes(inode, a.isDirectory() ? FileType.DIRECTORY : FileType.FILE, 0777, 0, 0,
                a.isDirectory() ? 2 : 1, a.size(), 0, time, time, time, time, 0, null);
    }
}
