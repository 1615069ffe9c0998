package io.nokv.server.cli.support;

import io.grpc.InsecureChannelCredentials;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.database.Database;
import io.nokv.server.tls.ClientTls;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Where a command finds the namespace: a data directory that nobody else has open, or a running server. */
public final class NamespaceArguments extends ConfigArguments {
    /** Somebody who mistyped an address is told soon. */
    private static final int FIRST_ATTEMPTS = 6;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Option(names = "--addr", paramLabel = "HOST:PORT", description = "Connects to the server at this gRPC address instead of opening a data directory. "
            + "Separate the addresses of several nodes by commas.")
    private String address;

    @Mixin
    private ServerArguments server;

    /** Null when the data directory is meant. */
    public String address() {
        if (address != null && dataGiven()) {
            throw new CommandFailure(ExitCode.USAGE, "specify either --data or --addr, not both");
        }
        return address;
    }

    /** A data directory that does not exist yet is made. */
    public OpenNamespace openOrCreate() {
        return address() == null ? embedded(openOrCreateDatabase()) : remote();
    }

    /** Opens the namespace for an import, and keeps the memory of the process low. Only a dry run needs an existing database. */
    public OpenNamespace openForImport(boolean isDryRun) {
        OldGenerationCollector.startIfEnabled();
        return address() == null ? embedded(openForOnePass(isDryRun)) : remote();
    }

    public OpenNamespace openExisting() {
        return address() == null ? embedded(openExistingDatabase()) : remote();
    }

    /** As {@link #openExisting}; that of a stopped node of a cluster as well. */
    public OpenNamespace openExistingOrNode() {
        return address() == null ? embedded(openToRead()) : remote();
    }

    private static OpenNamespace embedded(Database database) {
        return new OpenNamespace(database.namespace(), database::close);
    }

    private OpenNamespace remote() {
        List<HostPort> nodes = Stream.of(address.split(",", -1)).map(HostPort::parse).toList();
        HostPort at = nodes.getLast();
        ClientTls settings = server.settings(config().tls());
        NamespaceClientOptions options = NamespaceClientOptions.of(nodes.size() == 1 ? at.host() : address, at.port())
                .withCredentials(settings == null ? InsecureChannelCredentials.create() : settings.grpc());
        NamespaceClientOptions.Login login = server.login();
        if (login != null) {
            options = login.tokenFile() == null
                    ? options.withLogin(login.user(), login.password())
                    : options.withTokenFile(login.tokenFile());
        }
        try (NamespaceClient trial = NamespaceClient.connect(options.withMaxAttempts(FIRST_ATTEMPTS))) {
            trial.readVersion();
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_AUTHENTICATED || e.reason() == Reason.INVALID_ARGUMENT) {
                throw e;
            }
            throw Unreachable.failure(at, e, "the default gRPC port is 8090");
        }
        // It is there. Should it go, a cluster has another one soon.
        NamespaceClient client = NamespaceClient.connect(options.withDeadline(PATIENCE));
        return new OpenNamespace(client, client::close);
    }
}
