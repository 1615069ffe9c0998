package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.cluster.ShuffledCluster;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ServerConfigs;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The scripts of the SQL engine give the same results at a cluster of three processes as at one server. The cluster's mount is in at least 20 regions,
 * which split, merge and change leaders meanwhile.
 */
@Tag(Tier.CLUSTER)
class EveryScriptTest {
    private static final Path SCRIPTS = SourceTree.resolve("nokv-sql/src/test/resources/sql");
    private static final Pattern ONLY = Pattern.compile(System.getProperty("nokv.scripts", ""));
    /** Values that differ between two databases: versions and timestamps. */
    private static final Pattern OWN = Pattern.compile(
            "\\b\\d{18,19}\\b|\\b20\\d\\d-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d(\\.\\d+)?");
    /** How long making the tree took, and whether garbage collection has seen to it yet that the time before it cannot be read. */
    private static final Pattern CHANCE = Pattern.compile("max\\(mtime\\) - min\\(mtime\\)|AS OF TIMESTAMP '202[56]-");

    /** In this script a number stands for a directory of each of two mounts. A cluster gives them different numbers, so such queries are left out. */
    private static final String SAME_NUMBERS = "mounts.iq";
    private static final Pattern SHARED_NUMBER = Pattern.compile("\\b(33554432|50331648)\\b");
    private static final List<String> SHORT_FORM = List.of("files.iq");
    static final String MOUNT = "m";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;
    /** Shared by scripts until one registers a mount, which cannot be undone, or leaves a relation behind. */
    private static ShuffledCluster cluster;
    private static int turn;

    @AfterAll
    static void stopCluster() throws IOException {
        try (ShuffledCluster _ = cluster) {
            cluster = null;
        }
    }

