package io.nokv.kv.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.AdmissionControl.Priority;
import io.nokv.base.system.WaitFree;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.control.time.Topics;
import io.nokv.kv.KvOptions;
import io.nokv.kv.Staging;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.layout.DecisionKey;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.leader.Decisions;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.leader.WaitingWriters;
import io.nokv.kv.percolator.CheckTxnStatus;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.MutationRefusal;
import io.nokv.kv.percolator.Prewrite;
import io.nokv.kv.staged.FinalCommit;
import io.nokv.kv.staged.StageRequest;
import io.nokv.kv.staged.StagedCommit;
import io.nokv.kv.store.WriteSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The large transactions of a cluster. The node that runs one sends its segments to the regions' leaders and commits heartbeats. Each leader resolves
 * its own segments, and aborts a transaction whose heartbeats have stopped. All of this state is replicated, so splits and elections abort nothing.
 * Thread-safe.
 */
final class ClusterStaging implements Decisions {
    private static final System.Logger LOG = System.getLogger(ClusterStaging.class.getName());
    /** A batch of mutations waits this long for the leaders of its regions. */
    private static final long STAGE_NANOS = 3 * Patience.CLIENT_NANOS;

    private record Versions(List<byte[]> keys, Timestamp at) {}

    /** The newest heartbeat of a transaction that this node has read, and when it first did. */
    private record Heartbeat(Timestamp version, long seenAtNanos) {}

    /** The response is empty on success. */
    private static final Call<StageRequest, List<CommitAnswer>> STAGE = new Call<>(31, "stage",
            new Codec<>((out, request) -> Wire.MUTATIONS.write(
                    out.u64(request.startTs().value()).u64(request.readTs().value()).u8(request.pass()),
                    request.mutations()),
                    in -> new StageRequest(Wire.TIMESTAMP.read(in), Wire.TIMESTAMP.read(in), in.u8(),
                            Wire.MUTATIONS.read(in))),
            Wire.COMMIT_ANSWER.list());
    private static final Call<Versions, List<Timestamp>> VERSIONS = new Call<>(32, "decision",
            new Codec<>((out, request) -> {
                Wire.KEYS.write(out, request.keys);
                out.u64(request.at.value());
            },
                    in -> new Versions(Wire.KEYS.read(in), Wire.TIMESTAMP.read(in))),
            Wire.TIMESTAMP.list());

    private final Regions regions;
    private final TimestampClient timestamps;
    private final CommitClient commits;
    private final LockResolver resolver;
    private final KvOptions options;
    private final Router.Endpoint<StageRequest, List<CommitAnswer>> stage;
    private final Router.Endpoint<Versions, List<Timestamp>> versions;
    /** By start timestamp. Belongs to the task that calls {@link #abortAbandoned}. */
    private final Map<Timestamp, Heartbeat> heartbeats = new HashMap<>();

    ClusterStaging(Regions regions, TimestampClient timestamps, CommitClient commits, LockResolver resolver,
            KvOptions options) {
        this.regions = regions;
        this.timestamps = timestamps;
        this.commits = commits;
        this.resolver = resolver;
        this.options = options;
        this.stage = regions.endpoint(STAGE, this::stageHere);
        this.versions = regions.endpoint(VERSIONS,
                (region, request) -> region.newestVersions(request.keys, request.at,
                        resolver.forReader(region, request.at)));
    }

    Staging staging() {
        return new Staging(options, regions.ports(),
                readTs -> new Transaction(timestamps.start(readTs, regions.clientPatience()), readTs));
    }

    private List<CommitAnswer> stageHere(LedRegion region, StageRequest request) {
        Patience patience = regions.patience(options.lockTtlMillis() * 1_000_000L);
        try (WaitingWriters.Writer writer = region.waitingWriters().writer()) {
            while (true) {
                // The second pass has the counters, for which other transactions wait.
                switch (regions.admitted(request.pass() == 0 ? Priority.STAGING : Priority.LOCK_HOLDER,
                        request.mutations(), request.startTs(), () -> region.staged().stage(request))) {
                    case Prewrite.Outcome.Prewritten _ -> {
                        // A repeated request may have written nothing.
                        region.requireLease();
                        return List.of();
                    }
                    case Prewrite.Outcome.Refused(MutationRefusal why) -> {
                        return List.of(new CommitAnswer.Refused(why));
                    }
                    case Prewrite.Outcome.Locked(byte[] key, LockRecord lock) -> {
                        writer.waitsFor(key, lock);
                        // An ordinary commit that holds locks yields to segments, so waiting for it cannot deadlock.
                        if (!(lock.isOfSegment()
                                ? region.staged().release(key, lock.startTs())
                                : resolver.await(region, key, lock, Timestamp.ZERO, patience))) {
                            return List.of(new CommitAnswer.Busy(key));
                        }
                    }
                }
            }
        }
    }

    @Override
    public Timestamp now() {
        return timestamps.now(regions.clientPatience());
    }

