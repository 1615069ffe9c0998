package io.nokv.fsmeta.txn;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.memory.MemoryPool;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One transaction: reads at its version plus its own writes, and buffered writes that {@link #commit} applies all or
 * none. Not thread-safe. A key may be written several times; later calls see and replace earlier ones ({@code insert}
 * after {@code delete} is a put that keeps the conflict check).
 */
public interface Txn extends View, AutoCloseable {
    /** The limit on the temporary files of a {@linkplain #spillable large} transaction. */
    long MAX_SPILLED_BYTES = 4L << 30;

    /** The value that this transaction itself put at the key; null when it put none or deleted it. Never asks the store. */
    byte[] written(byte[] key);

    void put(byte[] key, byte[] value);

    /** As {@link #put}, and the row disappears {@code ttlMillis} after the commit. */
    void putExpiring(byte[] key, byte[] value, long ttlMillis);

    /** Put that requires the key to be absent at commit. */
    void insert(byte[] key, byte[] value);

    void delete(byte[] key);

    /** Has the effect of writing the rows one by one. It costs less if the transaction has written nothing within their range. */
    default void write(RowRun run) {
        run.writeEach(this);
    }

    /** Returns whether this transaction has put {@code key} by an {@link #insert} that requires it to be absent. */
    default boolean isInserted(byte[] key) {
        return false;
    }

    /** Drops the write and the check of {@code key}, so that the transaction reads the stored row again and does not conflict on it. */
    default void discard(byte[] key) {
        throw new UnsupportedOperationException("this type of transaction cannot discard a write");
    }

    /** Requires that nobody changed {@code key} between this transaction's version and its commit. */
    void check(byte[] key);

    /**
     * Applies deltas to the {@link CounterRecord} at {@code key} when the transaction commits; requires the record to
     * exist then. Deltas of concurrent transactions do not conflict with each other; they conflict with put and delete.
     * Reads of this transaction show them applied whatever their bounds, which the commit judges.
     */
    void add(byte[] key, List<CounterRecord.Delta> deltas);

    /**
     * Bytes handed to the {@link CommitLog.CommitObserver}s with the commit, and kept for {@link CommitLog#changes}; replaces an
     * earlier annotation.
     *
     * @param places how many versions the commit takes, at least 1: its own is the last, and the others are nobody's
     */
    void annotate(byte[] annotation, int places);

    /** Declares that the commit changes what others cache under {@code topic}; see {@link CommitLog#lastChange}. {@link #rollbackTo} does not undo it. */
    void announce(long topic);

    /** Makes the commit {@link CommitOutcome.Outdated} if another commit announces {@code topic} after {@code version}. */
    void requireUnchanged(long topic, long version);

    /**
     * Has the effect of {@link #check} for a key whose every relevant change announces {@code topic}. While the topic is unchanged, the commit need
     * not latch or lock the key. Call it last before {@link #commit}; the key may have been staged.
     *
     * @param key is usually called only if the topic has changed
     */
    default void checkByTopic(Supplier<byte[]> key, long topic) {
        check(key.get());
    }

    /** Declares that the transaction adds data, so that its commit fails with NO_SPACE on a full disk. {@link #rollbackTo} does not undo it. */
    default void addsData() {}

    /** Declares that the transaction is small and lets garbage collection advance, so that it may use the last of the disk reserve. */
    default void releasesHistory() {}

    /** True when nothing was written, added or checked. */
    boolean isReadOnly();

    /** How many keys this transaction writes or checks; to bound it. */
    int size();

    /** Returns the size of the keys and values that this transaction holds in memory, or 0 if it does not count them. */
    default long bufferedBytes() {
        return 0;
    }

    /**
     * Checks that a commit could hold the writes in memory and {@code moreBytes}. The commit checks again, with the exact size.
     *
     * @throws io.nokv.base.error.NokvException TOO_LARGE if it certainly could not
     */
    default void requireCommittable(long moreBytes) {}

    /** A mark to which {@link #rollbackTo} returns: drops all buffered writes made since. For statements in a transaction. */
    int mark();

    void rollbackTo(int mark);

    /**
     * Moves this transaction to the version of {@code newer}, an unused transaction of the same store, which the caller then closes. No scan may be
     * open.
     *
     * @return null, or a written or checked key that has changed between the two versions; the transaction has then not moved. A
     *         transaction with many writes may report such a key only at a later move or at its commit.
     */
    default byte[] advanceTo(Txn newer) {
        throw new UnsupportedOperationException(
                "this type of transaction cannot advance to a newer version, which row locks require");
    }

    /**
     * Returns a view, which must not be written to, of this transaction's writes so far. The caller closes it before this transaction
     * freezes again, rolls back to an earlier mark, moves to another version or commits.
     */
    default Txn freeze() {
        throw new UnsupportedOperationException("this type of transaction has no frozen views");
    }

    /**
     * Returns this transaction's instance of a cache of what it has read and written. The instance is dropped when a
     * rollback undoes a write, and when the transaction moves to another version. It may also be new in each call.
     */
    default <T> T memo(Class<T> type, Supplier<T> create) {
        return create.get();
    }

    /** Invalidates all marks, so that the memory for rolling back can be freed. */
    default void releaseMarks() {}

    /**
     * Reserves the memory of the buffered writes, and of {@code moreBytes} that the commit adds to them, until the transaction ends.
     *
     * @throws io.nokv.base.memory.MemoryExhausted if the pool has no room
     */
    default void reserveMemory(MemoryPool pool, long moreBytes) {}

    /** Reads the first stored rows of a span with one scan, so that later reads of them are served from memory. It changes no result. */
    default void prefetch(Span span, int maxRows) {}

    /** Frees the rows of {@link #prefetch}. */
    default void dropPrefetched() {}

    /** Returns whether some writes are in a temporary file. */
    default boolean isSpilled() {
        return false;
    }

    /** Returns null if all writes must stay in memory. */
    default @Nullable Spillable spillable() {
        return null;
    }

    /** Passes the written rows to a consumer in key order, with null for a deleted row. The consumer must not write to this transaction. */
    default void forEachWritten(BiConsumer<byte[], byte @Nullable []> rows) {
        throw new UnsupportedOperationException("this type of transaction cannot list its writes");
    }

    /** The keys that were written since {@code mark}, each once. Nothing may have been spilled since. */
    List<byte[]> writtenSince(int mark);

    /**
     * Starts an attempt to commit. If {@link Spillable#stage} or {@link #commit} then returns a failure, the transaction stays open for
     * {@link #undoCommitAttempt} or {@link #close}.
     */
    default void beginCommitAttempt() {}

    /**
     * Undoes the staging, and the writes and requirements since {@link #beginCommitAttempt}.
     *
     * @return false if this type of transaction has only one attempt
     */
    default boolean undoCommitAttempt() {
        return false;
    }

    /**
     * Applies everything or nothing, durably. Ends the transaction. A failure whose outcome cannot be known is a
     * NokvException UNKNOWN_OUTCOME.
     */
    CommitOutcome commit();

    /**
     * Has {@link #commit} tell the version of the commit as soon as {@link TxnRunner#ordered} shows it. Until {@link #commit} returns a crash can
     * undo it, with all that came later. Not every commit is told of.
     */
    default void whenOrdered(LongConsumer told) {}

    /**
     * Allows {@link #commit} to return before the commit is durable. If it does, it first passes a wait to {@code durability}. The caller must run
     * that wait before it reports the result; it fails with UNKNOWN_OUTCOME. Until then, new transactions may not see the commit.
     */
    default void deferDurability(Consumer<Runnable> durability) {}

    /** Sends the next commit through a relay. Only a cluster supports it. A rejected commit is a conflict, and spilled writes reject a required relay. */
    default void commitThrough(RegionCalls.Relay relay) {
        throw new UnsupportedOperationException("this type of transaction cannot relay its commit");
    }

    /** Drops everything; also after commit, without effect. */
    @Override
    void close();
}
