package io.nokv.sql.exec.scan;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.Slice;
import io.nokv.base.error.Invariant;
import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.Pushdown;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StagedFilter;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BatchRows;
import io.nokv.sql.exec.column.PageCondition;
import io.nokv.sql.exec.column.PageRows;
import io.nokv.sql.exec.region.FragmentResults;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.table.RowCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The decoded rows of a cursor over a permanent table. It filters stored rows one at a time, and cached runs by column. It can also return the latter as
 * batches, and hand over its rest to other threads or to the regions. Not thread-safe.
 */
final class ScannedRows implements StagedFilter.Source, BatchCursor {
    /**
     * A scan reads so many bytes itself before it runs a fragment in the regions, which would first have to plan the statement. They fit into the first
     * page that a leader sends, if each key has at most {@link #KEY_BYTES}.
     */
    private static final int BYTES_BEFORE_PUSHDOWN = 14 << 10;
    private static final int KEY_BYTES = 24;
    /** A wide row counts as several for the limits on short work. */
    private static final int BYTES_PER_TICK = 4 << 10;
    /** A shorter run, as that of a lookup, is read one row at a time. */
    private static final int MIN_BATCH_ROWS = 12;

    private final Execution x;
    private final StoredScan scan;
    private final TableReader.Cursor entries;
    private final Set<ByteBuffer> skipped;
    private final RowMemory.Slot slot;
    private final List<PathRange> ranges;
    private @Nullable Pushdown pushdown;
    private @Nullable Consumer<List<Operator>> whenLong;
    private @Nullable StagedFilter filter;
    private final RowCodec.Decoder decoder;
    private final Slice value = new Slice();
    private long count;
    private long bytes;
    private boolean ended;
    /** The rows of the current run that may pass the filter. Null before the first run. */
    private @Nullable PageRows run;
    private boolean isInRun;
    /** The index in the run of the next row. */
    private int at;
    /** The number of the filter's conditions that the run's rows have passed. */
    private int passed;
    private boolean isBatch;
    /** The places of the run up to which the rows have been, and will be, counted as examined. */
    private int examinedTo;
    private int runEnd;
    private PageCondition[] conditions = {};
    private List<byte[]> sortedSkipped = List.of();

    /** @param ranges the keys of the scan; empty if no other thread or node can read its rest */
    ScannedRows(Execution x, StoredScan scan, TableReader.Cursor entries, Set<ByteBuffer> skipped,
            List<PathRange> ranges) {
        this.x = x;
        this.scan = scan;
        this.entries = entries;
        this.skipped = skipped;
        this.slot = x.rowMemory().newSlot();
        this.ranges = ranges;
        this.decoder = scan.codec.new Decoder();
    }

    /** Lets the consumer divide the rest of the scan, or run it in the regions, if it proves long. */
    Cursor divisible(ReadRequest request) {
        whenLong = ranges.size() == 1 ? request.parts() : null;
        pushdown = ranges.isEmpty() ? null : request.pushdown();
        return this;
    }

    @Override
    public Cursor filtered(StagedFilter by) {
        Invariant.check(filter == null, "a scan has one filter");
        filter = by;
        isBatch = false;
        return this;
    }

    /** Returns the key of the row that {@link #next} has returned. */
    byte[] key() {
        return isInRun && run != null ? run.key(run.places()[at - 1]) : entries.key();
    }

    @Override
    public Object @Nullable [] next() {
        return next(false);
    }

    @Override
    public Object @Nullable [] nextUnbatched() {
        return next(true);
    }

    private Object @Nullable [] next(boolean stopsAtBatch) {
        Object[] row = null;
        while (true) {
            if (isInRun && run != null && at < run.count()) {
                if (stopsAtBatch && isBatch) {
                    return null;
                }
                int place = run.places()[at++];
                examineUpTo(place + 1);
                x.tick();
                Object[] cached = run.row(place);
                if (passesRest(cached)) {
                    return cached;
                }
            } else if (!advance()) {
                return null;
            } else if (!isInRun) {
                row = row == null ? scan.codec.newRow() : row;
                if (filter == null || satisfies(filter, row)) {
                    decoder.complete(row);
                    if (scan.withKey) {
                        row[row.length - 1] = entries.key();
                    }
                    return row;
                }
            }
        }
    }

    @Override
    public @Nullable BatchRows nextBatch(@Nullable Predicate<EntryBlock> unwanted) {
        if (!isInRun || run == null || at == run.count()) {
            Invariant.check(ended, "the unbatched rows precede a batch");
            return null;
        }
        run.skip(at);
        at = run.count();
        examineUpTo(runEnd);
        return run;
    }

    @Override
    public Supplier<Object[]> rowAt(int place) {
        return Objects.requireNonNull(run).later(place);
    }

    @Override
    public @Nullable BatchColumn column(int field) {
        return scan.batchColumns().get(field);
    }

    private boolean satisfies(StagedFilter by, Object[] row) {
        for (int i = 0; i < by.conditions().length; i++) {
            for (int field : by.fields()[i]) {
                decoder.decode(field, row);
            }
            if (!by.conditions()[i].holds(row, x)) {
                return false;
            }
        }
        return true;
    }

    private boolean passesRest(Object[] row) {
        for (int i = passed; filter != null && i < filter.conditions().length; i++) {
            if (!filter.conditions()[i].holds(row, x)) {
                return false;
            }
        }
        return true;
    }

