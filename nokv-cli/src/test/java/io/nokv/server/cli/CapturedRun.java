package io.nokv.server.cli;

import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.Environment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** One run of the command inside this process: its exit code and what it printed. */
public record CapturedRun(int code, String out, String err) {
    /** Runs with an empty standard input that is no terminal. */
    public static CapturedRun of(String... arguments) {
        return withInput("", arguments);
    }

    public static CapturedRun withInput(String input, String... arguments) {
        return run(Environment.ofProcess(), false, input, arguments);
    }

    /** As if a person had typed {@code input}. */
    static CapturedRun typed(String input, String... arguments) {
        return run(Environment.ofProcess(), true, input, arguments);
    }

    /** Runs a command that searches its database in another directory and environment. Other relative paths do not change. */
    public static CapturedRun in(Environment environment, String... arguments) {
        return run(environment, false, "", arguments);
    }

    /** Runs a command whose output a person reads on a terminal. The result omits the lines of progress, which the terminal erases. */
    public static CapturedRun onTerminal(Environment environment, String... arguments) {
        CapturedRun run = run(environment, false, true, "", arguments);
        return new CapturedRun(run.code, run.out, run.err.replaceAll("\r\\e\\[K([^\r\n]*(?=\r))?", ""));
    }

    static CapturedRun run(Environment environment, boolean typed, String input, String... arguments) {
        return run(environment, typed, false, input, arguments);
    }

    private static CapturedRun run(Environment environment, boolean typed, boolean isTerminal, String input,
            String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (PrintStream outStream = new PrintStream(out, false, StandardCharsets.UTF_8);
                PrintStream errStream = new PrintStream(err, false, StandardCharsets.UTF_8)) {
            Terminal terminal = new Terminal(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                    outStream, errStream, typed, isTerminal).with(environment);
            int code = CommandLineRun.run(terminal, arguments);
            outStream.flush();
            errStream.flush();
            return new CapturedRun(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
        }
    }

    /** Fails with what the command printed unless it ended with {@code expected}. */
    public CapturedRun expect(int expected) {
        if (code != expected) {
            throw new AssertionError(
                    "exit code " + code + " instead of " + expected + "\nout: " + out + "\nerr: " + err);
        }
        return this;
    }
}
