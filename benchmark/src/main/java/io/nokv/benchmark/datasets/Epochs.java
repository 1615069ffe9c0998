package io.nokv.benchmark.datasets;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.client.NamespaceClient;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** The epochs over a snapshot and over the same files as plain objects. An epoch lists the files, and reads and verifies each once, in a random order. */
final class Epochs {
    private static final String MOUNT = "default";
    private static final String LABEL = "v1";
    private static final int FILES_PER_TRANSACTION = 1_000;
    private static final Duration MOUNT_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(50);

    /** The times of one epoch, which has read {@code files} of the files before its time limit. */
    private record Times(double listingSeconds, double readingSeconds, int files, double cpuSeconds) {}

    /** The duration of a whole epoch. It is an estimate if the reads were stopped at the time limit. */
    record Result(double seconds, boolean isExtrapolated) {}

    private final Samples samples;
    private final SlowStore store;
    private final String address;
    private final int concurrency;
    private final Duration readLimit;
    private final Path scratch;

    Epochs(Samples samples, SlowStore store, String address, int concurrency, Duration readLimit, Path scratch) {
        this.samples = samples;
        this.store = store;
        this.address = address;
        this.concurrency = concurrency;
        this.readLimit = readLimit;
        this.scratch = scratch;
    }

    /** Creates the files, each with a blob of its own, and their snapshot. */
    void createSnapshot() {
        try (NamespaceClient client = NamespaceClient.connect(address, 1)) {
            client.contents().setStorage(MOUNT, MountStorage.NONE
                    .withBlobStore("s3://" + SlowStore.BUCKET + "/" + SlowStore.BLOBS)
                    .withS3(store.endpoint(), SlowStore.REGION));
            int size = samples.fileBytes();
            for (int index = 0; index < samples.count();) {
                List<Operation> steps = new ArrayList<>();
                int count = Math.min(FILES_PER_TRANSACTION, samples.count() - index);
                for (BlobId blob : client.contents().beginUploads(MOUNT, 0, count, 0).blobs()) {
                    store.addBlob(blob, index);
                    steps.add(Change.create(MOUNT, EntryPath.of("/" + Samples.path(index++)), NewInode.file(0644))
                            .creatingParents(NewInode.directory(0755)));
                    steps.add(new Mutation.WriteContent(MOUNT, Mutation.resultOf(steps.size() - 1),
                            new ContentChange.Replace(
                                    Content.ofExtents(size, List.of(new Extent(0, size, blob, 0, size))))));
                }
                client.transact(steps, null);
            }
            long top = client.stat(MOUNT, EntryPath.of("/" + Samples.TOP), 0).entry().inode();
            client.snapshotSubtree(MOUNT, top, LABEL);
        }
    }

