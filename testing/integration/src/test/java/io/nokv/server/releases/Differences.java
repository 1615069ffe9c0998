package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The differences that one test finds between the previous release and the current code. */
public final class Differences {
    private final AllowedDifferences.Kind kind;
    private final List<AllowedDifferences.Line> allowed;
    private final Set<String> unused = new TreeSet<>();
    private final List<String> unexpected = new ArrayList<>();

    public Differences(AllowedDifferences.Kind kind) {
        this(kind, AllowedDifferences.read());
    }

    Differences(AllowedDifferences.Kind kind, AllowedDifferences file) {
        this.kind = kind;
        this.allowed = file.lines(kind);
        allowed.forEach(line -> unused.add(line.toString()));
    }

    /** Adds a statement of a script unless it has the written result. A plan and the text of an error may differ. */
    public void compare(String script, String sql, String written, String actual) {
        if (!promised(sql, written).equals(promised(sql, actual))) {
            addStatement(script, sql, written.strip(), actual.strip());
        }
    }

    private static String promised(String sql, String result) {
        // Allowed: released-variable-values
        return result.startsWith("! ") ? "! " + result.split(" ", 3)[1] : sql.startsWith("EXPLAIN") ? "" : result;
    }

    /** Adds the steps of {@code actual} whose results differ from the recorded ones. */
    void compare(SqlScript recorded, SqlScript actual) {
        for (int i = 0; i < recorded.steps().size(); i++) {
            SqlScript.Step step = recorded.steps().get(i);
            String answer = actual.steps().get(i).answer();
            if (!SqlAnswers.match(step.sql(), step.answer(), answer)) {
                addStatement(recorded.name(), step.sql(), step.answer(), answer);
            }
        }
    }

    private void addStatement(String script, String sql, String before, String now) {
        // An allowed change of a result does not allow the statement to fail.
        add(script, (now.startsWith("!") ? "fails " : "") + SqlScript.escape(sql),
                "\n    was " + before + "\n    now " + now + "\n    in " + script);
    }

    /**
     * Adds a difference.
     *
     * @param source the script or record that has it
     * @param text the text of the line that allows exactly this difference
     */
    void add(String source, String text, String details) {
        List<AllowedDifferences.Line> lines = allowed.stream().filter(line -> line.allows(source, text)).toList();
        lines.forEach(line -> unused.remove(line.toString()));
        if (lines.isEmpty()) {
            unexpected.add(new AllowedDifferences.Line(kind, text) + details);
        }
    }

    void assertAllowed() {
        assertEquals(0, unexpected.size(), () -> "differences that " + AllowedDifferences.FILE + " does not allow:\n"
                + String.join("\n", unexpected) + "\n");
    }

    /** Also fails if a line of the file has allowed no difference. */
    public void assertExact() {
        assertAllowed();
        assertEquals("", String.join("\n", unused), "remove these lines from " + AllowedDifferences.FILE);
    }
}
