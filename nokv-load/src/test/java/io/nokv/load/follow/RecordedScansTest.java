package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static io.nokv.load.follow.FollowedTree.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.BoundGrant;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.follow.FollowedFactsTest.Way;
import io.nokv.load.tree.LoadOptions;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The facts that scans store from format 8 on: suspended grants, kept attributes and the owners of entries. */
@Tag(Tier.SYSTEM)
class RecordedScansTest {
    /** An ACL that lets uid 1001 read. */
    private static final byte[] ACL = HexFormat.of()
            .parseHex("0200000001000700ffffffff02000500e903000004000000ffffffff10000500ffffffff20000000ffffffff");
    /** One of them previews the scan, so that a rejected import changes nothing. */
    private static final int MAX_RECORDING_CALLS = 7;

    @TempDir
    private Path directory;
    private FollowedTree tree;

    private void open(FollowedTree opened) {
        tree = opened;
        assumeTrue(!tree.shell("stat -c %W .").strip().equals("0"), "the file system has no birth times");
    }

    @AfterEach
    void close() {
        if (tree != null) {
            tree.close();
        }
    }

    private void change(Way way, String script) {
        tree.shell(script);
        if (way == Way.IMPORT) {
            ImportReport report = tree.runImport();
            assertTrue(report.complete(), report::toString);
        } else {
            tree.catchUp(way == Way.COMPARISON);
        }
        assertEquals(tree.shell("find . -mindepth 1 -printf '%P\\n'").lines().sorted().toList(),
                List.copyOf(tree.items().keySet()), script);
    }

    private void index(Way way, String script) throws IOException {
        open(new FollowedTree(directory));
        if (way != Way.IMPORT) {
            tree.follow(way == Way.EVENTS ? Watching.INOTIFY : Watching.NONE);
        }
        change(way, script);
    }

    /** Starts a scan of a host's directory at the path of the tree, and returns the number of its source, or 0 if the server rejects the scan. */
    private long beginOn(String host, String kernel, long birthNs, boolean replaces) {
        try {
            return tree.namespace.sources().scan(MOUNT, ROOT,
                    new ScanStep.Begin("file://" + host + tree.top + "/", Import.Kind.IMPORT,
                            new Sources.Identity(2, birthNs), true, false, false, ScanExclusions.NONE, "", kernel,
                            replaces, false))
                    .owners().own();
        } catch (NamespaceException e) {
            assertEquals(Reason.ALREADY_EXISTS, e.reason());
            return 0;
        }
    }

    private List<String> addresses() {
        return tree.namespace.sources().imports(MOUNT, 0).stream().map(Import::address).toList();
    }

    @Test
    void anImportThatDeletesNeverReplacesARunningFollowersSource() throws IOException {
        index(Way.EVENTS, "touch kept; mkdir ../scratch; touch ../scratch/other");
        Path scratch = tree.top.resolveSibling("scratch");
        NamespaceException error = assertThrows(NamespaceException.class,
                () -> tree.runImport(scratch, LoadOptions.Reach.REPLACED));
        assertTrue(error.getMessage().contains("a running follower keeps another source"), error::getMessage);
        assertEquals(Set.of("kept"), tree.items().keySet());
        assertEquals(List.of(), tree.runImport(true).warnings());

        tree.stop();
        assertEquals(Reason.ALREADY_EXISTS,
                assertThrows(NamespaceException.class, () -> tree.runImport(scratch, true)).reason());
        assertEquals(List.of(), tree.runImport(scratch, LoadOptions.Reach.REPLACED).warnings());
        assertEquals(Set.of("other"), tree.items().keySet());
        assertEquals(List.of(), tree.runImport(scratch, true).warnings());
    }

    @Test
    void equalPathsOfTwoHostsAreSeparateSources() throws IOException {
        open(new FollowedTree(directory));
        tree.runImport(false);
        // A directory that is created again on the same host is the same source.
        tree.shell("cd ..; mv source former; mkdir source");
        tree.runImport(false);
        assertEquals(List.of("file://" + tree.top + "/"), addresses());

        assertEquals(0, beginOn("other.example", "first", 1, false));
        long other = beginOn("other.example", "first", 1, true);
        assertEquals(other, beginOn("other.example", "rebooted", 3, false));
        assertEquals(other, beginOn("container.example", "rebooted", 3, false));
        assertEquals(0, beginOn("clone.example", "of the clone", 3, false));
        assertEquals(other, beginOn("nfs-client.example", "", 3, false));
        assertEquals(0, beginOn("container.example", "", 4, false));
        assertEquals(1, addresses().size());
    }

