package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.sim.Seeds;
import io.nokv.sim.store.StoreMachine;
import io.nokv.sim.world.World;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.engine.NokvSqlEngine;
import io.nokv.sql.table.StoredTableCodec;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** SQL sessions on all nodes add children and remove parents while nodes are killed. Each key space has a region of its own. A second test covers enums and sequences. */
@Tag(Tier.INTEGRATION)
class ForeignKeysSimTest {
    private static final String MOUNT = "m";
    private static final int KILLS = Tier.size(3, 8);
    private static final String FILL = "INSERT INTO parents SELECT g, 0 FROM generate_series(0, 69) g ON CONFLICT DO NOTHING";
    private static final String ORPHANS = "SELECT count(*) FROM (SELECT parent FROM owned UNION ALL SELECT parent FROM pinned) c WHERE parent NOT IN (SELECT id FROM parents)";
    /** The last deletion removes too many keys to lock them. */
    private static final List<String> CHANGES = List.of("INSERT INTO owned VALUES (?)", "INSERT INTO owned VALUES (?)",
            "INSERT INTO pinned VALUES (?)",
            "DELETE FROM pinned WHERE parent <> ?", "UPDATE parents SET n = n + 1 WHERE id = ?",
            "UPDATE parents SET id = id - 1 WHERE id = ?", FILL, FILL,
            "DELETE FROM parents WHERE id = ?", "DELETE FROM parents WHERE id >= ?");
    private static final List<String> BEGINS = List.of("BEGIN", "BEGIN ISOLATION LEVEL READ COMMITTED",
            "BEGIN ISOLATION LEVEL REPEATABLE READ");
    /** Violations, conflicts, and the errors of an outage. */
    private static final Set<String> EXPECTED = Set.of("23503", "23505", "40001", "40P01", "55P03", "53000", "57014",
            "08007");

    private final Map<String, Integer> counts = new TreeMap<>();
    private SimulatedCluster cluster;
    private Random random;
    private boolean stopping;

    @Test
    void typesAndSequencesChangeOnEveryNode() {
        Seeds.run(ForeignKeysSimTest.class, "typesAndSequencesChangeOnEveryNode", Tier.size(1, 5), (seed, replay) -> {
            World world = new World(seed, replay);
            cluster = new SimulatedCluster(world, SimulatedCluster.Settings.production(3).withNamespace(),
                    PlantedBug.NONE);
            world.run(this::changeTypesAndSequences);
        });
    }

    private void changeTypesAndSequences() {
        cluster.begin();
        cluster.await("all nodes serve", () -> cluster.serving().size() == 3);
        cluster.serving().forEach(ClusterProcess::connectRowLocks);
        cluster.on(1, process -> process.namespace().registerMount(MOUNT));
        Map<Integer, SqlSession> sessions = new TreeMap<>();
        BiFunction<Integer, String, Object> on = (node, sql) -> cluster.on(node, process -> {
            try {
                return run(sessions.computeIfAbsent(node, _ -> connect(process)), sql);
            } catch (SqlFailure e) {
                return e.sqlState();
            }
        });
        assertEquals(0L, on.apply(1, "CREATE TYPE state AS ENUM ('new', 'done')"));
        assertEquals(0L, on.apply(2, "CREATE TABLE states (s state PRIMARY KEY)"));
        assertEquals(0L, on.apply(3, "CREATE TABLE jobs (id serial, s state REFERENCES states)"));
        String insert = "INSERT INTO states VALUES ('running'), ('done'), ('new')";
        assertEquals("22P02", on.apply(2, insert));
        assertEquals(0L, on.apply(3, "BEGIN"));
        assertEquals(0L, on.apply(3, "CREATE TABLE late (s state)"));
        assertEquals(0L, on.apply(1, "ALTER TYPE state ADD VALUE 'running' BEFORE 'done'"));
        assertEquals("40001", on.apply(3, "COMMIT"));
        assertEquals(3L, on.apply(2, insert));
        assertEquals(3L, on.apply(3, "INSERT INTO jobs (s) TABLE states"));
        assertEquals(0L, on.apply(2, "ALTER TYPE state RENAME VALUE 'new' TO 'queued'"));
        assertEquals("23503", on.apply(1, "DELETE FROM states WHERE s = 'queued'"));

        assertEquals(0L, on.apply(3, "BEGIN ISOLATION LEVEL REPEATABLE READ"));
        assertEquals(3L, on.apply(3, "SELECT count(*) FROM jobs"));
        assertEquals(0L, on.apply(1, "BEGIN"));
        assertEquals(4L, on.apply(1, "SELECT setval('jobs_id_seq', 4, false)"));
        assertEquals("55P03", on.apply(2, "SELECT nextval('jobs_id_seq')"));
        assertEquals(0L, on.apply(1, "COMMIT"));
        assertEquals(4L, on.apply(1, "SELECT nextval('jobs_id_seq')"));
        assertTrue((Long) on.apply(3, "SELECT nextval('jobs_id_seq')") > 4);
        assertEquals(0L, on.apply(3, "COMMIT"));

        sessions.remove(1);
        cluster.stores().machine(1).crash();
        cluster.stores().machine(1).start();
        cluster.await("the node serves again", () -> cluster.serving().size() == 3);
        cluster.insist("the labels keep their order", process -> assertEquals("queued running done",
                run(connect(process), "SELECT string_agg(s::text, ' ' ORDER BY s) FROM jobs JOIN states USING (s)")));
    }

