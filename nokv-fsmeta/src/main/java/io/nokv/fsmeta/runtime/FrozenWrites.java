package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.runtime.WriteBuffer.Change;
import io.nokv.fsmeta.txn.RowRun;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a {@link WriteBuffer} as they were at one moment. It keeps the earlier change of each key that is written afterwards, so its cost does
 * not depend on the size of the transaction. Not thread-safe.
 */
final class FrozenWrites implements BufferedWrites, AutoCloseable {
    private final WriteBuffer buffer;
    private final int size;
    /** The keys that were written since, each with its change at the moment of freezing. */
    private final Map<byte[], Change> earlier = new TreeMap<>(Bytes.ORDER);
    private @Nullable SpilledChanges spilled;

    FrozenWrites(WriteBuffer buffer) {
        this.buffer = buffer;
        this.size = buffer.size();
    }

    /** Records the change that a key has before it is written. */
    void beforeWrite(byte[] key, @Nullable Change before) {
        if (size > 0 && earlier(key) == null) {
            earlier.put(key, before == null ? Change.NOTHING : before);
        }
    }

    /** Records that the keys of a run had no change. */
    void beforeWrite(RowRun run) {
        if (size > 0) {
            run.keys().forEach(key -> beforeWrite(key, null));
        }
    }

    /** Moves the earlier changes to temporary files. The buffer calls it when it spills itself. */
    void spill(Supplier<SpilledChanges> files) {
        if (!earlier.isEmpty()) {
            spilled = spilled == null ? files.get() : spilled;
            spilled.add(List.of(), earlier, List.of(), 0);
            earlier.clear();
        }
    }

    private @Nullable Change earlier(byte[] key) {
        Change change = earlier.get(key);
        return change == null && spilled != null ? spilled.get(key) : change;
    }

    @Override
    public @Nullable Change get(byte[] key) {
        Change change = size == 0 ? null : earlier(key);
        return change != null || size == 0 ? change : buffer.get(key);
    }

    @Override
    public Map.@Nullable Entry<byte[], Change> up(byte[] key, boolean inclusive) {
        return size == 0 ? null : frozen(buffer.up(key, inclusive));
    }

    @Override
    public Map.@Nullable Entry<byte[], Change> down(byte @Nullable [] key) {
        return size == 0 ? null : frozen(buffer.down(key));
    }

    private Map.@Nullable Entry<byte[], Change> frozen(Map.@Nullable Entry<byte[], Change> current) {
        Change change = current == null ? null : earlier(current.getKey());
        return current == null || change == null ? current : Map.entry(current.getKey(), change);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long changeCount() {
        return 0;
    }

    @Override
    public void close() {
        buffer.unfreeze(this);
        if (spilled != null) {
            spilled.close();
        }
    }
}
