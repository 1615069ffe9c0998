package io.nokv.sql.exec.bounds;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.TextOrder;
import io.nokv.sql.expr.Values;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** {@link KeyBounds} with their expressions evaluated: sorted, without overlap. */
public final class KeyRanges {
    /** Both ends included. */
    public record Longs(long from, long to) {
        static final Longs ALL = new Longs(0, Long.MAX_VALUE);
    }

    /** {@code from} null: the start; {@code to} (excluded) null: the end. A point has {@code point} only. */
    public record Names(FileName from, FileName to, FileName point) {
        public static final Names ALL = new Names(null, null, null);
    }

    private KeyRanges() {}

    /** Returns the mounts that the first part names, or else all mounts of a view, in order. */
    public static List<String> mounts(KeyBounds bounds, Frame frame, NamespaceView view) {
        List<String> named = texts(bounds, 0, null, frame);
        return named != null ? named : view.mounts().stream().map(Mount::name).sorted(TextOrder::compare).toList();
    }

    /** Texts of a part whose spans are points; null: all. */
    public static List<String> texts(KeyBounds bounds, int part, Object[] row, Frame frame) {
        if (bounds.parts().size() <= part || bounds.parts().get(part) == KeyBounds.Part.EVERY) {
            return null;
        }
        List<KeyBounds.Span> spans = bounds.parts().get(part).spans();
        if (spans.size() == 1 && !spans.getFirst().several()) {
            Object only = spans.getFirst().low().eval(row, frame);
            return only == null ? List.of() : List.of((String) only);
        }
        TreeSet<String> texts = new TreeSet<>(TextOrder::compare);
        for (Object value : values(spans, row, frame)) {
            texts.add((String) value);
        }
        return List.copyOf(texts);
    }

    public static List<Longs> longs(KeyBounds bounds, int part, Object[] row, Frame frame) {
        if (bounds.parts().size() <= part) {
            return List.of(Longs.ALL);
        }
        return longs(bounds.parts().get(part).spans(), 0, row, frame);
    }

    /** Returns the integers from {@code min} on that are within some spans. */
    public static List<Longs> longs(List<KeyBounds.Span> spans, long min, Object[] row, Frame frame) {
        List<Longs> ranges = new ArrayList<>();
        for (KeyBounds.Span span : spans) {
            if (span.several()) {
                for (Object value : values(List.of(span), row, frame)) {
                    long point = ((Number) value).longValue();
                    if (point >= min && Values.same(value, point)) {
                        ranges.add(new Longs(point, point));
                    }
                }
                continue;
            }
            Longs range = range(span, min, row, frame);
            if (range != null) {
                ranges.add(range);
            }
        }
        if (ranges.size() < 2) {
            return ranges;
        }
        ranges.sort(Comparator.comparingLong(Longs::from));
        List<Longs> merged = new ArrayList<>(ranges.size());
        for (Longs range : ranges) {
            Longs last = merged.isEmpty() ? null : merged.getLast();
            if (last != null && range.from <= last.to) {
                merged.set(merged.size() - 1, new Longs(last.from, Math.max(last.to, range.to)));
            } else {
                merged.add(range);
            }
        }
        return merged;
    }

    private static Longs range(KeyBounds.Span span, long min, Object[] row, Frame frame) {
        long from = min;
        long to = Long.MAX_VALUE;
        if (span.low() != null) {
            Object low = span.low().eval(row, frame);
            if (low == null) {
                return null;
            }
            if (span.isPoint() && low instanceof Long point) {
                return point < min ? null : new Longs(point, point);
            }
            BigDecimal value = decimal(low);
            BigDecimal least = value.setScale(0, RoundingMode.CEILING);
            if (!span.lowIncluded() && least.compareTo(value) == 0) {
                least = least.add(BigDecimal.ONE);
            }
            if (least.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
                return null;
            }
            from = least.max(BigDecimal.valueOf(min)).longValueExact();
        }
        if (span.high() != null) {
            Object high = span.high().eval(row, frame);
            if (high == null) {
                return null;
            }
            BigDecimal value = decimal(high);
            BigDecimal most = value.setScale(0, RoundingMode.FLOOR);
            if (!span.highIncluded() && most.compareTo(value) == 0) {
                most = most.subtract(BigDecimal.ONE);
            }
            if (most.compareTo(BigDecimal.valueOf(min)) < 0) {
                return null;
            }
            to = most.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValueExact();
        }
        return from > to ? null : new Longs(from, to);
    }

    private static BigDecimal decimal(Object number) {
        return switch (number) {
            case BigDecimal d -> d;
            case Double d when Double.isNaN(d) || d > 1e19 -> new BigDecimal("1e19");
            case Double d when d < -1e19 -> new BigDecimal("-1e19");
            case Double d -> new BigDecimal(d);
            default -> BigDecimal.valueOf(((Number) number).longValue());
        };
    }

