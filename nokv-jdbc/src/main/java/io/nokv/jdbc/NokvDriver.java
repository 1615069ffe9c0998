package io.nokv.jdbc;

import io.nokv.base.release.ProductRelease;
import io.nokv.base.token.TokenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.apache.calcite.avatica.AvaticaConnection;
import org.apache.calcite.avatica.AvaticaFactory;
import org.apache.calcite.avatica.DriverVersion;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.UnregisteredDriver;

/**
 * The driver of {@code jdbc:nokv:} URLs. Thread-safe; registered by ServiceLoader and on loading.
 *
 * <ul>
 * <li>{@code jdbc:nokv://HOST[:8765][,HOST...][/MOUNT][?NAME=VALUE&NAME=VALUE]}: a server, or several that lead to the same
 * database, of which the first that can be reached is taken. Values are percent-encoded.
 * <li>{@code jdbc:nokv:file:DIR[?NAME=VALUE&NAME=VALUE]}: a data directory, opened in this process.
 * <li>{@code jdbc:nokv:mem:NAME[?NAME=VALUE&NAME=VALUE]}: an in-memory database of this process.
 * </ul>
 *
 * <p>
 * Statements have the effects and values that they have with pgJDBC. A semicolon can replace {@code ?} and {@code &}.
 * Properties, in the URL or in the Properties object (which wins); any other name is refused:
 * <ul>
 * <li>{@code mount}: mount of paths that name none
 * <li>{@code user}, {@code password}: who connects; the password itself is not sent. A server without users takes any user and no
 * password, as an embedded database does
 * <li>{@code passwordFile}: a file with the password in its first line
 * <li>{@code tokenFile}: a file with a JSON Web Token, in place of user and password; it is read again for each request
 * <li>{@code timeZone}: the session's zone, in which times are read and written as text; the JVM's unless given. A
 * TIMESTAMP is an instant in any zone
 * <li>{@code statementTimeoutMillis}: limit of statements that set none with setQueryTimeout; 0 for none; the server has a default
 * <li>{@code maxStalenessMillis}: a query outside a transaction may miss what a cluster acknowledged within so long before it; 0 unless given
 * <li>{@code fetchSize}: rows per round trip, 1 to 5,000; unless it is given, the first trip has 1,000 and later ones grow
 * <li>{@code connectTimeoutMillis}: 10,000 unless given
 * <li>{@code sslmode}: disable, require (encrypts, and does not ask who answers), verify-ca or verify-full (also checks
 * that the certificate is for this host). disable unless given, verify-full when one of the following is
 * <li>{@code ssl}: true for verify-full
 * <li>{@code sslrootcert}: file with the authorities whose certificates are trusted; else those of Java
 * <li>{@code sslcert}, {@code sslkey}: files with the certificate that the client shows, and its key in PKCS #8 form
 * <li>{@code networkTimeoutMillis}: longest wait for an answer; 0, the default, for no limit
 * </ul>
 */
public final class NokvDriver extends UnregisteredDriver {
    static final String NAME = "NoKV JDBC Driver";
    static final String VERSION = ProductRelease.CURRENT;
    static final int MAJOR = 0;
    static final int MINOR = 10;

    private static final int DEFAULT_FETCH_ROWS = 1_000;
    private static final int DEFAULT_CONNECT_MILLIS = 10_000;

    static {
        new NokvDriver().register();
    }

    @Override
    protected String getConnectStringPrefix() {
        return ConnectionUrl.PREFIX;
    }

    @Override
    protected DriverVersion createDriverVersion() {
        return new DriverVersion(NAME, VERSION, "NoKV", VERSION, false, MAJOR, MINOR, MAJOR, MINOR);
    }

    @Override
    protected AvaticaFactory createFactory() {
        return new NokvFactory();
    }

    @Override
    public Meta createMeta(AvaticaConnection connection) {
        return new ClientMeta(connection);
    }

    @Override
    public boolean acceptsURL(String url) {
        return ConnectionUrl.accepts(url);
    }

    /** Null when the URL is not ours. 08001 when it is malformed, names an unknown property, or nobody answers. */
    @Override
    public Connection connect(String url, Properties info) throws SQLException {
        if (!acceptsURL(url)) {
            return null;
        }
        ConnectionUrl parsed = ConnectionUrl.parse(url, info);
        return parsed.kind().equals("remote") && parsed.servers().size() > 1
                ? LeaderSearch.connect(parsed, first -> connect(url, parsed, first))
                : connect(url, parsed, null);
    }

    /** @param first the server that is tried first, or null for the first one of the URL */
    private NokvConnection connect(String url, ConnectionUrl parsed, ServerAddress first) throws SQLException {
        DatabaseLink link = open(parsed);
        if (first != null && link instanceof HttpLink http) {
            http.startAt(first);
        }
        boolean opened = false;
        try {
            NokvConnection connection = new NokvConnection(this, (NokvFactory) factory,
                    ConnectionUrl.withoutPassword(url), avatica(parsed), link,
                    parsed);
            connection.open(forServer(parsed));
            PgJdbcProperties.applySettings(parsed.properties(), connection);
            opened = true;
            return connection;
        } catch (RuntimeException e) {
            throw explainOldServer(Errors.translate(e));
        } finally {
            if (!opened) {
                link.close();
            }
        }
    }

