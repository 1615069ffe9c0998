package io.nokv.sql.array;

import io.netty.buffer.ByteBuf;
import io.nokv.sql.api.Column;
import io.nokv.sql.type.DataType;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.stream.Collectors;

/** {@code int2vector} or {@code oidvector}: an array whose subscripts start at 0, and whose text form is its elements with spaces between them. */
public record VectorType(Column.Type id, int oid, ArrayType array) implements DataType {
    @Override
    public String format(Object value, ZoneId zone) {
        return ((ArrayValue) value).elements().stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    @Override
    public ArrayValue parse(String text, ZoneId zone) {
        return ArrayValue.of(array.element(), Arrays.stream(text.split(" ", -1)).filter(each -> !each.isEmpty())
                .map(each -> array.element().parse(each, zone)).toList(), 0);
    }

    @Override
    public void write(Object value, ByteBuf out) {
        array.write(value, out);
    }

    @Override
    public ArrayValue read(ByteBuf in) {
        return array.read(in);
    }

    @Override
    public int compare(Object a, Object b) {
        return array.compare(a, b);
    }
}
