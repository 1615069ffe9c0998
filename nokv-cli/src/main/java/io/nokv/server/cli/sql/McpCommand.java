package io.nokv.server.cli.sql;

import io.nokv.server.cli.inspect.VersionCommand;
import io.nokv.server.cli.support.ByteSize;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConnectionArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.mcp.DatabaseTools;
import io.nokv.server.mcp.Limits;
import io.nokv.server.mcp.McpServer;
import java.io.IOException;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv mcp}. */
@Command(name = "mcp", description = {
        "Gives an AI assistant read-only access to the database.",
        "Serves the Model Context Protocol (MCP) on standard input and output. The MCP client "
                + "starts this command, which exits when its input is closed."}, footer = {"",
                        "Example: nokv mcp jdbc:nokv://127.0.0.1:8765/default --timeout 10"})
public final class McpCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Parameters(arity = "0..1", paramLabel = "URL", description = "The database, as for nokv sql, except that a missing data directory is not created.")
    private String url;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "30", description = "The time limit of a query, in seconds. Default: 30.")
    private int seconds;

    @Option(names = "--max-rows", paramLabel = "N", defaultValue = "1000", description = "The maximum number of rows in a result. Default: 1000.")
    private int rows;

    @Option(names = "--max-bytes", paramLabel = "SIZE", defaultValue = "64K", converter = ByteSize.class, description = "The maximum size of the rows in a result. Default: 64K.")
    private long bytes;

    @Mixin
    private ConnectionArguments where;

    McpCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        if (seconds < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--timeout must be at least 1, not " + seconds);
        }
        if (rows < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--max-rows must be at least 1, not " + rows);
        }
        if (bytes < 1 || bytes > Integer.MAX_VALUE) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--max-bytes must be between 1 and " + Integer.MAX_VALUE + ", not " + bytes);
        }
        where.acceptJdbc(url);
        if (!where.namesServer() && where.servers() == null) {
            where.requireDatabase();
        }
        String at = where.givenJdbcUrl() != null && where.dataGiven() ? where.givenJdbcUrl() : where.jdbcUrl(null);
        try (DatabaseTools tools = DatabaseTools.open(at, new Limits(seconds, rows, (int) bytes))) {
            McpServer.serve(tools, VersionCommand.versions(), terminal.in(), terminal.out());
            return ExitCode.OK;
        } catch (SQLException e) {
            throw new CommandFailure(ExitCode.FAILED, e.getMessage());
        }
    }
}
