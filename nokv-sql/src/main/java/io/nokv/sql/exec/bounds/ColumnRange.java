package io.nokv.sql.exec.bounds;

import io.nokv.sql.exec.bounds.KeyBounds.Span;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The values of one column that a condition allows: a union of spans, whose bounds each execution evaluates.
 *
 * @param withNull whether NULL is among the values
 */
public record ColumnRange(List<Span> spans, boolean withNull) {
    /** The translation of SQL values into ranges of byte keys. The ranges may include too much, because every condition is checked on the rows. */
    public interface Domain {
        /** Returns the keys between two values that are not NULL. Null is no bound. */
        List<PathRange> between(@Nullable Object low, boolean lowIncluded, @Nullable Object high, boolean highIncluded);

        /** Returns the keys of the texts that start with a prefix. */
        default List<PathRange> startingWith(String prefix) {
            return between(null, false, null, false);
        }

        /** Returns the keys of NULL. */
        default List<PathRange> nulls() {
            return List.of();
        }
    }

    /** Returns the keys of the values as sorted, disjoint ranges. */
    public List<PathRange> in(Domain domain, Frame frame) {
        List<PathRange> ranges = new ArrayList<>(withNull ? domain.nulls() : List.of());
        for (Span span : spans) {
            Object low = span.low() == null ? null : span.low().eval(null, frame);
            Object high = span.isPoint() ? low : span.high() == null ? null : span.high().eval(null, frame);
            if ((span.low() != null && low == null) || (span.high() != null && high == null)) {
                continue;
            }
            if (span.several() && low instanceof List<?> points) {
                points.forEach(point -> ranges.addAll(domain.between(point, true, point, true)));
            } else if (span.prefix() && low instanceof String prefix) {
                ranges.addAll(domain.startingWith(prefix));
            } else {
                ranges.addAll(domain.between(low, span.lowIncluded(), high, span.highIncluded()));
            }
        }
        ranges.removeIf(PathRange::isEmpty);
        return ranges.size() < 2 ? ranges : PathRange.union(ranges);
    }

    /**
     * Returns whether the range has a text.
     *
     * @param frame may be null if the bounds are constants
     */
    public boolean contains(String text, @Nullable Frame frame) {
        return spans.stream().anyMatch(span -> contains(span, text, frame));
    }

    private static boolean contains(Span span, String text, @Nullable Frame frame) {
        if (span.several()) {
            return span.low().eval(null, frame) instanceof List<?> points && points.contains(text);
        }
        if (span.prefix()) {
            return span.low().eval(null, frame) instanceof String prefix && text.startsWith(prefix);
        }
        return (span.low() == null || (span.low().eval(null, frame) instanceof String low
                && TextOrder.compare(text, low) >= (span.lowIncluded() ? 0 : 1)))
                && (span.high() == null || (span.high().eval(null, frame) instanceof String high
                        && TextOrder.compare(high, text) >= (span.highIncluded() ? 0 : 1)));
    }
}
