package io.nokv.load.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.base.system.LocalFile;
import io.nokv.base.system.SystemClock;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.load.directory.ImportOptions;
import io.nokv.load.directory.LocalMirror;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.directory.TreeImport;
import io.nokv.load.posix.OddTree;
import io.nokv.load.posix.Posix;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.testing.Await;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A followed directory equals a fresh import of its tree, and keeps its labels. */
@Tag(Tier.SYSTEM)
class LocalFollowTest {
    private static final String MOUNT = "live";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final long LEASE_MILLIS = 60_000;
    private static final XattrName LABEL = XattrName.of("user.label");

    @TempDir
    private Path directory;
    private Path source;
    private NamespaceUnderTest database;
    private Namespace namespace;
    private final List<Running> followers = new ArrayList<>();
    private final Queue<String> notices = new ConcurrentLinkedQueue<>();
    private boolean withXattrs;
    private int imports;

    private record Running(Follower follower, Hints hints, CompletableFuture<Void> end) {
        void stop() {
            follower.stop();
            end.join();
        }
    }

    @BeforeEach
    void open() throws IOException {
        source = Files.createDirectory(directory.resolve("source"));
        database = TestStore.KV.namespace();
        namespace = database.namespace();
    }

    @AfterEach
    void close() {
        followers.forEach(running -> running.follower.stop());
        followers.forEach(running -> running.end.handle((_, _) -> true).join());
        database.close();
    }

    private ImportOptions options(String mount) {
        return new ImportOptions(source.toString().getBytes(UTF_8), mount, new byte[]{'/'}, false, Set.of(), 50, 2,
                true,
                false, withXattrs, true);
    }

    private Running start(Watching watching, String events, boolean deletes, Hints hints) {
        return start(TargetDirectory.existing(namespace, MOUNT, new byte[]{'/'}, false), watching, events, deletes,
                hints);
    }

    private Running start(TargetDirectory target, Watching watching, String events, boolean deletes, Hints hints) {
        Follower follower = new Follower(namespace, target,
                new Follower.Settings(MOUNT, "/", "file://" + source + "/", events, "f" + followers.size(), 3_600_000,
                        LEASE_MILLIS, new LoadOptions(true, deletes, false, 50, 2)),
                context -> new LocalMirror(options(MOUNT), watching, context, LocalFile.temporarySpace(),
                        new LocalMirror.Host("host", Posix::open, 60_000)),
                hints,
                notices::add);
        followers.add(new Running(follower, hints,
                CompletableFuture.runAsync(follower, work -> Thread.ofPlatform().start(work))));
        return followers.getLast();
    }

    private Running follow() {
        Running running = start(Watching.INOTIFY, "inotify", false, new Hints());
        catchUp(true);
        return running;
    }

    private Source state() {
        return Await.value("the source", () -> namespace.sources().list(MOUNT, 0), all -> !all.isEmpty()).getFirst();
    }

    private void catchUp(boolean isComplete) {
        state();
        long request = namespace.sources().change(MOUNT, ROOT, new SourceChange.Request(isComplete)).requests().last();
        Await.until("the follower has caught up", () -> {
            followers.forEach(running -> running.end.getNow(null));
            return state().requests().served() >= request;
        });
    }

    /** Waits as wait_for_source does, and returns why the wait for {@code path} fails, or null. */
    private String obstacle(boolean isComplete, String path) {
        state();
        long request = namespace.sources().change(MOUNT, ROOT, new SourceChange.Request(isComplete)).requests().last();
        return Await.value("the follower's answer", this::state, now -> now.isAnswered(request, isComplete))
                .obstacle(request, isComplete, path);
    }

    private List<String> keys() {
        return items(MOUNT).stream().map(item -> BytePaths.of(item.key())).toList();
    }

    private void shell(String script) throws Exception {
        database.clock.passMillis(10);
        OddTree.run(source, "bash", "-ec", script);
    }

    private List<TreePage.Item> items(String mount) {
        List<TreePage.Item> items = new ArrayList<>();
        for (byte[] next = new byte[0]; next != null;) {
            TreePage page = namespace.listSubtree(mount, ROOT,
                    new TreeRange(new byte[0], next, new byte[0], TreeRange.Directories.ALL), List.of(LABEL), 1_000, 0);
            items.addAll(page.items());
            next = page.next();
        }
        return items;
    }

