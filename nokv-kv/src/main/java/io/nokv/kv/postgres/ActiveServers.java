package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Clock;
import io.nokv.control.time.Timestamp;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The transactions that add and remove active servers. Together the servers are a group, which holds the lease in {@code nokv.store} and so keeps
 * an exclusive server out. Every transaction locks rows in the order {@code rows}, {@code writers}, {@code store}, {@code servers}.
 */
final class ActiveServers {
    private static final System.Logger LOG = System.getLogger(ActiveServers.class.getName());

    static final String GROUP_PREFIX = "active ";
    private static final int NAMED_ID_CHARS = 12;

    /**
     * The state in which a server has joined.
     *
     * @param lifetimeMillis the time by which rows expire, as the other servers have it or as they left it
     */
    record Joined(String group, int slot, long lifetimeMillis, List<ActiveServer> servers) {}

    private record Store(String leader, String place, boolean isExpired, long token, long timestamps, long safePoint,
            long lifetimeMillis) {}

    private ActiveServers() {}

    static boolean isGroup(String leader) {
        return leader.startsWith(GROUP_PREFIX);
    }

    /** Returns the {@code application_name} of a server's interactive transactions. Other users of the database can read it. */
    static String transactionName(String id) {
        return "NoKV " + id.substring(0, Math.min(id.length(), NAMED_ID_CHARS));
    }

    /**
     * Adds a server, and founds the group if the store is free. Idempotent.
     *
     * @throws NokvException LOCKED while an exclusive server has the lease, or if all slots are taken
     */
    static Joined join(Connections connections, String id, SharedOptions options, Clock clock) {
        for (ActiveServer server : list(connections)) {
            if (server.isExpired()) {
                evict(connections, server, true);
            }
        }
        return connections.call(connection -> {
            Script read = new Script().beginInteractive(transactionName(id), options.idleMillis());
            List<Integer> slots = read.query(new Query("SELECT slot FROM nokv.writers WHERE owner IN ('', ?)"
                    + " ORDER BY owner DESC, slot LIMIT 1 FOR UPDATE", id), row -> row.getInt(1));
            List<Store> stores = read.query(
                    new Query("SELECT leader, place, until < now(), token, timestamps, safe_point, "
                            + Schema.LAST_LIFETIME + " FROM nokv.store FOR UPDATE"),
                    row -> new Store(row.getString(1), row.getString(2), row.getBoolean(3), row.getLong(4),
                            row.getLong(5), row.getLong(6), row.getLong(7)));
            List<Writer> writers = read.query(Writer.ALL, Writer::parse);
            List<Long> lifetimes = read.query(
                    new Query("SELECT lifetime FROM nokv.servers WHERE until >= now() ORDER BY lifetime"),
                    row -> row.getLong(1));
            read.run(connection);
            Store store = stores.getFirst();
            if (!isGroup(store.leader) && !store.leader.isEmpty() && !store.isExpired) {
                throw new NokvException(FailureCode.LOCKED,
                        "the namespace in " + connections + " is already served by " + store.place);
            }
            if (slots.isEmpty()) {
                throw new NokvException(FailureCode.LOCKED, "the namespace in " + connections + " already has "
                        + VersionStripes.SLOTS + " active servers, which is the limit");
            }
            long newest = Math.max(store.timestamps, Writer.newest(writers));
            long version = Math.max(newest, Timestamp.ofMillis(clock.wallMillis()).value());
            long stored = store.lifetimeMillis == 0 ? new Timestamp(version).millis() : store.lifetimeMillis;
            long lifetime = lifetimes.isEmpty() ? stored : lifetimes.getFirst();
            String group = isGroup(store.leader) ? store.leader : GROUP_PREFIX + transactionName(id);
            Script write = new Script();
            if (lifetimes.isEmpty() && newest != 0 && version > newest + 1) {
                // The database may be a restored copy. It has never issued the versions in between.
                write.add(opening(version, newest));
            }
            write.add(new Query("UPDATE nokv.writers SET owner = ?, version = ? WHERE slot = ?", id, version,
                    (long) slots.getFirst()));
            write.add(new Query("UPDATE nokv.store SET leader = ?, place = 'the active servers in nokv.servers',"
                    + " token = token + 1, until = " + Lease.until(options.leaseMillis())
                    + ", forgotten = CASE WHEN forgotten = 0 THEN ? ELSE forgotten END, lifetime = ?", group, version,
                    lifetime));
            write.add(new Query("INSERT INTO nokv.servers VALUES (?, ?, ?, ?, " + Lease.until(options.leaseMillis())
                    + ", ?, ?, ?, least(" + StoreRow.column("format") + ", " + StorageFormat.NEWEST
                    + ")) ON CONFLICT (id) DO UPDATE SET until = excluded.until", id,
                    store.token,
                    options.place(), options.address(), lifetime, store.safePoint, store.safePoint));
            List<ActiveServer> servers = write.query(ActiveServer.ALL, ActiveServer::parse);
            write.commit().run(connection);
            return new Joined(group, slots.getFirst(), lifetime, servers);
        });
    }

    /** Returns the statement that invalidates the cursors between {@code before} and {@code version}. */
    private static Query opening(long version, long before) {
        return new Query("INSERT INTO nokv.openings (version, before) VALUES (?, ?) ON CONFLICT (version)"
                + " DO UPDATE SET before = least(openings.before, excluded.before)", version, before);
    }

