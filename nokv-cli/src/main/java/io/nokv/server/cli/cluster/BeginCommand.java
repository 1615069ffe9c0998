package io.nokv.server.cli.cluster;

import io.nokv.proto.cluster.v1.Node;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.ClusterConversion;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code nokv cluster begin}. */
@Command(name = "begin", description = {
        "Turns a running server into the first node of a cluster.",
        "Run it on the server's machine. The server keeps its process and ports. Clients see a "
                + "short interruption, as in a restart."}, footer = {"",
                        "Example: nokv cluster begin 10.0.0.1:7300 --data /var/lib/nokv"})
final class BeginCommand implements Callable<Integer> {
    private static final long TAKEN_UP_SECONDS = 15;
    private static final long SERVES_SECONDS = 120;

    private final Terminal terminal;

    @Parameters(paramLabel = "ADDRESS", description = "The HOST:PORT at which the other nodes will reach this node.")
    private String address;

    @Mixin
    private ConfigArguments where;

    BeginCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        String host = ConfigArguments.usable(() -> ClusterSection.hostOf(address));
        where.requireDatabase();
        Path directory = where.dataDirectory();
        if (DataDirectory.kindOf(directory) == DataDirectory.Kind.NODE) {
            throw new CommandFailure(ExitCode.FAILED,
                    directory + " already belongs to a cluster node; add further nodes with nokv server --join");
        }
        long id = begin(directory, where.config(), address, host);
        terminal.out().println("node " + id + " is running; add other nodes with nokv server --join " + address);
        return ExitCode.OK;
    }

    /** Asks the server that runs on {@code directory}, and waits until it serves as a node; returns its id. CommandFailure. */
    static long begin(Path directory, NokvConfig config, String address, String host) throws InterruptedException {
        ClusterConversion.request(directory, address);
        long begun = System.nanoTime();
        try (Nodes nodes = Nodes.of(config, List.of(host))) {
            while (System.nanoTime() - begun < TimeUnit.SECONDS.toNanos(SERVES_SECONDS)) {
                Node node = nodes.ask(address);
                if (node != null && node.getServes()) {
                    return node.getId();
                }
                boolean isLate = System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(TAKEN_UP_SECONDS);
                if (isLate && ClusterConversion.withdraw(directory)) {
                    throw new CommandFailure(ExitCode.UNAVAILABLE,
                            "no server is running on " + directory + "; start one with --cluster-address " + address);
                }
                if (isLate && DataDirectory.kindOf(directory) != DataDirectory.Kind.NODE) {
                    break;
                }
                TimeUnit.MILLISECONDS.sleep(100);
            }
        }
        throw new CommandFailure(ExitCode.FAILED,
                "the server did not start listening for other nodes at " + address + "; see its log");
    }
}
