package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.SequenceOptions;

/**
 * The next definition of a sequence.
 *
 * @param restarts whether it gets a new counter
 * @param isCalled whether the first value of that counter is used up
 */
record SequenceChange(SequenceDefinition definition, boolean restarts, boolean isCalled) {
    /** Applies the options of ALTER SEQUENCE. The counter stays if possible, so that concurrent sessions cannot draw a value twice. */
    static SequenceChange of(SequenceDefinition old, Column.Type column, SequenceOptions options,
            SequenceDefinition.Position position) {
        SequenceDefinition changed = options.applyTo(old, column, position.value());
        return !options.restarts() && changed.continues(old)
                ? new SequenceChange(changed.restartedAt(old.first()), false, false)
                : new SequenceChange(changed, true, position.isCalled() && !options.restarts());
    }
}
