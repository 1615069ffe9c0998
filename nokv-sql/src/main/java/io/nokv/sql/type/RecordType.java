package io.nokv.sql.type;

import io.netty.buffer.ByteBuf;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.time.ZoneId;
import java.util.StringJoiner;

/** The type of {@link RowValue}s. As in PostgreSQL, queries return such values, but no text or parameter converts to one. */
public enum RecordType implements DataType {
    INSTANCE;

    @Override
    public Column.Type id() {
        return Column.Type.RECORD;
    }

    @Override
    public int oid() {
        return 2249;
    }

    @Override
    public String format(Object value, ZoneId zone) {
        RowValue row = (RowValue) value;
        StringJoiner out = new StringJoiner(",", "(", ")");
        for (int i = 0; i < row.values().size(); i++) {
            Object field = row.values().get(i);
            out.add(field == null ? "" : quoted(row.fields().get(i).type().format(field, zone)));
        }
        return out.toString();
    }

    private static String quoted(String text) {
        return text.isEmpty() || text.chars().anyMatch(c -> "\"\\(), \t\n\r\f\u000B".indexOf(c) >= 0)
                ? '"' + text.replace("\\", "\\\\").replace("\"", "\"\"") + '"'
                : text;
    }

    @Override
    public Object parse(String text, ZoneId zone) {
        throw noInput();
    }

    @Override
    public void write(Object value, ByteBuf out) {
        RowValue row = (RowValue) value;
        out.writeInt(row.values().size());
        for (int i = 0; i < row.values().size(); i++) {
            DataType type = row.fields().get(i).type();
            Object field = row.values().get(i);
            int length = out.writeInt(type.oid()).writerIndex();
            out.writeInt(-1);
            if (field != null) {
                type.write(field, out);
                out.setInt(length, out.writerIndex() - length - Integer.BYTES);
            }
        }
    }

    @Override
    public Object read(ByteBuf in) {
        throw noInput();
    }

    private static SqlFailure noInput() {
        return SqlState.NOT_SUPPORTED.failure("a text or a parameter cannot be converted to a row value")
                .withHint("use a row constructor, as in (?, ?)");
    }

    /** Compares field by field. NULL equals NULL, and sorts last. */
    @Override
    public int compare(Object a, Object b) {
        RowValue left = (RowValue) a;
        RowValue right = (RowValue) b;
        if (left.values().size() != right.values().size()) {
            throw SqlState.DATATYPE_MISMATCH.failure("cannot compare rows with different numbers of fields");
        }
        for (int i = 0; i < left.values().size(); i++) {
            DataType type = left.fields().get(i).type();
            Object x = left.values().get(i);
            Object y = right.values().get(i);
            if (x != null && y != null && type.id() != right.fields().get(i).type().id()
                    && !(x instanceof String && y instanceof String)) {
                throw SqlState.DATATYPE_MISMATCH
                        .failure("cannot compare rows whose field " + (i + 1) + " has the types "
                                + type.id() + " and " + right.fields().get(i).type().id())
                        .withHint("cast them to one type");
            }
            int order = x == null || y == null ? Boolean.compare(x == null, y == null) : type.compare(x, y);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }
}
