package io.nokv.benchmark.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ProcessCounters;
import io.nokv.benchmark.process.Quiet;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.config.MemoryPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares the cost of calls at random places in a very large tree with their cost in a small one. */
@Command(name = "large", mixinStandardHelpOptions = true, sortOptions = false, description = "A very large tree on one server, beside a small one: load time, bytes per entry, restart after kill -9, and lookups, listings and creates at random paths.")
public final class LargeTreeBenchmark implements Callable<Integer> {
    private static final String MOUNT = "default";
    private static final int PAGE = 100;
    private static final int SHOWN_THREADS = 5;
    private static final List<String> WORKLOADS = List.of("lookup", "listing", "create");

    private record Rate(double perSecond, double cpuMicros, double calls, ProcessCounters counters) {}

    /** @param rates in the order of {@link #WORKLOADS} */
    private record Result(long entries, double loadSeconds, long loadHeapBytes, long bytes, List<Rate> rates,
            double restartSeconds) {}

    @Option(names = "--entries", description = "The number of entries in the large tree (default: ${DEFAULT-VALUE}).")
    private long entries = 100_000_000;

    @Option(names = "--baseline", description = "The number of entries in the small tree (default: ${DEFAULT-VALUE}).")
    private long baseline = 1_000_000;

    @Option(names = "--memory-mib", description = "The server's --memory, in MiB (default: ${DEFAULT-VALUE}).")
    private long memoryMib = 4_096;

    @Option(names = "--clients", description = "The number of concurrent gRPC calls (default: ${DEFAULT-VALUE}).")
    private int clients = 16;

    @Option(names = "--warm-up", description = "The seconds for which each workload runs before it is measured. The first runs twice as long, because it also fills the caches (default: ${DEFAULT-VALUE}).")
    private int warmUp = 30;

    @Option(names = "--seconds", description = "The seconds for which each workload is measured (default: ${DEFAULT-VALUE}).")
    private int seconds = 8;

    @Option(names = "--load-only", description = "Loads the trees, and measures nothing else.")
    private boolean loadOnly;

