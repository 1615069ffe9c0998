package io.nokv.server.cli.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.cluster.recovery.ClusterRecovery;
import io.nokv.cluster.recovery.NodeReport;
import io.nokv.cluster.recovery.RecoveryLayout;
import io.nokv.cluster.recovery.RecoveryPlan;
import io.nokv.control.regions.Replicas;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.exec.recovery.GraceNotice;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.DatabaseOptions;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code nokv cluster recover}. */
@Command(name = "recover", description = {
        "Recovers a cluster after a region has permanently lost its majority.",
        "The surviving nodes form a new cluster. Commits that they had not received are lost.",
        "Stop all nodes first. Run --report on each survivor, run --make-plan once with all "
                + "reports, and then run --plan on each survivor. A node that has every region can instead "
                + "be recovered alone, without these options.",
        "Without --yes, the command changes no data and shows what would be lost. If it crashes, "
                + "run it again."}, footer = {
                        "", "Example: nokv cluster recover --report node1.json",
                        "         nokv cluster recover --make-plan plan.json node1.json node2.json node4.json",
                        "         nokv cluster recover --plan plan.json --yes"})
final class RecoverCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Option(names = "--yes", description = "Confirms --plan or the recovery of a single node. Without it, the command exits with 1. It is not needed to finish "
            + "a recovery that you have already confirmed.")
    private boolean confirmed;

    @Option(names = "--allow-partial-transactions", description = "Recovers a single node even if transactions that span several regions may be incomplete.")
    private boolean allowPartial;

    @Option(names = "--report", paramLabel = "FILE", description = "Writes a report of this stopped node's replicas to FILE.")
    private @Nullable Path report;

    @Option(names = "--make-plan", paramLabel = "FILE", description = "Writes a recovery plan for the given reports to FILE, and shows what it would lose. "
            + "Needs no data directory.")
    private @Nullable Path newPlan;

    @Parameters(paramLabel = "REPORT", description = "With --make-plan: the report file of each surviving node.")
    private List<Path> reports = new ArrayList<>();

    @Option(names = "--keep-later-commits", description = "With --make-plan: keeps all surviving commits instead of rolling back to a consistent "
            + "version. Some transactions may then be incomplete.")
    private boolean keepLater;

    @Option(names = "--plan", paramLabel = "FILE", description = "Applies the plan in FILE to this stopped node.")
    private @Nullable Path plan;

    @Mixin
    private ConfigArguments where = new ConfigArguments();

    RecoverCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        long steps = Stream.of(report, newPlan, plan).filter(Objects::nonNull).count();
        if (steps > 1) {
            throw new CommandFailure(ExitCode.USAGE, "specify only one of --report, --make-plan and --plan");
        }
        if (newPlan == null && keepLater) {
            throw new CommandFailure(ExitCode.USAGE, "--keep-later-commits requires --make-plan");
        }
        if (newPlan == null && !reports.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "unexpected argument " + reports.get(0) + "; pass report files only with --make-plan");
        }
        if (newPlan != null && reports.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--make-plan requires the reports of the surviving nodes; use --make-plan FILE REPORT...");
        }
        if (allowPartial && steps > 0) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--allow-partial-transactions cannot be used with --report, --make-plan or --plan");
        }
        if (confirmed && steps > 0 && plan == null) {
            throw new CommandFailure(ExitCode.USAGE, "--yes cannot be used with --report or --make-plan");
        }
        if (report != null) {
            NodeReport own = onNode(ClusterRecovery::report);
            RecoveryFiles.write(report, RecoveryFiles.REPORT, own);
            terminal.out().println("node " + own.node() + " of the cluster " + own.cluster() + ", replicas: "
                    + own.replicas().size() + "; its report is in " + report);
        } else if (newPlan != null) {
            makePlan(newPlan);
        } else if (plan != null) {
            apply(RecoveryFiles.read(plan, RecoveryFiles.PLAN, RecoveryPlan.class));
        } else {
            recoverAlone();
        }
        return ExitCode.OK;
    }

    private <T extends @Nullable Object> T onNode(Function<ClusterRecovery, T> step) {
        where.requireDatabase();
        Path directory = where.dataDirectory();
        String layout = DataDirectory.unknownLayout(directory);
        if (layout != null) {
            throw new CommandFailure(ExitCode.FAILED,
                    directory + " has a format that this release does not support: " + layout);
        }
        NokvConfig config = where.config();
        if (config.cluster().isGateway()) {
            throw NokvException.invalid("cannot recover the cluster from this node: it is configured as a gateway, "
                    + "and a gateway cannot become the leader; remove \"cluster.role\" from its configuration first");
        }
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            return step.apply(new ClusterRecovery(config.cluster().settings(config.listen()),
                    DatabaseOptions.of(config).engine(),
                    addresses -> Nodes.of(config, addresses.stream().map(ClusterSection::hostOf).toList()),
                    new Ports(new SystemClock(), new SystemEntropy(), scheduler, new RealVfs(directory))));
        } catch (NokvException e) {
            if (e.code() == FailureCode.LOCKED) {
                throw new CommandFailure(ExitCode.UNAVAILABLE,
                        "LOCKED: the node in " + directory + " is running; stop it first");
            }
            throw e;
        }
    }

    private void makePlan(Path file) {
        RecoveryPlan made = RecoveryPlan.of(
                reports.stream().map(one -> RecoveryFiles.read(one, RecoveryFiles.REPORT, NodeReport.class)).toList(),
                keepLater, new SystemEntropy().nextLong());
        show(made);
        RecoveryFiles.write(file, RecoveryFiles.PLAN, made);
        terminal.out().println("The plan is in " + file + ". Apply it on each survivor with --plan and --yes");
    }

    private void show(RecoveryPlan shown) {
        RecoveryLayout layout = RecoveryLayout.of(shown);
        Set<Long> survivors = shown.addresses().keySet();
        terminal.out().println("surviving nodes: " + survivors + "; lost nodes: " + shown.lostNodes().keySet());
        terminal.out().println("regions without a majority: " + layout.damaged().size());
        for (RegionDescriptor region : layout.damaged()) {
            terminal.out().println("  region " + region.id() + " " + RecoveryLayout.describe(region.range())
                    + ", voters " + Replicas.voters(region));
        }
        terminal.out().println("newest surviving commit: "
                + shown(new Timestamp(shown.survivors().stream().mapToLong(NodeReport::newestCommit).max().orElse(0))));
        if (!layout.cut().equals(Timestamp.MAX)) {
            terminal.out().println("Every commit up to " + shown(layout.cut())
                    + " is kept. Every later commit is lost, in all regions.");
        } else {
            terminal.out().println("Commits that only the lost nodes had are lost." + (layout.regions().size() == 1
                    ? ""
                    : " A transaction that changed one of these regions and another may be incomplete; run nokv fsck"
                            + " --addr afterwards."));
        }
    }

    private static String shown(Timestamp version) {
        return "version " + version.value() + " at " + Instant.ofEpochMilli(version.millis());
    }

    private void apply(RecoveryPlan applied) {
        show(applied);
        String cluster = this.<@Nullable String>onNode(node -> node.apply(applied, droppedRows -> {
            terminal.out().println("row versions that this node rolls back: " + droppedRows);
            return confirmed;
        }));
        if (cluster == null) {
            throw new CommandFailure(ExitCode.FAILED,
                    "nothing was changed; repeat the command with --yes to recover this node");
        }
        terminal.out().println("recovered: this node is a member of the cluster " + cluster);
        terminal.out().println("Start it once the plan is applied on all survivors. " + formerEngine());
        terminal.out().println(GraceNotice.ofStoppedCluster());
    }

    private void recoverAlone() {
        String cluster = this.<@Nullable String>onNode(node -> node.run(this::confirm));
        if (cluster == null) {
            throw new CommandFailure(ExitCode.FAILED, confirmed
                    ? "nothing was changed; restore a backup, or repeat the command with --allow-partial-transactions"
                    : "nothing was changed; repeat the command with --yes to recover this node");
        }
        terminal.out().println("recovered: this node is the only member of the cluster " + cluster);
        terminal.out().println("Start it, then start the other nodes with empty data directories. " + formerEngine());
        terminal.out().println(GraceNotice.ofStoppedCluster());
    }

    private String formerEngine() {
        return "The previous data is kept in " + where.dataDirectory().resolve(ClusterRecovery.SAVED) + "N";
    }

    private boolean confirm(ClusterRecovery.Plan plan) {
        terminal.out().println(
                "node " + plan.node() + " of the cluster " + plan.lostCluster() + ", regions: " + plan.regions());
        terminal.out().println("newest commit: " + shown(plan.newest()));
        if (plan.droppedRows() > 0) {
            terminal.out()
                    .println("later rows to roll back because a region is missing commits: " + plan.droppedRows());
        }
        if (!plan.isAtomic()) {
            terminal.out().println("this node has no version at which all its regions are known to be complete:"
                    + " a transaction over several regions may be incomplete");
        }
        return confirmed && (plan.isAtomic() || allowPartial);
    }
}
