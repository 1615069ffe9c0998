package io.nokv.system.answers;

import static io.nokv.system.answers.Tree.optional;
import static io.nokv.system.answers.Tree.text;
import static io.nokv.system.answers.Type.BOOL;
import static io.nokv.system.answers.Type.DATE;
import static io.nokv.system.answers.Type.LONG;
import static io.nokv.system.answers.Type.TEXT;
import static io.nokv.system.answers.Type.TIME;

import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.List;

/**
 * Expressions by type. None of them fails: where an error may come from depends on what is evaluated first, which no
 * system promises. Those that may fail are in {@link Failing}.
 */
final class Expressions {
    private final Dice dice;
    private final Queries queries;

    Expressions(Dice dice, Queries queries) {
        this.dice = dice;
        this.queries = queries;
    }

    Tree of(Type type, Scope scope, int depth) {
        if (depth <= 0 || dice.oneIn(3)) {
            return leaf(type, scope);
        }
        if (dice.oneIn(5)) {
            return any(type, scope, depth - 1);
        }
        return Tree.of(type.name(), switch (type) {
            case LONG -> number(scope, depth - 1);
            case TEXT -> words(scope, depth - 1);
            case BOOL -> condition(scope, depth - 1);
            case TIME -> text("(", of(TIME, scope, depth - 1), dice.pick(" + ", " - "), "INTERVAL '",
                    dice.below(40), "' ", dice.pick("DAY", "HOUR", "MINUTE", "SECOND", "MONTH", "YEAR"), ")");
            case DATE -> text("CAST(", of(TIME, scope, depth - 1), " AS DATE)");
        });
    }

    // ---- leaves ------------------------------------------------------------------------------------------------

    private Tree leaf(Type type, Scope scope) {
        List<Scope.Column> outer = scope.outerOf(type);
        List<Scope.Column> inner = scope.of(type);
        if (Queries.CORRELATED && !outer.isEmpty() && dice.oneIn(4)) {
            return dice.pick(outer).tree();
        }
        if (!inner.isEmpty() && !dice.oneIn(4)) {
            return dice.pick(inner).tree();
        }
        return Tree.of(type.name(), dice.oneIn(3) ? parameter(type) : literal(type));
    }

    private Tree literal(Type type) {
        return dice.oneIn(10) ? text("CAST(NULL AS ", type.sql, ")") : text(switch (type) {
            case LONG -> String.valueOf(number());
            case TEXT -> "'" + word() + "'";
            case BOOL -> dice.pick("TRUE", "FALSE");
            case TIME -> "TIMESTAMP '" + time() + "'";
            case DATE -> "DATE '" + time().substring(0, 10) + "'";
        });
    }

    /** The CAST says what the parameter is where nothing else does. */
    private Tree parameter(Type type) {
        Object value = dice.oneIn(10) ? null : switch (type) {
            case LONG -> number();
            case TEXT -> word();
            case BOOL -> dice.oneIn(2);
            case TIME -> Timestamp.valueOf(time());
            case DATE -> java.sql.Date.valueOf(time().substring(0, 10));
        };
        return text("CAST(", new Tree.Parameter(value), " AS ", type.sql, ")");
    }

    long number() {
        return switch (dice.below(3)) {
            case 0 -> dice.below(8);
            case 1 -> dice.below(8) * 100;
            default -> Rows.directory(dice);
        };
    }

    String word() {
        return dice.pick("", "a", "FILE", "DIRECTORY", Rows.name(dice), Rows.name(dice), Rows.name(dice));
    }

    private String time() {
        return "20" + (20 + dice.below(10)) + "-0" + (1 + dice.below(9)) + "-" + (10 + dice.below(18)) + " 0"
                + dice.below(10) + ":00:0" + dice.below(10);
    }

    // ---- by type -----------------------------------------------------------------------------------------------

    /** What there is for every type. */
    private Tree any(Type type, Scope scope, int depth) {
        return Tree.of(type.name(), switch (dice.below(5)) {
            case 0 -> text("CASE WHEN ", of(BOOL, scope, depth), " THEN ", of(type, scope, depth),
                    optional(" WHEN ", of(BOOL, scope, depth), " THEN ", of(type, scope, depth)),
                    optional(" ELSE ", of(type, scope, depth)), " END");
            case 1 -> text("COALESCE(", of(type, scope, depth), ", ", of(type, scope, depth), ")");
            case 2 -> text("NULLIF(", of(type, scope, depth), ", ", of(type, scope, depth), ")");
            case 3 -> {
                Type by = dice.pick(LONG, TEXT);
                yield text("CASE ", of(by, scope, depth), " WHEN ", of(by, scope, depth), " THEN ",
                        of(type, scope, depth), " ELSE ", of(type, scope, depth), " END");
            }
            default -> queries.scalar(type, scope, depth);
        });
    }