    static List<String> scripts() throws Exception {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            return files.map(file -> file.getFileName().toString()).filter(ONLY.asPredicate()).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void aClusterAnswersAsOneServer(String script) throws Exception {
        if (!SHORT_FORM.contains(script)) {
            Tier.requireAll();
        }
        if (cluster == null) {
            cluster = startCluster(directory.resolve("cluster-" + script));
            try (NamespaceClient client = cluster.connect(0)) {
                client.registerMount(MOUNT);
            }
            cluster.spread(MOUNT);
        }
        int node = turn++ % ShuffledCluster.NODES;
        boolean isReusable = false;
        try (NamespaceClient together = cluster.connect(node)) {
            long relations = countRelations(cluster.address(node, "jdbc"));
            Path data = directory.resolve("alone-" + script);
            // The single server needs the settings of the nodes, which decide the owner of a new entry.
            NokvConfig config = ConfigFile.find(ServerConfigs.write(directory.resolve("alone.json"), data, List.of()),
                    directory);
            String differences = differences(script, data, config, together,
                    cluster.address(node, "jdbc"));
            if (together.mounts().size() == 2) {
                reset(together, cluster.address(node, "jdbc"));
                isReusable = countRelations(cluster.address(node, "jdbc")) == relations;
            }
            assertEquals("", differences);
        } finally {
            if (!isReusable) {
                stopCluster();
            }
        }
    }

    /** Runs a script in the empty mount of a cluster and at a new server in {@code data}, and returns the results that differ. */
    static String differences(String script, Path data, NokvConfig config, Namespace together, String jdbcAddress)
            throws Exception {
        Script statements = Script.parse(Files.readString(SCRIPTS.resolve(script)).replaceAll("(?m)^>$", "> "));
        try (LocalServer server = LocalServer.start(data, config);
                NamespaceClient alone = server.connect()) {
            alone.registerMount(MOUNT);
            plantTree(alone);
            plantTree(together);
            try (Connection single = connect(server.jdbcAddress()); Connection spread = connect(jdbcAddress)) {
                return differences(statements, single, spread, script.equals(SAME_NUMBERS));
            }
        }
    }

    ShuffledCluster startCluster(Path in) throws IOException {
        return new ShuffledCluster(in, ClassArchive.nokv());
    }

    private static Connection connect(String address) throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + address + "/" + MOUNT);
    }

    private static String differences(Script script, Connection single, Connection spread, boolean sharesNumbers)
            throws SQLException {
        Answers alone = new Answers(Way.OURS, single, 0);
        Answers together = new Answers(Way.OURS, spread, 0);
        InodeTranslation inodes = new InodeTranslation();
        inodes.learn(single, spread);
        StringBuilder differences = new StringBuilder();
        for (Script.Part part : script.statements()) {
            String sql = part.sql();
            // Allowed: own-numbers
            if (!CHANCE.matcher(sql).find() && !(sharesNumbers && SHARED_NUMBER.matcher(sql).find())) {
                String expected = alone.of(sql);
                String found = together.of(inodes.toCluster(sql));
                if ((sql.contains("INSERT") || sql.startsWith("UPDATE files")) && !expected.startsWith("! ")
                        && !found.startsWith("! ")) {
                    inodes.learn(single, spread);
                }
                found = inodes.toSingle(found);
                if (!comparable(sql, expected).equals(comparable(sql, found))) {
                    differences.append(sql + "\n-- one server:\n" + expected + "-- the cluster:\n" + found);
                }
            }
        }
        return differences.toString();
    }

    /** Without ORDER BY rows come in the order of inode numbers, which differs for the directories that a script creates. */
    private static List<String> comparable(String sql, String answer) {
        Stream<String> lines = OWN.matcher(answer).replaceAll("ITS OWN").lines();
        return (sql.contains("ORDER BY") || sql.startsWith("EXPLAIN") ? lines : lines.sorted()).toList();
    }

    private static long countRelations(String address) throws SQLException {
        try (Connection connection = connect(address);
                Statement statement = connection.createStatement();
                ResultSet count = statement.executeQuery("SELECT count(*) FROM pg_class")) {
            count.next();
            return count.getLong(1);
        }
    }

    /** Makes the cluster's mount as good as new. */
    private static void reset(Namespace namespace, String address) throws SQLException {
        namespace.snapshots(MOUNT)
                .forEach(snapshot -> namespace.retireSnapshot(MOUNT, snapshot.rootInode(), snapshot.readVersion()));
        cluster.clear(MOUNT);
        namespace.indexes(MOUNT).forEach(index -> namespace.dropIndex(MOUNT, index.name()));
        try (Connection connection = connect(address); Statement statement = connection.createStatement()) {
            for (String table : List.of("xattrs", "owner_quotas", "quotas")) {
                statement.execute("DELETE FROM nokv." + table);
            }
            statement.execute("DROP VIEW IF EXISTS big, large, total");
        }
    }

    /** Creates the tree that the scripts expect. Its directories have ascending inode numbers on both sides. */
    private static void plantTree(Namespace in) {
        Map<Long, FileName> made = new TreeMap<>();
        for (int i = 0; i < 4; i++) {
            made.put(make(in, Namespace.ROOT_INODE, "new" + i, NewInode.directory(0755)), FileName.of("new" + i));
        }
        List<Long> directories = List.copyOf(made.keySet());
        long a = directories.get(0);
        long b = directories.get(1);
        long odd = directories.get(3);
        for (int i = 0; i < directories.size(); i++) {
            in.apply(new Mutation.Rename(MOUNT, Namespace.ROOT_INODE, made.get(directories.get(i)), MOUNT,
                    i == 1 ? a : Namespace.ROOT_INODE, FileName.of(List.of("a", "b", "empty", "odd").get(i)),
                    Mutation.RenameMode.NO_REPLACE), null);
        }
        for (int i = 0; i < 5; i++) {
            make(in, a, "file" + i, NewInode.file(0644));
            make(in, b, "deep" + i, NewInode.file(0644));
        }
        make(in, a, "link", NewInode.symlink("b".getBytes(StandardCharsets.UTF_8)));
        long top = make(in, Namespace.ROOT_INODE, "top", NewInode.file(0644));
        in.apply(new Mutation.Link("m", top, a, FileName.of("twin")), null);
        make(in, odd, "日本", NewInode.file(0600));
    }

    private static long make(Namespace in, long parent, String name, NewInode inode) {
        return in.apply(new Mutation.Create("m", parent, FileName.of(name), inode), null).entry().inode();
    }
}
