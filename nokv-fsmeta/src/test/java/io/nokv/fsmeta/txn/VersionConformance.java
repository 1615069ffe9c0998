package io.nokv.fsmeta.txn;

import static io.nokv.fsmeta.txn.ConformanceRows.assertFails;
import static io.nokv.fsmeta.txn.ConformanceRows.bytes;
import static io.nokv.fsmeta.txn.ConformanceRows.commit;
import static io.nokv.fsmeta.txn.ConformanceRows.put;
import static io.nokv.fsmeta.txn.ConformanceRows.rows;
import static io.nokv.fsmeta.txn.ConformanceRows.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Versions: snapshots, order, retention, observers, life and death of the store. */
public interface VersionConformance {
    StoreUnderTest open();

    @Test
    default void commitVersionsGrowAndAreVisibleAtOnce() {
        try (StoreUnderTest store = open()) {
            long last = 0;
            for (int i = 0; i < 200; i++) {
                long version = put(store.runner(), "a", Integer.toString(i));
                assertTrue(version > last, version + " after " + last);
                assertTrue(store.runner().readVersion() >= version);
                assertEquals(Integer.toString(i), text(store.runner().latest().get(bytes("a"))));
                last = version;
            }
        }
    }

    @Test
    default void aCommitIsNewerThanEveryReadVersionHandedOutBefore() {
        try (StoreUnderTest store = open()) {
            for (int i = 0; i < 50; i++) {
                View before = store.runner().latest();
                assertTrue(put(store.runner(), "k" + i, "v") > before.version());
                assertNull(before.get(bytes("k" + i)));
            }
        }
    }

    @Test
    default void versionsCarryTheWallClock() {
        try (StoreUnderTest store = open()) {
            long first = put(store.runner(), "a", "1");
            store.passMillis(60_000);
            long second = put(store.runner(), "a", "2");
            long passed = (second >>> TxnRunner.LOGICAL_BITS) - (first >>> TxnRunner.LOGICAL_BITS);
            assertTrue(passed >= 60_000 && passed < 70_000, "versions are " + passed + " ms apart");
            long idle = store.runner().readVersion();
            store.passMillis(60_000);
            assertTrue((store.runner().readVersion() >>> TxnRunner.LOGICAL_BITS)
                    - (idle >>> TxnRunner.LOGICAL_BITS) >= 50_000, "an idle store's read version moves with the clock");
        }
    }

