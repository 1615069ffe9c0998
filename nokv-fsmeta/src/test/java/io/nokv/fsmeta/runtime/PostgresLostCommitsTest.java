package io.nokv.fsmeta.runtime;

import static io.nokv.fsmeta.runtime.RelayedStore.assertFails;
import static io.nokv.fsmeta.runtime.RelayedStore.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.kv.KvOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The database goes back to an earlier state while the store is open and its connections stay intact. */
@Tag(Tier.SYSTEM)
class PostgresLostCommitsTest {
    static final List<String> TABLES = List.of("store", "rows", "past", "leftovers", "changes", "openings");

    private final RelayedStore store = new RelayedStore(InstalledPostgres.shared());
    private long keptVersion;

    @BeforeEach
    void saveTables() throws SQLException {
        keptVersion = store.insert("kept");
        for (String table : TABLES) {
            store.execute("CREATE TABLE saved_" + table + " AS SELECT * FROM nokv." + table);
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void restoreTables() throws SQLException {
        StringBuilder script = new StringBuilder("BEGIN; LOCK nokv.store;");
        TABLES.forEach(table -> script.append("DELETE FROM nokv.%1$s; INSERT INTO nokv.%1$s SELECT * FROM saved_%1$s;"
                .formatted(table)));
        store.execute(script + "COMMIT");
    }

    private long loseACommit() throws SQLException {
        long version = store.insert("lost");
        store.acknowledged.remove("lost");
        restoreTables();
        return version;
    }

    private void assertDetectedBy(Runnable action) {
        String message = assertFails(FailureCode.OVERLOADED, action).getMessage();
        assertTrue(message.contains("has lost commits"), message);
        assertEquals(message, store.stopped.join());
        assertFalse(store.kv.wasTakenOver());
        assertNotNull(store.kv.reasonNotReady());
        assertFails(FailureCode.OVERLOADED, () -> store.runner.latest().get(key("lost")));
        store.reopen();
        store.insert("next");
        store.assertConsistent();
    }

    @Test
    void aCommitOfCachedRowsDetectsTheLoss() throws SQLException {
        store.insert("lost");
        store.acknowledged.remove("lost");
        try (Txn txn = store.runner.begin()) {
            txn.put(key("lost"), new byte[2]);
            restoreTables();
            assertDetectedBy(txn::commit);
        }
    }

    @Test
    void aPointReadDetectsTheLoss() throws SQLException {
        loseACommit();
        assertDetectedBy(() -> store.runner.latest().get(key("uncached")));
    }

    @Test
    void aScanDetectsTheLoss() throws SQLException {
        loseACommit();
        assertDetectedBy(() -> store.runner.latest().scan(key(""), null, false).next());
    }

    @Test
    void aReadOfTheChangeLogDetectsTheLoss() throws SQLException {
        long lostVersion = loseACommit();
        assertDetectedBy(() -> store.runner.commitLog().changes(keptVersion, lostVersion));
    }

    @Test
    void anIdleStoreDetectsTheLossWhenItRenewsItsLease() throws SQLException {
        loseACommit();
        store.stopped.join();
        assertDetectedBy(() -> store.runner.readVersion());
    }

    @Test
    void aLossThatIsFoundAtTheEndOfAnOutageIsRecorded() throws SQLException {
        store.insert("lost");
        store.relay.inject(_ -> PostgresRelay.Fault.cut(PostgresRelay.Timing.BEFORE));
        store.expireLease();
        assertFalse(store.serves());
        restoreTables();
        store.relay.heal();
        Await.until("the loss to be found", () -> !store.serves() && store.stopped.isDone());
        store.reopen();
        assertTrue(store.kv.hasRecordedLoss());
    }

    @Test
    void cursorsBeyondTheSurvivingChangesExpire() throws SQLException {
        long lostVersion = loseACommit();
        assertDetectedBy(() -> store.runner.latest().get(key("uncached")));
        long latest = store.runner.readVersion();
        assertFails(FailureCode.VERSION_TOO_OLD, () -> store.runner.commitLog().changes(lostVersion, latest));
        try (CommitLog.Changes changes = store.runner.commitLog().changes(keptVersion, latest)) {
            assertTrue(changes.next());
            assertFalse(changes.next());
        }
    }

    @Test
    void garbageCollectionKeepsWhatTheSurvivingStateStillNeeds() throws SQLException {
        store.insert("lost");
        store.acknowledged.remove("lost");
        store.clock.passMillis(2 * KvOptions.defaults().retentionMillis());
        store.kv.collectGarbage();
        assertEquals(0, store.count("SELECT count(*) FROM nokv.past"));
        restoreTables();
        assertFails(FailureCode.OVERLOADED, store.kv::collectGarbage);
        assertEquals(1, store.count("SELECT count(*) FROM nokv.past"));
    }

    @Test
    void aLostTimestampBoundIsWrittenAgainWithoutStoppingTheStore() throws SQLException {
        store.clock.passMillis(60_000);
        store.runner.readVersion();
        restoreTables();
        long version = store.insert("next");
        assertTrue(store.count("SELECT timestamps FROM nokv.store") >= version);
        assertFalse(store.stopped.isDone());
        store.assertConsistent();
    }

    @Test
    void aPartlyRestoredSchemaIsNotOpenedAsANewStore() throws SQLException {
        store.runner.close();
        store.execute("DELETE FROM nokv.store");
        assertTrue(assertFails(FailureCode.CORRUPTION, store::open).getMessage().contains("nokv.store is empty"));
        assertEquals(0, store.count("SELECT count(*) FROM nokv.store"));
    }
}
