package io.nokv.kv.postgres;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.gc.Lifetimes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The lease of one of several active servers, and its view of the others. The server that joined first is the leader until it leaves or is
 * evicted. An evicted server cannot commit, so two leaders never both change the store. Thread-safe.
 */
final class SharedLease extends Lease {
    private final String id;
    private final SharedOptions options;
    private final ActiveServers.Joined joined;
    private final DatabaseClock databaseClock;
    private final KnownWriters writers;
    private final Lifetimes lifetimes;
    private final String prelude;
    private volatile Runnable leadershipListener = () -> {};
    private volatile List<ActiveServer> servers;
    /** Before this moment of the boot clock no other server is evicted. */
    private volatile long graceEndNanos;

    private SharedLease(Connections connections, Ports ports, Consumer<String> whenEnded, String id,
            SharedOptions options, ActiveServers.Joined joined, DatabaseClock databaseClock, long holdMillis,
            long sentNanos) {
        super(connections, ports, whenEnded, options.leaseMillis(), sentNanos);
        this.id = id;
        this.options = options;
        this.joined = joined;
        this.databaseClock = databaseClock;
        this.servers = joined.servers();
        this.graceEndNanos = sentNanos;
        KnownWriters known = new KnownWriters(ports.scheduler());
        this.writers = known;
        this.lifetimes = new Lifetimes(() -> new Timestamp(known.newest()), clock(options, databaseClock),
                joined.lifetimeMillis(), holdMillis);
        this.prelude = Query.prelude(
                "CASE WHEN (" + Writer.select("owner", joined.slot()) + ") = '" + id + "' THEN leader ELSE '' END",
                "(SELECT sum(batch) FROM " + Writer.USED + ")", StoreRow.RELATION);
    }

    /**
     * Joins the active servers.
     *
     * @param holdMillis see {@link Lifetimes}
     * @throws NokvException as {@link ActiveServers#join}
     */
    static SharedLease join(Connections connections, Ports ports, SharedOptions options, long holdMillis,
            Consumer<String> whenEnded) {
        DatabaseClock clock = new DatabaseClock(ports.clock());
        clock.observe(connections.call(connection -> DatabaseClock.READ.execute(connection, row -> row.getLong(1)))
                .rows().getFirst());
        String id = newId(ports);
        IsolationProbe.run(connections, id);
        long sent = ports.clock().bootNanos();
        ActiveServers.Joined joined = ActiveServers.join(connections, id, options, clock(options, clock));
        return new SharedLease(connections, ports, whenEnded, id, options, joined, clock, holdMillis, sent);
    }

    private static Clock clock(SharedOptions options, Clock ofDatabase) {
        return Objects.requireNonNullElse(options.versionClock(), ofDatabase);
    }

    /** Returns the first version of the current millisecond. */
    Timestamp now() {
        return Timestamp.ofMillis(clock(options, databaseClock).wallMillis());
    }

    String id() {
        return id;
    }

    int slot() {
        return joined.slot();
    }

    SharedOptions options() {
        return options;
    }

    String group() {
        return joined.group();
    }

    KnownWriters writers() {
        return writers;
    }

    Lifetimes lifetimes() {
        return lifetimes;
    }

    /** Returns the active servers as of the last renewal, the leader first. */
    List<ActiveServer> servers() {
        return servers;
    }

    boolean leads() {
        return isValid() && servers.getFirst().id().equals(id);
    }

    /** Sets the listener that runs after {@link #leads} may have changed. It must not wait. */
    void onLeadership(Runnable listener) {
        leadershipListener = listener;
    }

    @Override
    <T> List<T> query(Query query, Query.RowParser<T> parser) {
        requireNotEnded();
        return connections.call(connection -> {
            long batches = writers.get().stream().mapToLong(Writer::batch).sum();
            Query.Result<T> result = query.execute(connection, prelude, parser);
            if (result.position().batch() < batches) {
                throw lostCommits("batch " + result.position().batch(), "batch " + batches);
            }
            requireGroup(result.leader());
            return result.rows();
        });
    }

