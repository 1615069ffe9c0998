package io.nokv.server.cli.inspect;

import io.nokv.base.error.WarningCode;
import io.nokv.server.cli.support.ConnectionArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.cli.support.OperatorClient;
import io.nokv.server.cli.support.ServerOptions;
import io.nokv.server.cli.support.Servers;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.doctor.Doctor;
import io.nokv.server.doctor.Finding;
import io.nokv.server.doctor.Finding.Severity;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code nokv doctor}. */
@Command(name = "doctor", description = {
        "Diagnoses problems with a server and its machine.",
        "Checks the configuration, memory, disk, clock, system limits, ports and certificates, and the server itself if it "
                + "is running. Each finding has a severity, and each warning or problem suggests a remedy.",
        "With --store, it also tests whether that PostgreSQL database can store a namespace. The test "
                + "runs in a scratch schema, which it deletes, and does not change the schema nokv.",
        "Exits with 1 if there is a problem; warnings do not affect the exit code. Run it as the "
                + "server's operating system user, with the server's options."}, footer = {
                        "", "Example: nokv doctor --config /etc/nokv/nokv.json"})
public final class DoctorCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Option(names = "--http", paramLabel = "HOST:PORT", description = "The HTTP address of a running server. Default: the configured address, if a process has "
            + "the database open.")
    private String address;

    @Option(names = "--json", description = "Prints JSON instead of text.")
    private boolean json;

    @Mixin
    private ServerOptions options;

    @Mixin
    private ConnectionArguments where;

    DoctorCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        List<Finding> found = Doctor.examine(VersionCommand.versions(), options.over(where.layers()), this::server,
                address != null || where.choice().url() != null, options.namesStore());
        if (json) {
            Table table = new Table("severity", "check", "message", "advice");
            found.forEach(f -> table.row(f.severity().toString(), f.check(), f.message(), f.advice()));
            table.print(terminal.out(), true);
        } else {
            found.forEach(this::print);
        }
        if (found.stream().anyMatch(f -> f.severity() == Severity.WARNING)) {
            terminal.recordWarning(WarningCode.DOCTOR);
        }
        return found.stream().anyMatch(f -> f.severity() == Severity.PROBLEM) ? ExitCode.FAILED : ExitCode.OK;
    }

    private void print(Finding f) {
        terminal.out().println(String.format("%-8s %s: %s", f.severity(), f.check(), f.message()));
        if (!f.advice().isEmpty()) {
            terminal.out().println(" ".repeat(9) + "-> " + f.advice());
        }
    }

    private Doctor.Server server(NokvConfig config) {
        OperatorClient announced = address == null && (where.choice().url() != null || config.http().port() == 0)
                ? where.http()
                : null;
        if (announced != null) {
            return announced;
        }
        Servers local = address == null ? where.servers() : null;
        if (local != null) {
            return new OperatorClient(new HostPort(local.addresses().getFirst().host(), config.http().port()), local);
        }
        String host = config.listen().equals("0.0.0.0") || config.listen().equals("::") ? "localhost" : config.listen();
        return where.httpAt(address == null ? new HostPort(host, config.http().port()) : HostPort.parse(address),
                config.tls());
    }
}
