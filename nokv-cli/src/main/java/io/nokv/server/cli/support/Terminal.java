package io.nokv.server.cli.support;

import io.nokv.base.error.WarningCode;
import io.nokv.server.posix.Tty;
import io.nokv.server.project.Environment;
import io.nokv.sqlline.ControlCharacters;
import io.nokv.sqlline.EscapingPrintStream;
import io.nokv.sqlline.Shell;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The streams of a command. Output is UTF-8 in every locale. {@link #out} and {@link #err} escape control characters, so a command
 * cannot send users' text to a terminal as control sequences.
 */
public final class Terminal {
    private static final String ERASE_LINE = "\r\033[K";

    private final InputStream in;
    private final PrintStream rawOut;
    private final PrintStream rawErr;
    private final PrintStream out;
    private final PrintStream err;
    private final boolean interactiveInput;
    private final boolean interactiveOutput;
    private final boolean outputIsTerminal;
    private final Environment environment;
    /** The kinds of warnings that the command has reported. */
    private final Set<WarningCode> warnings;
    /** Whether the current line of the error stream shows progress. */
    private volatile boolean hasStatus;

    /** Creates streams whose output and error stream are either both a terminal or both not. */
    public Terminal(InputStream in, PrintStream out, PrintStream err, boolean interactiveInput,
            boolean interactiveOutput) {
        this(in, out, err, interactiveInput, interactiveOutput, interactiveOutput, Environment.ofProcess(),
                new ConcurrentSkipListSet<>());
    }

    private Terminal(InputStream in, PrintStream out, PrintStream err, boolean interactiveInput,
            boolean interactiveOutput, boolean outputIsTerminal, Environment environment, Set<WarningCode> warnings) {
        this.warnings = warnings;
        this.environment = environment;
        this.in = Objects.requireNonNull(in, "in");
        this.rawOut = Objects.requireNonNull(out, "out");
        this.rawErr = Objects.requireNonNull(err, "err");
        this.out = new EscapingPrintStream(out);
        this.err = new EscapingPrintStream(err);
        this.interactiveInput = interactiveInput;
        this.interactiveOutput = interactiveOutput;
        this.outputIsTerminal = outputIsTerminal;
    }

    /** Returns the streams of this process. */
    public static Terminal ofProcess() {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
        PrintStream err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        return new Terminal(System.in, out, err, Tty.isTerminal(0), Tty.isTerminal(2), Tty.isTerminal(1),
                Environment.ofProcess(), new ConcurrentSkipListSet<>());
    }

    /** The command at the root of a command line, through which option groups reach the streams. */
    public interface Owner {
        Terminal terminal();
    }

    /** Returns the streams of the run that a command belongs to. */
    public static Terminal of(@Nullable CommandSpec command) {
        return command != null && command.root().userObject() instanceof Owner owner ? owner.terminal() : ofProcess();
    }

    /** Returns the same streams for a command that searches its database in another environment. */
    public Terminal with(Environment other) {
        return new Terminal(in, rawOut, rawErr, interactiveInput, interactiveOutput, outputIsTerminal, other, warnings);
    }

    public Environment environment() {
        return environment;
    }

    public InputStream in() {
        return in;
    }

    /** Returns the output for text and JSON. The escapes do not change the value of a JSON document. */
    public PrintStream out() {
        return out;
    }

    public PrintStream err() {
        return err;
    }

    /** Prints a warning on a line of its own. Several threads may call it. */
    public void warn(WarningCode code, String text) {
        recordWarning(code);
        if (hasStatus) {
            showStatus("");
        }
        err.println("warning: " + ControlCharacters.escape(text) + " [" + code.label() + "]");
    }

    /** Records a warning that is part of the command's output. */
    public void recordWarning(WarningCode code) {
        warnings.add(code);
    }

    /** Returns the kinds of warnings so far. */
    public List<WarningCode> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns whether a person types the input. */
    public boolean interactiveInput() {
        return interactiveInput;
    }

    /** Returns whether a person reads the error stream, where progress is shown. */
    public boolean interactiveOutput() {
        return interactiveOutput;
    }

    /** Returns whether a person reads the output. A command then says what has happened, whereas a pipe keeps the output that scripts parse. */
    public boolean outputIsTerminal() {
        return outputIsTerminal;
    }

    /** Returns the output for bulk data. It is exact in a pipe or a file, and escaped on a terminal. */
    public PrintStream data() {
        return outputIsTerminal ? out : rawOut;
    }

    /** Returns the output for help texts, which contain colors and no text of users. */
    public PrintStream help() {
        return rawOut;
    }

    /** Returns the streams for the shell, which does its own escaping because it depends on the format. */
    public Shell.Streams shell() {
        return new Shell.Streams(in, rawOut, rawErr, interactiveInput, outputIsTerminal);
    }

    /** Replaces the current line of the error stream with {@code status}. */
    public void showStatus(String status) {
        hasStatus = !status.isEmpty();
        rawErr.print(ERASE_LINE + ControlCharacters.escape(status));
        rawErr.flush();
    }

    /** Asks the person at the terminal; whatever is not "y" or "yes" means no, and so does the end of the input. */
    public boolean confirms(String question) {
        err.print(question + " [y/N] ");
        err.flush();
        StringBuilder answer = new StringBuilder();
        try {
            for (int c = in.read(); c >= 0 && c != '\n'; c = in.read()) {
                answer.append((char) c);
            }
        } catch (IOException e) {
            return false;
        }
        return answer.toString().strip().toLowerCase(Locale.ROOT).matches("y|yes");
    }
}
