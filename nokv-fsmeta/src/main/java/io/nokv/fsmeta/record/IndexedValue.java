package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.util.Arrays;

/**
 * A value within a key, so that keys sort as values do: {@code 00} is written {@code 00 FF}, and the end is {@code 00 01}. Of a long value the
 * beginning is there.
 */
public final class IndexedValue {
    /** So many bytes of a value are in the key; whoever finds as many asks the attribute itself. */
    public static final int MAX_BYTES = 256;

    private static final int ESCAPED = 0xFF;
    private static final int END = 0x01;

    private IndexedValue() {}

    /** What the key has of {@code value}. */
    public static byte[] beginning(byte[] value) {
        return value.length <= MAX_BYTES ? value : Arrays.copyOf(value, MAX_BYTES);
    }

    /** Without the end: the keys of all values that begin so begin with it. */
    static ByteWriter write(ByteWriter out, byte[] value) {
        for (byte b : beginning(value)) {
            out.u8(b);
            if (b == 0) {
                out.u8(ESCAPED);
            }
        }
        return out;
    }

    static ByteWriter end(ByteWriter out) {
        return out.u8(0).u8(END);
    }

    static byte[] read(ByteReader in) {
        ByteWriter value = new ByteWriter(MAX_BYTES);
        while (true) {
            int b = in.u8();
            if (b == 0) {
                int next = in.u8();
                if (next == END) {
                    return value.toBytes();
                }
                if (next != ESCAPED) {
                    throw new NokvException(FailureCode.CORRUPTION,
                            "an extended attribute index is damaged: invalid escape byte " + next
                                    + " in an indexed value");
                }
            }
            value.u8(b);
        }
    }
}
