package io.nokv.sql.api;

import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.api.SessionLock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The registry of a server's client sessions, and its access to those of the other nodes. Thread-safe.
 *
 * <p>
 * A server counts its ids up from a random 61-bit number, so an id names one session among all nodes and restarts without coordination. Gateways have
 * random node ids of their own, which leave no room for a number per session.
 *
 * <p>
 * A process id has only 31 bits: the node's id, and a counter. The ids of gateways are folded into 13 bits, so two sessions can rarely have the same one.
 */
public final class SessionRegistry {
    /** All ids are at least this large, which tells them from process ids. */
    public static final long MIN_ID = 1L << 61;
    /** Limits the size of a node's response, as {@code track_activity_query_size} does in PostgreSQL. */
    private static final int MAX_QUERY_CHARACTERS = 1024;

    private static final int COUNTER_BITS = 17;
    private static final int NODE_SLOTS = 1 << 13;

    public enum Signal {
        CANCEL, TERMINATE
    }

    /** A session at one moment. A JDBC session on a node of release 0.9.0 has no process id. */
    public record Row(long id, long node, boolean isJdbc, @Nullable Integer processId, Backend.Activity activity,
            SessionLock.State locks) {}

    /** The sessions of a cluster, without those of the nodes that have not responded. */
    public record Listing(List<Row> rows, List<Long> silentNodes) {}

    /** The outcome of a signal. A node that has not responded may have the session. */
    public record Delivery(boolean isFound, List<Long> silentNodes) {}

    /** The other nodes of a cluster. A principal limits a request to the sessions of that principal, and null allows all. */
    public interface Peers {
        Listing list(@Nullable String principal, @Nullable List<SessionLock> contended);

        Delivery signal(long id, Signal signal, @Nullable String principal);
    }

    /** The sessions of a database, and the principal who reads or signals them. */
    public record Access(SessionRegistry sessions, String principal) {}

    private final LongSupplier node;
    private final Entropy entropy;
    private final @Nullable Peers peers;
    private final Map<ClientSession, Long> ids = new ConcurrentHashMap<>();
    /** Zero before the first session. Guarded by this. */
    private long lastId;
    /** The counter of process ids, or -1 before the first. Guarded by this. */
    private int lastCounter = -1;
    private final Set<Integer> processIds = ConcurrentHashMap.newKeySet();

    /** @param peers null outside a cluster */
    public SessionRegistry(LongSupplier node, Entropy entropy, @Nullable Peers peers) {
        this.node = node;
        this.entropy = entropy;
        this.peers = peers;
    }

    /** Reserves a process id until {@link #releaseProcessId}. The limits of the ports keep the connections far below the range of the counter. */
    public synchronized int newProcessId() {
        long id = node.getAsLong();
        int slot = id > 0 && id < NODE_SLOTS ? (int) id : NODE_SLOTS + Math.floorMod(id, NODE_SLOTS);
        for (int tried = 0; tried < 1 << COUNTER_BITS; tried++) {
            lastCounter = (lastCounter < 0 ? (int) entropy.nextLong() : lastCounter + 1) & ((1 << COUNTER_BITS) - 1);
            if (processIds.add((slot << COUNTER_BITS) | lastCounter)) {
                return (slot << COUNTER_BITS) | lastCounter;
            }
        }
        throw new SqlFailure("53300", "TOO_MANY_CONNECTIONS", "the server has no free process id", null);
    }

    public void releaseProcessId(int processId) {
        processIds.remove(processId);
    }

    public synchronized void add(ClientSession session) {
        lastId = lastId == 0 ? MIN_ID + (entropy.nextLong() >>> 3) : lastId + 1;
        ids.put(session, lastId);
    }

    public void remove(ClientSession session) {
        ids.remove(session);
    }

    /** Returns the id of a session of this server, or null if the session is closed. */
    public @Nullable Long idOf(ClientSession session) {
        return ids.get(session);
    }

    /**
     * Lists the sessions of this server, ordered by id.
     *
     * @param principal limits the list to the sessions of that principal
     * @param contended see {@link ClientSession#locks}
     */
    public List<Row> listLocal(@Nullable String principal, @Nullable List<SessionLock> contended) {
        List<Row> rows = new ArrayList<>();
        ids.forEach((session, id) -> {
            if (isVisible(session, principal)) {
                SessionLock.State locks = session.locks(contended);
                Backend.Activity activity = truncate(session.activity());
                // The wait of a cancelled statement stays recorded for a moment.
                boolean isCurrent = activity.state().equals("active") && locks.waitMillis() >= activity.queryMillis();
                rows.add(new Row(id, node.getAsLong(), !(session instanceof Backend), session.processId(), activity,
                        isCurrent ? locks : new SessionLock.State(null, 0, locks.held())));
            }
        });
        rows.sort(Comparator.comparingLong(Row::id));
        return rows;
    }

    /** Lists the sessions of all nodes, ordered by node and id. */
    public Listing list(@Nullable String principal, @Nullable List<SessionLock> contended) {
        Listing remote = peers == null ? new Listing(List.of(), List.of()) : peers.list(principal, contended);
        List<Row> rows = new ArrayList<>(listLocal(principal, contended));
        rows.addAll(remote.rows());
        rows.sort(Comparator.comparingLong(Row::node));
        return new Listing(rows, remote.silentNodes());
    }

    /** Signals a session of this server, and returns false if the principal has no such session here. */
    public boolean signalLocal(long id, Signal signal, @Nullable String principal) {
        for (Map.Entry<ClientSession, Long> entry : ids.entrySet()) {
            if (entry.getValue() == id && isVisible(entry.getKey(), principal)) {
                send(entry.getKey(), signal);
                return true;
            }
        }
        return false;
    }

    /** Signals a session on any node. */
    public Delivery signal(long id, Signal signal, @Nullable String principal) {
        boolean isLocal = signalLocal(id, signal, principal);
        return isLocal || peers == null ? new Delivery(isLocal, List.of()) : peers.signal(id, signal, principal);
    }

    private static void send(ClientSession session, Signal signal) {
        switch (signal) {
            case CANCEL -> session.cancel();
            case TERMINATE -> session.terminate();
        }
    }

    private static boolean isVisible(ClientSession session, @Nullable String principal) {
        return principal == null || principal.equals(session.principal());
    }

    private static Backend.Activity truncate(Backend.Activity a) {
        String query = a.query();
        if (query.length() <= MAX_QUERY_CHARACTERS) {
            return a;
        }
        int end = MAX_QUERY_CHARACTERS - (Character.isLowSurrogate(query.charAt(MAX_QUERY_CHARACTERS)) ? 1 : 0);
        return new Backend.Activity(a.mount(), a.user(), a.application(), a.client(), a.connectedMillis(), a.state(),
                query.substring(0, end), a.queryMillis());
    }
}
