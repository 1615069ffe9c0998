package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the pages that a new user reads from the README to a working job. Words are counted as by {@code wc -w}, including code. */
class NewcomerPathTest {
    private static final int MAX_WORDS = 8_000;
    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final Pattern OTHER_CONFIGURATION = Pattern
            .compile("--(addr|data|config|project-defaults|postgres-mode)\\b|jdbc:nokv:");

    @ParameterizedTest
    @CsvSource({"Index existing storage, guides/follow.md", "Version datasets, guides/datasets.md",
            "Serve files, guides/fuse.md"})
    void thePathIsShortAndUsesOnlyAProject(String job, String guide) {
        assertTrue(Page.of("README.md").line("**[" + job + "]").startsWith("(docs/" + guide + ")"));
        assertTrue(Page.of("docs/README.md").section(job).line("1. ").contains("](" + guide + ")"));

        Page path = Page.joined("README.md", "docs/README.md", "docs/getting-started.md", "docs/concepts.md",
                "docs/guarantees.md", "docs/" + guide);
        long words = WORD.matcher(String.join("\n", path.lines())).results().count();
        assertTrue(words <= MAX_WORDS, path.name() + " have " + words + " words; move details to the reference");
        assertEquals(List.of(), path.lines().stream().filter(line -> line.contains("nokv "))
                .filter(OTHER_CONFIGURATION.asPredicate()).toList());
    }
}
