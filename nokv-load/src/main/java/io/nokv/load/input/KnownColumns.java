package io.nokv.load.input;

import java.util.List;
import java.util.Locale;

/** The caller's knowledge of column names, by which a reader finds the header and the delimiter. */
public interface KnownColumns {
    /** Returns whether a row with these cells is a header. */
    boolean isHeader(List<String> cells);

    /** Returns the extended attribute that a column becomes, such as user.image_width for "ImageWidth". */
    static String attributeName(String column, int index) {
        if (isAttributeName(column)) {
            return column;
        }
        String words = column.replaceAll("(?<=[\\p{Ll}\\d])(?=\\p{Lu})|(?<=\\p{Lu})(?=\\p{Lu}\\p{Ll})", "_")
                .toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{M}\\p{N}]+", "_").replaceAll("^_|_$", "");
        return "user."
                + (normalize(column).equals("etag") ? "etag" : words.isEmpty() ? "column_" + (index + 1) : words);
    }

    static boolean isAttributeName(String name) {
        return name.matches("(user|trusted|security|system)\\..+");
    }

    /** Returns a column name in lower case and without punctuation, so that "Last Modified" equals "last_modified". */
    static String normalize(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
    }
}
