package io.nokv.sql.array;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.array.ArrayValue.Dimension;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.DataType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** PostgreSQL's text form of arrays, such as <code>{1,NULL,"a b"}</code> and <code>[0:1][1:1]={{a},{b}}</code>. */
final class ArraySyntax {
    private static final Pattern BOUNDS = Pattern.compile("\\[(?:([+-]?\\d{1,9}):)?([+-]?\\d{1,9})]");
    private static final String SPACE = " \t\n\r\u000B\f";
    private static final String SPECIAL = "{},\"\\" + SPACE;
    private static final int MAX_SHOWN_CHARS = 64;

    private final String text;
    private final List<@Nullable String> elements = new ArrayList<>();
    /** The length of each dimension, or -1 until its first list has ended. */
    private final int[] lengths = new int[ArrayValue.MAX_DIMENSIONS];
    /** The nesting level of the elements, or 0 before the first one. */
    private int depth;
    private int at;

    private ArraySyntax(String text) {
        this.text = text;
        Arrays.fill(lengths, -1);
    }

    /** Parses an array. Fails with 22P02 if it is malformed. */
    static ArrayValue parse(String text, DataType elementType, ZoneId zone) {
        ArraySyntax syntax = new ArraySyntax(text);
        List<Dimension> declared = syntax.bounds();
        syntax.list(0);
        syntax.skipSpace();
        List<Dimension> found = Arrays.stream(syntax.lengths, 0, syntax.depth)
                .mapToObj(length -> new Dimension(1, length)).toList();
        if (syntax.at < text.length() || !(declared.isEmpty()
                || found.equals(declared.stream().map(each -> new Dimension(1, each.length())).toList()))) {
            throw syntax.malformed();
        }
        return new ArrayValue(elementType, declared.isEmpty() ? found : declared,
                syntax.elements.stream().map(each -> each == null ? null : elementType.parse(each, zone)).toList());
    }

    private List<Dimension> bounds() {
        List<Dimension> declared = new ArrayList<>();
        Matcher bounds = BOUNDS.matcher(text);
        for (skipSpace(); bounds.region(at, text.length()).lookingAt(); skipSpace()) {
            int lower = bounds.group(1) == null ? 1 : Integer.parseInt(bounds.group(1));
            declared.add(new Dimension(lower, Integer.parseInt(bounds.group(2)) - lower + 1));
            at = bounds.end();
        }
        if (!declared.isEmpty()) {
            expect('=');
        }
        return declared;
    }

    private void list(int level) {
        ArrayValue.checkDimensions(level + 1);
        expect('{');
        int count = 0;
        for (boolean more = !accept('}'); more; count++) {
            skipSpace();
            if (peek() == '{') {
                list(level + 1);
            } else if (depth == 0 || depth == level + 1) {
                depth = level + 1;
                elements.add(element());
                CompositeLimit.check((long) elements.size() * ArrayValue.ELEMENT_BYTES);
            } else {
                throw malformed();
            }
            more = accept(',');
            if (!more) {
                expect('}');
            }
        }
        if ((lengths[level] >= 0 && lengths[level] != count) || (depth > 0 && depth < ArrayValue.MAX_DIMENSIONS
                && lengths[depth] >= 0) || (depth > 0 && level >= depth)) {
            throw malformed();
        }
        lengths[level] = count;
    }

    private @Nullable String element() {
        boolean quoted = accept('"');
        boolean escaped = false;
        StringBuilder element = new StringBuilder();
        int significant = 0;
        while ((quoted ? "\"" : ",}").indexOf(peek()) < 0) {
            char c = text.charAt(at++);
            if (c == '\\') {
                element.append(peek());
                at++;
                escaped = true;
            } else if (!quoted && (c == '"' || c == '{')) {
                throw malformed();
            } else {
                element.append(c);
            }
            significant = quoted || SPACE.indexOf(c) < 0 ? element.length() : significant;
        }
        if (quoted) {
            at++;
        } else if (significant == 0) {
            throw malformed();
        }
        String value = element.substring(0, significant);
        return !quoted && !escaped && value.equalsIgnoreCase("NULL") ? null : value;
    }

    private void skipSpace() {
        while (at < text.length() && SPACE.indexOf(text.charAt(at)) >= 0) {
            at++;
        }
    }

    private char peek() {
        if (at >= text.length()) {
            throw malformed();
        }
        return text.charAt(at);
    }

    private boolean accept(char c) {
        skipSpace();
        boolean found = peek() == c;
        at += found ? 1 : 0;
        return found;
    }

    private void expect(char c) {
        if (!accept(c)) {
            throw malformed();
        }
    }

    private SqlFailure malformed() {
        return SqlState.INVALID_TEXT.failure("malformed array literal: '"
                + (text.length() <= MAX_SHOWN_CHARS ? text : text.substring(0, MAX_SHOWN_CHARS) + "...") + "'");
    }

    static String format(ArrayValue array, Function<Object, String> elementText) {
        if (array.isEmpty()) {
            return "{}";
        }
        StringBuilder out = new StringBuilder();
        if (array.dimensions().stream().anyMatch(dimension -> dimension.lower() != 1)) {
            out.append(ArrayOperations.bounds(array)).append('=');
        }
        format(array.dimensions(), array.elements().iterator(), elementText, out);
        return out.toString();
    }

    private static void format(List<Dimension> dimensions, Iterator<@Nullable Object> elements,
            Function<Object, String> elementText, StringBuilder out) {
        for (int i = 0; i < dimensions.getFirst().length(); i++) {
            out.append(i == 0 ? '{' : ',');
            if (dimensions.size() > 1) {
                format(dimensions.subList(1, dimensions.size()), elements, elementText, out);
            } else {
                Object element = elements.next();
                out.append(element == null ? "NULL" : quoted(elementText.apply(element)));
            }
        }
        out.append('}');
    }

    private static String quoted(String text) {
        return text.isEmpty() || text.equalsIgnoreCase("NULL") || text.chars().anyMatch(c -> SPECIAL.indexOf(c) >= 0)
                ? '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
                : text;
    }
}
