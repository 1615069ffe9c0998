package io.nokv.kv.store;

import io.nokv.base.port.Promise;
import io.nokv.control.time.Timestamp;
import io.nokv.lsm.WriteTicket;

/** A commit under way, in the order of timestamps. All but the timestamp is guarded by the sequencer's lock. */
public final class CommitSlot {
    final Timestamp commitTs;
    final Annotation annotation;

    /** Where it lies in the log; null until it has a place. */
    WriteTicket ticket;

    /** The newest timestamp below those that this commit takes. */
    final Timestamp before;

    /** Whether nothing more is known to be needed: durable by its owner's word, or given up. */
    boolean settled;
    boolean abandoned;

    /** Whether this and every earlier commit is settled. */
    boolean reached;

    /** Settled when {@link #reached}; null until somebody waits. */
    Promise<Void> reachedPromise;

    CommitSlot(Timestamp commitTs, Annotation annotation) {
        this.commitTs = commitTs;
        this.annotation = annotation;
        this.before = new Timestamp(commitTs.value() - placesOf(annotation));
    }

    /** Whether it is certain that this one, and what it writes, stands where it is in the order of commits. */
    boolean isPlaced() {
        return settled || ticket != null;
    }

    static int placesOf(Annotation annotation) {
        return annotation == null ? 1 : annotation.places();
    }

    public Timestamp commitTs() {
        return commitTs;
    }
}
