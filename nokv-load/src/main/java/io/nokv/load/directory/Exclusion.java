package io.nokv.load.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.glob.Glob;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.tree.BytePaths;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A rule that leaves entries of a source out, with everything below them. Paths are {@link BytePaths}, relative to the source. */
public interface Exclusion {
    /**
     * Returns whether an entry is excluded. Any thread may call it.
     *
     * @param directory the status of the entry, if it has been read and is a directory. A rule that matches without it saves the read, which could hang.
     */
    boolean matches(String path, @Nullable FileStatus directory);

    /** A rule whose result for an entry can change when an ancestor is renamed. */
    interface Anchored extends Exclusion {}

    /** Returns the rule for whichever directory is at a path. */
    static Anchored ofPath(String excluded) {
        return RecordedExclusions.ofPath(excluded, (path, directory) -> directory != null && path.equals(excluded));
    }

    /**
     * Returns the rule for a shell pattern. A pattern with a slash matches the whole path, and any other pattern matches the name.
     *
     * @throws IllegalArgumentException if the pattern is invalid
     */
    static Exclusion ofPattern(String glob) {
        List<Exclusion> rules = BraceExpansion.of(glob).stream().map(Exclusion::ofAlternative).toList();
        if (rules.size() == 1) {
            return RecordedExclusions.ofPattern(glob, rules.getFirst());
        }
        Exclusion any = (path, directory) -> rules.stream().anyMatch(rule -> rule.matches(path, directory));
        return RecordedExclusions.ofPattern(glob,
                rules.stream().anyMatch(Anchored.class::isInstance) ? (Anchored) any::matches : any);
    }

    /** Returns the rules for the kernel's own file systems, such as {@code /proc}, below a source whose path has no symlinks. */
    static List<Exclusion> ofKernelFileSystems(byte[] source) {
        Set<String> points = MountTable.kernelMounts(BytePaths.of(source));
        return points.isEmpty() ? List.of() : List.of((path, _) -> points.contains(path));
    }

    /** Returns whether a pattern has a list in braces that is not expanded. */
    static boolean hasLiteralBraces(String glob) {
        return BraceExpansion.of(glob).getLast().matches("(?s).*(?<!\\\\)\\{.*,.*}.*");
    }

    private static Exclusion ofAlternative(String glob) {
        String relative = glob.replaceAll("/(\\.?/)*(\\.\\z)?", "/").replaceAll("^\\.?/|/\\z", "");
        Glob pattern = new Glob(relative, Glob.Syntax.IMPORT);
        if (relative.isEmpty()) {
            throw new IllegalArgumentException("it has no name");
        } else if (("/" + relative + "/").contains("/../")) {
            throw new IllegalArgumentException("no path contains \"..\"; write the path below the source");
        }
        boolean isAnchored = glob.replaceFirst("/+$", "").contains("/");
        boolean needsDirectory = glob.endsWith("/") || glob.endsWith("/.");
        Exclusion rule = (path, directory) -> (directory != null || !needsDirectory)
                && pattern
                        .matches(new String(
                                BytePaths.bytes(isAnchored ? path : path.substring(path.lastIndexOf('/') + 1)), UTF_8));
        return isAnchored ? (Anchored) rule::matches : rule;
    }
}
