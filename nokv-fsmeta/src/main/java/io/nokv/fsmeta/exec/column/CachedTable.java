package io.nokv.fsmeta.exec.column;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.Slice;
import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.exec.read.SpanView;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The choice of one reader between the pages of a table and the store. It validates the pages, and builds those that are due. Not thread-safe. */
public final class CachedTable implements CachedRows {
    /** The cost of reading one row by its key from the store, in rows of a scan. */
    private static final int LOOKUP_ROWS = 8;
    /** A page ends early once its stored rows have this multiple of {@link ColumnCache#pageBytes}. */
    private static final int STORED_PAGES = 4;

    /**
     * The stored rows of a table.
     *
     * @param view a {@link SpanView} in a fragment
     * @param prefix the start of all keys of the rows
     * @param scans opens a scan of stored keys in {@code view}, whose cursor omits the prefix
     * @param requireOpen throws once the view is closed
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Source(View view, byte[] prefix, Function<Span, TableReader.Cursor> scans, Runnable requireOpen) {}

    final ColumnCache cache;
    final Source source;
    /** Null unless the reader is a fragment. */
    final @Nullable SpanView spans;
    private final View view;
    private final Span table;
    private final int[] ids;
    private final Function<int[], Builder> builders;
    private long servedVersion = -1;
    /** The segment of the last lookup at {@link #servedVersion}, and its valid page. */
    private @Nullable RowSegment lastSegment;
    private @Nullable RowPage lastPage;

    public CachedTable(ColumnCache cache, Source source, int[] ids, Function<int[], Builder> builders) {
        this.cache = cache;
        this.source = source;
        this.spans = source.view instanceof SpanView limited ? limited : null;
        this.view = spans == null ? source.view : spans.whole();
        this.table = Span.ofPrefix(source.prefix);
        this.ids = ids;
        this.builders = builders;
    }

    /** Returns whether the view shows only committed rows, all of whose writes the cache can know. */
    boolean isServed() {
        source.requireOpen.run();
        if (view instanceof Txn txn && !txn.isReadOnly()) {
            return false;
        }
        long version = view.version();
        if (version != servedVersion && cache.servesVersion(version)) {
            servedVersion = version;
            lastSegment = null;
        }
        return version == servedVersion;
    }

    @Override
    public @Nullable Cursor scan(byte[] from, byte @Nullable [] to, boolean isLong) {
        if ((cache.feed == null && (!isLong || WaitFree.isHere())) || !isServed()) {
            return null;
        }
        Span keys = new Span(Bytes.concat(source.prefix, from),
                to == null ? table.to() : Bytes.concat(source.prefix, to));
        RemoteReads.Fragments regions = view.regions();
        if (regions != null && spans == null && !keys.isEmpty()) {
            if (view.remote().isRemote(List.of(keys))) {
                return null;
            }
            try {
                regions.prepareReplicas(keys);
            } catch (NokvException e) {
                throw NamespaceException.of(e);
            }
        }
        return new SegmentScan(this, keys);
    }

