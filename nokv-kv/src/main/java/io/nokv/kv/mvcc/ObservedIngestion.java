package io.nokv.kv.mvcc;

import io.nokv.base.codec.Bytes;
import io.nokv.lsm.Range;
import io.nokv.lsm.TableIngestion;
import io.nokv.lsm.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An ingestion of row versions that reports them to the caches before they become visible, as a {@link WriteObserver} does for a batch. */
public final class ObservedIngestion implements TableIngestion {
    private final TableIngestion tables;
    private final WrittenKeys written;
    private final DeadRows dead;
    private byte @Nullable [] first;
    private byte[] last = Bytes.EMPTY;
    private final DeletionCount deletions = new DeletionCount();

    public ObservedIngestion(TableIngestion tables, WrittenKeys written, DeadRows dead) {
        this.tables = tables;
        this.written = written;
        this.dead = dead;
    }

    @Override
    public void append(List<WriteBatch.Op.Put> puts) {
        if (puts.isEmpty()) {
            return;
        }
        first = first == null ? puts.getFirst().key() : first;
        last = puts.getLast().key();
        tables.append(puts);
        written.report(puts);
        deletions.add(puts);
    }

    @Override
    public void finish(WriteBatch beside) {
        dead.whileIngesting(new Range(first == null ? last : first, Bytes.successor(last)),
                () -> tables.finish(beside));
        dead.scanIfMany(deletions);
    }

    @Override
    public void close() {
        tables.close();
    }
}
