package io.nokv.hadoop.shaded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.testing.Await;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two executors with speculation write one Parquet table in a cluster of three nodes, while the driver, an executor or a leader is killed. Each listing must
 * equal the table before or after a job. {@code -Dnokv.seconds=N} runs for that long.
 */
@Tag(Tier.CLUSTER)
@Tag(Tier.SLOW)
class SparkFilesStormTest {
    private static final int TASKS = 4;
    private static final int ROWS_PER_FILE = 1_500;
    /** The first attempt of one task is slow in some jobs, so that a speculative attempt overtakes it. */
    private static final String JOBS = """
            import concurrent.futures, time
            from pyspark import TaskContext
            from pyspark.sql import SparkSession
            from pyspark.sql.functions import udf
            spark = SparkSession.builder.getOrCreate()
            table = "nokv://nokv/default/table"

            @udf("long")
            def straggle(number):
                task = TaskContext.get()
                if number == 1000 and task.attemptNumber() == 0:
                    time.sleep(6)
                return number

            def start(mode, days, has_straggler):
                rows = spark.range(0, %d * len(days), 1, %d)
                rows = rows.select((straggle("id") if has_straggler else rows.id).alias("id"))
                writer = rows.selectExpr("id", "rand() AS noise", f"array({str(days)[1:-1]})[int(id %% {len(days)})] AS day").write
                writer = writer.mode("append" if mode == "APPEND" else "overwrite").option("partitionOverwriteMode", "dynamic" if mode == "DYNAMIC" else "static")
                return concurrent.futures.ThreadPoolExecutor().submit(lambda: writer.partitionBy("day").parquet(table))
            """
            .formatted(TASKS * ROWS_PER_FILE, TASKS);

    private enum Mode {
        APPEND, STATIC, DYNAMIC
    }

    private enum Fault {
        NONE, EXECUTOR, LEADER, DRIVER
    }

    /** The files that one job has written into one partition, in one commit. */
    private record Part(int day, String job, long version) {}

    @TempDir
    Path directory;
    private SecureCluster nokv;
    private StandaloneSpark cluster;
    private NamespaceClient admin;
    private PythonSession driver;
    private long table;

    @BeforeEach
    void start() throws Exception {
        PythonSession.hadoopJar();
        cluster = new StandaloneSpark(directory);
        nokv = new SecureCluster(directory, 3);
        cluster.start();
        nokv.start();
        nokv.createUsers("ada");
        admin = nokv.connectAdmin().withRetries(RetryPolicy.persistent(Duration.ofMinutes(2)));
        table = admin.apply(Change.create("default", EntryPath.of("/table"), NewInode.directory(0755)), null).entry()
                .inode();
        nokv.run("mount", "set-storage", "default", "--blob-store",
                Files.createDirectory(directory.resolve("blobs")).toString());
        startDriver();
    }

