package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;

/** The value of a row whose key says everything: a header without a body. */
public final class MarkerRecord {
    private MarkerRecord() {}

    public static byte[] encode(RowKind kind) {
        return ValueHeader.of(kind);
    }

    /** Throws CORRUPTION unless {@code value} is a marker of this kind. */
    public static void verify(byte[] value, RowKind kind) {
        ByteReader in = new ByteReader(value);
        ValueHeader.end(in, ValueHeader.read(in, kind));
    }
}
