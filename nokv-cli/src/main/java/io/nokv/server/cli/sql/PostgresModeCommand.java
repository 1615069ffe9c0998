package io.nokv.server.cli.sql;

import io.nokv.base.error.WarningCode;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.sql.pgcatalog.Identifiers;
import io.nokv.sqlline.ControlCharacters;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code nokv postgres-mode}. */
@Command(name = "postgres-mode", description = {"Shows or enables PostgreSQL mode.",
        "The mode is stored in the database, and makes SQL behave as PostgreSQL's programs expect. Without --enable, the command only lists what would change."}, footer = {
                "", "Example: nokv postgres-mode --enable --url jdbc:nokv://localhost:8765"})
public final class PostgresModeCommand extends UserCommand.InSql {
    private static final String CHANGES = """
            - Users' tables and views are in the schema public, and built-in tables stay in nokv.
            - A change of a built-in table needs its schema, as in INSERT INTO nokv.quotas.
              The exceptions are files, entries, dentries, inodes, xattrs and mounts.
            - BEGIN means READ COMMITTED, and now() is the start of the transaction.
            - All ports and the console use the dialect postgresql, in which a backslash escapes in LIKE.
            - Time values and new time columns keep microseconds.
            - ALTER COLUMN ... TYPE needs USING for a conversion that PostgreSQL does not apply by itself.
            Explicit settings of servers, users and sessions still apply.""";

    @Option(names = "--enable", description = "Enables the mode for all mounts. It needs a superuser, and cannot be undone.")
    private boolean enable;

    @Option(names = "--dialect", paramLabel = "NAME", description = "The dialect, nokv or postgresql, that the views, defaults and checks of earlier releases keep. Default: that of the JDBC port.")
    private @Nullable String dialect;

    public PostgresModeCommand(Terminal terminal) {
        super(terminal);
    }

    /** Lists what the mode changes in the database at a JDBC URL, and enables it if requested. */
    public static void convert(Terminal terminal, String url, boolean enable) {
        PostgresModeCommand command = new PostgresModeCommand(terminal);
        command.enable = enable;
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            command.run(statement);
        } catch (SQLException e) {
            throw new CommandFailure(ExitCode.FAILED, e.getMessage());
        }
    }

    @Override
    boolean onlyReads() {
        return !enable;
    }

    @Override
    void run(Statement statement) throws SQLException {
        try (ResultSet mode = statement.executeQuery("SHOW nokv.postgres_mode")) {
            if (mode.next() && mode.getString(1).equals("on")) {
                terminal.out().println("PostgreSQL mode is on.");
                return;
            }
        }
        if (dialect != null) {
            statement.execute("SET nokv.dialect = " + Identifiers.literal(dialect));
        }
        List<String> affected = affected(statement);
        if (enable) {
            statement.execute("ALTER SYSTEM SET nokv.postgres_mode = on");
        }
        terminal.out()
                .println(enable ? "PostgreSQL mode is now on. For new sessions:" : "PostgreSQL mode is off. With it:");
        terminal.out().println(CHANGES);
        if (!affected.isEmpty()) {
            terminal.out()
                    .println("These definitions of earlier releases have so far used the dialect of each session:");
            affected.forEach(line -> terminal.out().println("- " + ControlCharacters.escape(line)));
            if (!enable) {
                terminal.out().println("If their users have had the other dialect, choose it with --dialect.");
            }
        }
        terminal.out().println(
                enable ? "Reconnect all SQL clients." : "To enable it permanently, run this command with --enable.");
    }

    /** Returns a line for each definition that enabling binds to a dialect. */
    private List<String> affected(Statement statement) throws SQLException {
        List<String> lines = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery("EXPLAIN ALTER SYSTEM SET nokv.postgres_mode = on")) {
            while (rows.next()) {
                lines.add(rows.getString("object") + " in mount " + rows.getString("mount") + " keeps the dialect "
                        + rows.getString("dialect") + ".");
            }
        } catch (SQLException e) {
            // A server before release 0.7.0 rejects the syntax, and only a superuser sees all objects.
            if (dialect != null || !Arrays.asList("42601", "0A000", "42501").contains(e.getSQLState())) {
                throw e;
            }
            terminal.warn(WarningCode.INCOMPLETE_CHECK,
                    "the mode may change the values of views, defaults and checks; listing them requires a superuser and a server of release 0.7.0 or later");
        }
        return lines;
    }
}
