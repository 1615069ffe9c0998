package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.sim.Seeds;
import io.nokv.sim.world.World;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.table.StoredTableCodec;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An ordinary user runs short statements on all nodes, while an administrator revokes privileges and changes definitions, and while nodes fail and
 * regions move. A statement must see every commit that was acknowledged before it began, and no lock or update may be lost. With
 * {@code -Dnokv.seconds=600}, it starts new seeds for that long.
 */
@Tag(Tier.INTEGRATION)
class ShortStatementsSimTest {
    private static final int COUNTERS = 3;
    private static final String SCRIPT = """
            CREATE TABLE counters (id int PRIMARY KEY, n bigint)
            INSERT INTO counters SELECT g, 0 FROM generate_series(0, 2) g
            CREATE TABLE jobs (id int PRIMARY KEY, state text)
            CREATE INDEX ON jobs (state, id)
            INSERT INTO jobs SELECT g, 'ready' FROM generate_series(1, 400) g
            CREATE TABLE results (id serial PRIMARY KEY, job int REFERENCES jobs)
            CREATE TABLE secret (n bigint)
            INSERT INTO secret VALUES (1)
            CREATE TABLE replaced AS SELECT 0::bigint n
            CREATE VIEW redefined AS SELECT 0::bigint n
            INSERT INTO nokv.files (path, type) VALUES ('/work/out', 'DIRECTORY'), ('/work/counter', 'FILE')
            GRANT ALL ON DIRECTORY '/work' TO ada
            GRANT ALL ON counters, jobs, results, replaced TO ada
            GRANT SELECT ON redefined TO ada
            """;
    private static final String CLAIM = "UPDATE jobs SET state = 'taken' WHERE id = (SELECT id FROM jobs WHERE state = 'ready' ORDER BY id"
            + " LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id";
    /** Conflicts, and the errors of an outage. */
    private static final Set<String> EXPECTED = Set.of("40001", "40P01", "53000", "08007");

    /** A number that only grows: the changes that have begun and may take effect, and those that were acknowledged. */
    private static final class Register {
        long begun;
        long acknowledged;

        void requireCurrent(String what, LongSupplier read) {
            long least = acknowledged;
            long value = read.getAsLong();
            assertTrue(least <= value && value <= begun,
                    () -> what + " is " + value + ", outside " + least + " to " + begun);
        }
    }

    private final Map<String, Integer> counts = new TreeMap<>();

    @Test
    void statementsSeeAcknowledgedChangesAndLoseNone() {
        long end = System.nanoTime() + Long.getLong("nokv.seconds", 0) * SimulatedCluster.SECOND;
        int round = 0;
        do {
            long salt = round++;
            Seeds.run(ShortStatementsSimTest.class, "statementsSeeAcknowledgedChangesAndLoseNone", Tier.size(1, 10),
                    (first, _) -> {
                        long seed = first + salt;
                        World world = new World(seed, Seeds.replay(ShortStatementsSimTest.class,
                                "statementsSeeAcknowledgedChangesAndLoseNone", seed));
                        world.run(new Story(new SqlCluster(world), new Random(seed))::run);
                    });
        } while (System.nanoTime() - end < 0);
        System.out.println(round + " rounds: " + counts);
        assertTrue(counts.keySet().containsAll(List.of("allowed", "denied", "claims", "files", "definitions")),
                counts::toString);
    }

    private final class Story {
        private final SqlCluster cluster;
        private final Random random;
        /** The rows of the table, and then the size of a file. */
        private final List<Register> counters = List.of(new Register(), new Register(), new Register(), new Register());
        private final Register table = new Register();
        private final Register view = new Register();
        /** Its value is odd while the user may read the table {@code secret}. */
        private final Register grant = new Register();
        private final Set<Long> claimed = new HashSet<>();
        private final Set<Long> finished = new HashSet<>();
        private final Set<Long> inodes = new HashSet<>();
        private final List<Promise<Boolean>> clients = new ArrayList<>();
        private long names;
        private int steps;
        private boolean isStopping;

        Story(SqlCluster cluster, Random random) {
            this.cluster = cluster;
            this.random = random;
        }

