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

/** Runs a script of {@code nokv sql} whose results go to a file or are not text. The file appears only if the script succeeds. */
final class ScriptOutput {
    /** The kind of output. The shell formats text; the others hold a single result. */
    enum Form {
        TEXT, PARQUET, NUL
    }

    private final Terminal terminal;
    private final String name;
    private final Form form;
    private boolean hasResult;

    ScriptOutput(Terminal terminal, String name, Form form) {
        this.terminal = terminal;
        this.name = name;
        this.form = form;
    }

    /** Returns the exit code. */
    int run(String url, List<String> statements, @Nullable Path script, Map<String, String> settings) {
        boolean isBinary = form != Form.TEXT;
        try (Destination destination = new Destination(name, form == Form.PARQUET, terminal)) {
            PrintStream text = isBinary
                    ? terminal.err()
                    : new PrintStream(destination.stream(), false, StandardCharsets.UTF_8);
            Shell.Streams streams = new Shell.Streams(terminal.in(), text, terminal.shell().err(), false, false);
            int code = Shell.run(url, statements, script, settings, streams,
                    isBinary ? rows -> write(rows, destination) : null);
            if (code != Shell.OK) {
                return code;
            }
            if (isBinary && !hasResult) {
                throw new CommandFailure(ExitCode.FAILED,
                        "the script returned no result to write as " + formName() + "; "
                                + "add a query, such as a SELECT");
            }
            if (!isBinary && text.checkError()) {
                throw new CommandFailure(ExitCode.FAILED, "cannot write " + name + "; the disk may be full");
            }
            destination.commit();
            return code;
        }
    }

    private String formName() {
        return form == Form.PARQUET ? "Parquet" : "a list of paths";
    }

    private long write(ResultSet rows, Destination destination) throws SQLException {
        if (hasResult) {
            throw new SQLException(
                    (form == Form.PARQUET ? "a Parquet file" : formName())
                            + " can hold only one result, but the script returned a second one",
                    "0A000");
        }
        hasResult = true;
        try {
            return form == Form.PARQUET
                    ? ParquetResult.write(rows, destination.stream())
                    : NulSeparatedPaths.write(rows, destination.stream());
        } catch (UncheckedIOException e) {
            throw new SQLException(destination.failure(e.getCause()).getMessage(), "58030", e);
        }
    }
}
