package io.nokv.server.config;

/**
 * What a numeric field of the configuration may be.
 *
 * @param field its path, for example "grpc.port"; with the unit at its end, "Bytes" or "Millis", when it has one
 * @param whenAbsent its default, as the layer that it configures has it; 0 may be below the bounds and means that nothing is said
 */
public record Bounds(String field, long whenAbsent, long least, long most) {
    public Bounds {
        if (whenAbsent != 0 && whenAbsent < least || whenAbsent > most) {
            throw new IllegalArgumentException(
                    "internal error: the default of " + field + " is outside its allowed range");
        }
    }

    static Bounds port(String field, int whenAbsent) {
        return new Bounds(field, whenAbsent, 0, 65_535);
    }

    /** {@code value}, or the default when it is null. ConfigException naming field, value and bounds. */
    Long of(Long value) {
        if (value == null || value == whenAbsent) {
            return whenAbsent;
        }
        if (value < least || value > most) {
            throw ConfigException.ofField(field, "is " + show(value) + " and must be " + range());
        }
        return value;
    }

    /** The same for fields whose bounds are within 32 bits. */
    Integer of(Integer value) {
        return Math.toIntExact(of(value == null ? null : (Long) value.longValue()));
    }

    /** "between 1 MiB and 1 GiB". */
    String range() {
        return "between " + show(least) + " and " + show(most);
    }

    /** {@code value} with its unit. */
    public String show(long value) {
        return value < 0 || !hasUnit()
                ? Long.toString(value)
                : field.endsWith("Bytes") ? Units.showBytes(value) : Units.showMillis(value);
    }

    boolean hasUnit() {
        return field.endsWith("Bytes") || field.endsWith("Millis");
    }

    /** The amount that {@code text} names; null when it names none. ArithmeticException when it is no whole number. */
    Long parse(String text) {
        if (hasUnit()) {
            return field.endsWith("Bytes") ? Units.bytes(text) : Units.millis(text);
        }
        return text.matches("[0-9]{1,18}") ? Long.valueOf(text) : null;
    }
}
