package io.nokv.benchmark.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.benchmark.postgres.PostgresServer;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.server.cli.Main;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import org.postgresql.PGConnection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Loads one CSV file of unsorted paths with {@code nokv load} and with PostgreSQL's COPY, in turns. */
@Command(name = "load", mixinStandardHelpOptions = true, sortOptions = false, description = "nokv load of unsorted paths from CSV, beside COPY into PostgreSQL tables that have their indexes.")
public final class LoadBenchmark implements Callable<Integer> {
    private static final int FILES_PER_DIRECTORY = 1_000;
    private static final int DIRECTORIES_PER_PARENT = 100;
    private static final String BY_PATH = """
            CREATE TABLE files (path text COLLATE "C" PRIMARY KEY, size bigint, mtime timestamptz)""";
    /** Supports the three lookups that NoKV has: by path, by number and by directory. */
    private static final String BY_PATH_NUMBER_AND_DIRECTORY = """
            CREATE TABLE files (path text COLLATE "C" PRIMARY KEY, size bigint, mtime timestamptz,
                inode bigint GENERATED ALWAYS AS IDENTITY UNIQUE);
            CREATE INDEX ON files (left(path, -strpos(reverse(path), '/')))""";

    @Option(names = "--paths", defaultValue = "10000000", description = "In directories of 1,000 files (default: ${DEFAULT-VALUE}).")
    private int paths;

    @Option(names = "--heap", description = "The heap limit of nokv load, which includes the database (default: ${DEFAULT-VALUE}).")
    private String heap = "512m";

    @Option(names = "--rounds", defaultValue = "1", description = "Each into new databases (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--dir", description = "Holds the file and the databases; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/load");

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException {
        try (Scratch _ = new Scratch(directory);
                PostgresServer postgres = PostgresServer.start(directory.resolve("postgresql"), PostgresFiles.SETTINGS);
                Connection connection = postgres.connect(Map.of())) {
            Path csv = directory.resolve("paths.csv");
            write(csv);
            System.out.println(
                    "| round | nokv load | peak heap | COPY, one index | ratio | COPY, three indexes | ratio |");
            System.out.println("|---|---|---|---|---|---|---|");
            for (int round = 1; round <= rounds; round++) {
                long start = System.nanoTime();
                JsonNode report = load(csv, directory.resolve("nokv" + round));
                double ours = rate(start);
                double one = copy(connection, BY_PATH, csv);
                double three = copy(connection, BY_PATH_NUMBER_AND_DIRECTORY, csv);
                System.out.printf(Locale.ROOT, "| %d | %,.0f/s | %d MiB | %,.0f/s | %.2f | %,.0f/s | %.2f |%n", round,
                        ours,
                        report.get("peak_heap_bytes").asLong() >> 20, one, ours / one, three, ours / three);
            }
        }
        return 0;
    }

    private double rate(long startNanos) {
        return 1e9 * paths / (System.nanoTime() - startNanos);
    }

    private void write(Path csv) throws IOException {
        Random random = new Random(1);
        int[] order = new int[paths];
        for (int i = 0; i < paths; i++) {
            int other = random.nextInt(i + 1);
            order[i] = order[other];
            order[other] = i;
        }
        try (Writer out = Files.newBufferedWriter(csv)) {
            out.write("path,size,mtime\n");
            for (int file : order) {
                int leaf = file / FILES_PER_DIRECTORY;
                out.write("/project-" + leaf / DIRECTORIES_PER_PARENT + "/shard-" + leaf + "/image-" + file + ".jpg,"
                        + random.nextInt(1 << 24) + ","
                        + Instant.ofEpochSecond(1_700_000_000L + random.nextInt(1 << 26)) + "\n");
            }
        }
    }

    /** Runs the command in a process of its own, so that its start, its heap limit and the closing of the database count. */
    private JsonNode load(Path csv, Path data) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heap, "-XX:MaxNewSize=128m", "-XX:+UseParallelGC", "-XX:+UseCompactObjectHeaders",
                "-XX:+ExitOnOutOfMemoryError", "-Djava.util.logging.config.file=", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-cp", System.getProperty("java.class.path"),
                Main.class.getName(),
                "load", csv.toString(), "--data", data.toString(), "--temp-dir", directory.toString(), "--json")
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        byte[] output = process.getInputStream().readAllBytes();
        if (process.waitFor() != 0) {
            throw new IllegalStateException("nokv load ended with " + process.exitValue());
        }
        JsonNode report = new JsonMapper().readTree(output).get(0);
        int leaves = Math.ceilDiv(paths, FILES_PER_DIRECTORY);
        if (report.get("created").asLong() != (long) paths + leaves + Math.ceilDiv(leaves, DIRECTORIES_PER_PARENT)) {
            throw new IllegalStateException("nokv load reported " + report);
        }
        return report;
    }

    private double copy(Connection connection, String schema, Path csv) throws SQLException, IOException {
        try (Statement statement = connection.createStatement(); InputStream in = Files.newInputStream(csv)) {
            statement.execute(schema);
            long start = System.nanoTime();
            long rows = connection.unwrap(PGConnection.class).getCopyAPI()
                    .copyIn("COPY files (path, size, mtime) FROM STDIN (FORMAT csv, HEADER)", in);
            double rate = rate(start);
            if (rows != paths) {
                throw new IllegalStateException("COPY loaded " + rows + " rows");
            }
            statement.execute("DROP TABLE files");
            statement.execute("CHECKPOINT");
            return rate;
        }
    }
}
