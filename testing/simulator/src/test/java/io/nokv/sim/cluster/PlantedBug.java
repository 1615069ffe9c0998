package io.nokv.sim.cluster;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.CounterRecord.Change;
import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.base.port.CallBatch;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.coordinator.Answer;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.exec.DraftModel;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.blob.DropRecord;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.LogFilter;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.VersionRanges;
import io.nokv.kv.layout.ChangeKey;
import io.nokv.kv.layout.FenceKey;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.RegionHeader;
import io.nokv.raft.region.RegionRefusal;
import io.nokv.raft.store.Applier;
import io.nokv.raft.store.ApplyReader;
import io.nokv.raft.store.ProposalOutcome;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.ReadMode;
import io.nokv.raft.store.ReadOutcome;
import io.nokv.sim.cluster.SimCalls.Message;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Mistakes that a cluster makes easily. Each is made at a port, around the production classes: in the messages between nodes, in the calls to Raft
 * or in the engine. The checks must find every one.
 */
enum PlantedBug {
    NONE,
    /** A leader serves a read that was routed by a range which it no longer has. */
    STALE_ROUTES_ARE_SERVED {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isRequest(NodeCall.CHANGES) || message.isRequest(NodeCall.SCAN)) {
                ByteReader in = new ByteReader(message.bytes());
                int call = in.u8();
                long region = in.varint();
                in.varint();
                ClusterProcess callee = cluster.process(message.callee());
                LedRegion led = callee.isUp() ? callee.kv().led(region) : null;
                if (led != null) {
                    message.replace(new ByteWriter().u8(call).varint(region).varint(led.region().epoch().version())
                            .raw(in.raw(in.remaining())).toBytes());
                }
            }
        }
    },
    /** A region drops its part of a commit that has another home. */
    COPIES_ARE_NOT_LOGGED {
        @Override
        Engine engine(Engine right) {
            return hiding(right, ChangeKey.parts(Timestamp.ZERO, Timestamp.ZERO).from());
        }
    },
    /** A new region does not know where its earlier changes are. */
    SPLITS_LEAVE_NO_RECORD {
        @Override
        Engine engine(Engine right) {
            return hiding(right, ChangeKey.predecessors(Timestamp.ZERO, Timestamp.ZERO).from());
        }
    },
    /** Watchers do not learn that the root has logged a commit for them. The topic is -1. */
    THE_ROOT_TOPIC_IS_NOT_SENT {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isResponse(NodeCall.TIMESTAMPS)) {
                String all = String.valueOf((char) 0xFF).repeat(Long.BYTES);
                message.replace(new String(message.bytes(), StandardCharsets.ISO_8859_1)
                        .replace(all, all.substring(1) + (char) 0xFE).getBytes(StandardCharsets.ISO_8859_1));
            }
        }
    },
    /** A home commits an attempt whose copies were chosen for an earlier range. It affects only the requests that a test holds across a split. */
    HOMES_IGNORE_THEIR_RANGE {
        @Override
        void onRelease(Message message, SimulatedCluster cluster) {
            ByteReader in = new ByteReader(message.bytes());
            if (message.isRequest(NodeCall.COMMIT)) {
                ByteWriter out = new ByteWriter().u8(in.u8());
                long region = in.varint();
                in.varint();
                message.replace(out.varint(region)
                        .varint(cluster.process(message.callee()).kv().led(region).region().epoch().version())
                        .raw(in.rest()).toBytes());
            }
        }
    },
    /** The sums of the stores are applied in another order than that of their versions. */
    SUMS_ARE_UNORDERED {
        @Override
        TxnRunner runner(TxnRunner right) {
            return withCommitLog(right, (_, method, arguments) -> {
                Object result = method.invoke(right.commitLog(), arguments);
                return arguments != null && arguments[0] instanceof LogFilter filter
                        && filter.kind() == LogFilter.Kind.DELTAS ? reversed((CommitLog.Changes) result) : result;
            });
        }
    },
    /** The pages that an interrupted checkpoint of the totals has written are not restored. */
    CHECKPOINTS_ARE_NOT_UNDONE {
        @Override
        TxnRunner runner(TxnRunner right) {
            return withCommitLog(right, (_, method, arguments) -> {
                if (method.getName().equals("changedKeys")) {
                    arguments[2] = arguments[3];
                }
                return method.invoke(right.commitLog(), arguments);
            });
        }
    },
    /** The timestamps of a new root begin at its clock. */
    TIMESTAMPS_FROM_THE_CLOCK {
        @Override
        Engine engine(Engine right) {
            byte[] fence = new ByteWriter(16).u8(0).u8(1).raw(FenceKey.TIMESTAMPS.key()).toBytes();
            return Proxies.of(Engine.class, (_, method, arguments) -> {
                boolean isFence = method.getName().equals("get") && arguments[0] == Family.DEFAULT
                        && Arrays.equals((byte[]) arguments[1], fence);
                return isFence ? null : method.invoke(right, arguments);
            });
        }
    },
    /** The home fetches its timestamp without waiting for its prewrites. */
    TIMESTAMP_BEFORE_PREWRITE {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isRequest(NodeCall.PREWRITE)) {
                message.forge(new byte[]{SUCCESS, 0});
            }
        }
    },
    /** A deposed leader goes on serving reads and timestamps. */
    READS_WITHOUT_LEASE {
        @Override
        Object call(RaftStore store, Scheduler scheduler, Method method, Object[] arguments)
                throws ReflectiveOperationException {
            return method.getName().equals("hasLease") ? true : method.invoke(store, arguments);
        }
    },
    /** A leader that is splitting its region serves reads on its lease alone, although the right half may have another leader. */
    SPLITS_TRUST_THE_LEASE {
        @Override
        Object call(RaftStore store, Scheduler scheduler, Method method, Object[] arguments)
                throws ReflectiveOperationException {
            return method.getName().equals("read") && arguments[1] == ReadMode.LEASE
                    ? scheduler.completed(new ReadOutcome.Permitted(null))
                    : method.invoke(store, arguments);
        }
    },
    /** A status request does not wait for the commits whose timestamps are being fetched. */
    STATUS_DOES_NOT_WAIT {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isRequest(NodeCall.STATUS)) {
                message.replace(withLastLong(message.bytes(), 0));
            }
        }
    },
    /** A transaction that is still running is taken for rolled back, without a rollback record. */
    RUNNING_MEANS_ROLLED_BACK {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isResponse(NodeCall.STATUS) && Arrays.equals(message.bytes(), new byte[]{SUCCESS, RUNNING})) {
                message.replace(new byte[]{SUCCESS, ROLLED_BACK});
            }
        }
    },
    /** A reader passes a lock without asking about it. */
    READERS_PASS_LOCKS {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isRequest(NodeCall.STATUS)
                    && !Arrays.equals(message.bytes(), withLastLong(message.bytes(), 0))) {
                message.forge(new byte[]{SUCCESS, RUNNING});
            }
        }
    },
    /** A reader passes all locks of a home if it may pass the first. */
    READERS_CHECK_ONE_LOCK {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            byte[] bytes = message.bytes();
            if (message.isResponse(NodeCall.STATUSES) && bytes[0] == SUCCESS && bytes[1] > 1 && bytes[2] == RUNNING) {
                byte[] allRunning = Arrays.copyOf(bytes, 2 + bytes[1]);
                Arrays.fill(allRunning, 2, allRunning.length, RUNNING);
                message.replace(allRunning);
            }
        }
    },
    /** An add that meets shared locks is checked against the newest version only, as if they reserved nothing. */
    LOCKS_RESERVE_NOTHING {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            LockedDeltas.replace(message, cluster,
                    (delta, newest) -> delta.change() == Change.ADD && newest.apply(delta) != null
                            ? Delta.add(delta.slot(), delta.operand())
                            : delta);
        }
    },
    /** Setting a counter shares its locks, as the add that has the same effect on the newest version. */
    SETS_ARE_SHARED {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            LockedDeltas.replace(message, cluster,
                    (delta, newest) -> delta.change() == Change.SET
                            ? Delta.add(delta.slot(), delta.operand() - newest.slot(delta.slot()))
                            : delta);
        }
    },
    /** Resolving a shared lock leaves the later versions of its counter unchanged. */
    LATER_VERSIONS_ARE_NOT_REWRITTEN {
        @Override
        Applier applier(Applier right) {
            return Proxies.of(Applier.class, (_, method, arguments) -> {
                if (!method.getName().equals("apply")) {
                    return method.invoke(right, arguments);
                }
                WriteBatch into = (WriteBatch) arguments[4];
                ApplyReader reader = (ApplyReader) arguments[5];
                WriteBatch own = new WriteBatch();
                arguments[4] = own;
                Object result = method.invoke(right, arguments);
                for (WriteBatch.Op op : own.ops()) {
                    switch (op) {
                        case WriteBatch.Op.Put(Family family, byte[] key, byte[] value) -> {
                            if (family != Family.WRITE || reader.get(family, key) == null) {
                                into.put(family, key, value);
                            }
                        }
                        case WriteBatch.Op.Delete(Family family, byte[] key) -> into.delete(family, key);
                        case WriteBatch.Op.DeleteRange(Family family, Range range) ->
                            into.deleteRange(family, range.from(), range.to());
                    }
                }
                return result;
            });
        }
    },
    /** A leader reads the decision of a large transaction at an older version than that of its reader. */
    DECISIONS_ARE_STALE {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isRequest(NodeCall.DECISION)) {
                byte[] request = message.bytes();
                long at = new ByteReader(request, request.length - Long.BYTES, Long.BYTES).u64();
                message.replace(withLastLong(request, at - Timestamp.ofMillis(100).value()));
            }
        }
    },
    /** The root does not send the marks of changed topics. */
    MARKS_ARE_NOT_SENT {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isRequest(NodeCall.TIMESTAMPS)) {
                ByteReader in = new ByteReader(message.bytes());
                ByteWriter out = new ByteWriter().u8(in.u8()).varint(in.varint()).varint(in.varint());
                in.u64();
                message.replace(out.u64(Long.MAX_VALUE).raw(in.raw(in.remaining())).toBytes());
            }
        }
    },
    /** A region spends more than the allowance that it has of a quota. */
    ALLOWANCES_ARE_UNBOUNDED {
        @Override
        TxnRunner runner(TxnRunner right) {
            return withTransactions(right, txn -> (_, method, arguments) -> {
                if (method.getName().equals("add")) {
                    arguments[1] = ((List<?>) arguments[1]).stream().map(Delta.class::cast)
                            .map(delta -> new Delta(delta.slot(), delta.change(), delta.operand(), Long.MIN_VALUE,
                                    Long.MAX_VALUE))
                            .toList();
                }
                return method.invoke(txn, arguments);
            });
        }
    },
    /** A transfer of allowance does not reduce that of its donor. */
    DONORS_KEEP_THEIR_ALLOWANCE {
        @Override
        TxnRunner runner(TxnRunner right) {
            return withTransactions(right, txn -> (_, method, arguments) -> {
                boolean isDonation = method.getName().equals("add")
                        && RowKey.parse((byte[]) arguments[0]) instanceof RowKey.Counter
                        && ((List<?>) arguments[1]).stream().map(Delta.class::cast)
                                .allMatch(delta -> delta.slot() >= UsageCounter.ALLOWANCE && delta.min() == 0);
                return isDonation ? null : method.invoke(txn, arguments);
            });
        }
    },
    /** The safe point ignores the readers of other nodes. */
    HOLDS_ARE_NOT_REPORTED {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isRequest(NodeCall.REPORT_HOLDS)) {
                message.replace(withLastLong(message.bytes(), Long.MAX_VALUE));
            }
        }
    },
    /** The safe point ignores snapshots. */
    SNAPSHOTS_HOLD_NOTHING {
        @Override
        ReadableVersions neededVersions(ReadableVersions right) {
            return ReadableVersions.NONE;
        }
    },
    /** The collector overlooks the second oldest snapshot. */
    ONE_SNAPSHOT_IS_FORGOTTEN {
        @Override
        ReadableVersions neededVersions(ReadableVersions right) {
            VersionRanges kept = right.kept();
            return kept.size() < 2
                    ? right
                    : new ReadableVersions(right.safePoint(),
                            kept.minus(VersionRanges.between(kept.first(1), kept.last(1))));
        }
    },
    /** The removal of a version also removes the older ones of its key, as if no version were kept below the safe point. */
    OLDER_VERSIONS_ARE_SWEPT_TOO {
        @Override
        Applier applier(Applier right) {
            return Proxies.of(Applier.class, (_, method, arguments) -> {
                if (!method.getName().equals("apply")) {
                    return method.invoke(right, arguments);
                }
                WriteBatch into = (WriteBatch) arguments[4];
                int before = into.ops().size();
                Object result = method.invoke(right, arguments);
                for (WriteBatch.Op op : List.copyOf(into.ops().subList(before, into.ops().size()))) {
                    if (op instanceof WriteBatch.Op.Delete && op.family() == Family.WRITE) {
                        into.deleteRange(Family.WRITE, op.key(),
                                VersionedKey.withTimestamp(VersionedKey.prefixOf(op.key()), Timestamp.ZERO));
                    }
                }
                return result;
            });
        }
    },
    /** A leader's resolved version ignores its locks and queued commits. */
    RESOLVED_VERSION_RUNS_AHEAD {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isResponse(NodeCall.GET) && message.bytes()[0] == SUCCESS) {
                ByteReader request = new ByteReader(message.request());
                request.u8();
                request.varint();
                request.varint();
                ByteReader in = new ByteReader(message.bytes());
                in.u8();
                for (long rows = in.varint(); rows > 0; rows--) {
                    if (in.u8() != 0) {
                        in.bytes();
                        in.u64();
                    }
                }
                byte[] rows = Arrays.copyOf(message.bytes(), message.bytes().length - in.remaining());
                in.u64();
                message.replace(new ByteWriter().raw(rows).u64(request.u64()).varint(in.varint()).toBytes());
            }
        }
    },
    /** Each region exports what it has when the request arrives, instead of the backup's version. */
    REGIONS_EXPORT_THEIR_PRESENT {
        @Override
        void onMessage(Message message, SimulatedCluster cluster) {
            if (message.isRequest(NodeCall.EXPORT_VERSIONS)) {
                byte[] request = message.bytes();
                long version = new ByteReader(request, request.length - Long.BYTES, Long.BYTES).u64();
                message.replace(withLastLong(request, version + Timestamp.ofMillis(1_000).value()));
            }
        }
    },
    /** Every change checks a row of the root, as it would if it did not cache the mount's settings. */
    COMMITS_CHECK_THE_ROOT {
        @Override
        TxnRunner runner(TxnRunner right) {
            return withTransactions(right, txn -> (_, method, arguments) -> {
                if (method.getName().equals("commit") && !txn.isReadOnly()) {
                    txn.check(Keys.mount(1));
                }
                return method.invoke(txn, arguments);
            });
        }
    },
    /** A batch of calls reads at the timestamp of the node's previous batch, which was taken before its calls arrived. */
    TIMESTAMP_BEFORE_ARRIVAL {
        @Override
        TxnRunner runner(TxnRunner right) {
            long[] previous = {0};
            return Proxies.of(TxnRunner.class, (_, method, arguments) -> {
                Object result = method.invoke(right, arguments);
                if (!method.getName().equals("readVersion") || !CallBatch.isActive()) {
                    return result;
                }
                long stale = previous[0] == 0 ? (long) result : previous[0];
                previous[0] = (long) result;
                return stale;
            });
        }
    },
    /** A node uses cached ancestors without the marks of their topics. */
    PATH_MARKS_ARE_MISSING {
        @Override
        TxnRunner runner(TxnRunner right) {
            return PathBugs.withoutMarks(right);
        }
    },
    /** A move or a change of permissions does not announce the directory's topic. */
    PATH_CHANGES_ARE_NOT_ANNOUNCED {
        @Override
        TxnRunner runner(TxnRunner right) {
            return PathBugs.withoutAnnouncements(right);
        }
    },
    /** A walk does not check that its last cached directory still exists. */
    CACHED_DIRECTORIES_ALWAYS_EXIST {
        @Override
        TxnRunner runner(TxnRunner right) {
            return PathBugs.withoutProof(right);
        }
    },
    /** A transaction uses the cached entries of directories that it has moved. */
    OWN_MOVES_ARE_IGNORED {
        @Override
        TxnRunner runner(TxnRunner right) {
            return PathBugs.withoutOwnWrites(right);
        }
    },
    /** A node does not record the directory numbers that it has reserved, so another node issues them again. */
    DIRECTORY_NUMBERS_ARE_REUSED {
        @Override
        TxnRunner runner(TxnRunner right) {
            return PathBugs.withoutReservations(right);
        }
    },
    ROW_LOCKS_IGNORE_THE_LEASE {
        @Override
        TxnRunner runner(TxnRunner right) {
            return LockBugs.withoutLeaseCheck(right);
        }
    },
    /** Paths through the trash use the cache of ancestors. */
    TRASH_PATHS_ARE_CACHED {
        @Override
        TxnRunner runner(TxnRunner right) {
            return PathBugs.withOrdinaryTrash(right);
        }
    },
    /** A further reference to a blob that is in use is not counted, so the first drop releases it early. */
    SHARED_BLOBS_COUNT_ONCE {
        @Override
        TxnRunner runner(TxnRunner right) {
            return withTransactions(right,
                    txn -> (_, method,
                            arguments) -> method.getName().equals("add")
                                    && RowKey.parse((byte[]) arguments[0]) instanceof ContentKey.Blob
                                    && ((List<?>) arguments[1]).size() == 1 ? null : method.invoke(txn, arguments));
        }
    },
    /** The collector releases the blobs of a draft's base version. */
    BLOBS_IGNORE_DRAFTS {
        @Override
        TxnRunner runner(TxnRunner right) {
            return DraftModel.withBasesIgnoredByTheCollector(right);
        }
    },
    /** The collector does not wait for the retention window. */
    BLOBS_IGNORE_THE_RETENTION {
        @Override
        TxnRunner runner(TxnRunner right) {
            History history = Proxies.of(History.class,
                    (_, method, arguments) -> method.getName().equals("retainedFrom")
                            ? right.readVersion()
                            : method.invoke(right.history(), arguments));
            return Proxies.of(TxnRunner.class, (_, method, arguments) -> method.getName().equals("history")
                    ? history
                    : method.invoke(right, arguments));
        }
    },
    /** Deleting a file with many extents forgets their references, so their blobs leak. */
    DROPPED_RANGES_ARE_LOST {
        @Override
        TxnRunner runner(TxnRunner right) {
            return withTransactions(right,
                    txn -> (_, method,
                            arguments) -> method.getName().equals("put")
                                    && RowKey.parse((byte[]) arguments[0]) instanceof ContentKey.Drop
                                    && DropRecord.decode((byte[]) arguments[1]) instanceof DropRecord.OfRange
                                            ? null
                                            : method.invoke(txn, arguments));
        }
    },
    /** A move removes the old voter before the new one votes. */
    MOVES_REMOVE_FIRST {
        @Override
        Object call(RaftStore store, Scheduler scheduler, Method method, Object[] arguments)
                throws ReflectiveOperationException {
            if (method.getName().equals("changePeers") && ((List<?>) arguments[1]).size() > 1) {
                arguments[1] = List.of(((List<?>) arguments[1]).getLast());
            }
            return method.invoke(store, arguments);
        }
    },
    /** A machine whose disk was emptied takes part under its old id, although the coordinator has not admitted it. */
    EMPTY_STORES_VOTE {
        @Override
        boolean isAdmitted(Answer answer) {
            return true;
        }
    },
    /** No bug, but the fault that the next one needs: a proposal stalls until its leader has given up and a new leadership has begun. */
    PROPOSALS_STALL {
        @Override
        Object call(RaftStore store, Scheduler scheduler, Method method, Object[] arguments)
                throws ReflectiveOperationException {
            if (!isBatch(method, arguments) || numberOf((byte[]) arguments[1]) != BETWEEN_STALLS) {
                return method.invoke(store, arguments);
            }
            scheduler.after(STALL_NANOS, "stalled proposal", () -> {
                var _ = store.propose((RegionHeader) arguments[0], (byte[]) arguments[1]);
            });
            return scheduler.completed(new ProposalOutcome.Unknown("the proposal has stalled"));
        }
    },
    /**
     * The batches of former leaderships are applied like all others. Raft alone orders them before the next leadership, unless a proposal stalls in
     * a store that leads again.
     */
    FORMER_LEADERS_ARE_NOT_FENCED {
        @Override
        Applier applier(Applier right) {
            return new RenumberingApplier(right, true);
        }

        @Override
        Object call(RaftStore store, Scheduler scheduler, Method method, Object[] arguments)
                throws ReflectiveOperationException {
            return PROPOSALS_STALL.call(store, scheduler, method, arguments);
        }
    },
    /** One batch in a burst is rejected, and those after it are applied. */
    GAPS_ARE_APPLIED {
        @Override
        Applier applier(Applier right) {
            return new RenumberingApplier(right, false);
        }

        @Override
        Object call(RaftStore store, Scheduler scheduler, Method method, Object[] arguments)
                throws ReflectiveOperationException {
            if (isBatch(method, arguments) && numberOf((byte[]) arguments[1]) % BETWEEN_REJECTIONS == 0) {
                Promise<ProposalOutcome> late = scheduler.promise();
                scheduler.after(5 * SimulatedCluster.MILLI, "rejection",
                        () -> late.complete(new ProposalOutcome.Refused(new RegionRefusal.NotLeader(1, 0))));
                return late;
            }
            return method.invoke(store, arguments);
        }
    },
    /** A batch counts as applied when it is proposed. */
    ANSWERS_BEFORE_APPLIED {
        @Override
        Object call(RaftStore store, Scheduler scheduler, Method method, Object[] arguments)
                throws ReflectiveOperationException {
            Object result = method.invoke(store, arguments);
            return isBatch(method, arguments) ? scheduler.completed(new ProposalOutcome.Applied(0, null)) : result;
        }
    };

    static final int BATCH = 2;
    private static final int BETWEEN_REJECTIONS = 10;
    private static final int BETWEEN_STALLS = 25;
    private static final long STALL_NANOS = 1_000 * SimulatedCluster.MILLI;
    private static final byte SUCCESS = 0;
    private static final byte ROLLED_BACK = 1;
    private static final byte RUNNING = 2;

    void onMessage(Message message, SimulatedCluster cluster) {}

    void onRelease(Message message, SimulatedCluster cluster) {}

    private static TxnRunner withCommitLog(TxnRunner right, InvocationHandler log) {
        return Proxies.of(TxnRunner.class, (_, method, arguments) -> method.getName().equals("commitLog")
                ? Proxies.of(CommitLog.class, log)
                : method.invoke(right, arguments));
    }

    private static CommitLog.Changes reversed(CommitLog.Changes right) {
        List<Map.Entry<Long, byte[]>> rest = new ArrayList<>();
        try (right) {
            while (right.next()) {
                rest.add(Map.entry(right.version(), right.annotation()));
            }
        }
        int[] at = {rest.size()};
        return Proxies.of(CommitLog.Changes.class, (_, method, _) -> switch (method.getName()) {
            case "next" -> --at[0] >= 0;
            case "version" -> rest.get(at[0]).getKey();
            case "annotation" -> rest.get(at[0]).getValue();
            case "isConsistent" -> at[0] == 0;
            default -> null;
        });
    }

    /** Returns an engine whose cursors find none of the regions' own records of the same kind as {@code sample}, a prefix and a version. */
    private static Engine hiding(Engine right, byte[] sample) {
        return Proxies.of(Engine.class, (_, method, arguments) -> {
            if (method.getName().equals("cursor") && arguments[0] == Family.DEFAULT
                    && arguments[1] instanceof Range range
                    && range.from() != null && range.from().length >= sample.length) {
                int at = range.from().length - sample.length;
                if (Arrays.equals(range.from(), at, at + 2, sample, 0, 2)) {
                    arguments[1] = new Range(range.from(), range.from());
                }
            }
            return method.invoke(right, arguments);
        });
    }

    /** Returns whether a node with an empty disk starts after this answer to its request to join. */
    boolean isAdmitted(Answer answer) {
        return answer instanceof Answer.Done;
    }

    Applier applier(Applier right) {
        return right;
    }

    Engine engine(Engine right) {
        return right;
    }

    TxnRunner runner(TxnRunner right) {
        return right;
    }

    ReadableVersions neededVersions(ReadableVersions right) {
        return right;
    }

    Object call(RaftStore store, Scheduler scheduler, Method method, Object[] arguments)
            throws ReflectiveOperationException {
        return method.invoke(store, arguments);
    }

    RaftStore store(RaftStore right, Scheduler scheduler) {
        return this == NONE
                ? right
                : Proxies.of(RaftStore.class, (_, method, arguments) -> call(right, scheduler, method, arguments));
    }

    private static boolean isBatch(Method method, Object[] arguments) {
        return method.getName().equals("propose") && ((byte[]) arguments[1])[0] == BATCH;
    }

    private static long numberOf(byte[] batch) {
        ByteReader in = new ByteReader(batch);
        in.u8();
        in.u64();
        return in.varint();
    }

    private static byte[] withLastLong(byte[] bytes, long value) {
        return new ByteWriter().raw(Arrays.copyOf(bytes, bytes.length - Long.BYTES)).u64(value).toBytes();
    }

    /** Returns a runner whose transactions pass each call to {@code handler}, together with the real transaction. */
    private static TxnRunner withTransactions(TxnRunner right, Function<Txn, InvocationHandler> handler) {
        return Proxies.of(TxnRunner.class, (_, method, arguments) -> {
            Object result = method.invoke(right, arguments);
            return result instanceof Txn txn ? Proxies.of(Txn.class, handler.apply(txn)) : result;
        });
    }
}
