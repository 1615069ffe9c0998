package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;

/** The three bytes before every value: magic, kind letter, version. */
public final class ValueHeader {
    public static final int MAGIC = 0xF5;
    public static final int VERSION = 1;

    /** From this version on a value must not be read by programs that do not know it. */
    public static final int FIRST_INCOMPATIBLE = 128;

    private ValueHeader() {}

    public static byte[] of(RowKind kind) {
        return new byte[]{(byte) MAGIC, (byte) kind.letter(), VERSION};
    }

    public static ByteWriter write(RowKind kind) {
        return new ByteWriter(64).u8(MAGIC).u8(kind.letter()).u8(VERSION);
    }

    /** @param version above {@link #VERSION}: whoever knows only that one reads as far as he does */
    public static ByteWriter write(RowKind kind, int version) {
        return new ByteWriter(64).u8(MAGIC).u8(kind.letter()).u8(version);
    }

    /** Reads the header and answers the value's version. CORRUPTION when it is of another kind. */
    public static int read(ByteReader in, RowKind kind) {
        return read(in, kind, VERSION);
    }

    /** As {@link #read(ByteReader, RowKind)}, of a kind whose {@code known} version is above the first. */
    public static int read(ByteReader in, RowKind kind, int known) {
        int magic = in.u8();
        int letter = in.u8();
        if (magic != MAGIC || letter != kind.letter()) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "stored metadata is damaged: invalid record header bytes 0x"
                            + Integer.toHexString(magic) + " 0x"
                            + Integer.toHexString(letter) + "; expected a " + kind + " record");
        }
        int version = in.u8();
        if (version == 0 || version >= FIRST_INCOMPATIBLE && version > known) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "cannot read data from a newer release: a " + kind + " record has version " + version
                            + ", but this release supports " + known);
        }
        return version;
    }

    /** Ends a value of {@code version}: one we know ends here, a newer one may go on. */
    public static void end(ByteReader in, int version) {
        end(in, version, VERSION);
    }

    /** As {@link #end(ByteReader, int)}, of a kind whose {@code known} version is above the first. */
    public static void end(ByteReader in, int version, int known) {
        if (version <= known) {
            in.end();
        }
    }
}
