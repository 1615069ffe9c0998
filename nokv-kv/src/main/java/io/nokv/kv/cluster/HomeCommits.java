package io.nokv.kv.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.AdmissionControl.Priority;
import io.nokv.base.port.Promise;
import io.nokv.base.system.WaitFree;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.KvOptions;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.leader.Decision;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.leader.WaitingWriters;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.MutationRefusal;
import io.nokv.kv.percolator.Prewrite;
import io.nokv.kv.store.WriteSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Coordinates the commits whose home this node leads, and takes the prewrites of others. Thread-safe. */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
final class HomeCommits {
    /** How long the answer to a failed attempt waits for its locks to be taken back, so that the next attempt does not meet them. */
    private static final long ROLLBACK_NANOS = 200_000_000L;

    /**
     * One attempt of a commit.
     *
     * @param writes with the mutations in key order
     * @param age the start of the first attempt
     */
    record Attempt(WriteSet writes, byte[] primary, Timestamp startTs, Timestamp age) {}

    static final Codec<Attempt> ATTEMPT = new Codec<>((out, attempt) -> {
        Wire.WRITE_SET.write(out, attempt.writes);
        out.bytes(attempt.primary).u64(attempt.startTs.value()).u64(attempt.age.value());
    }, in -> new Attempt(Wire.WRITE_SET.read(in), in.bytes(), Wire.TIMESTAMP.read(in), Wire.TIMESTAMP.read(in)));
    private static final Call<Attempt, CommitAnswer> COMMIT = new Call<>(18, "commit", ATTEMPT, Wire.COMMIT_ANSWER);
    /** The answer is empty if the keys are locked. */
    private static final Call<Prewrite.Request, List<CommitAnswer>> PREWRITE = new Call<>(19, "prewrite",
            new Codec<>(
                    (out, request) -> Wire.MUTATIONS.write(out.bytes(request.primary()).u64(request.startTs().value())
                            .u64(request.age().value()).u64(request.readTs().value()), request.mutations()),
                    in -> new Prewrite.Request(in.bytes(), Wire.TIMESTAMP.read(in), Wire.TIMESTAMP.read(in),
                            Wire.TIMESTAMP.read(in), Wire.MUTATIONS.read(in))),
            Wire.COMMIT_ANSWER.list());

    private final Regions regions;
    private final LockResolver resolver;
    private final KvCounters counters;
    private final long deadlineNanos;
    private final Router.Endpoint<Attempt, CommitAnswer> commit;
    private final Router.Endpoint<Prewrite.Request, List<CommitAnswer>> prewrite;

    HomeCommits(Regions regions, LockResolver resolver, KvCounters counters, KvOptions options) {
        this.regions = regions;
        this.resolver = resolver;
        this.counters = counters;
        this.deadlineNanos = options.lockTtlMillis() * 1_000_000L;
        this.commit = regions.endpoint(COMMIT,
                (home, attempt) -> home.writes().whileRunning(attempt.startTs, () -> regions.admitted(Priority.COMMIT,
                        attempt.writes.mutations(), attempt.age, () -> coordinate(home, attempt))));
        this.prewrite = regions.endpoint(PREWRITE, this::lock);
    }

    /**
     * Sends an attempt to its home, once. After {@link CommitAnswer.Busy} or OVERLOADED it will never commit; after UNKNOWN_OUTCOME the primary key
     * tells.
     */
    CommitAnswer send(Route home, Attempt attempt, Patience patience) {
        // The first of a batch works for all in it, so it must be able to wait.
        WaitFree.requireWaitingThread();
        return commit.onceWhileResponsive(home, attempt, patience);
    }

    private CommitAnswer coordinate(LedRegion home, Attempt attempt) {
        if (home.isClosed()) {
            // The leadership has ended while the attempt waited for its admission.
            throw Router.notLeader(home.region().id());
        }
        WriteSet writes = attempt.writes;
        if (home.keys().contains(writes.mutations().getFirst().key())
                && home.keys().contains(writes.mutations().getLast().key())) {
            return decide(home, attempt, writes, Timestamp.ZERO);
        }
        List<Mutation> here = writes.mutations().stream().filter(mutation -> home.keys().contains(mutation.key()))
                .toList();
        List<Mutation> elsewhere = writes.mutations().stream().filter(mutation -> !home.keys().contains(mutation.key()))
                .toList();
        List<byte[]> locked = Mutation.keysOf(elsewhere);
        CommitAnswer answer;
        try {
            answer = prewriteAll(attempt, elsewhere).orElseGet(() -> decide(home, attempt,
                    new WriteSet(writes.readTs(), here, writes.annotation(), writes.topics()), attempt.age));
        } catch (NokvException e) {
            if (e.code() != FailureCode.UNKNOWN_OUTCOME) {
                rollBack(locked, attempt);
            }
            throw e;
        }
        if (answer instanceof CommitAnswer.Committed(Timestamp commitTs)) {
            counters.twoPhaseCommits.increment();
            resolveLater(locked, attempt, commitTs);
        } else {
            rollBack(locked, attempt);
        }
        return answer;
    }

