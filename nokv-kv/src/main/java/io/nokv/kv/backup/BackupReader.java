package io.nokv.kv.backup;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.kv.replica.RegionFences;
import io.nokv.kv.store.ChangeLog;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of a backup into an engine.
 *
 * @param rewind null to write all rows
 */
public record BackupReader(SliceIndex index, LayerStore store, @Nullable Rewind rewind) {
    public BackupReader {
        if (!index.isComplete()) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "the backup is damaged: its parts were not all taken at the same database version");
        }
    }

    public BackupReader(SliceIndex index, LayerStore store) {
        this(index, store, null);
    }

    public BackupReader rewound(@Nullable Rewind to) {
        return new BackupReader(index, store, to);
    }

    /** Returns bytes that differ between any two restored states. */
    public byte[] identity() {
        return rewind == null
                ? index.encode()
                : new ByteWriter().raw(index.encode()).u64(rewind.version().value()).toBytes();
    }

    /** Returns the fences with which a restored store starts. */
    public RegionFences fences() {
        RegionFences stored = index.fences();
        return rewind == null
                ? stored
                : new RegionFences(stored.timestamps().next(), stored.aheadMillis(), stored.safePoints(),
                        stored.changes(), stored.forgottenParts());
    }

    /** Makes the empty {@code engine} that of a single store with the whole backup, durably. */
    public void restore(Engine engine) {
        restore(KeyRange.ALL, engine);
    }

    /** As {@link #restore(Engine)}, with only the rows of {@code range}. */
    public void restore(KeyRange range, Engine engine) {
        copy(range, engine);
        WriteBatch fences = new WriteBatch();
        fences().forEach((fence, value) -> fences.put(Family.LOCAL, fence.key(), value));
        engine.write(fences, Durability.FSYNC);
    }

    /** Returns the layers that {@link #copy} reads for some ranges. */
    public Set<String> layersOf(List<KeyRange> ranges) {
        return IntStream.range(0, index.slices().size())
                .filter(i -> ranges.stream().anyMatch(range -> !index.rangeOf(i).intersect(range).isEmpty()))
                .mapToObj(index.slices()::get).flatMap(slice -> slice.layers().stream()).collect(Collectors.toSet());
    }

    /** Writes the rows of {@code range}. They are durable with the caller's next synced write. */
    public void copy(KeyRange range, Engine engine) {
        if (rewind != null && range.from().length == 0) {
            engine.write(ChangeLog.noteOpening(new WriteBatch(), rewind.version(), fences().timestamps()),
                    Durability.BUFFERED);
        }
        for (int i = 0; i < index.slices().size(); i++) {
            if (!index.rangeOf(i).intersect(range).isEmpty()) {
                WriteBatch batch = new WriteBatch();
                RowLists.within(index.slices().get(i).load(store), range).stream()
                        .filter(row -> rewind == null || rewind.keeps(row)).forEach(row -> row.addTo(batch));
                if (!batch.isEmpty()) {
                    engine.write(batch, Durability.BUFFERED);
                }
            }
        }
    }
}
