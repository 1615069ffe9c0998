package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.gateway.SecuredServer;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Two mounts with small disk caches and an S3 gateway share files, while each of them and the server are killed, and the caches are damaged. Every
 * acknowledged write must survive, and only a call through a killed client may fail. The seed repeats each worker's choices, but not their timing.
 *
 * <p>{@code -Dnokv.rounds=N} sets the number of kills. Inline files are enabled in the first four of every eight rounds.
 */
@Tag(Tier.SYSTEM)
class KilledClientsTest {
    private static final int ROUNDS = Integer.getInteger("nokv.rounds", Tier.size(3, 32));
    private static final int WORKERS = 3;
    private static final int STEPS_BETWEEN_FAULTS = Tier.size(20, 60);
    private static final int UNMOUNT_DETACH = 2;

    @TempDir
    Path scratch;
    private final List<ChildProcess> processes = new ArrayList<>();
    private final List<SharedFileModel.Client> clients = new ArrayList<>();
    private ChildProcess server;
    private NamespaceClient admin;
    private S3Client s3;

    @BeforeEach
    void start() throws IOException {
        TestMount.assumeMountable();
        server = start("server", "--data", scratch.resolve("data").toString(), "--grpc-port",
                Integer.toString(HeldPorts.reserve()),
                "--jdbc-port", "0", "--http-port", "0", "--postgres-port", "0");
        String address = server.address("grpc");
        admin = NamespaceClient.connect(address, 1);
        setInline(true);
        int port = HeldPorts.reserve();
        s3 = SecuredServer.s3("http://127.0.0.1:" + port, new SecuredServer.Key("any", "any"));
        clients.add(new SharedFileModel.Client(
                start("s3", "--addr", address, "--anonymous", "--port", Integer.toString(port)), null));
        for (String name : List.of("a", "b")) {
            Path root = Files.createDirectory(scratch.resolve(name));
            clients.add(new SharedFileModel.Client(start("fuse", root.toString(), "--addr", address, "--cache-dir",
                    scratch.resolve("caches/" + name).toString(), "--cache-size", "8M"),
                    root.resolve(SharedFileModel.BUCKET)));
        }
        processes.forEach(process -> process.awaitLine(""));
        s3.createBucket(create -> create.bucket(SharedFileModel.BUCKET));
    }

    private ChildProcess start(String... arguments) throws IOException {
        processes.add(
                new ChildProcess(ClassArchive.nokv().command(arguments), scratch.resolve(processes.size() + ".log")));
        return processes.getLast();
    }

    private void setInline(boolean isEnabled) throws IOException {
        admin.withRetries(RetryPolicy.persistent(Duration.ofMinutes(1))).contents().setStorage(MountedNamespace.MOUNT,
                MountStorage.NONE.withBlobStore(Files.createDirectories(scratch.resolve("blobs")).toString())
                        .withInlineBytes(isEnabled ? Content.MAX_INLINE_BYTES : 0));
    }

    @AfterEach
    void stop() {
        try (NamespaceClient _ = admin; S3Client _ = s3) {
            processes.forEach(ChildProcess::close);
            clients.stream().filter(client -> client.directory() != null)
                    .forEach(
                            client -> Linux.call("umount2", client.directory().getParent().toString(), UNMOUNT_DETACH));
        }
    }

    @Test
    void acknowledgedWritesSurvive() throws Exception {
        Replay.run(getClass(), "acknowledgedWritesSurvive", entropy -> {
            Random random = new Random(entropy.nextLong());
            AtomicInteger slots = new AtomicInteger();
            List<SharedFileModel> workers = IntStream.range(0, WORKERS)
                    .mapToObj(i -> new SharedFileModel("file" + i, clients, s3, slots, new Random(random.nextLong())))
                    .toList();
            for (int round = 0; round < ROUNDS; round++) {
                setInline(round % 8 < 4);
                runAndKill(workers, processes.get(round % processes.size()), random);
                for (SharedFileModel worker : workers) {
                    worker.verify();
                }
            }
            assertFalse(cachedFiles().isEmpty());
            CapturedRun.of("fsck", "--addr", server.address("grpc")).expect(0);
        });
    }

    private void runAndKill(List<SharedFileModel> workers, ChildProcess victim, Random random) throws Exception {
        AtomicInteger steps = new AtomicInteger();
        AtomicBoolean isKilled = new AtomicBoolean();
        AtomicBoolean isOver = new AtomicBoolean();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<Object>> running = workers.stream().map(worker -> threads.submit(() -> {
                while (!isOver.get() && worker.step(client -> isKilled.get() && client.process().equals(victim))) {
                    steps.incrementAndGet();
                }
                return null;
            })).toList();
            try {
                for (int fault = 1; fault <= 2; fault++) {
                    int due = fault * STEPS_BETWEEN_FAULTS;
                    Await.until(due + " steps", () -> steps.get() >= due || running.stream().anyMatch(Future::isDone));
                    damageCaches(random);
                }
                isKilled.set(true);
            } finally {
                isOver.set(true);
            }
            victim.restart();
            victim.awaitLine("");
            for (Future<Object> worker : running) {
                worker.get();
            }
        }
    }

    private List<Path> cachedFiles() {
        return Stream.of(scratch.resolve("caches").toFile().listFiles()).flatMap(cache -> Stream.of(cache.listFiles()))
                .map(File::toPath).filter(file -> !file.endsWith("lock")).toList();
    }

    private void damageCaches(Random random) throws IOException {
        for (Path file : cachedFiles()) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                long offset = random.nextLong(channel.size() + 1);
                switch (random.nextInt(4)) {
                    case 0 -> Files.delete(file);
                    case 1 -> channel.truncate(offset);
                    default -> assertEquals(2, channel.write(ByteBuffer.wrap(new byte[]{1, 2}), offset));
                }
            } catch (NoSuchFileException _) {
                // The mount has evicted it.
            }
        }
    }
}