    private void startDriver() throws IOException {
        driver = PythonSession.withSpark(directory, cluster.properties() + """
                spark.jars %s
                spark.speculation true
                spark.speculation.quantile 0.5
                spark.speculation.multiplier 2
                spark.speculation.efficiency.enabled false
                spark.hadoop.fs.nokv.host.nokv.servers %s
                spark.hadoop.fs.nokv.ca.file %s
                spark.hadoop.fs.nokv.impl io.nokv.hadoop.NokvFileSystem
                spark.hadoop.fs.nokv.user ada
                spark.hadoop.fs.nokv.password %s
                """.formatted(PythonSession.hadoopJar(), nokv.addresses("grpc"), nokv.file("ca.crt"),
                SecureCluster.PASSWORD), Map.of());
        driver.run(JOBS);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : new AutoCloseable[]{driver, cluster, admin, nokv}) {
            if (each != null) {
                each.close();
            }
        }
    }

    @Test
    void eachListingIsTheTableBeforeOrAfterAJob() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 90));
        TestSeed.check(SparkFilesStormTest.class, random -> assertDoesNotThrow(() -> {
            Map<String, Integer> outcomes = new TreeMap<>();
            // A job that has just run shows how long the next one takes, and so where its commit is.
            double seconds = runJob(random, Fault.NONE, 0, outcomes);
            while (System.nanoTime() - end < 0) {
                Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
                runJob(random, fault, seconds * random.nextDouble(0.1, 1.1), outcomes);
                if (fault == Fault.DRIVER) {
                    runJob(random, Fault.NONE, 0, outcomes);
                }
                seconds = runJob(random, Fault.NONE, 0, outcomes);
            }
            System.out.println(outcomes);
        }));
    }

    /** Returns the seconds that the job has taken. */
    private double runJob(RandomGenerator random, Fault fault, double delaySeconds, Map<String, Integer> outcomes)
            throws IOException {
        Mode mode = Mode.values()[random.nextInt(Mode.values().length)];
        List<Integer> days = random.ints(0, 6).distinct().limit(3).boxed().toList();
        Set<Part> before = list();
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Set<Set<Part>>> reader = CompletableFuture.supplyAsync(() -> {
            Set<Set<Part>> seen = new HashSet<>();
            Await.until("the end of the job", () -> {
                seen.add(list());
                return isDone.get();
            });
            return seen;
        }, task -> Thread.ofPlatform().daemon().start(task));
        long start = System.nanoTime();
        try {
            driver.run("job = start('%s', %s, %s); concurrent.futures.wait([job], %s)".formatted(mode, days,
                    fault != Fault.NONE && random.nextInt(3) == 0 ? "True" : "False", delaySeconds));
            switch (fault) {
                case NONE -> {}
                case EXECUTOR -> cluster.killAnExecutor();
                case LEADER -> nokv.restartLeader();
                case DRIVER -> {
                    driver.close();
                    startDriver();
                }
            }
            if (fault != Fault.DRIVER) {
                driver.run("job.result()");
            }
        } finally {
            isDone.set(true);
        }
        double seconds = (System.nanoTime() - start) / 1e9;

        Set<Set<Part>> seen = reader.join();
        Set<Part> after = list();
        assertTrue(List.of(before, after).containsAll(seen), seen::toString);
        if (fault != Fault.DRIVER || !after.equals(before)) {
            Set<Part> added = after.stream().filter(part -> !before.contains(part)).collect(Collectors.toSet());
            Part any = added.iterator().next();
            Set<Part> expected = days.stream().map(day -> new Part(day, any.job, any.version))
                    .collect(Collectors.toSet());
            before.stream().filter(part -> mode == Mode.APPEND || (mode == Mode.DYNAMIC && !days.contains(part.day)))
                    .forEach(expected::add);
            assertEquals(expected, after);
        }
        if (fault != Fault.NONE) {
            assertEquals(Integer.toString(after.size() * TASKS * ROWS_PER_FILE),
                    driver.run("print(spark.read.parquet(table).where('noise >= 0').count())"));
        }
        outcomes.merge(fault + (after.equals(before) ? " unchanged" : " committed"), 1, Integer::sum);
        return seconds;
    }

    /** Lists the table at one version. Each part must have one file of each task, and the table nothing else. */
    private Set<Part> list() {
        TreePage page = admin.listSubtree("default", table,
                new TreeRange(new byte[0], new byte[0], new byte[0], TreeRange.Directories.EMPTY), List.of(), 1_000, 0);
        Map<Part, Integer> files = new HashMap<>();
        for (TreePage.Item item : page.items()) {
            String path = new String(item.key(), UTF_8);
            if (!path.equals("_SUCCESS")) {
                assertTrue(path.matches("day=\\d/part-\\d{5}-.{36}.*parquet"), path);
                files.merge(new Part(path.charAt(4) - '0', path.substring(17, 53), item.entry().attributes().version()),
                        1,
                        Integer::sum);
            }
        }
        assertTrue(files.values().stream().allMatch(count -> count == TASKS), files::toString);
        return files.keySet();
    }
}
