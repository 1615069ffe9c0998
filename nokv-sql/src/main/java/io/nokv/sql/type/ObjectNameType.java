package io.nokv.sql.type;

import io.netty.buffer.ByteBuf;
import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import java.time.ZoneId;

/**
 * {@code regclass} or one of its relatives. Inside a plan a value is the OID, as a Long. In a result it is a {@link Named}, because its text form
 * is the object's name.
 */
public record ObjectNameType(Column.Type id, int oid) implements DataType {
    /** An OID with the name of its object. */
    public record Named(DataType type, long oid, String name) implements Datum {
        @Override
        public long weight() {
            return 72L + name.length();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static long oidOf(Object value) {
        return value instanceof Named named ? named.oid : (Long) value;
    }

    @Override
    public int size() {
        return Integer.BYTES;
    }

    @Override
    public String format(Object value, ZoneId zone) {
        return value.toString();
    }

    /** Parses an OID. Only a cast can resolve a name, because that needs the statement's catalog. */
    @Override
    public Long parse(String text, ZoneId zone) {
        if (!text.matches("\\d{1,10}")) {
            throw SqlState.INVALID_TEXT
                    .failure("a parameter of type " + id + " must be an OID; to pass a name instead, bind it as text"
                            + " and cast it in the statement");
        }
        return Long.valueOf(text);
    }

    @Override
    public void write(Object value, ByteBuf out) {
        out.writeInt((int) oidOf(value));
    }

    @Override
    public Long read(ByteBuf in) {
        return in.readUnsignedInt();
    }

    @Override
    public int compare(Object a, Object b) {
        return Long.compare(oidOf(a), oidOf(b));
    }

    @Override
    public int hash(Object value) {
        return Long.hashCode(oidOf(value));
    }
}
