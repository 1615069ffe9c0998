package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.runtime.PostgresRelay.Fault;
import io.nokv.fsmeta.runtime.PostgresRelay.Point;
import io.nokv.fsmeta.runtime.PostgresRelay.Timing;
import io.nokv.fsmeta.runtime.SharedStores;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The check of {@link ConcurrentModelTest} on three active servers of one PostgreSQL database. During each run one server loses all contact with
 * the database in the middle of its changes: its connections are cut, as by a kill, or stay open with their locks, as by a freeze.
 * {@code -Dnokv.runs=N} sets the number of runs.
 */
@Tag(Tier.SYSTEM)
class ActiveServersModelTest {
    private static final int SERVERS = 3;

    @Test
    void historiesAreLinearizableWhileAServerIsKilled() throws Exception {
        Replay.run(getClass(), "historiesAreLinearizableWhileAServerIsKilled", entropy -> {
            for (int run = Integer.getInteger("nokv.runs", Tier.size(1, Tier.soak(5, 20))); run > 0; run--) {
                run(entropy);
            }
        });
    }

    private static void run(Entropy entropy) throws Exception {
        AtomicReference<SharedStores> opened = new AtomicReference<>();
        int victim = entropy.nextInt(2);
        Entropy random = new SeededEntropy(entropy.nextLong());
        try (NamespaceUnderTest fs = NamespaceUnderTest.ofServers(ports -> {
            SharedStores stores = new SharedStores(SERVERS, ports.clock());
            opened.set(stores);
            CommitRecorder last = new CommitRecorder(stores.get(2).runner());
            return List.of(new CommitRecorder(stores.get(0).runner(), last),
                    new CommitRecorder(stores.get(1).runner(), last), last);
        })) {
            ConcurrentModelTest.run(fs, entropy, ConcurrentHashMap.newKeySet(), Tier.size(20, 80),
                    shared -> kill(opened.get(), victim, shared, random));
        } finally {
            if (opened.get() != null) {
                opened.get().close();
            }
        }
    }

    private static void kill(SharedStores stores, int victim, ModelClient.Shared shared, Entropy random) {
        SharedStores.Server server = stores.get(victim);
        int before = 20 + random.nextInt(Tier.size(10, 60));
        Await.until("the clients to commit", () -> shared.recorder.commits().size() > before);
        // The model cannot describe half a restore or clone, so the victim is left with single changes.
        ModelClient doomed = new ModelClient(shared, victim, new SeededEntropy(random.nextLong()));
        NamespaceExecutor executor = doomed.namespace;
        doomed.isDoomed = true;
        alone(shared, () -> {
            shared.fs.avoid(victim);
            shared.hasLeader = victim != 0;
            shared.passesTime = victim != 0;
        });
        CountDownLatch dead = new CountDownLatch(1);
        Point point = random.nextInt(4) == 0 ? Point.LOCK : Point.COMMIT;
        Fault fault = Fault.cut(random.nextInt(2) == 0 ? Timing.BEFORE : Timing.SILENT);
        AtomicInteger left = new AtomicInteger(1 + random.nextInt(3));
        server.relay().inject(request -> {
            if (request.point() == point && left.decrementAndGet() == 0) {
                dead.countDown();
            }
            return dead.getCount() == 0 ? fault : null;
        });
        FutureTask<Void> lastChanges = new FutureTask<>(() -> changeUntilKilled(doomed), null);
        Thread.ofVirtual().start(lastChanges);
        Await.until("the kill", () -> dead.getCount() == 0 || lastChanges.isDone());
        stores.evict(server);
        // The server comes back, and must change nothing.
        server.relay().heal();
        server.relay().disconnect();
        assertDoesNotThrow(() -> lastChanges.get());
        assertTrue(server.stopped().join().contains("no longer one of the active servers"));
        executor.close();
        doomed.namespace = shared.fs.node(2);
        int leader = 1 - victim;
        Await.until("a leader", stores.get(leader).kv()::leads);
        alone(shared, () -> {
            shared.namespace = shared.fs.node(leader);
            shared.hasLeader = true;
        });
    }

    private static void changeUntilKilled(ModelClient doomed) {
        assertThrows(ModelClient.Killed.class, () -> {
            while (true) {
                doomed.shared.turns.readLock().lock();
                try {
                    new ModelChanges(doomed).one();
                } finally {
                    doomed.shared.turns.readLock().unlock();
                }
            }
        });
    }

    private static void alone(ModelClient.Shared shared, Runnable action) {
        shared.turns.writeLock().lock();
        try {
            action.run();
        } finally {
            shared.turns.writeLock().unlock();
        }
    }
}
