package io.nokv.sql.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Conditions on entries that come side by side: decided where they lie, so that only the rows that pass are made. */
public final class BlockConditions {
    /** A condition on the fields of an entry. */
    public interface Condition {
        boolean holds(EntryBlock block, int i);

        /** Leaves those of the first {@code count} places in the block whose entries it lets through; how many they are. */
        default int select(EntryBlock block, int[] places, int count) {
            int left = 0;
            for (int k = 0; k < count; k++) {
                int place = places[k];
                if (holds(block, place)) {
                    places[left++] = place;
                }
            }
            return left;
        }

        /** Returns false if the minima and maxima of a block rule out all its entries. */
        default boolean mayHoldIn(EntryBlock block) {
            return true;
        }

        /** Returns the condition for one execution. Only the result can be evaluated. */
        default Condition bind(Frame frame, String mount) {
            return this;
        }

        /** Outside of which it never holds; null when there is none. */
        default EntryBlock.Interval interval() {
            return null;
        }

        /** What the block must have. */
        default Set<Field> needed() {
            return EnumSet.noneOf(Field.class);
        }
    }

    /** A condition that depends on values of the execution. */
    private interface Unbound extends Condition {
        @Override
        Condition bind(Frame frame, String mount);

        @Override
        default boolean holds(EntryBlock block, int i) {
            throw new AssertionError("a scan condition was evaluated before bind() was called");
        }
    }

    private static final long NANOS_PER_MILLI = 1_000_000;

    private BlockConditions() {}

    public static List<Condition> bind(List<Condition> conditions, Frame frame, String mount) {
        return conditions.isEmpty() ? conditions : conditions.stream().map(each -> each.bind(frame, mount)).toList();
    }

