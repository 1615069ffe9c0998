package io.nokv.sql.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.expr.TextOrder;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The translation of SQL values into ranges of index keys. The ranges may include too much, because every condition is checked on the rows. */
public sealed interface IndexDomain {
    /** Returns the keys between two values that are not NULL. Null is no bound. */
    List<PathRange> between(@Nullable Object low, boolean lowIncluded, @Nullable Object high, boolean highIncluded);

    /** Returns the keys of the texts that start with a prefix. */
    default List<PathRange> startingWith(String prefix) {
        return between(null, false, null, false);
    }

    /** Returns the keys of NULL, or null if the index lacks them. */
    default @Nullable List<PathRange> nulls() {
        return List.of(withPrefix(new byte[]{IndexedColumn.ABSENT}));
    }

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

        @Override
        public List<PathRange> nulls() {
            return List.of();
        }
    }

    /** The values of an extended attribute, as raw bytes. SQL orders texts with escapes differently, so an inequality reads all values. */
    record AttributeValues() implements IndexDomain {
        @Override
        public List<PathRange> between(@Nullable Object low, boolean lowIncluded, @Nullable Object high,
                boolean highIncluded) {
            if (low instanceof String text && text.equals(high)) {
                byte[] value = text.getBytes(StandardCharsets.UTF_8);
                return List.of(new PathRange(value, Bytes.successor(value)));
            }
            return List.of(PathRange.ALL);
        }

        @Override
        public List<PathRange> startingWith(String prefix) {
            return List.of(withPrefix(prefix.getBytes(StandardCharsets.UTF_8)));
        }

        @Override
        public @Nullable List<PathRange> nulls() {
            return null;
        }
    }
}
