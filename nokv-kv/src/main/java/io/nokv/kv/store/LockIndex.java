package io.nokv.kv.store;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.layout.SegmentRecord;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The locks of one region in memory, by user key. They are few, and usually there are none. A lock is still here when its commit becomes visible, so a
 * reader who looks here first misses nothing. Thread-safe.
 */
public final class LockIndex {
    private final Scheduler scheduler;
    private final ConcurrentSkipListMap<byte[], LockRecord> locks = new ConcurrentSkipListMap<>(Bytes.ORDER);
    /** Settled when the next lock goes; null while nobody waits. */
    private final AtomicReference<Promise<Void>> unlocked = new AtomicReference<>();

    /** @param range of the region, in keys of the engine */
    public LockIndex(Engine engine, KeyRange range, Scheduler scheduler) {
        this.scheduler = scheduler;
        try (Cursor cursor = engine.cursor(Family.LOCK, new Range(range.from(), range.to()), null)) {
            for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
                if (!SegmentRecord.isHeader(cursor.value())) {
                    locks.put(VersionedKey.beginningOf(cursor.key()), LockRecord.decode(cursor.value()));
                }
            }
        }
    }

    /** Returns the lock on {@code key}, or null. */
    public LockRecord get(byte[] key) {
        return locks.isEmpty() ? null : locks.get(key);
    }

    /** Returns a live view of the locks within {@code range}. */
    public Map<byte[], LockRecord> within(KeyRange range) {
        if (locks.isEmpty() || range.isEmpty()) {
            return Map.of();
        }
        return range.to() == null ? locks.tailMap(range.from()) : locks.subMap(range.from(), range.to());
    }

    /** Returns the keys that the transaction which started at {@code startTs} has locked. */
    public List<byte[]> keysOf(Timestamp startTs) {
        return locks.entrySet().stream().filter(lock -> lock.getValue().startTs().equals(startTs))
                .map(Map.Entry::getKey).toList();
    }

    /** The start of the oldest transaction that holds a lock; {@link Timestamp#MAX} when there is none. */
    public Timestamp oldest() {
        Timestamp oldest = Timestamp.MAX;
        for (LockRecord lock : locks.values()) {
            oldest = Timestamp.min(oldest, lock.startTs());
        }
        return oldest;
    }

    /** Returns a promise that is settled when a lock goes after this call. */
    public Promise<Void> nextUnlock() {
        return unlocked.updateAndGet(waiting -> waiting == null ? scheduler.promise() : waiting);
    }

    /** Follows {@code writes}, which have their place in the log. The caller still holds the latches. */
    public void applied(WriteBatch writes) {
        boolean removed = false;
        for (WriteBatch.Op op : writes.ops()) {
            if (op.family() == Family.LOCK && op instanceof WriteBatch.Op.Put put) {
                locks.put(VersionedKey.beginningOf(op.key()), LockRecord.decode(put.value()));
            } else if (op.family() == Family.LOCK) {
                locks.remove(VersionedKey.beginningOf(op.key()));
                removed = true;
            }
        }
        Promise<Void> waiting = removed ? unlocked.getAndSet(null) : null;
        if (waiting != null) {
            waiting.complete(null);
        }
    }
}
