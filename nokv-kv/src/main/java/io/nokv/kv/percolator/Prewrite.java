package io.nokv.kv.percolator;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.LockRecord;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.List;

/** First phase: locks the keys of a transaction that lie in one region, with what they will become. All or none. */
public final class Prewrite {
    /**
     * @param primary the key in the home region whose record will decide
     * @param startTs names this attempt of the transaction; unique
     * @param age the start of its first attempt
     * @param readTs what the transaction saw; below {@code startTs}
     * @param mutations at most one for each key
     */
    public record Request(byte[] primary, Timestamp startTs, Timestamp age, Timestamp readTs,
            List<Mutation> mutations) {}

    /** How it ended. Only {@link Prewritten} left locks. */
    public sealed interface Outcome {
        record Prewritten() implements Outcome {}

        /** Another transaction holds {@code key}. */
        record Locked(byte[] key, LockRecord lock) implements Outcome {}

        record Refused(MutationRefusal why) implements Outcome {}
    }

    private Prewrite() {}

    public static Evaluation<Outcome> evaluate(Request request, KeyState state) {
        WriteBatch batch = new WriteBatch();
        for (Mutation mutation : request.mutations) {
            LockRecord lock = SharedLocks.blocker(mutation, request.startTs, state);
            if (lock != null) {
                return Evaluation.nothing(new Outcome.Locked(mutation.key(), lock));
            }
            switch (Verdict.of(mutation, request.readTs, state)) {
                case Verdict.Refused(MutationRefusal why) -> {
                    return Evaluation.nothing(new Outcome.Refused(why));
                }
                case Verdict.Fine(PendingWrite write) -> {
                    LockRecord shared = SharedLocks.lockFor(mutation, write, request);
                    if (shared == null) {
                        write.lock(request.primary, request.startTs, request.age, batch);
                    } else {
                        batch.put(Family.LOCK, shared.keyAt(mutation.key()), shared.encode());
                    }
                }
            }
        }
        return new Evaluation<>(batch, new Outcome.Prewritten());
    }
}
