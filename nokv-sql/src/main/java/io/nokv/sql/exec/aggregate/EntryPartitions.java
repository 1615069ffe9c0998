package io.nokv.sql.exec.aggregate;

import io.nokv.fsmeta.api.FileName;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BatchRows;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.scratch.RowLog;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The cells of entries that one thread has written to a temporary file, partitioned by a hash of their group.
 *
 * <pre>
 * record = u32:hash u16:length cell*        cell = u64:number | u8:length bytes
 * </pre>
 */
final class EntryPartitions {
    static final int COUNT = 256;
    private static final int PAGE_BYTES = 16 << 10;
    /** The buffers of two threads. */
    static final long MEMORY_BYTES = 2L * COUNT * PAGE_BYTES;
    private static final int HEADER_BYTES = Integer.BYTES + Character.BYTES;
    private static final int COUNTERS_PER_ROW = 32;
    private static final int MAX_COUNTERS = 1 << 22;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle CHARS = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);

    /** The fields of a record: those of the group, followed by the other arguments of the aggregates. */
    static final class Layout {
        private final int width;
        private final int keys;
        private final int[] fields;
        private final BatchColumn[] columns;
        private final boolean[] isNumber;

        Layout(List<BatchColumn> ofInput, int[] group, int[] arguments) {
            width = ofInput.size();
            keys = (int) Arrays.stream(group).distinct().count();
            fields = IntStream.concat(Arrays.stream(group), Arrays.stream(arguments)).distinct().toArray();
            columns = Arrays.stream(fields).mapToObj(ofInput::get).toArray(BatchColumn[]::new);
            isNumber = new boolean[fields.length];
            for (int c = 0; c < fields.length; c++) {
                isNumber[c] = columns[c].isNumber();
            }
        }

        private Object[] row(byte[] page, int start) {
            Object[] row = new Object[width];
            int at = start + HEADER_BYTES;
            for (int c = 0; c < fields.length; c++) {
                int end = isNumber[c] ? at + Long.BYTES : at + 1 + Byte.toUnsignedInt(page[at]);
                long cell = isNumber[c] ? (long) LONGS.get(page, at) : ((at + 1L) << Integer.SIZE) | end;
                row[fields[c]] = columns[c].value(page, cell);
                at = end;
            }
            return row;
        }
    }

    private final Layout layout;
    private final RowLog log;
    private final int maxRecordBytes;
    private final byte[] @Nullable [] buffers = new byte[COUNT][];
    private final int[] used = new int[COUNT];
    private final long[] rows = new long[COUNT];
    /** For each partition, the numbers of its pages in the log. */
    private final List<List<Integer>> pages = IntStream.range(0, COUNT).<List<Integer>>mapToObj(_ -> new ArrayList<>())
            .toList();
    private long[][] cells;
    private long[] hashes = {};

    EntryPartitions(Layout layout, RowLog log) {
        this.layout = layout;
        this.log = log;
        this.maxRecordBytes = HEADER_BYTES + layout.fields.length * (1 + FileName.MAX_BYTES);
        this.cells = new long[layout.fields.length][0];
    }

    /** Returns whether records of this many fields can be written. */
    static boolean fits(int fields) {
        return HEADER_BYTES + fields * (1L + FileName.MAX_BYTES) <= PAGE_BYTES;
    }

    void add(BatchRows entries) {
        int count = entries.count();
        if (hashes.length < count) {
            hashes = new long[count];
            cells = new long[cells.length][count];
        }
        byte[][] bytes = Arrays.stream(layout.columns).map(column -> column.bytes(entries))
                .toArray(byte[][]::new);
        Arrays.fill(hashes, 0, count, 0);
        for (int c = 0; c < cells.length; c++) {
            layout.columns[c].read(entries, cells[c]);
            if (c < layout.keys) {
                EntryGroups.addToHashes(hashes, count, cells[c], layout.isNumber[c], bytes[c]);
            }
        }
        for (int i = 0; i < count; i++) {
            write(i, bytes);
        }
    }

    private void write(int i, byte[][] bytes) {
        int partition = (int) (hashes[i] >>> (Long.SIZE - Byte.SIZE));
        byte[] buffer = buffers[partition];
        if (buffer == null) {
            buffer = new byte[PAGE_BYTES + maxRecordBytes];
            buffers[partition] = buffer;
        }
        int start = used[partition];
        int at = start + HEADER_BYTES;
        for (int c = 0; c < cells.length; c++) {
            long cell = cells[c][i];
            if (layout.isNumber[c]) {
                LONGS.set(buffer, at, cell);
                at += Long.BYTES;
            } else {
                int length = EntryColumn.to(cell) - EntryColumn.from(cell);
                buffer[at] = (byte) length;
                System.arraycopy(bytes[c], EntryColumn.from(cell), buffer, at + 1, length);
                at += 1 + length;
            }
        }
        INTS.set(buffer, start, (int) (hashes[i] >>> (Integer.SIZE - Byte.SIZE)));
        CHARS.set(buffer, start + Integer.BYTES, (char) (at - start));
        used[partition] = at;
        rows[partition]++;
        if (at >= PAGE_BYTES) {
            flush(partition);
        }
    }

    private void flush(int partition) {
        if (used[partition] > 0) {
            byte[] page = Arrays.copyOf(Objects.requireNonNull(buffers[partition]), used[partition]);
            pages.get(partition).add(log.append(new Object[]{page}));
            used[partition] = 0;
        }
    }

    /** Writes and releases the buffers. */
    void flush() {
        for (int partition = 0; partition < COUNT; partition++) {
            flush(partition);
            buffers[partition] = null;
        }
    }

    /**
     * Returns the rows of one partition of all writers, which share a layout and a log.
     *
     * @param minRows rows are left out if fewer than this many have their hash, and therefore their group
     */
    static Cursor read(List<EntryPartitions> writers, int partition, long minRows, Execution x) {
        EntryPartitions first = writers.getFirst();
        List<Integer> numbers = writers.stream().flatMap(each -> each.pages.get(partition).stream()).toList();
        RowLog.Reader reader = first.log.reader(null);
        int needed = Math.clamp(minRows, 1, Byte.MAX_VALUE);
        long total = writers.stream().mapToLong(each -> each.rows[partition]).sum();
        byte[] counts = needed == 1 ? new byte[]{1} : countByHash(reader, numbers, total, x);
        Iterator<Integer> remaining = numbers.iterator();
        return new Cursor() {
            private byte[] page = {};
            private int at;

            @Override
            public Object @Nullable [] next() {
                while (at < page.length || remaining.hasNext()) {
                    if (at == page.length) {
                        x.cancellation().tickOfBlock();
                        page = (byte[]) reader.get(remaining.next())[0];
                        at = 0;
                    }
                    int start = at;
                    at += (char) CHARS.get(page, start + Integer.BYTES);
                    if (counts[(int) INTS.get(page, start) & (counts.length - 1)] >= needed) {
                        return first.layout.row(page, start);
                    }
                }
                return null;
            }

            @Override
            public void close() {}
        };
    }

    /** Returns saturating counts of the records by the low bits of their hashes. */
    private static byte[] countByHash(RowLog.Reader reader, List<Integer> numbers, long total, Execution x) {
        byte[] counts = new byte[Integer.highestOneBit(Math.clamp(total * COUNTERS_PER_ROW, 1, MAX_COUNTERS))];
        for (int number : numbers) {
            x.cancellation().tickOfBlock();
            byte[] page = (byte[]) reader.get(number)[0];
            for (int at = 0; at < page.length; at += (char) CHARS.get(page, at + Integer.BYTES)) {
                int slot = (int) INTS.get(page, at) & (counts.length - 1);
                counts[slot] = (byte) Math.min(Byte.MAX_VALUE, counts[slot] + 1);
            }
        }
        return counts;
    }
}
