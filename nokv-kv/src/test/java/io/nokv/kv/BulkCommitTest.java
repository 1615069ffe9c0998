package io.nokv.kv;

import static io.nokv.kv.World.committed;
import static io.nokv.kv.World.key;
import static io.nokv.kv.World.put;
import static io.nokv.kv.World.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.ForwardingFile;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.MutationRefusal;
import io.nokv.kv.staged.StagedCommit;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.EngineStats;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The safety conditions of range checks and ingestion on a single server. */
class BulkCommitTest {
    private static final int ROWS = 240;
    private static final int ROWS_PER_REQUEST = 40;
    /** Segments of two keys, and ingestions from 64 rows on. */
    private static final KvOptions OPTIONS = KvOptions.defaults().withBufferedWrites(128).withDeadRunRows(4);
    private static final EngineOptions ENGINE = EngineOptions.defaults().withWalSegmentBytes(256 << 10);

    private static World world() {
        return new World(1, OPTIONS, ENGINE, null);
    }

    private static String name(int row) {
        return "k" + (1_000 + row);
    }

    /** Some values are too long for a version record. */
    private static String value(int row) {
        return ("v" + row).repeat(row % 50 == 7 ? 600 : 1);
    }

    private static List<Mutation> all(IntFunction<Mutation> mutation) {
        return IntStream.range(0, ROWS).mapToObj(mutation).toList();
    }

    private static List<Mutation> inserts() {
        return all(row -> new Mutation.Insert(key(name(row)), key(value(row)), 0));
    }

    private static List<String> inserted() {
        return IntStream.range(0, ROWS).mapToObj(row -> name(row) + "=" + value(row)).toList();
    }

    private static List<String> rows(LocalKv kv) {
        return World.rows(kv.readerAt(kv.readVersion()), false);
    }

    /** @param afterStep receives whether the commit has been acknowledged */
    private static Timestamp commitLarge(World world, List<Mutation> mutations, Consumer<Boolean> afterStep) {
        Timestamp readTs = world.kv.readVersion();
        try (StagedCommit large = world.kv.staging().begin().apply(readTs)) {
            for (int from = 0; from < mutations.size(); from += ROWS_PER_REQUEST) {
                assertNull(large.stage(0, mutations.subList(from, from + ROWS_PER_REQUEST)));
                afterStep.accept(false);
            }
            Timestamp commitTs = committed(large.commit(new WriteSet(readTs, List.of(), null, Topics.NONE)));
            afterStep.accept(true);
            return commitTs;
        }
    }

    @Test
    void aRunIsCheckedWithoutPointReadsAndGetsTheVersionOfItsCommit() {
        try (World world = world()) {
            world.commit(put("a", "before"), put("z", "after"));
            long gets = world.kv.engine().stats().reads().gets();
            Timestamp commitTs = commitLarge(world, inserts(), acknowledged -> {
                assertTrue(acknowledged || world.kv.engine().stats().reads().gets() == gets);
            });
            world.kv.awaitBackground();
            EngineStats stats = world.kv.engine().stats();
            assertEquals(2, stats.transfers().ingests(), "the bodies and the versions");
            assertEquals(0, world.kv.segments());
            assertEquals(List.of("a=before", "z=after"), World.rows(world.kv.readerAt(commitTs.previous()), false));
            assertEquals(inserted(), rows(world.kv).subList(1, ROWS + 1));
            assertEquals(commitTs, world.latest().get(key(name(7))).commitTs());
            world.losePower();
            assertEquals(0, world.kv.segments());
        }
    }

    @Test
    void everyUsedKeyWithinARunIsFound() {
        try (World world = world()) {
            for (int row = 0; row < ROWS; row += 17) {
                byte[] used = key("r" + row + name(row));
                String prefix = "r" + row;
                List<Mutation> run = all(each -> new Mutation.Insert(key(prefix + name(each)), key("new"), 0));
                Timestamp readTs = world.kv.readVersion();
                world.commit(new Mutation.Put(used, key("old"), 0));
                assertEquals(text(used), text(assertInstanceOf(MutationRefusal.AlreadyExists.class,
                        refusal(world.kv.commit(world.kv.readVersion(), run, null))).key()));
                // A deletion counts as use, because it conflicts with an earlier reader.
                world.commit(new Mutation.Delete(used));
                world.kv.engine().flush();
                assertInstanceOf(MutationRefusal.Conflict.class, refusal(world.kv.commit(readTs, run, null)));
                try (StagedCommit large = world.kv.staging().begin().apply(readTs)) {
                    assertInstanceOf(MutationRefusal.Conflict.class, refusal(large.stage(0, run)));
                }
                committed(world.kv.commit(world.kv.readVersion(), run, null));
            }
        }
    }

