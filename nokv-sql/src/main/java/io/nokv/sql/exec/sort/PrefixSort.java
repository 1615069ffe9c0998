package io.nokv.sql.exec.sort;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.RowOrder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A stable sort of rows that first orders them by a prefix of their first key, with a radix sort of numbers. Only rows with equal prefixes are then
 * compared, so most rows are not read again from memory for each comparison.
 */
public final class PrefixSort {
    private static final int MIN_ROWS = 512;
    private static final int ASCII_BITS = 7;
    private static final int ASCII_MAX = (1 << ASCII_BITS) - 1;
    private static final int PREFIX_CHARS = 4;
    private static final int PREFIX_BITS = PREFIX_CHARS * ASCII_BITS;
    private static final long MAX_PREFIX = (1L << PREFIX_BITS) - 1;
    private static final int DIGIT_BITS = 10;
    private static final int DIGIT_MASK = (1 << DIGIT_BITS) - 1;
    /** Rows with an equal prefix get a further one at most this often, because a key may differ only after a long text. */
    private static final int MAX_LEVELS = 4;

    private final RowOrder.Key key;
    private final Comparator<Object[]> order;
    private final Runnable tick;

    private PrefixSort(RowOrder.Key key, Comparator<Object[]> order, Runnable tick) {
        this.key = key;
        this.order = order;
        this.tick = tick;
    }

    public static List<Object[]> sorted(List<Object[]> rows, RowOrder order, Execution execution) {
        return order.keys().isEmpty()
                ? rows
                : sorted(rows, order.keys().getFirst(), execution.cancellation().ticking(order), execution::tick);
    }

    /** Sorts rows by a comparator whose first key is {@code key}. */
    static List<Object[]> sorted(List<Object[]> rows, RowOrder.Key key, Comparator<Object[]> order, Runnable tick) {
        Object[][] all = rows.toArray(new Object[0][]);
        new PrefixSort(key, order, tick).sort(all, 0, all.length, MAX_LEVELS);
        return Arrays.asList(all);
    }

    private void sort(Object[][] rows, int from, int to, int levels) {
        List<Object[]> part = Arrays.asList(rows).subList(from, to);
        ToLongFunction<Object> prefix = part.size() < MIN_ROWS || levels == 0 || isSorted(part) ? null : prefixOf(part);
        if (prefix == null) {
            Arrays.sort(rows, from, to, order);
            return;
        }
        long[] ranks = radixSorted(ranks(part, prefix));
        Object[][] unsorted = Arrays.copyOfRange(rows, from, to);
        for (int i = 0; i < ranks.length; i++) {
            rows[from + i] = unsorted[(int) ranks[i]];
        }
        for (int start = 0, end = 1; start < ranks.length; start = end++) {
            while (end < ranks.length && ranks[end] >>> Integer.SIZE == ranks[start] >>> Integer.SIZE) {
                end++;
            }
            tick.run();
            if (end - start > 1) {
                sort(rows, from + start, from + end, end - start == ranks.length ? 0 : levels - 1);
            }
        }
    }

    private boolean isSorted(List<Object[]> rows) {
        int next = 1;
        while (next < rows.size() && order.compare(rows.get(next - 1), rows.get(next)) <= 0) {
            next++;
        }
        return next == rows.size();
    }

    /** Returns a function to numbers up to {@link #MAX_PREFIX} that never reverses the order of two keys, or null if their type has none. */
    private @Nullable ToLongFunction<Object> prefixOf(List<Object[]> rows) {
        String first = null;
        int shared = Integer.MAX_VALUE;
        long min = Long.MAX_VALUE;
        long max = Long.MIN_VALUE;
        for (Object[] row : rows) {
            tick.run();
            Object value = row[key.field()];
            // A backslash may begin the escape of any byte.
            if (value instanceof String text && text.indexOf('\\') < 0) {
                first = first == null ? text : first;
                shared = sharedLength(first, text, shared);
            } else if (value instanceof Long || value instanceof Integer) {
                min = Math.min(min, ((Number) value).longValue());
                max = Math.max(max, ((Number) value).longValue());
            } else if (value != null) {
                return null;
            }
        }
        int skipped = shared;
        long least = min;
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(max - min) - PREFIX_BITS);
        return first != null
                ? text -> prefixOf((String) text, skipped)
                : number -> (((Number) number).longValue() - least) >>> shift;
    }

    private static int sharedLength(String first, String other, int atMost) {
        int limit = Math.min(atMost, Math.min(first.length(), other.length()));
        int length = 0;
        while (length < limit && first.charAt(length) == other.charAt(length)) {
            length++;
        }
        return length;
    }

    /** A character beyond ASCII, and all after it, count as the greatest one. */
    private static long prefixOf(String text, int skipped) {
        long prefix = 0;
        int character = 0;
        for (int i = skipped; i < skipped + PREFIX_CHARS; i++) {
            if (character != ASCII_MAX) {
                character = i < text.length() ? Math.min(ASCII_MAX, text.charAt(i)) : 0;
            }
            prefix = (prefix << ASCII_BITS) | character;
        }
        return prefix;
    }

    /** Returns the prefix of each row in the order's direction, above the row's position. */
    private long[] ranks(List<Object[]> rows, ToLongFunction<Object> prefixOf) {
        long[] ranks = new long[rows.size()];
        for (int i = 0; i < ranks.length; i++) {
            tick.run();
            Object value = rows.get(i)[key.field()];
            long prefix = value == null
                    ? key.nullsFirst() ? 0 : MAX_PREFIX
                    : key.descending() ? MAX_PREFIX - prefixOf.applyAsLong(value) : prefixOf.applyAsLong(value);
            ranks[i] = (prefix << Integer.SIZE) | i;
        }
        return ranks;
    }

    private long[] radixSorted(long[] ranks) {
        long[] source = ranks;
        long[] target = new long[ranks.length];
        for (int shift = Integer.SIZE; shift < Integer.SIZE + PREFIX_BITS; shift += DIGIT_BITS) {
            int[] starts = new int[DIGIT_MASK + 2];
            for (long rank : source) {
                starts[((int) (rank >>> shift) & DIGIT_MASK) + 1]++;
            }
            for (int digit = 1; digit < starts.length; digit++) {
                starts[digit] += starts[digit - 1];
            }
            for (long rank : source) {
                tick.run();
                target[starts[(int) (rank >>> shift) & DIGIT_MASK]++] = rank;
            }
            long[] sorted = target;
            target = source;
            source = sorted;
        }
        return source;
    }
}
