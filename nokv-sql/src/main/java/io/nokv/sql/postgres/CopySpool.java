package io.nokv.sql.postgres;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.DescriptorBudget;
import io.nokv.base.system.LocalFile;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputFile;
import io.nokv.load.input.InputFormat;
import io.nokv.load.input.InputOptions;
import io.nokv.load.input.KnownColumns;
import io.nokv.load.input.RowSource;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The data of a COPY in a temporary file, for formats that cannot be read as they arrive. */
final class CopySpool implements AutoCloseable {
    private static final long MAX_FILE_BYTES = 256L << 20;

    /** The line with which psql ends the data of a script. */
    private static final Pattern END_MARKER = Pattern.compile("(?:\\A|\\n)(\\\\\\.\\r?\\n?)\\z");
    private static final int END_MARKER_BYTES = 5;

    /** Decompressing and parsing make the data about this much larger. */
    private static final int EXPANSION = 16;

    private final TemporarySpace space;
    private @Nullable VfsFile file;
    private long spooledBytes;
    /** The last bytes, which are not written yet: they may be the end marker, and a temporary file cannot be truncated. */
    private byte[] tail = new byte[0];
    private boolean holdsDescriptor;

    /** @param scratch the temporary files of all sessions */
    CopySpool(TemporarySpace scratch) {
        this.space = limited(scratch);
    }

    private static TemporarySpace limited(TemporarySpace space) {
        return space.withFileLimit(MAX_FILE_BYTES,
                () -> new NokvException(FailureCode.TOO_LARGE, "the input exceeds the limit of " + MAX_FILE_BYTES
                        + " bytes; use the command nokv load for larger files"));
    }

    /** Returns the space for the other files of this COPY. */
    TemporarySpace space() {
        return space;
    }

    private VfsFile file() {
        if (file == null) {
            file = space.create();
        }
        return file;
    }

    /** Returns the memory that a reader with buffers of at most {@code maxBytes} needs for the data. */
    long workBytes(long maxBytes) {
        return Math.min(maxBytes, EXPANSION * spooledBytes);
    }

    void add(byte[] data) {
        byte[] pending = Bytes.concat(tail, data);
        int length = Math.max(0, pending.length - END_MARKER_BYTES);
        write(pending, length);
        tail = Arrays.copyOfRange(pending, length, pending.length);
    }

    private void write(byte[] data, int length) {
        VfsIo.writeFully(file(), spooledBytes, ByteBuffer.wrap(data, 0, length));
        spooledBytes += length;
    }

    /** Opens the data. Parquet needs an administrator, because a damaged file can make the library allocate any amount of memory. */
    InputFile open(InputOptions options, boolean binary, boolean administrator) throws IOException {
        Matcher marker = END_MARKER.matcher(new String(tail, StandardCharsets.ISO_8859_1));
        write(tail, !binary && marker.find() ? marker.start(1) : tail.length);
        tail = new byte[0];
        InputFile input = new InputFile(VfsIo.inputStream(file()));
        if (!administrator && (options.format() == InputFormat.PARQUET || input.isParquet())) {
            input.close();
            throw SqlState.NOT_PERMITTED.failure(
                    "only a superuser may send Parquet to COPY").withHint(
                            "use CSV, or load the file with the command"
                                    + " nokv load");
        }
        return input;
    }

    /**
     * Returns the rows of the opened data. Parquet is first copied to {@code java.io.tmpdir}, because its reader maps whole row groups. The shared files
     * of SQL cannot be mapped, and copies of the row groups would exhaust the direct memory.
     */
    RowSource rows(InputFile input, InputOptions options, KnownColumns known) {
        if ((input.isParquet() || options.format() == InputFormat.PARQUET) && !holdsDescriptor) {
            DescriptorBudget budget = DescriptorBudget.ofProcess();
            if (!budget.temporaryFiles().tryAcquire()) {
                throw SqlState.OVERLOADED.failure(budget.tooManyTemporaryFiles());
            }
            holdsDescriptor = true;
        }
        return input.rows("", null, options, known, limited(LocalFile.temporarySpace()));
    }

    static SqlFailure failure(IOException cause) {
        return SqlState.IO_ERROR.failure("cannot use a temporary file for COPY: " + cause);
    }

    static SqlFailure failure(InputException cause) {
        return new SqlFailure("22P04", "BAD_COPY_FORMAT", cause.getMessage(), cause);
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (NokvException _) {
            // The file has no name and is no longer needed.
        }
        if (holdsDescriptor) {
            DescriptorBudget.ofProcess().temporaryFiles().release();
            holdsDescriptor = false;
        }
    }
}
