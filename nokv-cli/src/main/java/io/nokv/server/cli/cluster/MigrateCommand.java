package io.nokv.server.cli.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.proto.cluster.v1.JoinRequest;
import io.nokv.proto.cluster.v1.ListMembersRequest;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.RemoveMemberRequest;
import io.nokv.proto.cluster.v1.TransferLeaderRequest;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.ClusterConversion;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.database.DataDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code nokv migrate}: what {@code nokv cluster} does to make a cluster of one server, in steps for scripts. */
@Command(name = "migrate", description = {
        "Converts a single server into a cluster, in steps for scripts.",
        "Each step is safe to repeat, and does only the remaining work. For interactive use, see "
                + "nokv cluster."}, footer = {"",
                        "Example: nokv migrate init 10.0.0.1:7300 && nokv migrate expand 10.0.0.2:7300 10.0.0.3:7300 --addr 10.0.0.1:7300"}, subcommands = {
                                MigrateCommand.Plan.class, MigrateCommand.Init.class, MigrateCommand.Status.class,
                                MigrateCommand.Expand.class, MigrateCommand.RemovePeer.class,
                                MigrateCommand.TransferLeader.class})
public final class MigrateCommand implements Runnable {
    private static final int VOTERS = 3;
    private static final long LOOK_MILLIS = 100;

    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(),
                "missing subcommand; use plan, init, status, expand, remove-peer or transfer-leader");
    }

    /** A step on a data directory of this machine. */
    abstract static class OnDirectory implements Callable<Integer> {
        final Terminal terminal;

        @Mixin
        private ConfigArguments where;

        @Option(names = "--json", description = "Prints JSON instead of a table.")
        private boolean json;

        OnDirectory(Terminal terminal) {
            this.terminal = terminal;
        }

        final ConfigArguments where() {
            return where;
        }

        final void print(Table table) {
            table.print(terminal.out(), json);
        }

        /** Whether the directory, which must hold a database, is that of a node already. */
        final boolean isNode() {
            where.requireDatabase();
            return DataDirectory.kindOf(where.dataDirectory()) == DataDirectory.Kind.NODE;
        }
    }

    @Command(name = "plan", description = {
            "Checks whether a database can become the first node of a cluster.",
            "Changes nothing, and prints the next step. Exits with 1 if there is a problem."}, footer = {
                    "", "Example: nokv migrate plan 10.0.0.1:7300 --data /var/lib/nokv"})
    static final class Plan extends OnDirectory {
        @Parameters(paramLabel = "ADDRESS", description = "The HOST:PORT at which the other nodes will reach this node.")
        private String address;

        Plan(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            boolean isNode = isNode();
            String problem = isNode ? null : ClusterConversion.problem(where().config(), address);
            Table table = new Table("data", "state", "problem", "next");
            table.row(where().dataDirectory().toString(), isNode ? "node" : "alone", problem,
                    isNode ? "nokv migrate expand" : problem == null ? "nokv migrate init " + address : null);
            print(table);
            return problem == null ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    @Command(name = "init", description = {
            "Converts a data directory into the first node of a cluster.",
            "If a server is running on the directory, it keeps running, as with nokv cluster begin."}, footer = {
                    "", "Example: nokv migrate init 10.0.0.1:7300 --data /var/lib/nokv"})
    static final class Init extends OnDirectory {
        @Parameters(paramLabel = "ADDRESS", description = "The HOST:PORT at which the other nodes will reach this node.")
        private String address;

        Init(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() throws InterruptedException {
            String host = ConfigArguments.usable(() -> ClusterSection.hostOf(address));
            Path directory = where().dataDirectory();
            if (!isNode()) {
                String problem = ClusterConversion.problem(where().config(), address);
                if (problem != null) {
                    throw new CommandFailure(ExitCode.FAILED, problem);
                }
                try {
                    ClusterConversion.convert(directory, where().config(), address);
                } catch (NokvException e) {
                    if (e.code() != FailureCode.LOCKED) {
                        throw e;
                    }
                    BeginCommand.begin(directory, where().config(), address, host);
                }
            }
            Table table = new Table("data", "state", "address");
            table.row(directory.toString(), "node", Nodes.addressesIn(directory).getFirst());
            print(table);
            return ExitCode.OK;
        }
    }

    @Command(name = "status", description = {
            "Shows the progress of the migration, and the next step.",
            "Exits with 3 if the data directory belongs to a cluster and no node responds."}, footer = {
                    "", "Example: nokv migrate status --data /var/lib/nokv --json"})
    static final class Status extends OnDirectory {
        Status(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            Path directory = where().dataDirectory();
            Table table = new Table("data", "state", "voters", "next");
            if (!isNode()) {
                table.row(directory.toString(), "alone", null, "nokv migrate init");
                print(table);
                return ExitCode.OK;
            }
            List<String> known = Nodes.addressesIn(directory);
            try (Nodes nodes = Nodes.of(where().config(), known.stream().map(ClusterSection::hostOf).toList())) {
                long voters = MemberCommands.OnMembers
                        .ask(known, nodes, node -> node.listMembers(ListMembersRequest.getDefaultInstance()))
                        .getMembersList().stream().filter(MigrateCommand::votes).count();
                table.row(directory.toString(), voters < VOTERS ? "growing" : "cluster", voters,
                        voters < VOTERS ? "nokv migrate expand" : null);
                print(table);
                return ExitCode.OK;
            } catch (CommandFailure e) {
                table.row(directory.toString(), "stopped", null, "nokv server");
                print(table);
                return ExitCode.UNAVAILABLE;
            }
        }
    }

    private static boolean votes(Member member) {
        return member.getRole() == MemberRole.MEMBER_ROLE_LEADER || member.getRole() == MemberRole.MEMBER_ROLE_FOLLOWER;
    }

    /** A step that a cluster takes. */
    abstract static class OnCluster extends MemberCommands.OnMembers {
        @Option(names = "--wait", paramLabel = "SECONDS", defaultValue = "30", description = "The maximum time to wait, in seconds. Default: 30.")
        private int seconds;

        @Option(names = "--json", description = "Prints JSON instead of a table.")
        private boolean json;

        OnCluster(Terminal terminal) {
            super(terminal);
        }

        final List<Member> members() {
            return ask(node -> node.listMembers(ListMembersRequest.getDefaultInstance())).getMembersList();
        }

        /** Repeats {@code step} until all members that it returns are {@code done}, and prints them; whether they are. */
        final boolean repeat(Callable<List<Member>> step, Predicate<Member> done) throws Exception {
            long begun = System.nanoTime();
            while (true) {
                List<Member> now = step.call();
                boolean isDone = now.stream().allMatch(done);
                if (isDone || System.nanoTime() - begun >= TimeUnit.SECONDS.toNanos(seconds)) {
                    Table table = new Table("node", "address", "role");
                    now.forEach(member -> table.row(member.getId(), member.getAddress(), MemberCommands.role(member)));
                    table.print(terminal.out(), json);
                    return isDone;
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        }
    }

    @Command(name = "expand", description = {
            "Authorizes new nodes to join, and waits until they are voters.",
            "Start the nodes with nokv server --join. Exits with 3 on a timeout; repeat the command "
                    + "to keep waiting."}, footer = {"",
                            "Example: nokv migrate expand 10.0.0.2:7300 10.0.0.3:7300 --addr 10.0.0.1:7300"})
    static final class Expand extends OnCluster {
        @Parameters(paramLabel = "ADDRESS", arity = "1..*", description = "The HOST:PORT at which the other nodes will reach a new node. Give one address per node.")
        private List<String> targets;

        Expand(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() throws Exception {
            targets.forEach(target -> ConfigArguments.usable(() -> ClusterSection.parse("address", target)));
            List<String> there = members().stream().map(Member::getAddress).toList();
            for (String target : targets) {
                if (!there.contains(target)) {
                    ask(node -> node.join(JoinRequest.newBuilder().setAddress(target).build()));
                }
            }
            if (repeat(this::expected, Expand::isSettled)) {
                return ExitCode.OK;
            }
            terminal.err().println(
                    "some of the nodes are not voters yet; start them with nokv server --join and repeat this command");
            return ExitCode.UNAVAILABLE;
        }

        /** A spare node and a gateway are not to vote. */
        private static boolean isSettled(Member member) {
            return votes(member) || member.getRole() == MemberRole.MEMBER_ROLE_SPARE
                    || member.getRole() == MemberRole.MEMBER_ROLE_GATEWAY;
        }

        private List<Member> expected() {
            List<Member> expected = new ArrayList<>(members());
            expected.removeIf(member -> !targets.contains(member.getAddress()));
            return expected;
        }
    }

    @Command(name = "remove-peer", description = {
            "Removes a node from the cluster permanently.",
            "Works like nokv cluster remove, but also succeeds if the node has already been removed."}, footer = {
                    "", "Example: nokv migrate remove-peer 3 --addr 10.0.0.1:7300"})
    static final class RemovePeer extends MemberCommands.OnMembers {
        @Parameters(paramLabel = "ID", description = "The node ID, as shown by nokv cluster nodes.")
        private long id;

        @Option(names = "--json", description = "Prints JSON instead of a table.")
        private boolean json;

        RemovePeer(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            ask(node -> node.removeMember(RemoveMemberRequest.newBuilder().setId(id).setAgain(true).build()));
            Table table = new Table("node", "role");
            table.row(id, "removed");
            table.print(terminal.out(), json);
            return ExitCode.OK;
        }
    }

    @Command(name = "transfer-leader", description = {
            "Makes a node the leader of the root region.",
            "Waits until the transfer is complete. The leader of the root region coordinates the "
                    + "cluster."}, footer = {
                            "", "Example: nokv migrate transfer-leader 2 --addr 10.0.0.1:7300"})
    static final class TransferLeader extends OnCluster {
        @Parameters(paramLabel = "ID", description = "The node ID, as shown by nokv cluster nodes.")
        private long id;

        TransferLeader(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() throws Exception {
            if (repeat(this::lead, member -> member.getRole() == MemberRole.MEMBER_ROLE_LEADER)) {
                return ExitCode.OK;
            }
            terminal.err().println("node " + id + " is not the leader yet; repeat this command");
            return ExitCode.UNAVAILABLE;
        }

        private List<Member> lead() {
            try {
                ask(node -> node.transferLeader(TransferLeaderRequest.newBuilder().setId(id).build()));
            } catch (CommandFailure e) {
                if (e.exitCode() != ExitCode.UNAVAILABLE) {
                    throw e;
                }
                // It may be able to in a moment.
            }
            return members().stream().filter(member -> member.getId() == id).toList();
        }
    }
}
