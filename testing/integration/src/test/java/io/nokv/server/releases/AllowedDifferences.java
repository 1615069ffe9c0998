package io.nokv.server.releases;

import io.nokv.testing.SourceTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The file that lists the accepted differences from the previous release. Each paragraph starts with
 * {@code # Break: NAME}. The next release's notes must have a row {@code | **NAME** ... | GAIN | UPGRADE STEP |}.
 */
public final class AllowedDifferences {
    static final String FILE = "allowed-differences.txt";
    private static final String BREAK = "# Break: ";
    private static final String PATTERN = "~ ";
    private static final Pattern NAME = Pattern.compile("\\| \\*\\*(.+?)\\.?\\*\\*");
    private static final Pattern CELL_BORDER = Pattern.compile("(?<!\\\\)\\|");
    private static final Pattern PLACEHOLDER = Pattern.compile("(?i)\\W*(none|nothing|n/a|todo)?\\W*");

    /** The source of a difference. Its name in lower case starts a line of the file. */
    public enum Kind {
        /** A recorded statement. */
        RECORD,
        /** A statement of a script of the SQL engine. */
        SCRIPT,
        /** A statement of the script that runs through the drivers. */
        DRIVER,
        /** A value in the result of a call of the Java client. */
        CALL,
        /** A removed signature, or an added method that an implementation must define. */
        API,
        /** A removed command or option. */
        OPTION,
        /** The module and the name of a Python test, which does not run with the current package. */
        PYTHON,
        /** The same for a test that does not run with its own release's package either. */
        SERVER,
        /** A page of the manual, which is skipped, or the page and {@code OLD => NEW}. */
        PAGE
    }

    /** A line of the file. Its text is that of one difference, or {@code ~ REGEX}. */
    record Line(Kind kind, String text) {
        /** Returns whether the line allows a difference. A pattern is searched in {@code SOURCE: DIFFERENCE}. */
        boolean allows(String source, String difference) {
            return text.startsWith(PATTERN)
                    ? Pattern.compile(text.substring(PATTERN.length())).matcher(source + ": " + difference).find()
                    : text.equals(difference);
        }

        @Override
        public String toString() {
            return kind.name().toLowerCase(Locale.ROOT) + " " + text;
        }
    }

    private final List<Line> lines = new ArrayList<>();

    /** Parses the file. Throws AssertionError unless each line belongs to a break that has a gain and a step. */
    AllowedDifferences(List<String> file, List<String> notes) {
        Set<String> breaks = notes.stream().filter(AllowedDifferences::hasGainAndStep).map(NAME::matcher)
                .filter(Matcher::lookingAt).map(name -> name.group(1)).collect(Collectors.toSet());
        boolean hasBreak = false;
        for (String line : file) {
            if (line.startsWith(BREAK)) {
                hasBreak = breaks.contains(line.substring(BREAK.length()));
                if (!hasBreak) {
                    throw new AssertionError("the release notes have no row with a gain and an upgrade step for \""
                            + line + "\"; they have " + breaks);
                }
            } else if (line.isEmpty()) {
                hasBreak = false;
            } else if (!line.startsWith("#")) {
                if (!hasBreak) {
                    throw new AssertionError(FILE + " needs \"" + BREAK + "NAME\" above the line " + line);
                }
                String[] words = line.split(" ", 2);
                lines.add(new Line(Kind.valueOf(words[0].toUpperCase(Locale.ROOT)), words[1]));
            }
        }
    }

    private static boolean hasGainAndStep(String row) {
        String[] cells = CELL_BORDER.split(row, -1);
        return cells.length == 5 && !PLACEHOLDER.matcher(cells[2]).matches()
                && !PLACEHOLDER.matcher(cells[3]).matches();
    }

    static AllowedDifferences read() {
        return new AllowedDifferences(Release.lines(Release.RECORDS.resolve(FILE)),
                Release.lines(SourceTree.resolve("docs/releases/" + Release.previous().nextVersion() + ".md")));
    }

    List<Line> lines(Kind kind) {
        return lines.stream().filter(line -> line.kind == kind).toList();
    }
}
