package io.nokv.fsmeta.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.kv.postgres.PostgresKv;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.logging.Level;
import java.util.logging.Logger;

/** A store with a row cache behind a {@link PostgresRelay}, and a model of the rows that it has acknowledged. */
final class RelayedStore implements AutoCloseable {
    private static final byte[] COUNTER = "counter".getBytes(UTF_8);
    private static final String PREFIX = "row/";
    /** Thousands of injected errors would each be logged. */
    private static final Logger STORE_LOG = Logger.getLogger(PostgresKv.class.getPackageName());

    final ManualClock clock = new ManualClock();
    final HurriedScheduler scheduler = new HurriedScheduler();
    final PostgresRelay relay;
    final PostgresAddress database;
    final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    /** Receives the reason when the open store stops serving. */
    CompletableFuture<String> stopped;
    PostgresKv kv;
    KvTxnRunner runner;

    private final InstalledPostgres postgres;

    RelayedStore(InstalledPostgres postgres) {
        this(postgres, false);
    }

    /** @param reuses whether other tests use the database afterwards, so that this one must leave no trigger or setting in it */
    RelayedStore(InstalledPostgres postgres, boolean reuses) {
        STORE_LOG.setLevel(Level.SEVERE);
        this.postgres = postgres;
        database = reuses ? postgres.emptyDatabase(this) : postgres.database();
        relay = new PostgresRelay(postgres.port());
        open();
        try (Txn txn = runner.begin()) {
            txn.put(COUNTER, new CounterRecord(new byte[1], 0).encode());
            assertInstanceOf(CommitOutcome.Committed.class, txn.commit());
        }
    }

    void open() {
        open(relay.address(database));
    }

    void open(PostgresAddress address) {
        stopped = new CompletableFuture<>();
        kv = PostgresKv.open(address, null, 1 << 20, "a test", KvOptions.defaults(),
                new Ports(clock, new SystemEntropy(), scheduler, null), stopped::complete);
        kv.protect(DurableHolds.NONE);
        runner = new KvTxnRunner(kv);
    }

    void reopen() {
        runner.close();
        open();
    }

    static byte[] key(String name) {
        return (PREFIX + name).getBytes(UTF_8);
    }

    /** Inserts a row, increments the counter and logs a change, in one transaction. Returns its version. */
    long insert(String name) {
        return insert(name, 1);
    }

    long insert(String name, int valueBytes) {
        try (Txn txn = runner.begin()) {
            txn.insert(key(name), new byte[valueBytes]);
            txn.add(COUNTER, List.of(CounterRecord.Delta.add(0, 1)));
            txn.annotate(new byte[1], 1);
            long version = assertInstanceOf(CommitOutcome.Committed.class, txn.commit()).version();
            acknowledged.add(name);
            return version;
        }
    }

    /** Makes the next call wait for a renewal of the lease. */
    void expireLease() {
        clock.passMillis(6_000);
    }

    /** Returns whether the store serves, after a renewal if one is needed. */
    boolean serves() {
        try {
            kv.requireOpen();
            return true;
        } catch (NokvException e) {
            assertEquals(FailureCode.OVERLOADED, e.code(), e::toString);
            return false;
        }
    }

    /** Runs SQL directly in the database. */
    void execute(String sql) throws SQLException {
        postgres.execute(database.database(), sql);
    }

    long count(String query) {
        return postgres.count(database.database(), query);
    }

    /** Checks that exactly the acknowledged rows exist and that the counter counts them, in the cache and in the database. */
    void assertConsistent() {
        relay.heal();
        assertModel();
        reopen();
        assertModel();
    }

    private void assertModel() {
        View view = runner.latest();
        Set<String> found = new TreeSet<>();
        try (View.Rows rows = view.scan(key(""), Bytes.prefixEnd(key("")), false)) {
            while (rows.next()) {
                found.add(new String(rows.key(), UTF_8).substring(PREFIX.length()));
            }
        }
        assertEquals(acknowledged, found);
        assertEquals(found.size(), CounterRecord.decode(view.get(COUNTER)).slot(0));
    }

    static NokvException assertFails(FailureCode code, Runnable action) {
        NokvException failure = assertThrows(NokvException.class, action::run);
        assertEquals(code, failure.code(), failure::toString);
        return failure;
    }

    @Override
    public void close() {
        relay.heal();
        runner.close();
        relay.close();
        scheduler.close();
        postgres.release(this);
        STORE_LOG.setLevel(null);
    }
}
