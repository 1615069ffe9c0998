package io.nokv.sql.regex;

import com.google.re2j.Pattern;
import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** The character classes of PostgreSQL's built-in locale C.UTF-8. */
final class CharacterClasses {
    private static final int ASCII = 128;

    private CharacterClasses() {}

    static boolean isWord(int c) {
        return c == '_' || (c >= '0' && c <= '9') || Character.isAlphabetic(c);
    }

    /** Returns the class that {@code [:name:]} or {@code [:^name:]} means. */
    static IntPredicate named(String name, boolean ignoresCase) {
        if (name.startsWith("^")) {
            return named(name.substring(1), ignoresCase).negate();
        }
        return switch (name) {
            case "alpha" -> Character::isAlphabetic;
            case "upper" -> ignoresCase ? Character::isAlphabetic : Character::isUpperCase;
            case "lower" -> ignoresCase ? Character::isAlphabetic : Character::isLowerCase;
            case "alnum" -> c -> c != '_' && isWord(c);
            case "word" -> CharacterClasses::isWord;
            case "space" -> c -> (c >= '\t' && c <= '\r') || c == 0x85 || Character.isSpaceChar(c);
            case "cntrl" -> Character::isISOControl;
            case "graph" -> c -> Character.isDefined(c) && !Character.isISOControl(c) && !Character.isSpaceChar(c);
            case "print" -> named("graph", false).or(c -> Character.getType(c) == Character.SPACE_SEPARATOR);
            case "punct" -> c -> Character.getType(c) >= Character.DASH_PUNCTUATION && !Character.isAlphabetic(c);
            case "digit" -> range('0', '9', false);
            default -> ofRe2("[[:" + name + ":]]", false);
        };
    }

    /** Returns a class as RE2 defines it, such as {@code \p{Greek}}. */
    static IntPredicate ofRe2(String written, boolean ignoresCase) {
        Pattern pattern = Pattern.compile(written, ignoresCase ? Pattern.CASE_INSENSITIVE : 0);
        BitSet ascii = new BitSet(ASCII);
        IntStream.range(0, ASCII).filter(c -> pattern.matches(Character.toString(c))).forEach(ascii::set);
        return c -> c < ASCII ? ascii.get(c) : pattern.matches(Character.toString(c));
    }

    static IntPredicate range(int first, int last, boolean ignoresCase) {
        IntPredicate exact = c -> c >= first && c <= last;
        if (!ignoresCase) {
            return exact;
        }
        if (first == last) {
            int lower = Character.toLowerCase(first);
            int upper = Character.toUpperCase(first);
            return c -> c == first || c == lower || c == upper;
        }
        return c -> {
            int lower = Character.toLowerCase(c);
            int upper = Character.toUpperCase(c);
            return exact.test(c) || (exact.test(lower) && Character.toUpperCase(lower) == c)
                    || (exact.test(upper) && Character.toLowerCase(upper) == c);
        };
    }
}
