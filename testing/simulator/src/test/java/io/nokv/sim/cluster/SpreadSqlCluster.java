package io.nokv.sim.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.control.members.Member;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.sim.world.World;
import io.nokv.sql.setting.Settings;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The test bed for SQL on a sharded mount: some stores, one node without replicas, and a deep tree and a table that span at least 24 regions. The user
 * {@code ada} has one directory grant. The user {@code bea} has the same grant and a uid, and may not list every fourth project.
 */
final class SpreadSqlCluster extends SimulatedCluster {
    /** The directory of the projects. A project's files have depth 9, and those of every eighth project depth 12. */
    static final String TOP = "/data/lab/vision/2027/sets/raw";
    static final int MAX_DEPTH = 12;
    static final int PROJECTS = 48;
    static final int FILES = 200;
    static final int ROWS = 1_920;
    private static final ExecutorOptions OPTIONS = ExecutorOptions.DEFAULT.withColumnCache(4 << 20, 16)
            .withColumnFileBytes(4 << 20);
    @SuppressWarnings("InlineFormatString") // The script is easier to read by itself.
    private static final String SCRIPT = """
            CREATE USER ada
            CREATE USER bea
            ALTER USER bea UID 7 GID 7
            CREATE TABLE labels (id bigint PRIMARY KEY, class text, score bigint, path text)
            INSERT INTO nokv.files (path, type) SELECT %1$s, 'DIRECTORY' FROM generate_series(0, 47) p
            UPDATE nokv.files SET mode = 448 WHERE path IN (SELECT '%2$s/p' || p FROM generate_series(1, 47, 4) p)
            CREATE VIEW large AS SELECT uid, size FROM nokv.files WHERE size > 500
            GRANT ALL ON DIRECTORY '/data' TO ada
            GRANT SELECT ON DIRECTORY '/data' TO bea
            GRANT SELECT, UPDATE ON labels TO ada, bea
            GRANT SELECT ON large TO ada, bea
            """;
    /** The path of the directory with the files of project {@code p}. */
    private static final String DIRECTORY = "'" + TOP
            + "/p' || p || CASE WHEN p % 8 = 0 THEN '/a/b/c' ELSE '' END || '/run'";

    /** The {@linkplain SpreadMount layouts} by the number of stores. */
    private static final Map<Integer, String> LAYOUTS = Map.of(3,
            "123 312 213 312 213 213 123 213 213 213 312 213 312 123 213 123 123 312 213 123 312 312 312 123 312 123",
            5,
            "123 145 435 245 415 435 145 524 435 314 514 123 514 312 312 312 245 123 213 324 234 215 514 435 325 523");

    private final int storeCount;
    private SqlClient admin;
    private List<Long> projects;
    private BooleanSupplier declines = () -> false;

    SpreadSqlCluster(World world, int stores) {
        super(world, settings(stores + 1), PlantedBug.NONE);
        this.storeCount = stores;
        runSqlFragments(program -> (view, request, stopWhen) -> declines.getAsBoolean()
                ? null
                : program.run(view, request, stopWhen));
    }

    /** Makes the stores decline each fragment for which a condition holds, so that the client's node runs it. */
    void declineFragments(BooleanSupplier condition) {
        declines = condition;
    }

    private static Settings settings(int nodes) {
        Settings usual = Settings.production(nodes).withNamespace().withoutHibernation();
        return new Settings(usual.shape(), usual.kv(), OPTIONS, usual.coordinator(), usual.memtableBytes());
    }

    /** Starts the nodes. Every second project, and every fourth of the table, begins a region. */
    void start() {
        var _ = new SpreadMount(this, storeCount, namespace -> {
            serving().forEach(ClusterProcess::connectRowLocks);
            fill((LocalNamespace) namespace);
            return IntStream.range(0, PROJECTS / 2).mapToObj(i -> projects.get(2 * i)).toList();
        }, LAYOUTS.get(storeCount));
        join(gateway(), Member.State.ACTIVE);
        await("all nodes serve", () -> serving().size() == gateway());
        process(gateway()).connectRowLocks();
        spreadTable(ROWS / 4);
    }

    private void fill(LocalNamespace namespace) {
        namespace.enablePostgresMode();
        try (SqlClient first = new SqlClient(process(1), "")) {
            first.runText("CREATE USER admin SUPERUSER");
        }
        admin = new SqlClient(process(1), "admin");
        SCRIPT.formatted(DIRECTORY, TOP).lines().forEach(admin::runText);
        addFilesAndRows(0);
        projects = IntStream.range(0, PROJECTS).mapToObj(p -> admin.number("SELECT INODE_OF(?)", TOP + "/p" + p))
                .sorted().toList();
    }

    /** Adds {@link #FILES} files to each project, and {@link #ROWS} rows between those of the table. Only the first round has the name "needle". */
    private void addFilesAndRows(int round) {
        admin.run("INSERT INTO nokv.files (path, size, uid) SELECT " + DIRECTORY
                + " || CASE WHEN f = 5 AND p % 6 = 0 THEN '/needle' ELSE '/f' || f END, 200 + (p * 31 + f * 577) % 601, f % 3"
                + " FROM generate_series(0, 47) p, generate_series(?, ?) f", round * FILES, (round + 1) * FILES - 1);
        admin.run("INSERT INTO labels SELECT 2 * n + ?, 'c' || n % 3, 200 + n % 100, " + DIRECTORY + " || '/f' || n % 5"
                + " FROM (SELECT n, n % 48 AS p FROM generate_series(0, ?) n) g", round, ROWS - 1);
    }

    void doubleFilesAndRows() {
        on(1, _ -> {
            addFilesAndRows(1);
            return true;
        });
    }

    /** Splits each region of the tree and of the table. Call it before {@link #doubleFilesAndRows}. */
    void doubleRegions() {
        IntStream.range(0, PROJECTS / 2).forEach(i -> split(MountKeys.of(projects.get(2 * i + 1))));
        spreadTable(ROWS / 8);
    }

    private void spreadTable(int rowsPerRegion) {
        on(1, process -> MountKeys.withinTable(process.namespace(), "labels", rowsPerRegion)).forEach(this::split);
    }

    /** Returns the directories of the projects in key order. */
    List<Long> projects() {
        return projects;
    }

    /** Returns the node without replicas. */
    long gateway() {
        return storeCount + 1L;
    }

    /** Returns the store with the fewest replicas among those that do not lead the root. */
    long store() {
        long root = awaitLeader(Bytes.EMPTY).process().id();
        return serving().stream().map(ClusterProcess::id).filter(id -> id != root && id != gateway())
                .min(Comparator.comparingInt(id -> stores().machine(id).store().regions().size())).orElseThrow();
    }

    /** Runs a statement on its client's node, and returns the rows. */
    List<List<Object>> run(SqlClient client, String sql) {
        return on(client.node(), _ -> client.runText(sql));
    }

    SqlClient connect(long node, String user) {
        return on(node, process -> new SqlClient(process, user));
    }
}
