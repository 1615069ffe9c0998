package io.nokv.fsmeta.exec.snapshot;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;
import java.util.stream.IntStream;

/** The markers of retired fixed snapshots. They let a client distinguish a version that a user has retired from a version that a restore has lost. */
public final class RetiredLabels {
    private static final int MAX_LABELS = 1_000;

    private RetiredLabels() {}

    static void add(Txn txn, long mount, EntryPath path, String label) {
        txn.put(key(mount, path, label), MarkerRecord.encode(RowKind.RETIRED_LABEL));
    }

    /** Implements {@link io.nokv.fsmeta.api.Drafts#retiredLabels}. */
    public static List<String> among(NamespaceReads reads, EntryPath path, List<String> labels) {
        if (labels.size() > MAX_LABELS) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    labels.size() + " labels exceed the limit of " + MAX_LABELS + "; split them into several calls");
        }
        List<byte[]> rows = reads.view.multiGet(labels.stream().map(label -> key(reads.mount, path, label)).toList());
        return IntStream.range(0, labels.size()).filter(i -> rows.get(i) != null).mapToObj(labels::get).toList();
    }

    private static byte[] key(long mount, EntryPath path, String label) {
        return Keys.retiredLabel(mount, Digest.ofText(path + "\0" + label).a());
    }
}
