package io.nokv.jdbc;

import java.math.BigDecimal;
import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.List;
import java.util.Locale;

/** The type of an array's elements, with its names and its Java class. */
enum ArrayElementType {
    BOOLEAN(Types.BOOLEAN, Boolean.class, "BOOL"),
    SMALLINT(Types.SMALLINT, Short.class, "INT2"),
    INTEGER(Types.INTEGER, Integer.class, "INT4", "INT"),
    BIGINT(Types.BIGINT, Long.class, "INT8"),
    REAL(Types.REAL, Float.class, "FLOAT4"),
    DOUBLE(Types.DOUBLE, Double.class, "FLOAT8", "FLOAT", "DOUBLE PRECISION"),
    DECIMAL(Types.DECIMAL, BigDecimal.class, "NUMERIC"),
    VARCHAR(Types.VARCHAR, String.class, "TEXT"),
    VARBINARY(Types.VARBINARY, byte[].class, "BYTEA"),
    TIMESTAMP(Types.TIMESTAMP, Timestamp.class, "TIMESTAMPTZ"),
    DATE(Types.DATE, Date.class),
    TIME(Types.TIME, Time.class),
    OTHER(Types.OTHER, String.class);

    final int jdbcType;
    private final Class<?> javaClass;
    /** The first is the name in {@code pg_type}. */
    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> aliases;

    ArrayElementType(int jdbcType, Class<?> javaClass, String... aliases) {
        this.jdbcType = jdbcType;
        this.javaClass = javaClass;
        this.aliases = List.of(aliases);
    }

    /** Returns the name in {@code pg_type} for a name in SQL or in PostgreSQL. */
    static String postgresName(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        List<String> aliases = named(name).aliases;
        return TextType.named(lower) != TextType.OTHER || aliases.isEmpty()
                ? lower
                : aliases.get(0).toLowerCase(Locale.ROOT);
    }

    /** Returns the type with this name in SQL or in PostgreSQL, or OTHER. */
    static ArrayElementType named(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        for (ArrayElementType type : values()) {
            if (type.name().equals(upper) || type.aliases.contains(upper)) {
                return type;
            }
        }
        return OTHER;
    }

    /** Returns the type of elements of this class, or OTHER. */
    static ArrayElementType of(Class<?> elementClass) {
        for (ArrayElementType type : values()) {
            if (type.javaClass == elementClass) {
                return type;
            }
        }
        return OTHER;
    }
}
