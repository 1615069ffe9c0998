package io.nokv.cluster.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.layout.WriteRecord.Kind;
import io.nokv.kv.mvcc.VersionReader;
import io.nokv.kv.replica.NewRegions;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.vfs.MemVfs;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The files of a stopped node have three shared locks on one counter. Two of their transactions have committed. */
class SharedLockRecoveryTest {
    private static final byte[] COUNTER = {'n'};
    private static final byte[] PRIMARY = {'p'};

    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final Engine engine = Engine.open("db", LocalKv.optionsOf(EngineOptions.defaults(), new VersionFilter()),
            new Ports(new ManualClock(), new SystemEntropy(), scheduler, new MemVfs()));

    @BeforeEach
    void storeLocks() {
        WriteBatch batch = new WriteBatch();
        put(batch, COUNTER, 1, 2);
        put(batch, PRIMARY, 10, 21);
        put(batch, PRIMARY, 12, 20);
        lock(batch, 10, 1);
        lock(batch, 11, 10);
        lock(batch, 12, 100);
        engine.write(batch, Durability.FSYNC);
    }

    @AfterEach
    void close() {
        engine.close();
        scheduler.close();
    }

    private static void put(WriteBatch batch, byte[] key, long start, long commit) {
        Timestamp commitTs = new Timestamp(commit);
        batch.put(Family.WRITE, VersionedKey.at(key, commitTs),
                new WriteRecord(Kind.PUT, commitTs, new Timestamp(start),
                        0, commitTs, false, new CounterRecord(Bytes.EMPTY, 0).encode()).encode());
    }

    private static void lock(WriteBatch batch, long start, long amount) {
        LockRecord lock = LockRecord.shared(Kind.ADD, PRIMARY, new Timestamp(start), new Timestamp(start),
                List.of(CounterRecord.Delta.add(0, amount)));
        batch.put(Family.LOCK, lock.keyAt(COUNTER), lock.encode());
    }

    private void assertValuesFromVersion19(Long... expected) {
        assertEquals(List.of(expected), LongStream.range(19, 22).mapToObj(version -> CounterRecord
                .decode(new VersionReader(engine).versionAt(COUNTER, new Timestamp(version)).value()).slot(0))
                .toList());
        try (Cursor locks = engine.cursor(Family.LOCK, Range.ALL, null)) {
            locks.seekToFirst();
            assertFalse(locks.isValid());
        }
    }

    @Test
    void aDetachedCopyHasEveryCommittedDelta() {
        ReplicaCopy.detach(engine, false);
        assertValuesFromVersion19(0L, 100L, 101L);
    }

    @Test
    void aRecoveryRollsAllOfThemBack() {
        NewRegions.rollBackLocks(engine);
        assertValuesFromVersion19(0L, 0L, 0L);
    }
}
