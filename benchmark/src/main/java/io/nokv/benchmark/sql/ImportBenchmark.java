package io.nokv.benchmark.sql;

import io.nokv.benchmark.raft.Scratch;
import io.nokv.load.directory.ImportOptions;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.TreeImport;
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
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Imports a tree of empty files, and inserts as many rows into the table of {@link PostgresFiles}, in turns. */
@Command(name = "import", mixinStandardHelpOptions = true, sortOptions = false, description = "The import of a tree beside INSERT into PostgreSQL in batches of 5,000, whose client need not read the tree; entries a second.")
public final class ImportBenchmark implements Callable<Integer> {
    private static final int FILES_EACH = 1_000;
    private static final int BATCH = 5_000;

    @Option(names = "--directories", defaultValue = "1000", description = "Of 1,000 files each (default: ${DEFAULT-VALUE}).")
    private int directories;

    @Option(names = "--rounds", defaultValue = "3", description = "Each into a new database; the first includes compilation (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--dir", defaultValue = "benchmark/target/import", description = "Where the tree and the databases live; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Override
    public Integer call() throws IOException, SQLException {
        try (Scratch _ = new Scratch(directory);
                PostgresServer postgres = PostgresServer.start(directory.resolve("postgresql"), PostgresFiles.SETTINGS);
                Connection connection = postgres.connect(Map.of("reWriteBatchedInserts", "true"))) {
            Path tree = directory.resolve("tree").toAbsolutePath();
            make(tree);
            System.out.println("| round | import | INSERT | ratio |\n|---|---|---|---|");
            for (int round = 1; round <= rounds; round++) {
                double ours = imported(tree, directory.resolve("nokv" + round));
                double theirs = inserted(connection);
                System.out.printf(Locale.ROOT, "| %d | %,.0f/s | %,.0f/s | %.2f |%n", round, ours, theirs,
                        ours / theirs);
            }
        }
        return 0;
    }

    private static String name(int file) {
        return "part-" + file + ".parquet";
    }

    private void make(Path tree) throws IOException {
        for (int d = 0; d < directories; d++) {
            Path parent = Files.createDirectories(tree.resolve("run-" + d));
            for (int f = 0; f < FILES_EACH; f++) {
                Files.createFile(parent.resolve(name(f)));
            }
        }
    }

    private double imported(Path tree, Path data) {
        try (Database database = Database.open(data, DatabaseOptions.defaults())) {
            ImportReport report = new TreeImport(database.namespace(),
                    ImportOptions.of(tree.toString().getBytes(StandardCharsets.UTF_8), "default")).run();
            if (report.files() != (long) directories * FILES_EACH) {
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
            double perSecond = 1e9 * directories * FILES_EACH / (System.nanoTime() - begun);
            statement.execute("DROP TABLE entries; DROP TYPE kind");
            connection.commit();
            return perSecond;
        }
    }

    private void insert(Connection connection) throws SQLException {
        try (PreparedStatement insert = connection
                .prepareStatement("INSERT INTO entries VALUES (?, ?, 0, 0, 0, now(), 420, 'FILE', ?, ?)")) {
            for (int row = 0; row < directories * FILES_EACH; row++) {
                String name = name(row % FILES_EACH);
                insert.setLong(1, row);
                insert.setLong(2, row / FILES_EACH);
                insert.setString(3, name);
                insert.setString(4, "/run-" + row / FILES_EACH + "/" + name);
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
