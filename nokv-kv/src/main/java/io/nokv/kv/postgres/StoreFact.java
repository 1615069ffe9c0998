package io.nokv.kv.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * A fact about a PostgreSQL store, which holds while {@code nokv.facts} has its row. Format 8 lacks that table, and
 * stores the fact as a row of {@code nokv.claims}.
 */
enum StoreFact {
    /** The database has lost commits, and the namespace has not been marked as restored yet. */
    LOST_COMMITS("lost commits", "lost"),
    /** The store had format 6 or earlier. */
    MIGRATED("migrated", "old");

    static final String TABLE = "CREATE TABLE IF NOT EXISTS nokv.facts (name text PRIMARY KEY)";

    private final String name;
    /** The key in {@code nokv.claims}, which is shorter than that of any counter. */
    private final String claim;

    StoreFact(String name, String claim) {
        this.name = "'" + name + "'";
        this.claim = "'" + claim + "'::bytea";
    }

    /** Creates the table, and moves the facts of format 8 or earlier into it. The caller has begun a transaction. */
    static void convert(Statement migration) throws SQLException {
        migration.execute(TABLE);
        for (StoreFact fact : values()) {
            migration.execute("WITH moved AS (DELETE FROM nokv.claims WHERE key = " + fact.claim + " RETURNING 1) "
                    + fact.insert(" FROM moved"));
        }
    }

    boolean holds(Lease lease) {
        return !lease.query(new Query("SELECT 1 FROM nokv.facts WHERE name = " + name), _ -> true).isEmpty();
    }

    void clear(Lease lease) {
        lease.query(new Query("DELETE FROM nokv.facts WHERE name = " + name + " RETURNING 1"), _ -> true);
    }

    /** Records the fact. It needs no lease. */
    void record(Connection connection) throws SQLException {
        new Query(insert("") + " RETURNING 1").execute(connection, _ -> true);
    }

    /**
     * Returns the statement that records the fact.
     *
     * @param condition empty, or the clauses FROM and WHERE of a query that must find a row
     */
    String insert(String condition) {
        return "INSERT INTO nokv.facts (name) SELECT " + name + condition + " ON CONFLICT DO NOTHING";
    }
}
