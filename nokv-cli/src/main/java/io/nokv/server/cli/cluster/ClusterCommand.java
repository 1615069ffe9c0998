package io.nokv.server.cli.cluster;

import io.nokv.control.schedule.Scheduling;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code nokv cluster}: one database on three processes of this machine. */
@Command(name = "cluster", description = {
        "Starts, inspects and manages a cluster.",
        "The subcommands up and down manage a cluster on this machine. The others work with any "
                + "cluster."}, footer = {
                        "", "Example: nokv cluster up && nokv sql jdbc:nokv://127.0.0.1:8765/default"}, subcommands = {
                                ClusterCommand.Up.class, ClusterCommand.Down.class, ClusterStatus.class,
                                BeginCommand.class,
                                MemberCommands.Nodes.class, MemberCommands.Add.class, MemberCommands.Remove.class,
                                MemberCommands.Drain.class, RegionCommands.Regions.class, RegionCommands.Split.class,
                                RegionCommands.Merge.class, RegionCommands.Operators.class, EventsCommand.class,
                                RecoverCommand.class, ClusterUpgradeCommand.class})
public final class ClusterCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(),
                "missing subcommand; use up, down, status, begin, nodes, add, remove, drain, regions, split, "
                        + "merge, operators, events or recover");
    }

    /** What the three have in common. */
    abstract static class OnCluster implements Callable<Integer> {
        final Terminal terminal;

        @Option(names = "--dir", paramLabel = "DIR", defaultValue = "nokv-cluster", description = "The directory that holds the data, configuration and logs of the nodes. Default: "
                + "nokv-cluster.")
        private Path directory;

        @Mixin
        private HelpOption help;

        OnCluster(Terminal terminal) {
            this.terminal = terminal;
        }

        final LocalCluster cluster() {
            return new LocalCluster(directory.toAbsolutePath().normalize());
        }

        final ClusterSection members() {
            return config().cluster();
        }

        /** The configuration of the first node; CommandFailure when there is none. */
        final NokvConfig config() {
            Path file = cluster().configFile(1);
            if (!Files.exists(file)) {
                throw new CommandFailure(ExitCode.FAILED,
                        "there is no cluster in " + directory.toAbsolutePath() + "; create one with nokv cluster up");
            }
            try {
                return ConfigFile.find(file, directory);
            } catch (ConfigException e) {
                throw new CommandFailure(ExitCode.USAGE, e.getMessage());
            }
        }
    }

    @Command(name = "up", description = {
            "Starts a cluster on this machine.",
            "Starts the nodes that are not running, and waits until the cluster is ready. For a new "
                    + "cluster, it creates a directory for each node, and assigns the first free ports from 8765 "
                    + "(JDBC), 8432 (PostgreSQL), 8090 (gRPC), 9101 (HTTP) and 7301 (between nodes)."}, footer = {
                            "", "Example: nokv cluster up --dir /tmp/trial --nodes 3"})
    static final class Up extends OnCluster {
        private static final int MAX_NODES = 15;

        @Option(names = "--nodes", paramLabel = "N", defaultValue = "3", description = "The number of nodes in a new cluster, 1 to 15. Default: 3.")
        private int count;

        @Option(names = "--replicas", paramLabel = "N", converter = ReplicaCount.class, description = "The replication factor: 3 to 7, or all. Default for a new cluster: 3.")
        private Integer replicas;

        @Option(names = "--project-defaults", hidden = true, description = "States the behavior of every database.")
        private boolean statesDefaults;

        Up(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() throws IOException, InterruptedException {
            if (count < 1 || count > MAX_NODES) {
                throw new CommandFailure(ExitCode.USAGE,
                        "a local cluster must have 1 to " + MAX_NODES + " nodes, not " + count);
            }
            LocalCluster cluster = cluster();
            boolean isNew = cluster.make(count);
            if (isNew) {
                terminal.err().println("nokv: creating a new database");
            }
            if (isNew && replicas == null && count > Scheduling.DEFAULT.replicas()) {
                replicas = Scheduling.DEFAULT.replicas();
            }
            ClusterSection section = members();
            for (int number : List.copyOf(section.members().keySet())) {
                cluster.start(number, terminal.err());
            }
            try (Nodes nodes = Nodes.of(config(), section.hosts())) {
                Map<Integer, Node> all = cluster.awaitLeader(nodes, section.members());
                List<String> addresses = List.copyOf(section.members().values());
                if (replicas != null && all.values().stream().anyMatch(node -> node != null && node.getServes())) {
                    MemberCommands.OnMembers.ask(addresses, nodes, node -> node
                            .setScheduling(SetSchedulingRequest.newBuilder().setReplicas(replicas).build()));
                }
                boolean serves = ClusterStatus.print(terminal.out(), all, section.members(), all.keySet(),
                        ClusterStatus.regions(addresses, nodes), List.of(), false);
                for (int number : all.keySet()) {
                    String reason = cluster.reasonForEnd(number);
                    if (!reason.isEmpty()) {
                        terminal.err().println("node " + number + " exited: " + reason);
                    }
                }
                List<String> postgres = all.values().stream().filter(node -> node != null)
                        .map(Node::getPostgresAddress).filter(address -> !address.isEmpty()).toList();
                if (serves && !postgres.isEmpty()) {
                    terminal.out()
                            .println("Connect with psql: psql postgresql://" + String.join(",", postgres) + "/default");
                }
                if (serves) {
                    terminal.out()
                            .println(
                                    "Use it for all commands: export NOKV_URL=nokv://"
                                            + all.values().stream().filter(node -> node != null)
                                                    .map(Node::getGrpcAddress).collect(Collectors.joining(","))
                                            + "/default");
                    terminal.out().println("Connect to any node: nokv sql jdbc:nokv://" + all.values().stream()
                            .filter(node -> node != null).findFirst().orElseThrow().getJdbcAddress() + "/default");
                }
                return serves ? ExitCode.OK : ExitCode.UNAVAILABLE;
            }
        }
    }

    @Command(name = "down", description = "Stops the nodes of a cluster on this machine, and keeps their data.", footer = {
            "",
            "Example: nokv cluster down"})
    static final class Down extends OnCluster {
        Down(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() throws InterruptedException {
            LocalCluster cluster = cluster();
            int ended = 0;
            for (int number : members().members().keySet()) {
                ended += cluster.stop(number) ? 1 : 0;
            }
            terminal.out().println("stopped " + ended + " nodes");
            return ExitCode.OK;
        }
    }
}
