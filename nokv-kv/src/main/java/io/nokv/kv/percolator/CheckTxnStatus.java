package io.nokv.kv.percolator;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;

/** Finds out, at its primary key, what became of a transaction. One that its home does not run is barred from committing. */
public final class CheckTxnStatus {
    /** @param running whether the home's leader works on the transaction */
    public record Request(byte[] primary, Timestamp startTs, boolean running) {}

    /** How it ended. */
    public sealed interface Outcome {
        record Committed(Timestamp commitTs) implements Outcome {}

        /** It can never commit. */
        record RolledBack() implements Outcome {}

        /** It is undecided, and has no commit timestamp yet. */
        record Running() implements Outcome {}

        /** It started below the safe point, so its record may be gone. It can never commit, and no lock of a commit is left. */
        record Forgotten() implements Outcome {}
    }

    private CheckTxnStatus() {}

    public static Evaluation<Outcome> evaluate(Request request, KeyState state) {
        WriteRecord left = state.ofTransaction(request.primary, request.startTs);
        if (left != null) {
            return Evaluation.nothing(left.kind() == WriteRecord.Kind.ROLLBACK
                    ? new Outcome.RolledBack()
                    : new Outcome.Committed(left.commitTs()));
        }
        if (request.running) {
            return Evaluation.nothing(new Outcome.Running());
        }
        return new Evaluation<>(new WriteBatch().put(Family.WRITE, VersionedKey.at(request.primary, request.startTs),
                WriteRecord.rollback(request.startTs).encode()), new Outcome.RolledBack());
    }
}
