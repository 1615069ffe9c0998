package io.nokv.sql.parse;

/**
 * What stands between EXPLAIN and the statement, in PostgreSQL's words.
 *
 * @param analyze whether the statement is run
 * @param timing whether times are shown then
 */
public record ExplainOptions(boolean analyze, boolean timing, boolean json) {
    public static final ExplainOptions PLAIN = new ExplainOptions(false, true, false);
}
