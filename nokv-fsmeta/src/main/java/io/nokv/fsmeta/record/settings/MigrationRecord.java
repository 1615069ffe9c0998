package io.nokv.fsmeta.record.settings;

import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * The facts that a database keeps from its migration to format 7. They are stored as a job lease of the system mount, which releases 0.3.0 to 0.7.0 can
 * parse and never read.
 *
 * @param isMigrated whether release 0.8.0 or later has migrated the database from format 6 or earlier
 * @param usesRe2 whether regular expressions have the rules of release 0.6.0
 */
public record MigrationRecord(boolean isMigrated, boolean usesRe2) {
    public static final MigrationRecord MIGRATED = new MigrationRecord(true, true);

    public static byte[] key() {
        return Keys.jobLease(Keys.SYSTEM_MOUNT, "migration");
    }

    public byte[] encode() {
        return NumberRecord.encode(RowKind.JOB_LEASE, (isMigrated ? 1 : 0) | (usesRe2 ? 2 : 0));
    }

    /** Decodes the row. For a missing one, both facts are false. */
    public static MigrationRecord decode(byte @Nullable [] value) {
        long flags = value == null ? 0 : NumberRecord.decode(value, RowKind.JOB_LEASE);
        return new MigrationRecord((flags & 1) != 0, (flags & 2) != 0);
    }
}
