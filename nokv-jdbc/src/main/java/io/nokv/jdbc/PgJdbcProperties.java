package io.nokv.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;

/** The connection properties of pgJDBC that this driver accepts, so that a framework's configuration works with either. */
final class PgJdbcProperties {
    /** The driver's own property for each time limit, which pgJDBC gives in seconds. */
    private static final Map<String, String> LIMITS = Map.of("socketTimeout", "networkTimeoutMillis", "connectTimeout",
            "connectTimeoutMillis");
    /** The properties that tune pgJDBC's protocol, and change no result. */
    private static final Set<String> TUNING = Set.of("reWriteBatchedInserts", "prepareThreshold",
            "preparedStatementCacheQueries", "preparedStatementCacheSizeMiB", "binaryTransfer", "tcpKeepAlive",
            "tcpNoDelay", "assumeMinServerVersion", "logServerErrorDetail", "cancelSignalTimeout");
    /** The setting of the session for each of these properties. */
    private static final Map<String, String> SETTINGS = Map.of("ApplicationName", "application_name", "currentSchema",
            "search_path");

    private PgJdbcProperties() {}

    static boolean has(String name) {
        return LIMITS.containsKey(name) || TUNING.contains(name) || SETTINGS.containsKey(name)
                || name.equals("defaultRowFetchSize");
    }

    /** Replaces pgJDBC's limits by the driver's own properties, unless those are given too. */
    static void translate(Map<String, String> properties) throws SQLException {
        for (Map.Entry<String, String> limit : LIMITS.entrySet()) {
            long seconds = ConnectionUrl.number(properties, limit.getKey(), -1);
            if (seconds >= 0) {
                properties.putIfAbsent(limit.getValue(), Long.toString(Math.min(seconds * 1_000, Integer.MAX_VALUE)));
            }
        }
        int rows = ConnectionUrl.number(properties, "defaultRowFetchSize", 0);
        if (rows > 0) {
            properties.putIfAbsent("fetchSize", Integer.toString(rows));
        }
    }

    /** Gives a new session the settings that its properties name. Closes the connection if the server rejects one. */
    static void applySettings(Map<String, String> properties, Connection connection) throws SQLException {
        for (Map.Entry<String, String> setting : SETTINGS.entrySet()) {
            String value = properties.getOrDefault(setting.getKey(), "");
            if (!value.isEmpty()) {
                try (PreparedStatement set = connection.prepareStatement("SELECT set_config(?, ?, false)")) {
                    set.setString(1, setting.getValue());
                    set.setString(2, value);
                    set.execute();
                } catch (SQLException e) {
                    connection.close();
                    throw e;
                }
            }
        }
    }
}
