package io.nokv.benchmark.scale;

import io.nokv.benchmark.raft.Scratch;
import io.nokv.benchmark.scale.StepMeter.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code ./nokv benchmark cluster size}. It makes one {@link SizeRun} for each size, and compares their costs. */
@Command(name = "size", mixinStandardHelpOptions = true, sortOptions = false, description = {
        "Loads a realistic tree into five stores as an ordinary user, and runs reports, lookups by path and a FUSE mount. "
                + "Then adds a store, kills the coordinator, backs up, and restores onto five new stores.",
        "Prints the time, CPU time and memory of each step. Fails if a count or a sum is wrong after a step. Needs Linux and root."})
final class SizeBenchmark implements Callable<Integer> {
    private static final int USAGE = 2;
    private static final long MIN_ENTRIES = 20_000;

    @Option(names = "--entries", split = ",", paramLabel = "N", defaultValue = "2000000,20000000", description = "The sizes of the tree. Each entry needs up to 1 KB of disk space (default: ${DEFAULT-VALUE}).")
    private List<Long> sizes = List.of();

    @Option(names = "--memory", paramLabel = "SIZE", description = "The memory limit of each store. Six stores share this machine (default: ${DEFAULT-VALUE}).")
    private String memory = "3G";

    @Option(names = "--region-mib", paramLabel = "MIB", description = "The size above which regions split, so that a small tree can have many (default: that of a new cluster).")
    private long regionMib;

    @Option(names = "--dir", description = "Directory of the stores and the backup; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/cluster-size");

    @Override
    public Integer call() throws IOException, SQLException {
        if (sizes.stream().anyMatch(size -> size < MIN_ENTRIES) || regionMib < 0) {
            System.err.println("--entries must be at least " + MIN_ENTRIES + ", and --region-mib must not be negative");
            return USAGE;
        }
        if (!Files.isWritable(Path.of("/dev/fuse"))) {
            System.err.println("cannot open /dev/fuse for the mount; run the benchmark as root on Linux");
            return USAGE;
        }
        List<Map<String, Usage>> results = new ArrayList<>();
        for (long size : sizes) {
            try (Scratch _ = new Scratch(directory)) {
                results.add(new SizeRun(size, directory.toAbsolutePath(), memory, regionMib << 20).run());
            }
        }
        if (results.size() > 1) {
            compare("Seconds", "%,.1f", results, Usage::seconds);
            compare("CPU seconds", "%,.1f", results, usage -> usage.storeCpuSeconds() + usage.commandCpuSeconds());
            compare("MiB of the largest process", "%,.0f", results,
                    usage -> Math.max(usage.storeMib(), usage.commandMib()));
        }
        return 0;
    }

    private void compare(String title, String format, List<Map<String, Usage>> results, ToDoubleFunction<Usage> value) {
        System.out.printf(Locale.ROOT, "%n| %s | %s | Ratio |%n|---|%s%n", title, sizes.stream()
                .map(size -> String.format(Locale.ROOT, "%,d entries", size)).collect(Collectors.joining(" | ")),
                "---|".repeat(sizes.size() + 1));
        for (String step : results.getFirst().keySet()) {
            List<Double> values = results.stream()
                    .map(result -> value.applyAsDouble(Objects.requireNonNull(result.get(step)))).toList();
            System.out.printf(Locale.ROOT, "| %s | %s | %.1f |%n", step, values.stream()
                    .map(each -> String.format(Locale.ROOT, format, each)).collect(Collectors.joining(" | ")),
                    values.getLast() / values.getFirst());
        }
    }
}
