package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.inode.RefreshedRows;
import io.nokv.fsmeta.txn.RowRun;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.txn.View.Versioned;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The conflict checks of a transaction that moves to later read versions. A commit only checks for changes after the last read version, so each
 * buffered key must also be unchanged from the version at which it was first written up to that one. A small transaction checks all its keys at each
 * move. A larger one checks them whenever it has doubled in size, and before its commit, so that it reads each key a constant number of times.
 * Not thread-safe.
 */
final class DeferredChecks {
    private static final int MAX_EAGER_KEYS = 128;
    /** Limits the memory of {@link #firstWritten}. */
    private static final int MAX_TRACKED_KEYS = 20_000;
    private static final int BATCH = 1_024;

    private final WriteBuffer buffer;
    private final LongFunction<View> viewAt;
    private final @Nullable RepeatedNumbers numbers;
    /** The version up to which the last check has found all keys unchanged. */
    private long checkedVersion;
    private int checkedSize;
    /** The read version at which a key was first written, if that is above {@link #checkedVersion}. */
    private final Map<byte[], Long> firstWritten = new TreeMap<>(Bytes.ORDER);
    /** A changed key that was found while the transaction wrote. */
    private byte @Nullable [] conflict;

    /**
     * @param viewAt reads at an earlier version of the transaction, which the transaction still holds
     * @param numbers null if the store never repeats a file number
     */
    DeferredChecks(WriteBuffer buffer, long version, LongFunction<View> viewAt, @Nullable RepeatedNumbers numbers) {
        this.numbers = numbers;
        this.buffer = buffer;
        this.checkedVersion = version;
        this.viewAt = viewAt;
    }

    /** Returns whether nothing remains to be checked for a transaction that reads at {@code view}. */
    boolean isComplete(View view) {
        return checkedVersion == view.version();
    }

    /** Records that the transaction, which reads at {@code view}, is about to replace or check a key. */
    void beforeWrite(byte[] key, View view) {
        checkIfFull(view);
        track(key, view);
    }

    /** Works like the other method for all keys of a run. */
    void beforeWrite(RowRun run, View view) {
        checkIfFull(view);
        if (!isComplete(view)) {
            run.keys().forEach(key -> track(key, view));
        }
    }

    private void checkIfFull(View view) {
        if (firstWritten.size() >= MAX_TRACKED_KEYS) {
            conflict = check(view);
            firstWritten.clear();
        }
    }

    private void track(byte[] key, View view) {
        if (!isComplete(view) && !isGuarded(buffer.get(key))) {
            firstWritten.put(key.clone(), view.version());
        }
    }

    /** Deltas commute, so their keys may change. */
    private static boolean isGuarded(WriteBuffer.@Nullable Change change) {
        return change != null && (change.replaces() || change.checked());
    }

    /** Returns a key that forbids the move to {@code newer}, or null if none has been found so far. */
    byte @Nullable [] beforeMove(View newer) {
        return conflict != null || buffer.size() <= MAX_EAGER_KEYS || buffer.size() >= 2L * checkedSize
                ? check(newer)
                : null;
    }

    /** Returns a buffered key that another transaction has changed up to the version of {@code view}, or null. */
    byte @Nullable [] check(View view) {
        WriteBuffer.Change conflicting = conflict == null ? null : buffer.get(conflict);
        if (conflicting != null && conflicting.isDiscarded()) {
            conflict = null;
        }
        if (conflict != null || isComplete(view)) {
            return conflict;
        }
        var own = buffer.up(Bytes.EMPTY, true);
        while (own != null) {
            List<byte[]> keys = new ArrayList<>();
            BitSet counters = new BitSet();
            for (; own != null && keys.size() < BATCH; own = buffer.up(own.getKey(), false)) {
                if (!own.getValue().isDiscarded()) {
                    counters.set(keys.size(), !isGuarded(own.getValue()));
                    keys.add(own.getKey());
                }
            }
            byte[] changed = findChanged(keys, counters, view);
            if (changed != null) {
                return changed;
            }
        }
        checkedVersion = view.version();
        checkedSize = buffer.size();
        firstWritten.clear();
        return null;
    }

    /** @param counters the positions of the keys that only have deltas */
    private byte @Nullable [] findChanged(List<byte[]> keys, BitSet counters, View view) {
        List<Versioned> rows = view.multiGetVersioned(keys);
        Map<Long, List<byte[]>> absent = new HashMap<>();
        Map<byte[], byte[]> counted = new TreeMap<>(Bytes.ORDER);
        for (int i = 0; i < keys.size(); i++) {
            long since = firstWritten.getOrDefault(keys.get(i), checkedVersion);
            if (counters.get(i)) {
                // The row may change, but not disappear: the transaction would see its new entries in a directory that has been removed.
                if (rows.get(i) == null) {
                    return keys.get(i);
                }
                counted.put(keys.get(i), rows.get(i).value());
            } else if (rows.get(i) == null) {
                absent.computeIfAbsent(since, _ -> new ArrayList<>()).add(keys.get(i));
            } else if (rows.get(i).version() > since
                    && !RefreshedRows.mayOverwrite(viewAt.apply(since), keys.get(i), rows.get(i))) {
                return keys.get(i);
            }
        }
        // A deleted row has no version. It has changed if it existed before.
        for (Map.Entry<Long, List<byte[]>> group : absent.entrySet()) {
            List<byte[]> before = viewAt.apply(group.getKey()).multiGet(group.getValue());
            for (int i = 0; i < before.size(); i++) {
                if (before.get(i) != null) {
                    return group.getValue().get(i);
                }
            }
            byte[] repeated = numbers == null ? null : numbers.find(group.getValue(), group.getKey(), view, counted);
            if (repeated != null) {
                return repeated;
            }
        }
        return null;
    }
}
