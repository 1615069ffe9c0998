package io.nokv.sql.postgres;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import java.util.List;

/**
 * A prepared statement.
 *
 * @param verb its first word, in upper case; empty for a statement of nothing
 * @param prepared null for commands that this protocol answers itself
 * @param columns of its rows; empty when it gives none
 * @param types OIDs of its parameters
 * @param inner the query of DECLARE or COPY; else null
 */
record Statement(String sql, String verb, PreparedSql prepared, List<Column> columns, int[] types, Statement inner) {
    Statement(String sql, String verb, PreparedSql prepared, List<Column> columns, int[] types) {
        this(sql, verb, prepared, columns, types, null);
    }

    /** Whether an execution may take longer than some microseconds. */
    boolean mayTakeLong(boolean inTransaction) {
        return switch (verb) {
            case "DECLARE", "FETCH", "MOVE", "COPY" -> true;
            default -> prepared != null && !(prepared.isBrief() && !inTransaction);
        };
    }

    /** Whether it reads a few rows by their keys. */
    boolean isPointQuery() {
        return prepared != null && prepared.kind() == PreparedSql.Kind.QUERY && prepared.isBrief();
    }

    boolean changes() {
        return prepared != null && prepared.kind() == PreparedSql.Kind.CHANGE;
    }

    /** Whether it is allowed, and ends it, when a transaction has failed. */
    boolean endsTransaction() {
        return switch (verb) {
            case "COMMIT", "END", "ROLLBACK", "ABORT" -> true;
            default -> false;
        };
    }

    /** As PostgreSQL tells what was done. */
    String tag(long count) {
        return switch (verb) {
            case "INSERT" -> "INSERT 0 " + count;
            case "UPDATE", "DELETE", "MERGE" -> verb + " " + count;
            case "EXPLAIN" -> verb;
            case "CREATE", "ALTER", "DROP" -> verb + (prepared.isAboutUsers() ? " ROLE" : " INDEX");
            case "GRANT", "REVOKE" -> verb;
            default -> "SELECT " + count;
        };
    }
}
