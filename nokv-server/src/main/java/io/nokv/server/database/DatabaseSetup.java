package io.nokv.server.database;

import com.google.common.base.Throwables;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.sql.engine.NokvSqlEngine;
import java.util.function.Supplier;

/** The steps that give every database the same settings, whether it is embedded, a server's, a cluster's or in PostgreSQL. */
public final class DatabaseSetup {
    private static final System.Logger LOG = System.getLogger(DatabaseSetup.class.getName());

    private DatabaseSetup() {}

    /** Stores the settings and the first mount of a new database. The mount comes last, so that a crash leaves a database that still counts as new. */
    public static void initialize(NamespaceExecutor namespace, DatabaseOptions options) {
        namespace.enablePostgresMode();
        namespace.setMountDefaults(options.newMounts());
        namespace.registerMount(options.mount());
    }

    /**
     * Migrates the SQL definitions of a database that an earlier release has run without PostgreSQL mode. Servers of the
     * previous release may use the database meanwhile.
     *
     * @param sql opens an engine, which this method closes
     */
    public static void migrateDefinitions(LocalNamespace namespace, DatabaseOptions options,
            Supplier<NokvSqlEngine> sql) {
        if (options.unboundDialect() == null || namespace.isPostgresMode()) {
            return;
        }
        try (NokvSqlEngine engine = sql.get()) {
            engine.migrate(options.unboundDialect());
            LOG.log(System.Logger.Level.INFO, "converted the database to PostgreSQL mode");
        } catch (RuntimeException e) {
            // A server must start on a full disk. Sessions read the unmigrated definitions, and the next start migrates them.
            if (!isUnwritable(e)) {
                throw e;
            }
        }
    }

    private static boolean isUnwritable(Throwable failure) {
        return Throwables.getCausalChain(failure).stream().anyMatch(cause -> cause instanceof NamespaceException e
                && (e.reason() == Reason.NO_SPACE || e.reason() == Reason.READ_ONLY));
    }
}
