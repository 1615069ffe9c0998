package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a list of directories in key order, read from the store. Adjacent directories share a seek, and remote ones share a call to each
 * region. It does not leave out the trash. Not thread-safe.
 */
public final class StoredDirectories implements Rows<EntryBlock> {
    private static final int BATCH_DIRECTORIES = 2_048;
    private static final int BATCH_BYTES = 1 << 20;

    private final NamespaceReads reads;
    private final long[] groups;
    private final int end;
    private final Set<Field> fields;
    private final ScanMemory.Spare spare;
    /** The index of the first group for which no scan has been opened. */
    private int at;
    private @Nullable BlockScan scan;

    /** Creates a scan of the directories whose groups are in an ascending array, from index {@code from} to {@code to} (exclusive). */
    public StoredDirectories(NamespaceReads reads, long[] groups, int from, int to, Set<Field> fields,
            ScanMemory.Spare spare) {
        this.reads = reads;
        this.groups = groups;
        this.at = from;
        this.end = to;
        this.fields = fields;
        this.spare = spare;
    }

    @Override
    public @Nullable EntryBlock next() {
        try {
            EntryBlock block = scan == null ? null : scan.next();
            while (block == null && at < end) {
                scan = openBatch();
                block = scan.next();
            }
            return block;
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    private BlockScan openBatch() {
        RemoteReads remote = reads.remote();
        int past = Math.min(end, at + BATCH_DIRECTORIES);
        // A call should not carry the other rows between two directories.
        List<Span> spans = spans(past, remote == null);
        if (remote != null) {
            spans = prefetch(remote, spans);
            past = at + spans.size();
        }
        EntryRange range = new EntryRange(Inodes.directory(groups[at]), null, Inodes.directory(groups[past - 1]) + 1,
                null);
        at = past;
        View entries = new SpanView(reads.view, spans);
        return new BlockScan(new NamespaceReads(reads.view, reads.mount, reads.mountName) {
            @Override
            public View scanned(RowKind kind) {
                return kind == RowKind.DENTRY ? entries : super.scanned(kind);
            }

            @Override
            public LongPredicate hidden(boolean one) {
                return NONE;
            }
        }, range, fields, spare);
    }

    private List<Span> spans(int past, boolean joinsAdjacent) {
        List<Span> spans = new ArrayList<>();
        for (int first = at, last = at; first < past; first = ++last) {
            while (joinsAdjacent && last + 1 < past && groups[last + 1] == groups[last] + 1) {
                last++;
            }
            spans.add(new Span(Keys.kindPrefix(reads.mount, groups[first], RowKind.DENTRY),
                    Keys.kindEnd(reads.mount, groups[last], RowKind.DENTRY)));
        }
        return spans;
    }

    /** Fetches the first spans, and returns those that have arrived completely, or else the first one. */
    private static List<Span> prefetch(RemoteReads remote, List<Span> spans) {
        remote.prefetch(spans, BATCH_BYTES);
        int count = 1;
        while (count < spans.size()
                && Bytes.ORDER.compare(remote.cachedUpTo(spans.get(count).from()), spans.get(count).to()) >= 0) {
            count++;
        }
        return spans.subList(0, count);
    }

    @Override
    public void close() {
        at = end;
        if (scan != null) {
            scan.close();
            scan = null;
        }
    }
}
