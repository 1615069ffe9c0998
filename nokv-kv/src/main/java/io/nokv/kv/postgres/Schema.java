package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.control.time.Timestamp;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;

/** The tables, which the first server makes. */
final class Schema {
    /**
     * Formats 1 and 2 lack {@link #SHARED_TABLES}, and format 3 lacks {@link #VERSIONED_KEYS} and {@link #KEPT_VERSIONS}. The rows of format 1 are converted after this number is
     * stored, which keeps earlier releases out. Later formats only add kinds of rows.
     */
    private static final int FORMAT = StorageFormat.OLDEST;
    private static final int VERSIONED_FORMAT = 4;
    /** The migration of an earlier format records {@link StoreFact#MIGRATED}. */
    private static final int FIRST_UNMARKED_FORMAT = 7;
    /** The first format with {@link #SHARED_TABLES}. */
    private static final int SHARED_FORMAT = 3;
    /** An expression over {@code nokv.store}: the stored lifetime clock, or else the time of the last version. It is 0 for a new store. */
    static final String LAST_LIFETIME = "coalesce(nullif(lifetime, 0),"
            + " greatest(timestamps, (SELECT max(version) FROM nokv.writers)) >> " + Timestamp.LOGICAL_BITS + ")";
    /** The errors of a server that races with another to create the schema: unique violation; duplicate schema, table or object; changed key. */
    private static final Set<String> MADE_MEANWHILE = Set.of("23505", "42P06", "42P07", "42710", "42P10");
    private static final int MOST_ATTEMPTS = 10;

    private static final String MARKS_INDEX = "CREATE INDEX IF NOT EXISTS marks_version ON nokv.marks (version ASC)";
    private static final String CLAIMS = """
            CREATE TABLE IF NOT EXISTS nokv.claims (key bytea PRIMARY KEY, next bigint NOT NULL,
            used timestamptz NOT NULL)""";
    private static final String SEGMENTS = """
            CREATE TABLE IF NOT EXISTS nokv.segments (txn bigint NOT NULL, first bytea NOT NULL, owner text NOT NULL,
            keys bytea[] NOT NULL, PRIMARY KEY (txn ASC, first ASC))""";
    private static final String DECISIONS = "CREATE TABLE IF NOT EXISTS nokv.decisions (txn bigint PRIMARY KEY, version bigint NOT NULL)";
    private static final String READABLE = "CREATE TABLE IF NOT EXISTS nokv.readable (id integer PRIMARY KEY, versions bytea NOT NULL)";
    private static final String ALL_READABLE = "INSERT INTO nokv.readable VALUES (1, decode('0000000000000000', 'hex'))"
            + " ON CONFLICT (id) DO NOTHING";

