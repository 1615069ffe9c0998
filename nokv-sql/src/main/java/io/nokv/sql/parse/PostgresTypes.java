package io.nokv.sql.parse;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;

/**
 * PostgreSQL's way to write types: {@code x::type} becomes {@code CAST(x AS type)}, and its names of types become standard
 * ones. Calcite's tolerant parser knows the operator, but lets it take in all of {@code a = b AND x}.
 */
final class PostgresTypes {
    private static final Map<String, String> STANDARD = Map.ofEntries(Map.entry("TEXT", "VARCHAR"),
            Map.entry("INT2", "SMALLINT"), Map.entry("INT4", "INTEGER"), Map.entry("INT8", "BIGINT"),
            Map.entry("FLOAT4", "REAL"), Map.entry("FLOAT8", "DOUBLE"), Map.entry("BOOL", "BOOLEAN"),
            Map.entry("BYTEA", "VARBINARY"), Map.entry("TIMESTAMPTZ", "TIMESTAMP"), Map.entry("BPCHAR", "CHAR"),
            Map.entry("NAME", "VARCHAR"), Map.entry("OID", "BIGINT"));
    private static final Set<String> CASTS = Set.of("CAST", "TRY_CAST", "SAFE_CAST");
    private static final Set<String> SECOND_WORDS = Set.of("PRECISION", "VARYING");

    private final String sql;
    private final Tokens tokens;
    private final TokenEdits edits;

    private PostgresTypes(String sql) {
        this.sql = sql;
        this.tokens = Tokens.of(sql);
        this.edits = new TokenEdits(sql, tokens);
    }

    static String translated(String sql) {
        return new PostgresTypes(sql).translated();
    }

    private String translated() {
        /* Where the parenthesis is; negative when it is none of a cast. */
        Deque<Integer> casts = new ArrayDeque<>();
        boolean changed = false;
        int operandStart = -1;
        int castEnd = -1;
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.is(i, '(')) {
                casts.push(CASTS.contains(tokens.word(i - 1)) ? i : -1);
            } else if (tokens.is(i, ')')) {
                casts.poll();
            } else if (tokens.word(i).equals("AS") && !casts.isEmpty() && casts.peek() >= 0) {
                changed |= named(casts.peek(), i) | standard(i + 1) | array(typeEnd(i + 1));
            } else if (tokens.word(i).equals("TIMESTAMPTZ") && tokens.isKind(i + 1, Tokens.Kind.TEXT)) {
                changed |= standard(i);
            } else if (tokens.is(i, ':') && tokens.is(i + 1, ':') && tokens.get(i).end() == tokens.get(i + 1).start()
                    && !tokens.word(i + 2).isEmpty() && i > 0) {
                operandStart = castEnd == i - 1 ? operandStart : Operands.start(tokens, i - 1);
                castEnd = typeEnd(i + 2);
                castEnd += array(castEnd) ? 2 : 0;
                boolean ofText = operandStart == i - 1
                        && (tokens.isKind(i - 1, Tokens.Kind.TEXT) || tokens.is(i - 1, '?'));
                String named = CatalogNames.cast(tokens.word(i + 2), ofText || isCastToOid(i + 2, castEnd));
                edits.around(operandStart, named == null ? "CAST(" : named + "(");
                edits.instead(i, named == null ? " AS " : "");
                edits.instead(i + 1, "");
                if (named != null) {
                    edits.instead(i + 2, "");
                }
                standard(i + 2);
                edits.behind(castEnd, ")");
                changed = true;
                i = castEnd;
            }
        }
        return changed ? edits.written() : sql;
    }

    /** Whether CAST(x AS type) is a name for x: then a function stands for it. */
    private boolean named(int open, int as) {
        boolean ofText = open == as - 2 && (tokens.isKind(as - 1, Tokens.Kind.TEXT) || tokens.is(as - 1, '?'));
        String function = CatalogNames.cast(tokens.word(as + 1), ofText || isCastToOid(as + 1, as + 2));
        if (function == null) {
            return false;
        }
        edits.instead(open - 1, function);
        edits.instead(as, "");
        edits.instead(as + 1, "");
        return true;
    }

    /** Whether a regclass, whose cast ends at {@code end}, is wanted as a number and not as a name. */
    private boolean isCastToOid(int type, int end) {
        return tokens.word(type).equals("REGCLASS")
                && (tokens.word(end + 1).equals("AS") && tokens.word(end + 2).equals("OID") && tokens.is(end + 3, ')')
                        || tokens.is(end + 1, ':') && tokens.word(end + 3).equals("OID"));
    }

    /** Whether [] stands behind the type that ends there: an array of it. */
    private boolean array(int typeEnd) {
        if (!tokens.is(typeEnd + 1, '[') || !tokens.is(typeEnd + 2, ']')) {
            return false;
        }
        edits.instead(typeEnd + 1, " ARRAY");
        edits.instead(typeEnd + 2, "");
        return true;
    }

    private boolean standard(int i) {
        String name = STANDARD.get(tokens.word(i));
        if (name == null) {
            return false;
        }
        boolean instant = tokens.word(i).equals("TIMESTAMPTZ") && !tokens.is(i + 1, '(');
        edits.instead(i, instant ? "TIMESTAMP WITH TIME ZONE" : name);
        return true;
    }

    private int typeEnd(int type) {
        int end = SECOND_WORDS.contains(tokens.word(type + 1)) ? type + 1 : type;
        if (tokens.is(end + 1, '(')) {
            while (end + 1 < tokens.size() && !tokens.is(end, ')')) {
                end++;
            }
        }
        return end;
    }
}
