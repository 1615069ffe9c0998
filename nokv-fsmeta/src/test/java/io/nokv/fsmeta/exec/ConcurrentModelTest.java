package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.TreeCopy;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Six clients call every primitive of the namespace at once, on a few names in a few directories, while watchers follow; {@link
 * ModelHistory} then checks every commit and every answer. The seed decides what the clients draw, and the threads how they meet.
 */
@Tag(Tier.INTEGRATION)
class ConcurrentModelTest {
    private static final int CALLS_EACH = 80;
    private static final int MOST_RUNS = 300;
    /** In the slow tier, runs are added until each of these has happened. */
    private static final Set<String> WANTED = Set.of("Create done", "Create PERMISSION_DENIED", "Create FENCED",
            "Create QUOTA_EXCEEDED", "Rename done", "Link done", "Unlink done", "RemoveDir done", "SetAttr done",
            "SetAttr OPERATION_NOT_PERMITTED", "SetXattr done", "RemoveXattr done", "Open done", "Close done",
            "Transact done", "Publish done", "RemoveSubtree done", "RestoreFromTrash done", "EmptyTrash done",
            "Lookup done", "ReadDirPlus done", "BatchReadDir done", "LookupInode orphan", "ListSubtree done", "Du done",
            "FindByXattr done", "ListQuotas done", "SetQuota done", "CheckUsage done", "DestroySession done",
            "RenewSession done", "SetLock done", "SetLock HELD", "GetLock done", "ACQUIRE done", "ACQUIRE FENCED",
            "HAND_OVER done", "RELEASE done", "SEIZE done", "SnapshotDiff done", "CloneSubtree done",
            "RestoreSubtree done", "RestoreSubtree alone done", "Expiry of a session", "TreeAttributes done",
            "TreeAttributes alone done", "Cookie done", "PurgeMount done",
            "SetXattr INVALID_ARGUMENT", "ByPath done", "ByPath PERMISSION_DENIED", "Conditional done",
            "Conditional CONDITION_FAILED", "Stat done");

    @ParameterizedTest
    @EnumSource(TestStore.class)
    @Tag(Tier.SYSTEM_CASES)
    void historiesOfAllPrimitivesAreLinearizable(TestStore store) throws Exception {
        Replay.run(getClass(), "historiesOfAllPrimitivesAreLinearizable", entropy -> {
            Set<String> seen = ConcurrentHashMap.newKeySet();
            int limit = store == TestStore.KV ? Tier.size(2, Integer.MAX_VALUE) : 1;
            for (int runs = 0; runs < limit && !seen.containsAll(WANTED); runs++) {
                assertTrue(runs < MOST_RUNS,
                        () -> "never seen: " + WANTED.stream().filter(w -> !seen.contains(w)).toList());
                run(store, 1, entropy, seen);
            }
        });
    }

    @Test
    void historiesOfSeveralExecutorsAreLinearizableWhileRegionsChange() throws Exception {
        Replay.run(getClass(), "historiesOfSeveralExecutorsAreLinearizableWhileRegionsChange", entropy -> {
            for (int run = Integer.getInteger("nokv.runs", 2); run > 0; run--) {
                run(TestStore.KV, 3, entropy, ConcurrentHashMap.newKeySet());
            }
        });
    }

    /** Most calls here add or remove usage, among them removals to the trash, clones and restores. */
    @Test
    void historiesUnderTightQuotasAreLinearizable() throws Exception {
        Replay.run(getClass(), "historiesUnderTightQuotasAreLinearizable", entropy -> {
            for (int run = Integer.getInteger("nokv.runs", Tier.size(2, 40)); run > 0; run--) {
                try (NamespaceUnderTest fs = NamespaceUnderTest
                        .spread(ports -> new CommitRecorder(TestStore.KV.open(ports)), 1 + 2 * (run % 2))) {
                    run(fs, entropy, ConcurrentHashMap.newKeySet(), CALLS_EACH / 2, null,
                            (client, _) -> callUnderQuotas(client));
                }
            }
        });
    }

    @ParameterizedTest
    @EnumSource(TestStore.class)
    @Tag("slow")
    void historiesOfAllPrimitivesAreLinearizableForLong(TestStore store) throws Exception {
        Replay.run(getClass(), "historiesOfAllPrimitivesAreLinearizableForLong", entropy -> {
            int runs = Integer.getInteger("nokv.runs", Tier.soak(20, 100)) / (store == TestStore.POSTGRES ? 10 : 1);
            for (int i = 0; i < runs; i++) {
                run(store, 1 + 2 * (i % 2), entropy, ConcurrentHashMap.newKeySet());
            }
        });
    }

