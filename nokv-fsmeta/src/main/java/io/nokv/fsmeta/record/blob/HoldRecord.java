package io.nokv.fsmeta.record.blob;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;

/**
 * The row of a backup's hold.
 *
 * @param begunVersion the version whose snapshots it holds; see {@link HeldPinsRecord}
 */
public record HoldRecord(BackupHold hold, long begunVersion) {
    public byte[] encode() {
        return ValueHeader.write(RowKind.HOLD).bytes(hold.destination().getBytes(StandardCharsets.UTF_8))
                .bytes(hold.backup().getBytes(StandardCharsets.UTF_8)).varint(hold.fromVersion())
                .varint(hold.toVersion()).varint(hold.createdAtMillis()).varint(hold.expiresAtMillis())
                .varint(begunVersion).toBytes();
    }

    public static HoldRecord decode(String id, byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.HOLD);
        HoldRecord record = new HoldRecord(new BackupHold(id, new String(in.bytes(), StandardCharsets.UTF_8),
                new String(in.bytes(), StandardCharsets.UTF_8), in.varint(), in.varint(), in.varint(), in.varint()),
                in.varint());
        ValueHeader.end(in, version);
        return record;
    }
}