    /** Returns why the keys could not all be locked. */
    private Optional<CommitAnswer> prewriteAll(Attempt attempt, List<Mutation> mutations) {
        Patience patience = regions.patience(deadlineNanos);
        try {
            return regions
                    .forEach(mutations, Mutation::key, patience, failure -> failure.code() == FailureCode.OVERLOADED,
                            (group, own) -> sendPrewrite(attempt, group, own))
                    .stream().flatMap(List::stream).findFirst();
        } catch (NokvException e) {
            // Whatever became of the prewrite, the transaction's outcome is certain.
            throw e.code() == FailureCode.UNKNOWN_OUTCOME
                    ? new NokvException(FailureCode.OVERLOADED, String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    /** Only a bulk attempt waits beyond its deadline. A short one passes all queues, and is cheaper to repeat than its locks are to keep. */
    private List<CommitAnswer> sendPrewrite(Attempt attempt, Regions.Group<Mutation> group, Patience patience) {
        Prewrite.Request request = new Prewrite.Request(attempt.primary, attempt.startTs, attempt.age,
                attempt.writes.readTs(), group.items());
        return regions.isBulk(attempt.writes.mutations())
                ? prewrite.onceWhileResponsive(group.route(), request, patience)
                : prewrite.once(group.route(), request, patience);
    }

    private List<CommitAnswer> lock(LedRegion region, Prewrite.Request request) {
        region.waitingWriters().letPass(request.mutations(), regions.patience(deadlineNanos));
        Patience patience = null;
        try (WaitingWriters.Writer writer = region.waitingWriters().writer()) {
            while (true) {
                // The wait for a lock is not admitted work, because its holder may need this priority.
                switch (regions.admitted(Priority.LOCK_HOLDER, request.mutations(), null,
                        () -> region.writes().prewrite(request))) {
                    case Prewrite.Outcome.Prewritten _ -> {
                        counters.prewrites.increment();
                        return List.of();
                    }
                    case Prewrite.Outcome.Refused(MutationRefusal why) -> {
                        return List.of(new CommitAnswer.Refused(why));
                    }
                    case Prewrite.Outcome.Locked(byte[] key, LockRecord lock) -> {
                        writer.waitsFor(key, lock);
                        patience = lockWait(patience);
                        if (!resolver.await(region, key, lock, request.age(), patience)) {
                            return List.of(new CommitAnswer.Busy(key));
                        }
                    }
                }
            }
        }
    }

    /** @param age of the transaction if it holds locks, else {@link Timestamp#ZERO} */
    private CommitAnswer decide(LedRegion home, Attempt attempt, WriteSet writes, Timestamp age) {
        Patience patience = null;
        try (WaitingWriters.Writer writer = home.waitingWriters().writer()) {
            while (true) {
                switch (home.writes().commit(writes, attempt.primary, attempt.startTs)) {
                    case Decision.Ended(CommitAnswer answer) -> {
                        if (answer instanceof CommitAnswer.Committed) {
                            counters.commits.increment();
                        }
                        return answer;
                    }
                    case Decision.RolledBack _ -> {
                        return new CommitAnswer.Busy(attempt.primary);
                    }
                    case Decision.Locked(byte[] key, LockRecord lock) -> {
                        writer.waitsFor(key, lock);
                        patience = lockWait(patience);
                        if (!resolver.await(home, key, lock, age, patience)) {
                            return new CommitAnswer.Busy(key);
                        }
                    }
                }
            }
        }
    }

    /** Returns the deadline of a step's waits for locks. It starts at the first lock, so that time in a queue does not count. */
    private Patience lockWait(@Nullable Patience started) {
        return started != null ? started : regions.patience(deadlineNanos);
    }

    private void rollBack(List<byte[]> keys, Attempt attempt) {
        counters.rollbacks.increment();
        Patience.await(regions.ports().scheduler(), resolveLater(keys, attempt, null), ROLLBACK_NANOS);
    }

    private Promise<Void> resolveLater(List<byte[]> keys, Attempt attempt, @Nullable Timestamp commitTs) {
        Promise<Void> over = regions.ports().scheduler().promise();
        regions.ports().scheduler().execute("resolve-locks", () -> {
            try {
                resolver.resolve(keys, attempt.startTs, commitTs, regions.patience(deadlineNanos));
            } catch (NokvException _) {
                // The leaders of these regions ask about the locks themselves.
            } finally {
                over.complete(null);
            }
        });
        return over;
    }
}