    private Tree number(Scope scope, int depth) {
        return switch (dice.below(9)) {
            case 0 -> text("(", of(LONG, scope, depth), " + ", of(LONG, scope, depth), ")");
            case 1 -> text("(", of(LONG, scope, depth), " - ", of(LONG, scope, depth), ")");
            case 2 -> text("(", of(LONG, scope, depth), " * ", dice.below(9), ")");
            case 3 -> text("(", of(LONG, scope, depth), " / ", 1 + dice.below(9), ")");
            case 4 -> text("MOD(", of(LONG, scope, depth), ", ", 1 + dice.below(9), ")");
            case 5 -> text("ABS(", of(LONG, scope, depth), ")");
            case 6 -> text("CHAR_LENGTH(", of(TEXT, scope, depth), ")");
            case 7 -> text("POSITION(", of(TEXT, scope, 0), " IN ", of(TEXT, scope, depth), ")");
            default -> text("(- ", of(LONG, scope, depth), ")");
        };
    }

    private Tree words(Scope scope, int depth) {
        return switch (dice.below(9)) {
            case 0 -> text("(", of(TEXT, scope, depth), " || ", of(TEXT, scope, depth), ")");
            case 1 -> text(dice.pick("UPPER(", "LOWER("), of(TEXT, scope, depth), ")");
            case 2 -> text("SUBSTRING(", of(TEXT, scope, depth), " FROM ", dice.below(4),
                    optional(" FOR ", dice.below(4)), ")");
            case 3 -> text("TRIM(", dice.pick("BOTH", "LEADING", "TRAILING"), " 'a' FROM ", of(TEXT, scope, depth),
                    ")");
            case 4 -> text("REPLACE(", of(TEXT, scope, depth), ", 'a', ", of(TEXT, scope, depth), ")");
            case 5 -> text(dice.pick("LEFT(", "RIGHT("), of(TEXT, scope, depth), ", ", dice.below(4), ")");
            case 6 -> text("REVERSE(", of(TEXT, scope, depth), ")");
            default -> text("CAST(", of(LONG, scope, depth), " AS VARCHAR)");
        };
    }

    private Tree condition(Scope scope, int depth) {
        Type type = dice.pick(LONG, LONG, TEXT, TEXT, TIME, DATE);
        return switch (dice.below(16)) {
            case 0, 1 -> text("(", of(BOOL, scope, depth), " AND ", of(BOOL, scope, depth), ")");
            case 2, 3 -> text("(", of(BOOL, scope, depth), " OR ", of(BOOL, scope, depth), ")");
            case 4 -> text("(NOT ", of(BOOL, scope, depth), ")");
            case 5 -> text("(", of(type, scope, depth), " IS ", dice.pick("", "NOT "), "NULL)");
            case 6 -> text("(", of(BOOL, scope, depth), " IS ", dice.pick("", "NOT "),
                    dice.pick("TRUE", "FALSE", "UNKNOWN"), ")");
            case 7 -> text("(", of(type, scope, depth), dice.pick(" NOT", ""), " BETWEEN ", of(type, scope, depth),
                    " AND ", of(type, scope, depth), ")");
            case 8 -> dice.oneIn(3)
                    ? text("(", of(type, scope, depth), comparison(), dice.pick("ANY", "ALL"), "(ARRAY[",
                            Tree.list(several(type, scope, depth)), "]))")
                    : text("(", of(type, scope, depth), dice.pick(" NOT", ""), " IN (",
                            Tree.list(several(type, scope, depth)), "))");
            case 9 -> text("(", of(TEXT, scope, depth), dice.pick(" NOT", ""), " LIKE '",
                    dice.pick("", "%", "_") + Rows.name(dice).substring(0, 1) + dice.pick("%", "_", "%_", ""), "')");
            case 10 -> text("(", of(type, scope, depth), " IS ", dice.pick("", "NOT "), "DISTINCT FROM ",
                    of(type, scope, depth), ")");
            case 11, 12 -> queries.predicate(scope, depth);
            default -> text("(", of(type, scope, depth), comparison(), of(type, scope, depth), ")");
        };
    }

    private List<Tree> several(Type type, Scope scope, int depth) {
        List<Tree> found = new ArrayList<>();
        for (int i = dice.below(4); i >= 0; i--) {
            found.add(of(type, scope, depth - 1));
        }
        return found;
    }

    String comparison() {
        return dice.pick(" = ", " = ", " <> ", " < ", " <= ", " > ", " >= ");
    }
}
