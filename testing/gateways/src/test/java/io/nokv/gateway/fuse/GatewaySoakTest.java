package io.nokv.gateway.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.gateway.FaultyProxy;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount, an S3 gateway and a follower under mixed work, while all their connections stall, trickle and reset. {@code -Dnokv.seconds} sets the time. */
@Tag(Tier.SYSTEM)
@Tag(Tier.SLOW)
class GatewaySoakTest {
    private static final int STALL_MILLIS = 10_000;
    private static final int SAMPLES = 12;

    private record Written(long seed, int length) {
        static Written draw(Random random) {
            return new Written(random.nextLong(),
                    random.nextInt(random.nextInt(40) == 0 ? 9 << 20 : random.nextBoolean() ? 200_000 : 5_000));
        }

        byte[] bytes() {
            byte[] bytes = new byte[length];
            new SplittableRandom(seed).nextBytes(bytes);
            return bytes;
        }
    }

    private record Sample(long threads, long descriptors, long liveMib) {}

    private interface Step {
        void run(Random random) throws Exception;
    }

    private final Map<String, Written> acknowledged = new ConcurrentHashMap<>();
    private final List<Future<?>> workers = new ArrayList<>();
    private final AtomicInteger errors = new AtomicInteger();
    private final AtomicInteger faults = new AtomicInteger();
    private final CountDownLatch ended = new CountDownLatch(1);

    @TempDir
    private Path directory;

    @Test
    void resourcesStayLevelAndAcknowledgedBytesSurvive() {
        TestSeed.check(getClass(), random -> {
            try (RemoteStore store = new RemoteStore(directory)) {
                soak(store, new Random(random.nextLong()));
            } catch (Exception e) {
                throw new AssertionError(e);
            } finally {
                ended.countDown();
            }
        });
    }

    private void soak(RemoteStore store, Random seeds) throws Exception {
        FaultyProxy database = store.own(new FaultyProxy(FaultyProxy.portOf(store.server.grpcAddress())));
        Path source = Files.createDirectory(directory.resolve("source"));
        store.namespace.registerMount("index");
        ChildProcess gateway = store.start(STALL_MILLIS, "s3", "--anonymous", "--port", "0", "--addr",
                database.address());
        ChildProcess follower = store.start(STALL_MILLIS, "import", source.toString(), "--follow", "--path", "/",
                "--mount", "index",
                "--addr", database.address());
        Map<String, ChildProcess> processes = Map.of("mount", store.mount(STALL_MILLIS, database.address()), "gateway",
                gateway, "follower", follower);
        FaultyProxy front = store.own(new FaultyProxy(FaultyProxy.portOf(gateway.awaitLine("serving mount "))));
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        store.own((AutoCloseable) http::shutdownNow);
        Files.writeString(source.resolve("first"), "");
        awaitIndex(store, source);

        for (int i = 0; i < 3; i++) {
            repeat(seeds, 1_500, random -> useMount(store.mounted, random));
            repeat(seeds, 1_500, random -> useGateway(http, front.address(), random));
        }
        repeat(seeds, 200, random -> churn(source, random));
        injectInto(store.proxy, seeds, 8_000, 300_000);
        injectInto(front, seeds, 8_000, 300_000);
        injectInto(database, seeds, 40_000, 20_000);

        Map<String, List<Sample>> samples = new TreeMap<>();
        for (int i = 0; i < SAMPLES
                && !ended.await(Long.getLong("nokv.seconds", 120) * 1_000 / SAMPLES, TimeUnit.MILLISECONDS); i++) {
            for (Map.Entry<String, ChildProcess> process : processes.entrySet()) {
                samples.computeIfAbsent(process.getKey(), _ -> new ArrayList<>()).add(sample(process.getValue()));
            }
        }
        ended.countDown();
        for (Future<?> worker : workers) {
            worker.get(5, TimeUnit.MINUTES);
        }
        System.out.println(acknowledged.size() + " files, " + faults + " faults, " + errors + " errors; " + samples);
        awaitIndex(store, source);
        for (Map.Entry<String, ChildProcess> process : processes.entrySet()) {
            long peak = process.getValue().peakBytes() >> 20;
            System.out.println(process.getKey() + ": at most " + peak + " MiB resident");
            assertTrue(peak <= 512, process.getKey() + " has used " + peak + " MiB");
            process.getValue().kill();
        }
        assertTrue(faults.get() > 0 && acknowledged.size() > errors.get());
        for (Map.Entry<String, Written> file : acknowledged.entrySet()) {
            assertArrayEquals(file.getValue().bytes(), store.read(file.getKey()), file.getKey());
        }
        samples.forEach((name, all) -> {
            assertLevel(name, all, Sample::threads, 32);
            assertLevel(name, all, Sample::descriptors, 16);
            assertLevel(name, all, Sample::liveMib, 48);
        });
    }

