package io.nokv.server.load;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.tree.FileContents;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports and followers keep the entries of missing file systems, and reveal nothing that the source hides. Mounting needs root. */
@Tag(Tier.SYSTEM)
class ImportSafetyTest {
    /** The result of {@code chmod 700} and {@code setfacl -m u:1001:rx}. */
    private static final String ACL = "0200000001000700ffffffff02000500e903000004000000ffffffff10000500ffffffff20000000ffffffff";
    private static final String MOUNTED = "a/ a/mnt/ a/mnt/d/ a/mnt/d/g a/mnt/f";

    private static LocalServer server;

    private final LoadTarget target = new LoadTarget(server);
    @TempDir
    private Path directory;
    private Path source;
    private CompletableFuture<CapturedRun> follower;

    @BeforeAll
    static void start(@TempDir Path data) {
        server = LocalServer.start(data);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void createSource() throws IOException {
        source = Files.createDirectory(directory.resolve("source"));
    }

    @AfterEach
    void cleanUp() throws IOException {
        try {
            dropSource();
        } finally {
            run("umount -l a/mnt 2> /dev/null");
        }
    }

    private int run(String script) throws IOException {
        return new ProcessBuilder("bash", "-ec", script).directory(source.toFile()).redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile()).start().onExit().join().exitValue();
    }

    private void shell(String script) throws IOException {
        assertEquals(0, run(script), Files.readString(directory.resolve("output")));
    }

    private void mount() throws IOException {
        assumeTrue(run("mkdir -p a/mnt ../disk/d; touch z ../disk/f ../disk/d/g; mount --bind ../disk a/mnt") == 0,
                "cannot mount");
    }

    private void follow(String... options) {
        follower = CompletableFuture.supplyAsync(
                () -> target.run("", List.of("import", source.toString(), "--follow", "--delete"),
                        LoadTarget.atRoot(options)),
                work -> Thread.ofPlatform().start(work));
        Await.until("the follower",
                () -> follower.isDone()
                        || (target.namespace().mounts().stream().anyMatch(mount -> mount.name().equals(target.mount()))
                                && !target.namespace().sources().list(target.mount(), 0).isEmpty()));
        assertNull(follower.getNow(null));
    }

    private void dropSource() {
        if (follower != null && !follower.isDone()) {
            target.namespace().sources().change(target.mount(), Namespace.ROOT_INODE, new SourceChange.Drop());
            follower.orTimeout(1, TimeUnit.MINUTES).join();
        }
    }

    /** Waits for a comparison, and returns the reason why a wait fails, or null. */
    private String compare() {
        var sources = target.namespace().sources();
        long request = sources.change(target.mount(), Namespace.ROOT_INODE, new SourceChange.Request(true)).requests()
                .last();
        return Await.value("the comparison", () -> sources.list(target.mount(), 0).getFirst(),
                state -> state.isAnswered(request, true)).obstacle(request, true, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "mkdir a/mnt/d a/mnt/f; touch a/mnt/stray", "rmdir a/mnt; mkdir a/mnt",
            "mount -t tmpfs none a/mnt"})
    void anImportKeepsTheEntriesOfAMissingFileSystem(String afterwards) throws IOException {
        mount();
        target.importTree(source).expect(0);
        shell("umount -l a/mnt; rm z; " + afterwards);
        assertTrue(target.importTree(source, "--delete").expect(1).err().contains("not mounted"));
        target.importTree(source.resolve("a/mnt"), "--delete", "--path", "/a/mnt").expect(1);
        assertEquals(MOUNTED, target.paths());
        target.importTree(source, "--delete", "--forget-mount", source + "/a/mnt").expect(0);
        assertFalse(target.paths().contains("d/g"));
        target.importTree(source, "--delete").expect(0);
    }

    @Test
    void anImportOfASubdirectoryStaysOnTheFileSystemOfItsSource() throws IOException {
        assumeTrue(run("mkdir -p a/mnt; mount -t tmpfs none a/mnt; touch a/mnt/f a/mnt/g.tmp a/h.tmp") == 0,
                "cannot mount");
        target.importTree(source, "-x", "--exclude-pattern", "*.tmp").expect(0);
        target.importTree(source.resolve("a"), "--path", "/a").expect(0);
        assertEquals("a/ a/mnt/", target.paths());
        target.importTree(source.resolve("a/mnt"), "--path", "/a/mnt").expect(0);
        assertEquals("a/ a/mnt/ a/mnt/f a/mnt/g.tmp", target.paths());
    }

    @Test
    void anImportWithoutDeletionsKeepsTheEvidence() throws IOException {
        mount();
        target.importTree(source).expect(0);
        shell("umount -l a/mnt");
        target.importTree(source, "--no-delete").expect(0);
        target.importTree(source).expect(1);
        shell("mount --bind ../disk a/mnt; rm -r a/mnt/*");
        target.importTree(source, "--delete").expect(0);
        assertEquals("a/ a/mnt/ z", target.paths());
    }

