package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the {@link DraftModel} on a server, with writers that commit during merges, with kills, and with garbage collection. With
 * {@code -Dnokv.seconds=N}, it tries further seeds for N seconds.
 */
@Tag(Tier.INTEGRATION)
class DraftModelTest {
    private static final long SEED = RunSeed.get();
    private static final long MAX_PAUSE_NANOS = 1_000_000;

    /** The end of the server's process. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** A server whose disk can lose power. */
    private static final class Run implements AutoCloseable {
        private final long seed;
        private final Random random;
        private final DraftModel model;
        private final UnaryOperator<TxnRunner> bug;
        private final int bufferedWrites;
        private final ManualClock clock = new ManualClock();
        private final ThreadScheduler scheduler = new ThreadScheduler(1);
        private final SeededEntropy entropy = new SeededEntropy(1);
        private final MemVfs disk = new MemVfs();
        private KvTxnRunner store;
        private DraftModel.Server server;

        Run(long seed, UnaryOperator<TxnRunner> bug) {
            this.seed = seed;
            this.random = new Random(seed);
            this.bug = bug;
            this.bufferedWrites = seed % 2 == 0 ? 8 : KvOptions.defaults().bufferedWrites();
            this.model = new DraftModel(random::nextInt, (rule, details) -> {
                throw new AssertionError(broken(rule) + "\n" + details);
            });
            open();
        }

        private void open() {
            Ports ports = new Ports(clock, entropy, withShortPauses(), disk);
            store = KvTxnRunner.open("data", EngineOptions.defaults(),
                    KvOptions.defaults().withBufferedWrites(bufferedWrites), ports);
            TxnRunner runner = bug.apply(store);
            server = new DraftModel.Server(
                    NamespaceExecutor.start(runner, ports, ExecutorOptions.DEFAULT.withTrashMillis(1_000)), runner);
        }

