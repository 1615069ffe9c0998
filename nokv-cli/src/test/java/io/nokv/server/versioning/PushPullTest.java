package io.nokv.server.versioning;

import static io.nokv.server.versioning.FolderDatabase.MOUNT;
import static io.nokv.server.versioning.Folders.blobs;
import static io.nokv.server.versioning.Folders.large;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.server.versioning.FolderDatabase.Killed;
import io.nokv.server.versioning.Pull.Policy;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The guarantees of push and pull, one by one. {@link FolderModelTest} has the combinations. */
@Tag(Tier.INTEGRATION)
class PushPullTest {
    private static final XattrName TAG = XattrName.of("user.tag");

    @TempDir
    private Path top;
    private FolderDatabase db;
    private Path a;
    private Path b;

    @BeforeEach
    void pushFirstVersion() throws IOException {
        db = new FolderDatabase(top);
        a = top.resolve("a");
        b = top.resolve("b");
        write(a, "d/x", large("x"));
        write(a, "y", "y");
        db.push(a, "v1");
    }

    @AfterEach
    void close() {
        db.close();
    }

    private Stat stat(String path) {
        return db.namespace.stat(MOUNT, EntryPath.of("/sets/ds/" + path), Set.of(Stat.Part.XATTRS, Stat.Part.CONTENT),
                0);
    }

    private long inode(String path) {
        return stat(path).entry().inode();
    }

    private void tag(String path) {
        db.namespace.apply(new Mutation.SetXattr(MOUNT, inode(path), TAG, new byte[1], Mutation.XattrMode.ANY), null);
    }

    private void store(String path, Content content) {
        db.namespace.apply(Change.create(MOUNT, EntryPath.of("/sets/ds/" + path), NewInode.file(0644))
                .creatingParents(NewInode.directory(0755)), null);
        db.namespace.transact(MountContents.replace(MOUNT, inode(path), content), null);
    }

    private static void fails(String message, Executable command) {
        Exception failure = assertThrows(Exception.class, command);
        assertTrue(failure.toString().contains(message), failure.toString());
    }

    @Test
    void movedAndChangedFilesKeepTheirAttributes() throws IOException {
        db.namespace.apply(new Mutation.Link(MOUNT, inode("y"), inode(""), FileName.of("link")), null);
        List.of("", "d/x", "y").forEach(this::tag);
        List<Long> inodes = List.of(inode(""), inode("d/x"));
        db.pull(a, null, Policy.FAIL);
        db.pull(b, null, Policy.FAIL);
        Files.move(a.resolve("d"), a.resolve("e"));
        write(a, "y", "new");
        assertEquals(3, db.push(a, "v2").bytes());
        assertEquals(inodes, List.of(inode(""), inode("e/x")));
        List.of("", "e/x", "y").forEach(path -> assertEquals(1, stat(path).xattrs().size(), path));
        assertEquals(3, db.pull(b, "v2", Policy.FAIL).bytes());
        assertEquals(read(a), read(b));
    }

    @Test
    void filesOfOtherClientsGetADigestAndTheirOwnBytesButKeepTheirChecksums() throws IOException {
        write(top, "imported/f", "far");
        db.namespace.contents().setStorage(MOUNT,
                db.namespace.mount(MOUNT).storage().withLocationPrefixes(List.of(top.toUri().toString())));
        store("far", Content.ofLocation(3, top.resolve("imported/f").toUri().toString()));
        store("plain", Content.inline("abc".getBytes(UTF_8)));
        store("s3", Content.inline("abcd".getBytes(UTF_8)).withChecksum("etag:1"));
        db.pull(a, null, Policy.FAIL);
        assertEquals(1, db.push(a, "v2").files());
        assertEquals("sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
                stat("plain").content().content().checksum());
        assertEquals("etag:1", stat("s3").content().content().checksum());
        Files.delete(top.resolve("imported/f"));
        db.pull(b, "v2", Policy.FAIL);
        assertEquals(read(a), read(b));
    }

