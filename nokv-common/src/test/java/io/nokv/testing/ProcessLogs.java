package io.nokv.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * An extension that attaches the logs of a failed test's processes to its failure, before their directories are deleted. JUnit finds it
 * through META-INF/services.
 */
public final class ProcessLogs implements AfterEachCallback {
    private static final int LINES = 300;
    private static final Set<Path> WRITTEN = new ConcurrentSkipListSet<>();

    /** Attaches a log if the current test fails. */
    public static void add(Path log) {
        WRITTEN.add(log);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        context.getExecutionException().ifPresent(failure -> WRITTEN.stream().filter(Files::exists)
                .forEach(log -> failure.addSuppressed(new LogException(log))));
        WRITTEN.clear();
    }

    /** Returns the name and the last lines of a log. */
    public static String tail(Path log) {
        try {
            List<String> lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
            List<String> last = lines.subList(Math.max(0, lines.size() - LINES), lines.size());
            return log + ", the last " + last.size() + " of " + lines.size() + " lines:\n" + String.join("\n", last);
        } catch (IOException e) {
            return log + ": " + e;
        }
    }

    /** The end of a log, in a form that is printed with the failure's stack trace. */
    private static final class LogException extends Exception {
        private static final long serialVersionUID = 1;

        LogException(Path log) {
            super(tail(log), null, false, false);
        }
    }
}
