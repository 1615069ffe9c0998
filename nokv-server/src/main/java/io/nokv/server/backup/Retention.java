package io.nokv.server.backup;

import io.nokv.fsmeta.exec.snapshot.RotationTier;
import io.nokv.server.config.BackupSection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rule that selects the backups of one database to keep. A backup joins its tiers when it is taken, and its list records them. A rule that lacks one of
 * these tiers therefore keeps the backup, instead of deleting a year of backups because of an omitted setting.
 *
 * @param keep the number of newest backups to keep; 0 for all
 * @param isScheduled whether this is the rule of a schedule, which applies only to scheduled backups
 */
public record Retention(int keep, boolean isScheduled, List<RotationTier> tiers) {
    /** Returns the rule of {@code nokv backup --keep}. */
    public static Retention manual(int keep) {
        return new Retention(keep, false, List.of());
    }

    static Retention of(BackupSection config) {
        return new Retention(config.keep(), true,
                Stream.of(new RotationTier(RotationTier.Period.HOURLY, config.hourly()),
                        new RotationTier(RotationTier.Period.DAILY, config.daily()),
                        new RotationTier(RotationTier.Period.MONTHLY, config.monthly())).filter(tier -> tier.kept() > 0)
                        .toList());
    }

    private static String name(RotationTier tier) {
        return tier.period().name().toLowerCase(Locale.ROOT);
    }

    private static List<BackupInventory.Entry> members(RotationTier tier, List<BackupInventory.Entry> backups) {
        return backups.stream().filter(backup -> backup.origin().tiers().contains(name(tier))).toList();
    }

    /** Returns the names of the tiers that have no backup for the period around {@code nowMillis}. */
    List<String> dueTiers(List<BackupInventory.Entry> backups, long nowMillis) {
        return tiers.stream()
                .filter(tier -> tier.isDue(members(tier, backups), BackupInventory.Entry::takenAtMillis, nowMillis))
                .map(Retention::name).toList();
    }

    /** Returns whether a backup belongs to a tier that this rule lacks. */
    boolean lacksTierOf(BackupInventory.Entry backup) {
        return !tiers.stream().map(Retention::name).toList().containsAll(backup.origin().tiers());
    }

    /**
     * Returns the backups that are neither among the newest nor kept by one of this rule's tiers.
     *
     * @param backups the oldest first
     */
    List<BackupInventory.Entry> surplus(List<BackupInventory.Entry> backups) {
        Set<BackupInventory.Entry> kept = new HashSet<>();
        tiers.forEach(tier -> kept.addAll(tier.select(members(tier, backups), BackupInventory.Entry::takenAtMillis)));
        return backups.stream().limit(Math.max(0, backups.size() - keep)).filter(backup -> !kept.contains(backup))
                .toList();
    }
}
