package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ClaimedChanges;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.View;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The claims and the progress of a journal's consumers. */
class ConsumersTest {
    private static final String NAME = "c";

    /** Starts a journal with a consumer of the directory /in, and returns that directory. */
    private static long consume(NamespaceUnderTest fs, long maxBytes) {
        long in = fs.mkdir(ROOT, "in");
        fs.namespace().journals().set(MOUNT, 0, maxBytes);
        fs.namespace().journals().createConsumer(MOUNT, NAME, in, 0, false);
        return in;
    }

    private static ClaimedChanges claim(NamespaceUnderTest fs, int limit, String reader) {
        return fs.namespace().journals().claim(MOUNT, NAME, new ChangeClaim(limit, 30_000, 0, reader));
    }

    private static List<String> shown(List<JournalEntry> changes) {
        return changes.stream().map(JournalTest::show).toList();
    }

    private static Reason finish(NamespaceUnderTest fs, List<Long> ids) {
        return refusal(() -> fs.namespace().transact(List.of(new FinishChanges(MOUNT, NAME, ids)), null));
    }

    private static JournalConsumer state(NamespaceUnderTest fs) {
        return fs.namespace().journals().consumers(MOUNT).getFirst();
    }

    /** Waits until the leader has folded the finished claims into the consumer's row, so that only {@code left} claims remain. */
    private static void awaitClaims(NamespaceUnderTest fs, int left) {
        Await.until(left + " claims remain", () -> {
            fs.clock.passMillis(500);
            int claims = 0;
            try (View.Rows rows = fs.runner.latest().scan(JournalKeys.all(1), Bytes.prefixEnd(JournalKeys.all(1)),
                    false)) {
                while (rows.next()) {
                    claims += ((RowKey.Journal) RowKey.parse(rows.key())).part() == 'm' ? 1 : 0;
                }
            }
            return claims == left;
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM)
    void eachChangeHasExactlyOneResult(Deployment deployment) throws Exception {
        int files = Tier.size(80, 2_000);
        Replay.run(ConsumersTest.class, "eachChangeHasExactlyOneResult", entropy -> {
            try (NamespaceUnderTest fs = deployment.open(); ExecutorService threads = Executors.newCachedThreadPool()) {
                connectRowLocks(fs, deployment);
                long in = consume(fs, 0);
                long out = fs.mkdir(ROOT, "out");
                long seed = entropy.nextLong();
                Future<?> workers = threads.submit(() -> {
                    runWorkers(fs, seed, out, results -> results >= files);
                    return null;
                });
                List<String> inodes = IntStream.range(0, files).mapToObj(i -> "" + fs.file(in, "f" + i)).sorted()
                        .toList();
                workers.get();
                assertEquals(inodes, results(fs, out));
                assertEquals(0, state(fs).position());
                awaitClaims(fs, 0);
            }
        });
    }

    static void connectRowLocks(NamespaceUnderTest fs, Deployment deployment) {
        if (deployment == Deployment.SEVERAL_EXECUTORS) {
            IntStream.range(0, 3).forEach(i -> fs.node(i).rowLocks()
                    .connect(request -> fs.node(fs.spread.leader(RowLocks.leaderKey())).rowLocks().serve(request)));
        }
    }

    /**
     * Runs workers that create a file in {@code out} for each change, and often give up.
     *
     * @param isDone receives the number of committed results
     */
    static void runWorkers(NamespaceUnderTest fs, long seed, long out, IntPredicate isDone) throws Exception {
        // The leader of the row locks grants none in its first two seconds.
        fs.clock.passMillis(2_000);
        AtomicInteger results = new AtomicInteger();
        AtomicLong names = new AtomicLong();
        // The name of a result is unique, so only the claim can prevent a second one.
        Function<JournalEntry, Mutation> result = change -> new Mutation.Create(MOUNT, out,
                FileName.of(change.inode() + "-" + names.incrementAndGet()), NewInode.file(0644));
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> workers = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                Random random = new Random(seed + i);
                workers.add(threads.submit(() -> Await.until("all changes have results", () -> {
                    fs.clock.passMillis(20);
                    return isDone.test(results.addAndGet(random.nextBoolean()
                            ? workInTransaction(fs, random, result)
                            : workWithLease(fs, random, result)));
                })));
            }
            for (Future<?> worker : workers) {
                worker.get();
            }
        }
    }

