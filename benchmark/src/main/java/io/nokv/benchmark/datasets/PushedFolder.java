package io.nokv.benchmark.datasets;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.nokv.benchmark.files.MinioServer;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A folder that {@code nokv push} and its peers store. Each time includes the start of the command, and a {@code sync} after it. */
final class PushedFolder {
    static final int CHANGES = 100;
    private static final int FILES_PER_DIRECTORY = 500;
    private static final int LARGE_FILES = 8;
    private static final long MEMORY_POLL_MILLIS = 50;

    /** The receiver of one row of results. */
    interface Results {
        void add(String title, double nokvSeconds, double peerSeconds);
    }

    /** The time and the peak resident memory of a command. */
    record Cost(String title, double seconds, long kibibytes) {}

    private final Path directory;
    private final Path project;
    private final Path folder;
    private final int files;
    private final int fileBytes;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, String> environment = new HashMap<>();
    /** The peak resident memory of the last timed command. */
    private long peakKibibytes;

    PushedFolder(Path directory, int files, int fileBytes, int largeMebibytes) throws IOException {
        this.directory = directory;
        this.project = directory.resolve("project");
        this.folder = project.resolve("images");
        environment.put("XDG_CONFIG_HOME", directory.resolve("config").toString());
        this.files = files;
        this.fileBytes = fileBytes;
        for (int i = 0; i < files; i++) {
            writeSmall(i);
        }
        for (int i = 0; i < (files == 0 ? 0 : LARGE_FILES); i++) {
            write("large", i, Math.multiplyExact(largeMebibytes, (1 << 20) / LARGE_FILES));
        }
    }

