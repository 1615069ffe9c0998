package io.nokv.sql.api;

import io.nokv.base.port.Entropy;
import java.util.List;
import java.util.function.Supplier;

/** The nodes that hold a database together, and which of them leads what, for the functions that list them. Thread-safe. */
public interface Topology {
    /**
     * @param address where the other nodes reach it, HOST:PORT; null for a server that works alone
     * @param role LEADER, FOLLOWER, LEARNER, SPARE, GATEWAY, LOST, or CHANGING on its way in or out
     * @param drained whether it takes no leadership
     * @param entriesBehind committed entries of the log that it has not applied; null when it does not answer
     * @param silentMillis for how long the leader has not heard from it; null when it never has
     * @param note for people: what is wrong with it or becomes of it; null for nothing
     */
    record Node(long id, String address, String role, boolean drained, Long entriesBehind, Long silentMillis,
            String note) {}

    /**
     * @param leader the node that leads it; null when nobody does
     * @param term of the leader; null when the region is not replicated
     * @param nodes that have a replica
     * @param start where it starts, as MOUNT or MOUNT:/path; null for the first region
     * @param health HEALTHY, UNDER_REPLICATED or UNAVAILABLE; null without a coordinator, as the three figures
     * @param hotDirectory the directory with the largest part of the load, as MOUNT:/path; null if there is none
     * @param incoming the nodes to which a replica is being copied
     */
    record Region(long id, List<String> mounts, Long leader, Long term, List<Long> nodes, String start, String health,
            Long bytes, Long commitsPerSecond, Long readsPerSecond, String hotDirectory, List<Long> incoming) {}

    /**
     * A node as it describes itself; all but the first three are null when it does not answer, or works alone.
     *
     * @param regions of which it has a replica
     * @param leaders how many of them it leads
     * @param jdbcAddress null also for a dedicated store, as the next
     * @param problem null when there is none
     * @param zone null if it has none
     * @param usedBytes the sum of its regions' sizes
     * @param incoming replicas that are being copied to it
     */
    record Store(long id, int regions, int leaders, String version, Long diskBytes, Long freeBytes, String jdbcAddress,
            String grpcAddress, String httpAddress, String problem, String zone, Long usedBytes, int incoming) {}

    /**
     * An entry of the cluster's history.
     *
     * @param detail the subject's attributes, as {@code name=value name=value}
     */
    record Event(long revision, long recordedAtMillis, String kind, String action, String subject, String detail) {}

    /**
     * The locks of one transaction in one region.
     *
     * @param node that leads the region
     * @param transaction its start timestamp
     * @param version the start timestamp of its first attempt
     * @param regions how many regions it is known to involve: those with its locks, and that of its primary key
     * @param rows how many of the locked rows it changes
     * @param primaryRegion null if it is not known
     */
    record Lock(long region, long node, long transaction, long version, int regions, int rows, int lockedRows,
            Long primaryRegion) {}

    List<Node> nodes();

    List<Region> regions();

    List<Store> stores();

    /** Those that are retained, the oldest first. */
    List<Event> events();

    /** Of the nodes that answer. */
    List<Lock> locks();

    /** Returns the registry of this node's sessions, which all of its SQL engines share. */
    SessionRegistry sessions();

    /** Of a server that works alone. @param mounts the names of all */
    static Topology alone(Supplier<List<String>> mounts, Entropy entropy) {
        SessionRegistry sessions = new SessionRegistry(() -> 1, entropy, null);
        return new Topology() {
            @Override
            public SessionRegistry sessions() {
                return sessions;
            }

            @Override
            public List<Node> nodes() {
                return List.of(new Node(1, null, "LEADER", false, 0L, 0L, null));
            }

            @Override
            public List<Region> regions() {
                return List
                        .of(new Region(1, mounts.get(), 1L, null, List.of(1L), null, "HEALTHY", null, null, null, null,
                                List.of()));
            }

            @Override
            public List<Store> stores() {
                return List.of(new Store(1, 1, 1, null, null, null, null, null, null, null, null, null, 0));
            }

            @Override
            public List<Event> events() {
                return List.of();
            }

            @Override
            public List<Lock> locks() {
                return List.of();
            }
        };
    }
}
