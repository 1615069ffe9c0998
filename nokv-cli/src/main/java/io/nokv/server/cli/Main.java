package io.nokv.server.cli;

import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NameCache;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.log.ProcessLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where the process starts. */
public final class Main {
    private static final int S_IFMT = 0170000;
    private static final int S_IFIFO = 0010000;
    private static final int S_IFSOCK = 0140000;

    private Main() {}

    /** Sets up the log and the cache of host names, and returns the streams of the process. */
    static Terminal prepareProcess() {
        Terminal terminal = Terminal.ofProcess();
        // Libraries and uncaught exceptions print messages that can contain text of users.
        System.setErr(terminal.err());
        ProcessLog.install(System.err);
        // After the log is installed: setting a security property initializes the log manager.
        NameCache.shorten();
        return terminal;
    }

    public static void main(String[] arguments) {
        Terminal terminal = prepareProcess();
        int code = CommandLineRun.run(terminal, arguments);
        terminal.out().flush();
        if (code == ExitCode.OK && terminal.out().checkError() && !outputIsPipe()) {
            terminal.err()
                    .println("nokv: cannot write to standard output, so the output is incomplete; is the disk full?");
            code = ExitCode.FAILED;
        }
        terminal.err().flush();
        System.exit(code);
    }

    /** Returns whether a write error only means that the reader, such as {@code head}, wants no more output. */
    private static boolean outputIsPipe() {
        try {
            int type = (Integer) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & S_IFMT;
            return type == S_IFIFO || type == S_IFSOCK;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException _) {
            return false;
        }
    }
}
