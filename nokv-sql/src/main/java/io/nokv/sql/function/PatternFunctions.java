package io.nokv.sql.function;

import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.VARCHAR;

import io.nokv.sql.api.Column;
import io.nokv.sql.expr.MatchContext;
import io.nokv.sql.expr.Patterns;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Signature;
import java.util.Arrays;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/** The functions and operators of regular expressions. */
final class PatternFunctions {
    @FunctionalInterface
    private interface Body {
        @Nullable
        Object apply(Patterns.Cache cache, MatchContext context, String[] arguments);
    }

    private PatternFunctions() {}

    static void register(FunctionTable table) {
        for (boolean negated : new boolean[]{false, true}) {
            add(table, negated ? "!~" : "~", BOOLEAN, 2,
                    (cache, context, v) -> Patterns.isFound(cache, context, v[0], v[1], "") != negated);
            add(table, negated ? "!~*" : "~*", BOOLEAN, 2,
                    (cache, context, v) -> Patterns.isFound(cache, context, v[0], v[1], "i") != negated);
            for (int arity = 2; arity <= 3; arity++) {
                add(table, negated ? "NOT SIMILAR TO" : "SIMILAR TO", BOOLEAN, arity,
                        (cache, context, v) -> Patterns.isFound(cache, context, v[0],
                                Patterns.ofSimilar(v[1], v.length > 2 ? v[2] : "\\",
                                        context.usesRe2() ? Dialect.NOKV : table.dialect()),
                                "") != negated);
            }
        }
        for (int flags = 0; flags <= 1; flags++) {
            add(table, "REGEXP_LIKE", BOOLEAN, 2 + flags,
                    (cache, context, v) -> Patterns.isFound(cache, context, v[0], v[1], v.length > 2 ? v[2] : ""));
            add(table, "REGEXP_REPLACE", VARCHAR, 3 + flags,
                    (cache, context, v) -> Patterns.replace(cache, context, v[0], v[1], v[2],
                            v.length > 3 ? v[3] : ""));
        }
        add(table, "REGEXP_SUBSTR", VARCHAR, 2,
                (cache, context, v) -> Patterns.first(cache, context, v[0], v[1], false));
        add(table, "SUBSTRING", VARCHAR, 2, (cache, context, v) -> Patterns.first(cache, context, v[0], v[1], true));
        add(table, "REGEXP_INSTR", INTEGER, 2, (cache, context, v) -> Patterns.position(cache, context, v[0], v[1]));
        add(table, "REGEXP_COUNT", INTEGER, 2, (cache, context, v) -> Patterns.count(cache, context, v[0], v[1]));
    }

    /** Adds a function of texts. Each of its calls caches the pattern that it compiled last. */
    private static void add(FunctionTable table, String name, Column.Type result, int arity, Body body) {
        Signature signature = Signature.of(result, Collections.nCopies(arity, VARCHAR),
                Resolution.Builder.of(new Computed(name, false, (_, operands) -> {
                    Patterns.Cache cache = new Patterns.Cache(table.dialect());
                    return Computed.strict(operands,
                            (values, frame) -> body.apply(cache, table.matchContext(frame),
                                    Arrays.copyOf(values, arity, String[].class)));
                })));
        table.add(name, result == VARCHAR ? signature : signature.asTotal());
    }
}
