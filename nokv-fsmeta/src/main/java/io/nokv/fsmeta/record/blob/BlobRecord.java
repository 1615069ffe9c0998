package io.nokv.fsmeta.record.blob;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.api.BlobUse;
import io.nokv.fsmeta.record.Counters;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import org.jspecify.annotations.Nullable;

/**
 * The counters of a blob that has not been released. Writers change them by deltas, so concurrent references do not conflict.
 *
 * @param references the extents that refer to it, including those of {@link DropRecord}s
 * @param firstUse a lower bound on the first version that refers to it; 0 while it is an upload
 * @param lastUse the version of the latest drop that has been subtracted; no later version has that reference
 * @param leaseEndMillis the time at which it is released if it is still an upload
 * @param origin null unless the mount served its blobs when the upload began
 */
public record BlobRecord(long references, long firstUse, long lastUse, long leaseEndMillis,
        BlobUse.@Nullable Origin origin) {
    public static final int REFERENCES = 0;
    public static final int FIRST_USE = 1;
    public static final int LAST_USE = 2;
    public static final int LEASE_END = 3;
    public static final int CREATOR = 4;
    public static final int FIRST_FILE = 5;
    public static final int LAST_FILE = 6;

    /** Creates a record without an origin. */
    public BlobRecord(long references, long firstUse, long lastUse, long leaseEndMillis) {
        this(references, firstUse, lastUse, leaseEndMillis, null);
    }

    public boolean isUpload() {
        return firstUse == 0;
    }

    public boolean isExpired(long nowMillis) {
        return isUpload() && leaseEndMillis <= nowMillis;
    }

    public byte[] encode() {
        byte[] header = ValueHeader.of(RowKind.BLOB);
        return (origin == null
                ? new CounterRecord(header, references, firstUse, lastUse, leaseEndMillis)
                : new CounterRecord(header, references, firstUse, lastUse, leaseEndMillis, origin.creator(),
                        origin.firstFile(), origin.lastFile()))
                .encode();
    }

    public static BlobRecord decode(byte[] value) {
        CounterRecord record = Counters.decode(value, RowKind.BLOB, LEASE_END + 1);
        return new BlobRecord(record.slot(REFERENCES), record.slot(FIRST_USE), record.slot(LAST_USE),
                record.slot(LEASE_END), record.slots() <= LAST_FILE
                        ? null
                        : new BlobUse.Origin(record.slot(CREATOR), record.slot(FIRST_FILE), record.slot(LAST_FILE)));
    }
}
