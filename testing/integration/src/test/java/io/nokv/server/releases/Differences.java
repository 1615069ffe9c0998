package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The differences between the records and the current code. A file lists those that are allowed, in paragraphs: a line {@code # Allowed: NAME}
 * that refers to {@code testing/allowed-exceptions.md}, then one line for each difference.
 */
final class Differences {
    private static final String FILE = "allowed-differences.txt";

    private final Set<String> allowed = new HashSet<>();
    private final Set<String> found = new HashSet<>();
    private final List<String> unexpected = new ArrayList<>();

    Differences() {
        boolean hasReason = false;
        for (String line : Release.lines(Release.RECORDS.resolve(FILE))) {
            if (line.isEmpty() || line.startsWith("#")) {
                hasReason = !line.isEmpty();
            } else if (hasReason) {
                allowed.add(line);
            } else {
                throw new AssertionError(FILE + " gives no reason for " + line);
            }
        }
    }

    /** Adds a difference. {@code key} is the line that allows it. */
    private void add(String key, String details) {
        found.add(key);
        if (!allowed.contains(key)) {
            unexpected.add(key + details);
        }
    }

    /** Adds the steps of {@code actual} whose results differ from the recorded ones. */
    void compare(Release release, SqlScript recorded, SqlScript actual) {
        for (int i = 0; i < recorded.steps().size(); i++) {
            SqlScript.Step step = recorded.steps().get(i);
            String answer = actual.steps().get(i).answer();
            if (!SqlAnswers.match(step.sql(), step.answer(), answer)) {
                // An allowed change of a result does not allow the statement to fail.
                add(release + (answer.startsWith("!") ? " fails " : " ") + SqlScript.escape(step.sql()),
                        "\n    was " + step.answer() + "\n    now " + answer + "\n    in " + recorded);
            }
        }
    }

    void assertAllowed() {
        assertEquals(0, unexpected.size(),
                () -> "differences that " + FILE + " does not allow:\n" + String.join("\n", unexpected) + "\n");
    }

    /** Also fails if the file lists a difference that was not found. */
    void assertExact() {
        assertAllowed();
        Set<String> obsolete = new TreeSet<>(allowed);
        obsolete.removeAll(found);
        assertEquals("", String.join("\n", obsolete), "remove these lines from " + FILE);
    }
}
