package io.nokv.lsm.compact;

import io.nokv.base.codec.Bytes;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.cursor.EntryCursor;
import io.nokv.lsm.table.TableCursor;
import io.nokv.lsm.table.TableKey;
import io.nokv.lsm.table.TableMeta;
import io.nokv.lsm.table.TableStore;
import io.nokv.lsm.version.TableHandle;
import io.nokv.lsm.version.VersionEdit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A compaction without the large tables of the output level that receive no key. A load appends to a few places of the key space, so each table of
 * level 0 spans the whole output level, but has keys for only a few of its tables. Likewise, a large upper table moves down unchanged if no other
 * input has a key within its bounds, which is usual for an ingested one.
 *
 * @param compaction the tables to rewrite, at least one of which is an upper table
 * @param cuts the ascending table keys at which a new output table must begin
 * @param moved the upper tables that only change their level
 */
public record NarrowedCompaction(Compaction compaction, List<byte[]> cuts, List<TableHandle> moved) {
    private static final int SIZE_SAMPLES = 8;

    /** Returns a compaction that rewrites all of its tables. */
    public static NarrowedCompaction whole(Compaction compaction) {
        return new NarrowedCompaction(compaction, List.of(), List.of());
    }

    /**
     * Narrows a compaction. It reads one block of each upper table for each lower table.
     *
     * @param minBytes smaller tables are always rewritten, so that they merge with their neighbors
     */
    public static NarrowedCompaction of(Compaction whole, TableStore store, long minBytes) {
        // A range tombstone could extend an output table across a table that is left out.
        if (whole.inputs().stream().anyMatch(table -> table.meta().traits().rangeDeletions() > 0)) {
            return whole(whole);
        }
        List<TableHandle> rewritten = new ArrayList<>();
        List<byte[]> cuts = new ArrayList<>();
        for (TableHandle table : whole.lower()) {
            TableMeta meta = table.meta();
            Family family = familyIfLarge(meta, minBytes);
            if (family == null) {
                rewritten.add(table);
                continue;
            }
            byte[] last = lastKeyWithin(meta, family, whole.upper(), store);
            if (last == null) {
                cuts.add(meta.smallest());
                continue;
            }
            rewritten.add(table);
            // Separates a frequently written key, such as a counter, from the rest of its table, which can then be left out next time.
            if (bytesFrom(table, family, last, store) >= Math.max(minBytes, meta.bytes() * 7 / 8)) {
                cuts.add(TableKey.of(family, Bytes.successor(last)));
            }
        }
        List<TableHandle> upper = new ArrayList<>();
        List<TableHandle> moved = new ArrayList<>();
        for (TableHandle table : whole.upper()) {
            if (whole.upperLevel() < whole.outputLevel() && moved.size() + 1 < whole.upper().size()
                    && isIsolated(table, whole, store, minBytes)) {
                moved.add(table);
                cuts.add(table.meta().smallest());
            } else {
                upper.add(table);
            }
        }
        cuts.sort(Bytes.ORDER);
        return new NarrowedCompaction(new Compaction(whole.upperLevel(), upper, whole.outputLevel(), rewritten, false),
                cuts, moved);
    }

    /** Returns the only family of a table, or null if it has several or is small. */
    private static @Nullable Family familyIfLarge(TableMeta table, long minBytes) {
        Family family = Family.ofCode(table.smallest()[0] & 0xFF);
        return table.bytes() >= minBytes && family != null && table.within(family, Range.ALL) ? family : null;
    }

    /** A table with tombstones is rewritten, because they may have nothing left to hide. */
    private static boolean isIsolated(TableHandle table, Compaction whole, TableStore store, long minBytes) {
        TableMeta meta = table.meta();
        Family family = familyIfLarge(meta, minBytes);
        return family != null && meta.tombstones() == 0 && lastKeyWithin(meta, family, whole.inputs().stream()
                .filter(other -> other.meta().number() != meta.number()
                        && other.meta().overlaps(meta.smallest(), meta.largest()))
                .toList(), store) == null;
    }

    /** Returns the change of tables once {@code outputs} are written. */
    public VersionEdit edit(List<TableMeta> outputs, long nextNumber) {
        return new Compaction(compaction.upperLevel(),
                Stream.concat(compaction.upper().stream(), moved.stream()).toList(), compaction.outputLevel(),
                compaction.lower(), false)
                .edit(Stream.concat(outputs.stream(), moved.stream().map(TableHandle::meta)).toList(), nextNumber);
    }

    /** Returns the last key of the upper tables within the bounds of {@code lower}, or null if they have none there. */
    private static byte @Nullable [] lastKeyWithin(TableMeta lower, Family family, List<TableHandle> upper,
            TableStore store) {
        byte[] end = Bytes.successor(TableKey.userKey(lower.largest()));
        byte[] last = null;
        for (TableHandle table : upper) {
            TableCursor cursor = table.reader(store).cursor(family, false);
            cursor.seekBefore(end, EntryCursor.MAX_SEQUENCE);
            if (cursor.isValid()) {
                byte[] key = Arrays.copyOfRange(cursor.keyArray(), cursor.keyOffset(),
                        cursor.keyOffset() + cursor.keyLength());
                last = last == null || Arrays.compareUnsigned(key, last) > 0 ? key : last;
            }
        }
        return last == null || TableKey.compare(lower.smallest(), family, last) > 0 ? null : last;
    }

    private static long bytesFrom(TableHandle table, Family family, byte[] key, TableStore store) {
        long[] bytes = {0};
        table.reader(store).pieces(family, new Range(key, null), SIZE_SAMPLES, (_, stored) -> bytes[0] += stored);
        return bytes[0];
    }
}
