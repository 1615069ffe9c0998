package io.nokv.fsmeta.api;

import java.util.List;

/** The coordinator of a transaction over several stores, as a participant sees it. NoKV has not used it since release 0.2.0. */
public interface SharedCommit {
    /** The outcome of the transaction. */
    enum Decision {
        /** All participants are durable. */
        COMMIT,
        /** One participant will never be durable. */
        ABORT,
        /** The stores must resolve the outcome. */
        UNKNOWN
    }

    /** Returns the version at which all participants commit. */
    long version();

    /** Returns a number that distinguishes the transaction from others at the same version. */
    long number();

    /** Returns the number of one mount in each participating store. */
    List<Long> mounts();

    /** Reports that this participant is durable, and waits for the outcome. */
    Decision await();

    /** Reports that this participant can commit only at a version above {@code version}. */
    void notBefore(long version);
}
