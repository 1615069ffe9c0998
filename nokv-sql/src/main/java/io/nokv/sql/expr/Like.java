package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;

/** LIKE without backtracking blow-up: greedy over the last '%', so at most text times pattern steps. */
public final class Like {
    private static final int ANY_RUN = -1;
    private static final int ANY_ONE = -2;
    /** An escape character at the end. As in PostgreSQL, it is an error only for a text that reaches it. */
    private static final int DANGLING_ESCAPE = -3;
    /** A power of two. */
    private static final int STEPS_PER_TICK = 4096;

    /** A search for the segments of a pattern has no check point, so it is limited to short patterns and texts. */
    private static final int MAX_SEARCHED_LENGTH = 64;

    /** Code points, {@link #ANY_RUN} or {@link #ANY_ONE}. */
    private final int[] pattern;
    private final boolean ignoreCase;
    /** What texts must end with when that is all the pattern asks; else null. */
    private final String suffix;
    /** The required start of the text if the pattern demands nothing else; otherwise null. */
    private final String start;

    /** The texts between the {@code %} of a short pattern without other wildcards; otherwise null. */
    private final String[] segments;

    private Like(int[] pattern, boolean ignoreCase) {
        this.segments = ignoreCase ? null : segments(pattern);
        this.pattern = pattern;
        this.ignoreCase = ignoreCase;
        this.suffix = ignoreCase ? null : suffix(pattern);
        boolean isPlainPrefix = !ignoreCase && isPrefixOnly()
                && java.util.Arrays.stream(pattern).allMatch(c -> c < Character.MIN_SURROGATE);
        this.start = isPlainPrefix ? prefix() : null;
    }

    private static String[] segments(int[] pattern) {
        if (pattern.length > MAX_SEARCHED_LENGTH) {
            return null;
        }
        List<String> segments = new ArrayList<>();
        StringBuilder segment = new StringBuilder();
        for (int c : pattern) {
            if (c == ANY_RUN) {
                segments.add(segment.toString());
                segment.setLength(0);
            } else if (c < 0 || c >= Character.MIN_SURROGATE) {
                return null;
            } else {
                segment.append((char) c);
            }
        }
        segments.add(segment.toString());
        return segments.size() < 2 ? null : segments.toArray(String[]::new);
    }

    private boolean hasSegments(String text) {
        int at = text.startsWith(segments[0]) ? segments[0].length() : -1;
        for (int i = 1; i < segments.length - 1 && at >= 0; i++) {
            int found = text.indexOf(segments[i], at);
            at = found < 0 ? -1 : found + segments[i].length();
        }
        String last = segments[segments.length - 1];
        return at >= 0 && text.length() - at >= last.length() && text.endsWith(last);
    }

    /** Not with characters of two chars: one could be found in the middle of another. */
    private static String suffix(int[] pattern) {
        StringBuilder rest = new StringBuilder();
        for (int i = 1; i < pattern.length; i++) {
            if (pattern[i] < 0 || pattern[i] >= Character.MIN_SURROGATE) {
                return null;
            }
            rest.append((char) pattern[i]);
        }
        return pattern.length > 1 && pattern[0] == ANY_RUN ? rest.toString() : null;
    }

    /** @param escape null or empty: none. 22025 when it is not one character. */
    public static Like of(String pattern, String escape, boolean ignoreCase) {
        boolean escapes = escape != null && !escape.isEmpty();
        if (escapes && escape.codePointCount(0, escape.length()) != 1) {
            throw SqlState.INVALID_ESCAPE.failure("ESCAPE must be a single character, not '" + escape + "'");
        }
        int mark = escapes ? escape.codePointAt(0) : -1;
        int[] points = pattern.codePoints().toArray();
        int[] out = new int[points.length];
        int size = 0;
        for (int i = 0; i < points.length; i++) {
            int c = points[i];
            if (c == mark) {
                i++;
                out[size++] = i == points.length ? DANGLING_ESCAPE : fold(points[i], ignoreCase);
            } else if (c == '%') {
                if (size == 0 || out[size - 1] != ANY_RUN) {
                    out[size++] = ANY_RUN;
                }
            } else {
                out[size++] = c == '_' ? ANY_ONE : fold(c, ignoreCase);
            }
        }
        return new Like(java.util.Arrays.copyOf(out, size), ignoreCase);
    }

