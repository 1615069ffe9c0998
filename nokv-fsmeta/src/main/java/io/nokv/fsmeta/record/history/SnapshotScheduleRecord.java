package io.nokv.fsmeta.record.history;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.List;

/**
 * The snapshot schedule of a directory.
 *
 * @param owner the id of the user who set it, or 0
 * @param taken the snapshots that it has taken and not retired, oldest first. It retires no others. Each is a row of its own, and not part of the encoding
 */
public record SnapshotScheduleRecord(int hourly, int daily, int weekly, long owner, List<Taken> taken) {
    /** A snapshot of the schedule's directory. */
    public record Taken(long version, long atMillis) {}

    public SnapshotScheduleRecord withTaken(List<Taken> all) {
        return new SnapshotScheduleRecord(hourly, daily, weekly, owner, all);
    }

    public byte[] encode() {
        return ValueHeader.write(RowKind.SNAPSHOT_SCHEDULE).varint(hourly).varint(daily).varint(weekly).u64(owner)
                .toBytes();
    }

    public static SnapshotScheduleRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.SNAPSHOT_SCHEDULE);
        SnapshotScheduleRecord record = new SnapshotScheduleRecord(in.varint(Integer.MAX_VALUE),
                in.varint(Integer.MAX_VALUE), in.varint(Integer.MAX_VALUE), in.u64(), List.of());
        ValueHeader.end(in, version);
        return record;
    }
}
