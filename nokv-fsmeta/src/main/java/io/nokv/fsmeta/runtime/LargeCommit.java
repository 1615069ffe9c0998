package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.runtime.WriteBuffer.Change;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.kv.Staging;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.MutationRefusal;
import io.nokv.kv.staged.StagedCommit;
import io.nokv.kv.store.WriteSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The commit of a transaction whose writes are in a temporary file. It stages them in two passes. The counters come in the second, because other
 * transactions add to them and must wait from then on. Not thread-safe.
 */
final class LargeCommit implements AutoCloseable {
    private static final int MAX_BATCH_BYTES = 256 << 10;
    private static final int SEGMENTS_PER_BATCH = 8;
    /** With more counters, the second pass reads the whole file again. */
    private static final int MAX_CACHED_COUNTERS = 256;
    /** The root derives its events from the mutations of a commit, so its rows are not staged. */
    private static final byte[] ROOT_ROWS = Keys.mountPrefix(Keys.SYSTEM_MOUNT);

    private final Staging staging;
    private final StagedCommit commit;
    private final List<Mutation> unstaged = new ArrayList<>();
    private List<Mutation> batch = new ArrayList<>();
    private int batchBytes;
    private @Nullable SpilledChanges staged;

    LargeCommit(Staging staging, Timestamp readTs) {
        this.staging = staging;
        this.commit = staging.begin().apply(readTs);
    }

    /** Returns null on success, otherwise why the transaction cannot commit. */
    @Nullable
    CommitAnswer stage(SpilledChanges changes, Runnable tick) {
        staged = changes;
        List<Map.Entry<byte[], Change>> counters = new ArrayList<>();
        CommitAnswer failure = stage(0, changes.iterator(), counters, tick);
        return failure != null || counters.isEmpty()
                ? failure
                : stage(1, counters.size() > MAX_CACHED_COUNTERS ? changes.iterator() : counters.iterator(),
                        new ArrayList<>(), tick);
    }

    /** @param counters receives the first counters that the first pass leaves out */
    private @Nullable CommitAnswer stage(int pass, Iterator<Map.Entry<byte[], Change>> all,
            List<Map.Entry<byte[], Change>> counters, Runnable tick) {
        while (all.hasNext()) {
            Map.Entry<byte[], Change> change = all.next();
            if (change.getValue().isHopeless()) {
                return new CommitAnswer.Refused(new MutationRefusal.Missing(change.getKey()));
            }
            boolean isCounter = !change.getValue().deltas().isEmpty();
            if (isCounter == (pass == 1) && !change.getValue().isDiscarded()) {
                add(change.getValue().toMutation(change.getKey()));
            } else if (isCounter && counters.size() <= MAX_CACHED_COUNTERS) {
                counters.add(change);
            }
            CommitAnswer failure = isBatchFull() || !all.hasNext() ? send(pass, tick) : null;
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    private void add(Mutation mutation) {
        if (Bytes.startsWith(mutation.key(), ROOT_ROWS)) {
            unstaged.add(mutation);
        } else {
            batch.add(mutation);
            batchBytes += mutation.payloadBytes();
        }
    }

    private boolean isBatchFull() {
        return batchBytes >= MAX_BATCH_BYTES || batch.size() >= SEGMENTS_PER_BATCH * staging.options().segmentKeys();
    }

    /** Waits for another large transaction until its lease would have expired. That also ends a deadlock of two. */
    private @Nullable CommitAnswer send(int pass, Runnable tick) {
        List<Mutation> mutations = batch;
        batch = new ArrayList<>();
        batchBytes = 0;
        long waitMillis = staging.options().stagingLeaseMillis() + staging.options().lockTtlMillis();
        Patience patience = new Patience(staging.ports(), () -> false, waitMillis * 1_000_000L);
        while (true) {
            tick.run();
            CommitAnswer failure = mutations.isEmpty() ? null : commit.stage(pass, mutations);
            if (!(failure instanceof CommitAnswer.Busy) || patience.isOver()) {
                return failure;
            }
            patience.pause();
        }
    }

    /** Reads the temporary file again, and passes its writes to {@code rows}. */
    void passWrites(CommitGate.Rows rows) {
        Objects.requireNonNull(staged).iterator().forEachRemaining(change -> {
            if (!change.getValue().isDiscarded()) {
                KvTxn.passWrite(change.getValue().toMutation(change.getKey()), rows);
            }
        });
    }

    /** Decides the transaction. It may be repeated after {@link CommitAnswer.Outdated}. */
    CommitAnswer commit(WriteSet rest) {
        List<Mutation> mutations = new ArrayList<>(unstaged);
        mutations.addAll(rest.mutations());
        return commit.commit(new WriteSet(rest.readTs(), mutations, rest.annotation(), rest.topics()));
    }

    @Override
    public void close() {
        commit.close();
    }
}
