package io.nokv.server.database;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A private directory below {@code java.io.tmpdir}, which is deleted with its content when this is closed. */
final class TemporaryDirectory implements AutoCloseable {
    private final Path path;

    TemporaryDirectory() {
        try {
            this.path = Files.createTempDirectory("nokv-");
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR, "cannot create a temporary directory: " + e
                    + "; choose another location with NOKV_JAVA_OPTS=-Djava.io.tmpdir=DIR", e);
        }
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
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
