package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.WarningCode;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.project.Environment;
import io.nokv.server.project.Project;
import io.nokv.server.project.ProjectSecrets;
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
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A folder of this machine. The listing follows no symlink below the top, and fails if any directory cannot be read. */
public final class LocalTree extends FileTree {
    /** The coarsest resolution of file times. A second write within this time may not change them. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int TYPE_MASK = 0170000;
    private static final int DIRECTORY = 0040000;
    private static final int FILE = 0100000;
    private static final int SYMLINK = 0120000;
    private static final int SETGID = 02000;
    private static final Pattern OWNER_MARK = Pattern.compile("\\S+-\\d{12,}\\s*");

    /**
     * The result of lstat(2).
     *
     * @param birthNs the mtime if the file system has no birth times
     */
    record Status(int mode, long size, long mtimeNs, long ctimeNs, long inode, long birthNs) {
        static Status of(Path file) throws IOException {
            Map<String, Object> found = Files.readAttributes(file,
                    "unix:mode,size,lastModifiedTime,ctime,ino,creationTime",
                    LinkOption.NOFOLLOW_LINKS);
            ToLongFunction<String> number = name -> found.get(name) instanceof FileTime time
                    ? time.to(TimeUnit.NANOSECONDS)
                    : ((Number) Objects.requireNonNull(found.get(name))).longValue();
            return new Status((int) number.applyAsLong("mode"), number.applyAsLong("size"),
                    number.applyAsLong("lastModifiedTime"), number.applyAsLong("ctime"), number.applyAsLong("ino"),
                    number.applyAsLong("creationTime"));
        }

        long stamp() {
            return mix(mix(mix(inode) + size) + mtimeNs) + ctimeNs;
        }

        /** Returns the identity of the file. It includes the birth time, because inode numbers are reused. */
        long identity() {
            return mix(inode) + birthNs;
        }

        Item item(FileType type, String target, boolean isSettled) {
            return new Item(type, type == FileType.FILE ? size : 0, null, target, mode & 0777, mtimeNs,
                    identity(), stamp(), isSettled, Item.Storage.PUSHED);
        }

        /** Returns the finalizer of SplitMix64, which is a bijection. */
        private static long mix(long value) {
            long bits = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
            bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
            return bits ^ (bits >>> 31);
        }
    }

    /**
     * The parts of a folder that a listing skips, besides those of its {@code .nokvignore} files.
     *
     * @param own further directories and secret files of NoKV. Data directories and blob stores are recognized by their contents
     */
    public record Exclusions(List<Path> own, boolean skipsGit) {}

    final Path top;
    /** The files with rules that are above an ignored entry. */
    final Set<String> usedRules = new HashSet<>();
    /** The name of the only entry of {@link #top} that belongs to the tree, or null if all do. */
    final @Nullable String onlyName;
    /** False if the file system shows the same mode for all files. */
    boolean hasExecutableBits = true;
    private final IgnoreRules outerRules;
    private final IgnoreRules rules;
    /** The rules that a pull has written since the listing. They can only uncover paths, because the listed entries stay. */
    private final List<IgnoreRules> pulledRules = new ArrayList<>();
    /** A description of the group and the ACL that a directory gives to new entries, if it gives any. */
    private final Map<String, String> inheritedRights = new HashMap<>();
    private final Set<Path> own = new HashSet<>();
    /** The relative paths of the secret files in the folder. */
    private final Set<String> secrets = new HashSet<>();
    private final boolean skipsGit;

    private LocalTree(Path top, boolean skipsGit, @Nullable String onlyName, IgnoreRules outerRules) {
        super(new TreeMap<>());
        this.onlyName = onlyName;
        this.isOneFile = onlyName != null;
        this.outerRules = outerRules;
        this.rules = outerRules.copy();
        this.top = top;
        this.skipsGit = skipsGit;
    }

    /**
     * Lists a folder, with the digests that its state has for unchanged files. A folder that does not exist is empty.
     * A folder in a tracked path keeps the ignore rules of its repository, whichever dataset the command names.
     */
    public static LocalTree list(Path folder, Environment environment, Exclusions exclusions, FolderState state,
            Transfers.Listener listener) throws IOException {
        Path absolute = folder.toAbsolutePath().normalize();
        TrackedPath tracked = TrackedPath.around(absolute, environment);
        return list(folder, null, tracked == null ? new IgnoreRules() : IgnoreRules.above(absolute, tracked.root()),
                exclusions, state, listener);
    }

