package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.OnePhaseCommit;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.CommitSequencer;
import io.nokv.kv.store.CommitSlot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Commits transactions, all that wait at a time in one batch: reads the newest versions of their keys, judges one after the other, writes what they
 * leave. One flow does that, and nobody else writes, so what it has read stays as it is. Thread-safe.
 */
final class GroupCommit {
    /** Limits of a batch of several transactions. A larger transaction is a batch by itself. */
    private static final int MAX_BATCH_KEYS = 20_000;
    private static final long MAX_BATCH_BYTES = 4 << 20;
    /** PostgreSQL accepts messages of 1 GB, and the driver copies a batch several times. */
    private static final long MAX_TRANSACTION_BYTES = 256 << 20;
    /** Versions and array headers of one row in the commit statement. */
    private static final int ROW_OVERHEAD_BYTES = 64;
    /** Estimated size of a counter record, which is unknown until the transaction is validated. */
    private static final int COUNTER_BYTES = 128;

    /** @param bytes estimated size in the commit statement */
    private record Request(Timestamp readTs, List<Mutation> mutations, Annotation annotation, Topics topics, long bytes,
            Promise<CommitAnswer> answer) {}

    /** @param slot null when the transaction leaves nothing */
    private record Judged(Request request, CommitAnswer answer, CommitSlot slot) {}

    private final KnownRows known;
    private final Lease lease;
    private final LeaseRenewer renewer;
    private final BatchWriter writer;
    private final CommitSequencer sequencer;
    private final ChangeMarks marks;
    private final LongSupplier nowMillis;
    private final Ports ports;

    /** Guards the two fields; memory only. */
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Request> waiting = new ArrayDeque<>();
    private boolean working;

    GroupCommit(KnownRows known, Lease lease, LeaseRenewer renewer, BatchWriter writer, CommitSequencer sequencer,
            ChangeMarks marks, LongSupplier nowMillis, Ports ports) {
        this.known = known;
        this.lease = lease;
        this.renewer = renewer;
        this.writer = writer;
        this.sequencer = sequencer;
        this.marks = marks;
        this.nowMillis = nowMillis;
        this.ports = ports;
    }

    /**
     * Commits one transaction.
     *
     * @throws NokvException UNKNOWN_OUTCOME when the database became unavailable during the commit; any other code means that nothing was written
     */
    CommitAnswer commit(Timestamp readTs, List<Mutation> mutations, Annotation annotation, Topics topics) {
        long bytes = mutations.stream().mapToLong(GroupCommit::bytes).sum()
                + (annotation == null ? 0 : annotation.bytes().length);
        if (bytes > MAX_TRANSACTION_BYTES) {
            throw new NokvException(FailureCode.TOO_LARGE, "the transaction of about " + bytes
                    + " bytes exceeds the limit of " + MAX_TRANSACTION_BYTES
                    + " bytes; split it into smaller transactions");
        }
        Request request = new Request(readTs, mutations, annotation, topics, bytes, ports.scheduler().promise());
        boolean first;
        lock.lock();
        try {
            waiting.add(request);
            first = !working;
            working = true;
        } finally {
            lock.unlock();
        }
        if (first) {
            ports.scheduler().execute("postgres-commit", this::work);
        }
        return request.answer.await();
    }

    /** A key is sent up to three times: for its row, its previous version and its garbage entry. */
    private static long bytes(Mutation mutation) {
        long row = ROW_OVERHEAD_BYTES + 3L * mutation.key().length;
        return switch (mutation) {
            case Mutation.Put put -> row + put.value().length;
            case Mutation.Insert insert -> row + insert.value().length;
            case Mutation.Add _ -> row + COUNTER_BYTES;
            case Mutation.Delete _ -> row;
            case Mutation.Check _,Mutation.CheckAbsent _ -> 0;
        };
    }

    private void work() {
        for (List<Request> group = next(); !group.isEmpty(); group = next()) {
            commit(group);
        }
    }

    /** Empty when nobody waits; then this flow has ended. */
    private List<Request> next() {
        List<Request> group = new ArrayList<>();
        lock.lock();
        try {
            int keys = 0;
            long bytes = 0;
            while (!waiting.isEmpty()) {
                keys += waiting.peek().mutations.size();
                bytes += waiting.peek().bytes;
                if (!group.isEmpty() && (keys > MAX_BATCH_KEYS || bytes > MAX_BATCH_BYTES)) {
                    break;
                }
                group.add(waiting.poll());
            }
            working = !group.isEmpty();
            return group;
        } finally {
            lock.unlock();
        }
    }

