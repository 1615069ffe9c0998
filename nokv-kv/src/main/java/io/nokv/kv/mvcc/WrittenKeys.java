package io.nokv.kv.mvcc;

import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;

/** An observer that reports each row version to subscribers before it becomes visible. Thread-safe. */
public final class WrittenKeys implements WriteObserver {
    private final WriteObserver next;
    private final AtomicLong newest;
    private final List<ObjLongConsumer<byte[]>> subscribers = new CopyOnWriteArrayList<>();

    /**
     * @param next receives all calls too
     * @param opened an upper bound on the timestamps that the store already contains
     */
    public WrittenKeys(WriteObserver next, long opened) {
        this.next = next;
        this.newest = new AtomicLong(opened);
    }

    /**
     * Adds a subscriber, which receives user keys and commit timestamps and must neither wait nor fail.
     *
     * @return an upper bound on the timestamps of the versions that the subscriber does not receive
     */
    public long subscribe(ObjLongConsumer<byte[]> subscriber) {
        subscribers.add(subscriber);
        return newest.get();
    }

    @Override
    public void applying(WriteBatch writes) {
        report(writes.ops());
        next.applying(writes);
    }

    /** Passes the row versions among some operations to the subscribers. */
    void report(List<? extends WriteBatch.Op> ops) {
        long highest = 0;
        for (WriteBatch.Op op : ops) {
            if (isVersion(op)) {
                highest = Math.max(highest, VersionedKey.timestampValue(op.key()));
            }
        }
        // In this order: a subscriber that this call misses reads the new bound.
        newest.accumulateAndGet(highest, Math::max);
        for (ObjLongConsumer<byte[]> subscriber : subscribers) {
            for (WriteBatch.Op op : ops) {
                if (isVersion(op)) {
                    subscriber.accept(VersionedKey.userKeyOf(op.key()), VersionedKey.timestampValue(op.key()));
                }
            }
        }
    }

    private static boolean isVersion(WriteBatch.Op op) {
        return op instanceof WriteBatch.Op.Put && op.family() == Family.WRITE;
    }

    @Override
    public void applied(WriteBatch writes) {
        next.applied(writes);
    }

    @Override
    public void refused(WriteBatch writes) {
        next.refused(writes);
    }
}
