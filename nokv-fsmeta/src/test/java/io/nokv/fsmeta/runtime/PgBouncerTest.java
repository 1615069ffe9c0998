package io.nokv.fsmeta.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.kv.postgres.SharedOptions;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store behind PgBouncer with transaction pooling. */
@Tag(Tier.SYSTEM)
class PgBouncerTest {
    private final InstalledPostgres postgres = InstalledPostgres.shared();

    @TempDir
    private Path directory;

    @Test
    void activeServersCommitThroughThePool() throws Exception {
        PgBouncer pooler = PgBouncer.start(postgres, directory, 6);
        PostgresAddress address = PostgresAddress
                .parse("postgresql://postgres@127.0.0.1:" + pooler.port() + "/" + postgres.database().database());
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                TxnRunner one = join(address, scheduler);
                TxnRunner other = join(address, scheduler)) {
            IntStream.range(0, 20).parallel().forEach(i -> {
                try (Txn txn = (i % 2 == 0 ? one : other).begin()) {
                    txn.put(RelayedStore.key("pooled" + i), new byte[1]);
                    assertInstanceOf(CommitOutcome.Committed.class, txn.commit());
                }
                assertNotNull((i % 2 == 0 ? other : one).latest().get(RelayedStore.key("pooled" + i)));
            });
        } finally {
            pooler.close();
        }
    }

    private static TxnRunner join(PostgresAddress address, ThreadScheduler scheduler) {
        return new SharedPostgresTxnRunner(SharedPostgresKv.open(address, null,
                new SharedOptions("a test", "127.0.0.1:1", 600_000, null), KvOptions.defaults(),
                new Ports(new SystemClock(), new SystemEntropy(), scheduler, null), _ -> {}));
    }

    @Test
    void theStoreWorksAndLeavesNothingInThePooledSession() throws Exception {
        PgBouncer pooler = PgBouncer.start(postgres, directory, 1);
        try (RelayedStore store = new RelayedStore(postgres)) {
            String database = store.database.database();
            store.execute("ALTER DATABASE " + database + " SET synchronous_commit = off");
            store.execute(
                    """
                            CREATE FUNCTION require_settings() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                            ASSERT current_setting('synchronous_commit') = 'on' AND current_setting('enable_seqscan') = 'off';
                            RETURN NEW; END $$;
                            CREATE TRIGGER settings BEFORE INSERT ON nokv.rows FOR EACH ROW EXECUTE FUNCTION require_settings()""");
            store.insert("direct");
            for (int round = 0; round < 2; round++) {
                store.runner.close();
                store.open(PostgresAddress.parse("postgresql://postgres@127.0.0.1:" + pooler.port() + "/" + database));
                IntStream.range(round * 20, round * 20 + 20).parallel().forEach(i -> store.insert("pooled" + i));
            }
            store.clock.passMillis(2 * KvOptions.defaults().retentionMillis());
            store.kv.collectGarbage();
            try (Connection other = DriverManager.getConnection(
                    "jdbc:postgresql://127.0.0.1:" + pooler.port() + "/" + database, "postgres", null);
                    Statement statement = other.createStatement();
                    ResultSet session = statement.executeQuery("SELECT current_setting('enable_seqscan'),"
                            + " current_setting('jit'), current_setting('synchronous_commit'),"
                            + " (SELECT count(*) FROM pg_prepared_statements)")) {
                assertTrue(session.next());
                assertEquals("on on off 0", session.getString(1) + " " + session.getString(2) + " "
                        + session.getString(3) + " " + session.getLong(4));
            }
            store.assertConsistent();
        } finally {
            pooler.close();
        }
    }
}
