package io.nokv.fsmeta.exec;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.SpanView;
import io.nokv.fsmeta.exec.support.InodeSet;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.FragmentHandler;
import io.nokv.fsmeta.txn.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Both ends of a scan of a built-in table that runs in the regions. The caller sends what a region cannot find out cheaply: which of the region's
 * directories are in the trash.
 *
 * <pre>
 * request = header u8:trash [varint:first varint:end varint:count varint:delta*] program
 * </pre>
 */
public final class TableFragments implements RegionScans {
    /** For so few directories, following their ancestors is cheaper than listing the trash. */
    private static final int FEW_DIRECTORIES = 16;
    /** By their numbers in a request. */
    private static final List<Table> TABLES = List.of(Table.ENTRIES, Table.COUNTS, Table.INODES, Table.XATTRS);
    private static final int NO_TRASH = 0;
    private static final int TRASH_UNLISTED = 1;
    private static final int TRASH_LISTED = 2;

    private final NamespaceReads reads;
    private final FragmentCalls calls;
    private final Table table;
    private final List<Span> spans;
    private final boolean listsTrash;

    private TableFragments(NamespaceReads reads, FragmentCalls calls, Table table, List<Span> spans,
            boolean listsTrash) {
        this.reads = reads;
        this.calls = calls;
        this.table = table;
        this.spans = spans;
        this.listsTrash = listsTrash;
    }

    /** Implements {@link NamespaceView#inRegions} for the reads of tables. */
    static @Nullable RegionScans of(NamespaceReads reads, Table table, List<Range> ranges) {
        List<Span> spans = spans(reads.mount, ranges);
        FragmentCalls calls = FragmentCalls.of(reads, TABLES.indexOf(table), spans);
        return calls == null
                ? null
                : new TableFragments(reads, calls, table, spans,
                        ranges.size() > FEW_DIRECTORIES
                                || ranges.stream().anyMatch(range -> range.from() != range.to()));
    }

    /** Returns the keys of the groups that have these inodes. */
    private static List<Span> spans(long mount, List<Range> ranges) {
        List<Span> spans = new ArrayList<>();
        long end = 0;
        for (Range range : ranges) {
            long first = Math.max(Inodes.group(range.from()), Inodes.ROOT_GROUP);
            byte[] from = first <= end ? spans.removeLast().from() : Keys.groupPrefix(mount, first);
            end = Math.max(Inodes.group(range.to()), first) + 1;
            spans.add(new Span(from, Keys.groupPrefix(mount, end)));
        }
        return spans;
    }

    @Override
    public Rows<Part> run(Supplier<byte[]> request, byte[] suffix, boolean eager, Runnable tick) {
        boolean hasTrash = !reads.hidden(true).equals(NamespaceReads.NONE);
        long[] trashed = hasTrash && listsTrash ? listTrash() : null;
        return calls.run(spans, (span, out) -> {
            out.u8(!hasTrash ? NO_TRASH : trashed == null ? TRASH_UNLISTED : TRASH_LISTED);
            if (trashed != null) {
                writeTrashed(out, trashed, span);
            }
            out.raw(request.get());
        }, suffix, eager, tick, result -> result,
                declined -> new TableSlice(reads.view, reads.mount, reads.mountName, table,
                        new SpanView(reads.view, declined), reads::hidden, null));
    }

    private long[] listTrash() {
        try {
            return reads.trashed().toSortedArray();
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    /** Writes the range of groups that overlap {@code span}, and the trashed directories in it. */
    private void writeTrashed(ByteWriter out, long[] trashed, Span span) {
        long first = Keys.firstGroupReaching(reads.mount, span.from());
        long end = Keys.firstGroupFrom(reads.mount, span.to());
        int from = indexOf(trashed, first);
        int to = indexOf(trashed, end);
        out.varint(first).varint(end).varint(to - from);
        long previous = first;
        for (int i = from; i < to; i++) {
            out.varint(Inodes.group(trashed[i]) - previous);
            previous = Inodes.group(trashed[i]);
        }
    }

    private static int indexOf(long[] directories, long group) {
        int found = group >= Inodes.GROUP_LIMIT
                ? directories.length
                : Arrays.binarySearch(directories, Inodes.directory(group));
        return found < 0 ? -found - 1 : found;
    }

    /** Runs a program on a region's share of the table with a number. Returns null to decline. */
    static FragmentHandler.@Nullable Output serve(NamespaceReads reads, int table, List<Span> spans, ByteReader in,
            Program program, @Nullable ColumnCache columns) {
        LongPredicate hidden = readTrashed(in, reads);
        SpanView rows = new SpanView(reads.view, spans);
        try (TableSlice slice = new TableSlice(reads.view, reads.mount, reads.mountName, TABLES.get(table), rows,
                _ -> hidden, columns)) {
            byte[] bytes = program.run(slice, in.rest(), rows::stopWhen);
            return bytes == null ? null : new FragmentHandler.Output(bytes, rows.resume());
        }
    }

    private static LongPredicate readTrashed(ByteReader in, NamespaceReads reads) {
        int trash = in.u8();
        LongPredicate byAncestors = reads.ancestors().atOrBelow(Inodes::isTrash, Memo.ofBooleans());
        if (trash != TRASH_LISTED) {
            return trash == NO_TRASH ? NamespaceReads.NONE : byAncestors;
        }
        long first = in.varint();
        long end = in.varint();
        InodeSet listed = new InodeSet();
        long group = first;
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            group += in.varint();
            listed.add(Inodes.directory(group));
        }
        // The name of an inode can be in a directory of any region.
        return directory -> (Inodes.group(directory) >= first && Inodes.group(directory) < end)
                ? listed.contains(directory)
                : byAncestors.test(directory);
    }
}
