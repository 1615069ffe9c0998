package io.nokv.system.answers;

import static io.nokv.system.answers.Tree.optional;
import static io.nokv.system.answers.Tree.text;
import static io.nokv.system.answers.Type.BOOL;
import static io.nokv.system.answers.Type.LONG;
import static io.nokv.system.answers.Type.TEXT;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Queries that have one answer: whatever depends on an order is ordered by all columns. */
final class Queries {
    static final String ORDERED = "ordered";
    /** Correlated subqueries, lateral joins and grouping sets. */
    static final boolean CORRELATED = !Boolean.getBoolean("nokv.uncorrelated");

    private final Dice dice;
    private final Expressions expressions;
    private final Sources sources;

    Queries(Dice dice) {
        this.dice = dice;
        this.expressions = new Expressions(dice, this);
        this.sources = new Sources(dice, expressions, this);
    }

    /** A statement; of kind {@link #ORDERED} when the order of its rows is part of the answer. */
    Tree statement() {
        if (dice.oneIn(10)) {
            return new Changes(dice, expressions, sources, () -> locking(Type.LONG)).statement();
        }
        if (dice.oneIn(12)) {
            return new CountedQueries(dice, expressions, sources).statement();
        }
        if (dice.oneIn(12)) {
            return overOrdered();
        }
        if (dice.oneIn(8)) {
            return new Limits(dice).statement();
        }
        if (dice.oneIn(8)) {
            return new Reports(dice).statement();
        }
        if (dice.oneIn(20)) {
            return Tree.of(ORDERED, locking(null));
        }
        Object with = dice.oneIn(6) ? sources.with() : "";
        List<Type> types = types(4);
        int depth = dice.pick(1, 1, 2, 2, 3);
        return dice.oneIn(4)
                ? Tree.of(ORDERED, with,
                        dice.oneIn(6) ? distinctOn(types, depth) : fenced(body(types, Scope.NONE, depth)),
                        order(types))
                : text(with, query(types, Scope.NONE, depth));
    }

    /** Returns a query whose result depends on the order of a subquery or of a WITH query. */
    private Tree overOrdered() {
        List<Type> types = List.of(TEXT, LONG);
        Tree inner = text(fenced(body(types, Scope.NONE, 1)), order(types));
        Tree outer = text(dice.pick("SELECT * FROM ", "SELECT x2 + 1, UPPER(x1) FROM ",
                "SELECT x1, ROW_NUMBER() OVER (), LAG(x2) OVER () FROM ",
                "SELECT STRING_AGG(x1, ','), CAST(ARRAY_AGG(x2) AS VARCHAR) FROM "));
        Tree rest = text(optional(" WHERE ", dice.pick("x2 > 1", "x1 <> 'a'", "x2 IS NOT NULL")),
                dice.oneIn(2) ? "" : optional(" LIMIT ", 1 + dice.below(4)));
        return dice.oneIn(2)
                ? Tree.of(ORDERED, outer, "(", inner, ") AS sorted", rest)
                : Tree.of(ORDERED, "WITH sorted AS ", dice.pick("", "MATERIALIZED ", "NOT MATERIALIZED "), "(", inner,
                        ") ", outer, "sorted", rest);
    }

    /**
     * Returns a query with a locking clause, whose order is total.
     *
     * @param type of its only column; null for any columns
     */
    Tree locking(Type type) {
        Sources.Source from = sources.lockable();
        return text("SELECT ",
                type == null ? items(types(3), from.scope(), 1) : from.scope().of(type).getFirst().tree(),
                " FROM ", from.tree(), optional(" WHERE ", expressions.of(BOOL, from.scope(), 2)), " ORDER BY ",
                String.join(direction() + ", ", from.scope().key()), optional(" LIMIT ", dice.below(6)),
                dice.oneIn(3) ? optional(" OFFSET ", dice.below(3)) : "",
                dice.pick(" FOR UPDATE", " FOR SHARE", " FOR NO KEY UPDATE"), dice.pick("", " NOWAIT", " SKIP LOCKED"));
    }

