package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The publication of a version as its parent with its author's edits, by patches and by drafts. */
@Tag(Tier.SYSTEM_CASES)
class ChildVersionsTest {
    private NamespaceUnderTest fs;
    private Drafts drafts;
    private long ds;
    private int serial;
    private boolean isBranch;

    private void open(NamespaceUnderTest opened) {
        fs = opened;
        drafts = fs.namespace().drafts();
        ds = fs.mkdir(ROOT, "ds");
        publish("v1", null, false, file("a", "one"), file("b", "two"));
    }

    @AfterEach
    void close() {
        if (fs != null) {
            fs.close();
        }
    }

    private static PatchEdit file(String path, String text) {
        return PatchEdit.file(path, 0644, 5, Content.inline(text.getBytes(UTF_8))).getFirst();
    }

    private static PatchEdit tag(String path, String value) {
        return PatchEdit.setXattr(path, new Xattr(XattrName.of("user.tag"), value.getBytes(UTF_8)));
    }

    private SnapshotInfo label(String name) {
        return fs.namespace().resolveVersion(MOUNT, name, null).snapshot();
    }

    private Patch stage(String name, String parent, boolean force, PatchEdit... edits) {
        serial++;
        Patch patch = new Patch(ds, serial, serial, 0, new CommitLabel(name, "why", ""), parent == null
                ? new Lineage(List.of(), 0, force)
                : new Lineage(List.of(label(parent).readVersion()), label(parent).rootInode(), force, isBranch));
        drafts.stagePatch(MOUNT, patch, 0, List.of(edits));
        return patch;
    }

    private void publish(String name, String parent, boolean force, PatchEdit... edits) {
        drafts.publishPatch(MOUNT, stage(name, parent, force, edits), _ -> {});
    }

    private long inode(String path) {
        return fs.namespace().stat(MOUNT, EntryPath.of(path), 0).entry().inode();
    }

    private void setTag(String path, String value) {
        fs.apply(new Mutation.SetXattr(MOUNT, inode(path), XattrName.of("user.tag"), value.getBytes(UTF_8),
                Mutation.XattrMode.ANY));
    }

    /** Returns the text and the attribute values of each entry of a label, by path. */
    private Map<String, String> tree(String name) {
        Map<String, String> found = new TreeMap<>();
        list(label(name).rootInode(), "", label(name).readVersion(), found);
        return found;
    }

    private void list(long directory, String prefix, long version, Map<String, String> found) {
        for (Entry entry : fs.namespace().readDirPlus(MOUNT, directory, null, 1_000, version).entries()) {
            Stat stat = fs.namespace().stat(MOUNT, EntryPath.ofInode(entry.inode()),
                    Set.of(Stat.Part.XATTRS, Stat.Part.CONTENT), version);
            boolean isDirectory = entry.attributes().isDirectory();
            found.put(prefix + entry.name(), (isDirectory ? "/" : new String(stat.content().content().data(), UTF_8))
                    + stat.xattrs().stream().map(one -> "+" + new String(one.value(), UTF_8))
                            .collect(Collectors.joining()));
            if (isDirectory) {
                list(entry.inode(), prefix + entry.name() + "/", version, found);
            }
        }
    }

    private long draftAt(String name, String path) {
        return drafts.create(MOUNT, ds, label(name).readVersion(), ROOT, FileName.of(path), _ -> {}).inode();
    }

    private MergeResult merge(long draft, String name) {
        return drafts.merge(MOUNT, draft,
                MergeOptions.DEFAULT.withLabel(name == null ? null : new CommitLabel(name, "", "")), _ -> {});
    }

    private void assertParent(String parent, String child) {
        assertEquals(List.of(label(parent).readVersion()), label(child).fixed().parents());
    }

