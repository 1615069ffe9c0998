package io.nokv.sql.regex;

import com.google.re2j.Pattern;
import io.nokv.sql.regex.Term.Anchor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/** The parser for a pattern that RE2 has accepted, and that therefore has no syntax error. */
final class TermParser {
    private static final java.util.regex.Pattern BOUNDS = java.util.regex.Pattern
            .compile("\\{(0|[1-9]\\d{0,3})(,(0|[1-9]\\d{0,3})?)?}");
    /** The option {@code (?U)}, which swaps greedy and lazy quantifiers. */
    private static final int SWAPPED = 1 << 16;

    private final String pattern;
    private int options;
    private int at;
    private int groups;

    /** Creates a parser with the options of RE2's {@link Pattern}. */
    TermParser(String pattern, int options) {
        this.pattern = pattern;
        this.options = options;
    }

    int groups() {
        return groups;
    }

    private boolean has(int option) {
        return (options & option) != 0;
    }

    private boolean accept(String text) {
        boolean found = pattern.startsWith(text, at);
        at += found ? text.length() : 0;
        return found;
    }

    private int next() {
        int c = pattern.codePointAt(at);
        at += Character.charCount(c);
        return c;
    }

    /** Returns the text before a delimiter or the end, and skips both. */
    private String until(String delimiter) {
        String text = pattern.substring(at, (pattern + delimiter).indexOf(delimiter, at));
        at += text.length() + delimiter.length();
        return text;
    }

    Term choice() {
        List<Term> branches = new ArrayList<>();
        do {
            List<Term> items = new ArrayList<>();
            while (at < pattern.length() && "|)".indexOf(pattern.charAt(at)) < 0) {
                if (items.isEmpty() || !quantify(items)) {
                    addAtom(items);
                }
            }
            branches.add(new Term.Sequence(items, traits(0, items)));
        } while (accept("|"));
        return branches.size() == 1 ? branches.getFirst() : new Term.Choice(branches, traits(Term.LONGER, branches));
    }

    private static int traits(int first, List<Term> terms) {
        return terms.stream().mapToInt(Term::traits).reduce(first, Term::combine);
    }

    /** Applies a quantifier to the last item. Returns false if none follows. */
    private boolean quantify(List<Term> items) {
        char symbol = pattern.charAt(at);
        Matcher bounds = BOUNDS.matcher(pattern).region(at, pattern.length());
        int min = symbol == '+' ? 1 : 0;
        int max = symbol == '?' ? 1 : Term.UNBOUNDED;
        boolean isExact = false;
        if (bounds.lookingAt()) {
            at = bounds.end();
            isExact = bounds.group(2) == null;
            min = Integer.parseInt(bounds.group(1));
            max = isExact ? min : bounds.group(3) == null ? Term.UNBOUNDED : Integer.parseInt(bounds.group(3));
        } else if (!accept("*") && !accept("+") && !accept("?")) {
            return false;
        }
        int preference = accept("?") == has(SWAPPED) ? Term.LONGER : Term.SHORTER;
        Term body = items.removeLast();
        items.add(
                new Term.Repeat(body, min, max, max == 0 ? 0 : Term.combine(isExact ? 0 : preference, body.traits())));
        return true;
    }

    private void addAtom(List<Term> items) {
        if (accept("(")) {
            addGroup(items);
        } else if (accept("\\Q")) {
            until("\\E").codePoints().forEach(c -> items.add(new Term.Symbol(range(c, c))));
        } else if (accept("^")) {
            items.add(has(Pattern.MULTILINE) ? Anchor.LINE_START : Anchor.TEXT_START);
        } else if (accept("$")) {
            items.add(has(Pattern.MULTILINE) ? Anchor.LINE_END : Anchor.TEXT_END);
        } else if (accept("\\A")) {
            items.add(Anchor.TEXT_START);
        } else if (accept("\\z")) {
            items.add(Anchor.TEXT_END);
        } else if (accept("\\b")) {
            items.add(Anchor.BOUNDARY);
        } else if (accept("\\B")) {
            items.add(Anchor.NO_BOUNDARY);
        } else if (accept(".")) {
            items.add(new Term.Symbol(has(Pattern.DOTALL) ? _ -> true : c -> c != '\n'));
        } else {
            items.add(new Term.Symbol(accept("[") ? brackets() : member(false)));
        }
    }

