package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.blob.BlobHoldersRecord;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.List;

/** The planted bug that releases a blob which a fixed snapshot needs. */
public final class BlobHolderBugs {
    private BlobHolderBugs() {}

    /**
     * Returns a store in which the collector forgets the pinned trees that need a blob. It then releases the blob when a file outside the tree drops the
     * last reference, or when a newer snapshot is retired.
     */
    public static TxnRunner forgettingHolders(TxnRunner right) {
        return new ForwardingTxnRunner(right) {
            @Override
            public Txn begin() {
                return new ForwardingTxn(right.begin()) {
                    @Override
                    public void put(byte[] key, byte[] value) {
                        if (RowKey.parse(key) instanceof ContentKey.BlobHolders) {
                            BlobHoldersRecord record = BlobHoldersRecord.decode(value);
                            super.put(key, new BlobHoldersRecord(record.size(), record.waitsFor(), List.of()).encode());
                        } else {
                            super.put(key, value);
                        }
                    }
                };
            }
        };
    }
}
