package io.nokv.server.versioning;

import io.nokv.server.project.Environment;
import io.nokv.server.project.Project;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The place of a tracked folder or file, which need not exist, and of the files that describe it.
 *
 * @param root the nearest project or Git work tree above it, or else its directory
 * @param data absolute and normalized
 */
public record TrackedPath(Path root, Path data) {
    /** The directory of a root with the bases and the cache. */
    private static final String LOCAL = ".nokv-local";

    /** Returns the tracked path that a file, a folder or the pointer of one stands for. */
    public static TrackedPath of(Path path, Environment environment) {
        String name = String.valueOf(path.getFileName());
        Path data = isPointerName(name) && !Files.isDirectory(path)
                ? path.resolveSibling(name.substring(0, name.length() - Pointer.SUFFIX.length()))
                : path;
        Path directory = Objects.requireNonNull(data.getParent());
        return new TrackedPath(Objects.requireNonNullElse(findRoot(directory, environment), directory), data);
    }

    /** Returns whether a file name can be that of a pointer. No pointer leads to Git's or NoKV's own files. */
    public static boolean isPointerName(String name) {
        String data = name.substring(0, Math.max(0, name.length() - Pointer.SUFFIX.length()));
        return name.endsWith(Pointer.SUFFIX) && !data.isEmpty() && !data.startsWith(".")
                && !LocalTree.selectsDatabase(data);
    }

    /** Returns the nearest project or Git work tree at or above a directory, or null. */
    public static @Nullable Path findRoot(Path directory, Environment environment) {
        for (Path at = directory; at != null && !Project.isCeiling(at, environment); at = at.getParent()) {
            if (Project.isMarked(at) || isWorkTree(at)) {
                return at;
            }
        }
        return null;
    }

    private static boolean isWorkTree(Path directory) {
        return Files.exists(directory.resolve(IgnoreRules.GIT), LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns the tracked path at or above a path, or null. */
    public static @Nullable TrackedPath around(Path path, Environment environment) {
        for (Path at = path; at != null && at.getParent() != null
                && !Project.isCeiling(at, environment); at = at.getParent()) {
            TrackedPath found = of(at, environment);
            if (found.hasPointer()) {
                return found;
            }
        }
        return null;
    }

    /** Returns whether a root shows signs of tracked paths, without a search. */
    public static boolean isUsedIn(Path root) throws IOException {
        return Files.exists(root.resolve(LOCAL)) || GitSetup.hasAttribute(root);
    }

    /** Returns the tracked paths below a directory. It enters no tracked data, hidden directory, other repository or other file system. */
    public static List<TrackedPath> findAll(Path top, Environment environment) throws IOException {
        List<TrackedPath> found = new ArrayList<>();
        Object device = Files.getAttribute(top, "unix:dev");
        Deque<Path> directories = new ArrayDeque<>(List.of(top));
        while (!directories.isEmpty()) {
            Path directory = directories.pop();
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
                for (Path entry : entries) {
                    String name = entry.getFileName().toString();
                    if (isPointerName(name) && !Files.isDirectory(entry)) {
                        found.add(of(entry, environment));
                    } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && obstacle(entry, device) == null
                            && Files.isReadable(entry) && !isWorkTree(entry)
                            && !(Project.isMarked(top) && Project.isMarked(entry))
                            && Files.notExists(entry.resolveSibling(name + Pointer.SUFFIX))
                            && !LocalTree.hasOwnData(entry)) {
                        directories.push(entry);
                    }
                }
            }
        }
        found.sort(Comparator.comparing(TrackedPath::data));
        return found;
    }

    /** Returns the reason why a search on a device skips a directory, or null. */
    private static @Nullable String obstacle(Path directory, Object device) throws IOException {
        if (directory.getFileName().toString().startsWith(".")) {
            return "hidden";
        } else if (Files.isSymbolicLink(directory)) {
            return "a symlink";
        }
        return Files.exists(directory) && !device.equals(Files.getAttribute(directory, "unix:dev"))
                ? "another file system"
                : null;
    }

    /** Fails if {@link #findAll} would miss the pointer. Git cannot record one below a symlink either. */
    public void requireSearchable() throws IOException {
        Object device = Files.getAttribute(root, "unix:dev");
        for (Path at = root; !at.equals(directory());) {
            at = at.resolve(data.getName(at.getNameCount()));
            String obstacle = obstacle(at, device);
            if (obstacle != null) {
                throw new IOException(relative() + " is below " + root.relativize(at) + ", which is " + obstacle
                        + ", so a push or pull of all paths would miss its pointer;"
                        + " move it, or track a symlink to its folder from an ordinary directory");
            }
        }
    }

    public Path pointerFile() {
        return data.resolveSibling(name() + Pointer.SUFFIX);
    }

    public boolean hasPointer() {
        return isPointerName(name() + Pointer.SUFFIX) && Files.exists(pointerFile(), LinkOption.NOFOLLOW_LINKS)
                && !Files.isDirectory(pointerFile());
    }

    public String name() {
        return data.getFileName().toString();
    }

    /** Returns the directory of the data and of its pointer. */
    public Path directory() {
        return Objects.requireNonNull(data.getParent());
    }

    /** Returns the path below the root, for messages. */
    public String relative() {
        return root.relativize(data).toString();
    }

    /** Returns the directory for the files that are valid only in this copy of the root. */
    public Path localDirectory() {
        return root.resolve(LOCAL);
    }

    /** Creates a private directory for the files of a merge, which no commit and no push includes. */
    public Path createMergeDirectory() throws IOException {
        createUnversioned(localDirectory());
        return Files.createDirectories(localDirectory().resolve("merge").resolve(relative()));
    }

    Path stateDirectory() {
        return localDirectory().resolve(FileTree.fingerprint(relative()));
    }

    /** Creates a private directory whose own ignore files keep it out of commits and pushes. */
    static void createUnversioned(Path directory) throws IOException {
        FolderWriter.createPrivate(directory);
        for (String rules : List.of(".gitignore", IgnoreRules.FILE)) {
            if (!Files.exists(directory.resolve(rules), LinkOption.NOFOLLOW_LINKS)) {
                Files.writeString(directory.resolve(rules), "*\n");
            }
        }
    }
}
