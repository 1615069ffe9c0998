package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a sequence.
 *
 * @param owner the table whose serial or identity column it fills, and with which it is dropped
 * @param first the first value since the sequence was created or restarted
 */
public record SequenceDefinition(String name, @Nullable String owner, long start, long first, long increment,
        long min, long max, boolean cycles) {
    /** The types of sequences, from the narrowest. */
    public static final List<Column.Type> TYPES = List.of(Column.Type.SMALLINT, Column.Type.INTEGER,
            Column.Type.BIGINT);

    /** The state of a sequence. If {@code isCalled}, the value is used up. */
    public record Position(long value, boolean isCalled) {}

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
        if (first < min || first > max) {
            throw SqlState.INVALID_PARAMETER.failure(
                    "RESTART value (" + first + ") must be between MINVALUE (" + min + ") and MAXVALUE (" + max + ")");
        }
    }

    public SequenceDefinition restartedAt(long value) {
        return new SequenceDefinition(name, owner, start, value, increment, min, max, cycles);
    }

    /** Returns the sequence of an identity column whose type has changed. A bound that was the limit of the old type follows it. */
    public SequenceDefinition convertedTo(Column.Type from, Column.Type to) {
        long oldMax = largest(from);
        long newMax = largest(to);
        return new SequenceDefinition(name, owner, start, first, increment,
                min == -oldMax - 1 ? -newMax - 1 : Math.max(min, -newMax - 1),
                max == oldMax ? newMax : Math.min(max, newMax), cycles);
    }

    /** Returns the type of the values: the one whose limit is a bound, or else that of the column if it is wide enough. */
    public Column.Type type(Column.Type column) {
        return TYPES.stream().filter(type -> fits(type) && (max == largest(type) || min == -largest(type) - 1))
                .findFirst()
                .orElse(TYPES.contains(column) && fits(column) ? column : Column.Type.BIGINT);
    }

    private boolean fits(Column.Type type) {
        return max <= largest(type) && min >= -largest(type) - 1;
    }

    SequenceDefinition requireType(Column.Type type) {
        if (!fits(type)) {
            throw SqlState.INVALID_PARAMETER
                    .failure("MINVALUE or MAXVALUE is out of range for the type " + PostgresType.of(type).sqlName());
        }
        return this;
    }

    /** Returns whether this sequence can go on with the first value and the counter of its previous definition. */
    public boolean continues(SequenceDefinition old) {
        return increment == old.increment && old.first >= min && old.first <= max && cycles == old.cycles
                && (!cycles || (min == old.min && max == old.max));
    }

    /** Returns the state after {@code count} values were requested, which may be more than the sequence has. */
    public Position positionAfter(long count) {
        return count == 0
                ? new Position(first, false)
                : new Position(
                        valueAfter(!cycles && Long.compareUnsigned(count, stepsLeft()) > 0 ? stepsLeft() : count - 1),
                        true);
    }

    /** Returns the next value after a state, or the last value if the sequence is exhausted. */
    public long nextOrLast(Position position) {
        return restartedAt(Math.clamp(position.value, min, max)).positionAfter(position.isCalled ? 2 : 1).value;
    }

    private long stepsLeft() {
        return Long.divideUnsigned(increment > 0 ? max - first : first - min, Math.abs(increment));
    }

    static long largest(Column.Type type) {
        return switch (type) {
            case SMALLINT -> Short.MAX_VALUE;
            case INTEGER -> Integer.MAX_VALUE;
            case BIGINT -> Long.MAX_VALUE;
            default -> throw SqlState.INVALID_PARAMETER
                    .failure("the type of an identity column must be smallint, integer or bigint");
        };
    }

    /** Returns the value that follows {@code count} earlier ones. Fails with 2200H at the end of a sequence that does not cycle. */
    public long valueAfter(long count) {
        // The distances fit into an unsigned long.
        long step = Math.abs(increment);
        long stepsLeft = stepsLeft();
        if (Long.compareUnsigned(count, stepsLeft) <= 0) {
            return first + count * increment;
        }
        if (!cycles) {
            throw exhausted();
        }
        long period = Long.divideUnsigned(max - min, step) + 1;
        long steps = count - stepsLeft - 1;
        return (increment > 0 ? min : max) + (period == 0 ? steps : Long.remainderUnsigned(steps, period)) * increment;
    }

    /** Returns the error at the end of the sequence. */
    public SqlFailure exhausted() {
        return SqlState.SEQUENCE_EXHAUSTED.failure("nextval: reached " + (increment > 0 ? "maximum" : "minimum")
                + " value of sequence \"" + name + "\" (" + (increment > 0 ? max : min) + ")");
    }

    public SequenceDefinition ownedBy(String table, String newName) {
        return new SequenceDefinition(newName, table, start, first, increment, min, max, cycles);
    }

    public SequenceDefinition unowned() {
        return new SequenceDefinition(name, null, start, first, increment, min, max, cycles);
    }
}
