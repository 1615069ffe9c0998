package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.snapshot.TouchedInodes;
import io.nokv.fsmeta.exec.snapshot.TreeComparison;
import io.nokv.fsmeta.exec.snapshot.TreeDifferences;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What differs between two versions of a tree. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
class SnapshotDiffTest {
    private static final int ROUNDS = 12;

    private final TestStore store;
    private final NamespaceUnderTest fs;

    SnapshotDiffTest(TestStore store) {
        this.store = store;
        this.fs = store.namespace();
    }

    @AfterEach
    void close() {
        fs.close();
    }

    private List<Difference> diff(long directory, long from, long to) {
        return all(fs.namespace().diff(MOUNT, directory, from, to, _ -> {}));
    }

    /** As for a tree too large to list. */
    private List<Difference> diffByRows(long directory, long from, long to) {
        TreeSide before = new TreeSide(new NamespaceReads(fs.runner.viewAt(from), 1, MOUNT), directory);
        TreeSide after = new TreeSide(new NamespaceReads(fs.runner.viewAt(to), 1, MOUNT), directory);
        return all(new TreeDifferences(new TreeComparison(before, after,
                TouchedInodes.between(before, after, fs.runner, 0, _ -> {})), () -> {}));
    }

    private static List<Difference> all(Rows<Difference> differences) {
        List<Difference> all = new ArrayList<>();
        try (Rows<Difference> rows = differences) {
            for (Difference row = rows.next(); row != null; row = rows.next()) {
                all.add(row);
            }
        }
        return all;
    }

    /** As {@code "RENAMED a -> b SIZE"}. */
    private List<String> told(long directory, long from) {
        return diff(directory, from, 0).stream().map(d -> d.kind()
                + (d.pathBefore() == null ? "" : " " + PlainTree.text(d.pathBefore()))
                + (d.pathAfter() == null ? "" : " -> " + PlainTree.text(d.pathAfter()))
                + (d.changes().isEmpty() ? "" : " " + d.changes())).sorted().toList();
    }

    @Test
    void eachDifferenceIsToldOnce() {
        long d = fs.mkdir(ROOT, "d");
        long kept = fs.mkdir(d, "kept");
        long moved = fs.mkdir(kept, "moved");
        fs.file(moved, "below", 1);
        fs.file(kept, "gone", 1);
        long grown = fs.file(kept, "grown", 1);
        long linked = fs.file(kept, "linked", 1);
        long version = fs.namespace().readVersion();
        assertEquals(List.of(), told(d, version));

        fs.rename(kept, "moved", d, "here");
        fs.unlink(kept, "gone");
        fs.file(moved, "new", 5);
        fs.resize(grown, 9);
        fs.link(linked, d, "again");
        fs.apply(new Mutation.SetXattr(MOUNT, d, XattrName.of("user.a"), new byte[1], Mutation.XattrMode.ANY));
        fs.file(ROOT, "elsewhere", 5);
        assertEquals(List.of("CHANGED  ->  [XATTRS]", "CHANGED kept/grown -> kept/grown [SIZE]", "CREATED -> here/new",
                "LINKED -> again", "REMOVED kept/gone", "RENAMED kept/moved -> here"), told(d, version));
        assertEquals(List.of("CHANGED grown -> grown [SIZE]", "REMOVED gone", "REMOVED moved", "REMOVED moved/below"),
                told(kept, version), "what left the directory is removed from it");
    }

    @Test
    void treesThatComeAndGoAreToldEntryByEntry() {
        long d = fs.mkdir(ROOT, "d");
        long out = fs.mkdir(d, "out");
        fs.file(fs.mkdir(out, "x"), "f", 1);
        long in = fs.mkdir(ROOT, "in");
        fs.file(in, "g", 1);
        fs.file(fs.mkdir(d, "trashed"), "h", 1);
        long version = fs.namespace().readVersion();
        fs.rename(d, "out", ROOT, "out");
        fs.rename(ROOT, "in", d, "in");
        fs.apply(new Mutation.RemoveSubtree(MOUNT, d, FileName.of("trashed")));
        assertEquals(List.of("CREATED -> in", "CREATED -> in/g", "REMOVED out", "REMOVED out/x", "REMOVED out/x/f",
                "REMOVED trashed", "REMOVED trashed/h"), told(d, version));
        assertEquals(List.of("REMOVED d/trashed", "REMOVED d/trashed/h", "RENAMED d/out -> out", "RENAMED in -> d/in"),
                told(ROOT, version));
    }

