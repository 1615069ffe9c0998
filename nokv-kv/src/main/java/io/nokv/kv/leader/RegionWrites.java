package io.nokv.kv.leader;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Stamp;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.percolator.CheckTxnStatus;
import io.nokv.kv.percolator.Evaluation;
import io.nokv.kv.percolator.KeyState;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.OnePhaseCommit;
import io.nokv.kv.percolator.Prewrite;
import io.nokv.kv.percolator.ResolveLock;
import io.nokv.kv.replica.ReplicatedEngine;
import io.nokv.kv.staged.SegmentHost;
import io.nokv.kv.staged.StagedWrites;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.ChangeLog;
import io.nokv.kv.store.KvStore;
import io.nokv.kv.store.LatchTable;
import io.nokv.kv.store.LockIndex;
import io.nokv.kv.store.NeverWritten;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.Engine;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteTicket;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The steps of the commit protocol in one led region. OVERLOADED means that the step has no effect on any transaction's outcome. Thread-safe. */
public final class RegionWrites {
    /** Appends the batch of a commit, to which it may add rows. Called for one commit at a time. */
    public interface CommitWriter {
        WriteTicket submit(WriteBatch batch, List<Mutation> mutations);
    }

    private final RegionContext node;
    private final Engine engine;
    private final KvStore store;
    private final LockIndex locks;
    private final StagedWrites staged;
    private final CommitQueue queue;
    private final SafePoint safePoint;
    private final Runnable lease;
    private final Runnable onWrite;
    /** The starts of the transactions that have their home here and may still commit. */
    private final Set<Timestamp> running = ConcurrentHashMap.newKeySet();
    private final AtomicReference<WriteTicket> lastResolution = new AtomicReference<>();
    private final AtomicReference<WriteTicket> lastWrite = new AtomicReference<>();
    private final AtomicReference<Timestamp> newestResolved = new AtomicReference<>(Timestamp.ZERO);
    private final LongAdder commits = new LongAdder();
    private final KeySample sample = new KeySample();
    private volatile CommitWriter writer;

    RegionWrites(RegionContext node, ReplicatedEngine engine, KvStore store, LockIndex locks, CommitQueue queue,
            SafePoint safePoint, Runnable lease, Runnable onWrite) {
        this.node = node;
        this.engine = engine;
        this.store = store;
        this.locks = locks;
        this.queue = queue;
        this.safePoint = safePoint;
        this.lease = lease;
        this.onWrite = onWrite;
        this.writer = (batch, _) -> engine.submit(batch);
        this.staged = new StagedWrites(engine, engine.applied(), engine.range(), node.options().segmentKeys(),
                new Host(), node.ports().scheduler());
    }

    /** Has {@code by} append all later commits of this home. */
    public void writeCommitsWith(CommitWriter by) {
        writer = by;
    }

    /** Returns how many transactions this leadership has committed as their home. */
    public long commits() {
        return commits.sum();
    }

    /** Returns one key of each of some recent commits. */
    public List<byte[]> sampledKeys() {
        return sample.keys();
    }

    /** Runs {@code commit}; meanwhile {@link #status} reports the transaction as running. */
    public <T> T whileRunning(Timestamp startTs, Supplier<T> commit) {
        running.add(startTs);
        try {
            return commit.get();
        } finally {
            running.remove(startTs);
        }
    }

    StagedWrites staged() {
        return staged;
    }

    private final class Host implements SegmentHost {
        @Override
        public Timestamp now() {
            return node.decisions().now();
        }

        @Override
        public CheckTxnStatus.Outcome outcome(Timestamp startTs, Timestamp at) {
            return node.decisions().outcome(startTs, at);
        }

        @Override
        public void awaitWriters() {
            node.latches().awaitHolders();
        }

        @Override
        public void awaitSequenced(Timestamp commitTs) {
            beforeResolution(commitTs);
        }

        @Override
        public KeyState latestState(List<Mutation> mutations) {
            return RegionWrites.this.latestState(mutations);
        }

        @Override
        public void requireHistory(Timestamp readTs, List<byte[]> keys) {
            safePoint.ofRows().checkHistory(readTs, keys);
        }

        @Override
        public void write(WriteBatch batch) {
            WriteTicket ticket = engine.submit(batch);
            onWrite.run();
            ticket.awaitDurable();
        }
    }

    private KeyState latestState() {
        return store.latestState(locks, Long.MAX_VALUE);
    }

