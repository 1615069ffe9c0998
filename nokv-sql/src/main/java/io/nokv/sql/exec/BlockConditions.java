package io.nokv.sql.exec;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Conditions on entries that come side by side: decided where they lie, so that only the rows that pass are made. */
public final class BlockConditions {
    /** A condition; no column of an entry is NULL. */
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

        /** Outside of which it never holds; null when there is none. */
        default EntryBlock.Interval interval() {
            return null;
        }

        /** What the block must have. */
        default Set<Field> needed() {
            return EnumSet.noneOf(Field.class);
        }
    }

    private BlockConditions() {}

    /**
     * Whether a column of numbers lies in one of some intervals, both ends of each included.
     *
     * @return null when the column has others
     */
    public static Condition within(String column, long[] lows, long[] highs) {
        Field field = BlockReader.number(column);
        return field == null ? null : within(field, lows, highs);
    }

    /** Whether the type is one of these. */
    public static Condition isOneOf(List<FileType> types) {
        long[] codes = types.stream().mapToLong(FileType::code).toArray();
        return within(Field.TYPE, codes, codes);
    }

    private static Condition within(Field field, long[] lows, long[] highs) {
        return new Condition() {
            @Override
            public boolean holds(EntryBlock block, int i) {
                long value = block.numbers(field)[i];
                for (int k = 0; k < lows.length; k++) {
                    if (value >= lows[k] && value <= highs[k]) {
                        return true;
                    }
                }
                return false;
            }

            @Override
            public int select(EntryBlock block, int[] places, int count) {
                if (lows.length != 1) {
                    return Condition.super.select(block, places, count);
                }
                long[] numbers = block.numbers(field);
                long low = lows[0];
                long high = highs[0];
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
            boolean ends = tail >= from && Arrays.equals(names, tail, to, bytes, 0, bytes.length);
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
