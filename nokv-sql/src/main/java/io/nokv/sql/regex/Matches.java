package io.nokv.sql.regex;

import org.jspecify.annotations.Nullable;

/** The successive matches of a regular expression in one text. Used by one thread. */
public interface Matches {
    /** Moves to the next match, and returns false if there is none. */
    boolean find();

    /** Returns whether the text has any match. Call it instead of {@link #find}. */
    boolean exists();

    int start();

    int end();

    int groupCount();

    /** Returns the text of a group, or null if it is not part of the match. Group 0 is the whole match. */
    @Nullable
    String group(int number);
}
