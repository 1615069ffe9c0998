package io.nokv.fsmeta.exec.snapshot;

import io.nokv.fsmeta.record.history.SnapshotScheduleRecord;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The rules of a snapshot schedule: when a snapshot is due, and which ones are kept. */
final class Rotation {
    private static final DateTimeFormatter LABEL = DateTimeFormatter.ofPattern("'auto-'uuuu-MM-dd-HHmm", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final List<RotationTier> tiers;
    private final List<SnapshotScheduleRecord.Taken> taken;

    Rotation(SnapshotScheduleRecord schedule) {
        this.tiers = Stream.of(new RotationTier(RotationTier.Period.HOURLY, schedule.hourly()),
                new RotationTier(RotationTier.Period.DAILY, schedule.daily()),
                new RotationTier(RotationTier.Period.WEEKLY, schedule.weekly())).filter(tier -> tier.kept() > 0)
                .toList();
        this.taken = schedule.taken();
    }

    static String label(long atMillis) {
        return LABEL.format(Instant.ofEpochMilli(atMillis));
    }

    /** Returns whether the shortest period around {@code nowMillis} has no snapshot. */
    boolean isDue(long nowMillis) {
        return tiers.getFirst().isDue(taken, SnapshotScheduleRecord.Taken::atMillis, nowMillis);
    }

    long millisUntilNextPeriod(long nowMillis) {
        return tiers.getFirst().millisUntilNextPeriod(nowMillis);
    }

    /** Returns the snapshots to retire. */
    List<SnapshotScheduleRecord.Taken> surplus() {
        Set<SnapshotScheduleRecord.Taken> kept = new HashSet<>();
        tiers.forEach(tier -> kept.addAll(tier.select(taken, SnapshotScheduleRecord.Taken::atMillis)));
        return taken.stream().filter(one -> !kept.contains(one)).toList();
    }
}
