package io.nokv.server.embedded;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.jdbc.DatabaseLink;
import io.nokv.jdbc.EmbeddedProvider;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.LocalPath;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import io.nokv.server.database.SharedDatabases.Lease;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Opens databases of this process for the JDBC driver. Thread-safe. */
public final class EmbeddedDatabases implements EmbeddedProvider {
    private static final String CANNOT_OPEN = "08001";
    private static final Map<String, DatabaseOptions> CONFIGURED = new ConcurrentHashMap<>();

    /** Makes later connections to {@code directory} keep trash and history as long as {@code config} says, and give new mounts its settings, because a URL cannot specify that. */
    public static void useRetentionOf(NokvConfig config, Path directory) {
        DatabaseOptions defaults = DatabaseOptions.defaults();
        CONFIGURED.put(directory.toString(), new DatabaseOptions(defaults.engine(),
                DatabaseOptions.of(config).transactions(), config.trashMillis(), defaults.mount(),
                defaults.tempFileBytes(), defaults.columnFileBytes(), DatabaseOptions.of(config).unboundDialect(),
                config.newMounts().defaults()));
    }

    @Override
    public boolean accepts(String kind) {
        return kind.equals("file") || kind.equals("mem") || kind.equals("gateway");
    }

    @Override
    public DatabaseLink open(String kind, String target, Map<String, String> properties) throws SQLException {
        boolean isPath = kind.equals("file") || (kind.equals("gateway") && target.endsWith(".json"));
        String rejection = isPath ? LocalPath.rejection("the text after jdbc:nokv:" + kind + ":", target) : null;
        if (rejection != null) {
            throw new SQLException(rejection, CANNOT_OPEN);
        }
        DatabaseOptions options = DatabaseOptions.defaults();
        try {
            if (kind.equals("gateway")) {
                return SharedGateways.link(target);
            }
            Lease lease = kind.equals("mem")
                    ? SharedDatabases.inMemory(target, options)
                    : SharedDatabases.ofDirectory(Path.of(target), CONFIGURED.getOrDefault(target, options));
            return new EmbeddedLink(lease.database().sql(), lease.database().ports(), options.mount(), lease::close);
        } catch (NokvException | NamespaceException | InvalidPathException | ConfigException e) {
            throw new SQLException("cannot open " + target + ": " + e.getMessage(), CANNOT_OPEN, e);
        }
    }
}
