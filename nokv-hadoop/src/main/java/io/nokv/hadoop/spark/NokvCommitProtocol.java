package io.nokv.hadoop.spark;

import io.nokv.hadoop.JobOutput;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.mapreduce.JobContext;
import org.apache.hadoop.mapreduce.TaskAttemptContext;
import org.apache.spark.internal.io.FileCommitProtocol;
import org.apache.spark.internal.io.FileNameSpec;
import org.apache.spark.sql.execution.datasources.SQLHadoopMapReduceCommitProtocol;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.collection.immutable.Seq;

/**
 * The choice of a job's commit protocol: {@link AtomicJob} for NoKV, and Spark's default for all other file systems. Executors receive only the chosen one, so
 * their other jobs do not need this jar.
 */
public final class NokvCommitProtocol extends FileCommitProtocol implements Serializable {
    private static final long serialVersionUID = 1;

    private final String jobId;
    private final String path;
    private final boolean overwritesPartitions;
    private transient @Nullable FileCommitProtocol chosen;

    /** Spark calls this constructor by reflection. */
    public NokvCommitProtocol(String jobId, String path, boolean overwritesPartitions) {
        this.jobId = jobId;
        this.path = path;
        this.overwritesPartitions = overwritesPartitions;
    }

    private FileCommitProtocol choose(Configuration configuration) {
        if (chosen == null) {
            try {
                JobOutput output = JobOutput.open(new Path(path), configuration);
                if (output == null && !configuration.get(JobOutput.LABEL, "").isEmpty()) {
                    throw new IOException("cannot apply the option " + JobOutput.LABEL + " to " + path
                            + ": it needs a nokv:// path in a database whose upgrade to 0.10.0 is finalized");
                }
                chosen = output == null
                        ? new SQLHadoopMapReduceCommitProtocol(jobId, path, overwritesPartitions)
                        : new AtomicJob(jobId, path, output, overwritesPartitions);
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        }
        return chosen;
    }

    private FileCommitProtocol chosen() {
        if (chosen == null) {
            throw new IllegalStateException("the job that writes " + path + " has not been set up");
        }
        return chosen;
    }

    private Object writeReplace() {
        return chosen == null ? this : chosen;
    }

    @Override
    public boolean deleteWithJob(FileSystem fileSystem, Path deleted, boolean recursive) {
        return choose(fileSystem.getConf()).deleteWithJob(fileSystem, deleted, recursive);
    }

    @Override
    public void setupJob(JobContext job) {
        choose(job.getConfiguration()).setupJob(job);
    }

    @Override
    public void commitJob(JobContext job, Seq<TaskCommitMessage> tasks) {
        chosen().commitJob(job, tasks);
    }

    @Override
    public void abortJob(JobContext job) {
        chosen().abortJob(job);
    }

    @Override
    public void onTaskCommit(TaskCommitMessage task) {
        chosen().onTaskCommit(task);
    }

    @Override
    public void setupTask(TaskAttemptContext task) {
        choose(task.getConfiguration()).setupTask(task);
    }

    @Override
    public String newTaskTempFile(TaskAttemptContext task, Option<String> directory, FileNameSpec name) {
        return chosen().newTaskTempFile(task, directory, name);
    }

    @Override
    public String newTaskTempFileAbsPath(TaskAttemptContext task, String directory, FileNameSpec name) {
        return chosen().newTaskTempFileAbsPath(task, directory, name);
    }

    @Override
    public TaskCommitMessage commitTask(TaskAttemptContext task) {
        return chosen().commitTask(task);
    }

    @Override
    public void abortTask(TaskAttemptContext task) {
        chosen().abortTask(task);
    }
}
