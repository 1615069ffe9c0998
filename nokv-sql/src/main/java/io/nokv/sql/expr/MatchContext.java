package io.nokv.sql.expr;

import io.nokv.sql.type.Dialect;

/** The statement that evaluates a regular expression. */
public interface MatchContext {
    /** Fails if the statement was cancelled, or its time is over. Long work calls it regularly. */
    void tick();

    /** Returns whether regular expressions have the rules of release 0.6.0 instead of those of their dialect. */
    default boolean usesRe2() {
        return false;
    }

    /** Returns the context for an expression that is planned in a dialect. */
    default MatchContext in(Dialect dialect) {
        MatchContext statement = this;
        return !dialect.usesRe2() ? this : new MatchContext() {
            @Override
            public void tick() {
                statement.tick();
            }

            @Override
            public boolean usesRe2() {
                return true;
            }
        };
    }
}
