package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

/** The hooks that keep a repository's commits and its data together. Each gets one line, which reads a script of NoKV, so an existing hook keeps running. */
public final class GitHooks {
    private static final List<String> NAMES = List.of("pre-commit", "pre-push", "post-checkout", "post-merge",
            "post-rewrite");
    /** Git LFS installs no hook over a file that it does not know, so NoKV's own files of these names call it. */
    private static final Set<String> OF_LFS = Set.of("pre-push", "post-checkout", "post-merge");
    private static final Pattern SHELL = Pattern.compile("#! ?\\S*(/env +|/)(ba|da|k|z)?sh( [^\\n]*)?\\n");

    private GitHooks() {}

    private static String line(String hook) {
        return "nokv_hook=" + hook
                + "; nokv_script=$(git rev-parse --git-common-dir)/nokv/hook; [ ! -f \"$nokv_script\" ] || . \"$nokv_script\"\n";
    }

    /** Adds the hooks to a repository, unless it has them or has turned them off. It warns once of those that it cannot extend. */
    static void install(GitRepository repository, GitCommand git, String program, Transfers.Listener listener)
            throws IOException {
        Path script = repository.commonDirectory().resolve("nokv").resolve("hook");
        Path hooks = repository.commonDirectory().resolve("hooks");
        List<String> missing = new ArrayList<>();
        for (String name : NAMES) {
            if (!read(hooks.resolve(name)).contains(line(name))) {
                missing.add(name);
            }
        }
        String text;
        try (InputStream in = Objects.requireNonNull(GitHooks.class.getResourceAsStream("hook.sh"))) {
            text = new String(in.readAllBytes(), UTF_8).replace("@PROGRAM@", program);
        }
        String old = Files.isRegularFile(script) ? Files.readString(script) : "";
        if ((missing.isEmpty() && old.equals(text)) || git.query("config", "--bool", "nokv.hooks").equals("false")) {
            return;
        }
        Files.createDirectories(script.getParent());
        replace(script, text, false);
        // Another directory may be in the work tree, or be shared by all repositories.
        boolean isOwnDirectory = git.query("config", "core.hooksPath").isEmpty();
        missing.removeIf(name -> isOwnDirectory && isExtensible(hooks.resolve(name)));
        for (String name : NAMES) {
            if (!missing.contains(name)) {
                extend(hooks.resolve(name), name);
            }
        }
        if (!missing.isEmpty() && old.isEmpty()) {
            listener.warn(WarningCode.GIT_SETUP,
                    "cannot extend these hooks of Git, which are no shell scripts in " + hooks + ": "
                            + String.join(", ", missing) + "; make each run this line in a shell: "
                            + line("NAME").strip());
        }
    }

    private static boolean isExtensible(Path hook) {
        try {
            return Files.notExists(hook, LinkOption.NOFOLLOW_LINKS)
                    || (!Files.isSymbolicLink(hook) && Files.isExecutable(hook)
                            && SHELL.matcher(read(hook)).lookingAt());
        } catch (IOException _) {
            return false;
        }
    }

    private static void extend(Path hook, String name) throws IOException {
        String old = read(hook);
        if (old.isEmpty()) {
            Files.createDirectories(hook.getParent());
            old = "#!/bin/sh\n" + (OF_LFS.contains(name)
                    ? "[ ! -d \"$(git rev-parse --git-common-dir)/lfs\" ] || ! command -v git-lfs >/dev/null || exec git lfs "
                            + name + " \"$@\"\n"
                    : "");
        }
        if (!old.contains(line(name))) {
            int body = old.indexOf('\n') + 1;
            replace(hook, old.substring(0, body) + line(name) + old.substring(body), true);
        }
    }

    /** Returns the bytes of a file as characters, so that writing them back changes none. A missing file is empty. */
    private static String read(Path file) throws IOException {
        return Files.isRegularFile(file) ? Files.readString(file, ISO_8859_1) : "";
    }

    /** Replaces a file atomically, because a shell may be reading it. */
    private static void replace(Path file, String text, boolean isHook) throws IOException {
        Path partial = file.resolveSibling(".nokv-" + UUID.randomUUID());
        Files.writeString(partial, text, isHook ? ISO_8859_1 : UTF_8);
        if (isHook) {
            Files.setPosixFilePermissions(partial,
                    Files.exists(file)
                            ? Files.getPosixFilePermissions(file)
                            : PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Records that a tracked path has the version of its pointer. The hooks compare the two without starting a JVM. */
    public static void recordLabel(TrackedPath path, Transfers.Listener listener) {
        try {
            GitRepository repository = GitRepository.around(path.directory());
            if (repository != null) {
                Path file = repository.directory().resolve("nokv").resolve("labels").resolve(
                        repository.workTree()
                                .relativize(path.directory().toRealPath().resolve(path.name() + Pointer.SUFFIX)));
                Files.createDirectories(file.getParent());
                Files.writeString(file, FolderTarget.line("label", Pointer.read(path.pointerFile()).label()));
            }
        } catch (IOException e) {
            listener.warn(WarningCode.GIT_SETUP,
                    "Git's hooks may report " + path.relative() + " as outdated: " + e.getMessage());
        }
    }

    /** Returns the changes of a tracked path since its last push or pull. It needs no server. */
    public static SortedMap<String, Report.Kind> unpublished(TrackedPath path, boolean isFile,
            WorkingCopy.Setting setting) throws IOException {
        try (FolderState state = FolderState.last(path, setting.transfers().listener)) {
            if (state == null || Files.notExists(path.data(), LinkOption.NOFOLLOW_LINKS)) {
                return new TreeMap<>();
            }
            LocalTree folder = WorkingCopy.scan(path, isFile, state, setting);
            NavigableMap<String, Item> base = new TreeMap<>(state.record.base);
            folder.skipped.forEach(skipped -> RelativePaths.removeTree(base, skipped));
            folder.hash((file, item) -> item.hasSizeOf(base.get(file)), setting.transfers());
            return PythonDownload.version(PythonDownload.fileOf(folder), state) != 0
                    ? new TreeMap<>()
                    : Report.between(base, folder.items);
        }
    }
}
