package io.nokv.server.cli.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.cluster.member.Releases;
import io.nokv.proto.cluster.v1.DeclareLostRequest;
import io.nokv.proto.cluster.v1.ListMembersRequest;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.NokvConfig;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code nokv cluster upgrade}. */
@Command(name = "upgrade", description = {
        "Checks whether a cluster can be upgraded node by node, or continues a migration without lost nodes.",
        "A cluster with a format before that of the previous release must be stopped for its upgrade. Its nodes then wait for all other members."}, footer = {
                "", "Example: nokv cluster upgrade --check --addr 10.0.0.1:7300"})
final class ClusterUpgradeCommand extends MemberCommands.OnMembers {
    @Option(names = "--check", description = "Changes nothing, and exits with 1 if nodes of this release cannot run beside the current ones.")
    private boolean checks;

    @Option(names = "--lost", paramLabel = "ID", split = ",", description = "Declares these members lost, so that the waiting nodes start without them. This also finalizes the upgrade, as nokv upgrade does.")
    private List<Long> lost = new ArrayList<>();

    ClusterUpgradeCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        if (checks != lost.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "specify either --check or --lost");
        }
        terminal.out().println(checks ? withNodes(this::check) : declareLost());
        return ExitCode.OK;
    }

    private String check(NokvConfig config, Nodes nodes) {
        List<Member> members = ask(known(config), nodes,
                node -> node.listMembers(ListMembersRequest.getDefaultInstance())).getMembersList();
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            if (Releases.requireCurrent(nodes, members.stream().map(Member::getAddress).toList(), scheduler) == 0) {
                throw new CommandFailure(ExitCode.UNAVAILABLE, "cannot check the cluster: no member has responded");
            }
        } catch (NokvException e) {
            throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()));
        }
        return "the nodes can be restarted one at a time with release " + StorageFormat.releaseOf(StorageFormat.NEWEST);
    }

    private String declareLost() {
        ask(node -> node.declareLost(DeclareLostRequest.newBuilder().addAllIds(lost).build()));
        return "the cluster starts in format " + StorageFormat.NEWEST + " without nodes " + lost
                + "; remove them with nokv cluster remove, or start them with this release; then run nokv upgrade, which turns on private files";
    }
}