    @Test
    void aFolderWithoutABaseOverwritesNothingUnlessTold() throws IOException {
        write(b, "y", "mine");
        write(b, "z", "extra");
        assertEquals(Set.of("d", "d/x", "y"), db.push(b, "v2").conflicts());
        assertEquals(Set.of("y"), db.pull(b, "v1", Policy.FAIL).conflicts());
        assertEquals(Map.of("y", "mine", "z", "extra"), read(b));
        db.push(b, "v2", true);
        write(a, "y", "other");
        write(a, "own", "own");
        db.pull(a, "v2", Policy.STORED_WINS);
        assertEquals(Map.of("y", "mine", "z", "extra", "own", "own"), read(a));
        db.pull(a, "v2", Policy.MIRROR);
        assertEquals(read(b), read(a));
    }

    @Test
    void aPushSurvivesALostResponseToItsPublication() throws IOException {
        write(a, "z", large("z"));
        db.step = _ -> {
            if (db.namespace.snapshots(FolderDatabase.MOUNT).stream().anyMatch(each -> each.label().equals("v2"))) {
                db.step = _ -> {};
                throw new NamespaceException(Reason.IO_ERROR, "the node has failed");
            }
        };
        db.push(a, "v2");
        db.pull(b, "v2", Policy.FAIL);
        assertEquals(read(a), read(b));
    }

    @Test
    void aChangeDuringThePushIsKept() throws IOException {
        write(a, "z", large("z"));
        db.onceIn("publishing", _ -> store("d/late", MountContents.EMPTY));
        assertEquals(Set.of("d/late"), db.push(a, "v2").conflicts());
        db.pull(a, null, Policy.FAIL);
        db.onceIn("publishing", _ -> tag("y"));
        db.push(a, "v2");
        assertEquals(1, stat("y").xattrs().size());
        assertEquals(2, blobs(db.blobs).size());
    }

    @Test
    void labelsAndQuotasAreCheckedBeforeTheUpload() throws IOException {
        assertEquals(db.namespace.snapshots(MOUNT).getFirst().readVersion(), db.push(a, "v1").version());
        write(a, "d/z", large("z"));
        db.namespace.snapshotSubtree(MOUNT, inode("d"), "below");
        fails("choose another label", () -> db.push(a, "v1"));
        fails("choose another label", () -> db.push(a, "below"));
        fails("at most", () -> db.push(a, "v".repeat(5_000)));
        for (long scope : List.of(inode("d"), inode(""), stat("").entry().parent(), Namespace.ROOT_INODE,
                QuotaScope.ofUser(0))) {
            db.namespace.setQuota(MOUNT, scope, 9_000, 0);
            fails("the push needs", () -> db.push(a, "v2"));
            db.namespace.setQuota(MOUNT, scope, 0, 0);
        }
        db.namespace.setQuota(MOUNT, inode(""), 9_000, 0);
        fails("the quota of /sets/ds has", () -> db.push(a, "v2"));
        assertEquals(1, blobs(db.blobs).size());
        db.namespace.setQuota(MOUNT, inode(""), 10_001, 0);
        db.push(a, "v2");
        assertEquals(10_001, db.namespace.quota(MOUNT, inode("")).usedBytes());
    }

    @Test
    void interruptedCommandsResumeAfterAPowerCut() throws IOException {
        for (int i = 0; i < 1_100; i++) {
            write(a, "many/" + i, large(i));
        }
        VolatileDisk blobs = new VolatileDisk(db.blobs);
        db.syncs = _ -> blobs;
        db.killIn("uploading", 1_090);
        assertThrows(Killed.class, () -> db.push(a, "v2"));
        assertEquals(List.of("v1"), db.labels());
        assertEquals(1, blobs.syncs);
        assertTrue(blobs.cutPower() > 0);
        assertEquals(100, db.push(a, "v2").files());
        assertEquals(0, blobs.cutPower());

        // The downloads are beside the folder.
        b = Files.createDirectories(b.resolve("data"));
        VolatileDisk folder = new VolatileDisk(b.getParent());
        db.syncs = _ -> folder;
        db.killIn("downloading", 100);
        assertThrows(Killed.class, () -> db.pull(b, "v2", Policy.FAIL));
        assertTrue(folder.cutPower() > 0);
        db.killIn("downloading", 1_080);
        assertThrows(Killed.class, () -> db.pull(b, "v2", Policy.FAIL));
        db.killIn("updating", 500);
        assertThrows(Killed.class, () -> db.pull(b, "v2", Policy.FAIL));
        assertEquals(0, folder.cutPower());
        assertEquals(0, db.pull(b, "v2", Policy.FAIL).files());
        assertEquals(read(a), read(b));
    }

