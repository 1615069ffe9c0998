package io.nokv.fsmeta.record.history;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The head of an <i>overlay</i>: the rows by which the tree of a branch differs from the stored tree. Only readers of one reserved version see them. The
 * rows are stored in pages, in key order. No row of an overlay is ever changed.
 *
 * <pre>
 * head  = varint mount | varint pages
 * index = (bytes last key of each page)*
 * page  = (varint shared bytes of the previous key | bytes rest of the key | u8 0 for a deletion, else 1 | [bytes value])*
 * </pre>
 */
public record OverlayRecord(long mount, int pages) {
    /** The page number of the head in the registry, and of the index in the mount. The pages of rows follow it. */
    public static final long INDEX = 0;

    /** One of so many consecutive versions may have an overlay, so that readers of the others need not search for a head. */
    public static final int VERSION_PERIOD = 1_024;

    /** The remainder of these versions. The first and the last version of a millisecond, which stand for a time, have other remainders. */
    private static final int VERSION_REMAINDER = 890;

    /** A row of an overlay. A null value hides the stored row. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Row(byte[] key, byte @Nullable [] value) {}

    public static boolean mayHaveOverlay(long version) {
        return (version & (VERSION_PERIOD - 1)) == VERSION_REMAINDER;
    }

    /** Returns the highest version below {@code end} that may have an overlay. */
    public static long versionBelow(long end) {
        return end - 1 - Math.floorMod(end - 1 - VERSION_REMAINDER, VERSION_PERIOD);
    }

    public byte[] encode() {
        return ValueHeader.write(RowKind.OVERLAY).varint(mount).varint(pages).toBytes();
    }

    public static OverlayRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.OVERLAY);
        OverlayRecord head = new OverlayRecord(in.varint(), in.varint(Integer.MAX_VALUE));
        ValueHeader.end(in, version);
        return head;
    }

    public static byte[] encodeIndex(List<byte[]> lastKeys) {
        ByteWriter out = ValueHeader.write(RowKind.OVERLAY);
        lastKeys.forEach(out::bytes);
        return out.toBytes();
    }

    public static List<byte[]> decodeIndex(byte[] value) {
        ByteReader in = new ByteReader(value);
        var _ = ValueHeader.read(in, RowKind.OVERLAY);
        List<byte[]> lastKeys = new ArrayList<>();
        while (in.remaining() > 0) {
            lastKeys.add(in.bytes());
        }
        return lastKeys;
    }

    public static byte[] encodePage(List<Row> rows) {
        ByteWriter out = ValueHeader.write(RowKind.OVERLAY);
        byte[] previous = {};
        for (Row row : rows) {
            int shared = Arrays.mismatch(previous, row.key);
            out.varint(shared).bytes(Arrays.copyOfRange(row.key, shared, row.key.length)).u8(row.value == null ? 0 : 1);
            if (row.value != null) {
                out.bytes(row.value);
            }
            previous = row.key;
        }
        return out.toBytes();
    }

    public static List<Row> decodePage(byte[] value) {
        ByteReader in = new ByteReader(value);
        var _ = ValueHeader.read(in, RowKind.OVERLAY);
        List<Row> rows = new ArrayList<>();
        byte[] key = {};
        while (in.remaining() > 0) {
            int shared = in.varint(key.length);
            byte[] rest = in.bytes();
            key = Arrays.copyOf(key, shared + rest.length);
            System.arraycopy(rest, 0, key, shared, rest.length);
            rows.add(new Row(key, in.u8() == 0 ? null : in.bytes()));
        }
        return rows;
    }
}