    @Override
    public @Nullable Page pageOf(byte[] key) {
        if (cache.feed == null || !isServed()) {
            return null;
        }
        byte[] stored = Bytes.concat(source.prefix, key);
        if (lastSegment != null && lastSegment.contains(stored)) {
            return lastPage;
        }
        RowSegment segment = segmentAt(stored, table);
        if (segment == null) {
            return null;
        }
        RowPage page = validPage(segment);
        if (page != null && page.has(ids)) {
            segment.markUseful();
            lastSegment = segment;
            lastPage = page;
            return page;
        }
        segment.addCredit(LOOKUP_ROWS);
        try {
            build(segment, page, false);
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
        return null;
    }

    /** Returns the keys around one that belong to its table and its region, or null if the region is unknown. */
    @Nullable
    Span boundsOf(byte[] key) {
        RemoteReads.Fragments regions = view.regions();
        if (regions == null) {
            return table;
        }
        Span region = regions.regionAround(key);
        return region == null
                ? null
                : new Span(Bytes.ORDER.compare(region.from(), table.from()) > 0 ? region.from() : table.from(),
                        Bytes.ORDER.compare(region.to(), table.to()) < 0 ? region.to() : table.to());
    }

    @Nullable
    RowSegment segmentAt(byte[] key, Span bounds) {
        RowSegment segment = cache.tables.at(key, bounds, servedVersion);
        if (segment != null) {
            segment.usedNanos = cache.nowNanos();
        }
        return segment;
    }

    /** Polls a cluster for the writes to a segment and to some after it, if the segment has a page or is due for one. Returns whether it has polled. */
    boolean poll(RowSegment segment, byte[] end, int maxSegments) {
        boolean polls = segment.trackedTo < servedVersion && (segment.page != null || isDue(segment));
        if (polls) {
            cache.tables.poll(segment, end, maxSegments, servedVersion);
        }
        return polls;
    }

    private boolean isDue(RowSegment segment) {
        return segment.isDue(cache.pageRows) && cache.tables.hasRoomFor(cache.pageBytes());
    }

    /** Returns the page of a segment if it has the rows of this reader's version. It releases a page that is outdated for all later versions. */
    @Nullable
    RowPage validPage(RowSegment segment) {
        RowPage page = segment.page;
        if (page == null) {
            return null;
        }
        if (segment.isUnchanged(page.version, servedVersion)) {
            return page;
        }
        if (page.version < segment.written && segment.written <= servedVersion) {
            cache.tables.drop(segment);
        }
        return null;
    }

    boolean serves(RowPage page) {
        return page.has(ids);
    }

    /**
     * Builds the first page of a segment, or adds this reader's columns to its page, if that is due.
     *
     * @param valid the result of {@link #validPage}
     * @param readsAll whether the reader needs all rows of the segment
     * @return whether the segment may have changed
     */
    boolean build(RowSegment segment, @Nullable RowPage valid, boolean readsAll) {
        boolean isWanted = valid == null
                ? segment.page == null && segment.trackedTo >= servedVersion && isDue(segment)
                : readsAll ? cache.tables.hasRoomFor(cache.pageBytes()) : isDue(segment);
        int[] added = !isWanted || valid == null ? ids : valid.missing(ids);
        if (!isWanted || (valid != null && added.length == 0) || WaitFree.isHere()
                || !cache.tables.tryBeginBuild()) {
            return false;
        }
        try {
            buildPage(segment, valid, added);
        } finally {
            cache.tables.endBuild();
        }
        return true;
    }

    /** The end of a page depends on its stored rows and not on its columns, so that any columns can be added within the same bound on memory. */
    private void buildPage(RowSegment segment, @Nullable RowPage valid, int[] added) {
        Builder builder = builders.apply(added);
        ByteWriter keys = new ByteWriter();
        int[] offsets = new int[cache.pageRows + 1];
        int rows = 0;
        long storedBytes = 0;
        long maxStoredBytes = STORED_PAGES * cache.pageBytes();
        byte[] end = segment.to;
        Slice slice = new Slice();
        try (View.Rows stored = cache.runner.viewAt(servedVersion).scan(segment.from, segment.to, false)) {
            while (stored.next()) {
                if (rows == cache.pageRows || storedBytes >= maxStoredBytes) {
                    end = stored.key();
                    break;
                }
                stored.lendKey(slice);
                keys.raw(slice.array(), slice.from() + source.prefix.length,
                        slice.to() - slice.from() - source.prefix.length);
                offsets[++rows] = keys.size();
                stored.lendValue(slice);
                storedBytes += offsets[rows] - offsets[rows - 1] + slice.to() - slice.from();
                builder.add(slice.array(), slice.from(), slice.to());
            }
        }
        Invariant.check(valid == null || valid.rows() == rows, "a valid page has all rows of its segment");
        RowPage page = valid != null
                ? valid
                : new RowPage(servedVersion, keys.toBytes(), Arrays.copyOf(offsets, rows + 1),
                        storedBytes > maxStoredBytes / 2);
        cache.tables.publish(segment, valid, rows == 0 ? page : page.with(added, builder.finish()), end);
    }
}