    /** The order is by all columns, so that it says which row is the first. */
    private Tree distinctOn(List<Type> types, int depth) {
        return text("SELECT DISTINCT ON (1) * FROM (", body(types, Scope.NONE, depth),
                ") AS t");
    }

    List<Type> types(int most) {
        return IntStream.rangeClosed(0, dice.below(most)).mapToObj(i -> dice.pick(Type.values())).toList();
    }

    /** A query with columns of these types. */
    Tree query(List<Type> types, Scope outer, int depth) {
        return Tree.of("query" + types, fenced(body(types, outer, depth)), dice.oneIn(4) ? optional(order(types)) : "");
    }

    /** PostgreSQL 15 drops a sort key that a join makes equal to an earlier one, although grouping sets make them differ again. */
    private static Tree fenced(Tree body) {
        return text(new Tree.Fence("SELECT * FROM ("), body, new Tree.Fence(") AS fenced"));
    }

    private Tree body(List<Type> types, Scope outer, int depth) {
        return depth > 0 && dice.oneIn(8) ? combined(types, outer, depth - 1) : select(types, outer, depth);
    }

    private Tree order(List<Type> types) {
        List<String> columns = IntStream.rangeClosed(1, types.size()).mapToObj(i -> i + direction()).toList();
        if (dice.oneIn(6)) {
            return text(" ORDER BY ", String.join(", ", columns), optional(" OFFSET ", dice.below(3)), " FETCH FIRST ",
                    dice.below(6), " ROWS WITH TIES");
        }
        return text(" ORDER BY ", String.join(", ", columns), dice.oneIn(3) ? "" : optional(" LIMIT ", dice.below(6)),
                dice.oneIn(3) ? optional(" OFFSET ", dice.below(3)) : "");
    }

    String direction() {
        return dice.pick("", "", " DESC", " NULLS FIRST", " DESC NULLS LAST");
    }

    private Tree combined(List<Type> types, Scope outer, int depth) {
        return text(select(types, outer, depth), dice.pick(" UNION", " INTERSECT", " EXCEPT"), dice.pick(" ", " ALL "),
                dice.oneIn(3) ? text("(", query(types, outer, depth), ")") : select(types, outer, depth));
    }

    private Tree select(List<Type> types, Scope outer, int depth) {
        Sources.Source from = sources.source(outer, depth);
        Scope scope = from.scope();
        Tree where = dice.oneIn(3) ? text() : optional(" WHERE ", expressions.of(BOOL, scope, depth));
        if (dice.oneIn(4)) {
            Grouping grouping = grouping(scope);
            return text("SELECT ", items(types, grouping.scope, depth), " FROM ", from.tree(), where,
                    grouping.clause, dice.oneIn(3)
                            ? optional(" HAVING ", expressions.of(BOOL, grouping.scope, depth))
                            : "");
        }
        boolean windows = dice.oneIn(5);
        return text("SELECT ", !windows && dice.oneIn(5) ? optional("DISTINCT ") : "",
                items(types, windows ? windows(scope) : scope, depth), " FROM ", from.tree(), where);
    }

    private Tree items(List<Type> types, Scope scope, int depth) {
        // Columns of one name cannot be ordered by position above a UNION.
        return Tree.list(IntStream.range(0, types.size()).mapToObj(
                i -> text(expressions.of(types.get(i), scope, Math.min(depth, 2)), " AS x", i + 1)).toList());
    }

    // ---- grouping ----------------------------------------------------------------------------------------------

    private record Grouping(Tree clause, Scope scope) {}

