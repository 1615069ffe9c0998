package io.nokv.sql.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.sql.exec.bounds.ColumnRange;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.expr.TextOrder;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys of a secondary index for the values of a column or of an extended attribute. */
public sealed interface IndexDomain extends ColumnRange.Domain {
    static PathRange withPrefix(byte[] prefix) {
        return new PathRange(prefix, Bytes.prefixEnd(prefix));
    }

    /** The names or extensions of entries. */
    record Texts() implements IndexDomain {
        private static final byte[] FIRST = {IndexedColumn.PRESENT};

        @Override
        public List<PathRange> between(@Nullable Object low, boolean lowIncluded, @Nullable Object high,
                boolean highIncluded) {
            byte[] from = low instanceof String text ? bound(text, !lowIncluded && isPlain(text)) : FIRST;
            byte[] to = high instanceof String text
                    ? bound(text, highIncluded || !isPlain(text))
                    : Bytes.prefixEnd(FIRST);
            return Bytes.ORDER.compare(from, to) < 0 ? List.of(new PathRange(from, to)) : List.of();
        }

        @Override
        public List<PathRange> nulls() {
            return List.of(withPrefix(new byte[]{IndexedColumn.ABSENT}));
        }

        /** A text with escapes can differ from the name that has the same bytes. */
        private static boolean isPlain(String text) {
            return text.indexOf('\\') < 0 && text.indexOf(0) < 0;
        }

        private static byte[] bound(String text, boolean after) {
            byte[] key = IndexedColumn.encodeText(beforeNul(TextOrder.bytes(text)));
            return after ? Bytes.prefixEnd(key) : key;
        }

        private static byte[] beforeNul(byte[] bytes) {
            int end = 0;
            while (end < bytes.length && bytes[end] != 0) {
                end++;
            }
            return Arrays.copyOf(bytes, end);
        }

        @Override
        public List<PathRange> startingWith(String prefix) {
            return List.of(withPrefix(Bytes.concat(FIRST, beforeNul(PathRange.startingWith(prefix).from()))));
        }
    }

    /**
     * The numbers or times of a column.
     *
     * @param unit how many stored values make one SQL value
     */
    record Numbers(IndexedColumn column, long unit) implements IndexDomain {
        private static final BigDecimal HUGE = new BigDecimal("1e19");

        @Override
        public List<PathRange> between(@Nullable Object low, boolean lowIncluded, @Nullable Object high,
                boolean highIncluded) {
            BigDecimal scale = BigDecimal.valueOf(unit);
            BigDecimal from = BigDecimal.valueOf(column == IndexedColumn.MTIME ? Long.MIN_VALUE : 0);
            BigDecimal to = BigDecimal.valueOf(Long.MAX_VALUE);
            if (low instanceof Number number) {
                from = from.max(firstWhole(number, lowIncluded).multiply(scale));
            }
            if (high instanceof Number number) {
                to = to.min(firstWhole(number, !highIncluded).multiply(scale).subtract(BigDecimal.ONE));
            }
            return from.compareTo(to) > 0
                    ? List.of()
                    : List.of(new PathRange(column.encode(from.longValueExact()),
                            Bytes.prefixEnd(column.encode(to.longValueExact()))));
        }

        /** Returns the least integer above a number, or the number itself if it is an integer and is included. */
        private static BigDecimal firstWhole(Number number, boolean included) {
            BigDecimal value = switch (number) {
                case BigDecimal decimal -> decimal.min(HUGE).max(HUGE.negate());
                case Double real -> real.isNaN() ? HUGE : new BigDecimal(Math.clamp(real, -1e19, 1e19));
                default -> BigDecimal.valueOf(number.longValue());
            };
            return included
                    ? value.setScale(0, RoundingMode.CEILING)
                    : value.setScale(0, RoundingMode.FLOOR).add(BigDecimal.ONE);
        }
    }

    /** The values of an extended attribute, as raw bytes. The bounds are texts or bytes. */
    record AttributeValues() implements IndexDomain {
        /** Longer bounds are cut, because each of their bytes costs a seek. */
        private static final int MAX_BOUND_BYTES = 64;
        private static final byte[] BACKSLASH = {'\\'};

        @Override
        public List<PathRange> between(@Nullable Object low, boolean lowIncluded, @Nullable Object high,
                boolean highIncluded) {
            if (low instanceof String text && text.equals(high)) {
                byte[] value = text.getBytes(StandardCharsets.UTF_8);
                return List.of(new PathRange(value, Bytes.successor(value)));
            }
            if (low instanceof String || high instanceof String) {
                return betweenTexts((String) low, (String) high);
            }
            return List.of(new PathRange(
                    low instanceof byte[] from ? (lowIncluded ? from : Bytes.successor(from)) : Bytes.EMPTY,
                    high instanceof byte[] to ? (highIncluded ? Bytes.successor(to) : to) : null));
        }

        /**
         * SQL orders a text by the bytes that its escapes stand for, and the index by the escapes themselves. The two orders can disagree only about a
         * value that has a backslash after a prefix of a bound, so those values are read as well.
         */
        private static List<PathRange> betweenTexts(@Nullable String low, @Nullable String high) {
            byte[] from = low == null ? Bytes.EMPTY : cut(TextOrder.bytes(low));
            byte[] last = high == null ? Bytes.EMPTY : cut(TextOrder.bytes(high));
            List<PathRange> ranges = new ArrayList<>();
            ranges.add(new PathRange(from,
                    high == null
                            ? null
                            : last.length < MAX_BOUND_BYTES ? Bytes.successor(last) : Bytes.prefixEnd(last)));
            for (byte[] bound : List.of(from, last)) {
                for (int length = 0; length < bound.length; length++) {
                    ranges.add(withPrefix(Bytes.concat(Arrays.copyOf(bound, length), BACKSLASH)));
                }
            }
            return ranges;
        }

        private static byte[] cut(byte[] bound) {
            return Arrays.copyOf(bound, Math.min(bound.length, MAX_BOUND_BYTES));
        }

        @Override
        public List<PathRange> startingWith(String prefix) {
            return List.of(prefix.isEmpty() ? PathRange.ALL : withPrefix(prefix.getBytes(StandardCharsets.UTF_8)));
        }
    }
}
