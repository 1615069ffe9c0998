package io.nokv.fsmeta.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingView;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A transaction that writes one key at each of many read versions, as a worker does that claims many items before it commits. */
class DeferredChecksTest {
    private static final int KEYS = 600;
    private static final byte[] VALUE = {1};

    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final TxnRunner store = TestStore.KV
            .open(new Ports(new SystemClock(), new SystemEntropy(), scheduler, null));
    private long reads;

    @AfterEach
    void close() {
        store.close();
        scheduler.close();
    }

    private static byte[] key(int number) {
        return ("k" + number).getBytes(UTF_8);
    }

    private void other(Consumer<Txn> change) {
        try (Txn txn = store.begin()) {
            change.accept(txn);
            assertInstanceOf(CommitOutcome.Committed.class, txn.commit());
        }
    }

    private void move(Txn txn) {
        try (Txn newer = store.begin()) {
            assertNull(txn.advanceTo(newer));
        }
    }

    /** Another transaction creates each key just before this one changes it. The last keys are not checked yet. */
    private Txn claimMany() {
        Txn txn = store.begin();
        for (int i = 0; i < KEYS; i++) {
            byte[] key = key(i);
            other(producer -> producer.put(key, VALUE));
            move(txn);
            txn.delete(key);
        }
        return txn;
    }

    @Test
    void changesBeforeAKeyWasWrittenAreNoConflict() {
        assertInstanceOf(CommitOutcome.Committed.class, claimMany().commit());
    }

    @Test
    void theCommitFindsAChangeThatAMoveHasPassed() {
        byte[] key = key(KEYS - 5);
        for (Consumer<Txn> change : List.<Consumer<Txn>>of(txn -> txn.put(key, VALUE), txn -> txn.delete(key))) {
            Txn txn = claimMany();
            other(change);
            move(txn);
            assertArrayEquals(key, assertInstanceOf(CommitOutcome.Conflict.class, txn.commit()).key());
        }
    }

    @Test
    void aMoveFindsAFileNumberThatARemovedFileHasUsed() {
        WriteBuffer buffer = new WriteBuffer();
        DeferredChecks checks = new DeferredChecks(buffer, store.readVersion(), store::viewAt,
                new RepeatedNumbers(buffer, store.commitLog()));
        buffer.insert(Keys.inode(1, Inodes.of(3, 1)), VALUE);
        buffer.insert(Keys.inode(1, Inodes.of(3, 3)), VALUE);
        buffer.insert(key(0), VALUE);
        for (byte[] key : List.of(Keys.inode(1, Inodes.of(3, 2)), key(0))) {
            other(txn -> txn.put(key, VALUE));
            other(txn -> txn.delete(key));
        }
        assertNull(checks.beforeMove(store.latest()), "another number, and a key that is no number");
        byte[] repeated = Keys.inode(1, Inodes.of(3, 3));
        other(txn -> txn.put(repeated, VALUE));
        other(txn -> txn.delete(repeated));
        assertArrayEquals(repeated, checks.beforeMove(store.latest()));
    }

    @Test
    void theReadsGrowInProportionToTheKeys() {
        WriteBuffer buffer = new WriteBuffer();
        DeferredChecks checks = new DeferredChecks(buffer, store.readVersion(), store::viewAt, null);
        for (int i = 0; i < KEYS; i++) {
            other(txn -> txn.put(VALUE, VALUE));
            View view = counting(store.latest());
            assertNull(checks.beforeMove(view));
            checks.beforeWrite(key(i), view);
            buffer.delete(key(i));
        }
        assertTrue(reads < 20 * KEYS, reads + " reads");
    }

    private View counting(View view) {
        return new ForwardingView() {
            @Override
            protected View delegate() {
                return view;
            }

            @Override
            public List<Versioned> multiGetVersioned(List<byte[]> keys) {
                reads += keys.size();
                return view.multiGetVersioned(keys);
            }
        };
    }
}