    /** Repeats a step with pauses until the run ends. A fault may fail a step, but only with an I/O error or a client's timeout. */
    private void repeat(Random seeds, int meanPauseMillis, Step step) {
        Random random = new Random(seeds.nextLong());
        FutureTask<Void> worker = new FutureTask<>(() -> {
            while (!ended.await(random.nextInt(2 * meanPauseMillis), TimeUnit.MILLISECONDS)) {
                try {
                    step.run(random);
                } catch (IOException | ExecutionException | TimeoutException _) {
                    errors.incrementAndGet();
                }
            }
            return null;
        });
        workers.add(worker);
        Thread.ofPlatform().daemon().start(worker);
    }

    /** A stalled connection is never cut, so a process that does not end it keeps its descriptor. */
    private void injectInto(FaultyProxy proxy, Random seeds, int meanPauseMillis, int withinBytes) {
        AtomicReference<FaultyProxy.Injection> last = new AtomicReference<>();
        repeat(seeds, meanPauseMillis, random -> {
            FaultyProxy.Injection earlier = last
                    .getAndSet(
                            proxy.inject(
                                    new FaultyProxy.Fault(List.of(FaultyProxy.Kind.values()).get(random.nextInt(3)),
                                            random.nextBoolean(), random.nextInt(withinBytes), withinBytes, 3_000),
                                    false));
            faults.addAndGet(earlier != null && earlier.hasHit() ? 1 : 0);
        });
    }

    private void useMount(Path mounted, Random random) throws IOException {
        Written written = Written.draw(random);
        String name = "bucket/file" + written.seed;
        Path temporary = mounted.resolve(name + ".tmp");
        try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
            out.write(written.bytes());
            if (random.nextBoolean()) {
                out.getFD().sync();
            }
        }
        if (random.nextInt(4) == 0) {
            Files.delete(temporary);
        } else {
            Files.move(temporary, mounted.resolve(name));
            acknowledged.put("/" + name, written);
            Map.Entry<String, Written> other = anyFile(random);
            assertArrayEquals(other.getValue().bytes(), Files.readAllBytes(Path.of(mounted + other.getKey())),
                    other.getKey());
        }
    }

    private Map.Entry<String, Written> anyFile(Random random) {
        return acknowledged.entrySet().stream().skip(random.nextInt(acknowledged.size())).findFirst().orElseThrow();
    }

    private void useGateway(HttpClient http, String address, Random random) throws Exception {
        Written written = Written.draw(random);
        String path = "/bucket/object" + written.seed;
        send(http, "PUT", address + path, written.bytes());
        acknowledged.put(path, written);
        Map.Entry<String, Written> other = anyFile(random);
        assertArrayEquals(other.getValue().bytes(), send(http, "GET", address + other.getKey(), new byte[0]),
                other.getKey());
        send(http, "GET", address + "/bucket?list-type=2&max-keys=20", new byte[0]);
    }

    private static byte[] send(HttpClient http, String method, String target, byte[] body) throws Exception {
        HttpResponse<byte[]> response = http.sendAsync(
                HttpRequest.newBuilder(URI.create("http://" + target))
                        .method(method, HttpRequest.BodyPublishers.ofByteArray(body)).build(),
                HttpResponse.BodyHandlers.ofByteArray()).get(2L * STALL_MILLIS, TimeUnit.MILLISECONDS);
        if (response.statusCode() == 503) {
            throw new IOException("SlowDown");
        }
        assertEquals(200, response.statusCode(), () -> new String(response.body(), UTF_8));
        return response.body();
    }

    private static void churn(Path source, Random random) throws IOException {
        Path file = Files.write(source.resolve("f" + random.nextInt(300)), new byte[random.nextInt(1_000)]);
        if (random.nextBoolean()) {
            Files.move(file, source.resolve("f" + random.nextInt(300)), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static void awaitIndex(RemoteStore store, Path source) {
        Map<String, Long> sizes = Stream.of(source.toFile().listFiles())
                .collect(Collectors.toMap(File::getName, File::length));
        Await.value("the follower",
                () -> store.namespace.readDirPlus("index", Namespace.ROOT_INODE, null, 1_000, 0).entries().stream()
                        .collect(Collectors.toMap(entry -> entry.name().escaped(), entry -> entry.attributes().size())),
                sizes::equals);
    }

    private static Sample sample(ChildProcess process) throws Exception {
        assertTrue(process.isAlive(), process::errors);
        // The histogram follows a full collection, and ends with the total bytes.
        String histogram = ChildProcess
                .run(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin/jcmd").toString(),
                        "" + process.pid(), "GC.class_histogram"))
                .strip();
        File state = new File("/proc/" + process.pid());
        return new Sample(new File(state, "task").list().length, new File(state, "fd").list().length,
                Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)) >> 20);
    }

    /** Compares the least use in the last third with the most in the first. The slack covers pools of threads and arrays. */
    private static void assertLevel(String name, List<Sample> samples, ToLongFunction<Sample> resource, long slack) {
        long first = samples.stream().limit(SAMPLES / 3).mapToLong(resource).max().orElseThrow();
        assertTrue(samples.stream().skip(SAMPLES * 2 / 3)
                .anyMatch(sample -> resource.applyAsLong(sample) <= first + slack), name + ": " + samples);
    }
}
