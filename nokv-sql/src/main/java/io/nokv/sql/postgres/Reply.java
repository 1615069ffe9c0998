package io.nokv.sql.postgres;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.type.DataType;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes messages of the server into a buffer. */
final class Reply {
    /** Version 3.0, with the major version in the high 16 bits. */
    private static final int PROTOCOL_VERSION = 3 << 16;

    private Reply() {}

    private static int begin(ByteBuf out, char type) {
        out.writeByte(type);
        int at = out.writerIndex();
        out.writeInt(0);
        return at;
    }

    private static void end(ByteBuf out, int at) {
        out.setInt(at, out.writerIndex() - at);
    }

    private static void text(ByteBuf out, String text) {
        ByteBufUtil.writeUtf8(out, text.indexOf(0) < 0 ? text : text.replace("\0", ""));
        out.writeByte(0);
    }

    /** A message without fields. */
    static void plain(ByteBuf out, char type) {
        end(out, begin(out, type));
    }

    /** An answer to a login; @param kind 0: it is over */
    static void authentication(ByteBuf out, int kind, byte[] data) {
        int at = begin(out, 'R');
        out.writeInt(kind).writeBytes(data);
        end(out, at);
    }

    static void parameterStatus(ByteBuf out, String name, String value) {
        int at = begin(out, 'S');
        text(out, name);
        text(out, value);
        end(out, at);
    }

    /** Writes a NotificationResponse. Its sender is process 0, because no session sends it. */
    static void notification(ByteBuf out, String channel, String payload) {
        int at = begin(out, 'A');
        out.writeInt(0);
        text(out, channel);
        text(out, payload);
        end(out, at);
    }

    static void backendKey(ByteBuf out, int process, int secret) {
        int at = begin(out, 'K');
        out.writeInt(process).writeInt(secret);
        end(out, at);
    }

    /** @param unknown options of the protocol that are not known */
    static void negotiateVersion(ByteBuf out, List<String> unknown) {
        int at = begin(out, 'v');
        out.writeInt(PROTOCOL_VERSION).writeInt(unknown.size());
        unknown.forEach(option -> text(out, option));
        end(out, at);
    }

    /** @param status I: no transaction, T: in one, E: in one that failed */
    static void ready(ByteBuf out, char status) {
        int at = begin(out, 'Z');
        out.writeByte(status);
        end(out, at);
    }

    static void complete(ByteBuf out, String tag) {
        int at = begin(out, 'C');
        text(out, tag);
        end(out, at);
    }

    /** An error, or a notice. */
    static void fields(ByteBuf out, char type, Map<Character, String> fields) {
        int at = begin(out, type);
        fields.forEach((field, value) -> {
            out.writeByte(field);
            text(out, value);
        });
        out.writeByte(0);
        end(out, at);
    }

    static void parameters(ByteBuf out, int[] types) {
        int at = begin(out, 't');
        out.writeShort(types.length);
        for (int type : types) {
            out.writeInt(type);
        }
        end(out, at);
    }

    /** @param binary as {@link Request.Bind} has it */
    static void columns(ByteBuf out, List<Column> columns, boolean[] binary, DescribedOrigins origins) {
        int at = begin(out, 'T');
        out.writeShort(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            Column column = columns.get(i);
            DataType type = DataTypes.of(column.type());
            text(out, column.label());
            Column.Origin origin = origins.admit(column.origin());
            out.writeInt(origin == null ? 0 : (int) origin.oid()).writeShort(origin == null ? 0 : origin.number())
                    .writeInt(type.oid()).writeShort(type.size())
                    .writeInt(PostgresType.modifier(column.type(), column.precision(), column.scale()))
                    .writeShort(Request.isBinary(binary, i) ? 1 : 0);
        }
        end(out, at);
    }

    static void row(ByteBuf out, Object[] row, List<Column> columns, boolean[] binary, ZoneId zone) {
        int at = begin(out, 'D');
        tuple(out, row, columns, binary, zone);
        end(out, at);
    }

    /** The values with their lengths. */
    static void tuple(ByteBuf out, Object[] row, List<Column> columns, boolean[] binary, ZoneId zone) {
        out.writeShort(row.length);
        for (int i = 0; i < row.length; i++) {
            if (row[i] == null) {
                out.writeInt(-1);
                continue;
            }
            int length = out.writerIndex();
            out.writeInt(0);
            value(out, row[i], columns.get(i).type(), Request.isBinary(binary, i), zone);
            out.setInt(length, out.writerIndex() - length - 4);
        }
    }

    /** That rows follow. @param type H: from the server, G: from the client */
    static void copyBegins(ByteBuf out, char type, int columns, boolean binary) {
        int at = begin(out, type);
        out.writeByte(binary ? 1 : 0).writeShort(columns);
        for (int i = 0; i < columns; i++) {
            out.writeShort(binary ? 1 : 0);
        }
        end(out, at);
    }

    /** A line of COPY TO STDOUT. */
    static void copyLine(ByteBuf out, Consumer<ByteBuf> line) {
        int at = begin(out, 'd');
        line.accept(out);
        end(out, at);
    }

    private static void value(ByteBuf out, Object value, Column.Type type, boolean binary, ZoneId zone) {
        if (type == Column.Type.VARCHAR) {
            // One bulk copy is faster than encoding character by character into a direct buffer.
            out.writeBytes(((String) value).getBytes(StandardCharsets.UTF_8));
        } else if (binary) {
            DataTypes.of(type).write(value, out);
        } else {
            ByteBufUtil.writeUtf8(out, DataTypes.of(type).format(value, zone));
        }
    }
}
