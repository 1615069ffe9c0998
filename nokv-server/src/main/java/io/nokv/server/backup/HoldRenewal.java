package io.nokv.server.backup;

import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.View;
import io.nokv.server.config.BackupSection;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The extension of a schedule's holds. Without it, a destination or a database that fails for longer than their lifetime would leave no backup that
 * protects its blobs. It does not use the destination.
 *
 * <p>A restored database inherits the holds of its original, whose backups it never deletes. It stops renewing them once it has a held or self-contained backup of its own.
 */
final class HoldRenewal {
    private HoldRenewal() {}

    /**
     * Extends the holds that have used half their lifetime: that of the newest backup, and with the default lifetime those of all scheduled ones.
     *
     * @param finished the finished holds of the destination, the oldest first
     * @param hasSelfContained whether the destination has a self-contained backup of this database
     */
    static void run(Contents contents, View view, List<BackupHold> finished, boolean hasSelfContained,
            BackupSection config, long nowMillis) {
        long ttlMillis = config.effectiveHoldMillis();
        List<BackupHold> expiring = expiring(view, finished, hasSelfContained);
        for (BackupHold hold : finished.subList(expiring.size(), finished.size())) {
            boolean isRenewed = (hold.equals(finished.getLast()) && !(hasSelfContained && config.holdMillis() == 0))
                    || (config.holdMillis() == 0 && BackupJob.isScheduled(hold));
            if (isRenewed && hold.expiresAtMillis() - nowMillis < ttlMillis / 2
                    && !contents.beginHold(hold.id(), hold.destination(), ttlMillis).isFinished()) {
                // The hold was dropped meanwhile, so the call has created a new one.
                contents.dropHold(hold.id());
            }
        }
    }

    /** Returns the inherited holds that are no longer renewed. They are the first of {@code finished}. */
    private static List<BackupHold> expiring(View view, List<BackupHold> finished, boolean hasSelfContained) {
        long restoredAt = view.versionOf(Keys.restore());
        List<BackupHold> inherited = finished.stream().takeWhile(hold -> hold.toVersion() < restoredAt).toList();
        return inherited.size() == finished.size() && !hasSelfContained ? List.of() : inherited;
    }

    /** Returns a warning if some holds are no longer renewed. */
    static Optional<String> warning(View view, List<BackupHold> finished, boolean hasSelfContained) {
        List<BackupHold> expiring = expiring(view, finished, hasSelfContained);
        return expiring.stream().map(BackupHold::expiresAtMillis).max(Long::compare)
                .map(last -> "the holds of " + expiring.size()
                        + (expiring.size() == 1 ? " backup" : " backups")
                        + " from before the restore are no longer renewed, and the last one expires at "
                        + Instant.ofEpochMilli(Math.max(last, Restores.last(view).graceEndMillis()))
                        + "; see nokv hold list, and run nokv hold drop to release their blobs sooner");
    }

    /** Returns a warning that names the kept backups of this database whose holds have ended. */
    static Optional<String> expired(BackupDirectory backups, Backup newest, List<BackupHold> live) {
        Set<String> ids = live.stream().map(BackupHold::id).collect(Collectors.toSet());
        List<String> names = BackupInventory.read(backups).entries().stream()
                .filter(entry -> entry.origin().incarnation().equals(newest.origin().incarnation())
                        && !entry.includesBlobs() && !entry.origin().hold().isEmpty()
                        && !ids.contains(entry.origin().hold()))
                .map(BackupInventory.Entry::name).toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("the holds of " + names.size()
                        + " kept backups have ended, so their files may have lost their bytes: from "
                        + names.getFirst() + " to " + names.getLast());
    }
}
