package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rows that {@code find -printf FORMAT} wrote. The format is compiled to a regular expression over the bytes of a record. */
final class FindRows implements RowSource {
    private static final Pattern TOKEN = Pattern.compile("(?s)%([-#0 +]*)(\\d*)([ABCTL].|.)|\\\\([0-7]{1,3}|.)|.");
    private static final int MAX_LINES_PER_RECORD = 32;
    private static final String ANY = ".*";
    private static final String DIGITS = "\\d+";
    private static final String WORD = "\\S+?";
    private static final String CTIME = "\\w{3} \\w{3} +\\d+ [\\d:.]+ \\d{4}";

    private record Directive(String column, String regex) {}

    private static final Map<String, Directive> DIRECTIVES = Map.ofEntries(directive("p", "path", ANY),
            directive("P", "path", ANY), directive("h", "directory", ANY), directive("f", "name", ANY),
            directive("l", "target", ANY), directive("s", "size", DIGITS), directive("y", "type", "[a-zDU]"),
            directive("Y", "target_type", "\\S"), directive("m", "permissions", DIGITS),
            directive("M", "permissions", "\\S{10}"), directive("U", "uid", DIGITS), directive("G", "gid", DIGITS),
            directive("u", "owner", WORD), directive("g", "group", WORD), directive("i", "inode", DIGITS),
            directive("n", "link_count", DIGITS), directive("t", "mtime", CTIME), directive("a", "atime", CTIME),
            directive("c", "ctime", CTIME), directive("b", "blocks", DIGITS), directive("k", "disk_kib", DIGITS),
            directive("d", "depth", DIGITS), directive("D", "device", DIGITS), directive("F", "file_system", WORD),
            directive("H", "starting_point", ANY), directive("S", "sparseness", WORD),
            directive("Z", "security_context", WORD));
    private static final Map<Character, String> TIMES = Map.of('T', "mtime", 'A', "atime", 'C', "ctime", 'B',
            "birth_time");
    private static final Map<Character, String> TIME_PARTS = Map.ofEntries(Map.entry('@', "-?[\\d.]+"),
            Map.entry('+', "[\\d-]+\\+[\\d:.]+"), Map.entry('F', "\\d{4}-\\d\\d-\\d\\d"), Map.entry('T', "[\\d:.]+"),
            Map.entry('Y', "\\d{4}"), Map.entry('m', "\\d\\d"), Map.entry('d', "\\d\\d"), Map.entry('H', "\\d\\d"),
            Map.entry('M', "\\d\\d"), Map.entry('S', "\\d\\d(?:\\.\\d+)?"), Map.entry('z', "[-+]\\d{4}"),
            Map.entry('s', "-?\\d+"));

    /** A group of the expression: a whole column, or one part of a time, such as its year. A skipped field has the column -1. */
    private record Group(int column, char timePart) {}

    private final TextLines lines;
    private final String format;
    private final List<String> columns = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private final Pattern greedy;
    /** Differs from {@link #greedy} only on ambiguous records. Null if the format has at most one free-text field. */
    private final @Nullable Pattern reluctant;
    private final char terminator;
    private final long linesPerRecord;

    FindRows(TextLines lines, String format) {
        this.lines = lines;
        this.format = format;
        StringBuilder regex = new StringBuilder();
        StringBuilder literals = new StringBuilder();
        boolean endsWithLiteral = false;
        for (Matcher token = TOKEN.matcher(new String(format.getBytes(UTF_8), ISO_8859_1)); token.find();) {
            endsWithLiteral = token.group(3) == null || token.group(3).equals("%");
            if (endsWithLiteral) {
                char c = token.group(4) == null ? token.group().charAt(0) : escape(token.group(4));
                literals.append(c);
                regex.append("\\x{").append(Integer.toHexString(c)).append('}');
            } else {
                String group = "(" + add(token.group(3)) + ")";
                regex.append(token.group(2).isEmpty()
                        ? group
                        : token.group(1).contains("-") ? group.replace(ANY, ".*?") + " *" : " *+" + group);
            }
        }
        char last = endsWithLiteral ? literals.charAt(literals.length() - 1) : ' ';
        if (last != '\n' && last != 0) {
            throw new InputException("the find -printf format must end with \\n or \\0, but is " + format);
        }
        terminator = last;
        linesPerRecord = literals.chars().filter(c -> c == last).count();
        if (last == 0 || lines.count('\r') < lines.count('\n')) {
            lines.terminateWith((byte) last);
        }
        if (linesPerRecord > MAX_LINES_PER_RECORD) {
            throw new InputException(
                    "the find -printf format has more than " + MAX_LINES_PER_RECORD + " line terminators");
        }
        String expression = regex.toString();
        greedy = Pattern.compile(expression, Pattern.DOTALL);
        reluctant = expression.indexOf("(.*)") == expression.lastIndexOf("(.*)")
                ? null
                : Pattern.compile(expression.replace("(.*)", "(.*?)"), Pattern.DOTALL);
    }

    private static Map.Entry<String, Directive> directive(String letter, String column, String regex) {
        return Map.entry(letter, new Directive(column, regex));
    }

