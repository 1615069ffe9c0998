package io.nokv.sql.regex;

import java.util.List;
import java.util.function.IntPredicate;

/** A node of a parsed regular expression. */
sealed interface Term {
    int UNBOUNDED = -1;
    /** The trait of a term that prefers its longest match. */
    int LONGER = 1;
    int SHORTER = 2;
    /** The trait of a term that contains both preferences. */
    int MIXED = 4;
    int CAPTURES = 8;
    int PREFERENCE = LONGER | SHORTER;

    /** Returns the bits of {@link #LONGER}, {@link #SHORTER}, {@link #MIXED} and {@link #CAPTURES}. */
    default int traits() {
        return 0;
    }

    /** Returns the traits of two terms in a row. The first preference wins. */
    static int combine(int first, int second) {
        int both = first | second;
        return (both & PREFERENCE) == PREFERENCE ? (both & ~PREFERENCE) | MIXED | (first & PREFERENCE) : both;
    }

    /** A single character. */
    record Symbol(IntPredicate accepts) implements Term {}

    record Sequence(List<Term> items, int traits) implements Term {}

    record Choice(List<Term> branches, int traits) implements Term {}

    record Group(Term body, int number, int traits) implements Term {}

    record Repeat(Term body, int min, int max, int traits) implements Term {}

    /** A condition on a position between two characters. */
    enum Anchor implements Term {
        TEXT_START, TEXT_END, LINE_START, LINE_END, BOUNDARY, NO_BOUNDARY;

        boolean holds(String text, int at) {
            return switch (this) {
                case TEXT_START -> at == 0;
                case TEXT_END -> at == text.length();
                case LINE_START -> at == 0 || text.charAt(at - 1) == '\n';
                case LINE_END -> at == text.length() || text.charAt(at) == '\n';
                case BOUNDARY -> (at > 0 && CharacterClasses.isWord(text.codePointBefore(at))) != (at < text.length()
                        && CharacterClasses.isWord(text.codePointAt(at)));
                case NO_BOUNDARY -> !BOUNDARY.holds(text, at);
            };
        }
    }
}
