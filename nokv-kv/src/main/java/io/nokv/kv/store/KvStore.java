package io.nokv.kv.store;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampOracle;
import io.nokv.control.time.Topics;
import io.nokv.kv.gc.Lifetimes;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.layout.PartRecord;
import io.nokv.kv.layout.SharedTxn;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.mvcc.ChangedKeys;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.kv.mvcc.VersionReader;
import io.nokv.kv.mvcc.VersionScan;
import io.nokv.kv.percolator.CheckTxnStatus;
import io.nokv.kv.percolator.Commit;
import io.nokv.kv.percolator.Evaluation;
import io.nokv.kv.percolator.Heartbeat;
import io.nokv.kv.percolator.KeyState;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.MutationRefusal;
import io.nokv.kv.percolator.OnePhaseCommit;
import io.nokv.kv.percolator.Prewrite;
import io.nokv.kv.percolator.ResolveLock;
import io.nokv.kv.percolator.Rollback;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.log.AppendOutcome;
import io.nokv.raft.log.RegionStore;
import io.nokv.raft.log.RegionTicket;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionHeader;
import io.nokv.raft.region.RegionRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Takes transaction requests for the regions of one engine. Every answer about a write is durable when it is given.
 * Requests routed to the wrong region or epoch are refused by {@link Answer.Refused}; a request whose start lies below
 * the safe point is VERSION_TOO_OLD. Thread-safe.
 */
public final class KvStore {
    /** For scans: shows what is durable, and may lack what is on its way there. */
    private final Engine durable;
    private final boolean showsAll;
    private final VersionReader versions;
    private final RegionStore regions;
    private final LockIndex locks;
    private final DeadRows dead;
    private final SharedParts parts;
    private final LatchTable latches;
    private final CommitSequencer sequencer;
    private final TimestampOracle oracle;
    private final SafePoint safePoint;
    private final Lifetimes lifetimes;
    private final ChangeMarks marks;

    /** The latest ticket; what an answer without writes may rest on. */
    private final AtomicReference<RegionTicket> newest = new AtomicReference<>();

    /**
     * @param latest shows every write that has its place in the log
     * @param durable shows every write that is durable
     */
    public KvStore(Engine latest, Engine durable, RegionStore regions, LockIndex locks, DeadRows dead,
            SharedParts parts, LatchTable latches, CommitSequencer sequencer, TimestampOracle oracle,
            SafePoint safePoint, Lifetimes lifetimes) {
        this.durable = durable;
        this.showsAll = latest == durable;
        this.versions = new VersionReader(latest);
        this.regions = regions;
        this.locks = locks;
        this.dead = dead;
        this.parts = parts;
        this.latches = latches;
        this.sequencer = sequencer;
        this.oracle = oracle;
        this.safePoint = safePoint;
        this.lifetimes = lifetimes;
        this.marks = new ChangeMarks(oracle.current());
    }

    /** How a one-phase commit ended. */
    public sealed interface OnePhaseAnswer {
        /** Durable; read versions include it. */
        record Committed(Timestamp commitTs) implements OnePhaseAnswer {}

        /** Another transaction holds {@code key}. */
        record Locked(byte[] key, LockRecord lock) implements OnePhaseAnswer {}

        /** It is not known yet what becomes of a transaction over several stores that wrote {@code key}; {@code over} settles then. */
        record InDoubt(byte[] key, Promise<Void> over) implements OnePhaseAnswer {}

        record Refused(MutationRefusal why) implements OnePhaseAnswer {}

        record Outdated(long topic) implements OnePhaseAnswer {}
    }

    /**
     * Commits a transaction all of whose keys lie in one region.
     *
     * @param annotation for the listeners and the change log, or null
     * @param ordered is told the version as soon as {@link CommitSequencer#orderedVersion} has reached it, before it is durable, unless other
     *     commits are in the way; or null
     */
    public Answer<OnePhaseAnswer> commitOnePhase(RegionHeader header, OnePhaseCommit.Request request,
            Annotation annotation, Consumer<Timestamp> ordered) {
        return commitOnePhase(header, request, annotation, Topics.NONE, ordered);
    }

    public ChangeMarks marks() {
        return marks;
    }

