package io.nokv.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * The state of a connection's session on the server.
 *
 * @param inTransaction whether BEGIN or a statement has started a transaction that is still open
 * @param hasObjects whether the session has locks, temporary objects, cursors, or statements of PREPARE
 * @param zone the value of the setting {@code TimeZone}
 * @param settings a text that is equal for sessions with equal settings and JDBC modes
 */
public record SessionStatus(boolean autoCommit, boolean inTransaction, boolean hasObjects, ZoneId zone,
        String settings) {
    /**
     * Requests the status. The request has no effect on the transaction, and also works in an aborted one.
     *
     * @return null for another driver
     * @throws SQLException 08003 if the server has closed the session
     */
    public static @Nullable SessionStatus of(Connection connection) throws SQLException {
        return connection.isWrapperFor(NokvConnection.class)
                ? Errors.call(connection.unwrap(NokvConnection.class).client()::status)
                : null;
    }
}