    private List<String> unreadPaths() {
        return target.namespace().sources().imports(target.mount(), 0).getFirst().coverage().unreadPaths();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMissingFileSystemIsUnreadUntilItReturns(boolean deletes) throws IOException {
        mount();
        target.importTree(source).expect(0);
        String[] options = deletes ? new String[0] : new String[]{"--no-delete"};
        shell("umount -l a/mnt");
        for (int scan = 0; scan < 2; scan++) {
            target.importTree(source, options).expect(deletes ? 1 : 0);
            assertEquals(List.of("a/mnt"), unreadPaths());
            assertEquals(SourceFacts.ScanState.UNREAD, target.entries().get("a/mnt/").facts().scanState());
            assertEquals(MOUNTED + " z", target.paths());
        }
        mount();
        target.importTree(source, options).expect(0);
        assertEquals(List.of(), unreadPaths());
        assertEquals(SourceFacts.ScanState.READ, target.entries().get("a/mnt/").facts().scanState());
    }

    @Test
    void aMissingTopFileSystemIsUnread() throws IOException {
        mount();
        target.importTree(source.resolve("a/mnt")).expect(0);
        shell("umount -l a/mnt");
        target.importTree(source.resolve("a/mnt"), "--delete").expect(1);
        assertEquals(List.of(""), unreadPaths());
        assertEquals("d/ d/g f", target.paths());
    }

    @Test
    void aMountPointOfAnEarlierReleaseIsRecognized() throws IOException {
        mount();
        target.importTree(source).expect(0);
        Attributes stored = target.entries().get("a/mnt/");
        target.namespace().apply(Mutation.SetAttr.refresh(target.mount(), stored.inode(), null,
                new SourceFacts(0, "", "", stored.facts().inode(), stored.facts().birthNs())), null);
        shell("umount -l a/mnt; rm z");
        target.importTree(source, "--delete").expect(1);
        assertEquals(MOUNTED, target.paths());
    }

    @Test
    void aRemovedMountPointMovesToTheTrash() throws IOException {
        mount();
        target.importTree(source).expect(0);
        shell("umount -l a/mnt; rm -r a");
        assertTrue(target.importTree(source, "--delete").expect(0).err().contains("trash"));
        assertEquals("z", target.paths());
        assertEquals(1, target.trashed());
    }

    @Test
    void aNewFollowerKeepsTheEntriesOfAMissingFileSystem() throws IOException {
        mount();
        target.importTree(source).expect(0);
        shell("umount -l a/mnt; rm z");
        follow();
        assertNotNull(compare());
        assertEquals(MOUNTED, target.paths());
        dropSource();
        follow("--forget-mount", source + "/a/mnt");
        assertNull(compare());
        assertEquals("a/ a/mnt/", target.paths());
    }

    private String aclOf(String path) {
        return target.namespace().batchListXattrs(target.mount(), List.of(target.entries().get(path).inode()), 0)
                .getFirst().stream()
                .filter(xattr -> xattr.name().equals(PosixAcl.ACCESS))
                .map(xattr -> HexFormat.of().formatHex(xattr.value())).findFirst().orElse("");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void accessAclsAreImportedWithoutOtherAttributes(boolean follows) throws IOException {
        String python = "python3 -c 'import os\nfor p in \"d\", \"f\": os.%s(p, \"system.posix_acl_access\"%s)'";
        assumeTrue(
                run("mkdir d; touch f own; " + python.formatted("setxattr", ", bytes.fromhex(\"" + ACL + "\")")) == 0,
                "cannot set ACLs");
        if (follows) {
            follow();
        }
        Runnable update = follows ? () -> assertNull(compare()) : () -> target.importTree(source).expect(0);
        update.run();
        assertEquals(List.of(ACL, ACL), List.of(aclOf("d/"), aclOf("f")));
        long version = target.entries().get("f").version();
        target.namespace()
                .apply(new Mutation.SetXattr(target.mount(), target.entries().get("own").inode(), PosixAcl.ACCESS,
                        HexFormat.of().parseHex(ACL), Mutation.XattrMode.ANY), null);
        update.run();
        assertEquals(version, target.entries().get("f").version());
        shell(python.formatted("removexattr", "") + "; mv f g");
        update.run();
        assertEquals(List.of("", ""), List.of(aclOf("d/"), aclOf("g")));
        assertNotEquals("", aclOf("own"));
    }

    @Test
    void theMaskInAListingGivesTheGroupNoRights() {
        target.sync("drwxr-x---+ 2 7 8 4096 Mar  4  2020 d\n").expect(0);
        assertEquals(ACL.replace("02000500e9030000", ""), aclOf("d/"));
        assertEquals(0750, target.entries().get("d/").mode());
    }

    @Test
    void anExclusionStaysWithItsPath() throws IOException {
        shell("mkdir cache old; touch old/f");
        follow("--exclude", source + "/cache");
        assertNull(compare());
        shell("rmdir cache; mkdir thesis cache");
        assertNull(compare());
        assertEquals("old/ old/f thesis/", target.paths());
        shell("touch cache/g; mv cache kept; mv old cache");
        assertNull(compare());
        assertEquals("kept/ kept/g thesis/", target.paths());
    }

    @Test
    void anExcludedDirectoryNeedNotExist() throws IOException {
        shell("mkdir a b; ln -s source ../link");
        target.importTree(source, "--exclude", source + "/later/cache", "--exclude", directory + "/link/b/").expect(0);
        assertEquals("a/", target.paths());
        target.importTree(source, "--exclude", directory + "/typo").expect(1);
    }

    @Test
    void aRelativeExclusionStartsAtTheSourceIfItWouldBeOutside() throws IOException {
        // The working directory has a directory src, and none named cache.
        shell("mkdir -p a/cache b cache src");
        target.importTree(source, "--exclude", "./cache", "--exclude", "./src", "--exclude", ".", "--exclude",
                Path.of("").toAbsolutePath().relativize(source.resolve("b")).toString(), "--fail-on-warnings")
                .expect(0);
        assertEquals("a/ a/cache/", target.paths());
        String warnings = target.importTree(source, "--exclude", "a/typo").expect(0).err();
        assertTrue(warnings.contains(source + "/a/typo does not exist"), warnings);
    }

    @Test
    void patternsExcludeNamesAndPaths() throws IOException {
        shell("mkdir -p .snapshot a/.snapshot a/tmp a/b/tmp tmp; touch a/x.o a/x.c a/xo");
        target.importTree(source, "--exclude-pattern", ".snapshot", "--exclude-pattern", "*.[!c]", "--exclude-pattern",
                "/*/tmp").expect(0);
        assertEquals("a/ a/b/ a/b/tmp/ a/x.c a/xo tmp/", target.paths());
        target.importTree(source, "--exclude-pattern", "[a").expect(2);
    }

    @Test
    void anAbsolutePathAsAPatternCausesAWarning() throws IOException {
        shell("mkdir cache");
        String warnings = target.importTree(source, "--exclude-pattern", source + "/cache").expect(0).err();
        assertTrue(warnings.contains("write /cache"), warnings);
        assertFalse(
                target.importTree(source, "--exclude-pattern", "/cache").expect(0).err().contains("--exclude-pattern"));
    }

    @Test
    void theSummaryCountsMatchesByAttributes() {
        target.sync("path,size,mtime_ns\na,5,7\nkept,1,1\n").expect(0);
        target.namespace().apply(new Mutation.SetXattr(target.mount(), target.entries().get("a").inode(),
                XattrName.of("user.state"), new byte[1], Mutation.XattrMode.ANY), null);
        String summary = target.sync("path,size,mtime_ns\nb,5,7\nkept,1,1\n").expect(0).out();
        assertTrue(summary.contains("1 matched by attributes"), summary);
    }

    @Test
    void theFindFormatOfTheGuideDistinguishesFileSystems() throws IOException {
        String format = Files.readString(SourceTree.resolve("docs/guides/load.md")).split("--printf '", 2)[1].split("'",
                2)[0];
        shell("touch a b; for device in a:1 b:2; do find . -name ${device%:*} -printf \""
                + format.replace("%i", "2").replace("%D", "${device#*:}") + "\"; done > ../list");
        target.sync(directory.resolve("list"), "--printf", format).expect(0);
        assertEquals("a b", target.paths());
    }

    @Test
    void aLoadKeepsTheAttributesOfAPathThatNeedsANewInode() {
        target.sync("path,type,target,size,inode,link_count,label\na,f,,1,7,2,x\nb,f,,1,7,2,x\ns,l,a,1,8,1,x\n")
                .expect(0);
        target.sync("path,type,target,size,inode,link_count\na,f,,2,7,1\nb,f,,1,9,1\ns,l,b,1,10,1\n").expect(0);
        assertEquals(List.of(1, 1, 1), target.entries().values().stream()
                .map(entry -> target.namespace().listXattrs(target.mount(), entry.inode(), 0).size()).toList());
    }

    @Test
    void aLocationHasNoParentSegments() throws IOException {
        shell("touch f");
        target.importTree(source.resolve("../source"), "--locations").expect(0);
        long inode = target.entries().values().iterator().next().inode();
        assertEquals("file://" + source.toRealPath() + "/f",
                requireNonNull(new FileContents(target.namespace(), target.mount(), 0).of(inode)).location());
    }

    @Test
    void aPatternThatCannotWorkAsMeantIsReported() {
        String warnings = target.importTree(source, "--exclude-pattern", "{a,b}", "--exclude-pattern", "*.{c,d}",
                "--exclude-pattern", source.getFileName() + "/logs").expect(0).err();
        assertTrue(warnings.contains("literally") && warnings.contains("omit the path") && !warnings.contains("{c,d}"),
                warnings);
        target.importTree(source, "--exclude-pattern", "../logs").expect(2);
    }
}
