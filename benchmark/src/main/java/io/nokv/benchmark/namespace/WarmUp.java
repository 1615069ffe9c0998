package io.nokv.benchmark.namespace;

import io.nokv.benchmark.process.ServerProcess;
import io.nokv.fsmeta.api.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how soon a restarted server reaches its full rate. The clients are warm, because they first run against an earlier server process. */
@Command(name = "warm-up", mixinStandardHelpOptions = true, sortOptions = false, description = "The rate of a newly started server in each second, relative to its final rate.")
public final class WarmUp implements Callable<Integer> {
    private static final String MOUNT = "warm";
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    @Option(names = "--workloads", split = ",", defaultValue = "MIXED_PATH,CREATE_PATH,STAT_PATH", description = "Workloads of the namespace benchmark; each gets a new server process (default: ${DEFAULT-VALUE}).")
    private List<Workload> workloads = List.of();

    @Option(names = "--clients", defaultValue = "16", description = "Number of clients, which share one pipeline (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(names = "--seconds", defaultValue = "60", description = "Length of a run. Its last quarter gives the final rate (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--training", defaultValue = "10", description = "Seconds for which the clients run each workload before the first measurement (default: ${DEFAULT-VALUE}).")
    private int training;

    @Option(names = "--entries", defaultValue = "100000", description = "Size of the realistic tree (default: ${DEFAULT-VALUE}).")
    private int entries;

    @Option(names = "--tree", paramLabel = "TREE", description = "Measures the server of this other source tree instead.")
    private @Nullable Path tree;

    @Option(names = "--dir", defaultValue = "benchmark/target/warm-up", description = "Holds the database; emptied first (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Override
    public Integer call() throws IOException {
        if (seconds < 16 || workloads.stream().anyMatch(Workload::removes)) {
            System.err.println("--seconds must be at least 16, and the unlink workloads are not supported");
            return 2;
        }
        Systems.empty(directory);
        Fixture fixture;
        try (ServerProcess server = start(); Target target = connect(server, true)) {
            fixture = new Fixture(target, TreeShape.REALISTIC.generate(entries), 0);
            workloads.forEach(workload -> rates(workload, target, fixture, training));
        }
        System.out.println("| Workload | Final rate | Second 1 | Second 3 | Second 5 | Second 10 | Second 15 |");
        System.out.println("|---|---|---|---|---|---|---|");
        for (Workload workload : workloads) {
            try (ServerProcess server = start(); Target target = connect(server, false)) {
                print(workload, rates(workload, target, fixture, seconds));
            }
        }
        return 0;
    }

    private ServerProcess start() throws IOException {
        return ServerProcess.start(Systems.program(tree == null ? null : tree.toAbsolutePath().resolve("nokv")),
                directory.resolve("data"));
    }

    private static Target connect(ServerProcess server, boolean registers) {
        Namespace client = Systems.connect(Objects.requireNonNull(server.addresses().get("grpc")), true);
        if (registers) {
            client.registerMount(MOUNT);
        }
        return NamespaceTarget.sharing(MOUNT, client);
    }

    /** Returns the number of operations that completed in each second. */
    private List<Long> rates(Workload workload, Target target, Fixture fixture, int duration) {
        AtomicLongArray counts = new AtomicLongArray(duration);
        long start = System.nanoTime();
        Fixture.inParallel(workload.clients(Stream.generate(target::open).limit(clients).toList(), fixture, 1),
                client -> {
                    for (long n = 0;; n++) {
                        client.step(n);
                        int second = (int) ((System.nanoTime() - start) / NANOS_PER_SECOND);
                        if (second >= duration) {
                            return;
                        }
                        counts.incrementAndGet(second);
                    }
                });
        List<Long> rates = new ArrayList<>();
        for (int second = 0; second < duration; second++) {
            rates.add(counts.get(second));
        }
        return rates;
    }

    private static void print(Workload workload, List<Long> rates) {
        System.err.println(workload.title + ", operations in each second: " + rates);
        List<Long> last = rates.subList(rates.size() * 3 / 4, rates.size()).stream().sorted().toList();
        double warm = last.get(last.size() / 2);
        StringBuilder row = new StringBuilder(String.format(Locale.ROOT, "| %s | %,.0f/s |", workload.title, warm));
        for (int second : List.of(1, 3, 5, 10, 15)) {
            row.append(String.format(Locale.ROOT, " %.0f%% |", 100 * rates.get(second - 1) / warm));
        }
        System.out.println(row);
    }
}