    private KeyState latestState(List<Mutation> mutations) {
        return store.latestState(locks, Long.MAX_VALUE, mutations);
    }

    /** Locks keys for a transaction whose home is another region. The locks are durable on return. See {@link Prewrite#evaluate}. */
    public Prewrite.Outcome prewrite(Prewrite.Request request) {
        List<byte[]> keys = Mutation.keysOf(request.mutations());
        Evaluation<Prewrite.Outcome> evaluation;
        WriteTicket ticket;
        LatchTable.Held held = node.latches().acquire(keys);
        try {
            Prewrite.Outcome.Locked locked = staged.lockOn(request.mutations());
            if (locked != null) {
                return locked;
            }
            evaluation = Prewrite.evaluate(request, latestState(request.mutations()));
            safePoint.ofRows().checkHistory(request.readTs(), keys);
            ticket = append(evaluation.writes(), false);
        } finally {
            held.close();
        }
        if (ticket != null) {
            awaitOutcome(ticket);
        }
        return evaluation.outcome();
    }

    /**
     * Commits the home's keys in one phase, which decides the transaction. All its prewrites are durable.
     *
     * @throws NokvException UNKNOWN_OUTCOME if only the next leader can tell
     */
    public Decision commit(WriteSet writes, byte[] primary, Timestamp startTs) {
        Placement placement = new Placement(writes, primary, startTs);
        queue.submit(placement);
        WriteTicket ticket = placement.ticket;
        if (ticket != null) {
            awaitOutcome(ticket);
            commits.increment();
        }
        return placement.decision;
    }

    private static void awaitOutcome(WriteTicket ticket) {
        try {
            ticket.awaitDurable();
        } catch (NeverWritten e) {
            throw e;
        } catch (NokvException e) {
            throw new NokvException(FailureCode.UNKNOWN_OUTCOME,
                    "the change may or may not be durable: " + e.getMessage(),
                    e);
        }
    }

    private final class Placement implements CommitQueue.Entry {
        private final WriteSet writes;
        private final byte[] primary;
        private final Timestamp startTs;
        private final Stamp.Request request;
        private Decision decision = new Decision.RolledBack();
        private @Nullable WriteTicket ticket;

        Placement(WriteSet writes, byte[] primary, Timestamp startTs) {
            this.writes = writes;
            this.primary = primary;
            this.startTs = startTs;
            Annotation annotation = writes.annotation();
            this.request = new Stamp.Request(annotation == null ? 1 : annotation.places(), writes.topics());
        }

        @Override
        public Stamp.Request request() {
            return request;
        }

        @Override
        public @Nullable WriteTicket place(Stamp stamp) {
            switch (stamp) {
                case Stamp.Outdated(long topic) -> decision = new Decision.Ended(new CommitAnswer.Outdated(topic));
                case Stamp.Issued(Timestamp commitTs) -> {
                    List<byte[]> keys = writes.keys();
                    LatchTable.Held held = node.latches().acquire(keys);
                    try {
                        decision = decide(keys, commitTs);
                    } finally {
                        held.close();
                    }
                }
            }
            return ticket;
        }

        private Decision decide(List<byte[]> keys, Timestamp commitTs) {
            Prewrite.Outcome.Locked locked = staged.lockOn(writes.mutations());
            if (locked != null) {
                return new Decision.Locked(locked.key(), locked.lock());
            }
            OnePhaseCommit.Outcome outcome = OnePhaseCommit.evaluate(
                    new OnePhaseCommit.Request(startTs, writes.readTs(), writes.mutations(), primary),
                    latestState(writes.mutations()));
            // Afterwards: a conflicting version or the rollback record may have been collected meanwhile.
            safePoint.ofRows().checkHistory(writes.readTs(), keys);
            return switch (outcome) {
                case OnePhaseCommit.Outcome.Locked(byte[] key, LockRecord lock) -> new Decision.Locked(key, lock);
                case OnePhaseCommit.Outcome.RolledBack _ -> new Decision.RolledBack();
                case OnePhaseCommit.Outcome.Refused(var why) -> new Decision.Ended(new CommitAnswer.Refused(why));
                case OnePhaseCommit.Outcome.Committed _ ->
                    throw new NokvException(FailureCode.UNKNOWN_OUTCOME,
                            "the same commit request arrived twice at the leader;"
                                    + " the outcome of the transaction is unknown"
                                    + ", so check whether it took effect before repeating it");
                case OnePhaseCommit.Outcome.Ready ready -> {
                    ticket = writer.submit(ChangeLog.note(ready.seal(commitTs), commitTs, writes.annotation()),
                            writes.mutations());
                    note(lastWrite, ticket);
                    locks.joined(keys);
                    sample.add(keys);
                    if (writes.annotation() != null) {
                        node.logged().accept(commitTs);
                    }
                    yield new Decision.Ended(new CommitAnswer.Committed(commitTs));
                }
            };
        }
    }