    @Test
    default void aViewGivesTheSameAnswersForEver() {
        try (StoreUnderTest store = open()) {
            List<Long> versions = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                versions.add(put(store.runner(), "a", "value " + i));
                put(store.runner(), "row" + i, "x");
            }
            for (int i = 0; i < 20; i++) {
                View view = store.runner().viewAt(versions.get(i));
                assertEquals("value " + i, text(view.get(bytes("a"))));
                assertEquals(versions.get(i), view.versionOf(bytes("a")));
                assertEquals(i, rows(view, "row", "rox", false).size());
                assertEquals(i, rows(view, "row", "rox", true).size());
            }
        }
    }

    @Test
    default void aTransactionReadsOneVersionWhateverOthersDo() {
        try (StoreUnderTest store = open()) {
            put(store.runner(), "a", "1");
            put(store.runner(), "b", "1");
            try (Txn txn = store.runner().begin()) {
                assertEquals("1", text(txn.get(bytes("a"))));
                try (Txn other = store.runner().begin()) {
                    other.put(bytes("a"), bytes("2"));
                    other.put(bytes("b"), bytes("2"));
                    other.put(bytes("c"), bytes("2"));
                    commit(other);
                }
                assertEquals(List.of("a=1", "b=1"), rows(txn, "a", null, false));
                assertEquals("1", text(txn.get(bytes("b"))));
            }
        }
    }

    @Test
    default void aScanOpenedBeforeACommitDoesNotSeeIt() {
        try (StoreUnderTest store = open()) {
            for (int i = 10; i < 60; i++) {
                put(store.runner(), "k" + i, "old");
            }
            try (View.Rows scan = store.runner().latest().scan(bytes("k"), null, false)) {
                assertTrue(scan.next());
                try (Txn txn = store.runner().begin()) {
                    for (int i = 10; i < 60; i++) {
                        txn.put(bytes("k" + i), bytes("new"));
                        txn.put(bytes("k" + i + "x"), bytes("new"));
                    }
                    commit(txn);
                }
                int seen = 1;
                assertEquals("old", text(scan.value()));
                while (scan.next()) {
                    assertEquals("old", text(scan.value()));
                    seen++;
                }
                assertEquals(50, seen);
            }
        }
    }

    @Test
    default void versionsAheadOfTheClockAreRefused() {
        try (StoreUnderTest store = open()) {
            long now = store.runner().readVersion();
            assertFails(FailureCode.INVALID_ARGUMENT,
                    () -> store.runner().viewAt(now + (1_000_000L << TxnRunner.LOGICAL_BITS)));
        }
    }

    @Test
    default void collectedVersionsAreRefusedAndRetainedOnesKept() {
        try (StoreUnderTest store = open()) {
            long early = put(store.runner(), "a", "1");
            put(store.runner(), "b", "1");
            long kept = put(store.runner(), "a", "2");
            protect(store, kept, List.of());
            put(store.runner(), "a", "3");
            try (Txn txn = store.runner().begin()) {
                txn.delete(bytes("b"));
                commit(txn);
            }
            store.collect();
            assertTrue(store.runner().history().safePoint() > early, "the safe point moved");
            assertTrue(store.runner().history().safePoint() <= kept, "not past what is retained");
            assertFails(FailureCode.VERSION_TOO_OLD, () -> store.runner().viewAt(early));
            assertEquals(List.of("a=2", "b=1"), rows(store.runner().viewAt(kept), "a", null, false));
            protect(store, Long.MAX_VALUE, List.of());
            store.collect();
            assertFails(FailureCode.VERSION_TOO_OLD, () -> store.runner().viewAt(kept));
            assertEquals(List.of("a=3"), rows(store.runner().latest(), "a", null, false));
            assertFails(FailureCode.VERSION_TOO_OLD, () -> store.runner().history().retain(kept, "too late").close());
        }
    }

    @Test
    default void belowTheSafePointOnlyTheHeldVersionsAreReadable() {
        try (StoreUnderTest store = open()) {
            TxnRunner runner = store.runner();
            put(runner, "b", "1");
            long first = put(runner, "a", "1");
            History.Retention older = runner.history().retain(first, "first");
            long between = put(runner, "a", "2");
            put(runner, "c", "1");
            try (Txn txn = runner.begin()) {
                txn.delete(bytes("a"));
                txn.delete(bytes("c"));
                commit(txn);
            }
            long second = put(runner, "b", "2");
            try (History.Retention _ = runner.history().retain(second, "second")) {
                put(runner, "a", "3");
                try (Txn txn = runner.begin()) {
                    txn.delete(bytes("b"));
                    commit(txn);
                }
                store.collect();
                assertTrue(runner.history().safePoint() > second, "a reader does not hold the safe point");
                assertEquals(List.of("a=1", "b=1"), rows(runner.viewAt(first), "a", null, false));
                assertEquals(List.of("b=2"), rows(runner.viewAt(second), "a", null, true));
                for (long dropped : List.of(first - 1, first + 1, between, second - 1, second + 1)) {
                    assertFails(FailureCode.VERSION_TOO_OLD, () -> runner.viewAt(dropped));
                    assertFails(FailureCode.VERSION_TOO_OLD, () -> runner.history().retain(dropped, "late").close());
                }
                try (Txn txn = runner.begin(first)) {
                    assertEquals("1", text(txn.get(bytes("a"))));
                    txn.put(bytes("c"), bytes("lost update"));
                    assertFails(FailureCode.VERSION_TOO_OLD, txn::commit);
                }

                older.close();
                store.collect();
                assertFails(FailureCode.VERSION_TOO_OLD, () -> runner.viewAt(first));
                assertEquals(List.of("b=2"), rows(runner.viewAt(second), "a", null, false));
                assertEquals(List.of("a=3"), rows(runner.latest(), "a", null, false));
            }
        }
    }

    @Test
    default void twoRetentionsOfOneVersionAreIndependent() {
        try (StoreUnderTest store = open()) {
            long version = put(store.runner(), "a", "1");
            History.Retention first = store.runner().history().retain(version, "first");
            History.Retention second = store.runner().history().retain(version, "second");
            put(store.runner(), "a", "2");
            first.close();
            first.close();
            store.collect();
            assertEquals("1", text(store.runner().viewAt(version).get(bytes("a"))));
            second.close();
        }
    }

    @Test
    default void aKeptVersionStaysUntilItIsLetGo() {
        try (StoreUnderTest store = open()) {
            long version = put(store.runner(), "a", "1");
            protect(store, Long.MAX_VALUE, List.of(version));
            store.runner().history().retain(version, "a reader").close();
            put(store.runner(), "a", "2");
            store.collect();
            assertEquals("1", text(store.runner().viewAt(version).get(bytes("a"))));
            protect(store, Long.MAX_VALUE, List.of());
            store.collect();
            assertFails(FailureCode.VERSION_TOO_OLD, () -> store.runner().viewAt(version));
            protect(store, version, List.of(version));
            store.collect();
            assertFails(FailureCode.VERSION_TOO_OLD, () -> store.runner().viewAt(version));
        }
    }

    @Test
    default void aFailingPullGivesUpNoVersion() {
        try (StoreUnderTest store = open()) {
            long version = put(store.runner(), "a", "1");
            put(store.runner(), "a", "2");
            store.runner().history().protect(() -> {
                throw new NokvException(FailureCode.OVERLOADED, "the rows are unavailable");
            }, () -> Long.MAX_VALUE);
            assertFails(FailureCode.OVERLOADED, store::collect);
            assertEquals("1", text(store.runner().viewAt(version).get(bytes("a"))));
            protect(store, Long.MAX_VALUE, List.of());
            store.collect();
            assertFails(FailureCode.VERSION_TOO_OLD, () -> store.runner().viewAt(version));
        }
    }

    private static void protect(StoreUnderTest store, long allFrom, List<Long> exact) {
        store.runner().history().protect(() -> new NeededVersions(allFrom, exact), () -> Long.MAX_VALUE);
    }

    @Test
    default void observersHearOfAnnotatedCommitsOnlyInVersionOrder() throws Exception {
        int threads = 6;
        int rounds = 40;
        try (StoreUnderTest store = open()) {
            ConformanceRows.putCounter(store.runner(), "n", 0);
            List<Long> versions = Collections.synchronizedList(new ArrayList<>());
            List<String> annotations = Collections.synchronizedList(new ArrayList<>());
            AtomicBoolean inside = new AtomicBoolean();
            AtomicBoolean overlapped = new AtomicBoolean();
            CountDownLatch all = new CountDownLatch(threads * rounds);
            store.runner().commitLog().observe((version, annotation) -> {
                overlapped.compareAndSet(false, !inside.compareAndSet(false, true));
                versions.add(version);
                annotations.add(text(annotation));
                inside.set(false);
                all.countDown();
            });
            List<String> committed = Collections.synchronizedList(new ArrayList<>());
            try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Future<?>> running = new ArrayList<>();
                for (int t = 0; t < threads; t++) {
                    int thread = t;
                    running.add(pool.submit(() -> {
                        for (int r = 0; r < rounds; r++) {
                            try (Txn txn = store.runner().begin()) {
                                txn.add(bytes("n"), List.of(CounterRecord.Delta.add(0, 1)));
                                txn.annotate(bytes("replaced"), 1);
                                txn.annotate(bytes(thread + "/" + r), 1);
                                committed.add(commit(txn) + ":" + thread + "/" + r);
                            }
                            put(store.runner(), "silent" + thread, "x");
                        }
                    }));
                }
                for (Future<?> future : running) {
                    future.get();
                }
            }
            assertTrue(all.await(5, TimeUnit.MINUTES), all.getCount() + " commits were never announced");
            assertEquals(threads * rounds, versions.size());
            List<String> heard = new ArrayList<>();
            for (int i = 0; i < versions.size(); i++) {
                assertTrue(i == 0 || versions.get(i) > versions.get(i - 1), "versions in order");
                heard.add(versions.get(i) + ":" + annotations.get(i));
            }
            Collections.sort(heard);
            Collections.sort(committed);
            assertEquals(committed, heard);
            assertTrue(!overlapped.get(), "one flow at a time");
        }
    }

    private static List<String> changes(TxnRunner store, long after, long last) {
        List<String> found = new ArrayList<>();
        try (CommitLog.Changes changes = store.commitLog().changes(after, last)) {
            while (changes.next()) {
                found.add(changes.version() + ":" + text(changes.annotation()));
            }
        }
        return found;
    }

    @Test
    default void annotatedCommitsAreToldAgainUntilTheyAreCollected() {
        try (StoreUnderTest store = open()) {
            long beginning = store.runner().readVersion();
            List<String> committed = new ArrayList<>();
            List<Long> versions = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                try (Txn txn = store.runner().begin()) {
                    txn.put(bytes("a" + i), bytes("x"));
                    txn.annotate(bytes("change " + i), 1);
                    versions.add(commit(txn));
                }
                committed.add(versions.getLast() + ":change " + i);
                put(store.runner(), "silent", "x");
            }
            try (Txn txn = store.runner().begin()) {
                txn.insert(bytes("a0"), bytes("x"));
                txn.annotate(bytes("refused"), 1);
                assertInstanceOf(CommitOutcome.AlreadyExists.class, txn.commit());
            }
            long now = store.runner().readVersion();
            assertEquals(committed, changes(store.runner(), beginning, now));
            assertEquals(committed.subList(2, 4), changes(store.runner(), versions.get(1), versions.get(3)));
            assertEquals(List.of(), changes(store.runner(), now, now));
            store.collect();
            assertFails(FailureCode.VERSION_TOO_OLD,
                    () -> store.runner().commitLog().changes(versions.get(1), now).close());
            long later = store.runner().readVersion();
            assertEquals(List.of(), changes(store.runner(), later, later));
        }
    }

    private static List<String> changedKeys(TxnRunner store, String from, String to, long after, long last) {
        try (CommitLog.ChangedKeys keys = store.commitLog().changedKeys(bytes(from), bytes(to), after, last)) {
            if (keys == null) {
                return null;
            }
            List<String> found = new ArrayList<>();
            for (byte[] key = keys.next(); key != null; key = keys.next()) {
                found.add(text(key));
            }
            return found;
        }
    }

    @Test
    default void keysThatChangedAreFoundOrItIsSaidThatTheyCannotBe() {
        try (StoreUnderTest store = open()) {
            for (int i = 0; i < 100; i++) {
                put(store.runner(), "k" + i, "x");
            }
            long before = store.runner().readVersion();
            for (int i = 0; i < 10; i++) {
                put(store.runner(), "k5", "y" + i);
            }
            try (Txn txn = store.runner().begin()) {
                txn.delete(bytes("k7"));
                txn.put(bytes("l"), bytes("x"));
                commit(txn);
            }
            long after = store.runner().readVersion();
            try (History.Retention _ = store.runner().history().retain(before, "test");
                    History.Retention _ = store.runner().history().retain(after, "test")) {
                put(store.runner(), "k9", "x");
                for (int round = 0; round < 2; round++) {
                    List<String> found = changedKeys(store.runner(), "k", "l", before, after);
                    assertTrue(found == null || found.equals(List.of("k5", "k7")), () -> "" + found);
                    store.collect();
                }
            }
        }
    }

    @Test
    default void aCommitHasThePlacesBelowItsVersionForItself() {
        int places = 1_000;
        try (StoreUnderTest store = open()) {
            for (int i = 0; i < 20; i++) {
                long before = store.runner().readVersion();
                long earlier = put(store.runner(), "a", "x");
                try (Txn txn = store.runner().begin()) {
                    txn.put(bytes("b"), bytes("x"));
                    txn.annotate(bytes("wide"), places);
                    long version = commit(txn);
                    assertTrue(version - places >= Math.max(before, earlier), version + " after " + earlier);
                    assertTrue(store.runner().readVersion() >= version);
                }
            }
        }
    }

    @Test
    default void refusedCommitsAreNotAnnounced() throws Exception {
        try (StoreUnderTest store = open()) {
            List<String> heard = Collections.synchronizedList(new ArrayList<>());
            CountDownLatch last = new CountDownLatch(1);
            store.runner().commitLog().observe((_, annotation) -> {
                heard.add(text(annotation));
                if (text(annotation).equals("last")) {
                    last.countDown();
                }
            });
            put(store.runner(), "a", "1");
            try (Txn txn = store.runner().begin()) {
                txn.insert(bytes("a"), bytes("2"));
                txn.annotate(bytes("refused"), 1);
                assertInstanceOf(CommitOutcome.AlreadyExists.class, txn.commit());
            }
            try (Txn txn = store.runner().begin()) {
                txn.put(bytes("b"), bytes("2"));
                txn.annotate(bytes("dropped"), 1);
            }
            try (Txn txn = store.runner().begin()) {
                txn.put(bytes("c"), bytes("3"));
                txn.annotate(bytes("last"), 1);
                commit(txn);
            }
            assertTrue(last.await(5, TimeUnit.MINUTES));
            assertEquals(List.of("last"), heard);
        }
    }

    @Test
    default void sumsStayConstantUnderConcurrentTransfers() throws Exception {
        int accounts = 10;
        try (StoreUnderTest store = open()) {
            try (Txn txn = store.runner().begin()) {
                for (int i = 0; i < accounts; i++) {
                    txn.put(bytes("account" + i), bytes("100"));
                }
                commit(txn);
            }
            AtomicBoolean stop = new AtomicBoolean();
            try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Future<?>> movers = new ArrayList<>();
                for (int t = 0; t < 4; t++) {
                    int thread = t;
                    movers.add(pool.submit(() -> {
                        for (int r = 0; r < 60; r++) {
                            byte[] from = bytes("account" + (thread + r) % accounts);
                            byte[] to = bytes("account" + (thread * 3 + r * 7 + 1) % accounts);
                            try (Txn txn = store.runner().begin()) {
                                txn.put(from, bytes(Integer.toString(Integer.parseInt(text(txn.get(from))) - 1)));
                                txn.put(to, bytes(Integer.toString(Integer.parseInt(text(txn.get(to))) + 1)));
                                txn.commit();
                            }
                        }
                    }));
                }
                Future<?> reader = pool.submit(() -> {
                    do {
                        int sum = 0;
                        for (String row : rows(store.runner().latest(), "account", "accounu", false)) {
                            sum += Integer.parseInt(row.substring(row.indexOf('=') + 1));
                        }
                        assertEquals(accounts * 100, sum);
                    } while (!stop.get());
                });
                for (Future<?> mover : movers) {
                    mover.get();
                }
                stop.set(true);
                reader.get();
            }
        }
    }

    @Test
    default void aClosedStoreRefuses() {
        StoreUnderTest store = open();
        TxnRunner runner = store.runner();
        store.close();
        assertFails(FailureCode.CLOSED, () -> runner.begin().put(bytes("a"), bytes("1")));
    }
}
