package io.nokv.kv.postgres;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.Slice;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RowReader;
import java.util.Arrays;
import java.util.List;

/** The rows of a range, in pages that grow; between them no connection is taken. Not thread-safe. */
final class PostgresRows implements RowReader.Rows {
    private static final int FIRST_ROWS = 128;
    private static final int MOST_ROWS = 4_096;

    private final PostgresReader reader;
    private final boolean reverse;
    /** What is left to be read. */
    private byte[] from;
    /** Null: no end. */
    private byte[] to;
    private int limit = FIRST_ROWS;
    private List<PostgresReader.Found> page = List.of();
    private int next;
    private boolean ended;
    private PostgresReader.Found row;

    PostgresRows(PostgresReader reader, byte[] from, byte[] to, boolean reverse) {
        this.reader = reader;
        this.from = from;
        this.to = to;
        this.reverse = reverse;
        this.ended = to != null && Bytes.ORDER.compare(from, to) >= 0;
    }

    @Override
    public boolean next() {
        while (true) {
            while (next < page.size()) {
                row = page.get(next++);
                if (row.value() != null) {
                    return true;
                }
            }
            if (ended) {
                row = null;
                return false;
            }
            read();
        }
    }

    private void read() {
        PostgresReader.Page read = reader.page(from, to, reverse, limit);
        page = read.rows();
        next = 0;
        ended = read.isLast();
        if (ended) {
            return;
        }
        byte[] last = page.getLast().key();
        if (reverse) {
            to = last;
        } else {
            // The first key behind it.
            from = Arrays.copyOf(last, last.length + 1);
        }
        limit = Math.min(MOST_ROWS, page.size() * 4);
    }

    @Override
    public boolean skipTo(byte[] key) {
        if (reverse) {
            return false;
        }
        while (next < page.size() && Bytes.ORDER.compare(page.get(next).key(), key) < 0) {
            next++;
        }
        if (next == page.size() && !ended && Bytes.ORDER.compare(from, key) < 0) {
            from = key.clone();
            ended = to != null && Bytes.ORDER.compare(from, to) >= 0;
        }
        return true;
    }

    @Override
    public byte[] key() {
        return row.key().clone();
    }

    @Override
    public byte[] value() {
        return row.value().value().clone();
    }

    @Override
    public void lendKey(Slice into) {
        into.set(row.key(), 0, row.key().length);
    }

    @Override
    public void lendValue(Slice into) {
        into.set(row.value().value(), 0, row.value().value().length);
    }

    @Override
    public Timestamp commitTs() {
        return row.value().commitTs();
    }

    @Override
    public void close() {
        page = List.of();
        next = 0;
        ended = true;
    }
}
