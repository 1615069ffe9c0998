package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A listing of the blobs that a mount's store must contain: those that files use, and those that history, snapshots or holds still keep. */
public final class StoredBlobs {
    private static final int PAGE_ROWS = 1_000;

    private StoredBlobs() {}

    /** Returns whether a mount has ever had an upload. */
    public static boolean mayExist(View view, long mount) {
        return view.get(ContentKeys.horizon(mount)) != null;
    }

    /** Scans the rows of a mount, and passes the blobs of each page to {@code next}. Each page reads the latest version, so a slow caller keeps no history. */
    public static void forEachPage(TxnRunner runner, long mount, Consumer<List<BlobId>> next) {
        byte[] from = Keys.mountPrefix(mount);
        byte[] end = Bytes.prefixEnd(from);
        byte[] tables = TableKeys.dataPrefix(mount);
        for (int read = PAGE_ROWS; read == PAGE_ROWS;) {
            List<BlobId> blobs = new ArrayList<>();
            try (View.Rows rows = runner.latest().scan(from, end, false)) {
                for (read = 0; read < PAGE_ROWS && rows.next(); read++) {
                    byte[] key = rows.key();
                    if (RowKey.parse(key) instanceof ContentKey.Blob row
                            && !NamespaceReads.decoded(key, rows.value(), BlobRecord::decode).isUpload()) {
                        blobs.add(row.blob());
                    }
                    from = Bytes.concat(key, new byte[1]);
                }
            }
            next.accept(blobs);
            if (Bytes.startsWith(from, tables)) {
                from = Bytes.prefixEnd(tables);
            }
        }
    }
}
