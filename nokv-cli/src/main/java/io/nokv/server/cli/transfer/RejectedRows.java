package io.nokv.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.load.list.Rejection;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports every row that cannot be loaded: in a CSV file if the user names one, else on the error stream. */
final class RejectedRows implements Consumer<Rejection>, AutoCloseable {
    private static final int MAX_ERRORS_BEFORE_WRITING = 10;

    private final Terminal terminal;
    private final @Nullable Path path;
    private final @Nullable Writer file;
    private boolean writing;
    private long count;

    RejectedRows(Terminal terminal, @Nullable Path path) {
        this.terminal = terminal;
        this.path = path;
        try {
            file = path == null ? null : Files.newBufferedWriter(path, UTF_8).append("place,path,cause\n");
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public void accept(Rejection row) {
        count++;
        if (file == null) {
            StatusLine.print(terminal, row.message());
            if (!writing && count == MAX_ERRORS_BEFORE_WRITING) {
                throw invalidInput("stopped after " + count + " rows that cannot be loaded");
            }
            return;
        }
        try {
            file.write(quoted(row.place()) + "," + quoted(row.path()) + "," + quoted(row.cause()) + "\n");
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static String quoted(String text) {
        return '"' + new String(text.getBytes(UTF_8), UTF_8).replace("\"", "\"\"") + '"';
    }

    /** Ends the check of the input. Without a file it fails if any row was rejected. Later rejections do not stop the command. */
    void beginWriting() {
        if (file == null && count > 0) {
            throw invalidInput(count + (count == 1 ? " row" : " rows") + " cannot be loaded");
        }
        try {
            if (file != null) {
                file.flush();
            }
        } catch (IOException e) {
            throw failure(e);
        }
        writing = true;
    }

    private static CommandFailure invalidInput(String summary) {
        return new CommandFailure(ExitCode.FAILED,
                summary + "; nothing was changed. To load the other rows, pass --rejects FILE");
    }

    long count() {
        return count;
    }

    /** Prints the total, and returns the exit code. Rows that the user has sent to a file are no failure. */
    int finish(long total) {
        if (total > 0) {
            StatusLine.print(terminal,
                    String.format(Locale.ROOT, "%,d rejected and not loaded", total)
                            + (path == null ? "" : "; see " + path));
        }
        return total > 0 && file == null ? ExitCode.FAILED : ExitCode.OK;
    }

    private CommandFailure failure(IOException cause) {
        return new CommandFailure(ExitCode.FAILED, "cannot write " + path + ": " + cause);
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }
}
