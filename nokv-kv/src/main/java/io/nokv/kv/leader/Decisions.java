package io.nokv.kv.leader;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.percolator.CheckTxnStatus;

/** The source of the outcomes of staged transactions, for the regions that a node leads. Its calls wait for the root. Thread-safe. */
public interface Decisions {
    /** Returns a version that includes every acknowledged commit. */
    Timestamp now();

    /** Returns the outcome of a staged transaction as of {@code at}, which the root has issued. */
    CheckTxnStatus.Outcome outcome(Timestamp startTs, Timestamp at);
}
