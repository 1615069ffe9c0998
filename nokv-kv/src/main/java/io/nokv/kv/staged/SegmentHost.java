package io.nokv.kv.staged;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.percolator.CheckTxnStatus;
import io.nokv.kv.percolator.KeyState;
import io.nokv.kv.percolator.Mutation;
import io.nokv.lsm.TableIngestion;
import io.nokv.lsm.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The store or region that holds segments. Thread-safe. */
public interface SegmentHost {
    /** Returns a version that includes every acknowledged commit. */
    Timestamp now();

    /** Returns the outcome of a staged transaction. If it is running, it can only commit above {@code at}. */
    CheckTxnStatus.Outcome outcome(Timestamp startTs, Timestamp at);

    /** Waits until every writer that may have missed the segments now in the index has written or given up. */
    void awaitWriters();

    /** Waits until every commit with a timestamp up to {@code commitTs} has been validated. */
    void awaitSequenced(Timestamp commitTs);

    /** Returns the state in which these mutations are validated. */
    KeyState latestState(List<Mutation> mutations);

    /** Fails with VERSION_TOO_OLD if the history of a key at {@code readTs} may be gone. */
    void requireHistory(Timestamp readTs, List<byte[]> keys);

    /** Writes the batch, and waits until it is durable. */
    void write(WriteBatch batch);

    /** Begins an ingestion of about {@code rows} versions. Returns null if they are to be written through the log. */
    default @Nullable TableIngestion beginIngestion(long rows) {
        return null;
    }
}
