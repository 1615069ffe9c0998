package io.nokv.server.database;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A private directory below {@code java.io.tmpdir}, which is deleted with its content when this is closed, or when a signal ends the process. */
final class TemporaryDirectory implements AutoCloseable {
    private final Path path;
    private final Thread onExit = Thread.ofPlatform().name("nokv-temporary-directory").unstarted(this::delete);

    TemporaryDirectory() {
        try {
            this.path = Files.createTempDirectory("nokv-");
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR, "cannot create a temporary directory: " + e
                    + "; choose another location with NOKV_JAVA_OPTS=-Djava.io.tmpdir=DIR", e);
        }
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException _) {
            // The process is exiting, so the hook is running.
            return;
        }
        delete();
    }

    private void delete() {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR, "cannot delete the temporary directory " + path + ": " + e,
                    e);
        }
    }
}
