package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Subtree totals equal a walk over the entries: at the latest and at earlier versions, and in transactions, while checkpoints are written. */
@Tag(Tier.INTEGRATION)
class RandomTotalsTest {
    private static final int STEPS = Integer.getInteger("nokv.steps", Tier.size(360, 20_000));
    /** Checkpoints follow each other at once and take several transactions. A few commits are too large for the log. */
    private static final ExecutorOptions OPTIONS = ExecutorOptions.DEFAULT.withTrashMillis(1L << 50)
            .withTotals(new TotalsOptions(0, 0, 40, 1, 25));

    @Test
    void onOneServerWithStagedTransactions() throws Exception {
        run("onOneServerWithStagedTransactions", STEPS,
                NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 8), OPTIONS));
    }

    @Test
    void onSeveralNodesWhoseLeaderChanges() throws Exception {
        run("onSeveralNodesWhoseLeaderChanges", STEPS, NamespaceUnderTest.spread(TestStore.KV::open, OPTIONS, 3));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void onPostgres() throws Exception {
        run("onPostgres", STEPS / 6, NamespaceUnderTest.open(TestStore.POSTGRES::open, OPTIONS));
    }

    private void run(String test, int steps, NamespaceUnderTest fs) throws Exception {
        try (fs) {
            Replay.run(getClass(), test, entropy -> new Run(fs, entropy).steps(steps));
        }
    }

    private static final class Run {
        private static final int MAX_ENTRIES = 300;

        private final NamespaceUnderTest fs;
        private final SeededEntropy entropy;
        private final RandomMutations mutations;
        private final List<Long> versions = new ArrayList<>();
        private int comparisons;
        private int byTotals;

        Run(NamespaceUnderTest fs, SeededEntropy entropy) {
            this.fs = fs;
            this.entropy = entropy;
            this.mutations = new RandomMutations(entropy, MOUNT).removingTrees();
            mutations.session(fs.namespace().createSession(MOUNT, "files", 3_600_000).id(), true);
        }

        void steps(int steps) {
            fs.awaitBackground();
            for (int step = 0; step < steps; step++) {
                try {
                    step();
                } catch (NamespaceException e) {
                    // Clones, restores and commits can be rejected like any random change.
                    assertFalse(e.reason() == Reason.CORRUPTION || e.reason() == Reason.INTERNAL, e::toString);
                }
            }
            fs.awaitBackground();
            assertEquals(List.of(), WalkedTotals.findings(fs.runner));
            assertTrue(2 * byTotals > comparisons, byTotals + " of " + comparisons + " reads used totals");
        }

        private void step() {
            int roll = entropy.nextInt(100);
            if (roll < 60) {
                for (int i = 0; i < 3; i++) {
                    change(fs::apply);
                }
                versions.add(fs.runner.readVersion());
            } else if (roll < 68) {
                transaction();
            } else if (roll < 86) {
                try (NamespaceView view = fs.namespace().view(entropy.nextInt(3) == 0 ? earlierVersion() : 0)) {
                    compare(view);
                }
            } else if (roll < 92) {
                fs.awaitBackground();
            } else if (roll < 94) {
                assertEquals(List.of(), WalkedTotals.findings(fs.runner));
            } else if (roll < 95) {
                shrink();
            } else if (roll < 96) {
                fs.namespace().cloneSubtree(MOUNT, mutations.directory(), 0, mutations.directory(),
                        FileName.of("clone"), _ -> {});
                shrink();
            } else if (roll < 97) {
                fs.namespace().restoreSubtree(MOUNT, mutations.directory(), earlierVersion(),
                        RestoreResult.Missing.RECREATE, _ -> {});
            } else if (roll < 98) {
                fs.namespace().snapshotSubtree(MOUNT, ROOT, "");
            } else if (fs.spread != null) {
                fs.spread.shuffle(entropy);
            } else {
                fs.reopen();
                fs.awaitBackground();
            }
        }

        private long earlierVersion() {
            return versions.isEmpty()
                    ? 0
                    : versions.get(versions.size() - 1 - entropy.nextInt(Math.min(versions.size(), 50)));
        }

        private void change(Function<Mutation, MutationResult> apply) {
            try {
                Mutation mutation = mutations.next();
                MutationResult result = apply.apply(mutation);
                if (mutation instanceof Mutation.Create) {
                    mutations.made(result.entry().inode(), result.entry().attributes().isDirectory());
                }
            } catch (NamespaceException e) {
                assertFalse(e.reason() == Reason.CORRUPTION || e.reason() == Reason.INTERNAL, e::toString);
            }
        }

        private void transaction() {
            try (NamespaceTxn txn = fs.namespace().begin()) {
                int mark = txn.mark();
                for (int left = entropy.nextInt(10) == 0 ? 150 : 12; left > 0; left--) {
                    change(txn::apply);
                    switch (entropy.nextInt(24)) {
                        case 0 -> txn.rollbackTo(mark);
                        case 1, 2 -> mark = txn.mark();
                        case 3 -> change(fs::apply);
                        case 4 -> compare(txn);
                        default -> {}
                    }
                }
                compare(txn);
                txn.commit();
            }
        }

        /** Empties the trash, and removes a tree if the mount has become large. */
        private void shrink() {
            try (NamespaceView view = fs.namespace().view(0)) {
                if (WalkedTotals.below(view, ROOT, 0).size() > MAX_ENTRIES) {
                    List<Entry> top = WalkedTotals.below(view, ROOT, 1);
                    fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, top.get(entropy.nextInt(top.size())).name()));
                }
                for (Entry entry : WalkedTotals.below(view, Namespace.TRASH_INODE, 1)) {
                    fs.apply(new Mutation.RemoveSubtree(MOUNT, Namespace.TRASH_INODE, entry.name()));
                }
            }
        }

        private void compare(NamespaceView view) {
            List<Long> directories = new ArrayList<>(List.of(ROOT));
            WalkedTotals.below(view, ROOT, 0).stream().filter(entry -> entry.attributes().isDirectory())
                    .forEach(entry -> directories.add(entry.inode()));
            for (long directory : List.of(ROOT, directories.get(entropy.nextInt(directories.size())),
                    directories.get(entropy.nextInt(directories.size())))) {
                comparisons++;
                try {
                    byTotals += WalkedTotals.compare(view, directory) ? 1 : 0;
                } catch (NamespaceException e) {
                    throw new AssertionError("cannot read directory " + directory, e);
                }
            }
        }
    }
}