    @Option(names = "--dir", description = "Holds the trees, which later runs reuse. A load needs 250 bytes for each entry (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/large");

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Result> results = new ArrayList<>();
        for (long size : List.of(baseline, entries)) {
            LoadedTree tree = LoadedTree.open(directory.resolve(Long.toString(size)), size);
            System.out.printf(Locale.ROOT, "%,d entries were loaded in %.0f s%n", size, tree.loadSeconds());
            if (!loadOnly) {
                results.add(measure(tree, size));
            }
        }
        if (!loadOnly) {
            print(results);
        }
        return 0;
    }

    private Result measure(LoadedTree tree, long size) throws IOException {
        String created = "/created-" + System.currentTimeMillis() + "-";
        AtomicInteger next = new AtomicInteger();
        List<Rate> rates = new ArrayList<>();
        ServerProcess server = start(tree);
        try (NamespaceClient client = connect(server)) {
            List<IntConsumer> workloads = List.of(i -> lookUp(client, pick(tree.files(), i)),
                    i -> client.readDirPlus(MOUNT, EntryPath.of(pick(tree.directories(), i)), null, PAGE, 0),
                    i -> client.apply(Change.create(MOUNT, EntryPath.of(pick(tree.directories(), i) + created + i),
                            NewInode.file(0644)), null));
            // After a load, the server compacts its tables and fills the column cache. That would evict what a warm-up has cached.
            Quiet.await(() -> server.cpuTime().toNanos());
            // Listings and creates use different directories as long as the sample lasts.
            for (IntConsumer workload : workloads) {
                run(workload, next, rates.isEmpty() ? 2 * warmUp : warmUp, server);
                rates.add(run(workload, next, seconds, server));
            }
        } finally {
            server.kill();
        }
        long start = System.nanoTime();
        try (ServerProcess restarted = start(tree); NamespaceClient client = connect(restarted)) {
            int last = next.get() - 1;
            lookUp(client, pick(tree.directories(), last) + created + last);
            return new Result(size, tree.loadSeconds(), tree.peakHeapBytes(), tree.bytes(), rates,
                    (System.nanoTime() - start) / 1e9);
        }
    }

    private static String pick(List<String> paths, int number) {
        return paths.get(number % paths.size());
    }

    /** Fails if the path does not exist. */
    private static void lookUp(Namespace namespace, String path) {
        namespace.lookupPath(MOUNT, path.getBytes(UTF_8), false, 0);
    }

    private ServerProcess start(LoadedTree tree) throws IOException {
        return ServerProcess.start(NokvProgram.server(MemoryPlan.of(memoryMib << 20).jvmOptions()), tree.data(),
                "--memory", memoryMib + "MiB");
    }

    private static NamespaceClient connect(ServerProcess server) {
        String address = Objects.requireNonNull(server.addresses().get("grpc"));
        return NamespaceClient.connect("127.0.0.1", Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
    }

    private Rate run(IntConsumer workload, AtomicInteger next, int duration, ServerProcess server) {
        int first = next.get();
        Duration cpu = server.cpuTime();
        ProcessCounters before = ProcessCounters.of(server.handle());
        long start = System.nanoTime();
        CompletableFuture.allOf(IntStream.range(0, clients).mapToObj(_ -> CompletableFuture.runAsync(() -> {
            while (System.nanoTime() - start < duration * 1_000_000_000L) {
                workload.accept(next.getAndIncrement());
            }
        }, Thread.ofPlatform().daemon()::start)).toArray(CompletableFuture<?>[]::new)).join();
        double calls = next.get() - first;
        return new Rate(1e9 * calls / (System.nanoTime() - start), server.cpuTime().minus(cpu).toNanos() / 1e3 / calls,
                calls, ProcessCounters.of(server.handle()).since(before));
    }

    private static void print(List<Result> results) {
        System.out.printf(Locale.ROOT, "| | %,d entries | %,d entries | Ratio |%n|---|---|---|---|%n",
                results.getFirst().entries, results.getLast().entries);
        row("Load, seconds", "%,.0f", results, Result::loadSeconds);
        row("Load, entries/s", "%,.0f", results, result -> result.entries / result.loadSeconds);
        row("Load, peak heap in MiB", "%,.0f", results, result -> result.loadHeapBytes / (double) (1 << 20));
        row("Bytes per entry on disk", "%,.0f", results, result -> result.bytes / (double) result.entries);
        row("Restart after kill -9, seconds", "%.1f", results, Result::restartSeconds);
        for (int i = 0; i < WORKLOADS.size(); i++) {
            int workload = i;
            row("Calls/s, " + WORKLOADS.get(i), "%,.0f", results, result -> result.rates.get(workload).perSecond);
            row("Server CPU µs, " + WORKLOADS.get(i), "%,.0f", results, result -> result.rates.get(workload).cpuMicros);
        }
        System.out.printf(
                "%n| Per call | Read system calls | KiB from the disk | Major page faults | CPU µs of the busiest threads |%n|---|---|---|---|---|%n");
        for (Result result : results) {
            for (int i = 0; i < WORKLOADS.size(); i++) {
                printCounters(WORKLOADS.get(i), result.entries, result.rates.get(i));
            }
        }
    }

    private static void printCounters(String workload, long size, Rate rate) {
        ProcessCounters used = rate.counters;
        String threads = used.threadNanos().entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(SHOWN_THREADS)
                .map(thread -> String.format(Locale.ROOT, "%s %.0f", thread.getKey(),
                        thread.getValue() / 1e3 / rate.calls))
                .collect(Collectors.joining(", "));
        System.out.printf(Locale.ROOT, "| %s, %,d entries | %.2f | %.1f | %.3f | %s |%n", workload, size,
                used.readCalls() / rate.calls, used.diskBytes() / 1024.0 / rate.calls, used.majorFaults() / rate.calls,
                threads);
    }

    private static void row(String name, String format, List<Result> results, ToDoubleFunction<Result> value) {
        System.out.printf(Locale.ROOT, "| %s | %s | %.2f |%n", name,
                results.stream().map(result -> String.format(Locale.ROOT, format, value.applyAsDouble(result)))
                        .collect(Collectors.joining(" | ")),
                value.applyAsDouble(results.getLast()) / value.applyAsDouble(results.getFirst()));
    }
}
