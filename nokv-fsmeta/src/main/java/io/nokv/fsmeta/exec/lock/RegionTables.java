package io.nokv.fsmeta.exec.lock;

import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.fsmeta.exec.lock.LockBatchMessages.AtCommit;
import io.nokv.fsmeta.exec.lock.LockService.Lock;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.RegionCalls.Region;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The lock tables of the regions that this node leads. A leadership gets its table with the first request, and fills it with the locks that the nodes
 * hold in its keys. So locks survive splits, merges and elections without a grace period. Thread-safe.
 */
final class RegionTables {
    private static final long SWEEP_NANOS = 1_000_000_000L;

    private record Table(LockTable locks, Promise<Void> filled) {}

    private final RegionCalls calls;
    private final Ports ports;
    /** The monitor guards both fields. */
    private final Map<Region, Table> tables = new LinkedHashMap<>();
    private long sweptNanos;

    RegionTables(RegionCalls calls, Ports ports) {
        this.calls = calls;
        this.ports = ports;
        this.sweptNanos = ports.clock().monotonicNanos();
    }

    /** Runs a request for the keys of {@code region}. */
    byte[] serve(Region region, byte[] request) {
        // A former leader must grant nothing to a request that was sent after its successor had collected the locks.
        region.requireLease();
        sweep();
        Table table = LockMessages.isRelease(request) ? existing(region) : find(region);
        if (table == null) {
            // The owner has forgotten these locks, so a later collection does not find them.
            return new byte[0];
        }
        table.filled.await();
        if (request[0] != LockMessages.BATCH) {
            return LockMessages.serve(table.locks, request);
        }
        LockBatch batch = LockBatchMessages.decodeBatch(request);
        return LockBatchMessages
                .encode(contains(region, batch.locks()) ? batch.run(table.locks::acquire, calls) : null);
    }

    private static boolean contains(Region region, List<Lock> locks) {
        return locks.stream().map(HeldLocks::keyOf).allMatch(region.keys()::contains);
    }

    /** Holds a transaction's deferred locks during its commit, and releases all its locks if the commit succeeds. */
    void aroundCommit(Region region, byte[] request, LongSupplier commit) {
        region.requireLease();
        sweep();
        AtCommit wanted = LockBatchMessages.decodeAtCommit(request);
        List<Lock> deferred = wanted.requests().stream().flatMap(each -> each.locks().stream()).toList();
        if (!contains(region, deferred)) {
            return;
        }
        Table table = deferred.isEmpty() ? existing(region) : find(region);
        if (table == null) {
            // A collection voids the owner's request, so the owner releases the collected locks itself.
            var _ = commit.getAsLong();
            return;
        }
        table.filled.await();
        long version = 0;
        try {
            if (wanted.requests().stream().allMatch(each -> LockBatch.isComplete(each, table.locks.acquire(each)))) {
                version = commit.getAsLong();
            }
        } finally {
            if (version != 0) {
                table.locks.releaseAll(wanted.owner(), version);
            } else {
                table.locks.release(wanted.owner(), deferred);
            }
        }
    }

    private synchronized @Nullable Table existing(Region region) {
        return tables.get(region);
    }

    private Table find(Region region) {
        Table table;
        synchronized (this) {
            table = tables.get(region);
            if (table != null) {
                return table;
            }
            table = new Table(new LockTable(ports, LockLeader.LEASE_NANOS), ports.scheduler().promise());
            tables.put(region, table);
        }
        try {
            for (byte[] response : calls.collectLocks(LockMessages.encode(region.keys()), LockLeader.GRACE_NANOS)) {
                LockMessages.decodeHeld(response).forEach(table.locks::reclaim);
            }
        } finally {
            table.filled.complete(null);
        }
        return table;
    }

    /** Drops the tables of former leaderships and the locks of dead owners, and shares the limit of locks among the tables. */
    private void sweep() {
        List<LockTable> open;
        synchronized (this) {
            long now = ports.clock().monotonicNanos();
            if (now - sweptNanos < SWEEP_NANOS) {
                return;
            }
            sweptNanos = now;
            tables.keySet().removeIf(Region::isClosed);
            open = tables.values().stream().map(Table::locks).toList();
        }
        int total = open.stream().mapToInt(LockTable::sweep).sum();
        open.forEach(table -> table.shareLimit(total));
    }
}
