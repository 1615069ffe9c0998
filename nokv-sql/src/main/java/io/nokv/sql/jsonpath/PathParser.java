package io.nokv.sql.jsonpath;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.json.JsonValue.Kind;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.jsonpath.Predicates.Condition;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The parser for the text of a path, by recursive descent. */
final class PathParser {
    /** A path with its text and its mode. */
    record Parsed(String text, boolean lax, Path path) {}

    /** Bounds the depth of the recursion. */
    private static final int MAX_CHARS = 1_000;
    private static final String STRING = "\"(?:[^\"\\\\]++|\\\\.)*+\"";
    private static final String WORD = "[\\p{L}_][\\p{L}\\d_]*+";
    private static final Pattern TOKEN = Pattern.compile("\\s*+(\\$?" + STRING + "|\\$?" + WORD
            + "|\\d++(?:\\.\\d++)?(?:[eE][-+]?\\d++)?|[=!<>]=|<>|&&|\\|\\||\\*\\*|\\S)", Pattern.DOTALL);
    private static final Set<String> COMPARISONS = Set.of("==", "!=", "<>", "<", "<=", ">", ">=");

    private final String text;
    private final List<String> tokens = new ArrayList<>();
    private int next;
    private boolean lax;
    private int openFilters;
    private int openSubscripts;

    private PathParser(String text) {
        this.text = text;
        for (Matcher token = TOKEN.matcher(text); token.find();) {
            tokens.add(token.group(1));
        }
    }

    /** Parses a path, or fails with 42601. */
    static Parsed parse(String text) {
        if (text.length() > MAX_CHARS) {
            throw SqlState.LIMIT_EXCEEDED.failure("JSON path exceeds the limit of " + MAX_CHARS + " characters");
        }
        PathParser parser = new PathParser(text);
        parser.lax = parser.accept("lax") || !parser.accept("strict");
        Path path = parser.disjunction();
        if (!parser.peek().isEmpty()) {
            throw parser.error();
        }
        return new Parsed(text, parser.lax, path);
    }

    private String peek() {
        return next < tokens.size() ? tokens.get(next) : "";
    }

    private String take() {
        if (peek().isEmpty()) {
            throw error();
        }
        return tokens.get(next++);
    }

    private boolean accept(String token) {
        boolean found = peek().equalsIgnoreCase(token);
        next += found ? 1 : 0;
        return found;
    }

    private void expect(String token) {
        if (!accept(token)) {
            throw error();
        }
    }

    private SqlFailure error() {
        return SqlState.SYNTAX_ERROR.failure("syntax error at " + (peek().isEmpty() ? "the end" : Casts.shorten(peek()))
                + " of the JSON path '" + Casts.shorten(text) + "'");
    }

    private Condition condition(Path path) {
        if (path instanceof Condition condition) {
            return condition;
        }
        throw error();
    }

    private Path disjunction() {
        Path path = conjunction();
        while (accept("||")) {
            path = Predicates.connect(true, condition(path), condition(conjunction()));
        }
        return path;
    }

    private Path conjunction() {
        Path path = predicate();
        while (accept("&&")) {
            path = Predicates.connect(false, condition(path), condition(predicate()));
        }
        return path;
    }

    private Path predicate() {
        if (accept("!")) {
            return Predicates.not(condition(primary()));
        }
        Path left = sum();
        if (COMPARISONS.contains(peek())) {
            return Predicates.comparison(take(), left, sum());
        }
        if (accept("is")) {
            expect("unknown");
            Condition tested = condition(left);
            return (Condition) (context, current) -> tested.test(context, current) == null;
        }
        if (accept("starts")) {
            expect("with");
            return Predicates.startsWith(left, primary());
        }
        if (!accept("like_regex")) {
            return left;
        }
        String pattern = string();
        String flags = accept("flag") ? string() : "";
        if (!flags.matches("i*")) {
            throw SqlState.NOT_SUPPORTED.failure("like_regex supports only the flag i, not " + Casts.shorten(flags));
        }
        // A dot does not match a line break, but the anchors match only at the ends.
        return Predicates.likeRegex(left, "(?-s)" + pattern, flags);
    }

