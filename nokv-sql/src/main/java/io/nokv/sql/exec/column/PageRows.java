package io.nokv.sql.exec.column;

import io.nokv.fsmeta.api.CachedRows;
import io.nokv.sql.table.RowCodec;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Some rows of a cached page of a permanent table. A scan reuses the object for each run. Not thread-safe. */
public final class PageRows implements BatchRows {
    private final RowCodec codec;
    private final boolean withKey;
    private CachedRows.@Nullable Page page;
    /** By position. A new page gets a new array, so that {@link #later} can keep the old one. */
    private PageColumn[] columns = {};
    int[] places = {};
    int count;

    /** @param withKey whether the last field of a row is its key */
    public PageRows(RowCodec codec, boolean withKey) {
        this.codec = codec;
        this.withKey = withKey;
    }

    /** Chooses the rows of a page from {@code from} up to {@code to}. */
    @SuppressWarnings("ReferenceEquality") // A page is identified by its instance.
    public void choose(CachedRows.Page next, int from, int to) {
        if (next != page) {
            page = next;
            int[] wanted = codec.wantedPositions();
            columns = new PageColumn[wanted.length == 0 ? 0 : wanted[wanted.length - 1] + 1];
            for (int position : wanted) {
                columns[position] = (PageColumn) next.column(codec.idOf(position));
            }
        }
        count = to - from;
        places = places.length < count ? new int[count] : places;
        for (int i = 0; i < count; i++) {
            places[i] = from + i;
        }
    }

    /** Leaves out the first chosen rows. */
    public void skip(int rows) {
        count -= rows;
        System.arraycopy(places, rows, places, 0, count);
    }

    /** Leaves out one row, if it is chosen. */
    public void remove(int place) {
        int at = Arrays.binarySearch(places, 0, count, place);
        if (at >= 0) {
            count--;
            System.arraycopy(places, at + 1, places, at, count - at);
        }
    }

    @Override
    public int[] places() {
        return places;
    }

    @Override
    public int count() {
        return count;
    }

    PageColumn column(int position) {
        return columns[position];
    }

    /** Returns whether each of a scan's {@link PageField}s can read its column in this page. */
    public boolean fit(List<@Nullable BatchColumn> fields) {
        for (int position : codec.wantedPositions()) {
            if (fields.get(position) instanceof PageField field && !field.fits(columns[position])) {
                return false;
            }
        }
        return true;
    }

    public @Nullable Object value(int position, int place) {
        return value(columns, position, place);
    }

    private @Nullable Object value(PageColumn[] of, int position, int place) {
        return fromStored(codec, position, of[position].stored(place));
    }

    @SuppressWarnings("ReferenceEquality") // A marker.
    static @Nullable Object fromStored(RowCodec codec, int position, @Nullable Object stored) {
        return stored == PageColumn.ABSENT ? codec.missing(position) : codec.fromStored(position, stored);
    }

    public byte[] key(int place) {
        return Objects.requireNonNull(page).key(place);
    }

    public Object[] row(int place) {
        return row(Objects.requireNonNull(page), columns, place);
    }

    /** Returns a row that can be built after the scan has moved on. */
    public Supplier<Object[]> later(int place) {
        CachedRows.Page kept = Objects.requireNonNull(page);
        PageColumn[] keptColumns = columns;
        return () -> row(kept, keptColumns, place);
    }

    private Object[] row(CachedRows.Page from, PageColumn[] of, int place) {
        Object[] row = codec.newRow();
        for (int position : codec.wantedPositions()) {
            row[position] = value(of, position, place);
        }
        if (withKey) {
            row[row.length - 1] = from.key(place);
        }
        return row;
    }
}
