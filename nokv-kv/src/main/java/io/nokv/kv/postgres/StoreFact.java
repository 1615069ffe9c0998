package io.nokv.kv.postgres;

import io.nokv.base.format.FormatFeature;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * A fact about a PostgreSQL store, which holds while {@code nokv.facts} has its row. Format 8 lacks that table, and
 * stores the fact as a row of {@code nokv.claims} that never counts as unused. The finalization moves those rows while
 * it has the row of {@code nokv.store} locked, so a writer locks that row before it chooses the table.
 */
enum StoreFact {
    /** The database has lost commits, and the namespace has not been marked as restored yet. */
    LOST_COMMITS("lost commits", "lost"),
    /** The store had format 6 or earlier. */
    MIGRATED("migrated", "old");

    static final String TABLE = "CREATE TABLE IF NOT EXISTS nokv.facts (name text PRIMARY KEY)";
    private static final int FIRST_FORMAT = FormatFeature.STORE_FACTS.format();
    private static final String ONCE = " ON CONFLICT DO NOTHING";

    private final String name;
    /** The key in {@code nokv.claims}, which is shorter than that of any counter. */
    private final String claim;

    StoreFact(String name, String claim) {
        this.name = "'" + name + "'";
        this.claim = "'" + claim + "'::bytea";
    }

    /** Adds the conversion of all facts to a transaction that has the row of {@code nokv.store} locked. */
    static Script convert(Script finalization) {
        finalization.add(new Query(TABLE));
        for (StoreFact fact : values()) {
            finalization.add(new Query("WITH moved AS (" + fact.deleteClaim() + ") INSERT INTO nokv.facts SELECT "
                    + fact.name + " FROM moved" + ONCE));
        }
        return finalization;
    }

    private String deleteClaim() {
        return "DELETE FROM nokv.claims WHERE key = " + claim + " RETURNING 1";
    }

    boolean holds(Lease lease) {
        // The claim is read first, because a finalization between the two reads moves the fact to the second table.
        return returnsRows(lease, "SELECT 1 FROM nokv.claims WHERE key = " + claim)
                || (lease.hasFormat(FIRST_FORMAT)
                        && returnsRows(lease, "SELECT 1 FROM nokv.facts WHERE name = " + name));
    }

    void clear(Lease lease) {
        if (!returnsRows(lease, deleteClaim()) && lease.hasFormat(FIRST_FORMAT)) {
            lease.query(new Query("DELETE FROM nokv.facts WHERE name = " + name + " RETURNING 1"), _ -> true);
        }
    }

    private static boolean returnsRows(Lease lease, String sql) {
        return !lease.query(new Query(sql), _ -> true).isEmpty();
    }

    /** Records the fact. It needs no lease. */
    void record(Connection connection) throws SQLException {
        List<Boolean> asClaim = new Query("WITH earlier AS (SELECT 1 FROM nokv.store WHERE format < " + FIRST_FORMAT
                + " FOR UPDATE), written AS (" + insertClaim(" FROM earlier") + " RETURNING 1) SELECT 1 FROM earlier")
                .execute(connection, _ -> true).rows();
        if (asClaim.isEmpty()) {
            new Query(insert(FIRST_FORMAT, "") + " RETURNING 1").execute(connection, _ -> true);
        }
    }

    /**
     * Returns the statement that records the fact. The transaction must have the row of {@code nokv.store} locked.
     *
     * @param format the format in that row
     * @param condition empty, or the clauses FROM and WHERE of a query that must find a row
     */
    String insert(int format, String condition) {
        return format < FIRST_FORMAT
                ? insertClaim(condition)
                : "INSERT INTO nokv.facts (name) SELECT " + name + condition + ONCE;
    }

    private String insertClaim(String condition) {
        return "INSERT INTO nokv.claims (key, next, used) SELECT " + claim + ", 0, '9999-01-01'::timestamptz"
                + condition + ONCE;
    }
}
