package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * What holds for all pages: the modules are the build's, every link leads somewhere, the index knows every page, and tests
 * that a page names exist.
 */
class PagesTest {
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern TEST_CLASS = Pattern.compile("\\b[A-Z]\\w*(?:Test|Measurement)\\b");
    private static final Pattern DECISION_STATUS = Pattern
            .compile("Status: (accepted(; .+ superseded by \\[\\d{4}\\].+)?|superseded by \\[\\d{4}\\].+)");
    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
    /** The pages whose examples need a fixture such as a mount or a bucket, each with the test that runs them. */
    private static final Map<String, String> TESTS_WITH_FIXTURES = Map.of("docs/reference/fuse.md", "FuseReferenceTest",
            "docs/reference/s3.md", "S3KeysTest", "docs/reference/spark.md", "SparkJobsTest",
            "docs/reference/object-stores.md", "ObjectStorePolicyTest", "docs/reference/sql/jdbc.md", "SnippetsTest");

    @Test
    void theArchitecturePageHasTheModulesOfTheBuild() throws IOException {
        assertEquals(modules(),
                new TreeSet<>(
                        Page.of("docs/internals/architecture.md").map(0, 1, "Module", "Content", "May depend on")
                                .keySet()));
    }

    @Test
    void everyLinkLeadsToAFileAndAHeading() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages()) {
            Matcher matcher = LINK.matcher(Files.readString(page));
            while (matcher.find()) {
                String link = matcher.group(1);
                if (!link.contains(":") && !leadsSomewhere(page, link)) {
                    broken.add(SourceTree.ROOT.relativize(page) + ": " + link);
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    private static boolean leadsSomewhere(Path page, String link) throws IOException {
        int mark = link.indexOf('#');
        String file = mark < 0 ? link : link.substring(0, mark);
        Path target = file.isEmpty() ? page : page.resolveSibling(file);
        return Files.exists(target) && (mark < 0 || Files.readAllLines(target).stream()
                .anyMatch(line -> line.startsWith("#") && anchor(line).equals(link.substring(mark + 1))));
    }

    /** What GitHub makes of a heading for links to it. */
    private static String anchor(String heading) {
        return heading.replaceFirst("^#+ ", "").toLowerCase(Locale.ROOT).replaceAll("[^\\w\\- ]", "").replace(' ', '-');
    }

    @Test
    void everyTestThatAPageNamesExists() throws IOException {
        Set<String> classes = classes();
        List<String> missing = new ArrayList<>();
        for (Path page : pages()) {
            TEST_CLASS.matcher(Files.readString(page)).results().map(MatchResult::group)
                    .filter(name -> !classes.contains(name))
                    .forEach(name -> missing.add(SourceTree.ROOT.relativize(page) + ": " + name));
        }
        assertEquals(List.of(), missing);
    }

    @Test
    void everyGuaranteeNamesTestsThatExist() throws IOException {
        List<Path> sources = sources();
        Page page = Page.of("docs/guarantees.md");
        List<String> sections = page.lines().stream()
                .filter(line -> line.startsWith("## ") && !line.equals("## Hazards"))
                .map(line -> line.substring(3)).toList();
        assertFalse(sections.isEmpty());
        List<String> missing = new ArrayList<>();
        for (String section : sections) {
            for (List<String> row : page.section(section).table("Guarantee", "Tests")) {
                List<String> tests = Page.code(row.get(1));
                assertFalse(tests.isEmpty(), "no test is named for " + row.getFirst());
                for (String test : tests) {
                    if (!isTest(sources, test)) {
                        missing.add(test);
                    }
                }
            }
        }
        assertEquals(List.of(), missing);
    }

    /** Returns whether {@code CLASS} has a test method, or {@code CLASS#METHOD} is one. */
    private static boolean isTest(List<Path> sources, String name) throws IOException {
        String[] parts = name.split("#", 2);
        String method = parts.length == 2 ? Pattern.quote(parts[1]) : "\\w+";
        Pattern declaration = Pattern.compile("@(Parameterized)?Test\\b[^;]*?\\bvoid " + method + "\\(");
        for (Path file : sources) {
            if (file.endsWith(parts[0] + ".java") && declaration.matcher(Files.readString(file)).find()) {
                return true;
            }
        }
        return false;
    }

    @Test
    void everyReferencePageHasAnExampleThatATestRuns() throws IOException {
        List<Page> pages = new ArrayList<>(Page.allIn("docs/reference"));
        pages.addAll(Page.allIn("docs/reference/commands"));
        pages.removeIf(page -> page.blocks().stream().anyMatch(ReferenceExamplesTest::isExample));
        Page.allIn("docs/reference/sql").stream().filter(page -> !hasSqlBlock(page)).forEach(pages::add);
        assertEquals(new TreeSet<>(TESTS_WITH_FIXTURES.keySet()),
                new TreeSet<>(pages.stream().map(Page::name).toList()),
                "the pages without a block that ReferenceExamplesTest or SqlReferenceTest runs");
        List<Path> sources = sources();
        for (Map.Entry<String, String> entry : TESTS_WITH_FIXTURES.entrySet()) {
            Path test = sources.stream().filter(file -> file.endsWith(entry.getValue() + ".java")).findFirst()
                    .orElseThrow();
            assertTrue(Files.readString(test).contains('"' + entry.getKey() + '"'),
                    test + " does not read " + entry.getKey());
        }
    }

    private static boolean hasSqlBlock(Page page) {
        return page.blocks().stream().anyMatch(block -> block.info().matches("sql( .*)?"));
    }

    @Test
    void theIndexNamesEveryPage() throws IOException {
        String index = Files.readString(SourceTree.resolve("docs/README.md"));
        Path docs = SourceTree.resolve("docs");
        List<String> missing = pages().stream()
                .filter(p -> p.startsWith(docs) && !p.endsWith("README.md") && !p.getParent().endsWith("decisions"))
                .map(p -> docs.relativize(p).toString()).filter(name -> !index.contains("](" + name + ")")).toList();
        assertEquals(List.of(), missing);
    }

    @Test
    void theGlossaryTranslatesNamesThatExist() throws IOException {
        Set<String> missing = new TreeSet<>();
        Page.of("docs/internals/glossary.md").table("In the code", "Standard term")
                .forEach(row -> missing.addAll(Page.code(row.getFirst())));
        assertFalse(missing.isEmpty());
        missing.removeAll(classes());
        assertEquals(Set.of(), missing);
    }

    private static Set<String> classes() throws IOException {
        return sources().stream().map(file -> file.getFileName().toString().replace(".java", ""))
                .collect(Collectors.toSet());
    }

    /** Returns the Java files of all modules, including tests. */
    private static List<Path> sources() throws IOException {
        List<Path> found = new ArrayList<>();
        for (String module : modules()) {
            Path sources = SourceTree.resolve(module).resolve("src");
            try (Stream<Path> files = Files.exists(sources) ? Files.walk(sources) : Stream.empty()) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(found::add);
            }
        }
        return found;
    }

    private static TreeSet<String> modules() throws IOException {
        return MODULE.matcher(Files.readString(SourceTree.resolve("pom.xml"))).results().map(found -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The second line says whether it holds, and what took the place of which part; the index and the file's name have the title. */
    @Test
    void everyDecisionHasItsStatusAndItsTitleInTheIndex() throws IOException {
        String index = Files.readString(SourceTree.resolve("docs/decisions/README.md"));
        List<String> wrong = new ArrayList<>();
        for (Path page : pages()) {
            if (page.getParent().endsWith("decisions") && !page.endsWith("README.md")) {
                List<String> lines = Files.readAllLines(page);
                String link = "[" + lines.getFirst().replaceFirst("^# (\\d{4}): ", "$1. ") + "]("
                        + page.getFileName() + ")";
                String name = lines.getFirst().substring(2).toLowerCase(Locale.ROOT).replace("'", "")
                        .replaceAll("[^a-z0-9]+", "-");
                if (!page.endsWith(name + ".md") || !index.contains(link)
                        || !DECISION_STATUS.matcher(lines.get(1)).matches()) {
                    wrong.add(link + " " + lines.get(1));
                }
            }
        }
        assertEquals(List.of(), wrong);
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(SourceTree.resolve("docs"))) {
            return Stream.concat(docs.filter(p -> p.toString().endsWith(".md")),
                    Stream.of(SourceTree.resolve("README.md"))).sorted().toList();
        }
    }
}
