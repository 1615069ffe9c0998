package io.nokv.kv.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;

/** Writes the rows of a backup into an engine. */
public record BackupReader(SliceIndex index, LayerStore store) {
    public BackupReader {
        if (!index.isComplete()) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "the backup is damaged: its parts were not all taken at the same database version");
        }
    }

    /** Makes the empty {@code engine} that of a single store with the whole backup, durably. */
    public void restore(Engine engine) {
        restore(KeyRange.ALL, engine);
    }

    /** As {@link #restore(Engine)}, with only the rows of {@code range}. */
    public void restore(KeyRange range, Engine engine) {
        copy(range, engine);
        WriteBatch fences = new WriteBatch();
        index.fences().forEach((fence, value) -> fences.put(Family.LOCAL, fence.key(), value));
        engine.write(fences, Durability.FSYNC);
    }

    /** Writes the rows of {@code range}. They are durable with the caller's next synced write. */
    public void copy(KeyRange range, Engine engine) {
        for (int i = 0; i < index.slices().size(); i++) {
            if (!index.rangeOf(i).intersect(range).isEmpty()) {
                WriteBatch batch = new WriteBatch();
                RowLists.within(index.slices().get(i).load(store), range).forEach(row -> row.addTo(batch));
                if (!batch.isEmpty()) {
                    engine.write(batch, Durability.BUFFERED);
                }
            }
        }
    }
}
