package io.nokv.sql.postgres;

import io.nokv.base.codec.ByteWriter;
import io.nokv.sql.api.SqlFailure;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Finds rows in what a client sends for COPY, wherever its messages are cut. */
final class CopyLines implements CopyRows {
    private static final int EOF = -1;
    private static final String ESCAPES = "bfnrtv";
    private static final String ESCAPED = "\b\f\n\r\t\u000B";

    private final CopyFormat format;
    private final Consumer<List<String>> rows;
    private final int mostBytes;
    private final ByteWriter line = new ByteWriter();
    private boolean quoted;
    private boolean escaped;
    private boolean afterReturn;
    private boolean headerWanted;
    /** The names that the header must have; null if it is skipped. */
    private List<String> expectedHeader;
    private boolean ended;
    private long number;
    private int longestLine;

    /** @param rows gets each with null for NULL; @param mostBytes of a line */
    CopyLines(CopyFormat format, Consumer<List<String>> rows, int mostBytes) {
        this.format = format;
        this.rows = rows;
        this.mostBytes = mostBytes;
        this.headerWanted = format.header();
    }

    /** Requires a header with exactly these column names, in this order. */
    CopyLines matching(List<String> columns) {
        expectedHeader = columns;
        return this;
    }

    /** Lines that were begun, for messages. */
    @Override
    public long number() {
        return number + 1;
    }

    @Override
    public void add(byte[] data) {
        for (int at = 0; at < data.length; at++) {
            int end = ended || escaped ? at : plainUntil(data, at);
            if (end > at) {
                afterReturn = false;
                line.raw(data, at, end - at);
                at = end;
            }
            if (at < data.length) {
                take(data[at]);
            }
        }
    }

    /** Returns the end of the bytes that have no special meaning and fit into the line. */
    private int plainUntil(byte[] data, int from) {
        int quote = format.csv() ? format.quote() : '\\';
        int escape = format.csv() ? format.escape() : '\\';
        int limit = from + Math.min(data.length - from, mostBytes - line.size());
        int at = from;
        while (at < limit && data[at] != '\n' && data[at] != '\r' && data[at] != quote && data[at] != escape
                && data[at] != EOF) {
            at++;
        }
        return at;
    }

    @Override
    public long bufferedBytes() {
        // The buffer doubles when it grows, and never shrinks.
        return 2L * Math.max(longestLine, line.size());
    }

    /** The last line may have no end. */
    @Override
    public void end() {
        if (quoted) {
            throw bad("unterminated CSV quoted field");
        }
        if (line.size() > 0) {
            escaped = false;
            take(EOF);
        }
        if (headerWanted && expectedHeader != null) {
            throw bad("the header is missing");
        }
    }

    private void take(int c) {
        if (ended) {
            return;
        }
        boolean wasReturn = afterReturn;
        afterReturn = false;
        if (!quoted && !escaped && (c == '\n' || c == '\r' || c == EOF)) {
            if (c == '\n' && wasReturn) {
                return;
            }
            afterReturn = c == '\r';
            line();
            return;
        }
        if (!format.csv()) {
            escaped = !escaped && c == '\\';
        } else if (quoted && !escaped && c == format.escape() && format.escape() != format.quote()) {
            escaped = true;
        } else {
            // Two quotes inside of quotes end them and begin them again.
            quoted ^= !escaped && c == format.quote();
            escaped = false;
        }
        if (line.size() >= mostBytes) {
            throw new SqlFailure("54000", "LIMIT_EXCEEDED", "line " + number() + " of COPY exceeds the limit of "
                    + mostBytes
                    + " bytes", null);
        }
        line.u8(c & 0xFF);
    }

    private void line() {
        int length = line.size();
        longestLine = Math.max(longestLine, length);
        line.reset();
        String text;
        try {
            text = MessageReader.utf8(line.array(), 0, length);
        } catch (SqlFailure e) {
            throw e.inData("line " + number());
        }
        if (text.equals("\\.")) {
            ended = true;
        } else if (headerWanted) {
            headerWanted = false;
            if (expectedHeader != null && !expectedHeader.equals(format.csv() ? ofCsv(text) : ofText(text))) {
                throw bad("the header does not match the columns " + String.join(", ", expectedHeader));
            }
        } else {
            rows.accept(format.csv() ? ofCsv(text) : ofText(text));
        }
        // A quoted value may span lines.
        number += 1 + (text.indexOf('\n') < 0 ? 0 : text.chars().filter(c -> c == '\n').count());
    }

    private List<String> ofText(String text) {
        List<String> fields = new ArrayList<>();
        int start = 0;
        if (text.indexOf('\\') < 0) {
            for (int end; start <= text.length(); start = end + 1) {
                end = text.indexOf(format.delimiter(), start);
                end = end < 0 ? text.length() : end;
                String field = text.substring(start, end);
                fields.add(field.equals(format.nothing()) ? null : field);
            }
            return fields;
        }
        for (int at = 0; at <= text.length(); at++) {
            if (at == text.length() || text.charAt(at) == format.delimiter()) {
                String field = text.substring(start, at);
                fields.add(field.equals(format.nothing()) ? null : unescaped(field));
                start = at + 1;
            } else if (text.charAt(at) == '\\') {
                at++;
            }
        }
        return fields;
    }

    private static String unescaped(String field) {
        if (field.indexOf('\\') < 0) {
            return field;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(field.length());
        int from = 0;
        for (int at = field.indexOf('\\'); at >= 0 && at + 1 < field.length(); at = field.indexOf('\\', from)) {
            out.writeBytes(utf8(field.substring(from, at)));
            int c = field.codePointAt(at + 1);
            from = at + 1 + Character.charCount(c);
            int known = ESCAPES.indexOf(c);
            int base = c == 'x' ? 16 : 8;
            int digits = c == 'x' ? from : at + 1;
            int end = digits;
            while (end < field.length() && end < digits + (base == 8 ? 3 : 2)
                    && Character.digit(field.charAt(end), base) >= 0) {
                end++;
            }
            if (known >= 0) {
                out.write(ESCAPED.charAt(known));
            } else if (end > digits) {
                out.write(Integer.parseInt(field.substring(digits, end), base));
                from = end;
            } else {
                out.writeBytes(utf8(Character.toString(c)));
            }
        }
        out.writeBytes(utf8(field.substring(from)));
        return MessageReader.utf8(out.toByteArray(), 0, out.size());
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private List<String> ofCsv(String text) {
        List<String> fields = new ArrayList<>();
        StringBuilder field = new StringBuilder();
        boolean inside = false;
        boolean anyQuote = false;
        for (int at = 0; at <= text.length(); at++) {
            char c = at == text.length() ? 0 : text.charAt(at);
            if (at == text.length() || !inside && c == format.delimiter()) {
                fields.add(!anyQuote && field.toString().equals(format.nothing()) ? null : field.toString());
                field.setLength(0);
                anyQuote = false;
            } else if (inside && c == format.escape() && at + 1 < text.length()
                    && (text.charAt(at + 1) == format.quote() || text.charAt(at + 1) == format.escape())) {
                field.append(text.charAt(++at));
            } else if (c == format.quote()) {
                inside = !inside;
                anyQuote = true;
            } else {
                field.append(c);
            }
        }
        return fields;
    }

    private SqlFailure bad(String what) {
        return new SqlFailure("22P04", "BAD_COPY_FORMAT", what + " in line " + number() + " of COPY", null);
    }
}
