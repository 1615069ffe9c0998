package io.nokv.sql.scratch;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.nokv.sql.api.Column;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.type.Datum;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The encoding of a row in a temporary file. Each value starts with a tag for its class, so no schema is needed. */
final class RowCodec {
    private static final int NULL = 0;
    private static final int FALSE = 1;
    private static final int TRUE = 2;
    private static final int INTEGER = 3;
    private static final int LONG = 4;
    private static final int DOUBLE = 5;
    private static final int TEXT = 6;
    private static final int BYTES = 7;
    private static final int DECIMAL = 8;
    private static final int DATUM = 9;
    private static final int LONG_TEXT_CHARS = 1 << 10;
    private static final List<Column.Type> TYPES = List.of(Column.Type.values());

    private RowCodec() {}

    @SuppressWarnings("EnumOrdinal") // The bytes never outlive the process.
    static void write(@Nullable Object[] row, ByteBuf out) {
        int start = begin(out);
        out.writeInt(row.length);
        for (Object value : row) {
            switch (value) {
                case null -> out.writeByte(NULL);
                case Long number -> out.writeByte(LONG).writeLong(number);
                case String text -> {
                    int at = begin(out.writeByte(TEXT));
                    // The plain method reserves three bytes for each character.
                    ByteBufUtil.reserveAndWriteUtf8(out, text,
                            text.length() < LONG_TEXT_CHARS ? 3 * text.length() : ByteBufUtil.utf8Bytes(text));
                    end(out, at);
                }
                case Integer number -> out.writeByte(INTEGER).writeInt(number);
                case Boolean truth -> out.writeByte(truth ? TRUE : FALSE);
                case Double number -> out.writeByte(DOUBLE).writeDouble(number);
                case byte[] bytes -> out.writeByte(BYTES).writeInt(bytes.length).writeBytes(bytes);
                case BigDecimal number -> {
                    int at = begin(out.writeByte(DECIMAL));
                    end(out.writeInt(number.scale()).writeBytes(number.unscaledValue().toByteArray()), at);
                }
                case Datum datum -> {
                    int at = begin(out.writeByte(DATUM));
                    datum.type().spill(datum, out.writeByte(datum.type().id().ordinal()));
                    end(out, at);
                }
                default -> throw new AssertionError("cannot serialize a temporary row that contains a value of "
                        + value.getClass());
            }
        }
        end(out, start);
    }

    static byte[] encode(@Nullable Object[] row) {
        ByteBuf out = new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, 64, Integer.MAX_VALUE);
        write(row, out);
        return ByteBufUtil.getBytes(out);
    }

    static Object[] decode(byte[] encoded) {
        return read(Unpooled.wrappedBuffer(encoded), null);
    }

    /** Leaves room for a length. */
    private static int begin(ByteBuf out) {
        return out.writeInt(0).writerIndex();
    }

    private static void end(ByteBuf out, int start) {
        out.setInt(start - Integer.BYTES, out.writerIndex() - start);
    }

    static void skip(ByteBuf in) {
        in.skipBytes(in.readInt());
    }

    /**
     * Reads a row.
     *
     * @param wanted the fields to decode; the others may be NULL. Null for all
     */
    static Object[] read(ByteBuf in, @Nullable BitSet wanted) {
        in.skipBytes(Integer.BYTES);
        Object[] row = new Object[in.readInt()];
        for (int i = 0; i < row.length; i++) {
            int tag = in.readByte();
            if (tag >= TEXT && wanted != null && !wanted.get(i)) {
                skip(in);
            } else if (tag != NULL) {
                row[i] = value(tag, in);
            }
        }
        return row;
    }

    private static Object value(int tag, ByteBuf in) {
        return switch (tag) {
            case FALSE, TRUE -> tag == TRUE;
            case INTEGER -> in.readInt();
            case LONG -> in.readLong();
            case DOUBLE -> in.readDouble();
            case TEXT -> in.readCharSequence(in.readInt(), StandardCharsets.UTF_8).toString();
            case BYTES -> ByteBufUtil.getBytes(in.readSlice(in.readInt()));
            case DECIMAL -> {
                ByteBuf number = in.readSlice(in.readInt());
                int scale = number.readInt();
                yield new BigDecimal(new BigInteger(ByteBufUtil.getBytes(number)), scale);
            }
            default -> {
                ByteBuf datum = in.readSlice(in.readInt());
                yield DataTypes.of(TYPES.get(datum.readUnsignedByte())).readSpilled(datum);
            }
        };
    }
}