    private void examineUpTo(int place) {
        if (place > examinedTo) {
            x.examine(place - examinedTo);
            x.views().addCached(place - examinedTo);
            examinedTo = place;
        }
    }

    /** Moves the decoder to the next stored row, or moves to the next run. */
    private boolean advance() {
        examineUpTo(runEnd);
        isInRun = false;
        CachedRows.Page page;
        do {
            ended = ended || !entries.next();
            if (ended) {
                return false;
            }
            page = entries instanceof CachedRows.Cursor cached ? cached.page() : null;
        } while (page == null && !skipped.isEmpty() && skipped.contains(ByteBuffer.wrap(entries.key())));
        x.tick();
        if ((pushdown != null || whenLong != null) && handsOver(count++)) {
            ended = true;
            return false;
        }
        if (page != null) {
            CachedRows.Cursor cached = (CachedRows.Cursor) entries;
            startRun(page, cached.from(), cached.to());
            return true;
        }
        entries.lendValue(value);
        int length = value.to() - value.from();
        if (length >= BYTES_PER_TICK) {
            x.tick(length / BYTES_PER_TICK);
        }
        bytes += KEY_BYTES + length;
        slot.set(2L * length);
        decoder.start(value.array(), value.from(), value.to());
        return true;
    }

    private void startRun(CachedRows.Page page, int from, int to) {
        PageRows rows = run == null ? new PageRows(scan.codec, scan.withKey) : run;
        run = rows;
        isInRun = true;
        at = 0;
        passed = 0;
        count += to - from - 1;
        bytes += (long) KEY_BYTES * (to - from);
        // Lookups have counted their keys.
        examinedTo = entries instanceof KeyLookups ? to : from;
        x.views().addCached(examinedTo - from);
        runEnd = to;
        choose(rows, page, from, to);
        isBatch = to - from >= MIN_BATCH_ROWS;
        if (isBatch && filter != null) {
            x.tick(to - from);
            try {
                select(rows, filter);
            } catch (SqlFailure | ArithmeticException e) {
                if (!SqlErrors.isDataError(e)) {
                    throw e;
                }
                // The error is raised again if the consumer gets as far as its row.
                choose(rows, page, from, to);
            }
        }
        isBatch &= filter == null || passed == filter.conditions().length;
        isBatch = isBatch && rows.fit(scan.batchColumns());
    }

    /** Chooses the rows of a run that are not skipped. */
    private void choose(PageRows rows, CachedRows.Page page, int from, int to) {
        rows.choose(page, from, to);
        if (skipped.isEmpty()) {
            return;
        }
        int found = Collections.binarySearch(sortedSkipped(), page.key(from), Bytes.ORDER);
        byte[] last = page.key(to - 1);
        for (int i = found < 0 ? -found - 1 : found; i < sortedSkipped.size()
                && Bytes.ORDER.compare(sortedSkipped.get(i), last) <= 0; i++) {
            rows.remove(page.find(sortedSkipped.get(i)));
        }
    }

    private List<byte[]> sortedSkipped() {
        if (sortedSkipped.size() < skipped.size()) {
            sortedSkipped = skipped.stream().map(ByteBuffer::array).sorted(Bytes.ORDER).toList();
        }
        return sortedSkipped;
    }

    private void select(PageRows rows, StagedFilter by) {
        if (conditions.length < by.ofRowAlone()) {
            conditions = scan.state(x).conditions(by, x);
        }
        for (int i = 0; i < conditions.length && rows.count() > 0; i++) {
            conditions[i].select(rows);
        }
        passed = conditions.length;
    }

    /** Returns whether the regions or further threads have taken over the scan from the current row on. */
    private boolean handsOver(long rowsRead) {
        if (pushdown != null && (bytes >= BYTES_BEFORE_PUSHDOWN || rowsRead >= x.longScan())) {
            Pushdown offer = pushdown;
            pushdown = null;
            NamespaceView view = x.views().tables(null, x);
            Cursor results = FragmentResults.of(offer.fragment(), x, view, scan.mount,
                    view.rowsInRegions(scan.mount, scan.stored, remainingKeys()));
            if (results != null) {
                x.cancellation().leaveEventLoop();
                offer.handOver(results);
                return true;
            }
        }
        if (whenLong == null || rowsRead < x.longScan()) {
            return false;
        }
        whenLong.accept(scan.parts(x, entries.key(), ranges.getFirst().to(), skipped));
        return true;
    }

    /** Returns the keys from the current row on, without the skipped ones. */
    private List<RegionScans.RowKeys> remainingKeys() {
        List<PathRange> between = new ArrayList<>();
        byte[] from = entries.key();
        for (byte[] key : sortedSkipped()) {
            if (Bytes.ORDER.compare(key, from) > 0) {
                between.add(new PathRange(from, key));
            }
            from = Bytes.ORDER.compare(key, from) >= 0 ? Bytes.successor(key) : from;
        }
        between.add(new PathRange(from, null));
        return PathRange.intersection(ranges, between).stream()
                .map(range -> new RegionScans.RowKeys(range.from(), range.to())).toList();
    }

    @Override
    public void close() {
        ended = true;
        isInRun = false;
        runEnd = examinedTo;
        slot.set(0);
        entries.close();
    }
}
