package io.nokv.load.input;

import io.nokv.base.codec.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;

/** A gzip stream that fails if it ends inside the header of a further member. The JDK takes that for the end of the file. */
final class GzipInput extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;
    private static final byte FIRST_MAGIC_BYTE = 0x1F;

    /** The compressed stream. It records the first bytes that are read past the inflater's buffer. */
    @SuppressWarnings("InputStreamSlowMultibyteRead") // FilterInputStream forwards those reads.
    private static final class Compressed extends FilterInputStream {
        private final ByteArrayOutputStream pastBuffer = new ByteArrayOutputStream();

        Compressed(InputStream in) {
            super(in);
        }

        @Override
        public int read() throws IOException {
            int next = super.read();
            if (next >= 0 && pastBuffer.size() <= TRAILER_BYTES) {
                pastBuffer.write(next);
            }
            return next;
        }

        /** Some JDKs read a further member only if bytes are available at once, which a pipe does not guarantee. */
        @Override
        public int available() {
            return 1;
        }
    }

    GzipInput(InputStream in, int bufferBytes) throws IOException {
        super(new Compressed(in), bufferBytes);
    }

    @Override
    protected void fill() throws IOException {
        super.fill();
        ((Compressed) in).pastBuffer.reset();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count = super.read(into, offset, length);
        if (count < 0) {
            byte[] tail = Bytes.concat(Arrays.copyOfRange(buf, len - inf.getRemaining(), len),
                    ((Compressed) in).pastBuffer.toByteArray());
            if (tail.length > TRAILER_BYTES && tail[TRAILER_BYTES] == FIRST_MAGIC_BYTE) {
                throw new EOFException("the header of a gzip member is incomplete");
            }
        }
        return count;
    }
}
