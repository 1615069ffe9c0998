package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Principals;

/** The user id that version 2 appends to the values of sessions, snapshots and request ids. Earlier releases ignore it. */
public final class OwnerField {
    private static final int VERSION = 2;

    private OwnerField() {}

    /** Writes the header. A value without an owner keeps version 1. */
    public static ByteWriter begin(RowKind kind, long owner) {
        return ValueHeader.write(kind, owner == Principals.NO_ID ? ValueHeader.VERSION : VERSION);
    }

    /** Appends the owner and returns the complete value. */
    public static byte[] finish(ByteWriter out, long owner) {
        return (owner == Principals.NO_ID ? out : out.u64(owner)).toBytes();
    }

    /** Reads the owner and checks the end of the value. */
    public static long read(ByteReader in, int version) {
        long owner = version < VERSION ? Principals.NO_ID : in.u64();
        ValueHeader.end(in, version, VERSION);
        return owner;
    }
}