    /**
     * Lists a folder, or only one of its entries.
     *
     * @param outerRules the patterns of the directories above the folder
     */
    static LocalTree list(Path folder, @Nullable String onlyName, IgnoreRules outerRules, Exclusions exclusions,
            FolderState state, Transfers.Listener listener) throws IOException {
        if (Files.notExists(folder)) {
            return empty(folder, onlyName, outerRules, exclusions);
        }
        LocalTree tree = new LocalTree(folder.toRealPath(), exclusions.skipsGit, onlyName, outerRules);
        tree.blocks = state.blocks;
        for (Path directory : exclusions.own) {
            tree.own.add(Files.exists(directory) ? directory.toRealPath() : directory);
        }
        tree.own.stream().filter(file -> file.startsWith(tree.top) && Files.isRegularFile(file))
                .forEach(file -> tree.secrets.add(tree.top.relativize(file).toString()));
        for (Path at = tree.top; at != null; at = at.getParent()) {
            if (tree.isOwn(at)) {
                throw new IOException("NoKV stores its own data in " + at + "; choose a folder outside it");
            }
        }
        listener.phase("listing " + folder, 0);
        tree.topMode = Status.of(tree.top).mode & 0777;
        try (Posix posix = System.getProperty("os.name").equals("Linux") ? Posix.open() : null) {
            Deque<String> directories = new ArrayDeque<>(List.of(""));
            while (!directories.isEmpty()) {
                tree.new Listing(directories.pop(), state.record, listener).run(posix, directories);
            }
        } catch (PosixException e) {
            throw new IOException(e.getMessage(), e);
        }
        return tree;
    }

    /** Returns the listing that a folder, or one of its entries, would have if it were missing. */
    static LocalTree empty(Path folder, @Nullable String onlyName, IgnoreRules outerRules, Exclusions exclusions) {
        return new LocalTree(folder, exclusions.skipsGit, onlyName, outerRules);
    }

    private boolean isOwn(Path directory) throws IOException {
        return own.contains(directory) || hasOwnData(directory);
    }

    /** Returns whether a directory has the data, the blobs or the secrets of any database. */
    static boolean hasOwnData(Path directory) throws IOException {
        String name = String.valueOf(directory.getFileName());
        Path mark = directory.resolve(BlobStore.OWNER);
        return ProjectSecrets.isAt(directory) || DataDirectory.holdsDatabase(directory)
                || BackupDirectory.hasBlobs(directory)
                || (name.endsWith("-blobs") && DataDirectory
                        .holdsDatabase(directory.resolveSibling(name.substring(0, name.lastIndexOf('-')))))
                || (Files.isRegularFile(mark) && Files.isReadable(mark) && Files.size(mark) <= BlobStore.MAX_OWNER_BYTES
                        && OWNER_MARK.matcher(new String(Files.readAllBytes(mark), UTF_8)).matches());
    }

    @Override
    boolean ignores(String path, boolean isDirectory) {
        return (onlyName != null && !path.equals(onlyName)) || secrets.contains(path)
                || (skipsGit && RelativePaths.hasName(path, IgnoreRules.GIT))
                || (rules.matches(path, isDirectory)
                        && pulledRules.stream().allMatch(later -> later.matches(path, isDirectory)))
                || (selectsDatabase(path) && Project.isMarked(top.resolve(RelativePaths.parent(path))));
    }

    private void readRules(String directory, IgnoreRules into) throws IOException {
        Path file = top.resolve(directory).resolve(IgnoreRules.FILE);
        if (onlyName == null && Files.isRegularFile(file)) {
            into.add(directory, IgnoreRules.decode(Files.readAllBytes(file), file.toString()));
        }
    }

    /** Gives each file the executable bit of its counterpart, if the file system has no such bits. A file without one gets none. */
    void takeExecutableBits(Function<String, @Nullable Item> counterparts) {
        if (!hasExecutableBits) {
            items.replaceAll((path, item) -> item.isFile()
                    ? item.withAttributes(Objects.requireNonNullElse(counterparts.apply(path), Item.SPECIAL)
                            .applyTo(item.mode()), item.mtimeNs())
                    : item);
        }
    }

