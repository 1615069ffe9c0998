package io.nokv.fsmeta.exec.column;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.Slice;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.exec.read.SpanView;
import io.nokv.fsmeta.txn.Span;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A forward scan of a table that takes each {@link RowSegment} from its page or from the store. While it reads the store, it divides the keys into
 * segments of one page. Not thread-safe.
 */
final class SegmentScan implements CachedRows.Cursor {
    private static final int MAX_RUN_ROWS = 1_024;
    /** The first poll covers one segment, because the reader may want only a few rows. Each further one covers this many times more. */
    private static final int POLL_GROWTH = 16;
    private static final int MAX_POLLED_SEGMENTS = 4_096;
    /** A scan that ends within a segment of unknown size divides it if it has read this fraction of a page. */
    private static final int MIN_CUT_FRACTION = 8;

    private final CachedTable table;
    private final @Nullable SpanView spans;
    private final byte[] prefix;
    private final byte[] end;
    private final int pageRows;
    /** The first key for which no source has been chosen. */
    private byte[] position;
    private int polledSegments = 1;
    private @Nullable RowPage page;
    private int from;
    private int to;
    private int pageEnd;
    private TableReader.@Nullable Cursor stored;
    /** The segment that {@link #stored} reads, or null if it has none, and the limits of its table and region. */
    private @Nullable RowSegment segment;
    private Span bounds;
    /** The rows that have been read from the store since a key. */
    private int counted;
    private byte[] countedFrom = Bytes.EMPTY;
    private boolean hasCut;

    SegmentScan(CachedTable table, Span keys) {
        this.table = table;
        this.spans = table.spans;
        this.prefix = table.source.prefix();
        this.position = keys.from();
        this.end = keys.to();
        this.bounds = keys;
        this.pageRows = table.cache.pageRows;
    }

    @Override
    public boolean next() {
        while (true) {
            if (stored != null) {
                if (stored.next()) {
                    countRow();
                    return true;
                }
                endStored(spans == null || spans.resume() == null);
            } else if (page != null && to < pageEnd) {
                table.source.requireOpen().run();
                from = to;
                to = Math.min(pageEnd, from + MAX_RUN_ROWS);
                if (spans == null || !spans.stopsAt(() -> Bytes.concat(prefix, key()))) {
                    return true;
                }
                to = pageEnd;
            }
            page = null;
            try {
                if (!advance()) {
                    return false;
                }
            } catch (NokvException e) {
                throw NamespaceException.of(e);
            }
        }
    }

    /** Chooses the source of the next keys. Returns false at the end. */
    private boolean advance() {
        byte[] limit = end;
        if (spans != null) {
            Span span = spans.resume() == null ? spans.firstEndingAfter(position) : null;
            if (span == null) {
                return false;
            }
            position = Bytes.ORDER.compare(span.from(), position) > 0 ? span.from() : position;
            limit = min(end, span.to());
        }
        if (Bytes.ORDER.compare(position, limit) >= 0) {
            return false;
        }
        Span around = table.isServed() ? table.boundsOf(position) : null;
        RowSegment found = around == null ? null : table.segmentAt(position, around);
        if (around == null || found == null) {
            readStore(null, limit);
            return true;
        }
        bounds = around;
        boolean reachesEnd = Bytes.ORDER.compare(found.to, limit) <= 0;
        if (reachesEnd && table.poll(found, min(limit, around.to()), polledSegments)) {
            polledSegments = Math.min(MAX_POLLED_SEGMENTS, POLL_GROWTH * polledSegments);
        }
        RowPage valid = table.validPage(found);
        if (valid != null && table.serves(valid)) {
            found.markUseful();
        } else if (table.build(found, valid, reachesEnd && Bytes.ORDER.compare(found.from, position) == 0)) {
            found = table.segmentAt(position, around);
            valid = found == null ? null : table.validPage(found);
        }
        if (found == null || valid == null || !table.serves(valid)) {
            readStore(found, found == null ? limit : min(limit, found.to));
        } else {
            readPage(found, valid, min(limit, found.to));
        }
        return true;
    }

    private void readPage(RowSegment found, RowPage valid, byte[] limit) {
        page = valid;
        to = firstAtOrAfter(valid, position);
        pageEnd = Bytes.ORDER.compare(limit, found.to) == 0 ? valid.rows() : firstAtOrAfter(valid, limit);
        position = limit;
        if (valid.rows() <= pageRows / 4) {
            table.cache.tables.mergeWithPrevious(found, bounds);
        }
    }

    /** @param key a key of the table, which its prefix starts */
    private int firstAtOrAfter(RowPage in, byte[] key) {
        int row = in.find(key, prefix.length);
        return row < 0 ? -1 - row : row;
    }

    private void readStore(@Nullable RowSegment within, byte[] limit) {
        segment = within;
        counted = 0;
        countedFrom = position;
        hasCut = false;
        stored = table.source.scans().apply(new Span(position, limit));
        position = limit;
    }

    private void countRow() {
        if (counted++ == pageRows && segment != null) {
            byte[] key = Bytes.concat(prefix, key());
            table.cache.tables.cut(countedFrom, key, pageRows, pageRows, bounds);
            countedFrom = key;
            counted = 1;
            hasCut = true;
        }
    }

    /** Credits the rows from the store to their segment. */
    private void endStored(boolean isComplete) {
        Objects.requireNonNull(stored).close();
        stored = null;
        if (segment == null) {
            return;
        }
        boolean isWhole = isComplete && Bytes.ORDER.compare(countedFrom, segment.from) == 0
                && Bytes.ORDER.compare(position, segment.to) == 0;
        if (isComplete && !isWhole && (hasCut
                || (segment.rows == RowSegment.UNKNOWN_ROWS && counted >= Math.max(1, pageRows / MIN_CUT_FRACTION)))) {
            table.cache.tables.cut(countedFrom, position, counted, counted + 1L, bounds);
        } else if (!hasCut) {
            segment.addCredit(counted + (long) Math.min(ColumnScan.SEEK_ROWS, pageRows) / 2);
            if (isWhole) {
                segment.rows = counted;
                table.cache.tables.mergeWithPrevious(segment, bounds);
            }
        }
    }

    private static byte[] min(byte[] one, byte[] other) {
        return Bytes.ORDER.compare(one, other) <= 0 ? one : other;
    }

    @Override
    public CachedRows.@Nullable Page page() {
        return page;
    }

    @Override
    public int from() {
        return from;
    }

    @Override
    public int to() {
        return to;
    }

    @Override
    public byte[] key() {
        return page != null ? page.key(from) : Objects.requireNonNull(stored).key();
    }

    @Override
    public byte[] value() {
        return Objects.requireNonNull(stored).value();
    }

    @Override
    public void lendValue(Slice into) {
        Objects.requireNonNull(stored).lendValue(into);
    }

    @Override
    public void close() {
        if (stored != null) {
            endStored(false);
        }
        page = null;
        position = end;
    }
}
