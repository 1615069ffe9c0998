package io.nokv.fsmeta.exec.support;

import io.nokv.fsmeta.txn.TxnRunner;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One cached value, derived from committed rows whose every change announces a {@link Topic}. Thread-safe. */
public final class TopicCache<T> {
    /** A value that holds from version {@code from} to {@code readAt}, and beyond while the topic does not change. */
    private record Entry<T>(T value, long from, long readAt) {}

    private final TxnRunner runner;
    private final long topic;
    private final AtomicReference<@Nullable Entry<T>> newest = new AtomicReference<>();
    /** The last value that was read at a historical version, so that repeated reads of a snapshot hit, too. */
    private volatile @Nullable Entry<T> historical;

    /** The last value that was read at a version with an overlay. It holds at no other version. */
    private volatile @Nullable Entry<T> ofBranch;

    public TopicCache(TxnRunner runner, long topic) {
        this.runner = runner;
        this.topic = topic;
    }

    /** Returns the value at {@code version}, or null if it is not cached. */
    public @Nullable T at(long version) {
        if (runner.hasOverlay(version)) {
            Entry<T> entry = ofBranch;
            return entry != null && entry.readAt == version ? entry.value : null;
        }
        T value = at(newest.get(), version);
        return value != null ? value : at(historical, version);
    }

    private @Nullable T at(@Nullable Entry<T> entry, long version) {
        return entry != null && entry.from <= version
                && (version <= entry.readAt || runner.commitLog().lastChange(topic) <= entry.readAt)
                        ? entry.value
                        : null;
    }

    /** Returns the value at {@code version}, which {@code read} supplies if it is not cached. */
    public T get(long version, Supplier<T> read) {
        T value = at(version);
        if (value == null) {
            value = read.get();
            put(value, Math.min(runner.commitLog().lastChange(topic), version), version);
        }
        return value;
    }

    /** Returns the value that was read at the highest version, whether or not it still holds. */
    public @Nullable T last() {
        Entry<T> entry = newest.get();
        return entry == null ? null : entry.value;
    }

    /** Caches a value that holds from version {@code from} to {@code readAt}. */
    public void put(T value, long from, long readAt) {
        Entry<T> entry = new Entry<>(value, from, readAt);
        if (runner.hasOverlay(readAt)) {
            ofBranch = entry;
            return;
        }
        Entry<T> before = newest.getAndUpdate(old -> old == null || old.readAt <= readAt ? entry : old);
        if (before != null && before.readAt > readAt) {
            historical = entry;
        }
    }
}