    /** Reads the writers, and checks them against all that this server has seen. */
    List<Writer> readWriters() {
        List<Writer> seen = writers.get();
        return verify(seen, query(Writer.ALL, Writer::parse));
    }

    /**
     * Adds to {@code script} a read of the writers and of the lease. The result returns the writers after the script has run. It ends the lease and
     * throws OVERLOADED if the database has lost commits or this server is evicted.
     */
    Supplier<List<Writer>> readWriters(Script script) {
        requireNotEnded();
        List<Writer> seen = writers.get();
        List<Writer> found = script.query(Writer.ALL, Writer::parse);
        List<String> leader = script.query(new Query("SELECT leader FROM " + StoreRow.RELATION),
                row -> row.getString(1));
        return () -> {
            verify(seen, found);
            requireGroup(Writer.of(found, slot()).owner().equals(id) ? leader.getFirst() : "");
            return found;
        };
    }

    /** Commits a write, which is replicated after all earlier commits. Fails if the database lacks a commit that this server has seen. */
    void awaitReplicated() {
        connections.call(connection -> {
            Script script = new Script().begin()
                    .add(new Query("UPDATE nokv.servers SET until = until WHERE id = ?", id));
            Supplier<List<Writer>> verified = readWriters(script);
            script.commit().run(connection);
            return verified.get();
        });
    }

    private List<Writer> verify(List<Writer> seen, List<Writer> found) {
        for (Writer writer : ActiveServers.behind(found, seen)) {
            throw lostCommits(writer, Writer.of(seen, writer.slot()));
        }
        writers.learn(found);
        return found;
    }

    private void requireGroup(String leader) {
        if (!leader.equals(joined.group())) {
            throw evicted();
        }
    }

    NokvException evicted() {
        return end("this server is no longer one of the active servers of " + connections
                + ": its lease has expired, or another server has found that the database lost commits", false);
    }

    @Override
    void renew(Connection connection) throws SQLException {
        long sent = ports.clock().bootNanos();
        String until = until(options.leaseMillis());
        long lifetimeMillis = lifetimes.now();
        Script script = new Script().begin().add(new Query(StoreRow.update("until = greatest(until, " + until
                + "), lifetime = ?") + " AND leader = ?", lifetimeMillis, joined.group()))
                .add(new Query("UPDATE nokv.servers SET until = " + until + ", lifetime = ? WHERE id = ?",
                        lifetimeMillis, id));
        Supplier<List<Writer>> verified = readWriters(script);
        List<ActiveServer> found = script.query(ActiveServer.ALL, ActiveServer::parse);
        List<Long> micros = script.commit().query(DatabaseClock.READ, row -> row.getLong(1));
        script.run(connection);
        databaseClock.observe(micros.getFirst());
        var _ = verified.get();
        if (found.stream().noneMatch(server -> server.id().equals(id))) {
            throw evicted();
        }
        boolean hasLapsed = !isValid();
        if (hasLapsed) {
            // The database may have been unavailable to all servers. They get one period to renew, and sessions get new TTLs.
            graceEndNanos = ports.clock().bootNanos() + (options.leaseMillis() * 1_000_000);
            leadershipListener.run();
        }
        boolean hasNewLeader = !found.getFirst().id().equals(servers.getFirst().id());
        servers = List.copyOf(found);
        extend(sent);
        if (hasLapsed || hasNewLeader) {
            leadershipListener.run();
        }
    }

    /** Evicts the servers whose lease had expired at the last renewal. */
    void evictExpired() {
        for (ActiveServer server : servers) {
            if (server.isExpired() && !server.id().equals(id) && isValid()
                    && ports.clock().bootNanos() - graceEndNanos >= 0) {
                ActiveServers.evict(connections, server, true);
            }
        }
    }

    /** Leaves the active servers. Works after the lease has ended, too. */
    void release() {
        if (endReason() != null) {
            ActiveServers.repairLoss(connections, id, joined.group(), options, writers.get());
        }
        ActiveServers.leave(connections, id, joined.group(), lifetimes.now());
    }
}
