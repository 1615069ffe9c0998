package io.nokv.kv.cluster;

import static io.nokv.kv.World.committed;
import static io.nokv.kv.World.key;
import static io.nokv.kv.World.put;
import static io.nokv.kv.World.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.KvOptions;
import io.nokv.kv.LocalKv;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.Decision;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.mvcc.KeyCursor;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.Prewrite;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.CommittedChanges;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteTicket;
import io.nokv.testing.Await;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes; the regions begin at "g" and "p", and each node leads one. */
@Tag(Tier.SYSTEM)
class ClusterKvTest {
    private MemoryCluster cluster;

    private void start(KvOptions options) {
        cluster = new MemoryCluster(3, options);
        cluster.split(key("g"));
        cluster.split(key("p"));
        cluster.lead(key("a"), cluster.node(1));
        cluster.lead(key("g"), cluster.node(2));
        cluster.lead(key("p"), cluster.node(3));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ClusterKv at(long node) {
        return cluster.node(node).kv().store();
    }

    private Timestamp commit(long node, Mutation... mutations) {
        ClusterKv kv = at(node);
        return committed(kv.commit(new WriteSet(kv.readVersion(), List.of(mutations),
                new Annotation(mutations[0].key(), 2), Topics.NONE), null));
    }

    static List<String> rows(RowReader reader, boolean reverse) {
        List<String> rows = new ArrayList<>();
        try (RowReader.Rows scan = reader.scan(Bytes.EMPTY, null, reverse)) {
            while (scan.next()) {
                rows.add(text(scan.key()) + "=" + text(scan.value()));
            }
        }
        return reverse ? rows.reversed() : rows;
    }

    private List<String> rows(long node) {
        return rows(at(node).readerAt(at(node).readVersion()), false);
    }

    private static void assertFails(FailureCode code, Runnable call) {
        assertEquals(code, assertThrows(NokvException.class, call::run).code());
    }

    @Test
    void aReaderOfAFormerLeaderFailsOnceItsReplicaIsRemoved() {
        start(KvOptions.defaults());
        Timestamp at = commit(3, put("z", "1"));
        LedRegion former = cluster.node(3).led(key("z"));
        RowReader reader = former.complete(former.keys(), at, _ -> {});
        assertEquals("1", text(reader.get(key("z")).value()));

        cluster.lead(key("z"), cluster.node(1));
        cluster.removeReplica(key("z"), cluster.node(3));

        assertFails(FailureCode.OVERLOADED, () -> reader.get(key("z")));
        assertFails(FailureCode.OVERLOADED, () -> reader.scan(key("p"), null, false).close());
        assertEquals(List.of("z=1"), rows(3));
    }

    @Test
    void aLeaderWaitsForRoomInRaftAndKeepsItsLeadership() {
        start(KvOptions.defaults());
        Timestamp at = commit(3, put("z", "1"));
        LedRegion region = cluster.node(3).led(key("z"));
        List<WriteTicket> tickets = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            byte[] value = new byte[i % 2 == 0 ? 1 : MemoryNode.UNCOMMITTED_BYTES];
            tickets.add(region.engine()
                    .submit(new WriteBatch().put(Family.DEFAULT, VersionedKey.at(key("z" + i), at), value)));
        }
        tickets.forEach(WriteTicket::awaitDurable);
        assertTrue(region.engine().durableSequence() >= tickets.getLast().sequence());
    }

    @Test
    void aCommitOverRegionsIsWholeAtEveryNodeOrLeavesNothing() {
        start(KvOptions.defaults());
        Timestamp before = at(1).readVersion();
        Timestamp commitTs = commit(2, put("z", "1"), put("a", "1"), put("h", "x".repeat(2_000)));
        for (long node = 1; node <= 3; node++) {
            assertEquals(List.of("a=1", "h=" + "x".repeat(2_000), "z=1"), rows(at(node).readerAt(commitTs), node == 2));
            assertEquals(List.of(), rows(at(node).readerAt(commitTs.previous()), false));
        }
        assertEquals(2, cluster.nodes().stream().mapToLong(node -> node.kv().stats().prewritesTotal()).sum());

        assertInstanceOf(CommitAnswer.Refused.class,
                at(3).commit(
                        new WriteSet(before, List.of(put("b", "2"), put("i", "2"), put("z", "2")), null, Topics.NONE),
                        null));
        assertEquals(3, rows(1).size());
        assertFails(FailureCode.INVALID_ARGUMENT,
                () -> at(2).readerAt(Timestamp.ofMillis(commitTs.millis() + 3_600_000)));
    }

