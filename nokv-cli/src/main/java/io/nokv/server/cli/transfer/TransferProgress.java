package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.log.Amounts;
import io.nokv.server.versioning.Transfers;
import io.nokv.sqlline.ControlCharacters;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The progress and the notices of a command that transfers files. Thread-safe. */
final class TransferProgress implements Transfers.Listener {
    private record Phase(String name, long bytes, LongAdder done) {}

    private final Terminal terminal;
    private final String activity;
    private final BooleanSupplier acceptsSharing;
    private volatile Phase phase = new Phase("starting", 0, new LongAdder());
    private @Nullable StatusLine line;

    /** @param activity a word such as "pushing" */
    TransferProgress(Terminal terminal, String activity) {
        this(terminal, activity, () -> false);
    }

    /** @param acceptsSharing whether an option has answered the prompt of {@link #confirmSharing} */
    TransferProgress(Terminal terminal, String activity, BooleanSupplier acceptsSharing) {
        this.acceptsSharing = acceptsSharing;
        this.terminal = terminal;
        this.activity = activity;
    }

    /** The display of the progress, which ends when it is closed. */
    interface Display extends AutoCloseable {
        @Override
        void close();
    }

    /** Starts showing the progress. */
    synchronized Display show() {
        line = new StatusLine(terminal, this::status);
        return this::hide;
    }

    private synchronized boolean hide() {
        StatusLine shown = line;
        line = null;
        if (shown != null) {
            shown.close();
        }
        return shown != null;
    }

    /**
     * Fails unless the user agrees at a prompt.
     *
     * @param remedy names the option that agrees without one
     */
    synchronized void confirm(String fact, String question, String remedy) {
        boolean wasShown = hide();
        if (!terminal.interactiveInput()
                || !terminal.confirms("nokv: " + ControlCharacters.escape(fact) + ". " + question)) {
            throw new CommandFailure(ExitCode.USAGE, ControlCharacters.escape(fact) + "; " + remedy);
        }
        line = wasShown ? new StatusLine(terminal, this::status) : null;
    }

    @Override
    public void confirmSharing(String fact) {
        if (!acceptsSharing.getAsBoolean()) {
            confirm(fact, "Publish them, now and in later pushes?",
                    "to publish them, now and in later pushes, pass --accept");
        }
    }

    private String status() {
        Phase now = phase;
        return (terminal.interactiveOutput() ? StatusLine.bar(now.done.sum(), now.bytes) : activity + ": ") + now.name
                + (now.bytes == 0 ? "" : ", " + Amounts.bytes(now.done.sum()) + " of " + Amounts.bytes(now.bytes));
    }

    @Override
    public void phase(String name, long bytes) {
        phase = new Phase(name, bytes, new LongAdder());
    }

    @Override
    public void advance(long bytes) {
        phase.done.add(bytes);
    }

    @Override
    public void notice(String message) {
        StatusLine.print(terminal, message);
    }

    @Override
    public void warn(WarningCode code, String text) {
        terminal.warn(code, text);
    }

    /** Returns a listener that prints notices and warnings, but no progress. */
    static Transfers.Listener quiet(Terminal terminal) {
        return new Transfers.Listener() {
            @Override
            public void notice(String message) {
                StatusLine.print(terminal, message);
            }

            @Override
            public void warn(WarningCode code, String text) {
                terminal.warn(code, text);
            }
        };
    }
}
