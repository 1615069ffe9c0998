package io.nokv.jdbc;

import java.io.File;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TimeZone;

/**
 * A parsed URL of ours together with the caller's properties. Immutable.
 *
 * @param kind "remote", "file", "mem" or "gateway"
 * @param servers of a remote database, each of which leads to it; else empty
 * @param target directory or name of an embedded database, else empty
 * @param properties by name, checked against the known names; the caller's win over the URL's
 */
record ConnectionUrl(String kind, List<ServerAddress> servers, String target, Map<String, String> properties) {
    static final String PREFIX = "jdbc:nokv:";
    static final int DEFAULT_PORT = 8765;

    /** The names that {@link NokvDriver} documents. */
    static final Set<String> NAMES = Set.of("user", "password", "passwordFile", "tokenFile", "mount", "timeZone",
            "statementTimeoutMillis", "maxStalenessMillis", "snapshot", "snapshotViews", "connectTimeoutMillis",
            "networkTimeoutMillis", "fetchSize", "ssl", "sslmode", "sslrootcert", "sslcert", "sslkey");

    /** The properties that can only state the driver's behavior, with the upgrade step for any other value. */
    private static final Map<String, String> FIXED = Map.of(
            "compatibility", "the driver always behaves as pgJDBC does. Remove the property, and set a savepoint"
                    + " before each statement whose error the transaction must survive",
            "metadata", "the driver always describes tables and results as pgJDBC does. Remove the property, and"
                    + " pass lower-case names and the schema public or nokv to DatabaseMetaData",
            "dialect", "every session has PostgreSQL's dialect. Remove the property, and adapt the queries as the"
                    + " release notes of 0.10.0 describe");

    static boolean accepts(String url) {
        return url != null && url.startsWith(PREFIX);
    }

    static ConnectionUrl parse(String url, Properties info) throws SQLException {
        String rest = url.substring(PREFIX.length());
        if (rest.startsWith("//")) {
            return remote(url, rest.substring(2), info);
        }
        for (String kind : new String[]{"file", "mem", "gateway"}) {
            if (rest.startsWith(kind + ":")) {
                return embedded(url, kind, rest.substring(kind.length() + 1), info);
            }
        }
        throw bad(url, "it must start with jdbc:nokv://HOST, jdbc:nokv:file:DIR or jdbc:nokv:mem:NAME");
    }

    private static ConnectionUrl remote(String url, String rest, Properties info) throws SQLException {
        int query = indexOfAny(rest, "?;");
        Map<String, String> properties = new LinkedHashMap<>();
        String place = rest;
        if (query >= 0) {
            place = rest.substring(0, query);
            readProperties(url, rest.substring(query + 1), "[&;]", true, properties);
        }
        int slash = place.indexOf('/');
        if (slash >= 0) {
            String mount = decode(url, place.substring(slash + 1));
            place = place.substring(0, slash);
            if (!mount.isEmpty()) {
                if (mount.indexOf('/') >= 0) {
                    throw bad(url, "the path must be a single mount name");
                }
                properties.putIfAbsent("mount", mount);
            }
        }
        List<ServerAddress> servers = new ArrayList<>();
        for (String server : place.split(",", -1)) {
            servers.add(server(url, server));
        }
        merge(info, properties);
        return new ConnectionUrl("remote", List.copyOf(servers), "", Map.copyOf(properties));
    }

    private static ServerAddress server(String url, String place) throws SQLException {
        String host = place;
        int port = DEFAULT_PORT;
        int colon = place.lastIndexOf(':');
        if (colon >= 0 && place.indexOf(']') < colon) {
            host = place.substring(0, colon);
            port = port(url, place.substring(colon + 1));
        }
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        if (host.isEmpty()) {
            throw bad(url, "the host is missing");
        }
        return new ServerAddress(host, port);
    }

    private static ConnectionUrl embedded(String url, String kind, String rest, Properties info) throws SQLException {
        Map<String, String> properties = new LinkedHashMap<>();
        int end = indexOfAny(rest, "?;");
        String target = end < 0 ? rest : rest.substring(0, end);
        if (target.isEmpty()) {
            throw bad(url, kind.equals("file") ? "the directory is missing" : "the name is missing");
        }
        if (end >= 0) {
            boolean isQuery = rest.charAt(end) == '?';
            if (isQuery && kind.equals("file")) {
                rejectDirectoryWithQuery(url, rest.split(";", 2)[0], target);
            }
            readProperties(url, rest.substring(end + 1), isQuery ? "[&;]" : ";", isQuery, properties);
        }
        merge(info, properties);
        return new ConnectionUrl(kind, List.of(), target, Map.copyOf(properties));
    }

