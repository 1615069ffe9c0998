package io.nokv.kv.replica;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteBatch.Op;
import io.nokv.raft.region.KeyRange;

/** What the log of the region carries; the grammar stands in the package documentation. */
final class WriteCommand {
    static final int BEGIN = 1;
    static final int BATCH = 2;

    /** In the code of an operation: a range is deleted. */
    private static final int RANGE = 0x80;

    private WriteCommand() {}

    static byte[] begin(long token) {
        return new ByteWriter(9).u8(BEGIN).u64(token).finish();
    }

    /** @param layout of the region, which has the keys of {@code batch} where that says */
    static byte[] batch(long token, long number, WriteBatch batch, RegionLayout layout) {
        return encode(batch, layout, header(token, number, capacity(batch)));
    }

    /** Starts a command, to which the caller appends {@link #operations}. */
    static ByteWriter header(long token, long number, int capacity) {
        return new ByteWriter(capacity).u8(BATCH).u64(token).varint(number);
    }

    static byte[] operations(WriteBatch batch, RegionLayout layout) {
        return encode(batch, layout, new ByteWriter(capacity(batch)));
    }

    private static int capacity(WriteBatch batch) {
        return (int) Math.min(1 << 26, 64 + batch.payloadBytes() + 12L * batch.ops().size());
    }

    private static byte[] encode(WriteBatch batch, RegionLayout layout, ByteWriter out) {
        for (Op op : batch.ops()) {
            int family = RegionLayout.familyOf(op.family()).code() * 2;
            switch (op) {
                case Op.Put put -> out.u8(family).bytes(layout.placeOf(put)).bytes(put.value());
                case Op.Delete delete -> out.u8(family + 1).bytes(layout.placeOf(delete));
                case Op.DeleteRange deletion -> {
                    Invariant.check(op.family() == Family.DEFAULT || op.family() == Family.WRITE,
                            "only values and versions are deleted by range", op);
                    Range range = layout.rangeOf(deletion).range();
                    out.u8(RANGE | family).bytes(range.from()).bytes(range.to());
                }
            }
        }
        return out.finish();
    }

    /** Puts the operations that {@code in} goes on with into {@code into}. CORRUPTION when they are none. */
    static void replay(ByteReader in, WriteBatch into) {
        while (in.remaining() > 0) {
            int operation = in.u8();
            int code = operation & ~RANGE;
            Family family = Family.ofCode(code / 2);
            if (family == null || !WriteApplier.FAMILIES.contains(family)) {
                throw new NokvException(FailureCode.CORRUPTION,
                        "cannot apply a Raft log entry: unknown column family " + code / 2 + " in a replicated write");
            }
            byte[] key = in.bytes();
            if (!KeyRange.ALL.contains(key)) {
                throw new NokvException(FailureCode.CORRUPTION,
                        "cannot apply a Raft log entry: a replicated write has no key");
            }
            if (operation != code) {
                into.deleteRange(family, key, in.bytes());
            } else if ((code & 1) == 0) {
                into.put(family, key, in.bytes());
            } else {
                into.delete(family, key);
            }
        }
    }
}
