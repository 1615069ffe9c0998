package io.nokv.fsmeta.runtime;

import static io.nokv.fsmeta.runtime.RelayedStore.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Topics;
import io.nokv.fsmeta.grpc.Gate;
import io.nokv.fsmeta.runtime.PostgresRelay.Fault;
import io.nokv.fsmeta.runtime.PostgresRelay.Point;
import io.nokv.fsmeta.runtime.PostgresRelay.Request;
import io.nokv.fsmeta.runtime.PostgresRelay.Timing;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.WriteSet;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests stay below the size limits of the database, and an oversized transaction fails alone. */
@Tag(Tier.SYSTEM)
class PostgresBatchSizeTest {
    private static final int MIB = 1 << 20;

    private final RelayedStore store = new RelayedStore(InstalledPostgres.shared());

    @AfterEach
    void close() {
        store.close();
    }

    /** Commits values of the given sizes while an earlier commit is held up, so that they share batches. Returns the failures by size. */
    private Map<Integer, FailureCode> commitTogether(List<Integer> sizes, Function<Request, Fault> faults)
            throws InterruptedException {
        Gate gate = new Gate();
        store.relay.inject(request -> {
            if (request.point() == Point.COMMIT && gate.entered() == 0) {
                gate.pass();
            }
            return faults.apply(request);
        });
        Map<Integer, FailureCode> failures = new ConcurrentHashMap<>();
        List<Thread> writers = new ArrayList<>();
        writers.add(Thread.ofPlatform().start(() -> store.insert("first" + store.acknowledged.size())));
        gate.awaitEntered(1);
        for (int size : sizes) {
            String name = store.acknowledged.size() + "/" + writers.size();
            writers.add(Thread.ofPlatform().start(() -> {
                try {
                    store.insert(name, size);
                } catch (NokvException e) {
                    failures.put(size, e.code());
                }
            }));
        }
        Await.until("the commits to queue", () -> writers.stream()
                .allMatch(writer -> writer.getState() == Thread.State.WAITING || !writer.isAlive()));
        gate.open(1);
        for (Thread writer : writers) {
            writer.join();
        }
        return failures;
    }

    @Test
    void onlyTheOversizedTransactionFails() throws InterruptedException {
        List<Fault> rejections = List.of(Fault.fatal(Timing.BEFORE, "08P01"), Fault.error(Timing.BEFORE, "53200"),
                Fault.error(Timing.BEFORE, "54000"),
                new Fault(Timing.BEFORE, "XXUUU", false, "command is too large: 2 bytes (max: 1)"));
        for (Fault rejection : rejections) {
            int before = store.acknowledged.size();
            assertEquals(Map.of(MIB, FailureCode.TOO_LARGE),
                    commitTogether(List.of(10, 600_000, MIB, 600_000, 10),
                            request -> request.bytes() > MIB ? rejection : null),
                    rejection::toString);
            assertEquals(before + 5, store.acknowledged.size());
        }
        store.assertConsistent();
    }

    @Test
    void aDatabaseThatHangsUpOnALargeCommitBlocksNobody() throws InterruptedException {
        assertEquals(Map.of(MIB, FailureCode.OVERLOADED), commitTogether(List.of(10, MIB, 10),
                request -> request.bytes() > MIB ? Fault.cut(Timing.BEFORE) : null));
        store.assertConsistent();
    }

    @Test
    void batchesAreBoundedByBytes() throws InterruptedException {
        AtomicInteger largest = new AtomicInteger();
        assertEquals(Map.of(), commitTogether(IntStream.range(0, 10).mapToObj(_ -> MIB).toList(), request -> {
            largest.accumulateAndGet(request.bytes(), Math::max);
            return null;
        }));
        assertTrue(largest.get() > 2 * MIB && largest.get() < 4 * MIB, largest::toString);
        store.assertConsistent();
    }

    @Test
    void aReadOfManyKeysIsSplit() {
        store.insert("1");
        store.reopen();
        store.relay.inject(request -> request.bytes() > MIB ? Fault.fatal(Timing.BEFORE, "08P01") : null);
        List<byte[]> keys = IntStream.range(0, 3_000)
                .mapToObj(i -> RelayedStore.key(i == 1 ? "1" : "0".repeat(1_000) + i)).toList();
        assertEquals(1, store.runner.latest().multiGet(keys).stream().filter(Objects::nonNull).count());
    }

    @Test
    void aTransactionAboveTheFixedLimitIsNotSent() {
        byte[] value = new byte[MIB];
        List<Mutation> puts = IntStream.range(0, 257)
                .<Mutation>mapToObj(i -> new Mutation.Put(RelayedStore.key("big" + i), value, 0)).toList();
        assertFails(FailureCode.TOO_LARGE,
                () -> store.kv.commit(new WriteSet(store.kv.readVersion(), puts, null, Topics.NONE), null));
        store.insert("next");
        store.assertConsistent();
    }
}