    private void assertNotice(String text) {
        assertTrue(db.notices.stream().anyMatch(notice -> notice.contains(text)), db.notices::toString);
    }

    private void chmod(String path, int mode, int uid) {
        db.namespace.apply(new Mutation.SetAttr(MOUNT, inode(path), mode, uid, null, null, null, null, null), null);
    }

    /** Any listing opens a cursor in each directory, and so exceeds the budget. Background work also reads, so the cheapest push counts. */
    @Test
    void aPushOfOneChangeStaysWithinItsBudgetOfReads() throws IOException {
        for (int i = 0; i < Tier.size(1_100, 50_000); i++) {
            write(a, "many/" + i % 1_100 + "/" + i, "");
        }
        db.push(a, "v2");
        LongSupplier reads = () -> db.database.storeStats().reads().gets() + db.database.storeStats().reads().cursors();
        long cheapest = Long.MAX_VALUE;
        for (int i = 0; i < 20 && cheapest >= 1_000; i++) {
            write(a, "many/7/7", large(i));
            long before = reads.getAsLong();
            assertEquals(1, db.push(a, "w" + i).files());
            cheapest = Math.min(cheapest, reads.getAsLong() - before);
        }
        System.out.println("reads of a push of one change: " + cheapest);
        assertTrue(cheapest < 1_000, cheapest + " reads");
    }

    @Test
    void aCopiedBaseProvesNoDeletionButAMovedOneDoes() throws IOException {
        Folders.copy(a, b);
        Files.delete(b.resolve("d/x"));
        write(b, "y", "edited");
        assertEquals(Set.of("d/x"), db.push(b, "v2").conflicts());
        db.pull(b, "v1", Policy.FAIL);
        assertEquals(Map.of("d/x", "x+5000", "y", "edited"), read(b));
        Path moved = Files.move(a, top.resolve("moved"));
        Files.delete(moved.resolve("d/x"));
        assertEquals(Set.of(), db.push(moved, "v2").conflicts());
    }

    @Test
    void anOlderCopyOfTheDatabaseDeletesNothing() throws IOException {
        db.backUp();
        write(a, "new", "only here");
        db.push(a, "v2");
        db.restore();
        db.pull(b, null, Policy.FAIL);
        db.pull(a, null, Policy.FAIL);
        assertNotice("ignoring the base");
        assertEquals("only here", read(a).get("new"));
        assertEquals(Set.of(), db.push(a, "v2").conflicts());
    }

    @Test
    void ignoredPathsStayOnBothSides() throws IOException {
        write(a, ".git/config", "ref");
        write(a, ".env", "secret");
        write(a, ".nokvignore", ".env\nx\n");
        Files.delete(a.resolve("d/x"));
        assertEquals(Set.of(".git", ".git/config", ".nokvignore"), db.push(a, "v2").differences().keySet());
        assertNotice("includes .git");
        assertNotice("stay in the dataset: d/x");
        Map<String, String> before = read(a);
        for (Policy policy : List.of(Policy.FAIL, Policy.MIRROR)) {
            db.pull(a, "v1", policy);
            assertEquals(before, read(a));
        }
        db.pull(a, "v2", Policy.FAIL);
        write(a, ".nokvignore", ".env\n");
        assertEquals(Set.of("d/x"), db.push(a, "v3").conflicts());
    }

    @Test
    void aForcedPullKeepsTheBlobsOfAnotherDatabase() throws IOException {
        try (FolderDatabase other = new FolderDatabase(a.resolve("other"))) {
            write(b, "f", large("f"));
            other.push(b, "v1");
        }
        db.pull(a, "v1", Policy.MIRROR);
        assertEquals(1, blobs(a.resolve("other/blobs")).size());
    }

