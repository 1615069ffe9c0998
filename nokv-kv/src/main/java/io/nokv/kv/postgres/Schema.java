package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;

/** The tables, which the first server makes. */
final class Schema {
    /** Format 1 has the same tables. Its rows are converted after this number is stored, which keeps earlier releases out. */
    private static final int FORMAT = 2;
    /** What a server is told when another one makes the same at the same time: unique violation, duplicate schema, table, object. */
    private static final Set<String> MADE_MEANWHILE = Set.of("23505", "42P06", "42P07", "42710");
    private static final int MOST_ATTEMPTS = 10;

    private static final List<String> TABLES = List.of(
            """
                    CREATE TABLE IF NOT EXISTS nokv.rows (key bytea NOT NULL, version bigint NOT NULL, base bigint NOT NULL,
                    expires bigint NOT NULL, value bytea, PRIMARY KEY (key ASC))""",
            """
                    CREATE TABLE IF NOT EXISTS nokv.past (key bytea NOT NULL, version bigint NOT NULL, expires bigint NOT NULL,
                    value bytea, replaced bigint NOT NULL, PRIMARY KEY (key ASC, version ASC))""",
            "CREATE INDEX IF NOT EXISTS past_replaced ON nokv.past (replaced ASC)",
            """
                    CREATE TABLE IF NOT EXISTS nokv.leftovers (at bigint NOT NULL, key bytea NOT NULL,
                    PRIMARY KEY (at ASC, key ASC))""",
            """
                    CREATE TABLE IF NOT EXISTS nokv.changes (version bigint NOT NULL, annotation bytea NOT NULL,
                    PRIMARY KEY (version ASC))""",
            """
                    CREATE TABLE IF NOT EXISTS nokv.openings (version bigint NOT NULL, before bigint NOT NULL,
                    PRIMARY KEY (version ASC))""",
            """
                    CREATE TABLE IF NOT EXISTS nokv.store (id integer PRIMARY KEY, format integer NOT NULL,
                    leader text NOT NULL, place text NOT NULL, token bigint NOT NULL, until timestamptz NOT NULL,
                    batch bigint NOT NULL, timestamps bigint NOT NULL, safe_point bigint NOT NULL, forgotten bigint NOT NULL)""",
            "INSERT INTO nokv.store VALUES (1, " + FORMAT
                    + ", '', '', 0, now(), 0, 0, 0, 0) ON CONFLICT (id) DO NOTHING");

    private Schema() {}

    /** Makes what is missing. UNSUPPORTED_VERSION when a newer program made the tables. */
    static void prepare(Connection connection) throws SQLException {
        for (int attempt = 1;; attempt++) {
            try {
                make(connection);
                return;
            } catch (SQLException e) {
                if (!MADE_MEANWHILE.contains(String.valueOf(e.getSQLState())) || attempt == MOST_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static void make(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!has(statement, "SELECT 1 FROM pg_catalog.pg_namespace WHERE nspname = 'nokv'")) {
                statement.execute("CREATE SCHEMA IF NOT EXISTS nokv");
            }
            // In this order: another server creates the store's row before it writes any other.
            boolean hasData = hasRows(statement, "rows");
            if (!hasRows(statement, "store")) {
                if (hasData) {
                    throw new NokvException(FailureCode.CORRUPTION, "nokv.rows has data but nokv.store is empty or"
                            + " missing; finish restoring the schema nokv before starting a server");
                }
                // YugabyteDB spreads rows by a hash of their key unless it is told their order. PostgreSQL does not know the word there.
                boolean takesOrder = has(statement, "SELECT 1 WHERE version() LIKE '%-YB-%'");
                for (String table : TABLES) {
                    statement.execute(takesOrder ? table : table.replace(" ASC", ""));
                }
            }
            if (has(statement, "SELECT 1 FROM nokv.store WHERE format = 1")) {
                statement.execute("UPDATE nokv.store SET format = " + FORMAT + " WHERE format = 1");
            }
            try (ResultSet found = statement.executeQuery("SELECT format FROM nokv.store")) {
                found.next();
                if (found.getInt(1) != FORMAT) {
                    throw new NokvException(FailureCode.UNSUPPORTED_VERSION, "the schema nokv is of format "
                            + found.getInt(1) + ", and this program knows format " + FORMAT);
                }
            }
        }
    }

    private static boolean hasRows(Statement statement, String table) throws SQLException {
        return has(statement,
                "SELECT 1 FROM pg_catalog.pg_tables WHERE schemaname = 'nokv' AND tablename = '" + table + "'")
                && has(statement, "SELECT 1 FROM nokv." + table + " LIMIT 1");
    }

    private static boolean has(Statement statement, String query) throws SQLException {
        try (ResultSet rows = statement.executeQuery(query)) {
            return rows.next();
        }
    }
}