    private Grouping grouping(Scope scope) {
        List<Scope.Column> columns = new ArrayList<>();
        for (int i = dice.below(4); i > 0; i--) {
            Scope.Column column = dice.pick(scope.columns());
            if (!columns.contains(column)) {
                columns.add(column);
            }
        }
        List<String> names = columns.stream().map(column -> column.tree().sql()).toList();
        String all = String.join(", ", names);
        String clause = names.isEmpty() ? "" : " GROUP BY " + switch (CORRELATED ? dice.below(8) : 9) {
            case 0 -> "ROLLUP(" + all + ")";
            case 1 -> "CUBE(" + all + ")";
            case 2 -> "GROUPING SETS ((" + all + "), (" + dice.pick(names) + "))";
            case 3 -> "GROUPING SETS ((" + dice.pick(names) + "), ())";
            default -> all;
        };
        // A column that no grouping set has is not grouped.
        columns.removeIf(column -> !clause.contains(column.tree().sql()));
        for (Type type : Type.values()) {
            columns.add(new Scope.Column(aggregate(type, scope), type));
            columns.add(new Scope.Column(aggregate(type, scope), type));
        }
        return new Grouping(text(clause), new Scope(columns, names, scope.outer()));
    }

    /** PostgreSQL evaluates an aggregate that names only outer columns in the outer query; so there is none. */
    Tree aggregate(Type type, Scope from) {
        Scope scope = new Scope(from.columns(), from.key(), null);
        Tree call = switch (type) {
            case LONG -> switch (dice.below(8)) {
                case 6 -> text("MODE() WITHIN GROUP (ORDER BY CAST(", expressions.of(LONG, scope, 1), " AS BIGINT)",
                        dice.pick("", " DESC"), ")");
                case 7 -> text("COUNT(DISTINCT (", expressions.of(LONG, scope, 0), ", CAST(",
                        expressions.of(TEXT, scope, 0), " AS VARCHAR)))");
                case 0 -> text("COUNT(*)");
                case 3 -> text("PERCENTILE_DISC(0.", dice.below(10), ") WITHIN GROUP (ORDER BY ",
                        text("CAST(", expressions.of(LONG, scope, 1), " AS BIGINT)"), dice.pick("", " DESC"), ")");
                case 1 -> text("COUNT(", dice.pick("", "DISTINCT "), expressions.of(dice.pick(LONG, TEXT), scope, 1),
                        ")");
                case 2 -> text("SUM(", dice.pick("", "DISTINCT "), expressions.of(LONG, scope, 1), ")");
                default -> text(dice.pick("MIN(", "MAX("), expressions.of(LONG, scope, 1), ")");
            };
            case BOOL -> text(dice.pick("BOOL_AND(", "BOOL_OR("), expressions.of(BOOL, scope, 1), ")");
            case TEXT -> dice.oneIn(3)
                    ? joined(text("CAST(", expressions.of(TEXT, scope, 1), " AS VARCHAR)"))
                    : text(dice.pick("MIN(", "MAX("), expressions.of(type, scope, 1), ")");
            default -> text(dice.pick("MIN(", "MAX("), expressions.of(type, scope, 1), ")");
        };
        Tree filtered = text(call,
                dice.oneIn(4) ? optional(" FILTER (WHERE ", expressions.of(BOOL, scope, 1), ")") : "");
        // The sum of BIGINTs is a NUMERIC in PostgreSQL. A long text could grow past NoKV's limit in REPLACE.
        return Tree.of(type.name(), call.sql().startsWith("SUM(")
                ? text("CAST(", filtered, " AS BIGINT)")
                : call.sql().startsWith("STRING_AGG(") ? text("LEFT(", filtered, ", 200)") : filtered);
    }

    private Tree joined(Tree value) {
        return text("STRING_AGG(", value, ", ',' ORDER BY ", value, direction(), ")");
    }

    // ---- windows -----------------------------------------------------------------------------------------------

    /** The scope with window functions over it as further columns. */
    private Scope windows(Scope scope) {
        List<Scope.Column> columns = new ArrayList<>(scope.columns());
        // Rows of a derived table can be equal: then two functions need not see them in the same order.
        boolean unique = scope.key().stream().noneMatch(column -> column.matches(".*\\.c\\d"));
        List<Type> types = unique ? List.of(LONG, LONG, TEXT, TEXT, BOOL, Type.TIME, Type.DATE) : types(1);
        for (Type type : types) {
            columns.add(new Scope.Column(Tree.of(type.name(), window(type, scope)), type));
        }
        return new Scope(columns, scope.key(), scope.outer());
    }

