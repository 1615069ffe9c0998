package io.nokv.jdbc;

import java.sql.ClientInfoStatus;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The client information of a connection. As in pgJDBC, its only property is the setting {@code application_name}. Thread-safe. */
final class ClientInfo {
    private static final String APPLICATION_NAME = "ApplicationName";

    private final NokvConnection connection;
    private final StatementWarnings warnings = new StatementWarnings();

    ClientInfo(NokvConnection connection) {
        this.connection = connection;
    }

    /** Sets a property, or clears it for a null value. An unknown name causes only a warning, as JDBC requires. */
    void set(String name, @Nullable String value) throws SQLClientInfoException {
        try {
            connection.checkOpen();
            if (APPLICATION_NAME.equals(name)) {
                Errors.call(() -> connection.client().applicationName(Objects.requireNonNullElse(value, "")));
            } else {
                warnOfUnknown(name);
            }
        } catch (SQLException e) {
            throw new SQLClientInfoException("cannot set client information " + name + ": " + e.getMessage(),
                    e.getSQLState(), Map.of(String.valueOf(name), ClientInfoStatus.REASON_UNKNOWN), e);
        }
    }

    /** Replaces all properties. */
    void setAll(@Nullable Properties properties) throws SQLClientInfoException {
        Properties wanted = properties == null ? new Properties() : properties;
        set(APPLICATION_NAME, wanted.getProperty(APPLICATION_NAME));
        wanted.stringPropertyNames().stream().filter(name -> !name.equals(APPLICATION_NAME))
                .forEach(this::warnOfUnknown);
    }

    /** Keeps only the latest warning, because a pool may repeat the call for the whole life of the connection. */
    private void warnOfUnknown(String name) {
        warnings.clear();
        warnings.add("client information " + name + " is ignored; only " + APPLICATION_NAME + " is supported");
    }

    /** Returns null for an unknown property. */
    @Nullable
    String get(String name) throws SQLException {
        connection.checkOpen();
        return APPLICATION_NAME.equals(name) ? Errors.call(() -> connection.client().applicationName(null)) : null;
    }

    Properties getAll() throws SQLException {
        Properties all = new Properties();
        all.setProperty(APPLICATION_NAME, get(APPLICATION_NAME));
        return all;
    }

    @Nullable
    SQLWarning warning() {
        return warnings.first();
    }

    void clearWarning() {
        warnings.clear();
    }

    /** Returns the result of {@link java.sql.DatabaseMetaData#getClientInfoProperties}. */
    ResultSet describe() throws SQLException {
        return CatalogQuery.result(connection, "NAME MAX_LEN:int4 DEFAULT_VALUE DESCRIPTION", Collections.singletonList(
                CatalogQuery.row(APPLICATION_NAME, Integer.MAX_VALUE, "", "The setting application_name")));
    }
}