    @ParameterizedTest
    @EnumSource(TestStore.class)
    void eachVersionIsItsParentWithItsEdits(TestStore store) {
        open(store.namespace());
        long seed = RunSeed.get();
        SplittableRandom random = new SplittableRandom(seed);
        List<TreeMap<String, String>> expected = new ArrayList<>(List.of(new TreeMap<>(tree("v1"))));
        long inodes = usedInodes() - 2;
        int shown = 0;
        while (expected.size() < Tier.size(40, 400)) {
            int parent = random.nextInt(expected.size());
            TreeMap<String, String> tree = new TreeMap<>(expected.get(parent));
            PatchEdit[] edits = Stream.generate(() -> edit(tree, random)).limit(1 + random.nextInt(6))
                    .toArray(PatchEdit[]::new);
            expected.add(tree);
            String name = "v" + expected.size();
            isBranch = store != TestStore.REFERENCE && random.nextBoolean();
            shown = isBranch ? shown : expected.size() - 1;
            publish(name, "v" + (parent + 1), false, edits);
            String replay = "replay: ./nokv test ChildVersionsTest --seed " + seed;
            assertEquals(tree, tree(name), replay);
            assertParent("v" + (parent + 1), name);
            assertEquals(inodes + expected.get(shown).size(), usedInodes(), "nothing is in the trash; " + replay);
            Map<String, String> live = new TreeMap<>();
            list(ds, "", 0, live);
            assertEquals(expected.get(shown), live, replay);
            int earlier = random.nextInt(expected.size());
            assertEquals(expected.get(earlier), tree("v" + (earlier + 1)), replay);
        }
    }

    private long usedInodes() {
        fs.namespace().setQuota(MOUNT, ROOT, 0, 1_000_000);
        return fs.namespace().quotas(MOUNT).getFirst().usedInodes();
    }

    /** Applies a random edit to a tree, and returns it. */
    private PatchEdit edit(Map<String, String> tree, SplittableRandom random) {
        List<String> directories = Stream.concat(Stream.of(""),
                tree.keySet().stream().filter(path -> tree.get(path).startsWith("/")).map(path -> path + "/")).toList();
        Supplier<String> anyPath = () -> directories.get(random.nextInt(directories.size()))
                + "abc".charAt(random.nextInt(3));
        String path = anyPath.get();
        String old = tree.get(path);
        String text = "t" + random.nextInt(1_000);
        int kind = random.nextInt(4);
        if (old == null && kind < 2) {
            tree.put(path, "/");
            return PatchEdit.directory(path, 0755, null);
        } else if (old == null || (kind == 0 && !old.startsWith("/"))) {
            tree.put(path, text + (old == null ? "" : old.replaceFirst("^[^+]*", "")));
            return file(path, text);
        }
        String to = anyPath.get();
        boolean moves = kind == 1 && !tree.containsKey(to) && !to.startsWith(path + "/");
        if (!moves && kind != 2) {
            tree.put(path, old.replaceFirst("\\+.*", "") + "+" + text);
            return tag(path, text);
        }
        for (String below : List.copyOf(tree.keySet())) {
            String value = (below + "/").startsWith(path + "/") ? tree.remove(below) : null;
            if (value != null && moves) {
                tree.put(to + below.substring(path.length()), value);
            }
        }
        return moves ? PatchEdit.rename(path, to) : PatchEdit.remove(path);
    }

    @ParameterizedTest
    @EnumSource(TestStore.class)
    void aConcurrentVersionOnlyCausesAnotherAttempt(TestStore store) {
        open(store.namespace());
        AtomicInteger calls = new AtomicInteger();
        for (int moment = 1; calls.get() >= moment - 3 && moment < 60; moment += 3) {
            int race = moment;
            calls.set(0);
            drafts.publishPatch(MOUNT, stage("mine" + race, "v1", false, file("c", "mine")), _ -> {
                if (calls.incrementAndGet() == race) {
                    publish("other" + race, "v1", false, PatchEdit.remove("a"), file("d", "other"));
                    calls.set(Integer.MAX_VALUE / 2);
                }
            });
            assertEquals(Map.of("a", "one", "b", "two", "c", "mine"), tree("mine" + race));
        }
    }

    @Test
    void aVersionDiscardsNoUnlabelledChangeUnlessItIsForced() {
        open(TestStore.KV.namespace());
        setTag("/ds/a", "direct");
        publish("v2", "v1", false, file("a", "new"));
        assertEquals(Map.of("a", "new+direct", "b", "two"), tree("v2"));
        setTag("/ds/b", "direct");
        assertEquals(Reason.CONDITION_FAILED, refusal(() -> publish("other", "v1", false)));
        fs.namespace().rollback(MOUNT, "/ds".getBytes(UTF_8), label("v1").readVersion(), _ -> {});
        publish("v3", "v2", false);
        long note = fs.file(ds, "note");
        assertEquals(Reason.CONDITION_FAILED, refusal(() -> publish("v4", "v3", false)));
        publish("v4", "v3", true);
        assertEquals(tree("v2"), tree("v4"));
        assertEquals(note, fs.namespace().lookupInode(MOUNT, note, 0).inode(), "the file is in the trash");
    }

