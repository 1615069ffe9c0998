package io.nokv.spark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.spark.sql.functions.col;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CommandLineRun;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.testing.LocalServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.DataFrameReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build runs it in America/New_York and in Asia/Kolkata: the zone of the JVM is Spark's and the driver's. */
class SparkTest {
    private static final Timestamp FEBRUARY = Timestamp.from(Instant.parse("2026-02-02T12:30:00Z"));

    @TempDir
    static Path directory;
    private static LocalServer server;
    private static SparkSession spark;

    @BeforeAll
    static void start() throws SQLException {
        server = LocalServer.start(directory);
        try (Connection c = DriverManager.getConnection(url() + "?timeZone=UTC"); Statement s = c.createStatement()) {
            s.executeUpdate("INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'data', 'DIRECTORY')");
            s.executeUpdate("INSERT INTO entries (parent, name, size, mtime) VALUES "
                    + "(INODE_OF('/data'), 'a', 1, TIMESTAMP '2026-01-01 00:00:00'), "
                    + "(INODE_OF('/data'), 'b', 20, TIMESTAMP '2026-02-02 12:30:00'), "
                    + "(INODE_OF('/data'), 'c', 300, TIMESTAMP '2026-03-03 23:59:59.5')");
        }
        spark = SparkSession.builder().master("local[2]").config("spark.ui.enabled", "false")
                .config("spark.driver.host", "127.0.0.1").config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.warehouse.dir", directory.resolve("warehouse").toString()).getOrCreate();
    }

    @AfterAll
    static void stop() {
        spark.stop();
        server.close();
    }

    private static String url() {
        return "jdbc:nokv://" + server.jdbcAddress() + "/default";
    }

    private static DataFrameReader reader() {
        return spark.read().format("jdbc").option("url", url()).option("driver", "io.nokv.jdbc.NokvDriver");
    }

    private static Dataset<Row> files() {
        return reader().option("dbtable", "entries").load().where("type = 'FILE'");
    }

    @Test
    void theServerFiltersByTime() {
        Dataset<Row> found = files().where(col("mtime").geq(FEBRUARY)).select("name", "mtime").orderBy("name");
        String plan = found.queryExecution().executedPlan().toString();
        assertTrue(plan.contains("GreaterThanOrEqual(mtime,"), plan);
        List<Row> rows = found.collectAsList();
        assertEquals(List.of("b", "c"), rows.stream().map(r -> r.getString(0)).toList());
        assertEquals(FEBRUARY, rows.getFirst().getTimestamp(1));
        assertEquals(1, files().where(col("mtime").equalTo(FEBRUARY)).count());
    }

    /** Bounds are written in Spark's zone. */
    @Test
    void partitionsByTimeOrNumberHaveEachRowOnce() {
        Dataset<Row> byTime = reader().option("dbtable", "entries").option("partitionColumn", "mtime")
                .option("lowerBound", "2026-01-01 00:00:00").option("upperBound", "2026-04-01 00:00:00")
                .option("numPartitions", "4").load();
        assertEquals(4, byTime.javaRDD().getNumPartitions());
        assertEquals(List.of("a", "b", "c", "data"), names(byTime));
        Dataset<Row> byNumber = reader().option("dbtable", "(SELECT name, size FROM entries) AS e")
                .option("partitionColumn", "size").option("lowerBound", "0").option("upperBound", "300")
                .option("numPartitions", "3").load();
        assertEquals(3, byNumber.javaRDD().getNumPartitions());
        assertEquals(List.of("a", "b", "c", "data"), names(byNumber));
    }

    private static List<String> names(Dataset<Row> rows) {
        return rows.select("name").orderBy("name").collectAsList().stream().map(r -> r.getString(0)).toList();
    }

    @Test
    void values() {
        Row row = reader().option("query", """
                SELECT 'ä', true, 7, CAST(7 AS BIGINT), CAST(0.5 AS DOUBLE), 1.25, DATE '2026-02-02',
                    TIMESTAMP '2026-02-02 12:30:00.125', X'00FF', CAST(NULL AS VARCHAR)
                """).load().collectAsList().getFirst();
        assertEquals(List.of("ä", true, 7, 7L, 0.5, new BigDecimal("1.25"), Date.valueOf(LocalDate.of(2026, 2, 2)),
                Timestamp.valueOf(LocalDateTime.of(2026, 2, 2, 12, 30, 0, 125_000_000))),
                List.of(row.get(0), row.get(1), row.get(2), row.get(3), row.get(4), row.get(5), row.get(6),
                        row.get(7)));
        assertArrayEquals(new byte[]{0, -1}, row.getAs(8));
        assertTrue(row.isNullAt(9));
    }

    @Test
    void exchangesParquetFiles(@TempDir Path files) throws IOException {
        spark.sql("SELECT 'd/é' AS path, 5L AS size, TIMESTAMP '2026-02-02 12:30:00Z' AS mtime, 'cat' AS label")
                .coalesce(1).write().parquet(files.resolve("list").toString());
        try (Stream<Path> parts = Files.list(files.resolve("list"))) {
            nokv(files, "load",
                    parts.map(Path::toString).filter(part -> part.endsWith(".parquet")).findAny().orElseThrow());
        }
        String export = files.resolve("export.parquet").toString();
        nokv(files, "export", export);
        Row file = spark.read().parquet(export).where("type = 'FILE'")
                .selectExpr("path", "size", "xattrs['user.label']", "mtime").first();
        assertEquals(RowFactory.create("/d/é", 5L, "cat", FEBRUARY), file);

        String result = files.resolve("result.parquet").toString();
        nokv(files, "sql", "-o", result, "-e", """
                SELECT mtime, CAST(size AS DECIMAL(5, 2)) AS fixed, ARRAY[size, 1] AS list, NULLIF(size, 5) AS absent
                FROM entries WHERE name = 'é'""");
        assertEquals(RowFactory.create(FEBRUARY, new BigDecimal("5.00"), 1L, null),
                spark.read().parquet(result).selectExpr("mtime", "fixed", "list[1]", "absent").first());
    }

    private static void nokv(Path files, String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, UTF_8);
        int code = CommandLineRun.run(new Terminal(InputStream.nullInputStream(), stream, stream, false, false), Stream
                .concat(Stream.of(arguments), Stream.of("--data", files.resolve("data").toString()))
                .toArray(String[]::new));
        assertEquals(0, code, output.toString(UTF_8));
    }

    @Test
    void writesRows() {
        reader().option("query", "SELECT INODE_OF('/data') AS parent, 'new' AS name, CAST(5 AS BIGINT) AS size").load()
                .write().mode(SaveMode.Append).format("jdbc").option("url", url())
                .option("driver", "io.nokv.jdbc.NokvDriver").option("dbtable", "entries").save();
        assertEquals(5L, files().where("name = 'new'").select("size").first().getLong(0));
        try (Connection c = DriverManager.getConnection(url()); Statement s = c.createStatement()) {
            assertEquals(1, s.executeUpdate("DELETE FROM entries WHERE parent = INODE_OF('/data') AND name = 'new'"));
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }
}
