package io.nokv.fsmeta.exec.column;

import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.CachedRows.Column;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The keys and some columns of all rows of a {@link RowSegment} at one version. The keys lack the prefix of their table. Immutable. */
final class RowPage implements CachedRows.Page {
    private static final int OVERHEAD_BYTES = 128;
    /** After a wrong guess, a search first tests whether the row is this near. */
    private static final int NEAR_ROWS = 32;

    final long version;
    /** Whether the stored rows are so large that a merge with another page might have to be divided again. */
    final boolean isLarge;
    private final byte[] keys;
    /** The start of each key, followed by the end of the last. */
    private final int[] offsets;
    /** The number of bytes with which all keys start, and the next four bytes of each key as a signed number in the same order. */
    private final int shared;
    private final int[] heads;
    private final int firstHead;
    private final int lastHead;
    private final int[] ids;
    /** Null for a column that is too wide, and for all columns of an empty page. */
    private final @Nullable Column[] columns;

    /** Creates a page without columns. */
    RowPage(long version, byte[] keys, int[] offsets, boolean isLarge) {
        int rows = offsets.length - 1;
        this.version = version;
        this.isLarge = isLarge;
        this.keys = keys;
        this.offsets = offsets;
        this.shared = rows < 2 ? 0 : Arrays.mismatch(keys, 0, offsets[1], keys, offsets[rows - 1], offsets[rows]);
        this.heads = new int[rows];
        this.ids = new int[0];
        this.columns = new Column[0];
        Arrays.setAll(heads, row -> head(keys, offsets[row] + shared, offsets[row + 1]));
        this.firstHead = rows == 0 ? 0 : heads[0];
        this.lastHead = rows == 0 ? 0 : heads[rows - 1];
    }

    private RowPage(RowPage page, int[] ids, @Nullable Column[] columns) {
        this.version = page.version;
        this.isLarge = page.isLarge;
        this.keys = page.keys;
        this.offsets = page.offsets;
        this.shared = page.shared;
        this.heads = page.heads;
        this.firstHead = page.firstHead;
        this.lastHead = page.lastHead;
        this.ids = ids;
        this.columns = columns;
    }

    private static int head(byte[] key, int from, int to) {
        int head = 0;
        for (int i = from; i < from + Integer.BYTES; i++) {
            head = (head << Byte.SIZE) | (i < to ? Byte.toUnsignedInt(key[i]) : 0);
        }
        return head ^ Integer.MIN_VALUE;
    }

    /** Returns this page with further columns. */
    RowPage with(int[] addedIds, @Nullable Column[] added) {
        int[] allIds = Arrays.copyOf(ids, ids.length + addedIds.length);
        @Nullable
        Column[] all = Arrays.copyOf(columns, allIds.length);
        System.arraycopy(addedIds, 0, allIds, ids.length, addedIds.length);
        System.arraycopy(added, 0, all, ids.length, addedIds.length);
        return new RowPage(this, allIds, all);
    }

    int rows() {
        return offsets.length - 1;
    }

    private int indexOf(int id) {
        for (int i = 0; i < ids.length; i++) {
            if (ids[i] == id) {
                return i;
            }
        }
        return -1;
    }

    /** Returns whether the page can serve a reader of some columns. */
    boolean has(int[] wanted) {
        for (int id : wanted) {
            int index = indexOf(id);
            if (rows() > 0 && (index < 0 || columns[index] == null)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the columns to add for a reader. Returns none if one of its columns has proved too wide. */
    int[] missing(int[] wanted) {
        return Arrays.stream(wanted).map(this::indexOf).anyMatch(index -> index >= 0 && columns[index] == null)
                ? new int[0]
                : Arrays.stream(wanted).filter(id -> indexOf(id) < 0).toArray();
    }

    @Override
    public Column column(int id) {
        return Objects.requireNonNull(columns[indexOf(id)]);
    }

    @Override
    public byte[] key(int row) {
        return Arrays.copyOfRange(keys, offsets[row], offsets[row + 1]);
    }

    @Override
    public int find(byte[] key) {
        return find(key, 0);
    }

    /** Works like {@link #find(byte[])} for a key that follows a prefix. */
    int find(byte[] key, int prefixBytes) {
        int ofShared = Arrays.compareUnsigned(key, prefixBytes, Math.min(key.length, prefixBytes + shared), keys, 0,
                shared);
        if (ofShared != 0) {
            return ofShared < 0 ? -1 : -1 - rows();
        }
        int head = head(key, prefixBytes + shared, key.length);
        int low = 0;
        int guess = guess(head);
        for (int high = rows(), probes = 0; low < high; probes++) {
            int middle = probes > 1
                    ? (low + high) >>> 1
                    : Math.clamp(probes == 0 ? guess : low > guess ? guess + NEAR_ROWS : guess - NEAR_ROWS, low,
                            high - 1);
            int order = heads[middle] != head
                    ? Integer.compare(heads[middle], head)
                    : Arrays.compareUnsigned(keys, offsets[middle], offsets[middle + 1], key, prefixBytes, key.length);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return -1 - low;
    }

    /** Returns the row that has a head if the keys are spread evenly, as numbered ones are. That saves most of a search's reads from memory. */
    private int guess(int head) {
        long span = (long) lastHead - firstHead;
        return span == 0 ? 0 : Math.clamp(((long) head - firstHead) * (rows() - 1) / span, 0, rows());
    }

    long bytes() {
        long bytes = OVERHEAD_BYTES + keys.length + 2L * Integer.BYTES * offsets.length;
        for (Column column : columns) {
            bytes += column == null ? 0 : column.bytes();
        }
        return bytes;
    }
}
