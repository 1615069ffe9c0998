package io.nokv.jdbc;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The input of an HTTP connection. It finds the lines of a header in its buffer, because each call of {@link #read()} takes a lock. */
final class ResponseStream extends BufferedInputStream {
    ResponseStream(InputStream socket) {
        super(socket, 32 << 10);
    }

    /** Reads a line, and returns it without its end. */
    String line(int maxLength) throws IOException {
        String line = "";
        while (true) {
            if (read() < 0) {
                throw new EOFException("the server closed the connection");
            }
            int start = --pos;
            while (pos < count && buf[pos] != '\n') {
                pos++;
            }
            line = line.concat(new String(buf, start, pos - start, StandardCharsets.ISO_8859_1));
            if (line.length() > maxLength) {
                throw new IOException("the HTTP headers of the server's response are too long");
            }
            if (pos < count) {
                pos++;
                return line.endsWith("\r") ? line.substring(0, line.length() - 1) : line;
            }
        }
    }
}
