package io.nokv.kv.client;

import io.nokv.base.port.CallBatch;
import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampOracle;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.mvcc.WriteObserver;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.OnePhaseCommit;
import io.nokv.kv.percolator.Prewrite;
import io.nokv.kv.store.ChangeLog;
import io.nokv.kv.store.CommitSequencer;
import io.nokv.kv.store.CommitSlot;
import io.nokv.kv.store.KvStore;
import io.nokv.kv.store.LatchTable;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.Engine;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteTicket;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Commits the transactions of a single server, in one phase. Thread-safe. */
public final class Committer {

    /** The segments of large transactions, which lock their keys. */
    public interface Segments {
        Prewrite.Outcome.@Nullable Locked lockOn(List<Mutation> mutations);

        /** Waits until the key may be written. Returns false if that takes too long. */
        boolean await(Prewrite.Outcome.Locked locked);
    }

    private final Engine engine;
    private final KvStore store;
    private final WriteObserver observer;
    private final LatchTable latches;
    private final CommitSequencer sequencer;
    private final TimestampOracle oracle;
    private final SafePoint safePoint;
    private final ChangeMarks marks;
    private final Segments segments;
    /** The latest ticket; what an answer without writes may rest on. */
    private volatile WriteTicket newest;
    /** Used only in the sequencer's turn. */
    private final RecentAdds recentAdds = new RecentAdds();
    /** How many commits are visible in the engine. Written only in the sequencer's turn. */
    private volatile long placements;

    public Committer(Engine engine, KvStore store, WriteObserver observer, LatchTable latches,
            CommitSequencer sequencer,
            TimestampOracle oracle, SafePoint safePoint, Segments segments) {
        this.segments = segments;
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
        return commit(writes, ordered, null);
    }

    /** Implements {@code TransactionalStore.commitDeferred}. */
    public CommitAnswer commitDeferred(WriteSet writes, Consumer<Runnable> durability) {
        return commit(writes, null, durability);
    }

    private CommitAnswer commit(WriteSet writes, Consumer<Timestamp> ordered, Consumer<Runnable> durability) {
        safePoint.ofRows().checkHistory(writes.readTs(), writes.keys());
        while (true) {
            Placement placement = new Placement(writes, oracle.next());
            CommitAnswer answer = attempt(placement, ordered, durability);
            if (placement.locked == null || !segments.await(placement.locked)) {
                return answer;
            }
        }
    }

    private CommitAnswer attempt(Placement placement, Consumer<Timestamp> ordered, Consumer<Runnable> durability) {
        CommitSlot slot = null;
        WriteTicket seen;
        LatchTable.Held held = latches.acquire(Mutation.keysOf(placement.others));
        try {
            if (placement.judge()) {
                slot = sequencer.place(placement.writes.annotation(), placement);
            }
            seen = newest;
        } finally {
            held.close();
        }
        if (slot == null) {
            // Nothing was written, so a failure here leaves nothing in doubt.
            if (seen != null) {
                CallBatch.leave();
                seen.awaitDurable();
            }
            return placement.unwritten;
        }
        if (ordered != null && !sequencer.orderedVersion().isBefore(slot.commitTs())) {
            ordered.accept(slot.commitTs());
        }
        if (durability == null) {
            CallBatch.leave();
            sequencer.acknowledge(slot);
        } else {
            CommitSlot placed = slot;
            durability.accept(() -> sequencer.acknowledge(placed));
        }
        return new CommitAnswer.Committed(slot.commitTs());
    }

    /**
     * One commit on its way into the log. Many commits add to the same counter, so additions take no latch and are judged in the sequencer's turn. The
     * other mutations are judged before, side by side, and again in that turn if somebody may have added to one of their keys meanwhile.
     */
    private final class Placement implements Function<Timestamp, WriteTicket> {
        private final WriteSet writes;
        private final Timestamp startTs;
        private final List<Mutation> adds = new ArrayList<>(2);
        private final List<Mutation> others = new ArrayList<>();
        private long judgedAt;
        private OnePhaseCommit.Outcome.Ready ready;
        /** The answer if nothing is written. */
        private CommitAnswer unwritten;
        private Prewrite.Outcome.@Nullable Locked locked;

        Placement(WriteSet writes, Timestamp startTs) {
            this.writes = writes;
            this.startTs = startTs;
            writes.mutations().forEach(mutation -> (mutation instanceof Mutation.Add ? adds : others).add(mutation));
            this.unwritten = new CommitAnswer.Committed(writes.readTs());
        }

        /** Returns null if a mutation is refused. */
        private OnePhaseCommit.Outcome.Ready evaluate(List<Mutation> mutations) {
            OnePhaseCommit.Outcome outcome = OnePhaseCommit.evaluate(
                    new OnePhaseCommit.Request(startTs, writes.readTs(), mutations, null),
                    store.latestState(null, startTs.millis(), mutations));
            if (outcome instanceof OnePhaseCommit.Outcome.Refused(var why)) {
                unwritten = new CommitAnswer.Refused(why);
                return null;
            }
            return (OnePhaseCommit.Outcome.Ready) outcome;
        }

        /** Returns whether there may be something to write. */
        boolean judge() {
            judgedAt = placements;
            if (isLocked(others)) {
                return false;
            }
            ready = evaluate(others);
            if (ready == null) {
                // Names the first key that is refused.
                if (!isLocked(adds)) {
                    evaluate(writes.mutations());
                }
                return false;
            }
            return !isOutdated(marks.outdated(writes.topics())) && !(ready.isEmpty() && adds.isEmpty());
        }

        /** Returns null if a mutation is refused. */
        private WriteBatch seal(Timestamp commitTs) {
            for (Mutation mutation : others) {
                if (recentAdds.mayHaveAddedSince(mutation.key(), judgedAt)) {
                    OnePhaseCommit.Outcome.Ready all = evaluate(writes.mutations());
                    return all == null ? null : all.seal(commitTs);
                }
            }
            OnePhaseCommit.Outcome.Ready added = evaluate(adds);
            return added == null ? null : added.seal(commitTs, ready.seal(commitTs));
        }

        private boolean isLocked(List<Mutation> mutations) {
            locked = segments.lockOn(mutations);
            if (locked != null) {
                unwritten = new CommitAnswer.Busy(locked.key());
            }
            return locked != null;
        }

        private boolean isOutdated(OptionalLong topic) {
            if (topic.isPresent()) {
                unwritten = new CommitAnswer.Outdated(topic.getAsLong());
            }
            return topic.isPresent();
        }

        @Override
        public WriteTicket apply(Timestamp commitTs) {
            WriteBatch batch = isLocked(adds) ? null : seal(commitTs);
            if (batch == null || isOutdated(marks.admit(writes.topics(), commitTs))) {
                return null;
            }
            ChangeLog.note(batch, commitTs, writes.annotation());
            observer.applying(batch);
            WriteTicket ticket;
            try {
                ticket = engine.submit(batch);
            } catch (RuntimeException | Error e) {
                observer.refused(batch);
                throw e;
            }
            observer.applied(batch);
            long number = placements + 1;
            adds.forEach(add -> recentAdds.record(add.key(), number));
            placements = number;
            newest = ticket;
            return ticket;
        }
    }
}
