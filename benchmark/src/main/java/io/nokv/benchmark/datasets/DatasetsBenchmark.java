package io.nokv.benchmark.datasets;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the reads of a training job and the workflow of a draft, each beside its peer. */
@Command(name = "datasets", mixinStandardHelpOptions = true, sortOptions = false, description = "An epoch over a snapshot beside s3fs and rclone mount, a draft beside nokv load, and its merge beside a listing.")
public final class DatasetsBenchmark implements Callable<Integer> {
    /** The comparisons. */
    enum Row {
        PYTHON, FUSE
    }

    @Option(names = "--rows", split = ",", description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
    private List<Row> rows = List.of(Row.values());

    @Option(names = "--files", description = "Files of an epoch (default: ${DEFAULT-VALUE}).")
    private int files = 100_000;

    @Option(names = "--file-bytes", description = "The size of each (default: ${DEFAULT-VALUE}).")
    private int fileBytes = 16_384;

    @Option(names = "--latency-millis", description = "The delay of each request to the store (default: ${DEFAULT-VALUE}).")
    private int latencyMillis = 20;

    @Option(names = "--concurrency", description = "Files that each system reads at once (default: ${DEFAULT-VALUE}).")
    private int concurrency = 64;

    @Option(names = "--source-tree", description = "Has the Python package, and the tools of build-tools/install-test-clients (default: that of the launcher).")
    private Path sourceTree = Path.of(System.getProperty("nokv.launcher", "nokv")).toAbsolutePath().resolveSibling("");

    private final List<String> table = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (files < 1 || fileBytes < 1 || concurrency < 1 || latencyMillis < 0) {
            throw new IllegalArgumentException(
                    "--files, --file-bytes and --concurrency must be positive, and --latency-millis must not be negative");
        }
        Path directory = Files.createTempDirectory("nokv-datasets");
        try (Scratch _ = new Scratch(directory)) {
            if (rows.contains(Row.PYTHON) || rows.contains(Row.FUSE)) {
                measureEpochs(directory);
            }
        }
        System.out.println("\n| Case | NoKV | Peer | Relative speed |\n|---|---|---|---|");
        table.forEach(System.out::println);
        return 0;
    }

    private void measureEpochs(Path directory) throws IOException, InterruptedException {
        Samples samples = new Samples(files, fileBytes);
        try (SlowStore store = new SlowStore(samples, Duration.ofMillis(latencyMillis));
                ServerProcess server = ServerProcess.start(NokvProgram.server(List.of("-Xmx1g")),
                        directory.resolve("epochs"))) {
            Epochs epochs = new Epochs(samples, store, Objects.requireNonNull(server.addresses().get("grpc")),
                    concurrency, directory);
            epochs.createSnapshot();
            String epoch = String.format(Locale.ROOT, "An epoch over %,d files of a snapshot", files);
            if (rows.contains(Row.PYTHON)) {
                Path python = tool("fsspec/bin/python");
                Path sources = sourceTree.resolve("clients/python/src");
                add(epoch + " in Python, against s3fs", epochs.python("nokv", python, sources),
                        epochs.python("s3fs", python, sources));
            }
            if (rows.contains(Row.FUSE)) {
                Path rclone = tool("s3/bin/rclone");
                add(epoch + " through FUSE, against `rclone mount`", epochs.nokvFuse(), epochs.rclone(rclone));
            }
        }
    }

    private Path tool(String name) throws IOException {
        Path file = sourceTree.resolve(".nokv-build").resolve(name);
        if (!Files.exists(file)) {
            throw new IOException(file + " is missing; run build-tools/install-test-clients");
        }
        return file;
    }

    private void add(String title, double nokvSeconds, double peerSeconds) {
        table.add(String.format(Locale.ROOT, "| %s | %.2f s | %.2f s | %.2f |", title, nokvSeconds, peerSeconds,
                peerSeconds / nokvSeconds));
    }
}
