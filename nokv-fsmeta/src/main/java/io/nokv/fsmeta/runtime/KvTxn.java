package io.nokv.fsmeta.runtime;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.CommitGate.Condition;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.RowRun;
import io.nokv.fsmeta.txn.Spillable;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.Staging;
import io.nokv.kv.TransactionalStore;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.cluster.ClusterKv;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.MutationRefusal;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A transaction that can be committed. Holds the safe point until it ends. Not thread-safe. */
final class KvTxn extends BufferedTxn implements Spillable {
    /** The pages of the temporary file that stay in memory, for each write that the buffer may hold. */
    private static final int CACHE_BYTES_PER_WRITE = 160;
    /** Measuring the batches of a commit visits all writes, so it is repeated only after this much growth. */
    private static final long MEASURE_BYTES = 1 << 20;

    /** A transaction of a few writes needs no reservation, so it succeeds even if others have filled the budget. */
    private static final long ALLOWANCE_BYTES = 16L << 10;
    /** While the budget is under pressure, a transaction spills at this size. Its temporary files need about as much memory. */
    private static final long MIN_SPILL_BYTES = 96L << 10;

    /** The state of the transaction before an attempt to commit. */
    private record Attempt(int mark, Map<Long, Timestamp> required) {}

    private record TopicCheck(Supplier<byte[]> key, long topic) {}

    private final TransactionalStore kv;
    private final CommitGate gate;
    /** Null unless a failed commit leaves the transaction open. */
    private @Nullable Attempt attempt;
    /** Null until the writes exceed the allowance. */
    private @Nullable Reservation memory;
    private SafePoint.Hold hold;
    private Annotation annotation;
    /** The worst state of the disks in which this transaction may commit. */
    private DiskSpace tolerated = DiskSpace.LOW;
    private Consumer<Timestamp> ordered;
    private @Nullable Consumer<Runnable> durability;
    /** Null unless the next commit passes the leader of its row locks. */
    private RegionCalls.@Nullable Relay relay;
    /** Null until the spilled writes are being staged. */
    private @Nullable LargeCommit large;
    /** The keys that the commit checks by their topics. */
    private final List<TopicCheck> topicChecks = new ArrayList<>();
    /** The size up to which the transaction need not be measured. */
    private long allowedBytes;

    KvTxn(TransactionalStore kv, View view, SafePoint.Hold hold, CommitGate gate) {
        super(view);
        this.gate = gate;
        this.kv = kv;
        this.hold = hold;
    }

    @Override
    public void write(RowRun run) {
        Staging staging = kv.staging();
        if (staging == null || staging.options().usesRuns()) {
            super.write(run);
        } else {
            run.writeEach(this);
        }
    }

    @Override
    public void annotate(byte[] bytes, int places) {
        requireOpen();
        annotation = new Annotation(bytes.clone(), places);
    }

    @Override
    public void addsData() {
        tolerated = DiskSpace.AMPLE;
    }

    @Override
    public void releasesHistory() {
        tolerated = DiskSpace.CRITICAL;
    }

    @Override
    public void whenOrdered(LongConsumer told) {
        ordered = version -> told.accept(version.value());
    }

    @Override
    public void deferDurability(Consumer<Runnable> receiver) {
        durability = receiver;
    }

    @Override
    public void commitThrough(RegionCalls.Relay next) {
        relay = next;
    }

    @Override
    public void checkByTopic(Supplier<byte[]> key, long topic) {
        requireOpen();
        // The keys of a staged transaction are fixed, so its commit cannot fall back from the topic to the key.
        if (large != null || kv.marks().last(topic).value() > version()) {
            checkUnlessWritten(key.get());
        } else {
            topicChecks.add(new TopicCheck(key, topic));
        }
    }

    private void checkUnlessWritten(byte[] key) {
        WriteBuffer.Change own = buffer.get(key);
        if (own == null || own.isDiscarded()) {
            check(key);
        }
    }

    @Override
    public byte[] advanceTo(Txn newer) {
        KvTxn other = (KvTxn) newer;
        byte[] changed = takeViewOf(other, version -> new KvView(kv::requireOpen, kv.readerAt(new Timestamp(version))),
                kv instanceof ClusterKv ? new RepeatedNumbers(buffer, new KvCommitLog(kv)) : null);
        if (changed == null && !hasDeferredChecks()) {
            SafePoint.Hold old = hold;
            hold = other.hold;
            other.hold = old;
        }
        return changed;
    }

    @Override
    public long bufferedBytes() {
        return buffer.bytes();
    }

    @Override
    public void requireCommittable(long moreBytes) {
        long bytes = buffer.bytes() + moreBytes;
        if (bytes <= allowedBytes || bytes <= kv.maxBatchBytes()) {
            return;
        }
        long spareBytes = kv.maxBatchBytes() - kv.largestBatchBytes(buffer.toMutations()) - moreBytes;
        if (spareBytes < 0) {
            throw new NokvException(FailureCode.TOO_LARGE, "the transaction exceeds the limit of "
                    + Math.ceilDiv(kv.maxBatchBytes(), 1 << 20)
                    + " MiB for the rows, events and results of one commit; split it into several");
        }
        allowedBytes = bytes + Math.max(spareBytes, MEASURE_BYTES);
    }

