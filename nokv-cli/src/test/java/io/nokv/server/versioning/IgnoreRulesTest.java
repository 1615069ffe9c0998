package io.nokv.server.versioning;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares random ignore files with Git. */
@Tag(Tier.SYSTEM)
class IgnoreRulesTest {
    private static final List<String> PIECES = List.of("a", "b", "a", "*", "*", "?", "/", "/", "**/", "/**/", "/**",
            ".x", "[a-c]",
            "[!a]", "[]#]", "[[:alpha:]]", "\\#", "#", "\\ ", " ", "\\!");

    @Test
    void gitIgnoresTheSameFiles(@TempDir Path top) throws IOException {
        long seed = RunSeed.get();
        SplittableRandom random = new SplittableRandom(seed);
        List<String> files = Stream.of("", "a/", "a/b/", "b/a/b/")
                .flatMap(directory -> Stream.of("c", "ab", "a.x", "#", "!a", "a ").map(directory::concat)).sorted()
                .toList();
        for (String file : files) {
            Folders.write(top, file, "");
        }
        Git.run(top, "init -q");
        for (int round = 0; round < Tier.size(150, 3_000); round++) {
            IgnoreRules rules = new IgnoreRules();
            List<String> texts = List.of(lines(random), lines(random));
            for (int i = 0; i < 2; i++) {
                rules.add("a".repeat(i), texts.get(i));
                Folders.write(top, "a/".repeat(i) + ".gitignore", texts.get(i));
            }
            assertEquals(Git.run(top, "ls-files -o --exclude-standard").lines().filter(files::contains).toList(),
                    files.stream().filter(file -> RelativePaths.withAncestors(file).stream()
                            .noneMatch(path -> rules.matches(path, !path.equals(file)))).toList(),
                    "seed " + seed + ": " + texts);
        }
    }

    /** Leaves out a ** inside a name, which some versions of Git let match slashes, against their manual. */
    private static String lines(SplittableRandom random) {
        return Stream.generate(() -> (random.nextInt(4) == 0 ? "!" : "")
                + random.ints(1 + random.nextInt(3), 0, PIECES.size()).mapToObj(PIECES::get)
                        .collect(Collectors.joining()))
                .filter(line -> !line.matches("!?+.*[^/]\\*\\*.*")).limit(3).collect(Collectors.joining("\n"));
    }
}
