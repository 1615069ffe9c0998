package io.nokv.sql.api;

import java.util.List;

/**
 * A column of a result or of a table.
 *
 * @param label as the query names it
 * @param table table it comes from, or empty
 * @param precision length for VARCHAR and VARBINARY, fraction digits for TIMESTAMP, digits for DECIMAL, else 0
 * @param enumName the enum type whose labels a column of text or of text arrays has, or empty
 * @param origin null unless it is a column of a result that shows a column of a table unchanged
 */
public record Column(String label, String table, Type type, int precision, int scale, boolean nullable,
        String remarks, String enumName, Origin origin) {
    /**
     * A column of a table, as the system catalog has it.
     *
     * @param number counts from 1
     * @param isNumbered whether it is a serial or identity column
     */
    public record Origin(long oid, String table, int number, String column, boolean isNumbered) {}

    public Column(String label, String table, Type type, int precision, int scale, boolean nullable, String remarks) {
        this(label, table, type, precision, scale, nullable, remarks, "", null);
    }

    public Column withLabel(String other) {
        return new Column(other, table, type, precision, scale, nullable, remarks, enumName, origin);
    }

    /** Returns whether two results have the same columns, apart from their origins. */
    public static boolean areAlike(List<Column> first, List<Column> second) {
        return withoutOrigins(first).equals(withoutOrigins(second));
    }

    private static List<Column> withoutOrigins(List<Column> columns) {
        return columns.stream().map(c -> new Column(c.label, c.table, c.type, c.precision, c.scale, c.nullable,
                c.remarks, c.enumName, null)).toList();
    }

    /** How values travel in rows and parameters. */
    public enum Type {
        /** Boolean */
        BOOLEAN,
        /** Integer */
        INTEGER,
        /** Long */
        BIGINT,
        /** Double */
        DOUBLE,
        /** java.math.BigDecimal */
        DECIMAL,
        /** String */
        VARCHAR,
        /** byte[] */
        VARBINARY,
        /** Long: milliseconds since the epoch, UTC */
        TIMESTAMP,
        /** Integer: days since the epoch */
        DATE,
        /** Integer: milliseconds of the day */
        TIME,
        /** always null */
        NULL,
        /** Integer */
        SMALLINT,
        /** Double, with a value that a float can hold */
        REAL,
        /** Long: an object identifier of PostgreSQL's catalog */
        OID,
        /** String: PostgreSQL's text */
        TEXT,
        /** String: a name in PostgreSQL's catalog */
        NAME,
        /** String: PostgreSQL's one-byte "char" */
        CHAR,
        /** Long: a time without a zone, in milliseconds since 1970-01-01 00:00 */
        LOCAL_TIMESTAMP,
        /** An OID that is shown as the name of its object; see io.nokv.sql.type.ObjectNameType */
        REGCLASS, REGTYPE, REGPROC, REGPROCEDURE, REGNAMESPACE, REGROLE,
        // The values of the remaining types are of io.nokv.sql.type.Datum.
        INTERVAL, JSON, JSONB, BOOLEAN_ARRAY(BOOLEAN), SMALLINT_ARRAY(SMALLINT), INTEGER_ARRAY(INTEGER),
        BIGINT_ARRAY(BIGINT), OID_ARRAY(OID), REAL_ARRAY(REAL), DOUBLE_ARRAY(DOUBLE), DECIMAL_ARRAY(DECIMAL),
        VARCHAR_ARRAY(VARCHAR), TEXT_ARRAY(TEXT), NAME_ARRAY(NAME), CHAR_ARRAY(CHAR), VARBINARY_ARRAY(VARBINARY),
        TIMESTAMP_ARRAY(TIMESTAMP), LOCAL_TIMESTAMP_ARRAY(LOCAL_TIMESTAMP), DATE_ARRAY(DATE), TIME_ARRAY(TIME),
        INTERVAL_ARRAY(INTERVAL), JSON_ARRAY(JSON), JSONB_ARRAY(JSONB), INT2VECTOR(SMALLINT), OIDVECTOR(OID),
        REGCLASS_ARRAY(REGCLASS), REGTYPE_ARRAY(REGTYPE), REGPROC_ARRAY(REGPROC), REGPROCEDURE_ARRAY(REGPROCEDURE),
        REGNAMESPACE_ARRAY(REGNAMESPACE), REGROLE_ARRAY(REGROLE), UUID, UUID_ARRAY(UUID), RECORD, RECORD_ARRAY(RECORD),
        /** The values of enum types inside a plan. Results and parameters have them as text. */
        ENUM, ENUM_ARRAY(ENUM);

        private final Type element;

        Type() {
            this(null);
        }

        Type(Type element) {
            this.element = element;
        }

        /** Returns the type of an array's elements, or null if this is not an array type. */
        public Type element() {
            return element;
        }

        /** Returns whether the values or their elements have a time of day. One with a fraction of a millisecond is a BigDecimal. */
        public boolean hasTimes() {
            return element != null ? element.hasTimes() : this == TIMESTAMP || this == LOCAL_TIMESTAMP || this == TIME;
        }

        /** Returns the type in which clients send and receive the values. */
        public Type external() {
            return this == ENUM ? TEXT : this == ENUM_ARRAY ? TEXT_ARRAY : this;
        }

        /** Returns whether this is {@code regclass} or one of its relatives. */
        public boolean isObjectName() {
            return compareTo(REGCLASS) >= 0 && compareTo(REGROLE) <= 0;
        }

        /** Returns whether this is an array of {@code regclass} or of one of its relatives. */
        public boolean hasObjectNames() {
            return element != null && element.isObjectName();
        }

        /** Returns the array type with these elements. An array of arrays has the type of its rows, and one of NULLs holds text. */
        public Type array() {
            return element != null ? this : this == NULL ? VARCHAR_ARRAY : valueOf(name() + "_ARRAY");
        }
    }
}
