package io.nokv.sql.catalog;

import io.nokv.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a temporary sequence.
 *
 * @param owner the table whose serial or identity column it fills, and with which it is dropped
 */
public record SequenceDefinition(String name, @Nullable String owner, long start, long increment, long min, long max,
        boolean cycles) {
    public SequenceDefinition {
        if (increment == 0) {
            throw SqlState.INVALID_PARAMETER.failure("INCREMENT must not be zero");
        }
        if (min >= max) {
            throw SqlState.INVALID_PARAMETER.failure("MINVALUE (" + min + ") must be less than MAXVALUE (" + max + ")");
        }
        if (start < min || start > max) {
            throw SqlState.INVALID_PARAMETER.failure(
                    "START value (" + start + ") must be between MINVALUE (" + min + ") and MAXVALUE (" + max + ")");
        }
    }

    public SequenceDefinition ownedBy(String table, String newName) {
        return new SequenceDefinition(newName, table, start, increment, min, max, cycles);
    }
}