    private static char escape(String text) {
        int known = "abfnrtv\\".indexOf(text);
        if (known < 0 && !text.matches("[0-7]+")) {
            throw new InputException("the escape \\" + text + " in the find -printf format is not supported");
        }
        return known >= 0 ? "\007\b\f\n\r\t\013\\".charAt(known) : (char) (Integer.parseInt(text, 8) & 0xFF);
    }

    /** Adds the group of a directive, and returns its expression. */
    private String add(String letters) {
        // The directives of Lustre's lfs find start with L.
        if (letters.equals("*") || (letters.length() == 2 && letters.startsWith("L"))) {
            groups.add(new Group(-1, (char) 0));
            return "\\S*?";
        }
        char part = letters.length() == 2 ? letters.charAt(1) : 0;
        Directive directive = DIRECTIVES.get(letters);
        String time = TIMES.get(letters.charAt(0));
        String partRegex = TIME_PARTS.get(part);
        if (time != null && partRegex != null) {
            directive = new Directive(time, partRegex);
        }
        if (directive == null) {
            throw new InputException("the directive %" + letters + " of find is not supported; write %* to skip"
                    + " the field, or use %T@ for the modification time");
        }
        if (!columns.contains(directive.column)) {
            columns.add(directive.column);
        }
        groups.add(new Group(columns.indexOf(directive.column), part));
        return directive.regex;
    }

    @Override
    public InputFormat format() {
        return InputFormat.FIND;
    }

    @Override
    public List<String> columns() {
        return columns;
    }

    @Override
    public @Nullable Row next() {
        byte[] line = lines.next();
        while (line != null && line.length == 0 && linesPerRecord == 1) {
            line = lines.next();
        }
        if (line == null) {
            return null;
        }
        long number = lines.number();
        StringBuilder record = new StringBuilder(new String(line, ISO_8859_1)).append(terminator);
        for (int i = 1; i < linesPerRecord && (line = lines.next()) != null; i++) {
            record.append(new String(line, ISO_8859_1)).append(terminator);
        }
        if (terminator == 0 && (line == null || lines.lineEnd().length == 0)) {
            return Row.malformed(number,
                    "the listing is truncated: its last record lacks a terminating NUL; list the files again");
        }
        try {
            return parse(record.toString(), number);
        } catch (BoundedText.Exhausted _) {
            return Row.malformed(number, "the line has more separators than the format " + format);
        }
    }

    private Row parse(String record, long number) {
        Matcher match = greedy.matcher(new BoundedText(record));
        if (!match.matches()) {
            return Row.malformed(number, Cells.show(record.stripTrailing().getBytes(ISO_8859_1))
                    + " does not match the format " + format + "; if names contain line breaks, end the"
                    + " format with \\0");
        }
        if (reluctant != null && isAmbiguous(match, reluctant.matcher(new BoundedText(record)))) {
            return Row.malformed(number, "a name contains the separator of the format " + format
                    + ", so the line is ambiguous; separate the fields with \\0");
        }
        return new Row(number, values(match));
    }

    private static boolean isAmbiguous(Matcher first, Matcher second) {
        boolean differs = !second.matches();
        for (int group = 1; !differs && group <= first.groupCount(); group++) {
            differs = first.end(group) != second.end(group);
        }
        return differs;
    }

    private List<@Nullable Object> values(Matcher match) {
        List<@Nullable Object> values = new ArrayList<>();
        for (int column = 0; column < columns.size(); column++) {
            String whole = null;
            Map<Character, String> parts = new HashMap<>();
            for (int i = 0; i < groups.size(); i++) {
                Group group = groups.get(i);
                if (group.column == column && group.timePart != 0) {
                    parts.put(group.timePart, match.group(i + 1));
                } else if (group.column == column && whole == null) {
                    whole = match.group(i + 1);
                }
            }
            String text = parts.isEmpty() ? whole : time(parts);
            if (text != null && text.isEmpty()) {
                // %P is empty for the starting point.
                text = columns.get(column).equals("path") ? "." : null;
            }
            values.add(text == null ? null : text.getBytes(ISO_8859_1));
        }
        return values;
    }

    private static String time(Map<Character, String> parts) {
        String seconds = parts.getOrDefault('@', parts.get('s'));
        if (seconds != null) {
            // GNU find prints the fields of a timespec, so -2.25 is a quarter of a second after -2.
            if (seconds.startsWith("-") && seconds.matches("-\\d{1,20}\\.\\d{1,20}")) {
                int point = seconds.indexOf('.');
                return "@" + new BigDecimal(seconds.substring(0, point)).add(new BigDecimal(seconds.substring(point)))
                        .toPlainString();
            }
            return "@" + seconds;
        }
        String date = parts.getOrDefault('F', parts.getOrDefault('Y', "?") + "-" + parts.getOrDefault('m', "?") + "-"
                + parts.getOrDefault('d', "?"));
        String clock = parts.getOrDefault('T', parts.getOrDefault('H', "00") + ":" + parts.getOrDefault('M', "00")
                + ":" + parts.getOrDefault('S', "00"));
        return parts.getOrDefault('+', date + "T" + clock) + parts.getOrDefault('z', "");
    }

    @Override
    public InputEnd end() {
        return new InputEnd(lines.terminatorState(true), groups.isEmpty() ? -1 : groups.getLast().column, null,
                List.of());
    }
}