    private static void run(TestStore store, int executors, Entropy entropy, Set<String> seen) throws Exception {
        try (NamespaceUnderTest fs = NamespaceUnderTest.spread(ports -> new CommitRecorder(store.open(ports)),
                executors)) {
            run(fs, entropy, seen, CALLS_EACH, null);
        }
    }

    /** @param fault runs beside the clients, who go on until it has returned; null for none */
    static void run(NamespaceUnderTest fs, Entropy entropy, Set<String> seen, int calls,
            Consumer<ModelClient.Shared> fault)
            throws Exception {
        run(fs, entropy, seen, calls, fault, (client, seed) -> callOne(client, (seed & 1) == 0, (seed & 6) != 0));
    }

    /** @param mix makes one random call; it receives the seed of the run */
    private static void run(NamespaceUnderTest fs, Entropy entropy, Set<String> seen, int calls,
            Consumer<ModelClient.Shared> fault, ObjLongConsumer<ModelClient> mix) throws Exception {
        CommitRecorder recorder = (CommitRecorder) fs.runner;
        ModelClient.Shared shared = new ModelClient.Shared(fs, seen);
        long seed = entropy.nextLong();
        List<Watcher> watchers = prepare(new ModelClient(shared, 2, new SeededEntropy(seed - 1)));
        TreeCopy copy = new TreeCopy(fs.node(2), MOUNT, ROOT);
        CountDownLatch working = new CountDownLatch(ModelClient.CLIENTS);
        CountDownLatch faults = new CountDownLatch(fault == null ? 0 : 1);
        Together.run(ModelClient.CLIENTS + watchers.size() + 1 + (int) faults.getCount(), i -> {
            if (i < ModelClient.CLIENTS) {
                work(new ModelClient(shared, i, new SeededEntropy(seed + i)), client -> mix.accept(client, seed), calls,
                        working, faults);
            }
            int watcher = i - ModelClient.CLIENTS;
            if (watcher > watchers.size()) {
                try {
                    fault.accept(shared);
                } finally {
                    faults.countDown();
                }
                return null;
            }
            while (watcher >= 0 && working.getCount() > 0) {
                if (watcher == watchers.size()) {
                    copy.follow(20);
                } else {
                    watchers.get(watcher).listen();
                }
            }
            return null;
        });
        recorder.frozen(() -> {
            shared.history.check();
            watchers.forEach(watcher -> watcher.compare(shared.history));
            copy.follow(0);
            compare(shared.history.at(Long.MAX_VALUE), copy, ROOT);
        });
        assertEquals(List.of(), fs.namespace().checkUsage(MOUNT, false, _ -> {}).differences());
        fs.stop();
        assertEquals(List.of(), Fsck.findings(recorder.latest(), 10));
    }

    /** Makes two directories, and watches them and the root. */
    private static List<Watcher> prepare(ModelClient client) {
        List<MutationResult> made = new ModelChanges(client).run("Prepare",
                List.of(new Mutation.Create(MOUNT, ROOT, FileName.of("n"), NewInode.directory(0777)),
                        new Mutation.Create(MOUNT, ROOT, FileName.of("o"), NewInode.directory(0777))),
                CallContext.PLAIN);
        new ModelServices(client).session();
        return List.of(new Watcher(client.namespace, ROOT, true), new Watcher(client.namespace, ROOT, false),
                new Watcher(client.namespace, made.get(0).entry().inode(), true),
                new Watcher(client.namespace, made.get(1).entry().inode(), true));
    }

    private static void work(ModelClient client, Consumer<ModelClient> mix, int calls, CountDownLatch working,
            CountDownLatch faults) {
        try {
            for (int i = 0; i < calls; i++) {
                if (faults.getCount() > 0) {
                    i = Math.min(i, calls * 2 / 3);
                }
                boolean alone = client.oneIn(100);
                Lock turn = alone ? client.shared.turns.writeLock() : client.shared.turns.readLock();
                turn.lock();
                try {
                    client.namespace = client.shared.fs.node(client.number);
                    if (!client.shared.hasLeader) {
                        new ModelChanges(client).one();
                    } else if (alone) {
                        client.namespace.sync(MOUNT);
                        new ModelServices(client).restore(true);
                        new ModelJobs(client).changeGroup(true);
                    } else {
                        mix.accept(client);
                    }
                } finally {
                    turn.unlock();
                }
            }
        } finally {
            working.countDown();
        }
    }

