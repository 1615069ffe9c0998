package io.nokv.fsmeta.record.usage;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The row with the {@link DirectoryTotals} of 32 consecutive directory numbers. Pages are numbered from 1.
 *
 * <pre>
 * body   = u32:occupied slots, totals*
 * totals = signed:group of the parent minus own group, entries, directories, entries minus inodes, bytes, [allocated]   (all varints)
 * </pre>
 *
 * A page with allocated bytes has version 128, and only that version has the field.
 */
public final class TotalsPage {
    public static final int SLOTS = Integer.SIZE;
    private static final int FIELDS = 5;
    private static final int WITH_ALLOCATED = ValueHeader.FIRST_INCOMPATIBLE;

    private TotalsPage() {}

    public static long number(long directory) {
        return Inodes.group(directory) / SLOTS + 1;
    }

    public static int slot(long directory) {
        return (int) (Inodes.group(directory) % SLOTS);
    }

    public static long directory(long page, int slot) {
        return Inodes.directory((page - 1) * SLOTS + slot);
    }

    /** Returns the totals of one directory of a page, without decoding the others. */
    public static DirectoryTotals find(byte[] value, long directory) {
        ByteReader in = new ByteReader(value);
        boolean hasAllocated = ValueHeader.read(in, RowKind.TOTALS, WITH_ALLOCATED) == WITH_ALLOCATED;
        int occupied = in.u32();
        int bit = 1 << slot(directory);
        if ((occupied & bit) == 0) {
            return DirectoryTotals.NONE;
        }
        for (int skipped = (hasAllocated ? FIELDS + 1 : FIELDS)
                * Integer.bitCount(occupied & (bit - 1)); skipped > 0; skipped--) {
            var _ = in.varint();
        }
        return read(in, directory, hasAllocated);
    }

    /** Returns the totals by slot. A missing row is an empty page. */
    public static DirectoryTotals[] decode(long page, byte @Nullable [] value) {
        DirectoryTotals[] slots = new DirectoryTotals[SLOTS];
        Arrays.fill(slots, DirectoryTotals.NONE);
        if (value != null) {
            ByteReader in = new ByteReader(value);
            int version = ValueHeader.read(in, RowKind.TOTALS, WITH_ALLOCATED);
            for (int occupied = in.u32(); occupied != 0; occupied &= occupied - 1) {
                int slot = Integer.numberOfTrailingZeros(occupied);
                slots[slot] = read(in, directory(page, slot), version == WITH_ALLOCATED);
            }
            ValueHeader.end(in, version);
        }
        return slots;
    }

    private static DirectoryTotals read(ByteReader in, long directory, boolean hasAllocated) {
        long parent = Inodes.directory(Inodes.group(directory) + in.signedVarint());
        long entries = in.varint();
        return new DirectoryTotals(parent, entries, in.varint(), entries - in.varint(), in.varint(),
                hasAllocated ? in.varint() : 0);
    }

    /** Returns null for an empty page, which has no row. */
    public static byte @Nullable [] encode(long page, DirectoryTotals[] slots) {
        int occupied = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            occupied |= slots[slot].equals(DirectoryTotals.NONE) ? 0 : 1 << slot;
        }
        if (occupied == 0) {
            return null;
        }
        boolean hasAllocated = Arrays.stream(slots).anyMatch(totals -> totals.allocatedBytes() != 0);
        ByteWriter out = ValueHeader.write(RowKind.TOTALS, hasAllocated ? WITH_ALLOCATED : ValueHeader.VERSION)
                .u32(occupied);
        for (; occupied != 0; occupied &= occupied - 1) {
            int slot = Integer.numberOfTrailingZeros(occupied);
            DirectoryTotals totals = slots[slot];
            out.signedVarint(Inodes.group(totals.parent()) - Inodes.group(directory(page, slot)))
                    .varint(totals.entries()).varint(totals.directories()).varint(totals.entries() - totals.inodes())
                    .varint(totals.bytes());
            if (hasAllocated) {
                out.varint(totals.allocatedBytes());
            }
        }
        return out.toBytes();
    }
}
