package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A tokenizer for CSV as in RFC 4180, with any delimiter. A quote is special only at the start of a field. Empty rows are skipped. */
final class DelimitedRecords {
    private final TextLines lines;
    private final InputOptions options;
    private final byte delimiter;
    private final @Nullable Byte quote;
    private final byte @Nullable [] nullText;
    private final InputOptions.Spaces spaces;
    private byte[] line = new byte[0];
    private int position;

    DelimitedRecords(TextLines lines, byte delimiter, InputOptions options) {
        this.lines = lines;
        this.options = options;
        this.delimiter = delimiter;
        this.quote = options.quote();
        String text = options.nullText();
        this.nullText = text == null ? null : text.getBytes(UTF_8);
        this.spaces = options.spaces();
    }

    /** Returns the next row that has a value, or null at the end of the input. */
    @Nullable
    Row next() {
        for (byte[] next = lines.next(); next != null; next = lines.next()) {
            line = next;
            position = 0;
            Row row = split(lines.number());
            if (row.error() != null || row.get(0) != null || row.values().stream().anyMatch(Objects::nonNull)) {
                return row;
            }
        }
        return null;
    }

    private Row split(long number) {
        List<@Nullable Object> values = new ArrayList<>();
        long recordBytes = 0;
        do {
            int start = position;
            skipSpaces();
            if (quote != null && position < line.length && line[position] == quote) {
                byte[] text = quoted(quote, number, values.size() + 1);
                values.add(text.length == 0 ? null : text);
                skipSpaces();
                recordBytes += text.length;
                if (recordBytes > options.maxLineBytes()) {
                    throw new InputException(
                            "line " + number + ": the row exceeds the limit of " + options.maxLineBytes() + " bytes");
                }
                if (position < line.length && line[position] != delimiter) {
                    return Row.malformed(number, "column " + values.size() + " continues after its closing quote; "
                            + "double the quotes inside a value, or disable quoting with "
                            + options.example("quote", ""));
                }
            } else {
                while (position < line.length && line[position] != delimiter) {
                    position++;
                }
                byte[] text = Arrays.copyOfRange(line, start, position);
                values.add(Arrays.equals(text, nullText) ? null : Cells.unquoted(text, spaces));
            }
            if (values.size() > RowSource.MAX_COLUMNS) {
                return Row.malformed(number, "the row has more than " + RowSource.MAX_COLUMNS + " columns");
            }
        } while (position++ < line.length);
        return new Row(number, values);
    }

    private void skipSpaces() {
        while (position < line.length && line[position] != delimiter && Cells.isSpace(line[position])) {
            position++;
        }
    }

    private byte[] quoted(byte mark, long number, int column) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        position++;
        while (true) {
            int start = position;
            while (position < line.length && line[position] != mark) {
                position++;
            }
            text.write(line, start, position - start);
            if (position == line.length) {
                text.writeBytes(lines.lineEnd());
                byte[] next = lines.next();
                if (next == null || text.size() > options.maxLineBytes()) {
                    throw new InputException("line " + number + ", column " + column + ": the quote is never closed;"
                            + " close it, or disable quoting with " + options.example("quote", ""));
                }
                line = next;
                position = 0;
            } else if (++position < line.length && line[position] == mark) {
                text.write(line[position++]);
            } else {
                return text.toByteArray();
            }
        }
    }
}