    @ParameterizedTest
    @EnumSource
    void aGrantIsSuspendedBeforeAnyNewEntryAndReturnsWithItsDirectory(Way way) throws IOException {
        index(way, "mkdir out; touch out/old");
        long first = tree.grant("out");
        tree.namespace.setQuota(MOUNT, first, 0, 100);
        tree.labelAll("out/old");
        AtomicBoolean wasExposed = new AtomicBoolean();
        tree.afterEachTransaction = () -> wasExposed.compareAndSet(false, tree.granted().contains(first)
                && tree.namespace.batchLookup(MOUNT, first, List.of(FileName.of("secret")), 0).getFirst() != null);
        change(way, "mkdir ../new; touch ../new/secret; mv out ../away; mv ../new out");
        assertEquals(List.of(true),
                tree.database.namespace().users().boundGrants().stream().map(BoundGrant::isSuspended).toList());

        change(way, "mkdir ../gone; mv out ../gone; mv ../away out");
        assertFalse(wasExposed.get());
        assertEquals(Set.of(tree.stat("out").inode()), tree.granted());
        assertEquals(100, tree.namespace.quota(MOUNT, tree.stat("out").inode()).limitInodes());
        assertEquals(Map.of("out/old", "out/old"), tree.labels());
        assertEquals(List.of(), tree.database.namespace().users().boundGrants());
    }

    @ParameterizedTest
    @EnumSource
    void aGrantIsSuspendedIfItsDirectoryIsReplacedAndAnAncestorMoves(Way way) throws IOException {
        index(way, "mkdir -p project/out; touch project/out/old");
        tree.grant("project");
        tree.grant("project/out");
        change(way, "mv project/out ../away; mkdir project/out; touch project/out/secret; mv project renamed");
        assertFalse(tree.granted().contains(tree.stat("renamed/out").inode()));
        assertTrue(tree.granted().contains(tree.stat("renamed").inode()));
    }

    @ParameterizedTest
    @EnumSource
    void aGrantOnADirectoryOfSeveralSourcesIsSuspendedOnlyIfOneReplacesIt(Way way) throws IOException {
        open(new FollowedTree(directory));
        tree.shell("for s in source b c d; do mkdir -p ../$s/shared; touch ../$s/shared/$s; done");
        List<Path> others = List.of(directory.resolve("b"), directory.resolve("c"));
        tree.runImport(false);
        others.forEach(tree::merge);
        if (way != Way.IMPORT) {
            tree.follow(way == Way.EVENTS ? Watching.INOTIFY : Watching.NONE);
        }
        Consumer<String> scanAfter = script -> {
            others.forEach(source -> tree.runImport(source, true));
            tree.shell(script);
            if (way == Way.IMPORT) {
                tree.runImport();
            } else {
                tree.catchUp(way == Way.COMPARISON);
            }
        };
        long shared = tree.grant("shared");
        scanAfter.accept("mkdir shared/sub; touch shared/new");
        // The search for a moved directory passes through the shared one.
        long sub = tree.grant("shared/sub");
        scanAfter.accept("mv shared/sub shared/moved");
        assertEquals(Set.of(shared, sub), tree.granted());
        assertEquals(sub, tree.stat("shared/moved").inode());
        assertEquals(List.of(), tree.notices.stream().filter(notice -> notice.contains("grants")).toList());

        AtomicBoolean wasExposed = new AtomicBoolean();
        tree.afterEachTransaction = () -> wasExposed.compareAndSet(false, tree.granted().contains(shared)
                && tree.namespace.batchLookup(MOUNT, shared, List.of(FileName.of("secret")), 0).getFirst() != null);
        scanAfter.accept("mkdir ../new; touch ../new/secret; mv shared ../away; mv ../new shared");
        scanAfter.accept("touch shared/more");
        assertFalse(wasExposed.get() || tree.granted().contains(shared));
        tree.afterEachTransaction = () -> {};

        // A new grant covers neither the former directory of a source nor that of a further source.
        tree.grant("shared");
        scanAfter.accept("mv shared ../new; mv ../away shared");
        assertFalse(tree.granted().contains(tree.stat("shared").inode()));
        tree.grant("shared");
        tree.merge(directory.resolve("d"));
        assertFalse(tree.granted().contains(tree.stat("shared").inode()));
    }

