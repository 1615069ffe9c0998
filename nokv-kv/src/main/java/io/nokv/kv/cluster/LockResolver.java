package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Promise;
import io.nokv.base.system.WaitFree;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.percolator.CheckTxnStatus;
import io.nokv.kv.percolator.ResolveLock;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Deals with locks that a leader meets in its regions: asks the primary key's leader, and ends what a decided transaction has left. Thread-safe. */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
final class LockResolver {
    /** A waiting writer asks about the lock again after this time, because its owner may have died. */
    private static final long ASK_AGAIN_NANOS = 50_000_000L;

    /** @param readTs a transaction that is reported as running commits above this */
    private record Question(byte[] primary, Timestamp startTs, Timestamp readTs) {}

    /** The transactions of one home, with the meaning of {@link Question}. */
    private record Questions(List<Transaction> transactions, Timestamp readTs) {}

    private record Transaction(byte[] primary, Timestamp startTs) {}

    private static final Codec<List<Transaction>> TRANSACTIONS = new Codec<Transaction>(
            (out, txn) -> out.bytes(txn.primary).u64(txn.startTs.value()),
            in -> new Transaction(in.bytes(), Wire.TIMESTAMP.read(in))).list();
    private static final Call<Questions, List<CheckTxnStatus.Outcome>> STATUSES = new Call<>(110,
            "status of transactions", new Codec<>((out, asked) -> {
                TRANSACTIONS.write(out, asked.transactions);
                out.u64(asked.readTs.value());
            }, in -> new Questions(TRANSACTIONS.read(in), Wire.TIMESTAMP.read(in))), Wire.STATUS.list());
    private static final Call<Question, CheckTxnStatus.Outcome> STATUS = new Call<>(16, "transaction status",
            new Codec<>((out, asked) -> out.bytes(asked.primary).u64(asked.startTs.value()).u64(asked.readTs.value()),
                    in -> new Question(in.bytes(), Wire.TIMESTAMP.read(in), Wire.TIMESTAMP.read(in))),
            Wire.STATUS);
    private static final Call<ResolveLock.Request, Long> RESOLVE = new Call<>(17, "resolve locks",
            new Codec<>((out, request) -> {
                Wire.KEYS.write(out, request.keys());
                Wire.TIMESTAMP.writeNullable(out.u64(request.startTs().value()), request.commitTs());
            }, in -> new ResolveLock.Request(Wire.KEYS.read(in), Wire.TIMESTAMP.read(in),
                    Wire.TIMESTAMP.readNullable(in))),
            Codec.LONG);

    private final Regions regions;
    private final KvCounters counters;
    private final Router.Endpoint<Question, CheckTxnStatus.Outcome> status;
    private final Router.Endpoint<Questions, List<CheckTxnStatus.Outcome>> statuses;
    private final Router.Endpoint<ResolveLock.Request, Long> resolve;

    LockResolver(Regions regions, KvCounters counters) {
        this.regions = regions;
        this.counters = counters;
        this.status = regions.endpoint(STATUS,
                (region, asked) -> region.writes().status(asked.primary, asked.startTs, asked.readTs));
        this.statuses = regions.endpoint(STATUSES, (region, asked) -> asked.transactions.stream()
                .map(txn -> region.writes().status(txn.primary, txn.startTs, asked.readTs)).toList());
        this.resolve = regions.endpoint(RESOLVE, (region, request) -> (long) resolveHere(region, request));
    }

    private int resolveHere(LedRegion region, ResolveLock.Request request) {
        int ended = region.writes().resolve(request);
        counters.locksResolved.add(ended);
        return ended;
    }

    /** Asks what became of a transaction. Unless it is running or committed, it can never commit afterwards. */
    CheckTxnStatus.Outcome status(byte[] primary, Timestamp startTs, Timestamp readTs, Patience patience) {
        WaitFree.refuse();
        counters.statusChecks.increment();
        return status.call(Regions.place(primary), new Question(primary, startTs, readTs), patience);
    }

    /** Ends the locks of a decided transaction on {@code keys}, which are in order. A null {@code commitTs} rolls them back. */
    void resolve(List<byte[]> keys, Timestamp startTs, @Nullable Timestamp commitTs, Patience patience) {
        regions.forEach(keys, key -> key, patience, Router::isTransient, (group, own) -> resolve.once(group.route(),
                new ResolveLock.Request(group.items(), startTs, commitTs), own));
    }

