package io.nokv.benchmark.spark;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.sql.PostgresFiles;
import io.nokv.benchmark.tree.RealisticTree;
import io.nokv.benchmark.tree.TreeEntry;
import io.nokv.testing.postgres.PostgresServer;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;

/** The comparison of the catalog with Spark's JDBC source on PostgreSQL, which has the same tree in one table with a dense key. */
record CatalogComparison(long entries, int partitions, int rounds, List<SparkBenchmark.Part> parts) {
    private static final String KEYED = "CREATE TABLE keyed (id bigint PRIMARY KEY, path text, score double precision)";

    /** Returns the exit code of the PySpark program. PostgreSQL's directory is beside {@code data}. */
    int run(Path data, Path jar, Path spark, Path temporary) throws IOException, InterruptedException, SQLException {
        try (PostgresServer postgres = PostgresServer.open(data.resolveSibling("postgres"), PostgresFiles.DURABLE);
                Connection peer = postgres.connect(Map.of());
                ServerProcess server = ServerProcess.start(NokvProgram.server(List.of()), data);
                Connection nokv = server.connect()) {
            loadTree(peer);
            if (parts.contains(SparkBenchmark.Part.write)) {
                execute(peer, "DROP TABLE IF EXISTS warm, created, keyed", KEYED);
                execute(nokv, "DROP TABLE IF EXISTS warm, created, keyed", KEYED);
            }
            String properties = """
                    spark.driver.extraClassPath %s:%s
                    spark.hadoop.fs.nokv.host.nokv.servers %s
                    spark.hadoop.fs.nokv.sql.port %s
                    spark.sql.catalog.nokv io.nokv.hadoop.spark.NokvCatalog
                    spark.sql.catalog.nokv.partitions %d
                    """.formatted(jar, PGConnection.class.getProtectionDomain().getCodeSource().getLocation().getPath(),
                    server.addresses().get("grpc"),
                    Objects.requireNonNull(server.addresses().get("postgres")).replaceFirst(".*:", ""), partitions);
            return SparkProgram.command(spark, temporary, properties, "catalog.py",
                    "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/postgres", parts, entries, partitions, rounds)
                    .start().waitFor();
        }
    }

    private static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Loads the table {@code files}, unless an earlier run has done so. */
    private void loadTree(Connection peer) throws SQLException, IOException {
        try (ResultSet tables = peer.getMetaData().getTables(null, "public", "files", null)) {
            if (tables.next()) {
                return;
            }
        }
        execute(peer, "BEGIN",
                "CREATE TABLE files (id bigint, parent bigint, name text, path text, size bigint, uid bigint,"
                        + " gid bigint, mode int, mtime timestamptz)");
        try (Writer out = new BufferedWriter(new OutputStreamWriter(
                new PGCopyOutputStream(peer.unwrap(PGConnection.class), "COPY files FROM STDIN (FREEZE)"),
                StandardCharsets.UTF_8))) {
            long id = 0;
            for (TreeEntry entry : new RealisticTree(entries, 1)) {
                out.write(id++ + "\t" + entry.parent() + "\t" + entry.name() + "\t" + entry.path() + "\t" + entry.size()
                        + "\t"
                        + entry.uid() + "\t" + entry.gid() + "\t" + entry.mode() + "\t"
                        + Instant.ofEpochSecond(entry.mtimeSeconds()) + "\n");
            }
        }
        execute(peer, "ALTER TABLE files ADD PRIMARY KEY (id)", "COMMIT", "ANALYZE files", "CHECKPOINT");
    }
}
