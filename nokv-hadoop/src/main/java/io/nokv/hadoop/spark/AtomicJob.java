package io.nokv.hadoop.spark;

import io.nokv.hadoop.JobOutput;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.mapreduce.JobContext;
import org.apache.hadoop.mapreduce.TaskAttemptContext;
import org.apache.spark.SparkContext;
import org.apache.spark.TaskContext;
import org.apache.spark.internal.io.FileCommitProtocol;
import org.apache.spark.internal.io.FileNameSpec;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.execution.QueryExecution;
import org.apache.spark.sql.execution.SQLExecution;
import org.apache.spark.sql.execution.datasources.InsertIntoHadoopFsRelationCommand;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** The commit protocol of a job that writes to NoKV. Spark passes on the result of one attempt of each task, so the other attempts need no coordination. */
final class AtomicJob extends FileCommitProtocol implements Serializable {
    private static final long serialVersionUID = 1;
    /** The limit on the inline data of all tasks. It keeps their results well below the default of {@code spark.driver.maxResultSize}. */
    private static final long MAX_INLINE_BYTES = 128L << 20;

    /** The state of the driver. */
    private record Job(JobOutput output, OutsideFiles outside, Queue<byte[]> finishedTasks) {}

    /** The state of one attempt on an executor. */
    private record Attempt(Path directory, OutsideFiles outside) {}

    private interface Work<T> {
        T run() throws IOException;
    }

    private final String jobId;
    private final String path;
    private final boolean overwritesPartitions;
    private final transient @Nullable Job job;
    private transient boolean hasDeletions;
    private transient @Nullable SaveMode mode;
    private transient @Nullable Attempt attempt;

    AtomicJob(String jobId, String path, JobOutput output, boolean overwritesPartitions) {
        this.jobId = jobId;
        this.path = path;
        this.overwritesPartitions = overwritesPartitions;
        this.job = new Job(output, new OutsideFiles(), new ConcurrentLinkedQueue<>());
    }

    private static <T> T unchecked(Work<T> work) {
        try {
            return work.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private Job job() {
        return Objects.requireNonNull(job);
    }

    private Attempt attempt() {
        return Objects.requireNonNull(attempt);
    }

    @Override
    public boolean deleteWithJob(FileSystem fileSystem, Path deleted, boolean recursive) {
        String relative = JobOutput.relative(new Path(path), deleted);
        if (relative == null) {
            job().outside.replace(deleted);
        } else {
            job().output.replace(relative);
            hasDeletions = true;
        }
        return true;
    }

    @Override
    public void setupJob(JobContext context) {
        JobOutput output = job().output;
        // Spark deletes nothing if the directory is missing. Another job may still write it first, so the commit needs the mode.
        InsertIntoHadoopFsRelationCommand command = runningCommand();
        mode = command == null ? null : command.mode();
        if (overwritesPartitions) {
            output.replaceWritten(Integer.MAX_VALUE);
        } else if (command != null && mode == SaveMode.Overwrite && !hasDeletions) {
            output.replaceWritten(command.staticPartitions().size());
        } else if (mode == SaveMode.ErrorIfExists || mode == SaveMode.Ignore) {
            output.requireEmpty();
        }
        try {
            output.check(context.getConfiguration());
        } catch (IOException e) {
            unchecked(this::close);
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private @Nullable InsertIntoHadoopFsRelationCommand runningCommand() {
        String id = SparkContext.getOrCreate().getLocalProperty(SQLExecution.EXECUTION_ID_KEY());
        QueryExecution query = id == null ? null : SQLExecution.getQueryExecution(Long.parseLong(id));
        return query != null && query.logical() instanceof InsertIntoHadoopFsRelationCommand command
                && command.outputPath().toString().equals(path) ? command : null;
    }

    private boolean close() throws IOException {
        job().output.close();
        return true;
    }

    @Override
    public void onTaskCommit(TaskCommitMessage task) {
        job().finishedTasks.add(editsOf(task));
    }

    /** A message is an array, which each of Spark's serializers accepts. */
    private static byte[] editsOf(TaskCommitMessage task) {
        return (byte[]) ((Object[]) task.obj())[0];
    }

    @Override
    public void commitJob(JobContext context, Seq<TaskCommitMessage> results) {
        Configuration options = new Configuration(context.getConfiguration());
        if (overwritesPartitions) {
            // As with Spark's protocol, a dynamic overwrite changes only its partitions.
            options.setBoolean(JobOutput.MARKS_SUCCESS, false);
        }
        List<byte[]> tasks = new ArrayList<>();
        for (TaskCommitMessage result : CollectionConverters.asJava(results)) {
            tasks.add(editsOf(result));
            job().outside.addAll((String[]) ((Object[]) result.obj())[1]);
        }
        unchecked(() -> {
            try {
                job().output.commit(tasks, options);
            } catch (FileAlreadyExistsException e) {
                if (mode != SaveMode.Ignore || !options.get(JobOutput.LABEL, "").isEmpty()) {
                    throw e;
                }
                job().output.abort(tasks);
                return close();
            }
            job().outside.publish(options, overwritesPartitions);
            return close();
        });
    }

    @Override
    public void abortJob(JobContext context) {
        try (JobOutput output = job().output) {
            output.abort(job().finishedTasks);
            job().outside.discard(context.getConfiguration());
        } catch (IOException e) {
            log().warn("cannot release the files of the failed job at {}; the server releases them later", path, e);
        }
    }

    @Override
    public void setupTask(TaskAttemptContext context) {
        TaskContext task = TaskContext.get();
        attempt = new Attempt(
                JobOutput.newTaskDirectory(new Path(path),
                        MAX_INLINE_BYTES / (task == null ? 1 : task.numPartitions())),
                new OutsideFiles());
    }

    /** Returns the name that Spark's protocol gives. Bucketed tables depend on it. */
    private String fileName(TaskAttemptContext context, FileNameSpec name) {
        return String.format(Locale.ROOT, "%spart-%05d-%s%s", name.prefix(),
                context.getTaskAttemptID().getTaskID().getId(), jobId, name.suffix());
    }

    @Override
    public String newTaskTempFile(TaskAttemptContext context, Option<String> directory, FileNameSpec name) {
        return attempt().directory + "/" + (directory.isEmpty() ? "" : directory.get() + "/") + fileName(context, name);
    }

    @Override
    public String newTaskTempFileAbsPath(TaskAttemptContext context, String directory, FileNameSpec name) {
        String relative = JobOutput.relative(new Path(path), new Path(directory));
        return relative == null
                ? attempt().outside.add(new Path(directory), fileName(context, name)).toString()
                : newTaskTempFile(context, relative.isEmpty() ? Option.empty() : Option.apply(relative), name);
    }

    @Override
    public TaskCommitMessage commitTask(TaskAttemptContext context) {
        Path directory = attempt().directory;
        return new TaskCommitMessage(new Object[]{
                unchecked(() -> JobOutput.finishTask(directory.getFileSystem(context.getConfiguration()), directory)),
                attempt().outside.paths()});
    }

    @Override
    public void abortTask(TaskAttemptContext context) {
        Path directory = attempt().directory;
        unchecked(() -> {
            directory.getFileSystem(context.getConfiguration()).delete(directory, true);
            attempt().outside.discard(context.getConfiguration());
            return true;
        });
    }
}