    private List<String> describe(String mount) {
        Map<Long, String> firstNames = new HashMap<>();
        return items(mount).stream().map(item -> {
            Attributes a = item.entry().attributes();
            String path = BytePaths.shown(BytePaths.of(item.key()));
            return List.of(path, firstNames.computeIfAbsent(a.inode(), _ -> path), a.type(), a.mode(), a.size(),
                    a.mtimeNs(), a.target() == null ? "" : BytePaths.of(a.target()),
                    a.type() == FileType.FILE && a.linkCount() == 1
                            ? namespace.contents().read(mount, a.inode(), 0, 0, 1, 0).content().location()
                            : "")
                    .toString();
        }).toList();
    }

    private void assertEqualsImport() {
        String fresh = "fresh" + ++imports;
        new TreeImport(namespace, options(fresh)).run();
        assertEquals(String.join("\n", describe(fresh)), String.join("\n", describe(MOUNT)), notices::toString);
    }

    private long inode(String path) {
        return namespace.lookupPath(MOUNT, ("/" + path).getBytes(UTF_8), false, 0).inode();
    }

    /** Labels each entry with its path. */
    private void label(String... paths) {
        database.clock.passMillis(10);
        for (String path : paths) {
            namespace.apply(
                    new Mutation.SetXattr(MOUNT, inode(path), LABEL, path.getBytes(UTF_8), Mutation.XattrMode.ANY),
                    null);
        }
    }

    private Map<String, String> labels() {
        Map<String, String> labels = new TreeMap<>();
        items(MOUNT).forEach(item -> item.xattrs()
                .forEach(xattr -> labels.put(BytePaths.of(item.key()), new String(xattr.value(), UTF_8))));
        return labels;
    }

