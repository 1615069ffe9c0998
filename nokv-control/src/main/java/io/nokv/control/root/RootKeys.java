package io.nokv.control.root;

import io.nokv.base.codec.ByteWriter;
import io.nokv.lsm.Range;

/** The keys that the package description draws. */
final class RootKeys {
    static final Range ALL = Range.prefix(new byte[]{'e'});
    static final byte CHECKPOINT = 1;
    private static final byte TAIL = 2;

    private RootKeys() {}

    static byte[] checkpoint(Fact fact) {
        return new ByteWriter().u8('e').u8(CHECKPOINT).u8(fact.kind().ordinal()).raw(RootEvent.utf8(fact.subject()))
                .toBytes();
    }

    static byte[] tail(long revision) {
        return new ByteWriter(10).u8('e').u8(TAIL).u64(revision).toBytes();
    }

    static Range tailFrom(long revision) {
        return new Range(tail(revision), ALL.to());
    }
}