    @Test
    void versionsAndDirectoriesThatAreNotThereAreRefused() {
        long d = fs.mkdir(ROOT, "d");
        long version = fs.namespace().readVersion();
        long later = fs.mkdir(ROOT, "later");
        assertEquals(Reason.NOT_FOUND, refusal(() -> diff(later, version, 0)));
        assertEquals(Reason.NOT_A_DIRECTORY, refusal(() -> diff(fs.file(d, "f"), 0, 0)));
        assertEquals(Reason.VERSION_IN_FUTURE, refusal(() -> diff(d, version, Long.MAX_VALUE >>> 1)));
        store.collect(fs);
        assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> diff(d, version, 0)));
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void theDifferenceTurnsOneTreeIntoTheOther() throws Exception {
        Replay.run(getClass(), "theDifferenceTurnsOneTreeIntoTheOther", this::compareVersions);
    }

    private void compareVersions(SeededEntropy entropy) {
        RandomMutations mutations = new RandomMutations(entropy, MOUNT).removingTrees();
        List<Long> versions = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 1 + entropy.nextInt(150); i > 0; i--) {
                apply(mutations);
            }
            versions.add(fs.namespace().snapshotSubtree(MOUNT, ROOT, "").readVersion());
            compare(mutations.directory(), versions.get(entropy.nextInt(versions.size())), versions.getLast());
            compare(ROOT, versions.get(entropy.nextInt(versions.size())), versions.getLast());
            if (entropy.nextInt(5) == 0) {
                store.collect(fs);
            }
        }
        // By the log of changes, by listing both trees, and by the rows that changed.
        long before = versions.get(ROUNDS - 2);
        List<String> logged = show(diff(ROOT, before, versions.getLast()));
        store.collect(fs);
        assertEquals(logged, show(diff(ROOT, before, versions.getLast())));
        assertEquals(logged, show(diffByRows(ROOT, before, versions.getLast())));
        assertEquals(show(diff(ROOT, versions.getLast(), before)), show(diffByRows(ROOT, versions.getLast(), before)));
        compare(ROOT, versions.getLast(), versions.getFirst());
    }

    private void apply(RandomMutations mutations) {
        Mutation mutation = mutations.next(0);
        try {
            MutationResult result = fs.apply(mutation);
            if (mutation instanceof Mutation.Create create) {
                mutations.made(result.entry().inode(), create.inode().type() == FileType.DIRECTORY);
            }
            fs.clock.passNanos(1_000_000);
        } catch (NamespaceException e) {
            assertTrue(e.reason() != Reason.INTERNAL, e::getMessage);
        }
    }

    /** Both ways, when the directory was there at both. */
    private void compare(long directory, long from, long to) {
        if (refusal(() -> fs.namespace().readDir(MOUNT, directory, null, 1, from)) != null
                || refusal(() -> fs.namespace().readDir(MOUNT, directory, null, 1, to)) != null) {
            return;
        }
        for (long[] way : new long[][]{{from, to}, {to, from}}) {
            PlainTree tree = PlainTree.read(fs.namespace(), directory, way[0]);
            List<Difference> differences = diff(directory, way[0], way[1]);
            tree.apply(differences, fs.namespace(), way[1]);
            assertEquals(PlainTree.read(fs.namespace(), directory, way[1]).list(), tree.list());
            for (int i = 0; i < differences.size(); i++) {
                Difference d = differences.get(i);
                assertTrue(i == 0 || differences.get(i - 1).inode() <= d.inode(), "in the order of inodes");
                assertTrue(d.kind() != Difference.Kind.CHANGED || !d.changes().isEmpty(), d::toString);
            }
        }
    }

    private static List<String> show(List<Difference> differences) {
        return differences.stream().map(d -> d.kind() + " " + d.inode() + " "
                + (d.pathAfter() == null ? PlainTree.text(d.pathBefore()) : PlainTree.text(d.pathAfter()))
                + d.changes()).toList();
    }
}
