package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.server.project.Environment;
import io.nokv.server.project.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The settings by which Git ignores tracked data and merges its pointers. They also apply to a repository that is created later. */
public final class GitSetup {
    private static final String ATTRIBUTES = ".gitattributes";
    private static final String ATTRIBUTE = "*" + Pointer.SUFFIX + " merge=nokv";
    /** Two branches that track different paths append their rules at the same line. This makes Git keep both. */
    private static final String IGNORE_ATTRIBUTE = ".gitignore merge=union";

    /** Release 0.8.0 ends the driver after these arguments. */
    private static final String DRIVER_ARGUMENTS = " merge --driver %O %A %B -- %P";
    /** Without this, a driver that cannot be started would leave our pointer as if it were the result. */
    private static final String MARK_CONFLICT = " || { grep -q '^<<<<<<<' %A || git merge-file -L ours -L base -L theirs %A %O %B; exit 1; }";

    private GitSetup() {}

    /** Writes the ignore rule and the attributes, and warns of whatever still keeps Git from recording only the pointer. */
    public static void track(TrackedPath path, Environment environment, Transfers.Listener listener)
            throws IOException {
        addLine(path.directory().resolve(".gitignore"), ignoreRule(path.name()));
        addLine(path.root().resolve(ATTRIBUTES), ATTRIBUTE);
        addLine(path.root().resolve(ATTRIBUTES), IGNORE_ATTRIBUTE);
        exclude(path, listener);
        installHooks(path, environment, listener);
        if (GitRepository.around(path.directory()) == null) {
            return;
        }
        GitCommand git = new GitCommand(path.directory(), environment);
        try {
            if (git.records("ls-files", "-z", "--", ":(literal)" + path.name()).stream()
                    .anyMatch(file -> !RelativePaths.hasName(file, FolderTarget.FILE))) {
                listener.warn(WarningCode.GIT_SETUP, "Git tracks files of " + path.relative()
                        + "; remove them from it with git rm -r --cached " + path.relative());
            }
            if (!git.records("ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--",
                    ":(literal)" + path.name() + Pointer.SUFFIX).isEmpty()) {
                listener.warn(WarningCode.GIT_SETUP,
                        "Git ignores " + path.relative() + Pointer.SUFFIX + "; add it with git add -f");
            }
        } catch (IOException e) {
            listener.warn(WarningCode.INCOMPLETE_CHECK, "cannot check what Git tracks: " + e.getMessage());
        }
    }

    /**
     * Returns the paths of a root without those whose pointers Git ignores, such as the copies in a build directory. It
     * returns all of them if an outer repository ignores the project itself, or with a warning if Git fails.
     */
    public static List<TrackedPath> withoutIgnored(Path root, List<TrackedPath> paths, Environment environment,
            Transfers.Listener listener) {
        try {
            GitRepository repository = paths.isEmpty() ? null : GitRepository.around(root);
            if (repository == null) {
                return paths;
            }
            Path project = root.resolve(Project.FILE);
            Set<Path> ignored = new GitCommand(root, environment)
                    .ignored(Stream.concat(Stream.of(project), paths.stream().map(TrackedPath::pointerFile)).toList());
            return ignored.contains(project) && !repository.workTree().equals(root.toRealPath())
                    ? paths
                    : paths.stream().filter(path -> !ignored.contains(path.pointerFile())).toList();
        } catch (IOException e) {
            listener.warn(WarningCode.INCOMPLETE_CHECK,
                    "cannot check which pointers Git ignores, so none is skipped: " + e.getMessage());
            return paths;
        }
    }

    /** Returns the pattern for exactly one relative path. It has no trailing slash, so that it also matches a symlink. */
    private static String ignoreRule(String path) {
        return "/" + path.replaceAll("[\\\\*?\\[ ]", "\\\\$0").replaceAll("[\r\n]", "?");
    }