    @Test
    void aFileThatBothSidesHaveMovedConflicts() throws IOException {
        for (Policy policy : Policy.values()) {
            db.pull(top.resolve(policy.name()), "v1", Policy.FAIL);
            Folders.move(top.resolve(policy.name()), "d/x", "test/x");
        }
        Folders.move(a, "d/x", "train/x");
        db.push(a, "v2");
        for (Policy policy : Policy.values()) {
            Path folder = top.resolve(policy.name());
            assertEquals(policy == Policy.FAIL ? Set.of("d/x") : Set.of(), db.pull(folder, "v2", policy).conflicts());
            assertEquals(Set.of(policy == Policy.FAIL || policy == Policy.LOCAL_WINS ? "test/x" : "train/x", "y"),
                    read(folder).keySet());
        }
    }

    @Test
    void aRenamedDirectoryKeepsItsRightsAndACopiedOneStaysPrivate() throws IOException {
        long directory = inode("d");
        chmod("d", 0700, 7);
        write(a, "e/other", "other");
        db.push(a, "v2");
        Folders.move(a, "d", "aside");
        Folders.move(a, "e", "d");
        Folders.move(a, "aside", "e");
        write(a, "e/x", "changed");
        db.push(a, "v3");
        assertEquals(directory, inode("e"));
        Folders.copy(a.resolve("e"), a.resolve("f"));
        Folders.delete(a.resolve("e"));
        db.push(a, "v4");
        assertNotice("without any grants, quota or extended attributes of e");
        assertEquals(List.of(0700, 7),
                List.of(stat("f").entry().attributes().mode(), stat("f").entry().attributes().uid()));
        db.pull(b, "v4", Policy.FAIL);
        assertEquals(read(a), read(b));
    }

    @Test
    void aRenamedDirectoryWithAnIgnoredStoredFileStaysPrivate() throws IOException {
        chmod("d", 0700, 7);
        store("d/.DS_Store", MountContents.EMPTY);
        write(a, ".nokvignore", ".DS_Store\n");
        Folders.move(a, "d", "e");
        db.push(a, "v2");
        assertEquals(List.of(0700, 7),
                List.of(stat("e").entry().attributes().mode(), stat("e").entry().attributes().uid()));
        assertNotice("without any grants, quota or extended attributes of d");
    }

    @Test
    void anUploadThatOutlastsTheRetentionPeriodIsNotRepeated() throws IOException {
        write(a, "d/x", large("changed"));
        db.onceIn("uploading", _ -> db.database.discardHistory());
        assertEquals(0, db.push(a, "v2").files(), "uploads of the last attempt");
        db.pull(b, "v2", Policy.FAIL);
        assertEquals(read(a), read(b));
    }

    /** Ends the retention period whenever a command has read bytes of a file. */
    private void expireAfterEveryRead() {
        db.afterRead = () -> {
            db.namespace.drafts().markHistory(MOUNT);
            db.database.discardHistory();
        };
    }

    @Test
    void aReadersPullOutlastsTheRetentionPeriod() throws IOException {
        db.namespace.users().create("admin", null, true);
        db.namespace.users().create("ann", null, false);
        db.namespace.users().grant("ann", MOUNT, inode(""), Privilege.READ);
        db.user = "ann";
        store("d/plain", Content.inline("abc".getBytes(UTF_8)));
        expireAfterEveryRead();
        db.pull(b, null, Policy.FAIL);
        assertEquals(Set.of("d/plain", "d/x", "y"), read(b).keySet());
        write(a, "d/plain", "abc");
        assertEquals(Set.of(), db.pull(a, null, Policy.FAIL).conflicts());
    }

    @Test
    void aVerifyingPushOutlastsTheRetentionPeriod() throws IOException {
        Files.delete(blobs(db.blobs).getFirst());
        tag("y");
        expireAfterEveryRead();
        db.push(a, new Push.Options(new CommitLabel("v2", "", ""), false, true, false));
        db.pull(b, "v2", Policy.FAIL);
        assertEquals(read(a), read(b));
    }

