package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The sizes in a journal add up to those of the tree. {@link JournalReplay} also checks this in the random histories of other tests. */
class JournalSizesTest {
    private static List<String> sizesAfter(NamespaceUnderTest fs, Runnable action) {
        long version = fs.namespace().readVersion();
        action.run();
        return JournalReplay.read(fs.namespace(), JournalQuery.afterVersion(version)).stream()
                .map(change -> JournalTest.show(change) + " " + change.sizeDelta() + " " + change.treeBytes()).toList();
    }

    private static Runnable removal(NamespaceUnderTest fs, String name) {
        return () -> fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of(name)));
    }

    @Test
    void aRemovedTreeReportsTheSizeOfItsFiles() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            fs.namespace().journals().set(MOUNT, 0, 0);
            long tree = fs.mkdir(ROOT, "a");
            long below = fs.mkdir(tree, "b");
            IntStream.range(0, 19).forEach(i -> fs.file(below, "f" + i, 10));
            long linked = fs.file(tree, "linked", 7);
            assertEquals(List.of("CREATE/LINK /kept 0 null", "UPDATE /a/linked 0 null"),
                    sizesAfter(fs, () -> fs.link(linked, ROOT, "kept")));
            assertEquals(List.of("UPDATE /kept 2 null", "UPDATE /a/linked 0 null"),
                    sizesAfter(fs, () -> fs.resize(linked, 9)));
            assertEquals(List.of("RENAME /a /c 0 199"), sizesAfter(fs, () -> fs.rename(ROOT, "a", ROOT, "c")));
            assertEquals(List.of("DELETE/TRASH /c -190 199"), sizesAfter(fs, removal(fs, "c")));
            assertEquals(List.of("DELETE /kept -9 9"), sizesAfter(fs, () -> fs.unlink(ROOT, "kept")));
        }
    }

    @Test
    void aLargeTreeIsCountedFromItsTotals() {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open(TestStore.KV::open,
                ExecutorOptions.DEFAULT.withTotals(new TotalsOptions(0, 0, 1_000, 2, 1_000)))) {
            long tree = fs.mkdir(ROOT, "a");
            IntStream.range(0, 300).forEach(i -> fs.file(fs.mkdir(tree, "d" + i), "f", 10));
            fs.awaitBackground();
            fs.namespace().journals().set(MOUNT, 0, 0);
            assertEquals(List.of("DELETE/TRASH /a -3000 3000"), sizesAfter(fs, removal(fs, "a")));
        }
    }

    @Test
    void theDeltasOfRandomTransactionsAddUp() throws Exception {
        Replay.run(JournalSizesTest.class, "theDeltasOfRandomTransactionsAddUp", entropy -> {
            Random random = new Random(entropy.nextLong());
            try (NamespaceUnderTest fs = NamespaceUnderTest.open(TestStore.KV::open,
                    ExecutorOptions.DEFAULT.withTotals(new TotalsOptions(0, 0, 40, 1, 25)))) {
                fs.namespace().journals().set(MOUNT, 0, 0);
                JournalReplay copy = new JournalReplay(fs.namespace());
                for (int step = 0; step < Tier.size(240, 6_000); step++) {
                    JournalTest.randomTransaction(fs, random);
                    if (step % 20 == 19) {
                        copy.catchUpAndCompare(fs.namespace());
                    }
                }
            }
        });
    }
}
