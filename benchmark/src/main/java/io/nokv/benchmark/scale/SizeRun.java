package io.nokv.benchmark.scale;

import static io.nokv.benchmark.scale.ExpectedTree.TOP;
import static io.nokv.benchmark.scale.ExpectedTree.require;
import static io.nokv.benchmark.scale.ScaleCluster.MOUNT;

import io.nokv.benchmark.files.Daemons;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.scale.ExpectedTree.Totals;
import io.nokv.benchmark.scale.StepMeter.Usage;
import io.nokv.benchmark.tree.RealisticTree;
import io.nokv.benchmark.tree.TreeEntry;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.proto.cluster.v1.Region;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps of {@link SizeBenchmark} for one size. A user with one directory grant runs all but the backups and the restore. Every process starts
 * through the launcher. After each step, a <i>check</i> compares a scan of the tree, its maintained totals and the number of new files with the expected ones.
 */
final class SizeRun {
    private static final int STORES = 5;
    private static final String USER = "ada";
    private static final String ADMIN = "admin";
    /** The directory of the files that are created after the load. */
    private static final String NEW = "/data/new";
    private static final int REPORT_RUNS = 5;
    private static final int MOUNT_CREATES = 200;
    private static final Duration REST_LIMIT = Duration.ofMinutes(30);

    private interface Work {
        void run() throws IOException, SQLException;
    }

    private final RealisticTree tree;
    private final ExpectedTree expected;
    private final Path directory;
    private final Path backup;
    private final String memory;
    private final long regionBytes;
    private final String launcher = NokvProgram.ownLauncher();
    private final String password = UUID.randomUUID().toString();
    private final Path passwordFile;
    private final Map<String, Usage> usages = new LinkedHashMap<>();
    private final List<String> footprints = new ArrayList<>();
    private int newFiles;

    /** @param regionBytes 0 for the default */
    SizeRun(long entries, Path directory, String memory, long regionBytes) throws IOException {
        this.tree = new RealisticTree(entries, 1);
        this.expected = new ExpectedTree(tree);
        this.directory = directory;
        this.backup = directory.resolve("backup");
        this.memory = memory;
        this.regionBytes = regionBytes;
        this.passwordFile = Files.writeString(Files.createTempFile(directory, "password", ""), password);
    }

    /** Runs and prints the steps, and returns their costs. */
    Map<String, Usage> run() throws IOException, SQLException {
        System.out.printf(Locale.ROOT,
                "%n%,d entries%n%n| Step | Seconds | CPU seconds of stores | CPU seconds of commands"
                        + " | MiB of a store | MiB of a command | Check, seconds | Check, CPU seconds |%n|---|%s%n",
                tree.entries(), "---|".repeat(7));
        try (Steps steps = new Steps("original")) {
            steps.logFailure(steps::runAll);
        }
        try (Steps steps = new Steps("restored")) {
            steps.logFailure(steps::restore);
        } finally {
            System.out.println();
            footprints.forEach(System.out::println);
        }
        return usages;
    }

    /** The steps on one cluster. */
    private final class Steps implements AutoCloseable {
        private final ScaleCluster cluster;
        /** The index of the store to which clients connect. */
        private int entry = STORES - 1;
        /** The time for which the current step has waited to see that the cluster was at rest. */
        private Duration idle = Duration.ZERO;

        Steps(String name) throws IOException {
            cluster = new ScaleCluster(directory.resolve(name), new NokvProgram(List.of(launcher), Map.of()), 0,
                    "--project-defaults", "--memory", memory);
        }

        void logFailure(Work work) throws IOException, SQLException {
            try {
                work.run();
            } catch (IOException | SQLException | RuntimeException e) {
                cluster.printLogs();
                throw e;
            }
        }

        void runAll() throws IOException, SQLException {
            start();
            load();
            query();
            mount();
            step("Add a store, until the regions are at rest", () -> {
                cluster.add(1);
                awaitRest();
            });
            footprints.add("With six stores: " + cluster.layout());
            killCoordinator();
            backUp();
            footprints.add("After the backups: " + liveHeaps());
        }