    @Test
    void aComparisonWithoutChecksumsOutlastsTheRetentionPeriod() throws IOException {
        for (String name : List.of("p", "q", "r", "s")) {
            store(name, Content.inline(name.getBytes(UTF_8)));
            write(a, name, name);
        }
        expireAfterEveryRead();
        assertEquals(Map.of(), db.push(a, "v2").differences());
        assertTrue(db.labels().contains("v2"));
    }

    @Test
    void aPullWritesOnlyIntoTheDatasetsOwnRepository() throws IOException {
        write(a, ".git/config", "theirs");
        db.push(a, "v2");
        db.pull(b, "v2", Policy.FAIL);
        write(a, ".git/hooks/pre-commit", "hook");
        db.push(a, "v3");
        db.pull(b, "v3", Policy.FAIL);
        assertEquals(read(a), read(b));
        Files.move(b.resolve(".git"), top.resolve("old"));
        for (Path folder : List.of(top.resolve("c"), b)) {
            write(folder, ".git/config", "mine");
            for (Policy policy : List.of(Policy.values()).reversed()) {
                assertEquals(Set.of(), db.pull(folder, "v3", policy).conflicts());
                assertEquals(Map.of(".git/config", "mine", "d/x", "x+5000", "y", "y"), read(folder));
            }
        }
    }

    @Test
    void aWinningRemovalOfADirectoryKeepsItsNewLocalFiles() throws IOException {
        db.pull(b, "v1", Policy.FAIL);
        write(b, "d/sub/new", "only here");
        write(b, "d/x", "loses");
        Folders.move(b, "y", "d/y");
        Folders.delete(a.resolve("d"));
        db.push(a, "v2");
        db.pull(b, "v2", Policy.STORED_WINS);
        assertEquals(Map.of("d/sub/new", "only here", "d/y", "y"), read(b));
        assertEquals(Set.of(), db.push(b, "v3").conflicts());
    }

    @Test
    void aUserWithAUidPushesWhatThatUidCouldChange() throws IOException {
        db.namespace.users().create("admin", null, true);
        db.namespace.users().create("ann", null, false);
        db.namespace.users().grant("ann", MOUNT, inode(""), Privilege.WRITE);
        db.namespace.users().setIdentity("ann", new Identity(7, 7, Set.of(), 0));
        db.user = "ann";
        write(a, "own/f", large("f"));
        fails("./own: user 7 may not write", () -> db.push(a, "v2"));
        chmod("", 0777, 0);
        assertEquals(0, db.push(a, "v2").files());
        assertEquals(7, stat("own/f").entry().attributes().uid());
        write(a, "y", "mine");
        fails("./y: user 7 may not write", () -> db.push(a, "v3"));
        chmod("y", 0666, 0);
        Folders.delete(a.resolve("d"));
        fails("./d: user 7 may not write", () -> db.push(a, "v3"));
        chmod("d", 0777, 0);
        db.onceIn("publishing", _ -> chmod("d", 0700, 0));
        fails("may not read ./d;", () -> db.push(a, "v3"));
        chmod("d", 0777, 0);
        db.push(a, "v3");
        assertEquals(0, stat("y").entry().attributes().uid());
        db.pull(b, "v3", Policy.FAIL);
        assertEquals(read(a), read(b));
    }

    @Test
    void aParentsQuotaCountsThePushOnce() throws IOException {
        db.namespace.setQuota(MOUNT, stat("").entry().parent(), 100_000, 0);
        for (String label : List.of("2", "3")) {
            write(a, "big", label.repeat(60_000));
            db.push(a, label);
        }
        assertEquals(65_001, db.namespace.quota(MOUNT, stat("").entry().parent()).usedBytes());
    }

    @Test
    void aVerifyingPushRepairsALostBlob() throws IOException {
        Files.delete(blobs(db.blobs).getFirst());
        fails("nokv push --verify", () -> db.pull(b, "v1", Policy.FAIL));
        fails("choose another label",
                () -> db.push(a, new Push.Options(new CommitLabel("v1", "", ""), false, true, false)));
        assertEquals(1, db.push(a, new Push.Options(new CommitLabel("v2", "", ""), false, true, false)).files());
        db.pull(b, "v2", Policy.FAIL);
        assertEquals(read(a), read(b));
    }

