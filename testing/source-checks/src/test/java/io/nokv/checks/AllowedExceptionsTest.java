package io.nokv.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Keeps the list of allowed exceptions in step with the comments that mark them in the tests. */
final class AllowedExceptionsTest {
    private static final Path LIST = SourceTree.resolve("testing/allowed-exceptions.md");
    private static final Pattern ROW = Pattern.compile("\\| `([a-z-]+)` \\| .+ \\| (.+) \\|");
    private static final Pattern MARKER = Pattern.compile("(?m)^\\s*(?://|#) Allowed: (.*)$");
    private static final Pattern LINK = Pattern.compile("]\\(([^#)]+)(?:#([^)]+))?\\)");
    private static final Pattern TEST = Pattern.compile("`(\\w+Test)(?:#(\\w+))?`");

    private static final Map<String, String> PROOFS = new TreeMap<>();
    private static final List<Path> SOURCES = new ArrayList<>();

    @BeforeAll
    static void read() throws IOException {
        for (String line : Files.readAllLines(LIST)) {
            Matcher row = ROW.matcher(line);
            if (line.startsWith("| `")) {
                assertTrue(row.matches(), "a row needs a name, the exception and its proof: " + line);
                assertNull(PROOFS.put(row.group(1), row.group(2)), "listed twice: " + row.group(1));
            }
        }
        for (SourceSet sources : SourceSet.all()) {
            if (sources.test() || sources.module().startsWith(LIST.getParent())) {
                SOURCES.addAll(sources.files());
            }
        }
    }

    @Test
    void theTestsMarkExactlyTheListedExceptions() throws IOException {
        Set<String> marked = new TreeSet<>();
        for (Path file : SOURCES) {
            marked.addAll(markers(Files.readString(file)));
        }
        assertEquals(Set.of(), without(marked, PROOFS.keySet()), "add these to " + LIST + ", with their proofs");
        assertEquals(Set.of(), without(PROOFS.keySet(), marked), "no test allows these; remove them from " + LIST);
    }

    @Test
    void everyProofNamesAPageOrATestThatExists() throws IOException {
        for (Map.Entry<String, String> proof : PROOFS.entrySet()) {
            List<MatchResult> links = LINK.matcher(proof.getValue()).results().toList();
            List<MatchResult> tests = TEST.matcher(proof.getValue()).results().toList();
            assertTrue(links.size() + tests.size() > 0, proof.getKey() + " names no page and no test");
            for (MatchResult link : links) {
                assertTrue(hasSection(LIST.resolveSibling(link.group(1)), link.group(2)),
                        proof.getKey() + " has the broken link " + link.group());
            }
            for (MatchResult test : tests) {
                assertTrue(hasTest(test.group(1), test.group(2)),
                        proof.getKey() + " names the missing " + test.group());
            }
        }
    }

    private static List<String> markers(String text) {
        return MARKER.matcher(text).results().flatMap(marker -> Pattern.compile(", ").splitAsStream(marker.group(1)))
                .toList();
    }

    private static Set<String> without(Set<String> names, Set<String> others) {
        Set<String> rest = new TreeSet<>(names);
        rest.removeAll(others);
        return rest;
    }

    /** @param anchor null for the whole page */
    private static boolean hasSection(Path page, String anchor) throws IOException {
        return Files.exists(page) && (anchor == null || Files.readAllLines(page).stream()
                .filter(line -> line.startsWith("#")).anyMatch(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9 -]", "").strip().replace(' ', '-').equals(anchor)));
    }

    /** @param method null for the whole class */
    private static boolean hasTest(String name, String method) throws IOException {
        for (Path file : SOURCES) {
            if (file.endsWith(name + ".java")
                    && (method == null || Files.readString(file).contains("void " + method + "("))) {
                return true;
            }
        }
        return false;
    }
}
