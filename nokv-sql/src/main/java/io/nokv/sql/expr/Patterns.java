package io.nokv.sql.expr;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.regex.Automaton;
import io.nokv.sql.regex.Matches;
import io.nokv.sql.regex.Re2Matches;
import io.nokv.sql.type.Dialect;
import java.lang.ref.SoftReference;
import java.util.function.BiFunction;

/**
 * Regular expressions, matched in time that is linear in the text whatever the pattern is. Their syntax is that of RE2,
 * which is PostgreSQL's without references back to groups and without looking around.
 */
public final class Patterns {
    private static final int MAX_PATTERN_CHARS = 1000;
    /** The escaped characters that mean the same in SIMILAR TO as in a regular expression, and that quoting would not escape. */
    private static final String ESCAPES = "dDsSwWfnrt-";

    /** A class up to the end of an element such as {@code [=a=]} or {@code [.a.]}, where RE2 would end the class. */
    private static final Pattern COLLATING_ELEMENT = Pattern.compile("(?s)\\[(.*[^\\\\])?\\[(=.+=|\\..+\\.)\\]");

    /** The pattern compiled last: mostly it is a literal, and every row has the same. One for each expression. */
    public static final class Cache {
        /** A short pattern with nested counts takes megabytes, to which no budget applies, so the garbage collector may drop it. */
        private volatile SoftReference<Compiled> last = new SoftReference<>(null);

        private final Dialect dialect;

        public Cache(Dialect dialect) {
            this.dialect = dialect;
        }

        public Matches matches(MatchContext context, String text, String pattern, String flags) {
            Compiled known = last.get();
            boolean usesRe2 = context.usesRe2();
            if (known == null || known.usesRe2 != usesRe2 || !known.pattern.equals(pattern)
                    || !known.flags.equals(flags)) {
                known = new Compiled(pattern, flags, usesRe2, compile(pattern, flags, dialect, usesRe2));
                last = new SoftReference<>(known);
            }
            return known.compiled.apply(text, context::tick);
        }
    }

    private record Compiled(String pattern, String flags, boolean usesRe2,
            BiFunction<String, Runnable, Matches> compiled) {}

    private Patterns() {}

    /** @param flags letters of PostgreSQL: i, c, n, s; g is the caller's */
    private static BiFunction<String, Runnable, Matches> compile(String pattern, String flags, Dialect dialect,
            boolean usesRe2) {
        if (pattern.length() > MAX_PATTERN_CHARS) {
            throw SqlState.LIMIT_EXCEEDED
                    .failure("regular expression exceeds the limit of " + MAX_PATTERN_CHARS + " characters");
        }
        // PostgreSQL takes the longest match, unless a quantifier is not greedy.
        boolean isLazy = usesRe2 ? pattern.matches("(?s).*[*+?}]\\?.*") : hasLazyQuantifier(pattern);
        int options = Pattern.DOTALL | (isLazy ? 0 : Pattern.LONGEST_MATCH);
        for (char flag : flags.toCharArray()) {
            options = switch (flag) {
                case 'i' -> options | Pattern.CASE_INSENSITIVE;
                case 'c' -> options & ~Pattern.CASE_INSENSITIVE;
                case 'n' -> (options | Pattern.MULTILINE) & ~Pattern.DOTALL;
                case 's' -> (options & ~Pattern.MULTILINE) | Pattern.DOTALL;
                case 'g' -> options;
                default -> throw SqlState.INVALID_PARAMETER
                        .failure("invalid regular expression option: '" + flag + "'").withHint("use c, g, i, n or s");
            };
        }
        try {
            // RE2 checks the syntax for both dialects.
            Pattern checked = Pattern
                    .compile(usesRe2 ? pattern : translateClasses(pattern, (options & Pattern.DOTALL) == 0), options);
            return dialect == Dialect.POSTGRESQL && !usesRe2
                    ? new Automaton(pattern, options)::matches
                    : (text, tick) -> Re2Matches.of(checked, text, tick);
        } catch (PatternSyntaxException e) {
            throw SqlState.INVALID_REGULAR_EXPRESSION
                    .failure("invalid regular expression '" + pattern + "': " + e.getDescription());
        }
    }