    @Test
    void singlePathsAreFetchedAndRestored() throws IOException {
        fails("has no entry typo", () -> db.pull(b, "v1", Policy.FAIL, "typo"));
        db.pull(b, "v1", Policy.FAIL, "d/x");
        assertEquals(Set.of("d/x"), read(b).keySet());
        write(b, "d/x", "changed");
        assertEquals(Map.of("d/x", Report.Kind.CHANGED), db.push(b, "v2", true).differences());
        db.pull(b, "v2", Policy.FAIL);
        Folders.delete(b.resolve("d"));
        write(b, "y", "mine");
        db.pull(b, "v2", Policy.FAIL, "d/x", "y");
        assertEquals(Map.of("d/x", "changed", "y", "mine"), read(b));
        write(b, "z", "z");
        db.pull(b, "v2", Policy.MIRROR, "y");
        assertEquals(Map.of("d/x", "changed", "y", "y", "z", "z"), read(b));
        db.pull(b, "v1", Policy.FAIL, "d/x");
        assertEquals(Set.of(), db.push(b, "v3").conflicts());
        assertEquals(5_000, stat("d/x").entry().attributes().size());
    }

    @Test
    void symlinksIntoACacheAreReported() throws IOException {
        Files.createSymbolicLink(a.resolve("d/inside"), Path.of("../y"));
        Files.createSymbolicLink(a.resolve("outside"), Path.of("../cache/1"));
        db.push(a, "v2");
        assertNotice("behind the symlinks outside,");
    }

    @Test
    void aChangeOfAnotherPathStopsThePush() throws IOException {
        for (String phase : List.of("preparing", "uploading")) {
            write(a, "y", phase);
            db.onceIn(phase, _ -> store("d/" + phase, MountContents.EMPTY));
            assertEquals(Set.of("d/" + phase), db.push(a, "v2").conflicts());
            db.pull(a, null, Policy.FAIL);
        }
        assertEquals(List.of("v1"), db.labels());
    }

    @Test
    void aPublishedPushIsRecognizedAfterItsLabelWasRetired() throws IOException {
        write(a, "y", "2");
        db.step = _ -> {
            if (db.labels().contains("v2")) {
                throw new Killed();
            }
        };
        assertThrows(Killed.class, () -> db.push(a, "v2"));
        SnapshotInfo label = db.namespace.resolveVersion(MOUNT, "v2", FolderDatabase.PATH).snapshot();
        db.namespace.retireSnapshot(MOUNT, label.rootInode(), label.readVersion(), true);
        write(a, "y", "3");
        assertEquals(Set.of(), db.push(a, "v3").conflicts());
    }

    @Test
    void aFileThatChangesWhileItIsReadIsNotPublished() throws IOException {
        write(a, "big", "0".repeat(1 << 20));
        AtomicInteger steps = new AtomicInteger();
        db.step = phase -> {
            if (phase.equals("uploading") && steps.incrementAndGet() == 2) {
                write(a, "big", "1".repeat(1 << 20));
            }
        };
        fails("big changed", () -> db.push(a, "v2"));
        assertEquals(List.of("v1"), db.labels());
    }

    @Test
    void anEditDuringThePullIsKept() throws IOException {
        write(a, "y", "2");
        db.push(a, "v2");
        db.onceIn("updating", _ -> write(a, "y", "3"));
        fails("y changed", () -> db.pull(a, "v1", Policy.FAIL));
        assertEquals("3", read(a).get("y"));
    }

    @Test
    void damageChangesNoFile() throws IOException {
        store("wrong", Content.inline(new byte[1]).withChecksum("sha256:" + "0".repeat(64)));
        fails("do not match their SHA-256", () -> db.pull(b, null, Policy.FAIL));
        assertEquals(Map.of(), read(b));
        Files.writeString(blobs(db.blobs).getFirst(), "?", StandardOpenOption.WRITE);
        fails("d/x", () -> db.pull(top.resolve("c"), "v1", Policy.FAIL));
        try (DirectoryStream<Path> states = Files.newDirectoryStream(a, FolderState.PREFIX + "-*")) {
            Path state = states.iterator().next();
            byte[] bytes = Files.readAllBytes(state);
            bytes[20] ^= 1;
            Files.write(state, bytes);
        }
        fails("is damaged", () -> db.push(a, "v2"));
    }

