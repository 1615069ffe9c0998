package io.nokv.sql.postgres;

import io.nokv.sql.api.SqlFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Finds rows in what a client sends for COPY in the binary format, wherever its messages are cut. */
final class CopyTuples implements CopyRows {
    static final byte[] SIGNATURE = "PGCOPY\n\u00FF\r\n\0".getBytes(StandardCharsets.ISO_8859_1);

    /** Flags and the length of an extension. */
    private static final int HEADER_BYTES = SIGNATURE.length + 8;
    private static final int OIDS = 1 << 16;

    private final Consumer<List<byte[]>> rows;
    private final int mostBytes;
    private byte[] data = new byte[0];
    private int at;
    private boolean begun;
    private boolean ended;
    private long number;

    /** @param rows gets each with null for NULL; @param mostBytes of a row */
    CopyTuples(Consumer<List<byte[]>> rows, int mostBytes) {
        this.rows = rows;
        this.mostBytes = mostBytes;
    }

    @Override
    public long number() {
        return number + 1;
    }

    @Override
    public long bufferedBytes() {
        return data.length;
    }

    private static SqlFailure bad(String what) {
        return new SqlFailure("22P04", "BAD_COPY_FORMAT", what, null);
    }

    @Override
    public void add(byte[] more) {
        byte[] left = Arrays.copyOfRange(data, at, data.length + more.length);
        System.arraycopy(more, 0, left, data.length - at, more.length);
        data = left;
        at = 0;
        if (!begun && !header()) {
            return;
        }
        while (!ended && tuple()) {
            number++;
        }
        if (ended && has(1)) {
            throw bad("received copy data after EOF marker");
        }
        if (!ended && data.length - at > mostBytes) {
            throw new SqlFailure("54000", "LIMIT_EXCEEDED", "row " + number() + " of COPY exceeds the limit of "
                    + mostBytes
                    + " bytes", null);
        }
    }

    private boolean has(long bytes) {
        return data.length - at >= bytes;
    }

    private int int32(int from) {
        return data[from] << 24 | (data[from + 1] & 0xFF) << 16 | (data[from + 2] & 0xFF) << 8 | data[from + 3] & 0xFF;
    }

    private boolean header() {
        if (!has(HEADER_BYTES)) {
            return false;
        }
        if (!Arrays.equals(SIGNATURE, Arrays.copyOf(data, SIGNATURE.length))) {
            throw bad("COPY file signature not recognized");
        }
        if ((int32(SIGNATURE.length) & OIDS) != 0) {
            throw bad("invalid COPY file header (WITH OIDS)");
        }
        int extension = int32(SIGNATURE.length + 4);
        if (extension != 0) {
            throw bad("invalid COPY file header: an extension of " + extension + " bytes is not supported");
        }
        at = HEADER_BYTES;
        begun = true;
        return true;
    }

    /** False when its last bytes have not come yet. */
    private boolean tuple() {
        if (!has(2)) {
            return false;
        }
        int count = (short) ((data[at] & 0xFF) << 8 | data[at + 1] & 0xFF);
        if (count == -1) {
            ended = true;
            at += 2;
            return false;
        }
        if (count < 0) {
            throw bad("invalid field count in row " + number() + " of COPY");
        }
        int from = at;
        at += 2;
        List<byte[]> fields = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int length = has(4) ? int32(at) : 0;
            if (length < -1) {
                throw bad("invalid field size in row " + number() + " of COPY");
            }
            if (!has(4L + Math.max(0, length))) {
                at = from;
                return false;
            }
            fields.add(length < 0 ? null : Arrays.copyOfRange(data, at + 4, at + 4 + length));
            at += 4 + Math.max(0, length);
        }
        rows.accept(fields);
        return true;
    }

    /** The trailer is optional if the data ends after a whole row. */
    @Override
    public void end() {
        if (!begun || has(1)) {
            throw bad("unexpected end of COPY data");
        }
    }
}