    /**
     * A new store. It needs no migration, because other databases cannot change a primary key in a transaction. The last statement writes all first
     * rows; the key of {@code readable} never changes, so only one server does that.
     */
    private static final List<String> TABLES = List.of(
            """
                    CREATE TABLE IF NOT EXISTS nokv.rows (key bytea NOT NULL, version bigint NOT NULL, base bigint NOT NULL,
                    expires bigint NOT NULL, value bytea, staged bigint, staged_ttl bigint, staged_value bytea,
                    PRIMARY KEY (key ASC))""",
            """
                    CREATE TABLE IF NOT EXISTS nokv.past (key bytea NOT NULL, version bigint NOT NULL, expires bigint NOT NULL,
                    value bytea, replaced bigint NOT NULL, base bigint, PRIMARY KEY (key ASC, version ASC))""",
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
                    CREATE TABLE IF NOT EXISTS nokv.store (id integer NOT NULL, format integer NOT NULL,
                    leader text NOT NULL, place text NOT NULL, token bigint NOT NULL, until timestamptz NOT NULL,
                    batch bigint NOT NULL, timestamps bigint NOT NULL, safe_point bigint NOT NULL, forgotten bigint NOT NULL,
                    lifetime bigint NOT NULL DEFAULT 0, revision bigint NOT NULL DEFAULT 0,
                    PRIMARY KEY (id ASC, revision ASC))""",
            """
                    CREATE TABLE IF NOT EXISTS nokv.servers (id text PRIMARY KEY, joined bigint NOT NULL,
                    place text NOT NULL, address text NOT NULL, until timestamptz NOT NULL, lifetime bigint NOT NULL,
                    oldest bigint NOT NULL, safe_point bigint NOT NULL, format integer NOT NULL, needed bytea,
                    adopted bytea, CONSTRAINT servers_format CHECK (format = %d))""".formatted(StorageFormat.NEWEST),
            """
                    CREATE TABLE IF NOT EXISTS nokv.marks (topic bigint NOT NULL, version bigint NOT NULL,
                    PRIMARY KEY (topic ASC, version ASC))""",
            """
                    CREATE TABLE IF NOT EXISTS nokv.writers (slot bigint NOT NULL, owner text NOT NULL, batch bigint NOT NULL,
                    version bigint NOT NULL, logged bigint NOT NULL, PRIMARY KEY (slot ASC, version ASC))""",
            MARKS_INDEX, CLAIMS, SEGMENTS, DECISIONS, READABLE, StoreFact.TABLE,
            "WITH won AS (" + ALL_READABLE
                    + " RETURNING 1), slots AS (INSERT INTO nokv.writers SELECT slot, '', 0, 0, 0"
                    + " FROM won, generate_series(0, " + (VersionStripes.SLOTS - 1) + ") AS s (slot) RETURNING 1)"
                    + " INSERT INTO nokv.store SELECT 1, " + StorageFormat.NEWEST
                    + ", '', '', 0, now(), 0, 0, 0, 0, 0, 0 FROM won");

    /** The tables of active servers as of format 3. The rows of {@code writers} come last, and mark them as complete. */
    private static final List<String> SHARED_TABLES = List.of(
            """
                    CREATE TABLE IF NOT EXISTS nokv.servers (id text PRIMARY KEY, joined bigint NOT NULL,
                    place text NOT NULL, address text NOT NULL, until timestamptz NOT NULL, lifetime bigint NOT NULL,
                    oldest bigint NOT NULL, safe_point bigint NOT NULL)""",
            "CREATE TABLE IF NOT EXISTS nokv.marks (topic bigint PRIMARY KEY, version bigint NOT NULL)",
            MARKS_INDEX, CLAIMS,
            """
                    CREATE TABLE IF NOT EXISTS nokv.writers (slot bigint NOT NULL, owner text NOT NULL,
                    batch bigint NOT NULL, version bigint NOT NULL, logged bigint NOT NULL, PRIMARY KEY (slot ASC))""",
            "INSERT INTO nokv.writers SELECT slot, '', 0, 0, 0 FROM generate_series(0, " + (VersionStripes.SLOTS - 1)
                    + ") AS s (slot) ON CONFLICT DO NOTHING");

    /** The state of large transactions; see {@link StagedRows}. Earlier releases ignore it. The last table marks it as complete. */
    private static final List<String> STAGING = List.of("""
            ALTER TABLE nokv.rows ADD COLUMN IF NOT EXISTS staged bigint, ADD COLUMN IF NOT EXISTS staged_ttl bigint,
            ADD COLUMN IF NOT EXISTS staged_value bytea""", SEGMENTS, DECISIONS);

    /** The last stored reading of {@link io.nokv.kv.gc.Lifetimes}, or 0. Earlier releases ignore it. */
    private static final String LIFETIME = """
            ALTER TABLE nokv.store ADD COLUMN IF NOT EXISTS lifetime bigint NOT NULL DEFAULT 0""";

    /** Ends the leases of earlier releases. */
    private static final List<String> END_OF_LEASES = List.of("UPDATE nokv.writers SET owner = ''",
            "DELETE FROM nokv.servers",
            "UPDATE nokv.store SET leader = '', token = token + 1");

    static final String ADMIT_ANY_FORMAT = "ALTER TABLE nokv.servers DROP CONSTRAINT IF EXISTS servers_format";

    /** Puts a growing number into the primary key of every row that most commits write; see {@link StoreRow} and {@link HotRows}. */
    private static final List<String> VERSIONED_KEYS = List.of(
            "ALTER TABLE nokv.servers ADD COLUMN format integer NOT NULL",
            "ALTER TABLE nokv.past ADD COLUMN base bigint",
            "ALTER TABLE nokv.store ADD COLUMN revision bigint NOT NULL DEFAULT 0",
            "ALTER TABLE nokv.store DROP CONSTRAINT store_pkey, ADD PRIMARY KEY (id ASC, revision ASC)",
            "ALTER TABLE nokv.writers DROP CONSTRAINT writers_pkey, ADD PRIMARY KEY (slot ASC, version ASC)",
            "ALTER TABLE nokv.marks DROP CONSTRAINT marks_pkey, ADD PRIMARY KEY (topic ASC, version ASC)");

    /** The readable versions; see {@link StoredVersions} and {@link SharedSafePoint}. */
    private static final List<String> KEPT_VERSIONS = List.of(
            "ALTER TABLE nokv.servers ADD COLUMN IF NOT EXISTS needed bytea, ADD COLUMN IF NOT EXISTS adopted bytea",
            READABLE, ALL_READABLE);

    private Schema() {}

    /** Returns the statement that rejects an active server of an earlier release which read the format just before it changed. */
    static String admitOnly(int format) {
        return ADMIT_ANY_FORMAT + ", ADD CONSTRAINT servers_format CHECK (format = " + format + ")";
    }

    /**
     * Creates what is missing, and migrates an earlier format.
     *
     * @throws NokvException UNSUPPORTED_VERSION when a newer program made the tables; LOCKED while an earlier release serves them
     */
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
                if (!hasData) {
                    create(statement, TABLES);
                }
                if (hasData || !hasRows(statement, "store")) {
                    throw new NokvException(FailureCode.CORRUPTION, "cannot open the PostgreSQL store: the table nokv."
                            + (hasData ? "rows" : "readable") + " has data but nokv.store is empty or"
                            + " missing; finish restoring the schema nokv before starting a server");
                }
            }
            int format;
            try (ResultSet found = statement.executeQuery("SELECT format FROM nokv.store")) {
                found.next();
                format = found.getInt(1);
            }
            if (format < 1 || format > StorageFormat.NEWEST) {
                throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                        "the PostgreSQL schema nokv has format " + format
                                + ", but this release supports format " + StorageFormat.NEWEST);
            }
            if (format >= SHARED_FORMAT && hasData && !hasRows(statement, "writers")) {
                throw new NokvException(FailureCode.CORRUPTION, "cannot open the PostgreSQL store: "
                        + "the table nokv.rows has data but nokv.writers is empty or"
                        + " missing; finish restoring the schema nokv before starting a server");
            }
            if (format < FORMAT) {
                migrate(statement);
            } else {
                addMissing(statement);
            }
            if (!hasRows(statement, "readable")) {
                throw new NokvException(FailureCode.CORRUPTION, "cannot open the PostgreSQL store: the table"
                        + " nokv.readable is empty or missing; finish restoring the schema nokv before starting a server");
            }
        }
    }

    /** Adds the tables and columns that the first formats lack. */
    private static void addMissing(Statement statement) throws SQLException {
        if (!hasRows(statement, "writers")) {
            create(statement, SHARED_TABLES);
        }
        if (!hasTable(statement, "decisions")) {
            create(statement, STAGING);
        }
        // ALTER TABLE locks out the running servers even if the column exists.
        if (!has(statement, "SELECT 1 FROM pg_catalog.pg_attribute WHERE attrelid = 'nokv.store'::regclass"
                + " AND attname = 'lifetime'")) {
            statement.execute(LIFETIME);
        }
    }

    /** Changes the format in one transaction. A store that an earlier release still serves is neither changed nor blocked. */
    private static void migrate(Statement statement) throws SQLException {
        requireUnused(statement, "");
        statement.execute("BEGIN");
        try {
            statement.execute(CLAIMS);
            // Servers that start together wait for this row, in a table that is not altered. Waiting in nokv.store would deadlock.
            statement.execute(
                    "INSERT INTO nokv.claims VALUES ('', 0, now()) ON CONFLICT (key) DO UPDATE SET used = now()");
            statement.execute("SET LOCAL lock_timeout = '2s'");
            int format = requireUnused(statement, " FOR UPDATE");
            if (format < FORMAT) {
                // Every lease raises the token, so a store with token 0 is new.
                int target = has(statement, "SELECT 1 FROM nokv.store WHERE token = 0") ? StorageFormat.NEWEST : FORMAT;
                addMissing(statement);
                create(statement, END_OF_LEASES);
                StoreFact.convert(statement);
                if (target == FORMAT && format < FIRST_UNMARKED_FORMAT) {
                    statement.execute(StoreFact.MIGRATED.insert(""));
                }
                statement.execute("UPDATE nokv.store SET format = " + target);
                if (format < VERSIONED_FORMAT) {
                    create(statement, VERSIONED_KEYS);
                    create(statement, KEPT_VERSIONS);
                }
                statement.execute(admitOnly(target));
            }
            statement.execute("COMMIT");
        } catch (SQLException e) {
            Script.rollBack(statement.getConnection(), e);
            if (PostgresFailure.LOCK_TIMEOUT.equals(e.getSQLState())) {
                throw new NokvException(FailureCode.LOCKED, "cannot migrate the PostgreSQL schema nokv to format "
                        + FORMAT + " while another session, such as pg_dump, uses its tables", e);
            }
            throw e;
        }
    }

    /** Returns the stored format. Throws LOCKED if a server of an earlier release has a lease. */
    private static int requireUnused(Statement statement, String lock) throws SQLException {
        try (ResultSet store = statement
                .executeQuery("SELECT format, leader <> '' AND until >= now(), place FROM nokv.store" + lock)) {
            store.next();
            if (store.getInt(1) < FORMAT && store.getBoolean(2)) {
                throw new NokvException(FailureCode.LOCKED, "the namespace is already served by " + store.getString(3)
                        + ", in format " + store.getInt(1) + "; this server starts when every server of that format has"
                        + " stopped, or when release " + StorageFormat.releaseOf(FORMAT)
                        + " has finalized its upgrade with nokv upgrade");
            }
            return store.getInt(1);
        }
    }

    private static void create(Statement statement, List<String> tables) throws SQLException {
        // YugabyteDB spreads rows by a hash of their key unless it is told their order. PostgreSQL does not know the word there.
        boolean takesOrder = has(statement, "SELECT 1 WHERE version() LIKE '%-YB-%'");
        for (String table : tables) {
            statement.execute(takesOrder ? table : table.replace(" ASC", ""));
        }
    }

    private static boolean hasRows(Statement statement, String table) throws SQLException {
        return hasTable(statement, table) && has(statement, "SELECT 1 FROM nokv." + table + " LIMIT 1");
    }

    private static boolean hasTable(Statement statement, String table) throws SQLException {
        return has(statement,
                "SELECT 1 FROM pg_catalog.pg_tables WHERE schemaname = 'nokv' AND tablename = '" + table + "'");
    }

    private static boolean has(Statement statement, String query) throws SQLException {
        try (ResultSet rows = statement.executeQuery(query)) {
            return rows.next();
        }
    }
}