    @Test
    void aPullWritesNothingThroughASymlinkOrIntoItsState() throws IOException {
        Path outside = Files.createDirectory(top.resolve("outside"));
        store(".nokv/planted", MountContents.EMPTY);
        Files.createSymbolicLink(Files.createDirectory(b).resolve("d"), outside);
        Files.createSymbolicLink(b.resolve("y"), outside.resolve("y"));
        assertEquals(Set.of("d", "y"), db.pull(b, null, Policy.FAIL).conflicts());
        db.pull(b, null, Policy.LOCAL_WINS);
        db.pull(b, null, Policy.MIRROR);
        assertEquals(read(a), read(b));
        store("d/new", MountContents.EMPTY);
        db.onceIn("updating", _ -> {
            Folders.delete(b.resolve("d"));
            Files.createSymbolicLink(b.resolve("d"), outside);
        });
        fails("d changed", () -> db.pull(b, null, Policy.FAIL));
        assertEquals(Map.of(), read(outside));
        assertFalse(Files.exists(b.resolve(".nokv/planted")));
    }

    @Test
    void namesThatCannotBeToldApartAreRejected() throws IOException {
        for (List<String> pair : List.of(List.of("d/a", "d/A"), List.of("\u00e9", "e\u0301"), List.of("a", "a. "),
                List.of(".nokv", ".no\u200ckv"))) {
            fails("cannot tell", () -> NameCollisions.check(pair.stream(), _ -> false));
        }
        NameCollisions.check(Stream.of("d/a", "e/A"), _ -> false);
        assertFalse(NameCollisions.in(top).areDistinct(List.of("same", "same")));
        db.namespace.apply(new Mutation.Create(MOUNT, inode(""), FileName.of(new byte[]{-1}), NewInode.file(0644)),
                null);
        fails("not valid UTF-8", () -> db.pull(b, null, Policy.FAIL));
    }

    @Test
    void aDirectoryThatCannotBeListedFailsThePush() throws IOException {
        // Permissions do not stop root, but a path above PATH_MAX does.
        String deep = ("n".repeat(250) + "/").repeat(9);
        write(b, deep + "f", "");
        Path nested = Files.move(b, Files.createDirectories(a.resolve(deep)).resolve("b"));
        assertThrows(FileSystemException.class, () -> db.push(a, "v2"));
        Files.move(nested, b);
    }

    @Test
    void aLabelThatAnotherFolderHasPushedBecomesTheBase() throws IOException {
        db.pull(b, null, Policy.FAIL);
        for (Path folder : List.of(a, b)) {
            write(folder, "z", "z");
            db.push(folder, "v2");
        }
        Files.delete(a.resolve("z"));
        db.push(a, "v3");
        assertEquals(Set.of("z"), db.push(b, "v4").conflicts());
        db.pull(b, null, Policy.FAIL);
        assertEquals(read(a), read(b));
    }

    @Test
    void aPullFetchesThePathsThatItsVersionNoLongerIgnores() throws IOException {
        write(a, IgnoreRules.FILE, "*.csv");
        db.push(a, "v2");
        write(a, IgnoreRules.FILE, "*.tmp");
        write(a, "d/labels.csv", "1");
        db.push(a, "v3");
        for (Policy policy : List.of(Policy.FAIL, Policy.MIRROR)) {
            Path folder = top.resolve(policy.name());
            db.pull(folder, "v2", policy);
            write(folder, "own.csv", "2");
            assertEquals(Set.of(IgnoreRules.FILE, "d/labels.csv"),
                    db.pull(folder, "v3", policy).differences().keySet());
            assertTrue(Files.deleteIfExists(folder.resolve("own.csv")));
            assertEquals(read(a), read(folder));
        }
    }
}
