package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.WarningCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** The Git repository around a folder. It reads Git's files, so it needs no Git, and runs no program that a repository names. */
record GitRepository(Path workTree, Path directory) {
    private static final String EXCLUDED = FolderState.PREFIX + "*";
    private static final String LINK = "gitdir:";

    static @Nullable GitRepository around(Path folder) throws IOException {
        for (Path at = folder.toRealPath(); at != null; at = at.getParent()) {
            Path git = at.resolve(IgnoreRules.GIT);
            String link = Files.isRegularFile(git) && Files.isReadable(git) ? text(git) : "";
            git = link.startsWith(LINK) ? at.resolve(link.substring(LINK.length()).strip()) : git;
            if (Files.isRegularFile(git.resolve("HEAD"))) {
                return new GitRepository(at, git);
            }
        }
        return null;
    }

    /** Returns whether a relative path is at or below a {@code .git}. */
    static boolean isInternal(String path) {
        return ("/" + path + "/").contains("/" + IgnoreRules.GIT + "/");
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8);
    }

    /** Returns whether the index of the repository around a file has its path. An index with compressed paths may hide it. */
    static boolean tracks(Path file) throws IOException {
        GitRepository git = around(file.resolveSibling("."));
        return git != null && Files.isReadable(git.directory.resolve("index"))
                && text(git.directory.resolve("index")).contains(git.workTree.relativize(file.toRealPath()).toString());
    }

    /** Returns the directory that all work trees share. */
    Path commonDirectory() throws IOException {
        Path link = directory.resolve("commondir");
        return directory.resolve(Files.isRegularFile(link) ? text(link).strip() : "");
    }

    /** Returns whether a line of the repository's own configuration matches a regular expression. */
    boolean hasSetting(String pattern) throws IOException {
        Path config = commonDirectory().resolve("config");
        return Files.isReadable(config) && text(config).lines().anyMatch(line -> line.strip().matches(pattern));
    }

    /** Adds a pattern to {@code info/exclude}. Returns false if the file already has it. */
    boolean addExclusion(String pattern) throws IOException {
        Path info = commonDirectory().resolve("info");
        Path file = info.resolve("exclude");
        if (!Files.notExists(file) && text(file).lines().anyMatch(pattern::equals)) {
            return false;
        }
        Files.createDirectories(info);
        Files.writeString(file, "\n" + pattern + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND,
                LinkOption.NOFOLLOW_LINKS);
        return true;
    }

    /** Keeps state files out of the repository around one of them, if there is any. It changes no file that Git tracks. */
    static void exclude(Path state, Transfers.Listener listener) {
        try {
            GitRepository git = around(state.resolveSibling("."));
            if (git != null && git.addExclusion(EXCLUDED) && Files.exists(state) && tracks(state)) {
                listener.warn(WarningCode.GIT_SETUP,
                        "Git tracks " + state + ", which is valid only in one copy of the folder;"
                                + " remove it with git rm --cached");
            }
        } catch (IOException e) {
            listener.warn(WarningCode.GIT_SETUP,
                    "cannot make Git ignore " + EXCLUDED + " (" + e.getMessage() + "); add it to .gitignore");
        }
    }
}