    /**
     * Makes the repository around a path ignore the data on every branch. A checkout leaves the data in place, but can
     * remove its rule from {@code .gitignore}.
     */
    static void exclude(TrackedPath path, Transfers.Listener listener) {
        try {
            GitRepository repository = GitRepository.around(path.directory());
            if (repository != null) {
                repository.addExclusion(ignoreRule(repository.workTree()
                        .relativize(path.directory().toRealPath().resolve(path.name())).toString()));
            }
        } catch (IOException e) {
            listener.warn(WarningCode.GIT_SETUP, "cannot make Git ignore " + path.relative() + " on all branches ("
                    + e.getMessage() + "); add it to .git/info/exclude");
        }
    }

    static boolean hasAttribute(Path root) throws IOException {
        return Files.isReadable(root.resolve(ATTRIBUTES)) && lines(root.resolve(ATTRIBUTES)).contains(ATTRIBUTE);
    }

    private static List<String> lines(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8).lines().toList();
    }

    private static void addLine(Path file, String line) throws IOException {
        if (Files.isSymbolicLink(file)) {
            throw new IOException(file + " is a symlink, which Git does not follow; replace it by a file");
        } else if (Files.notExists(file) || !lines(file).contains(line)) {
            byte[] old = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
            Files.writeString(file, (old.length == 0 || old[old.length - 1] == '\n' ? "" : "\n") + line + "\n",
                    StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    /** Defines the merge driver in the repository around a path, unless it has another than that of release 0.8.0. Git does not clone that setting. */
    static void defineDriver(TrackedPath path, Environment environment, Transfers.Listener listener) {
        try {
            GitRepository repository = GitRepository.around(path.directory());
            if (repository != null && (!repository.hasSetting("\\[merge \"nokv\"]")
                    || repository.hasSetting("driver = (nokv|'[^ ]*')" + Pattern.quote(DRIVER_ARGUMENTS)))) {
                new GitCommand(path.directory(), environment).run("config", "merge.nokv.driver",
                        program(environment).replace("%", "%%") + DRIVER_ARGUMENTS + MARK_CONFLICT);
            }
        } catch (IOException e) {
            listener.warn(WarningCode.GIT_SETUP,
                    "Git will not merge pointers by itself, so run nokv merge after a conflict: "
                            + e.getMessage());
        }
    }

    static void installHooks(TrackedPath path, Environment environment, Transfers.Listener listener) {
        try {
            GitRepository repository = GitRepository.around(path.directory());
            Path attributes = path.root().resolve(ATTRIBUTES);
            // A repository that does not track the project only happens to be around it.
            if (repository != null && (repository.workTree().equals(path.root().toRealPath())
                    || (Files.exists(attributes) && GitRepository.tracks(attributes)))) {
                GitHooks.install(repository, new GitCommand(path.directory(), environment), program(environment),
                        listener);
            }
        } catch (IOException e) {
            listener.warn(WarningCode.GIT_SETUP,
                    "cannot install Git's hooks, so run nokv push before git push, and nokv pull after a checkout: "
                            + e.getMessage());
        }
    }

    private static String program(Environment environment) {
        String launcher = System.getProperty("nokv.launcher");
        return launcher == null || Stream.of(Objects.toString(environment.get("PATH"), "").split(":", -1))
                .anyMatch(directory -> directory.startsWith("/") && Files.isExecutable(Path.of(directory, "nokv")))
                        ? "nokv"
                        : "'" + Path.of(launcher).toAbsolutePath().toString().replace("'", "'\\''") + "'";
    }

    /** Returns whether the executable bits of a path's files mean anything. Git has tested that for its repository. */
    static boolean hasExecutableBits(TrackedPath path) throws IOException {
        GitRepository repository = GitRepository.around(path.directory());
        // Neither Git nor NoKV makes a pointer executable, but WSL shows it so on a Windows drive.
        return repository != null
                ? !repository.hasSetting("(?i)filemode\\s*=\\s*false")
                : !Files.isExecutable(path.hasPointer() ? path.pointerFile() : path.root().resolve(Project.FILE));
    }

    /** Returns whether a directory is in the work tree of a Git repository. */
    public static boolean isInRepository(Path directory) throws IOException {
        return GitRepository.around(directory) != null;
    }
}
