package io.nokv.server.cli.team;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.client.NamespaceClientOptions.Login;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.cli.support.Passwords;
import io.nokv.server.cli.support.ServerChain;
import io.nokv.server.cli.support.Servers;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Environment;
import io.nokv.server.project.ServerUrl;
import io.nokv.server.project.StoredLogins;
import io.nokv.server.tls.CertificateFiles;
import io.nokv.server.tls.ClientTls;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code nokv login}. It sends the credentials only after it has verified the server, and stores them only if the server accepts them. */
@Command(name = "login", description = {"Logs in to a server, and stores the login.",
        "Commands and Python then use it for that server, which also becomes the default outside a project. Reads the password from the "
                + "first line of standard input, or prompts for it on a terminal."}, footer = {"",
                        "Example: nokv login nokv://db.example --user ada"})
public final class LoginCommand implements Callable<Integer> {
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final Terminal terminal;

    @Parameters(paramLabel = "URL", description = "The server, or the nodes of a cluster: nokv://HOST[:PORT][,...][/MOUNT].")
    private String address = "";

    @Option(names = "--user", paramLabel = "NAME", description = "The user. Default: the stored login of the first server, with its password.")
    private @Nullable String user;

    @Option(names = "--token-file", paramLabel = "FILE", description = "A file with a JSON Web Token, in place of a user and a password. Only its path is stored.")
    private @Nullable Path tokenFile;

    @Option(names = "--fingerprint", paramLabel = "SHA256", description = "The fingerprint that nokv secure or nokv user invite has printed. Without it, you confirm a new one at a prompt.")
    private @Nullable String fingerprint;

    @Option(names = "--sslrootcert", paramLabel = "FILE", description = "The CA certificates that verify the server, in place of a fingerprint. A copy is stored.")
    private @Nullable Path root;

    @Mixin
    @SuppressWarnings("UnusedVariable") // Picocli reads it.
    private @Nullable HelpOption help;

    LoginCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Environment environment = terminal.environment();
        ServerUrl url = ServerUrl.parse(address, "the command line", environment.directory());
        StoredLogins logins = new StoredLogins(environment);
        StoredLogins.Entry previous = logins.find(url.servers().subList(0, 1));
        root = root == null ? url.root() : root;
        require(url.parameters().getOrDefault("sslmode", "verify-full").equals("verify-full"),
                "a stored login always uses sslmode=verify-full; remove that parameter");
        require(root == null || fingerprint == null, "specify either --fingerprint or a CA file, not both");
        require(user == null ? tokenFile != null || previous != null : tokenFile == null,
                "specify either --user or --token-file");
        List<HostPort> addresses = url.servers().stream().map(HostPort::parse).toList();
        Path authority = root != null
                ? logins.addAuthority(CertificateFiles.read(root))
                : fingerprint == null && previous != null ? previous.authority() : fetchAuthority(addresses, logins);
        Login login = user != null
                ? new Login(user, Passwords.read(terminal, false))
                : tokenFile != null
                        ? Login.ofTokenFile(environment.directory().resolve(tokenFile))
                        : Objects.requireNonNull(previous).login();
        Servers servers = new Servers(addresses,
                new Servers.Tls(ClientTls.Mode.VERIFY_FULL, authority, NokvConfig.defaults().tls()), login,
                url.parameters(), "");
        servers.connect(DEADLINE, DEADLINE.toMillis(), true);
        logins.add(url.withoutRoot(), new StoredLogins.Entry(login, authority));
        terminal.out().println("Logged in to " + ServerUrl.SCHEME + servers
                + (login.tokenFile() == null ? " as " + login.user() : " with a token") + ".");
        if (authority != null) {
            terminal.out().println("CA file for other clients: " + authority);
        }
        Stream.of(DatabaseChoice.URL_VARIABLE, "NOKV_USER", "NOKV_TOKEN_FILE")
                .filter(name -> environment.get(name) != null)
                .forEach(name -> terminal.warn(WarningCode.DATABASE_CHOICE,
                        "the variable " + name + " overrides the login; unset it"));
        return ExitCode.OK;
    }

    /** Returns the file of the certificate that the user has confirmed, or null if the system's trust store must verify the server. */
    private @Nullable Path fetchAuthority(List<HostPort> addresses, StoredLogins logins) {
        String expected = fingerprint == null
                ? null
                : "sha256:" + fingerprint.toLowerCase(Locale.ROOT).replaceAll("^sha256:|:", "");
        require(expected == null || expected.matches("sha256:\\p{XDigit}{64}"),
                "invalid fingerprint " + fingerprint + "; it must have 64 hexadecimal digits");
        X509Certificate top = ServerChain.top(addresses,
                ClientTls.of(ClientTls.Mode.REQUIRE, null, NokvConfig.defaults().tls()));
        String actual = CertificateFiles.fingerprint(top);
        String fact = "the server's fingerprint is " + actual;
        if (expected == null) {
            if (!CertificateFiles.isSignedBy(top, top)) {
                return null;
            }
            require(terminal.interactiveInput()
                    && terminal.confirms("nokv: " + fact + ". Is that the one in your invitation?"),
                    fact + "; get the expected one from its administrator, and pass it with --fingerprint");
        } else if (!expected.equals(actual)) {
            throw new CommandFailure(ExitCode.FAILED, fact + ", not " + expected
                    + "; no credentials were sent; check the address with the server's administrator");
        }
        return logins.addAuthority(List.of(top));
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CommandFailure(ExitCode.USAGE, message);
        }
    }
}
