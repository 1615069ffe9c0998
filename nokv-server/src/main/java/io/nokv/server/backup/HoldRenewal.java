package io.nokv.server.backup;

import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.Contents;
import io.nokv.server.config.BackupSection;
import java.util.List;

/**
 * The extension of a schedule's holds. Without it, a destination or a database that fails for longer than their lifetime would leave no backup that
 * protects its blobs. It does not use the destination.
 */
final class HoldRenewal {
    private HoldRenewal() {}

    /**
     * Extends the holds that have used half their lifetime: that of the newest backup, and with the default lifetime those of all scheduled ones.
     *
     * @param finished the finished holds of the destination, the oldest first
     */
    static void run(Contents contents, List<BackupHold> finished, BackupSection config, long nowMillis) {
        long ttlMillis = config.effectiveHoldMillis();
        for (BackupHold hold : finished) {
            boolean isRenewed = hold.equals(finished.getLast())
                    || (config.holdMillis() == 0 && BackupJob.isScheduled(hold));
            if (isRenewed && hold.expiresAtMillis() - nowMillis < ttlMillis / 2
                    && !contents.beginHold(hold.id(), hold.destination(), ttlMillis).isFinished()) {
                // The hold was dropped meanwhile, so the call has created a new one.
                contents.dropHold(hold.id());
            }
        }
    }
}
