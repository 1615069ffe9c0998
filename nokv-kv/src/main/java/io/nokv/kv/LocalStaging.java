package io.nokv.kv;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.BackgroundWork;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.client.Committer;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.layout.DecisionKey;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.kv.mvcc.ObservedIngestion;
import io.nokv.kv.mvcc.WrittenKeys;
import io.nokv.kv.percolator.CheckTxnStatus;
import io.nokv.kv.percolator.KeyState;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.MutationRefusal;
import io.nokv.kv.percolator.Prewrite;
import io.nokv.kv.staged.FinalCommit;
import io.nokv.kv.staged.SegmentHost;
import io.nokv.kv.staged.StageRequest;
import io.nokv.kv.staged.StagedCommit;
import io.nokv.kv.staged.StagedWrites;
import io.nokv.kv.store.CommitSequencer;
import io.nokv.kv.store.KvStore;
import io.nokv.kv.store.LatchTable;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.DiskSpace;
import io.nokv.lsm.Engine;
import io.nokv.lsm.TableIngestion;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteTicket;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The large transactions of a single server. A transaction is running as long as this process works on it. The segments that a crash has left are
 * therefore aborted, unless their decision is stored. Thread-safe.
 */
final class LocalStaging implements SegmentHost, Committer.Segments {
    private static final System.Logger LOG = System.getLogger(LocalStaging.class.getName());
    private static final long POLL_NANOS = 50_000_000L;

    private final Engine engine;
    private final KvStore store;
    private final WrittenKeys observer;
    private final DeadRows dead;
    private final KvOptions options;
    private final LatchTable latches;
    private final CommitSequencer sequencer;
    private final SafePoint safePoint;
    private final Ports ports;
    private final StagedWrites staged;
    private final BackgroundWork background;
    /** By start; each promise is settled when the transaction ends. */
    private final Map<Timestamp, Promise<Void>> running = new ConcurrentHashMap<>();
    private final FairMutex resolving;
    private volatile @Nullable WriteTicket lastSegments;
    private volatile boolean closed;

    LocalStaging(Engine engine, KvStore store, WrittenKeys observer, DeadRows dead, LatchTable latches,
            CommitSequencer sequencer,
            SafePoint safePoint, KvOptions options, Ports ports) {
        this.engine = engine;
        this.store = store;
        this.observer = observer;
        this.dead = dead;
        this.options = options;
        this.latches = latches;
        this.sequencer = sequencer;
        this.safePoint = safePoint;
        this.ports = ports;
        this.background = new BackgroundWork(ports.scheduler());
        this.resolving = new FairMutex(ports.scheduler());
        this.staged = new StagedWrites(engine, engine, KeyRange.ALL, options.segmentKeys(), this, ports.scheduler());
    }

    StagedWrites staged() {
        return staged;
    }

    StagedCommit begin(Timestamp startTs, Timestamp readTs, Function<WriteSet, CommitAnswer> committer) {
        Promise<Void> ended = ports.scheduler().promise();
        running.put(startTs, ended);
        SegmentBuffer buffer = new SegmentBuffer(engine, this::logSegments, options, ports.memory().transactions());
        return new StagedCommit() {
            @Override
            public @Nullable CommitAnswer stage(int pass, List<Mutation> mutations) {
                while (true) {
                    switch (staged.stage(new StageRequest(startTs, readTs, pass, mutations), buffer)) {
                        case Prewrite.Outcome.Prewritten _ -> {
                            return null;
                        }
                        case Prewrite.Outcome.Refused(MutationRefusal why) -> {
                            return new CommitAnswer.Refused(why);
                        }
                        case Prewrite.Outcome.Locked(byte[] key, LockRecord lock) -> {
                            if (!staged.release(key, lock.startTs())) {
                                return new CommitAnswer.Busy(key);
                            }
                        }
                    }
                }
            }

            @Override
            public CommitAnswer commit(WriteSet rest) {
                buffer.flush();
                return committer.apply(FinalCommit.of(startTs, rest));
            }

            @Override
            public void close() {
                buffer.close();
                running.remove(startTs);
                ended.complete(null);
                resolveLater();
            }
        };
    }

