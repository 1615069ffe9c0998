package io.nokv.server.releases;

import java.util.ArrayList;
import java.util.List;

/**
 * Statements that run in order on a new database with the {@link SampleTree}, and their results. In a file, a script is the line
 * {@code # NAME MODE} and one line for each statement: its escaped text, a tab, and its {@linkplain SqlAnswers result}.
 */
record SqlScript(String name, Mode mode, List<Step> steps) {
    enum Mode {
        /** Through NoKV's driver, with auto-commit. */
        SESSION,
        /** Through NoKV's driver. Each statement is rolled back. */
        ROLLBACK,
        /** Through PostgreSQL's protocol. Each statement is rolled back. */
        POSTGRES
    }

    record Step(String sql, String answer) {
        String line() {
            return escape(sql) + "\t" + answer;
        }
    }

    SqlScript with(List<Step> other) {
        return new SqlScript(name, mode, other);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>(List.of("# " + name + " " + mode));
        steps.forEach(step -> lines.add(step.line()));
        return lines;
    }

    static List<SqlScript> parse(List<String> lines) {
        List<SqlScript> scripts = new ArrayList<>();
        for (String line : lines) {
            int tab = line.indexOf('\t');
            if (tab < 0) {
                String[] words = line.split(" ", -1);
                scripts.add(new SqlScript(words[1], Mode.valueOf(words[2]), new ArrayList<>()));
            } else {
                scripts.getLast().steps
                        .add(new Step(line.substring(0, tab).translateEscapes(), line.substring(tab + 1)));
            }
        }
        return scripts;
    }

    /** Escapes backslashes and control characters as Java does, so that a text takes one line without tabs. */
    static String escape(String text) {
        StringBuilder out = new StringBuilder();
        text.chars().forEach(c -> out.append(c == '\\'
                ? "\\\\"
                : c == '\n' ? "\\n" : c < ' ' ? "\\%03o".formatted(c) : String.valueOf((char) c)));
        return out.toString();
    }

    @Override
    public String toString() {
        return name;
    }
}
