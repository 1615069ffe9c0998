package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Arrays as PostgreSQL writes them: {@code {1,NULL,"a b"}}. There is no type for them; a parameter is such a text. */
public final class ArrayText {
    private static final Pattern IDENTIFIER = Pattern
            .compile("\\G\\s*(?:\"((?:[^\"]++|\"\")++)\"|([\\p{L}_][\\p{L}\\d_$]*+))\\s*(\\.|\\z)");

    private final String text;
    private int at;

    private ArrayText(String text) {
        this.text = text;
    }

    /** Null for NULL; 22P02 when it is no array, 0A000 for one of arrays. */
    public static List<String> elements(String text) {
        if (isVector(text)) {
            return text.isBlank() ? List.of() : List.of(text.split(" "));
        }
        return new ArrayText(text).elements();
    }

    /** Whether it is an int2vector, as the catalog has for the columns of an index: {@code 1 2}, counted from 0. */
    static boolean isVector(String text) {
        return text.chars().allMatch(c -> c == ' ' || c >= '0' && c <= '9');
    }

    /** @param elements texts, numbers and others whose text says what they are; null for NULL */
    public static String of(Iterable<?> elements) {
        StringBuilder out = new StringBuilder("{");
        for (Object element : elements) {
            out.append(out.length() == 1 ? "" : ",");
            if (element == null) {
                out.append("NULL");
            } else {
                out.append('"').append(element.toString().replace("\\", "\\\\").replace("\"", "\\\"")).append('"');
            }
        }
        return out.append('}').toString();
    }

    /** string_to_array(text, delimiter [, what stands for NULL]); a NULL delimiter stands between all characters. */
    static String split(Object[] arguments) {
        if (arguments.length < 2 || arguments.length > 3) {
            throw SqlState.INVALID_PARAMETER
                    .failure("string_to_array takes a text, a delimiter, and what stands for NULL");
        }
        String whole = arguments[0].toString();
        Stream<String> parts;
        if (arguments[1] == null || whole.isEmpty()) {
            parts = whole.codePoints().mapToObj(Character::toString);
        } else {
            String delimiter = arguments[1].toString();
            parts = delimiter.isEmpty() ? Stream.of(whole) : Stream.of(whole.split(Pattern.quote(delimiter), -1));
        }
        return parts.map(part -> arguments.length == 3 && part.equals(arguments[2]) ? "NULL" : element(part))
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** parse_ident(name): the parts of a qualified name. */
    static String identifiers(String name) {
        StringJoiner parts = new StringJoiner(",", "{", "}");
        for (Matcher next = IDENTIFIER.matcher(name); next.find();) {
            parts.add(element(next.group(1) == null
                    ? next.group(2).toLowerCase(Locale.ROOT)
                    : next.group(1).replace("\"\"", "\"")));
            if (next.group(3).isEmpty()) {
                return parts.toString();
            }
        }
        throw SqlState.INVALID_PARAMETER.failure("string is not a valid identifier: \"" + Casts.shorten(name) + "\"");
    }

    /** In quotes where it needs them. */
    static String element(String text) {
        return text.isEmpty() || text.equalsIgnoreCase("NULL")
                || text.chars().anyMatch(c -> "{},\"\\".indexOf(c) >= 0 || Character.isWhitespace(c))
                        ? '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
                        : text;
    }

    private List<String> elements() {
        List<String> elements = new ArrayList<>();
        expect('{');
        blank();
        if (peek() == '}') {
            at++;
        } else {
            do {
                elements.add(element());
                blank();
            } while (peek() == ',' && at++ >= 0);
            expect('}');
        }
        blank();
        if (at < text.length()) {
            throw malformed();
        }
        return elements;
    }

    private String element() {
        blank();
        if (peek() == '{') {
            throw SqlState.NOT_SUPPORTED.failure("arrays of arrays are not supported");
        }
        boolean quoted = peek() == '"';
        StringBuilder element = new StringBuilder();
        for (at += quoted ? 1 : 0; quoted ? peek() != '"' : ",}".indexOf(peek()) < 0; at++) {
            if (peek() == '"' || peek() == '{') {
                throw malformed();
            }
            at += peek() == '\\' ? 1 : 0;
            element.append(peek());
        }
        if (quoted) {
            at++;
            return element.toString();
        }
        String plain = element.toString().strip();
        if (plain.isEmpty()) {
            throw malformed();
        }
        return plain.equalsIgnoreCase("NULL") ? null : plain;
    }

    private void blank() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
    }

    private char peek() {
        if (at >= text.length()) {
            throw malformed();
        }
        return text.charAt(at);
    }

    private void expect(char c) {
        blank();
        if (peek() != c) {
            throw malformed();
        }
        at++;
    }

    private RuntimeException malformed() {
        return SqlState.INVALID_TEXT.failure("malformed array literal: '" + Casts.shorten(text) + "'");
    }
}
