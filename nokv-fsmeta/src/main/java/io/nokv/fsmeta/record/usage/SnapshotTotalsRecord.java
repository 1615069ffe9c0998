package io.nokv.fsmeta.record.usage;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A part of the subtree totals that differ between a snapshot and the {@link TotalsPage}s at its version. */
public final class SnapshotTotalsRecord {
    /** The version of a row whose totals end with their allocated bytes. */
    private static final int WITH_ALLOCATED = ValueHeader.FIRST_INCOMPATIBLE;

    private SnapshotTotalsRecord() {}

    public static byte[] encode(List<Map.Entry<Long, DirectoryTotals>> directories) {
        boolean hasAllocated = directories.stream().anyMatch(directory -> directory.getValue().allocatedBytes() != 0);
        ByteWriter out = ValueHeader.write(RowKind.SNAPSHOT_TOTALS, hasAllocated ? WITH_ALLOCATED : ValueHeader.VERSION)
                .varint(directories.size());
        for (Map.Entry<Long, DirectoryTotals> directory : directories) {
            DirectoryTotals totals = directory.getValue();
            out.varint(directory.getKey()).varint(totals.parent()).signedVarint(totals.entries())
                    .signedVarint(totals.directories()).signedVarint(totals.inodes()).signedVarint(totals.bytes());
            if (hasAllocated) {
                out.signedVarint(totals.allocatedBytes());
            }
        }
        return out.toBytes();
    }

    public static Map<Long, DirectoryTotals> decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.SNAPSHOT_TOTALS, WITH_ALLOCATED);
        Map<Long, DirectoryTotals> directories = new HashMap<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            directories.put(in.varint(), new DirectoryTotals(in.varint(), in.signedVarint(), in.signedVarint(),
                    in.signedVarint(), in.signedVarint(), version == WITH_ALLOCATED ? in.signedVarint() : 0));
        }
        ValueHeader.end(in, version);
        return directories;
    }
}
