package io.nokv.jdbc;

import java.math.BigDecimal;
import java.sql.Array;
import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.calcite.avatica.Meta;

/** The types whose values the server sends as PostgreSQL's texts, with the JDBC type and the Java class that pgJDBC gives each. */
enum TextType {
    BOOL(Types.BIT, Boolean.class), INT2(Types.SMALLINT, Integer.class), INT4(Types.INTEGER, Integer.class),
    INT8(Types.BIGINT, Long.class), OID(Types.BIGINT, Long.class), FLOAT4(Types.REAL, Float.class),
    FLOAT8(Types.DOUBLE, Double.class), NUMERIC(Types.NUMERIC, BigDecimal.class), TEXT(Types.VARCHAR, String.class),
    VARCHAR(Types.VARCHAR, String.class), NAME(Types.VARCHAR, String.class), CHAR(Types.CHAR, String.class),
    BPCHAR(Types.CHAR, String.class),
    BYTEA(Types.BINARY, byte[].class), DATE(Types.DATE, Date.class), TIME(Types.TIME, Time.class),
    TIMESTAMP(Types.TIMESTAMP, Timestamp.class), TIMESTAMPTZ(Types.TIMESTAMP, Timestamp.class),
    UUID(Types.OTHER, java.util.UUID.class), ARRAY(Types.ARRAY, Array.class), OTHER(Types.OTHER, String.class);

    /** The class name with which the server marks such a column. */
    static final String TEXT_FORM = "nokv:text";
    private static final Map<String, TextType> BY_NAME = Arrays.stream(values())
            .collect(Collectors.toMap(type -> type.name().toLowerCase(Locale.ROOT), type -> type));

    final int jdbcType;
    final Class<?> javaClass;

    TextType(int jdbcType, Class<?> javaClass) {
        this.jdbcType = jdbcType;
        this.javaClass = javaClass;
    }

    /** Returns whether the rows of a result are texts. */
    static boolean isUsedBy(Meta.Signature signature) {
        return !signature.columns.isEmpty() && TEXT_FORM.equals(signature.columns.get(0).columnClassName);
    }

    /** Returns the type with a name of {@code pg_type}. */
    static TextType named(String name) {
        return name.startsWith("_") ? ARRAY : BY_NAME.getOrDefault(name, OTHER);
    }

    /** Converts the text of a value that is no array to the {@link #javaClass}. A timestamp without an offset is in {@code zone}. */
    Object parse(String text, ZoneId zone) {
        return switch (this) {
            case BOOL -> text.equals("t");
            case INT2, INT4 -> Integer.valueOf(text);
            case INT8, OID -> Long.valueOf(text);
            case FLOAT4 -> Float.valueOf(text);
            case FLOAT8 -> Double.valueOf(text);
            case NUMERIC -> new BigDecimal(text);
            case BYTEA -> HexFormat.of().parseHex(text, 2, text.length());
            case DATE -> TimeFields.parse(text).toDate(ZoneId.systemDefault());
            case TIME -> TimeFields.parse(text).toTime(ZoneId.systemDefault());
            case TIMESTAMP, TIMESTAMPTZ -> TimeFields.parse(text).toTimestamp(zone);
            case UUID -> java.util.UUID.fromString(text);
            case TEXT, VARCHAR, NAME, CHAR, BPCHAR, ARRAY, OTHER -> text;
        };
    }

    /** Converts the text of an array whose elements have this type. */
    Object[] parseArray(String text, ZoneId zone) {
        return this == INT2
                ? ArrayReader.read(text, Short.class, Short::valueOf)
                : ArrayReader.read(text, javaClass, element -> parse(element, zone));
    }
}
