package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.load.directory.Exclusion;
import io.nokv.load.directory.ImportOptions.FileId;
import io.nokv.load.directory.RecordedExclusions;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NativePath;
import io.nokv.server.database.BlobDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code nokv import} that name parts of a source directory. */
final class SubtreeArguments {
    @Option(names = "--exclude", paramLabel = "DIR", description = "Skips whichever directory is at this path, even if it is created later. "
            + "A name without a slash, such as .git, matches at every depth. A relative path starts at the working directory, or at the source if it would be outside the source. Can be repeated.")
    private List<String> excluded = List.of();

    @Option(names = "--exclude-pattern", paramLabel = "GLOB", description = "Skips the entries whose names match, such as .snapshot or '*.tmp'. A pattern with a slash, such as '/*/cache', "
            + "matches the path below the source, and ** crosses slashes. A final slash selects only directories. A pattern that "
            + "looks like an absolute path causes a warning. Can be repeated.")
    private List<String> patterns = List.of();

    @Option(names = "--forget-mount", paramLabel = "DIR", description = "Confirms that the file system that was mounted on this directory is gone, so that its "
            + "entries can be deleted. Can be repeated.")
    private List<String> forgotten = List.of();

    boolean given() {
        return !excluded.isEmpty() || !patterns.isEmpty() || !forgotten.isEmpty();
    }

    /** Returns the rules of the options, of the kernel's file systems, and of the data directory if the command has opened one. */
    Set<Exclusion> exclusions(String source, @Nullable Path dataDirectory, Consumer<String> warnings) {
        Set<Exclusion> rules = new HashSet<>();
        for (String given : excluded) {
            String directory = inSource(source, given);
            String path = below(source, directory);
            if (path != null) {
                rules.add(Exclusion.ofPath(path));
            }
            // A directory outside the source can be bind-mounted inside it.
            List<String> existing = Stream.of(directory, given).distinct()
                    .filter(each -> (path == null && given.contains("/")) || Files.exists(Path.of(each))).toList();
            existing.forEach(each -> rules.add(aliasesOf(each)));
            if (!given.contains("/") && !Set.of("", ".", "..").contains(given)) {
                rules.add(patternOf("--exclude", given + "/"));
            } else if (existing.isEmpty()) {
                warnings.accept("the excluded directory " + Path.of(directory).toAbsolutePath() + " does not exist");
            }
        }
        for (String pattern : patterns) {
            rules.add(patternOf("--exclude-pattern", pattern));
            warnIfAbsolute(source, pattern, warnings);
            warnIfOutside(source, pattern, warnings);
            if (Exclusion.hasLiteralBraces(pattern)) {
                warnings.accept("--exclude-pattern " + pattern
                        + " matches its braces literally; repeat the option for each alternative");
            }
        }
        if (RecordedExclusions.exceedLimit(rules)) {
            warnings.accept("the exclusions exceed " + ScanExclusions.MAX_BYTES
                    + " bytes and are not stored with the source; repeat them in each import of a subdirectory");
        }
        rules.addAll(Exclusion.ofKernelFileSystems(ImportCommand.realPath(source)));
        if (dataDirectory != null && Files.exists(dataDirectory)) {
            Stream.of(dataDirectory, BlobDirectories.beside(dataDirectory)).filter(Files::exists)
                    .forEach(own -> rules.add(identify(own.toString())));
        }
        return rules;
    }

    private static Exclusion patternOf(String option, String pattern) {
        try {
            return Exclusion.ofPattern(pattern);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "invalid " + option + " " + pattern + ": " + e.getMessage());
        }
    }

    /** Resolves a relative path against the source if it leads outside the source from the working directory. Returns any other path unchanged. */
    private static String inSource(String source, String directory) {
        String candidate = Path.of(source).resolve(directory).toString();
        String path = below(source, candidate);
        return below(source, directory) == null && path != null && !path.isEmpty() ? candidate : directory;
    }

    /** Warns about a pattern that starts at the home directory, or with the name of the source, as those of tar do. */
    private static void warnIfOutside(String source, String pattern, Consumer<String> warnings) {
        List<String> names = List.of(pattern.replaceFirst("^\\./", "").split("/", 2));
        String first = names.getFirst();
        if (names.size() == 2 && !first.isEmpty() && !names.getLast().isEmpty()
                && (first.equals("~") || ("/" + source + "/").contains("/" + first + "/"))
                && !Files.exists(Path.of(source, first))) {
            warnings.accept("--exclude-pattern " + pattern
                    + " is matched against the path below the source, which has no " + first
                    + "; omit the path of the source");
        }
    }

    /** Warns about a pattern that looks like an absolute path. */
    private static void warnIfAbsolute(String source, String pattern, Consumer<String> warnings) {
        if (!pattern.matches("(?s)/[^/]+/.+")) {
            return;
        }
        String first = pattern.substring(1, pattern.indexOf('/', 1));
        String relative = below(source, pattern);
        boolean startsWithSource = relative != null && below(source, "/") == null;
        if (startsWithSource || (Files.exists(Path.of("/", first)) && !Files.exists(Path.of(source, first)))) {
            warnings.accept("--exclude-pattern " + pattern
                    + " is matched against the path below the source, not the absolute path"
                    + (relative == null ? "" : "; write /" + BytePaths.shown(relative)));
        }
    }

    /** Returns the rule for the other paths that bind mounts give a directory. It ends when the directory is deleted or moved. */
    private static Exclusion aliasesOf(String directory) {
        FileId original = identify(directory);
        return (path, status) -> {
            try {
                return original.matches(path, status) && original.equals(identify(directory));
            } catch (PosixException e) {
                return !e.vanished();
            }
        };
    }

    private static FileId identify(String directory) {
        try (Posix posix = Posix.open()) {
            return FileId.of(posix.status(NativePath.bytes(directory), true));
        }
    }

    Set<String> forgottenMounts(String source) {
        Set<String> paths = new HashSet<>();
        for (String directory : forgotten) {
            String path = below(source, directory);
            if (path == null) {
                throw new CommandFailure(ExitCode.USAGE,
                        "--forget-mount " + directory + " is not inside the source " + source);
            }
            paths.add(path);
        }
        return paths;
    }

    /** Returns a directory as one of the source's {@link BytePaths}, or null if it is outside the source. */
    private static @Nullable String below(String source, String directory) {
        Path top = resolve(Path.of(source).toAbsolutePath());
        Path path = resolve(Path.of(directory).toAbsolutePath());
        return path.startsWith(top) ? BytePaths.of(NativePath.bytes(top.relativize(path).toString())) : null;
    }

    /** Resolves the symlinks in the part of an absolute path that exists. */
    private static Path resolve(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException _) {
            Path parent = path.getParent();
            return parent == null ? path : resolve(parent).resolve(path.getFileName()).normalize();
        }
    }
}
