package io.nokv.kv.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Brings one slice to the version of an export, page by page. If a {@link SliceProbe} finds it unchanged, its rows are not read at all.
 *
 * <p>Otherwise it requests the rows that are newer than the slice and predicts which old ones are gone.
 * The page's digest shows whether that was right. It is wrong if a deletion has been collected since, or if the slice is from another history; the page is
 * then requested again by blocks. Not thread-safe.
 */
final class SliceRefresh {
    private static final int BLOCK_ROWS = 16;

    private final ExportHeader header;
    private final LayerStore store;
    private final int sliceBytes;
    private final Consumer<Slice> finished;
    private final byte @Nullable [] end;
    private final Slice old;
    private Timestamp since = Timestamp.ZERO;
    private List<Row> oldRows = List.of();
    /** Null once the slice is known to need its rows. */
    private @Nullable SliceProbe probe;
    /** The slice that the buffered rows replace. */
    private Slice base;
    private List<Row> buffered = new ArrayList<>();
    private PageRequest request;
    private int splits;
    /** The rows that the blocks of {@link #request} describe; null if it is no second request. */
    private @Nullable List<Row> predicted;

    /** @param finished receives new slices, and last the one that reaches the end of {@code range} */
    SliceRefresh(Slice old, KeyRange range, ExportHeader header, LayerStore store, int sliceBytes,
            Consumer<Slice> finished) {
        this.header = header;
        this.store = store;
        this.sliceBytes = sliceBytes;
        this.finished = finished;
        this.end = range.to();
        this.old = old;
        SliceSummary summary = old.layers().isEmpty() ? null : unlessDamaged(() -> SliceSummary.read(old, store));
        this.base = summary == null ? Slice.unread(old.from()) : summary.data();
        this.probe = summary == null ? null : new SliceProbe(summary, end, header.version());
        this.request = probe == null ? firstRequest() : probe.request();
    }

    private PageRequest firstRequest() {
        return new PageRequest(new KeyRange(old.from(), end), pageBytes(sliceBytes), since, List.of());
    }

    /** Returns null for a damaged slice, which is then fetched in full. */
    private static <T> @Nullable T unlessDamaged(Supplier<T> read) {
        try {
            return read.get();
        } catch (NokvException e) {
            if (e.code() != FailureCode.CORRUPTION) {
                throw e;
            }
            return null;
        }
    }

    private static int pageBytes(int sliceBytes) {
        return Math.min(sliceBytes, PageRequest.MAX_BYTES);
    }

    PageRequest request() {
        return request;
    }

    /** Takes the response to {@link #request}. Returns whether the slice is complete. */
    boolean accept(Page page) {
        return probe == null ? acceptRows(page) : acceptDigest(probe, page);
    }

    private boolean acceptDigest(SliceProbe running, Page page) {
        SliceProbe.Result result = running.accept(page);
        switch (result) {
            case PENDING -> request = running.request();
            case UNCHANGED -> finished.accept(old.unchangedAt(header.version()));
            case UNKNOWN -> {
                probe = null;
                List<Row> loaded = unlessDamaged(() -> base.load(store));
                base = loaded == null ? Slice.unread(old.from()) : base;
                oldRows = loaded == null ? List.of() : loaded;
                since = base.version();
                request = firstRequest();
            }
        }
        return result == SliceProbe.Result.UNCHANGED;
    }

    private void finish(Slice data, List<Row> rows) {
        finished.accept(SliceSummary.append(data, rows, sliceBytes, store));
    }

    private boolean acceptRows(Page page) {
        KeyRange covered = new KeyRange(request.range().from(), page.end());
        List<Row> rows = predicted == null ? predict(page, covered) : repair(page, predicted);
        if (!Arrays.equals(RowLists.digest(rows), page.digest())) {
            if (predicted != null) {
                throw new NokvException(FailureCode.CORRUPTION,
                        "the backup failed: the rows received for the key range " + covered
                                + " do not match the checksum that the cluster sent; repeat the backup");
            }
            predicted = rows;
            request = new PageRequest(covered, request.maxBytes(), Timestamp.ZERO, blocks(rows, covered.from()));
            return false;
        }
        predicted = null;
        buffered.addAll(rows);
        while (RowLists.bytes(buffered) >= 2L * sliceBytes && buffered.size() > 1) {
            splitOff(Math.min(buffered.size() - 1, RowLists.countReaching(buffered, sliceBytes)));
        }
        byte[] next = page.end();
        if (next != null && !Arrays.equals(next, end)) {
            request = new PageRequest(new KeyRange(next, end), request.maxBytes(), since, List.of());
            return false;
        }
        finish(base.layers().isEmpty()
                ? Slice.of(base.from(), header.version(), buffered, store)
                : base.updated(oldRows, buffered, header.version(), store), buffered);
        return true;
    }

    /**
     * Stores the rows that were read so far, and returns the unread slice for the other keys. Returns null, and changes nothing, if these rows are few
     * or are to be stored as a difference.
     */
    SliceTasks.@Nullable Task stopEarly() {
        if (predicted != null || !base.layers().isEmpty() || RowLists.bytes(buffered) <= sliceBytes / 4) {
            return null;
        }
        Slice rest = Slice.unread(request.range().from());
        finish(Slice.of(base.from(), header.version(), buffered, store), buffered);
        finished.accept(rest);
        return new SliceTasks.Task(rest, request.range());
    }

    /** Returns the number of slices that were split off. */
    int splits() {
        return splits;
    }

    private List<Row> predict(Page page, KeyRange covered) {
        RetainedVersions retained = new RetainedVersions(header.safePoints().readable(), header.version());
        List<Row> rows = new ArrayList<>();
        for (Row row : RowLists.union(page.rows(), RowLists.within(oldRows, covered))) {
            if (row.isChange()
                    ? row.commitTs().isAfter(page.changesFloor())
                    : retained.accepts(row.key(), WriteRecord.decode(row.commitTs().value(), row.value()))) {
                rows.add(row);
            }
        }
        return retained.trim(rows, page.end());
    }

    private static List<PageRequest.Block> blocks(List<Row> rows, byte[] from) {
        List<PageRequest.Block> blocks = new ArrayList<>();
        for (int first = 0; first < rows.size(); first += BLOCK_ROWS) {
            blocks.add(new PageRequest.Block(first == 0 ? from : rows.get(first).key(),
                    RowLists.fingerprint(rows.subList(first, Math.min(rows.size(), first + BLOCK_ROWS)))));
        }
        return blocks;
    }

    private List<Row> repair(Page page, List<Row> own) {
        List<Row> kept = new ArrayList<>();
        page.matchedBlocks()
                .forEach(block -> kept.addAll(RowLists.within(own, request.rangeOfBlock(block.intValue()))));
        return RowLists.union(page.rows(), kept);
    }

    /** Stores the first buffered rows as a slice of their own. */
    private void splitOff(int count) {
        splits++;
        List<Row> first = buffered.subList(0, count);
        finish(Slice.of(base.from(), header.version(), first, store), first);
        buffered = new ArrayList<>(buffered.subList(count, buffered.size()));
        base = Slice.unread(buffered.getFirst().key());
        finished.accept(base);
    }
}
