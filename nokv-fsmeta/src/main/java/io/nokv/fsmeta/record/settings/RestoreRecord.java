package io.nokv.fsmeta.record.settings;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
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
 * @param sharedId the id that the unchanged copies of one database have in common; 0 once the copy has accepted a write
 * @param sourceVersion the version at which an unchanged copy was taken from its original; otherwise 0
 */
public record RestoreRecord(long id, long count, long atMillis, Skip skip, Skip total, @Nullable Progress progress,
        long copyId, long sharedId, long sourceVersion) {
    public static final RestoreRecord NEVER = new RestoreRecord(0, 0, 0, Skip.NONE, Skip.NONE, null);

    /** The time after a restore during which nothing of the backup expires. */
    public static final long GRACE_MILLIS = 7 * 86_400_000L;

    private static final int COMPLETE = 0;
    private static final int IN_PROGRESS = 1;
    private static final int COPIED = 2;
    /** The version that appends the shared id. Releases 0.4.0 to 0.6.0 read the ids as a progress, and ignore the rest, so they can back up a copy. */
    private static final int WITH_SHARED_ID = 2;
    /** Ends the two varints that those releases read from a copy's id. */
    private static final long COPY_ID_MASK = 0x7F7F_FFFF_FFFF_FFFFL;

    public RestoreRecord(long id, long count, long atMillis, Skip skip, Skip total, @Nullable Progress progress) {
        this(id, count, atMillis, skip, total, progress, 0, 0, 0);
    }

    /** Returns the record of a copy. The restore must be complete. */
    public RestoreRecord ofCopy(long randomId, long storedVersion) {
        // Random ids are odd, so a shared id is never that of a database.
        return withIds(randomId & COPY_ID_MASK, sharedId != 0 ? sharedId : (seriesId() & ~1L) | 2,
                sharedId != 0 ? sourceVersion : storedVersion);
    }

    /** Returns the record of a copy that has accepted a write. */
    public RestoreRecord diverged() {
        return withIds(copyId, 0, 0);
    }

    private RestoreRecord withIds(long newCopyId, long newSharedId, long newSourceVersion) {
        return new RestoreRecord(id, count, atMillis, skip, total, null, newCopyId, newSharedId, newSourceVersion);
    }

    /** Returns the id of the series of backups to which those of this database belong. */
    public long seriesId() {
        return sharedId != 0 ? sharedId : copyId != 0 ? copyId : id;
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

    /** Returns the value of the row {@link io.nokv.fsmeta.record.Keys#restoreMarker}. */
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
        ByteWriter header = ValueHeader.write(RowKind.RESTORE, copyId == 0 ? ValueHeader.VERSION : WITH_SHARED_ID);
        ByteWriter out = total.write(skip.write(header.u64(id).varint(count).varint(atMillis)));
        if (copyId != 0) {
            return out.u8(COPIED).u64(copyId).u64(sharedId).u64(sourceVersion).toBytes();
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
            record = version >= WITH_SHARED_ID
                    ? record.withIds(in.u64(), in.u64(), in.u64())
                    : record.withIds(in.u64(), 0, 0);
        } else if (state != COMPLETE) {
            record = record.withProgress(new Progress(in.varint(), in.varint(), in.u8() == 1));
        }
        ValueHeader.end(in, version, WITH_SHARED_ID);
        return record;
    }
}
