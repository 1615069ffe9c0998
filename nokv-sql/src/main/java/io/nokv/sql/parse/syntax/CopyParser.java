package io.nokv.sql.parse.syntax;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.CopyStatement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The parser for COPY, after its first keyword. */
final class CopyParser {
    private final TokenStream in;
    private final Map<String, String> options = new TreeMap<>();

    CopyParser(TokenStream in) {
        this.in = in;
    }

    CopyStatement copy() {
        if (in.accept("(")) {
            String query = in.innerStatement();
            in.expect(")", "TO");
            return withOptions(false, query, List.of());
        }
        if (in.is("BINARY") && in.isName(1) && !in.is(1, "TO")) {
            put("format", in.name());
        }
        Token first = in.peek();
        in.tableName();
        String table = in.textFrom(first);
        List<String> columns = List.of();
        if (in.accept("(")) {
            columns = in.list(in::name);
            in.expect(")");
        }
        if (in.accept("FROM")) {
            return withOptions(true, table, columns);
        }
        in.expect("TO");
        String list = columns.isEmpty() ? "*" : String.join(", ", columns.stream().map(CopyStatement::quoted).toList());
        return withOptions(false, "SELECT " + list + " FROM " + table, columns);
    }

    private CopyStatement withOptions(boolean from, String source, List<String> columns) {
        if (in.is(Token.Kind.STRING) || in.is("PROGRAM")) {
            throw SqlState.NOT_SUPPORTED.failure("COPY with a server-side file or program is not supported")
                    .withHint("use "
                            + (from ? "FROM STDIN" : "TO STDOUT") + ", or \\copy in the shell");
        }
        // PostgreSQL accepts either word for both directions.
        if (!in.acceptUnlisted(from ? "STDOUT" : "STDIN")) {
            in.expect(from ? "STDIN" : "STDOUT");
        }
        in.accept("WITH");
        if (in.accept("(")) {
            do {
                String name = in.name();
                put(name, value());
            } while (in.accept(","));
            in.expect(")");
        } else {
            while (!in.isEnd() && !in.is("WHERE")) {
                unparenthesizedOption();
            }
        }
        if (in.is("WHERE")) {
            throw in.unsupported("COPY ... WHERE");
        }
        return new CopyStatement(from, source, columns, options);
    }

    /** Reads the value of an option in parentheses. Returns an empty string if it has none. */
    private String value() {
        if (in.accept("(")) {
            String columns = columns();
            in.expect(")");
            return columns;
        }
        if (in.is(",") || in.is(")")) {
            return "";
        }
        return in.is("*") || in.is(Token.Kind.STRING) || in.is(Token.Kind.NUMBER) ? in.next().value() : in.name();
    }

    /** Reads a list of columns, and returns its text. */
    private String columns() {
        Token first = in.peek();
        in.list(in::name);
        return in.textFrom(first);
    }

    /** Reads an option of the syntax before PostgreSQL 9.0, such as {@code CSV HEADER DELIMITER AS ','}. */
    private void unparenthesizedOption() {
        switch (in.key()) {
            case "CSV", "BINARY" -> put("format", in.name());
            case "HEADER", "FREEZE" -> put(in.name(), "");
            case "DELIMITER", "NULL", "QUOTE", "ESCAPE", "ENCODING" -> {
                String name = in.name();
                in.accept("AS");
                put(name, in.string());
            }
            case "FORCE" -> {
                in.next();
                String name = in.accept("QUOTE") ? "force_quote" : in.accept("NOT") ? "force_not_null" : "force_null";
                if (!name.equals("force_quote")) {
                    in.expect("NULL");
                }
                put(name, in.accept("*") ? "*" : columns());
            }
            default -> throw in.error("an option of COPY");
        }
    }

    private void put(String name, String value) {
        if (options.put(name, value) != null) {
            throw SqlState.SYNTAX_ERROR.failure("conflicting or redundant options: COPY has " + name + " twice");
        }
    }
}
