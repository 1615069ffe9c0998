package io.nokv.benchmark.namespace;

import io.grpc.ManagedChannel;
import io.nokv.benchmark.process.Quiet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the namespace workloads against NoKV, PostgreSQL, the HDFS NameNode and JuiceFS, all durable, on one machine in one run. */
@Command(name = "namespace", mixinStandardHelpOptions = true, sortOptions = false, description = "Namespace workloads on NoKV, PostgreSQL, the HDFS NameNode and JuiceFS; prints one table with the ratios to the fastest peer. JuiceFS needs redis-server on the PATH.")
public final class NamespaceBenchmark implements Callable<Integer> {
    /** The factor by which the files of an unlink cell exceed those that the previous rate would remove. */
    private static final double SPARE_FILES = 1.2;
    /** More clients stand for an application with many calls in flight, and may use virtual threads. */
    private static final int MAX_PLATFORM_CLIENTS = 64;
    /** NoKV starts to fill its column cache two to four seconds after a load. */
    private static final long BACKGROUND_DELAY_NANOS = 3_500_000_000L;

    @Option(names = "--targets", split = ",", defaultValue = "postgresql,hdfs,juicefs,embedded,grpc,pipeline,jdbc,echo", description = "Which systems, of: ${DEFAULT-VALUE}, cluster: a pipeline to the leader of three nodes with one region, follower: the same through another node, spread: a pipeline to one of three nodes that split and balance regions, onenode: a cluster of one node, pgjdbc: the server over PostgreSQL's protocol, and inpostgres: as embedded, with the rows in a PostgreSQL database.")
    private List<String> targets;

    @Option(names = "--clients", split = ",", defaultValue = "1,16", description = "Numbers of clients, each with one call in flight. Above 64, each target uses platform or virtual threads, whichever is faster (default: ${DEFAULT-VALUE}).")
    private List<Integer> clientCounts;

    @Option(names = "--workloads", split = ",", description = "Only these, by constant name, e.g. STAT_PATH,CREATE_SHARED.")
    private List<Workload> workloads = List.of(Workload.values());

    @Option(names = "--by-path", description = "Runs only the workloads that identify entries by path. HDFS and JuiceFS run no others.")
    private boolean byPath;

    @Option(names = "--shape", defaultValue = "realistic", description = "The tree: realistic (ten files per directory on average) or flat (1,000 files per directory) (default: ${DEFAULT-VALUE}).")
    private TreeShape shape;

    @Option(names = "--entries", defaultValue = "100000", description = "Files and directories in the tree (default: ${DEFAULT-VALUE}).")
    private int entries;

