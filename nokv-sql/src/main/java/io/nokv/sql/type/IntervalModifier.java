package io.nokv.sql.type;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The restrictions of an interval type, as in {@code interval day to second(3)}.
 *
 * @param first YEAR if the fields are not restricted
 * @param last SECOND if the fields are not restricted
 * @param digits the digits of a second's fraction, or -1
 */
public record IntervalModifier(TimeField first, TimeField last, int digits) {
    /** The bits of the fields in the upper half of PostgreSQL's type modifier. */
    private static final Map<TimeField, Integer> BITS = Map.of(TimeField.MONTH, 1 << 1, TimeField.YEAR, 1 << 2,
            TimeField.DAY, 1 << 3, TimeField.HOUR, 1 << 10, TimeField.MINUTE, 1 << 11, TimeField.SECOND, 1 << 12);
    private static final int ALL_FIELDS = 0x7FFF;

    public static IntervalModifier ofDigits(int digits) {
        return new IntervalModifier(TimeField.YEAR, TimeField.SECOND, digits);
    }

    /** Decodes PostgreSQL's type modifier. One without any field restricts nothing. */
    public static IntervalModifier unpack(int packed) {
        List<TimeField> fields = BITS.entrySet().stream().filter(bit -> ((packed >> Short.SIZE) & bit.getValue()) != 0)
                .map(Map.Entry::getKey).sorted(Comparator.reverseOrder()).toList();
        return fields.isEmpty()
                ? ofDigits(-1)
                : new IntervalModifier(fields.getFirst(), fields.getLast(), (short) packed);
    }

    /** Returns whether PostgreSQL has these fields, so that they can be packed. */
    public boolean isStandard() {
        return BITS.containsKey(first) && BITS.containsKey(last);
    }

    public boolean hasFields() {
        return first != TimeField.YEAR || last != TimeField.SECOND;
    }

    public int pack() {
        int fields = BITS.entrySet().stream()
                .filter(bit -> bit.getKey().compareTo(first) <= 0 && bit.getKey().compareTo(last) >= 0)
                .mapToInt(Map.Entry::getValue).sum();
        return ((hasFields() ? fields : ALL_FIELDS) << Short.SIZE) | (Math.min(digits, 6) & 0xFFFF);
    }

    /** Returns a value without the fields after the last one. */
    public Interval restrict(Interval value) {
        if (last.compareTo(TimeField.SECOND) > 0) {
            return value.truncate(last == TimeField.WEEK ? TimeField.DAY : last);
        }
        return digits < 0 || digits >= 6 ? value : value.roundSeconds(digits);
    }

    public String typeName() {
        String fields = hasFields() ? " " + first + (first == last ? "" : " to " + last) : "";
        return "interval" + fields.toLowerCase(Locale.ROOT) + (digits < 0 ? "" : "(" + digits + ")");
    }
}
