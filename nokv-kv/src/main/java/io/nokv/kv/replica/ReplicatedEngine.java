package io.nokv.kv.replica;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.mvcc.WriteObserver;
import io.nokv.kv.store.NeverWritten;
import io.nokv.kv.store.StallTimer;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EntryReader;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.Snapshot;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteTicket;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionHeader;
import io.nokv.raft.region.RegionRefusal;
import io.nokv.raft.store.ProposalOutcome;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The engine as the leader of a region sees it: what is written here is visible at once, and durable when a majority has it and this
 * store has applied it. Reads of the latest state see what is under way. Good for one leadership: after the first write that did
 * not get through, every write is OVERLOADED, for another node may lead. Thread-safe.
 *
 * <p>Sequence numbers are those of the Raft entries of this leadership, from 1. The batches of a {@linkplain #inSharedEntry shared entry} have
 * the same number.
 */
public final class ReplicatedEngine extends RegionEngine {
    private static final long MAX_BYTES = 16 << 20;
    private static final int MAX_BATCHES = 8_192;
    /** A shared entry is proposed at this size, and a larger batch has its own. */
    private static final int SHARED_ENTRY_BYTES = 64 << 10;
    private static final Runnable NOTHING = () -> {};
    /**
     * The state from which one later engine may write without a fencing entry of its own.
     *
     * @param number of the last batch with this token; every batch up to it is applied, and no later one was proposed
     * @param index a position in the region's log at or after that batch
     */
    public record Continuation(long token, long number, long index) {}

    private final RaftStore store;
    private final RegionHeader region;
    private final Scheduler scheduler;
    private final long token;
    /** The batches that earlier engines have written with the same token. */
    private final long earlierBatches;
    private final Runnable onLost;
    private final PendingWrites pending = new PendingWrites();
    private final Promise<Void> changeLog;
    private volatile WriteObserver observer;

    /** Guards the fields below, and the order of proposals; nobody waits in it. */
    private final ReentrantLock guard = new ReentrantLock();
    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    private long inFlightBytes;
    private volatile long last;
    private volatile long appliedNumber;
    /** Where the newest batch that is applied stands in the log of the region. */
    private volatile long appliedIndex;
    private volatile NokvException lost;

    private boolean isSharing;
    /** The last entry in flight if it has not been proposed yet, with its command so far. */
    private volatile @Nullable InFlight open;
    private @Nullable ByteWriter openCommand;

    /** The batches of one Raft entry. */
    private final class InFlight implements WriteTicket {
        private final long number;
        private final List<WriteBatch> batches = new ArrayList<>(1);
        private final Promise<Void> over = scheduler.promise();
        private int bytes;

        InFlight(long number) {
            this.number = number;
        }
        @Override
        public long sequence() {
            return number;
        }

        @Override
        public void awaitDurable() {
            if (open == this) {
                proposeOpen();
            }
            over.await();
        }
    }

    private ReplicatedEngine(Engine engine, RaftStore store, RegionDescriptor region, Scheduler scheduler,
            Continuation start, Runnable onLost) {
        super(engine, new RegionLayout(region.range()));
        this.store = store;
        this.region = region.header();
        this.scheduler = scheduler;
        this.token = start.token;
        this.earlierBatches = start.number;
        this.appliedIndex = start.index;
        this.onLost = onLost;
        this.changeLog = scheduler.promise();
    }

    /**
     * Begins to write as the leader of {@code region}: whoever wrote before is fenced off, and everything that was acknowledged is in
     * {@code engine}. Waits. OVERLOADED when this store does not lead the region, or not for long enough.
     *
     * @param engine of {@code store}
     * @param token unique among all that ever began
     * @param onLost called once when writes do not get through any more; must not wait
     */
    public static ReplicatedEngine begin(Engine engine, RaftStore store, RegionDescriptor region, Scheduler scheduler,
            long token, Runnable onLost) {
        Promise<ProposalOutcome> proposed = store.propose(region.header(), WriteCommand.begin(token));
        ProposalOutcome outcome = Patience.await(scheduler, proposed, StallTimer.LIMIT_NANOS)
                ? proposed.await()
                : new ProposalOutcome.Unknown("this node has not applied it in time");
        if (!(outcome instanceof ProposalOutcome.Applied(long index, byte[] _))) {
            throw new NokvException(FailureCode.OVERLOADED, "this node cannot take over as leader of region "
                    + region.id() + ", because its first Raft proposal was not applied: " + describe(outcome));
        }
        return new ReplicatedEngine(engine, store, region, scheduler, new Continuation(token, 0, index), onLost);
    }

    /**
     * Like {@link #begin}, without a Raft round. The caller has applied an entry of its term, and no split or merge of its own may still commit.
     *
     * @return null if another leadership has begun since {@code from}
     */
    public static @Nullable ReplicatedEngine resume(Engine engine, RaftStore store, RegionDescriptor region,
            Scheduler scheduler, Continuation from, Runnable onLost) {
        byte[] stored = engine.get(Family.DEFAULT, new RegionLayout(region.range()).tokenKey(), null);
        return Arrays.equals(stored, WriteApplier.tokenRow(from.token, from.number))
                ? new ReplicatedEngine(engine, store, region, scheduler, from, onLost)
                : null;
    }

    /** Adds the token of a region that a split will create to {@code batch}, so that its first leader can {@link #resume}. */
    public static void reserve(RegionLayout region, long token, WriteBatch batch) {
        batch.put(Family.DEFAULT, region.tokenKey(), WriteApplier.tokenRow(token, 0));
    }

    /** Returns where a later engine can {@link #resume}. Returns null unless this one has ended with all its writes applied. */
    public @Nullable Continuation continuation() {
        guard.lock();
        try {
            return lost != null && appliedNumber == last
                    ? new Continuation(token, earlierBatches + last, appliedIndex)
                    : null;
        } finally {
            guard.unlock();
        }
    }

    private static String describe(ProposalOutcome outcome) {
        return switch (outcome) {
            case ProposalOutcome.Applied _ -> "another node became the leader";
            case ProposalOutcome.Refused(RegionRefusal why) -> why.toString();
            case ProposalOutcome.Unknown(String why) -> why;
        };
    }

    /** What is applied, as the store on top knows it. */
    public Engine applied() {
        return layout.isFirst() ? engine : new RegionEngine(engine, layout);
    }

    /**
     * Checks, after a read, that the rows were still those of this leadership. A replica's rows are deleted when it leaves the store, and replaced by a
     * snapshot from a later leader; the keys that a split gave away may have left with their region.
     *
     * @throws NokvException OVERLOADED otherwise
     */
    public void requireRows(long term) {
        RegionStatus status = store.status(region.regionId());
        if (status == null || status.region() == null || status.term() > term
                || status.region().epoch().version() > region.epoch().version()
                || status.state() != RegionStatus.State.SERVING && status.state() != RegionStatus.State.FROZEN) {
            throw new NokvException(FailureCode.OVERLOADED,
                    "the replica of region " + region.regionId()
                            + " changed during the request, for example by an election or a split; try again");
        }
    }

    /** Completed when the change log has the changes of all regions that were merged into this one. */
    public Promise<Void> changeLog() {
        return changeLog;
    }

    /** What the region covers, in keys of the engine. */
    public KeyRange range() {
        return layout.range();
    }

    /** {@code observer} hears of every write when it is submitted, and when the engine below shows it. To be called before the first write. */
    public void observe(WriteObserver by) {
        observer = by;
    }

    // ---- writes --------------------------------------------------------------------------------------------------

    @Override
    public WriteTicket submit(WriteBatch batch) {
        if (!store.hasSpaceToLead()) {
            throw new NokvException(FailureCode.NO_SPACE,
                    "the store rejects writes because the disk of this node or of another node is full; "
                            + "free some disk space");
        }
        awaitRoom(batch.payloadBytes());
        InFlight mine;
        Promise<ProposalOutcome> outcome;
        Runnable afterUnlock = NOTHING;
        guard.lock();
        try {
            if (lost != null) {
                throw new NokvException(lost.code(), lost.getMessage(), lost);
            }
            boolean shares = isSharing && batch.payloadBytes() < SHARED_ENTRY_BYTES;
            if (!shares || (open != null && open.bytes >= SHARED_ENTRY_BYTES)) {
                afterUnlock = closeOpen();
            }
            if (shares) {
                return addToOpen(batch);
            }
            long number = last + 1;
            byte[] command = WriteCommand.batch(token, earlierBatches + number, batch, layout);
            if (command.length > RaftStore.MAX_COMMAND_BYTES) {
                throw new NokvException(FailureCode.TOO_LARGE, "a write of " + command.length + " bytes to region "
                        + region.regionId() + " exceeds the cluster's limit of " + RaftStore.MAX_COMMAND_BYTES
                        + " bytes; split the transaction into several");
            }
            outcome = propose(batch, command);
            mine = nextEntry();
            add(mine, batch, command.length);
        } finally {
            guard.unlock();
            afterUnlock.run();
        }
        outcome.whenDone((what, failure) -> settled(mine, what, failure));
        return mine;
    }

    private InFlight nextEntry() {
        InFlight entry = new InFlight(last + 1);
        inFlight.add(entry);
        last = entry.number;
        return entry;
    }

    private void add(InFlight entry, WriteBatch batch, int bytes) {
        entry.batches.add(batch);
        entry.bytes += bytes;
        inFlightBytes += bytes;
        pending.add(batch.ops(), entry.number);
    }

    /**
     * Runs {@code writes}, and proposes the batches that any task submits meanwhile as one Raft entry. They are visible at once, as always. A wait
     * for one of them proposes the entry early, so {@code writes} may block. Only one task may call this at a time.
     */
    public void inSharedEntry(Runnable writes) {
        setSharing(true);
        try {
            writes.run();
        } finally {
            setSharing(false);
            proposeOpen();
        }
    }

    private void setSharing(boolean shares) {
        guard.lock();
        try {
            isSharing = shares;
        } finally {
            guard.unlock();
        }
    }

    private InFlight addToOpen(WriteBatch batch) {
        byte[] operations = WriteCommand.operations(batch, layout);
        if (observer != null) {
            observer.applying(batch);
        }
        if (open == null) {
            open = nextEntry();
            openCommand = WriteCommand.header(token, earlierBatches + last, 4 * operations.length);
        }
        openCommand.raw(operations);
        add(open, batch, operations.length);
        return open;
    }

    private void proposeOpen() {
        Runnable afterUnlock;
        guard.lock();
        try {
            afterUnlock = closeOpen();
        } finally {
            guard.unlock();
        }
        afterUnlock.run();
    }

    /** Proposes the open entry, if there is one. The caller holds the guard, and runs the result after releasing it. */
    private Runnable closeOpen() {
        InFlight entry = open;
        if (entry == null) {
            return NOTHING;
        }
        byte[] command = openCommand.finish();
        dropOpen();
        try {
            Promise<ProposalOutcome> outcome = store.propose(region, command);
            return () -> outcome.whenDone((what, failure) -> settled(entry, what, failure));
        } catch (RuntimeException | Error e) {
            // Its writes are visible already, so this leadership cannot go on.
            return () -> lose(e.toString());
        }
    }

    private void dropOpen() {
        open = null;
        openCommand = null;
    }

    /** Passes a batch to Raft. If this throws, the batch has left no trace. */
    private Promise<ProposalOutcome> propose(WriteBatch batch, byte[] command) {
        if (observer == null) {
            return store.propose(region, command);
        }
        observer.applying(batch);
        try {
            return store.propose(region, command);
        } catch (RuntimeException | Error e) {
            observer.refused(batch);
            throw e;
        }
    }

    /**
     * Waits until Raft has room for a batch. A refusal would end this leadership, and the next one could repeat the same writes. Like every wait for a
     * write, it ends at the latest with {@link #abandon}.
     */
    private void awaitRoom(long payloadBytes) {
        // The rest is for the encoding, and for the proposals of Raft itself.
        long budget = store.maxUncommittedBytes() / 4 * 3;
        while (true) {
            InFlight oldest;
            guard.lock();
            try {
                if (inFlight.isEmpty() || (inFlightBytes < MAX_BYTES && inFlight.size() < MAX_BATCHES
                        && inFlightBytes + payloadBytes <= budget)) {
                    return;
                }
                oldest = inFlight.peek();
            } finally {
                guard.unlock();
            }
            oldest.awaitDurable();
        }
    }

    private void settled(InFlight batch, ProposalOutcome outcome, Throwable failure) {
        if (outcome instanceof ProposalOutcome.Applied(long index, byte[] answer) && !WriteApplier.isFenced(answer)) {
            advance(batch.number, index);
        } else if (outcome instanceof ProposalOutcome.Refused(RegionRefusal why)) {
            refuse(batch.number, "this node is no longer the leader: " + why);
        } else {
            lose(failure != null ? failure.toString() : describe(outcome));
        }
    }

    /** Batches are applied without gaps, so all up to {@code number} are. */
    private void advance(long number, long index) {
        List<InFlight> over = new ArrayList<>();
        guard.lock();
        try {
            while (!inFlight.isEmpty() && inFlight.peek().number <= number) {
                InFlight batch = inFlight.poll();
                inFlightBytes -= batch.bytes;
                for (WriteBatch writes : batch.batches) {
                    pending.applied(writes.ops(), batch.number);
                    if (observer != null) {
                        observer.applied(writes);
                    }
                }
                over.add(batch);
            }
            appliedIndex = Math.max(appliedIndex, index);
            appliedNumber = Math.max(appliedNumber, number);
        } finally {
            guard.unlock();
        }
        over.forEach(batch -> batch.over.complete(null));
    }

    /** Ends this leadership. Without batch {@code number} no later one is carried out either; those before it still may be. */
    private void refuse(long number, String why) {
        List<InFlight> never = new ArrayList<>();
        boolean isFirst;
        guard.lock();
        try {
            isFirst = lost == null;
            lost = isFirst ? new NokvException(FailureCode.OVERLOADED, why) : lost;
            dropOpen();
            while (!inFlight.isEmpty() && inFlight.peekLast().number >= number) {
                InFlight batch = inFlight.pollLast();
                inFlightBytes -= batch.bytes;
                never.add(batch);
            }
        } finally {
            guard.unlock();
        }
        never.forEach(batch -> batch.over.fail(new NeverWritten(why)));
        if (isFirst) {
            onLost.run();
        }
    }

    /** Ends this leadership: what is under way may or may not be carried out, and nothing is written any more. */
    private void lose(String why) {
        List<InFlight> left;
        NokvException reason = new NokvException(FailureCode.OVERLOADED, "this node is no longer the leader: " + why);
        boolean isFirst;
        guard.lock();
        try {
            isFirst = lost == null;
            lost = isFirst ? reason : lost;
            left = List.copyOf(inFlight);
            dropOpen();
            inFlight.clear();
            inFlightBytes = 0;
        } finally {
            guard.unlock();
        }
        left.forEach(batch -> batch.over.fail(reason));
        changeLog.fail(reason);
        if (isFirst) {
            onLost.run();
        }
    }

    /** As {@link #close}, after what is under way has had so long: the next leader may carry it out, and this store hear of that. */
    public void close(long nanos) {
        List<InFlight> left;
        Runnable afterUnlock;
        guard.lock();
        try {
            afterUnlock = closeOpen();
            lost = lost == null
                    ? new NokvException(FailureCode.OVERLOADED,
                            "this node is no longer the leader of the region; try again")
                    : lost;
            left = List.copyOf(inFlight);
        } finally {
            guard.unlock();
        }
        afterUnlock.run();
        Promise<Void> settled = scheduler.promise();
        AtomicInteger unsettled = new AtomicInteger(left.size());
        left.forEach(batch -> batch.over.whenDone((_, _) -> {
            if (unsettled.decrementAndGet() == 0) {
                settled.complete(null);
            }
        }));
        Patience.await(scheduler, settled, left.isEmpty() ? 0 : nanos);
        close();
    }

    /** Returns whether this leadership accepts no more writes. */
    public boolean isEnded() {
        return lost != null;
    }

    /** Ends a leadership whose writes have stalled. Every wait for a write fails; the outcome of the writes in flight is unknown. */
    public void abandon() {
        lose("its writes have stalled");
    }

    /** Takes no more writes. */
    @Override
    public void close() {
        lose("it was asked to step down");
    }

    /** Waits for the quorum whatever {@code durability} says: there is no cheaper way to keep a write. */
    @Override
    public long write(WriteBatch batch, Durability durability) {
        WriteTicket ticket = submit(batch);
        ticket.awaitDurable();
        return ticket.sequence();
    }

    @Override
    public long visibleSequence() {
        return last;
    }

    @Override
    public long durableSequence() {
        return appliedNumber;
    }

    /** A replica that has applied the region's log up to here has everything that is durable now. */
    public long durableIndex() {
        return appliedIndex;
    }

    // ---- reads ---------------------------------------------------------------------------------------------------

    @Override
    public byte[] get(Family family, byte[] key, Snapshot snapshot) {
        PendingWrites.Pending write = snapshot == null ? pending.get(family, key) : null;
        return write != null ? write.value : super.get(family, key, snapshot);
    }

    /** Deletions that are under way do not count: only rows that nobody reads any more are deleted in a family with tails. */
    @Override
    public <T> T firstUpTo(Family family, byte[] key, long maxTail, EntryReader<T> reader) {
        // The local engine skips the tables whose versions are all too old, but it lacks the pending writes.
        return family == Family.WRITE && pending.first(key) == null
                ? engine.firstUpTo(family, key, maxTail, reader)
                : super.firstUpTo(family, key, maxTail, reader);
    }

    @Override
    public <T> T first(Family family, byte[] key, Snapshot snapshot, EntryReader<T> reader) {
        PendingWrites.Pending write = snapshot != null || family != Family.WRITE ? null : pending.first(key);
        if (write == null) {
            return super.first(family, key, snapshot, reader);
        }
        long tail = VersionedKey.tailOf(write.key);
        boolean[] isOlder = {true};
        T stored = engine.first(family, key, null, (storedTail, array, offset, length) -> {
            isOlder[0] = Long.compareUnsigned(storedTail, tail) >= 0;
            return isOlder[0] ? null : reader.read(storedTail, array, offset, length);
        });
        byte[] value = write.value;
        return isOlder[0] ? reader.read(tail, value, 0, value.length) : stored;
    }

    /** Returns whether a user key has a record that is proposed but not yet applied. */
    public boolean hasPendingRecord(byte[] userKey) {
        return !pending.isEmpty() && pending.first(VersionedKey.at(userKey, Timestamp.MAX)) != null;
    }

    /** Waits for what is under way in the range. */
    @Override
    public Cursor cursor(Family family, Range range, Snapshot snapshot) {
        if (snapshot == null) {
            awaitApplied(pending.newestIn(family, range));
        }
        return super.cursor(family, range, snapshot);
    }

    @Override
    public Cursor cursorOfTails(Family family, Range range, long mostTail) {
        awaitApplied(pending.newestIn(family, range));
        return super.cursorOfTails(family, range, mostTail);
    }

    private void awaitApplied(long number) {
        InFlight wanted = null;
        guard.lock();
        try {
            for (InFlight batch : inFlight) {
                if (batch.number == number) {
                    wanted = batch;
                }
            }
        } finally {
            guard.unlock();
        }
        if (wanted != null) {
            wanted.awaitDurable();
        }
    }
}