    private Path sum() {
        Path path = product();
        while (peek().equals("+") || peek().equals("-")) {
            path = Accessors.arithmetic(take(), path, product());
        }
        return path;
    }

    private Path product() {
        Path path = signed();
        while (Set.of("*", "/", "%").contains(peek())) {
            path = Accessors.arithmetic(take(), path, signed());
        }
        return path;
    }

    private Path signed() {
        boolean negated = accept("-");
        return negated || accept("+")
                ? Accessors.then(signed(), Accessors.numeric("2203B", negated ? BigDecimal::negate : BigDecimal::plus))
                : steps(primary());
    }

    private Path steps(Path start) {
        Path path = start;
        // After .** even strict mode ignores the items that lack a member.
        boolean lenient = lax;
        while (true) {
            if (accept("?")) {
                expect("(");
                openFilters++;
                path = Accessors.then(path, Accessors.filter(condition(disjunction())));
                openFilters--;
                expect(")");
            } else if (accept("[")) {
                path = accept("*")
                        ? Accessors.then(path, Accessors.allElements(lenient))
                        : Accessors.subscripted(path, ranges(), lenient);
                expect("]");
            } else if (!accept(".")) {
                return path;
            } else if (accept("**")) {
                if (peek().equals("{")) {
                    throw SqlState.NOT_SUPPORTED.failure("levels after .** in a JSON path are not supported");
                }
                path = Accessors.then(path, Accessors::descendants);
                lenient = true;
            } else {
                path = Accessors.then(path, member(lenient));
            }
        }
    }

    private List<Accessors.Range> ranges() {
        List<Accessors.Range> ranges = new ArrayList<>();
        openSubscripts++;
        do {
            Path from = sum();
            ranges.add(new Accessors.Range(from, accept("to") ? sum() : from));
        } while (accept(","));
        openSubscripts--;
        return ranges;
    }

    private Path member(boolean lenient) {
        if (accept("*")) {
            return Accessors.member(null, lenient);
        }
        if (!peek().matches(WORD)) {
            return Accessors.member(string(), lenient);
        }
        String name = take();
        if (!accept("(")) {
            return Accessors.member(name, lenient);
        }
        Path method = Accessors.method(name, lenient);
        expect(")");
        return method;
    }

    private String string() {
        if (peek().length() < 2 || !peek().startsWith("\"")) {
            throw error();
        }
        return unquoted(take());
    }

    /** Resolves JSON's escapes. Any other character stands for itself after a backslash. */
    private static String unquoted(String quoted) {
        String json = Pattern.compile("\\\\(.)").matcher(quoted).replaceAll(escape -> Matcher
                .quoteReplacement("\"\\bfnrtuvx".contains(escape.group(1)) ? escape.group() : escape.group(1)));
        return (String) Jsonb.parse(json).as(Kind.STRING);
    }

    private Path primary() {
        String token = peek();
        if (token.startsWith("\"")) {
            return constant(Jsonb.of(string()));
        }
        if (token.matches("true|false|null|\\d.*")) {
            return constant(token.matches("\\d.*") ? Jsonb.of(Casts.toDecimal(take())) : Jsonb.parse(take()));
        }
        if (accept("$")) {
            return (context, _, out) -> out.accept(context.root());
        }
        if (token.startsWith("$")) {
            return variable(token.startsWith("$\"") ? unquoted(take().substring(1)) : take().substring(1));
        }
        if (openFilters > 0 && accept("@")) {
            return (_, current, out) -> out.accept(current);
        }
        if (openSubscripts > 0 && accept("last")) {
            return (context, _, out) -> out.accept(Jsonb.of(BigDecimal.valueOf(context.last())));
        }
        boolean exists = accept("exists");
        expect("(");
        Path inner = disjunction();
        expect(")");
        return exists ? Predicates.exists(inner) : inner;
    }

    private static Path constant(Jsonb value) {
        return (_, _, out) -> out.accept(value);
    }

    private static Path variable(String name) {
        return (context, _, out) -> {
            Jsonb value = context.variables().member(name);
            if (value == null) {
                throw SqlState.UNDEFINED_OBJECT.failure("the JSON path variable $" + name + " has no value");
            }
            out.accept(value);
        };
    }
}
