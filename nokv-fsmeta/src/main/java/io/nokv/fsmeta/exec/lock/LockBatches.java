package io.nokv.fsmeta.exec.lock;

import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.exec.lock.LockBatchMessages.AtCommit;
import io.nokv.fsmeta.exec.lock.LockService.Lock;
import io.nokv.fsmeta.exec.lock.LockService.Request;
import io.nokv.fsmeta.txn.Leadership;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The sender of the calls that combine several steps at the leader of a transaction's locks. Thread-safe. */
public final class LockBatches {
    private final RegionalLocks locks;
    private final HeldLocks held;
    private final RegionCalls calls;
    private final Leadership leadership;

    LockBatches(RegionalLocks locks, HeldLocks held, RegionCalls calls, Leadership leadership) {
        this.locks = locks;
        this.held = held;
        this.calls = calls;
        this.leadership = leadership;
    }

    /** Returns whether a request can be part of a batch. Does not wait. */
    boolean accepts(Request request) {
        return locks.needsOnlyRegions(request);
    }

    /** Returns whether some locks are all in one region, by the cached routes. */
    boolean areInOneRegion(List<Lock> some) {
        byte[] previous = null;
        byte[] region = null;
        for (Lock lock : some) {
            byte[] key = HeldLocks.keyOf(lock);
            if (!Arrays.equals(key, previous)) {
                byte[] start = leadership.regionStart(key);
                if (region != null && !Arrays.equals(region, start)) {
                    return false;
                }
                region = start;
                previous = key;
            }
        }
        return true;
    }

    /** Runs a batch with one call if one region has all its locks, and otherwise request by request. */
    LockBatch.Result run(long owner, LockBatch batch) {
        List<Lock> all = batch.locks();
        LockBatch.Result result = !all.isEmpty() && areInOneRegion(all) ? runAtLeader(owner, batch, all) : null;
        return result != null ? result : batch.run(locks::acquire, calls);
    }

    /** Returns null, and has acquired nothing, if the region has been split or has a new table. */
    private LockBatch.@Nullable Result runAtLeader(long owner, LockBatch batch, List<Lock> all) {
        List<byte[]> keys = all.stream().map(HeldLocks::keyOf).toList();
        AtomicReference<LockBatch.@Nullable Result> response = new AtomicReference<>();
        HeldLocks.Pending pending = held.begin(owner, keys);
        boolean isValid;
        try {
            held.touch(owner, keys.getFirst());
            calls.rowLocks().forEach(List.of(keys.getFirst()), key -> key,
                    (_, leader) -> response
                            .set(LockBatchMessages.decodeResult(leader.apply(LockBatchMessages.encode(batch)))));
        } finally {
            LockBatch.Result result = response.get();
            isValid = held.finish(pending, result == null ? List.of() : granted(batch, result)) && result != null;
            if (!isValid) {
                locks.releaseUnrecorded(owner, all);
            }
        }
        locks.scheduleRenewal();
        return isValid ? response.get() : null;
    }

    private static List<Lock> granted(LockBatch batch, LockBatch.Result result) {
        List<Lock> granted = new ArrayList<>();
        List<Request> requests = batch.requests();
        for (int i = 0; i < result.outcomes().size(); i++) {
            List<Lock> requested = requests.get(i).locks();
            List<Outcome> outcomes = result.outcomes().get(i);
            for (int j = 0; j < outcomes.size(); j++) {
                if (outcomes.get(j) == Outcome.LOCKED) {
                    granted.add(requested.get(j));
                }
            }
        }
        return granted;
    }

    /**
     * Returns the relay for one commit; close it afterwards.
     *
     * @param deferred requests for locks of one region, none of which the owner holds
     */
    Relay relay(long owner, List<Request> deferred) {
        return new Relay(new AtCommit(owner, deferred));
    }

    /** A commit whose leader acquires the deferred locks before it, and releases all locks of its region after it. */
    final class Relay implements RegionCalls.Relay, AutoCloseable {
        private final AtCommit request;
        private final List<byte[]> heldKeys;
        private final HeldLocks.Pending pending;
        private boolean isRejected;

        private Relay(AtCommit request) {
            this.request = request;
            this.heldKeys = held.keysOf(request.owner());
            this.pending = held.begin(request.owner(), heldKeys);
        }

        @Override
        public List<byte[]> keys() {
            return isRequired() ? List.of(HeldLocks.keyOf(request.requests().getFirst().locks().getFirst())) : heldKeys;
        }

        @Override
        public boolean isRequired() {
            return !request.requests().isEmpty();
        }

        @Override
        public byte[] request() {
            return LockBatchMessages.encode(request);
        }

        @Override
        public void rejected() {
            isRejected = true;
        }

        boolean isRejected() {
            return isRejected;
        }

        @Override
        public void committed(Span region) {
            held.released(pending, region);
        }

        @Override
        public void close() {
            held.finish(pending, List.of());
        }
    }
}
