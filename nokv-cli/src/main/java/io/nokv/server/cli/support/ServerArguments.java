package io.nokv.server.cli.support;

import io.nokv.fsmeta.client.NamespaceClientOptions.Login;
import io.nokv.server.access.PasswordFile;
import io.nokv.server.config.TlsSection;
import io.nokv.server.database.ServerFile;
import io.nokv.server.project.Environment;
import io.nokv.server.project.ServerUrl;
import io.nokv.server.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** How a command connects to a server and as whom. */
public final class ServerArguments {
    @Option(names = "--url", paramLabel = "URL", description = "The server to connect to: nokv://HOST[:PORT][,...][/MOUNT]. Default: NOKV_URL, or else the server of the project.")
    private String url;

    @Option(names = "--sslmode", paramLabel = "MODE", converter = ModeConverter.class, description = "The TLS mode: disable, require, verify-ca or verify-full. Default: verify-full if "
            + "--sslrootcert is given or the configuration has a tls section, otherwise disable.")
    private ClientTls.Mode mode;

    @Option(names = "--sslrootcert", paramLabel = "FILE", description = "The CA certificates that verify the server's certificate. Default: tls.authority or else tls.certificate of the "
            + "configuration, or else Java's trust store.")
    private Path root;

    @Option(names = "--user", paramLabel = "NAME", description = "The user to connect as, if the server has users. Default: NOKV_USER, unless an option gives the server's HOST:PORT.")
    private String user;

    @Option(names = "--password-file", paramLabel = "FILE", description = "A file with the user's password on its first line. Default: the password in the "
            + "environment variable NOKV_PASSWORD.")
    private Path passwordFile;

    @Option(names = "--token-file", paramLabel = "FILE", description = "A file with a JSON Web Token, in place of a user and a password. Default without --user: the "
            + "file that the environment variable NOKV_TOKEN_FILE names.")
    private Path tokenFile;

    /** Returns the value of {@code --url}, or null. */
    String url() {
        return url;
    }

    /** Returns whether the command line has an option for TLS or the login. */
    boolean hasCredentials() {
        return mode != null || root != null || user != null || passwordFile != null || tokenFile != null;
    }

    /** Returns the servers of an option such as {@code --addr}. */
    public Servers at(List<HostPort> addresses, TlsSection identity, Environment environment) {
        return new Servers(addresses, new Servers.Tls(mode, root, identity), login(environment, null), Map.of(), "");
    }

    /** Returns the servers of a URL. The options override its parameters. */
    public Servers at(ServerUrl named, TlsSection identity, Environment environment) {
        String urlMode = named.parameters().get("sslmode");
        ClientTls.Mode chosen = mode != null
                ? mode
                : urlMode == null || root != null ? null : new ModeConverter().convert(urlMode);
        return new Servers(named.servers().stream().map(HostPort::parse).toList(),
                new Servers.Tls(chosen, root != null ? root : named.root(), identity),
                login(environment, environment.get("NOKV_USER")), named.parameters(), "");
    }

    /** Returns the server that has a data directory open, or null. Its announcement can turn TLS on, but never off. */
    Servers owning(Path directory, TlsSection identity, Environment environment) {
        ServerFile.Server running = ServerFile.find(directory);
        return running == null
                ? null
                : new Servers(List.of(HostPort.parse(running.host() + ":" + running.port())),
                        new Servers.Tls(mode,
                                root != null || running.authority().isEmpty() ? root : Path.of(running.authority()),
                                identity),
                        login(environment, environment.get("NOKV_USER")), Map.of(), running.id());
    }

    /** Returns null if the command does not log in. */
    private Login login(Environment environment, String defaultUser) {
        if (tokenFile != null && (user != null || passwordFile != null)) {
            throw new CommandFailure(ExitCode.USAGE, "--token-file cannot be combined with --user or --password-file");
        }
        if (user != null || (defaultUser != null && tokenFile == null)) {
            return new Login(user != null ? user : defaultUser, password(environment));
        }
        String file = tokenFile != null ? tokenFile.toString() : environment.get("NOKV_TOKEN_FILE");
        return file == null ? null : Login.ofTokenFile(Path.of(file));
    }

    /** CommandFailure when there is none. */
    private String password(Environment environment) {
        String given = passwordFile == null ? environment.variables().get("NOKV_PASSWORD") : null;
        if (given != null) {
            return given;
        }
        if (passwordFile == null) {
            throw new CommandFailure(ExitCode.USAGE,
                    (user != null ? "--user" : "NOKV_USER")
                            + " needs --password-file FILE or the environment variable NOKV_PASSWORD");
        }
        try {
            return PasswordFile.read(passwordFile);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage());
        }
    }

    static final class ModeConverter implements ITypeConverter<ClientTls.Mode> {
        @Override
        public ClientTls.Mode convert(String value) {
            try {
                return ClientTls.Mode.valueOf(value.replace('-', '_').toUpperCase(Locale.ROOT));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(
                        "'" + value + "' is not a TLS mode; use disable, require, verify-ca or verify-full");
            }
        }
    }
}
