package io.nokv.benchmark.sql;

import io.nokv.jdbc.NokvDriver;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Properties;

/** The flat tree in the release that this class's loader provides. */
final class EmbeddedFlatDatabase implements FlatDatabase {
    private final Path data;
    private final SharedDatabases.Lease lease;

    /**
    * Opens the database, and fills it if it is empty.
    *
    * @param asProject false for a comparison of releases, because those before 0.7.0 have no method for a project's settings
    */
    EmbeddedFlatDatabase(Path data, int files, boolean asProject) throws SQLException {
        this.data = data.toAbsolutePath();
        this.lease = SharedDatabases.ofDirectory(this.data,
                asProject
                        ? DatabaseOptions.of(NokvConfig.defaults())
                        : DatabaseOptions.defaults());
        try (Connection connection = connectEmbedded();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT count(*) FROM dentries")) {
            if (result.next() && result.getLong(1) == 0) {
                new SampleTree().fill(lease.database().namespace(), files);
            }
        }
    }

    @Override
    public Connection connectEmbedded() throws SQLException {
        // The driver finds the embedded database through the context class loader.
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(getClass().getClassLoader());
        try {
            return new NokvDriver().connect("jdbc:nokv:file:" + data, new Properties());
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    @Override
    public Connection connectOverNetwork() throws SQLException {
        try {
            Method start = Arrays.stream(clientServers().getMethods())
                    .filter(method -> method.getName().equals("start") && method.getParameterCount() == 3).findFirst()
                    .orElseThrow();
            // The server ends with the process.
            Object servers = start.invoke(null, lease.database(),
                    NokvConfig.defaults().withPorts(null, 0, 0, 0).withPostgresPort(0), null);
            Object address = servers.getClass().getMethod("jdbcAddress").invoke(servers);
            return new NokvDriver().connect("jdbc:nokv://" + address + "/default", new Properties());
        } catch (ReflectiveOperationException e) {
            throw new SQLException("cannot open the ports of this release", e);
        }
    }

    /** Releases before 0.4.0 have the class in another package. */
    private static Class<?> clientServers() throws ClassNotFoundException {
        try {
            return Class.forName("io.nokv.server.supervisor.ClientServers");
        } catch (ClassNotFoundException _) {
            return Class.forName("io.nokv.server.standalone.ClientServers");
        }
    }

    @Override
    public void close() {
        lease.close();
    }
}
