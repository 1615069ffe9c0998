package io.nokv.sql.jsonpath;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.Patterns;
import io.nokv.sql.json.JsonValue.Kind;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.type.Dialect;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The conditions of a path. Their logic has three values, and an error about the data makes them unknown. */
final class Predicates {
    /** A path that returns one truth value. */
    interface Condition extends Path {
        @Nullable
        Boolean test(Context context, Jsonb current);

        @Override
        default void emit(Context context, Jsonb current, Consumer<Jsonb> out) {
            Boolean truth = test(context, current);
            out.accept(truth == null ? Jsonb.NULL : Jsonb.of(truth));
        }
    }

    private Predicates() {}

    /** Returns OR if {@code decisive} is true, and otherwise AND. */
    static Condition connect(boolean decisive, Condition left, Condition right) {
        return (context, current) -> {
            Boolean first = left.test(context, current);
            if (first != null && first == decisive) {
                return first;
            }
            Boolean second = right.test(context, current);
            return (first != null || (second != null && second == decisive)) ? second : null;
        };
    }

    static Condition not(Condition operand) {
        return (context, current) -> {
            Boolean truth = operand.test(context, current);
            return truth == null ? null : !truth;
        };
    }

    static Condition exists(Path path) {
        return (context, current) -> {
            boolean[] found = {false};
            try {
                path.emit(context, current, _ -> found[0] = true);
            } catch (SqlFailure e) {
                Path.suppress(e);
                // Lax mode stops at the first item.
                return (found[0] && context.lax()) ? true : null;
            }
            return found[0];
        };
    }

    static Condition comparison(String operator, Path left, Path right) {
        boolean unequal = operator.equals("!=") || operator.equals("<>");
        return anyPair(left, right, (a, b) -> {
            if (a.kind() != b.kind()) {
                return (a.kind() == Kind.NULL || b.kind() == Kind.NULL) ? unequal : null;
            }
            if (a.kind() == Kind.ARRAY || a.kind() == Kind.OBJECT) {
                return null;
            }
            int order = a.compareTo(b);
            return unequal ? order != 0 : operator.contains(order < 0 ? "<" : order > 0 ? ">" : "=");
        });
    }

    static Condition startsWith(Path text, Path prefix) {
        return anyPair(text, prefix, (a, b) -> (a.kind() == Kind.STRING && b.kind() == Kind.STRING)
                ? ((String) a.as(Kind.STRING)).startsWith((String) b.as(Kind.STRING))
                : null);
    }

    /** @param flags those of {@link Patterns} */
    static Condition likeRegex(Path text, String pattern, String flags) {
        Patterns.Cache cache = new Patterns.Cache(Dialect.POSTGRESQL);
        // An invalid pattern must fail now, because a condition would suppress the error.
        cache.matches(() -> {}, "", pattern, flags);
        return (context,
                current) -> anyPair(text, (_, _, out) -> out.accept(Jsonb.NULL), (a, _) -> a.kind() == Kind.STRING
                        ? Patterns.isFound(cache, context.statement(), (String) a.as(Kind.STRING), pattern, flags)
                        : null).test(context, current);
    }

    /** Tests all pairs of items. One true pair suffices, but in strict mode an unknown pair makes the result unknown. */
    private static Condition anyPair(Path left, Path right, BiFunction<Jsonb, Jsonb, @Nullable Boolean> test) {
        return (context, current) -> {
            List<Jsonb> lefts;
            List<Jsonb> rights;
            try {
                lefts = left.operands(context, current);
                rights = right.operands(context, current);
            } catch (SqlFailure e) {
                Path.suppress(e);
                return null;
            }
            boolean found = false;
            boolean unknown = false;
            for (Jsonb a : lefts) {
                for (Jsonb b : rights) {
                    context.statement().tick();
                    Boolean result = test.apply(a, b);
                    unknown |= result == null;
                    found |= result != null && result;
                }
            }
            return (unknown && !(found && context.lax())) ? null : found;
        };
    }
}
