package io.nokv.system.answers;

import static io.nokv.system.answers.Tree.optional;
import static io.nokv.system.answers.Tree.text;
import static io.nokv.system.answers.Type.BOOL;
import static io.nokv.system.answers.Type.LONG;

/**
 * Statements that draw from a sequence, whose next value then shows how often they have evaluated the call. The drawn numbers do not reach the result,
 * because the order in which rows get them depends on the plan. Each call is in a place where PostgreSQL's plan does not change the count.
 */
final class CountedQueries {
    static final String COUNTED = "counted";
    static final String CREATE = "CREATE TEMP SEQUENCE calls";
    static final String RESET = "SELECT setval('calls', 1, false)";
    static final String COUNT = "SELECT nextval('calls') - 1";

    private final Dice dice;
    private final Expressions expressions;
    private final Sources sources;

    CountedQueries(Dice dice, Expressions expressions, Sources sources) {
        this.dice = dice;
        this.expressions = expressions;
        this.sources = sources;
    }

    Tree statement() {
        Sources.Source from = sources.source(Scope.NONE, 1);
        Scope scope = from.scope();
        Tree rest = text(" FROM ", from.tree(), optional(" WHERE ", expressions.of(BOOL, scope, 1)));
        Tree rows = text("SELECT ", value(scope), " AS n, ", expressions.of(LONG, scope, 1), " AS k", rest);
        return Tree.of(COUNTED, switch (dice.below(8)) {
            case 0 -> text(rows, dice.pick("", " ORDER BY 1", " ORDER BY 2, 1"));
            case 1 -> text("SELECT ", dice.pick("n, n + 1", "k", "DISTINCT n", "count(*)", "min(n), max(n)"), " FROM (",
                    rows, ") AS q",
                    dice.pick("", " WHERE n > 1", " WHERE n = n OR n IS NULL"));
            case 2, 3 -> text("WITH q AS ", dice.pick("", "MATERIALIZED ", "NOT MATERIALIZED "), "(", rows, ") ",
                    dice.pick(
                            "SELECT n FROM q WHERE k > 1", "SELECT count(*) FROM q",
                            "SELECT n FROM q UNION ALL SELECT k FROM q",
                            "SELECT n, (SELECT count(*) FROM q AS r WHERE r.n = q.k) FROM q",
                            "SELECT q.n, r.k FROM q LEFT JOIN q AS r ON q.n = r.k",
                            "SELECT n FROM q WHERE n NOT IN (SELECT k FROM q)", "SELECT 1"));
            case 4 -> text("SELECT ", dice.pick("COUNT(", "MAX(", "COUNT(DISTINCT "), value(scope), ")",
                    optional(" FILTER (WHERE ", expressions.of(BOOL, scope, 1), ")"), ", COUNT(*)", rest);
            case 5 -> text("SELECT ", dice.pick("DISTINCT ", ""), value(scope), rest,
                    dice.pick(" UNION ALL ", " UNION ", " EXCEPT "), "SELECT ", value(Scope.NONE));
            case 6 -> text("SELECT ", value(Scope.NONE), " + n, COUNT(*) FROM (", rows, ") AS q GROUP BY n");
            default -> text("SELECT l.n FROM (", rows, ") AS q LEFT JOIN LATERAL (SELECT ", value(Scope.NONE),
                    " + q.k AS n) AS l ON TRUE");
        });
    }

    /** Returns a number whose evaluation draws from the sequence, always or under a condition. */
    private Tree value(Scope scope) {
        Tree call = text("(nextval('calls') * 0 + COALESCE(", expressions.of(LONG, scope, 1), ", 0))");
        Tree other = expressions.of(LONG, scope, 0);
        return switch (dice.below(9)) {
            case 0 -> text("CASE ", call, " WHEN 0 THEN 1 WHEN 1 THEN 2 WHEN ", other, " THEN 3 ELSE 4 END");
            case 1 -> text("CASE WHEN ", expressions.of(BOOL, scope, 1), " THEN ", call, " ELSE ", other, " END");
            case 2 -> text("COALESCE(", other, ", ", call, ", 0)");
            case 3 -> text("COALESCE(NULLIF(", call, ", 0), ", call, ")");
            case 4 -> text(dice.pick("GREATEST(", "LEAST("), call, ", 3)");
            case 5 ->
                text("CAST(", call, dice.pick(" IN (0, 1, 100)", " IS DISTINCT FROM 2", " IS NULL"), " AS INTEGER)");
            case 6 -> text("NULLIF(", call, ", 1)");
            default -> call;
        };
    }
}
