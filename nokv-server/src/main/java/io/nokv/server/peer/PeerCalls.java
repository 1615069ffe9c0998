package io.nokv.server.peer;

import io.grpc.ChannelCredentials;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.system.WaitFree;
import io.nokv.control.rpc.Patience;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.forward.ForwardedOperations;
import io.nokv.fsmeta.forward.Leaders;
import io.nokv.kv.postgres.ActiveServer;
import io.nokv.kv.postgres.SharedPostgresKv;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** The calls of an active server to the others. Thread-safe. */
final class PeerCalls implements Leaders, AutoCloseable {
    /** Longer than a lock request waits. A call to a silent leader ends earlier, when that is evicted. */
    private static final Duration DEADLINE = Duration.ofSeconds(15);
    private static final long USERS_NANOS = 1_000_000_000L;
    /** The errors of a server that is unreachable, or is not the leader any more. */
    private static final Set<Reason> UNAVAILABLE = Set.of(Reason.OVERLOADED, Reason.IO_ERROR, Reason.CLOSED,
            Reason.TIMEOUT, Reason.CANCELLED, Reason.UNKNOWN_OUTCOME);

    private final SharedPostgresKv kv;
    private final NamespaceExecutor executor;
    private final ChannelCredentials credentials;
    private final Ports ports;
    /** By server id. Guarded by the monitor. */
    private final Map<String, NamespaceClient> clients = new HashMap<>();
    private volatile boolean closed;

    PeerCalls(SharedPostgresKv kv, NamespaceExecutor executor, ChannelCredentials credentials, Ports ports) {
        this.kv = kv;
        this.executor = executor;
        this.credentials = credentials;
        this.ports = ports;
    }

    /** Returns true: every server commits its own changes. */
    @Override
    public boolean isLocal(byte[] key) {
        return true;
    }

    @Override
    public <T> T call(byte[] key, Retry retry, Function<ForwardedOperations, T> call) {
        Patience patience = Patience.ofClient(ports, () -> closed);
        while (true) {
            ActiveServer leader = leader();
            boolean isLocal = leader.id().equals(kv.id());
            try {
                return call.apply(ForwardedOperations.of(isLocal ? executor : client(leader)));
            } catch (NamespaceException e) {
                if (!UNAVAILABLE.contains(e.reason()) || Thread.currentThread().isInterrupted()
                        || (isLocal && !e.reason().retryable())) {
                    throw e;
                }
                if (patience.isOver()) {
                    throw new NamespaceException(Reason.OVERLOADED,
                            "the server that manages the sessions, " + leader + ", is unavailable: " + e.getMessage(),
                            e);
                }
                patience.pause();
            }
        }
    }

    private ActiveServer leader() {
        try {
            kv.requireOpen();
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
        return kv.servers().getFirst();
    }

    private synchronized Namespace client(ActiveServer server) {
        WaitFree.refuse();
        if (closed) {
            throw new NamespaceException(Reason.CLOSED, "the server is stopping");
        }
        return clients.computeIfAbsent(server.id(),
                id -> NamespaceClient.connectToPeer(
                        NamespaceClientOptions.of(server.host(), server.port()).withLeaderRouting(false)
                                .withCredentials(credentials).withMaxAttempts(1).withDeadline(DEADLINE),
                        ServerIdHeader.to(id)));
    }

    /** Fails the calls in flight to servers that are not active any more. Does not block. */
    synchronized void disconnectDeparted() {
        for (String id : List.copyOf(clients.keySet())) {
            if (kv.servers().stream().noneMatch(server -> server.id().equals(id))) {
                Thread.ofVirtual().name("nokv-disconnect").start(Objects.requireNonNull(clients.remove(id))::close);
            }
        }
    }

    /** Returns when no other server uses the users as they were before the call: each has read them again, or its cache has expired. */
    void reportChangedUsers() {
        long begun = ports.clock().monotonicNanos();
        if (!notifyAllOfUsers()) {
            ports.scheduler()
                    .pause(Math.max(1, begun + NamespaceExecutor.usersValidNanos() - ports.clock().monotonicNanos()));
        }
    }

    private boolean notifyAllOfUsers() {
        try {
            List<Promise<Boolean>> notified = kv.readServers().stream().filter(server -> !server.id().equals(kv.id()))
                    .map(this::notifyOfUsers).toList();
            Patience patience = new Patience(ports, () -> closed, USERS_NANOS);
            return notified.stream().allMatch(one -> patience.await(one, USERS_NANOS) && one.await());
        } catch (NokvException _) {
            return false;
        }
    }

    private Promise<Boolean> notifyOfUsers(ActiveServer server) {
        Promise<Boolean> notified = ports.scheduler().promise();
        ports.scheduler().execute("notify-of-users", () -> {
            try {
                notified.complete(client(server).readVersion() > 0);
            } catch (NamespaceException _) {
                notified.complete(false);
            }
        });
        return notified;
    }

    @Override
    public void close() {
        List<NamespaceClient> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(clients.values());
            clients.clear();
        }
        open.forEach(NamespaceClient::close);
    }
}