    /** Adds up to {@code count} files of a tree, evenly spaced in the order of their paths. Returns the size of each distinct file. It skips symlinks. */
    Collection<Long> copyFrom(Path source, int count) throws IOException {
        Map<HashCode, Long> distinct = new HashMap<>();
        try (Stream<Path> all = Files.walk(source)) {
            List<Path> found = all.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)).sorted()
                    .toList();
            int taken = Math.min(count, found.size());
            for (int i = 0; i < taken; i++) {
                Path file = found.get((int) ((long) i * found.size() / taken));
                byte[] bytes = Files.readAllBytes(file);
                Path copy = folder.resolve(source.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.write(copy, bytes);
                distinct.put(Hashing.sha256().hashBytes(bytes), (long) bytes.length);
            }
        }
        return distinct.values();
    }

    /** The costs of a push and a pull whose bytes pass through a server. */
    record ServedCost(long bucketRequests, long pulledBytes) {}

    ServedCost throughServer(Path minioProgram) throws IOException, InterruptedException {
        try (MinioServer minio = MinioServer.start(minioProgram, directory.resolve("served-minio"))) {
            environment.putAll(minio.environment());
            nokv("served", "init", "--bucket", "s3://" + MinioServer.BUCKET + "/blobs", "--endpoint",
                    minio.endpoint().toString());
            Path served = directory.resolve("served");
            try (ServerProcess server = ServerProcess.launch(
                    new NokvProgram(List.of(NokvProgram.ownLauncher()), environment), served.resolve("nokv-data"),
                    served.resolve("log"), List.of("--config", served.resolve("nokv.json").toString()))) {
                server.awaitReady();
                environment.put("NOKV_BLOB_ACCESS", "server");
                long before = minio.requests();
                push("served", "v1");
                long requests = minio.requests() - before;
                Path pulled = directory.resolve("pulled");
                run(served, List.of(NokvProgram.ownLauncher(), "pull", "/images@v1", pulled.toString()));
                long bytes = Long.parseLong(Pattern.compile("(\\d+) bytes transferred")
                        .matcher(Files.readString(directory.resolve("command.log"))).results().findFirst().orElseThrow()
                        .group(1));
                run(directory, List.of("diff", "-rq", "-x", ".nokv-*", folder.toString(), pulled.toString()));
                return new ServedCost(requests, bytes);
            } finally {
                environment.remove("NOKV_BLOB_ACCESS");
            }
        }
    }

    private void writeSmall(int number) throws IOException {
        write("class-" + number / FILES_PER_DIRECTORY, number, fileBytes);
    }

    private void write(String parent, int number, int size) throws IOException {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        Files.write(Files.createDirectories(folder.resolve(parent)).resolve(number + ".bin"), bytes);
    }

    /** Compares with DVC. Both systems store the bytes in a local directory. */
    void besideDvc(Path program, Results results) throws IOException, InterruptedException {
        String dvc = program.toString();
        environment.put("DVC_NO_ANALYTICS", "1");
        environment.put("DVC_SITE_CACHE_DIR", directory.resolve("dvc-site").toString());
        Path clone = directory.resolve("clone");
        for (Path each : List.of(project, clone)) {
            Files.writeString(Files.createDirectories(each.resolve(".dvc")).resolve("config"), """
                    [core]
                    no_scm = true
                    analytics = false
                    check_update = false
                    remote = store
                    ['remote "store"']
                    url = %s
                    """.formatted(directory.resolve("dvc-store")));
        }
        nokv("project", "init");
        results.add("A first push, against `dvc add` and `dvc push`", nokv("project", "track", "images"), dvcPush(dvc));
        change();
        results.add("A push after " + CHANGES + " changes, against the same", nokv("project", "push", "images"),
                dvcPush(dvc));
        Files.copy(project.resolve("images.dvc"), clone.resolve("images.dvc"));
        Path pulled = Files.createDirectory(project.resolve("copy")).resolve("images");
        Files.copy(project.resolve("images.nokv"), pulled.resolveSibling("images.nokv"));
        results.add("A pull into an empty directory, against `dvc pull`", nokv("project", "pull", "copy/images"),
                timed(clone, List.of(dvc, "pull", "--quiet")));
        for (Path copy : List.of(pulled, clone.resolve("images"))) {
            run(directory, List.of("diff", "-rq", "-x", ".nokv-*", folder.toString(), copy.toString()));
        }
    }

    private void change() throws IOException {
        for (int i = 0; i < CHANGES; i++) {
            writeSmall(files / CHANGES * i);
        }
    }

    /** Measures a first push, a push of changes and a pull. Each process includes the database. */
    List<Cost> alone() throws IOException, InterruptedException {
        nokv("local", "init");
        Cost first = new Cost("A first push", push("local", "v1"), peakKibibytes);
        change();
        Cost second = new Cost("A push after " + CHANGES + " changes", push("local", "v2"), peakKibibytes);
        Path pulled = directory.resolve("pulled");
        Cost pull = new Cost("A pull into an empty directory", nokv("local", "pull", "/images@v2", pulled.toString()),
                peakKibibytes);
        run(directory, List.of("diff", "-rq", "-x", ".nokv-*", folder.toString(), pulled.toString()));
        return List.of(first, second, pull);
    }

    /** Runs a command in the project, and returns its output. */
    String output(String... arguments) throws IOException, InterruptedException {
        run(project, Stream.concat(Stream.of(NokvProgram.ownLauncher()), Stream.of(arguments)).toList());
        return Files.readString(directory.resolve("command.log"));
    }

    Path project() {
        return project;
    }

    /** Replaces the first small files. */
    void rewrite(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            writeSmall(i);
        }
    }

    void delete(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Files.delete(folder.resolve("class-" + i / FILES_PER_DIRECTORY).resolve(i + ".bin"));
        }
    }

    private double dvcPush(String dvc) throws IOException, InterruptedException {
        return timed(project, List.of(dvc, "add", "--quiet", "images"))
                + timed(project, List.of(dvc, "push", "--quiet"));
    }

    /** Compares with rclone. Both send 16 files at once to one MinIO, with one request for each small file. */
    void besideRclone(Path rclone, Path minioProgram, Results results) throws IOException, InterruptedException {
        try (MinioServer minio = MinioServer.start(minioProgram, directory.resolve("minio"))) {
            environment.putAll(minio.environment());
            String endpoint = minio.endpoint().toString();
            nokv("bucket", "init", "--bucket", "s3://" + MinioServer.BUCKET + "/blobs", "--endpoint", endpoint);
            results.add("A first push to a bucket, against `rclone copy`", push("bucket", "v1"),
                    timed(project,
                            List.of(rclone.toString(), "copy", "images", ":s3:" + MinioServer.BUCKET + "/copy",
                                    "--config", "/dev/null",
                                    "--s3-provider", "Minio", "--s3-endpoint", endpoint, "--s3-env-auth",
                                    "--s3-no-check-bucket", "--s3-no-head", "--transfers", "16")));
        }
    }

    /** Keeps the base outside the folder, where the peers would copy it. */
    private double push(String database, String label) throws IOException, InterruptedException {
        return nokv(database, "push", folder.toString(), "/images", "--label", label, "--state", "state");
    }

    private double nokv(String database, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(NokvProgram.ownLauncher());
        return timed(Files.createDirectories(directory.resolve(database)), command);
    }

    private double timed(Path in, List<String> command) throws IOException, InterruptedException {
        List<String> sync = List.of("sync", "--file-system", directory.toString());
        run(in, sync);
        long start = System.nanoTime();
        peakKibibytes = run(in, command);
        long ended = System.nanoTime();
        run(in, sync);
        long synced = System.nanoTime();
        System.out.printf(Locale.ROOT, "%s %s: %.2f s, and %.2f s for sync%n",
                Path.of(command.getFirst()).getFileName(), command.get(1),
                (ended - start) / 1e9, (synced - ended) / 1e9);
        return (synced - start) / 1e9;
    }

    /** Returns the peak resident memory of the command in KiB, as of the last poll. */
    private long run(Path in, List<String> command) throws IOException, InterruptedException {
        Path log = directory.resolve("command.log");
        ProcessBuilder builder = new ProcessBuilder(command).directory(in.toFile()).redirectErrorStream(true)
                .redirectOutput(log.toFile()).redirectInput(new File("/dev/null"));
        builder.environment().keySet().removeIf(
                name -> name.startsWith("AWS_") || List.of("NOKV_URL", "NOKV_DATA", "NOKV_STORE_URL").contains(name));
        builder.environment().putAll(environment);
        Process process = builder.start();
        long peak = 0;
        while (!process.waitFor(MEMORY_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            peak = Math.max(peak, peakKibibytes(process));
        }
        if (process.exitValue() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + Files.readString(log));
        }
        return peak;
    }

    private static long peakKibibytes(Process process) {
        try {
            return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                    .filter(line -> line.startsWith("VmHWM:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
        } catch (IOException _) {
            // The process has just ended.
            return 0;
        }
    }
}
