package io.nokv.fsmeta.exec.snapshot;

import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.QuotaCheck;
import io.nokv.fsmeta.exec.quota.UsageReservation;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.ReservationRecord;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps a restore of several transactions within its quotas. The steps come in chunks, and a trial has measured the growth after each. A transaction
 * ends only after a chunk at which the growth so far fits, and the largest such growth is reserved before the first one. Not thread-safe.
 */
final class RestoreBatches {
    /** A transaction takes at most this many steps, so that it stays below the limit on keys. */
    private static final int MAX_STEPS = 8_000;

    private final UsageReservation reservation;
    private final int chunkSteps;
    /** For each chunk, the growth by scope from the start of the restore to the end of the chunk. */
    private final List<Map<Long, Usage>> growth = new ArrayList<>();

    RestoreBatches(UsageReservation reservation, int chunkSteps) {
        this.reservation = reservation;
        this.chunkSteps = chunkSteps;
    }

    /** Records the state of the trial after the next chunk. */
    void measure(MountChanges trial) {
        Map<Long, Usage> sofar = new HashMap<>();
        trial.usage().in(trial.mount).forEach((scope, change) -> {
            if (trial.quotas().quotas.containsKey(scope)) {
                sofar.put(scope, change.limited());
            }
        });
        growth.add(sofar);
    }

    /**
     * Replaces the reservation, and returns the chunks after which a transaction ends.
     *
     * @throws NamespaceException QUOTA_EXCEEDED
     */
    BitSet reserve(MountChanges m) {
        ReservationRecord before = reservation.read(m.txn);
        BitSet ends = new BitSet();
        SortedMap<Long, Usage> peaks = new TreeMap<>();
        before.scopes().keySet().forEach(scope -> peaks.put(scope, Usage.NONE));
        int steps = 0;
        for (int chunk = 0; chunk < growth.size(); chunk++) {
            steps += chunkSteps;
            if (chunk == growth.size() - 1 || steps + chunkSteps > MAX_STEPS || fits(m, before, growth.get(chunk))) {
                ends.set(chunk);
                steps = 0;
                growth.get(chunk).forEach(
                        (scope, sofar) -> peaks.put(scope, sofar.max(peaks.getOrDefault(scope, Usage.NONE))));
            }
        }
        replace(m, before, peaks);
        return ends;
    }

    private static boolean fits(MountChanges m, ReservationRecord reserved, Map<Long, Usage> growth) {
        return growth.entrySet().stream().allMatch(
                scope -> QuotaCheck.fits(m, scope.getKey(), scope.getValue().minus(reserved.of(scope.getKey()))));
    }

    /**
     * Pays for the changes of {@code m} from the reservation. Concurrent changes can make them larger than the trial's; the rest must fit.
     *
     * @throws NamespaceException QUOTA_EXCEEDED
     */
    void spend(MountChanges m) {
        if (m.quotas().quotas.isEmpty()) {
            return;
        }
        ReservationRecord before = reservation.read(m.txn);
        SortedMap<Long, Usage> after = new TreeMap<>(before.scopes());
        m.usage().in(m.mount).forEach((scope, change) -> {
            if (m.quotas().quotas.containsKey(scope)) {
                after.put(scope, before.of(scope).minus(change.limited()).max(Usage.NONE));
            }
        });
        replace(m, before, after);
    }

    private void replace(MountChanges m, ReservationRecord before, SortedMap<Long, Usage> after) {
        after.forEach((scope, amount) -> m.usage().reserve(m.mount, scope, amount.minus(before.of(scope))));
        QuotaCheck.requireNetGrowthFits(m, 0);
        if (!after.equals(before.scopes())) {
            reservation.write(m.txn, after);
        }
    }
}
