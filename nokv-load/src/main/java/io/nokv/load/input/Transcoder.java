package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.HexFormat;

/** A stream that converts text to UTF-8. It delivers everything before a malformed byte, so that the error is reported at the right line. */
final class Transcoder extends InputStream {
    private static final int BUFFER_SIZE = 1 << 15;

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final ByteBuffer source = ByteBuffer.allocate(BUFFER_SIZE).flip();
    private final CharBuffer chars = CharBuffer.allocate(BUFFER_SIZE);
    private ByteBuffer converted = ByteBuffer.allocate(0);
    private boolean endOfInput;

    Transcoder(InputStream in, Charset charset) {
        this.in = in;
        this.decoder = charset.newDecoder();
    }

    @Override
    public int read() throws IOException {
        return converted.hasRemaining() || convertMore() ? converted.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (!converted.hasRemaining() && !convertMore()) {
            return -1;
        }
        int count = Math.min(length, converted.remaining());
        converted.get(into, offset, count);
        return count;
    }

    private boolean convertMore() throws IOException {
        CoderResult result = decoder.decode(source, chars.clear(), endOfInput);
        while (chars.position() == 0 && result.isUnderflow() && !endOfInput) {
            source.compact();
            int count = in.read(source.array(), source.position(), source.remaining());
            endOfInput = count < 0;
            source.position(source.position() + Math.max(count, 0)).flip();
            result = decoder.decode(source, chars, endOfInput);
        }
        if (chars.position() == 0 && result.isError()) {
            throw new CharConversionException("byte 0x" + HexFormat.of().toHexDigits(source.get(source.position()))
                    + " is not valid " + decoder.charset());
        }
        converted = UTF_8.encode(chars.flip());
        return converted.hasRemaining();
    }
}
