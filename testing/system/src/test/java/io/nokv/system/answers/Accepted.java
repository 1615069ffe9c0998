package io.nokv.system.answers;

import java.util.List;

/**
 * Statements that only one of the two answers. What NoKV refuses stands in {@code docs/reference/sql} under "Where NoKV differs
 * from PostgreSQL".
 */
final class Accepted {
    private static final List<String> REFUSED = List.of(
            "this form of correlated subquery is not supported; rewrite it as a join",
            "cannot contain a duplicate column when it refers to the select list");

    private Accepted() {}

    static boolean is(Comparison.Difference answers) {
        if (answers.nokv().failed() && answers.nokv().state().startsWith("XX")) {
            return false;
        }
        // Allowed: no-reference-result, unevaluated-errors, rejected-statements
        // XX000 is a bug of PostgreSQL's planner: "variable not found in subplan target lists".
        return "0A000".equals(answers.postgres().state()) || "XX000".equals(answers.postgres().state())
                || isComputedInVain(answers)
                || isMinimumWithTies(answers)
                || answers.nokv().failed() && REFUSED.stream().anyMatch(answers.nokv().message()::contains);
    }

    /** PostgreSQL looks MIN, MAX and their like up by a subquery with the statement's own FETCH, ties included, and refuses their rows. */
    private static boolean isMinimumWithTies(Comparison.Difference answers) {
        return "21000".equals(answers.postgres().state()) && !answers.nokv().failed()
                && answers.statement().sql().contains("WITH TIES");
    }

    /** PostgreSQL computes what is constant when it plans, also for rows that are not there. */
    private static boolean isComputedInVain(Comparison.Difference answers) {
        return answers.postgres().failed() && answers.postgres().state().startsWith("22") && !answers.nokv().failed()
                && (answers.nokv().rows().isEmpty()
                        || List.of("0 changed", "[] returned").contains(answers.nokv().rows().getFirst()));
    }
}
