package io.nokv.sql.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A directory for temporary files. A file loses its name when it is opened, so a crash leaves nothing behind. */
public record ScratchSpace(Path directory) {
    /** Returns the system's directory for temporary files. */
    public static ScratchSpace system() {
        return new ScratchSpace(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /** Creates an empty file that is deleted when it is closed. */
    public FileChannel create() throws IOException {
        return FileChannel.open(Files.createTempFile(directory, "nokv-", ".tmp"), StandardOpenOption.READ,
                StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Returns a file with the rest of a stream, positioned at its start. */
    public FileChannel copy(InputStream in) throws IOException {
        FileChannel file = create();
        try {
            in.transferTo(Channels.newOutputStream(file));
            return file.position(0);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }
}