    public static List<Names> names(KeyBounds bounds, int part, Object[] row, Frame frame) {
        if (bounds.parts().size() <= part) {
            return List.of(Names.ALL);
        }
        List<KeyBounds.Span> spans = bounds.parts().get(part).spans();
        if (bounds.parts().get(part).isPoints()) {
            return points(spans, row, frame);
        }
        List<Names> ranges = new ArrayList<>();
        for (KeyBounds.Span span : spans) {
            Names range = names(span, row, frame);
            if (range != null) {
                ranges.add(range);
            }
        }
        if (ranges.size() < 2) {
            return ranges;
        }
        ranges.sort((a, b) -> compareStarts(a.from, b.from));
        List<Names> merged = new ArrayList<>();
        for (Names range : ranges) {
            Names last = merged.isEmpty() ? null : merged.getLast();
            boolean overlaps = last != null && (last.to == null || range.from == null
                    || range.from.compareTo(last.to) <= 0);
            if (overlaps) {
                FileName to = last.to == null || range.to == null
                        ? null
                        : last.to.compareTo(range.to) >= 0 ? last.to : range.to;
                merged.set(merged.size() - 1, new Names(last.from, to, null));
            } else {
                merged.add(range);
            }
        }
        return merged;
    }

    /** One range that has all of {@code sorted}. */
    public static Names around(List<Names> sorted) {
        if (sorted.isEmpty()) {
            return Names.ALL;
        }
        Names first = sorted.getFirst();
        return first.point == null
                ? new Names(first.from, sorted.getLast().to, null)
                : new Names(first.point, NameBounds.above(sorted.getLast().point.bytes()), null);
    }

    private static int compareStarts(FileName a, FileName b) {
        return a == null ? b == null ? 0 : -1 : b == null ? 1 : a.compareTo(b);
    }

    private static List<Names> points(List<KeyBounds.Span> spans, Object[] row, Frame frame) {
        if (spans.size() == 1 && !spans.getFirst().several()) {
            Object only = spans.getFirst().low().eval(row, frame);
            FileName name = only == null ? null : nameShownAs((String) only);
            return name == null ? List.of() : List.of(new Names(null, null, name));
        }
        TreeSet<FileName> names = new TreeSet<>();
        for (Object value : values(spans, row, frame)) {
            FileName name = nameShownAs((String) value);
            if (name != null) {
                names.add(name);
            }
        }
        List<Names> points = new ArrayList<>(names.size());
        for (FileName name : names) {
            points.add(new Names(null, null, name));
        }
        return points;
    }

    /** Of spans that are points, without NULLs. */
    private static List<Object> values(List<KeyBounds.Span> spans, Object[] row, Frame frame) {
        List<Object> values = new ArrayList<>();
        for (KeyBounds.Span span : spans) {
            Object value = span.low().eval(row, frame);
            if (span.several()) {
                values.addAll((List<?>) value);
            } else if (value != null) {
                values.add(value);
            }
        }
        return values;
    }

    /** Names of extended attributes, of a part whose spans are points; what SQL shows as none is left out. */
    public static List<XattrName> attributes(KeyBounds bounds, int part, Object[] row, Frame frame) {
        List<XattrName> names = new ArrayList<>();
        for (String text : texts(bounds, part, row, frame)) {
            try {
                XattrName name = XattrName.ofEscaped(text);
                if (name.escaped().equals(text)) {
                    names.add(name);
                }
            } catch (NamespaceException _) {
                // Nothing is called so.
            }
        }
        return names;
    }

    /** The name that SQL shows as exactly this text; null when no name is shown so. */
    public static FileName nameShownAs(String text) {
        try {
            FileName name = FileName.of(TextOrder.bytes(text));
            return name.escaped().equals(text) ? name : null;
        } catch (NamespaceException _) {
            return null;
        }
    }

    private static Names names(KeyBounds.Span span, Object[] row, Frame frame) {
        FileName from = null;
        FileName to = null;
        if (span.low() != null) {
            Object low = span.low().eval(row, frame);
            if (low == null) {
                return null;
            }
            byte[] bytes = span.prefix() ? PathRange.startingWith((String) low).from() : TextOrder.bytes((String) low);
            // Texts with escapes may differ from the name of the same bytes: include it, the residual decides.
            boolean included = span.lowIncluded() || ((String) low).indexOf('\\') >= 0;
            from = included ? NameBounds.ceiling(bytes) : NameBounds.above(bytes);
            if (from == null) {
                return null;
            }
            if (span.prefix()) {
                to = NameBounds.afterPrefix(bytes);
                return new Names(from, to, null);
            }
        }
        if (span.high() != null) {
            Object high = span.high().eval(row, frame);
            if (high == null) {
                return null;
            }
            byte[] bytes = TextOrder.bytes((String) high);
            boolean included = span.highIncluded() || ((String) high).indexOf('\\') >= 0;
            to = included ? NameBounds.above(bytes) : NameBounds.ceiling(bytes);
        }
        return from != null && to != null && from.compareTo(to) >= 0 ? null : new Names(from, to, null);
    }

    /** Returns the names in a part of a path, which is empty or starts with a slash. Returns null if no entry can have one of them. */
    public static List<FileName> namesShownAs(String path, int from, int to) {
        List<FileName> names = new ArrayList<>();
        for (int slash = from; slash < to;) {
            int next = path.indexOf('/', slash + 1, to);
            int end = next < 0 ? to : next;
            FileName name = nameShownAs(path.substring(slash + 1, end));
            if (name == null) {
                return null;
            }
            names.add(name);
            slash = end;
        }
        return names;
    }
}
