package io.nokv.benchmark.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.content.s3.S3Settings;
import io.nokv.load.bucket.BucketListing;
import io.nokv.load.bucket.ObjectEntries;
import io.nokv.load.bucket.ParallelListing;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.directory.ImportOptions;
import io.nokv.server.cli.Main;
import io.nokv.server.s3.S3Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The measurements of how fast an import reads its source. Each prints a table.
 *
 * @param work a directory for databases
 * @param tree a tree of {@code directories} with {@code filesEach} files; both are 0 for a tree that the benchmark has not made
 */
record ScanMeasurements(Path work, Path tree, int directories, int filesEach, int rounds) {
    private static final NokvProgram CLASSES = NokvProgram.importer();
    private static final int MAX_FLAT = 10_000;
    private static final int GROUP = 100;

    private record Run(double seconds, String output) {}

    long entries() {
        return (long) directories * (filesEach + 1) + (directories > MAX_FLAT ? Math.ceilDiv(directories, GROUP) : 0);
    }

    /** Returns the path of a directory with files. Many directories get a level of parents. */
    static String directoryOf(int number, int directories) {
        return (directories > MAX_FLAT ? "set-" + number / GROUP + "/" : "") + "run-" + number;
    }

    private static Run run(List<String> command, String... arguments) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of(arguments));
        long start = System.nanoTime();
        Process process = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(words.getFirst() + " has failed: " + output);
        }
        return new Run((System.nanoTime() - start) / 1e9, output);
    }

    /**
     * Times whole commands on a cached tree. Both programs start with no database, and then update theirs.
     *
     * @param isRemote whether a user with one grant imports into a new server, instead of into a data directory
     */
    void besideDuc(long entries, boolean isRemote) throws IOException, InterruptedException, SQLException {
        String launcher = System.getProperty("nokv.launcher");
        List<String> nokv = launcher == null ? CLASSES.command() : List.of(launcher);
        run(nokv, "version");
        System.out.printf(Locale.ROOT, "%,d entries%n%n", entries);
        System.out.println("| round | run | nokv import | duc index | relative speed |\n|---|---|---|---|---|");
        for (int round = 1; round <= rounds; round++) {
            Path data = work.resolve("db" + round);
            List<String> command = new ArrayList<>(nokv);
            command.addAll(List.of("import", tree.toString(), "--json"));
            try (ServerProcess server = isRemote
                    ? ServerProcess.start(NokvProgram.launcher(NokvProgram.ownLauncher(), ""), data)
                    : null) {
                command.addAll(server == null ? List.of("--data", data.toString()) : optionsOfNewUser(server));
                importTwice(command, round, entries);
            }
        }
    }

    /** Creates a user who may write one directory, and returns the options that import into it. */
    private List<String> optionsOfNewUser(ServerProcess server) throws IOException, SQLException {
        String password = UUID.randomUUID().toString();
        try (Connection connection = server.connect(); Statement statement = connection.createStatement()) {
            statement.execute("CREATE USER root SUPERUSER PASSWORD '" + password + "'");
        }
        String url = "jdbc:nokv://" + server.addresses().get("jdbc") + "/default";
        try (Connection connection = DriverManager.getConnection(url, "root", password);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE USER ada PASSWORD '" + password + "'");
            statement.execute("INSERT INTO files (path, type) VALUES ('/ada', 'DIRECTORY')");
            statement.execute("GRANT ALL ON DIRECTORY '/ada' TO ada");
        }
        return List.of("--path", "/ada/tree", "--addr", String.valueOf(server.addresses().get("grpc")), "--user", "ada",
                "--password-file", Files.writeString(work.resolve("password"), password).toString());
    }

    private void importTwice(List<String> command, int round, long entries) throws IOException, InterruptedException {
        for (String kind : List.of("created", "unchanged")) {
            Run ours = run(command);
            JsonNode report = new ObjectMapper().readTree(ours.output);
            // Other programs read the files of a real tree, which changes their access times.
            long count = report.findPath(kind).asLong() + (directories == 0 ? report.findPath("updated").asLong() : 0);
            if (count != entries) {
                throw new IOException(count + " of " + entries + " entries are " + kind + ": " + ours.output);
            }
            Run theirs = run(List.of("duc", "index", "-d", work.resolve("duc" + round).toString(), tree.toString()));
            System.out.printf(Locale.ROOT, "| %d | %s | %.2f s | %.2f s | %.2f |%n", round,
                    kind.equals("created") ? "first" : "repeated", ours.seconds, theirs.seconds,
                    theirs.seconds / ours.seconds);
        }
    }

    /** Times a whole process whose every statx takes a millisecond. One call at a time would read at most 1,000 entries a second. */
    void withSlowStatx() throws IOException, InterruptedException {
        List<String> command = CLASSES.command().stream()
                .map(word -> word.equals(Main.class.getName()) ? DelayedImport.class.getName() : word).toList();
        Run run = run(command, tree.toString(), work.resolve("delayed").toString(),
                String.valueOf(ImportOptions.DEFAULT_SCAN_THREADS));
        String[] numbers = run.output.strip().split(" ", -1);
        if (Long.parseLong(numbers[0]) != entries()) {
            throw new IOException("the import has " + numbers[0] + " of " + entries() + " entries");
        }
        System.out.printf(Locale.ROOT,
                "| statx | first import | peak memory |%n|---|---|---|%n| 1 ms | %,.0f entries/s | %d MiB |%n",
                entries() / run.seconds, Long.parseLong(numbers[1]) >> 10);
    }

    /** Times the listing of a bucket that has the tree's directories as prefixes, through the S3 client. It writes no database. */
    void ofSlowBucket() throws IOException {
        NavigableSet<String> keys = new TreeSet<>();
        for (long i = 0; i < (long) directories * filesEach; i++) {
            keys.add("run-" + i / filesEach + "/part-" + i % filesEach + ".parquet");
        }
        try (SlowBucket bucket = new SlowBucket(keys);
                S3Connection s3 = new S3Connection(new S3Settings(bucket.endpoint(), "us-east-1", null, null, true),
                        ScanMeasurements::warn)) {
            System.out.println("| concurrent requests | requests | listing | relative speed |\n|---|---|---|---|");
            double serial = 0;
            for (int concurrency : List.of(1, ObjectEntries.DEFAULT_LIST_REQUESTS)) {
                bucket.requests.set(0);
                long start = System.nanoTime();
                long listed = list(s3.listing(), concurrency);
                double seconds = (System.nanoTime() - start) / 1e9;
                if (listed != keys.size()) {
                    throw new IOException("the listing has " + listed + " of " + keys.size() + " objects");
                }
                serial = concurrency == 1 ? seconds : serial;
                System.out.printf(Locale.ROOT, "| %d | %,d | %.1f s | %.1f |%n", concurrency, bucket.requests.get(),
                        seconds, serial / seconds);
            }
        }
    }

    private static void warn(String notice) {
        System.err.println(notice);
    }

    private static long list(BucketListing s3, int concurrency) {
        long count = 0;
        try (ParallelListing listing = new ParallelListing(s3, new S3Address("bucket", ""), null, concurrency)) {
            for (List<BucketListing.Item> page = listing.next(); page != null; page = listing.next()) {
                count += page.size();
            }
        }
        return count;
    }
}
