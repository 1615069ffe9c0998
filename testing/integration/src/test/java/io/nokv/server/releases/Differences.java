package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The differences between the records and the current code. A file lists those that are allowed, in paragraphs: a line {@code # Allowed: NAME}
 * that refers to {@code testing/allowed-exceptions.md}, then one line for each difference.
 */
public final class Differences {
    /** The source of a difference. Except for a record, its name in lower case follows the release in a line of the file. */
    public enum Kind {
        /** A recorded statement. */
        RECORD,
        /** A statement of a script of the SQL engine. */
        SCRIPT,
        /** A statement of the script that runs through the drivers. */
        DRIVER,
        /** The module and the name of a Python test, which is not run. */
        PYTHON,
        /** The same for a test that expects the server to lack a capability. It is not run with its own release's package either. */
        CAPABILITY,
        /** A page of the manual, and {@code OLD => NEW}. */
        PAGE;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        private static Kind of(String line) {
            return Stream.of(values()).filter(kind -> line.split(" ", -1)[1].equals(kind.word())).findFirst()
                    .orElse(RECORD);
        }
    }

    private static final String FILE = "allowed-differences.txt";

    private final Kind kind;
    private final Set<String> allowed = new HashSet<>();
    private final Set<String> found = new HashSet<>();
    private final List<String> unexpected = new ArrayList<>();

    public Differences(Kind kind) {
        this.kind = kind;
        boolean hasReason = false;
        for (String line : Release.lines(Release.RECORDS.resolve(FILE))) {
            if (line.isEmpty() || line.startsWith("#")) {
                hasReason = !line.isEmpty();
            } else if (!hasReason) {
                throw new AssertionError(FILE + " gives no reason for " + line);
            } else if (Kind.of(line) == kind) {
                allowed.add(line);
            }
        }
    }

    /** Returns the lines of a release and a kind, without those two words. */
    static List<String> listed(Release release, Kind kind) {
        String prefix = release + " " + kind.word() + " ";
        return new Differences(kind).allowed.stream().filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length())).toList();
    }

    /** Adds a statement of a release's script unless it has the written result. A plan and the text of an error may differ. */
    public void compare(Release release, String script, String sql, String written, String actual) {
        if (!promised(sql, written).equals(promised(sql, actual))) {
            add(release + " " + kind.word() + (actual.startsWith("! ") ? " fails " : " ") + SqlScript.escape(sql),
                    "\n    was " + written.strip() + "\n    now " + actual.strip() + "\n    in " + script);
        }
    }

    private static String promised(String sql, String result) {
        // Allowed: released-variable-values
        return result.startsWith("! ") ? "! " + result.split(" ", 3)[1] : sql.startsWith("EXPLAIN") ? "" : result;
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
    public void assertExact() {
        assertAllowed();
        Set<String> obsolete = new TreeSet<>(allowed);
        obsolete.removeAll(found);
        assertEquals("", String.join("\n", obsolete), "remove these lines from " + FILE);
    }
}