        void run() {
            cluster.begin(SCRIPT);
            cluster.calls().lateMessages(0.05);
            List<byte[]> boundaries = cluster.on(1, this::boundaries);
            cluster.serving().forEach(this::startClients);
            // Node 4 is never killed, so no change of the administrator outlives its client.
            clients.add(
                    cluster.attempt(cluster.process(SqlCluster.WITHOUT_REPLICAS), process -> work(process, "admin")));
            for (int faults = Tier.size(4, 12); faults > 0; faults--) {
                int goal = steps + 60;
                cluster.await("the clients make progress", () -> steps >= goal);
                cluster.injectFault(random, boundaries.get(random.nextInt(boundaries.size())), this::startClients);
            }
            isStopping = true;
            clients.forEach(Promise::await);
            cluster.insist("the database is consistent", this::audit);
        }

        private List<byte[]> boundaries(ClusterProcess process) {
            List<byte[]> keys = new ArrayList<>(List.of(MountKeys.start(), MountKeys.start()));
            try (NamespaceView latest = process.namespace().view(0);
                    SqlClient admin = new SqlClient(process, "admin")) {
                keys.add(TableKeys.data(1, latest.tables(MOUNT).find("counters").rowSpace()));
                keys.add(TableKeys.data(1, latest.tables(MOUNT).find("jobs").rowSpace()));
                keys.add(MountKeys.of(admin.number("SELECT INODE_OF('/work')")));
                keys.add(MountKeys.of(admin.number("SELECT INODE_OF('/work/out')")));
            }
            return keys;
        }

        private void startClients(ClusterProcess process) {
            clients.add(cluster.attempt(process, _ -> work(process, "ada")));
        }

        private void work(ClusterProcess process, String user) {
            SqlClient client = null;
            while (!isStopping) {
                try {
                    client = client == null ? new SqlClient(process, user) : client;
                    client.run("ROLLBACK");
                    if (user.equals("admin")) {
                        administer(client);
                    } else {
                        use(client);
                    }
                    steps++;
                } catch (SqlFailure e) {
                    if (!EXPECTED.contains(e.sqlState())) {
                        throw new AssertionError(e);
                    }
                    count(e.sqlState());
                }
                process.node().scheduler().pause(random.nextInt(user.equals("admin") ? 60 : 15) * MILLI);
            }
            if (client != null) {
                client.close();
            }
        }

        private void count(String event) {
            counts.merge(event, 1, Integer::sum);
        }

        private void administer(SqlClient admin) {
            switch (random.nextInt(5)) {
                case 0 -> {
                    long next = ++table.begun;
                    List.of("BEGIN", "DROP TABLE replaced", "CREATE TABLE replaced AS SELECT " + next + "::bigint n",
                            "GRANT SELECT ON replaced TO ada", "COMMIT").forEach(admin::runText);
                    table.acknowledged = next;
                }
                case 1 -> {
                    long next = ++view.begun;
                    admin.runText("CREATE OR REPLACE VIEW redefined AS SELECT " + next + "::bigint n");
                    view.acknowledged = next;
                }
                case 2 -> admin.runText(random.nextBoolean()
                        ? "ALTER TABLE counters ADD COLUMN IF NOT EXISTS c int DEFAULT 1"
                        : "ALTER TABLE counters DROP COLUMN IF EXISTS c");
                default -> {
                    // A change with an unknown outcome is repeated.
                    grant.begun = grant.acknowledged + 1;
                    admin.runText(grant.begun % 2 == 1
                            ? "GRANT SELECT ON secret TO ada"
                            : "REVOKE SELECT ON secret FROM ada");
                    grant.acknowledged = grant.begun;
                }
            }
            count("definitions");
        }

        private void use(SqlClient client) {
            int id = random.nextInt(COUNTERS + 1);
            switch (random.nextInt(9)) {
                case 0, 1 -> counters.get(id).requireCurrent("counter " + id, () -> read(client, id, ""));
                case 2 -> increment(client, id, false);
                case 3 -> increment(client, id, true);
                case 4 -> {
                    table.requireCurrent("the table", () -> first(client, "SELECT n FROM replaced"));
                    view.requireCurrent("the view", () -> first(client, "SELECT n FROM redefined"));
                }
                case 5 -> {
                    client.run(List.of("SELECT 1", "BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ")
                            .get(random.nextInt(3)));
                    read(client, id, "");
                    cluster.process(client.node()).node().scheduler().pause(random.nextInt(100) * MILLI);
                    requirePrivilege(() -> mayReadSecret(client));
                }
                case 6 -> client.run(CLAIM).forEach(row -> claim(row.getFirst()));
                case 7 -> finishJob(client);
                default -> createFile(client);
            }
        }