    private void addGroup(List<Term> items) {
        int outer = options;
        boolean captures = true;
        if (accept("?P<") || accept("?<")) {
            var _ = until(">");
        } else if (accept("?")) {
            captures = false;
            readOptions();
            if (next() == ')') {
                // The options apply to the rest of the enclosing group.
                return;
            }
        }
        int number = captures ? ++groups : 0;
        Term body = choice();
        at++;
        options = outer;
        items.add(captures ? new Term.Group(body, number, body.traits() | Term.CAPTURES) : body);
    }

    private void readOptions() {
        int set = 0;
        int cleared = 0;
        boolean clears = false;
        while (":)".indexOf(pattern.charAt(at)) < 0) {
            clears |= accept("-");
            int option = switch (next()) {
                case 'i' -> Pattern.CASE_INSENSITIVE;
                case 'm' -> Pattern.MULTILINE;
                case 's' -> Pattern.DOTALL;
                default -> SWAPPED;
            };
            set |= clears ? 0 : option;
            cleared |= clears ? option : 0;
        }
        if ((set & Pattern.MULTILINE) != 0) {
            // In PostgreSQL, (?m) also stops a dot at the end of a line.
            options &= ~Pattern.DOTALL;
        }
        options = (options | set) & ~cleared;
    }

    private IntPredicate brackets() {
        boolean negated = accept("^");
        List<IntPredicate> members = new ArrayList<>();
        if (negated && !has(Pattern.DOTALL)) {
            members.add(c -> c == '\n');
        }
        do {
            members.add(pattern.indexOf(":]", at + 2) >= 0 && accept("[:")
                    ? CharacterClasses.named(until(":]"), has(Pattern.CASE_INSENSITIVE))
                    : member(true));
        } while (!accept("]"));
        return c -> {
            for (IntPredicate member : members) {
                if (member.test(c)) {
                    return !negated;
                }
            }
            return negated;
        };
    }

    private IntPredicate member(boolean mayBeRange) {
        IntPredicate escaped = escapedClass();
        if (escaped != null) {
            return escaped;
        }
        int first = character();
        return range(first, mayBeRange && !pattern.startsWith("-]", at) && accept("-") ? character() : first);
    }

    private IntPredicate range(int first, int last) {
        return CharacterClasses.range(first, last, has(Pattern.CASE_INSENSITIVE));
    }

    private @Nullable IntPredicate escapedClass() {
        int start = at;
        if (accept("\\p") || accept("\\P")) {
            at = (accept("{") ? pattern.indexOf('}', at) : at) + 1;
            return CharacterClasses.ofRe2(pattern.substring(start, at), has(Pattern.CASE_INSENSITIVE));
        }
        int letter = pattern.charAt(at) == '\\' ? "dswDSW".indexOf(pattern.charAt(at + 1)) : -1;
        if (letter < 0) {
            return null;
        }
        at += 2;
        return CharacterClasses.named(List.of("digit", "space", "word", "^digit", "^space", "^word").get(letter),
                false);
    }

    private int character() {
        if (accept("\\x")) {
            return accept("{") ? Integer.parseInt(until("}"), 16) : digits(16, 7);
        }
        if (!accept("\\")) {
            return next();
        }
        if (isDigit(8)) {
            return digits(8, 3);
        }
        int c = next();
        int control = "afnrtv".indexOf(c);
        return control < 0 ? c : "\7\f\n\r\t\13".charAt(control);
    }

    private boolean isDigit(int radix) {
        return at < pattern.length() && pattern.charAt(at) <= 'f' && Character.digit(pattern.charAt(at), radix) >= 0;
    }

    private int digits(int radix, int maxCount) {
        int start = at;
        while (at - start < maxCount && isDigit(radix)) {
            at++;
        }
        return Integer.parseInt(pattern, start, at, radix);
    }
}
