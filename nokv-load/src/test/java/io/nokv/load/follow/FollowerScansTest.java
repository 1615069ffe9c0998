package io.nokv.load.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.SourceFacts.ScanState;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.load.directory.Exclusion;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The costs and the outcomes of scans by subtree, across kills, hangs and hosts. */
@Tag(Tier.SYSTEM)
class FollowerScansTest {
    @TempDir
    private Path directory;
    private FollowedTree tree;

    @BeforeEach
    void open() throws IOException {
        tree = new FollowedTree(directory);
    }

    @AfterEach
    void close() {
        tree.close();
    }

    private long statusCalls(Runnable action) {
        long before = tree.statusCalls.get();
        action.run();
        return tree.statusCalls.get() - before;
    }

    private void assertCalls(String work, long limit, Runnable action) {
        long calls = statusCalls(action);
        System.out.println(work + ": " + calls + " calls of statx");
        assertTrue(calls < limit, work + ": " + calls);
    }

    private void change(String script) {
        tree.shell(script);
        tree.catchUp(false);
    }

    private void assertPathsEqual() {
        assertEquals(tree.shell("find . -mindepth 1 -printf '%P\\n'").lines().sorted().toList(),
                List.copyOf(tree.items().keySet()));
    }

    @Test
    void smallWorkCostsFewCalls() {
        tree.shell("mkdir d{1..20} small; touch d{1..20}/f{1..200} small/{a,b,c}");
        tree.follow(Watching.INOTIFY);
        assertCalls("one ln", 50, () -> change("ln d1/f1 d20/link"));
        assertEquals(tree.stat("d1/f1").inode(), tree.stat("d20/link").inode());
        assertCalls("a wait for three files", 50, () -> assertNull(tree.obstacle("small", true)));
        assertCalls("a chain of 30 directories", 100, () -> change("mkdir -p ../" + "c/".repeat(30) + "; mv ../c ."));
        assertPathsEqual();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mkdir -p d{1..10}/e{1..40}; touch d{1..10}/e{1..40}/f{1..30}",
            "touch f{1..12000}; mkdir a z; touch {a,z}/f"})
    void aStandbyContinuesAKilledComparison(String script) {
        tree.shell(script);
        tree.hasEvents = false;
        long interrupted = statusCalls(() -> {
            killAfter(6_000, Watching.NONE);
            assertTrue(tree.state().scans().progress().entries() > 4_000);
            assertTrue(tree.state().scans().progress().queued() > 0);
            assertEquals("", tree.state().scans().progress().checkpoint());
            tree.host = "second";
            tree.start(Watching.NONE);
            Await.until("the comparison", () -> tree.state().comparedAtMillis() != 0);
        });
        assertPathsEqual();
        assertEquals(0, tree.state().scans().progress().startedAtMillis());
        long whole = statusCalls(() -> tree.catchUp(true));
        System.out.println("with a kill: " + interrupted + " calls of statx; without: " + whole);
        assertTrue(interrupted < whole * 1.05, interrupted + " instead of " + whole);
    }

    private void killAfter(long calls, Watching watching) {
        long limit = tree.statusCalls.get() + calls;
        tree.killWhen(() -> tree.statusCalls.get() > limit, () -> {
            tree.start(watching);
            return Long.MAX_VALUE;
        });
    }

    @Test
    void changesBehindTheCheckpointAreFoundAndWatched() {
        tree.shell("mkdir d{1..9}; touch d{1..9}/f{1..90}");
        tree.runImport();
        tree.labelAll("d1/f1", "d9/f1");
        tree.shell("mv d1/f1 d9/forward");
        killAfter(500, Watching.INOTIFY);
        tree.shell("mv d9/f1 d1/back; mkdir z; touch z/f; rm d2/f2");
        tree.start(Watching.INOTIFY);
        tree.catchUp(false);
        change("touch d{1..9}/watched");
        assertPathsEqual();
        assertEquals(Map.of("d9/forward", "d1/f1", "d1/back", "d9/f1"), tree.labels());
    }

    @Test
    void aDirectoryIsAnsweredBeforeAnEarlierRequestForEverything() {
        tree.shell("mkdir d small; touch d/f{1..3000}");
        tree.follow(Watching.NONE);
        tree.shell("touch small/new");
        tree.stop();
        long whole = tree.request("", true);
        long small = tree.request("small", true);
        AtomicBoolean wasEarlier = new AtomicBoolean();
        tree.beforeStatusOf("f999", () -> wasEarlier.set(
                !Await.value("the answer", tree::state, now -> now.isAnswered(small, true)).isAnswered(whole, true)));
        tree.start(Watching.NONE);
        Await.until("both requests", () -> tree.state().requests().served() == small);
        assertTrue(wasEarlier.get());
        assertEquals(List.of(), tree.state().scans().subtrees());
        assertPathsEqual();
    }

    @Test
    void requestsBeyondTheQueueCompareEverything() {
        tree.shell("mkdir a b");
        tree.follow(Watching.NONE);
        tree.stop();
        for (int i = 0; i < SourceScans.MAX_SUBTREES; i++) {
            tree.request("a", true);
        }
        assertEquals(tree.request("b", true), tree.state().scans().lastWholeComplete());
    }

    @Test
    void eventsAndComparisonsGoOnBesideAHungMount() {
        tree.shell("mkdir a nfs z; touch nfs/f");
        tree.hangMillis = 1_000;
        tree.follow(Watching.INOTIFY);
        tree.hang("nfs");
        tree.shell("touch nfs/g z/f");
        assertTrue(tree.obstacle(true).contains("nfs: the file system does not respond"));
        assertEquals(ScanState.UNREAD, tree.stat("nfs").facts().scanState());
        tree.shell("touch a/f");
        assertNull(tree.obstacle("a", false));
        assertEquals(Set.of("a", "a/f", "nfs", "nfs/f", "z", "z/f"), tree.items().keySet());
        tree.recover();
        Await.until("the recovery", () -> tree.obstacle(false) == null);
        assertEquals(ScanState.READ, tree.stat("nfs").facts().scanState());
        assertPathsEqual();
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "rmdir net/data net"})
    void aHostThatLacksAMountDeletesNothing(String removal) {
        tree.shell("mkdir -p ../data net/data; touch ../data/f");
        assumeTrue(tree.run("mount --bind ../data net/data") == 0, "mounting needs root");
        try {
            tree.follow(Watching.NONE);
            tree.stop();
        } finally {
            tree.shell("umount -l net/data");
        }
        tree.shell(removal);
        tree.host = "second";
        for (int start = 0; start < 2; start++) {
            tree.start(Watching.NONE);
            assertTrue(tree.obstacle(true).contains("is not mounted"));
            tree.stop();
            assertEquals(Set.of("net", "net/data", "net/data/f"), tree.items().keySet());
        }
        assertEquals(ScanState.UNREAD, tree.stat(removal.equals("true") ? "net/data" : "net").facts().scanState());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStoredDirectoryShowsThatItIsExcluded(boolean follows) {
        tree.shell("mkdir -p d/.snapshot; echo > d/.snapshot/stored");
        tree.runImport();
        // The directory stays for a file whose bytes NoKV stores.
        tree.namespace.apply(new Mutation.WriteContent(FollowedTree.MOUNT, tree.stat("d/.snapshot/stored").inode(),
                new ContentChange.Replace(Content.inline(new byte[1])), null), null);
        tree.shell("rm d/.snapshot/stored");
        for (ScanState state : List.of(ScanState.READ, ScanState.EXCLUDED, ScanState.READ)) {
            tree.excluded = state == ScanState.READ ? Set.of() : Set.of(Exclusion.ofPattern(".snapshot"));
            if (follows) {
                tree.follow(Watching.NONE);
                tree.stop();
            } else {
                tree.runImport();
            }
            assertEquals(state, tree.stat("d/.snapshot").facts().scanState());
        }
    }
}
