package io.nokv.benchmark.filesystems;

import io.nokv.benchmark.spark.JobCommitBenchmark;
import io.nokv.hadoop.JobOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.mapreduce.JobContext;
import org.apache.hadoop.mapreduce.JobID;
import org.apache.hadoop.mapreduce.TaskAttemptContext;
import org.apache.hadoop.mapreduce.TaskAttemptID;
import org.apache.hadoop.mapreduce.TaskType;
import org.apache.hadoop.mapreduce.lib.output.FileOutputCommitter;
import org.apache.hadoop.mapreduce.task.JobContextImpl;
import org.apache.hadoop.mapreduce.task.TaskAttemptContextImpl;

/**
 * The calls that a Spark job makes to its file system, without Spark. The tasks run in turn. On HDFS the files are empty, because it runs without DataNodes.
 * The default committer uses its first algorithm, as in Spark.
 */
public final class CommittedJobs implements JobCommitBenchmark.Jobs {
    /** The size of a small Parquet file. */
    private static final byte[] BYTES = new byte[700];

    private final Configuration configuration = new Configuration();
    private int tasks;
    private int partitions;

    @Override
    public void run(java.nio.file.Path directory, String grpcAddress, int taskCount, int partitionCount, int rounds)
            throws IOException {
        tasks = taskCount;
        partitions = partitionCount;
        configuration.setInt(FileOutputCommitter.FILEOUTPUTCOMMITTER_ALGORITHM_VERSION, 1);
        try (HdfsTarget hdfs = new HdfsTarget(directory.resolve("hdfs"));
                FileSystem nokv = FileSystem.get(URI.create("nokv://default@" + grpcAddress), configuration)) {
            System.out.println(
                    """
                            | Job | NoKV: commit; whole job | HDFS: commit; whole job | NoKV with Hadoop's committer: commit; whole job \
                            | Speed of the commit over HDFS |
                            |---|---|---|---|---|""");
            for (int round = 0; round <= rounds; round++) {
                String table = "/table-" + Math.min(round, rounds - 1);
                Times own = inOneCommit(nokv, nokv.makeQualified(new Path("/own" + table)), round);
                Times peer = withCommitter(hdfs.fileSystem(), new Path(table), round, new byte[0]);
                Times earlier = withCommitter(nokv, new Path("/default" + table), round, BYTES);
                System.out.printf("| %s | %s | %s | %s | %.1f |%n",
                        round < rounds ? "New table " + (round + 1) : "Overwrite",
                        own, peer, earlier, (double) peer.commitNanos / (double) own.commitNanos);
            }
        }
    }

    private record Times(long commitNanos, long jobNanos) {
        static Times since(long commitStart, long jobStart) {
            long end = System.nanoTime();
            return new Times(end - commitStart, end - jobStart);
        }

        @Override
        public String toString() {
            return "%.2f; %.1f s".formatted((double) commitNanos / 1e9, (double) jobNanos / 1e9);
        }
    }

    private void write(FileSystem fileSystem, Path directory, int job, int task, byte[] bytes) throws IOException {
        for (int partition = 0; partition < partitions; partition++) {
            Path file = new Path(directory, "day=" + partition + "/part-" + task + "-" + job);
            try (OutputStream out = fileSystem.create(file, false)) {
                out.write(bytes);
            }
            // Spark reads the size for its statistics.
            fileSystem.getFileStatus(file);
        }
    }

    private Times inOneCommit(FileSystem fileSystem, Path table, int job) throws IOException {
        long start = System.nanoTime();
        Times times;
        try (JobOutput output = Objects.requireNonNull(JobOutput.open(table, configuration))) {
            output.replace("");
            output.check(configuration);
            List<byte[]> results = new ArrayList<>();
            for (int task = 0; task < tasks; task++) {
                Path directory = JobOutput.newTaskDirectory(table, (long) partitions * BYTES.length);
                write(fileSystem, directory, job, task, BYTES);
                results.add(JobOutput.finishTask(fileSystem, directory));
            }
            long commitStart = System.nanoTime();
            output.commit(results, configuration);
            times = Times.since(commitStart, start);
        }
        requireComplete(fileSystem, table);
        return times;
    }

    private Times withCommitter(FileSystem fileSystem, Path path, int job, byte[] bytes) throws IOException {
        long start = System.nanoTime();
        Path table = fileSystem.makeQualified(path);
        fileSystem.delete(table, true);
        JobContext context = new JobContextImpl(configuration, new JobID("job", job));
        FileOutputCommitter committer = new FileOutputCommitter(table, context);
        committer.setupJob(context);
        for (int task = 0; task < tasks; task++) {
            TaskAttemptContext attempt = new TaskAttemptContextImpl(configuration,
                    new TaskAttemptID("job", job, TaskType.MAP, task, 0));
            FileOutputCommitter ofTask = new FileOutputCommitter(table, attempt);
            write(fileSystem, ofTask.getWorkPath(), job, task, bytes);
            ofTask.commitTask(attempt);
        }
        long commitStart = System.nanoTime();
        committer.commitJob(context);
        Times times = Times.since(commitStart, start);
        requireComplete(fileSystem, table);
        return times;
    }

    private void requireComplete(FileSystem fileSystem, Path table) throws IOException {
        long files = fileSystem.getContentSummary(table).getFileCount();
        if (files != (long) tasks * partitions + 1) {
            throw new IOException(table + " has " + files + " files after its job");
        }
    }
}
