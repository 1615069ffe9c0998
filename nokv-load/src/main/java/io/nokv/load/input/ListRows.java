package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rows of a plain list: one path per line, or paths that end with NUL, as from {@code find -print0}. */
final class ListRows implements RowSource {
    /** A number, a size, a date, a time, a mode or a hash. */
    private static final String VALUE = "(?:\\d[\\d.,:/TZ+-]{0,40}(?:[KMGT]i?B?|B)?|[-dl][-rwxsStT]{9}|\\p{XDigit}{32,128})";
    /** Values that are aligned, follow each other, precede an absolute path, or follow a file's extension. Names such as "01 Intro.mp3" are none of these. */
    private static final Pattern COLUMNS = Pattern.compile(
            String.join("|", "^ ++" + VALUE + " +\\S", "^" + VALUE + " (?: +\\S|" + VALUE + " |\\.?/|\\w++://)",
                    "^(?:[-dl][-rwxsStT]{9}|\\p{XDigit}{32,128}|\\d{4}-\\d\\d-\\d\\dT\\S{5,30}) +\\S",
                    "(?:\\.[A-Za-z]\\w{0,4}|\\S ) ++" + VALUE + "(?: ++" + VALUE + "){0,8}$"));
    /** A size before a relative path, or a name such as "1 Intro.mp3". */
    private static final Pattern NUMBERED = Pattern.compile("(0|[1-9]\\d{0,18}) \\S");

    private static final Pattern FIND_ERROR = Pattern.compile("(?s)find: .+: [^/]+");

    private final TextLines lines;
    private final InputOptions.Spaces spaces;

    ListRows(TextLines lines, InputOptions options) {
        this.lines = lines;
        boolean nulTerminated = isNulTerminated(lines);
        if (nulTerminated) {
            lines.terminateWith((byte) 0);
        }
        this.spaces = nulTerminated ? InputOptions.Spaces.KEEP : options.spaces();
    }

    /** Fails if the first lines of a file look like the columns of a listing, which must not be taken for paths. */
    static void requireOneColumn(List<String> lines, InputOptions options) {
        List<String> withColumns = lines.stream().filter(COLUMNS.asPredicate()).toList();
        List<String> numbers = lines.stream().map(NUMBERED::matcher).filter(Matcher::lookingAt)
                .map(number -> number.group(1)).toList();
        boolean allNumbered = numbers.size() == lines.size()
                && numbers.stream().distinct().count() > Math.max(1, lines.size() / 10);
        if (allNumbered || 2 * withColumns.size() > lines.size()) {
            throw new InputException(
                    "lines such as " + Cells.show((allNumbered ? lines : withColumns).getFirst().getBytes(ISO_8859_1))
                            + " look like the columns of an unknown format. Describe them, as in "
                            + options.example("printf", "%s %p\\n")
                            + "; if each line is one path, pass " + options.example("format", "list"));
        }
    }

    static boolean isNulTerminated(TextLines lines) {
        return lines.count('\0') > lines.count('\n');
    }

    @Override
    public InputFormat format() {
        return InputFormat.LIST;
    }

    @Override
    public List<String> columns() {
        return List.of("path");
    }

    @Override
    public @Nullable Row next() {
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            if (line.length > 4 && line[4] == ':' && FIND_ERROR.matcher(new String(line, ISO_8859_1)).matches()) {
                return Row.malformed(lines.number(), Cells.show(line)
                        + " is an error message of find, so the list is incomplete; if it is a path, put ./ before it");
            }
            Object path = Cells.unquoted(line, spaces);
            if (path != null) {
                return new Row(lines.number(), List.of(path));
            }
        }
        return null;
    }

    @Override
    public InputEnd end() {
        return new InputEnd(lines.terminatorState(false), 0, null, List.of());
    }
}