    @Test
    void aDirectoryWithAQuotaSurvivesTheSwitchIfTheVersionHasIt() {
        open(TestStore.KV.namespace());
        publish("side", "v1", false, PatchEdit.directory("d", 0755, null), PatchEdit.directory("d/e", 0755, null),
                file("d/e/f", "side"), file("d/g", "side"));
        long limited = inode("/ds/d/e");
        fs.namespace().setQuota(MOUNT, limited, 1_000, 0);
        publish("both", "v1", false, PatchEdit.directory("d", 0755, null), PatchEdit.directory("d/e", 0755, null));
        assertEquals(Set.of("a", "b", "d", "d/e"), tree("both").keySet());
        assertEquals(limited, inode("/ds/d/e"));
        assertEquals(Reason.CONDITION_FAILED, refusal(() -> publish("v2", "v1", false)));
        assertEquals(Reason.CONDITION_FAILED, refusal(() -> publish("v2", "v1", false, file("d", "file"))));
        publish("v2", "v1", true);
        assertEquals(tree("v1"), tree("v2"));
    }

    @Test
    void aUserWithAUidSwitchesOnlyWhatItsPermissionsAllow() {
        open(TestStore.KV.namespace());
        publish("side", "v1", false, PatchEdit.directory("d", 0755, null), file("d/f", "side"));
        fs.apply(new Mutation.SetAttr(MOUNT, ds, 0777, null, null, null, null, null, null));
        fs.namespace().users().create("admin", null, true);
        fs.namespace().users().create("ann", null, false);
        fs.namespace().users().grant("ann", MOUNT, ds, Privilege.WRITE);
        fs.namespace().users().setIdentity("ann", new Identity(7, 7, Set.of(), 0022));
        drafts = new AccessControl(fs.namespace(), true).as("ann").drafts();
        assertEquals(Reason.PERMISSION_DENIED, refusal(() -> publish("v2", "v1", false, file("c", "ann"))));
        fs.apply(new Mutation.SetAttr(MOUNT, inode("/ds/d"), 0777, null, null, null, null, null, null));
        fs.namespace().createFixedSnapshot(MOUNT, ds, "open", "", "", false);
        publish("v2", "v1", false, file("c", "ann"));
        assertEquals(Set.of("a", "b", "c"), tree("v2").keySet());
    }

    @Test
    void aParentMustBeALabelOfTheDataset() {
        open(TestStore.KV.namespace());
        fs.namespace().createFixedSnapshot(MOUNT, fs.mkdir(ROOT, "other"), "foreign", "", "", false);
        assertEquals(Reason.SNAPSHOT_NOT_FOUND, refusal(() -> publish("v2", "foreign", false)));
    }

    @Test
    void aLabelledMergeIsAChildOfTheLabelOfItsDraft() {
        open(TestStore.KV.namespace());
        long draft = draftAt("v1", "work");
        publish("exp", "v1", false, PatchEdit.remove("b"), file("a", "changed"), file("exp", "exp"));
        fs.unlink(draft, "a");
        long commit = merge(draft, "v2").commitVersion();
        assertEquals(commit, merge(draft, "v2").commitVersion());
        assertEquals(Map.of("b", "two"), tree("v2"));
        assertParent("v1", "v2");
        publish("exp2", "exp", false);
        setTag("/work/b", "curated");
        fs.file(ds, "note");
        assertEquals(Reason.CONDITION_FAILED, refusal(() -> merge(draft, "v3")));
        fs.unlink(ds, "note");
        merge(draft, "v3");
        assertEquals(Map.of("b", "two+curated"), tree("v3"));
        assertParent("v2", "v3");
    }

