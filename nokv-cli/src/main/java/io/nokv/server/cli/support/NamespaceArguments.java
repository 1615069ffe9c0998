package io.nokv.server.cli.support;

import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import java.time.Duration;
import java.util.Objects;
import picocli.CommandLine.Option;

/** Where a command finds the namespace: a data directory that nobody else has open, or a running server. */
public final class NamespaceArguments extends ConnectionArguments {
    private static final long KEEP_ALIVE_MILLIS = 30_000;
    private static final Duration FIRST_DEADLINE = Duration.ofSeconds(30);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Option(names = "--addr", paramLabel = "HOST:PORT", description = "Connects to the server at this gRPC address instead of opening a data directory. "
            + "Separate the addresses of several nodes by commas.")
    private String address;

    @Override
    String givenAddress() {
        return address;
    }

    /** Returns the gRPC addresses of the servers, or null if the command opens the database itself. */
    public String address() {
        return Objects.toString(servers(), null);
    }

    /** A data directory that does not exist yet is made. */
    public OpenNamespace openOrCreate() {
        return address() == null ? embedded(openOrCreateDatabase()) : remote();
    }

    /** Opens the namespace for an import, and keeps the memory of the process low. Only a dry run needs an existing database. */
    public OpenNamespace openForImport(boolean isDryRun) {
        OldGenerationCollector.startIfEnabled();
        if (address() != null) {
            return remote();
        }
        Database database = openForOnePass(isDryRun);
        return new OpenNamespace(database.namespace(), () -> {
            try (database) {
                if (!isDryRun) {
                    database.flushIfLarge();
                }
            }
        });
    }

    public OpenNamespace openExisting() {
        return address() == null ? embedded(openExistingDatabase()) : remote();
    }

    /** Opens the namespace for a command that changes nothing; see {@link #openToRead}. */
    public OpenNamespace openToInspect() {
        return openToInspect(DatabaseOptions.of(config()));
    }

    public OpenNamespace openToInspect(DatabaseOptions options) {
        return address() == null ? embedded(openToRead(options)) : remote();
    }

    private static OpenNamespace embedded(Database database) {
        return new OpenNamespace(database.namespace(), database::close);
    }

    private OpenNamespace remote() {
        return remote(PATIENCE);
    }

    /** Connects to the servers of {@link #address}, with a deadline for each call. */
    public OpenNamespace remote(Duration deadline) {
        NamespaceClientOptions options = servers().connect(FIRST_DEADLINE, KEEP_ALIVE_MILLIS, true);
        // It is there. Should it go, a cluster has another one soon.
        NamespaceClient client = NamespaceClient.connect(options.withDeadline(deadline));
        return new OpenNamespace(client, client::close);
    }
}
