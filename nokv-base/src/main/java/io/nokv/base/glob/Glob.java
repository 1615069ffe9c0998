package io.nokv.base.glob;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** A shell pattern for a name or a relative path. Immutable. */
public final class Glob {
    /** The released forms of patterns. All have {@code *}, {@code ?} and bracket expressions with classes such as {@code [:digit:]}. */
    public enum Syntax {
        /** One name of a pattern of {@code path_matches}. A backslash is an ordinary character, because names show invalid bytes with it. */
        SQL,
        /** An exclusion of an import. A backslash escapes, and two stars cross slashes wherever they are. */
        IMPORT,
        /** A line of an ignore file. A backslash escapes, classes have only ASCII, and two stars cross slashes only as a whole name. */
        GIT
    }

    private enum Kind {
        LITERAL, SET,
        /** Any characters of one name. */
        STAR,
        /** Any characters. */
        ANY_PATH,
        /** Any number of names, each with its slash. */
        DIRECTORIES
    }

    private record Element(Kind kind, int literal, IntPredicate set) {
        Element(Kind kind) {
            this(kind, 0, _ -> true);
        }

        boolean accepts(int c) {
            return kind == Kind.LITERAL ? c == literal : c != '/' && set.test(c);
        }
    }

    private final Element[] elements;
    /** The text with which every match ends. It rules out most names without any backtracking. */
    private final String suffix;

    /**
     * Compiles a pattern.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public Glob(String pattern, Syntax syntax) {
        List<Element> parsed = new ArrayList<>();
        for (int at = 0; at < pattern.length();) {
            at = parse(pattern, at, syntax, parsed);
        }
        this.elements = parsed.toArray(Element[]::new);
        int[] last = parsed.reversed().stream().takeWhile(each -> each.kind == Kind.LITERAL).toList().reversed()
                .stream()
                .mapToInt(Element::literal).toArray();
        this.suffix = new String(last, 0, last.length);
    }

    /** Adds the element at an index, and returns the index after it. */
    private static int parse(String pattern, int at, Syntax syntax, List<Element> into) {
        return switch (pattern.charAt(at)) {
            case '*' -> {
                int end = at;
                while (pattern.startsWith("*", end)) {
                    end++;
                }
                boolean isDouble = end - at > 1;
                boolean startsName = at == 0 || pattern.charAt(at - 1) == '/';
                if (isDouble && startsName && pattern.startsWith("/", end)) {
                    into.add(new Element(Kind.DIRECTORIES));
                    yield end + 1;
                }
                boolean crosses = isDouble && (syntax == Syntax.IMPORT || (startsName && end == pattern.length()));
                into.add(new Element(crosses ? Kind.ANY_PATH : Kind.STAR));
                yield end;
            }
            case '?' -> {
                into.add(new Element(Kind.SET));
                yield at + 1;
            }
            case '[' -> {
                BracketExpression set = BracketExpression.parse(pattern, at, syntax);
                if (set == null) {
                    throw new IllegalArgumentException("a bracket is not closed; write \\[ for the character");
                }
                into.add(new Element(Kind.SET, 0, set));
                yield set.end();
            }
            default -> {
                int start = afterEscape(pattern, at, syntax);
                into.add(new Element(Kind.LITERAL, pattern.codePointAt(start), _ -> false));
                yield pattern.offsetByCodePoints(start, 1);
            }
        };
    }

    /** Returns the index of the character that is written at an index. */
    static int afterEscape(String pattern, int at, Syntax syntax) {
        if (syntax == Syntax.SQL || pattern.charAt(at) != '\\') {
            return at;
        } else if (syntax == Syntax.GIT && (at + 1 == pattern.length() || pattern.charAt(at + 1) == '/')) {
            throw new IllegalArgumentException("a name ends with a backslash");
        }
        return Math.min(at + 1, pattern.length() - 1);
    }

    /** Returns the index of the bracket that closes the one at {@code open}, or -1. */
    public static int closingBracket(String pattern, int open, Syntax syntax) {
        BracketExpression set = BracketExpression.parse(pattern, open, syntax);
        return set == null ? -1 : set.end() - 1;
    }

    /** Returns a text with which every match starts. It ends before any backslash. */
    public String prefix() {
        StringBuilder text = new StringBuilder();
        Stream.of(elements).takeWhile(each -> each.kind == Kind.LITERAL && each.literal != '\\')
                .forEach(each -> text.appendCodePoint(each.literal));
        return text.toString();
    }

    /**
     * Returns whether the pattern matches a whole text. After a mismatch, only the last star takes more characters, and then the last wildcard that crosses
     * slashes. These can match whatever earlier ones could, so the time is not exponential.
     */
    public boolean matches(String text) {
        if (!text.endsWith(suffix)) {
            return false;
        }
        int star = -1;
        int afterStar = 0;
        int crossing = -1;
        int afterCrossing = 0;
        for (int next = 0, at = 0; next < elements.length || at < text.length();) {
            Element element = next < elements.length ? elements[next] : null;
            int c = at < text.length() ? text.codePointAt(at) : -1;
            if (element != null && element.kind == Kind.STAR) {
                star = next++;
                afterStar = at;
            } else if (element != null && (element.kind == Kind.ANY_PATH || element.kind == Kind.DIRECTORIES)) {
                star = -1;
                crossing = next++;
                afterCrossing = at;
            } else if (element != null && c >= 0 && element.accepts(c)) {
                next++;
                at += Character.charCount(c);
            } else if (star >= 0 && afterStar < text.length() && text.charAt(afterStar) != '/') {
                next = star + 1;
                afterStar += Character.charCount(text.codePointAt(afterStar));
                at = afterStar;
            } else if (crossing >= 0 && afterCrossing < text.length()) {
                next = crossing;
                at = elements[crossing].kind == Kind.ANY_PATH
                        ? text.offsetByCodePoints(afterCrossing, 1)
                        : text.indexOf('/', afterCrossing) + 1;
                if (at == 0) {
                    return false;
                }
            } else {
                return false;
            }
        }
        return true;
    }
}