    private static MutationRefusal refusal(CommitAnswer answer) {
        return assertInstanceOf(CommitAnswer.Refused.class, answer).why();
    }

    @Test
    void aSegmentLocksItsKeysBeforeTheEngineHasIt() {
        try (World world = world()) {
            Timestamp readTs = world.kv.readVersion();
            commitLarge(world, inserts(), acknowledged -> {
                try (StagedCommit other = world.kv.staging().begin().apply(readTs)) {
                    assertEquals(acknowledged ? CommitAnswer.Refused.class : CommitAnswer.Busy.class,
                            other.stage(0, inserts().subList(0, ROWS_PER_REQUEST)).getClass());
                }
            });
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aRunWaitsForAWriterThatHoldsTheLatchOfOneOfItsKeys() {
        try (World world = world()) {
            Timestamp readTs = world.kv.readVersion();
            CompletableFuture<CommitAnswer> staged = new CompletableFuture<>();
            AtomicBoolean first = new AtomicBoolean(true);
            // The subscriber runs after the small commit's validation, and before the engine shows its row.
            world.kv.writtenKeys().subscribe((_, _) -> {
                if (first.getAndSet(false)) {
                    Thread large = Thread.ofPlatform().start(() -> {
                        try (StagedCommit commit = world.kv.staging().begin().apply(readTs)) {
                            staged.complete(commit.stage(0, inserts()));
                        }
                    });
                    Await.until("the large transaction waits or ends",
                            () -> !large.isAlive() || large.getState() == Thread.State.WAITING);
                }
            });
            world.commit(put(name(100), "small"));
            assertInstanceOf(MutationRefusal.AlreadyExists.class, refusal(staged.join()));
        }
    }

    /** Runs {@code action} in the background task, after it has read all segments and before it ingests their versions. */
    private static void beforeIngestion(World world, Runnable action) {
        AtomicBoolean first = new AtomicBoolean(true);
        world.kv.writtenKeys().subscribe((key, _) -> {
            if (text(key).equals(name(0)) && first.getAndSet(false)) {
                action.run();
            }
        });
    }

    @Test
    void rowsThatWereDeletedDuringTheIngestionStayDeleted() {
        try (World world = world()) {
            CompletableFuture<List<String>> seen = new CompletableFuture<>();
            beforeIngestion(world, () -> {
                seen.complete(rows(world.kv));
                // The writer resolves all segments through the log. Garbage collection would then remove the rows with their deletions.
                committed(world.kv.commit(world.kv.readVersion(), all(row -> new Mutation.Delete(key(name(row)))),
                        null));
                world.pass(2 * OPTIONS.retentionMillis());
                world.kv.collectGarbage();
            });
            commitLarge(world, inserts(), _ -> {});
            assertEquals(inserted(), seen.join());
            world.kv.awaitBackground();
            assertEquals(2, world.kv.engine().stats().transfers().ingests());
            assertEquals(List.of(), rows(world.kv));
            assertNull(world.get(name(7)));
            world.kv.collectGarbage();
            assertEquals(List.of(), rows(world.kv));
        }
    }

    @Test
    void theCachesLearnOfIngestedRows() {
        try (World world = world()) {
            world.commit(put("a", "edge"), put("z", "edge"));
            world.commit(all(row -> new Mutation.Delete(key(name(row)))).toArray(Mutation[]::new));
            // A scan skips deleted rows only after it has met some, so these stay deleted.
            world.commit(all(row -> new Mutation.Delete(key("b" + row))).toArray(Mutation[]::new));
            // This scan teaches the store to skip the deleted rows.
            assertEquals(2, rows(world.kv).size());
            Set<String> reported = ConcurrentHashMap.newKeySet();
            world.kv.writtenKeys().subscribe((key, version) -> reported.add(text(key) + "@" + version));
            Timestamp commitTs = commitLarge(world, inserts(), _ -> {});
            world.kv.awaitBackground();
            assertEquals(ROWS + 2, rows(world.kv).size());
            for (int row = 0; row < ROWS; row++) {
                assertTrue(reported.contains(name(row) + "@" + commitTs.value()), name(row));
            }
        }
    }

    @Test
    void aBackupAfterAnyStepHasAllRowsOrNone() {
        try (World world = world()) {
            List<Boolean> acknowledged = new ArrayList<>();
            Consumer<Boolean> backUp = isCommitted -> {
                world.kv.engine().checkpoint("backup" + acknowledged.size());
                acknowledged.add(isCommitted);
            };
            beforeIngestion(world, () -> backUp.accept(true));
            commitLarge(world, inserts(), backUp);
            world.kv.awaitBackground();
            backUp.accept(true);
            assertEquals(ROWS / ROWS_PER_REQUEST + 3, acknowledged.size());
            Ports ports = world.kv.staging().ports();
            for (int i = 0; i < acknowledged.size(); i++) {
                try (LocalKv restored = LocalKv.open("backup" + i, ENGINE, OPTIONS, ports)) {
                    restored.awaitBackground();
                    assertEquals(0, restored.segments());
                    assertEquals(acknowledged.get(i) ? inserted() : List.of(), rows(restored), "backup " + i);
                }
            }
        }
    }

    enum Fault {
        KILL, POWER_CUT, FULL_DISK
    }

    @ParameterizedTest
    @EnumSource
    void aFaultBeforeAnyFileOperationLeavesAllRowsOrNone(Fault fault) {
        int step = 0;
        while (failsBefore(fault, step)) {
            step++;
        }
        assertTrue(step > 20, step + " operations");
    }

    /** Returns false if the commit and its resolution have ended before that operation. */
    private static boolean failsBefore(Fault fault, int step) {
        AtomicInteger left = new AtomicInteger(Integer.MAX_VALUE);
        try (World world = new World(step, OPTIONS, ENGINE, disk -> new FailingVfs(disk, left, fault))) {
            left.set(step);
            AtomicBoolean acknowledged = new AtomicBoolean();
            boolean isUnknown = false;
            try {
                commitLarge(world, inserts(), acknowledged::set);
            } catch (NokvException e) {
                isUnknown = e.code() == FailureCode.UNKNOWN_OUTCOME;
            }
            world.kv.awaitBackground();
            String place = fault + " before operation " + step;
            if (fault == Fault.FULL_DISK && acknowledged.get()) {
                assertEquals(inserted(), rows(world.kv), place);
            }
            try {
                world.kv.close();
            } catch (NokvException _) {
                // The disk still fails.
            }
            boolean hasFailed = left.getAndSet(Integer.MAX_VALUE) < 0;
            if (fault == Fault.POWER_CUT) {
                world.losePower();
            } else {
                world.open();
            }
            List<String> found = rows(world.kv);
            assertEquals(acknowledged.get() || (isUnknown && !found.isEmpty()) ? inserted() : List.of(), found, place);
            world.kv.awaitBackground();
            assertEquals(0, world.kv.segments(), place);
            assertEquals(found, rows(world.kv), place);
            world.kv.engine().verify();
            return hasFailed;
        }
    }

    /** A disk on which all changes fail after some number of them. A full disk still syncs and deletes. */
    private static final class FailingVfs extends ForwardingVfs {
        private final AtomicInteger left;
        private final Fault fault;

        FailingVfs(Vfs disk, AtomicInteger left, Fault fault) {
            super(disk);
            this.left = left;
            this.fault = fault;
        }

        private void before(boolean needsSpace) {
            if ((needsSpace || fault != Fault.FULL_DISK) && left.decrementAndGet() < 0) {
                throw new NokvException(fault == Fault.FULL_DISK ? FailureCode.NO_SPACE : FailureCode.IO_ERROR,
                        "simulated " + fault);
            }
        }

        @Override
        public VfsFile open(String path, Mode mode) {
            if (mode != Mode.READ) {
                before(true);
            }
            return super.open(path, mode);
        }

        @Override
        public void rename(String from, String to) {
            before(false);
            super.rename(from, to);
        }

        @Override
        public void delete(String path) {
            before(false);
            super.delete(path);
        }

        @Override
        public void syncDir(String path) {
            before(false);
            super.syncDir(path);
        }

        @Override
        protected VfsFile wrap(VfsFile opened) {
            return new ForwardingFile(opened) {
                @Override
                public int write(long offset, ByteBuffer from) {
                    before(true);
                    return super.write(offset, from);
                }

                @Override
                public void sync() {
                    before(false);
                    super.sync();
                }
            };
        }
    }
}
