package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Topics;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.postgres.CommitGroup.Role;
import io.nokv.kv.staged.StagedCommit;
import io.nokv.kv.store.WriteSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The large transactions of one server of a PostgreSQL store. Their segments are staged between other commits, and one row in
 * {@code nokv.decisions} commits or aborts each of them. The primary key of that table makes the two exclude each other. Thread-safe.
 */
final class LargeTransactions {
    private static final long POLL_NANOS = 200_000_000L;
    private static final String UNFINISHED = "SELECT s.txn, s.owner, s.owner = " + StoreRow.column("leader")
            + " OR s.owner IN (SELECT id FROM nokv.servers), s.txn IN (SELECT txn FROM nokv.decisions)"
            + " FROM (SELECT DISTINCT txn, owner FROM nokv.segments) AS s";

    /** A transaction that has segments. */
    private record Unfinished(long txn, String owner, boolean ownerHasLease, boolean isDecided) {}

    private final Lease lease;
    private final GroupCommit commits;
    /** The id of this server's lease. */
    private final String owner;
    private final Set<Long> running = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean mayAbort = new AtomicBoolean();
    private final AtomicBoolean mayResolve = new AtomicBoolean();
    private volatile boolean closed;

    LargeTransactions(Lease lease, GroupCommit commits, String owner) {
        this.lease = lease;
        this.commits = commits;
        this.owner = owner;
    }

    /** Starts the background work. It sends no statement until there is a reason. */
    void start(PeriodicTasks tasks) {
        tasks.repeat(POLL_NANOS, "postgres-abort", () -> runIf(mayAbort, this::abortAbandoned));
        tasks.repeat(POLL_NANOS, "postgres-resolve", () -> runIf(mayResolve, this::resolveDecided));
    }

    /** Runs {@code work} if it has been requested, and requests it again if it fails. */
    private static void runIf(AtomicBoolean requested, Runnable work) {
        if (requested.getAndSet(false)) {
            try {
                work.run();
            } catch (NokvException e) {
                requested.set(true);
                throw e;
            }
        }
    }

    /** Makes the background work finish the transactions that nobody runs any more. */
    void cleanUpSoon() {
        mayAbort.set(true);
    }

    /** Commits an ordinary transaction. It waits for large transactions that have staged one of its keys. */
    CommitAnswer commit(WriteSet writes) {
        return commit(writes, Role.ORDINARY);
    }

    private CommitAnswer commit(WriteSet writes, Role role) {
        Patience patience = null;
        while (true) {
            CommitAnswer answer = commits.commit(writes, role);
            if (!(answer instanceof CommitAnswer.Busy busy)) {
                return answer;
            }
            patience = patience == null ? Patience.ofClient(lease.ports, () -> closed) : patience;
            while (!release(busy.key())) {
                if (patience.isOver()) {
                    return answer;
                }
                patience.pause();
            }
            StagedRows.resolve(lease, writes.keys());
        }
    }

    /** Returns whether no running transaction has staged {@code key}. */
    private boolean release(byte[] key) {
        boolean isHeld = !lease.query(new Query("SELECT 1 FROM nokv.rows WHERE key = ? AND staged IS NOT NULL"
                + " AND NOT EXISTS (SELECT 1 FROM nokv.decisions WHERE txn = staged)", (Object) key), _ -> true)
                .isEmpty();
        if (isHeld) {
            cleanUpSoon();
        }
        return !isHeld;
    }

    StagedCommit begin(Timestamp readTs) {
        long txn = lease.ports.entropy().nextLong() | 1;
        running.add(txn);
        return new StagedCommit() {
            @Override
            public @Nullable CommitAnswer stage(int pass, List<Mutation> mutations) {
                WriteSet writes = new WriteSet(readTs, mutations, null, Topics.NONE);
                while (true) {
                    CommitAnswer answer = stageOnce(writes, new Role.Segment(txn, owner));
                    if (!(answer instanceof CommitAnswer.Busy busy) || !release(busy.key())) {
                        return answer instanceof CommitAnswer.Committed ? null : answer;
                    }
                    StagedRows.resolve(lease, writes.keys());
                }
            }

            @Override
            public CommitAnswer commit(WriteSet rest) {
                return LargeTransactions.this.commit(rest, new Role.Decision(txn));
            }

            @Override
            public void close() {
                running.remove(txn);
                cleanUpSoon();
            }
        };
    }

    private CommitAnswer stageOnce(WriteSet writes, Role role) {
        try {
            return commits.commit(writes, role);
        } catch (NokvException e) {
            if (e.code() == FailureCode.UNKNOWN_OUTCOME) {
                // The transaction ends here without a decision, whatever has happened to this segment.
                throw new NokvException(FailureCode.OVERLOADED, "the large transaction was rolled back, because "
                        + lease.connections + " stopped responding during its commit", e);
            }
            throw e;
        }
    }

    /** Returns the transactions that this server has ended, and those whose server has lost its lease. */
    private List<Unfinished> findEnded() {
        return lease.query(new Query(UNFINISHED),
                row -> new Unfinished(row.getLong(1), row.getString(2), row.getBoolean(3), row.getBoolean(4))).stream()
                .filter(one -> one.owner.equals(owner) ? !running.contains(one.txn) : !one.ownerHasLease).toList();
    }

    private void abortAbandoned() {
        for (Unfinished ended : findEnded()) {
            if (!ended.isDecided) {
                lease.query(new Query("INSERT INTO nokv.decisions (txn, version) VALUES (?, 0)"
                        + " ON CONFLICT (txn) DO NOTHING RETURNING 1", ended.txn), _ -> true);
            }
            mayResolve.set(true);
        }
    }

    private void resolveDecided() {
        for (Unfinished ended : findEnded()) {
            if (ended.isDecided) {
                resolve(ended.txn);
            }
        }
    }

    private void resolve(long txn) {
        for (byte[] first : lease.query(new Query("SELECT first FROM nokv.segments WHERE txn = ? ORDER BY first", txn),
                row -> row.getBytes(1))) {
            if (closed) {
                return;
            }
            String segment = " FROM nokv.segments WHERE txn = ? AND first = ?";
            StagedRows.resolve(lease,
                    lease.query(new Query("SELECT unnest(keys)" + segment, txn, first), row -> row.getBytes(1)));
            // A fail-over of the database may have lost the resolution.
            lease.query(new Query("DELETE" + segment + " AND NOT EXISTS (SELECT 1 FROM nokv.rows"
                    + " WHERE key = ANY (keys) AND staged = txn) RETURNING 1", txn, first), _ -> true);
        }
    }

    /** Stops the background work. Another server continues it. */
    void close() {
        closed = true;
    }
}
