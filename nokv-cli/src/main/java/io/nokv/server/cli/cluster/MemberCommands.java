package io.nokv.server.cli.cluster;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeBlockingStub;
import io.nokv.proto.cluster.v1.DrainMemberRequest;
import io.nokv.proto.cluster.v1.JoinRequest;
import io.nokv.proto.cluster.v1.ListMembersRequest;
import io.nokv.proto.cluster.v1.ListMembersResponse;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.RemoveMemberRequest;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.HostConfirmation;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.cli.support.PortDiscovery;
import io.nokv.server.cli.support.ServerArguments;
import io.nokv.server.cli.support.Servers;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Environment;
import io.nokv.server.project.ServerUrl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands of {@code nokv cluster} about members. They ask any node, which passes on to the leader what is the leader's. */
final class MemberCommands {
    private MemberCommands() {}

    /** What there is to say about single members. */
    static void printNotes(ListMembersResponse all, Terminal terminal) {
        all.getMembersList().stream().filter(member -> !member.getNote().isEmpty())
                .forEach(member -> terminal.out().println("Node " + member.getId() + ": " + member.getNote()));
    }

    /** One row, in the form of the lists. */
    private static String json(long node, String column, boolean value) {
        return "[{\"node\":" + node + ",\"" + column + "\":" + value + "}]";
    }

    static String role(Member member) {
        return member.getRole().name().substring("MEMBER_ROLE_".length()).toLowerCase(Locale.ROOT);
    }

    /** Finds a node and asks it. */
    abstract static class OnMembers implements Callable<Integer> {
        private static final long ANSWER_MILLIS = 45_000;
        private static final int MAX_REPORTS_WITHOUT_PROGRESS = 3;

        final Terminal terminal;

        @Option(names = "--addr", paramLabel = "HOST:PORT", split = ",", description = "The cluster addresses (port 7300 by default) of one or more nodes, separated by commas. The first node that "
                + "responds is used. Default: the nodes in --dir, or else those known from nokv.json or the data directory.")
        private List<String> addresses;

        @Option(names = "--url", paramLabel = "URL", description = "The nodes as nokv://HOST[:PORT][,...], with their gRPC ports. Default: NOKV_URL, or else the server of the project.")
        private String url;

        @Spec
        private CommandSpec command;

        @Option(names = "--dir", paramLabel = "DIR", defaultValue = "nokv-cluster", description = "The directory of a cluster that nokv cluster up created. Default: nokv-cluster.")
        private Path directory;

        @Mixin
        private HelpOption help;

        /** The cluster addresses that the servers of a URL have announced, or null. */
        private List<String> announced;

        OnMembers(Terminal terminal) {
            this.terminal = terminal;
        }

        /** What the first node that answers says; CommandFailure with its refusal, or when none does. */
        final <A> A ask(Function<ClusterNodeBlockingStub, A> question) {
            return withNodes((config, nodes) -> ask(known(config), nodes, question));
        }

        /**
         * Repeats a request that the cluster reports as in progress, and prints each report. Gives up when three reports in a row are the same.
         */
        final <A> A askUntilDone(Function<ClusterNodeBlockingStub, A> question) {
            return ask(node -> {
                String last = "";
                int repeats = 0;
                while (true) {
                    try {
                        return question.apply(node.withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS));
                    } catch (StatusRuntimeException e) {
                        String progress = String.valueOf(e.getStatus().getDescription());
                        repeats = progress.equals(last) ? repeats + 1 : 1;
                        if (e.getStatus().getCode() != Status.Code.ABORTED || repeats == MAX_REPORTS_WITHOUT_PROGRESS) {
                            throw e;
                        }
                        terminal.err().println(progress);
                        last = progress;
                    }
                }
            });
        }

        /** Does something with connections to nodes; CommandFailure when the configuration cannot be used. */
        final <A> A withNodes(BiFunction<NokvConfig, io.nokv.server.cluster.transport.Nodes, A> work) {
            try {
                NokvConfig config = config();
                try (io.nokv.server.cluster.transport.Nodes nodes = io.nokv.server.cluster.transport.Nodes.of(config,
                        known(config).stream().map(ClusterSection::hostOf).toList())) {
                    return work.apply(config, nodes);
                }
            } catch (ConfigException e) {
                throw new CommandFailure(ExitCode.USAGE, e.getMessage());
            }
        }

