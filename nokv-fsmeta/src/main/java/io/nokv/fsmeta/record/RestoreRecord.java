package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The last restore of the database from an older copy.
 *
 * @param id random and positive; 0 if the database was never restored
 * @param count the number of restores in the history of this database
 * @param atMillis the time of the last one
 * @param skip the numbers that the last restore skips
 * @param total the sum of the skips of all restores, with which a new mount starts
 * @param progress null when the restore is complete
 * @param copyId random and positive if the data directory was copied after the restore had completed; otherwise 0
 */
public record RestoreRecord(long id, long count, long atMillis, Skip skip, Skip total, @Nullable Progress progress,
        long copyId) {
    public static final RestoreRecord NEVER = new RestoreRecord(0, 0, 0, Skip.NONE, Skip.NONE, null);

    /** The time after a restore during which nothing of the backup expires. */
    public static final long GRACE_MILLIS = 7 * 86_400_000L;

    private static final int COMPLETE = 0;
    private static final int IN_PROGRESS = 1;
    /** Requires format 7, which a single server has as soon as it is open. */
    private static final int COPIED = 2;

    public RestoreRecord(long id, long count, long atMillis, Skip skip, Skip total, @Nullable Progress progress) {
        this(id, count, atMillis, skip, total, progress, 0);
    }

    /** Returns the record of a copy. The restore must be complete. */
    public RestoreRecord ofCopy(long newCopyId) {
        return new RestoreRecord(id, count, atMillis, skip, total, null, newCopyId);
    }

    public long graceEndMillis() {
        return atMillis + GRACE_MILLIS;
    }

    /**
     * Amounts of inode numbers.
     *
     * @param files file numbers in each directory
     * @param groups consecutive directory numbers in each mount
     * @param runs runs of directory numbers in each mount of a cluster
     */
    public record Skip(long files, long groups, long runs) {
        static final Skip NONE = new Skip(0, 0, 0);

        public Skip plus(Skip other) {
            return new Skip(files + other.files, groups + other.groups, runs + other.runs);
        }

        private ByteWriter write(ByteWriter out) {
            return out.varint(files).varint(groups).varint(runs);
        }

        private static Skip read(ByteReader in) {
            return new Skip(in.varint(), in.varint(), in.varint());
        }
    }

    /**
     * The first rows that have not been processed.
     *
     * @param group 0 for the mount's own rows
     * @param keepsBlobs whether the database is known to be the only user of its blobs
     */
    public record Progress(long mount, long group, boolean keepsBlobs) {}

    public RestoreRecord withProgress(@Nullable Progress next) {
        return new RestoreRecord(id, count, atMillis, skip, total, next);
    }

    /** Returns the value of the row {@link Keys#restoreMarker}. */
    public static byte[] marker(boolean keepsBlobs) {
        return ValueHeader.write(RowKind.RESTORE).u8(keepsBlobs ? 1 : 0).toBytes();
    }

    /** Returns the argument with which {@link #marker} made {@code value}. */
    public static boolean keepsBlobs(byte[] value) {
        ByteReader in = new ByteReader(value);
        ValueHeader.read(in, RowKind.RESTORE);
        return in.u8() == 1;
    }

    public byte[] encode() {
        ByteWriter out = total
                .write(skip.write(ValueHeader.write(RowKind.RESTORE).u64(id).varint(count).varint(atMillis)));
        if (copyId != 0) {
            return out.u8(COPIED).u64(copyId).toBytes();
        }
        return progress == null
                ? out.u8(COMPLETE).toBytes()
                : out.u8(IN_PROGRESS).varint(progress.mount).varint(progress.group).u8(progress.keepsBlobs ? 1 : 0)
                        .toBytes();
    }

    public static RestoreRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.RESTORE);
        RestoreRecord record = new RestoreRecord(in.u64(), in.varint(), in.varint(), Skip.read(in), Skip.read(in),
                null);
        int state = in.u8();
        if (state == COPIED) {
            record = record.ofCopy(in.u64());
        } else if (state != COMPLETE) {
            record = record.withProgress(new Progress(in.varint(), in.varint(), in.u8() == 1));
        }
        ValueHeader.end(in, version);
        return record;
    }
}
