package io.nokv.server.cli.sql;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConnectionArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.Passwords;
import io.nokv.server.cli.support.Servers;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import io.nokv.sql.error.SqlState;
import java.io.IOException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code nokv user}: who may use a database, and for what. */
@Command(name = "user", description = {
        "Manages users, roles and their privileges.",
        "Until the first user is created, every client has full access to the database."}, footer = {"",
                "Example: nokv user create ada --superuser"}, subcommands = {InviteCommand.class,
                        UserCommand.Create.class,
                        UserCommand.Password.class, UserCommand.Drop.class, UserCommand.Grant.class,
                        UserCommand.Revoke.class, UserCommand.ListUsers.class, AccessKeyCommands.Create.class,
                        AccessKeyCommands.ListKeys.class, AccessKeyCommands.Revoke.class})
public final class UserCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(),
                "missing subcommand; use invite, create, password, drop, grant, revoke, list, create-key, list-keys or revoke-key");
    }

    /** One that speaks SQL with the database. */
    abstract static class InSql implements Callable<Integer> {
        final Terminal terminal;

        @Mixin
        ConnectionArguments where;

        InSql(Terminal terminal) {
            this.terminal = terminal;
        }

        abstract void run(Statement statement) throws SQLException;

        /** Returns whether the command only reads. It then shows what a new database would contain, without creating one, and migrates none. */
        boolean onlyReads() {
            return false;
        }

        String jdbcUrl() {
            return where.jdbcUrl(null);
        }

        final String defaultMount() {
            return where.config().mount();
        }

        @Override
        public final Integer call() {
            where.acceptJdbc(null);
            boolean isMissing = onlyReads() && where.wouldCreate();
            if (isMissing) {
                terminal.err().println("nokv: " + DataDirectory.reasonForNone(where.dataDirectory()));
            }
            String name = UUID.randomUUID().toString();
            boolean isUnmigrated = onlyReads() && where.wouldMigrate();
            String at = isMissing || isUnmigrated ? "jdbc:nokv:mem:" + name + ";mount=" + defaultMount() : jdbcUrl();
            try (SharedDatabases.Lease _ = isMissing
                    ? SharedDatabases.inMemory(name, DatabaseOptions.of(where.config()))
                    : isUnmigrated ? SharedDatabases.named(name, where::openToRead) : null;
                    Connection connection = DriverManager.getConnection(at);
                    Statement statement = connection.createStatement()) {
                run(statement);
                for (SQLWarning notice = statement.getWarnings(); notice != null; notice = notice.getNextWarning()) {
                    terminal.warn(WarningCode.SERVER_NOTICE, notice.getMessage());
                }
                return ExitCode.OK;
            } catch (SQLException e) {
                throw new CommandFailure(String.valueOf(e.getSQLState()).startsWith("08")
                        ? ExitCode.UNAVAILABLE
                        : ExitCode.FAILED, e.getMessage());
            }
        }

        /** Fails if a JDBC URL names another mount than the one that {@link #place} uses by default. */
        final void checkDefaultMount(Statement statement) throws SQLException {
            try (ResultSet row = statement.executeQuery("SELECT current_database()")) {
                if (row.next() && !row.getString(1).equals(defaultMount())) {
                    throw new CommandFailure(ExitCode.USAGE, "the JDBC URL names the mount " + row.getString(1)
                            + ", but the configured mount is " + defaultMount() + "; choose one, as with --mount "
                            + row.getString(1));
                }
            }
        }

        /** @param path null for the whole mount */
        final String place(String mount, String path) {
            String of = mount == null ? defaultMount() : mount;
            return path == null
                    ? " ON MOUNT " + name(of)
                    : " ON DIRECTORY '" + (of + ":" + path).replace("'", "''") + "'";
        }

        /** The beginning of GRANT and REVOKE: either a role or a privilege somewhere. */
        final String what(String role, boolean place, String privilege) {
            if (role != null && place) {
                throw new CommandFailure(ExitCode.USAGE, "specify either --role or a mount, not both");
            }
            return role == null ? privilege : name(role);
        }

        static String name(String text) {
            return '"' + text.replace("\"", "\"\"") + '"';
        }

        /** Reads a new password, and returns its SQL clause. */
        final String password() {
            return passwordClause(Passwords.read(terminal, true));
        }

        /** Returns a clause with a verifier, so that the server does not receive the password. */
        static String passwordClause(String password) {
            return " PASSWORD '" + ScramVerifier.salted(password, new SecureRandom()::nextBytes).encoded() + "'";
        }
    }

    @Command(name = "create", description = {
            "Creates a user or role.",
            "Reads the password from the first line of standard input, or prompts for it on a "
                    + "terminal."}, footer = {"",
                            "Example: nokv user create ada --superuser < password-file"})
    static final class Create extends InSql {
        @Parameters(paramLabel = "NAME", description = "The name: 1 to 63 characters from A-Z a-z 0-9 _ . @ -.")
        private String name;

        @Option(names = "--superuser", description = "Creates an administrator, who has all privileges.")
        private boolean superuser;

        @Option(names = "--no-login", description = "Creates a role, which has no password and cannot log in. Its members inherit its "
                + "privileges.")
        private boolean noLogin;

        Create(Terminal terminal) {
            super(terminal);
        }

        @Override
        void run(Statement statement) throws SQLException {
            statement.execute("CREATE USER " + name(name) + (superuser ? " SUPERUSER" : "")
                    + (noLogin ? " NOLOGIN" : password()));
        }
    }

    @Command(name = "password", description = {
            "Changes a user's password.",
            "Reads the password from the first line of standard input, or prompts for it on a "
                    + "terminal."}, footer = {"",
                            "Example: nokv user password ada"})
    static final class Password extends InSql {
        @Parameters(paramLabel = "NAME", description = "The name of the user.")
        private String name;

        Password(Terminal terminal) {
            super(terminal);
        }

        @Override
        void run(Statement statement) throws SQLException {
            String password = Passwords.read(terminal, true);
            statement.execute("ALTER USER " + name(name) + passwordClause(password));
            Servers servers = where.givenJdbcUrl() == null ? where.servers() : null;
            try {
                if (servers != null && servers.storeNewPassword(name, password, terminal.environment())) {
                    terminal.err()
                            .println(
                                    "nokv: updated your stored login; mounts and gateways follow it, but restart other programs");
                }
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.FAILED,
                        "the password has changed, but cannot be stored: " + e + "; run nokv login");
            }
        }
    }

    @Command(name = "drop", description = "Deletes a user or role.", footer = {"", "Example: nokv user drop ada"})
    static final class Drop extends InSql {
        @Parameters(paramLabel = "NAME", description = "The name of the user.")
        private String name;

        Drop(Terminal terminal) {
            super(terminal);
        }

        @Override
        void run(Statement statement) throws SQLException {
            statement.execute("DROP USER " + name(name));
        }
    }

    @Command(name = "grant", description = "Grants a user access to a mount or directory, or membership in a role.", footer = {
            "",
            "Example: nokv user grant ada --mount datasets --read-only"})
    static final class Grant extends InSql {
        @Parameters(paramLabel = "NAME", description = "The name of the user.")
        private String name;

        @Option(names = "--mount", paramLabel = "MOUNT", description = "The mount to use. Default: the configured mount, or \"default\".")
        private String mount;

        @Option(names = "--path", paramLabel = "PATH", description = "Grants access only to this directory tree. The grant follows the directory if it is "
                + "moved.")
        private String path;

        @Option(names = "--read-only", description = "Grants read access only. Default: read and write access.")
        private boolean readOnly;

        @Option(names = "--role", paramLabel = "ROLE", description = "Makes the user a member of this role, instead of granting access to a mount.")
        private String role;

        Grant(Terminal terminal) {
            super(terminal);
        }

        @Override
        void run(Statement statement) throws SQLException {
            if (mount == null && role == null) {
                checkDefaultMount(statement);
            }
            statement.execute("GRANT " + what(role, mount != null || path != null || readOnly,
                    (readOnly ? "SELECT" : "ALL") + place(mount, path)) + " TO " + name(name));
        }
    }

    @Command(name = "revoke", description = "Revokes a user's access to a mount or directory, or membership in a role.", footer = {
            "",
            "Example: nokv user revoke ada --mount datasets"})
    static final class Revoke extends InSql {
        @Parameters(paramLabel = "NAME", description = "The name of the user.")
        private String name;

        @Option(names = "--mount", paramLabel = "MOUNT", description = "The mount to use. Default: the configured mount, or \"default\".")
        private String mount;

        @Option(names = "--path", paramLabel = "PATH", description = "Revokes only the grant on this directory.")
        private String path;

        @Option(names = "--role", paramLabel = "ROLE", description = "Removes the user from this role.")
        private String role;

        Revoke(Terminal terminal) {
            super(terminal);
        }

        @Override
        void run(Statement statement) throws SQLException {
            if (mount == null && role == null) {
                checkDefaultMount(statement);
            }
            statement.execute(
                    "REVOKE " + what(role, mount != null || path != null, "ALL" + place(mount, path)) + " FROM "
                            + name(name));
        }
    }

    @Command(name = "list", description = "Lists the users and roles with their privileges.", footer = {"",
            "Example: nokv user list --json"})
    static final class ListUsers extends InSql {
        @Option(names = "--json", description = "Prints JSON instead of a table.")
        private boolean json;

        ListUsers(Terminal terminal) {
            super(terminal);
        }

        @Override
        boolean onlyReads() {
            return true;
        }

        @Override
        void run(Statement statement) throws SQLException {
            Table table = new Table("user_name", "superuser", "mount", "path", "privilege", "login", "role");
            try (ResultSet rows = statement.executeQuery(
                    "SELECT user_name, superuser, mount, COALESCE(PATH_OF(mount, directory), CAST(directory AS VARCHAR)), privilege, login, role"
                            + " FROM TABLE(USERS()) ORDER BY user_name, role, mount, directory")) {
                while (rows.next()) {
                    table.row(rows.getString(1), rows.getString(2), rows.getString(3), rows.getString(4),
                            rows.getString(5), rows.getString(6), rows.getString(7));
                }
            }
            addSuspended(statement, table);
            table.print(terminal.out(), json);
        }

        /** Adds the grants that give no access until they are resumed. Only an administrator can list them. */
        private static void addSuspended(Statement statement, Table table) throws SQLException {
            try (ResultSet rows = statement.executeQuery(
                    "SELECT DISTINCT g.grantee, u.superuser, g.mount, g.name, g.privilege, u.login FROM TABLE(GRANTS()) g"
                            + " JOIN TABLE(USERS()) u ON u.user_name = g.grantee WHERE g.suspended ORDER BY 1, 3, 4")) {
                while (rows.next()) {
                    table.row(rows.getString(1), rows.getString(2), rows.getString(3), rows.getString(4),
                            rows.getString(5) + " (suspended)", rows.getString(6), null);
                }
            } catch (SQLException e) {
                if (!SqlState.NOT_PERMITTED.code().equals(e.getSQLState())) {
                    throw e;
                }
            }
        }
    }
}
