package io.nokv.server.cli.team;

import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.nokv.fsmeta.api.Users;
import io.nokv.server.access.FirstUser;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.HostConfirmation;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.ServerFile;
import io.nokv.server.project.ConfigEditor;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Environment;
import io.nokv.server.project.GitCleanGuard;
import io.nokv.server.project.PrivateFiles;
import io.nokv.server.project.Project;
import io.nokv.server.project.ProjectFiles;
import io.nokv.server.project.ProjectSecrets;
import io.nokv.server.tls.CertificateFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code nokv secure}. Each step can be repeated, and the configuration changes last, so the next run completes an interrupted one. */
@Command(name = "secure", description = {
        "Prepares a project or a packaged server for a team: TLS and an administrator.",
        "Creates the certificates and the password of the user admin in nokv-secrets, which neither Git nor a push takes. Makes the database, "
                + "its blobs and its backups private, and lets the server accept other machines. Existing certificates and users stay.",
        "Running it again renews the server's certificate, also while the server runs."}, footer = {"",
                "Example: nokv secure --host db.example"})
public final class SecureCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Option(names = "--host", paramLabel = "HOST", split = ",", description = "The names or IP addresses of the server and of further nodes, separated by commas. They are added to the "
            + "certificate. Invitations use the first one.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--config", paramLabel = "FILE", description = "The configuration of a server outside a project, such as /etc/nokv/nokv.json. The secrets are created beside it.")
    private @Nullable Path configFile;

    @Mixin
    @SuppressWarnings("UnusedVariable") // Picocli reads it.
    private @Nullable HelpOption help;

    SecureCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Environment environment = terminal.environment();
        Path file = configFile == null ? null : environment.directory().resolve(configFile).normalize();
        Project project = file == null
                ? Project.find(environment.directory(), environment)
                : DatabaseChoice.ofConfig(file, environment).project();
        if (project == null ? file == null : project.url() != null) {
            throw new CommandFailure(ExitCode.USAGE, "this command needs a project with its own database; create one"
                    + " with nokv init, or name the configuration of a packaged server with --config");
        }
        Path certificate;
        try {
            certificate = project == null ? secureService(Objects.requireNonNull(file)) : secureProject(project);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED,
                    "cannot secure the " + (project == null ? "server of " + file : "project in " + project.directory())
                            + ": " + (e instanceof FileSystemException ? e : e.getMessage()));
        }
        List<X509Certificate> chain = CertificateFiles.read(certificate);
        terminal.out()
                .println("The certificate is valid for " + String.join(", ", CertificateFiles.hosts(chain.getFirst()))
                        + " until " + chain.getFirst().getNotAfter().toInstant() + ".");
        if (chain.size() > 1) {
            terminal.out().println("In a browser, accept only the certificate with the SHA-256 "
                    + CertificateFiles.fingerprint(chain.getFirst()).substring("sha256:".length())
                    + ", and never install the CA.");
        }
        terminal.out().println("Fingerprint: " + CertificateFiles.fingerprint(chain.getLast()));
        return ExitCode.OK;
    }

    /** Returns whether the command issues the certificate, after checking the hosts for that. */
    private boolean issues(NokvConfig config, ProjectSecrets secrets) {
        boolean issues = !config.tls().isOn() || (Path.of(config.tls().certificate()).equals(secrets.certificate())
                && (Files.exists(secrets.authority()) || !Files.exists(secrets.certificate())));
        checkHosts(config, secrets, issues);
        return issues;
    }

    /** Returns the file of the server's certificate. */
    private Path secureProject(Project project) throws IOException {
        HostConfirmation.require(DatabaseChoice.ofProject(project), terminal);
        NokvConfig config = project.requireOwnData(project.layers().config());
        ProjectSecrets secrets = ProjectSecrets.of(project);
        boolean issues = issues(config, secrets);
        Path certificate = issues ? secrets.certificate() : Path.of(config.tls().certificate());
        try (Database database = open(config, config.tls().isOn() && Files.exists(certificate))) {
            secrets.create();
            GitCleanGuard.protect(project, Path.of(config.data()).normalize());
            for (String file : List.of(config.tls().key(), config.adminPasswordFile())) {
                if (!Path.of(file).startsWith(secrets.directory())) {
                    ProjectFiles.ignoreSecret(project, Path.of(file).normalize());
                }
            }
            if (issues) {
                new ProjectAuthority(secrets).issue(hosts);
            }
            new PrivateStorage(terminal, Files.getOwner(project.directory())).restrict(config, database);
            if (database != null) {
                createAdministrator(database.namespace().users(), config, secrets);
                configure(new ConfigEditor(project), config, secrets, project.directory()::relativize);
            }
        }
        return certificate;
    }

    /**
     * Returns the file of the server's certificate. It does not open the database, in which root would leave files that the service cannot read. The
     * server creates the administrator at its next start.
     */
    private Path secureService(Path file) throws IOException {
        NokvConfig config = ConfigArguments.usable(() -> ConfigFile.layers(file, Path.of("")).config());
        Path data = Path.of(config.data());
        if (!data.isAbsolute() || !Files.isDirectory(data)) {
            throw new CommandFailure(ExitCode.FAILED, "\"data\" in " + file
                    + " must be the absolute path of an existing directory, whose owner runs the server");
        }
        if (!config.tls().isOn() && (config.store().isElsewhere() || ClusterNode.isNode(data, config))) {
            throw new CommandFailure(ExitCode.FAILED,
                    "this command needs a single server; for other deployments, see docs/guides/secure.md");
        }
        ProjectSecrets secrets = new ProjectSecrets(file.resolveSibling(ProjectSecrets.NAME));
        boolean issues = issues(config, secrets);
        ServiceSecrets service = new ServiceSecrets(secrets, Files.getOwner(data));
        service.create(file);
        if (issues) {
            new ProjectAuthority(secrets).issue(hosts);
        }
        ConfigEditor editor = new ConfigEditor(file);
        if (config.adminPasswordFile().isEmpty()) {
            createPassword(secrets);
            editor.set("adminPasswordFile", TextNode.valueOf(secrets.adminPassword().toString()));
            terminal.out().println("Unless the database has users, the server will create the administrator "
                    + FirstUser.NAME + ", whose password is in " + secrets.adminPassword() + ".");
        }
        service.handOver();
        new PrivateStorage(terminal, service.service()).restrict(config, null);
        configure(editor, config, secrets, UnaryOperator.identity());
        if (!config.equals(ConfigFile.layers(file, Path.of("")).config())) {
            terminal.out().println("Restart the server, for example with systemctl restart nokv.");
        }
        return issues ? secrets.certificate() : Path.of(config.tls().certificate());
    }

    private static void createPassword(ProjectSecrets secrets) throws IOException {
        if (!Files.exists(secrets.adminPassword())) {
            PrivateFiles.write(secrets.adminPassword(), ProjectSecrets.randomPassword() + "\n");
        }
    }

    private void checkHosts(NokvConfig config, ProjectSecrets secrets, boolean issues) {
        if (!issues && !hosts.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "cannot add hosts to your own certificate " + config.tls().certificate()
                            + "; omit --host, or remove the section \"tls\" from nokv.json");
        }
        if (issues && hosts.isEmpty() && !Files.exists(secrets.certificate())) {
            throw new CommandFailure(ExitCode.USAGE,
                    "specify the name or address at which colleagues reach this machine with --host");
        }
        for (String host : hosts) {
            if (!ProjectAuthority.isValidHost(host)) {
                throw new CommandFailure(ExitCode.USAGE,
                        "invalid host '" + host + "'; use a machine's DNS name or IP address, without a port");
            }
        }
    }

    /** Returns the stopped database of a single server. A renewal needs none, and gets null in its place. */
    private @Nullable Database open(NokvConfig config, boolean isRenewal) {
        Path data = Path.of(config.data());
        boolean isServed = ServerFile.find(data) != null;
        if (!isServed && !config.store().isElsewhere() && !ClusterNode.isNode(data, config)
                && DataDirectory.holdsDatabase(data)) {
            return Database.open(data, DatabaseOptions.of(config).keepingTrash());
        } else if (isRenewal) {
            terminal.err()
                    .println("nokv: the users and mounts are not checked, because that needs a stopped single server");
            return null;
        }
        throw new CommandFailure(isServed ? ExitCode.UNAVAILABLE : ExitCode.FAILED,
                "this command needs the stopped database of a single server in " + data
                        + (isServed ? "; stop the server" : "; for other deployments, see docs/guides/secure.md"));
    }

    private void createAdministrator(Users users, NokvConfig config, ProjectSecrets secrets) throws IOException {
        if (!users.isEmpty()) {
            terminal.out().println("The database keeps its users and their passwords.");
            return;
        }
        Path password = config.adminPasswordFile().isEmpty()
                ? secrets.adminPassword()
                : Path.of(config.adminPasswordFile());
        if (password.equals(secrets.adminPassword())) {
            createPassword(secrets);
        }
        FirstUser.make(users, new ConfigLayers().fallback("nokv secure", "adminPasswordFile", password).config());
        terminal.out()
                .println("Created the administrator " + FirstUser.NAME + ", whose password is in " + password + ".");
    }

    /** @param written returns the form in which a path is written into the configuration */
    private void configure(ConfigEditor editor, NokvConfig config, ProjectSecrets secrets, UnaryOperator<Path> written)
            throws IOException {
        if (!config.tls().isOn()) {
            editor.set("tls", JsonNodeFactory.instance.objectNode()
                    .put("certificate", written.apply(secrets.certificate()).toString())
                    .put("key", written.apply(secrets.key()).toString())
                    .put("authority", written.apply(secrets.authority()).toString()));
        }
        if (config.insecure()) {
            editor.set("insecure", BooleanNode.FALSE);
        }
        if (!Exposure.isOpen(config.listen())) {
            if (hosts.stream().anyMatch(host -> !host.matches("localhost|127[.\\d]+|::1"))) {
                editor.set("listen", TextNode.valueOf("0.0.0.0"));
                terminal.out().println("The server will listen on all network interfaces.");
                openConsole(editor, config);
            } else {
                terminal.out()
                        .println("The server accepts only this machine; to change that, set \"listen\" in nokv.json.");
            }
        }
        editor.save();
    }

    /** Lets the colleagues who can now use SQL use the console too. An existing section is the user's own choice. */
    private void openConsole(ConfigEditor editor, NokvConfig config) throws IOException {
        if (!editor.has("http")) {
            editor.set("http", JsonNodeFactory.instance.objectNode().put("dataPages", "all"));
        } else if (config.http().dataPages().equals("local")) {
            terminal.out().println(
                    "The console shows files only on this machine; to change that, set \"http.dataPages\" to \"all\".");
        }
    }
}