    @ParameterizedTest
    @EnumSource
    void aGrantReturnsOnceARestoreIsComplete(Way way) throws IOException {
        index(way, "mkdir out; touch out/f; touch -d 2020-01-01 out");
        tree.grant("out");
        change(way, "rm -r out");
        change(way, "mkdir out; touch out/f");
        assertFalse(tree.granted().contains(tree.stat("out").inode()));
        change(way, "touch -d 2020-01-01 out");
        assertEquals(Set.of(tree.stat("out").inode()), tree.granted());
    }

    @ParameterizedTest
    @EnumSource
    void attributesReturnWithTheirFileButNoAclDoes(Way way) throws IOException {
        index(way, "mkdir d; touch d/f d/g winner loser");
        tree.labelAll("d", "d/f", "d/g", "winner", "loser");
        tree.namespace.apply(
                new Mutation.SetXattr(MOUNT, tree.stat("d/f").inode(), PosixAcl.ACCESS, ACL, Mutation.XattrMode.ANY),
                null);
        change(way, "mv d/f ..");
        change(way, "rm d/g; mv d ..; mv winner loser");
        assertEquals(Map.of("d", "d", "d/f", "d/f", "d/g", "d/g", "loser", "loser"), tree.keptLabels());
        change(way, "mv ../f back; mv ../d e; touch e/new");
        assertEquals(Map.of("back", "d/f", "e", "d", "loser", "winner"), tree.labels());
        assertEquals(List.of(FollowedTree.LABEL),
                tree.namespace.listXattrs(MOUNT, tree.stat("back").inode(), 0).stream().map(Xattr::name).toList());
        assertEquals(Set.of("d/g", "loser"), Set.copyOf(tree.keptLabels().values()));

        // A row that has returned does not undo a later change.
        tree.namespace.apply(new Mutation.RemoveXattr(MOUNT, tree.stat("back").inode(), FollowedTree.LABEL), null);
        change(way == Way.IMPORT ? way : Way.COMPARISON, "true");
        assertFalse(tree.labels().containsKey("back"));
        assertEquals(List.of(), tree.kept(KeptAttributes.Selection.PENDING));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rm f", "rm f; mkdir f", "rm f; ln -s target f"})
    void anAttributeThatIsSetJustBeforeTheRemovalIsKept(String script) throws IOException {
        index(Way.IMPORT, "touch f other");
        AtomicBoolean isSet = new AtomicBoolean();
        tree.importer = (Namespace) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Namespace.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("transact") && arguments[0].toString().contains("Unlink")
                            && !isSet.getAndSet(true)) {
                        tree.labelAll("f");
                    }
                    try {
                        return method.invoke(tree.namespace, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        tree.shell(script);
        try {
            tree.runImport();
        } catch (NamespaceException e) {
            assertEquals(Reason.CONDITION_FAILED, e.reason());
        }
        change(Way.IMPORT, "true");
        assertTrue(isSet.get());
        assertEquals(Map.of("f", "f"), tree.keptLabels());
    }

    @Test
    void attributesAreKeptIfATreeFromTheTrashHasAnotherEntryOfTheDeletedFile() throws IOException {
        index(Way.COMPARISON, "mkdir d; touch d/f stays");
        tree.labelAll("d/f");
        change(Way.COMPARISON, "mv d/f d ..");
        change(Way.COMPARISON, "mv ../f back");
        change(Way.COMPARISON, "rm back; mv ../d e");
        assertEquals(Set.of("d/f"), Set.copyOf(tree.keptLabels().values()));
    }

    /** Each file departs twice, and one other file once, so the limit of a batch falls between the two departures of a file. */
    @Test
    @Tag(Tier.SLOW)
    void theTwoEntriesOfADeletedFileAreReleasedInOneBatch() throws IOException {
        // The file with the lowest inode number comes first.
        index(Way.COMPARISON,
                "mkdir d; (cd d; touch $(seq 521); mv $(ls -i | sort -n | awk 'NR == 1 { print $2 }') ../single)");
        Set<String> files = tree.items().keySet().stream().filter(path -> path.startsWith("d/"))
                .collect(Collectors.toSet());
        tree.labelAll(files.toArray(String[]::new));
        tree.labelAll("single");
        change(Way.COMPARISON, "mkdir ../files; mv d/* ../files; mv d ..");
        change(Way.COMPARISON, "mv ../files/* .");
        change(Way.COMPARISON, "rm [0-9]*; mv ../d e; mv single moved");
        assertEquals(files, Set.copyOf(tree.keptLabels().values()));
    }

    @Test
    void attributesWaitInNoVisibleDirectoryForAFileThatIsUnreadable() throws IOException {
        index(Way.COMPARISON, "mkdir private; touch f");
        tree.labelAll("f");
        tree.deniedName = "hidden";
        tree.shell("mv f private/hidden");
        tree.catchUp(true);
        assertEquals(Set.of("private"), tree.items().keySet());
        tree.deniedName = "";
        tree.catchUp(true);
        assertEquals(Map.of("private/hidden", "f"), tree.labels());
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "cluster", "postgres"})
    void theFactsSurviveARestartAndExpireWithTheTrash(String store) throws IOException {
        open(new FollowedTree(directory, switch (store) {
            case "cluster" -> NamespaceUnderTest.spread(TestStore.KV::open, 3);
            case "postgres" -> TestStore.POSTGRES.namespace();
            default -> NamespaceUnderTest.open(TestStore.KV::open, ExecutorOptions.DEFAULT);
        }));
        tree.shell("mkdir out ../second; touch f ../second/other");
        tree.runImport(false);
        tree.merge(directory.resolve("second"));
        tree.grant("out");
        tree.labelAll("f");
        tree.shell("rm f; mv out ..; mkdir out");
        tree.runImport();
        assertEquals(Set.of("other", "out"), tree.items().keySet());
        assertEquals(List.of(), Fsck.findings(tree.database.runner.latest(), 10));

        LocalNamespace reopened = store.equals("cluster") ? tree.database.node(1) : tree.database.reopen();
        KeptAttributes.Query lost = new KeptAttributes.Query(0, KeptAttributes.Selection.LOST, List.of(), "", 0);
        assertEquals(2, reopened.sources().imports(MOUNT, 0).size());
        assertEquals(List.of(false), reopened.users().boundGrants().stream().map(BoundGrant::isInForce).toList());
        assertEquals(List.of("/f"),
                reopened.sources().kept(MOUNT, lost).rows().stream().map(KeptAttributes::path).toList());
        if (store.equals("server")) {
            long lifetime = ExecutorOptions.DEFAULT.trashMillis();
            for (long millis : new long[]{lifetime - 60_000, 120_000}) {
                assertEquals(1, tree.database.namespace().sources().kept(MOUNT, lost).rows().size());
                tree.database.clock.passMillis(millis);
                tree.database.reopen();
                tree.database.awaitBackground();
            }
            assertEquals(List.of(), tree.database.namespace().sources().kept(MOUNT, lost).rows());
        }
    }

    @Test
    void aUserWithAUidKeepsAttributesThatSheCannotReadOrClaim() throws IOException {
        open(new FollowedTree(directory));
        assumeTrue(tree.run("touch own secret; chown 4711 . own; chmod 600 secret") == 0, "needs root");
        tree.runImport();
        tree.labelAll("own", "secret");
        Users users = tree.database.namespace().users();
        users.create("root", null, true);
        users.create("posix", null, false);
        users.grant("posix", MOUNT, ROOT, Privilege.WRITE);
        users.setIdentity("posix", new Identity(4711, 0, Set.of(), 0));
        tree.importer = new AccessControl(tree.database.namespace(), false).as("posix");
        tree.shell("rm own secret");
        tree.runImport();
        assertEquals(Set.of("own", "secret"), tree.keptLabels().keySet());
        assertEquals(List.of("/own DISCARDED"),
                tree.importer.sources()
                        .kept(MOUNT, new KeptAttributes.Query(0, KeptAttributes.Selection.LOST, List.of(), "", 0))
                        .rows().stream().map(row -> row.path() + " " + row.fate()).toList());
    }

    /** Recording costs a constant number of calls, and one byte for each entry. */
    @Test
    void recordingAnImportCostsLittle() throws IOException {
        open(new FollowedTree(directory));
        tree.shell("mkdir -p big d{1..20}; touch big/{1..500} d{1..20}/{1..25}");
        AtomicLong calls = new AtomicLong();
        tree.importer = (Namespace) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Namespace.class},
                (_, method, arguments) -> {
                    calls.addAndGet(method.getName().equals("sources") ? 1 : 0);
                    try {
                        return method.invoke(tree.namespace, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        tree.runImport(false);
        assertTrue(calls.get() <= MAX_RECORDING_CALLS, calls::toString);
        calls.set(0);
        assertEquals(0, tree.runImport(false).transactions());
        // It also compares the digests of each of the tree's two levels.
        assertTrue(calls.get() <= MAX_RECORDING_CALLS + 2, calls::toString);
        SourceFacts facts = tree.stat("big/1").facts();
        assertEquals(factBytes(facts.inFormat7()) + 1, factBytes(facts));
    }

    private static long factBytes(SourceFacts facts) {
        ByteWriter out = new ByteWriter();
        facts.write(out, 0);
        return out.size();
    }
}
