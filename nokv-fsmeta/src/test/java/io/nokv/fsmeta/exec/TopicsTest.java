package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.testing.Tier;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every store keeps the contract of topics, on which the executor's caches rest. */
@Tag(Tier.SYSTEM_CASES)
class TopicsTest {
    private static final long TOPIC = 77_777;

    private static Txn write(TxnRunner store, int key) {
        Txn txn = store.begin();
        txn.put(new byte[]{(byte) key}, new byte[]{1});
        return txn;
    }

    @ParameterizedTest
    @EnumSource(TestStore.class)
    void aCheckByTopicFailsOnlyIfItsOwnKeyHasChanged(TestStore kind) {
        try (NamespaceUnderTest fs = kind.namespace();
                Txn ofChanged = write(fs.runner, 1);
                Txn ofOther = write(fs.runner, 2);
                Txn announcing = write(fs.runner, 3)) {
            ofChanged.checkByTopic(() -> new byte[]{3}, TOPIC);
            ofOther.checkByTopic(() -> new byte[]{4}, TOPIC);
            announcing.announce(TOPIC);
            assertInstanceOf(CommitOutcome.Committed.class, announcing.commit());
            assertInstanceOf(CommitOutcome.Conflict.class, ofChanged.commit());
            assertInstanceOf(CommitOutcome.Committed.class, ofOther.commit());
        }
    }

    @ParameterizedTest
    @EnumSource(TestStore.class)
    void anAnnouncementMovesTheMarkAndOutdatesOnlyCommitsThatRequireIt(TestStore kind) {
        try (NamespaceUnderTest fs = kind.namespace();
                Txn requiring = write(fs.runner, 1);
                Txn checking = fs.runner.begin();
                Txn unrelated = write(fs.runner, 2);
                Txn announcing = write(fs.runner, 3)) {
            AtomicBoolean notified = new AtomicBoolean();
            fs.runner.commitLog().onChange(() -> notified.set(true));
            requiring.requireUnchanged(TOPIC, requiring.version());
            checking.check(new byte[]{4});
            checking.requireUnchanged(TOPIC, checking.version());
            unrelated.requireUnchanged(TOPIC + 1, unrelated.version());
            announcing.requireUnchanged(TOPIC, announcing.version());
            announcing.announce(TOPIC);
            long version = assertInstanceOf(CommitOutcome.Committed.class, announcing.commit()).version();
            assertEquals(version, fs.runner.commitLog().lastChange(TOPIC));
            assertTrue(notified.get());
            assertEquals(new CommitOutcome.Outdated(TOPIC), requiring.commit());
            assertEquals(new CommitOutcome.Outdated(TOPIC), checking.commit());
            assertNull(fs.runner.latest().get(new byte[]{1}));
            assertInstanceOf(CommitOutcome.Committed.class, unrelated.commit());
        }
    }
}
