package io.nokv.benchmark.spark;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares the commit of a job with that of Hadoop's default committer, on HDFS and on NoKV. */
@Command(name = "job-commit", mixinStandardHelpOptions = true, sortOptions = false, description = "The commit of a job with many files: NoKV's one commit, against Hadoop's default committer on HDFS and on NoKV.")
public final class JobCommitBenchmark implements Callable<Integer> {
    /** The part of the benchmark that needs Hadoop's classes. */
    public interface Jobs {
        void run(Path directory, String grpcAddress, int tasks, int partitions, int rounds) throws IOException;
    }

    @Option(names = "--tasks", defaultValue = "10", description = "Tasks, each of which writes one file into each partition (default: ${DEFAULT-VALUE}).")
    private int tasks;

    @Option(names = "--partitions", defaultValue = "1000", description = "Partitions of the table (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(names = "--rounds", defaultValue = "3", description = "New tables. The last one is then overwritten (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Override
    public Integer call() throws IOException, ReflectiveOperationException {
        if (tasks < 1 || partitions < 1 || rounds < 1) {
            throw new IllegalArgumentException("--tasks, --partitions and --rounds must be positive");
        }
        Jobs jobs = Class.forName("io.nokv.benchmark.filesystems.CommittedJobs").asSubclass(Jobs.class).getConstructor()
                .newInstance();
        Path directory = Files.createTempDirectory("nokv-jobs");
        try (Scratch _ = new Scratch(directory);
                ServerProcess server = ServerProcess.start(NokvProgram.server(List.of()), directory.resolve("nokv"))) {
            jobs.run(directory, Objects.requireNonNull(server.addresses().get("grpc")), tasks, partitions, rounds);
        }
        return 0;
    }
}