        private long first(SqlClient client, String sql) {
            return random.nextBoolean() ? client.number(sql) : (Long) client.runText(sql).getFirst().getFirst();
        }

        private long read(SqlClient client, int id, String clause) {
            return id == COUNTERS
                    ? client.number("SELECT size FROM files WHERE path = '/work/counter'" + clause)
                    : client.number("SELECT n FROM counters WHERE id = ?" + clause, id);
        }

        /** In a transaction, it computes the new value from a locking read. */
        private void increment(SqlClient client, int id, boolean inTransaction) {
            Register counter = counters.get(id);
            String update = id == COUNTERS
                    ? "UPDATE nokv.files SET size = %s WHERE path = '/work/counter'"
                    : "UPDATE counters SET n = %s WHERE id = " + id;
            if (inTransaction) {
                client.run("BEGIN");
                long[] seen = new long[1];
                counter.requireCurrent("locked counter " + id, () -> seen[0] = read(client, id, " FOR UPDATE"));
                assertEquals(1, client.number(update.formatted("?"), seen[0] + 1));
            }
            counter.begun++;
            try {
                client.run(inTransaction ? "COMMIT" : update.formatted(id == COUNTERS ? "size + 1" : "n + 1"));
            } catch (SqlFailure e) {
                counter.begun -= e.sqlState().equals("08007") ? 0 : 1;
                throw e;
            }
            counter.acknowledged++;
        }

        private boolean mayReadSecret(SqlClient client) {
            try {
                return first(client, "SELECT n FROM secret") == 1;
            } catch (SqlFailure e) {
                if (e.sqlState().equals("42P01") || e.sqlState().equals("42501")) {
                    return false;
                }
                throw e;
            }
        }

        private void requirePrivilege(BooleanSupplier statement) {
            long before = grant.acknowledged;
            boolean isAllowed = statement.getAsBoolean();
            if (grant.begun == before) {
                assertEquals(before % 2 == 1, isAllowed, "the privilege after change " + before);
                count(isAllowed ? "allowed" : "denied");
            }
        }

        private void claim(Object job) {
            assertTrue(claimed.add(((Number) job).longValue()), () -> "job " + job + " was claimed twice");
            count("claims");
        }

        private void finishJob(SqlClient client) {
            client.run("BEGIN");
            for (List<Object> row : client.run(CLAIM)) {
                client.run("INSERT INTO nokv.files (path) VALUES (?)", "/work/out/job" + row.getFirst());
                client.run("INSERT INTO results (job) VALUES (?)", row.getFirst());
                client.run("COMMIT");
                claim(row.getFirst());
                finished.add(((Number) row.getFirst()).longValue());
            }
        }

        /** Some files are removed again, so that only the directory's counter keeps their numbers from being reused. */
        private void createFile(SqlClient client) {
            for (int files = 1 + random.nextInt(3); files > 0; files--) {
                String path = "/work/out/f" + ++names;
                long inode = client.number("INSERT INTO nokv.files (path) VALUES (?) RETURNING inode", path);
                assertTrue(inodes.add(inode), () -> "inode " + inode + " was used twice");
                if (random.nextBoolean()) {
                    assertEquals(1, client.number("DELETE FROM nokv.files WHERE path = ?", path));
                }
                count("files");
            }
        }

        private void audit(ClusterProcess process) {
            process.namespace().checkTablesWith(new StoredTableCodec());
            List<String> findings = new ArrayList<>();
            process.namespace().checkDatabase(finding -> findings.add(finding.toString()), _ -> {});
            assertEquals(List.of(), findings);
            try (SqlClient admin = new SqlClient(process, "admin")) {
                for (int id = 0; id <= COUNTERS; id++) {
                    int each = id;
                    counters.get(id).requireCurrent("counter " + id, () -> read(admin, each, ""));
                }
                List<Long> results = admin.run("SELECT job::bigint FROM results ORDER BY 1").stream()
                        .map(row -> (Long) row.getFirst()).toList();
                assertTrue(results.containsAll(finished), "every acknowledged result exists");
                assertEquals(results, admin
                        .run("SELECT substr(name, 4)::bigint FROM files WHERE path LIKE '/work/out/job%' ORDER BY 1")
                        .stream()
                        .map(List::getFirst).toList(), "each result has one file");
            }
        }
    }
}
