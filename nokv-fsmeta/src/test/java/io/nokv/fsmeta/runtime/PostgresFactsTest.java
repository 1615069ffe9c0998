package io.nokv.fsmeta.runtime;

import static io.nokv.fsmeta.runtime.RelayedStore.assertFails;
import static io.nokv.fsmeta.runtime.RelayedStore.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.Tier;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The facts of a PostgreSQL store are rows of {@code nokv.facts}. In format 8, they are claims. */
@Tag(Tier.SYSTEM)
class PostgresFactsTest {
    private static final String CLAIMS = "SELECT count(*) FROM nokv.claims WHERE key IN ('lost', 'old')"
            + " AND used = '9999-01-01'";
    private static final String FACTS = "SELECT count(*) FROM nokv.facts";
    private static final String TABLES = "SELECT count(*) FROM pg_tables WHERE tablename = 'facts'";

    private static void loseACommit(RelayedStore store) throws SQLException {
        store.insert("lost");
        store.execute("UPDATE nokv.store SET batch = batch - 1");
        assertFails(FailureCode.OVERLOADED, () -> store.runner.latest().get(key("uncached")));
        store.reopen();
    }

    @Test
    void anExclusiveServerRecordsALoss() throws SQLException {
        try (RelayedStore store = new RelayedStore(InstalledPostgres.shared())) {
            assertFalse(store.kv.hasRecordedLoss());
            loseACommit(store);
            assertTrue(store.kv.hasRecordedLoss());
            assertFalse(store.kv.isMigrated());
            assertEquals(1, store.count(FACTS));
            store.kv.clearLoss();
            assertFalse(store.kv.hasRecordedLoss());
        }
    }

    @Test
    void anActiveServerRecordsALoss() {
        try (SharedStores stores = new SharedStores(1, new ManualClock())) {
            SharedPostgresTxnRunner runner = stores.get(0).runner();
            try (Txn txn = runner.begin()) {
                txn.put(key("lost"), new byte[1]);
                txn.commit();
            }
            stores.execute("UPDATE nokv.writers SET batch = 0, version = 0, logged = 0");
            assertFails(FailureCode.OVERLOADED, runner::readVersion);
            runner.close();
            assertEquals(1, stores.count(FACTS));
        }
    }

    @Test
    void theMigrationConvertsAllFactsOrNone() throws SQLException {
        try (RelayedStore store = new RelayedStore(InstalledPostgres.shared())) {
            store.execute("DROP TABLE nokv.facts; UPDATE nokv.store SET format = 8;"
                    + " INSERT INTO nokv.claims VALUES ('old', 0, '9999-01-01'), ('lost', 0, '9999-01-01');"
                    + " ALTER TABLE nokv.store ADD CONSTRAINT interruption CHECK (format = 8)");
            assertThrows(NokvException.class, store::reopen);
            assertEquals(2, store.count(CLAIMS));
            assertEquals(0, store.count(TABLES));

            store.execute("ALTER TABLE nokv.store DROP CONSTRAINT interruption");
            store.reopen();
            assertEquals(9, store.kv.activeFormat());
            assertTrue(store.kv.hasRecordedLoss() && store.kv.isMigrated());
            assertEquals(0, store.count(CLAIMS));
            assertEquals(2, store.count(FACTS));
            store.kv.clearLoss();
            assertFalse(store.kv.hasRecordedLoss());
            assertTrue(store.kv.isMigrated());
        }
    }
}
