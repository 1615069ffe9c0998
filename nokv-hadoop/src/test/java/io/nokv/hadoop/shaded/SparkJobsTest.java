package io.nokv.hadoop.shaded;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.s3.S3Clients;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Minio;
import io.nokv.testing.SourceTree;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Spark on Java 17, set up as {@code docs/guides/spark.md} says. A second mount has its blobs in MinIO. */
@Tag(Tier.SYSTEM)
class SparkJobsTest {
    private static final int WRITERS = 4;
    private static final int COMMITS = 4;
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();

    private static LocalServer server;
    private static Minio minio;
    private static S3Clients buckets;
    private static PythonSession spark;

    private static <T extends AutoCloseable> T closedLater(T resource) {
        OPEN.push(resource);
        return resource;
    }

    /** Returns the guide's blocks in a language, with the addresses and the jar of this test. */
    private static List<String> guide(String language) throws IOException {
        String page = Files.readString(SourceTree.resolve("docs/guides/spark.md"))
                .replace("localhost:8090", server.grpcAddress())
                .replace("localhost:8432", server.postgresAddress())
                .replace("sql.port  8432", "sql.port  " + server.postgresAddress().replaceFirst(".*:", ""))

                .replaceAll("/opt/nokv-hadoop-[\\d.]+-all\\.jar", PythonSession.hadoopJar().toString());
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL).matcher(page).results()
                .map(block -> block.group(1).strip()).toList();
    }

    private static void runCommand(String line) {
        CapturedRun.of((line.substring("nokv ".length()) + " --url nokv://" + server.grpcAddress()).split(" +", -1))
                .expect(0);
    }

    private static String jarOf(String type) throws ClassNotFoundException {
        return Class.forName(type).getProtectionDomain().getCodeSource().getLocation().getPath();
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, ClassNotFoundException {
        server = closedLater(
                LocalServer.start(directory.resolve("data")));
        minio = closedLater(Minio.start(directory));
        buckets = closedLater(Buckets.of(minio));
        buckets.client().createBucket(request -> request.bucket("blobs"));
        runCommand("nokv mount register archive");
        runCommand("nokv mount set-storage archive --blob-store s3://blobs/archive --endpoint " + minio.endpoint());
        // Iceberg serializes the commits of one process by their URL. A host name for each writer leaves the race to NoKV.
        String writers = IntStream.range(0, WRITERS).mapToObj(writer -> """
                spark.hadoop.fs.nokv.host.writerN.servers %s
                spark.sql.catalog.writerN org.apache.iceberg.spark.SparkCatalog
                spark.sql.catalog.writerN.type hadoop
                spark.sql.catalog.writerN.cache-enabled false
                spark.sql.catalog.writerN.warehouse nokv://writerN/default/warehouse
                """.replace("writerN", "writer" + writer).formatted(server.grpcAddress()))
                .collect(Collectors.joining());
        String properties = guide("properties").getFirst().replaceFirst("\\.jar\\b",
                ".jar," + PythonSession.installed("iceberg") + "/*.jar," + jarOf("org.postgresql.Driver") + ","
                        + PythonSession.builtJar("driver.jar"));
        spark = closedLater(PythonSession.withSpark(directory,
                properties + "\n" + guide("properties").get(1) + "\n" + writers, minio.environment()));
        spark.run(
                """
                        from pyspark.sql import SparkSession
                        spark = SparkSession.builder.getOrCreate()
                        root = "nokv://%s/default"

                        driver = spark._jvm.org.apache.spark.sql.execution.datasources.jdbc.DriverRegistry
                        driver.register("org.postgresql.Driver")
                        session = driver.get("org.postgresql.Driver").connect(
                            "jdbc:postgresql://%s/default?user=spark&options=-c%%20TimeZone=UTC", spark._jvm.java.util.Properties())
                        execute = lambda sql, statement=session.createStatement(): statement.execute(sql)

                        def query(sql):
                            result, values = session.createStatement().executeQuery(sql), []
                            while result.next():
                                values.append(result.getString(1))
                            return values
                        """
                        .formatted(server.grpcAddress(), server.postgresAddress()));
        for (String script : List.of("catalog.py", "pushdown.py", "frames.py", "files.py")) {
            spark.run(Files.readString(SourceTree.resolve("nokv-hadoop/src/test/resources/spark/" + script)));
        }
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPEN.isEmpty()) {
            OPEN.pop().close();
        }
    }

    @Test
    void theGuideWritesPartitionedParquetAndReadsItsSnapshot() throws IOException {
        assertEquals("17", spark.run("print(spark._jvm.java.lang.Runtime.version().feature())"));
        spark.run(guide("python").getFirst());
        assertEquals(guide("text").getFirst(), spark.run(guide("python").get(1)));
        assertEquals("['_SUCCESS', 'day=0', 'day=1', 'day=2'] 33333 1666650000", spark.run("""
                events = spark._jvm.org.apache.hadoop.fs.Path(root + "@v1/events")
                listed = events.getFileSystem(spark._jsc.hadoopConfiguration()).listStatus(events)
                day = spark.read.parquet(root + "@v1/events").where("day = 2").selectExpr("count(*)", "sum(id)").first()
                print([status.getPath().getName() for status in listed], *day)
                """));
    }

    @Test
    void tasksWriteToABucket() throws IOException {
        assertEquals("100000", spark.run("""
                archived = root.replace("/default", "/archive/events")
                spark.range(0, 100_000, 1, 4).write.parquet(archived)
                print(spark.read.parquet(archived).count())
                """));
        assertTrue(buckets.client().listObjectsV2(request -> request.bucket("blobs")).keyCount() > 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a_failed_job_changes_nothing", "an_overwrite_keeps_its_directories",
            "jobs_on_a_new_directory_do_not_mix", "writes_each_format", "overwrites_the_partitions_of_a_table",
            "leaves_other_file_systems_alone"})
    void aJobOnFiles(String check) throws IOException {
        spark.run(check + "()");
    }

    @Test
    void theReferenceOverwritesATable() throws IOException {
        String page = Files.readString(SourceTree.resolve("docs/reference/spark.md"));
        assertEquals(page.replaceFirst("(?s).*?```text\n(.*?)\n```.*", "$1"),
                spark.run(page.replaceFirst("(?s).*?```python\n(.*?)```.*", "$1")));
    }

    @Test
    void theGuideScoresAnnotatedFiles() throws IOException {
        spark.run(guide("python").get(2));
        spark.run("execute(\"\"\"" + guide("sql").getFirst() + "\"\"\")");
        runCommand(guide("sh").getFirst());
        // The job must not see changes after the snapshot.
        spark.run("""
                execute("DELETE FROM boxes")
                execute("UPDATE files SET path = '/renamed' WHERE path = '/images/kind=cat'")
                """);
        assertEquals(guide("text").get(1), spark.run(guide("python").get(3)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pushes_columns_filters_and_limits", "reads_one_version", "writes_every_type",
            "writes_atomically", "survives_a_lost_commit", "explains_an_ended_lease",
            "replaces_only_with_types_that_fit", "applies_defaults", "reads_only_its_mount",
            "keeps_rows_that_arrive_during_an_overwrite", "reports_the_size_of_long_values",
            "reads_files_by_their_exact_paths", "has_system_columns_and_snapshots"})
    void theCatalog(String check) throws IOException {
        spark.run(check + "()");
        Await.value("the removal of the staging tables",
                () -> spark.run("print(query(\"SELECT relname FROM pg_class WHERE relname LIKE 'nokv_staged%'\"))"),
                "[]"::equals);
    }

    /** {@code -Dnokv.seconds=N} runs for that long. */
    @Test
    void randomFramesReturnUnchanged() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", Tier.size(0, 60)));
        TestSeed.check(SparkJobsTest.class, random -> {
            do {
                assertDoesNotThrow(() -> spark.run("compare_frames(" + random.nextLong() + ")"));
            } while (System.nanoTime() - end < 0);
        });
    }

    @Test
    void randomFiltersGiveTheSameRowsWithAndWithoutPushdown() {
        int rounds = Integer.getInteger("nokv.rounds", Tier.size(1, 30));
        TestSeed.check(SparkJobsTest.class, random -> {
            try {
                spark.run("compare_pushdown(" + random.nextLong() + ", " + rounds + ")");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.postgresql.Driver", "io.nokv.jdbc.NokvDriver"})
    void theJdbcWriterCreatesAppendsAndOverwrites(String driver) throws IOException {
        boolean isPostgres = driver.contains("postgresql");
        String url = isPostgres
                ? "jdbc:postgresql://" + server.postgresAddress()
                : "jdbc:nokv://" + server.jdbcAddress();
        // Spark truncates only with a driver that it has a dialect for. Otherwise it drops the table, and the index with it.
        assertEquals("True rejected 60 10 " + (isPostgres ? 1 : 0) + " ['other'] 0",
                spark.run(
                        """
                                options = {"url": "%s/default", "driver": "%s", "user": "spark"}
                                rows = spark.range(0, 30, 1, 3).selectExpr(
                                    "id", "CAST(id AS INT) AS number", "CAST(id AS SHORT) AS small", "CAST(id AS BYTE) AS tiny", "id > 5 AS checked",
                                    "id / 4 AS score", "CAST(id / 4 AS FLOAT) AS weight", "CAST(id / 4 AS DECIMAL(5, 2)) AS price",
                                    "nullif('é' || id, 'é7') AS `Image Path`", "CAST('x' || id AS BINARY) AS bytes",
                                    "date_add(DATE '2026-02-02', CAST(id AS INT)) AS day", "timestamp_millis(id * 1000001) AS seen")

                                def write(frame, mode, **more):
                                    frame.write.format("jdbc").options(dbtable="written", **options, **more).mode(mode).save()

                                def read(table):
                                    return spark.read.format("jdbc").options(dbtable=table, **options).load()

                                def indexes():
                                    return read("(SELECT 1 AS one FROM pg_indexes WHERE tablename = 'written') AS i").count()

                                def run(sql):
                                    connection = spark._jvm.org.apache.spark.sql.execution.datasources.jdbc.DriverRegistry.get(options["driver"]).connect(
                                        options["url"] + "?user=spark", spark._jvm.java.util.Properties())
                                    connection.createStatement().execute(sql)
                                    connection.close()

                                write(rows, "error")
                                print(read("written").columns == rows.columns and read("written").orderBy("id").collect() == rows.collect(), end=" ")
                                try:
                                    write(rows, "error")
                                except Exception as error:
                                    print("rejected" if "already exists" in str(error) else error, end=" ")
                                write(rows, "append", batchsize="4")
                                print(read("written").count(), end=" ")
                                run("CREATE INDEX ON written (id)")
                                write(rows.where("id < 10"), "overwrite", truncate="true")
                                print(read("written").count(), indexes(), end=" ")
                                write(rows.selectExpr("id AS other"), "overwrite")
                                print(read("written").columns, indexes())
                                run("DROP TABLE written")
                                """
                                .formatted(url, driver)));
    }

    @Test
    @Tag(Tier.SLOW)
    void concurrentIcebergCommitsLoseNothing() throws IOException {
        String expected = IntStream.range(0, WRITERS * COMMITS).boxed().toList() + " " + WRITERS * COMMITS;
        assertEquals(expected,
                spark.run(
                        """
                                import concurrent.futures, threading
                                writers, commits = %d, %d
                                spark.sql("CREATE TABLE writer0.db.ids (id INT) USING iceberg TBLPROPERTIES ("
                                          "'commit.retry.num-retries'='1000', 'commit.retry.min-wait-ms'='1', 'commit.retry.max-wait-ms'='5')")
                                together = threading.Barrier(writers)

                                def insert(writer):
                                    try:
                                        for commit in range(commits):
                                            together.wait()
                                            spark.sql(f"INSERT INTO writer{writer}.db.ids VALUES ({writer * commits + commit})")
                                    except BaseException:
                                        together.abort()
                                        raise

                                with concurrent.futures.ThreadPoolExecutor(writers) as pool:
                                    list(pool.map(insert, range(writers)))
                                print(sorted(row.id for row in spark.table("writer0.db.ids").collect()), spark.table("writer0.db.ids.snapshots").count())
                                """
                                .formatted(WRITERS, COMMITS)));
    }

    @Test
    @Tag(Tier.SLOW)
    void aStreamResumesFromItsCheckpoint() throws IOException {
        assertEquals("[0, 1, 2, 3] FileContextBasedCheckpointFileManager", spark
                .run("""
                        for first in 0, 2:
                            spark.range(first, first + 2, 1, 1).write.mode("append").parquet(root + "/incoming")
                            (spark.readStream.schema("id LONG").parquet(root + "/incoming").writeStream.trigger(availableNow=True)
                                .option("checkpointLocation", root + "/checkpoint").start(root + "/processed").awaitTermination())
                        manager = spark._jvm.org.apache.spark.sql.execution.streaming.checkpointing.CheckpointFileManager.create(
                            spark._jvm.org.apache.hadoop.fs.Path(root + "/checkpoint"), spark._jsc.hadoopConfiguration())
                        print(sorted(row.id for row in spark.read.parquet(root + "/processed").collect()), manager.getClass().getSimpleName())
                        """));
    }
}
