package io.nokv.load.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreePaths;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The exclusions that a scan stores with its source, and that an import of a subdirectory of that source inherits. */
public final class RecordedExclusions {
    /** An exclusion that has a stored form. A rule that refers to a file's identity has none, because device numbers change. */
    private sealed interface Storable extends Exclusion {
        ScanExclusions.Rule rule();

        Exclusion test();

        @Override
        default boolean matches(String path, @Nullable FileStatus directory) {
            return test().matches(path, directory);
        }
    }

    private record ByName(ScanExclusions.Rule rule, Exclusion test) implements Storable {}

    private record ByPath(ScanExclusions.Rule rule, Exclusion test) implements Storable, Exclusion.Anchored {}

    private RecordedExclusions() {}

    /** Attaches the stored form to the test of an excluded directory. */
    static Exclusion.Anchored ofPath(String path, Exclusion test) {
        return new ByPath(new ScanExclusions.Rule(BytePaths.shown(path), ""), test);
    }

    /** Attaches the stored form to the test of a pattern. */
    static Exclusion ofPattern(String glob, Exclusion test) {
        if (!(test instanceof Exclusion.Anchored)) {
            return new ByName(new ScanExclusions.Rule("", glob), test);
        }
        String literalPath = Arrays.stream(glob.split("/", -1)).filter(name -> !name.isEmpty() && !name.equals("."))
                .takeWhile(name -> !name.matches("(?s).*[*?\\[{\\\\].*")).collect(Collectors.joining("/"));
        return new ByPath(new ScanExclusions.Rule(NameEscapes.escape(literalPath.getBytes(UTF_8)), glob), test);
    }

    private static List<ScanExclusions.Rule> rulesOf(Collection<? extends Exclusion> excluded) {
        return excluded.stream().filter(Storable.class::isInstance).map(each -> ((Storable) each).rule()).distinct()
                .sorted(Comparator.comparing(ScanExclusions.Rule::path).thenComparing(ScanExclusions.Rule::pattern))
                .toList();
    }

    /** Returns whether the rules are too large to be stored. A scan still applies them, so the command must warn about later imports. */
    public static boolean exceedLimit(Collection<? extends Exclusion> excluded) {
        return new ScanExclusions(rulesOf(excluded), false).bytes() > ScanExclusions.MAX_BYTES;
    }

    /** Returns the exclusions that a scan with these options stores. */
    static ScanExclusions of(ImportOptions options) {
        return new ScanExclusions(exceedLimit(options.excluded()) ? List.of() : rulesOf(options.excluded()),
                options.oneFileSystem());
    }

    /** Adds the exclusions of a source to the options for one of its subdirectories. */
    static ImportOptions inherit(ImportOptions options, ScanStatus.Enclosing source) {
        String subdirectory = BytePaths.of(NameEscapes.unescape(source.path()));
        Set<Exclusion> all = new HashSet<>(options.excluded());
        for (Exclusion rule : testsOf(source)) {
            all.add(rule instanceof Exclusion.Anchored
                    ? (Exclusion.Anchored) (path, directory) -> rule.matches(subdirectory + "/" + path, directory)
                    : rule);
        }
        return options.withExclusions(all, options.oneFileSystem() || source.exclusions().oneFileSystem());
    }

    private static List<Exclusion> testsOf(ScanStatus.Enclosing source) {
        return source.exclusions().rules().stream().map(rule -> rule.pattern().isEmpty()
                ? Exclusion.ofPath(BytePaths.of(NameEscapes.unescape(rule.path())))
                : Exclusion.ofPattern(rule.pattern())).toList();
    }

    /** Returns whether a source excludes the subdirectory that is imported. */
    static boolean excludesTop(ImportOptions options, ScanStatus.Enclosing source, Posix posix) {
        List<Exclusion> rules = testsOf(source);
        FileStatus top = posix.status(options.source(), true);
        Set<String> ancestors = new HashSet<>();
        BytePaths.addWithAncestors(BytePaths.of(NameEscapes.unescape(source.path())), ancestors);
        // A stored rule uses a status only to recognize a directory, so the status of the top serves for its ancestors too.
        return ancestors.stream().anyMatch(path -> rules.stream().anyMatch(rule -> rule.matches(path, top)))
                || (source.exclusions().oneFileSystem() && top.device() != posix
                        .status(TreePaths.join(options.source(), BytePaths.bytes(source.relativeTop())), true)
                        .device());
    }
}
