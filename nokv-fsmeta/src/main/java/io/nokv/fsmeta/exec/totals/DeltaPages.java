package io.nokv.fsmeta.exec.totals;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.PagedEvents;
import java.util.Iterator;
import java.util.Map;

/**
 * The deltas of a sequence of mutations that changed too many directories for an entry of the change log. The transaction writes them as expiring rows
 * beside the {@linkplain PagedEvents pages of its events}, and its entry refers to them.
 *
 * @param id random
 */
record DeltaPages(long id, int rows) {
    private static final int ROW_BYTES = 32 << 10;

    static DeltaPages write(Txn txn, long id, long ttlMillis, long mount, DirectoryDeltas deltas) {
        int rows = 0;
        Iterator<Map.Entry<Long, DirectoryDeltas.Delta>> rest = deltas.byDirectory.entrySet().iterator();
        while (rest.hasNext()) {
            ByteWriter out = new ByteWriter();
            while (rest.hasNext() && out.size() < ROW_BYTES) {
                Map.Entry<Long, DirectoryDeltas.Delta> next = rest.next();
                DirectoryDeltas.Delta d = next.getValue();
                PendingDeltas.write(out, mount, next.getKey(), d.parent, d.entries, d.directories, d.inodes, d.bytes,
                        d.allocated);
            }
            txn.putExpiring(PagedEvents.key(id, rows++), out.toBytes(), ttlMillis);
        }
        return new DeltaPages(id, rows);
    }

    /**
     * Adds these deltas to {@code into}.
     *
     * @throws NokvException VERSION_TOO_OLD if they have expired
     */
    void read(View view, DirectoryDeltas into) {
        for (int row = 0; row < rows; row++) {
            byte[] page = view.get(PagedEvents.key(id, row));
            if (page == null) {
                throw new NokvException(FailureCode.VERSION_TOO_OLD, "the deltas of a large transaction have expired");
            }
            PendingDeltas.decode(new ByteReader(page), (_, directory, parent, entries, directories, inodes,
                    bytes, allocated) -> into.add(directory, parent, entries, directories, inodes, bytes, allocated));
        }
    }
}
