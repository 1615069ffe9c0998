package io.nokv.load.input;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A directory for temporary files, which can be mapped. A file loses its name when it is opened, so a crash leaves nothing behind.
 *
 * @param maxFileBytes the limit for each file
 */
public record TempDirectory(Path directory, long maxFileBytes) {
    /** Returns the system's directory for temporary files, without a limit. */
    public static TempDirectory system() {
        return new TempDirectory(Path.of(System.getProperty("java.io.tmpdir")), Long.MAX_VALUE);
    }

    /** Creates an empty file that is deleted when it is closed. */
    public FileChannel create() throws IOException {
        return FileChannel.open(Files.createTempFile(directory, "nokv-", ".tmp"), StandardOpenOption.READ,
                StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Fails with TOO_LARGE if a file of this size would exceed the limit. */
    public void checkSize(long bytes) {
        if (bytes > maxFileBytes) {
            throw new NokvException(FailureCode.TOO_LARGE,
                    "the input exceeds the limit of " + maxFileBytes + " bytes; use the command nokv load"
                            + " for larger files");
        }
    }

    /** Returns a file with the rest of a stream, positioned at its start. */
    public FileChannel copy(InputStream in) throws IOException {
        FileChannel file = create();
        try {
            OutputStream out = Channels.newOutputStream(file);
            byte[] buffer = new byte[1 << 16];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                checkSize(file.position() + count);
                out.write(buffer, 0, count);
            }
            return file.position(0);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }
}
