package io.nokv.sql.expr;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.json.JsonType;
import io.nokv.sql.type.Interval;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ValueCodecTest {
    private static final Object[] ROW = {null, true, -7, Long.MIN_VALUE, -0.0, new BigDecimal("1.500"), "é", "\uD800",
            new byte[]{0, -1}, new Object[]{1L, null}, new Interval(1, -2, 3),
            ArrayValue.of(DataTypes.of(Column.Type.VARCHAR), Arrays.asList("a", null), -3),
            JsonType.JSONB.parse("{\"a\": [1]}"), JsonType.JSON.parse("{ \"b\":2}"), "last"};

    @Test
    void anyFieldOfALocalRowIsReadWithoutTheOthers() {
        ByteWriter out = new ByteWriter();
        ValueCodec.writeLocalRow(out, ROW);
        for (int field = 0; field < ROW.length; field++) {
            BitSet wanted = new BitSet();
            wanted.set(field);
            Object[] expected = new Object[ROW.length];
            expected[field] = ROW[field];
            ByteReader in = new ByteReader(out.toBytes());
            assertEquals(Arrays.deepToString(expected), Arrays.deepToString(ValueCodec.readRow(in, wanted)));
            assertEquals(0, in.remaining());
        }
    }

    /** Nodes of release 0.3.0 read these bytes. */
    @Test
    void jsonbIsSentToOtherNodesAsText() {
        ByteWriter out = new ByteWriter();
        ValueCodec.writeRow(out, new Object[]{JsonType.JSONB.parse("1")});
        assertArrayEquals(HexFormat.of().parseHex("01" + "0d" + "07054a534f4e42" + "070131"), out.toBytes());
    }
}
