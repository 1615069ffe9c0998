package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * A strict reader of text lines, which it returns as UTF-8. It recognizes UTF-16 and UTF-32, and the line ends LF, CR LF and CR. Malformed
 * bytes and read errors are reported at the line that contains them.
 */
final class TextLines {
    private static final int SAMPLE_BYTES = 1 << 18;
    private static final int ENCODING_SAMPLE_BYTES = 64;
    private static final byte[] BYTE_ORDER_MARK = "\uFEFF".getBytes(UTF_8);

    private final InputStream in;
    private final InputOptions options;
    private final boolean checksEncoding;
    private final byte[] sample;
    private byte[] buffer = new byte[SAMPLE_BYTES];
    private int position;
    private int limit;
    private boolean endOfInput;
    private @Nullable IOException failure;
    private byte terminator = '\n';
    private boolean stripsCarriageReturn = true;
    private boolean endedWithCrLf;
    private boolean terminated;
    private long number;

    private TextLines(InputStream utf8, InputOptions options, boolean checksEncoding) {
        this.in = utf8;
        this.options = options;
        this.checksEncoding = checksEncoding;
        fill();
        sample = Arrays.copyOf(buffer, limit);
        int lineFeeds = count('\n');
        if (count('\r') > 2 * lineFeeds) {
            terminator = '\r';
        }
    }

    static TextLines open(InputStream in, InputOptions options) throws IOException {
        byte[] start = in.readNBytes(ENCODING_SAMPLE_BYTES);
        InputStream whole = new SequenceInputStream(new ByteArrayInputStream(start), in);
        Charset charset = options.rawBytes() ? UTF_8 : encoding(start, options.charset());
        return new TextLines(charset.equals(UTF_8) ? whole : new Transcoder(whole, charset), options,
                !options.rawBytes());
    }

    /** A byte order mark takes precedence over the option. Without either, the zero bytes of ASCII characters identify UTF-16. */
    private static Charset encoding(byte[] start, @Nullable Charset given) {
        String hex = HexFormat.of().formatHex(start);
        if (hex.startsWith("fffe0000") || hex.startsWith("0000feff")) {
            return Charset.forName(hex.startsWith("ff") ? "UTF-32LE" : "UTF-32BE");
        }
        if (hex.startsWith("fffe") || hex.startsWith("feff")) {
            return hex.startsWith("fffe") ? UTF_16LE : UTF_16BE;
        }
        if (given != null && !hex.startsWith("efbbbf")) {
            return given;
        }
        if (hex.matches("(..00)*0[ad]00.*|(..00){16}.*")) {
            return UTF_16LE;
        }
        return hex.matches("(00..)*000[ad].*|(00..){16}.*") ? UTF_16BE : UTF_8;
    }

    /** Returns an independent reader of the first lines, for detecting the format. It does not check the encoding. */
    TextLines preview() {
        int end = sample.length;
        while (sample.length == SAMPLE_BYTES && end > 0 && sample[end - 1] != terminator) {
            end--;
        }
        return new TextLines(new ByteArrayInputStream(sample, 0, end == 0 ? sample.length : end), options, false);
    }

    /** Returns how often a byte occurs at the start of the input. */
    int count(char c) {
        int count = 0;
        for (byte b : sample) {
            count += b == c ? 1 : 0;
        }
        return count;
    }

    /** Returns the start of the input without a byte order mark and leading white space. */
    String start() {
        return new String(sample, UTF_8).replace("\uFEFF", "").stripLeading();
    }

    /** Returns the first lines that are not blank, with one character per byte. */
    List<String> firstLines(int count) {
        TextLines preview = preview();
        if (ListRows.isNulTerminated(this)) {
            preview.terminateWith((byte) 0);
        }
        List<String> lines = new ArrayList<>();
        for (byte[] line = preview.next(); line != null && lines.size() < count; line = preview.next()) {
            if (Cells.trim(line).length > 0) {
                lines.add(new String(line, ISO_8859_1));
            }
        }
        return lines;
    }