    /** Stops ignoring the paths that the rules on disk no longer match. The skipped local entries stay skipped. */
    void rereadRules(Transfers.Listener listener) throws IOException {
        IgnoreRules now = outerRules.copy();
        readRules("", now);
        for (String directory : paths((_, item) -> Item.isDirectory(item))) {
            readRules(directory, now);
        }
        pulledRules.add(now);
        List<String> uncovered = skipped.stream().filter(path -> {
            boolean isDirectory = Files.isDirectory(top.resolve(path), LinkOption.NOFOLLOW_LINKS);
            return rules.matches(path, isDirectory) && !ignores(path, isDirectory)
                    && !RelativePaths.isReserved(RelativePaths.name(path));
        }).toList();
        if (!uncovered.isEmpty()) {
            listener.warn(WarningCode.UNEXPECTED_FILES, "this version no longer ignores " + Report.sample(uncovered)
                    + "; the pull has skipped them, but the next pull or push includes them");
        }
    }

    /** Returns the existing directory from which a new entry inherits its group and ACL, or null if the top directory gives the same. */
    @Nullable
    Path sourceOfRights(String path) {
        return inheritedRights.isEmpty()
                ? null
                : RelativePaths.ancestors(path).stream().filter(above -> Item.isDirectory(items.get(above))).findFirst()
                        .filter(above -> !Objects.equals(inheritedRights.get(above), inheritedRights.get("")))
                        .map(top::resolve).orElse(null);
    }

    /** Returns whether a file selects the database of the commands that run in its directory. */
    static boolean selectsDatabase(String path) {
        return RelativePaths.hasName(path, Project.FILE) || RelativePaths.hasName(path, ConfigFile.DEFAULT_NAME);
    }

    /** The listing of one directory. */
    private final class Listing {
        private final String directory;
        private final FolderRecord known;
        private final Transfers.Listener listener;

        Listing(String directory, FolderRecord known, Transfers.Listener listener) {
            this.directory = directory;
            this.known = known;
            this.listener = listener;
        }

        /** Only Linux, for which there is a {@code posix}, has bind mounts and POSIX ACLs. */
        void run(@Nullable Posix posix, Deque<String> subdirectories) throws IOException {
            Path local = top.resolve(directory);
            readRules(directory, rules);
            try (DirectoryStream<Path> files = Files.newDirectoryStream(local,
                    file -> onlyName == null || file.endsWith(onlyName));
                    Posix.Directory open = posix == null
                            ? null
                            : posix.openDirectory(local.toString().getBytes(UTF_8), false)) {
                if (open == null
                        ? !Files.getAttribute(local, "unix:dev")
                                .equals(Files.getAttribute(local.resolve(".."), "unix:dev"))
                        : open.status().isMountPoint(open.parentDevice())) {
                    mountPoints.add(directory);
                }
                if (directory.isEmpty() && hasAcl(open, ".")) {
                    topMode = restrictToOwner("", topMode, listener);
                }
                readInheritedRights(local, open);
                for (Path file : files) {
                    visit(file, open, subdirectories);
                }
            } catch (DirectoryIteratorException e) {
                throw new IOException("cannot list " + local + ": " + e.getMessage(), e);
            }
        }

        private void readInheritedRights(Path local, Posix.@Nullable Directory open) throws IOException {
            Xattr acl = open == null ? null : open.findXattr(".".getBytes(UTF_8), PosixAcl.DEFAULT);
            // On BSD and macOS, every directory passes on its group.
            boolean givesGroup = open == null || ((int) Files.getAttribute(local, "unix:mode") & SETGID) != 0;
            if (givesGroup || acl != null) {
                inheritedRights.put(directory, (givesGroup ? Files.getAttribute(local, "unix:gid") : "") + " "
                        + (acl == null ? "" : HexFormat.of().formatHex(acl.value())));
            }
        }

        private static boolean hasAcl(Posix.@Nullable Directory open, String name) {
            return open != null && open.findXattr(name.getBytes(UTF_8), PosixAcl.ACCESS) != null;
        }