    /** Runs an epoch through the fsspec file system "nokv" or "s3fs". */
    Result python(String system, Path python, Path packageSources) throws IOException, InterruptedException {
        Path script = scratch.resolve("epoch.py");
        try (InputStream resource = Objects.requireNonNull(Epochs.class.getResourceAsStream("epoch.py"))) {
            Files.write(script, resource.readAllBytes());
        }
        boolean isNokv = system.equals("nokv");
        ProcessBuilder command = withStore(new ProcessBuilder(python.toString(), "-B", script.toString(), system,
                isNokv ? address : store.endpoint(),
                (isNokv ? "/" + MOUNT + "@" + LABEL : SlowStore.BUCKET) + "/" + Samples.TOP,
                samples.save(scratch.resolve("samples")).toString(), Integer.toString(samples.count()),
                Integer.toString(concurrency), Long.toString(readLimit.toSeconds())));
        command.environment().put("PYTHONPATH", packageSources.toString());
        Process process = command.start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException("the epoch with " + system + " ended with " + process.exitValue());
            }
            String[] words = output.strip().split(" ", -1);
            return report(system, new Times(Double.parseDouble(words[0]), Double.parseDouble(words[1]),
                    Integer.parseInt(words[2]), Double.parseDouble(words[3])));
        } finally {
            process.destroy();
        }
    }

    Result nokvFuse() throws IOException, InterruptedException {
        Path mounted = scratch.resolve("nokv-mount");
        List<String> command = new ArrayList<>(NokvProgram.classes(List.of("-XX:+UseSerialGC")).command());
        command.addAll(List.of("fuse", mounted.toString(), "--addr", address, "--path", "/" + Samples.TOP, "--snapshot",
                LABEL));
        return mounted("nokv fuse", command, mounted);
    }

    /** With asynchronous reads, rclone's mount would have only 12 in flight. Its other options save requests. */
    Result rclone(Path program) throws IOException, InterruptedException {
        Path mounted = scratch.resolve("rclone-mount");
        return mounted("rclone mount", List.of(program.toString(), "mount",
                ":s3:" + SlowStore.BUCKET + "/" + Samples.TOP,
                mounted.toString(), "--config", "/dev/null", "--cache-dir", scratch.resolve("rclone").toString(),
                "--s3-provider", "Minio", "--s3-endpoint", store.endpoint(), "--s3-region", SlowStore.REGION,
                "--s3-access-key-id", SlowStore.KEY, "--s3-secret-access-key", SlowStore.KEY, "--s3-list-version", "2",
                "--read-only", "--async-read=false", "--transfers", Integer.toString(concurrency), "--dir-cache-time",
                "1h",
                "--attr-timeout", "1h", "--use-server-modtime", "--s3-no-head-object", "--vfs-fast-fingerprint",
                "--buffer-size", "0", "--log-level", "ERROR"), mounted);
    }

    private ProcessBuilder withStore(ProcessBuilder command) {
        command.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        command.environment().putAll(store.environment());
        return command.redirectError(ProcessBuilder.Redirect.INHERIT).redirectInput(new File("/dev/null"));
    }

    private Result mounted(String system, List<String> command, Path mountPoint)
            throws IOException, InterruptedException {
        Object device = Files.getAttribute(Files.createDirectory(mountPoint), "unix:dev");
        Process process = withStore(new ProcessBuilder(command)).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            long deadline = System.nanoTime() + MOUNT_TIMEOUT.toNanos();
            while (Files.getAttribute(mountPoint, "unix:dev").equals(device)) {
                if (process.waitFor(POLL) || System.nanoTime() > deadline) {
                    throw new IOException(
                            system + " did not mount " + mountPoint + "; it needs /dev/fuse and fusermount3");
                }
            }
            return report(system, readTree(mountPoint, process));
        } finally {
            process.destroy();
            if (!process.waitFor(MOUNT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        }
    }

    private static double cpuSeconds(Process process) {
        return process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    private Times readTree(Path top, Process fileSystem) throws IOException, InterruptedException {
        double cpuBefore = cpuSeconds(fileSystem);
        long start = System.nanoTime();
        List<Path> files;
        try (Stream<Path> tree = Files.find(top, Integer.MAX_VALUE, (_, attributes) -> attributes.isRegularFile())) {
            files = new ArrayList<>(tree.sorted().toList());
        }
        if (files.size() != samples.count()) {
            throw new IOException(top + " has " + files.size() + " files instead of " + samples.count());
        }
        Collections.shuffle(files, new Random(1));
        long listed = System.nanoTime();
        AtomicInteger next = new AtomicInteger();
        Callable<Boolean> reader = () -> {
            for (int i = next.getAndIncrement(); i < files.size(); i = next.getAndIncrement()) {
                Path file = files.get(i);
                if (!Arrays.equals(Files.readAllBytes(file), samples.bytes(Samples.index(file.toString())))) {
                    return false;
                } else if (System.nanoTime() - listed > readLimit.toNanos()) {
                    break;
                }
            }
            return true;
        };
        try (ExecutorService readers = Executors.newFixedThreadPool(concurrency)) {
            for (Future<Boolean> isIntact : readers.invokeAll(Collections.nCopies(concurrency, reader))) {
                if (!isIntact.get()) {
                    throw new IOException("a file below " + top + " has the wrong bytes");
                }
            }
        } catch (ExecutionException e) {
            throw new IOException("cannot read a file below " + top, e);
        }
        return new Times((listed - start) / 1e9, (System.nanoTime() - listed) / 1e9,
                Math.min(next.get(), files.size()), cpuSeconds(fileSystem) - cpuBefore);
    }

    private Result report(String system, Times times) {
        SlowStore.Traffic traffic = store.takeTraffic();
        boolean isPartial = times.files < samples.count();
        System.out.printf(Locale.ROOT,
                "%s: listing %.2f s; %,d files in %.2f s%s, %,.0f files/s; %.2f s of CPU time;"
                        + " %,d requests to the store on %,d connections, at most %d at once%n",
                system, times.listingSeconds, times.files, times.readingSeconds,
                isPartial ? " (stopped at the time limit)" : "", times.files / times.readingSeconds, times.cpuSeconds,
                traffic.requests(), traffic.connections(), traffic.peak());
        return new Result(times.listingSeconds + times.readingSeconds * samples.count() / times.files, isPartial);
    }
}
