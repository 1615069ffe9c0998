package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.SessionLock;
import io.nokv.sql.api.Backend;
import io.nokv.sql.api.ClientSession;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.error.SqlState;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sessions of all nodes that the user of one statement may see, and the tables of pg_catalog that list them. Used by one thread. */
final class SessionRows {
    private final CatalogSnapshot catalog;
    private @Nullable List<SessionRegistry.Row> sessions;
    /** Whether {@link #sessions} has the held locks. */
    private boolean hasLocks;

    SessionRows(CatalogSnapshot catalog) {
        this.catalog = catalog;
    }

    static void register(BiConsumer<String, SystemRows.Source> tables) {
        tables.accept("pg_stat_activity", (catalog, rows) -> catalog.sessionRows.addActivity(rows));
        tables.accept("pg_stat_sessions", (catalog, rows) -> catalog.sessionRows.addSessions(rows));
        tables.accept("pg_locks", (catalog, rows) -> catalog.sessionRows.addLocks(rows));
    }

    private List<SessionRegistry.Row> all() {
        if (sessions == null) {
            SessionRegistry.Listing listing = catalog.sessions().list(catalog.sessionOwner(), null);
            for (long node : listing.silentNodes()) {
                catalog.execution().terms().session().warn("the sessions of node " + node
                        + " are missing, because it has not responded or runs an earlier release");
            }
            sessions = listing.rows();
        }
        return sessions;
    }

    /** Lists the sessions again. A transaction can hold many locks, so the nodes report only those that the first list shows to be awaited. */
    private List<SessionRegistry.Row> withLocks() {
        if (!hasLocks) {
            sessions = catalog.sessions().list(catalog.sessionOwner(),
                    all().stream().map(row -> row.locks().awaited()).filter(Objects::nonNull).distinct().toList())
                    .rows();
            hasLocks = true;
        }
        return all();
    }

    /** Returns the id of the session with a process id, or null. */
    @Nullable
    Long idOf(long processId) {
        List<Long> ids = withProcessId(all(), processId).map(SessionRegistry.Row::id).toList();
        if (ids.size() > 1) {
            throw SqlState.INVALID_PARAMETER.failure("sessions of several nodes have the pid " + processId
                    + "; pass a session_id of pg_stat_sessions instead");
        }
        return ids.isEmpty() ? null : ids.getFirst();
    }

    private static Stream<SessionRegistry.Row> withProcessId(List<SessionRegistry.Row> rows, long processId) {
        return rows.stream().filter(row -> row.processId() != null && row.processId() == processId);
    }

    /** Returns the process ids of the sessions that hold a lock for which one waits. */
    List<Integer> blockersOf(long processId) {
        return withProcessId(withLocks(), processId).flatMap(this::blockers).distinct().toList();
    }

    private Stream<Integer> blockers(SessionRegistry.Row waiter) {
        SessionLock awaited = waiter.locks().awaited();
        return awaited == null
                ? Stream.empty()
                : withLocks().stream()
                        .filter(row -> row.id() != waiter.id()
                                && row.locks().held().stream().anyMatch(awaited::conflictsWith))
                        .map(SessionRegistry.Row::processId).filter(Objects::nonNull);
    }

    private void addActivity(SystemRows rows) {
        for (SessionRegistry.Row row : all()) {
            CatalogSnapshot.Role role = catalog.roles().get(row.activity().user());
            SessionLock awaited = row.locks().awaited();
            add(rows, row).set("datid", catalog.databases().get(row.activity().mount()))
                    .set("usesysid", role == null ? null : role.oid())
                    .set("wait_event_type", awaited == null ? null : "Lock")
                    .set("wait_event", awaited == null ? null : typeOf(awaited))
                    .set("backend_type", "client backend");
        }
    }

    private void addSessions(SystemRows rows) {
        ClientSession client = catalog.execution().terms().client();
        Long ownId = client == null ? null : catalog.sessions().idOf(client);
        for (SessionRegistry.Row row : all()) {
            add(rows, row).set("session_id", row.id()).set("node", row.node())
                    .set("protocol", row.isJdbc() ? "jdbc" : "postgresql")
                    .set("is_current", ownId != null && ownId == row.id());
        }
    }

    private static SystemRows.Row add(SystemRows rows, SessionRegistry.Row row) {
        Backend.Activity activity = row.activity();
        InetSocketAddress client = activity.client();
        return rows.add().set("pid", row.processId()).set("datname", activity.mount()).set("usename", activity.user())
                .set("application_name", activity.application())
                .set("client_addr", client == null ? null : client.getAddress().getHostAddress())
                .set("client_port", client == null ? null : client.getPort())
                .set("backend_start", activity.connectedMillis())
                .set("query_start", activity.queryMillis() == 0 ? null : activity.queryMillis())
                .set("state", activity.state()).set("query", activity.query());
    }

    private static String typeOf(SessionLock lock) {
        return lock.kind() == SessionLock.Kind.DATA ? "transactionid" : "advisory";
    }

    /** Shows a wait for data as PostgreSQL shows that for a row: as a wait for the holder's transaction. The holder's process id stands for its id. */
    private void addLocks(SystemRows rows) {
        Set<Integer> awaitedTransactions = new TreeSet<>();
        for (SessionRegistry.Row row : withLocks()) {
            catalog.execution().tick();
            row.locks().held().stream().filter(lock -> lock.kind() != SessionLock.Kind.DATA)
                    .forEach(lock -> addAdvisory(rows, row, lock).set("granted", true));
            SessionLock awaited = row.locks().awaited();
            if (awaited == null) {
                continue;
            }
            Integer holder = awaited.kind() == SessionLock.Kind.DATA ? blockers(row).findFirst().orElse(null) : null;
            if (holder != null) {
                awaitedTransactions.add(holder);
            }
            (awaited.kind() == SessionLock.Kind.DATA
                    ? addTransaction(rows, row.processId(), holder, "ShareLock")
                    : addAdvisory(rows, row, awaited))
                    .set("granted", false).set("waitstart", row.locks().waitMillis());
        }
        awaitedTransactions
                .forEach(holder -> addTransaction(rows, holder, holder, "ExclusiveLock").set("granted", true));
    }

    private static SystemRows.Row addTransaction(SystemRows rows, @Nullable Integer processId, @Nullable Integer holder,
            String mode) {
        return rows.add().set("locktype", "transactionid").set("pid", processId)
                .set("transactionid", holder == null ? null : holder.longValue())
                .set("mode", mode).set("fastpath", false);
    }

    private SystemRows.Row addAdvisory(SystemRows rows, SessionRegistry.Row session, SessionLock lock) {
        return rows.add().set("locktype", "advisory").set("pid", session.processId())
                .set("database", catalog.databases().get(session.activity().mount()))
                .set("classid", lock.key() >>> 32).set("objid", lock.key() & 0xFFFF_FFFFL)
                .set("objsubid", lock.kind() == SessionLock.Kind.ADVISORY ? 1 : 2)
                .set("mode", lock.mode() == RowLockRequest.Mode.SHARE ? "ShareLock" : "ExclusiveLock")
                .set("fastpath", false);
    }
}