    /** Returns the input as UTF-8, for a format that has no lines. Call it instead of {@link #next}. */
    InputStream bytes() throws IOException {
        if (failure != null) {
            throw failure;
        }
        return new SequenceInputStream(new ByteArrayInputStream(buffer, 0, limit), in);
    }

    /** Makes this byte the only line end. */
    void terminateWith(byte only) {
        terminator = only;
        stripsCarriageReturn = false;
    }

    /** Returns the number of the line that {@link #next} returned last, starting at 1. */
    long number() {
        return number;
    }

    /** Returns the bytes that ended the latest line. The last line of the input may have none. */
    byte[] lineEnd() {
        return !terminated ? new byte[0] : endedWithCrLf ? new byte[]{'\r', '\n'} : new byte[]{terminator};
    }

    /** Returns the state of the latest line's terminator, given whether the format requires one. */
    InputEnd.Terminator terminatorState(boolean isRequired) {
        return terminated || endedWithCrLf
                ? InputEnd.Terminator.PRESENT
                : isRequired || terminator == 0 ? InputEnd.Terminator.MISSING : InputEnd.Terminator.OMITTED;
    }

    /** Returns the next line without its terminator and byte order mark, or null at the end of the input. */
    byte @Nullable [] next() {
        number++;
        int length = 0;
        while (true) {
            int end = position + length;
            while (end < limit && buffer[end] != terminator) {
                end++;
            }
            length = end - position;
            if (length > options.maxLineBytes()) {
                throw error("the line exceeds the limit of " + options.maxLineBytes() + " bytes", null);
            }
            if (end < limit) {
                return take(end, true);
            }
            if (failure != null) {
                throw error(describe(failure), failure);
            }
            if (endOfInput) {
                return length == 0 ? null : take(end, false);
            }
            fill();
        }
    }

    private byte[] take(int end, boolean hasTerminator) {
        int from = position;
        position = hasTerminator ? end + 1 : end;
        terminated = hasTerminator;
        endedWithCrLf = stripsCarriageReturn && end > from && buffer[end - 1] == '\r';
        int to = endedWithCrLf ? end - 1 : end;
        if (terminator == '\r' && from < to && buffer[from] == '\n') {
            from++;
        }
        if (to - from >= 3 && Arrays.equals(buffer, from, from + 3, BYTE_ORDER_MARK, 0, 3)) {
            from += 3;
        }
        byte[] line = Arrays.copyOfRange(buffer, from, to);
        if (checksEncoding && !Utf8.isWellFormed(line)) {
            throw malformed(line);
        }
        return line;
    }

    private InputException malformed(byte[] line) {
        ByteBuffer bytes = ByteBuffer.wrap(line);
        CharBuffer chars = CharBuffer.allocate(line.length);
        UTF_8.newDecoder().decode(bytes, chars, true);
        return new InputException("line " + number + ", character " + (chars.position() + 1) + ": byte 0x"
                + HexFormat.of().toHexDigits(line[bytes.position()]) + " is not valid UTF-8; name the encoding, as in "
                + options.example("encoding", "windows-1252") + ", or keep the bytes with "
                + options.example("encoding", "bytes"));
    }

    static String describe(IOException failure) {
        return switch (failure) {
            case CharConversionException e -> String.valueOf(e.getMessage());
            case EOFException _,ZipException _ -> "the compressed file is truncated or damaged";
            default -> "cannot read the input: " + failure.getMessage();
        };
    }

    private InputException error(String message, @Nullable Throwable cause) {
        return new InputException("line " + number + ": " + message, cause);
    }

    /** Reads until the buffer is full. A failure is kept until the lines before it have been returned. */
    private void fill() {
        byte[] target = limit - position > buffer.length / 2 ? new byte[2 * buffer.length] : buffer;
        System.arraycopy(buffer, position, target, 0, limit - position);
        buffer = target;
        limit -= position;
        position = 0;
        try {
            while (limit < buffer.length && !endOfInput) {
                int count = in.read(buffer, limit, buffer.length - limit);
                endOfInput = count < 0;
                limit += Math.max(count, 0);
            }
        } catch (IOException e) {
            failure = e;
        }
    }
}
