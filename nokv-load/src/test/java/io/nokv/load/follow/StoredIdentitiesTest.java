package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static io.nokv.load.follow.FollowedTree.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourceFacts.ScanState;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.input.InputOptions;
import io.nokv.load.list.ListFiles;
import io.nokv.load.list.ListLoad;
import io.nokv.load.list.ListReader;
import io.nokv.load.list.PathList;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The moves and the hard links that a follower finds through the identity map. */
@Tag(Tier.SYSTEM)
class StoredIdentitiesTest {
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

    /** Grants, quotas and snapshots are attached to the inode. */
    @ParameterizedTest
    @EnumSource
    void aMovedDirectoryKeepsItsInodeAndTheLabelsOfSavedFiles(Watching watching) {
        tree.shell("mkdir run; touch run/f");
        tree.follow(watching);
        tree.labelAll("run/f");
        long run = tree.stat("run").inode();
        tree.shell("echo 1 > run/new; mv run/new run/f; mkdir done; mv run done/");
        tree.catchUp(watching == Watching.NONE);
        assertEquals(run, tree.stat("done/run").inode());
        assertEquals(Map.of("done/run/f", "run/f"), tree.labels());
    }

    @Test
    void rotatedDirectoriesKeepTheirInodes() {
        tree.shell("mkdir 0 1 2");
        tree.follow(Watching.NONE);
        List<Long> inodes = Stream.of("0", "1", "2").map(path -> tree.stat(path).inode()).toList();
        tree.shell("mv 2 3; mv 1 2; mv 0 1; mkdir 0");
        tree.catchUp(true);
        assertEquals(inodes, Stream.of("1", "2", "3").map(path -> tree.stat(path).inode()).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"from,to", "to", "from,from,"})
    void attachmentsSurviveAMoveOutOfTheScannedSubtree(String order) {
        tree.shell("mkdir -p from/d to; touch from/{f,g,saved,deleted,d/h}");
        tree.follow(Watching.NONE);
        tree.labelAll("from/f", "from/g", "from/saved", "from/deleted", "from/d/h");
        long moved = tree.stat("from/d").inode();
        tree.shell("mv from/{f,g,d} to; touch from/{g,new}; mv from/new from/saved; rm from/deleted");
        for (String path : order.split(",", -1)) {
            assertNull(tree.obstacle(path, true));
            assertFalse(tree.items().containsKey("from/f"));
        }
        Map<String, String> expected = Map.of("to/f", "from/f", "to/g", "from/g", "from/saved", "from/saved", "to/d/h",
                "from/d/h");
        assertTrue(tree.labels().entrySet().containsAll(expected.entrySet()), tree.labels().toString());
        assertEquals(moved, tree.stat("to/d").inode());
        tree.catchUp(true);
        assertEquals(expected, tree.labels());
        assertFalse(tree.items().containsKey(".nokv-displaced"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutABirthTimeOnlyTheHandleMovesADirectory(boolean hasSameHandle) {
        tree.shell("mkdir a");
        tree.follow(Watching.NONE);
        Attributes old = tree.stat("a");
        SourceFacts facts = old.facts();
        assumeTrue(facts.handle() != 0 && FileSystems.hasStableInodes(tree.top.toString().getBytes(UTF_8)),
                "no stable file handles");
        tree.namespace
                .apply(Mutation.SetAttr.refresh(MOUNT, old.inode(), null, new SourceFacts(0, "", "", facts.inode(), 0,
                        false, facts.ctimeNs(), ScanState.READ, facts.handle() + (hasSameHandle ? 0 : 1), true)), null);
        tree.shell("mv a b");
        tree.catchUp(true);
        assertEquals(hasSameHandle, old.inode() == tree.stat("b").inode());
    }

    @Test
    void aFileThatMovesBehindAComparisonGetsItsLabelsInTheNextOne() {
        tree.shell("mkdir a m z; touch m/f{1..500} z/{f,deleted}");
        tree.follow(Watching.NONE);
        tree.labelAll("z/f", "z/deleted");
        tree.beforeStatusOf("f99", () -> tree.shell("mv z/f a/f; rm z/deleted"));
        tree.catchUp(true);
        assertEquals(Map.of(), tree.labels());
        tree.beforeStatusOf("f99", () -> tree.shell("touch z/busy"));
        tree.catchUp(true);
        assertEquals(Map.of("a/f", "z/f"), tree.labels());
        assertFalse(tree.items().containsKey(".nokv-displaced"));
    }

    private void assertTotalsEqual() {
        DiskUsage usage = tree.namespace.du(MOUNT, ROOT, 0);
        assertEquals(tree.shell("du -s --inodes . | cut -f1").strip(),
                String.valueOf(usage.files() + usage.directories()));
    }

    private int mapRows() {
        int[] rows = {0};
        byte[] prefix = SourceRecord.identityPrefix(1, 0);
        PrefixScan.forEach(tree.database.runner.latest(), Arrays.copyOf(prefix, prefix.length - Long.BYTES),
                (_, _) -> rows[0]++);
        return rows[0];
    }

    @Test
    void hardLinksCountOnceAndLeaveNoRowsBehind() {
        tree.shell("mkdir day1; touch day1/f{1..500}");
        tree.follow(Watching.NONE);
        tree.shell("cp -al day1 day2");
        tree.hints.add("day2", true);
        tree.catchUp(false);
        assertTotalsEqual();
        assertEquals(503, mapRows());
        tree.shell("touch new; mv new day1/f1; rm day1/f?? day1/f??? day1/f[2-9] day2/*");
        tree.catchUp(true);
        assertEquals(4, mapRows());
        assertEquals(List.of(), Fsck.findings(tree.database.runner.latest(), 10));
    }

    @Test
    void aSearchShowsOnlyWhatTheUserMaySee() {
        tree.shell("mkdir open secret; touch secret/{f,g}; ln secret/f open/f");
        tree.follow(Watching.NONE);
        long open = tree.stat("open").inode();
        tree.database.namespace().users().create("root", null, true);
        tree.database.namespace().users().create("ada", null, false);
        tree.database.namespace().users().grant("ada", MOUNT, open, Privilege.READ);
        Sources ofAda = new AccessControl(tree.database.namespace(), false).as("ada").sources();
        List<Sources.Identity> wanted = Stream.of("secret/f", "secret/g")
                .map(path -> new Sources.Identity(tree.stat(path).facts().inode(), 0)).toList();
        assertEquals(List.of("f"),
                ofAda.find(MOUNT, open, wanted).stream().flatMap(List::stream).map(Sources.Match::path).toList());
        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> ofAda.find(MOUNT, ROOT, wanted)));
    }

    /** An entry that keeps its version causes no row in the journal. */
    @Test
    void theFactsOfFormat5AreCompletedWithoutChanges() {
        tree.shell("mkdir a c; touch a/f{1..200} c/f; cp -al a b");
        tree.follow(Watching.NONE);
        tree.labelAll("c/f");
        tree.shell("mv c/f c/g");
        assertNull(tree.obstacle("c", true));
        assertTotalsEqual();
        tree.stop();
        tree.items().values().stream().map(item -> item.entry().attributes()).forEach(stored -> tree.database
                .apply(Mutation.SetAttr.refresh(MOUNT, stored.inode(), null, stored.facts().inFormat5())));
        tree.database.apply(Mutation.SetAttr.refresh(MOUNT, ROOT, null, tree.stat("").facts().inFormat5()));
        assertEquals(0, mapRows());
        long version = tree.namespace.readVersion();
        tree.shell("mv c/g c/h");
        tree.follow(Watching.NONE);
        assertEquals(Map.of("c/h", "c/f"), tree.labels());
        assertEquals(205, mapRows());
        tree.items().forEach((path, item) -> {
            assertEquals(path.startsWith("c"), item.entry().attributes().version() > version, path);
            assertNotEquals(0, item.entry().attributes().facts().ctimeNs(), path);
        });
    }

    private void load(String rows) {
        tree.database.clock.passMillis(10);
        try (PathList list = new PathList(LocalFile.temporarySpace(), 1 << 16, row -> fail(row.message()))) {
            ListReader reader = new ListReader(list, MOUNT, () -> {});
            new ListFiles(reader, LocalFile.temporarySpace(),
                    new ByteArrayInputStream(("path,size,mtime_ns,tier\n" + rows).getBytes(UTF_8)), _ -> fail())
                    .read(List.of("-"), new InputOptions(Map.of("format", "csv"), false));
            reader.finish();
            new ListLoad(tree.namespace, new LoadOptions(true, true, false, 50, 2), new LoadCounters(),
                    tree.notices::add).run(list, MOUNT, MOUNT, new byte[]{'/'});
        }
    }

    @Test
    void aListingMovesLabelsButNotItsOwnColumns() {
        load("a/f,100,5,hot\nkept,1,6,hot\n");
        tree.labelAll("a/f");
        load("b/f,100,5,cold\nkept,1,6,hot\n");
        assertEquals(Map.of("b/f", "a/f"), tree.labels());
        assertEquals("cold", new String(
                tree.namespace.getXattr(MOUNT, tree.stat("b/f").inode(), XattrName.of("user.tier"), 0), UTF_8));
        // The old directory in the trash uses 100 bytes of the quota.
        tree.namespace.setQuota(MOUNT, ROOT, 250, 0);
        load("b/g,100,5,cold\nkept,1,6,hot\n");
        assertEquals(Set.of("b", "b/g", "kept"), tree.items().keySet());
        assertTrue(tree.notices.toString().contains("no room for both names"));
    }
}
