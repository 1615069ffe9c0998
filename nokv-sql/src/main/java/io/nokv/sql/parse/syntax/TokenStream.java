package io.nokv.sql.parse.syntax;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser's position in a statement, with lookahead, the limits on its size, and its errors. */
final class TokenStream {
    private static final int MAX_DEPTH = 200;
    private static final int MAX_PARAMETERS = 65_535;
    private static final int MAX_SHOWN_LENGTH = 40;
    /** Consumed tokens are dropped in batches of this size. */
    private static final int BATCH = 1024;

    private final String sql;
    private final Tokenizer tokenizer;
    private final Runnable deadline;
    private final @Nullable DatabasePrefixes prefixes;
    private final List<Token> tokens = new ArrayList<>();
    private int next;
    private SqlParserPos lastPosition = SqlParserPos.ZERO;
    private int lastEnd;
    /** The alternatives that did not match the next token. */
    private final List<String> expected = new ArrayList<>();
    private int depth;
    private boolean secret;
    private boolean inChange;
    private boolean onlyPlanned;
    private boolean followsString;
    private final BitSet parameters = new BitSet();
    private boolean numbered;
    private final List<TableSpan> tables = new ArrayList<>();

    /** @param deadline runs for each token, and throws to end parsing */
    TokenStream(String sql, Runnable deadline) {
        this(sql, deadline, null);
    }

    /** @param prefixes removes the current database from qualified names; null if the text has none */
    TokenStream(String sql, Runnable deadline, @Nullable DatabasePrefixes prefixes) {
        this.prefixes = prefixes;
        this.sql = sql;
        this.tokenizer = new Tokenizer(sql);
        this.deadline = deadline;
    }

    // ---- lookahead --------------------------------------------------------------------------------------------

    Token peek() {
        return peek(0);
    }

    Token peek(int ahead) {
        while (tokens.size() <= next + ahead) {
            if (!tokens.isEmpty() && tokens.getLast().kind() == Token.Kind.END) {
                return tokens.getLast();
            }
            deadline.run();
            tokens.add(tokenizer.next());
        }
        return tokens.get(next + ahead);
    }

    /** Returns the next word in upper case, or the next symbol. */
    String key() {
        return peek().key();
    }

    boolean is(String key) {
        return key().equals(key);
    }

    boolean is(int ahead, String key) {
        return peek(ahead).key().equals(key);
    }

    boolean is(Token.Kind kind) {
        return peek().kind() == kind;
    }

    boolean isEnd() {
        return is(Token.Kind.END);
    }

