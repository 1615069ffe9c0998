package io.nokv.server.cli.cluster;

import io.nokv.proto.raft.v1.ExecutionStatus;
import io.nokv.proto.raft.v1.GetExecutionStatusRequest;
import io.nokv.proto.raft.v1.RaftAdminGrpc;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What one node has been asked to do to its regions. */
@Command(name = "execution", description = {
        "Lists recent region operations of one cluster node.",
        "Shows the last 256 splits, merges, membership changes and leader transfers that the node has run since its start, "
                + "each with its outcome. Exits with 1 if an error has stopped one of the node's replicas."}, footer = {
                        "",
                        "Example: nokv execution --addr 10.0.0.1:7300"})
public final class ExecutionCommand extends MemberCommands.OnMembers {
    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    ExecutionCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        ExecutionStatus status = ask(node -> RaftAdminGrpc.newBlockingStub(node.getChannel())
                .withDeadline(node.getCallOptions().getDeadline())
                .getExecutionStatus(GetExecutionStatusRequest.getDefaultInstance()));
        Table table = new Table("number", "what", "region", "outcome", "detail");
        status.getTransitionsList().forEach(one -> table.row(one.getId(), one.getWhat(), one.getRegionId(),
                one.getOutcome().toLowerCase(Locale.ROOT), one.getDetail()));
        table.print(terminal.out(), json);
        status.getDegradedList().forEach(one -> terminal.err()
                .println("The replica of region " + one.getRegionId() + " is damaged: " + one.getWhy()));
        return status.getDegradedCount() == 0 ? ExitCode.OK : ExitCode.FAILED;
    }
}
