package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.EntryPath.Symlinks;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.fsck.Finding;
import io.nokv.fsmeta.fsck.Fsck;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Changes and reads by path, and conditions: their results, and their order with a change that commits just before them. */
class PathsTest {
    private static final NewInode FILE = NewInode.file(0644);
    private static final NewInode DIRECTORY = NewInode.directory(0777);
    private static final XattrName LABEL = XattrName.of("user.label");
    private static final Identity USER = new Identity(7, 7, Set.of(), 022);

    private final NamespaceUnderTest fs = NamespaceUnderTest
            .open(ports -> new MeanwhileRunner(TestStore.KV.open(ports)));
    private final NamespaceExecutor namespace = fs.namespace();

    @AfterEach
    void close() {
        fs.stop();
        List<Finding> findings = Fsck.findings(fs.runner.latest(), 10);
        fs.close();
        assertEquals(List.of(), findings);
    }

    private static EntryPath at(String path) {
        return EntryPath.of(path);
    }

    private static Change create(String path) {
        return Change.create(MOUNT, at(path), FILE);
    }

    private static Change rename(String from, String to) {
        return Change.rename(MOUNT, at(from), at(to), RenameMode.REPLACE);
    }

    private static Change chmod(String path, int mode) {
        return Change.of(new Mutation.SetAttr(MOUNT, 0, mode, null, null, null, null, null, null)).at(at(path));
    }

    private static Change label(String path) {
        return Change.of(new Mutation.SetXattr(MOUNT, 0, LABEL, new byte[]{1}, Mutation.XattrMode.ANY)).at(at(path));
    }

    private Entry apply(Change change) {
        return namespace.apply(change, null).entry();
    }

    private Entry touch(String path) {
        return apply(create(path).creatingParents(DIRECTORY));
    }

    private Entry mkdirs(String path) {
        return apply(Change.create(MOUNT, at(path), DIRECTORY).creatingParents(DIRECTORY));
    }

    private void symlink(String path, String target) {
        apply(Change.create(MOUNT, at(path), NewInode.symlink(target.getBytes(StandardCharsets.UTF_8))));
    }

    private Attributes stat(String path) {
        return namespace.stat(MOUNT, at(path), 0).entry().attributes();
    }

    private @Nullable Reason rejection(Change change) {
        return refusal(() -> apply(change));
    }

    private List<String> tree() {
        return namespace.listSubtree(MOUNT, at("/"), TreeRange.ALL, List.of(), 100, 0).items().stream()
                .map(item -> new String(item.key(), StandardCharsets.UTF_8)).toList();
    }

    /** Commits {@code first} between the reads of the next transaction and its commit. */
    private void meanwhile(Change... first) {
        ((MeanwhileRunner) fs.runner)
                .beforeNextCommit(() -> CallContext.PLAIN.call(() -> namespace.transact(List.of(first), null)));
    }

    @Test
    void protectionThatIsAddedDuringAReplacementOrARemovalStays() {
        long old = touch("/f").inode();
        meanwhile(chmod("/f", 0600));
        assertNotEquals(old, apply(create("/f").replacing()).inode());
        assertEquals(0600, stat("/f").mode());

        Change removal = Change.removeDir(MOUNT, at("/d")).ifImplied(DIRECTORY);
        long directory = mkdirs("/d").inode();
        meanwhile(chmod("/d", 0700));
        assertEquals(Reason.CONDITION_FAILED, rejection(removal));
        apply(chmod("/d", DIRECTORY.mode()));
        ((MeanwhileRunner) fs.runner).beforeNextCommit(() -> namespace.setQuota(MOUNT, directory, 10, 0));
        assertEquals(Reason.CONDITION_FAILED, rejection(removal));
    }

