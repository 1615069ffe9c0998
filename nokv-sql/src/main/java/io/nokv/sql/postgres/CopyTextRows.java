package io.nokv.sql.postgres;

import io.nokv.load.input.InputFormat;
import io.nokv.load.input.Row;
import io.nokv.load.input.RowSource;
import io.nokv.sql.parse.syntax.StatementParser;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The rows of a stream in PostgreSQL's text or CSV format, whose columns the statement names. */
final class CopyTextRows implements RowSource {
    private static final int CHUNK_BYTES = 1 << 14;

    private final InputStream in;
    private final List<String> columns;
    private final CopyLines lines;
    private final Queue<Row> ready = new ArrayDeque<>();
    private boolean ended;

    CopyTextRows(InputStream in, List<String> columns, Map<String, String> options) {
        this.in = in;
        this.columns = columns;
        this.lines = new CopyLines(CopyFormat.of(options), this::add, StatementParser.MAX_BYTES);
        if (CopyFormat.matchesHeader(options)) {
            lines.matching(columns);
        }
    }

    private void add(List<String> fields) {
        ready.add(new Row(lines.number(), new ArrayList<>(fields),
                fields.size() == columns.size()
                        ? null
                        : "expected " + columns.size() + " columns, but found " + fields.size()));
    }

    @Override
    public InputFormat format() {
        return InputFormat.LIST;
    }

    @Override
    public List<String> columns() {
        return columns;
    }

    @Override
    public boolean hasEscapes() {
        return true;
    }

    @Override
    public @Nullable Row next() {
        try {
            while (ready.isEmpty() && !ended) {
                byte[] chunk = in.readNBytes(CHUNK_BYTES);
                lines.add(chunk);
                ended = chunk.length < CHUNK_BYTES;
                if (ended) {
                    lines.end();
                }
            }
        } catch (IOException e) {
            throw CopySpool.failure(e);
        }
        return ready.poll();
    }
}
