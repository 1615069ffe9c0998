package io.nokv.testing.postgres;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * A PostgreSQL server of our own, from Maven Central, that listens on the loopback address only and ends with
 * {@link #close}. When root starts it, it runs in a user namespace of its own, since PostgreSQL refuses to be root.
 */
public final class PostgresServer implements AutoCloseable {
    private final EmbeddedPostgres server;

    private PostgresServer(EmbeddedPostgres server) {
        this.server = server;
    }

    /** Whether the dependencies have binaries for this machine. */
    public static boolean hasBinaries() {
        return System.getProperty("os.name").equals("Linux") && System.getProperty("os.arch").equals("amd64");
    }

    /** Starts a server over an empty data directory; what was in it is deleted. */
    public static PostgresServer start(Path directory, Map<String, String> settings) {
        // Whoever was killed left its rows, and initdb refuses a directory with something in it.
        delete(directory);
        return start(directory, settings, true);
    }

    /** Starts a server whose data directory stays after {@link #close}. A missing directory is created. */
    public static PostgresServer open(Path directory, Map<String, String> settings) {
        return start(directory, settings, false);
    }

    private static PostgresServer start(Path directory, Map<String, String> settings, boolean isTemporary) {
        EmbeddedPostgres.Builder builder = EmbeddedPostgres.builder().setDataDirectory(directory)
                .setCleanDataDirectory(isTemporary).setPGStartupWait(Duration.ofMinutes(3))
                .setServerConfig("listen_addresses", "127.0.0.1");
        settings.forEach(builder::setServerConfig);
        try {
            return new PostgresServer(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path directory) {
        if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** On the loopback address, where the user "postgres" needs no password. */
    public int port() {
        return server.getPort();
    }

    public Connection connect(Map<String, String> properties) throws SQLException {
        Properties all = new Properties();
        all.setProperty("user", "postgres");
        all.putAll(properties);
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + server.getPort() + "/postgres", all);
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
