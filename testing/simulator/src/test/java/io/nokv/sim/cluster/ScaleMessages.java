package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.control.members.Member;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.raft.store.RegionStatus;
import io.nokv.sim.cluster.SimulatedTree.Entry;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The messages of a report, of a join by path, and of a store that joins, in one simulated cluster. A user with one directory grant runs the statements
 * at a store that does not lead the root. Only the network takes virtual time, so the duration of a statement gives its sequential round trips.
 */
final class ScaleMessages {
    private static final String TOP = "/data";
    private static final long ROUND_TRIP_NANOS = 200_000;
    private static final int JOINED_ROWS = 100;
    /** A report runs in at most this many regions at a time. */
    private static final int REGIONS_IN_FLIGHT = 256;
    private static final int WARM_UP = 3;
    private static final int SAMPLES = 5;
    /** The calls of a statement besides those for entries, such as the request for its timestamp. */
    private static final int OVERHEAD = 4;
    /** Longer than the coordinator waits before it moves a new leadership. */
    private static final int QUIET_SECONDS = 5;
    private static final int MAX_JOIN_SECONDS = 600;

    /** The calls of all nodes while a statement ran, and the bytes of their requests and responses. */
    private record Cost(long trips, Traffic traffic, long bytes) {}

    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, Long.MAX_VALUE), "run the test again",
            null);
    private final SimulatedCluster cluster;
    private final SimulatedTree tree;
    private final List<Entry> joined;
    private final int stores;
    private final int regions;

    ScaleMessages(SimulatedTree plain, int stores, int regions) {
        this.tree = plain.below(TOP);
        this.stores = stores;
        this.regions = regions;
        List<Entry> files = tree.entries().stream().filter(entry -> entry.type() == FileType.FILE).toList();
        this.joined = IntStream.range(0, JOINED_ROWS).mapToObj(i -> files.get(i * files.size() / JOINED_ROWS)).toList();
        SimulatedCluster.Settings usual = SimulatedCluster.Settings.production(stores + 1).withNamespace();
        this.cluster = new SimulatedCluster(world, new SimulatedCluster.Settings(usual.shape(), usual.kv(),
                ExecutorOptions.DEFAULT.withColumnFileBytes(32 << 20), usual.coordinator(), usual.memtableBytes()),
                PlantedBug.NONE);
        cluster.runSqlFragments(UnaryOperator.identity());
    }

    /** Prints the counts. With warm caches, the report may call each store once per round trip, and the join may make one call per row. */
    void run() {
        world.run(() -> {
            SpreadMount mount = new SpreadMount(cluster, stores, namespace -> fill((LocalNamespace) namespace));
            world.net().setUsual(new SimNet.Link(0, 0, 0));
            world.net().setFixedDelay(ROUND_TRIP_NANOS / 2);
            SqlClient ada = cluster.on(mount.rootLeader() == stores ? stores - 1 : stores,
                    process -> new SqlClient(process, "ada"));
            int levels = tree.entries().stream().mapToInt(Entry::depth).max().orElseThrow();
            System.out.printf(Locale.ROOT, "simulated, %3d stores: %d regions, %d levels%n", stores,
                    cluster.leaders().size(), levels);
            int rounds = levels * Math.ceilDiv(regions, REGIONS_IN_FLIGHT);
            measure(ada, "space by owner", rounds, rounds * stores,
                    "SELECT uid, sum(size) FROM nokv.files WHERE path LIKE '" + TOP + "/%' GROUP BY uid ORDER BY uid",
                    owners());
            measure(ada, "join by path", 1, JOINED_ROWS,
                    "SELECT count(*), sum(f.size) FROM labels l JOIN nokv.files f ON f.path = l.path",
                    List.of(JOINED_ROWS + " " + joined.stream().mapToLong(Entry::size).sum()));
            print("idle second", cluster.stores().leaders().size() + " regions",
                    Traffic.during(cluster, () -> cluster.pause(SECOND)));
            addStore();
        });
    }

    private List<Long> fill(LocalNamespace namespace) {
        cluster.serving().forEach(ClusterProcess::connectRowLocks);
        namespace.enablePostgresMode();
        List<Long> starts = SimulatedTree.regionStarts(tree.load(namespace, 1), regions);
        try (SqlClient first = new SqlClient(cluster.process(1), "")) {
            first.runText("CREATE USER admin SUPERUSER");
        }
        try (SqlClient admin = new SqlClient(cluster.process(1), "admin")) {
            List.of("CREATE USER ada", "CREATE TABLE labels (id bigint PRIMARY KEY, path text)",
                    "GRANT SELECT ON labels TO ada", "GRANT SELECT ON DIRECTORY '" + TOP + "' TO ada")
                    .forEach(admin::runText);
            for (int id = 0; id < joined.size(); id++) {
                admin.run("INSERT INTO labels VALUES (?, ?)", id, joined.get(id).path());
            }
        }
        return starts;
    }

    private List<String> owners() {
        return tree.entries().stream().skip(1)
                .collect(Collectors.groupingBy(Entry::uid, TreeMap::new, Collectors.summingLong(Entry::size)))
                .entrySet().stream().map(owner -> owner.getKey() + " " + owner.getValue()).toList();
    }

    private void measure(SqlClient client, String name, int maxTrips, int maxCalls, String sql, List<String> expected) {
        List<Cost> costs = new ArrayList<>();
        for (int run = 0; run < WARM_UP + SAMPLES; run++) {
            costs.add(measure(client, sql, expected));
        }
        // The run with the fewest calls has met the fewest heartbeats.
        Cost warm = costs.stream().skip(WARM_UP).min(Comparator.comparingInt(cost -> cost.traffic.calls().size()))
                .orElseThrow();
        print(name + ", first run", costs.getFirst());
        print(name, warm);
        assertTrue(warm.trips <= maxTrips + OVERHEAD, () -> name + " takes " + warm.trips + " round trips");
        assertTrue(warm.traffic.calls().size() <= maxCalls + OVERHEAD, () -> name + " makes " + warm.traffic.byKind());
    }

    private Cost measure(SqlClient client, String sql, List<String> expected) {
        long[] bytes = {0};
        long[] nanos = {0};
        Runnable stop = cluster.calls().observe(message -> bytes[0] += message.bytes().length);
        Traffic traffic = Traffic.during(cluster, () -> assertEquals(expected, cluster.on(client.node(), _ -> {
            long start = world.nowNanos();
            List<List<Object>> rows = client.run(sql);
            nanos[0] = world.nowNanos() - start;
            return rows.stream().map(row -> row.getFirst() + " " + row.getLast()).toList();
        }), sql));
        stop.run();
        return new Cost(Math.round((double) nanos[0] / ROUND_TRIP_NANOS), traffic, bytes[0]);
    }

    /** Lets one more store join, and counts until the placement has been the same for some seconds. */
    private void addStore() {
        long terms = terms();
        int[] seconds = {0};
        Traffic traffic = Traffic.during(cluster, () -> {
            cluster.join(stores + 1, Member.State.ACTIVE);
            cluster.request("scheduling is resumed",
                    coordinator -> coordinator.schedule(now -> now.with(next -> next.paused = false)));
            for (int quiet = 0; quiet < QUIET_SECONDS; seconds[0]++) {
                assertTrue(seconds[0] < MAX_JOIN_SECONDS, "the coordinator comes to rest");
                List<String> before = SpreadMount.placement(cluster);
                cluster.pause(SECOND);
                quiet = before.equals(SpreadMount.placement(cluster)) && replicasOfNewStore() > 0 ? quiet + 1 : 0;
            }
        });
        print("a store joins", "%d replicas on it, %d changes of leader, %d seconds".formatted(replicasOfNewStore(),
                terms() - terms, seconds[0]), traffic);
    }

    private int replicasOfNewStore() {
        return cluster.stores().machine(stores + 1).store().regions().size();
    }

    private long terms() {
        return cluster.stores().leaders().stream().mapToLong(RegionStatus::term).sum();
    }

    private void print(String name, Cost cost) {
        print(name, cost.trips + " round trips, " + cost.bytes + " bytes", cost.traffic);
    }

    private void print(String name, String details, Traffic traffic) {
        System.out.printf(Locale.ROOT, "simulated, %3d stores: %s: %s, %d Raft messages, %d calls %s%n", stores, name,
                details, traffic.raftMessages(), traffic.calls().size(), traffic.byKind());
    }
}
