package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The options of CREATE SEQUENCE, of ALTER SEQUENCE, or of an identity column. Null means that an option is not given.
 *
 * @param numbers by keyword; the value is empty for NO MINVALUE, NO MAXVALUE and a plain RESTART
 * @param name the lower-case name after SEQUENCE NAME or RENAME TO
 * @param ownedBy the parts of the column's qualified name
 */
public record SequenceOptions(Column.@Nullable Type type, Map<String, OptionalLong> numbers, @Nullable Boolean cycles,
        @Nullable String name, @Nullable List<String> ownedBy) {
    public static final SequenceOptions NONE = new SequenceOptions(null, Map.of(), null, null, null);

    /** Returns these options with a type, unless they have one. */
    public SequenceOptions orType(Column.Type other) {
        return type != null ? this : new SequenceOptions(other, numbers, cycles, name, ownedBy);
    }

    public boolean restarts() {
        return numbers.containsKey("RESTART");
    }

    /** Returns a new sequence. The arguments apply unless an option overrides them. */
    public SequenceDefinition create(String defaultName, Column.Type defaultType) {
        Column.Type of = Objects.requireNonNullElse(type, defaultType);
        long increment = number("INCREMENT", 1);
        long min = min(of, increment);
        long max = max(of, increment);
        long start = number("START", increment > 0 ? min : max);
        return new SequenceDefinition(Objects.requireNonNullElse(name, defaultName), null, start,
                number("RESTART", start), increment, min, max, Boolean.TRUE.equals(cycles)).requireType(of);
    }

    /** Returns a changed sequence, whose first value is {@code position} unless it restarts. */
    public SequenceDefinition applyTo(SequenceDefinition old, Column.Type column, long position) {
        Column.Type from = old.type(column);
        Column.Type to = Objects.requireNonNullElse(type, from);
        long oldLimit = SequenceDefinition.largest(from);
        long newLimit = SequenceDefinition.largest(to);
        long increment = number("INCREMENT", old.increment());
        long min = numbers.containsKey("MINVALUE")
                ? min(to, increment)
                : old.min() == -oldLimit - 1 ? -newLimit - 1 : old.min();
        long max = numbers.containsKey("MAXVALUE") ? max(to, increment) : old.max() == oldLimit ? newLimit : old.max();
        long start = number("START", old.start());
        return new SequenceDefinition(Objects.requireNonNullElse(name, old.name()), old.owner(), start,
                restarts() ? number("RESTART", start) : position, increment, min, max,
                cycles == null ? old.cycles() : cycles).requireType(to);
    }

    private long min(Column.Type of, long increment) {
        return number("MINVALUE", increment > 0 ? 1 : -SequenceDefinition.largest(of) - 1);
    }

    private long max(Column.Type of, long increment) {
        return number("MAXVALUE", increment > 0 ? SequenceDefinition.largest(of) : -1);
    }

    private long number(String keyword, long otherwise) {
        return numbers.getOrDefault(keyword, OptionalLong.empty()).orElse(otherwise);
    }
}