    @Override
    public @Nullable Spillable spillable() {
        return kv.staging() == null ? null : this;
    }

    @Override
    public boolean isSpilled() {
        return buffer.isSpilled();
    }

    @Override
    public boolean isFull() {
        return buffer.isFull(kv.staging().options().bufferedWrites())
                || (memory != null && memory.bytes() > MIN_SPILL_BYTES && isUnderPressure());
    }

    /** The own buffer counts twice, so that large ones spill first: an idle transaction keeps its memory, and spilled ones need some too. */
    private boolean isUnderPressure() {
        return memory != null && memory.pool().isUnderPressure(memory.bytes());
    }

    @Override
    public void reserveMemory(MemoryPool pool, long moreBytes) {
        long bytes = buffer.heapBytes() + WriteBuffer.COMMIT_COPIES * moreBytes;
        if (memory == null && bytes > ALLOWANCE_BYTES) {
            memory = new Reservation(pool, ALLOWANCE_BYTES);
        }
        if (memory != null) {
            memory.resize(bytes);
        }
    }

    @Override
    public void rollbackTo(int mark) {
        super.rollbackTo(mark);
        if (memory != null) {
            memory.resize(Math.min(memory.bytes(), buffer.heapBytes()));
        }
    }

    @Override
    public void spill(int oldestMark) {
        requireOpen();
        Staging staging = kv.staging();
        boolean wasUnderPressure = isUnderPressure();
        if (memory != null) {
            // The cache of the files takes the place of the buffer.
            memory.close();
        }
        buffer.spill(oldestMark, () -> new SpilledChanges(staging.newSpace(MAX_SPILLED_BYTES),
                (long) staging.options().bufferedWrites() * CACHE_BYTES_PER_WRITE));
        if (wasUnderPressure) {
            buffer.shrinkCache();
        }
    }

    @Override
    public void beginCommitAttempt() {
        attempt = new Attempt(mark(), Map.copyOf(topics().required()));
    }

    @Override
    public boolean undoCommitAttempt() {
        requireOpen();
        Attempt failed = Objects.requireNonNull(attempt);
        attempt = null;
        abortStaging();
        buffer.unstage();
        rollbackTo(failed.mark);
        resetRequired(failed.required);
        topicChecks.clear();
        return true;
    }

    private void abortStaging() {
        if (large != null) {
            large.close();
            large = null;
        }
    }

    @Override
    public @Nullable CommitOutcome stage(Runnable tick) {
        requireOpen();
        boolean staysOpen = false;
        try {
            CommitOutcome failure = stageSpilled(tick);
            staysOpen = failure == null || attempt != null;
            return failure;
        } finally {
            if (!staysOpen) {
                close();
            }
        }
    }

    private @Nullable CommitOutcome stageSpilled(Runnable tick) {
        if (!hold.holdsSafePoint() && buffer.size() != 0) {
            // The writes that it would conflict with may have been collected.
            throw new NokvException(FailureCode.VERSION_TOO_OLD,
                    "version " + version() + " can only be read: the safe point has passed it");
        }
        if (stored() instanceof OverlayView && buffer.size() != 0) {
            throw new NokvException(FailureCode.VERSION_TOO_OLD,
                    "version " + version() + " can only be read: it is that of a branch");
        }
        byte[] changed = finishDeferredChecks();
        if (changed != null) {
            return new CommitOutcome.Conflict(changed);
        }
        if (!buffer.isSpilled() || large != null) {
            return null;
        }
        large = new LargeCommit(kv.staging(), new Timestamp(version()));
        CommitAnswer failure = large.stage(buffer.stage(), () -> {
            kv.requireSpace(tolerated, null);
            tick.run();
        });
        return failure == null ? null : outcome(failure);
    }

    @Override
    public long changeRetentionMillis() {
        return kv.staging().options().longestPromiseMillis();
    }

    @Override
    public CommitOutcome commit() {
        requireOpen();
        boolean staysOpen = false;
        try {
            CommitOutcome outcome = commitWrites();
            staysOpen = attempt != null && !(outcome instanceof CommitOutcome.Committed);
            return outcome;
        } finally {
            relay = null;
            if (!staysOpen) {
                close();
            }
        }
    }