        private void visit(Path file, Posix.@Nullable Directory open, Deque<String> subdirectories) throws IOException {
            String name = file.getFileName().toString();
            String path = RelativePaths.child(directory, name);
            Item item = RelativePaths.isReserved(name) ? null : read(path, file);
            if (item == null) {
                skipped.add(path);
                return;
            }
            Map.Entry<String, Item> earlier = known.hashed.find(known.base, path);
            Item cached = earlier != null && item.isCachedBy(earlier.getValue()) ? earlier.getValue() : null;
            // A new ACL changes the ctime, and so the stamp.
            if (cached != null && cached.identity() == item.identity() && cached.mode() == item.mode()
                    && item.isFile()) {
                item = cached;
            } else {
                item = item.withDigest(cached == null ? null : cached.digest()).withAttributes(
                        hasAcl(open, name) ? restrictToOwner(path, item.mode(), listener) : item.mode(),
                        item.mtimeNs());
            }
            items.put(earlier == null ? path : earlier.getKey(), item);
            if (Item.isDirectory(item) && onlyName != null) {
                throw new IOException(file + " is a directory, but its pointer names a file; move it away");
            } else if (Item.isDirectory(item)) {
                subdirectories.push(path);
            }
        }

        /** Returns null for an entry that is skipped. */
        private @Nullable Item read(String path, Path file) throws IOException {
            Status status = Status.of(file);
            int type = status.mode & TYPE_MASK;
            if (ignores(path, type == DIRECTORY)) {
                if (rules.matches(path, type == DIRECTORY)) {
                    RelativePaths.withAncestors(path).forEach(
                            at -> usedRules.add(RelativePaths.child(RelativePaths.parent(at), IgnoreRules.FILE)));
                }
                return null;
            }
            text(file.getFileName(), file);
            Item item = switch (type) {
                case DIRECTORY -> isOwn(file) ? null : status.item(FileType.DIRECTORY, "", false);
                case FILE -> status.item(FileType.FILE, "", isSettled(status.ctimeNs));
                case SYMLINK -> status.item(FileType.SYMLINK, target(file), false);
                default -> null;
            };
            if (item == null) {
                listener.notice("skipping " + file
                        + (type == DIRECTORY ? ", in which NoKV stores its own data" : ", which is a special file"));
            }
            return item;
        }
    }

    /** Warns of the entries that a user rarely means to push as they are. */
    void warnOfContents(Transfers.Listener listener) {
        List<String> repositories = paths((path, _) -> RelativePaths.hasName(path, IgnoreRules.GIT));
        if (!repositories.isEmpty()) {
            listener.warn(WarningCode.UNEXPECTED_FILES,
                    "the push includes " + Report.sample(repositories) + "; to skip it, add .git to "
                            + IgnoreRules.FILE);
        }
        List<String> links = paths(
                (path, item) -> item.type() == FileType.SYMLINK && leadsOutside(path, item.target()));
        if (!links.isEmpty()) {
            listener.warn(WarningCode.UNKEPT_BYTES,
                    "the version will not have the bytes behind the symlinks " + Report.sample(links)
                            + ", which lead to files that are not pushed; push a copy that cp -rL has made");
        }
    }

    private boolean leadsOutside(String path, String target) {
        Path end = top.resolve(path).resolveSibling(target).normalize();
        return !end.startsWith(top)
                || RelativePaths.withAncestors(top.relativize(end).toString()).stream().anyMatch(skipped::contains);
    }

    private static String target(Path file) throws IOException {
        return Path.of(text(Files.readSymbolicLink(file), file)).toString();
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
    boolean isLocal(String path) {
        return true;
    }

    @Override
    boolean hasListedStamp(String path) throws IOException {
        return Status.of(top.resolve(path)).stamp() == item(path).stamp();
    }

    /** Fails if replacing or deleting an entry would lose a change that was made after the listing. */
    void requireAsListed(String path) throws IOException {
        Item listed = item(path);
        Path file = top.resolve(path);
        boolean isSame = switch (listed.type()) {
            case DIRECTORY -> Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS);
            case SYMLINK -> listed.target().equals(target(file));
            default -> listed.lacksDigest()
                    ? hasListedStamp(path)
                    : (listed.isSettled() && hasListedStamp(path)) || hasBytesOf(file, listed);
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
            return Objects.equals(item.digest(),
                    Digest.copy(in, item.size(), OutputStream.nullOutputStream(), _ -> {}));
        }
    }
}