    private Tree window(Type type, Scope scope) {
        Tree partition = dice.oneIn(2) ? text() : optional("PARTITION BY ", dice.pick(scope.columns()).tree(), " ");
        List<String> key = scope.key().stream().map(column -> column + direction()).toList();
        Tree rows = text(partition, "ORDER BY ", String.join(", ", key));
        // PostgreSQL wants to know what type a literal text has.
        Tree argument = text("CAST(", expressions.of(type, scope, 1), " AS ", type.sql, ")");
        return switch (dice.below(type == LONG ? 8 : 3)) {
            case 0 -> text(dice.pick("LAG(", "LEAD("), argument, optional(", ", dice.below(3)), ") OVER (", rows, ")");
            case 1 -> text(dice.pick("FIRST_VALUE(", "LAST_VALUE("), argument, ") OVER (", rows, frame(), ")");
            case 2 -> text("NTH_VALUE(", argument, ", ", 1 + dice.below(3), ") OVER (", rows, frame(), ")");
            case 3 -> text(dice.pick("ROW_NUMBER()", "NTILE(3)"), " OVER (", rows, ")");
            case 4 -> text(dice.pick("RANK()", "DENSE_RANK()"), " OVER (", partition, "ORDER BY ",
                    dice.pick(scope.columns()).tree(), direction(), ")");
            case 5 -> text("CAST(SUM(", argument, ")",
                    dice.oneIn(3) ? optional(" FILTER (WHERE ", expressions.of(BOOL, scope, 0), ")") : "", " OVER (",
                    rows, frame(), ") AS BIGINT)");
            case 6 -> text("COUNT(", argument, ") OVER (", partition, "ORDER BY ", dice.pick(scope.columns()).tree(),
                    direction(), ")");
            default -> text(dice.pick("MIN(", "MAX("), argument, ") OVER (", rows, frame(), ")");
        };
    }

    private Tree frame() {
        return dice.oneIn(3)
                ? text()
                : optional(dice.pick(" ROWS UNBOUNDED PRECEDING",
                        " ROWS BETWEEN " + dice.below(3) + " PRECEDING AND CURRENT ROW",
                        " ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING",
                        " ROWS BETWEEN 1 PRECEDING AND " + dice.below(3) + " FOLLOWING",
                        " ROWS BETWEEN 1 FOLLOWING AND 2 FOLLOWING", " ROWS BETWEEN 2 PRECEDING AND 1 PRECEDING",
                        " RANGE BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING",
                        " ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING"));
    }

    // ---- subqueries in expressions -----------------------------------------------------------------------------

    /** A subquery of at most one row. */
    Tree scalar(Type type, Scope outer, int depth) {
        if (depth <= 0) {
            return expressions.of(type, outer, 0);
        }
        if (dice.oneIn(3)) {
            return text("(", select(List.of(type), outer, depth - 1), " ORDER BY 1", direction(), " LIMIT 1)");
        }
        Sources.Source from = sources.source(outer, depth - 1);
        return text("(SELECT ", aggregate(type, from.scope()), " FROM ", from.tree(),
                optional(" WHERE ", expressions.of(BOOL, from.scope(), depth - 1)), ")");
    }

    Tree predicate(Scope outer, int depth) {
        if (depth <= 0) {
            return expressions.of(BOOL, outer, 0);
        }
        Type type = dice.pick(LONG, LONG, TEXT);
        return switch (dice.below(6)) {
            case 0, 1 -> text("EXISTS (", query(types(2), outer, depth - 1), ")");
            case 2, 3 -> text("(", expressions.of(type, outer, depth - 1), dice.pick(" NOT", ""), " IN (",
                    query(List.of(type), outer, depth - 1), "))");
            case 4 -> text("((", expressions.of(type, outer, 0), ", ", expressions.of(LONG, outer, 0), ")",
                    dice.pick(" NOT", ""), " IN (", query(List.of(type, LONG), outer, depth - 1), "))");
            default -> text("(", expressions.of(type, outer, depth - 1), expressions.comparison(),
                    dice.pick("ANY", "ALL", "SOME"), " (", query(List.of(type), outer, depth - 1), "))");
        };
    }
}
