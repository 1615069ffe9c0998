package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.calcite.sql.type.SqlTypeName;

/** Types of PostgreSQL, by its names and OIDs: those of columns, and those in which its clients send parameters. */
public enum PostgresType {
    BOOL(16, 1, 1000, 'B', "boolean"), BYTEA(17, -1, 1001, 'U', "bytea"), CHAR(18, 1, 1002, 'Z', "\"char\""),
    NAME(19, 64, 1003, 'S', "name"), INT8(20, 8, 1016, 'N', "bigint"), INT2(21, 2, 1005, 'N', "smallint"),
    INT4(23, 4, 1007, 'N', "integer"), TEXT(25, -1, 1009, 'S', "text"), OID(26, 4, 1028, 'N', "oid"),
    JSON(114, -1, 199, 'U', "json"), FLOAT4(700, 4, 1021, 'N', "real"), FLOAT8(701, 8, 1022, 'N', "double precision"),
    UNKNOWN(705, -2, 0, 'X', "unknown"), BPCHAR(1042, -1, 1014, 'S', "character"),
    VARCHAR(1043, -1, 1015, 'S', "character varying"), DATE(1082, 4, 1182, 'D', "date"),
    TIME(1083, 8, 1183, 'D', "time without time zone"), TIMESTAMP(1114, 8, 1115, 'D', "timestamp without time zone"),
    TIMESTAMPTZ(1184, 8, 1185, 'D', "timestamp with time zone"), NUMERIC(1700, -1, 1231, 'N', "numeric"),
    INTERVAL(1186, 16, 1187, 'T', "interval"), JSONB(3802, -1, 3807, 'U', "jsonb"),
    INT2VECTOR(22, -1, 0, 'A', "int2vector"), OIDVECTOR(30, -1, 0, 'A', "oidvector"),
    REGPROC(24, 4, 1008, 'N', "regproc"),
    REGPROCEDURE(2202, 4, 2207, 'N', "regprocedure"), REGCLASS(2205, 4, 2210, 'N', "regclass"),
    REGTYPE(2206, 4, 2211, 'N', "regtype"),
    REGNAMESPACE(4089, 4, 4090, 'N', "regnamespace"), REGROLE(4096, 4, 4097, 'N', "regrole"),
    UUID(2950, 16, 2951, 'U', "uuid"), RECORD(2249, -1, 2287, 'P', "record"), TRIGGER(2279, 4, 0, 'P', "trigger");

    private static final Map<Integer, PostgresType> BY_OID = Arrays.stream(values())
            .collect(Collectors.toUnmodifiableMap(PostgresType::oid, Function.identity()));

    private final int oid;
    private final int size;
    private final int array;
    private final char category;
    private final String sqlName;

    PostgresType(int oid, int size, int array, char category, String sqlName) {
        this.oid = oid;
        this.size = size;
        this.array = array;
        this.category = category;
        this.sqlName = sqlName;
    }

    public int oid() {
        return oid;
    }

    /** Bytes; negative when they differ. */
    public int size() {
        return size;
    }

    /** OID of arrays of them; 0: there are none. */
    public int array() {
        return array;
    }

    public char category() {
        return category;
    }

    /** As SQL names it. */
    public String sqlName() {
        return sqlName;
    }

    /** Null when it is none of these. */
    public static PostgresType of(int oid) {
        return BY_OID.get(oid);
    }

    public static PostgresType of(Column.Type type) {
        return switch (type) {
            case BOOLEAN -> BOOL;
            case INTEGER -> INT4;
            case BIGINT -> INT8;
            case DOUBLE -> FLOAT8;
            case DECIMAL -> NUMERIC;
            case VARCHAR -> VARCHAR;
            case VARBINARY -> BYTEA;
            case TIMESTAMP -> TIMESTAMPTZ;
            case DATE -> DATE;
            case TIME -> TIME;
            case NULL, TEXT, ENUM -> TEXT;
            case SMALLINT -> INT2;
            case REAL -> FLOAT4;
            case LOCAL_TIMESTAMP -> TIMESTAMP;
            case OID, NAME, CHAR, INTERVAL, JSON, JSONB, INT2VECTOR, OIDVECTOR, REGPROC, REGPROCEDURE, REGCLASS,
                    REGTYPE, REGNAMESPACE, REGROLE, UUID, RECORD ->
                valueOf(type.name());
            default ->
                throw new IllegalArgumentException(type + " is an array type, but a scalar type is required here");
        };
    }

    public static PostgresType of(SqlTypeName type) {
        return switch (type) {
            case BOOLEAN -> BOOL;
            case INTEGER -> INT4;
            case BIGINT -> INT8;
            case VARBINARY -> BYTEA;
            case TIMESTAMP -> TIMESTAMPTZ;

            default -> VARCHAR;
        };
    }

    /** Returns the name of a type in pg_type. That of an array is its element's with a leading underscore. */
    public static String nameOf(Column.Type type) {
        return type.name().endsWith("_ARRAY") ? "_" + nameOf(type.element()) : of(type).name().toLowerCase(Locale.ROOT);
    }

    /** As pg_attribute.atttypmod has it; -1 when the type says all. */
    public static int modifier(Column.Type type, int precision, int scale) {
        return switch (type) {
            case VARCHAR -> precision > 0 ? precision + 4 : -1;
            case DECIMAL -> precision > 0 ? (precision << 16 | (scale & 0x7FF)) + 4 : -1;
            default -> -1;
        };
    }

    /** Returns the scale of a NUMERIC from its modifier minus 4. The lowest 11 bits hold it with its sign. */
    public static int numericScale(int packed) {
        return packed << 21 >> 21;
    }

}