    @Test
    void aRejectedReplacementKeepsTheOldFile() {
        long old = touch("/d/f").inode();
        namespace.setQuota(MOUNT, stat("/d").inode(), 10, 0);
        Change large = Change.create(MOUNT, at("/d/f"), new NewInode(FileType.FILE, 0644, 0, 0, 11, 0, null, null));
        assertEquals(Reason.QUOTA_EXCEEDED, namespace
                .transact(List.of(large.replacing().allowingFailure(), create("/g")), null).getFirst().refusal()
                .reason());
        assertEquals(old, stat("/d/f").inode());
        assertEquals(Reason.ALREADY_EXISTS, rejection(create("/d").replacing()));
    }

    @Test
    void everyChangeTakesAPath() {
        long file = touch("/a/b/f").inode();
        assertEquals(file, apply(rename("/a/b/f", "/c/d/g").creatingParents(DIRECTORY)).inode());
        assertEquals(2, apply(Change.link(MOUNT, at("/c/d/g"), at("/a//h"))).attributes().linkCount());
        assertEquals(0600, apply(chmod("/a/h", 0600)).attributes().mode());
        apply(label("/c/d/g"));
        assertEquals(List.of(new Xattr(LABEL, new byte[]{1})),
                namespace.stat(MOUNT, at("/a/h"), Set.of(Stat.Part.XATTRS), 0).xattrs());
        apply(Change.of(new Mutation.RemoveXattr(MOUNT, 0, LABEL)).at(at("/a/h")));
        long session = namespace.createSession(MOUNT, "", 0).id();
        assertEquals(file, apply(Change.of(new Mutation.Open(MOUNT, 0, session)).at(at("/a/h"))).inode());
        apply(Change.of(new Mutation.Close(MOUNT, 0, session)).at(at("/c/d/g")));
        assertEquals(List.of("a/b/", "a/h", "c/d/g"), tree());
        assertEquals(new DiskUsage(1, 2, 0), namespace.du(MOUNT, at("/c"), 0));
        apply(Change.unlink(MOUNT, at("/a/h")));
        apply(Change.removeDir(MOUNT, at("/a/b/")));
        apply(Change.removeSubtree(MOUNT, at("/c")));
        assertEquals(List.of("a/"), tree());
        String removed = "/.trash/" + namespace.readDir(MOUNT, at("/.trash"), null, 10, 0).items().getFirst().name();
        assertEquals(Reason.NOT_FOUND, rejection(create(removed + "/c/x/y").creatingParents(DIRECTORY)));
        apply(rename(removed + "/c", "/a/back"));
        assertEquals(List.of("a/back/d/g"), tree());
    }

    @Test
    void symlinksAndSlashesFollowPosix() {
        long file = touch("/d/f").inode();
        symlink("/link", "d/../d");
        symlink("/d/up", "/d/f");
        symlink("/dangling", "nowhere");
        symlink("/loop", "loop");
        assertEquals(stat("/d").inode(), apply(create("/link/g")).parent());
        assertEquals(3, namespace.readDirPlus(MOUNT, at("/link"), null, 10, 0).entries().size());
        assertEquals(file, apply(chmod("/d/up", 0).at(at("/link/up").with(Symlinks.ALL))).inode());
        assertEquals(FileType.SYMLINK, stat("/link/up").type());
        assertEquals(Reason.NOT_A_DIRECTORY, rejection(create("/x").at(at("/link/x").with(Symlinks.NONE))));
        assertEquals(Reason.NOT_FOUND, rejection(create("/dangling/x").creatingParents(DIRECTORY)));
        assertEquals(Reason.TOO_MANY_SYMLINKS, rejection(create("/loop/x")));
        for (Change change : List.of(create("/d/f/x").creatingParents(DIRECTORY), create("/new/"),
                Change.unlink(MOUNT, at("/d/f/")), Change.unlink(MOUNT, at("/link/")), rename("/d/f", "/e/"),
                rename("/d/f/", "/e"), create("/x").at(EntryPath.below(file, "a/b")))) {
            assertEquals(Reason.NOT_A_DIRECTORY, rejection(change), change::toString);
        }
        touch("/link/x/y");
        apply(rename("/d/x/", "/e/"));
        assertEquals(FileType.FILE, stat("/e/y").type());
    }