    @Option(names = "--seconds", defaultValue = "4", description = "Measured seconds per cell (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(names = "--warm-up", defaultValue = "2", description = "Seconds of each cell before its measurement (default: ${DEFAULT-VALUE}).")
    private double warmUp;

    @Option(names = "--training", defaultValue = "3", description = "The least seconds for which every target runs every workload before the first measurement. It goes on until the rate is steady; 0: no training (default: ${DEFAULT-VALUE}).")
    private double training;

    @Option(names = "--max-training", defaultValue = "20", description = "The most seconds of training for one workload of one target (default: ${DEFAULT-VALUE}).")
    private double maxTraining;

    @Option(names = "--rounds", defaultValue = "1", description = "How often each cell is measured, all targets in turn; the median by rate is reported (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--removable", defaultValue = "15000", description = "The most files that each client gets before a cell of UNLINK or UNLINK_PATH, which ends early if they are gone (default: ${DEFAULT-VALUE}).")
    private int removable;

    @Option(names = "--seed", defaultValue = "1", description = "Of the clients' random choices (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(names = "--dir", defaultValue = "benchmark/target/namespace", description = "Where the databases live, all on one disk; emptied first (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Option(names = "--raw", description = "Writes every cell as a tab-separated line to this file.")
    private Path raw;

    @Option(names = "--before", paramLabel = "TREE", description = "The source tree of another version: its server runs beside this one, for every target that is a NoKV server or cluster.")
    private Path before;

    @Mixin
    private final RemoteCluster remote = new RemoteCluster();

    private final Set<Target> onVirtualThreads = new HashSet<>();

    @Override
    public Integer call() throws Exception {
        if (byPath) {
            workloads = workloads.stream().filter(workload -> workload.calls != Target.Calls.BY_INODE).toList();
        }
        List<TreeShape.Project> tree = shape.generate(entries);
        Report report = new Report();
        try (Systems systems = remote.isGiven() ? Systems.of(remote.open()) : Systems.start(targets, directory)) {
            if (before != null) {
                systems.addOtherVersion(before, targets, directory);
            }
            List<Fixture> fixtures = new ArrayList<>();
            for (Target target : systems.targets()) {
                long from = System.nanoTime();
                fixtures.add(new Fixture(target, tree, removable));
                System.err.printf("%s: loaded in %.1f s; %d top-level directories, mean depth %d%n", target.name(),
                        (System.nanoTime() - from) / 1e9, tree.size(), fixtures.getLast().meanDepth());
            }
            systems.settle();
            train(systems, fixtures);
            for (int clients : clientCounts) {
                if (clients > MAX_PLATFORM_CLIENTS) {
                    chooseThreads(systems, fixtures, clients);
                }
                for (Workload workload : workloads) {
                    measure(systems, fixtures, workload, clients, report);
                }
            }
        }
        System.out.println(report.markdown());
        if (raw != null) {
            Files.writeString(raw, report.raw());
        }
        return 0;
    }

    /** All targets in turn, so that what disturbs one round disturbs each of them alike: two versions one after the other, and backwards every other round. */
    private void measure(Systems systems, List<Fixture> fixtures, Workload workload, int clients, Report report)
            throws IOException {
        systems.settle();
        Map<String, List<Cell>> cells = new LinkedHashMap<>();
        List<Integer> order = IntStream.range(0, fixtures.size()).boxed()
                .filter(i -> systems.targets().get(i).supports(workload.calls))
                .sorted(Comparator
                        .comparing(i -> targets.indexOf(systems.targets().get(i).name().replace(Systems.BEFORE, ""))))
                .toList();
        for (int round = 0; round < Math.max(1, rounds); round++) {
            for (int i : round % 2 == 0 ? order : order.reversed()) {
                note(cells,
                        run(systems, workload, systems.targets().get(i), fixtures.get(i), clients, warmUp, seconds));
            }
            if (systems.echoPort() != 0 && workload.unary) {
                note(cells, echo(workload, systems.echoPort(), clients, warmUp, seconds));
            }
        }
        cells.forEach((target, ofTarget) -> report.add(ofTarget, cells.get(target + Systems.BEFORE)));
    }

    private void train(Systems systems, List<Fixture> fixtures) throws IOException {
        if (training <= 0) {
            return;
        }
        int clients = Math.min(MAX_PLATFORM_CLIENTS, clientCounts.stream().max(Integer::compare).orElse(1));
        Training all = new Training();
        for (int i = 0; i < fixtures.size(); i++) {
            Target target = systems.targets().get(i);
            Fixture fixture = fixtures.get(i);
            workloads.stream().filter(workload -> target.supports(workload.calls))
                    .forEach(workload -> all.add(workload.title + " on " + target.name(),
                            () -> run(systems, workload, target, fixture, clients, 0, Training.TURN_SECONDS)
                                    .perSecond()));
        }
        all.run(training, maxTraining);
        if (systems.echoPort() != 0) {
            echo(Workload.GET_ATTR, systems.echoPort(), clients, 0, 3 * training);
        }
    }

    /** Finds the targets that are faster with virtual threads than with platform threads, at many calls in flight. */
    private void chooseThreads(Systems systems, List<Fixture> fixtures, int clients) {
        for (int i = 0; i < fixtures.size(); i++) {
            Target target = systems.targets().get(i);
            if (!target.allowsVirtualThreads()) {
                continue;
            }
            onVirtualThreads.remove(target);
            double platform = run(systems, Workload.STAT_PATH, target, fixtures.get(i), clients, 1, 1).perSecond();
            onVirtualThreads.add(target);
            Cell virtual = run(systems, Workload.STAT_PATH, target, fixtures.get(i), clients, 1, 1);
            // A client that never parks keeps its carrier, so the other clients would have no call in flight.
            if (virtual.perSecond() <= platform || virtual.meanInFlight() < clients / 2.0) {
                onVirtualThreads.remove(target);
            }
            System.err.printf("%s: %d clients on %s threads%n", target.name(), clients,
                    onVirtualThreads.contains(target) ? "virtual" : "platform");
        }
    }

    private static void note(Map<String, List<Cell>> cells, Cell cell) {
        cells.computeIfAbsent(cell.target(), _ -> new ArrayList<>()).add(cell);
        double cpu = cell.cpuMicrosPerOperation();
        System.err.printf("%-42s %3d clients  %-12s %,12.0f/s  p50 %,.0f us  p99 %,.0f us%s%n", cell.workload(),
                cell.clients(), cell.target(), cell.perSecond(), cell.p50Micros(), cell.p99Micros(),
                Double.isNaN(cpu) ? "" : "  server CPU %,.0f us".formatted(cpu));
    }

    private Cell run(Systems systems, Workload workload, Target target, Fixture fixture, int clients, double warmUp,
            double seconds) {
        List<PathSession> sessions = new ArrayList<>();
        try {
            for (int i = 0; i < clients; i++) {
                sessions.add(target.open());
            }
            List<Workload.Client> loops = workload.clients(sessions, fixture, seed);
            ServerCpu cpu = systems.cpuOf(target);
            if (workload.removes() && warmUp > 0) {
                // The background work after creating the files is no cost of removing them.
                LockSupport.parkNanos(BACKGROUND_DELAY_NANOS);
                Quiet.await(() -> (long) (1e3 * cpu.micros()));
            }
            Cell cell = Cell.measure(workload.title, target.name(), loops,
                    workload.limit(fixture), warmUp, seconds,
                    clients > MAX_PLATFORM_CLIENTS && onVirtualThreads.contains(target)
                            ? Thread.ofVirtual()
                            : Thread.ofPlatform(),
                    cpu);
            if (!workload.removes()) {
                return cell;
            }
            int given = fixture.removable();
            // A cell that ran out of files during its warm-up has no rate.
            fixture.expectRemovals(cell.operations() == 0
                    ? 4.0 * given
                    : SPARE_FILES * cell.perSecond() * (this.warmUp + this.seconds) / clients);
            boolean tooShort = warmUp > 0 && cell.seconds() < seconds / 2 && fixture.removable() > given;
            return tooShort ? run(systems, workload, target, fixture, clients, warmUp, seconds) : cell;
        } finally {
            sessions.forEach(PathSession::close);
        }
    }

    private static Cell echo(Workload workload, int port, int clients, double warmUp, double seconds)
            throws IOException {
        List<ManagedChannel> channels = new ArrayList<>();
        List<Workload.Client> loops = new ArrayList<>();
        try {
            for (int i = 0; i < clients; i++) {
                channels.add(EchoTarget.connect(port));
                loops.add(EchoTarget.client(channels.get(i)));
            }
            return Cell.measure(workload.title, "echo", loops, Long.MAX_VALUE, warmUp, seconds, Thread.ofPlatform(),
                    ServerCpu.UNKNOWN);
        } finally {
            channels.forEach(EchoTarget::disconnect);
        }
    }
}
