package io.nokv.sim.cluster;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.sim.cluster.BudgetTable.Column;
import io.nokv.sim.cluster.BudgetTable.Tolerance;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.World;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.engine.NokvSqlEngine;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The cost budgets of three reports over {@code files} for users with few rights: the rows that each reads from the store, and the calls between nodes
 * of all three. The tree has 100 projects, each with a subdirectory of 20 files. The caches are warm, except for the user with one small grant.
 */
abstract class ReportBudgets {
    private static final BudgetTable BUDGETS = new BudgetTable("reports.txt",
            new Column("count: rows", Tolerance.EXACT),
            new Column("owners: rows", Tolerance.EXACT), new Column("largest: rows", Tolerance.EXACT),
            new Column("calls", Tolerance.EXACT));
    private static final List<String> REPORTS = List.of(
            "SELECT count(*), sum(size) FROM files WHERE path LIKE '/data/%'",
            "SELECT count(*), uid, sum(size) FROM files WHERE path LIKE '/data/%' GROUP BY uid",
            "SELECT path FROM files WHERE path LIKE '/data/%' ORDER BY size DESC LIMIT 10");
    private static final ExecutorOptions OPTIONS = ExecutorOptions.DEFAULT.withColumnCache(4 << 20, 128)
            .withColumnFileBytes(4 << 20).withTotals(new TotalsOptions(0, 0, 40, 1, 25));
    private static final int PROJECTS = 100;
    private static final int FILES = 20;
    private static final int WARM_UP = 2;
    private static final int MANY_REGIONS = 10;
    /** The {@linkplain SpreadMount layouts} of the root and those regions, by the number of stores. */
    private static final Map<Integer, String> LAYOUTS = Map.of(3, "123 213 312 213 312 213 213 312 312 123 123", 5,
            "123 415 524 234 415 523 314 235 345 215 123");

    /** A user, and the number of entries that the user sees. */
    private enum Reader {
        SMALL("one small grant, cold", FILES + 1), ROOT("administrator", PROJECTS * (FILES + 2)),
        GRANT("one grant", PROJECTS * (FILES + 2)), UID("uid", PROJECTS * (FILES + 2)),
        HUNDRED("100 grants", PROJECTS * (FILES + 1)), HALF("half hidden", PROJECTS + PROJECTS / 2 * (FILES + 1));

        final String label;
        final long entries;

        Reader(String label, long entries) {
            this.label = label;
            this.entries = entries;
        }
    }

    private final Map<String, List<Long>> costs = new LinkedHashMap<>();

    @Test
    void reportsKeepTheirBudgets() {
        measureServer();
        measureCluster("1 region", 3, 1);
        measureCluster("10 regions", 3, MANY_REGIONS);
        measureCluster("remote regions", 5, MANY_REGIONS);
        BUDGETS.check(costs);
    }

    private void measureServer() {
        long caller = Thread.currentThread().threadId();
        RowCounter rows = new RowCounter(() -> Thread.currentThread().threadId() == caller);
        try (NamespaceUnderTest fs = NamespaceUnderTest.open(ports -> rows.wrap(TestStore.KV.open(ports)), OPTIONS)) {
            // The rows of the totals depend on the commits that each checkpoint covers, so no checkpoint may race with a commit.
            fill(fs.namespace(), fs::awaitBackground);
            fs.awaitBackground();
            for (Reader reader : Reader.values()) {
                costs.put("server: " + reader.label, measure(fs.namespace(), fs.ports, reader, rows, run -> {
                    run.run();
                    return 0L;
                }));
            }
        }
    }

    private void measureCluster(String name, int stores, int regions) {
        World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
        SimulatedCluster.Settings usual = SimulatedCluster.Settings.production(stores).withNamespace()
                .withoutHibernation();
        SimulatedCluster cluster = new SimulatedCluster(world,
                new SimulatedCluster.Settings(usual.shape(), usual.kv(), OPTIONS, usual.coordinator(),
                        usual.memtableBytes()),
                PlantedBug.NONE);
        RowCounter rows = new RowCounter(() -> true);
        cluster.wrapRunners(rows::wrap);
        cluster.runSqlFragments(UnaryOperator.identity());
        world.run(() -> {
            long node = start(cluster, stores, regions);
            world.net().setUsual(new SimNet.Link(0, 0, 0));
            for (Reader reader : Reader.values()) {
                cluster.pause(7 * SimulatedCluster.MILLI);
                costs.put(name + ": " + reader.label, cluster.on(node, process -> measure(process.namespace(),
                        process.node().ports(), reader, rows, run -> Traffic.during(cluster, run).calls().stream()
                                .filter(call -> call.kind() != NodeCall.TIMESTAMPS).count())));
            }
        });
    }

