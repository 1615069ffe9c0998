package io.nokv.sql.type;

import io.netty.buffer.ByteBuf;
import io.nokv.sql.api.Column;
import java.sql.Types;
import java.time.ZoneId;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;

/** The definition of a SQL type: its representation in the planner, its order, and its forms in both protocols. No method accepts NULL. */
public interface DataType {
    Column.Type id();

    /** Returns the OID that describes the type to clients of PostgreSQL. */
    int oid();

    /** Returns the length of the binary form, or -1 if it varies. */
    default int size() {
        return -1;
    }

    /** Returns the planner's type, which is NOT NULL and has no length or precision. */
    default RelDataType relType(RelDataTypeFactory types) {
        return NamedType.standard(types, id());
    }

    /** Returns PostgreSQL's text form. */
    String format(Object value, ZoneId zone);

    /** Parses PostgreSQL's text form, or fails with an SQLSTATE of class 22. */
    Object parse(String text, ZoneId zone);

    /** Writes PostgreSQL's binary form, without its length. */
    void write(Object value, ByteBuf out);

    /**
     * Reads PostgreSQL's binary form from a buffer that holds exactly one value.
     *
     * @throws IndexOutOfBoundsException if the buffer is too short
     */
    Object read(ByteBuf in);

    int compare(Object a, Object b);

    /** Returns a hash code that is equal for values that compare as equal. */
    default int hash(Object value) {
        return value.hashCode();
    }

    /** Returns the type as which JDBC clients receive the values. A type that JDBC lacks is sent as text. */
    default Column.Type jdbcCarrier() {
        return Column.Type.VARCHAR;
    }

    /** Returns the constant of {@link Types} for a type that is sent as text. */
    default int jdbcType() {
        return Types.OTHER;
    }

    /** Converts a value to one of the {@link #jdbcCarrier}. */
    default Object toJdbc(Object value, ZoneId zone) {
        return format(value, zone);
    }
}
