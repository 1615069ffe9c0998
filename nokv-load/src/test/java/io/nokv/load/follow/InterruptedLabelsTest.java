package io.nokv.load.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.labels.DisplacedLogs;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Labels end on their files, whichever transaction of a follower or an import is its last. */
@Tag(Tier.SYSTEM)
class InterruptedLabelsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void theLogOfAnEarlierReleaseIsRecovered(boolean follows, boolean isOnTop) throws IOException {
        try (FollowedTree tree = new FollowedTree(directory)) {
            assumeTrue(!tree.shell("touch f g; stat -c %W .").strip().equals("0"),
                    "the file system has no birth times");
            tree.runImport();
            tree.labelAll("f", "g");
            tree.shell("mv f a; mkdir f");
            DisplacedLogs.deleteAndLog(tree.database, "f", isOnTop);
            assertEquals(Map.of("g", "g"), tree.labels());

            compare(tree, follows);
            assertEquals(Map.of("a", "f", "g", "g"), tree.labels());
            assertEquals(Set.of("a", "f", "g"), tree.items().keySet());
            assertEquals(List.of(), tree.namespace.listXattrs(FollowedTree.MOUNT, FollowedTree.ROOT, 0));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pathsChangeTheirTypes(boolean follows) throws IOException {
        interruptEverywhere(follows, "mkdir d; touch b c d/in first link",
                "mv b a; mkdir b new; mv c d new; ln -s target c; touch d; ln -f first link",
                List.of("a", "b", "c", "d", "first", "link", "new"),
                Map.of("a", "b", "new/c", "c", "new/d/in", "d/in", "first", "link", "link", "link"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pathsAreReusedByTheSameType(boolean follows) throws IOException {
        interruptEverywhere(follows, "mkdir d; touch f saved x y; ln -s 1 s",
                "mkdir new; mv d f s new; mkdir d; touch f; ln -s 2 s; mv x t; mv y x; mv t y; mv saved saved~; touch saved",
                List.of("d", "f", "new", "s", "saved", "saved~", "x", "y"),
                Map.of("new/d", "d", "new/f", "f", "new/s", "s", "saved", "saved", "x", "y", "y", "x"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theNewPathIsWrittenBeforeTheOldOneIsReused(boolean follows) throws IOException {
        interruptEverywhere(follows, "touch z", "mv z a; touch z $(seq -f m%g 60)", List.of("a", "z"),
                Map.of("a", "z"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aQuotaIsFull(boolean follows) throws IOException {
        interruptEverywhere(follows, "touch f g", "mv f g; ln -s target f", List.of("f", "g"), Map.of("g", "f"),
                InterruptedLabelsTest::fillQuota);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSourceHasTheNameOfTheDirectoryOfTheLog(boolean follows) throws IOException {
        interruptEverywhere(follows, "touch .nokv-displaced f", "mv f g; mkdir f", List.of("f", "g"), Map.of("g", "f"));
    }

    private static void fillQuota(FollowedTree tree) {
        tree.namespace.setQuota(FollowedTree.MOUNT, FollowedTree.ROOT, 0,
                tree.namespace.quota(FollowedTree.MOUNT, FollowedTree.ROOT).usedInodes());
    }

    private void interruptEverywhere(boolean follows, String setUp, String change, List<String> hinted,
            Map<String, String> expected) throws IOException {
        interruptEverywhere(follows, setUp, change, hinted, expected, _ -> {});
    }

    /** @param expected the labels in the end; each is the path that it was set on */
    private void interruptEverywhere(boolean follows, String setUp, String change, List<String> hinted,
            Map<String, String> expected, Consumer<FollowedTree> beforeChange) throws IOException {
        boolean isInterrupted = true;
        for (int commits = 0; isInterrupted; commits++) {
            try (FollowedTree tree = new FollowedTree(Files.createDirectory(directory.resolve("run" + commits)))) {
                assumeTrue(!tree.shell(setUp + "; stat -c %W .").strip().equals("0"),
                        "the file system has no birth times");
                compare(tree, follows);
                tree.labelAll(expected.values().toArray(String[]::new));
                beforeChange.accept(tree);
                tree.shell(change);
                tree.remainingTransactions.set(commits);
                isInterrupted = !applies(tree, follows, hinted);
                assertTrue(isInterrupted || commits > 0);
                tree.remainingTransactions.set(Long.MAX_VALUE);
                if (isInterrupted) {
                    compare(tree, follows);
                }
                String when = "after " + commits + " transactions";
                assertEquals(expected, tree.labels(), when);
                if (isInterrupted || !follows) {
                    assertEquals(tree.shell("find . -mindepth 1 -printf '%P\\n'").lines().sorted().toList(),
                            List.copyOf(tree.items().keySet()), when);
                }
                assertEquals(Files.exists(tree.top.resolve(".nokv-displaced")),
                        tree.items().containsKey(".nokv-displaced"), when);
                assertEquals(List.of(), tree.namespace.listXattrs(FollowedTree.MOUNT, FollowedTree.ROOT, 0), when);
                assertEquals(tree.shell("stat -c %.9Y . | tr -d .").strip(), Long.toString(tree.stat("").mtimeNs()),
                        when);
                tree.stop();
                assertEquals(List.of(), Fsck.findings(tree.database.runner.latest(), 10), when);
            }
        }
    }

    private static void compare(FollowedTree tree, boolean follows) {
        if (follows) {
            tree.follow(Watching.NONE);
        } else {
            tree.runImport();
        }
    }

    /** Applies the change, and returns false if that was interrupted. */
    private static boolean applies(FollowedTree tree, boolean follows, List<String> hinted) {
        try {
            if (follows) {
                Hints hints = tree.hints;
                synchronized (hints) {
                    hinted.forEach(path -> hints.add(path, false));
                }
                try {
                    tree.catchUp(false);
                } finally {
                    tree.stop();
                }
            } else {
                tree.runImport();
            }
            return true;
        } catch (CancellationException | CompletionException e) {
            if (tree.remainingTransactions.get() >= 0) {
                throw e;
            }
            return false;
        }
    }
}
