package io.nokv.server.process;

import static io.nokv.server.process.LargeJob.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends random large but legal work to servers with little memory and few descriptors. A server may reject such work, but it must not crash, hang or
 * return a wrong result, and a bystander's small changes must go on. After each round the servers must accept large work again.
 *
 * <p>Each kind of job runs once, scaled down in the default tier. {@code -Dnokv.seconds} repeats them at full size for that long, and
 * {@code -Dnokv.jobs} selects kinds by a regular expression.
 */
@Tag(Tier.CLUSTER)
class LargeWorkTest {
    private static final int SECONDS = Integer.getInteger("nokv.seconds", 0);
    private static final double SCALE = SECONDS > 0 ? 1 : Tier.size(2, 100) / 100.0;
    /** Only a hang takes longer, even on an overloaded machine. */
    private static final Duration JOB_DEADLINE = Duration.ofMinutes(10);

    private static final Pattern PER_REQUEST_MEMORY = Pattern
            .compile("^nokv_memory_(operator|row|request|response|transaction)_bytes");

    private interface Work {
        void run(LargeJob job) throws Exception;
    }

    private record Kind(String name, Work work) {}

    @TempDir
    private Path directory;
    private int jobs;

    private static List<Kind> kinds() {
        return Stream.of(new Kind("wideRows", LargeSqlJobs::wideRows), new Kind("longValues", LargeSqlJobs::longValues),
                new Kind("unreadResults", LargeSqlJobs::unreadResults),
                new Kind("temporaryTables", LargeSqlJobs::temporaryTables),
                new Kind("openTransactions", LargeSqlJobs::openTransactions),
                new Kind("largeStatements", LargeSqlJobs::largeStatements), new Kind("copies", LargeSqlJobs::copies),
                new Kind("preparedStatements", LargeSqlJobs::preparedStatements),
                new Kind("manySessions", LargeSqlJobs::manySessions),
                new Kind("amplifiedTransaction", LargeNamespaceJobs::amplifiedTransaction),
                new Kind("largeAttributes", LargeNamespaceJobs::largeAttributes),
                new Kind("garbage", LargeNamespaceJobs::garbage),
                new Kind("unreadWatches", LargeNamespaceJobs::unreadWatches),
                new Kind("idleConnections", LargeNamespaceJobs::idleConnections))
                .filter(kind -> kind.name.matches(System.getProperty("nokv.jobs", ".*"))).toList();
    }

    @Test
    void aServerSurvives() {
        check(1);
    }

    @Test
    @Tag(Tier.SLOW)
    void aClusterSurvives() {
        check(3);
    }