    /** Commits {@code group} as one batch. Splits a rejected batch in half until only the offending transaction fails. */
    private void commit(List<Request> group) {
        List<Judged> judged = new ArrayList<>(group.size());
        BatchWriter.Rejection rejection;
        try {
            renewer.require();
            NewestRows newest = NewestRows.read(lease, known,
                    group.stream().flatMap(request -> request.mutations.stream()).toList(), nowMillis);
            CommitBatch batch = new CommitBatch();
            for (Request request : group) {
                judged.add(judge(request, newest, batch));
            }
            rejection = batch.isEmpty() ? null : write(batch, group.stream().mapToLong(Request::bytes).sum());
        } catch (RuntimeException | Error e) {
            // After UNKNOWN_OUTCOME the lease blocks all reads, and it ends if the batch turns out to be committed.
            abandon(judged);
            fail(group, judged, e);
            return;
        }
        if (rejection == null) {
            for (Judged one : judged) {
                if (one.slot != null) {
                    sequencer.settle(one.slot);
                }
                one.request.answer.complete(one.answer);
            }
            return;
        }
        abandon(judged);
        if (rejection.maySplit() && group.size() > 1) {
            commit(group.subList(0, group.size() / 2));
            commit(group.subList(group.size() / 2, group.size()));
        } else {
            fail(group, judged, rejection.failure());
        }
    }

    private BatchWriter.Rejection write(CommitBatch batch, long bytes) {
        known.begin(batch.rows().keySet());
        boolean isDurable = false;
        try {
            BatchWriter.Rejection rejection = writer.write(batch, bytes);
            isDurable = rejection == null;
            return rejection;
        } finally {
            known.end(batch.rows(), isDurable);
        }
    }

    private static void fail(List<Request> group, List<Judged> judged, Throwable failure) {
        if (failure instanceof NokvException e && e.code() == FailureCode.UNKNOWN_OUTCOME) {
            // These wrote nothing, but they were validated against transactions whose outcome is unknown.
            judged.stream().filter(one -> one.slot == null).forEach(one -> one.request.answer
                    .fail(new NokvException(FailureCode.OVERLOADED, e.getCause().getMessage(), e)));
        }
        group.forEach(request -> request.answer.fail(failure));
    }

    private void abandon(List<Judged> judged) {
        judged.stream().filter(one -> one.slot != null).forEach(one -> sequencer.abandon(one.slot));
    }

    private Judged judge(Request request, NewestRows newest, CommitBatch batch) {
        OnePhaseCommit.Outcome outcome = OnePhaseCommit.evaluate(
                new OnePhaseCommit.Request(request.readTs, request.readTs, request.mutations, null), newest);
        return switch (outcome) {
            case OnePhaseCommit.Outcome.Refused(var why) -> new Judged(request, new CommitAnswer.Refused(why), null);
            case OnePhaseCommit.Outcome.Ready ready when ready.isEmpty() -> {
                OptionalLong outdated = marks.outdated(request.topics);
                yield new Judged(request, outdated.isPresent()
                        ? new CommitAnswer.Outdated(outdated.getAsLong())
                        : new CommitAnswer.Committed(request.readTs), null);
            }
            case OnePhaseCommit.Outcome.Ready ready -> {
                CommitSlot slot = sequencer.reserve(request.annotation);
                OptionalLong outdated = marks.admit(request.topics, slot.commitTs());
                if (outdated.isPresent()) {
                    sequencer.abandon(slot);
                    yield new Judged(request, new CommitAnswer.Outdated(outdated.getAsLong()), null);
                }
                batch.add(slot.commitTs(), ready.rows(slot.commitTs()), request.annotation, newest);
                yield new Judged(request, new CommitAnswer.Committed(slot.commitTs()), slot);
            }
            case OnePhaseCommit.Outcome.Committed _,OnePhaseCommit.Outcome.Locked _,OnePhaseCommit.Outcome.RolledBack _ ->
                throw new IllegalStateException("there are no locks, and nothing is asked twice");
        };
    }
}
