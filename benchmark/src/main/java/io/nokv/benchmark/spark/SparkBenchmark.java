package io.nokv.benchmark.spark;

import com.google.common.collect.Lists;
import io.nokv.benchmark.files.MinioServer;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.benchmark.sql.LoadedTree;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.client.NamespaceClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares {@code nokv://} with {@code s3a://} on one MinIO, and the catalog with the JDBC source on PostgreSQL. */
@Command(name = "spark", mixinStandardHelpOptions = true, sortOptions = false, description = "Spark's job commit, a listing and a large read: nokv:// against s3a:// on one MinIO. Reads and writes of the catalog, against Spark's JDBC source on PostgreSQL.")
@SuppressWarnings("NullAway.Init") // Picocli sets the fields.
public final class SparkBenchmark implements Callable<Integer> {
    private static final String MOUNT = "default";
    private static final int FILES_PER_TRANSACTION = 1_000;

    /** The parts, in the order in which they run. */
    @SuppressWarnings("IdentifierName") // The names are the values of the option.
    enum Part {
        files, read, write, ranges
    }

    @Option(names = "--parts", split = ",", defaultValue = "files,read,write,ranges", description = "The parts to run (default: ${DEFAULT-VALUE}).")
    private List<Part> parts;

    @Option(names = "--entries", defaultValue = "10000000", description = "Entries of the tree, and rows that the catalog writes (default: ${DEFAULT-VALUE}).")
    private long entries;

    @Option(names = "--partitions", defaultValue = "16", description = "Partitions of each read and write of a table (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(names = "--dir", description = "Keeps the loaded databases in this directory for later runs (default: a temporary one).")
    private @Nullable Path kept;

    @Option(names = "--committed", defaultValue = "1000", description = "Files that the job writes (default: ${DEFAULT-VALUE}).")
    private int committed;

    @Option(names = "--listed", defaultValue = "100000", description = "Files in the listed directory (default: ${DEFAULT-VALUE}).")
    private int listed;

    @Option(names = "--read-mib", defaultValue = "512", description = "Size of the file that is read (default: ${DEFAULT-VALUE}).")
    private int readMib;

    @Option(names = "--jobs", defaultValue = "1", description = "Measured jobs; one on s3a can take a minute (default: ${DEFAULT-VALUE}).")
    private int jobs;

    @Option(names = "--rounds", defaultValue = "5", description = "Measured listings and reads (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--warm-up", defaultValue = "20000", description = "Renames that the new server runs before Spark starts, so that it has compiled its code (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(names = "--jar", required = true, description = "The shaded Hadoop jar. The launcher builds and passes it.")
    private Path jar;

    @Option(names = "--tools", required = true, description = "Where build-tools/install-test-clients --spark has put Spark, s3a and MinIO. The launcher passes it.")
    private Path tools;

    @Override
    public Integer call() throws IOException, InterruptedException, SQLException {
        if (committed < 1 || listed < 1 || readMib < 1 || jobs < 1 || rounds < 1 || entries < 1 || partitions < 1) {
            throw new IllegalArgumentException(
                    "--committed, --listed, --read-mib, --jobs, --rounds, --entries and --partitions must be positive");
        }
        int code = parts.contains(Part.files) ? compareFileSystems() : 0;
        if (code != 0 || parts.stream().allMatch(Part.files::equals)) {
            return code;
        }
        Path temporary = Files.createTempDirectory("nokv-spark");
        try (Scratch _ = new Scratch(temporary)) {
            Path directory = Objects.requireNonNullElse(kept, temporary).toAbsolutePath().resolve("tree-" + entries);
            Path data = LoadedTree.open(directory, entries).data();
            if (parts.contains(Part.read) || parts.contains(Part.write)) {
                code = new CatalogComparison(entries, partitions, rounds, parts).run(data, jar.toAbsolutePath(),
                        tool("spark"), temporary);
            }
            if (parts.contains(Part.ranges)) {
                RangeCosts.print(data, partitions);
            }
            return code;
        }
    }

    private int compareFileSystems() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("nokv-spark");
        try (Scratch _ = new Scratch(directory);
                MinioServer minio = MinioServer.start(tool("minio/bin/minio"), directory.resolve("minio"));
                ServerProcess server = ServerProcess.start(NokvProgram.server(List.of()), directory.resolve("nokv"))) {
            String address = Objects.requireNonNull(server.addresses().get("grpc"));
            List<String> paths = IntStream.range(0, listed).mapToObj("listed/part-%07d"::formatted).toList();
            minio.createObjects(paths);
            createFiles(address, minio, paths);
            warmUpServer(address);
            return measure(directory, address, minio);
        }
    }

    private Path tool(String name) throws IOException {
        Path file = tools.resolve(name).toAbsolutePath();
        if (!Files.exists(file)) {
            throw new IOException(file + " is missing; run build-tools/install-test-clients --spark");
        }
        return file;
    }

    private static void createFiles(String address, MinioServer minio, List<String> paths) {
        try (NamespaceClient client = NamespaceClient.connect(address, 1)) {
            client.contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore("s3://" + MinioServer.BUCKET + "/blobs")
                    .withS3(minio.endpoint().toString(), MinioServer.REGION));
            for (List<String> batch : Lists.partition(paths, FILES_PER_TRANSACTION)) {
                List<Operation> steps = new ArrayList<>();
                for (String path : batch) {
                    long file = Mutation.resultOf(steps.size());
                    steps.add(Change.create(MOUNT, EntryPath.of("/" + path), NewInode.file(0644))
                            .creatingParents(NewInode.directory(0755)));
                    steps.add(new Mutation.WriteContent(MOUNT, file,
                            new ContentChange.Replace(Content.inline(new byte[]{'x'}))));
                }
                client.transact(steps, null);
            }
        }
    }

    /** MinIO is native code, and a production server has run for longer than one job. Spark and both clients stay cold. */
    private void warmUpServer(String address) {
        try (NamespaceClient client = NamespaceClient.connect(address, 1)) {
            List<EntryPath> paths = List.of(EntryPath.of("/warm-up/a/file"), EntryPath.of("/warm-up/b/file"));
            client.apply(Change.create(MOUNT, paths.get(0), NewInode.file(0644))
                    .creatingParents(NewInode.directory(0755)), null);
            client.apply(Change.create(MOUNT, EntryPath.of("/warm-up/b"), NewInode.directory(0755)), null);
            for (int i = 0; i < warmUp; i++) {
                client.stat(MOUNT, paths.get(i % 2), 0);
                client.transact(
                        List.of(Change.rename(MOUNT, paths.get(i % 2), paths.get(1 - i % 2), RenameMode.NO_REPLACE)),
                        null);
            }
        }
    }

    private int measure(Path directory, String address, MinioServer minio) throws IOException, InterruptedException {
        ProcessBuilder command = SparkProgram.command(tool("spark"), directory,
                """
                        spark.driver.extraClassPath %s:%s/*:%s/*
                        spark.hadoop.fs.s3a.endpoint %s
                        spark.hadoop.fs.s3a.endpoint.region %s
                        spark.hadoop.fs.s3a.path.style.access true
                        spark.hadoop.fs.s3a.aws.credentials.provider software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider
                        spark.hadoop.fs.s3a.buffer.dir %s
                        """
                        .formatted(jar.toAbsolutePath(), tool("hadoop-aws"), tool("aws-bundle"), minio.endpoint(),
                                MinioServer.REGION, directory),
                "measure.py", "nokv://" + address + "/" + MOUNT, "s3a://" + MinioServer.BUCKET, committed, listed,
                readMib, jobs, rounds);
        command.environment().putAll(minio.environment());
        return command.start().waitFor();
    }
}
