package io.nokv.hadoop.shaded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Await;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A standalone Spark cluster reads and writes through the catalog, against three nodes with TLS and users, while both clusters fail. With {@code --all},
 * the job also outlasts the retention period.
 */
@Tag(Tier.CLUSTER)
class SparkClusterTest {
    private static final int FILES = 12_000;
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final String STAGING = "SELECT relname FROM pg_class WHERE relname LIKE 'nokv_staged%'";
    /** A task stops at its gate after it has staged a batch of its padded rows. */
    private static final String JOBS = """
            import concurrent.futures, os, time
            from pyspark import TaskContext
            from pyspark.sql import SparkSession
            spark = SparkSession.builder.getOrCreate()
            directory = os.getcwd()

            def start(frame, table, gate, stops=lambda task: True):
                def rows(partition):
                    task = TaskContext.get()
                    for number, row in enumerate(partition):
                        if number == 2000 and stops(task):
                            open(f"{directory}/{gate}-{task.taskAttemptId()}", "w").close()
                            while not os.path.exists(f"{directory}/{gate}"):
                                time.sleep(0.05)
                        yield row[0], row[0].ljust(1500)
                padded = frame.rdd.mapPartitions(rows).toDF("line STRING, padding STRING")
                return concurrent.futures.ThreadPoolExecutor().submit(table(padded))
            """;

    @TempDir
    Path directory;
    private SecureCluster nokv;
    private StandaloneSpark cluster;
    private PythonSession driver;