    /** The driver has checked the properties itself, so a server that rejects one as unknown is too old. */
    private static SQLException explainOldServer(SQLException e) {
        return String.valueOf(e.getMessage()).contains("[UNKNOWN_PROPERTY]") ? serverTooOld(e) : e;
    }

    static SQLException serverTooOld(Throwable cause) {
        return Errors.of("08004", 0, ProductRelease.serverTooOld("the server"), cause);
    }

    private static DatabaseLink open(ConnectionUrl url) throws SQLException {
        if (url.kind().equals("remote")) {
            return new HttpLink(url.servers(),
                    ConnectionUrl.number(url.properties(), "connectTimeoutMillis", DEFAULT_CONNECT_MILLIS),
                    TlsSettings.of(url.properties()), login(url.properties()), token(url.properties()));
        }
        for (ClassLoader loader : new ClassLoader[]{Thread.currentThread().getContextClassLoader(),
                NokvDriver.class.getClassLoader()}) {
            try {
                for (EmbeddedProvider provider : ServiceLoader.load(EmbeddedProvider.class, loader)) {
                    if (provider.accepts(url.kind())) {
                        return provider.open(url.kind(), url.target(), url.properties());
                    }
                }
            } catch (ServiceConfigurationError e) {
                throw new SQLException("the embedded database cannot be loaded: " + e.getMessage(), "08001", e);
            }
        }
        throw new SQLException(
                "a jdbc:nokv:" + url.kind() + ": URL needs the embedded database; "
                        + "add the artifact io.nokv:nokv-server to the class path, or connect to a server with "
                        + "jdbc:nokv://HOST",
                "08001");
    }

    /** Null without a password. */
    private static PasswordLogin login(Map<String, String> properties) throws SQLException {
        String password = properties.get("password");
        String file = properties.getOrDefault("passwordFile", "");
        if (password == null && !file.isEmpty()) {
            try {
                password = Files.readString(Path.of(file)).lines().findFirst().orElse("").stripTrailing();
            } catch (IOException e) {
                throw new SQLException("connection property 'passwordFile': cannot read " + file
                        + "; check that the file exists and is readable", "08001", e);
            }
        }
        return password == null ? null : new PasswordLogin(properties.getOrDefault("user", ""), password);
    }

    /** Returns null without a token file. */
    private static TokenFile token(Map<String, String> properties) throws SQLException {
        String file = properties.getOrDefault("tokenFile", "");
        if (file.isEmpty()) {
            return null;
        }
        if (properties.containsKey("password") || !properties.getOrDefault("passwordFile", "").isEmpty()) {
            throw new SQLException("connection property 'tokenFile' cannot be combined with a password", "08001");
        }
        try {
            return TokenFile.open(Path.of(file));
        } catch (IOException | InvalidPathException e) {
            throw new SQLException("connection property 'tokenFile': " + e.getMessage(), "08001", e);
        }
    }

    /** What the server is told when the connection opens. */
    private static Map<String, String> forServer(ConnectionUrl url) throws SQLException {
        Map<String, String> properties = url.properties();
        Map<String, String> out = new HashMap<>();
        out.put("timeZone", ConnectionUrl.zone(properties).getID());
        out.put("instants", "true");
        out.put("compatibility", "postgresql");
        // A server of release 0.9.0 can have another default.
        out.put("dialect", "postgresql");
        for (String name : new String[]{"user", "password", "mount", "statementTimeoutMillis", "maxStalenessMillis",
                "snapshot", "snapshotViews"}) {
            boolean told = !name.equals("password") || !url.kind().equals("remote");
            if (told && properties.containsKey(name)) {
                out.put(name, properties.get(name));
            }
        }
        return out;
    }

    /** What Avatica's classes look up in this process. */
    private static Properties avatica(ConnectionUrl url) throws SQLException {
        Properties out = new Properties();
        out.setProperty("timeZone", "UTC");
        out.setProperty("fetch_size",
                Integer.toString(ConnectionUrl.number(url.properties(), "fetchSize", DEFAULT_FETCH_ROWS)));
        if (url.properties().containsKey("user")) {
            out.setProperty("user", url.properties().get("user"));
        }
        return out;
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) throws SQLException {
        Map<String, String> given = accepts(url) ? ConnectionUrl.parse(url, info).properties() : Map.of();
        return ConnectionUrl.NAMES.stream().sorted()
                .map(name -> new DriverPropertyInfo(name, given.get(name))).toArray(DriverPropertyInfo[]::new);
    }

    private static boolean accepts(String url) {
        return ConnectionUrl.accepts(url);
    }
}
