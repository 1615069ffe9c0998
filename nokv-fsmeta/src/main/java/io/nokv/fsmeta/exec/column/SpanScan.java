package io.nokv.fsmeta.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.BlockScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.ScanMemory;
import io.nokv.fsmeta.exec.read.SpanView;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Span;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The scan of a fragment, which sees only some spans of keys and can be stopped. It reads the directories that are wholly inside a span through
 * the cache, and those that a span divides from the store. Not thread-safe.
 */
final class SpanScan implements Rows<EntryBlock> {
    private final ColumnCache cache;
    private final NamespaceReads reads;
    private final SpanView spans;
    private final EntryRange hints;
    private final Set<Field> fields;
    private final ScanMemory.Spare spare;
    private final long end;
    /** The first group for which no part has been opened. */
    private long position;
    private @Nullable Rows<EntryBlock> part;

    /** @param reads scans the entries in {@code spans} */
    SpanScan(ColumnCache cache, NamespaceReads reads, SpanView spans, EntryRange range, Set<Field> fields,
            ScanMemory.Spare spare) {
        this.cache = cache;
        this.reads = reads;
        this.spans = spans;
        this.hints = range;
        this.fields = EnumSet.of(Field.PARENT);
        this.fields.addAll(fields);
        this.spare = spare;
        this.position = ColumnScan.firstGroup(range);
        this.end = ColumnScan.endGroup(range);
    }

    @Override
    public @Nullable EntryBlock next() {
        while (spans.resume() == null && (part != null || position < end)) {
            Rows<EntryBlock> current = part != null ? part : open();
            part = current;
            EntryBlock block = current.next();
            if (block == null) {
                current.close();
                part = null;
            } else if (current instanceof BlockScan || !spans
                    .stopsAt(() -> Keys.dentry(reads.mount, block.number(Field.PARENT, 0), block.name(0)))) {
                return block;
            }
        }
        close();
        return null;
    }

    private Rows<EntryBlock> open() {
        long from = position;
        Span span = spans.firstEndingAfter(Keys.groupPrefix(reads.mount, from));
        long firstWhole = span == null ? end : Keys.firstGroupFrom(reads.mount, span.from());
        long endWhole = span == null ? end : Keys.firstGroupReaching(reads.mount, span.to());
        boolean isWhole = firstWhole <= from && from < endWhole;
        position = Math.min(end, isWhole ? endWhole : Math.max(from + 1, firstWhole));
        EntryRange range = ColumnScan.narrowed(hints, from, position);
        return isWhole
                ? new ColumnScan(cache, reads, range, fields, spare)
                : new BlockScan(reads, range, fields, spare);
    }

    @Override
    public void close() {
        position = end;
        if (part != null) {
            part.close();
            part = null;
        }
    }
}
