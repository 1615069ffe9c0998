package io.nokv.server.cli.support;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.client.NamespaceClientOptions.Login;
import io.nokv.server.access.FirstUser;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.TlsSection;
import io.nokv.server.database.ServerFile;
import io.nokv.server.project.Environment;
import io.nokv.server.project.ProjectSecrets;
import io.nokv.server.project.ServerUrl;
import io.nokv.server.project.StoredLogins;
import io.nokv.server.tls.CertificateFiles;
import io.nokv.server.tls.ClientTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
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

    @Option(names = "--user", paramLabel = "NAME", description = "The user to connect as, if the server has users. Default: NOKV_USER, unless an option gives the server's HOST:PORT, or else the user of nokv login.")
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
        return named(addresses, new Servers.Tls(mode, root, identity), Map.of(), environment, null);
    }

    /** Returns the servers of a URL. The options override its parameters. */
    public Servers at(ServerUrl named, TlsSection identity, Environment environment) {
        String urlMode = named.parameters().get("sslmode");
        ClientTls.Mode chosen = mode != null
                ? mode
                : urlMode == null || root != null ? null : new ModeConverter().convert(urlMode);
        return named(named.servers().stream().map(HostPort::parse).toList(),
                new Servers.Tls(chosen, root != null ? root : named.root(), identity), named.parameters(), environment,
                environment.get("NOKV_USER"));
    }

    /** Completes the given settings with those of a stored login. A URL can come from other people, so it cannot weaken that login's TLS. */
    private Servers named(List<HostPort> addresses, Servers.Tls given, Map<String, String> parameters,
            Environment environment, String defaultUser) {
        Supplier<StoredLogins.Entry> find = () -> new StoredLogins(environment)
                .find(addresses.stream().map(HostPort::toString).toList());
        StoredLogins.Entry stored = given.mode() == ClientTls.Mode.DISABLE || given.identity().isOn()
                ? null
                : find.get();
        boolean usesStored = stored != null && allows(stored.login(), environment, defaultUser);
        Servers.Tls tls = usesStored || (stored != null && given.root() == null && mode == null)
                ? new Servers.Tls(ClientTls.Mode.VERIFY_FULL, root != null ? root : stored.authority(),
                        given.identity())
                : given;
        Login login = !usesStored ? login(environment, defaultUser) : rereading(stored.login(), () -> {
            StoredLogins.Entry latest = find.get();
            // A login with another authority is for another server.
            return latest != null && Objects.equals(latest.authority(), stored.authority()) ? latest.login() : null;
        });
        return new Servers(addresses, tls, login, parameters, "");
    }

    /** Returns a login that takes a new password of the same user from {@code source}, which returns null if it has no login. */
    private static Login rereading(Login first, Supplier<Login> source) {
        return first.tokenFile() != null ? first : new Login(first.user(), first.password(), null, () -> {
            try {
                Login latest = source.get();
                return latest != null && latest.user().equals(first.user()) ? latest.password() : null;
            } catch (CommandFailure | ConfigException | NokvException _) {
                // The call fails with the server's rejection, and the next one reads the source again.
                return null;
            }
        });
    }

    /** Returns whether the options and variables name no other user, and no password or token. */
    private boolean allows(Login stored, Environment environment, String defaultUser) {
        String name = user != null ? user : defaultUser;
        return tokenFile == null && passwordFile == null && (name == null
                ? environment.get("NOKV_TOKEN_FILE") == null
                : name.equals(stored.user()) && environment.get("NOKV_PASSWORD") == null);
    }

    /** Returns the server that has a data directory open, or null. Its announcement can turn TLS on, but never off. */
    Servers owning(Path directory, TlsSection identity, Environment environment) {
        ServerFile.Server running = ServerFile.find(directory);
        if (running == null) {
            return null;
        }
        Path trusted = running.authority().isEmpty() ? null : Path.of(running.authority());
        String defaultUser = environment.get("NOKV_USER");
        // Only --sslcert gives a certificate without an authority that the server could verify.
        boolean hasOwnCertificate = identity.isOn() && identity.authority().isEmpty()
                && !Path.of(identity.certificate()).toAbsolutePath().equals(trusted);
        Login stored = trusted == null || mode == ClientTls.Mode.DISABLE || hasOwnCertificate
                ? null
                : localLogin(running.port(), trusted, environment);
        return new Servers(List.of(HostPort.parse(running.host() + ":" + running.port())),
                new Servers.Tls(mode, root != null ? root : trusted,
                        trusted != null && CertificateFiles.rejectsOwnCertificate(identity)
                                ? NokvConfig.defaults().tls()
                                : identity),
                stored != null && allows(stored, environment, defaultUser)
                        ? rereading(stored, () -> localLogin(running.port(), trusted, environment))
                        : login(environment, defaultUser),
                Map.of(), running.id());
    }

    /** Returns the stored login for a server of this machine, or else the administrator that {@code nokv secure} created, or null. */
    private static Login localLogin(int port, Path trusted, Environment environment) {
        StoredLogins.Entry stored = new StoredLogins(environment).findLocal(port, trusted);
        if (stored != null) {
            return stored.login();
        }
        Path password = new ProjectSecrets(trusted.getParent()).adminPassword();
        return ProjectSecrets.isAt(trusted.getParent()) && Files.exists(password)
                ? new Login(FirstUser.NAME, Passwords.read(password))
                : null;
    }

    /** Returns null if the command does not log in. */
    private Login login(Environment environment, String defaultUser) {
        if (tokenFile != null && (user != null || passwordFile != null)) {
            throw new CommandFailure(ExitCode.USAGE, "--token-file cannot be combined with --user or --password-file");
        }
        if (user != null || (defaultUser != null && tokenFile == null)) {
            Login first = new Login(user != null ? user : defaultUser, password(environment));
            // A pipe can be read only once.
            return passwordFile != null && Files.isRegularFile(passwordFile)
                    ? rereading(first, () -> new Login(first.user(), Passwords.read(passwordFile)))
                    : first;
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
        return Passwords.read(passwordFile);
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