    /** Returns the inode of each result, in order. */
    static List<String> results(NamespaceUnderTest fs, long out) {
        return fs.namespace().readDir(MOUNT, out, null, Namespace.MAX_PAGE, 0).items().stream()
                .map(item -> item.name().toString().replaceAll("-.*", "")).sorted().toList();
    }

    private static int workInTransaction(NamespaceUnderTest fs, Random random,
            Function<JournalEntry, Mutation> result) {
        try (NamespaceTxn txn = fs.namespace().begin()) {
            List<JournalEntry> changes = txn.claimChanges(MOUNT, NAME, 1 + random.nextInt(5));
            txn.applyAll(changes.stream().map(result).toList());
            if (random.nextInt(4) == 0) {
                return 0;
            }
            Reason failure = refusal(txn::commit);
            assertTrue(failure == null || failure == Reason.CONFLICT, () -> "" + failure);
            return failure == null ? changes.size() : 0;
        }
    }

    /** The leases are so short that other workers often take the same changes. */
    private static int workWithLease(NamespaceUnderTest fs, Random random, Function<JournalEntry, Mutation> result) {
        ClaimedChanges claimed = fs.namespace().journals().claim(MOUNT, NAME,
                new ChangeClaim(1 + random.nextInt(5), 1, 0, ""));
        if (claimed.changes().isEmpty() || random.nextInt(4) == 0) {
            return 0;
        }
        List<Operation> steps = new ArrayList<>(claimed.changes().stream().map(result).toList());
        steps.add(new FinishChanges(MOUNT, NAME, claimed.ids()));
        Reason failure = refusal(() -> fs.namespace().transact(steps, null));
        assertTrue(failure == null || failure == Reason.CONDITION_FAILED, () -> "" + failure);
        return failure == null ? claimed.changes().size() : 0;
    }

