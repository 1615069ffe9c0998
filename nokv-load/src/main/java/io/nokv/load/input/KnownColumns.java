package io.nokv.load.input;

import java.util.List;
import java.util.Locale;

/** The caller's knowledge of column names, by which a reader finds the header and the delimiter. */
public interface KnownColumns {
    /** Returns whether a row with these cells is a header. */
    boolean isHeader(List<String> cells);

    /** Returns a column name in lower case and without punctuation, so that "Last Modified" equals "last_modified". */
    static String normalize(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
    }
}
