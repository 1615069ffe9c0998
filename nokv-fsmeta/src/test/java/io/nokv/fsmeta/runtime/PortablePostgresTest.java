package io.nokv.fsmeta.runtime;

import static io.nokv.fsmeta.runtime.RelayedStore.assertFails;
import static io.nokv.fsmeta.runtime.RelayedStore.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.kv.KvOptions;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.gc.HeldBytes;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.kv.postgres.SharedOptions;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.kv.staged.StagedCommit;
import io.nokv.kv.store.WriteSet;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store on a PostgreSQL server that imitates the known limits of CockroachDB and YugabyteDB. Neither of those runs here. */
@Tag(Tier.SYSTEM)
final class PortablePostgresTest {
    private static final Pattern MISSING = Pattern.compile("int8send|pg_column_size|ALTER TABLE");
    private static final Pattern CHANGE = Pattern.compile("(?:INSERT INTO|UPDATE|DELETE FROM) (nokv\\.\\w+)");
    private static final Pattern WRITING_CTE = Pattern.compile("AS \\((?:INSERT|UPDATE|DELETE)");

    private final InstalledPostgres postgres = InstalledPostgres.shared();
    private final PostgresAddress database = postgres.database();
    private final PostgresRelay relay = new PostgresRelay(postgres.port());
    private final ManualClock clock = new ManualClock();
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final Ports ports = new Ports(clock, new SystemEntropy(), scheduler, null);
    private final List<String> rejected = new CopyOnWriteArrayList<>();

    PortablePostgresTest() {
        relay.rewrite("TABLESAMPLE", "NO SUCH CLAUSE");
        relay.rewrite("current_setting('crdb_version', true)", "'CockroachDB'");
        relay.rewrite("current_setting('enable_bitmapscan', true)", "current_setting('rejected_setting')");
        relay.rewrite(sql -> {
            List<String> changed = CHANGE.matcher(sql).results().map(match -> match.group(1)).toList();
            if (MISSING.matcher(sql).find() || changed.stream().distinct().count() < changed.size()
                    || WRITING_CTE.matcher(sql).results().count() > sql.split("RETURNING", -1).length - 1) {
                rejected.add(sql);
            }
            return sql;
        });
    }

    @AfterEach
    void close() {
        relay.close();
        scheduler.close();
        assertEquals(List.of(), rejected);
    }

    private long count(String table) {
        return postgres.count(database.database(), "SELECT count(*) FROM nokv." + table);
    }

    private static long commit(KvTxnRunner runner, Consumer<Txn> changes) {
        try (Txn txn = runner.begin()) {
            changes.accept(txn);
            return assertInstanceOf(CommitOutcome.Committed.class, txn.commit()).version();
        }
    }

    @Test
    void aNewStoreCommitsSamplesAndCollectsWithPortableStatements() {
        PostgresKv kv = PostgresKv.open(relay.address(database), null, 0, "a test", KvOptions.defaults(), ports,
                _ -> {});
        Runnable collect = () -> {
            clock.passMillis(KvOptions.defaults().retentionMillis() + 10_000);
            kv.collectGarbage();
        };
        List<Long> kept = new CopyOnWriteArrayList<>();
        try (KvTxnRunner runner = new KvTxnRunner(kv)) {
            runner.history().protect(() -> new NeededVersions(Long.MAX_VALUE, List.copyOf(kept)), () -> Long.MAX_VALUE);
            kept.add(commit(runner, txn -> txn.put(key("a"), new byte[1])));
            commit(runner, txn -> txn.put(key("a"), new byte[2]));
            commit(runner, txn -> txn.delete(key("a")));
            Timestamp read = kv.readVersion();
            StagedCommit large = kv.staging().begin().apply(read);
            assertNull(large.stage(0, List.of(new Mutation.Put(key("b"), new byte[1], 0))));
            assertInstanceOf(CommitAnswer.Committed.class,
                    large.commit(new WriteSet(read, List.of(), null, Topics.NONE)));
            large.close();
            Await.until("the staged rows to be resolved", () -> count("segments") == 0);

            assertEquals(1, kv.sampleKeys(key(""), key("z"), 1).size());
            HeldBytes held = new HeldBytes(new long[]{kept.getFirst()}, new long[0]);
            kv.sample(held);
            assertTrue(held.result().getFirst() > 0);

            collect.run();
            assertEquals(1, runner.viewAt(kept.getFirst()).get(key("a")).length);
            assertEquals(List.of(2L, 1L, 1L), List.of(count("rows"), count("past"), count("leftovers")));
            kept.clear();
            collect.run();
            assertEquals(List.of(1L, 0L, 0L), List.of(count("rows"), count("past"), count("leftovers")));
        }
    }

    private SharedPostgresKv join() {
        return SharedPostgresKv.open(relay.address(database), null,
                new SharedOptions("a test", "127.0.0.1:1", 600_000, null), KvOptions.defaults(), ports, _ -> {});
    }

    @Test
    void anActiveServerRejectsADatabaseThatOnlyReportsReadCommitted() {
        try (KvTxnRunner runner = new SharedPostgresTxnRunner(join())) {
            commit(runner, txn -> txn.put(key("a"), new byte[1]));
        }
        relay.rewrite("LEVEL READ COMMITTED", "LEVEL REPEATABLE READ");
        relay.rewrite("current_setting('transaction_isolation')", "'read committed'");
        String message = assertFails(FailureCode.IO_ERROR, this::join).getMessage();
        assertTrue(message.contains("did not see a later commit"), message);
        assertEquals(List.of(0L, 0L), List.of(count("servers"), count("claims")));
    }
}
