package io.nokv.kv.percolator;

import io.nokv.base.codec.CounterRecord;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.WriteRecord;

/** Whether a mutation may be committed over the latest state. Locks were looked at before. */
sealed interface Verdict {
    record Fine(PendingWrite write) implements Verdict {}

    record Refused(MutationRefusal why) implements Verdict {}

    static Verdict of(Mutation mutation, Timestamp readTs, KeyState state) {
        byte[] key = mutation.key();
        boolean needsStoredRow = !(mutation instanceof Mutation.Put || mutation instanceof Mutation.Delete
                || mutation instanceof Mutation.Check);
        WriteRecord newest = needsStoredRow ? state.newest(key) : state.newestForConflict(key, readTs);
        boolean changed = newest != null && newest.commitTs().isAfter(readTs);
        return switch (mutation) {
            case Mutation.Put(_, byte[] value, long ttlMillis) -> changed
                    ? conflict(key, newest)
                    : new Fine(new PendingWrite(key, WriteRecord.Kind.PUT, value, ttlMillis, 0, Timestamp.ZERO));
            case Mutation.Insert(_, byte[] value, long ttlMillis) -> isPresent(newest, state)
                    ? new Refused(new MutationRefusal.AlreadyExists(key))
                    : changed
                            ? conflict(key, newest)
                            : new Fine(new PendingWrite(key, WriteRecord.Kind.PUT, value, ttlMillis, 0,
                                    Timestamp.ZERO));
            case Mutation.Delete _ -> changed
                    ? conflict(key, newest)
                    : new Fine(new PendingWrite(key, WriteRecord.Kind.DELETE, null, 0, 0, Timestamp.ZERO));
            case Mutation.Check _ -> changed ? conflict(key, newest) : new Fine(evidence(key));
            case Mutation.CheckAbsent _ -> isPresent(newest, state)
                    ? new Refused(new MutationRefusal.AlreadyExists(key))
                    : changed ? conflict(key, newest) : new Fine(evidence(key));
            case Mutation.Add add -> ofAdd(add, newest, readTs, state);
        };
    }

    private static Verdict ofAdd(Mutation.Add add, WriteRecord newest, Timestamp readTs, KeyState state) {
        byte[] key = add.key();
        if (add.unchanged() && newest != null && newest.commitTs().isAfter(readTs)) {
            return conflict(key, newest);
        }
        if (!isPresent(newest, state)) {
            return new Refused(new MutationRefusal.Missing(key));
        }
        if (newest.replacedAt().isAfter(readTs)) {
            return conflict(key, newest);
        }
        CounterRecord record = CounterRecord.decode(state.valueOf(key, newest));
        CounterRecord added = record.applyAll(add.deltas());
        if (added == null) {
            return new Refused(new MutationRefusal.OutOfBounds(key, record.rejectedSlot(add.deltas())));
        }
        return new Fine(new PendingWrite(key, WriteRecord.Kind.ADD, added.encode(), 0, newest.expiresAtMillis(),
                newest.replacedAt()));
    }

    private static PendingWrite evidence(byte[] key) {
        return new PendingWrite(key, WriteRecord.Kind.LOCK, null, 0, 0, Timestamp.ZERO);
    }

    private static boolean isPresent(WriteRecord newest, KeyState state) {
        return newest != null && state.isPresent(newest);
    }

    private static Verdict conflict(byte[] key, WriteRecord newest) {
        return new Refused(new MutationRefusal.Conflict(key, newest.commitTs()));
    }
}