    /** The same, with topics. */
    public Answer<OnePhaseAnswer> commitOnePhase(RegionHeader header, OnePhaseCommit.Request request,
            Annotation annotation, Topics topics, Consumer<Timestamp> ordered) {
        OptionalLong[] outdated = {marks.outdated(topics)};
        if (outdated[0].isPresent()) {
            return new Answer.Done<>(new OnePhaseAnswer.Outdated(outdated[0].getAsLong()));
        }
        List<byte[]> keys = keysOf(request.mutations());
        RegionRefusal refusal = regions.admit(header, keys);
        if (refusal != null) {
            return new Answer.Refused<>(refusal);
        }
        safePoint.ofRows().check(request.readTs(), keys);
        OnePhaseCommit.Outcome outcome;
        CommitSlot slot = null;
        RegionTicket seen = null;
        LatchTable.Held held = latches.acquire(keys);
        try {
            SharedParts.Part other = parts.on(keys);
            if (other != null) {
                return new Answer.Done<>(new OnePhaseAnswer.InDoubt(keys.getFirst(), other.over));
            }
            outcome = OnePhaseCommit.evaluate(request, latestState());
            if (outcome instanceof OnePhaseCommit.Outcome.Ready ready && !ready.isEmpty()) {
                switch (sequencer.place(annotation,
                        commitTs -> (outdated[0] = marks.admit(topics, commitTs)).isPresent()
                                ? new AppendOutcome.Refused(null)
                                : append(header, ChangeLog.note(ready.seal(commitTs), commitTs, annotation)))) {
                    case CommitSequencer.Placed.Refused(RegionRefusal why) -> {
                        if (why == null) {
                            return new Answer.Done<>(new OnePhaseAnswer.Outdated(outdated[0].getAsLong()));
                        }
                        return new Answer.Refused<>(why);
                    }
                    case CommitSequencer.Placed.InLog(CommitSlot placed) -> slot = placed;
                    case CommitSequencer.Placed.TooEarly _ -> throw new IllegalStateException("any time was fine");
                }
            } else {
                seen = newest.get();
            }
        } finally {
            held.close();
        }
        if (seen != null) {
            // Nothing was written, so a failure here leaves nothing in doubt.
            seen.awaitDurable();
        }
        return new Answer.Done<>(switch (outcome) {
            case OnePhaseCommit.Outcome.Locked(byte[] key, LockRecord lock) -> new OnePhaseAnswer.Locked(key, lock);
            case OnePhaseCommit.Outcome.Refused(var why) -> new OnePhaseAnswer.Refused(why);
            case OnePhaseCommit.Outcome.Committed(Timestamp commitTs) -> {
                sequencer.awaitReadable(commitTs);
                yield new OnePhaseAnswer.Committed(commitTs);
            }
            case OnePhaseCommit.Outcome.Ready _ -> {
                if (slot == null) {
                    yield new OnePhaseAnswer.Committed(request.readTs());
                }
                if (ordered != null && !sequencer.orderedVersion().isBefore(slot.commitTs())) {
                    ordered.accept(slot.commitTs());
                }
                sequencer.acknowledge(slot);
                yield new OnePhaseAnswer.Committed(slot.commitTs());
            }
        });
    }

    /** How a part of a transaction over several stores was taken. All but {@link Placed} wrote nothing. */
    public sealed interface PartAnswer {
        /** On its way to the disk. Nobody sees it before {@link #commitPart}. */
        record Placed(SharedParts.Part part) implements PartAnswer {}

        /** The store had passed the version of the transaction at {@code present}. */
        record TooEarly(Timestamp present) implements PartAnswer {}

        /** Another transaction has a key; {@code over} settles when that is over, and is null when nobody tells. */
        record Busy(Promise<Void> over) implements PartAnswer {}

        record Refused(MutationRefusal why) implements PartAnswer {}
    }

    /** Writes the rows of a part at the version of the transaction, as a commit in one phase that is held back. */
    public Answer<PartAnswer> placePart(RegionHeader header, OnePhaseCommit.Request request, SharedTxn txn,
            Annotation annotation) {
        List<byte[]> keys = keysOf(request.mutations());
        RegionRefusal refusal = regions.admit(header, keys);
        if (refusal != null) {
            return new Answer.Refused<>(refusal);
        }
        safePoint.ofRows().check(request.readTs(), keys);
        LatchTable.Held held = latches.acquire(keys);
        try {
            SharedParts.Part other = parts.on(keys);
            if (other != null) {
                return new Answer.Done<>(new PartAnswer.Busy(other.over));
            }
            return switch (OnePhaseCommit.evaluate(request, latestState())) {
                case OnePhaseCommit.Outcome.Ready ready -> place(header, request, ready, txn, annotation);
                case OnePhaseCommit.Outcome.Refused(var why) -> new Answer.Done<>(new PartAnswer.Refused(why));
                case OnePhaseCommit.Outcome.Locked _ -> new Answer.Done<>(new PartAnswer.Busy(null));
                case OnePhaseCommit.Outcome.Committed _ -> throw new IllegalStateException("a part is asked for once");
            };
        } finally {
            held.close();
        }
    }

