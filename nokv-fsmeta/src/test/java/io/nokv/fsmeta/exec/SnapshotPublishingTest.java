package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Another call acts between the commit of a snapshot and the end of the call that publishes it. */
class SnapshotPublishingTest {
    private final Thread caller = Thread.currentThread();
    private final AtomicBoolean retiresAfterCommit = new AtomicBoolean();
    private final NamespaceUnderTest fs = NamespaceUnderTest
            .open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                @Override
                public Txn begin() {
                    return new ForwardingTxn(store.begin()) {
                        @Override
                        public CommitOutcome commit() {
                            CommitOutcome outcome = txn.commit();
                            if (Thread.currentThread().equals(caller) && retiresAfterCommit.get()) {
                                retireAll();
                            }
                            return outcome;
                        }
                    };
                }
            });

    @AfterEach
    void close() {
        fs.close();
    }

    private void retireAll() {
        for (SnapshotInfo snapshot : fs.namespace().snapshots(MOUNT)) {
            retiresAfterCommit.set(false);
            fs.namespace().retireSnapshot(MOUNT, ROOT, snapshot.readVersion());
        }
    }

    private List<Long> heldBySnapshots() {
        return fs.namespace().neededVersions().exact();
    }

    @Test
    void aSnapshotThatIsRetiredAtOnceLeavesNoHold() {
        retiresAfterCommit.set(true);
        fs.namespace().snapshotSubtree(MOUNT, ROOT, "retired");
        assertEquals(List.of(), fs.namespace().snapshots(MOUNT));
        assertEquals(List.of(), heldBySnapshots());

        long kept = fs.namespace().snapshotSubtree(MOUNT, ROOT, "kept").readVersion();
        assertEquals(List.of(kept), heldBySnapshots());
    }
}