    private static List<ActiveServer> list(Connections connections) {
        return connections.call(connection -> ActiveServer.ALL.execute(connection, ActiveServer::parse)).rows();
    }

    /** Removes a server. The last one frees the store, and stores the time by which rows expire. */
    static void leave(Connections connections, String id, String group, long lifetimeMillis) {
        connections.call(connection -> {
            new Script().begin().add(new Query("UPDATE nokv.writers SET owner = '' WHERE owner = ?", id))
                    .discard(new Query("SELECT 1 FROM nokv.store FOR UPDATE"))
                    .add(new Query("DELETE FROM nokv.servers WHERE id = ?", id))
                    .add(new Query("UPDATE nokv.store SET leader = '', until = now(), lifetime = ? WHERE leader = ?"
                            + " AND NOT EXISTS (SELECT 1 FROM nokv.servers)", lifetimeMillis, group))
                    .commit().run(connection);
            return true;
        });
    }

    /**
     * Removes another server, whose batches cannot take effect afterwards.
     *
     * @param onlyIfExpired whether a renewal that arrives first cancels the eviction
     */
    static void evict(Connections connections, ActiveServer server, boolean onlyIfExpired) {
        boolean evicted = connections.call(connection -> {
            terminate(connection, server.id());
            Script script = new Script().begin()
                    .discard(new Query("SELECT 1 FROM nokv.writers WHERE owner = ? FOR UPDATE", server.id()));
            List<Boolean> deleted = script.query(new Query("DELETE FROM nokv.servers WHERE id = ?"
                    + (onlyIfExpired ? " AND until < now()" : "") + " RETURNING 1", server.id()), _ -> true);
            script.add(new Query("UPDATE nokv.writers SET owner = '' WHERE owner = ?"
                    + " AND NOT EXISTS (SELECT 1 FROM nokv.servers WHERE id = ?)", server.id(), server.id()))
                    .commit().run(connection);
            return !deleted.isEmpty();
        });
        if (evicted) {
            LOG.log(System.Logger.Level.WARNING,
                    "removed the unresponsive active server " + server + ": its lease has expired");
        }
    }

    /** Removes all servers, for one that has taken the exclusive lease. Returns the highest version that active servers have ever issued. */
    static long evictAll(Connections connections) {
        list(connections).forEach(server -> evict(connections, server, false));
        return Writer.newest(connections.call(connection -> Writer.ALL.execute(connection, Writer::parse)).rows());
    }

    /**
     * Ends the open transaction of a server, if the database permits that. The idle timeout does not apply to a client that stops in the middle of
     * a request.
     */
    static void terminate(Connection connection, String id) throws SQLException {
        try {
            new Script().discard(new Query("SELECT pg_terminate_backend(pid) FROM pg_catalog.pg_stat_activity"
                    + " WHERE application_name = ?", transactionName(id))).run(connection);
        } catch (SQLException e) {
            if (PostgresFailure.needsNewConnection(e) || connection.isClosed()) {
                throw e;
            }
            LOG.log(System.Logger.Level.WARNING,
                    "cannot terminate the PostgreSQL transaction of an unresponsive NoKV server; "
                            + "waiting for it to time out: "
                            + PostgresFailure.describe(e));
        }
    }

    /**
     * Repairs the store if it is behind {@code seen}. Cursors that may cover a lost change expire, and no lost version is issued again. The group
     * gets a new name, so all its servers discard their caches.
     */
    static void repairLoss(Connections connections, String id, String group, SharedOptions options, List<Writer> seen) {
        connections.call(connection -> {
            if (behind(Writer.ALL.execute(connection, Writer::parse).rows(), seen).isEmpty()) {
                return false;
            }
            Script read = new Script().beginInteractive(transactionName(id), options.idleMillis())
                    .discard(Writer.LOCK_ALL);
            List<Writer> found = read.query(Writer.ALL, Writer::parse);
            read.discard(new Query("SELECT 1 FROM nokv.store FOR UPDATE"));
            read.run(connection);
            List<Writer> behind = behind(found, seen);
            long unused = Math.max(Writer.newest(found), Writer.newest(seen)) + 1;
            Script write = new Script();
            for (Writer survived : behind) {
                if (survived.logged() < Writer.of(seen, survived.slot()).logged()) {
                    write.add(opening(unused, survived.version()));
                }
                write.add(new Query("UPDATE nokv.writers SET version = ? WHERE slot = ?", unused,
                        (long) survived.slot()));
            }
            // A slot that has only lost a read version has lost no number that a client could hold.
            if (behind.stream().anyMatch(survived -> survived.batch() < Writer.of(seen, survived.slot()).batch())) {
                // The group is renamed below, so its servers record one loss only once.
                write.add(new Query(StoreFact.LOST_COMMITS.insert(" FROM nokv.store WHERE leader = ?"), group));
            }
            write.add(new Query("UPDATE nokv.store SET leader = ?, until = " + Lease.until(options.leaseMillis())
                    + " WHERE leader = ?", GROUP_PREFIX + "after " + transactionName(id), group))
                    .commit().run(connection);
            return true;
        });
    }

    /** Returns the slots in {@code found} that are behind {@code seen}. */
    static List<Writer> behind(List<Writer> found, List<Writer> seen) {
        return seen.stream().filter(writer -> Writer.of(found, writer.slot()).isBehind(writer))
                .map(writer -> Writer.of(found, writer.slot())).toList();
    }
}