        private void start() throws IOException, SQLException {
            cluster.add(STORES);
            if (regionBytes > 0) {
                cluster.setRegionBytes(regionBytes);
            }
            // A FUSE mount needs a blob store, although the new files are empty.
            try (NamespaceClient client = ScaleCluster.connect(cluster.stores().getFirst())) {
                client.contents().setStorage(MOUNT, MountStorage.NONE.withInlineBytes(Content.MAX_INLINE_BYTES)
                        .withBlobStore(Files.createDirectory(directory.resolve("blobs")).toString()));
            }
            try (Connection first = cluster.stores().getFirst().connect()) {
                TeamSqlBenchmark.execute(first, "CREATE USER " + ADMIN + " SUPERUSER PASSWORD '" + password + "'");
            }
            try (Connection admin = connect(ADMIN)) {
                TeamSqlBenchmark.execute(admin, "CREATE USER " + USER + " PASSWORD '" + password + "'\n"
                        + "INSERT INTO files (path, type) VALUES ('" + NEW + "', 'DIRECTORY')\n"
                        + "GRANT ALL ON DIRECTORY '/data' TO " + USER);
            }
            cluster.awaitReplicas();
        }

        private void load() throws IOException, SQLException {
            Path list = directory.resolve("tree.csv");
            tree.writeCsv(list);
            step("Load, until the regions are at rest", () -> {
                Daemons.run(command(USER, "load", list, "--path", TOP, "--temp-dir", directory));
                awaitRest();
            });
            Files.delete(list);
            footprints.add(String.format(Locale.ROOT, "After the load: %s; %d bytes per entry in one replica",
                    cluster.layout(),
                    cluster.regions().values().stream().mapToLong(Region::getBytes).sum() / tree.entries()));
        }

        private void query() throws IOException, SQLException {
            try (Connection user = connect(USER)) {
                for (TreeReport report : TreeReport.values()) {
                    step(report.label + ", " + REPORT_RUNS + " times", () -> {
                        for (int run = 0; run < REPORT_RUNS; run++) {
                            report.check(user, expected);
                        }
                    });
                }
                step("1,000 files by path, one at a time", () -> {
                    for (TreeEntry file : expected.sample(0)) {
                        require(file.path(), List.of(Long.toString(file.size())),
                                TreeReport.rows(user, "SELECT size FROM files WHERE path = ?", TOP + file.path()));
                    }
                });
                step("A join of 1,000 paths with their files", () -> join(user, expected.sample(1)));
            }
        }

        private static void join(Connection user, List<TreeEntry> files) throws SQLException {
            require("the join", List.of(files.size() + " " + files.stream().mapToLong(TreeEntry::size).sum()),
                    TreeReport.rows(user,
                            "SELECT count(*), sum(f.size) FROM unnest(?::text[]) AS m (path) JOIN files f ON f.path = m.path",
                            user.createArrayOf("text", files.stream().map(file -> TOP + file.path()).toArray())));
        }

        private void mount() throws IOException, SQLException {
            try (Daemons daemons = new Daemons(directory)) {
                Path root = daemons.directory("mounted");
                daemons.mount(Daemons.command(command(USER, "fuse", root, "--path", "/data")), root);
                Path top = root.resolve("tree");
                step("Mount: `stat` of 1,000 files", () -> {
                    for (TreeEntry file : expected.sample(2)) {
                        require(file.path(), file.size(), Files.size(Path.of(top + file.path())));
                    }
                });
                step("Mount: list a subtree of about 2,000 entries", () -> require(expected.subtree().path(),
                        expected.subtree().totals(), totalsBelow(Path.of(top + expected.subtree().path()))));
                step("Mount: create " + MOUNT_CREATES + " files", () -> {
                    for (int i = 0; i < MOUNT_CREATES; i++) {
                        Files.createFile(root.resolve("new").resolve("f" + newFiles++));
                    }
                });
            }
        }

