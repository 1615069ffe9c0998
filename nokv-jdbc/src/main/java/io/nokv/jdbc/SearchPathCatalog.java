package io.nokv.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;

/**
 * The lists of tables, columns, keys and functions that the server computes for Avatica's protocol. The SQL shell shows
 * them. Unlike the driver's {@link DatabaseMetaData}, they cover only the search path unless a schema is given, ignore
 * the case of names, and also work in an aborted transaction.
 */
public final class SearchPathCatalog {
    private SearchPathCatalog() {}

    /** Returns the lists. For a connection of another driver, returns that driver's metadata. */
    public static DatabaseMetaData of(Connection connection) throws SQLException {
        return connection.isWrapperFor(NokvConnection.class)
                ? new NokvDatabaseMetaData(connection.unwrap(NokvConnection.class)).translatingErrors()
                : connection.getMetaData();
    }
}
