package io.nokv.server.cli.transfer;

import io.nokv.server.cli.support.Terminal;
import io.nokv.sqlline.ControlCharacters;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Shows the progress of a command until it is closed: one changing line on a terminal, and a line every few seconds elsewhere. */
final class StatusLine implements AutoCloseable {
    private static final long TERMINAL_MILLIS = 100;
    private static final long PLAIN_MILLIS = 5_000;
    private static final int BAR = 28;

    private final Terminal terminal;
    private final Supplier<String> status;
    private final CountDownLatch done = new CountDownLatch(1);
    private final Thread painter;

    StatusLine(Terminal terminal, Supplier<String> status) {
        this.terminal = terminal;
        this.status = status;
        painter = Thread.ofPlatform().daemon().name("nokv-progress").start(this::paint);
    }

    /** Returns a bar with a percentage, or an empty string while the total is unknown. */
    static String bar(long done, long total) {
        if (total <= 0) {
            return "";
        }
        int filled = (int) Math.min(BAR, BAR * done / total);
        return "[" + "=".repeat(filled) + " ".repeat(BAR - filled) + "] " + Math.min(100, 100 * done / total) + "%  ";
    }

    private void paint() {
        long pause = terminal.interactiveOutput() ? TERMINAL_MILLIS : PLAIN_MILLIS;
        try {
            while (!done.await(pause, TimeUnit.MILLISECONDS)) {
                if (terminal.interactiveOutput()) {
                    terminal.showStatus(status.get());
                } else {
                    terminal.err().println(status.get());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Prints a message on a line of its own. */
    static void print(Terminal terminal, String message) {
        if (terminal.interactiveOutput()) {
            terminal.showStatus("");
        }
        terminal.err().println("nokv: " + ControlCharacters.escape(message));
    }

    @Override
    public void close() {
        done.countDown();
        try {
            painter.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (terminal.interactiveOutput()) {
            terminal.showStatus("");
        }
    }
}
