package io.nokv.kv.client;

import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.route.RouteTable;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampOracle;
import io.nokv.control.time.Topics;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.OnePhaseCommit;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.Answer;
import io.nokv.kv.store.CommitSequencer;
import io.nokv.kv.store.KvStore;
import io.nokv.kv.store.KvStore.OnePhaseAnswer;
import io.nokv.kv.store.ReadPoint;
import io.nokv.kv.store.WriteSet;
import io.nokv.raft.region.RegionDescriptor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Commits transactions: in one phase when all keys lie in one region, else in two. Thread-safe.
 *
 * @see TwoPhaseCommit
 */
public final class Committer {
    /** Waits for another transaction that holds a key to be written, before giving up: together about 0.7 s. */
    static final int LOCK_PAUSES = 16;

    private static final long IN_DOUBT_NANOS = 5_000_000_000L;

    private final KvStore store;
    private final Routed routed;
    private final LockResolver resolver;
    private final CommitSequencer sequencer;
    private final TimestampOracle oracle;
    private final Ports ports;
    private final BackgroundWork background;
    private final long lockTtlMillis;
    private final LongAdder overRegions = new LongAdder();

    /** @param lockTtlMillis how long locks of this client stand without a sign of life */
    public Committer(KvStore store, RouteTable routes, CommitSequencer sequencer, TimestampOracle oracle, Ports ports,
            BackgroundWork background, long lockTtlMillis) {
        this.store = store;
        this.routed = new Routed(routes, ports);
        this.resolver = new LockResolver(store, routed, oracle);
        this.sequencer = sequencer;
        this.oracle = oracle;
        this.ports = ports;
        this.background = background;
        this.lockTtlMillis = lockTtlMillis;
    }

    /** Reads at {@code at}, which read versions have reached. */
    public SnapshotReader reader(Timestamp at) {
        return new SnapshotReader(store, routed, resolver, ports, new ReadPoint(at));
    }

    /** Reads at {@code at}, which {@link CommitSequencer#orderedVersion} has reached: also what a crash can undo. */
    public SnapshotReader orderedReader(Timestamp at) {
        return new SnapshotReader(store, routed, resolver, ports, new ReadPoint(at, false));
    }

    /**
     * Commits all of {@code mutations} or nothing, durably.
     *
     * @param readTs what the transaction saw
     * @param mutations at least one, at most one for each key
     * @param annotation for the commit listeners and the change log, or null
     * @param ordered as in {@link KvStore#commitOnePhase}; never told of a commit in two phases
     * @throws io.nokv.base.error.NokvException UNKNOWN_OUTCOME when it cannot be known whether it committed
     */
    public CommitAnswer commit(WriteSet writes, Consumer<Timestamp> ordered) {
        Timestamp readTs = writes.readTs();
        List<Mutation> mutations = writes.mutations();
        Annotation annotation = writes.annotation();
        OnePhaseCommit.Request request = new OnePhaseCommit.Request(oracle.next(), readTs, mutations, false);
        LockWait lockWait = null;
        int moves = 0;
        while (true) {
            RegionDescriptor region = routed.locate(mutations.getFirst().key());
            if (!allWithin(region, mutations) || moves > Routed.ROUTE_PAUSES) {
                store.marks().admit(new Topics(writes.topics().announced(), Map.of()), oracle.next());
                return commitInTwoPhases(readTs, mutations, annotation);
            }
            switch (store.commitOnePhase(region.header(), request, annotation, writes.topics(), ordered)) {
                case Answer.Refused<OnePhaseAnswer> _ -> {
                    routed.refresh();
                    moves++;
                }
                case Answer.Done<OnePhaseAnswer>(OnePhaseAnswer.Committed(Timestamp commitTs)) -> {
                    return new CommitAnswer.Committed(commitTs);
                }
                case Answer.Done<OnePhaseAnswer>(OnePhaseAnswer.Refused(var why)) -> {
                    return new CommitAnswer.Refused(why);
                }
                case Answer.Done<OnePhaseAnswer>(OnePhaseAnswer.Outdated(long topic)) -> {
                    return new CommitAnswer.Outdated(topic);
                }
                case Answer.Done<OnePhaseAnswer>(OnePhaseAnswer.InDoubt(byte[] key, Promise<Void> over)) -> {
                    if (!awaitEnd(over)) {
                        return new CommitAnswer.Busy(key);
                    }
                }
                case Answer.Done<OnePhaseAnswer>(OnePhaseAnswer.Locked(byte[] key, LockRecord lock)) -> {
                    if (!resolver.clear(key, lock)) {
                        lockWait = lockWait == null ? new LockWait(store, ports, LOCK_PAUSES) : lockWait;
                        if (!lockWait.await(key, lock)) {
                            return new CommitAnswer.Busy(key);
                        }
                    }
                }
            }
        }
    }

    /** False when that takes longer than a transaction is in doubt whose stores are all led. */
    private boolean awaitEnd(Promise<Void> over) {
        Promise<Boolean> ended = ports.scheduler().promise();
        Scheduler.Timer timer = ports.scheduler().after(IN_DOUBT_NANOS, "in-doubt", () -> ended.complete(false));
        over.whenDone((_, _) -> ended.complete(true));
        boolean isOver = ended.await();
        timer.cancel();
        return isOver;
    }

    /** How many transactions were to commit in two phases. */
    public long overRegions() {
        return overRegions.sum();
    }

    private CommitAnswer commitInTwoPhases(Timestamp readTs, List<Mutation> mutations, Annotation annotation) {
        overRegions.increment();
        LockWait lockWait = new LockWait(store, ports, LOCK_PAUSES);
        while (true) {
            TwoPhaseCommit attempt = new TwoPhaseCommit(store, routed, resolver, sequencer, oracle, ports, background,
                    lockTtlMillis, oracle.next(), readTs, mutations, annotation);
            switch (attempt.run()) {
                case TwoPhaseCommit.Try.Ended(CommitAnswer answer) -> {
                    return answer;
                }
                case TwoPhaseCommit.Try.Yielded(byte[] key, LockRecord lock) -> {
                    if (!lockWait.await(key, lock)) {
                        return new CommitAnswer.Busy(key);
                    }
                }
            }
        }
    }

    private static boolean allWithin(RegionDescriptor region, List<Mutation> mutations) {
        for (Mutation mutation : mutations) {
            if (!region.range().contains(mutation.key())) {
                return false;
            }
        }
        return true;
    }
}