    @Test
    @Tag(Tier.SYSTEM)
    void thePositionIsTheOldestUnfinishedChange() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            long in = consume(fs, 0);
            List.of("a", "b", "c").forEach(name -> fs.file(in, name));
            fs.file(ROOT, "outside");
            fs.rename(in, "c", ROOT, "c");
            try (NamespaceTxn slow = fs.namespace().begin()) {
                List<JournalEntry> first = slow.claimChanges(MOUNT, NAME, 1);
                ClaimedChanges rest = claim(fs, 10, "");
                assertEquals(List.of("CREATE /in/b", "CREATE /in/c", "RENAME /in/c /c"), shown(rest.changes()));
                assertNull(finish(fs, rest.ids()));
                awaitClaims(fs, 0);
                assertEquals(first.getFirst().id(), state(fs).position());
                assertTrue(state(fs).lagMillis() > 0);
                assertEquals(Reason.CONDITION_FAILED, finish(fs, rest.ids()));
            }
            fs.reopen();
            ClaimedChanges again = claim(fs, 10, "");
            assertEquals(List.of("CREATE /in/a"), shown(again.changes()));
            assertEquals(List.of(), claim(fs, 10, "").changes());
            fs.namespace().journals().release(MOUNT, NAME, again.ids(), "");
            assertEquals(again.ids(), claim(fs, 10, "").ids());
            assertNull(finish(fs, again.ids()));
            assertEquals(List.of(0L, 0L), List.of(state(fs).position(), state(fs).lagMillis()));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aTransactionThatMissedAFinishCannotCommitAfterItsClaimIsDeleted() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            fs.file(consume(fs, 0), "a");
            try (NamespaceTxn late = fs.namespace().begin()) {
                assertNull(finish(fs, List.of(late.claimChanges(MOUNT, NAME, 1).getFirst().id())));
                awaitClaims(fs, 0);
                assertEquals(Reason.CONFLICT, refusal(late::commit));
            }
        }
    }

    @Test
    void oneReaderAtATimeReceivesTheOldestChanges() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            long in = consume(fs, 0);
            List.of("a", "b").forEach(name -> fs.file(in, name));
            ClaimedChanges first = claim(fs, 1, "one");
            assertEquals(first.ids(), claim(fs, 1, "one").ids());
            assertEquals(new ClaimedChanges(List.of(), "one"), claim(fs, 1, "two"));
            assertEquals(new ClaimedChanges(List.of(), "one"), claim(fs, 1, ""));
            assertNull(finish(fs, first.ids()));
            fs.clock.passMillis(30_001);
            assertEquals(List.of("CREATE /in/b"), shown(claim(fs, 5, "two").changes()));
            assertEquals("two", claim(fs, 1, "one").activeReader());
            fs.namespace().journals().release(MOUNT, NAME, List.of(), "two");
            assertEquals(List.of("CREATE /in/b"), shown(claim(fs, 5, "one").changes()));
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void onlyAConsumerWithALostChangeExpires() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            long in = consume(fs, 1_000);
            Journals journals = fs.namespace().journals();
            long start = journals.createConsumer(MOUNT, "quiet", fs.mkdir(ROOT, "quiet"), 0, false).afterVersion();
            for (int i = 0; i < 30; i++) {
                fs.file(in, "f" + i);
                journals.find(MOUNT);
            }
            Await.until("the journal is trimmed", () -> journals.find(MOUNT).bytes() <= 1_000);
            assertTrue(state(fs).expired());
            assertEquals(Reason.WATCH_EXPIRED, refusal(() -> claim(fs, 1, "")));
            assertEquals(Reason.WATCH_EXPIRED, refusal(() -> claim(fs, 1, "reader")));
            assertFalse(journals.consumers(MOUNT).getLast().expired());
            assertEquals(List.of(), journals.claim(MOUNT, "quiet", ChangeClaim.of(1)).changes());
            assertEquals(Reason.WATCH_EXPIRED, refusal(() -> journals.createConsumer(MOUNT, "late", in, start, false)));
            journals.dropConsumer(MOUNT, NAME);
            journals.createConsumer(MOUNT, NAME, in, JournalConsumer.FROM_OLDEST, false);
            assertEquals(journals.find(MOUNT).changes(), claim(fs, 100, "").changes().size());
            journals.dropConsumer(MOUNT, NAME);
            awaitClaims(fs, 0);
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theLagIncludesTheCommitsThatAStalledJournalLacks() {
        try (NamespaceUnderTest fs = NamespaceUnderTest.spread(TestStore.KV::open, 2)) {
            long in = consume(fs, 0);
            // Node 0 leads the mount, so nothing is resolved while it is down.
            fs.node(0).close();
            fs.avoid(0);
            fs.file(in, "a");
            fs.clock.passMillis(60_000);
            CompletableFuture<JournalConsumer> state = CompletableFuture.supplyAsync(() -> state(fs));
            Await.until("the wait for the journal has ended", () -> {
                fs.clock.passMillis(500);
                return state.isDone();
            });
            assertTrue(state.join().lagMillis() >= 50_000, state.join()::toString);
            fs.crash(0);
        }
    }

    @Test
    void invalidRequestsAreRejected() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            long in = consume(fs, 0);
            Journals journals = fs.namespace().journals();
            long outside = fs.file(ROOT, "outside");
            assertEquals(Reason.NOT_FOUND,
                    finish(fs, List.of(journals.read(MOUNT, JournalQuery.ALL, 1).getFirst().id())));
            assertEquals(Reason.NOT_FOUND, finish(fs, List.of(Long.MAX_VALUE)));
            assertEquals(Reason.INVALID_ARGUMENT, finish(fs, List.of(0L)));
            assertEquals(Reason.INVALID_ARGUMENT, finish(fs, List.of()));
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> claim(fs, 0, "")));
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> journals.set(MOUNT, -1, 0)));
            assertEquals(Reason.NOT_FOUND, refusal(() -> journals.claim(MOUNT, "x".repeat(9_000), ChangeClaim.of(1))));
            assertEquals(Reason.ALREADY_EXISTS, refusal(() -> journals.createConsumer(MOUNT, NAME, in, 0, false)));
            assertEquals(Reason.INVALID_NAME, refusal(() -> journals.createConsumer(MOUNT, "a/b", in, 0, false)));
            assertEquals(Reason.NOT_A_DIRECTORY, refusal(() -> journals.createConsumer(MOUNT, "d", outside, 0, false)));
            assertEquals(Reason.VERSION_IN_FUTURE,
                    refusal(() -> journals.createConsumer(MOUNT, "d", in, Long.MAX_VALUE, false)));
            assertEquals(List.of(),
                    journals.read(MOUNT, JournalQuery.ALL.withAfterId(Long.MAX_VALUE).withPathPrefix(new byte[9_000]),
                            1));
            assertEquals(List.of(), journals.read(MOUNT, JournalQuery.ALL.withPathPrefix(new byte[9_000]), 1));
        }
    }
}
