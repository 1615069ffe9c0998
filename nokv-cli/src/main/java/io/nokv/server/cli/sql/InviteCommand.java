package io.nokv.server.cli.sql;

import io.nokv.base.error.WarningCode;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.cli.support.ServerChain;
import io.nokv.server.cli.support.Servers;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.TlsSection;
import io.nokv.server.project.ProjectSecrets;
import io.nokv.server.project.ServerUrl;
import io.nokv.server.tls.CertificateFiles;
import io.nokv.server.tls.ClientTls;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code nokv user invite}. */
@Command(name = "invite", description = {"Adds a colleague: a user with a random password and a grant.",
        "Prints the password, and the nokv login command with the server's fingerprint. The server needs TLS; see nokv secure."}, footer = {
                "", "Example: nokv user invite ada --path /vision"})
final class InviteCommand extends UserCommand.InSql {
    @Parameters(paramLabel = "NAME", description = "The name: 1 to 63 characters from A-Z a-z 0-9 _ . @ -.")
    private String name = "";

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The mount to use. Default: the configured mount, or \"default\".")
    private @Nullable String mount;

    @Option(names = "--path", paramLabel = "PATH", required = true, description = "The directory to grant, or / for the whole mount. For write access, a missing one is created.")
    private String path = "";

    @Option(names = "--read-only", description = "Grants read access only. Default: read and write access.")
    private boolean readOnly;

    private String loginCommand = "";

    InviteCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    String jdbcUrl() {
        if (!path.startsWith("/") || names().contains("..") || names().contains(".")) {
            throw new CommandFailure(ExitCode.USAGE,
                    "invalid --path " + path + "; use an absolute path without . and ..");
        }
        if (where.givenJdbcUrl() != null) {
            throw new CommandFailure(ExitCode.USAGE, "an invitation needs a nokv:// URL, not a JDBC URL");
        }
        loginCommand = describeLogin();
        return where.jdbcUrl(mount);
    }

    private List<String> names() {
        return Stream.of(path.split("/", -1)).filter(one -> !one.isEmpty()).toList();
    }

    private String describeLogin() {
        Servers servers = where.servers();
        ClientTls tls = servers == null ? null : servers.tls().load();
        TlsSection own = where.config().tls();
        String addresses;
        X509Certificate top;
        if (where.choice().url() == null && own.isOn()) {
            List<X509Certificate> chain = CertificateFiles.read(Path.of(own.certificate()));
            top = chain.getLast();
            addresses = new HostPort(CertificateFiles.hosts(chain.getFirst()).stream()
                    .filter(host -> !host.matches("localhost|127\\..*|\\*.*")).findFirst().orElse("localhost"),
                    servers == null ? where.config().grpc().port() : servers.addresses().getFirst().port()).toString();
        } else if (servers != null && tls != null) {
            top = ServerChain.top(servers.addresses(), tls);
            addresses = servers.toString();
        } else {
            throw new CommandFailure(ExitCode.FAILED,
                    "colleagues cannot log in without TLS; run nokv secure in the server's project first");
        }
        return "nokv login " + ServerUrl.SCHEME + addresses + "/" + (mount == null ? defaultMount() : mount)
                + " --user "
                + name
                + (CertificateFiles.isSignedBy(top, top) ? " --fingerprint " + CertificateFiles.fingerprint(top) : "");
    }

    @Override
    void run(Statement statement) throws SQLException {
        String password = ProjectSecrets.randomPassword();
        statement.execute("CREATE USER " + name(name) + passwordClause(password));
        try {
            if (!readOnly) {
                createDirectories(statement.getConnection());
            }
            statement.execute("GRANT " + (readOnly ? "SELECT" : "ALL") + place(mount, names().isEmpty() ? null : path)
                    + " TO " + name(name));
        } catch (SQLException e) {
            // Users cannot be created in a transaction.
            try {
                statement.execute("DROP USER " + name(name));
            } catch (SQLException _) {
                terminal.warn(WarningCode.UNFINISHED_CLEANUP,
                        "the user remains; run nokv user drop " + name + " before you try again");
            }
            throw e;
        }
        terminal.out().println("Send " + name + " this command and this password over a private channel:");
        terminal.out().println(loginCommand);
        terminal.out().println(password);
    }

    private void createDirectories(Connection connection) throws SQLException {
        List<String> names = names();
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO entries (parent, name, type)"
                + " SELECT INODE_OF(?), ?, 'DIRECTORY' WHERE INODE_OF(?) IS NULL")) {
            for (int depth = 0; depth < names.size(); depth++) {
                String directory = "/" + String.join("/", names.subList(0, depth + 1));
                insert.setString(1, "/" + String.join("/", names.subList(0, depth)));
                insert.setString(2, names.get(depth));
                insert.setString(3, directory);
                if (insert.executeUpdate() > 0) {
                    terminal.err().println("nokv: created the directory " + directory);
                }
            }
        }
    }
}