    @Override
    public CheckTxnStatus.Outcome outcome(Timestamp startTs, Timestamp at) {
        List<Timestamp> found = read(startTs, at, DecisionKey.ABORT, DecisionKey.COMMIT);
        if (found.getLast().isAfter(Timestamp.ZERO)) {
            return new CheckTxnStatus.Outcome.Committed(found.getLast());
        }
        return found.getFirst().isAfter(Timestamp.ZERO)
                ? new CheckTxnStatus.Outcome.RolledBack()
                : new CheckTxnStatus.Outcome.Running();
    }

    /** Returns the version of each key, which must be in order; {@link Timestamp#ZERO} for one that was not written. */
    private List<Timestamp> read(Timestamp startTs, Timestamp at, DecisionKey... keys) {
        WaitFree.refuse();
        return regions
                .forEach(Stream.of(keys).map(key -> key.of(startTs)).toList(), key -> key, regions.clientPatience(),
                        Router::isTransient,
                        (group, own) -> versions.once(group.route(), new Versions(group.items(), at), own))
                .stream().flatMap(List::stream).toList();
    }

    /** Aborts the undecided transactions that have had no heartbeat for the duration of a lease. One task calls this. */
    void abortAbandoned(List<Timestamp> running) {
        heartbeats.keySet().retainAll(running);
        running.stream().filter(this::isAbandoned).forEach(this::abort);
    }

    /** Timestamps measure a lease across restarts. The monotonic clock measures it while they stand still, after a wall clock has stepped back. */
    private boolean isAbandoned(Timestamp startTs) {
        Timestamp now = now();
        Timestamp newest = Timestamp.max(startTs, read(startTs, now, DecisionKey.HEARTBEAT).getFirst());
        long nowNanos = regions.ports().clock().monotonicNanos();
        Heartbeat seen = heartbeats.get(startTs);
        if (seen == null || !seen.version.equals(newest)) {
            seen = new Heartbeat(newest, nowNanos);
            heartbeats.put(startTs, seen);
        }
        long silentMillis = Math.max(now.millis() - newest.millis(), (nowNanos - seen.seenAtNanos) / 1_000_000L);
        return silentMillis > options.stagingLeaseMillis();
    }

    /** Aborts a transaction unless it is decided. If its commit comes first, the abort conflicts with it. */
    private void abort(Timestamp startTs) {
        Timestamp now = now();
        if (outcome(startTs, now) instanceof CheckTxnStatus.Outcome.Running) {
            commits.commit(new WriteSet(now, List.of(new Mutation.Delete(DecisionKey.ABORT.of(startTs)),
                    new Mutation.Check(DecisionKey.COMMIT.of(startTs))), null, Topics.NONE));
        }
    }

    private final class Transaction implements StagedCommit {
        private final Timestamp startTs;
        private final Timestamp readTs;
        private boolean committed;
        private volatile boolean closed;

        Transaction(Timestamp startTs, Timestamp readTs) {
            this.startTs = startTs;
            this.readTs = readTs;
            // A spare start timestamp can be old, so the first heartbeat is due at once.
            heartbeatAfter(0);
        }

        private void heartbeatAfter(long millis) {
            regions.ports().scheduler().after(millis * 1_000_000L, "staging-heartbeat", () -> {
                if (!closed) {
                    attempt("renew the lease of", () -> commits.commit(new WriteSet(now(),
                            List.of(new Mutation.Delete(DecisionKey.HEARTBEAT.of(startTs))), null, Topics.NONE)));
                    heartbeatAfter(options.lockTtlMillis() / 2);
                }
            });
        }

        private void attempt(String what, Runnable work) {
            try {
                work.run();
            } catch (NokvException e) {
                LOG.log(System.Logger.Level.DEBUG,
                        "cannot " + what + " the large transaction with start timestamp " + startTs, e);
            }
        }

        @Override
        public @Nullable CommitAnswer stage(int pass, List<Mutation> mutations) {
            try {
                return regions
                        .forEach(mutations, Mutation::key,
                                regions.clientPatience(STAGE_NANOS),
                                Router::isTransient,
                                (group, own) -> stage.once(group.route(),
                                        new StageRequest(startTs, readTs, pass, group.items()), own))
                        .stream().flatMap(List::stream).findFirst().orElse(null);
            } catch (NokvException e) {
                // Whatever became of the request, the transaction will not commit.
                throw e.code() == FailureCode.UNKNOWN_OUTCOME
                        ? new NokvException(FailureCode.OVERLOADED, String.valueOf(e.getMessage()), e)
                        : e;
            }
        }

        @Override
        public CommitAnswer commit(WriteSet rest) {
            CommitAnswer answer = commits.commit(FinalCommit.of(startTs, rest));
            committed = answer instanceof CommitAnswer.Committed;
            return answer;
        }

        @Override
        public void close() {
            if (!closed && !committed) {
                // If this fails, the lease expires.
                regions.ports().scheduler().execute("abort-staged", () -> attempt("abort", () -> abort(startTs)));
            }
            closed = true;
        }
    }
}