    /** Resolves the segments of all decided transactions in the background. */
    void resolveLater() {
        if (closed || staged.isEmpty()) {
            return;
        }
        background.run("resolve-segments", () -> {
            resolving.acquire();
            try {
                staged.resolveDecided(() -> !closed);
            } catch (NokvException e) {
                LOG.log(System.Logger.Level.DEBUG,
                        "cannot clean up after a finished large transaction; the cleanup will be retried", e);
            } finally {
                resolving.release();
            }
        });
    }

    void awaitIdle() {
        background.awaitIdle();
    }

    /** Stops the resolution. The next opening continues it. */
    void close() {
        closed = true;
        background.awaitIdle();
    }

    @Override
    public Prewrite.Outcome.@Nullable Locked lockOn(List<Mutation> mutations) {
        return staged.lockOn(mutations);
    }

    @Override
    public boolean await(Prewrite.Outcome.Locked locked) {
        Patience patience = Patience.ofClient(ports, () -> closed);
        while (!staged.release(locked.key(), locked.lock().startTs())) {
            Promise<Void> ended = running.get(locked.lock().startTs());
            if (patience.isOver()) {
                return false;
            } else if (ended == null) {
                patience.pause();
            } else {
                patience.await(ended, POLL_NANOS);
            }
        }
        return true;
    }

    @Override
    public Timestamp now() {
        return sequencer.orderedVersion();
    }

    @Override
    public CheckTxnStatus.Outcome outcome(Timestamp startTs, Timestamp at) {
        // In this order: a transaction writes its decision before it stops running.
        boolean isRunning = running.containsKey(startTs);
        WriteRecord decision = store.versionAt(DecisionKey.COMMIT.of(startTs), Timestamp.MAX);
        if (decision != null) {
            return new CheckTxnStatus.Outcome.Committed(decision.commitTs());
        }
        return isRunning ? new CheckTxnStatus.Outcome.Running() : new CheckTxnStatus.Outcome.RolledBack();
    }

    @Override
    public void awaitWriters() {
        latches.awaitHolders();
        // Additions take no latch. They are validated in the sequencer's turn.
        sequencer.place(null, _ -> null);
    }

    /** A commit gets its timestamp after its validation, so there is nothing to wait for. */
    @Override
    public void awaitSequenced(Timestamp commitTs) {}

    @Override
    public KeyState latestState(List<Mutation> mutations) {
        return store.latestState(null, Long.MAX_VALUE, mutations);
    }

    @Override
    public void requireHistory(Timestamp readTs, List<byte[]> keys) {
        safePoint.ofRows().checkHistory(readTs, keys);
    }

    @Override
    public void write(WriteBatch batch) {
        submit(batch).awaitDurable();
    }

    @Override
    public @Nullable TableIngestion beginIngestion(long rows) {
        return rows < options.minIngestedRows() || engine.diskSpace() != DiskSpace.AMPLE
                ? null
                : new ObservedIngestion(engine.beginIngestion(), observer, dead);
    }

    /**
     * Syncs in the background while the transaction validates its next segments. The final commit comes later in the same log. Waiting for the
     * previous batch bounds the bytes that another client's commit has to sync.
     */
    private void logSegments(WriteBatch batch) {
        WriteTicket previous = lastSegments;
        if (previous != null) {
            previous.awaitDurable();
        }
        WriteTicket ticket = submit(batch);
        lastSegments = ticket;
        background.run("sync-segments", () -> {
            try {
                ticket.awaitDurable();
            } catch (NokvException e) {
                LOG.log(System.Logger.Level.DEBUG, "cannot sync the staged writes of a large transaction to disk;"
                        + " the transaction will fail", e);
            }
        });
    }

    private WriteTicket submit(WriteBatch batch) {
        observer.applying(batch);
        WriteTicket ticket;
        try {
            ticket = engine.submit(batch);
        } catch (RuntimeException | Error e) {
            observer.refused(batch);
            throw e;
        }
        observer.applied(batch);
        return ticket;
    }
}
