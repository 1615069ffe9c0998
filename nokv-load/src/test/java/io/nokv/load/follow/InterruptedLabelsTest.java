package io.nokv.load.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Labels end on their files, whichever transaction of a follower or an import is its last. */
@Tag(Tier.SYSTEM)
class InterruptedLabelsTest {
    @TempDir
    private Path directory;
    private boolean isFinalized = true;

    @Test
    void beforeFormat8ALogInTheTreeCarriesTheLabels() throws IOException {
        isFinalized = false;
        interruptEverywhere(false, "touch f g", "mv f a; mkdir f; mv g b; touch g", List.of(),
                Map.of("a", "f", "b", "g"));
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
    void aFullQuotaHasNoRoomForTheDirectoryOfTheLog(boolean follows) throws IOException {
        interruptEverywhere(follows, "touch f g", "mv f g; ln -s target f", List.of("f", "g"), Map.of("g", "f"),
                InterruptedLabelsTest::fillQuota);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSourceHasTheNameOfTheDirectoryOfTheLog(boolean follows) throws IOException {
        interruptEverywhere(follows, "touch .nokv-displaced f", "mv f g; mkdir f", List.of("f", "g"), Map.of("g", "f"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void beforeFormat8AnEntryWhoseLabelsCannotBeLoggedIsKept(boolean follows) throws IOException {
        try (FollowedTree tree = FollowedTree.beforeFormat8(directory, () -> false)) {
            tree.shell("mkdir d; touch .nokv-displaced other d/{1..20}");
            tree.runImport();
            IntStream.rangeClosed(1, 20).forEach(i -> tree.label("d/" + i, "x".repeat(60_000)));
            tree.shell("mv d z; touch d; echo 1 > other");
            String error;
            if (follows) {
                tree.start(Watching.NONE);
                error = tree.obstacle(true);
                tree.stop();
                assertEquals(2, tree.stat("other").size());
            } else {
                error = assertThrows(NamespaceException.class, tree::runImport).getMessage();
            }
            assertTrue(error.contains("the recovery log has no room"), error);
            assertEquals(20, tree.labels().keySet().stream().filter(path -> path.startsWith("d/")).count());

            tree.shell("rm .nokv-displaced");
            tree.database.unlink(FollowedTree.ROOT, ".nokv-displaced");
            compare(tree, follows);
            assertEquals(IntStream.rangeClosed(1, 20).mapToObj(i -> "z/" + i).sorted().toList(),
                    List.copyOf(tree.labels().keySet()));
        }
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
            try (FollowedTree tree = FollowedTree
                    .beforeFormat8(Files.createDirectory(directory.resolve("run" + commits)), () -> isFinalized)) {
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
