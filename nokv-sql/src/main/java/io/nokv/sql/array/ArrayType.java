package io.nokv.sql.array;

import io.netty.buffer.ByteBuf;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.array.ArrayValue.Dimension;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.DataType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.jspecify.annotations.Nullable;

/** The type of arrays with these elements. As in PostgreSQL, the number of dimensions belongs to the value. */
public record ArrayType(DataType element) implements DataType {
    @Override
    public Column.Type id() {
        return element.id().array();
    }

    @Override
    public int oid() {
        return PostgresType.of(element.oid()).array();
    }

    @Override
    public RelDataType relType(RelDataTypeFactory types) {
        return types.createArrayType(types.createTypeWithNullability(element.relType(types), true), -1);
    }

    @Override
    public String format(Object value, ZoneId zone) {
        return ArraySyntax.format((ArrayValue) value, each -> element.format(each, zone));
    }

    @Override
    public ArrayValue parse(String text, ZoneId zone) {
        return ArraySyntax.parse(text, element, zone);
    }

    @Override
    public void write(Object value, ByteBuf out) {
        ArrayValue array = (ArrayValue) value;
        out.writeInt(array.dimensions().size()).writeInt(array.elements().contains(null) ? 1 : 0)
                .writeInt(element.oid());
        array.dimensions().forEach(dimension -> out.writeInt(dimension.length()).writeInt(dimension.lower()));
        for (Object each : array.elements()) {
            int length = out.writerIndex();
            out.writeInt(-1);
            if (each != null) {
                element.write(each, out);
                out.setInt(length, out.writerIndex() - length - Integer.BYTES);
            }
        }
    }

    @Override
    public ArrayValue read(ByteBuf in) {
        int count = in.readInt();
        if (count < 0 || (in.readInt() & ~1) != 0) {
            throw malformed();
        }
        ArrayValue.checkDimensions(count);
        int oid = in.readInt();
        if (oid != element.oid() && !(isText(oid) && isText(element.oid()))) {
            throw SqlState.DATATYPE_MISMATCH
                    .failure("cannot read an array sent in binary format: its elements have the type with OID " + oid
                            + ", but the type with OID " + element.oid()
                            + " is expected; send elements of that type, or use the text format");
        }
        List<Dimension> dimensions = new ArrayList<>();
        long size = count == 0 ? 0 : 1;
        for (int i = 0; i < count; i++) {
            int length = in.readInt();
            size *= length;
            if (length < 0 || size > in.readableBytes()) {
                throw malformed();
            }
            dimensions.add(new Dimension(in.readInt(), length));
        }
        List<@Nullable Object> elements = new ArrayList<>();
        for (long i = 0; i < size; i++) {
            elements.add(readElement(in));
        }
        return new ArrayValue(element, dimensions, elements);
    }

    private static boolean isText(int oid) {
        return oid == PostgresType.TEXT.oid() || oid == PostgresType.VARCHAR.oid() || oid == PostgresType.BPCHAR.oid();
    }

    private @Nullable Object readElement(ByteBuf in) {
        int length = in.readInt();
        if (length < -1) {
            throw malformed();
        }
        if (length == -1) {
            return null;
        }
        ByteBuf bytes = in.readSlice(length);
        Object value = element.read(bytes);
        if (bytes.isReadable()) {
            throw malformed();
        }
        return value;
    }

    private static SqlFailure malformed() {
        return new SqlFailure("22P03", "INVALID_PARAMETER", "incorrect binary data format for an array", null);
    }

    /** Compares the elements, with NULL last, and then the shapes. */
    @Override
    public int compare(Object a, Object b) {
        ArrayValue left = (ArrayValue) a;
        ArrayValue right = (ArrayValue) b;
        for (int i = 0; i < Math.min(left.elements().size(), right.elements().size()); i++) {
            Object x = left.elements().get(i);
            Object y = right.elements().get(i);
            int order = x == null || y == null ? Boolean.compare(x == null, y == null) : element.compare(x, y);
            if (order != 0) {
                return order;
            }
        }
        return Arrays.compare(shape(left), shape(right));
    }

    private static int[] shape(ArrayValue array) {
        List<Integer> shape = new ArrayList<>(List.of(array.elements().size(), array.dimensions().size()));
        for (ToIntFunction<Dimension> part : List.<ToIntFunction<Dimension>>of(Dimension::length, Dimension::lower)) {
            array.dimensions().forEach(dimension -> shape.add(part.applyAsInt(dimension)));
        }
        return shape.stream().mapToInt(Integer::intValue).toArray();
    }
}