    /**
     * Doubles each backslash that does not precede {@code _}, {@code %} or another backslash. With the backslash as the escape character, the
     * result still matches the {@code \xnn} escapes of file names.
     */
    public static String quoteLoneBackslashes(String pattern) {
        if (pattern.indexOf('\\') < 0) {
            return pattern;
        }
        StringBuilder quoted = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            quoted.append(pattern.charAt(i));
            if (pattern.charAt(i) == '\\') {
                boolean escapes = i + 1 < pattern.length() && "_%\\".indexOf(pattern.charAt(i + 1)) >= 0;
                quoted.append(escapes ? pattern.charAt(++i) : '\\');
            }
        }
        return quoted.toString();
    }

    /** Returns whether the only wildcard is a final {@code %}. */
    public boolean isPrefix() {
        return java.util.Arrays.stream(pattern).filter(c -> c < 0).count() == 1
                && pattern[pattern.length - 1] == ANY_RUN;
    }

    /** The text before the first wildcard. */
    public String prefix() {
        StringBuilder prefix = new StringBuilder();
        for (int c : pattern) {
            if (c < 0) {
                break;
            }
            prefix.appendCodePoint(c);
        }
        return prefix.toString();
    }

    /** Whether the pattern is its prefix and one '%': then the prefix alone decides. */
    public boolean isPrefixOnly() {
        return pattern.length > 0 && pattern[pattern.length - 1] == ANY_RUN
                && prefix().codePointCount(0, prefix().length()) == pattern.length - 1;
    }

    /** What texts must end with when that is all the pattern asks; else null. */
    public String suffix() {
        return suffix;
    }

    /** Whether there is no wildcard: then it is an equality. */
    public boolean isExact() {
        return prefix().codePointCount(0, prefix().length()) == pattern.length;
    }

    /** @param checkPoint called every few thousand steps; may throw */
    public boolean matches(String text, Runnable checkPoint) {
        if (start != null) {
            return text.startsWith(start);
        }
        if (suffix != null) {
            return text.endsWith(suffix);
        }
        if (segments != null && text.length() <= STEPS_PER_TICK) {
            return hasSegments(text);
        }
        int steps = 0;
        int t = 0;
        int p = 0;
        int resumeText = -1;
        int resumePattern = -1;
        while (t < text.length()) {
            if ((++steps & STEPS_PER_TICK - 1) == 0) {
                checkPoint.run();
            }
            int c = text.codePointAt(t);
            int width = Character.charCount(c);
            if (p < pattern.length && pattern[p] == ANY_RUN) {
                resumePattern = ++p;
                resumeText = t;
            } else if (p < pattern.length && (pattern[p] == ANY_ONE || pattern[p] == fold(c, ignoreCase))) {
                p++;
                t += width;
            } else if (p < pattern.length && pattern[p] == DANGLING_ESCAPE) {
                throw SqlState.INVALID_ESCAPE.failure("LIKE pattern must not end with its escape character");
            } else if (resumePattern >= 0) {
                p = resumePattern;
                resumeText += Character.charCount(text.codePointAt(resumeText));
                t = resumeText;
            } else {
                return false;
            }
        }
        while (p < pattern.length && pattern[p] == ANY_RUN) {
            p++;
        }
        return p == pattern.length;
    }

    private static int fold(int c, boolean ignoreCase) {
        return ignoreCase ? Character.toLowerCase(Character.toUpperCase(c)) : c;
    }
}