        private void killCoordinator() throws IOException, SQLException {
            StoreProcess coordinator = cluster.store(ScaleCluster.leader(cluster.regions(), ScaleCluster.ROOT_REGION));
            if (cluster.stores().get(entry).equals(coordinator)) {
                entry--;
            }
            try (NamespaceClient client = NamespaceClient.connect(
                    NamespaceClientOptions.of(cluster.stores().get(entry).grpcAddress(), 1).withLogin(USER,
                            password))) {
                long parent = client.lookupPath(MOUNT, NEW.getBytes(StandardCharsets.UTF_8), false, 0).inode();
                Work create = () -> new Retries().apply(client,
                        new Mutation.Create(MOUNT, parent, FileName.of("f" + newFiles++), NewInode.file(0644)));
                create.run();
                step("Kill the coordinator, until a create succeeds", () -> {
                    coordinator.kill();
                    create.run();
                });
            }
            step("Restart that store, until the regions are at rest", () -> {
                coordinator.restart();
                awaitRest();
            });
        }

        private void backUp() throws IOException, SQLException {
            step("Back up", () -> Daemons.run(command(ADMIN, "backup", backup, "--no-blobs")));
            footprints.add("The backup: " + totalsBelow(backup).bytes() / tree.entries() + " bytes per entry");
            step("Back up again, without changes", () -> Daemons.run(command(ADMIN, "backup", backup, "--no-blobs")));
        }

        void restore() throws IOException, SQLException {
            step("Restore onto five stores, until the regions are at rest", () -> {
                cluster.addRestored(backup, STORES);
                cluster.awaitServing(REST_LIMIT);
                awaitRest();
            });
            footprints.add("After the restore: " + cluster.layout() + "; " + liveHeaps());
        }

        private void awaitRest() throws IOException {
            idle = cluster.awaitRest(REST_LIMIT);
        }

        private void step(String name, Work work) throws IOException, SQLException {
            Usage usage = measure(work);
            Usage check = measure(this::check);
            usages.put(name, usage);
            System.out.printf(Locale.ROOT, "| %s | %,.1f | %,.1f | %,.1f | %,d | %,d | %,.1f | %,.1f |%n", name,
                    usage.seconds(), usage.storeCpuSeconds(), usage.commandCpuSeconds(), usage.storeMib(),
                    usage.commandMib(), check.seconds(), check.storeCpuSeconds());
        }

        private Usage measure(Work work) throws IOException, SQLException {
            idle = Duration.ZERO;
            try (StepMeter meter = StepMeter.start()) {
                work.run();
                return meter.usage(idle);
            }
        }

        private void check() throws SQLException {
            try (Connection user = connect(USER)) {
                TreeReport.OWNERS.check(user, expected);
                TreeReport.DU.check(user, expected);
                require("the count of " + NEW, List.of(Integer.toString(newFiles)),
                        TreeReport.rows(user, "SELECT count(name) FROM files WHERE path LIKE '" + NEW + "/%'"));
            }
        }

        /** Forces full collections, which can cause elections. It therefore runs only after a cluster's last step. */
        private String liveHeaps() throws IOException {
            List<Long> mib = new ArrayList<>();
            for (StoreProcess store : cluster.storesById()) {
                mib.add(store.heapBytes() >> 20);
            }
            return "MiB of live objects per store " + mib;
        }

        private Connection connect(String user) throws SQLException {
            return DriverManager.getConnection(
                    "jdbc:postgresql://127.0.0.1:" + cluster.stores().get(entry).postgresPort() + "/" + MOUNT, user,
                    password);
        }

        /** Returns the words of a command that connects to the cluster. */
        private Object[] command(String user, Object... arguments) {
            String addresses = cluster.stores().reversed().stream().map(StoreProcess::grpcAddress)
                    .collect(Collectors.joining(","));
            return Stream.of(List.of(launcher), List.of(arguments),
                    List.of("--addr", addresses, "--user", user, "--password-file", passwordFile)).flatMap(List::stream)
                    .toArray();
        }

        @Override
        public void close() throws IOException {
            cluster.close();
        }
    }

    /** Returns the number of entries below a directory, and the bytes of the files among them. */
    private static Totals totalsBelow(Path top) throws IOException {
        Totals totals = Totals.NONE;
        try (Stream<Path> paths = Files.walk(top)) {
            for (Path path : paths.skip(1).toList()) {
                BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
                totals = totals.plus(new Totals(1, attributes.isDirectory() ? 0 : attributes.size()));
            }
        }
        return totals;
    }
}
