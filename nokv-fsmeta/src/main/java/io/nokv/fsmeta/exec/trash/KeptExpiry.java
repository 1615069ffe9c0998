package io.nokv.fsmeta.exec.trash;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.record.ImportRecord;
import io.nokv.fsmeta.record.KeptRecord;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The deletion of the {@link KeptAttributes} that are as old as the trash. One thread uses it. */
final class KeptExpiry {
    /** The rows also carry attributes across an interrupted scan, so they outlast a shorter trash. */
    private static final long MIN_LIFETIME_MILLIS = 24 * 3_600_000L;
    /** The rows are not in the order of their age, so each sweep reads them all. */
    private static final long SWEEP_MILLIS = 3_600_000;
    private static final int BATCH = 500;

    private final TxnRunner runner;
    private final Attempts attempts;
    private final ExpiryClock expiry;
    private final long lifetimeMillis;
    /** The time of the next sweep of each mount that has rows. */
    private final Map<Long, Long> dueMillis = new HashMap<>();

    KeptExpiry(TxnRunner runner, Attempts attempts, ExpiryClock expiry, long trashMillis) {
        this.runner = runner;
        this.attempts = attempts;
        this.expiry = expiry;
        this.lifetimeMillis = Math.max(trashMillis, MIN_LIFETIME_MILLIS);
    }

    /** Deletes the expired rows of a mount, or all rows of a purged one. Returns the milliseconds until the next sweep, or Long.MAX_VALUE. */
    long sweep(long mount, boolean isPurged, BooleanSupplier shouldStop) {
        View view = runner.latest();
        long now = expiry.nowMillis(view, lifetimeMillis);
        Long due = dueMillis.get(mount);
        if (!isPurged && due != null && now < due && due - now <= SWEEP_MILLIS) {
            return due - now;
        }
        dueMillis.remove(mount);
        if (isPurged) {
            delete(ImportRecord.prefix(mount), _ -> true, shouldStop);
            delete(Keys.closedVersions(mount), _ -> true, shouldStop);
        }
        if (!delete(KeptRecord.prefix(mount), value -> isPurged || isExpired(view, now, value), shouldStop)) {
            return Long.MAX_VALUE;
        }
        dueMillis.put(mount, now + SWEEP_MILLIS);
        return SWEEP_MILLIS;
    }

    private boolean isExpired(View view, long now, byte[] value) {
        long keptAt = KeptRecord.decode(value).keptAtMillis();
        return now - keptAt >= lifetimeMillis && expiry.graceLeftMillis(view, keptAt) == 0;
    }

    /** Deletes the rows with a prefix whose values are due. Returns whether any row remains. */
    private boolean delete(byte[] prefix, Predicate<byte[]> isDue, BooleanSupplier shouldStop) {
        boolean remains = false;
        for (byte[] from = prefix; from != null;) {
            if (shouldStop.getAsBoolean()) {
                return true;
            }
            List<byte[]> due = new ArrayList<>();
            try (View.Rows rows = runner.latest().scan(from, Bytes.prefixEnd(prefix), false)) {
                from = null;
                for (int read = 0; from == null && rows.next(); read++) {
                    if (read == BATCH) {
                        from = rows.key();
                    } else if (isDue.test(rows.value())) {
                        due.add(rows.key());
                    } else {
                        remains = true;
                    }
                }
            }
            if (!due.isEmpty()) {
                remains |= attempts.run(txn -> deleteUnlessRenewed(txn, due, isDue)).value();
            }
        }
        return remains;
    }

    private static boolean deleteUnlessRenewed(Txn txn, List<byte[]> keys, Predicate<byte[]> isDue) {
        boolean isRenewed = false;
        for (byte[] key : keys) {
            byte[] value = txn.get(key);
            if (value != null && isDue.test(value)) {
                txn.delete(key);
            } else {
                isRenewed |= value != null;
            }
        }
        return isRenewed;
    }
}