    private Answer<PartAnswer> place(RegionHeader header, OnePhaseCommit.Request request,
            OnePhaseCommit.Outcome.Ready ready, SharedTxn txn, Annotation annotation) {
        PartRecord record = new PartRecord(txn, false,
                request.mutations().stream().filter(Mutation::writes).map(Mutation::key).toList());
        // Before it has its timestamp: whoever asks for it then finds it, or no part can come any more.
        SharedParts.Part part = parts.add(record);
        if (part == null) {
            return new Answer.Done<>(new PartAnswer.Busy(null));
        }
        boolean placed = false;
        try {
            return switch (sequencer.placeAt(txn.commitTs(), annotation, commitTs -> append(header,
                    ChangeLog.note(ready.seal(commitTs), commitTs, annotation)
                            .put(Family.DEFAULT, record.key(), record.encode())))) {
                case CommitSequencer.Placed.InLog(CommitSlot slot) -> {
                    part.slot = slot;
                    placed = true;
                    yield new Answer.Done<>(new PartAnswer.Placed(part));
                }
                case CommitSequencer.Placed.TooEarly(Timestamp present) -> new Answer.Done<>(
                        new PartAnswer.TooEarly(present));
                case CommitSequencer.Placed.Refused(RegionRefusal why) -> new Answer.Refused<>(why);
            };
        } finally {
            if (!placed) {
                parts.drop(part);
            }
        }
    }

    /** Waits until {@code part}, which was placed here, is durable; fails as {@link CommitSequencer#acknowledge}. */
    public void awaitPart(SharedParts.Part part) {
        try {
            sequencer.awaitDurable(part.slot);
            part.written.complete(true);
        } catch (RuntimeException | Error e) {
            part.written.fail(e);
            throw e;
        }
    }

    /** All parts of the transaction are durable: waits until read versions include this one. */
    public void commitPart(SharedParts.Part part) {
        parts.commit(part);
        if (part.slot != null) {
            sequencer.settle(part.slot);
        }
    }

    /** Another leader of the store has to find out what becomes of {@code part}. Returns UNKNOWN_OUTCOME, to be thrown. */
    public NokvException losePart(SharedParts.Part part, RuntimeException cause) {
        return sequencer.lose(part.slot, cause);
    }

    /** Some part will never be: takes back what this one wrote, durably. */
    public void undoPart(RegionHeader header, SharedParts.Part part) {
        WriteBatch undo = new WriteBatch();
        SharedParts.undo(part.record(), versions, undo);
        try {
            switch (append(header, undo)) {
                case AppendOutcome.Appended(RegionTicket ticket) -> ticket.awaitDurable();
                case AppendOutcome.Refused(RegionRefusal why) -> throw new NokvException(FailureCode.OVERLOADED,
                        "the store is given up: " + why);
            }
        } catch (RuntimeException e) {
            if (part.slot != null) {
                sequencer.lose(part.slot, e);
            }
            throw e;
        }
        parts.drop(part);
        if (part.slot != null) {
            sequencer.abandon(part.slot);
        }
    }

    public Answer<Prewrite.Outcome> prewrite(RegionHeader header, Prewrite.Request request) {
        safePoint.ofRows().check(request.readTs(), keysOf(request.mutations()));
        return run(header, keysOf(request.mutations()), state -> Prewrite.evaluate(request, state));
    }

    /** @param annotation for the change log, or null; with the primary key only */
    public Answer<Commit.Outcome> commit(RegionHeader header, Commit.Request request, Annotation annotation) {
        return run(header, request.keys(), state -> {
            Evaluation<Commit.Outcome> evaluation = Commit.evaluate(request, state);
            if (evaluation.outcome() instanceof Commit.Outcome.Committed(Timestamp commitTs)) {
                ChangeLog.note(evaluation.writes(), commitTs, annotation);
            }
            return evaluation;
        });
    }

    public Answer<Rollback.Outcome> rollback(RegionHeader header, Rollback.Request request) {
        return run(header, request.keys(), state -> Rollback.evaluate(request, state));
    }

    /** How many locks were ended. */
    public Answer<Integer> resolve(RegionHeader header, ResolveLock.Request request) {
        return run(header, request.keys(), state -> ResolveLock.evaluate(request, state));
    }

