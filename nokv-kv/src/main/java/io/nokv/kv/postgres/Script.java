package io.nokv.kv.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Statements that are sent in one round trip, and that begin and end transactions explicitly. After an error the transaction is rolled back. The
 * isolation level is READ COMMITTED: a statement that has waited for a lock must see what the holder committed. Not thread-safe.
 */
final class Script {
    private static final Query BEGIN = new Query("BEGIN ISOLATION LEVEL READ COMMITTED");
    private static final Query SETTINGS = new Query("SELECT current_setting('transaction_isolation'), "
            + Query.PLANNING + ", " + Query.DURABILITY);

    private interface Sink {
        void accept(ResultSet row) throws SQLException;
    }

    private final List<Query> statements = new ArrayList<>();
    /** One for each statement that returns a result set. */
    private final List<Sink> sinks = new ArrayList<>();

    /** Begins a transaction with the store's settings. */
    Script begin() {
        add(BEGIN).statements.add(SETTINGS);
        sinks.add(row -> {
            if (!row.getString(1).equalsIgnoreCase("read committed")) {
                throw new SQLException("servers that share a PostgreSQL store (store.active) need the isolation"
                        + " level READ COMMITTED, but the database uses " + row.getString(1), "0A000");
            }
        });
        return this;
    }

    /**
     * Begins a transaction that spans several round trips. The database ends it if this process stays silent for {@code idleMillis}.
     *
     * @param name identifies the transaction in {@code pg_stat_activity}
     */
    Script beginInteractive(String name, long idleMillis) {
        return begin().discard(new Query("SELECT set_config('idle_in_transaction_session_timeout', ?, true),"
                + " set_config('application_name', ?, true)", Long.toString(idleMillis), name));
    }

    Script commit() {
        return add(new Query("COMMIT"));
    }

    Script rollback() {
        return add(new Query("ROLLBACK"));
    }

    /** Adds a statement that returns no result set. */
    Script add(Query statement) {
        statements.add(statement);
        return this;
    }

    /** Adds a statement whose result set is not needed. */
    Script discard(Query statement) {
        sinks.add(_ -> {});
        return add(statement);
    }

    /** Adds a query, and returns the list that {@link #run} fills with its rows. */
    <T> List<T> query(Query query, Query.RowParser<T> parser) {
        List<T> rows = new ArrayList<>();
        sinks.add(row -> rows.add(parser.parse(row)));
        add(query);
        return rows;
    }

    /** Runs the statements, once. */
    void run(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection
                .prepareStatement(statements.stream().map(Query::sql).collect(Collectors.joining("; ")))) {
            int index = 1;
            for (Query query : statements) {
                index = query.bind(connection, statement, index);
            }
            boolean hasRows = statement.execute();
            Query.requireReplicated(statement.getWarnings());
            for (Iterator<Sink> sink = sinks.iterator(); sink.hasNext(); hasRows = statement.getMoreResults()) {
                if (hasRows) {
                    read(statement, sink.next());
                } else if (statement.getUpdateCount() == -1) {
                    throw new IllegalStateException(
                            "internal error: a query to the PostgreSQL store returned no result set");
                }
            }
        } catch (SQLException e) {
            rollBack(connection, e);
            throw e;
        }
    }

    private static void read(PreparedStatement statement, Sink sink) throws SQLException {
        try (ResultSet rows = statement.getResultSet()) {
            while (rows.next()) {
                sink.accept(rows);
            }
        }
    }

    /** Keeps a connection from returning to the pool inside a transaction. */
    static void rollBack(Connection connection, SQLException cause) throws SQLException {
        if (!connection.isClosed() && !PostgresFailure.needsNewConnection(cause)) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("ROLLBACK");
            } catch (SQLException e) {
                cause.addSuppressed(e);
                connection.abort(Runnable::run);
            }
        }
    }
}
