package io.nokv.benchmark.sql;

import io.nokv.benchmark.raft.Scratch;
import io.nokv.load.directory.ImportOptions;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.TreeImport;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Imports a tree of empty files beside other programs, and reads slow sources. */
@Command(name = "import", mixinStandardHelpOptions = true, sortOptions = false, description = "The import of a tree beside duc index, with a slow statx, and beside INSERT into PostgreSQL; the listing of a slow bucket.")
public final class ImportBenchmark implements Callable<Integer> {
    private static final int BATCH = 5_000;

    /** The measurements. */
    enum Part {
        DUC, STATX, BUCKET, POSTGRESQL, OWNERS
    }

    @Option(names = "--parts", split = ",", defaultValue = "DUC,STATX,BUCKET", description = "Some of ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). DUC needs Debian's package duc-nox.")
    private List<Part> parts;

    @Option(names = "--directories", defaultValue = "1000", description = "The number of directories with files (default: ${DEFAULT-VALUE}).")
    private int directories;

    @Option(names = "--files", defaultValue = "1000", description = "The files in each directory (default: ${DEFAULT-VALUE}).")
    private int filesEach;

    @Option(names = "--rounds", defaultValue = "2", description = "Of DUC and POSTGRESQL, each into a new database (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--dir", defaultValue = "benchmark/target/import", description = "Where the tree and the databases live; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Option(names = "--tree", description = "An existing tree, such as /usr, for DUC alone. It is only read.")
    private Path existingTree;

    @Option(names = "--server", description = "In DUC, imports into a new server, as a user with a grant on one directory.")
    private boolean isRemote;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException {
        if (existingTree != null && !parts.equals(List.of(Part.DUC))) {
            throw new ParameterException(spec.commandLine(), "--tree requires --parts DUC");
        }
        try (Scratch _ = new Scratch(directory)) {
            if (existingTree != null) {
                Path tree = existingTree.toRealPath();
                new ScanMeasurements(directory.toAbsolutePath(), tree, 0, 0, rounds).besideDuc(countEntries(tree),
                        isRemote);
                return 0;
            }
            Path tree = directory.resolve("tree").toAbsolutePath();
            if (!parts.equals(List.of(Part.BUCKET))) {
                make(tree);
            }
            ScanMeasurements scans = new ScanMeasurements(directory.toAbsolutePath(), tree, directories, filesEach,
                    rounds);
            for (Part part : parts) {
                switch (part) {
                    case DUC -> scans.besideDuc(scans.entries(), isRemote);
                    case STATX -> scans.withSlowStatx();
                    case BUCKET -> scans.ofSlowBucket();
                    case POSTGRESQL -> besidePostgres(tree);
                    case OWNERS -> {
                        imported(tree, directory.resolve("owners"));
                        OwnerQueries.measure(directory.resolve("owners"));
                    }
                }
                System.out.println();
            }
        }
        return 0;
    }

    /** Inserts as many rows into the table of {@link PostgresFiles}, in batches. That client need not read the tree. */
    private void besidePostgres(Path tree) throws IOException, SQLException {
        try (PostgresServer postgres = PostgresServer.start(directory.resolve("postgresql"), PostgresFiles.SETTINGS);
                Connection connection = postgres.connect(Map.of("reWriteBatchedInserts", "true"))) {
            System.out.println("| round | import | INSERT | ratio |\n|---|---|---|---|");
            for (int round = 1; round <= rounds; round++) {
                double ours = imported(tree, directory.resolve("nokv" + round));
                double theirs = inserted(connection);
                System.out.printf(Locale.ROOT, "| %d | %,.0f/s | %,.0f/s | %.2f |%n", round, ours, theirs,
                        ours / theirs);
            }
        }
    }

    /** Returns the number of entries below a directory. The walk also brings their inodes into the kernel's cache. */
    private static long countEntries(Path tree) throws IOException {
        try (Stream<Path> entries = Files.walk(tree)) {
            return entries.count() - 1;
        }
    }

    private static String name(int file) {
        return "part-" + file + ".parquet";
    }

    private void make(Path tree) throws IOException {
        for (int d = 0; d < directories; d++) {
            Path parent = Files.createDirectories(tree.resolve(ScanMeasurements.directoryOf(d, directories)));
            for (int f = 0; f < filesEach; f++) {
                Files.createFile(parent.resolve(name(f)));
            }
        }
    }

    private double imported(Path tree, Path data) {
        try (Database database = Database.open(data, DatabaseOptions.of(NokvConfig.defaults()))) {
            ImportReport report = new TreeImport(database.namespace(),
                    ImportOptions.of(tree.toString().getBytes(StandardCharsets.UTF_8), "default")).run();
            if (report.files() != (long) directories * filesEach) {
                throw new IllegalStateException("the import has " + report.files() + " files");
            }
            return report.entriesPerSecond();
        }
    }

    private double inserted(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute(PostgresFiles.SCHEMA + PostgresFiles.INDEXES);
            connection.commit();
            long begun = System.nanoTime();
            insert(connection);
            double perSecond = 1e9 * directories * filesEach / (System.nanoTime() - begun);
            statement.execute("DROP TABLE entries; DROP TYPE kind");
            connection.commit();
            return perSecond;
        }
    }

    private void insert(Connection connection) throws SQLException {
        try (PreparedStatement insert = connection
                .prepareStatement("INSERT INTO entries VALUES (?, ?, 0, 0, 0, now(), 420, 'FILE', ?, ?)")) {
            for (int row = 0; row < directories * filesEach; row++) {
                String name = name(row % filesEach);
                insert.setLong(1, row);
                insert.setLong(2, row / filesEach);
                insert.setString(3, name);
                insert.setString(4, "/run-" + row / filesEach + "/" + name);
                insert.addBatch();
                if ((row + 1) % BATCH == 0) {
                    insert.executeBatch();
                    connection.commit();
                }
            }
            insert.executeBatch();
            connection.commit();
        }
    }
}
