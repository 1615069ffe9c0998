package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the blocks of each page that are marked as examples, and compares their output with the page. The property {@code nokv.pages} selects
 * pages, as in {@code -Dnokv.pages=fuse,commands/sql}.
 */
@Tag(Tier.SYSTEM)
final class ReferenceExamplesTest {
    static List<String> pages() {
        List<String> names = Stream.of("docs/reference", "docs/reference/commands", "docs/guides", "docs/releases")
                .flatMap(directory -> Page.allIn(directory).stream())
                .filter(page -> page.blocks().stream().anyMatch(ReferenceExamplesTest::isExample)).map(Page::name)
                .toList();
        String selection = System.getProperty("nokv.pages");
        return selection == null
                ? names
                : Stream.of(selection.split(",", -1)).map(wanted -> named(names, wanted)).toList();
    }

    private static String named(List<String> names, String wanted) {
        return names.stream().filter(name -> name.endsWith("/" + wanted + ".md")).findFirst()
                .orElseThrow(() -> new AssertionError("no page " + wanted + " has an example"));
    }

    static boolean isExample(Page.Block block) {
        return block.info().matches("\\w+ example\\b.*");
    }

    @ParameterizedTest
    @MethodSource("pages")
    void theExamplesRunAsWritten(String name, @TempDir Path top) throws IOException, InterruptedException {
        List<Page.Block> blocks = Page.of(name).blocks();
        List<String> failures = new ArrayList<>();
        try (ExampleShell shell = new ExampleShell(top)) {
            for (int i = 0; i < blocks.size(); i++) {
                Page.Block block = blocks.get(i);
                if (!isExample(block)) {
                    continue;
                }
                ExampleShell.Outcome outcome = switch (block.info().replaceFirst(" fails$", "")) {
                    case "sh example" -> shell.sh(block.text());
                    case "sql example" -> shell.sql(block.text());
                    case "python example" -> shell.python(block.text());
                    case "java example" -> shell.java(block.text());
                    default -> throw new AssertionError(
                            name + ":" + block.line() + ": unknown kind of block: " + block.info());
                };
                boolean hasResult = i + 1 < blocks.size() && blocks.get(i + 1).info().equals("text result");
                if ((outcome.code() != 0) != block.info().endsWith(" fails")) {
                    failures.add(
                            name + ":" + block.line() + ": the exit code is " + outcome.code() + "\n" + outcome.text());
                } else if (hasResult && !outcome.endsWith(blocks.get(i + 1).text())) {
                    failures.add(name + ":" + blocks.get(i + 1).line() + ": the output is\n" + outcome.text());
                }
            }
        }
        assertTrue(failures.isEmpty(), () -> String.join("\n", failures));
    }
}
