package io.nokv.base.glob;

import io.nokv.base.glob.Glob.Syntax;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A set of characters in a {@link Glob}, such as {@code [!a-f[:digit:]]}.
 *
 * @param end the index in the pattern after its closing bracket
 */
record BracketExpression(List<IntPredicate> members, boolean isNegated, int end) implements IntPredicate {
    private static final Pattern CLASS = Pattern.compile("\\[:(\\w+):]");
    private static final Pattern GIT_CLASS = Pattern.compile("\\[:([^]]*):]");
    /** The classes, by their names in a pattern. Each has the name that {@link Pattern} gives it. */
    private static final Map<String, String> CLASSES = Stream
            .of("Alnum", "Alpha", "Blank", "Cntrl", "Digit", "Graph", "Lower", "Print", "Punct", "Space", "Upper",
                    "XDigit")
            .collect(Collectors.toUnmodifiableMap(name -> name.toLowerCase(Locale.ROOT), name -> name));

    /** Returns the set that starts at an index, or null if it is not closed. Its first member may be a bracket. */
    static @Nullable BracketExpression parse(String pattern, int open, Syntax syntax) {
        boolean isNegated = pattern.startsWith("!", open + 1) || pattern.startsWith("^", open + 1);
        BracketExpression set = members(pattern, open + (isNegated ? 2 : 1), isNegated, syntax);
        // An import reads [!] as that character.
        return set == null && syntax == Syntax.IMPORT ? members(pattern, open + 1, false, syntax) : set;
    }

    private static @Nullable BracketExpression members(String pattern, int first, boolean isNegated, Syntax syntax) {
        List<IntPredicate> members = new ArrayList<>();
        Matcher named = (syntax == Syntax.GIT ? GIT_CLASS : CLASS).matcher(pattern);
        int slash = syntax == Syntax.GIT ? pattern.indexOf('/', first) : -1;
        int limit = slash < 0 ? pattern.length() : slash;
        for (int at = first; at < limit;) {
            if (pattern.charAt(at) == ']' && at > first) {
                return new BracketExpression(members, isNegated, at + 1);
            } else if (named.region(at, limit).lookingAt()) {
                members.add(ofClass(named.group(1), syntax));
                at = named.end();
                continue;
            }
            int low = Glob.afterEscape(pattern, at, syntax);
            at = pattern.offsetByCodePoints(low, 1);
            boolean isRange = at + 1 < limit && pattern.charAt(at) == '-' && pattern.charAt(at + 1) != ']';
            int high = isRange ? Glob.afterEscape(pattern, at + 1, syntax) : low;
            at = pattern.offsetByCodePoints(high, 1);
            members.add(ofRange(pattern.codePointAt(low), pattern.codePointAt(high), syntax));
        }
        return null;
    }

    private static IntPredicate ofRange(int low, int high, Syntax syntax) {
        if (high < low && syntax == Syntax.IMPORT) {
            throw new IllegalArgumentException(
                    "the range " + Character.toString(low) + "-" + Character.toString(high) + " is reversed");
        }
        int last = syntax == Syntax.GIT ? Math.max(low, high) : high;
        return c -> low <= c && c <= last;
    }

    private static IntPredicate ofClass(String name, Syntax syntax) {
        if (!CLASSES.containsKey(name)) {
            throw new IllegalArgumentException("the character class " + name + " is unknown");
        }
        Pattern members = Pattern.compile("\\p{" + CLASSES.get(name) + "}",
                syntax == Syntax.GIT ? 0 : Pattern.UNICODE_CHARACTER_CLASS);
        return c -> members.matcher(Character.toString(c)).matches();
    }

    @Override
    public boolean test(int c) {
        for (IntPredicate member : members) {
            if (member.test(c)) {
                return !isNegated;
            }
        }
        return isNegated;
    }
}
