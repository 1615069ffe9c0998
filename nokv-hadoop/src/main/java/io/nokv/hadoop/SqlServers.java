package io.nokv.hadoop;

import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLHandshakeException;
import org.apache.hadoop.conf.Configuration;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;

/**
 * The PostgreSQL ports of the servers that a host name of {@code nokv://} URLs stands for, with the same TLS files and credentials. A Spark driver sends
 * it to the executors, which read the files themselves. Its text has no secret. Thread-safe.
 */
public final class SqlServers implements Serializable {
    private static final long serialVersionUID = 1;
    private static final String DEFAULT_PORT = "8432";
    private static final int CONNECT_SECONDS = 10;
    private static final long MAX_PAUSE_MILLIS = 2_000;
    /** The SQLSTATEs after which another attempt or another node may succeed. */
    private static final Pattern TRANSIENT = Pattern.compile("08(?!004|P01)...|40001|40P01|53000|53300|57P0[13]");
    private static final Driver DRIVER = privateDriver();

    private final String[] addresses;
    private final Duration timeout;
    private final ConnectionSettings.Login login;
    private final String tokenFile;
    private final ConnectionSettings.Tls tls;

    /** Work that may run again on a new connection. */
    public interface Work<T> {
        T run(Connection connection) throws SQLException;
    }

    private SqlServers(ConnectionSettings settings, String[] addresses) {
        this.addresses = addresses;
        this.timeout = settings.timeout();
        this.login = settings.login();
        this.tokenFile = settings.tokenFile();
        this.tls = settings.tls();
    }

    /** Returns the relocated driver, which must not serve the application's own JDBC URLs. */
    private static Driver privateDriver() {
        try {
            if (Driver.class.getName().startsWith(SqlServers.class.getPackageName()) && Driver.isRegistered()) {
                Driver.deregister();
            }
            return new Driver();
        } catch (SQLException e) {
            throw new IllegalStateException("cannot initialize the PostgreSQL driver", e);
        }
    }

    /** Reads the options {@code fs.nokv.*} of a host name. */
    public static SqlServers of(Configuration configuration, String host) throws IOException {
        ConnectionSettings settings = ConnectionSettings.read(configuration, host);
        ConnectionSettings.Options options = new ConnectionSettings.Options(configuration, host);
        String[] servers = settings.servers().split(",", -1);
        String[] ports = (options.text("sql.port").isEmpty() ? DEFAULT_PORT : options.text("sql.port")).split(" *, *",
                -1);
        if ((ports.length != 1 && ports.length != servers.length)
                || !Stream.of(ports).allMatch(port -> port.matches("\\d{1,5}"))) {
            throw new IOException(options.key("sql.port") + " must be one port, or one for each of the servers "
                    + settings.servers() + ", not \"" + options.text("sql.port") + "\"");
        }
        return new SqlServers(settings, IntStream.range(0, servers.length)
                .mapToObj(i -> servers[i].strip().replaceFirst(":\\d+$", "") + ":" + ports[i % ports.length])
                .toArray(String[]::new));
    }

    /** Runs short work on any server. After a transient failure it runs again, until the timeout. */
    public <T> T call(@Nullable String mount, Work<T> work) throws SQLException {
        return retry(mount, ThreadLocalRandom.current().nextInt(addresses.length), connection -> {
            try (connection) {
                connection.setNetworkTimeout(Runnable::run, (int) Math.min(Integer.MAX_VALUE, timeout.toMillis()));
                return work.run(connection);
            }
        });
    }

    /** Connects to the server with a number, or to the next one that is available. The numbers wrap around. */
    public Connection connect(String mount, long server) throws SQLException {
        return retry(mount, server, connection -> connection);
    }

    public static boolean isTransient(SQLException failure) {
        return failure.getSQLState() != null && TRANSIENT.matcher(failure.getSQLState()).matches()
                && !(failure.getCause() instanceof SSLHandshakeException);
    }

    /** The timeout counts from the first failure, because the work itself may take longer. */
    private <T> T retry(@Nullable String mount, long first, Work<T> work) throws SQLException {
        long failedAt = 0;
        for (int attempt = 0;; attempt++) {
            try {
                return work.run(open(addresses[Math.floorMod(first + attempt, addresses.length)], mount));
            } catch (SQLException e) {
                failedAt = attempt == 0 ? System.nanoTime() : failedAt;
                if (!isTransient(e) || System.nanoTime() - failedAt > timeout.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(
                        TimeUnit.MILLISECONDS
                                .toNanos(Math.min(MAX_PAUSE_MILLIS, 100L * (attempt / addresses.length) + 10)));
            }
        }
    }

    /** @param mount null for the server's default */
    private Connection open(String address, @Nullable String mount) throws SQLException {
        Properties properties;
        try {
            properties = properties();
        } catch (IOException | GeneralSecurityException | InvalidNameException e) {
            throw new SQLException("cannot read a token or TLS file: " + e.getMessage(), "28000", e);
        }
        Connection connection = Objects.requireNonNull(DRIVER.connect("jdbc:postgresql://" + address + "/"
                + (mount == null ? "" : URLEncoder.encode(mount, StandardCharsets.UTF_8)), properties));
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT current_database()")) {
            // The server takes a missing mount that has the user's name for the default mount.
            if (mount != null && !(row.next() && mount.equals(row.getString(1)))) {
                throw new SQLException("there is no mount " + mount, "3D000");
            }
            connection.setNetworkTimeout(Runnable::run, 0);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    private Properties properties() throws IOException, GeneralSecurityException, InvalidNameException {
        Properties properties = new Properties();
        properties.putAll(
                Map.of("ApplicationName", "spark", "options", "-c nokv.dialect=postgresql", "tcpKeepAlive", "true",
                        "connectTimeout", Integer.toString(CONNECT_SECONDS), "socketTimeout",
                        Integer.toString(3 * CONNECT_SECONDS), "gssEncMode", "disable", "sslmode",
                        tls.isEnabled() ? "verify-full" : "disable"));
        if (tls.isEnabled()) {
            TlsSockets.configure(properties, tls);
        }
        if (!tokenFile.isEmpty()) {
            properties.putAll(Map.of("user", "token", "password", Files.readString(Path.of(tokenFile)).strip()));
        } else if (!login.name().isEmpty()) {
            properties.putAll(Map.of("user", login.name(), "password", login.secret()));
        } else {
            properties.setProperty("user", tls.certificateFile().isEmpty() ? "spark" : certifiedUser());
        }
        return properties;
    }

    /** Returns the common name of the client certificate. */
    private String certifiedUser() throws IOException, GeneralSecurityException, InvalidNameException {
        try (InputStream in = Files.newInputStream(Path.of(tls.certificateFile()))) {
            X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(in);
            return new LdapName(certificate.getSubjectX500Principal().getName()).getRdns().stream()
                    .filter(part -> part.getType().equalsIgnoreCase("CN")).map(part -> part.getValue().toString())
                    .findFirst().orElse("spark");
        }
    }

    @Override
    public String toString() {
        return String.join(",", addresses);
    }
}
