package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;

/** Functions on text; positions count characters (code points) from 1. */
public final class Texts {
    /** No function makes a longer text. */
    public static final int MAX_CHARS = 1 << 20;
    /** Characters that are looked through faster than a set of them is made. */
    private static final int FEW = 32;

    /** More than any text is long: what is beyond it counts no further. */
    private static final long MAX_COUNT = Integer.MAX_VALUE;

    private Texts() {}

    public static RuntimeException tooLong() {
        return SqlState.LIMIT_EXCEEDED.failure("text exceeds the limit of " + MAX_CHARS + " characters");
    }

    /** Of text or bytes, as SQL has it: positions before the start count. */
    public static Object substring(Object value, long from, long length) {
        if (length < 0) {
            throw SqlState.INVALID_PARAMETER
                    .failure("the length argument of SUBSTRING must not be negative: " + length);
        }
        int size = length(value);
        long end = length > Long.MAX_VALUE - Math.max(0, from) ? Long.MAX_VALUE : from + length;
        int start = (int) Math.clamp(from - 1, 0L, size);
        int stop = (int) Math.clamp(end - 1, start, (long) size);
        if (value instanceof byte[] bytes) {
            return Arrays.copyOfRange(bytes, start, stop);
        }
        String text = (String) value;
        int first = text.offsetByCodePoints(0, start);
        return text.substring(first, text.offsetByCodePoints(first, stop - start));
    }

    /** The first characters; of a negative count, all but the last. */
    public static Object left(Object value, long count) {
        return substring(value, 1, count >= 0 ? count : Math.max(0, length(value) + Math.max(count, -MAX_COUNT)));
    }

    /** The last characters; of a negative count, all but the first. */
    public static Object right(Object value, long count) {
        long skipped = count < 0 ? Math.min(-Math.max(count, -MAX_COUNT), MAX_COUNT) : length(value) - count;
        return substring(value, Math.max(0, skipped) + 1, Long.MAX_VALUE);
    }

    public static int length(Object value) {
        return value instanceof byte[] bytes
                ? bytes.length
                : ((String) value).codePointCount(0, ((String) value).length());
    }

    /** OVERLAY(text, with, from [, length]). */
    public static Object overlay(Object[] v) {
        String with = (String) v[1];
        long from = ((Number) v[2]).longValue();
        long length = v.length > 3 ? ((Number) v[3]).longValue() : with.codePointCount(0, with.length());
        if (from < 1) {
            throw SqlState.INVALID_PARAMETER.failure("the start position of OVERLAY must be at least 1, not " + from);
        }
        return bounded(substring(v[0], 1, from - 1) + with + substring(v[0], from + length, Long.MAX_VALUE));
    }

    /** 54000 when it is longer than texts may be. */
    public static String bounded(String text) {
        if (text.length() > MAX_CHARS) {
            throw tooLong();
        }
        return text;
    }

    /** Makes nothing that is longer than texts may be, not even for a moment. */
    public static String replace(String text, String what, String with) {
        int at = what.isEmpty() ? -1 : TextSearch.indexOf(text, what, 0);
        if (at < 0) {
            return text;
        }
        StringBuilder out = new StringBuilder();
        int from = 0;
        for (; at >= 0; at = TextSearch.indexOf(text, what, from)) {
            append(append(out, text, from, at), with, 0, with.length());
            from = at + what.length();
        }
        return append(out, text, from, text.length()).toString();
    }

    public static StringBuilder append(StringBuilder out, String text, int from, int to) {
        if (out.length() + (to - from) > MAX_CHARS) {
            throw tooLong();
        }
        return out.append(text, from, to);
    }

    public static Integer position(String what, String text, long from) {
        if (from < 1 || from > text.codePointCount(0, text.length()) + 1L) {
            return 0;
        }
        int at = TextSearch.indexOf(text, what, text.offsetByCodePoints(0, (int) from - 1));
        return at < 0 ? 0 : text.codePointCount(0, at) + 1;
    }

    private static IntPredicate among(String set) {
        if (set.length() <= FEW) {
            return c -> set.indexOf(c) >= 0;
        }
        BitSet points = new BitSet();
        set.codePoints().forEach(points::set);
        return points::get;
    }

    /** Without the characters of {@code set} at its ends. */
    public static String trim(String text, String set, boolean leading, boolean trailing) {
        IntPredicate among = among(set);
        int start = 0;
        int end = text.length();
        while (leading && start < end && among.test(text.codePointAt(start))) {
            start += Character.charCount(text.codePointAt(start));
        }
        while (trailing && end > start && among.test(text.codePointBefore(end))) {
            end -= Character.charCount(text.codePointBefore(end));
        }
        return text.substring(start, end);
    }

    /** The n-th part, or, of a negative n, the n-th from the end. */
    public static String splitPart(String text, String delimiter, long n) {
        if (n == 0) {
            throw SqlState.INVALID_PARAMETER.failure(
                    "the field position of SPLIT_PART must not be 0")
                    .withHint("use 1 for the first field or -1 for the last");
        }
        if (delimiter.isEmpty()) {
            return n == 1 || n == -1 ? text : "";
        }
        if (n < 0) {
            return splitFromEnd(text, delimiter, n);
        }
        int from = 0;
        for (long part = 1;; part++) {
            int end = TextSearch.indexOf(text, delimiter, from);
            if (part == n) {
                return text.substring(from, end < 0 ? text.length() : end);
            }
            if (end < 0) {
                return "";
            }
            from = end + delimiter.length();
        }
    }

    /** Parts are those that are found from the start, which matters for a delimiter that overlaps itself. */
    private static String splitFromEnd(String text, String delimiter, long n) {
        long parts = 1;
        for (int at = TextSearch.indexOf(text, delimiter, 0); at >= 0; at = TextSearch.indexOf(text, delimiter,
                at + delimiter.length())) {
            parts++;
        }
        return n < -parts ? "" : splitPart(text, delimiter, parts + 1 + n);
    }
}
