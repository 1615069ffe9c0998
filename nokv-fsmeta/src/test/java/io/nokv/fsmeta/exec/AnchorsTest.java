package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.nokv.base.port.Ports;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.exec.mount.Anchors;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Leadership;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.ReferenceTxnRunner;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The list of anchors, which format 3 stored in group 0. */
class AnchorsTest {
    private static final long MOUNT = 1;

    @AutoClose
    private final ThreadScheduler scheduler = new ThreadScheduler(1);

    /** Returns a store in which every key starts a region. */
    private TxnRunner store(Ports ports) {
        return new ForwardingTxnRunner(new ReferenceTxnRunner(ports)) {
            @Override
            public Leadership leadership() {
                return new Leadership() {
                    @Override
                    public boolean leads(byte[] key) {
                        return true;
                    }

                    @Override
                    public byte[] regionStart(byte[] key) {
                        return key;
                    }
                };
            }
        };
    }

    private static Txn prepareWrite(TxnRunner runner, Anchors anchors, long group) {
        Txn txn = runner.begin();
        Anchors.Use use = anchors.in(txn);
        long anchor = use.of(MOUNT, Keys.directory(MOUNT, Inodes.directory(group)));
        txn.put(Keys.kindPrefix(MOUNT, anchor, RowKind.UPLOAD), new byte[1]);
        use.prepareCommit();
        return txn;
    }

    private static void commit(Txn txn) {
        assertInstanceOf(CommitOutcome.Committed.class, txn.commit());
    }

    @Test
    void aWriterListsAnOldAnchorInTheRootAndConflictsWithItsRemoval() {
        TxnRunner runner = store(new Ports(new ManualClock(), new SeededEntropy(1), scheduler, null));
        Anchors anchors = new Anchors(runner);
        try (Txn old = runner.begin()) {
            old.put(Keys.anchor(MOUNT, 7), MarkerRecord.encode(RowKind.ANCHOR));
            commit(old);
        }
        assertEquals(List.of(Keys.MOUNT_GROUP, 7L), Anchors.all(runner.latest(), MOUNT));
        // The first write lists the anchor in the root region, and the second caches that row.
        commit(prepareWrite(runner, anchors, 7));
        commit(prepareWrite(runner, anchors, 7));

        try (Txn writer = prepareWrite(runner, anchors, 7); Txn cleaner = runner.begin()) {
            cleaner.put(Keys.rootAnchor(MOUNT, 7), NumberRecord.encode(RowKind.ANCHOR, 0));
            Topic.ANCHORS.announce(cleaner, MOUNT);
            commit(cleaner);
            assertFalse(writer.commit() instanceof CommitOutcome.Committed);
        }
    }
}
