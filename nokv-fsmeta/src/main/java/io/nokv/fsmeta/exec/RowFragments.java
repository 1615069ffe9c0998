package io.nokv.fsmeta.exec;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.SpanView;
import io.nokv.fsmeta.exec.table.StoredTableReader;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.txn.FragmentHandler;
import io.nokv.fsmeta.txn.Span;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Both ends of a scan of a permanent table's rows that runs in the regions. The request is the header, followed by that of the program. */
final class RowFragments {
    private RowFragments() {}

    /** Implements {@link NamespaceView#rowsInRegions}. */
    static @Nullable RegionScans of(NamespaceReads reads, StoredTable table, List<RegionScans.RowKeys> ranges) {
        byte[] prefix = TableKeys.data(reads.mount, table.rowSpace());
        List<Span> spans = ranges.stream().map(range -> StoredTableReader.span(prefix, range)).toList();
        FragmentCalls calls = FragmentCalls.of(reads, FragmentCalls.ROWS, spans);
        return calls == null
                ? null
                : (request, suffix, eager, tick) -> calls.run(spans, (_, out) -> out.raw(request.get()), suffix, eager,
                        tick,
                        result -> result, declined -> new Slice(new SpanView(reads.view, declined), reads.mount, null));
    }

    /** Runs a program on a region's share of a table. Returns null to decline. */
    static FragmentHandler.@Nullable Output serve(NamespaceReads reads, List<Span> spans, ByteReader in,
            RegionScans.Program program, @Nullable ColumnCache columns) {
        SpanView rows = new SpanView(reads.view, spans);
        try (Slice slice = new Slice(rows, reads.mount, columns)) {
            byte[] result = program.run(slice, in.rest(), rows::stopWhen);
            return result == null ? null : new FragmentHandler.Output(result, rows.resume());
        }
    }

    /** A view that supports only the scans of tables, which see some spans of keys. */
    private static final class Slice extends ExecutorView {
        private final SpanView rows;
        private final long mountNumber;

        Slice(SpanView rows, long mountNumber, @Nullable ColumnCache cache) {
            super(rows, cache);
            this.rows = rows;
            this.mountNumber = mountNumber;
        }

        @Override
        public TableReader tables(String mount) {
            return StoredTableReader.ofScans(rows, mountNumber, this::requireOpen, columns.cache());
        }

        @Override
        NamespaceReads reads(String mount) {
            throw new IllegalStateException("a part of a table supports only its scans");
        }
    }
}
