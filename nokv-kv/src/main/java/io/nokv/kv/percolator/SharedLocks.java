package io.nokv.kv.percolator;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.codec.CounterRecord.Change;
import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.layout.WriteRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules for sharing a key. Checks share it with checks. Adds share it with adds if the result is the same in every commit order, and if no
 * bound is violated in any order or after any rollback. {@code spec/SharedAdds.tla} is the model.
 */
final class SharedLocks {
    private SharedLocks() {}

    /** Returns the shared lock for a validated mutation, or null if it needs an exclusive one. */
    static @Nullable LockRecord lockFor(Mutation mutation, PendingWrite write, Prewrite.Request request) {
        // The resolution needs the previous version, which garbage collection may delete if it expires.
        List<Delta> deltas = write.expiresAtMillis() == 0 ? deltasOf(mutation) : null;
        return deltas == null
                ? null
                : LockRecord.shared(write.kind(), request.primary(), request.startTs(), request.age(), deltas);
    }

    /** Returns null for a mutation that cannot share its key, and no deltas for a check. */
    private static @Nullable List<Delta> deltasOf(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Add add -> add.unchanged() ? null : add.deltas();
            case Mutation.Check _,Mutation.CheckAbsent _ -> List.of();
            case Mutation.Put _,Mutation.Insert _,Mutation.Delete _ -> null;
        };
    }

    /** Returns a lock for which the mutation of the transaction {@code startTs} must wait, or null. */
    static @Nullable LockRecord blocker(Mutation mutation, Timestamp startTs, KeyState state) {
        List<LockRecord> locks = state.locks(mutation.key());
        if (locks.isEmpty()) {
            return null;
        }
        List<Delta> own = deltasOf(mutation);
        if (own == null) {
            return locks.getFirst();
        }
        List<List<Delta>> all = new ArrayList<>(locks.size() + 1);
        for (LockRecord lock : locks) {
            List<Delta> deltas = lock.deltas();
            if (deltas == null || lock.changesRow() != mutation.writes() || lock.startTs().equals(startTs)) {
                return lock;
            }
            all.add(deltas);
        }
        all.add(own);
        boolean shares = state.admitsSharers(mutation.key())
                && (!mutation.writes() || fitInAnyOrder(newest(mutation.key(), state), all));
        return shares ? null : locks.getFirst();
    }

    /** The row exists, because a deletion waits for the locks. */
    private static CounterRecord newest(byte[] key, KeyState state) {
        WriteRecord newest = state.newest(key);
        return CounterRecord.decode(state.valueOf(key, newest));
    }

    /** Returns whether the changes commute, and each is within its bounds after any subset of the others. */
    private static boolean fitInAnyOrder(CounterRecord newest, List<List<Delta>> changes) {
        // A delta may append a slot.
        int slots = Math.min(newest.slots() + 1, CounterRecord.MAX_SLOTS);
        long[] lowest = new long[slots];
        for (int slot = 0; slot < newest.slots(); slot++) {
            lowest[slot] = newest.slot(slot);
        }
        long[] highest = lowest.clone();
        long[][] sums = new long[changes.size()][slots];
        @Nullable
        Change[] kinds = new Change[slots];
        try {
            for (int i = 0; i < changes.size(); i++) {
                if (!commutes(changes.get(i), kinds, sums[i])) {
                    return false;
                }
                for (int slot = 0; slot < slots; slot++) {
                    lowest[slot] = Math.addExact(lowest[slot], Math.min(0, sums[i][slot]));
                    highest[slot] = Math.addExact(highest[slot], Math.max(0, sums[i][slot]));
                }
            }
        } catch (ArithmeticException _) {
            return false;
        }
        for (int i = 0; i < changes.size(); i++) {
            long[] low = new long[slots];
            long[] high = new long[slots];
            for (int slot = 0; slot < slots; slot++) {
                low[slot] = lowest[slot] - Math.min(0, sums[i][slot]);
                high[slot] = highest[slot] - Math.max(0, sums[i][slot]);
            }
            if (!fits(changes.get(i), newest, low) || !fits(changes.get(i), newest, high)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether one transaction's deltas commute with those of the earlier calls.
     *
     * @param kinds how the transactions change each slot; {@code SET} stands for every change that needs the slot alone
     * @param sums receives the amount that these deltas add to each slot
     */
    private static boolean commutes(List<Delta> deltas, @Nullable Change[] kinds, long[] sums) {
        @Nullable
        Change[] earlier = kinds.clone();
        for (Delta delta : deltas) {
            int slot = delta.slot();
            if (slot < 0 || slot >= kinds.length) {
                return false;
            }
            boolean isBoundedMax = delta.change() == Change.MAX && !delta.equals(Delta.max(slot, delta.operand()));
            Change kind = isBoundedMax || (kinds[slot] != null && kinds[slot] != delta.change())
                    ? Change.SET
                    : delta.change();
            if (earlier[slot] != null && kind == Change.SET) {
                return false;
            }
            kinds[slot] = kind;
            if (kind == Change.ADD) {
                sums[slot] = Math.addExact(sums[slot], delta.operand());
            }
        }
        return true;
    }

    private static boolean fits(List<Delta> deltas, CounterRecord newest, long[] slots) {
        CounterRecord record = new CounterRecord(newest.header(), slots);
        for (Delta delta : deltas) {
            record = record.apply(delta);
            if (record == null) {
                return false;
            }
        }
        return true;
    }
}
