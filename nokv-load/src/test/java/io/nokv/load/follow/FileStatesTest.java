package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.input.InputOptions;
import io.nokv.load.list.ListFiles;
import io.nokv.load.list.ListLoad;
import io.nokv.load.list.ListReader;
import io.nokv.load.list.PathList;
import io.nokv.load.tree.FileContents;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The link count, the access time and the checksum of an indexed file, while the file changes in its source. */
class FileStatesTest {
    private static final String SHA256 = "ab".repeat(32);
    private static final String FIND = "%P,%y,%s,%T@,%i,%n\\n";

    private FollowedTree tree;
    private volatile boolean isFinalized = true;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        tree = new FollowedTree(directory,
                NamespaceUnderTest.open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                    @Override
                    public String pendingUpgrade(int format) {
                        return isFinalized || format < 10 ? super.pendingUpgrade(format) : "run nokv upgrade";
                    }
                }));
    }

    @AfterEach
    void close() {
        tree.close();
    }

    private void load(String text, Map<String, String> options) {
        tree.database.clock.passMillis(10_000);
        try (PathList list = new PathList(LocalFile.temporarySpace(), 1 << 16, row -> Assertions.fail(row.message()))) {
            ListReader reader = new ListReader(list, MOUNT, () -> {});
            new ListFiles(reader, LocalFile.temporarySpace(), new ByteArrayInputStream(text.getBytes(UTF_8)),
                    _ -> Assertions.fail()).read(List.of("-"), new InputOptions(options, false));
            reader.finish();
            new ListLoad(tree.interruptible(), new LoadOptions(true, false, false, 50, 2), new LoadCounters(),
                    tree.notices::add).run(list, MOUNT, MOUNT, "/".getBytes(UTF_8));
        }
    }

    private void find(String rows) {
        load(rows, Map.of("printf", FIND));
    }

    private void csv(String text) {
        load(text, Map.of("format", "csv"));
    }

    private List<Long> links(String... paths) {
        return Stream.of(paths).map(path -> tree.stat(path).totalLinkCount()).toList();
    }

    /** Returns the checksum of a file, followed by the names of its extended attributes. */
    private String digests(String path) {
        long inode = tree.stat(path).inode();
        Content content = new FileContents(tree.namespace, MOUNT, 0).of(inode);
        return (content.checksum() + tree.namespace.listXattrs(MOUNT, inode, 0).stream()
                .map(xattr -> " " + xattr.name().escaped()).collect(Collectors.joining())).strip();
    }

    private void change(boolean follows, String script) {
        tree.shell(script);
        if (follows) {
            tree.catchUp(false);
        } else {
            tree.runImport();
        }
    }

    @Tag(Tier.SYSTEM)
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLinkCountIsThatOfTheSource(boolean follows) {
        tree.shell("mkdir d e; touch alone a b; ln a ../outside; ln b d/b; ln b e/b");
        if (follows) {
            tree.follow(Watching.INOTIFY);
        }
        change(follows, "true");
        assertEquals(List.of(1L, 2L, 3L), links("alone", "a", "b"));
        assertEquals(1, tree.stat("a").linkCount());
        change(follows, "ln a d/a; rm d/b");
        assertEquals(List.of(3L, 2L), links("a", "b"));
        change(follows, "rm -r e; mv d/a ../moved");
        assertEquals(List.of(3L, 1L), links("a", "b"));
        tree.shell("rm ../outside ../moved; ln alone ../new");
        if (follows) {
            // A change outside the source sends no event.
            tree.catchUp(true);
        }
        change(follows, "true");
        assertEquals(List.of(2L, 1L), links("alone", "a"));
    }

    @Test
    void aListingGivesTheLinkCount() {
        find("a,f,5,7,11,3\nb,f,5,7,11,3\nc,f,5,7,12,2\nd,f,5,7,13,1\n");
        assertEquals(List.of(3L, 3L, 2L, 1L), links("a", "b", "c", "d"));
        csv("path,label\nc,x\n");
        assertEquals(List.of(2L), links("c"));
        find("c,f,5,7,12,1\nd,f,5,7,13,4\n");
        assertEquals(List.of(1L, 4L), links("c", "d"));
    }

    @Test
    void anExportGivesOnlyTheLinkCountOfItsSource() {
        csv("""
                path,type,inode,link_count,rdev,content_kind,source_link_count
                a,FILE,5,2,0,NONE,
                b,FILE,5,2,0,NONE,
                c,FILE,6,1,0,NONE,7
                """);
        tree.database.unlink(FollowedTree.ROOT, "b");
        assertEquals(List.of(1L, 7L), links("a", "c"));
    }

    @Test
    void anAccessTimeIsUnknownUntilAListOrAClientGivesIt() {
        find("d/a,f,5,7,11,1\nb,f,5,7,12,1\n");
        find("d/a,f,6,7,11,1\nb,f,5,7,12,1\n");
        assertTrue(Stream.of("d", "d/a", "b").allMatch(path -> tree.stat(path).facts().lacksAtime()));
        assertEquals(tree.stat("b").mtimeNs(), tree.stat("b").atimeNs());
        // This time equals the substitute.
        load("d/a,7\n", Map.of("printf", "%P,%A@\\n"));
        long inode = tree.stat("b").inode();
        tree.database.apply(new Mutation.SetAttr(MOUNT, inode, null, null, null, null, 9L, null, null));
        find("d/a,f,7,7,11,1\nb,f,5,7,12,1\n");
        assertTrue(Stream.of("d/a", "b").noneMatch(path -> tree.stat(path).facts().lacksAtime()));
    }

    @Test
    void anUnfinalizedDatabaseDropsTheNewFactsAndIsNotRewritten() {
        isFinalized = false;
        String listing = "a,f,5,7,11,3\nb,f,5,7,12,1\n";
        find(listing);
        assertFalse(tree.stat("a").facts().needsFormat10() || tree.stat("b").facts().needsFormat10());
        tree.remainingTransactions.set(0);
        find(listing);
        tree.remainingTransactions.set(Long.MAX_VALUE);
        find("a,f,6,7,11,3\n");
        assertEquals(List.of(1L), links("a"));
        isFinalized = true;
        find("a,f,6,7,11,3\n");
        assertEquals(List.of(3L), links("a"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"a,f,5,8,11,1", "a,f,5,7,12,1", "a,f,6,7,11,1"})
    void aListingOfAnotherStateDropsTheChecksumAndItsCopies(String row) {
        find("a,f,5,7,11,1\n");
        // Release 0.9.0 stored this copy for the column sha256.
        csv("path,user.sha256,md5,label\na," + SHA256 + ",cd,x\n");
        find("a,f,5,7,11,1\n");
        assertEquals(SHA256 + " user.label user.md5 user.sha256", digests("a"));
        find(row + "\n");
        assertEquals("user.label", digests("a"));
    }

    @Test
    void aChecksumIsStoredOnce() {
        load(SHA256 + "  a\n", Map.of());
        csv("path,mtime_ns,sha256,md5\nb,7," + SHA256 + ",cd\n");
        assertEquals(List.of(SHA256, SHA256 + " user.md5"), List.of(digests("a"), digests("b")));
        csv("path,mtime_ns,sha256,md5\nb,8," + SHA256 + ",cd\n");
        assertEquals(SHA256 + " user.md5", digests("b"));
        load("cd".repeat(32) + "  b\n", Map.of());
        assertEquals("cd".repeat(32), digests("b"));
    }

    @Tag(Tier.SYSTEM)
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void aReplacementWithTheSameSizeAndMtimeDropsTheChecksum(boolean follows, boolean storesLocations) {
        tree.storesLocations = storesLocations;
        tree.shell("for f in a linked moved kept; do echo 1 > $f; done; ln linked other");
        tree.runImport();
        csv("path,md5\na,cd\nlinked,cd\nmoved,cd\nkept,cd\n");
        if (follows) {
            tree.follow(Watching.INOTIFY);
        }
        change(follows, "chmod 600 kept; cp -p moved ../old; mv moved moved2; mv ../old moved;"
                + " for f in a linked; do echo 2 > ../new; touch -r $f ../new; mv ../new $f; done");
        assertEquals(List.of("", "", "", "cd user.md5"),
                Stream.of("a", "linked", "moved", "kept").map(this::digests).toList());
    }
}
