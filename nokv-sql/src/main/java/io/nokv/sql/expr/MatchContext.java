package io.nokv.sql.expr;

/** The statement that evaluates a regular expression. */
public interface MatchContext {
    /** Fails if the statement was cancelled, or its time is over. Long work calls it regularly. */
    void tick();

    /** Returns whether regular expressions have the rules of release 0.6.0 instead of those of their dialect. */
    boolean usesRe2();

    /** Returns a context with the rules of the dialect. */
    static MatchContext of(Runnable checkPoint) {
        return new MatchContext() {
            @Override
            public void tick() {
                checkPoint.run();
            }

            @Override
            public boolean usesRe2() {
                return false;
            }
        };
    }
}