        /** The reclaimer pauses in proportion to the time that it has worked, which includes each jump of the manual clock. */
        private Scheduler withShortPauses() {
            return (Scheduler) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Scheduler.class},
                    (_, method, arguments) -> {
                        if (method.getName().equals("pause")) {
                            arguments[0] = Math.min((long) arguments[0], MAX_PAUSE_NANOS);
                        }
                        try {
                            return method.invoke(scheduler, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }

        /** Restarts from what the disk has now. */
        private void kill() {
            server.namespace().close();
            store.kv().awaitBackground();
            disk.crash(entropy);
            open();
            model.tally().merge("Kills", 1, Integer::sum);
        }

        /** Returns a progress callback that lets another writer commit during the call, or kills the server. */
        private LongConsumer disturbance() {
            int[] callsLeft = {random.nextInt(40)};
            boolean kills = random.nextInt(6) == 0;
            return _ -> {
                if (callsLeft[0]-- == 0) {
                    if (kills) {
                        throw new Killed();
                    }
                    // A writer would wait for a staged commit, which runs on this thread.
                    if (StackWalker.getInstance()
                            .walk(frames -> frames.noneMatch(frame -> frame.getMethodName().equals("stage")))) {
                        model.change(server, false);
                        model.tally().merge("Concurrent writers", 1, Integer::sum);
                    }
                }
            };
        }

        private void change(int most, boolean inDraft) {
            for (int i = random.nextInt(most + 1); i > 0; i--) {
                clock.passMillis(1);
                model.change(server, inDraft);
            }
        }

        Map<String, Integer> run(int rounds) {
            try {
                return runRounds(rounds);
            } catch (NamespaceException e) {
                // The collector runs in the background, so any call can miss a blob before the model's next check does.
                if (e.reason() == Reason.BLOB_NOT_FOUND
                        || (e.reason() == Reason.VERSION_TOO_OLD && e.getMessage().contains("blobs"))) {
                    throw new AssertionError(broken(DraftModel.BLOBS_RULE), e);
                }
                throw e;
            }
        }

        private String broken(String rule) {
            return rule + " is broken; replay: ./nokv test DraftModelTest --seed " + seed;
        }

        private Map<String, Integer> runRounds(int rounds) {
            model.createOrigin(server);
            IntStream.range(0, 40).forEach(_ -> model.change(server, false));
            model.createDraft(server);
            for (int round = 0; round < rounds; round++) {
                boolean meets = random.nextInt(3) == 0;
                if (meets && random.nextInt(5) == 0) {
                    model.rewriteBoth(server);
                } else if (meets) {
                    model.changeBoth(server);
                }
                change(meets ? 2 : 6, true);
                change(random.nextInt(3), false);
                if (random.nextInt(3) == 0) {
                    collect();
                }
                merge();
                if (random.nextInt(4) == 0) {
                    rollBack();
                } else if (random.nextInt(6) == 0) {
                    model.snapshot(server);
                }
            }
            server.namespace().close();
            assertEquals(List.of(), Fsck.findings(store.latest(), 5));
            return model.tally();
        }

        private void collect() {
            for (int i = 0; i < 2; i++) {
                clock.passMillis(KvOptions.defaults().retentionMillis() + 1);
                store.kv().collectGarbage();
                model.drain(server);
            }
            model.checkBlobs(server);
        }

        private void merge() {
            model.review(server);
            change(1, true);
            try {
                model.merge(server, disturbance());
                if (random.nextInt(15) == 0) {
                    kill();
                }
            } catch (Killed _) {
                kill();
            }
            model.checkMerge(server);
            model.finish(server);
        }

        private void rollBack() {
            try {
                model.rollBack(server, disturbance());
                model.checkRollback(server);
            } catch (Killed _) {
                kill();
            }
            model.finish(server);
        }

        @Override
        public void close() {
            server.namespace().close();
            store.close();
            scheduler.close();
        }
    }

    @Test
    void everyMergeAndRollbackFollowsTheRules() {
        Map<String, Integer> tally = new TreeMap<>();
        long seconds = Long.getLong("nokv.seconds", 0);
        long end = System.nanoTime() + seconds * 1_000_000_000;
        List<String> wanted = List.of("Merges", "Merges won by DRAFT", "Merges won by ORIGIN", "Rejected merges",
                "Rollbacks", "Concurrent writers", "Kills", "Released blobs");
        for (long seed = SEED; seed < SEED
                + (seconds > 0 ? 3 : Tier.size(tally.keySet().containsAll(wanted) ? 1 : 6, 60))
                || System.nanoTime() - end < 0; seed++) {
            try (Run run = new Run(seed, UnaryOperator.identity())) {
                run.run(80).forEach((what, times) -> tally.merge(what, times, Integer::sum));
            }
        }
        System.out.println(tally);
        assertTrue(tally.keySet().containsAll(wanted), tally::toString);
    }

    private static void assertFound(UnaryOperator<TxnRunner> bug, String rule) {
        AssertionError found = assertThrows(AssertionError.class, () -> {
            for (long seed = SEED; seed < SEED + 50; seed++) {
                try (Run run = new Run(seed, bug)) {
                    run.run(80);
                }
            }
        });
        assertTrue(found.getMessage().startsWith(rule), found::getMessage);
    }

    @Test
    void aCollectorThatReleasesTheBlobsOfABaseIsFound() {
        assertFound(DraftModel::withBasesIgnoredByTheCollector, DraftModel.BLOBS_RULE);
    }

    @Test
    void aCollectorThatForgetsWhichTreesHoldABlobIsFound() {
        assertFound(BlobHolderBugs::forgettingHolders, DraftModel.BLOBS_RULE);
    }

    @Test
    void aMergeThatChecksNoRowsIsFound() {
        assertFound(store -> new ForwardingTxnRunner(store) {
            @Override
            public Txn begin() {
                return new ForwardingTxn(store.begin()) {
                    @Override
                    public void check(byte[] key) {
                        if (!(RowKey.parse(key) instanceof RowKey.Dentry)
                                && !(RowKey.parse(key) instanceof RowKey.Directory)) {
                            txn.check(key);
                        }
                    }
                };
            }
        }, "the result of a merge");
    }
}
