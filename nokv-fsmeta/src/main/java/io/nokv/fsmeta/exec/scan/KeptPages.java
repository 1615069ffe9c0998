package io.nokv.fsmeta.exec.scan;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.KeptRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** One page of a query for kept attributes. */
final class KeptPages {
    private static final int MAX_BYTES = 1 << 20;
    private static final int ROW_BYTES = 200;

    private final NamespaceReads reads;
    private final KeptAttributes.Query query;
    private final List<KeptAttributes> rows = new ArrayList<>();
    private long bytes;
    /** The last key that was read, without the prefix of the mount. */
    private String last = "";

    private KeptPages(NamespaceReads reads, KeptAttributes.Query query) {
        this.reads = reads;
        this.query = query;
    }

    static KeptAttributes.Page read(NamespaceReads reads, KeptAttributes.Query query) {
        if (query.directory() < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "invalid directory: " + query.directory());
        }
        KeptPages page = new KeptPages(reads, query);
        boolean isComplete = page.prefixes().stream().allMatch(page::scan);
        return new KeptAttributes.Page(page.rows, isComplete ? "" : page.last);
    }

    private List<byte[]> prefixes() {
        long top = query.directory();
        return switch (query.selection()) {
            case LOST -> List.of(KeptRecord.prefix(reads.mount));
            case PENDING -> List.of(KeptRecord.prefix(reads.mount, top, KeptRecord.Group.PENDING));
            case REMOVED_IDS -> KeptRows.topsOf(reads, top).stream()
                    .map(each -> KeptRecord.prefix(reads.mount, each, KeptRecord.Group.REMOVED)).toList();
            case MATCHES ->
                KeptRows.topsOf(reads, top).stream()
                        .flatMap(each -> query.matches().stream().distinct()
                                .map(match -> KeptRecord.matchPrefix(reads.mount, each, match)))
                        .sorted(Arrays::compareUnsigned).toList();
        };
    }

    /** Adds the rows with a prefix that follow the previous page. Returns false if the page is full. */
    private boolean scan(byte[] prefix) {
        byte[] mount = KeptRecord.prefix(reads.mount);
        byte[] after = Bytes.concat(mount, (query.after() + '\0').getBytes(ISO_8859_1));
        byte[] from = query.after().isEmpty() || Arrays.compareUnsigned(after, prefix) < 0 ? prefix : after;
        byte[] end = Bytes.prefixEnd(prefix);
        if (Arrays.compareUnsigned(from, end) >= 0) {
            return true;
        }
        try (View.Rows found = reads.view.scan(from, end, false)) {
            while (bytes < MAX_BYTES && found.next()) {
                byte[] key = found.key();
                byte[] value = found.value();
                last = new String(key, mount.length, key.length - mount.length, ISO_8859_1);
                bytes += ROW_BYTES + value.length;
                add(NamespaceReads.decoded(key, value, KeptRecord::decode));
            }
        }
        return bytes < MAX_BYTES;
    }

    private void add(KeptAttributes row) {
        if (query.selection() == KeptAttributes.Selection.REMOVED_IDS) {
            rows.add(row.with(row.fate(), List.of()));
        } else if (query.selection() != KeptAttributes.Selection.LOST || isLost(row)) {
            rows.add(row);
        }
    }

    /** A row precedes the removal of its entry, and a hard-linked file outlives the removal of one name. */
    private boolean isLost(KeptAttributes row) {
        return row.fate() == KeptAttributes.Fate.DISCARDED
                || (!row.fate().isPending() && reads.parentsOf(row.entry().inode()).stream()
                        .noneMatch(parent -> OwnedInventory.isAtOrBelow(reads, parent, Namespace.ROOT_INODE)));
    }
}
