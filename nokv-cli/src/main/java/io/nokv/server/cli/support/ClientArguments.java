package io.nokv.server.cli.support;

import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.cluster.DirectoryDeployment;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.TlsSection;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.RetentionFile;
import io.nokv.server.database.ServerFile;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Environment;
import io.nokv.server.project.ServerUrl;
import io.nokv.server.supervisor.ServerSupervisor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The servers and the login of a long-running client. Outside a project, it reads no configuration. */
public final class ClientArguments {

    /** The shortest interval that the server permits. A lost machine is then noticed well within the timeout of a call. */
    private static final long KEEP_ALIVE_MILLIS = 10_000;

    @Option(names = "--addr", paramLabel = "HOST:PORT", split = ",", description = "The gRPC addresses of one or more servers of the database, separated by commas. "
            + "Default outside a project and without a URL: 127.0.0.1:8090.")
    private List<String> addresses = new ArrayList<>();

    @Mixin
    private ServerArguments server = new ServerArguments();

    @Option(names = "--sslcert", paramLabel = "FILE", description = "A client certificate for the server. It needs --sslkey and --sslrootcert.")
    private @Nullable Path certificate;

    @Option(names = "--sslkey", paramLabel = "FILE", description = "The private key of the client certificate.")
    private @Nullable Path key;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    private DatabaseChoice choice() {
        Terminal terminal = Terminal.of(command);
        Environment environment = terminal.environment();
        String url = server.url();
        if (url != null && !addresses.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "specify either --url or --addr, not both");
        }
        DatabaseChoice choice = url == null && addresses.isEmpty()
                ? DatabaseChoice.find(environment, true)
                : DatabaseChoice.ofOption(url == null ? "--addr" : "--url", null,
                        url == null ? null : ServerUrl.parse(url, "--url", environment.directory()), environment);
        HostConfirmation.require(choice, terminal);
        return choice;
    }

    private NokvConfig configOf(DatabaseChoice choice) {
        return choice.project() == null
                ? NokvConfig.defaults()
                : choice.project().requireOwnData(choice.layers(Terminal.of(command).environment()).config());
    }

    /** Returns the mount of the option {@code --mount}, of the URL or of the project, or else the default one. */
    public String mount(@Nullable String given) {
        DatabaseChoice choice = choice();
        ServerUrl url = choice.url();
        return given != null ? given : url != null && url.mount() != null ? url.mount() : configOf(choice).mount();
    }

    /** Starts the server of a project's local database in this process, unless one is running. Returns null if it has started none. */
    public @Nullable ServerSupervisor startProjectServer() {
        DatabaseChoice choice = choice();
        NokvConfig config = configOf(choice);
        Path data = Path.of(config.data());
        if (choice.project() == null || choice.url() != null || config.store().isElsewhere()
                || DataDirectory.kindOf(data) != DataDirectory.Kind.ONE_MACHINE || ServerFile.find(data) != null) {
            return null;
        }
        Terminal terminal = Terminal.of(command);
        ServerSupervisor started = DirectoryDeployment.start(data,
                RetentionFile.addTo(choice.layers(terminal.environment()), data).config());
        terminal.err().println("nokv: serving the project's database at nokv://" + started.addresses().grpc()
                + " until this command ends");
        return started;
    }

    /** Returns the options of a client, after verifying that a server responds to it. */
    public NamespaceClientOptions connect(Duration deadline) {
        if ((certificate == null) != (key == null)) {
            throw new CommandFailure(ExitCode.USAGE, "specify --sslcert and --sslkey together");
        }
        return servers(choice()).connect(deadline, KEEP_ALIVE_MILLIS, false);
    }

    /** Returns the JDBC URL of a mount. It can contain the password, so it must not be shown. */
    public String jdbcUrl(String mount) {
        return servers(choice()).jdbcUrl(mount);
    }

    private Servers servers(DatabaseChoice choice) {
        Environment environment = Terminal.of(command).environment();
        NokvConfig config = configOf(choice);
        TlsSection identity = certificate == null
                ? config.tls()
                : new TlsSection(certificate.toString(), String.valueOf(key), null, null);
        if (choice.url() != null) {
            return server.at(choice.url(), identity, environment);
        }
        if (choice.project() == null) {
            return server.at((addresses.isEmpty() ? List.of("127.0.0.1:8090") : addresses).stream().map(HostPort::parse)
                    .toList(), identity, environment);
        }
        Servers running = server.owning(Path.of(config.data()), identity, environment);
        if (running == null) {
            throw new CommandFailure(ExitCode.UNAVAILABLE,
                    "no server is running for " + choice.reason() + "; start one with nokv server");
        }
        return running;
    }
}
