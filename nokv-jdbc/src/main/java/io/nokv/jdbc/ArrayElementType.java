package io.nokv.jdbc;

import java.math.BigDecimal;
import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The Java form of array elements, which the server sends in PostgreSQL's text form. */
enum ArrayElementType {
    BOOLEAN(Types.BOOLEAN, Boolean.class, "t"::equals, "BOOL"),
    SMALLINT(Types.SMALLINT, Short.class, Short::valueOf, "INT2"),
    INTEGER(Types.INTEGER, Integer.class, Integer::valueOf, "INT", "INT4"),
    BIGINT(Types.BIGINT, Long.class, Long::valueOf, "INT8"),
    REAL(Types.REAL, Float.class, Float::valueOf, "FLOAT4"),
    DOUBLE(Types.DOUBLE, Double.class, Double::valueOf, "FLOAT8", "FLOAT", "DOUBLE PRECISION"),
    DECIMAL(Types.DECIMAL, BigDecimal.class, BigDecimal::new, "NUMERIC"),
    VARCHAR(Types.VARCHAR, String.class, text -> text, "TEXT"),
    VARBINARY(Types.VARBINARY, byte[].class, text -> HexFormat.of().parseHex(text, 2, text.length()), "BYTEA"),
    TIMESTAMP(Types.TIMESTAMP, Timestamp.class, ArrayElementType::timestamp, "TIMESTAMPTZ"),
    DATE(Types.DATE, Date.class, text -> SessionTimes.date(date(text), null)),
    TIME(Types.TIME, Time.class, text -> SessionTimes.time(millisOfDay(text), null)),
    OTHER(Types.OTHER, String.class, text -> text);

    final int jdbcType;
    final Class<?> javaClass;
    @SuppressWarnings("ImmutableEnumChecker")
    final Function<String, Object> parser;
    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> aliases;

    ArrayElementType(int jdbcType, Class<?> javaClass, Function<String, Object> parser, String... aliases) {
        this.jdbcType = jdbcType;
        this.javaClass = javaClass;
        this.parser = parser;
        this.aliases = List.of(aliases);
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

    private static LocalDate date(String text) {
        String[] fields = text.split("[- ]", -1);
        int year = Integer.parseInt(fields[0]);
        return LocalDate.of(text.endsWith(" BC") ? 1 - year : year, Integer.parseInt(fields[1]),
                Integer.parseInt(fields[2]));
    }

    private static long millisOfDay(String text) {
        String[] fields = text.split(":", -1);
        return Long.parseLong(fields[0]) * 3_600_000 + Long.parseLong(fields[1]) * 60_000
                + new BigDecimal(fields[2]).movePointRight(3).longValue();
    }

    private static Timestamp timestamp(String text) {
        String time = text.split(" ", -1)[1];
        int offset = Math.max(time.indexOf('+'), time.indexOf('-'));
        LocalDateTime local = date(text).atTime(LocalTime.parse(time.substring(0, offset)));
        return Timestamp.from(local.toInstant(ZoneOffset.of(time.substring(offset))));
    }
}