    public static boolean allHold(List<Condition> conditions, EntryBlock block, int i) {
        for (int c = 0; c < conditions.size(); c++) {
            if (!conditions.get(c).holds(block, i)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a column of a tree walk needs nothing but the entry. */
    public static boolean isOfEntry(String column) {
        return !Set.of("path", "depth", "target", "xattrs").contains(column);
    }

    /** Returns whether {@link #within} accepts a column. */
    public static boolean isNumber(String column) {
        return BlockReader.number(column) != null || BlockReader.time(column) != null;
    }

    /** Returns a condition that an execution computes once. */
    public static Condition computed(Function<Frame, Condition> condition) {
        return (Unbound) (frame, _) -> condition.apply(frame);
    }

    /** Returns a condition that is evaluated on a row of some columns, all of which are {@linkplain #isOfEntry of the entry}. */
    public static Condition onRows(List<TableColumn> table, int[] columns, Expr condition) {
        BlockReader reader = new BlockReader(table, columns);
        return (Unbound) (frame, mount) -> new Condition() {
            @Override
            public boolean holds(EntryBlock block, int i) {
                frame.tick();
                return condition.holds(reader.read(mount, block, i), frame);
            }

            @Override
            public Set<Field> needed() {
                return reader.needed();
            }
        };
    }

    /** Returns a condition that is evaluated once for each distinct text of a block. It must be deterministic, and read only {@code field}. */
    public static Condition onDistinctTexts(Field field, Condition ofRows) {
        return (Unbound) (frame, mount) -> new Condition() {
            private final Condition bound = ofRows.bind(frame, mount);

            @Override
            public boolean holds(EntryBlock block, int i) {
                return bound.holds(block, i);
            }

            @Override
            public int select(EntryBlock block, int[] places, int count) {
                long[] codes = block.numbers(field);
                // By code: 0 until it is evaluated, then 1 for false and 2 for true.
                byte[] results = new byte[block.texts().length];
                int left = 0;
                for (int k = 0; k < count; k++) {
                    int code = (int) codes[places[k]];
                    if (results[code] == 0) {
                        results[code] = (byte) (holds(block, places[k]) ? 2 : 1);
                    }
                    places[left] = places[k];
                    left += results[code] - 1;
                }
                return left;
            }

            @Override
            public Set<Field> needed() {
                return bound.needed();
            }
        };
    }

    /** Returns a condition that holds for at least the names within the third part of some bounds. */
    public static Condition nameWithin(KeyBounds bounds) {
        return computed(frame -> nameWithin(KeyRanges.around(KeyRanges.names(bounds, 2, null, frame))));
    }

    public static Condition nameWithin(KeyRanges.Names range) {
        return new NameRangeCondition(range.from(), range.to());
    }

    /**
     * Whether a column of numbers lies in one of some intervals, both ends of each included. They are sorted and disjoint.
     *
     * @param withNull whether the condition also holds for NULL
     * @return null when the column has others
     */
    public static Condition within(String column, long[] lows, long[] highs, boolean withNull) {
        Field field = BlockReader.number(column);
        Field time = BlockReader.time(column);
        if (time == null) {
            return field == null ? null : within(field, lows, highs, withNull);
        }
        long first = Math.floorDiv(Long.MIN_VALUE, NANOS_PER_MILLI);
        long last = Math.floorDiv(Long.MAX_VALUE, NANOS_PER_MILLI);
        int[] possible = IntStream.range(0, lows.length).filter(k -> lows[k] <= last && highs[k] >= first).toArray();
        return within(time,
                Arrays.stream(possible).mapToLong(k -> lows[k] <= first ? Long.MIN_VALUE : lows[k] * NANOS_PER_MILLI)
                        .toArray(),
                Arrays.stream(possible)
                        .mapToLong(k -> highs[k] >= last ? Long.MAX_VALUE : (highs[k] + 1) * NANOS_PER_MILLI - 1)
                        .toArray(),
                withNull);
    }

    /** Adapts intervals to the atime, whose lowest number stands for NULL. */
    private static Condition within(Field field, long[] lows, long[] highs, boolean withNull) {
        if (field != Field.ATIME) {
            return within(field, lows, highs);
        }
        long[] ofNull = withNull ? new long[]{EntryBlock.UNKNOWN_TIME} : new long[0];
        int skipped = highs.length > 0 && highs[0] == EntryBlock.UNKNOWN_TIME ? 1 : 0;
        return within(field,
                LongStream.concat(Arrays.stream(ofNull),
                        Arrays.stream(lows).skip(skipped).map(low -> Math.max(low, EntryBlock.UNKNOWN_TIME + 1)))
                        .toArray(),
                LongStream.concat(Arrays.stream(ofNull), Arrays.stream(highs).skip(skipped)).toArray());
    }

    /** Whether the type is one of these. */
    public static Condition isOneOf(List<FileType> types) {
        long[] codes = types.stream().mapToLong(FileType::code).sorted().toArray();
        return within(Field.TYPE, codes, codes);
    }

    private static Condition within(Field field, long[] lows, long[] highs) {
        return new Condition() {
            @Override
            public boolean holds(EntryBlock block, int i) {
                long value = block.number(field, i);
                return overlaps(value, value);
            }

            @Override
            public boolean mayHoldIn(EntryBlock block) {
                return overlaps(block.min(field), block.max(field));
            }

            private boolean overlaps(long min, long max) {
                if (lows.length == 1) {
                    return max >= lows[0] && min <= highs[0];
                }
                int found = Arrays.binarySearch(highs, min);
                int first = found < 0 ? -found - 1 : found;
                return first < lows.length && lows[first] <= max;
            }

            @Override
            public int select(EntryBlock block, int[] places, int count) {
                if (lows.length != 1 || count < block.count() / 4) {
                    return Condition.super.select(block, places, count);
                }
                long low = lows[0];
                long high = highs[0];
                if (block.min(field) >= low && block.max(field) <= high) {
                    return count;
                }
                long[] numbers = block.numbers(field);
                int left = 0;
                for (int k = 0; k < count; k++) {
                    int place = places[k];
                    places[left] = place;
                    left += numbers[place] >= low && numbers[place] <= high ? 1 : 0;
                }
                return left;
            }

            @Override
            public EntryBlock.Interval interval() {
                return lows.length == 0 || field == Field.TYPE
                        ? null
                        : new EntryBlock.Interval(field, Arrays.stream(lows).min().orElseThrow(),
                                Arrays.stream(highs).max().orElseThrow());
            }

            @Override
            public Set<Field> needed() {
                return EnumSet.of(field);
            }
        };
    }

    /** Whether a name ends, or with {@code negated} does not end, with a text. */
    public static Condition endsWith(String suffix, boolean negated) {
        byte[] bytes = suffix.getBytes(StandardCharsets.UTF_8);
        boolean isOfBytes = suffix.chars().noneMatch(c -> NameEscapes.ESCAPES.indexOf(c) >= 0);
        return (block, i) -> {
            byte[] names = block.names();
            int from = block.nameFrom(i);
            int to = block.nameTo(i);
            int tail = to - bytes.length;
            boolean ends = tail >= from && (bytes.length == 0 || names[tail] == bytes[0])
                    && Arrays.equals(names, tail, to, bytes, 0, bytes.length);
            if (!ends && !isOfBytes && !NameEscapes.isPlain(names, Math.max(from, tail), to)) {
                ends = NameEscapes.escape(names, from, to).endsWith(suffix);
            }
            return ends != negated;
        };
    }

    /** Whether a name begins, or with {@code negated} does not begin, with a text of plain characters: no escape begins with one. */
    public static Condition startsWith(String prefix, boolean negated) {
        byte[] bytes = prefix.getBytes(StandardCharsets.UTF_8);
        return (block, i) -> {
            int from = block.nameFrom(i);
            return Arrays.equals(block.names(), from, Math.min(from + bytes.length, block.nameTo(i)), bytes, 0,
                    bytes.length) != negated;
        };
    }
}