    /** Rewrites the character classes that RE2 would read differently from PostgreSQL. */
    private static String translateClasses(String pattern, boolean stopsAtNewline) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < pattern.length();) {
            int end = switch (pattern.charAt(i)) {
                case '\\' -> pattern.startsWith("\\Q", i) ? (pattern + "\\E").indexOf("\\E", i) + 1 : i + 1;
                case '[' -> endOfClass(pattern, i, '\\');
                default -> i;
            };
            String part = pattern.substring(i, Math.min(end + 1, pattern.length()));
            if (COLLATING_ELEMENT.matches(part)) {
                throw SqlState.INVALID_REGULAR_EXPRESSION.failure("invalid regular expression '" + pattern
                        + "': equivalence classes and collating elements are not supported")
                        .withHint("write the character itself");
            }
            if (stopsAtNewline && part.startsWith("[^")) {
                // These two characters are literal only at the start of a class.
                part = "[^\\n" + (part.startsWith("[^]") || part.startsWith("[^-") ? "\\" : "") + part.substring(2);
            }
            out.append(part);
            i = end + 1;
        }
        return out.toString();
    }

    private static boolean hasLazyQuantifier(String pattern) {
        for (int i = 0; i < pattern.length() - 1; i++) {
            char c = pattern.charAt(i);
            if (c == '\\') {
                i++;
            } else if (c == '[') {
                i = endOfClass(pattern, i, '\\');
            } else if ("*+?}".indexOf(c) >= 0 && pattern.charAt(i + 1) == '?') {
                return true;
            }
        }
        return false;
    }

    /** Returns the index of the bracket that closes the character class at {@code open}, or an index beyond the pattern. */
    private static int endOfClass(String pattern, int open, int escape) {
        int first = open + (pattern.startsWith("[^", open) ? 2 : 1);
        int i = first;
        boolean inName = false;
        while (i < pattern.length() && (i == first || inName || pattern.charAt(i) != ']')) {
            inName = pattern.startsWith("[:", i)
                    ? i + 2 < pattern.length() && Character.isLetter(pattern.charAt(i + 2))
                    : inName && pattern.charAt(i) != ']';
            i += pattern.codePointAt(i) == escape ? Character.charCount(escape) + 1 : 1;
        }
        return i;
    }

    public static boolean isFound(Cache cache, MatchContext context, String text, String pattern, String flags) {
        return cache.matches(context, text, pattern, flags).exists();
    }

    /** The first match, or all with the flag g. In the replacement \1 to \9 are groups and \& is the match. */
    public static String replace(Cache cache, MatchContext context, String text, String pattern, String replacement,
            String flags) {
        Matches matcher = cache.matches(context, text, pattern, flags);
        boolean all = flags.indexOf('g') >= 0;
        StringBuilder out = new StringBuilder();
        int copied = 0;
        while (matcher.find()) {
            out.append(text, copied, matcher.start());
            append(out, matcher, replacement);
            copied = matcher.end();
            if (out.length() > Texts.MAX_CHARS) {
                throw Texts.tooLong();
            }
            if (!all) {
                break;
            }
        }
        return out.append(text, copied, text.length()).toString();
    }

    private static void append(StringBuilder out, Matches matcher, String replacement) {
        for (int i = 0; i < replacement.length() && out.length() <= Texts.MAX_CHARS; i++) {
            char c = replacement.charAt(i);
            if (c != '\\' || ++i == replacement.length()) {
                out.append(c);
                continue;
            }
            char escaped = replacement.charAt(i);
            int group = escaped == '&' ? 0 : escaped >= '1' && escaped <= '9' ? escaped - '0' : -1;
            if (group < 0) {
                out.append(escaped == '\\' ? "\\" : "\\" + escaped);
            } else if (group <= matcher.groupCount() && matcher.group(group) != null) {
                out.append(matcher.group(group));
            }
        }
    }

    /** Returns the first match, or with {@code group} its first group if the pattern has one. Returns null if nothing matches. */
    public static String first(Cache cache, MatchContext context, String text, String pattern, boolean group) {
        Matches matcher = cache.matches(context, text, pattern, "");
        return matcher.find() ? matcher.group(group && matcher.groupCount() > 0 ? 1 : 0) : null;
    }

    /** Returns the position of the first match in characters from 1, or 0. */
    public static int position(Cache cache, MatchContext context, String text, String pattern) {
        Matches matcher = cache.matches(context, text, pattern, "");
        return matcher.find() ? text.codePointCount(0, matcher.start()) + 1 : 0;
    }

    public static int count(Cache cache, MatchContext context, String text, String pattern) {
        Matches matcher = cache.matches(context, text, pattern, "");
        int count = 0;
        while (matcher.find()) {
            count++;
        }
        return count;
    }

    /** The regular expression of a pattern of SIMILAR TO, which must match the whole text. */
    public static String ofSimilar(String pattern, String escape, Dialect dialect) {
        int mark = escape.isEmpty() ? -1 : escape.codePointAt(0);
        StringBuilder out = new StringBuilder("^(?:");
        int classEnd = -1;
        int separators = 0;
        for (int i = 0; i < pattern.length();) {
            int c = pattern.codePointAt(i);
            i += Character.charCount(c);
            if (c == mark && i < pattern.length()) {
                int literal = pattern.codePointAt(i);
                i += Character.charCount(literal);
                if (literal == '"' && i > classEnd && dialect == Dialect.POSTGRESQL) {
                    if (++separators > 2) {
                        throw SqlState.INVALID_REGULAR_EXPRESSION
                                .failure("pattern '" + pattern
                                        + "' has more than two escaped double quotes, which separate its parts")
                                .withHint("to match a double quote, do not escape it");
                    }
                    out.append(")(?:");
                    continue;
                }
                out.append(ESCAPES.indexOf(literal) >= 0
                        ? "\\" + (char) literal
                        : Pattern.quote(Character.toString(literal)));
            } else if (i - 1 <= classEnd) {
                out.append(c == '\\' ? "\\\\" : Character.toString(c));
            } else {
                classEnd = c == '[' ? endOfClass(pattern, i - 1, mark) : -1;
                out.append(switch (c) {
                    case '%' -> ".*";
                    case '_' -> ".";
                    case '.', '^', '$', '\\' -> "\\" + (char) c;
                    default -> Character.toString(c);
                });
            }
        }
        return out.append(")$").toString();
    }
}