    /** Returns whether these words or symbols come next. */
    boolean isAhead(String... keys) {
        for (int i = 0; i < keys.length; i++) {
            if (!is(i, keys[i])) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the symbols start at a token, without spaces between them. */
    boolean isSymbols(int ahead, String symbols) {
        return sql.startsWith(symbols, peek(ahead).start());
    }

    /** Returns whether a token is a quoted name or an unreserved word. */
    boolean isName(int ahead) {
        Token token = peek(ahead);
        return token.isName() && !Keywords.RESERVED.contains(token.key());
    }

    /** Returns whether a token ends an item of a select list or of FROM. */
    boolean endsItem(int ahead) {
        Token token = peek(ahead);
        return switch (token.key()) {
            case ",", ")", "}" -> true;
            default -> token.kind() == Token.Kind.END || Keywords.CLAUSES.contains(token.key());
        };
    }

    /** Returns whether the last consumed token is a string. */
    boolean followsString() {
        return followsString;
    }

    /** Sets whether the tokens belong to a change, where the word RETURNING is reserved. */
    void setInChange(boolean inside) {
        inChange = inside;
    }

    /** Notes that the statement is explained without being run. */
    void setOnlyPlanned() {
        onlyPlanned = true;
    }

    boolean isOnlyPlanned() {
        return onlyPlanned;
    }

    boolean isInChange() {
        return inChange;
    }

    /** Returns the operator that starts at the next token, or an empty string. */
    String operator() {
        return is(Token.Kind.SYMBOL) ? Operators.scan(sql, peek().start()) : "";
    }

    // ---- consuming --------------------------------------------------------------------------------------------

    /** Consumes a token. The end is never consumed. */
    Token next() {
        Token token = peek();
        if (token.kind() == Token.Kind.END) {
            return token;
        }
        if (token.kind() == Token.Kind.SYMBOL) {
            switch (token.key()) {
                case "(", "[", "{" -> enter();
                case ")", "]", "}" -> leave();
                default -> {
                }
            }
        }
        if (++next > BATCH && next == tokens.size()) {
            tokens.clear();
            next = 0;
        }
        lastPosition = token.position();
        lastEnd = token.end();
        followsString = token.kind() == Token.Kind.STRING || token.kind() == Token.Kind.HEX_STRING;
        expected.clear();
        return token;
    }

    void skip(int count) {
        for (int i = 0; i < count; i++) {
            next();
        }
    }

    /** Consumes the words or symbols if all of them come next. Otherwise a syntax error at this token lists the first as expected. */
    boolean accept(String... keys) {
        boolean found = acceptUnlisted(keys);
        if (!found) {
            expected.add(keys[0]);
        }
        return found;
    }

    /** Works like {@link #accept}, for a rare form that syntax errors do not suggest. */
    boolean acceptUnlisted(String... keys) {
        boolean found = isAhead(keys);
        if (found) {
            skip(keys.length);
        }
        return found;
    }

    void expect(String... keys) {
        for (String key : keys) {
            if (!accept(key)) {
                throw error();
            }
        }
    }

    /** Requires the end of the text, after any number of semicolons. */
    void expectEnd() {
        if (!isEnd()) {
            expected.add("the end of the statement");
            throw error();
        }
        Token token = peek();
        while (token.key().equals(";")) {
            token = tokenizer.next();
        }
        if (token.kind() != Token.Kind.END) {
            throw invalid("only one statement is allowed, but another follows the semicolon", token.position());
        }
    }

    /** Reads a name, which may be any word. */
    String name() {
        return label().getSimple();
    }

    /** Reads a name where no keyword can stand, so that any word is accepted. */
    SqlIdentifier label() {
        if (!peek().isName()) {
            throw error("a name");
        }
        Token token = next();
        return new SqlIdentifier(token.value(), token.position());
    }

    /** Reads a name that is not a reserved word. */
    SqlIdentifier identifier() {
        if (!isName(0)) {
            throw error("a name");
        }
        return label();
    }

    /** Reads the name of a column or a function, whose parts are joined by dots. It may end in {@code .*}, and start with any word. */
    SqlIdentifier qualifiedName() {
        return qualifiedName(true);
    }

    /** Works like {@link #qualifiedName()} for an object of a schema, such as a type or an index. */
    SqlIdentifier objectName() {
        return qualifiedName(false);
    }

    private SqlIdentifier qualifiedName(boolean mayBeColumn) {
        Token start = peek();
        SqlIdentifier first = label();
        if (!is(".")) {
            return first;
        }
        List<String> names = new ArrayList<>(first.names);
        List<Token> parts = new ArrayList<>(List.of(start));
        while (!names.getLast().isEmpty() && accept(".")) {
            limit(names.size(), ExpressionParser.MAX_OPERATORS, "names joined by dots");
            parts.add(peek());
            names.add(accept("*") ? "" : name());
        }
        if (prefixes != null && names.size() == (mayBeColumn && !is("(") ? 4 : 3) && prefixes.removeFrom(parts)) {
            names.removeFirst();
            parts.removeFirst();
        }
        List<SqlParserPos> positions = parts.stream().map(Token::position).toList();
        return new SqlIdentifier(names, null, SqlParserPos.sum(positions), positions);
    }

    SqlIdentifier tableName() {
        return tableOrColumnName(false);
    }

    /** Reads the name of a column that starts with its table, as in COMMENT ON COLUMN. */
    SqlIdentifier columnName() {
        return tableOrColumnName(true);
    }

    private SqlIdentifier tableOrColumnName(boolean ofColumn) {
        if (!isName(0)) {
            throw error("a table name");
        }
        SqlIdentifier name = qualifiedName(ofColumn);
        if (name.isStar()) {
            throw invalid("expected a table name, not *", lastPosition);
        }
        return name;
    }

    /** Reads names in parentheses. */
    SqlNodeList nameList() {
        SqlParserPos start = position();
        expect("(");
        List<SqlIdentifier> names = list(this::identifier);
        expect(")");
        return new SqlNodeList(names, span(start));
    }

    String string() {
        if (!is(Token.Kind.STRING)) {
            throw error("a string in single quotes");
        }
        return next().value();
    }

    /** Reads an unsigned integer. Returns null if the next token is none, or is too large for a long. */
    @Nullable
    Long integer() {
        String digits = peek().value();
        return is(Token.Kind.NUMBER) && digits.length() <= 18 && digits.chars().allMatch(Character::isDigit)
                ? Long.valueOf(next().value())
                : null;
    }

    /** Reads one or more items that are separated by commas. */
    <T> List<T> list(Supplier<? extends T> item) {
        List<T> items = new ArrayList<>();
        do {
            items.add(item.get());
        } while (accept(","));
        return items;
    }

    /** Reads {@code ?} or {@code $n}. Each {@code ?} gets the next index; all occurrences of {@code $n} get n - 1. */
    SqlDynamicParam parameter() {
        Token token = next();
        boolean hasNumber = token.kind() == Token.Kind.NUMBERED_PARAMETER;
        if (!parameters.isEmpty() && hasNumber != numbered) {
            throw invalid("cannot mix ? and numbered parameters ($1, $2) in one statement", token.position());
        }
        numbered = hasNumber;
        int index = parameters.length();
        if (hasNumber) {
            index = token.value().length() > 5 ? MAX_PARAMETERS : Integer.parseInt(token.value()) - 1;
            if (index < 0 || index >= MAX_PARAMETERS) {
                throw SqlState.UNDEFINED_PARAMETER
                        .failure("there is no parameter " + shown(token), token.position());
            }
        }
        parameters.set(index);
        return new SqlDynamicParam(index, token.position());
    }

    /** Returns the indexes of the parameters that have been read. */
    BitSet parameters() {
        return parameters;
    }

    // ---- positions and text -----------------------------------------------------------------------------------

    /** Returns the spaces and comments before the next token. */
    String gap() {
        return sql.substring(lastEnd, peek().start());
    }

    /** Returns the offset after the last consumed token. */
    int offset() {
        return lastEnd;
    }

    /** Returns the modifiable list of the tables that the queries so far have named. */
    List<TableSpan> tables() {
        return tables;
    }

    /** Returns the position of the next token. */
    SqlParserPos position() {
        return peek().position();
    }

    /** Returns the position from {@code start} to the last consumed token. */
    SqlParserPos span(SqlParserPos start) {
        return start.plus(lastPosition).withQuoting(false);
    }

    /** Returns the text from a token to the last consumed one. */
    String textFrom(Token first) {
        return sql.substring(first.start(), lastEnd);
    }

    /**
     * Consumes a statement inside another one, up to the end or to the enclosing parenthesis. It is parsed when it is planned.
     *
     * @return its text, padded so that errors in it have their positions in the whole statement
     */
    String innerStatement() {
        Token first = peek();
        if (isEnd() || is(")")) {
            throw error("a query");
        }
        int outer = depth;
        while (!isEnd() && !(depth == outer && is(")"))) {
            next();
        }
        return paddedTextFrom(first);
    }

    /** Works like {@link #textFrom}, and pads the text so that errors in it have their positions in the whole statement. */
    String paddedTextFrom(Token first) {
        SqlParserPos at = first.position();
        return "\n".repeat(at.getLineNum() - 1) + " ".repeat(at.getColumnNum() - 1) + textFrom(first);
    }

    // ---- limits and errors ------------------------------------------------------------------------------------

    /** Returns the number of open parentheses, brackets, braces and CASE expressions. */
    int depth() {
        return depth;
    }

    void enter() {
        limit(++depth, MAX_DEPTH, "open parentheses and CASE expressions");
    }

    void leave() {
        depth--;
    }

    /** Fails with 54001 if {@code count} exceeds {@code max}. */
    void limit(int count, int max, String what) {
        if (count > max) {
            throw SqlState.STATEMENT_TOO_COMPLEX.failure("the statement is too complex: it has more than " + max
                    + " " + what, position());
        }
    }

    /** Keeps the statement's text out of syntax errors, because it may contain a password. */
    void hideText() {
        secret = true;
    }

    /** Adds an alternative to those that a syntax error at the next token lists. */
    void couldBe(String alternative) {
        expected.add(alternative);
    }

    /** Returns a syntax error at the next token that lists the alternatives which were tried there. */
    SqlFailure error() {
        List<String> all = expected.stream().distinct().map(key -> key.length() == 1 ? '"' + key + '"' : key).toList();
        return error(all.size() == 1
                ? all.getFirst()
                : String.join(", ", all.subList(0, all.size() - 1)) + " or " + all.getLast());
    }

    /** Returns a syntax error at the next token. */
    SqlFailure error(String wanted) {
        Token token = peek();
        String where = token.start() == token.end()
                ? " at end of input"
                : secret ? "" : " at or near \"" + shown(token) + "\"";
        return SqlState.SYNTAX_ERROR.failure("syntax error" + where + ": expected " + wanted, position());
    }

    private String shown(Token token) {
        String text = sql.substring(token.start(), token.end());
        return text.codePointCount(0, text.length()) <= MAX_SHOWN_LENGTH
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_SHOWN_LENGTH)) + "...";
    }

    /** Returns a syntax error that is not about one unexpected token. */
    SqlFailure invalid(String problem, SqlParserPos position) {
        return SqlState.SYNTAX_ERROR.failure("syntax error: " + problem, position);
    }

    /** Returns 0A000 for a construct that starts at the next token. */
    SqlFailure unsupported(String construct) {
        return unsupported(construct, position());
    }

    SqlFailure unsupported(String construct, SqlParserPos position) {
        return SqlState.NOT_SUPPORTED.failure(construct + " is not supported", position);
    }

    /** Fails with 0A000 if the words come next. They name the construct. */
    void reject(String... words) {
        if (isAhead(words)) {
            throw unsupported(String.join(" ", words));
        }
    }
}
