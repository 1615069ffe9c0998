package io.nokv.benchmark.datasets;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.fsmeta.client.NamespaceClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the reads of a training job and the workflow of a draft, each beside its peer. */
@Command(name = "datasets", mixinStandardHelpOptions = true, sortOptions = false, description = "An epoch over a snapshot beside s3fs and rclone mount, a draft beside nokv load, its merge beside a listing, a push beside DVC and rclone, and the bytes that versions move.")
public final class DatasetsBenchmark implements Callable<Integer> {
    /** The comparisons. */
    enum Row {
        PYTHON, FUSE, DRAFT, MERGE, PUSH, BUCKET, SCALE, BYTES, SMALL
    }

    private static final int MEDIAN_ROUNDS = 3;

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

    @Option(names = "--read-seconds", description = "The time limit of an epoch's reads, after which the rest is extrapolated (default: ${DEFAULT-VALUE}).")
    private int readSeconds = 60;

    @Option(names = "--tree-files", description = "Files of the tree that gets a draft (default: ${DEFAULT-VALUE}).")
    private int treeFiles = 1_000_000;

    @Option(names = "--changes", description = "Changes in each merge (default: ${DEFAULT-VALUE}).")
    private int changes = 1_000;

    @Option(names = "--merges", description = "Rounds of changes. The medians of the first three and of the last three are reported (default: ${DEFAULT-VALUE}).")
    private int merges = 15;

    @Option(names = "--push-files", description = "Small files of the pushed folder (default: ${DEFAULT-VALUE}).")
    private int pushFiles = 50_000;

    @Option(names = "--push-large-mib", description = "The total size of its eight large files (default: ${DEFAULT-VALUE}).")
    private int pushLargeMebibytes = 1_024;

    @Option(names = "--small-source", description = "A tree of real small files, which the row SMALL pushes to a bucket. Without it, that row is skipped.")
    private @Nullable Path smallSource;

    @Option(names = "--small-files", description = "The number of those files to take (default: ${DEFAULT-VALUE}).")
    private int smallFiles = 40_000;

    @Option(names = "--append-mib", description = "The size of the file to which the row BYTES appends (default: ${DEFAULT-VALUE}).")
    private int appendMebibytes = 1_024;

    @Option(names = "--scale-files", description = "Files of the large folder, which is compared with a tenth of them (default: ${DEFAULT-VALUE}).")
    private int scaleFiles = 1_000_000;

    @Option(names = "--scale-file-bytes", description = "The size of each (default: ${DEFAULT-VALUE}).")
    private int scaleFileBytes = 100;

    @Option(names = "--source-tree", description = "Has the Python package, and the tools of build-tools/install-test-clients (default: that of the launcher).")
    private Path sourceTree = Path.of(System.getProperty("nokv.launcher", "nokv")).toAbsolutePath().resolveSibling("");