    public Answer<CheckTxnStatus.Outcome> checkStatus(RegionHeader header, CheckTxnStatus.Request request) {
        return run(header, List.of(request.primary()), state -> CheckTxnStatus.evaluate(request, state));
    }

    public Answer<Heartbeat.Outcome> heartbeat(RegionHeader header, Heartbeat.Request request) {
        return run(header, List.of(request.primary()), state -> Heartbeat.evaluate(request, state));
    }

    /** Completes {@code over} once the transaction that started at {@code startTs} holds no lock on {@code key}. */
    public void onUnlock(byte[] key, Timestamp startTs, Promise<Void> over) {
        locks.onUnlock(key, startTs, over);
    }

    /** Takes back an {@link #onUnlock}. */
    public void forgetUnlock(byte[] key, Promise<Void> over) {
        locks.forgetUnlock(key, over);
    }

    private <O> Answer<O> run(RegionHeader header, List<byte[]> keys, Function<KeyState, Evaluation<O>> primitive) {
        RegionRefusal refusal = regions.admit(header, keys);
        if (refusal != null) {
            return new Answer.Refused<>(refusal);
        }
        O outcome;
        RegionTicket needed;
        LatchTable.Held held = latches.acquire(keys);
        try {
            Evaluation<O> evaluation = primitive.apply(latestState());
            outcome = evaluation.outcome();
            if (evaluation.writes().isEmpty()) {
                needed = newest.get();
            } else {
                switch (append(header, evaluation.writes())) {
                    case AppendOutcome.Refused(RegionRefusal why) -> {
                        return new Answer.Refused<>(why);
                    }
                    case AppendOutcome.Appended(RegionTicket ticket) -> needed = ticket;
                }
            }
        } finally {
            held.close();
        }
        awaitDurable(needed, keys);
        return new Answer.Done<>(outcome);
    }

    /**
     * Waits for what an answer rests on, also when it wrote nothing: what it saw may be a write of another request that
     * is still on its way to the disk, and an answer must not tell of what a power loss can take back.
     */
    private static void awaitDurable(RegionTicket ticket, List<byte[]> keys) {
        if (ticket == null) {
            return;
        }
        try {
            ticket.awaitDurable();
        } catch (RuntimeException e) {
            throw new NokvException(FailureCode.UNKNOWN_OUTCOME,
                    "a change of " + Bytes.show(keys.get(0)) + " may or may not survive: " + e.getMessage(), e);
        }
    }

    private AppendOutcome append(RegionHeader header, WriteBatch writes) {
        AppendOutcome outcome = regions.log(header.regionId()).append(header, writes);
        if (outcome instanceof AppendOutcome.Appended(RegionTicket ticket)) {
            newest.accumulateAndGet(ticket, (a, b) -> a == null || a.sequence() < b.sequence() ? b : a);
        }
        return outcome;
    }

    private EngineKeyState latestState() {
        lifetimes.now();
        return new EngineKeyState(versions, locks, oracle.current().millis(), lifetimes);
    }

    private static List<byte[]> keysOf(List<Mutation> mutations) {
        List<byte[]> keys = new ArrayList<>(mutations.size());
        for (Mutation mutation : mutations) {
            keys.add(mutation.key());
        }
        return keys;
    }

    /**
     * Waits for commits at or below {@code version}, which must not be ahead of the oracle. OVERLOADED when this store is lost before it is known
     * what is there: that is no doubt about anything of the reader's own.
     */
    public void awaitReadable(Timestamp version) {
        try {
            sequencer.awaitReadable(version);
        } catch (NokvException e) {
            throw e.code() == FailureCode.UNKNOWN_OUTCOME
                    ? new NokvException(FailureCode.OVERLOADED, "this node leads no more", e)
                    : e;
        }
    }

    /** VERSION_TOO_OLD when the safe point has passed {@code point}. */
    public void requireReadable(ReadPoint point) {
        safePoint.check(point.at());
    }

    /** What a read of one key found. */
    public sealed interface ReadAnswer {
        record Row(byte[] value, Timestamp commitTs) implements ReadAnswer {}

        record Absent() implements ReadAnswer {
            static final Absent INSTANCE = new Absent();
        }

        /** A transaction under way may yet commit {@code key} at or below the read point. */
        record Locked(byte[] key, LockRecord lock) implements ReadAnswer {}
    }

