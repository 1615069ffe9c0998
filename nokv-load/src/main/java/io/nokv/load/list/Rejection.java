package io.nokv.load.list;

/**
 * A row that cannot be loaded.
 *
 * @param place the file, line and column, as far as they are known; empty for a key of a bucket
 * @param path the path as the row has it, or empty if it is unknown
 */
public record Rejection(Kind kind, String place, String path, String cause) {
    /** The reasons for rejecting a row. */
    public enum Kind {
        /** The row cannot be split into values. */
        MALFORMED,
        /** A value is invalid for its field. */
        INVALID_VALUE,
        /** No tree can hold the path. */
        INVALID_PATH,
        /** The path contradicts another row, or an entry of the namespace. */
        CONFLICT
    }

    public String message() {
        return place.isEmpty() ? cause : place + ": " + cause;
    }
}
