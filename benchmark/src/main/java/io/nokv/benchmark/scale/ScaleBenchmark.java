package io.nokv.benchmark.scale;

import io.nokv.benchmark.scale.ScaleCluster.Directory;
import io.nokv.benchmark.scale.Throughput.Rate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code ./nokv benchmark scale}. */
@Command(name = "scale", mixinStandardHelpOptions = true, sortOptions = false, description = {
        "Measures one mount on several store processes of this machine.",
        "throughput: creates and lookups per second, and CPU time per operation, with every store capped at the same share of a core by cpulimit.",
        "failover: pauses of clients after kill -9 of a data leader and of the root's leader.",
        "transactions: latency of a transaction over two regions and over one."})
public final class ScaleBenchmark implements Callable<Integer> {
    private static final int USAGE = 2;
    private static final double SETTLE_SECONDS = 3;

    enum Mode {
        THROUGHPUT, FAILOVER, TRANSACTIONS
    }

    @Parameters(arity = "0..1", paramLabel = "MODE", description = "throughput (default), failover or transactions.")
    private Mode mode = Mode.THROUGHPUT;

    @Option(names = "--stores", split = ",", paramLabel = "N", description = "Cluster sizes (default: 3,6,9 for throughput, else 3).")
    private @Nullable List<Integer> stores;

    @Option(names = "--cap", defaultValue = "15", paramLabel = "PERCENT", description = "Share of one core for each store in the throughput mode; 0: no cap (default: ${DEFAULT-VALUE}).")
    private int cap;

    @Option(names = "--clients", defaultValue = "2048", description = "Operations in flight in the throughput mode, the same for every cluster size (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(names = "--directories", defaultValue = "18", description = "Directories, each in its own region (default: ${DEFAULT-VALUE}).")
    private int directoryCount;

    @Option(names = "--warm-up", defaultValue = "10", description = "Seconds of each workload without a cap, before it is measured (default: ${DEFAULT-VALUE}).")
    private double warmUp;

    @Option(names = "--seconds", defaultValue = "20", description = "Measured seconds of each workload (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Kills of each kind in the failover mode (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--java-options", paramLabel = "OPTIONS", description = "Options of the stores' JVMs. The default leaves out the optimizing compiler, which would use up a capped store's share for minutes (default: ${DEFAULT-VALUE}).")
    private String javaOptions = "-Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    @Option(names = "--before", paramLabel = "TREE", description = "Measures the throughput of release 0.2.0, built in this source tree. It cannot split a mount, and has at most 7 nodes.")
    private @Nullable Path before;

    @Option(names = "--dir", description = "Directory of the stores; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/scale");

    @Override
    public Integer call() throws IOException {
        List<Integer> sizes = sizes();
        String problem = problem(sizes);
        if (problem != null) {
            System.err.println(problem);
            return USAGE;
        }
        StoreProcess.Program program = new StoreProcess.Program(before, List.of(javaOptions.strip().split("\\s+")));
        Rate[] first = null;
        long missing = 0;
        for (int size : sizes) {
            try (ScaleCluster cluster = new ScaleCluster(directory)) {
                cluster.start(program, size);
                if (before == null) {
                    cluster.keepThreeReplicas();
                }
                List<Directory> directories = cluster.createDirectories(directoryCount, before == null);
                System.out.println(size + " stores: " + cluster.awaitBalance());
                switch (mode) {
                    case THROUGHPUT -> {
                        Rate[] rates = throughput(cluster, directories);
                        first = first == null ? rates : first;
                        print("creates", rates[0], first[0], sizes.getFirst());
                        print("lookups", rates[1], first[1], sizes.getFirst());
                    }
                    case FAILOVER -> missing += new KillPauses(cluster, directories).run(rounds, warmUp);
                    case TRANSACTIONS -> new TransactionLatency(cluster, directories).run(warmUp, seconds);
                }
            }
        }
        return missing == 0 ? 0 : 1;
    }

    private List<Integer> sizes() {
        if (stores != null) {
            return stores;
        }
        return mode != Mode.THROUGHPUT ? List.of(3) : before == null ? List.of(3, 6, 9) : List.of(3, 6);
    }

    private @Nullable String problem(List<Integer> sizes) {
        if (sizes.stream().anyMatch(size -> size < 3 || size > directoryCount)) {
            return "--stores must be between 3 and --directories (" + directoryCount + "): " + sizes;
        }
        if (before != null && (mode != Mode.THROUGHPUT || sizes.stream().anyMatch(size -> size > 7))) {
            return "--before measures only throughput, on at most 7 stores";
        }
        if (cap < 0 || clients < 1 || rounds < 1 || seconds <= 0 || warmUp <= 0 || javaOptions.isBlank()) {
            return "--clients, --rounds, --seconds and --warm-up must be positive, --cap must not be negative, and --java-options must not be empty";
        }
        return null;
    }

    /** Returns the rates of creates and of lookups. */
    private Rate[] throughput(ScaleCluster cluster, List<Directory> directories) throws IOException {
        try (Throughput load = new Throughput(cluster, directories, clients)) {
            load.creates(0, warmUp);
            load.lookups(0, warmUp);
            if (cap > 0) {
                for (StoreProcess store : cluster.stores()) {
                    store.limit(cap);
                }
            }
            return new Rate[]{load.creates(SETTLE_SECONDS, seconds), load.lookups(SETTLE_SECONDS, seconds)};
        }
    }

    private static void print(String what, Rate rate, Rate first, int firstSize) {
        System.out.printf(Locale.ROOT,
                "  %s: %,.0f/s, %.2f times that of %d stores; %,.0f us of CPU each; cores per store: mean %.3f, max %.3f%n",
                what, rate.perSecond(), rate.perSecond() / first.perSecond(), firstSize, rate.cpuMicros(),
                rate.meanCores(), rate.maxCores());
    }
}