    /**
     * Returns the status of a transaction whose primary is here. The result is durable.
     *
     * @param readTs a transaction that is reported as running commits above this
     */
    public CheckTxnStatus.Outcome status(byte[] primary, Timestamp startTs, Timestamp readTs) {
        lease.run();
        queue.awaitPlaced(readTs);
        CheckTxnStatus.Outcome outcome;
        WriteTicket seen;
        LatchTable.Held held = node.latches().acquire(List.of(primary));
        try {
            Evaluation<CheckTxnStatus.Outcome> evaluation = CheckTxnStatus
                    .evaluate(new CheckTxnStatus.Request(primary, startTs, running.contains(startTs)), latestState());
            outcome = evaluation.outcome();
            if (outcome instanceof CheckTxnStatus.Outcome.Running) {
                return outcome;
            }
            if (outcome instanceof CheckTxnStatus.Outcome.RolledBack && !safePoint.ofRows().has(startTs, primary)) {
                return new CheckTxnStatus.Outcome.Forgotten();
            }
            append(evaluation.writes(), false);
            seen = lastWrite.get();
        } finally {
            held.close();
        }
        if (outcome instanceof CheckTxnStatus.Outcome.Committed(Timestamp commitTs)) {
            // A busy region always has a later write in flight, which a series of requests must not wait for each time.
            queue.awaitPlaced(commitTs);
            queue.awaitDurable(commitTs);
        } else if (seen != null) {
            seen.awaitDurable();
        }
        return outcome;
    }

    /** Ends the locks of a decided transaction, and returns how many. It does not wait for durability: a lock that comes back is resolved again. */
    public int resolve(ResolveLock.Request request) {
        Timestamp commitTs = request.commitTs();
        if (commitTs != null) {
            beforeResolution(commitTs);
        }
        int ended = 0;
        for (List<byte[]> left = request.keys(); !left.isEmpty();) {
            ResolveLock.Progress progress = resolveBatch(new ResolveLock.Request(left, request.startTs(), commitTs));
            ended += progress.ended();
            left = left.subList(progress.keys(), left.size());
        }
        if (commitTs != null && ended > 0) {
            // A lock may have carried a part of the commit's annotation.
            node.logged().accept(commitTs);
        }
        return ended;
    }

    private void beforeResolution(Timestamp commitTs) {
        newestResolved.accumulateAndGet(commitTs, Timestamp::max);
        // A commit with an earlier timestamp must meet the lock, and not the version that replaces it.
        queue.awaitPlaced(commitTs);
    }

    /** Returns an upper bound of the commits whose locks or segments this leadership has removed. */
    Timestamp newestResolved() {
        return Objects.requireNonNull(newestResolved.get());
    }

    private ResolveLock.Progress resolveBatch(ResolveLock.Request request) {
        LatchTable.Held held = node.latches().acquire(request.keys());
        try {
            Evaluation<ResolveLock.Progress> evaluation = ResolveLock.evaluate(request, latestState(),
                    store::versionAt);
            append(evaluation.writes(), true);
            return evaluation.outcome();
        } finally {
            held.close();
        }
    }

    private @Nullable WriteTicket append(WriteBatch batch, boolean resolves) {
        if (batch.isEmpty()) {
            return null;
        }
        WriteTicket ticket = engine.submit(batch);
        note(lastWrite, ticket);
        if (resolves) {
            note(lastResolution, ticket);
        }
        locks.applied(batch);
        onWrite.run();
        return ticket;
    }

    private static void note(AtomicReference<WriteTicket> newest, WriteTicket ticket) {
        newest.accumulateAndGet(ticket, (a, b) -> a == null || a.sequence() < b.sequence() ? b : a);
    }

    /** Whether every lock that has left the index is gone from the applied rows, too. */
    boolean resolutionsAreDurable() {
        WriteTicket last = lastResolution.get();
        return last == null || last.sequence() <= engine.durableSequence();
    }

    void awaitResolutions() {
        WriteTicket last = lastResolution.get();
        if (last != null) {
            last.awaitDurable();
        }
    }
}
