package io.nokv.fsmeta.exec.recovery;

import io.nokv.fsmeta.record.settings.RestoreRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The sentence with which commands announce the grace period of a restore. */
public final class GraceNotice {
    private GraceNotice() {}

    /** Returns the notice for a restore that is complete. */
    public static String of(RestoreRecord restore) {
        return sentence("until " + Instant.ofEpochMilli(restore.graceEndMillis()).truncatedTo(ChronoUnit.SECONDS));
    }

    /** Returns the notice for a cluster, which completes its restore when it starts. */
    public static String ofStoppedCluster() {
        return sentence("from the first start");
    }

    private static String sentence(String when) {
        return "restored snapshots, journals, trash and holds have a grace period of "
                + Duration.ofMillis(RestoreRecord.GRACE_MILLIS).toDays() + " days, " + when
                + "; after it, those that have expired are deleted";
    }
}