    @Test
    void aTransactionPublishesTheSameChild() {
        open(TestStore.KV.namespace());
        for (String name : List.of("on its parent", "after another branch")) {
            long draft = draftAt("v1", name);
            fs.unlink(draft, "a");
            try (NamespaceTxn txn = fs.namespace().begin()) {
                txn.mergeDraft(MOUNT, draft, MergeOptions.DEFAULT, _ -> {});
                txn.labelCommit(MOUNT, ds, new CommitLabel(name, "", ""));
                txn.commit();
            }
            assertEquals(Map.of("b", "two"), tree(name));
            assertParent("v1", name);
            publish("exp " + name, "v1", false, file("exp", "exp"));
        }
        long draft = draftAt("v1", "unlabelled");
        try (NamespaceTxn txn = fs.namespace().begin()) {
            txn.mergeDraft(MOUNT, draft, MergeOptions.DEFAULT, _ -> {});
            assertEquals(Reason.CONDITION_FAILED, refusal(txn::commit));
        }
    }

    @Test
    void otherMergesChangeTheLiveDirectory() {
        open(TestStore.KV.namespace());
        long unlabelled = draftAt("v1", "unlabelled");
        long ofLive = drafts.create(MOUNT, ds, 0, ROOT, FileName.of("live"), _ -> {}).inode();
        publish("exp", "v1", false, file("exp", "exp"));
        fs.unlink(unlabelled, "a");
        merge(unlabelled, null);
        fs.unlink(ofLive, "b");
        merge(ofLive, "v2");
        assertEquals(Map.of("exp", "exp"), tree("v2"));
        assertParent("exp", "v2");
    }

    @Test
    void theParentsAreNoPartOfAMessage() {
        open(TestStore.KV.namespace());
        publish("v2", "v1", false);
        assertEquals("why", SnapshotRecord
                .decode(fs.runner.latest().get(Keys.snapshot(1, ds, label("v2").readVersion()))).fixed().message());
        // This is the row of a label in format 8.
        fs.namespace().createFixedSnapshot(MOUNT, fs.mkdir(ROOT, "other"), "old",
                "why\n\nParents: " + label("v1").readVersion(), "", false);
        assertEquals("why", label("old").fixed().message());
        assertParent("v1", "old");
    }

    @ParameterizedTest
    @EnumSource(TestStore.class)
    void onlyAWatchThatAsksReceivesNewLabels(TestStore store) {
        open(store.namespace());
        long cursor = fs.namespace().readVersion();
        publish("v2", "v1", false);
        fs.namespace().createFixedSnapshot(MOUNT, ds, "direct", "", "", false);
        fs.namespace().journals().set(MOUNT, 3_600_000, 1 << 30);
        fs.namespace().createFixedSnapshot(MOUNT, ds, "with/slash", "", "", false);
        fs.file(ds, "end");
        assertEquals(List.of("v2", "direct", "null"),
                labelsUntilEnd(fs.namespace().watchSubtreeWithLabels(MOUNT, ROOT, cursor)));
        assertEquals(List.of(), labelsUntilEnd(fs.namespace().watchSubtree(MOUNT, ROOT, cursor)));
        assertEquals(List.of(), labelsUntilEnd(fs.namespace().watch(MOUNT, ds, cursor, 100)));
    }

    private static List<String> labelsUntilEnd(Namespace.Watch watch) {
        try (watch) {
            return Stream.generate(() -> watch.next(60_000)).takeWhile(event -> event.kind() != WatchEvent.Kind.CREATED)
                    .filter(event -> event.kind() == WatchEvent.Kind.LABELED).map(event -> String.valueOf(event.name()))
                    .toList();
        }
    }

    @Test
    void aWriterRetiresTheLabelOfADroppedUser() {
        open(TestStore.KV.namespace());
        fs.namespace().users().create("admin", null, true);
        for (String user : List.of("ann", "ben", "reader")) {
            fs.namespace().users().create(user, null, false);
            fs.namespace().users().grant(user, MOUNT, ds, user.equals("reader") ? Privilege.READ : Privilege.WRITE);
        }
        AccessControl access = new AccessControl(fs.namespace(), true);
        long version = access.as("ben").createFixedSnapshot(MOUNT, ds, "bens", "", "", false).readVersion();
        Function<String, Reason> retire = user -> refusal(
                () -> access.as(user).retireSnapshot(MOUNT, ds, version, true));
        assertEquals(Reason.NOT_PERMITTED, retire.apply("ann"));
        fs.namespace().users().drop("ben");
        assertEquals(Reason.NOT_PERMITTED, retire.apply("reader"));
        assertNull(retire.apply("ann"));
    }
}
