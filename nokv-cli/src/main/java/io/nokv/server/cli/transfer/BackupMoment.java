package io.nokv.server.cli.transfer;

import io.nokv.server.backup.Backup;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.RestorePoint;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/** The value of {@code --as-of}: a version, a time, or neither for the backup's own version. */
record BackupMoment(@Nullable Long version, @Nullable Instant time) {
    /** @throws CommandFailure USAGE if the text is neither a version nor a time */
    static BackupMoment parse(@Nullable String asOf) {
        if (asOf == null || asOf.matches("[1-8]?[0-9]{18}")) {
            return new BackupMoment(asOf == null ? null : Long.valueOf(asOf), null);
        }
        try {
            return new BackupMoment(null, OffsetDateTime.parse(asOf.replace(' ', 'T')).toInstant());
        } catch (DateTimeParseException e) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--as-of must be a time with a zone, such as 2026-01-31T08:30Z, or a version, not " + asOf);
        }
    }

    /** Selects the backup that has this moment. {@code name} is the only one to consider, or null. */
    RestorePoint find(BackupDirectory backups, @Nullable String name) {
        if (version != null) {
            return RestorePoint.atVersion(backups, name, version);
        }
        return time == null
                ? RestorePoint.of(backups, name)
                : RestorePoint.asOf(backups, name, time, System.currentTimeMillis());
    }

    /** Returns the text that completes "the backup of". */
    String describe(Backup backup) {
        return backup.created()
                + (version != null ? ", as of version " + version : time != null ? ", as of " + time : "");
    }
}
