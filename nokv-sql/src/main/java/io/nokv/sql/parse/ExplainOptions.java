package io.nokv.sql.parse;

/**
 * What stands between EXPLAIN and the statement, in PostgreSQL's words.
 *
 * @param analyze whether the statement is run
 * @param timing whether times are shown then
 * @param costs whether the planner's estimates are shown; null if the statement does not say
 */
public record ExplainOptions(boolean analyze, boolean timing, boolean json, Boolean costs) {
    public static final ExplainOptions PLAIN = new ExplainOptions(false, true, false, null);

    /** Returns whether to show estimates. PostgreSQL's clients expect them, and postgres_fdw parses them. Measured counts replace them by default. */
    public boolean showsCosts(boolean toPostgresClient) {
        return costs == null ? toPostgresClient && !analyze : costs;
    }
}