    private final List<String> table = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (files < 1 || fileBytes < 1 || concurrency < 1 || readSeconds < 1 || latencyMillis < 0) {
            throw new IllegalArgumentException(
                    "--files, --file-bytes, --concurrency and --read-seconds must be positive, and --latency-millis must not be negative");
        }
        if (changes < 1 || merges < 1 || treeFiles < (rows.contains(Row.MERGE) ? (long) changes * merges : 1)) {
            throw new IllegalArgumentException(
                    "--changes and --merges must be positive, and --tree-files must be at least their product");
        }
        if (pushFiles < PushedFolder.CHANGES || pushLargeMebibytes < 0 || appendMebibytes < 0) {
            throw new IllegalArgumentException("--push-files must be at least " + PushedFolder.CHANGES
                    + ", and --push-large-mib and --append-mib must not be negative");
        }
        if (scaleFiles < 10 * PushedFolder.CHANGES || scaleFileBytes < 1) {
            throw new IllegalArgumentException("--scale-files must be at least " + 10 * PushedFolder.CHANGES
                    + ", and --scale-file-bytes must be positive");
        }
        Path directory = Files.createTempDirectory("nokv-datasets");
        try (Scratch _ = new Scratch(directory)) {
            if (rows.contains(Row.PYTHON) || rows.contains(Row.FUSE)) {
                measureEpochs(directory);
            }
            if (rows.contains(Row.DRAFT) || rows.contains(Row.MERGE)) {
                measureDraft(directory);
            }
            if (rows.contains(Row.PUSH) || rows.contains(Row.BUCKET)) {
                measurePushes(directory);
            }
            if (rows.contains(Row.SMALL) && smallSource != null) {
                measureSmallFiles(directory.resolve("real"), smallSource);
            }
            if (rows.contains(Row.SCALE)) {
                measureScale(directory);
            }
            if (rows.contains(Row.BYTES)) {
                Map<String, Long> moved = new MovedBytes(directory.resolve("moved")).measure(appendMebibytes);
                System.out.println("\n| Case | Bytes |\n|---|---|");
                moved.forEach((title, bytes) -> System.out.printf(Locale.ROOT, "| %s | %,d |%n", title, bytes));
            }
        }
        if (!table.isEmpty()) {
            System.out.println("\n| Case | NoKV | Peer | Relative speed |\n|---|---|---|---|");
        }
        table.forEach(System.out::println);
        return 0;
    }

    private void measureEpochs(Path directory) throws IOException, InterruptedException {
        Samples samples = new Samples(files, fileBytes);
        try (SlowStore store = new SlowStore(samples, Duration.ofMillis(latencyMillis));
                ServerProcess server = ServerProcess.start(NokvProgram.server(List.of("-Xmx1g")),
                        directory.resolve("epochs"))) {
            Epochs epochs = new Epochs(samples, store, Objects.requireNonNull(server.addresses().get("grpc")),
                    concurrency, Duration.ofSeconds(readSeconds), directory);
            epochs.createSnapshot();
            store.warmUp(files / 10);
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

    private void measureSmallFiles(Path directory, Path source) throws IOException, InterruptedException {
        PushedFolder folder = new PushedFolder(directory, 0, 0, 0);
        Collection<Long> distinct = folder.copyFrom(source, smallFiles);
        if (distinct.isEmpty()) {
            throw new IllegalArgumentException("--small-source must have files, and --small-files must be positive");
        }
        long distinctBytes = distinct.stream().mapToLong(Long::longValue).sum();
        PushedFolder.ServedCost cost = folder.throughServer(tool("minio/bin/minio"));
        System.out.printf(Locale.ROOT, """

                | Case | Count |
                |---|---|
                | Distinct files | %,d |
                | Their bytes | %,d |
                | Requests to the bucket, for a push through the server | %,d |
                | Bytes of the pull | %,d |
                | The same, over the distinct bytes | %.2f |
                """, distinct.size(), distinctBytes, cost.bucketRequests(), cost.pulledBytes(),
                (double) cost.pulledBytes() / distinctBytes);
        folder.besideRclone(tool("s3/bin/rclone"), tool("minio/bin/minio"), this::add);
    }

    private void measurePushes(Path directory) throws IOException, InterruptedException {
        PushedFolder folder = new PushedFolder(directory, pushFiles, fileBytes, pushLargeMebibytes);
        if (rows.contains(Row.PUSH)) {
            folder.besideDvc(tool("dvc/bin/dvc"), this::add);
        }
        if (rows.contains(Row.BUCKET)) {
            folder.besideRclone(tool("s3/bin/rclone"), tool("minio/bin/minio"), this::add);
        }
    }

    private void measureScale(Path directory) throws IOException, InterruptedException {
        List<PushedFolder.Cost> small = new PushedFolder(directory.resolve("small"), scaleFiles / 10, scaleFileBytes, 0)
                .alone();
        List<PushedFolder.Cost> large = new PushedFolder(directory.resolve("large"), scaleFiles, scaleFileBytes, 0)
                .alone();
        System.out.printf(Locale.ROOT, "%n| Case | %,d files | %,d files | Ratio of the times |%n|---|---|---|---|%n",
                scaleFiles / 10, scaleFiles);
        for (int i = 0; i < small.size(); i++) {
            PushedFolder.Cost a = small.get(i);
            PushedFolder.Cost b = large.get(i);
            System.out.printf(Locale.ROOT, "| %s | %.1f s, %d MiB | %.1f s, %d MiB | %.1f |%n", a.title(), a.seconds(),
                    a.kibibytes() >> 10, b.seconds(), b.kibibytes() >> 10, b.seconds() / a.seconds());
        }
    }

    private void measureDraft(Path directory) throws IOException, InterruptedException {
        DraftedTree tree = new DraftedTree(treeFiles);
        Path data = directory.resolve("tree");
        double load = tree.load(data, directory);
        try (ServerProcess server = ServerProcess.start(NokvProgram.server(List.of("-Xmx2g")), data);
                NamespaceClient client = NamespaceClient.connect(Objects.requireNonNull(server.addresses().get("grpc")),
                        1)) {
            Duration before = server.cpuTime();
            double draft = tree.createDraft(client);
            System.out.printf(Locale.ROOT, "nokv load: %.2f s, draft: %.2f s with %.2f s of the server's CPU time%n",
                    load, draft, server.cpuTime().minus(before).toMillis() / 1e3);
            tree.verifyDraft(client);
            if (rows.contains(Row.DRAFT)) {
                add(String.format(Locale.ROOT, "Making a draft of %,d files, against `nokv load`", treeFiles), draft,
                        load);
            }
            if (rows.contains(Row.MERGE)) {
                measureMerges(tree, client, server);
            }
        }
    }

    private void measureMerges(DraftedTree tree, NamespaceClient client, ServerProcess server) {
        double[] merging = new double[merges];
        double[] listing = new double[merges];
        for (int round = 0; round < merges; round++) {
            tree.change(client, changes, round);
            Duration before = server.cpuTime();
            merging[round] = tree.diffAndMerge(client, changes);
            Duration cpu = server.cpuTime().minus(before);
            listing[round] = tree.listOrigin(client);
            System.out.printf(Locale.ROOT,
                    "diff and merge: %.2f s with %.2f s of the server's CPU time, listing: %.2f s%n",
                    merging[round], cpu.toMillis() / 1e3, listing[round]);
        }
        int rounds = Math.min(merges, MEDIAN_ROUNDS);
        for (int from : IntStream.of(0, merges - rounds).distinct().toArray()) {
            add(String.format(Locale.ROOT,
                    "Diff and merge of %,d changes in %,d files, against listing them once, rounds %d to %d", changes,
                    treeFiles, from + 1, from + rounds), median(merging, from, rounds), median(listing, from, rounds));
        }
    }

    private static double median(double[] values, int from, int count) {
        return Arrays.stream(values, from, from + count).sorted().toArray()[count / 2];
    }

    private Path tool(String name) throws IOException {
        Path file = sourceTree.resolve(".nokv-build").resolve(name);
        if (!Files.exists(file)) {
            throw new IOException(file + " is missing; run build-tools/install-test-clients --dvc");
        }
        return file;
    }

    private void add(String title, Epochs.Result nokv, Epochs.Result peer) {
        table.add(String.format(Locale.ROOT, "| %s | %s | %s | %.2f |", title, cell(nokv), cell(peer),
                peer.seconds() / nokv.seconds()));
    }

    private static String cell(Epochs.Result result) {
        return String.format(Locale.ROOT, "%.2f s%s", result.seconds(),
                result.isExtrapolated() ? ", extrapolated" : "");
    }

    private void add(String title, double nokvSeconds, double peerSeconds) {
        add(title, new Epochs.Result(nokvSeconds, false), new Epochs.Result(peerSeconds, false));
    }
}