        final List<String> known(NokvConfig config) {
            List<String> known = addresses != null
                    ? addresses
                    : announced != null ? announced : addresses(config.cluster());
            if (known.isEmpty()) {
                known = io.nokv.server.cluster.transport.Nodes.addressesIn(Path.of(config.data()));
            }
            if (known.isEmpty()) {
                throw new CommandFailure(ExitCode.USAGE,
                        "no cluster specified; pass the address of a node with --addr HOST:PORT");
            }
            return known;
        }

        static <A> A ask(List<String> known, io.nokv.server.cluster.transport.Nodes nodes,
                Function<ClusterNodeBlockingStub, A> question) {
            StatusRuntimeException last = null;
            for (String address : known) {
                try {
                    return question.apply(nodes.at(address, ANSWER_MILLIS));
                } catch (StatusRuntimeException e) {
                    if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
                        throw new CommandFailure(ExitCode.FAILED, e.getStatus().getDescription());
                    }
                    if (e.getStatus().getCode() == Status.Code.ABORTED) {
                        throw new CommandFailure(ExitCode.UNAVAILABLE, e.getStatus().getDescription());
                    }
                    // The reason of a node that has responded says more than a failed connection, which has a cause.
                    last = last != null && last.getCause() == null && e.getCause() != null ? last : e;
                }
            }
            throw new CommandFailure(ExitCode.UNAVAILABLE,
                    "cannot reach any of the nodes " + known + ": " + last.getStatus().getDescription());
        }

        /** Of a node of the cluster in the directory, when there is one, or else of this machine. */
        private NokvConfig config() {
            Path local = new LocalCluster(directory.toAbsolutePath().normalize()).configFile(1);
            Environment environment = terminal.environment();
            if (addresses != null && url != null) {
                throw new CommandFailure(ExitCode.USAGE, "specify either --url or --addr, not both");
            }
            boolean namesDirectory = command.commandLine().getParseResult().hasMatchedOption("--dir");
            if (addresses != null || (url == null && (namesDirectory
                    || (Files.exists(local) && environment.get(DatabaseChoice.URL_VARIABLE) == null)))) {
                return ConfigFile.find(addresses == null && Files.exists(local) ? local : null, Path.of(""));
            }
            DatabaseChoice choice = url == null
                    ? DatabaseChoice.find(environment, true)
                    : DatabaseChoice.ofOption("--url", null, ServerUrl.parse(url, "--url", environment.directory()),
                            environment);
            HostConfirmation.require(choice, terminal);
            NokvConfig config = choice.project() == null
                    ? ConfigFile.find(null, environment.directory())
                    : choice.project().layers().config();
            if (choice.url() != null && announced == null) {
                Servers servers = new ServerArguments().at(choice.url(), config.tls(), environment);
                if (servers.tls().load() != null && !config.tls().isOn()) {
                    throw new CommandFailure(ExitCode.USAGE,
                            "the cluster port accepts only the certificate of a node; run this command where nokv.json has a node's tls section");
                }
                announced = PortDiscovery.find(servers, PortDiscovery.Port.CLUSTER).stream().map(HostPort::toString)
                        .toList();
            }
            return config;
        }

        private static List<String> addresses(ClusterSection cluster) {
            List<String> all = new ArrayList<>(cluster.members().values());
            all.addAll(cluster.join());
            if (cluster.address() != null) {
                all.add(cluster.address());
            }
            return all;
        }
    }

    @Command(name = "nodes", description = {
            "Lists the members of a cluster.",
            "Shows each node's address and role, the number of committed log entries that it has not "
                    + "applied yet, and the time since its last heartbeat. A learner is catching up and does "
                    + "not vote yet. A spare votes only after it has replaced a lost node. A gateway never "
                    + "votes."}, footer = {
                            "",
                            "Example: nokv cluster nodes --addr 10.0.0.1:7300"})
    static final class Nodes extends OnMembers {
        @Option(names = "--json", description = "Prints JSON instead of a table.")
        private boolean json;

        Nodes(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            ListMembersResponse all = ask(node -> node.listMembers(ListMembersRequest.getDefaultInstance()));
            Instant now = Instant.now();
            Table table = new Table("node", "address", "role", "behind", "last_heard", "drained");
            for (Member member : all.getMembersList()) {
                table.row(member.getId(), member.getAddress(), role(member),
                        member.hasEntriesBehind() ? member.getEntriesBehind() : null,
                        member.hasSilentMillis()
                                ? now.minusMillis(member.getSilentMillis()).truncatedTo(ChronoUnit.SECONDS).toString()
                                : null,
                        member.getDrained());
            }
            table.print(terminal.out(), json);
            if (!json) {
                printNotes(all, terminal);
            }
            return ExitCode.OK;
        }

    }

    @Command(name = "add", description = {
            "Authorizes a new node to join from an address.",
            "With TLS, the cluster then accepts that host's certificate as a node certificate. This "
                    + "step is not needed without TLS, or if the host already runs a node that stores data."}, footer = {
                            "",
                            "Example: nokv cluster add 10.0.0.4:7300 --addr 10.0.0.1:7300"})
    static final class Add extends OnMembers {
        @Parameters(paramLabel = "ADDRESS", description = "The HOST:PORT at which the other nodes will reach the new node.")
        private String address;

        Add(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            long id = ask(node -> {
                ClusterSection.parse("address", address);
                return node.join(JoinRequest.newBuilder().setAddress(address).build());
            }).getId();
            terminal.out().println("node " + id + " can now join from " + address);
            return ExitCode.OK;
        }
    }

    @Command(name = "remove", description = {
            "Removes a node from the cluster permanently.",
            "Moves its leaderships and replicas to other nodes, and waits until the node is removed. "
                    + "The node's process then exits, and its ID is never reused. Fails if a region would be "
                    + "left without a reachable majority."}, footer = {
                            "", "Example: nokv cluster remove 3 --addr 10.0.0.1:7300"})
    static final class Remove extends OnMembers {
        @Parameters(paramLabel = "ID", description = "The node ID, as shown by nokv cluster nodes.")
        private long id;

        @Option(names = "--json", description = "Prints JSON instead of text.")
        private boolean json;

        Remove(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            AtomicBoolean again = new AtomicBoolean();
            askUntilDone(node -> node
                    .removeMember(RemoveMemberRequest.newBuilder().setId(id).setAgain(again.getAndSet(true)).build()));
            terminal.out().println(json ? json(id, "removed", true) : "node " + id + " was removed from the cluster");
            return ExitCode.OK;
        }
    }

    @Command(name = "drain", description = {
            "Moves all leaderships off a node, for example before maintenance.",
            "Waits until the node leads no region. The node keeps its replicas and still votes, but hands over any leadership "
                    + "that it wins, until you run the command with --end."}, footer = {
                            "", "Example: nokv cluster drain 2 --addr 10.0.0.1:7300"})
    static final class Drain extends OnMembers {
        @Parameters(paramLabel = "ID", description = "The node ID, as shown by nokv cluster nodes.")
        private long id;

        @Option(names = "--end", description = "Ends the drain, so that the node can lead regions and receive replicas again.")
        private boolean end;

        @Option(names = "--replicas", description = "Also moves the node's replicas to other nodes. Fails if there are too few nodes to take them: that is, if the "
                + "replication factor is all, or exceeds the number of other active nodes.")
        private boolean replicas;

        @Option(names = "--json", description = "Prints JSON instead of text.")
        private boolean json;

        Drain(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            if (end && replicas) {
                throw new CommandFailure(ExitCode.USAGE, "--end and --replicas cannot be used together");
            }
            askUntilDone(node -> node.drainMember(
                    DrainMemberRequest.newBuilder().setId(id).setDrained(!end).setReplicas(replicas).build()));
            terminal.out().println(json
                    ? json(id, "drained", !end)
                    : "node " + id + (end
                            ? " can become a leader again"
                            : replicas ? " is drained and has no replicas" : " is drained and leads no region"));
            return ExitCode.OK;
        }
    }
}
