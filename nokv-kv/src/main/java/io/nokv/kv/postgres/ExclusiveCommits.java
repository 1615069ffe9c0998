package io.nokv.kv.postgres;

import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.store.CommitSequencer;
import io.nokv.kv.store.CommitSlot;
import io.nokv.kv.store.WriteSet;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The commits of a server that has the exclusive lease. No other server writes, so a batch is validated without locks, against cached rows where
 * possible. It is then one statement on top of its predecessor. Not thread-safe.
 */
final class ExclusiveCommits implements GroupCommit.Target {
    private static final String GUARD = StoreRow.update("batch = ?, until = " + ExclusiveLease.UNTIL
            + ", timestamps = greatest(timestamps, ?)") + " AND leader = ? AND token = ? AND batch = ?";

    private final BatchWriter writer;
    private final KnownRows known;
    private final ExclusiveLease lease;
    private final LeaseRenewer renewer;
    private final CommitSequencer sequencer;
    private final ChangeMarks marks;
    private final LongSupplier nowMillis;
    /** The highest batch number that was sent. Each attempt gets a new one, so a number identifies the content. */
    private long issued;
    private volatile long lastChange;

    ExclusiveCommits(BatchWriter writer, KnownRows known, ExclusiveLease lease, LeaseRenewer renewer,
            CommitSequencer sequencer, ChangeMarks marks, LongSupplier nowMillis) {
        this.writer = writer;
        this.known = known;
        this.lease = lease;
        this.renewer = renewer;
        this.sequencer = sequencer;
        this.marks = marks;
        this.nowMillis = nowMillis;
        this.issued = lease.position().batch();
        this.lastChange = lease.beginning().lastChange();
    }

    /** Returns the newest version that the database has acknowledged in its change log, or 0. Any thread may call this. */
    long lastChange() {
        return lastChange;
    }

    @Override
    public BatchWriter.@Nullable Rejection commit(CommitGroup group) {
        Slots slots = new Slots();
        boolean isDurable = false;
        try {
            renewer.require();
            CommitBatch batch = group.validate(NewestRows.read(lease, known, group.mutations(), nowMillis), slots);
            BatchWriter.Rejection rejection = batch.isEmpty() ? null : write(batch, group.bytes());
            isDurable = rejection == null;
            return rejection;
        } finally {
            // After UNKNOWN_OUTCOME the lease blocks all reads, and it ends if the batch turns out to be committed.
            slots.reserved.forEach(isDurable ? sequencer::settle : sequencer::abandon);
        }
    }

    private BatchWriter.@Nullable Rejection write(CommitBatch batch, long bytes) {
        known.begin(batch.rows().keySet());
        known.begin(batch.stagedKeys());
        boolean isDurable = false;
        try {
            BatchWriter.Rejection rejection = writer.write(new Write(batch), bytes);
            isDurable = rejection == null;
            if (isDurable) {
                long newest = Math.max(lastChange, batch.lastChange());
                lastChange = newest;
            }
            return rejection;
        } finally {
            known.end(batch.rows(), isDurable);
            known.endStaging(batch.stagedKeys());
        }
    }

    private final class Slots implements CommitGroup.Versions {
        final List<CommitSlot> reserved = new ArrayList<>();

        @Override
        public OptionalLong outdated(Topics topics) {
            return marks.outdated(topics);
        }

        @Override
        public Timestamp assign(WriteSet writes) {
            CommitSlot slot = sequencer.reserve(writes.annotation());
            reserved.add(slot);
            marks.admit(writes.topics(), slot.commitTs());
            return slot.commitTs();
        }
    }

    private final class Write implements BatchWriter.Attempt {
        private final CommitBatch batch;

        Write(CommitBatch batch) {
            this.batch = batch;
        }

        @Override
        public void execute(Connection connection, Runnable sending) throws SQLException {
            lease.requireNotEnded();
            Position predecessor = lease.position();
            Query commit = batch.toQuery(GUARD, ++issued, lease.timestamps().load(), lease.leader(),
                    predecessor.token(), predecessor.batch());
            long sentNanos = lease.ports.clock().bootNanos();
            sending.run();
            Query.Result<Boolean> result = commit.execute(connection, _ -> true);
            if (result.rows().isEmpty()) {
                lease.verify(predecessor, result);
                // A delayed statement has raised the token, or the histories differ. The lookup distinguishes the two.
                throw new SQLException(
                        "cannot commit: the last commit in the PostgreSQL database is not the one that this "
                                + "server expects (" + predecessor
                                + "); the database may have been restored, or another server has written to it",
                        PostgresFailure.SERIALIZATION_FAILURE);
            }
            lease.committed(issued, sentNanos);
        }

        @Override
        public boolean resolve(Connection connection) throws SQLException {
            return lease.resolve(connection, issued);
        }

        @Override
        public void markUnresolved() {
            lease.markUnresolved(issued);
        }
    }
}
