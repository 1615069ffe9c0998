package io.nokv.benchmark.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import org.postgresql.PGConnection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Loads one CSV file of unsorted paths with {@code nokv load} and with PostgreSQL's COPY, in turns. Then joins a manifest with the files. */
@Command(name = "load", mixinStandardHelpOptions = true, sortOptions = false, description = "nokv load of unsorted paths from CSV, beside COPY into PostgreSQL tables that have their indexes. Then a join with a manifest.")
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

    @Option(names = "--manifest", description = "The number of random paths that are joined with the loaded files (default: ${DEFAULT-VALUE}).")
    private int manifest = 100_000;

    @Option(names = "--heap", description = "The heap limit of nokv load, which includes the database (default: ${DEFAULT-VALUE}).")
    private String heap = "512m";

    @Option(names = "--indexes", split = ",", description = "The PostgreSQL tables to load: with 3 indexes, with 1, or both (default: 3,1).")
    private List<Integer> indexes = List.of(3, 1);

    @Option(names = "--rounds", defaultValue = "1", description = "Each into new databases (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--dir", description = "Holds the file and the databases; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/load");

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException {
        if (!List.of(1, 3).containsAll(indexes)) {
            throw new IllegalArgumentException("--indexes accepts only 1 and 3, not " + indexes);
        }
        try (Scratch _ = new Scratch(directory);
                PostgresServer postgres = PostgresServer.start(directory.resolve("postgresql"), PostgresFiles.DURABLE);
                Connection connection = postgres.connect(Map.of())) {
            Path csv = directory.resolve("paths.csv");
            write(csv);
            for (int round = 1; round <= rounds; round++) {
                measure(connection, csv, directory.resolve("nokv" + round));
            }
        }
        return 0;
    }

    private void measure(Connection postgres, Path csv, Path data)
            throws IOException, SQLException, InterruptedException {
        long start = System.nanoTime();
        JsonNode report = load(csv, data);
        double ours = rate(start);
        System.out.printf(Locale.ROOT, "nokv load: %,.0f paths/s, peak heap %d MiB%n", ours,
                report.get("peak_heap_bytes").asLong() >> 20);
        for (int count : indexes) {
            String schema = count == 1 ? BY_PATH : BY_PATH_NUMBER_AND_DIRECTORY;
            double theirs = copy(postgres, schema, csv);
            System.out.printf(Locale.ROOT, "COPY with %s: %,.0f paths/s, ratio %.2f%n",
                    schema.equals(BY_PATH) ? "one index" : "three indexes", theirs, ours / theirs);
        }
        List<String> listed = new Random(2).ints(0, paths).distinct().limit(Math.min(manifest, paths / 2))
                .mapToObj(LoadBenchmark::path).toList();
        ManifestJoin theirs = ManifestJoin.measure(postgres, listed, true);
        try (ServerProcess server = ServerProcess.start(NokvProgram.server(List.of("-Xmx2g")), data);
                Connection connection = server.connect()) {
            ManifestJoin join = ManifestJoin.measure(connection, listed, false);
            if (join.bytes() != theirs.bytes()) {
                throw new IllegalStateException("the joins differ: " + join + ", " + theirs);
            }
            System.out.printf(Locale.ROOT,
                    "join of %,d paths: NoKV %.0f ms (first %.0f), PostgreSQL %.0f ms (first %.0f), ratio %.2f%n",
                    listed.size(), join.medianMillis(), join.firstMillis(), theirs.medianMillis(), theirs.firstMillis(),
                    theirs.medianMillis() / join.medianMillis());
        }
    }

    private static String path(int file) {
        int leaf = file / FILES_PER_DIRECTORY;
        return "/project-" + leaf / DIRECTORIES_PER_PARENT + "/shard-" + leaf + "/image-" + file + ".jpg";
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
                out.write(path(file) + ","
                        + random.nextInt(1 << 24) + ","
                        + Instant.ofEpochSecond(1_700_000_000L + random.nextInt(1 << 26)) + "\n");
            }
        }
    }

    /** Runs the command in a process of its own, so that its start, its heap limit and the closing of the database count. */
    private JsonNode load(Path csv, Path data) throws IOException, InterruptedException {
        Process process = NokvProgram.loader(heap).start("load", csv.toString(),
                "--data", data.toString(), "--temp-dir", directory.toString(), "--json");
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
            statement.execute("DROP TABLE IF EXISTS files");
            statement.execute("CHECKPOINT");
            statement.execute(schema);
            long start = System.nanoTime();
            long rows = connection.unwrap(PGConnection.class).getCopyAPI()
                    .copyIn("COPY files (path, size, mtime) FROM STDIN (FORMAT csv, HEADER)", in);
            double rate = rate(start);
            if (rows != paths) {
                throw new IllegalStateException("COPY loaded " + rows + " rows");
            }
            return rate;
        }
    }
}
