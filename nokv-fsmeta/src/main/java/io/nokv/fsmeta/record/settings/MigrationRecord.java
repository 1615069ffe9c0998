package io.nokv.fsmeta.record.settings;

import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;

/**
 * The behavior that a database keeps after its migration from format 6 or earlier, or that an administrator has chosen.
 * Its key is {@link Keys#migration}. Format 8 stores it as a job lease of the system mount.
 *
 * @param usesRe2 whether regular expressions have the rules of release 0.6.0
 */
public record MigrationRecord(boolean usesRe2) {
    public static final MigrationRecord NONE = new MigrationRecord(false);
    public static final MigrationRecord MIGRATED = new MigrationRecord(true);
    private static final long RE2 = 1;
    /** The lowest bit of the job lease matters only in format 7. */
    private static final long RE2_IN_FORMAT_8 = 2;

    public byte[] encode() {
        return NumberRecord.encode(RowKind.MIGRATION, usesRe2 ? RE2 : 0);
    }

    public static MigrationRecord decode(byte[] value) {
        return new MigrationRecord((NumberRecord.decode(value, RowKind.MIGRATION) & RE2) != 0);
    }

    public static byte[] keyInFormat8() {
        return Keys.jobLease(Keys.SYSTEM_MOUNT, "migration");
    }

    public static MigrationRecord decodeFormat8(byte[] value) {
        return new MigrationRecord((NumberRecord.decode(value, RowKind.JOB_LEASE) & RE2_IN_FORMAT_8) != 0);
    }
}
