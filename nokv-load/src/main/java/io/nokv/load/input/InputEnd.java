package io.nokv.load.input;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The signs that a file is incomplete, which its reader has collected up to the end.
 *
 * @param lastColumn the column that the last row ends with, or -1 if it is unknown
 * @param shortfall a description of evidence that rows are missing, or null
 * @param unlisted the rows of the directories whose entries the listing omits
 */
public record InputEnd(Terminator terminator, int lastColumn, @Nullable String shortfall, List<Row> unlisted) {
    static final InputEnd COMPLETE = new InputEnd(Terminator.PRESENT, -1, null, List.of());

    /** The state of the line break or NUL after the last row. */
    public enum Terminator {
        PRESENT,
        /** It is absent, which the format allows. */
        OMITTED,
        /** It is absent, although the program that writes the format always prints it. */
        MISSING
    }

    /** Returns the shortfall of a listing that states its number of entries, or null if it has them all. */
    public static @Nullable String shortfall(long stated, long found) {
        return found < stated ? "the input announces " + stated + " entries, but has only " + found : null;
    }
}