    @Test
    void aNewLeaderContinuesAfterTheNumbersThatNodesHaveClaimed() {
        start(KvOptions.defaults());
        assertEquals(10, at(3).claim(key("h"), 10, 5));
        assertEquals(15, at(1).claim(key("h"), 10, 2));
        cluster.lead(key("h"), cluster.node(3));
        assertTrue(at(2).claim(key("h"), 10, 1) >= 15);
        // On a loaded machine, node 1 may respond after the first claim.
        Await.until("the claims of node 1", () -> at(2).claim(key("h"), 10, 0) >= 17);
        cluster.split(key("h"));
        Await.until("the claims after a split", () -> at(2).claim(key("h"), 10, 0) >= 17);
        assertEquals(10, at(2).claim(key("i"), 10, 1));
    }

    @Test
    void longScansAndChangedKeysResumeAcrossPagesSplitsAndMerges() {
        start(KvOptions.defaults());
        Timestamp before = at(1).readVersion();
        List<String> keys = IntStream.range(0, 6_000).mapToObj(i -> "%c%04d".formatted(i < 5_000 ? 'h' : 'q', i))
                .toList();
        Timestamp commitTs = commit(1, keys.stream().map(one -> put(one, "value")).toArray(Mutation[]::new));
        List<String> expected = keys.stream().map(one -> one + "=value").toList();
        assertEquals(expected, rows(at(1).readerAt(commitTs), true));

        List<String> read = new ArrayList<>();
        try (RowReader.Rows scan = at(3).readerAt(commitTs).scan(Bytes.EMPTY, null, false)) {
            while (scan.next()) {
                read.add(text(scan.key()));
                if (read.size() == 10) {
                    cluster.split(key("h3"));
                    cluster.merge(key("p"));
                }
            }
        }
        assertEquals(keys, read);

        read.clear();
        cluster.merge(key("h3"));
        try (KeyCursor changed = at(1).changedKeys(Bytes.EMPTY, null, before, commitTs)) {
            for (byte[] one = changed.next(); one != null; one = changed.next()) {
                read.add(text(one));
            }
        }
        assertEquals(keys, read);
    }

    @Test
    void theChangeLogHasEachCommitOnceThroughSplitsAndMerges() {
        start(KvOptions.defaults());
        Timestamp before = at(1).readVersion();
        List<String> expected = new ArrayList<>();
        for (Runnable step : List.<Runnable>of(() -> cluster.split(key("t")), () -> cluster.merge(key("p")),
                () -> cluster.split(key("p")), () -> cluster.merge(key("g")))) {
            for (String one : List.of("z", "a", "q", "h")) {
                expected.add(one + "@" + commit(2, put(one, "1"), put("r", one)));
            }
            step.run();
        }
        List<String> logged = new ArrayList<>();
        try (CommittedChanges changes = at(3).changes(before, at(3).readVersion())) {
            while (changes.next()) {
                logged.add(text(changes.annotation()) + "@" + changes.commitTs());
            }
        }
        assertEquals(expected, logged);
    }

    @Test
    void aCommitThatRequiresATopicFailsAfterAnotherNodeAnnouncedIt() {
        start(KvOptions.defaults());
        Timestamp before = at(3).readVersion();
        Topics changing = new Topics(List.of(7L), Map.of(7L, before));
        Timestamp changed = committed(at(2).commit(new WriteSet(before, List.of(put("h", "1")), null, changing), null));

        for (Topics topics : List.of(changing, new Topics(List.of(), Map.of(7L, before)))) {
            assertEquals(new CommitAnswer.Outdated(7),
                    at(3).commit(new WriteSet(before, List.of(put("z", "1")), null, topics), null));
        }
        assertEquals(changed, at(3).marks().last(7));
        committed(at(3).commit(
                new WriteSet(before, List.of(put("z", "1")), null, new Topics(List.of(), Map.of(8L, before))), null));
    }

    @Test
    void theLockOfAHomeThatNeverDecidedIsRolledBackWithoutAReader() {
        start(KvOptions.defaults());
        Timestamp start = commit(1, put("b", "1")).previous();
        LedRegion region = cluster.leaderOf(key("z")).led(key("z"));
        region.writes().prewrite(new Prewrite.Request(key("a"), start, start, start, List.of(put("z", "never"))));

        Await.until("the sweep", () -> region.locks().on(key("z")).isEmpty());
        assertEquals(new Decision.RolledBack(), cluster.leaderOf(key("a")).led(key("a")).writes()
                .commit(new WriteSet(start, List.of(put("a", "late")), null, Topics.NONE), key("a"), start));
        assertEquals(List.of("b=1"), rows(2));
    }

    @Test
    void aNodeThatIsCutOffServesOnlyStaleReads() {
        start(KvOptions.defaults());
        commit(1, put("a", "1"), put("z", "1"));
        at(1).catchUp(Patience.CLIENT_NANOS);
        cluster.cutOff.add(1L);
        commit(2, put("a", "2"), put("z", "2"));

        assertFails(FailureCode.OVERLOADED, () -> rows(1));
        assertEquals(List.of("a=1", "z=1"), rows(at(1).readerAt(at(1).recentVersion(Long.MAX_VALUE - 1)), false));
        cluster.cutOff.clear();
        assertEquals(List.of("a=2", "z=2"), rows(1));
    }

