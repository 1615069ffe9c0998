package io.nokv.jdbc;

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

    /** Known names, as documented in {@link NokvDriver}. */
    static final Set<String> NAMES = Set.of("user", "password", "passwordFile", "tokenFile", "mount", "timeZone",
            "statementTimeoutMillis", "maxStalenessMillis", "dialect", "snapshot", "snapshotViews", "compatibility",
            "metadata",
            "connectTimeoutMillis", "networkTimeoutMillis", "fetchSize", "ssl", "sslmode", "sslrootcert", "sslcert",
            "sslkey");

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
        int end = rest.indexOf(';');
        String target = end < 0 ? rest : rest.substring(0, end);
        if (end >= 0) {
            readProperties(url, rest.substring(end + 1), ";", false, properties);
        }
        if (target.isEmpty()) {
            throw bad(url, kind.equals("file") ? "the directory is missing" : "the name is missing");
        }
        merge(info, properties);
        return new ConnectionUrl(kind, List.of(), target, Map.copyOf(properties));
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
        hasPostgresMetadata(properties);
        for (String name : new String[]{"statementTimeoutMillis", "maxStalenessMillis", "connectTimeoutMillis",
                "networkTimeoutMillis",
                "fetchSize"}) {
            number(properties, name, 0);
        }
    }

    private static void check(String name) throws SQLException {
        if (!NAMES.contains(name)) {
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

    /** Returns whether the property {@code compatibility} selects PostgreSQL's behavior. */
    static boolean isLikePostgres(Map<String, String> properties) throws SQLException {
        String value = properties.getOrDefault("compatibility", "");
        if (!Set.of("", "nokv", "postgresql").contains(value)) {
            throw new SQLException(
                    "connection property 'compatibility' must be nokv or postgresql, not '" + value + "'",
                    "08001");
        }
        return value.equals("postgresql");
    }

    /** Returns whether the driver describes tables and results as pgJDBC does. {@code metadata=nokv} turns that off. */
    static boolean hasPostgresMetadata(Map<String, String> properties) throws SQLException {
        String value = properties.getOrDefault("metadata", "");
        if (!Set.of("", "nokv").contains(value)) {
            throw new SQLException("connection property 'metadata' must be nokv or empty, not '" + value + "'",
                    "08001");
        }
        return isLikePostgres(properties) && value.isEmpty();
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
