package io.nokv.server.cli.support;

import io.nokv.base.format.StorageFormat;
import io.nokv.server.config.TlsSection;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.embedded.EmbeddedDatabases;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Environment;
import io.nokv.server.project.ServerUrl;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** The options of a command that works on a server or on a data directory. It uses the directory's server if one is running. */
public class ConnectionArguments extends ConfigArguments {
    @Mixin
    private ServerArguments server = new ServerArguments();

    private @Nullable String positionalUrl;
    private boolean acceptsJdbc;
    private boolean isResolved;
    private @Nullable Servers servers;

    /** Declares that the command runs SQL, so that its URL can be a JDBC URL. {@code positional} takes the place of {@code --url}. */
    public final void acceptJdbc(@Nullable String positional) {
        if (positional != null && server.url() != null) {
            throw new CommandFailure(ExitCode.USAGE, "specify either a URL or --url, not both");
        }
        if (positional != null && !positional.startsWith(ServerUrl.SCHEME)
                && !positional.regionMatches(true, 0, "jdbc:", 0, "jdbc:".length())) {
            // The argument may contain a password, so the message does not repeat it.
            throw new CommandFailure(ExitCode.USAGE, "the argument must be a URL that starts with " + ServerUrl.SCHEME
                    + " or jdbc:; pass a statement with -e, or a script with -f");
        }
        positionalUrl = positional;
        acceptsJdbc = true;
    }

    /** Returns the URL on the command line, or null. */
    public final @Nullable String givenUrl() {
        return positionalUrl != null ? positionalUrl : server.url();
    }

    /** Returns the value of {@code --addr}, or null. */
    @Nullable
    String givenAddress() {
        return null;
    }

    /** Returns whether the command line names a server. */
    public final boolean namesServer() {
        return givenUrl() != null || givenAddress() != null;
    }

    /** Returns the JDBC URL on the command line, or null. */
    public final @Nullable String givenJdbcUrl() {
        String url = givenUrl();
        return acceptsJdbc && url != null && !url.startsWith(ServerUrl.SCHEME) ? url : null;
    }

    @Override
    final @Nullable DatabaseChoice namedServer(@Nullable Path namedConfig) {
        String url = givenUrl();
        if (givenAddress() != null && (dataGiven() || url != null)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "specify either " + (url == null ? "--data" : "--url") + " or --addr, not both");
        }
        if (url != null && dataGiven()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "specify either " + (positionalUrl == null ? "--url" : "a URL") + " or --data, not both");
        }
        if (givenJdbcUrl() != null && server.hasCredentials()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "the options for TLS and the login do not apply to a JDBC URL; use its properties, or a nokv:// URL");
        }
        Environment environment = terminal().environment();
        ServerUrl parsed = url == null || givenJdbcUrl() != null
                ? null
                : ServerUrl.parse(url, "the command line", environment.directory());
        return namesServer()
                ? DatabaseChoice.ofOption(url == null ? "--addr" : "--url", namedConfig, parsed, environment)
                : null;
    }

    @Override
    public final void use(DatabaseChoice other, @Nullable Path dataDirectory) {
        super.use(other, dataDirectory);
        isResolved = false;
    }

    /** Returns the servers to connect to, or null if the command opens the database itself. The result does not change afterwards. */
    public final @Nullable Servers servers() {
        if (!isResolved) {
            TlsSection tls = config().tls();
            Environment environment = terminal().environment();
            String address = givenAddress();
            ServerUrl url = choice().url();
            if (address != null) {
                servers = server.at(Stream.of(address.split(",", -1)).map(HostPort::parse).toList(), tls, environment);
            } else {
                servers = url != null
                        ? server.at(url, tls, environment)
                        : server.owning(dataDirectory(), tls, environment);
            }
            isResolved = true;
        }
        return servers;
    }

    /** Returns a client of the HTTP port at an address. */
    public final OperatorClient httpAt(HostPort address, TlsSection tls) {
        return new OperatorClient(address, server.at(List.of(address), tls, terminal().environment()));
    }

    /** Returns a client of the HTTP port of the first server that responds, or null if the command opens the database itself. */
    public final @Nullable OperatorClient http() {
        Servers found = servers();
        return found == null
                ? null
                : new OperatorClient(PortDiscovery.find(found, PortDiscovery.Port.HTTP).getFirst(), found);
    }

    /**
     * Returns the JDBC URL of the database, which can contain a password. A missing database is announced, because connecting creates it.
     *
     * @param mount the mount, or null for the configured one; a JDBC URL on the command line is returned as it is
     */
    public final String jdbcUrl(@Nullable String mount) {
        choice();
        String given = givenJdbcUrl();
        if (given != null) {
            Matcher file = Pattern.compile("jdbc:nokv:file:([^;?:\\x00]+)([;?].*)?").matcher(given);
            if (file.matches()) {
                announceCreation(terminal(), Path.of(file.group(1)).toAbsolutePath());
            }
            return given;
        }
        String chosen = mount == null ? config().mount() : mount;
        Servers found = servers();
        if (found != null) {
            return found.jdbcUrl(chosen);
        }
        requireFiles();
        if (dataDirectory().toString().contains(";") || dataDirectory().toString().contains("?")) {
            throw new CommandFailure(ExitCode.FAILED, "cannot run SQL in " + dataDirectory()
                    + " without a server, because its path contains a semicolon or a question mark; rename the directory, or start nokv server");
        }
        announceCreation();
        EmbeddedDatabases.useRetentionOf(config(), dataDirectory());
        return "jdbc:nokv:file:" + dataDirectory() + ";mount=" + chosen;
    }

    /** Returns whether connecting would migrate the data directory. */
    public final boolean wouldMigrate() {
        return givenJdbcUrl() == null && servers() == null && !isElsewhere()
                && DataDirectory.kindOf(dataDirectory()) == DataDirectory.Kind.ONE_MACHINE
                && DataDirectory.formatOf(dataDirectory()) < StorageFormat.OLDEST;
    }

    /** Returns whether connecting would create a database in the data directory. */
    public final boolean wouldCreate() {
        return !namesServer() && choice().project() == null && servers() == null && !isElsewhere()
                && DataDirectory.isVacant(dataDirectory());
    }
}
