package io.nokv.sql.pgcatalog;

import io.nokv.sql.api.SqlFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The quoting of names and string constants in SQL text. */
public final class Identifiers {
    private static final Pattern PLAIN = Pattern.compile("[a-z_][a-z0-9_]*+");
    private static final Pattern PART = Pattern
            .compile("\\s*+(?:\"((?:[^\"]++|\"\")++)\"|([^\\s.\"]++))\\s*+(\\.|\\z)");

    private Identifiers() {}

    /** Quotes a name unless it would be read back unchanged without quotes. */
    public static String quote(String name) {
        return PLAIN.matcher(name).matches() && !Keywords.needsQuotes(name)
                ? name
                : "\"" + name.replace("\"", "\"\"") + "\"";
    }

    public static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /**
     * Splits a qualified name, removes quotes, and folds unquoted parts to lower case.
     *
     * @throws SqlFailure 42602 if the text is not a name
     */
    public static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        Matcher part = PART.matcher(text);
        while (part.lookingAt()) {
            parts.add(part.group(1) != null
                    ? part.group(1).replace("\"\"", "\"")
                    : part.group(2).toLowerCase(Locale.ROOT));
            if (part.group(3).isEmpty()) {
                return parts;
            }
            part.region(part.end(), text.length());
        }
        throw new SqlFailure("42602", "INVALID_NAME_SYNTAX", "invalid name syntax", null);
    }
}