    /** The leader sends such a Raft entry to both followers at once, and two copies of it exceed the direct memory of a small server. */
    @Test
    @Tag(Tier.SLOW)
    void aClusterReplicatesTheLargestCommits() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/status")), "no /proc");
        try (LimitedServers servers = new LimitedServers(directory, 3);
                LargeJob job = new LargeJob(1, servers.all(), "large", 1)) {
            for (int files : List.of(7_900, 9_500)) {
                LargeSqlJobs.largeStatements(job, "s" + files, files, 3);
            }
            System.out.println(job);
            CapturedRun.of("fsck", "--addr", servers.all().getFirst().address("grpc")).expect(0);
            servers.assertCleanEnd();
        }
    }

    private void check(int nodes) {
        assumeTrue(Files.exists(Path.of("/proc/self/status")), "no /proc");
        TestSeed.check(getClass(), random -> {
            try (LimitedServers servers = new LimitedServers(directory, nodes)) {
                run(servers, random);
                CapturedRun.of("fsck", "--addr", servers.all().getFirst().address("grpc")).expect(0);
                servers.assertCleanEnd();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
    }

    private void run(LimitedServers servers, Random random) throws Exception {
        long start = System.nanoTime();
        List<Kind> deck = new ArrayList<>();
        try (LargeJob bystander = new LargeJob(random.nextLong(), servers.all(), "bystander", SCALE)) {
            Namespace client = bystander.client();
            long file = LargeNamespaceJobs.apply(bystander, client, List.of(create("bystander", NewInode.file(0644))))
                    .getFirst().entry().inode();
            do {
                if (deck.isEmpty()) {
                    deck.addAll(kinds());
                    Collections.shuffle(deck, random);
                }
                List<Kind> round = deck.subList(0, Math.min(deck.size(), 1 + random.nextInt(3)));
                runRound(servers, random, round, bystander, client, file);
                round.clear();
            } while (SECONDS > 0 ? System.nanoTime() - start < TimeUnit.SECONDS.toNanos(SECONDS) : !deck.isEmpty());
            System.out.println(jobs + " jobs; " + bystander);
        }
    }

    private static Mutation create(String name, NewInode inode) {
        return new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(name), inode);
    }

    /** Runs the jobs of one round side by side. Meanwhile the bystander changes its file. */
    private void runRound(LimitedServers servers, Random random, List<Kind> round, LargeJob bystander, Namespace client,
            long file) throws Exception {
        List<LargeJob> started = new ArrayList<>();
        List<FutureTask<Void>> running = new ArrayList<>();
        for (Kind kind : round) {
            LargeJob job = new LargeJob(random.nextLong(), servers.all(), kind.name + ++jobs, SCALE);
            LargeNamespaceJobs.apply(bystander, client, List.of(create(job.directory, NewInode.directory(0755))));
            started.add(job);
            running.add(start(job, kind.work));
        }
        long deadline = System.nanoTime() + JOB_DEADLINE.toNanos();
        try {
            for (FutureTask<Void> job : running) {
                while (!hasEnded(job)) {
                    servers.assertAlive();
                    if (System.nanoTime() - deadline > 0) {
                        throw new AssertionError("a job hangs");
                    }
                    changeAndRead(bystander, client, file);
                }
            }
        } finally {
            System.out.println(started);
            servers.assertAlive();
        }
        for (LargeJob job : started) {
            LargeNamespaceJobs.apply(bystander, client,
                    List.of(new Mutation.RemoveSubtree(MOUNT, Namespace.ROOT_INODE, FileName.of(job.directory))));
        }
        for (ChildProcess server : servers.all()) {
            assertRecovered(server);
        }
    }

    private static FutureTask<Void> start(LargeJob job, Work work) {
        FutureTask<Void> task = new FutureTask<>(() -> {
            try (job) {
                work.run(job);
                return null;
            }
        });
        Thread.ofPlatform().daemon().name(job.directory).start(task);
        return task;
    }

    private static boolean hasEnded(FutureTask<Void> job) throws Exception {
        try {
            job.get(100, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private static void changeAndRead(LargeJob bystander, Namespace client, long file) throws Exception {
        long size = bystander.random.nextInt(1 << 30);
        LargeNamespaceJobs.apply(bystander, client,
                List.of(new Mutation.SetAttr(MOUNT, file, null, null, null, size, null, null, null)));
        assertEquals(size, bystander.insist(() -> client.getAttr(MOUNT, file, 0)).size());
    }

    /** Returns the body of a successful response, or an empty string. */
    private static String get(HttpClient http, ChildProcess server, String path) throws InterruptedException {
        try {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create("http://" + server.address("http") + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? response.body() : "";
        } catch (IOException e) {
            return "";
        }
    }

    /** Checks that a server is ready, has released the memory of the jobs, and runs a large query in a new session. */
    private static void assertRecovered(ChildProcess server) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient();
                LargeJob probe = new LargeJob(0, List.of(server), "probe", SCALE)) {
            Await.until("the server to be ready", () -> !get(http, server, "/readyz").isEmpty());
            Await.value("the jobs' memory to be released",
                    () -> get(http, server, "/metrics").lines().filter(PER_REQUEST_MEMORY.asPredicate()).toList(),
                    pools -> pools.size() == 5 && pools.stream().allMatch(pool -> pool.endsWith(" 0")));
            assertEquals(8, probe.insist(() -> {
                try (Connection connection = probe.connect()) {
                    return LargeSqlJobs.number(connection,
                            "SELECT cardinality(array_agg(repeat('x', 500000) || i)) FROM generate_series(1, 8) AS s (i)");
                }
            }));
        }
    }
}
