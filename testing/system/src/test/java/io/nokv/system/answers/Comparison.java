package io.nokv.system.answers;

import java.util.function.Function;

/**
 * Two systems over the same rows.
 *
 * @param name of the first; the second is PostgreSQL
 */
record Comparison(String name, Function<Tree, Answer> nokv, Function<Tree, Answer> postgres) {
    private static final int ATTEMPTS = 1000;

    record Difference(Tree statement, Answer nokv, Answer postgres) {
        boolean late() {
            return nokv.late() || postgres.late();
        }
    }

    /** The answers to a statement, whether they differ or not. */
    Difference ask(Tree statement) {
        return new Difference(statement, nokv.apply(statement), postgres.apply(statement));
    }

    static boolean differs(Difference answers) {
        // Allowed: too-much-work, rounded-numbers, unevaluated-errors
        return !answers.late() && !Accepted.is(answers) && !answers.nokv.agrees(answers.postgres);
    }

    /** The same difference in a statement that no piece can be taken away from. */
    Difference smallest(Difference found) {
        int attempts = 0;
        Difference smallest = found;
        for (boolean smaller = true; smaller;) {
            smaller = false;
            for (Tree step : smallest.statement.smaller()) {
                if (step.sql().length() >= smallest.statement.sql().length()) {
                    continue;
                }
                if (++attempts > ATTEMPTS) {
                    return smallest;
                }
                Difference next = ask(step);
                if (differs(next) && next.nokv.sameKind(found.nokv) && next.postgres.sameKind(found.postgres)) {
                    smallest = next;
                    smaller = true;
                    break;
                }
            }
        }
        return smallest;
    }

    String describe(Difference answers) {
        Tree plan = Tree.of(Queries.ORDERED, "EXPLAIN PLAN FOR ", answers.statement);
        return String.join("\n", answers.statement.sql() + ";", "parameters " + answers.statement.parameters(),
                name + ": " + answers.nokv, "PostgreSQL: " + answers.postgres, "plan: " + nokv.apply(plan));
    }
}
