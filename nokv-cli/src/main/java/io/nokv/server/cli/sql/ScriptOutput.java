package io.nokv.server.cli.sql;

import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.Destination;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.parquet.ParquetResult;
import io.nokv.sqlline.Shell;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs a script of {@code nokv sql} whose results go to a file or are written as Parquet. The file appears only if the script succeeds. */
final class ScriptOutput {
    private final Terminal terminal;
    private final String name;
    private final boolean parquet;
    private boolean hasResult;

    ScriptOutput(Terminal terminal, String name, boolean parquet) {
        this.terminal = terminal;
        this.name = name;
        this.parquet = parquet;
    }

    /** Returns the exit code. */
    int run(String url, List<String> statements, @Nullable Path script, Map<String, String> settings) {
        try (Destination destination = new Destination(name, parquet, terminal)) {
            PrintStream text = parquet
                    ? terminal.err()
                    : new PrintStream(destination.stream(), false, StandardCharsets.UTF_8);
            Shell.Streams streams = new Shell.Streams(terminal.in(), text, terminal.shell().err(), false, false);
            int code = Shell.run(url, statements, script, settings, streams,
                    parquet ? rows -> write(rows, destination) : null);
            if (code != Shell.OK) {
                return code;
            }
            if (parquet && !hasResult) {
                throw new CommandFailure(ExitCode.FAILED, "the script returned no result to write as Parquet; "
                        + "add a query, such as a SELECT");
            }
            if (!parquet && text.checkError()) {
                throw new CommandFailure(ExitCode.FAILED, "cannot write " + name + "; the disk may be full");
            }
            destination.commit();
            return code;
        }
    }

    private long write(ResultSet rows, Destination destination) throws SQLException {
        if (hasResult) {
            throw new SQLException("a Parquet file can hold only one result, but the script returned a second one",
                    "0A000");
        }
        hasResult = true;
        try {
            return ParquetResult.write(rows, destination.stream());
        } catch (UncheckedIOException e) {
            throw new SQLException(destination.failure(e.getCause()).getMessage(), "58030", e);
        }
    }
}
