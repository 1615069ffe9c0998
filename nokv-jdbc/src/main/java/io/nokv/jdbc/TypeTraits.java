package io.nokv.jdbc;

import java.util.Set;
import org.apache.calcite.avatica.ColumnMetaData;

/**
 * The sizes and properties that pgJDBC reports for a type. An array has those of its elements.
 *
 * @param name as in {@code pg_type}
 * @param modifier as in {@code pg_attribute.atttypmod}
 */
record TypeTraits(String name, int modifier) {
    static final int NO_MODIFIER = -1;
    private static final int UNLIMITED = Integer.MAX_VALUE;
    /** The difference between a modifier and the length that it encodes. */
    private static final int MODIFIER_OFFSET = 4;
    private static final int DEFAULT_TIME_DIGITS = 6;
    private static final int MAX_NUMERIC_CHARACTERS = 131_089;
    private static final Set<String> SIGNED = Set.of("int2", "int4", "int8", "float4", "float8", "numeric");
    private static final Set<String> TIMES = Set.of("time", "timestamp", "timestamptz", "interval");

    /** Returns the traits of a result's column, with the modifier that the PostgreSQL port sends for it. */
    static TypeTraits of(ColumnMetaData column) {
        String name = column.type.name;
        boolean isLimited = column.precision > 0 && column.precision != UNLIMITED;
        if (isLimited && name.equals("numeric")) {
            return new TypeTraits(name, (column.precision << Short.SIZE | (column.scale & 0x7FF)) + MODIFIER_OFFSET);
        }
        return new TypeTraits(name,
                isLimited && name.equals("varchar") ? column.precision + MODIFIER_OFFSET : NO_MODIFIER);
    }

    private String element() {
        // pgJDBC does not know the elements of this one array type.
        return name.startsWith("_") && !name.equals("_interval") ? name.substring(1) : name;
    }

    int jdbcType() {
        return TextType.named(name).jdbcType;
    }

    /** Returns the name for a column whose values come from a sequence. */
    String serialName() {
        return switch (name) {
            case "int2" -> "smallserial";
            case "int4" -> "serial";
            case "int8" -> "bigserial";
            default -> name;
        };
    }

    boolean isSigned() {
        return SIGNED.contains(element());
    }

    boolean isCaseSensitive() {
        return !isSigned() && !TIMES.contains(element()) && !Set.of("oid", "bool", "date").contains(element());
    }

    int precision() {
        return switch (element()) {
            case "int2" -> 5;
            case "int4" -> 10;
            case "int8" -> 19;
            case "float4", "float8" -> scale();
            case "numeric" -> modifier == NO_MODIFIER ? 0 : (modifier - MODIFIER_OFFSET) >> Short.SIZE;
            default -> displaySize();
        };
    }

    int scale() {
        return switch (element()) {
            case "float4" -> 8;
            case "float8" -> 17;
            case "numeric" -> modifier == NO_MODIFIER ? 0 : (modifier - MODIFIER_OFFSET) & 0xFFFF;
            case "time", "timestamp", "timestamptz", "interval" ->
                modifier == NO_MODIFIER ? DEFAULT_TIME_DIGITS : modifier & 0xFFFF;
            default -> 0;
        };
    }

    int displaySize() {
        return switch (element()) {
            case "bool", "char" -> 1;
            case "int2" -> 6;
            case "oid" -> 10;
            case "int4" -> 11;
            case "int8" -> 20;
            case "float4" -> 15;
            case "float8" -> 25;
            case "numeric" ->
                modifier == NO_MODIFIER ? MAX_NUMERIC_CHARACTERS : 1 + precision() + (scale() == 0 ? 0 : 1);
            case "varchar", "bpchar" -> modifier == NO_MODIFIER ? UNLIMITED : modifier - MODIFIER_OFFSET;
            case "date" -> 13;
            case "time" -> 8 + fractionSize();
            case "timestamp" -> 22 + fractionSize();
            case "timestamptz" -> 28 + fractionSize();
            case "interval" -> 49;
            default -> UNLIMITED;
        };
    }

    private int fractionSize() {
        return scale() == 0 ? 0 : 1 + Math.max(2, scale());
    }

    int maxPrecision() {
        return switch (element()) {
            case "numeric" -> 1_000;
            case "varchar", "bpchar" -> 10_485_760;
            default -> TIMES.contains(element()) ? DEFAULT_TIME_DIGITS : 0;
        };
    }
}
