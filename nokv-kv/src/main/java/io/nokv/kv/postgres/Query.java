package io.nokv.kv.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.ArrayList;
import java.util.List;

/**
 * A statement with its parameters. It runs in one transaction and one round trip with a prelude. The prelude reads the database's position and
 * applies NoKV's settings to that transaction only, so nothing is left in a pooled session. Immutable.
 */
final class Query {
    /**
     * Sequential scans are disabled because a plan is cached while a table grows, and bitmap scans because they cannot stop at the newest version
     * of a row. JIT compilation takes longer than these statements.
     */
    static final String PLANNING = setting("enable_seqscan", "on", "off") + ", "
            + ofPostgresOnly(setting("enable_bitmapscan", "on", "off")) + ", " + setting("jit", "on", "off");
    /** An acknowledged commit must be durable. */
    static final String DURABILITY = setting("synchronous_commit", "off", "on");

    private static final String EXCLUSIVE = prelude("leader", "batch", StoreRow.RELATION);
    /** The prelude for a store that may have an earlier format. */
    static final String ANY_FORMAT = prelude("leader", "batch", "nokv.store");

    /** Limit for the keys of one read, far below the message size limit of any supported database. */
    private static final int MAX_KEY_BYTES = 512 << 10;

    /** Converts the current row of a result. */
    interface RowParser<T> {
        T parse(ResultSet row) throws SQLException;
    }

    /**
     * The response to a query.
     *
     * @param leader the lease holder, as the prelude read it
     * @param position the database's position, as the prelude read it
     */
    record Result<T>(String leader, Position position, List<T> rows) {}

    private final String sql;
    private final Object[] parameters;

    /** Accepts parameters of type Long, String, byte[], byte[][], Long[] and Boolean[]. Outside a {@link Script} the statement must return a result set. */
    Query(String sql, Object... parameters) {
        this.sql = sql;
        this.parameters = parameters;
    }

    /** Returns a prelude that reads the lease holder and the number of the last batch with these expressions over {@code store}. */
    static String prelude(String leader, String batch, String store) {
        // The settings have a statement of their own, because they must apply when the next one is planned.
        return "SELECT " + PLANNING + ", " + DURABILITY + "; SELECT " + leader + ", token, " + batch
                + ", pg_is_in_recovery() FROM " + store + "; ";
    }

    String sql() {
        return sql;
    }

    /** Returns an expression that changes a setting for the transaction. A database that does not know the setting keeps its behaviour. */
    static String setting(String name, String usual, String wanted) {
        return "CASE WHEN current_setting('" + name + "', true) = '" + usual + "' THEN set_config('" + name + "', '"
                + wanted + "', true) END";
    }

    /**
     * Guards a setting that CockroachDB rejects even with {@code missing_ok}. The guard reads a setting of its own, which costs less than a scan of
     * {@code pg_settings} before each statement.
     */
    private static String ofPostgresOnly(String setting) {
        return "CASE WHEN current_setting('crdb_version', true) IS NULL THEN " + setting + " END";
    }

    /** Splits {@code keys} into arrays that each fit into one request. */
    static List<byte[][]> chunks(Iterable<byte[]> keys) {
        List<byte[][]> chunks = new ArrayList<>();
        List<byte[]> chunk = new ArrayList<>();
        int bytes = 0;
        for (byte[] key : keys) {
            if (bytes >= MAX_KEY_BYTES) {
                chunks.add(chunk.toArray(new byte[0][]));
                chunk.clear();
                bytes = 0;
            }
            chunk.add(key);
            bytes += key.length + Long.BYTES;
        }
        if (!chunk.isEmpty()) {
            chunks.add(chunk.toArray(new byte[0][]));
        }
        return chunks;
    }

    <T> Result<T> execute(Connection connection, RowParser<T> parser) throws SQLException {
        return execute(connection, EXCLUSIVE, parser);
    }

    <T> Result<T> execute(Connection connection, String prelude, RowParser<T> parser) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(prelude + sql)) {
            bind(connection, statement, 1);
            statement.execute();
            requireReplicated(statement.getWarnings());
            return read(statement, parser);
        }
    }

    /** Binds the parameters from the index {@code first} on, and returns the next index. */
    int bind(Connection connection, PreparedStatement statement, int first) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            switch (parameters[i]) {
                case Long number -> statement.setLong(first + i, number);
                case String text -> statement.setString(first + i, text);
                case byte[] bytes -> statement.setBytes(first + i, bytes);
                case byte[][] array -> statement.setArray(first + i, connection.createArrayOf("bytea", array));
                case Long[] array -> statement.setArray(first + i, connection.createArrayOf("bigint", array));
                case Boolean[] array -> statement.setArray(first + i, connection.createArrayOf("boolean", array));
                default -> throw new IllegalArgumentException("unsupported parameter " + parameters[i].getClass());
            }
        }
        return first + parameters.length;
    }

    /** PostgreSQL reports success with a warning when the wait for a synchronous replica is cancelled. Such a commit is not durable yet. */
    static void requireReplicated(SQLWarning first) throws SQLException {
        for (SQLWarning warning = first; warning != null; warning = warning.getNextWarning()) {
            if (String.valueOf(warning.getMessage()).contains("synchronous replication")) {
                throw new SQLException(warning.getMessage(), "40003");
            }
        }
    }

    private static <T> Result<T> read(PreparedStatement statement, RowParser<T> parser) throws SQLException {
        String leader;
        Position position;
        statement.getMoreResults();
        try (ResultSet store = statement.getResultSet()) {
            if (!store.next()) {
                throw new SQLException("the table nokv.store is empty; finish restoring the schema nokv in PostgreSQL",
                        "55000");
            }
            if (store.getBoolean(4)) {
                // A replica may lag without having lost anything.
                throw new SQLException("the PostgreSQL server is a read-only replica; connect to the primary", "25006");
            }
            leader = store.getString(1);
            position = new Position(store.getLong(2), store.getLong(3));
        }
        statement.getMoreResults();
        List<T> parsed = new ArrayList<>();
        try (ResultSet rows = statement.getResultSet()) {
            while (rows.next()) {
                parsed.add(parser.parse(rows));
            }
        }
        return new Result<>(leader, position, parsed);
    }
}