    public Answer<ReadAnswer> get(RegionHeader header, byte[] key, ReadPoint point) {
        RegionRefusal refusal = regions.admit(header, key);
        if (refusal != null) {
            return new Answer.Refused<>(refusal);
        }
        LockRecord lock = locks.get(key);
        if (lock != null && point.isHeldUpBy(lock)) {
            return new Answer.Done<>(new ReadAnswer.Locked(key, lock));
        }
        ReadAnswer answer = read(key, point);
        // Afterwards: history at the read point may have been collected while this read was on its way.
        safePoint.ofRows().check(point.at(), key);
        return new Answer.Done<>(answer);
    }

    private ReadAnswer read(byte[] key, ReadPoint point) {
        WriteRecord record = versions.versionAt(key, point.at());
        if (record == null || !lifetimes.isPresent(record, point.at().millis())) {
            return ReadAnswer.Absent.INSTANCE;
        }
        if (!record.isLong()) {
            return new ReadAnswer.Row(record.value(), record.commitTs());
        }
        try {
            return new ReadAnswer.Row(versions.valueOf(key, record), record.commitTs());
        } catch (NokvException missing) {
            // Collected while this read was on its way, if the safe point has passed it; else it is damage.
            safePoint.ofRows().check(point.at(), key);
            throw missing;
        }
    }

    /**
     * Reads several keys of one region.
     *
     * @param sortedKeys ascending, without duplicates, not empty
     * @return one answer for each key; or a single Locked
     */
    public Answer<List<ReadAnswer>> multiGet(RegionHeader header, List<byte[]> sortedKeys, ReadPoint point) {
        RegionRefusal refusal = regions.admit(header, sortedKeys);
        if (refusal != null) {
            return new Answer.Refused<>(refusal);
        }
        if (locks.size() > 0) {
            for (byte[] key : sortedKeys) {
                LockRecord lock = locks.get(key);
                if (lock != null && point.isHeldUpBy(lock)) {
                    return new Answer.Done<>(List.of(new ReadAnswer.Locked(key, lock)));
                }
            }
        }
        List<ReadAnswer> answers = new ArrayList<>(sortedKeys.size());
        for (byte[] key : sortedKeys) {
            answers.add(read(key, point));
        }
        safePoint.ofRows().check(point.at(), sortedKeys);
        return new Answer.Done<>(answers);
    }

    /** How opening a scan ended. */
    public sealed interface ScanAnswer {
        /**
         * The rows of {@code range}, which is what of the wanted range lies in the region; more may follow in the next
         * region. Close the scan.
         */
        record Opened(VersionScan scan, KeyRange range) implements ScanAnswer {}

        /** A transaction under way may yet commit {@code key}, within the range, at or below the read point. */
        record Locked(byte[] key, LockRecord lock) implements ScanAnswer {}
    }

    /**
     * For whoever wants to know what is deleted, not what is there: a transaction under way may yet commit in the range, and what has expired
     * is shown.
     */
    public VersionScan scanPastLocks(byte[] from, byte[] to, Timestamp at) {
        return new VersionScan(durable, dead, from, to, at, 0, false);
    }

    /**
     * The keys that were written or deleted above {@code after}, up to {@code last}, which is readable; close them. Null while a transaction
     * under way may yet have committed one of them.
     *
     * @param to null: no end
     */
    public ChangedKeys changedKeys(byte[] from, byte[] to, Timestamp after, Timestamp last) {
        return locks.first(from, to, new ReadPoint(last)) != null
                ? null
                : new ChangedKeys(durable, from, to, after, last);
    }

    public Answer<ScanAnswer> scan(RegionHeader header, KeyRange wanted, boolean reverse, ReadPoint point) {
        RegionRefusal refusal = regions.admit(header);
        if (refusal != null) {
            return new Answer.Refused<>(refusal);
        }
        if (!showsAll && !point.isDurable()) {
            awaitReadable(point.at());
        }
        KeyRange range = wanted.intersect(regions.log(header.regionId()).descriptor().range());
        Map.Entry<byte[], LockRecord> lock = locks.first(range.from(), range.to(), point);
        if (lock != null) {
            return new Answer.Done<>(new ScanAnswer.Locked(lock.getKey(), lock.getValue()));
        }
        VersionScan scan = new VersionScan(durable, dead, range.from(), range.to(), point.at(),
                Math.min(point.at().millis(), lifetimes.now()), reverse);
        try {
            safePoint.ofRows().check(point.at(), range);
        } catch (RuntimeException e) {
            scan.close();
            throw e;
        }
        return new Answer.Done<>(new ScanAnswer.Opened(scan, range));
    }
}