    /** Ends the locks in {@code region} of the transaction behind {@code lock}. Returns false if it is running; it then commits above {@code readTs}. */
    boolean clear(LedRegion region, LockRecord lock, Timestamp readTs, Patience patience) {
        return clear(region, lock, status(lock.primary(), lock.startTs(), readTs, patience));
    }

    private boolean clear(LedRegion region, LockRecord lock, CheckTxnStatus.Outcome outcome) {
        if (outcome instanceof CheckTxnStatus.Outcome.Running) {
            return false;
        }
        resolveHere(region, new ResolveLock.Request(region.locks().keysOf(lock.startTs()), lock.startTs(),
                outcome instanceof CheckTxnStatus.Outcome.Committed(Timestamp commitTs) ? commitTs : null));
        return true;
    }

    /** Returns what a reader at {@code at} does with the locks of {@code region}. */
    LedRegion.LockHandler forReader(LedRegion region, Timestamp at) {
        return locks -> {
            if (locks.size() > 1) {
                clearAll(region, locks, at);
            } else {
                locks.forEach(lock -> clear(region, lock, at, regions.clientPatience()));
            }
        };
    }

    /** Clears the locks of several transactions with one request to each of their homes. */
    private void clearAll(LedRegion region, List<LockRecord> locks, Timestamp readTs) {
        WaitFree.refuse();
        counters.statusChecks.add(locks.size());
        List<LockRecord> sorted = locks.stream().sorted(Comparator.comparing(LockRecord::primary, Bytes.ORDER))
                .toList();
        List<CheckTxnStatus.Outcome> outcomes = regions
                .forEach(sorted, LockRecord::primary, regions.clientPatience(), Router::isTransient,
                        (home, own) -> statuses.once(home.route(), new Questions(home.items().stream()
                                .map(lock -> new Transaction(lock.primary(), lock.startTs())).toList(), readTs), own))
                .stream().flatMap(List::stream).toList();
        // In commit order, no resolution rewrites the version of another.
        IntStream.range(0, sorted.size()).boxed()
                .sorted(Comparator
                        .comparing(i -> outcomes.get(i) instanceof CheckTxnStatus.Outcome.Committed(Timestamp at)
                                ? at
                                : Timestamp.ZERO))
                .forEach(i -> clear(region, sorted.get(i), outcomes.get(i)));
    }

    /**
     * Waits until a writer may try {@code key} again. A transaction that holds locks waits only for younger ones, so no two wait for each other.
     *
     * @param age of the writer if it may hold locks; {@link Timestamp#ZERO} if it holds none
     * @return false if the writer must yield, or its time is over
     */
    boolean await(LedRegion region, byte[] key, LockRecord lock, Timestamp age, Patience patience) {
        counters.lockConflicts.increment();
        if (lock.isOfSegment()) {
            return awaitSegment(region, key, lock.startTs(), age.equals(Timestamp.ZERO), patience);
        }
        while (!clear(region, lock, Timestamp.ZERO, patience)) {
            if (!age.isBefore(lock.age()) || patience.isOver()) {
                return false;
            }
            if (awaitUnlock(region, key, lock, patience)) {
                return true;
            }
        }
        return !patience.isOver();
    }

    /** A large transaction waits for ordinary locks, so a writer that holds any must yield to it. */
    private static boolean awaitSegment(LedRegion region, byte[] key, Timestamp startTs, boolean mayWait,
            Patience patience) {
        while (!region.staged().release(key, startTs)) {
            if (!mayWait || patience.isOver()) {
                return false;
            }
            patience.pause();
        }
        return !patience.isOver();
    }

    private boolean awaitUnlock(LedRegion region, byte[] key, LockRecord lock, Patience patience) {
        Patience round = regions.patience(Math.min(ASK_AGAIN_NANOS, patience.leftNanos()));
        while (true) {
            Promise<Void> unlocked = region.locks().nextUnlock();
            if (region.locks().on(key).stream().noneMatch(now -> now.startTs().equals(lock.startTs()))) {
                return true;
            }
            if (!round.await(unlocked, ASK_AGAIN_NANOS)) {
                return false;
            }
        }
    }
}
