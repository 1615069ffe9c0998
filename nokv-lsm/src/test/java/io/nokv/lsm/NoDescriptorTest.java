package io.nokv.lsm;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.NoDescriptorException;
import io.nokv.base.vfs.VfsFile;
import io.nokv.lsm.event.EngineEvent;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process without a free file descriptor: the engine rejects writes, loses nothing, and continues when the shortage has passed. */
@Tag(Tier.SYSTEM)
class NoDescriptorTest {
    /** A file system on which opening the files whose path contains {@link #affected} finds no descriptor. */
    private static final class ShortVfs extends ForwardingVfs {
        volatile String affected;

        ShortVfs() {
            super(new MemVfs());
        }

        @Override
        public VfsFile open(String path, Mode mode) {
            String part = affected;
            if (part != null && path.contains(part)) {
                throw new NoDescriptorException(path, "open");
            }
            return super.open(path, mode);
        }
    }

    private final ShortVfs files = new ShortVfs();
    private final ThreadScheduler scheduler = new ThreadScheduler(2);
    private final List<EngineEvent> events = new CopyOnWriteArrayList<>();

    @AfterEach
    void closeScheduler() {
        scheduler.close();
    }

    private Engine open() {
        return Engine.open("db", EngineOptions.tiny().withListener(event -> {
            if (event instanceof EngineEvent.WritesSuspended || event instanceof EngineEvent.WritesResumed) {
                events.add(event);
            }
        }), new Ports(new SystemClock(), new SystemEntropy(), scheduler, files));
    }

    private static byte[] key(int number) {
        return TestWorld.b("key-" + number + "-".repeat(100));
    }

    private static void put(Engine engine, int number) {
        engine.write(new WriteBatch().put(Family.DEFAULT, key(number), key(number)), Durability.FSYNC);
    }

    /** Returns the number of acknowledged writes. */
    private static int writeUntilStopped(Engine engine, CompletableFuture<?> stop) {
        int written = 0;
        while (!stop.isDone()) {
            try {
                put(engine, written);
                written++;
            } catch (NokvException e) {
                assertEquals(FailureCode.OVERLOADED, e.code(), e.toString());
                break;
            }
        }
        return written;
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", ".vlog", ".wal", "MANIFEST", "CURRENT", "db"})
    void writesResumeWhenTheShortageHasPassed(String affected) {
        int written;
        try (Engine engine = open()) {
            files.affected = affected;
            CompletableFuture<Void> stop = new CompletableFuture<>();
            CompletableFuture<Integer> writer = CompletableFuture.supplyAsync(() -> writeUntilStopped(engine, stop),
                    task -> Thread.ofVirtual().start(task));
            Await.until("writes to be suspended", () -> !events.isEmpty() || engine.hasFailed());
            NokvException rejected = assertThrows(NokvException.class, () -> put(engine, -1));
            assertEquals(FailureCode.OVERLOADED, rejected.code(), rejected.toString());
            assertTrue(engine.stats().failure().contains("too many open files"), engine.stats().failure());

            stop.complete(null);
            files.affected = null;
            written = writer.join();
            Await.until("writes to resume", () -> !engine.hasFailed() && !events.isEmpty()
                    && events.getLast() instanceof EngineEvent.WritesResumed);
            put(engine, written++);
            engine.compact(Family.DEFAULT, Range.ALL);
        }
        try (Engine engine = open()) {
            for (int i = 0; i < written; i++) {
                assertArrayEquals(key(i), engine.get(Family.DEFAULT, key(i), null));
            }
            assertNull(engine.get(Family.DEFAULT, key(-1), null));
        }
    }

    @Test
    void neitherClosingNorOpeningWaitsForADescriptor() {
        try (Engine engine = open()) {
            files.affected = ".sst";
            for (int i = 0; i < 30; i++) {
                put(engine, i);
                if (engine.stats().memtables().waiting() > 0) {
                    break;
                }
            }
            Await.until("the flush to wait", engine::hasFailed);
        }
        files.affected = "MANIFEST";
        assertThrows(NoDescriptorException.class, this::open);
        files.affected = null;
        try (Engine engine = open()) {
            assertArrayEquals(key(0), engine.get(Family.DEFAULT, key(0), null));
        }
    }
}
