package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobPage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** A listing of the blobs that a mount's store must contain: those that files use, and those that history, snapshots or holds still keep. */
public final class StoredBlobs {
    private static final int PAGE_ROWS = 5_000;

    private StoredBlobs() {}

    /** Returns whether a mount has ever had an upload. */
    public static boolean mayExist(View view, long mount) {
        return view.get(ContentKeys.horizon(mount)) != null;
    }

    /** Scans a bounded number of rows. A token is the rest of the next key after the mount's prefix, so each page can read another version. */
    public static BlobPage page(NamespaceReads reads, String token) {
        if (token.length() % 2 != 0 || !token.chars().allMatch(HexFormat::isHexDigit)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "invalid page token; pass that of the previous page");
        }
        if (!mayExist(reads.view, reads.mount)) {
            return new BlobPage(List.of(), List.of(), "");
        }
        byte[] prefix = Keys.mountPrefix(reads.mount);
        byte[] from = Bytes.concat(prefix, HexFormat.of().parseHex(token));
        List<BlobId> referenced = new ArrayList<>();
        List<BlobId> uploading = new ArrayList<>();
        try (View.Rows rows = reads.view.scan(from, Bytes.prefixEnd(prefix), false)) {
            for (int read = 0; read < PAGE_ROWS; read++) {
                if (!rows.next()) {
                    return new BlobPage(referenced, uploading, "");
                }
                from = rows.key();
                if (RowKey.parse(from) instanceof ContentKey.Blob row) {
                    boolean isUpload = NamespaceReads.decoded(from, rows.value(), BlobRecord::decode).isUpload();
                    (isUpload ? uploading : referenced).add(row.blob());
                }
            }
        }
        byte[] tables = TableKeys.dataPrefix(reads.mount);
        byte[] next = Bytes.startsWith(from, tables) ? Bytes.prefixEnd(tables) : Bytes.concat(from, new byte[1]);
        return new BlobPage(referenced, uploading,
                Bytes.startsWith(next, prefix) ? HexFormat.of().formatHex(next, prefix.length, next.length) : "");
    }
}
