package io.nokv.server.database;

import io.nokv.base.error.Closer;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.FormatMark;
import io.nokv.cluster.member.NodeFiles;
import io.nokv.lsm.DiskReserve;
import io.nokv.lsm.vfs.RealVfs;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules of the data directory: who may write to it, and that it is one. */
public final class DataDirectory {
    static final String FORMAT_FILE = FormatMark.FILE;
    public static final String ENGINE = NodeFiles.ENGINE;

    /** Is there while a backup is being restored into the directory. */
    private static final String FILLING = "nokv.restoring";

    /** The migration of an earlier format rewrites rows. */
    private static final int FIRST_WITH_CURRENT_ROWS = 3;

    private DataDirectory() {}

    /**
     * Makes {@code directory} with mode 0700 when it does not exist, else checks that it is a directory, no symlink, and
     * not writable by everybody. INVALID_ARGUMENT naming it, IO_ERROR.
     */
    public static void prepare(Path directory) {
        try {
            PosixFileAttributes attributes = Files.readAttributes(directory, PosixFileAttributes.class,
                    LinkOption.NOFOLLOW_LINKS);
            if (attributes.isSymbolicLink()) {
                throw NokvException
                        .invalid("the data directory " + directory + " is a symbolic link; specify its target instead");
            }
            if (!attributes.isDirectory()) {
                throw NokvException.invalid("the data directory " + directory + " is not a directory");
            }
            if (attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE)) {
                throw NokvException.invalid("the data directory " + directory + " is world-writable (mode "
                        + PosixFilePermissions.toString(attributes.permissions())
                        + "), so its content cannot be trusted; remove that permission with chmod o-w");
            }
        } catch (NoSuchFileException e) {
            make(directory);
            return;
        } catch (AccessDeniedException e) {
            throw new NokvException(FailureCode.IO_ERROR, noPermission(directory), e);
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR,
                    "the data directory " + directory + " cannot be used: " + e, e);
        }
        if (!Files.isReadable(directory) || !Files.isWritable(directory) || !Files.isExecutable(directory)) {
            throw new NokvException(FailureCode.IO_ERROR, noPermission(directory));
        }
        ownerWarning(directory, System.getProperty("user.name"))
                .ifPresent(warning -> System.getLogger(DataDirectory.class.getName()).log(System.Logger.Level.WARNING,
                        warning));
        if (!holdsDatabase(directory)) {
            // Whoever made it may have been killed before its name was durable.
            new RealVfs(directory).syncNamesOfRoot();
        }
    }

    /** Returns a warning if root is about to leave files that the directory's owner cannot open. */
    private static Optional<String> ownerWarning(Path directory, String user) {
        try {
            String owner = user.equals("root") ? Files.getOwner(directory).getName() : user;
            return owner.equals(user)
                    ? Optional.empty()
                    : Optional
                            .of("the user " + owner + " cannot open the files that root creates in its data directory; "
                                    + "before that user opens the database, run chown -R " + owner + " " + directory);
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR, "the data directory " + directory + " cannot be used: " + e,
                    e);
        }
    }

    private static void make(Path directory) {
        try {
            new RealVfs(directory).makeDirectories("");
        } catch (NokvException e) {
            Path above = directory.getParent();
            while (above != null && !Files.exists(above)) {
                above = above.getParent();
            }
            throw new NokvException(e.code(), "cannot create the data directory " + directory + ": "
                    + (above == null || Files.isWritable(above) ? e.getMessage() : noPermission(above)), e);
        }
    }

    /** Says whose {@code directory} is, as far as that can be seen. */
    static String noPermission(Path directory) {
        String owner;
        try {
            PosixFileAttributes attributes = Files.readAttributes(directory, PosixFileAttributes.class);
            owner = " (it belongs to " + attributes.owner().getName() + ", mode "
                    + PosixFilePermissions.toString(attributes.permissions()) + ")";
        } catch (IOException e) {
            // A directory above it is closed as well.
            owner = "";
        }
        return "the current user has no permission to read and write " + directory + owner
                + "; run the command as its owner, or specify another directory with --data";
    }

    /** Why {@code directory} holds no database, as a sentence that names it; null when it holds one. */
    public static String reasonForNone(Path directory) {
        try {
            Files.readAttributes(directory.resolve(FORMAT_FILE), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return holdsDatabase(directory)
                    ? null
                    : "no database in " + directory + ": its " + FORMAT_FILE + " is not a regular file";
        } catch (AccessDeniedException e) {
            return noPermission(directory);
        } catch (IOException e) {
            return "no database in " + directory + reasonForNoFormat(directory);
        }
    }

    private static String reasonForNoFormat(Path directory) {
        if (!Files.exists(directory)) {
            return ", which does not exist; create one with nokv init";
        }
        if (!Files.isDirectory(directory)) {
            return ", which is not a directory; specify the data directory with --data";
        }
        try {
            return foreignName(directory)
                    .map(name -> ", which contains other files (such as " + name
                            + "); specify the data directory with --data")
                    .orElse(", which is empty; create one with nokv init");
        } catch (NokvException e) {
            return ", which cannot be read: " + e.getCause();
        }
    }

    /** Returns a name in {@code directory} that prevents the creation of a database there. */
    public static Optional<String> foreignName(Path directory) {
        return EmptyDirectory.firstForeignName(new RealVfs(directory), FORMAT_FILE);
    }

    /** Returns whether opening {@code directory} would create a database. */
    public static boolean isVacant(Path directory) {
        return Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)
                || (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                        && Files.isReadable(directory) && !holdsDatabase(directory)
                        && foreignName(directory).isEmpty());
    }

    /** Whether {@code directory} holds a database. */
    public static boolean holdsDatabase(Path directory) {
        return Files.isRegularFile(directory.resolve(FORMAT_FILE), LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Marks the root of {@code vfs} as a data directory, or checks the mark. INVALID_ARGUMENT when it has other files,
     * UNSUPPORTED_VERSION for a layout of another version.
     *
     * @param shown the directory for people
     * @return whether it is new
     */
    static boolean mark(Vfs vfs, String shown) {
        return mark(vfs, shown, new FormatMark(StorageFormat.NEWEST, false));
    }

    /** Marks the directory of a node. A new one gets the format of its cluster when it founds or joins that. */
    public static boolean markNode(Vfs vfs, String shown) {
        return mark(vfs, shown, new FormatMark(StorageFormat.OLDEST, true));
    }

    /** Whether a directory with this mark is that of a node of a cluster. UNSUPPORTED_VERSION for a mark that is not known. */
    public static boolean isOfNode(String layout) {
        return parseLayout(layout).isNode();
    }

    /** Returns the mark that the layout of a backup names. Throws UNSUPPORTED_VERSION if this release does not support it. */
    static FormatMark parseLayout(String layout) {
        FormatMark mark = FormatMark.parse(layout);
        if (mark == null) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "the backup has a data format that this release does not support: " + layout);
        }
        return mark;
    }

    /** Returns whether the directory holds a database or a node whose rows need no migration: one of format 3 or later. */
    public static boolean needsNoMigration(Path directory) {
        try {
            FormatMark mark = FormatMark.parse(Files.readString(directory.resolve(FORMAT_FILE)));
            return mark != null && mark.format() >= FIRST_WITH_CURRENT_ROWS;
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns whether opening the directory would give it a format that the release which wrote it rejects. */
    static boolean isOlder(Vfs vfs) {
        FormatMark mark = FormatMark.parse(FormatMark.readText(vfs));
        return mark == null || mark.format() < StorageFormat.OLDEST;
    }

    /** Returns whether this release can open a directory with this layout. */
    public static boolean supports(String layout) {
        return FormatMark.parse(layout) != null;
    }

    /**
     * Begins to fill an empty directory, or one that was being filled when that was interrupted. It is no data directory before {@link
     * #endFilling}. INVALID_ARGUMENT when it has something else.
     *
     * @param locks receives the lock that excludes other restores
     */
    static void beginFilling(Vfs vfs, String shown, Closer locks) {
        requireFillable(vfs, shown);
        try {
            locks.register(vfs.lock(FILLING));
        } catch (NokvException e) {
            throw e.code() != FailureCode.LOCKED
                    ? e
                    : new NokvException(FailureCode.LOCKED, "another restore into " + shown + " is in progress", e);
        }
        // Another restore may have finished before the lock was taken.
        requireFillable(vfs, shown);
        vfs.syncDir("");
        if (vfs.exists(ENGINE)) {
            vfs.list(ENGINE).forEach(name -> vfs.delete(ENGINE + "/" + name));
        }
    }

    /** Ignores the marker of a complete database. A crash can have left it behind, and the database may have been in use since. */
    private static void requireFillable(Vfs vfs, String shown) {
        Optional<String> other = EmptyDirectory.firstForeignName(vfs, FILLING);
        if (other.isPresent() && (!vfs.exists(FILLING) || vfs.exists(FORMAT_FILE))) {
            throw NokvException.invalid("cannot restore into " + shown + ": the directory is not empty (it contains "
                    + other.get() + "); specify an empty or new directory with --data");
        }
    }

    /** All that belongs to the data directory is in it, durably. */
    static void endFilling(Vfs vfs, FormatMark mark) {
        mark.write(vfs);
        vfs.delete(FILLING);
    }

    /** Whether the root of {@code vfs} is marked as that of a node of a cluster. */
    static boolean isNode(Vfs vfs) {
        return vfs.exists(FORMAT_FILE)
                && FormatMark.parse(FormatMark.readText(vfs)) instanceof FormatMark mark && mark.isNode();
    }

    /** What the mark of a data directory says, if this program does not know it; null when it does, or there is none. */
    public static String unknownLayout(Path directory) {
        if (!holdsDatabase(directory)) {
            return null;
        }
        String format = FormatMark.readText(new RealVfs(directory));
        return supports(format) ? null : format.strip();
    }

    /** Keeps other processes out of a directory without opening its engine. Throws LOCKED if one has it open. */
    public static AutoCloseable lock(Vfs vfs, String shown) {
        try {
            return vfs.lock(ENGINE + "/LOCK");
        } catch (NokvException e) {
            throw e.code() == FailureCode.LOCKED
                    ? new NokvException(FailureCode.LOCKED, "the database in " + shown + " is open in another process",
                            e)
                    : e;
        }
    }

    /** Returns a view of a locked directory's database whose changes stay in memory. */
    static Vfs borrow(Vfs vfs) {
        return new BorrowedFiles(vfs, Stream
                .concat(vfs.list("").stream().filter(name -> name.startsWith("nokv.")),
                        vfs.list(ENGINE).stream().filter(name -> !name.equals("LOCK")).map(name -> ENGINE + "/" + name))
                .collect(Collectors.toMap(path -> path, path -> path)));
    }

    /** Whether a process has the database in {@code directory} open. Keeps others out for a moment. */
    public static boolean isOpen(Path directory) {
        String lock = ENGINE + "/LOCK";
        if (!Files.exists(directory.resolve(lock))) {
            return false;
        }
        try (AutoCloseable _ = new RealVfs(directory).lock(lock)) {
            return false;
        } catch (NokvException e) {
            return e.code() == FailureCode.LOCKED;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** What a data directory holds. */
    public enum Kind {
        /** Nothing yet, or it is no data directory. */
        NONE,
        /** The database of a server that works alone. */
        ONE_MACHINE,
        /** What a node of a cluster has. */
        NODE
    }

    /**
     * Returns what {@code directory} holds.
     *
     * @throws NokvException UNSUPPORTED_VERSION if this release does not know its format
     */
    public static Kind kindOf(Path directory) {
        if (!holdsDatabase(directory)) {
            return Kind.NONE;
        }
        return readMark(new RealVfs(directory), directory.toString()).isNode() ? Kind.NODE : Kind.ONE_MACHINE;
    }

    /** Returns the format with which a data directory is marked. Throws UNSUPPORTED_VERSION if this release does not support it. */
    public static int formatOf(Path directory) {
        return readMark(new RealVfs(directory), directory.toString()).format();
    }

    private static FormatMark readMark(Vfs vfs, String shown) {
        String format = FormatMark.readText(vfs);
        FormatMark mark = FormatMark.parse(format);
        if (mark == null) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION, "the data directory " + shown
                    + " has a format that this release does not support: " + format.strip());
        }
        return mark;
    }

    /**
     * Raises an earlier format to {@link StorageFormat#OLDEST}, and records whether the directory belongs to a node.
     * Call it before a row is written, and while the engine is open, which keeps other processes out.
     */
    public static void convert(Vfs vfs, boolean asNode) {
        FormatMark stored = FormatMark.read(vfs);
        if (!stored.migrated(asNode).equals(stored)) {
            stored.migrated(asNode).write(vfs);
        }
    }

    private static boolean mark(Vfs vfs, String shown, FormatMark wanted) {
        if (vfs.exists(FORMAT_FILE)) {
            boolean ofNode = readMark(vfs, shown).isNode();
            if (ofNode != wanted.isNode()) {
                throw NokvException.invalid("the data directory " + shown + (ofNode
                        ? " belongs to a cluster node; start the node with its configuration, or connect to the cluster with a"
                                + " URL or --addr"
                        : " contains a single-server database, but this server is configured as a cluster node"));
            }
            return false;
        }
        Optional<String> other = EmptyDirectory.firstForeignName(vfs, FORMAT_FILE);
        if (other.isPresent()) {
            throw NokvException
                    .invalid("the directory " + shown + " is not empty and contains no NoKV database (it contains "
                            + other.get() + "); specify an empty or new directory");
        }
        wanted.write(vfs);
        return true;
    }

    /** Returns the size of all files below {@code directory}, without {@code lost+found}, the disk reserve and files that cannot be read. */
    public static long bytes(Path directory) {
        long bytes = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                    // The length is 0 for a file that a compaction has just deleted.
                    bytes += Files.isSymbolicLink(file) || file.endsWith(DiskReserve.FILE) ? 0 : file.toFile().length();
                } else if (!file.endsWith(EmptyDirectory.LOST_AND_FOUND)) {
                    bytes += bytes(file);
                }
            }
            return bytes;
        } catch (IOException | DirectoryIteratorException e) {
            return bytes;
        }
    }
}
