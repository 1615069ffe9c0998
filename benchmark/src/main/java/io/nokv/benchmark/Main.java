package io.nokv.benchmark;

import io.nokv.benchmark.datasets.DatasetsBenchmark;
import io.nokv.benchmark.engine.EngineBenchmark;
import io.nokv.benchmark.fetch.BulkFetch;
import io.nokv.benchmark.files.FilesBenchmark;
import io.nokv.benchmark.files.TransfersBenchmark;
import io.nokv.benchmark.jmh.JmhBenchmark;
import io.nokv.benchmark.namespace.Beside;
import io.nokv.benchmark.namespace.Features;
import io.nokv.benchmark.namespace.NamespaceBenchmark;
import io.nokv.benchmark.namespace.Start;
import io.nokv.benchmark.namespace.WarmUp;
import io.nokv.benchmark.raft.RaftBenchmark;
import io.nokv.benchmark.scale.ClusterBenchmark;
import io.nokv.benchmark.scale.ScaleBenchmark;
import io.nokv.benchmark.spark.JobCommitBenchmark;
import io.nokv.benchmark.spark.SparkBenchmark;
import io.nokv.benchmark.sql.ClaimsBenchmark;
import io.nokv.benchmark.sql.ColdBenchmark;
import io.nokv.benchmark.sql.FollowBenchmark;
import io.nokv.benchmark.sql.ImportBenchmark;
import io.nokv.benchmark.sql.LargeTreeBenchmark;
import io.nokv.benchmark.sql.LoadBenchmark;
import io.nokv.benchmark.sql.ReleaseComparison;
import io.nokv.benchmark.sql.RightsBenchmark;
import io.nokv.benchmark.sql.SqlBenchmark;
import io.nokv.benchmark.sql.StatementsBenchmark;
import io.nokv.benchmark.sql.TablesBenchmark;
import io.nokv.benchmark.sql.TagBenchmark;
import io.nokv.benchmark.sql.ToolBenchmark;
import io.nokv.benchmark.sql.TotalsBenchmark;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** What {@code ./nokv benchmark} runs: one subcommand per benchmark. */
@Command(name = "benchmark", mixinStandardHelpOptions = true, subcommands = {NamespaceBenchmark.class,
        Beside.class, Features.class,
        BulkFetch.class, ClaimsBenchmark.class, ClusterBenchmark.class, ColdBenchmark.class,
        DatasetsBenchmark.class, EngineBenchmark.class, FilesBenchmark.class, FollowBenchmark.class,
        ImportBenchmark.class,
        JmhBenchmark.class, JobCommitBenchmark.class,
        LargeTreeBenchmark.class, LoadBenchmark.class,
        RaftBenchmark.class,
        ReleaseComparison.class, RightsBenchmark.class, ScaleBenchmark.class, SparkBenchmark.class, SqlBenchmark.class,
        Start.class, StatementsBenchmark.class,
        WarmUp.class,
        TablesBenchmark.class, TagBenchmark.class, ToolBenchmark.class,
        TotalsBenchmark.class,
        TransfersBenchmark.class}, description = "Benchmarks against peers, side by side in one run on this machine.", synopsisSubcommandLabel = "BENCHMARK")
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
    }
}
