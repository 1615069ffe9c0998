package io.nokv.server.folders;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.server.database.DataDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A folder of this machine. The listing follows no symlink below the top, and fails if any directory cannot be read. */
public final class LocalTree extends FileTree {
    /** The coarsest resolution of file times. A second write within this time may not change them. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int TYPE_MASK = 0170000;
    private static final int DIRECTORY = 0040000;
    private static final int FILE = 0100000;
    private static final int SYMLINK = 0120000;

    /** The result of lstat(2). */
    record Status(int mode, long size, long mtimeNs, long ctimeNs, long inode) {
        static Status of(Path file) throws IOException {
            Map<String, Object> found = Files.readAttributes(file, "unix:mode,size,lastModifiedTime,ctime,ino",
                    LinkOption.NOFOLLOW_LINKS);
            ToLongFunction<String> number = name -> found.get(name) instanceof FileTime time
                    ? time.to(TimeUnit.NANOSECONDS)
                    : ((Number) Objects.requireNonNull(found.get(name))).longValue();
            return new Status((int) number.applyAsLong("mode"), number.applyAsLong("size"),
                    number.applyAsLong("lastModifiedTime"),
                    number.applyAsLong("ctime"), number.applyAsLong("ino"));
        }

        Details details(String path, boolean isSettled) {
            return new Details(mode & 0777, mtimeNs, inode + " " + size + " " + mtimeNs + " " + ctimeNs + " " + path,
                    isSettled);
        }
    }

    final Path top;

    private LocalTree(Path top) {
        this.top = top;
    }

    /**
     * Lists a folder. One that does not exist is empty.
     *
     * @param own NoKV's directories, such as blob stores. Data directories are recognized by their contents
     */
    public static LocalTree list(Path folder, List<Path> own, Transfers.Listener listener) throws IOException {
        if (Files.notExists(folder)) {
            return new LocalTree(folder);
        }
        LocalTree tree = new LocalTree(folder.toRealPath());
        Set<Path> excluded = new HashSet<>();
        for (Path directory : own) {
            excluded.add(Files.exists(directory) ? directory.toRealPath() : directory);
        }
        Predicate<Path> isOwn = directory -> excluded.contains(directory) || DataDirectory.holdsDatabase(directory);
        for (Path at = tree.top; at != null; at = at.getParent()) {
            if (isOwn.test(at)) {
                throw new IOException("NoKV stores its own data in " + at + "; choose a folder outside it");
            }
        }
        listener.phase("listing " + folder, 0);
        Deque<String> directories = new ArrayDeque<>(List.of(""));
        while (!directories.isEmpty()) {
            String directory = directories.pop();
            try (DirectoryStream<Path> files = Files.newDirectoryStream(tree.top.resolve(directory))) {
                for (Path file : files) {
                    String path = RelativePaths.child(directory, text(file.getFileName(), file));
                    tree.visit(path, file, isOwn, listener);
                    if (Item.isDirectory(tree.items.get(path))) {
                        directories.push(path);
                    }
                }
            } catch (DirectoryIteratorException e) {
                throw new IOException("cannot list " + tree.top.resolve(directory) + ": " + e.getMessage(), e);
            }
        }
        tree.topMode = Status.of(tree.top).mode & 0777;
        try (Posix posix = System.getProperty("os.name").equals("Linux") ? Posix.open() : null) {
            List<String> all = Stream.concat(Stream.of(""), tree.items.keySet().stream()).toList();
            Map<String, List<String>> byParent = all.stream().collect(Collectors.groupingBy(RelativePaths::parent));
            for (String path : all) {
                if (path.isEmpty() || Item.isDirectory(tree.item(path))) {
                    tree.findMountAndAcls(path, byParent.getOrDefault(path, List.of()), posix, listener);
                }
            }
        } catch (PosixException e) {
            throw new IOException(e.getMessage(), e);
        }
        return tree;
    }

    /** Checks a directory and its entries. Only Linux, for which there is a {@code posix}, has bind mounts and POSIX ACLs. */
    private void findMountAndAcls(String directory, List<String> paths, @Nullable Posix posix,
            Transfers.Listener listener) throws IOException {
        Path local = top.resolve(directory);
        if (posix == null) {
            if (!Files.getAttribute(local, "unix:dev").equals(Files.getAttribute(local.resolve(".."), "unix:dev"))) {
                mountPoints.add(directory);
            }
            return;
        }
        try (Posix.Directory open = posix.openDirectory(local.toString().getBytes(UTF_8), false)) {
            if (open.status().isMountPoint(open.parentDevice())) {
                mountPoints.add(directory);
            }
            for (String path : paths) {
                if (open.findXattr((path.isEmpty() ? "." : RelativePaths.name(path)).getBytes(UTF_8),
                        PosixAcl.ACCESS) != null) {
                    restrictToOwner(path, listener);
                }
            }
        }
    }

    private void visit(String path, Path file, Predicate<Path> isOwn, Transfers.Listener listener) throws IOException {
        if (RelativePaths.isReserved(RelativePaths.name(path))) {
            skipped.add(path);
            return;
        }
        Status status = Status.of(file);
        Item item = switch (status.mode & TYPE_MASK) {
            case DIRECTORY -> isOwn.test(file) ? null : Item.DIRECTORY;
            case FILE -> Item.file(status.size, status.mode, "");
            case SYMLINK -> symlink(file);
            default -> null;
        };
        if (item == null) {
            skipped.add(path);
            listener.notice("skipping " + file
                    + ((status.mode & TYPE_MASK) == DIRECTORY
                            ? ", in which NoKV stores its own data"
                            : ", which is a special file"));
        } else {
            add(path, item, status.details(path, isSettled(status.ctimeNs)));
        }
    }

    private static Item symlink(Path file) throws IOException {
        return Item.symlink(Path.of(text(Files.readSymbolicLink(file), file)).toString());
    }

    static boolean isSettled(long timeNs) {
        return timeNs < TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - SETTLE_NANOS;
    }

    /** Fails if decoding has replaced bytes of a name, because two names could then become one. */
    private static String text(Path name, Path file) throws IOException {
        String text = name.toString();
        if (text.indexOf(0xFFFD) >= 0 && !Path.of(text).equals(name)) {
            throw new IOException("the name or target of " + file + " is not valid UTF-8; rename it");
        }
        return text;
    }

    @Override
    InputStream open(String path) throws IOException {
        return Files.newInputStream(top.resolve(path), LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    boolean hasListedStamp(String path) throws IOException {
        return Status.of(top.resolve(path)).details(path, false).stamp().equals(details(path).stamp());
    }

    /** Fails if replacing or deleting an entry would lose a change that was made after the listing. */
    void requireAsListed(String path) throws IOException {
        Item listed = item(path);
        Path file = top.resolve(path);
        boolean isSame = switch (listed.type()) {
            case DIRECTORY -> Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS);
            case SYMLINK -> listed.equals(symlink(file));
            default -> listed.lacksDigest()
                    ? hasListedStamp(path)
                    : (details(path).isSettled() && hasListedStamp(path)) || hasBytesOf(file, listed);
        };
        if (!isSame) {
            throw mismatch(path);
        }
    }

    static boolean hasBytesOf(Path file, Item item) throws IOException {
        if (item.lacksDigest() || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return item.digest().equals(digest(in, item.size(), OutputStream.nullOutputStream(), _ -> {}));
        }
    }
}