    /** Starts and fills a cluster, and returns a node that does not lead the root and has the fewest replicas. */
    private static long start(SimulatedCluster cluster, int stores, int regions) {
        if (regions == 1) {
            cluster.begin();
            cluster.await("all nodes serve", () -> cluster.serving().size() == 3);
            cluster.on(1, process -> process.namespace().registerMount(MOUNT));
            cluster.on(1, process -> fill(process.namespace(), () -> {}));
            cluster.pause(5 * SimulatedCluster.SECOND);
        } else {
            var _ = new SpreadMount(cluster, stores, namespace -> {
                List<Long> projects = fill((LocalNamespace) namespace, () -> {}).stream().sorted().toList();
                return IntStream.range(1, regions).mapToObj(i -> projects.get(i * PROJECTS / regions)).toList();
            }, LAYOUTS.get(stores));
        }
        long leader = cluster.awaitLeader(new byte[0]).process().id();
        return cluster.serving().stream().map(ClusterProcess::id).filter(id -> id != leader)
                .min(Comparator.comparingInt(id -> cluster.stores().machine(id).store().regions().size()))
                .orElseThrow();
    }

    /** Creates the tree and the users, and returns the projects. Only the group 1 may list every second project. */
    private static List<Long> fill(LocalNamespace namespace, Runnable beforeChange) {
        long data = namespace.apply(SpreadMount.mkdir(ROOT, "data"), null).entry().inode();
        List<Long> projects = new ArrayList<>();
        for (int i = 0; i < PROJECTS; i++) {
            beforeChange.run();
            long project = namespace.apply(SpreadMount.mkdir(data, "p" + i), null).entry().inode();
            beforeChange.run();
            long run = namespace.apply(SpreadMount.mkdir(project, "run"), null).entry().inode();
            beforeChange.run();
            namespace.transact(
                    IntStream.range(0, FILES).mapToObj(file -> SpreadMount.newFile(run, "f" + file)).toList(),
                    null);
            beforeChange.run();
            if (i % 2 == 1) {
                namespace.apply(new Mutation.SetAttr(MOUNT, project, 0750, null, 1, null, null, null, null), null);
            }
            projects.add(project);
        }
        Users users = namespace.users();
        users.create(Reader.ROOT.name(), null, true);
        for (Reader reader : List.of(Reader.SMALL, Reader.GRANT, Reader.UID, Reader.HUNDRED, Reader.HALF)) {
            users.create(reader.name(), null, false);
            (switch (reader) {
                case SMALL -> List.of(projects.get(PROJECTS / 2));
                case GRANT -> List.of(data);
                case HUNDRED -> projects;
                default -> List.of(ROOT);
            }).forEach(directory -> users.grant(reader.name(), MOUNT, directory, Privilege.READ));
        }
        users.setIdentity(Reader.UID.name(), new Identity(7, 1, Set.of(), 0));
        users.setIdentity(Reader.HALF.name(), new Identity(8, 2, Set.of(), 0));
        return projects;
    }

    /** @param countCalls runs a report, and returns its calls between nodes */
    private static List<Long> measure(LocalNamespace namespace, Ports ports, Reader reader, RowCounter rows,
            Function<Runnable, Long> countCalls) {
        AccessControl access = new AccessControl(namespace, false);
        List<Long> measured = new ArrayList<>();
        long calls = 0;
        try (NokvSqlEngine engine = NokvSqlEngine.open(namespace, ports);
                SqlSession session = engine.forClients(access::as, access::isAdministrator)
                        .open(new SqlEngine.SessionOptions(MOUNT, reader.name(), reader.name(), ZoneOffset.UTC))) {
            for (String report : REPORTS) {
                for (int i = 0; i < WARM_UP && reader != Reader.SMALL; i++) {
                    run(session, report, reader);
                }
                long before = rows.count();
                calls += countCalls.apply(() -> run(session, report, reader));
                measured.add(rows.count() - before);
            }
        }
        measured.add(calls);
        return measured;
    }

    private static void run(SqlSession session, String report, Reader reader) {
        long total = 0;
        try (SqlResult result = session.execute(session.prepare(report), List.of(), 1, 0, 0)) {
            for (Object[] row = result.next(); row != null; row = result.next()) {
                total += row[0] instanceof Long count ? count : 1;
            }
        }
        assertEquals(report.contains("LIMIT") ? 10 : reader.entries, total, reader + ": " + report);
    }
}
