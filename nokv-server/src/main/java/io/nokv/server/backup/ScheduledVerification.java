package io.nokv.server.backup;

import io.nokv.server.config.BackupSection;
import io.nokv.server.database.ServedDatabase;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The result of a schedule's last verification. It is stored at the destination, so that a restart or a new leader neither repeats the verification
 * nor forgets its findings.
 *
 * @param atMillis the start of the verification
 * @param damagedLists the backups whose list is damaged, or names a blob that is missing or damaged
 */
record ScheduledVerification(long atMillis, long damagedLists, long missingBlobs) {
    private static final System.Logger LOG = System.getLogger(ScheduledVerification.class.getName());
    private static final String NOTE = "nokv.verified";
    private static final Pattern CONTENT = Pattern
            .compile("atMillis=(\\d{1,18})\ndamagedLists=(\\d{1,18})\nmissingBlobs=(\\d{1,18})\n");
    private static final int MAX_LOGGED = 10;

    /** Returns null if the destination has no readable result. */
    static @Nullable ScheduledVerification read(BackupDirectory backups) {
        byte[] note = backups.readNote(NOTE);
        Matcher fields = CONTENT.matcher(note == null ? "" : new String(note, StandardCharsets.US_ASCII));
        return fields.matches()
                ? new ScheduledVerification(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2)),
                        Long.parseLong(fields.group(3)))
                : null;
    }

    ScheduledVerification write(BackupDirectory backups) {
        backups.writeNote(NOTE, ("atMillis=" + atMillis + "\ndamagedLists=" + damagedLists + "\nmissingBlobs="
                + missingBlobs + "\n").getBytes(StandardCharsets.US_ASCII));
        return this;
    }

    /** Verifies the backups and the held blobs, logs the findings, and stores the result. {@code read} may wait or fail. */
    static ScheduledVerification run(BackupDirectory backups, ServedDatabase database, BackupSection config,
            LongConsumer read) {
        long startMillis = database.ports().clock().wallMillis();
        VerificationRotation rotation = new VerificationRotation(backups);
        Verification files = Verification.run(backups, rotation, read);
        HeldBlobCheck blobs = new HeldBlobCheck(config.s3());
        blobs.run(database.namespace(), database.store(), () -> read.accept(0));
        List<Verification.Result> damaged = files.backups().stream().filter(one -> !one.damages().isEmpty()).toList();
        damaged.stream().limit(MAX_LOGGED).forEach(one -> LOG.log(Level.ERROR,
                "backup " + one.name() + " in " + config.destination() + " is damaged: " + one.damages().getFirst()));
        blobs.damages().forEach(damage -> LOG.log(Level.ERROR, damage));
        files.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        blobs.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        LOG.log(Level.INFO, "verified the backups in " + config.destination() + ": " + damaged.size() + " of "
                + files.backups().size() + " are damaged");
        rotation.finish();
        return new ScheduledVerification(startMillis,
                damaged.stream().filter(one -> one.size() == null || one.lacksBlobs()).count(),
                blobs.missing()).write(backups);
    }
}