    private static void callUnderQuotas(ModelClient client) {
        ModelChanges changes = new ModelChanges(client);
        ModelServices services = new ModelServices(client);
        if (client.number == 0 && client.oneIn(3)) {
            services.anyQuota();
            return;
        }
        switch (client.dice(16)) {
            case 0 -> services.snapshot();
            case 1, 2 -> services.restore(false);
            case 3 -> services.copy();
            case 4 -> changes.publish();
            case 5 -> changes.trash();
            case 6 -> changes.transaction();
            case 7 -> client.moveBoundary();
            case 8, 9 -> new ModelPaths(client).one();
            case 10, 11, 12 -> changes.create();
            default -> changes.one();
        }
    }

    /** Authorities and quotas refuse much, so some runs have none. */
    private static void callOne(ModelClient client, boolean authorities, boolean quotas) {
        ModelChanges changes = new ModelChanges(client);
        ModelServices services = new ModelServices(client);
        if (quotas && client.number == 0 && client.oneIn(6)) {
            services.administer();
            return;
        }
        if (client.oneIn(10)) {
            client.moveBoundary();
        }
        ModelJobs jobs = new ModelJobs(client);
        if (client.number == 1 && client.oneIn(15) && client.shared.passesTime) {
            jobs.passTime();
            return;
        }
        if (client.number == 2 && client.oneIn(40)) {
            jobs.purge();
            return;
        }
        switch (client.dice(55)) {
            case 0, 1, 2 -> changes.transaction();
            case 3 -> changes.publish();
            case 4 -> changes.trash();
            case 5 -> services.session();
            case 6, 7, 8 -> services.lock();
            case 9, 10 -> (authorities ? (Runnable) services::authority : (Runnable) changes::one).run();
            case 11 -> services.snapshot();
            case 12 -> services.diff();
            case 13 -> (client.oneIn(3) ? (Runnable) () -> services.restore(false) : (Runnable) services::copy).run();
            case 14, 15, 16, 17, 18, 19, 20, 21 -> new ModelReads(client).one();
            case 22 -> jobs.writeBeside();
            case 42, 43, 44, 45, 46, 47, 48, 49, 50, 51 -> new ModelPaths(client).one();
            case 52, 53, 54 -> new ModelPaths(client).exchangeAncestors();
            case 23 -> (client.oneIn(2) ? (Runnable) jobs::cookie : (Runnable) () -> jobs.changeGroup(false)).run();
            default -> changes.one();
        }
    }

    private static void compare(ModelState state, TreeCopy copy, long directory) {
        assertEquals(state.fs.nodes.get(directory).children, copy.entries(directory), "the copy of " + directory);
        state.fs.list(directory).stream().filter(entry -> entry.attributes().isDirectory())
                .forEach(entry -> compare(state, copy, entry.inode()));
    }

    /** Collects the events of a watch, which it opens anew from its cursor now and then. */
    private static final class Watcher {
        private final Namespace namespace;
        private final long directory;
        private final boolean recursive;
        private final long begun;
        private final List<WatchEvent> heard = new ArrayList<>();
        private Namespace.Watch watch;

        Watcher(Namespace namespace, long directory, boolean recursive) {
            this.namespace = namespace;
            this.directory = directory;
            this.recursive = recursive;
            this.begun = namespace.readVersion();
            this.watch = open(begun);
        }

        private Namespace.Watch open(long cursor) {
            return recursive
                    ? namespace.watchSubtree(MOUNT, directory, cursor)
                    : namespace.watch(MOUNT, directory, cursor, 100_000);
        }

        void listen() {
            WatchEvent event = watch.next(20);
            if (event != null && heard.add(event) && heard.size() % 17 == 0) {
                // Refused when the directory is gone.
                refusal(() -> {
                    Namespace.Watch next = open(watch.cursor());
                    watch.close();
                    watch = next;
                });
            }
        }

        void compare(ModelHistory history) {
            for (WatchEvent event = watch.next(0); event != null; event = watch.next(0)) {
                heard.add(event);
            }
            assertEquals(history.events(directory, recursive, begun), heard, "the watch of " + directory);
        }
    }
}