    @Test
    void theSafePointStaysBelowHoldsAndSnapshots() {
        start(KvOptions.defaults().withRetentionMillis(0).withSafePointIntervalMillis(20));
        SafePoint.Hold hold = at(3).hold(at(3).readVersion(), "reader");
        cluster.snapshot = commit(1, put("h", "1"));
        Timestamp last = commit(1, put("h", "2"));

        Await.until("the hold", () -> at(2).safePoint().equals(hold.version()));
        hold.close();
        Await.until("the snapshot", () -> at(2).safePoint().equals(cluster.snapshot));
        assertEquals("1", text(at(3).readerAt(cluster.snapshot).get(key("h")).value()));
        cluster.snapshot = Timestamp.MAX;
        Await.until("the present", () -> at(2).safePoint().isAfter(last));
        assertFails(FailureCode.VERSION_TOO_OLD, () -> at(2).readerAt(last.previous()));
        assertNull(at(2).readerAt(at(2).readVersion()).get(key("i")));
    }

    @Test
    void aJournalKeepsTheChangeLogAndASnapshotDoesNot() {
        start(KvOptions.defaults().withRetentionMillis(0).withSafePointIntervalMillis(20));
        cluster.journal = Timestamp.ZERO;
        try (SafePoint.Hold snapshot = at(3).hold(at(3).readVersion(), "snapshot")) {
            Timestamp read = commit(1, put("h", "1"));
            Timestamp unread = commit(1, put("h", "2"));
            cluster.journal = read;
            Await.until("the log is collected", () -> firstChange(snapshot.version()) == null);
            assertEquals(unread, firstChange(read));
        }
    }

    /** Returns null if the change log no longer reaches back to {@code after}. */
    private Timestamp firstChange(Timestamp after) {
        try (CommittedChanges changes = at(3).changes(after, at(3).readVersion())) {
            assertTrue(changes.next());
            return changes.commitTs();
        } catch (NokvException e) {
            assertEquals(FailureCode.VERSION_TOO_OLD, e.code());
            return null;
        }
    }

    @Test
    void noMoneyIsLostWhileRegionsChangeAndNodesDie() throws Exception {
        start(KvOptions.defaults());
        long seed = RunSeed.get();
        String replay = "./nokv test ClusterKvTest --seed " + seed;
        List<String> accounts = List.of("b", "c", "h", "i", "q", "z");
        commit(1, accounts.stream().map(account -> put(account, "100")).toArray(Mutation[]::new));
        AtomicBoolean stop = new AtomicBoolean();
        AtomicLong moved = new AtomicLong();
        try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> clients = LongStream.range(0, 4).<Future<?>>mapToObj(i -> pool.submit(() -> {
                Random random = new Random(seed + i);
                while (!stop.get()) {
                    moved.addAndGet(transfer(at(1 + random.nextInt(3)), accounts, random, replay) ? 1 : 0);
                }
            })).toList();
            try {
                Random random = new Random(seed);
                for (int round = 0; round < Tier.size(3, 60); round++) {
                    long before = moved.get();
                    cluster.split(key("i"));
                    MemoryNode victim = cluster.leaderOf(key(accounts.get(random.nextInt(accounts.size()))));
                    victim.kill();
                    Await.until("transfers",
                            () -> moved.get() > before + 10 || clients.stream().anyMatch(Future::isDone));
                    victim.start();
                    try (LocalKv copy = victim.copy()) {
                        assertEquals(600, sum(copy.readerAt(copy.readVersion())), replay);
                    }
                    cluster.merge(key("i"));
                }
            } finally {
                stop.set(true);
            }
            for (Future<?> client : clients) {
                client.get();
            }
        }
        assertTrue(moved.get() > 30, replay);
    }

    private static int sum(RowReader reader) {
        return rows(reader, false).stream().mapToInt(row -> Integer.parseInt(row.substring(2))).sum();
    }

    private static boolean transfer(ClusterKv kv, List<String> accounts, Random random, String replay) {
        int from = random.nextInt(accounts.size());
        int to = (from + 1 + random.nextInt(accounts.size() - 1)) % accounts.size();
        try {
            RowReader reader = kv.readerAt(kv.readVersion());
            assertEquals(600, sum(reader), replay);
            BiFunction<String, Integer, Mutation> change = (account, by) -> put(account,
                    Integer.toString(Integer.parseInt(text(reader.get(key(account)).value())) + by));
            return kv.commit(new WriteSet(reader.at(),
                    List.of(change.apply(accounts.get(from), -1), change.apply(accounts.get(to), 1)),
                    null, Topics.NONE), null) instanceof CommitAnswer.Committed;
        } catch (NokvException e) {
            // The client's own node has died.
            assertTrue(Set
                    .of(FailureCode.CLOSED, FailureCode.OVERLOADED, FailureCode.UNKNOWN_OUTCOME, FailureCode.IO_ERROR)
                    .contains(e.code()), e + ", " + replay);
            return false;
        }
    }
}
