package io.nokv.sql.postgres;

import io.netty.buffer.ByteBuf;
import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The writer for COPY TO STDOUT.  */
final class CopyOut {
    private static final boolean[] BINARY = {true};

    private final CopyFormat format;
    private final List<Column> columns;
    private final ZoneId zone;
    private boolean signatureSent;

    /** Creates a writer. {@code format} is null for the binary format. */
    CopyOut(CopyFormat format, List<Column> columns, ZoneId zone) {
        this.format = format;
        this.columns = columns;
        this.zone = zone;
    }

    static CopyOut of(Map<String, String> options, List<Column> columns, ZoneId zone) {
        if (CopyFormat.isBinary(options)) {
            return new CopyOut(null, columns, zone);
        }
        CopyFormat format = CopyFormat.of(options);
        if (CopyFormat.matchesHeader(options)) {
            throw SqlState.NOT_SUPPORTED.failure("cannot use \"match\" with HEADER in COPY TO");
        }
        for (String forced : format.forced() == null ? Set.<String>of() : format.forced()) {
            if (columns.stream().noneMatch(column -> column.label().toLowerCase(Locale.ROOT).equals(forced))) {
                throw SqlState.UNDEFINED_COLUMN.failure("column \"" + forced + "\" of FORCE_QUOTE does not exist");
            }
        }
        return new CopyOut(format, columns, zone);
    }

    boolean isBinary() {
        return format == null;
    }

    boolean hasHeader() {
        return format != null && format.header();
    }

    void header(ByteBuf line) {
        format.writeHeader(line, columns);
    }

    void row(ByteBuf line, Object[] row) {
        if (format == null) {
            Reply.tuple(withSignature(line), row, columns, BINARY, zone);
        } else {
            format.write(line, row, columns, zone);
        }
    }

    /** Writes the end of the binary format. */
    void trailer(ByteBuf line) {
        withSignature(line).writeShort(-1);
    }

    /** Writes the binary header into the first message, with the first row or the trailer. Clients depend on that framing. */
    private ByteBuf withSignature(ByteBuf line) {
        if (!signatureSent) {
            signatureSent = true;
            // No flags and no extension.
            line.writeBytes(CopyTuples.SIGNATURE).writeLong(0);
        }
        return line;
    }
}
