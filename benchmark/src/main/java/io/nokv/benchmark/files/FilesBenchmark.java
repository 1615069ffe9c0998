package io.nokv.benchmark.files;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.Quiet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the mount and the S3 gateway beside their peers. */
@Command(name = "files", mixinStandardHelpOptions = true, sortOptions = false, description = "Programs on the mount beside MooseFS, and S3 requests beside MinIO and SeaweedFS. The mounts need root.")
public final class FilesBenchmark implements Callable<Integer> {
    /** The interfaces. */
    enum Gateway {
        FUSE, S3
    }

    private static final int MAX_MEBIBYTES = 1_024;

    @Option(names = "--gateways", split = ",", description = "Any of ${COMPLETION-CANDIDATES} (default: both).")
    private List<Gateway> gateways = List.of(Gateway.values());

    @Option(names = "--targets", split = ",", description = "Any of ${COMPLETION-CANDIDATES} (default: all). DEFAULTS has the settings of a new project, "
            + "NOKV adds a name cache, and LATENCY also has a slow blob store. MOOSEFS_UNCACHED lacks the kernel's name cache.")
    private List<Target.Kind> targets = List.of(Target.Kind.values());

    @Option(names = "--workloads", split = ",", description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
    private List<Workload.Kind> workloads = List.of(Workload.Kind.values());

    @Option(names = "--clients", split = ",", description = "The numbers of concurrent clients (default: 1,16).")
    private List<Integer> clients = List.of(1, 16);

    @Option(names = "--seconds", description = "The time after which a measurement starts no further round (default: ${DEFAULT-VALUE}).")
    private double seconds = 3;

    @Option(names = "--warm-up", description = "The most seconds for which a system repeats the small files before they are measured. It stops when "
            + "its JIT compilers are almost idle. The other workloads and the slow store get a sixth (default: ${DEFAULT-VALUE}).")
    private double warmUpSeconds = 90;

    @Option(names = "--files", description = "Small files in a round, for all clients together (default: ${DEFAULT-VALUE}).")
    private int files = 400;

    @Option(names = "--mebibytes", description = "The size of the large files in a round, for all clients together (default: ${DEFAULT-VALUE}).")
    private int mebibytes = 128;

    @Option(names = "--latency-millis", description = "The delay of each round trip to the slow blob store (default: ${DEFAULT-VALUE}).")
    private int latencyMillis = 20;

    @Option(names = "--round-trip-millis", description = "The time that a proxy adds to each round trip between a mount and its servers. With more than 0, "
            + "NoKV's server also carries the blobs (default: ${DEFAULT-VALUE}).")
    private double roundTripMillis;

    @Option(names = "--uid", description = "The user id of the programs on the mounts. Unless it is 0, NoKV's database user is no superuser either "
            + "(default: ${DEFAULT-VALUE}).")
    private int uid;

    @Option(names = "--directory", description = "A directory on the disk to measure (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Override
    public Integer call() throws IOException {
        if (files < 1 || files > S3Connection.MAX_KEYS || mebibytes < 1 || mebibytes > MAX_MEBIBYTES) {
            throw new IllegalArgumentException("--files must be between 1 and " + S3Connection.MAX_KEYS
                    + ", and --mebibytes between 1 and " + MAX_MEBIBYTES);
        } else if (Collections.min(clients) < 1 || seconds < 0 || warmUpSeconds < 0 || latencyMillis < 0
                || roundTripMillis < 0 || uid < 0) {
            throw new IllegalArgumentException("--clients must be positive, and times and --uid must not be negative");
        }
        for (Gateway gateway : gateways) {
            try (Daemons daemons = new Daemons(directory)) {
                Peers peers = new Peers(daemons, Path.of(NokvProgram.ownLauncher()).resolveSibling(".nokv-build"));
                NokvTargets nokv = new NokvTargets(peers, Duration.ofMillis(latencyMillis));
                if (gateway == Gateway.FUSE) {
                    Account account = new Account(uid);
                    measure(startMounts(nokv, peers, account),
                            new MountWorkloads(account, daemons.directory("local"), files, mebibytes).all());
                } else {
                    measure(startServices(nokv, peers), new ObjectWorkloads(files, mebibytes).all());
                }
            }
        }
        return 0;
    }

    private List<Target<Path>> startMounts(NokvTargets nokv, Peers peers, Account account) throws IOException {
        Duration roundTrip = Duration.ofNanos(Math.round(roundTripMillis * 1e6));
        List<Target<Path>> started = new ArrayList<>();
        for (Target.Kind kind : EnumSet.copyOf(targets)) {
            if (kind.isNokv()) {
                started.add(nokv.mount(kind, roundTrip, account));
            } else if (kind.isMooseFs()) {
                started.add(peers.mooseFs(kind, roundTrip));
            }
        }
        if (!account.isRoot()) {
            Files.setPosixFilePermissions(peers.daemons().directory(""), PosixFilePermissions.fromString("rwx--x--x"));
            for (Target<Path> target : started) {
                account.takeOver(target.access());
            }
        }
        return started;
    }

    private List<Target<S3Connection.Endpoint>> startServices(NokvTargets nokv, Peers peers) throws IOException {
        List<Target<S3Connection.Endpoint>> started = new ArrayList<>();
        for (Target.Kind kind : EnumSet.copyOf(targets)) {
            if (kind == Target.Kind.NOKV && targets.contains(Target.Kind.DEFAULTS)) {
                continue; // The gateway has no name cache.
            }
            if (kind.isNokv()) {
                started.add(nokv.gateway(kind));
            } else if (!kind.isMooseFs()) {
                started.add(kind == Target.Kind.MINIO ? peers.minio() : peers.seaweedFs());
            }
        }
        return started;
    }

    private <T> void measure(List<Target<T>> systems, List<Workload<T>> all) throws IOException {
        List<Workload<T>> selected = all.stream().filter(workload -> workloads.contains(workload.kind())).toList();
        Path disk = Meter.diskCounters(directory);
        Report report = new Report(systems.stream().map(Target::kind).toList());
        for (Target<T> system : systems) {
            if (system.kind() == Target.Kind.DEFAULTS || !system.kind().isNokv()) {
                Meter meter = new Meter(system, clients.getFirst(), disk, false);
                for (Workload<T> workload : selected) {
                    workload.round().run(system, meter);
                }
                report.add(system.kind(), meter, false);
            }
        }
        for (Workload<T> workload : selected) {
            for (Target<T> system : systems) {
                boolean isLong = workload.kind() == Workload.Kind.SMALL && system.kind() != Target.Kind.LATENCY;
                workload.warmUp(system, clients.stream().map(count -> new Meter(system, count, disk, true)).toList(),
                        warmUpSeconds / (isLong ? 1 : 6));
            }
            for (Target<T> system : systems) {
                // Compilation and the write-back of earlier turns must not count for this one.
                Daemons.run("sync", "--file-system", directory);
                Quiet.await(() -> systems.stream().mapToLong(Target::cpuNanos).sum());
                for (int count : clients) {
                    Meter meter = new Meter(system, count, disk, false);
                    workload.repeat(system, meter, seconds);
                    report.add(system.kind(), meter, true);
                    meter.rows().forEach((row, totals) -> System.err.println(
                            system.kind().title + ", " + count + " clients, " + row + ": " + Report.costs(totals)));
                }
            }
        }
        report.print();
    }
}