    /** Fails if a question mark may belong to the name of an existing directory, whose data the URL would miss. */
    private static void rejectDirectoryWithQuery(String url, String withQuery, String target) throws SQLException {
        if (new File(withQuery).exists()) {
            throw bad(url, "the directory " + withoutPassword(withQuery) + " exists, but '?' starts the properties, so"
                    + " the URL would open " + target + "; rename the directory to a name without '?'");
        }
    }

    private static void readProperties(String url, String text, String separators, boolean percent,
            Map<String, String> into) throws SQLException {
        for (String pair : text.split(separators)) {
            if (pair.isEmpty()) {
                continue;
            }
            int equals = pair.indexOf('=');
            if (equals <= 0) {
                throw bad(url, "'" + pair + "' is not NAME=VALUE");
            }
            String name = pair.substring(0, equals).trim();
            String value = pair.substring(equals + 1);
            check(name);
            into.put(name, percent ? decode(url, value) : value);
        }
    }

    private static void merge(Properties info, Map<String, String> properties) throws SQLException {
        if (info != null) {
            for (String name : info.stringPropertyNames()) {
                check(name);
                String value = info.getProperty(name);
                // Tools with fields for both give them empty to a URL that has them.
                if (!value.isEmpty() || !name.equals("user") && !name.equals("password")) {
                    properties.put(name, value);
                } else {
                    properties.putIfAbsent(name, value);
                }
            }
        }
        if (properties.getOrDefault("password", "").isEmpty()) {
            properties.remove("password");
        }
        zone(properties);
        removeFixed(properties);
        PgJdbcProperties.translate(properties);
        for (String name : new String[]{"statementTimeoutMillis", "maxStalenessMillis", "connectTimeoutMillis",
                "networkTimeoutMillis",
                "fetchSize"}) {
            number(properties, name, 0);
        }
    }

    private static void check(String name) throws SQLException {
        if (!NAMES.contains(name) && !FIXED.containsKey(name) && !PgJdbcProperties.has(name)) {
            throw new SQLException("unknown connection property '" + name + "'; valid properties are "
                    + String.join(", ", new java.util.TreeSet<>(NAMES)), "08001");
        }
    }

    /** The session's zone; the JVM's unless given. Known are the names of java.util.TimeZone. */
    static TimeZone zone(Map<String, String> properties) throws SQLException {
        String id = properties.getOrDefault("timeZone", "").trim();
        if (id.isEmpty()) {
            return TimeZone.getDefault();
        }
        TimeZone zone = TimeZone.getTimeZone(id.equals("Z") ? "UTC" : id);
        // TimeZone takes what it does not know for GMT.
        if (zone.getID().equals("GMT") && !id.equalsIgnoreCase("GMT") && !id.equalsIgnoreCase("UTC")) {
            throw new SQLException("connection property 'timeZone': unknown time zone '" + id
                    + "'; use a name such as Europe/Berlin or GMT+02:00", "08001");
        }
        return zone;
    }

    /** Removes the properties that state the only behavior, and rejects those that request another. */
    private static void removeFixed(Map<String, String> properties) throws SQLException {
        for (Map.Entry<String, String> fixed : FIXED.entrySet()) {
            String value = properties.remove(fixed.getKey());
            if (value != null && !value.isEmpty() && !value.equalsIgnoreCase("postgresql")) {
                throw new SQLException("connection property " + fixed.getKey() + "=" + value + " is not supported: "
                        + fixed.getValue(), "08001");
            }
        }
    }

    /** A whole number of at least 0. */
    static int number(Map<String, String> properties, String name, int otherwise) throws SQLException {
        String value = properties.get(name);
        if (value == null || value.isEmpty()) {
            return otherwise;
        }
        try {
            int n = Integer.parseInt(value.trim());
            if (n >= 0) {
                return n;
            }
        } catch (NumberFormatException e) {
            // Refused below, with the name.
        }
        throw new SQLException("connection property '" + name + "' must be a whole number of at least 0, not '" + value
                + "'", "08001");
    }

    private static int port(String url, String text) throws SQLException {
        try {
            int port = Integer.parseInt(text);
            if (port > 0 && port < 65_536) {
                return port;
            }
        } catch (NumberFormatException e) {
            // Refused below.
        }
        throw bad(url, "'" + text + "' is not a valid port");
    }

    private static String decode(String url, String text) throws SQLException {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw bad(url, "it contains an invalid percent escape; write % as %25");
        }
    }

    private static int indexOfAny(String text, String chars) {
        for (int i = 0; i < text.length(); i++) {
            if (chars.indexOf(text.charAt(i)) >= 0) {
                return i;
            }
        }
        return -1;
    }

    private static SQLException bad(String url, String why) {
        return new SQLException("bad URL " + withoutPassword(url) + ": " + why, "08001");
    }

    /** For messages, logs and whoever asks for the URL later. */
    static String withoutPassword(String url) {
        return url.replaceAll("(?<=[?&;]password=)[^&;]*", "***");
    }
}
