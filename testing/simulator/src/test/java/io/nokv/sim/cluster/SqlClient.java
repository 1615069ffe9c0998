package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine.SessionOptions;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.api.Topology;
import io.nokv.sql.engine.NokvSqlEngine;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A SQL session on a simulated node. It has an engine of its own, because the locks of a shared plan cache are outside the simulation. */
final class SqlClient implements AutoCloseable {
    private static final long MEMORY_BYTES = 1L << 40;

    private final SqlSession session;
    private final long node;
    private final Map<String, PreparedSql> prepared = new HashMap<>();

    /** @param user empty while the database has no users */
    SqlClient(ClusterProcess process, String user) {
        this(process.id(), NokvSqlEngine.open(process.namespace(), process.node().ports(), MEMORY_BYTES, MEMORY_BYTES,
                Topology.alone(List::of, process.node().ports().entropy())), process.namespace(), user);
    }

    SqlClient(long node, NokvSqlEngine engine, LocalNamespace namespace, String user) {
        this.node = node;
        // A real node notifies the others of new users. A simulated one learns of them with its next timestamp.
        namespace.readVersion();
        AccessControl access = new AccessControl(namespace, true);
        this.session = engine.forClients(access::as, access::isAdministrator)
                .open(new SessionOptions(MOUNT, user, user, ZoneOffset.UTC, true));
    }

    long node() {
        return node;
    }

    /** Runs a statement that is prepared once. Returns its rows, or one row with its update count. */
    List<List<Object>> run(String sql, Object... parameters) {
        return execute(prepared.computeIfAbsent(sql, session::prepare), Arrays.asList(parameters));
    }

    /** Works like {@link #run}, but prepares the statement again. */
    List<List<Object>> runText(String sql) {
        PreparedSql statement = session.prepare(sql);
        session.joinPreparation();
        return execute(statement, List.of());
    }

    /** Returns the first value of a statement as a number. */
    long number(String sql, Object... parameters) {
        return ((Number) run(sql, parameters).getFirst().getFirst()).longValue();
    }

    private List<List<Object>> execute(PreparedSql statement, List<Object> parameters) {
        try (SqlResult result = session.execute(statement, parameters, 1, 0, 0)) {
            if (!statement.returnsRows()) {
                return new ArrayList<>(List.of(List.of(result.updateCount())));
            }
            List<List<Object>> rows = new ArrayList<>();
            for (Object[] row = result.next(); row != null; row = result.next()) {
                rows.add(Arrays.asList(row.clone()));
            }
            return rows;
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
