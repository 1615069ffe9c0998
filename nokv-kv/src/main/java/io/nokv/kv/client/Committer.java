package io.nokv.kv.client;

import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampOracle;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.mvcc.WriteObserver;
import io.nokv.kv.percolator.OnePhaseCommit;
import io.nokv.kv.store.ChangeLog;
import io.nokv.kv.store.CommitSequencer;
import io.nokv.kv.store.CommitSlot;
import io.nokv.kv.store.KvStore;
import io.nokv.kv.store.LatchTable;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.Engine;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteTicket;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/** Commits the transactions of a single server, in one phase. Thread-safe. */
public final class Committer {
    private final Engine engine;
    private final KvStore store;
    private final WriteObserver observer;
    private final LatchTable latches;
    private final CommitSequencer sequencer;
    private final TimestampOracle oracle;
    private final SafePoint safePoint;
    private final ChangeMarks marks;
    /** The latest ticket; what an answer without writes may rest on. */
    private volatile WriteTicket newest;

    public Committer(Engine engine, KvStore store, WriteObserver observer, LatchTable latches,
            CommitSequencer sequencer,
            TimestampOracle oracle, SafePoint safePoint) {
        this.engine = engine;
        this.store = store;
        this.observer = observer;
        this.latches = latches;
        this.sequencer = sequencer;
        this.oracle = oracle;
        this.safePoint = safePoint;
        this.marks = new ChangeMarks(oracle.current());
    }

    public ChangeMarks marks() {
        return marks;
    }

    /**
     * Commits all of {@code writes} or nothing, durably.
     *
     * @param ordered is told the version as soon as {@link CommitSequencer#orderedVersion} has reached it, before it is durable, unless other
     *     commits are in the way; or null
     * @throws io.nokv.base.error.NokvException UNKNOWN_OUTCOME when it cannot be known whether it committed
     */
    public CommitAnswer commit(WriteSet writes, Consumer<Timestamp> ordered) {
        Timestamp startTs = oracle.next();
        List<byte[]> keys = writes.keys();
        safePoint.ofRows().check(writes.readTs(), keys);
        Placement placement = new Placement(writes);
        CommitSlot slot = null;
        WriteTicket seen;
        LatchTable.Held held = latches.acquire(keys);
        try {
            if (placement.judge(startTs)) {
                slot = sequencer.place(writes.annotation(), placement);
            }
            seen = newest;
        } finally {
            held.close();
        }
        if (slot == null) {
            // Nothing was written, so a failure here leaves nothing in doubt.
            if (seen != null) {
                seen.awaitDurable();
            }
            return placement.unwritten;
        }
        if (ordered != null && !sequencer.orderedVersion().isBefore(slot.commitTs())) {
            ordered.accept(slot.commitTs());
        }
        sequencer.acknowledge(slot);
        return new CommitAnswer.Committed(slot.commitTs());
    }

    /** One commit on its way into the log. */
    private final class Placement implements Function<Timestamp, WriteTicket> {
        private final WriteSet writes;
        private OnePhaseCommit.Outcome.Ready ready;
        /** The answer if nothing is written. */
        private CommitAnswer unwritten;

        Placement(WriteSet writes) {
            this.writes = writes;
        }

        /** Returns whether there is something to write. */
        boolean judge(Timestamp startTs) {
            OnePhaseCommit.Outcome outcome = OnePhaseCommit.evaluate(
                    new OnePhaseCommit.Request(startTs, writes.readTs(), writes.mutations(), null),
                    store.latestState(_ -> null, startTs.millis()));
            if (outcome instanceof OnePhaseCommit.Outcome.Refused(var why)) {
                unwritten = new CommitAnswer.Refused(why);
                return false;
            }
            ready = (OnePhaseCommit.Outcome.Ready) outcome;
            unwritten = new CommitAnswer.Committed(writes.readTs());
            return !isOutdated(marks.outdated(writes.topics())) && !ready.isEmpty();
        }

        private boolean isOutdated(OptionalLong topic) {
            if (topic.isPresent()) {
                unwritten = new CommitAnswer.Outdated(topic.getAsLong());
            }
            return topic.isPresent();
        }

        @Override
        public WriteTicket apply(Timestamp commitTs) {
            if (isOutdated(marks.admit(writes.topics(), commitTs))) {
                return null;
            }
            WriteBatch batch = ChangeLog.note(ready.seal(commitTs), commitTs, writes.annotation());
            observer.applying(batch);
            WriteTicket ticket;
            try {
                ticket = engine.submit(batch);
            } catch (RuntimeException | Error e) {
                observer.refused(batch);
                throw e;
            }
            observer.applied(batch);
            newest = ticket;
            return ticket;
        }
    }
}