    private CommitOutcome commitWrites() {
        CommitOutcome unstaged = stageSpilled(() -> {});
        if (unstaged != null) {
            return unstaged;
        }
        if (buffer.size() == 0) {
            return new CommitOutcome.Committed(version());
        }
        byte[] hopeless = buffer.hopelessKey();
        if (hopeless != null) {
            return new CommitOutcome.Missing(hopeless);
        }
        if (large != null && relay != null && relay.isRequired()) {
            relay.rejected();
            return new CommitOutcome.Conflict(relay.keys().getFirst());
        }
        if (large != null) {
            LargeCommit staged = large;
            WriteSet rest = writes(topics());
            return outcome(throughGate(rest, rows -> {
                staged.passWrites(rows);
                passWrites(rest, rows);
            }, staged::commit));
        }
        WriteSet writes = writes(withKeyTopics());
        kv.requireSpace(tolerated, () -> writes.keys().iterator());
        CommitAnswer answer = commit(writes);
        if (answer instanceof CommitAnswer.Outdated(long topic)
                && topicChecks.stream().anyMatch(check -> check.topic == topic)) {
            // Many keys share a topic, so the announced change may have been of another key.
            topicChecks.forEach(check -> checkUnlessWritten(check.key.get()));
            answer = commit(writes(topics()));
        }
        return outcome(answer);
    }

    private CommitAnswer commit(WriteSet writes) {
        return throughGate(writes, rows -> passWrites(writes, rows), this::send);
    }

    private CommitAnswer send(WriteSet writes) {
        if (relay != null) {
            return ((ClusterKv) kv).commitThrough(writes, new ClusterRegionCalls.StoreRelay(relay));
        }
        return durability == null ? kv.commit(writes, ordered) : kv.commitDeferred(writes, durability);
    }

    /** Repeats a commit for as long as it fails only the condition of the gate. */
    private CommitAnswer throughGate(WriteSet writes, Consumer<CommitGate.Rows> rows,
            Function<WriteSet, CommitAnswer> commit) {
        CommitGate.Attempts attempts = gate.begin(rows, stored());
        while (true) {
            Condition condition = attempts.next();
            CommitAnswer answer = commit.apply(new WriteSet(writes.readTs(), writes.mutations(), writes.annotation(),
                    with(writes.topics(), condition)));
            if (!(answer instanceof CommitAnswer.Outdated(long topic) && isTopicOf(condition, topic))) {
                return answer;
            }
        }
    }

    private static Topics with(Topics own, Condition condition) {
        return switch (condition) {
            case Condition.None _ -> own;
            case Condition.Admitted(byte[] footprint) -> new Topics(own.announced(), own.required(), footprint);
            case Condition.Unchanged(long topic, long version) -> {
                Map<Long, Timestamp> required = new TreeMap<>(own.required());
                required.put(topic, new Timestamp(version));
                yield new Topics(own.announced(), required);
            }
        };
    }

    private static boolean isTopicOf(Condition condition, long outdated) {
        return switch (condition) {
            case Condition.None _ -> false;
            case Condition.Admitted _ -> outdated == Topics.FOOTPRINT;
            case Condition.Unchanged(long topic, _) -> outdated == topic;
        };
    }

    private static void passWrites(WriteSet writes, CommitGate.Rows rows) {
        writes.mutations().forEach(mutation -> passWrite(mutation, rows));
    }

    static void passWrite(Mutation mutation, CommitGate.Rows rows) {
        switch (mutation) {
            case Mutation.Put put -> rows.written(put.key(), put.value(), false);
            case Mutation.Insert insert -> rows.written(insert.key(), insert.value(), true);
            case Mutation.Delete _,Mutation.Add _ -> rows.written(mutation.key(), null, false);
            case Mutation.Check _,Mutation.CheckAbsent _ -> {
                // They write nothing.
            }
        }
    }

    private WriteSet writes(Topics topics) {
        return new WriteSet(new Timestamp(version()), buffer.toMutations(), annotation, topics);
    }

    private Topics withKeyTopics() {
        Topics own = topics();
        if (topicChecks.isEmpty()) {
            return own;
        }
        Map<Long, Timestamp> required = new TreeMap<>(own.required());
        Timestamp version = new Timestamp(version());
        topicChecks.forEach(check -> required.merge(check.topic, version, Timestamp::min));
        return new Topics(own.announced(), required);
    }

    private static CommitOutcome outcome(CommitAnswer answer) {
        return switch (answer) {
            case CommitAnswer.Committed(Timestamp commitTs) -> new CommitOutcome.Committed(commitTs.value());
            case CommitAnswer.Busy(byte[] key) -> new CommitOutcome.Conflict(key.clone());
            case CommitAnswer.Outdated(long topic) -> new CommitOutcome.Outdated(topic);
            case CommitAnswer.Refused(MutationRefusal.Conflict(byte[] key, _)) -> new CommitOutcome.Conflict(
                    key.clone());
            case CommitAnswer.Refused(MutationRefusal.AlreadyExists(byte[] key)) -> new CommitOutcome.AlreadyExists(
                    key.clone());
            case CommitAnswer.Refused(MutationRefusal.Missing(byte[] key)) -> new CommitOutcome.Missing(key.clone());
            case CommitAnswer.Refused(MutationRefusal.OutOfBounds(byte[] key, int slot)) ->
                new CommitOutcome.OutOfBounds(
                        key.clone(), slot);
        };
    }

    @Override
    public void close() {
        abortStaging();
        if (memory != null) {
            memory.close();
        }
        hold.close();
        super.close();
    }
}