    @BeforeEach
    void start() throws Exception {
        PythonSession.hadoopJar();
        cluster = new StandaloneSpark(directory);
        nokv = new SecureCluster(directory, 3);
        cluster.start();
        nokv.start("\"retentionMillis\": 60000");
        nokv.createUsers("ada");
        for (String statement : List.of(
                "INSERT INTO files (path, size) SELECT '/images/d' || i % 5 || '/' || i, i FROM generate_series(1, "
                        + FILES + ") AS s (i)",
                "CREATE TABLE boxes AS SELECT path, size % 10 AS class FROM files WHERE type = 'FILE'",
                "CREATE TABLE scores (line text PRIMARY KEY, padding text)", "INSERT INTO scores VALUES ('old', '')",
                "GRANT ALL ON boxes, scores TO ada", "GRANT CREATE ON MOUNT \"default\" TO ada")) {
            query(statement);
        }
        driver = PythonSession.withSpark(directory, cluster.properties() + """
                spark.jars %s
                spark.speculation true
                spark.speculation.quantile 0.5
                spark.speculation.multiplier 2
                spark.speculation.efficiency.enabled false
                spark.eventLog.enabled true
                spark.eventLog.compress false
                spark.eventLog.dir %s
                spark.hadoop.fs.nokv.host.nokv.servers %s
                spark.hadoop.fs.nokv.sql.port %s
                spark.hadoop.fs.nokv.ca.file %s
                spark.hadoop.fs.nokv.impl io.nokv.hadoop.NokvFileSystem
                spark.hadoop.fs.nokv.user ada
                spark.hadoop.fs.nokv.password %s
                spark.sql.catalog.nokv io.nokv.hadoop.spark.NokvCatalog
                spark.sql.catalog.nokv.partitions 4
                spark.sql.catalog.nokv.lease.ttl 60s
                spark.sql.catalog.brief io.nokv.hadoop.spark.NokvCatalog
                spark.sql.catalog.brief.host nokv
                spark.sql.catalog.brief.lease.ttl 8s
                """.formatted(PythonSession.hadoopJar(), directory, nokv.addresses("grpc"),
                nokv.addresses("postgres").replace("127.0.0.1:", ""), nokv.file("ca.crt"), SecureCluster.PASSWORD),
                Map.of());
        driver.run(JOBS);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : new AutoCloseable[]{driver, cluster, nokv}) {
            if (each != null) {
                each.close();
            }
        }
    }

    /** Runs a statement as the administrator, and returns the first column of its result. */
    private List<String> query(String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(nokv.adminUrl());
                Statement statement = connection.createStatement()) {
            for (ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null; rows != null
                    && rows.next();) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    /** Waits until tasks have staged rows and have stopped at a gate. */
    private void awaitGate(String gate, int tasks) throws Exception {
        Await.until(tasks + " tasks at the gate " + gate, PATIENCE, () -> {
            driver.run("assert not job.done(), job.result()");
            try (Stream<Path> files = Files.list(directory)) {
                return files.filter(file -> file.getFileName().toString().startsWith(gate + "-")).count() >= tasks;
            }
        });
        Await.value("staged rows",
                () -> query(
                        "SELECT count(DISTINCT nokv_attempt) FROM " + query(STAGING + " ORDER BY 1 DESC").getFirst()),
                attempts -> Integer.parseInt(attempts.getFirst()) >= tasks);
    }

    @Test
    @Tag(Tier.SLOW)
    void jobsReadOneVersionAndWriteEachRowOnce() throws Exception {
        survivesFailures();
        discardsASpeculativeTask();
        checksPrivilegesBeforeTheJob();
        List<String> plans = driver.run("""
                spark.sql("SELECT * FROM nokv.default.boxes WHERE class = 1").explain("extended")
                spark.sql("INSERT INTO nokv.default.boxes VALUES ('a', 1)").explain("extended")
                print(spark.sql("DESCRIBE EXTENDED nokv.default.boxes").collect())
                home = spark._jvm.org.apache.hadoop.fs.Path("nokv://nokv/default/images")
                print(len(home.getFileSystem(spark._jsc.hadoopConfiguration()).listStatus(home)))
                """).lines().toList();
        assertEquals("5", plans.getLast(), "the same options serve nokv://");
        assertFalse(plans.toString().contains(SecureCluster.PASSWORD));
        cleansUpAfterTheDriver();
        requireNoPasswordInLogs();
    }

    private void survivesFailures() throws Exception {
        driver.run(
                """
                        joined = spark.sql('''SELECT /*+ BROADCAST(b) */ concat_ws(' ', path, size, class)
                            FROM nokv.default.files JOIN nokv.default.boxes b USING (path) WHERE path LIKE '/images/%' ''')
                        job = start(joined, lambda rows: lambda: rows.write.insertInto("nokv.default.scores", overwrite=True), "faults")
                        """);
        awaitGate("faults", 2);
        String version = query("SELECT read_version FROM LEASES() WHERE user_name = 'ada' ORDER BY lease").getFirst();
        List<String> expected = query(
                ("SELECT f.path || ' ' || f.size || ' ' || b.class FROM files FOR VERSION AS OF %1$s f"
                        + " JOIN boxes FOR VERSION AS OF %1$s b USING (path) ORDER BY 1").formatted(version));
        assertEquals(FILES, expected.size());

        query("UPDATE files SET path = '/images/a' WHERE path = '/images/d4'");
        String unleased = query("SELECT max(version) FROM files WHERE path = '/images/a'").getFirst();
        query("UPDATE files SET path = '/images/z' WHERE path = '/images/d0'");
        query("UPDATE files SET size = 0 WHERE size % 100 = 1");
        query("DELETE FROM boxes WHERE class = 3");
        nokv.split("default:/images/d2");
        List<String> ranges = query("SELECT predicate FROM TABLE_RANGES('entries', 4)");
        for (String range : ranges) {
            assertEquals(FILES / 4.0, Integer.parseInt(query("SELECT count(*) FROM entries WHERE " + range).getFirst()),
                    FILES / 8.0,
                    ranges::toString);
        }
        nokv.killFirstLeader();
        cluster.killAnExecutor();
        if (Tier.size(0, 1) == 1) {
            Await.until("the end of the retention period", PATIENCE, () -> isCollected(unleased));
        }
        Files.createFile(directory.resolve("faults"));
        driver.run("job.result()");
        assertEquals(expected, query("SELECT line FROM scores ORDER BY 1"));
    }

    private boolean isCollected(String version) {
        try {
            query("SELECT path FROM files FOR VERSION AS OF " + version + " LIMIT 1");
            return false;
        } catch (SQLException e) {
            return "NSOLD".equals(e.getSQLState());
        }
    }

    /** The first attempt of one task never passes its gate, so the job ends only through a speculative one. */
    private void discardsASpeculativeTask() throws Exception {
        driver.run("""
                numbers = spark.range(0, 5000, 1, 2).selectExpr("CAST(id AS STRING)")
                start(numbers, lambda rows: rows.writeTo("nokv.default.copied").create, "slow",
                      lambda task: task.partitionId() == 0 and task.attemptNumber() == 0).result()
                """);
        assertEquals(List.of("5000 5000"), query("SELECT count(*) || ' ' || count(DISTINCT line) FROM copied"));
        Files.createFile(directory.resolve("slow"));
    }

    private void checksPrivilegesBeforeTheJob() throws Exception {
        driver.run(
                """
                        def missing_privilege(mode):
                            try:
                                spark.sql(f"INSERT {mode} nokv.default.guarded SELECT raise_error('a task ran ' || id) FROM range(1)")
                            except Exception as error:
                                print(str(error).partition("lacks the privilege ")[2].split(" ")[0] or error)
                        """);
        query("CREATE TABLE guarded (id bigint)");
        query("GRANT SELECT ON guarded TO ada");
        assertEquals("INSERT", driver.run("missing_privilege('INTO')"));
        query("GRANT INSERT ON guarded TO ada");
        assertEquals("TRUNCATE", driver.run("missing_privilege('OVERWRITE')"));
        query("REVOKE CREATE ON MOUNT \"default\" FROM ada");
        assertEquals("CREATE", driver.run("missing_privilege('INTO')"));
        query("GRANT CREATE ON MOUNT \"default\" TO ada");
    }

    private void cleansUpAfterTheDriver() throws Exception {
        Await.value("the end of the leases of finished jobs", PATIENCE, () -> query("SELECT lease FROM LEASES()"),
                List::isEmpty);
        driver.run("""
                lines = spark.read.option("partitions", 1).table("brief.default.copied")
                job = start(lines, lambda rows: rows.writeTo("brief.default.copied").append, "death")
                """);
        awaitGate("death", 1);
        assertEquals(2, query("SELECT lease FROM LEASES()").size());
        driver.close();
        Await.value("the end of the driver's leases and rows", PATIENCE,
                () -> query("SELECT holder FROM LEASES() UNION ALL " + STAGING), List::isEmpty);
        assertEquals(List.of("5000"), query("SELECT count(*) FROM copied"));
    }

    private void requireNoPasswordInLogs() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> logs = files
                    .filter(file -> file.getFileName().toString().matches(".*\\.log|std(err|out)|events_.*")).toList();
            assertTrue(logs.size() > 10, logs::toString);
            for (Path log : logs) {
                assertFalse(Files.readString(log, StandardCharsets.ISO_8859_1).contains(SecureCluster.PASSWORD),
                        log::toString);
            }
        }
    }
}