    @Test
    void noRowEverLacksItsParent() {
        Seeds.run(ForeignKeysSimTest.class, "noRowEverLacksItsParent", Tier.size(1, 20), (seed, replay) -> {
            World world = new World(seed, replay);
            cluster = new SimulatedCluster(world, SimulatedCluster.Settings.production(3).withNamespace(),
                    PlantedBug.NONE);
            random = new Random(seed);
            stopping = false;
            world.run(this::story);
        });
        System.out.println(counts);
        assertTrue(counts.keySet().containsAll(List.of("commits", "checks", "23503", "40001")), counts::toString);
    }

    private void story() {
        cluster.begin();
        cluster.await("all nodes serve", () -> cluster.serving().size() == 3);
        cluster.serving().forEach(ClusterProcess::connectRowLocks);
        List<byte[]> spaces = cluster.on(1, this::createTables);
        for (int i = 0; i < spaces.size(); i++) {
            cluster.split(spaces.get(i));
            cluster.lead(spaces.get(i), 1 + i % 3);
        }
        List<Promise<Boolean>> clients = new ArrayList<>();
        cluster.serving().forEach(process -> clients.add(cluster.attempt(process, this::work)));
        for (int i = 0; i < KILLS; i++) {
            int goal = counts.getOrDefault("checks", 0) + 50;
            cluster.await("the clients make progress", () -> counts.getOrDefault("checks", 0) >= goal);
            StoreMachine victim = cluster.stores().machine(1 + random.nextInt(3));
            victim.crash();
            cluster.pause(random.nextInt(3_000) * SimulatedCluster.MILLI);
            victim.start();
            cluster.await("the node serves again", () -> cluster.serving().size() == 3);
            cluster.process(victim.id()).connectRowLocks();
            clients.add(cluster.attempt(cluster.process(victim.id()), this::work));
        }
        stopping = true;
        clients.forEach(Promise::await);
        cluster.insist("the tables are consistent", process -> {
            process.namespace().checkTablesWith(new StoredTableCodec());
            List<String> findings = new ArrayList<>();
            process.namespace().checkDatabase(finding -> findings.add(finding.toString()), _ -> {});
            assertEquals(List.of(), findings);
            assertEquals(0L, run(connect(process), ORPHANS));
        });
    }

    /** Returns the prefixes of the key spaces. */
    private List<byte[]> createTables(ClusterProcess process) {
        process.namespace().registerMount(MOUNT);
        try (SqlSession session = connect(process)) {
            Stream.of("CREATE TABLE parents (id int PRIMARY KEY, n int)", FILL,
                    "CREATE TABLE owned (parent int REFERENCES parents ON DELETE CASCADE ON UPDATE CASCADE)",
                    "CREATE INDEX ON owned (parent)",
                    "CREATE TABLE pinned (parent int REFERENCES parents INITIALLY DEFERRED)")
                    .forEach(sql -> run(session, sql));
        }
        try (NamespaceView view = process.namespace().view(0)) {
            return view.tables(MOUNT).list().stream().flatMap(table -> table.spaces().stream()).sorted()
                    .map(space -> TableKeys.data(1, space)).toList();
        }
    }

    /** Each session has an engine of its own, because the locks of a shared plan cache are outside the simulation. */
    private static SqlSession connect(ClusterProcess process) {
        return NokvSqlEngine.open(process.namespace(), process.node().ports())
                .open(new SqlEngine.SessionOptions(MOUNT, "tester")
                        .withDefaults(Map.of("lock_timeout", "500")));
    }

    private void work(ClusterProcess process) {
        SqlSession session = null;
        while (!stopping) {
            try {
                session = session == null ? connect(process) : session;
                run(session, "ROLLBACK");
                assertEquals(0L, run(session, ORPHANS), "rows without a parent");
                counts.merge("checks", 1, Integer::sum);
                run(session, BEGINS.get(random.nextInt(BEGINS.size())));
                for (int left = 1 + random.nextInt(2); left > 0; left--) {
                    run(session, CHANGES.get(random.nextInt(CHANGES.size())));
                    process.node().scheduler().pause(random.nextInt(60) * SimulatedCluster.MILLI);
                }
                run(session, "COMMIT");
                counts.merge("commits", 1, Integer::sum);
            } catch (SqlFailure e) {
                if (!EXPECTED.contains(e.sqlState())) {
                    throw e;
                }
                counts.merge(e.sqlState(), 1, Integer::sum);
            }
        }
        if (session != null) {
            session.close();
        }
    }

    /** Returns the first value or the update count. A parameter gets a random key. */
    private Object run(SqlSession session, String sql) {
        try (SqlResult result = session.execute(session.prepare(sql),
                sql.contains("?") ? List.of(random.nextInt(3)) : List.of(), 1, 0, 0)) {
            return result.updateCount() >= 0 ? result.updateCount() : result.next()[0];
        }
    }
}