    @Test
    void malformedChangesAreRejected() {
        Mutation byInode = new Mutation.Create(MOUNT, ROOT, FileName.of("f"), FILE);
        for (Change change : List.of(create("/"), Change.of(byInode).at(at("/f")), create("/f").to(at("/g")),
                create("/f").at(at("/f").with(Symlinks.ALL)), create("/a/f").creatingParents(FILE),
                Change.of(byInode).creatingParents(DIRECTORY), create("/f").at(EntryPath.below(-1, "f")),
                Change.unlink(MOUNT, at("/a/f")).replacing(), Change.create(MOUNT, at("/a/f"), DIRECTORY).replacing(),
                Change.unlink(MOUNT, at("/a/f")).creatingParents(DIRECTORY), Change.of(create("/f").mutation()),
                create("/f").when(Condition.absent().ofDestination()))) {
            assertEquals(Reason.INVALID_ARGUMENT, rejection(change), change::toString);
        }
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> EntryPath.of("f")));
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> EntryPath.below(ROOT, "/f")));
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> Condition.version(0)));
        assertEquals(Reason.INVALID_NAME, refusal(() -> at("/a/../b")));
        assertEquals(Reason.NAME_TOO_LONG, refusal(() -> at("/" + "n".repeat(256))));
        assertEquals(Reason.PATH_TOO_LONG, refusal(() -> at("/n".repeat(257))));
        assertEquals(List.of(), tree());
    }

    @Test
    void aRejectedChangeLeavesNoParents() {
        namespace.setQuota(MOUNT, mkdirs("/q").inode(), 0, 2);
        Change tooMany = create("/q/a/b/f").creatingParents(DIRECTORY);
        assertEquals(Reason.QUOTA_EXCEEDED, rejection(tooMany));
        assertEquals(Reason.INTO_ITSELF, rejection(rename("/q", "/q/a/q").creatingParents(DIRECTORY)));
        List<MutationResult> results = namespace.transact(List.of(tooMany.allowingFailure(),
                create("/q/x/f").creatingParents(DIRECTORY), create("/q/x/f").allowingFailure()), null);
        assertEquals(Reason.QUOTA_EXCEEDED, results.getFirst().refusal().reason());
        assertEquals(results.get(1).entry().inode(), results.get(2).entry().inode());
        assertEquals(List.of("q/x/f"), tree());
    }

    @Test
    void aTransactionSeesItsOwnChangesInSeveralMounts() {
        namespace.registerMount("other");
        namespace.transact(List.of(new Query.Require("other", Condition.absent().of(at("/a"))),
                Change.create(MOUNT, at("/a/b"), DIRECTORY).creatingParents(DIRECTORY),
                Change.create(MOUNT, EntryPath.below(Mutation.resultOf(1), "f"), FILE), rename("/a", "/z"),
                new Query.LookupPath(MOUNT, at("/z/b")),
                new Mutation.Create(MOUNT, Mutation.resultOf(4), FileName.of("g"), FILE),
                Change.create("other", at("/a"), FILE)), null);
        assertEquals(List.of("z/b/f", "z/b/g"), tree());
        assertEquals(Reason.CONDITION_FAILED, refusal(() -> namespace
                .transact(List.of(create("/x"), new Query.Require("other", Condition.absent().of(at("/a")))), null)));
        assertEquals(Reason.CROSS_MOUNT,
                rejection(Change.of(new Mutation.Rename(MOUNT, 0, null, "other", 0, null, RenameMode.REPLACE))
                        .at(at("/z")).to(at("/y"))));
        assertEquals(List.of("z/b/f", "z/b/g"), tree());
    }

    @Test
    void aRetryFindsItsResultAfterAnAncestorWasRenamed() {
        mkdirs("/a/b");
        RequestId id = new RequestId(1, 2);
        Change change = create("/a/b/f").creatingParents(DIRECTORY).when(Condition.absent());
        MutationResult first = namespace.apply(change, id);
        apply(rename("/a", "/moved"));
        assertEquals(first, namespace.apply(change, id));
        assertEquals(Reason.REQUEST_ID_REUSED, refusal(() -> namespace.apply(create("/a/b/f"), id)));
        assertEquals(List.of("moved/b/f"), tree());
    }

    @Test
    void aChangeOfAnAncestorThatCommitsFirstIsSeen() {
        mkdirs("/a/b/c");
        meanwhile(rename("/a", "/x"));
        assertEquals(Reason.NOT_FOUND, rejection(create("/a/b/c/f")));
        meanwhile(rename("/x/b", "/old"), Change.create(MOUNT, at("/x/b/c"), DIRECTORY).creatingParents(DIRECTORY));
        apply(create("/x/b/c/f"));
        assertEquals(List.of("old/c/", "x/b/c/f"), tree());
        symlink("/current", "old");
        meanwhile(Change.unlink(MOUNT, at("/current")));
        assertEquals(Reason.NOT_FOUND, rejection(create("/current/c/f")));
        meanwhile(Change.removeSubtree(MOUNT, at("/x")));
        assertEquals(Reason.NOT_FOUND, rejection(chmod("/x/b/c/f", 0)));
    }

    @Test
    void theRowsOfAncestorsAreCheckedOnceATopicHasMoved() {
        mkdirs("/a/b");
        ((MeanwhileRunner) fs.runner).beforeNextCommit(() -> {
            apply(chmod("/a", 0775));
            meanwhile(rename("/a", "/x"));
        });
        assertEquals(Reason.NOT_FOUND, rejection(create("/a/b/f")));
    }

    @Test
    void changesBelowACommonAncestorDoNotConflict() {
        mkdirs("/a/b/c");
        meanwhile(create("/a/b/c/g"), create("/a/h"), Change.create(MOUNT, at("/a/b/d"), DIRECTORY), label("/a"));
        apply(create("/a/b/c/f").when(Condition.absent()));
        assertEquals(0, namespace.stats().executor().txnRetriesTotal());
    }

    @Test
    void anIdentityNeedsToSearchEveryComponent() {
        mkdirs("/a/b");
        Entry made = CallContext.of(USER).call(() -> touch("/a/b/c/f"));
        assertEquals(List.of(7, 7, 0755),
                List.of(made.attributes().uid(), stat("/a/b/c").uid(), stat("/a/b/c").mode()));
        assertEquals(Reason.PERMISSION_DENIED, refusal(() -> CallContext.of(USER).call(() -> touch("/new/f"))));
        for (String ancestor : List.of("/a", "/")) {
            meanwhile(chmod(ancestor, 0700));
            assertEquals(Reason.PERMISSION_DENIED, CallContext.of(USER).call(() -> rejection(create("/a/b/g"))));
            assertEquals(Reason.PERMISSION_DENIED, CallContext.of(USER).call(() -> refusal(() -> namespace
                    .transact(List.of(new Query.Require(MOUNT, Condition.absent().of(at("/a/b/g")))), null))));
            apply(chmod(ancestor, 0755));
        }
    }

    @Test
    void conditionsApplyToTheSourceTheDestinationAndOtherEntries() {
        Attributes source = touch("/d/f").attributes();
        Attributes target = touch("/d/g").attributes();
        for (Condition broken : List.of(Condition.absent(), Condition.inode(target.inode()),
                Condition.version(target.version()), Condition.absent().ofDestination(),
                Condition.inode(source.inode()).ofDestination(), Condition.exists().of(at("/none/x")),
                Condition.exists().of(at("/d/f/x")), Condition.exists().of(EntryPath.ofInode(99)),
                Condition.absent().of(EntryPath.ofInode(source.inode())))) {
            assertEquals(Reason.CONDITION_FAILED, rejection(rename("/d/f", "/d/g").when(broken)), broken::toString);
        }
        assertEquals(Reason.CONDITION_FAILED, rejection(chmod("/none/f", 0).ifUnchanged(source)));
        assertEquals(Reason.CONDITION_FAILED,
                refusal(() -> namespace.transact(List.of(label("/d/f"), label("/d/f").ifUnchanged(source)), null)));
        apply(Change.of(new Mutation.Rename(MOUNT, stat("/d").inode(), FileName.of("f"), MOUNT, 0, null,
                RenameMode.REPLACE)).to(at("/d/g")).ifUnchanged(source)
                .when(Condition.version(target.version()).ofDestination(), Condition.absent().of(at("/d/f/x"))));
        assertEquals(List.of("d/g"), tree());
    }

    @Test
    void aConditionOnAnotherEntryHoldsAtTheCommit() {
        touch("/d/linked");
        touch("/d/plain");
        mkdirs("/d/empty");
        touch("/staged/lock");
        apply(Change.link(MOUNT, at("/d/linked"), at("/second")));
        breaks(Condition.version(stat("/d/plain").version()), "/d/plain", label("/d/plain"));
        breaks(Condition.version(stat("/d/linked").version()), "/d/linked", label("/second"));
        breaks(Condition.version(stat("/d").version()), "/d", create("/d/new"));
        breaks(Condition.inode(stat("/d/plain").inode()), "/d/plain", rename("/d/new", "/d/plain"));
        breaks(Condition.absent(), "/d/lock", create("/d/lock"));
        breaks(Condition.absent(), "/d/x/lock", create("/d/x/lock").creatingParents(DIRECTORY));
        breaks(Condition.absent(), "/d/empty/lock", rename("/staged", "/d/empty"));
        apply(Change.unlink(MOUNT, at("/d/empty/lock")));
        breaks(Condition.exists(), "/d/empty", Change.removeDir(MOUNT, at("/d/empty")));
        breaks(Condition.exists(), "/d/plain", rename("/d", "/e"));
    }

    private void breaks(Condition condition, String path, Change first) {
        meanwhile(first);
        assertEquals(Reason.CONDITION_FAILED, rejection(create("/result").when(condition.of(at(path)))), path);
    }

    @Test
    void everyChangeOfAnEntryMovesItsVersion() {
        touch("/d/plain");
        touch("/d/linked");
        apply(Change.link(MOUNT, at("/d/linked"), at("/second")));
        for (String path : List.of("/", "/d", "/d/plain", "/d/linked")) {
            for (Change change : List.of(chmod(path, 0777), chmod(path, 0777), label(path), label(path),
                    Change.of(new Mutation.RemoveXattr(MOUNT, 0, LABEL)),
                    Change.of(new Mutation.SetAttr(MOUNT, 0, null, null, null, 5L, null, null, null)),
                    Change.of(new Mutation.SetAttr(MOUNT, 0, null, null, null, null, null, 1L, 1L)))) {
                Attributes before = stat(path);
                MutationResult result = namespace.apply(change.at(at(path)).ifUnchanged(before), null);
                assertTrue(result.version() > before.version());
                assertEquals(result.version(), stat(path).version(), change::toString);
                assertEquals(result.version(), result.entry().attributes().version());
            }
        }
        for (String path : List.of("/d/plain", "/d/linked")) {
            for (ContentChange content : List.of(new ContentChange.Replace(Content.inline(new byte[]{1})),
                    new ContentChange.Replace(Content.inline(new byte[]{2})), new ContentChange.Truncate(1))) {
                Change change = Change.of(new Mutation.WriteContent(MOUNT, 0, content, 7L)).at(at(path))
                        .ifUnchanged(stat(path));
                assertEquals(namespace.apply(change, null).version(), stat(path).version());
                assertEquals(Reason.CONDITION_FAILED, rejection(change));
            }
        }
    }
}