    @Test
    void randomChangesArriveByEventsAlone() throws IOException {
        Path outside = Files.createDirectory(directory.resolve("outside"));
        follow();
        long compared = state().comparedAtMillis();
        TestSeed.check(LocalFollowTest.class, random -> {
            TreeChurn churn = new TreeChurn(source, outside, random);
            for (int round = Tier.size(3, 60); round > 0; round--) {
                database.clock.passMillis(1_000);
                try {
                    for (int i = random.nextInt(2_000); i > 0; i--) {
                        churn.step();
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                catchUp(false);
                assertEqualsImport();
            }
        });
        assertEquals(compared, state().comparedAtMillis(), "a comparison has run");
    }

    @Test
    void labelsSurviveUpdatesAndRenames() throws Exception {
        shell("mkdir -p a/sub; for f in a/sub/x grown replaced renamed hard; do echo $f > $f; done");
        follow();
        label("a", "a/sub/x", "grown", "replaced", "renamed", "hard");
        shell("echo new > tmp");
        catchUp(false);
        shell("""
                echo more >> grown; mv tmp replaced
                mkdir -p new/dir; mv renamed new/dir/file
                mv a b; mkdir a; touch a/other b/sub/later
                ln hard another""");
        catchUp(false);
        followers.getFirst().hints.lose();
        catchUp(true);
        assertEqualsImport();
        assertEquals(Map.of("b/", "a", "b/sub/x", "a/sub/x", "grown", "grown", "replaced", "replaced", "hard", "hard",
                "another", "hard", "new/dir/file", "renamed"), labels());

        // The label gives the entry a ctime that is later than that of its file.
        database.clock.stepWallMillis(System.currentTimeMillis() - database.clock.wallMillis() + 1_000);
        label("grown");
        long version = namespace.getAttr(MOUNT, inode("grown"), 0).version();
        followers.getFirst().hints.lose();
        catchUp(true);
        assertEquals(version, namespace.getAttr(MOUNT, inode("grown"), 0).version());
    }

    @Test
    void aRestartFindsWhatHappenedMeanwhileAndKeepsTheLabelsOfMovedFiles() throws Exception {
        shell("mkdir -p a/1 a/2; echo > a/1/x; cp -p a/1/x a/2/x; echo gone > gone; echo a longer text > file");
        Running first = follow();
        label("a/1/x", "a/2/x", "gone", "file");
        first.stop();
        assertFalse(state().isActive());
        shell("mv a b; rm gone; mkdir c; mv file c/renamed; echo > new");
        follow();
        assertEqualsImport();
        assertEquals(Map.of("b/1/x", "a/1/x", "b/2/x", "a/2/x", "c/renamed", "file"), labels());
    }

    @Test
    void anImportThatDeletesKeepsTheLabelsOfMovedFilesAndGuessesNone() throws Exception {
        shell("mkdir a; echo 1 > a/x; echo 22 > twin1; cp -p twin1 twin2; echo 333 > old; cp -p old copy");
        new TreeImport(namespace, options(MOUNT)).run();
        label("a", "a/x", "twin1", "old");
        shell("mv a b; rm twin1 old; mv twin2 twin3");
        assertEquals(5, new TreeImport(namespace, options(MOUNT)).run().deleted());
        assertEqualsImport();
        assertEquals(Map.of("b/", "a", "b/x", "a/x"), labels());
        assertEquals(0, new TreeImport(namespace, options(MOUNT)).run().updated());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aComparisonKeepsTheLabelsOfEntriesThatWereMovedOverOthers(boolean follows) throws Exception {
        shell("""
                mkdir next current; echo 1 > next/x; echo 22 > current/x; touch -d 2020-01-01 next
                echo 333 > new; echo 4444 > old; echo 55555 > gone; cp -p gone twin""");
        new TreeImport(namespace, options(MOUNT)).run();
        label("next", "next/x", "new", "old", "gone", "twin");
        shell("rm -r current gone; mv next current; mv new old");
        if (follows) {
            start(Watching.INOTIFY, "inotify", true, new Hints());
            catchUp(true);
        } else {
            new TreeImport(namespace, options(MOUNT)).run();
        }
        assertEqualsImport();
        assertEquals(Map.of("current/", "next", "current/x", "next/x", "old", "new", "twin", "twin"), labels());
    }

    @Test
    void labelsSurviveAnUpdateThatEndsAHardLink() throws Exception {
        shell("echo 1 > grown; ln grown link; echo 22 > replaced; ln replaced backup");
        follow();
        label("grown", "replaced");
        followers.getFirst().stop();
        shell("rm link; echo more >> grown; echo other > tmp; mv tmp replaced");
        follow();
        assertEqualsImport();
        assertEquals(Map.of("grown", "grown", "replaced", "replaced", "backup", "replaced"), labels());
    }

    @Test
    void aRenameThatWasLostKeepsItsLabelsAlthoughLaterEventsHaveTheOldPath() throws Exception {
        shell("mkdir a; echo 1 > a/x");
        Hints hints = start(Watching.NONE, "stdin", false, new Hints()).hints;
        catchUp(true);
        label("a/x");
        shell("mv a b; touch b/y");
        // After an overflow of the kernel's queue, the watch of b still has the path a.
        synchronized (hints) {
            hints.lose();
            hints.add("a/y", false);
        }
        catchUp(false);
        assertEqualsImport();
        assertEquals(Map.of("b/x", "a/x"), labels());
    }

    @Test
    void aRepeatedRenameInAChangeLogMovesNoLabel() throws Exception {
        shell("mkdir staging; echo 1 > staging/x; echo 1 > tmp");
        Hints hints = start(Watching.NONE, "stdin", false, new Hints()).hints;
        catchUp(true);
        shell("mv staging out; mv tmp file");
        hints.move("staging", "out");
        hints.move("tmp", "file");
        catchUp(false);
        shell("mkdir staging; echo 22 > staging/x; echo 22 > tmp");
        catchUp(true);
        label("out/x", "staging/x", "file", "tmp");
        hints.move("staging", "out");
        hints.move("tmp", "file");
        catchUp(false);
        assertEqualsImport();
        assertEquals(Map.of("out/x", "out/x", "staging/x", "staging/x", "file", "file", "tmp", "tmp"), labels());
    }

    @Test
    void deletionsMakeRoomInAFullQuota() throws Exception {
        shell("head -c 60000 /dev/zero > old");
        Hints hints = start(Watching.NONE, "stdin", false, new Hints()).hints;
        catchUp(true);
        namespace.setQuota(MOUNT, ROOT, 100_000, 0);
        shell("rm old; head -c 60000 /dev/zero > new");
        synchronized (hints) {
            hints.add("old", false);
            hints.add("new", false);
        }
        catchUp(false);
        assertEqualsImport();
    }

    @Test
    void aFullQuotaStopsNoOtherChangeAndCostsNoLabel() throws Exception {
        shell("head -c 60000 /dev/zero > old; touch gone");
        Running first = follow();
        label("old");
        first.stop();
        namespace.setQuota(MOUNT, ROOT, 100_000, 0);
        shell("mv old new; rm gone");
        start(Watching.INOTIFY, "inotify", false, new Hints());
        Await.until("the problem is reported", () -> state().problem().contains("quota"));
        Await.until("the other file is deleted", () -> items(MOUNT).size() == 1);
        namespace.setQuota(MOUNT, ROOT, 200_000, 0);
        catchUp(true);
        assertEqualsImport();
        assertEquals(Map.of("new", "old"), labels());
        assertEquals("", state().problem());
    }

    @Test
    void aReplacedTopDirectoryIsFoundWithoutAnEvent() throws Exception {
        shell("mkdir d; touch old d/a");
        follow();
        shell("mv ../source ../source.old; mkdir -p ../source/d; touch ../source/new ../source/d/a");
        catchUp(false);
        assertEquals(List.of("d/", "d/a", "new"), keys());

        label("d/a");
        shell("mv ../source.old/d/a ../source.old/d/b; touch d/later");
        catchUp(false);
        assertEqualsImport();
        assertEquals(Map.of("d/a", "d/a"), labels());

        shell("mv ../source ../source.older; mkdir ../source");
        assertTrue(obstacle(false, "").contains("is empty and may not be mounted"));
    }

    @Test
    void aFileSystemThatIsMountedBelowIsFoundWithoutAnEvent() throws Exception {
        shell("mkdir 'in ner'; touch 'in ner/underneath'");
        follow();
        assumeTrue(new ProcessBuilder("mount", "-t", "tmpfs", "tmpfs", source.resolve("in ner").toString()).start()
                .waitFor() == 0, "this user may not mount");
        try {
            shell("touch 'in ner/mounted'");
            catchUp(false);
            assertEquals(List.of("in ner/", "in ner/mounted"), keys());
        } finally {
            shell("umount -l 'in ner'");
        }
    }

    @Test
    void aWriteThroughANewHardLinkReachesEveryName() throws Exception {
        shell("echo 1 > f; echo 1 > other");
        follow();
        shell("ln f g; echo more >> g");
        catchUp(false);
        assertEqualsImport();

        catchUp(true);
        // No event reaches the tree, so only the comparison of a complete wait finds this.
        shell("ln other ../outside; echo more >> ../outside");
        catchUp(true);
        assertEqualsImport();
        assertEquals(1, state().health().repairedEntries());
        catchUp(true);
        assertEquals(0, state().health().repairedEntries());
        assertTrue(state().health().lastEventAtMillis() > 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRenamePastAQuotaIsSetAsideAndKeepsItsLabels(boolean deletes) throws Exception {
        shell("mkdir from small other; head -c 60000 /dev/zero > from/big; touch from/tiny");
        follow();
        label("from/big", "from/tiny");
        namespace.setQuota(MOUNT, inode("small"), 50_000, 0);
        shell("mv from/big from/tiny small; touch small/fits other/new");
        assertTrue(obstacle(false, "").contains("quota"));
        assertTrue(obstacle(true, "small").contains("quota"));
        assertEquals(List.of("from/", "other/", "other/new", "small/", "small/fits", "small/tiny"), keys());

        if (deletes) {
            shell("rm small/big");
        } else {
            namespace.setQuota(MOUNT, inode("small"), 100_000, 0);
        }
        assertNull(obstacle(false, ""));
        assertEqualsImport();
        assertEquals(deletes
                ? Map.of("small/tiny", "from/tiny")
                : Map.of("small/big", "from/big", "small/tiny", "from/tiny"), labels());
        assertEquals(List.of(), state().problems());
    }

    @Test
    void eachRejectedEntryIsAProblemAndTheOthersAreWritten() throws Exception {
        shell("mkdir bytes inodes other; touch inodes/first");
        follow();
        namespace.setQuota(MOUNT, inode("bytes"), 50_000, 0);
        namespace.setQuota(MOUNT, inode("inodes"), 0, 1);
        shell("""
                for f in a c; do head -c 60000 /dev/zero > ../$f; done; mv ../a ../c bytes
                touch bytes/b other/x; mkdir -p inodes/new/deep; touch inodes/new/file""");
        assertNull(obstacle(false, "other"));
        assertTrue(obstacle(true, "inodes/new").contains("quota"));
        assertEquals(List.of("bytes/", "bytes/b", "inodes/", "inodes/first", "other/", "other/x"), keys());
        assertEquals(List.of("bytes/a", "bytes/c", "inodes/new"),
                state().problems().stream().map(SourceHealth.Problem::path).sorted().toList());

        namespace.setQuota(MOUNT, inode("bytes"), 500_000, 0);
        namespace.setQuota(MOUNT, inode("inodes"), 0, 10);
        Await.until("the retry has succeeded", () -> state().problem().isEmpty());
        assertEqualsImport();
    }

    @Test
    void moreEventsThanFitAreReplacedByAComparison() throws Exception {
        start(Watching.INOTIFY, "inotify", false, new Hints(2_000, new SystemClock()));
        catchUp(true);
        long compared = state().comparedAtMillis();
        shell("touch $(seq 500)");
        catchUp(false);
        assertEqualsImport();
        assertNotEquals(compared, state().comparedAtMillis());
    }

    @Test
    void onlyOneFollowerIsActiveAndAReplacedOneCannotWrite() throws Exception {
        namespace.registerMount(MOUNT);
        long token = namespace.sources()
                .change(MOUNT, ROOT, new SourceChange.Claim("file://" + source + "/", "none", "paused", LEASE_MILLIS))
                .lease()
                .token();
        Runnable write = () -> CallContext.current().withEra(token).call(() -> namespace
                .apply(new Mutation.Create(MOUNT, ROOT, FileName.of("stale" + ++imports), NewInode.file(0644)), null));
        write.run();
        start(Watching.INOTIFY, "inotify", false, new Hints());
        Await.until("the standby waits",
                () -> notices.stream().anyMatch(text -> text.contains("because paused follows")));
        assertEquals(1, items(MOUNT).size());

        shell("touch file");
        database.clock.passMillis(LEASE_MILLIS);
        catchUp(true);
        assertEquals("f0", state().follower());
        assertEquals(Reason.FENCED, assertThrows(NamespaceException.class, write::run).reason());
        assertEqualsImport();

        namespace.sources().change(MOUNT, ROOT, new SourceChange.Drop());
        assertTrue(assertThrows(CompletionException.class, followers.getFirst().end::join).getMessage()
                .contains("the source was dropped"));
        assertEquals(List.of(), namespace.sources().list(MOUNT, 0));
    }

    @Test
    void sourcesCannotOverlapOrChangeTheirAddress() throws Exception {
        shell("mkdir a");
        follow();
        for (long directoryOfSource : List.of(ROOT, inode("a"))) {
            assertEquals(Reason.ALREADY_EXISTS, assertThrows(NamespaceException.class, () -> namespace.sources()
                    .change(MOUNT, directoryOfSource, new SourceChange.Claim("s3://b/", "none", "x", LEASE_MILLIS)))
                    .reason());
        }
    }

    @Test
    void aFollowerChangesNothingWhileItsDirectoryContainsAnotherFollowedOne() throws Exception {
        shell("touch file");
        TargetDirectory outer = TargetDirectory.existing(namespace, MOUNT, "/outer".getBytes(UTF_8), false);
        long inner = TargetDirectory.existing(namespace, MOUNT, "/top/inner".getBytes(UTF_8), false).inode();
        Hints hints = start(outer, Watching.NONE, "stdin", false, new Hints()).hints;
        Await.until("the file is imported", () -> items(MOUNT).size() == 4);
        long token = namespace.sources()
                .change(MOUNT, inner, new SourceChange.Claim("s3://b/", "none", "other", LEASE_MILLIS)).lease().token();
        FileName top = FileName.of("top");
        namespace.apply(
                new Mutation.Rename(MOUNT, ROOT, top, MOUNT, outer.inode(), top, Mutation.RenameMode.NO_REPLACE),
                null);
        shell("touch later");
        hints.lose();
        Await.until("the follower has found the directory", () -> namespace.sources().list(MOUNT, 0).size() == 1
                || notices.stream().anyMatch(text -> text.contains("/outer/top/inner follows another source")));
        assertEquals(inner, inode("outer/top/inner"));
        CallContext.current().withEra(token).call(
                () -> namespace.apply(new Mutation.Create(MOUNT, inner, FileName.of("own"), NewInode.file(0644)),
                        null));

        namespace.apply(
                new Mutation.Rename(MOUNT, outer.inode(), top, MOUNT, ROOT, top, Mutation.RenameMode.NO_REPLACE),
                null);
        Await.until("the follower has resumed",
                () -> items(MOUNT).stream().map(item -> BytePaths.of(item.key())).toList()
                        .equals(List.of("outer/", "outer/file", "outer/later", "top/", "top/inner/", "top/inner/own")));
    }

    @Test
    void aSourceThatIsEmptyOrMissingDeletesNothing() throws Exception {
        shell("touch file");
        new TreeImport(namespace, options(MOUNT)).run();
        assertTrue(assertThrows(CompletionException.class,
                start(Watching.INOTIFY, "inotify", false, new Hints()).end::join).getMessage()
                .contains("pass --delete"));
        followers.clear();

        shell("mv file ..");
        start(Watching.INOTIFY, "inotify", true, new Hints());
        Await.until("the problem is reported", () -> state().problem().contains("is empty and may not be mounted"));
        Files.delete(source);
        Await.until("the problem is reported", () -> state().problem().contains("No such file"));
        assertEquals(1, items(MOUNT).size());
        assertEquals(0, state().comparedAtMillis());

        Files.createDirectory(source);
        shell("touch other");
        catchUp(true);
        assertEqualsImport();
    }

    @Test
    void aFileSystemThatIsNotMountedDeletesNothingEvenAfterARestart() throws Exception {
        Path inner = Files.createDirectory(source.resolve("inner"));
        shell("touch inner/underneath outer");
        assumeTrue(new ProcessBuilder("mount", "-t", "tmpfs", "tmpfs", inner.toString()).start().waitFor() == 0,
                "this user may not mount");
        Running first;
        try {
            shell("touch inner/mounted");
            first = follow();
        } finally {
            shell("umount -l inner");
        }
        assertTrue(obstacle(false, "").contains("inner is not mounted"));
        first.stop();
        shell("rm outer");
        start(Watching.INOTIFY, "inotify", false, new Hints());
        assertTrue(obstacle(true, "").contains("inner is not mounted"));
        assertEquals(List.of("inner/", "inner/mounted"),
                items(MOUNT).stream().map(item -> BytePaths.of(item.key())).toList());
        assertTrue(state().problem().contains("inner is not mounted"), state().problem());
    }

    @Test
    void aChangeLogNamesPathsAndRenames() throws Exception {
        shell("mkdir d; touch d/old gone unnamed");
        Running running = start(Watching.NONE, "stdin", false, new Hints());
        catchUp(true);
        label("d/old");
        shell("mv d/old d/new; rm gone unnamed; mkdir -p tree/below; touch tree/below/file 'd/a b'");
        new LineEvents(new ByteArrayInputStream("""
                \uFEFF{"from": "d/old", "path": "%1$s/d/new"}\r
                gone
                ./tree
                /elsewhere/file
                %1$s/d/a b""".formatted(source).getBytes(UTF_8)), List.of(source + "/"), '\n', running.hints,
                notices::add)
                .run();
        running.end.join();
        assertEquals(List.of("d/", "d/a b", "d/new", "tree/", "tree/below/", "tree/below/file", "unnamed"),
                items(MOUNT).stream().map(item -> BytePaths.of(item.key())).toList());
        assertEquals(Map.of("d/new", "d/old"), labels());

        running = start(Watching.NONE, "stdin", false, new Hints());
        catchUp(true);
        shell("touch late");
        new LineEvents(new ByteArrayInputStream("../late\0".getBytes(UTF_8)), List.of(source + "/"), '\0',
                running.hints,
                notices::add).run();
        running.end.join();
        assertTrue(notices.stream().anyMatch(text -> text.contains("it has the component \"..\"")), notices::toString);
        assertEqualsImport();
    }

    @Test
    void theAttributesOfTheSourceComeAndGoBesideLabels() throws Exception {
        withXattrs = true;
        UserDefinedFileAttributeView file = Files.getFileAttributeView(Files.createFile(source.resolve("file")),
                UserDefinedFileAttributeView.class);
        assumeTrue(Files.getFileStore(source).supportsFileAttributeView(UserDefinedFileAttributeView.class));
        file.write("first", UTF_8.encode("1"));
        follow();
        label("file");
        file.delete("first");
        file.write("second", UTF_8.encode("2"));
        catchUp(false);
        assertEquals(List.of("nokv.imported", "user.label", "user.second"),
                namespace.listXattrs(MOUNT, inode("file"), 0).stream().map(xattr -> xattr.name().escaped()).toList());
    }
}
