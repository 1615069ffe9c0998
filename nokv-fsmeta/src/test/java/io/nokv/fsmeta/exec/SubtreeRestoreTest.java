package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.snapshot.SubtreeRestore;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Trees set back to what they were. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
class SubtreeRestoreTest {
    private static final int ROUNDS = 6;

    private static final class Interrupted extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final NamespaceUnderTest fs;

    SubtreeRestoreTest(TestStore store) {
        this.fs = store.namespace();
    }

    @AfterEach
    void close() {
        assertEquals(Collections.emptyList(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private RestoreResult restore(long directory, long version, Missing missing) {
        return fs.namespace().restoreSubtree(MOUNT, directory, version, missing, _ -> {});
    }

    /** Every path with its attributes, whatever the number of its inode: of hard links it is the first path. */
    private Map<String, PlainTree.Node> shape(long directory, long version) {
        Map<String, PlainTree.Node> shape = new TreeMap<>();
        Map<Long, Long> numbers = new HashMap<>();
        PlainTree.read(fs.namespace(), directory, version).list().forEach((path, node) -> {
            long number = numbers.computeIfAbsent(node.inode(), _ -> (long) shape.size());
            shape.put(path, new PlainTree.Node(number, node.type(), node.size(), node.mode(), node.uid(), node.gid(),
                    node.mtimeNs(), node.target(), node.rdev(), node.xattrs()));
        });
        return shape;
    }

    private static String unlike(Map<String, PlainTree.Node> expected, Map<String, PlainTree.Node> found) {
        Set<String> paths = new TreeSet<>(expected.keySet());
        paths.addAll(found.keySet());
        paths.removeIf(path -> Objects.equals(expected.get(path), found.get(path)));
        return paths.stream().map(path -> path + ": " + expected.get(path) + " became " + found.get(path))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void whatChangedIsAsItWas() {
        long d = fs.mkdir(ROOT, "d");
        long kept = fs.mkdir(d, "kept");
        long a = fs.file(kept, "a", 1);
        long b = fs.file(kept, "b", 2);
        long trashed = fs.mkdir(d, "trashed");
        fs.file(trashed, "below", 3);
        fs.link(a, d, "also a");
        long mtime = fs.stat(d).mtimeNs();
        Map<String, PlainTree.Node> before = shape(d, 0);
        long version = fs.namespace().readVersion();
        fs.clock.passMillis(5);

        fs.rename(kept, "a", kept, "b", Mutation.RenameMode.EXCHANGE);
        fs.resize(b, 9);
        fs.apply(new Mutation.SetXattr(MOUNT, d, XattrName.of("user.a"), new byte[1], Mutation.XattrMode.ANY));
        fs.rename(d, "kept", trashed, "kept");
        fs.rename(d, "trashed", d, "kept");
        fs.file(trashed, "later", 4);
        fs.unlink(d, "also a");
        fs.rename(trashed, "kept", d, "up");
        fs.apply(new Mutation.RemoveSubtree(MOUNT, d, FileName.of("kept")));
        long outside = fs.file(ROOT, "outside", 5);

        RestoreResult result = restore(d, version, Missing.REFUSE);
        assertEquals(before, shape(d, 0));
        assertEquals(0, result.missing());
        assertEquals(mtime, fs.stat(d).mtimeNs());
        assertEquals(b, fs.namespace().lookup(MOUNT, kept, FileName.of("b"), 0).inode(), "they are the same inodes");
        assertEquals(trashed, fs.namespace().lookup(MOUNT, d, FileName.of("trashed"), 0).inode());
        assertEquals(new RestoreResult(0, 0), restore(d, version, Missing.REFUSE), "nothing differs any more");
        assertEquals(5, fs.stat(outside).size());
    }

    @Test
    void filesThatAreGoneAreRefusedLeftOutOrMadeAnew() {
        long d = fs.mkdir(ROOT, "d");
        fs.file(d, "gone", 1);
        fs.file(d, "replaced", 2);
        fs.file(d, "moved", 3);
        long resized = fs.file(d, "resized", 4);
        Map<String, PlainTree.Node> before = shape(d, 0);
        long version = fs.namespace().readVersion();
        fs.unlink(d, "gone");
        fs.unlink(d, "replaced");
        long replacing = fs.file(d, "replaced", 20);
        fs.rename(d, "moved", ROOT, "moved");
        fs.resize(resized, 40);

        NamespaceException refused = assertThrows(NamespaceException.class, () -> restore(d, version, Missing.REFUSE));
        assertEquals(Reason.NOT_FOUND, refused.reason());
        assertTrue(refused.getMessage().startsWith("cannot restore 3 files, starting with gone"),
                refused.getMessage());
        assertEquals(40, fs.stat(resized).size(), "nothing was restored");

        assertEquals(3, restore(d, version, Missing.SKIP).missing());
        assertEquals(4, fs.stat(resized).size());
        assertEquals(20, fs.stat(replacing).size(), "what has the name stays");
        assertEquals(new RestoreResult(0, 3), restore(d, version, Missing.SKIP));

        assertEquals(3, restore(d, version, Missing.RECREATE).missing());
        assertEquals(before, shape(d, 0));
        assertEquals(3, fs.namespace().lookup(MOUNT, ROOT, FileName.of("moved"), 0).attributes().size());
        assertEquals(new RestoreResult(0, 3), restore(d, version, Missing.RECREATE));
    }

    @Test
    void whatCannotBeIsRefused() {
        long d = fs.mkdir(ROOT, "d");
        long version = fs.namespace().readVersion();
        assertEquals(Reason.VERSION_IN_FUTURE, refusal(() -> restore(d, Long.MAX_VALUE >>> 1, Missing.SKIP)));
        assertEquals(Reason.NOT_FOUND, refusal(() -> restore(fs.mkdir(ROOT, "later"), version, Missing.SKIP)));
        fs.file(d, "a", 100);
        long full = fs.namespace().readVersion();
        fs.apply(new Mutation.RemoveSubtree(MOUNT, d, FileName.of("a")));
        fs.namespace().setQuota(MOUNT, d, 50, 0);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> restore(d, full, Missing.REFUSE)));
        fs.namespace().setQuota(MOUNT, d, 100, 0);
        restore(d, full, Missing.REFUSE);
        assertEquals(new Quota(MOUNT, d, 100, 0, 100, 1), fs.namespace().quota(MOUNT, d));
    }

    @Test
    void anyTreeBecomesAnyEarlierOne() throws Exception {
        Replay.run(getClass(), "anyTreeBecomesAnyEarlierOne", this::restoreVersions);
    }

    private void restoreVersions(SeededEntropy entropy) {
        RandomMutations mutations = new RandomMutations(entropy, MOUNT).removingTrees();
        List<Long> versions = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 1 + entropy.nextInt(120); i > 0; i--) {
                apply(mutations);
            }
            versions.add(fs.namespace().snapshotSubtree(MOUNT, ROOT, "").readVersion());
            long version = versions.get(entropy.nextInt(versions.size()));
            long directory = entropy.nextInt(3) == 0 ? ROOT : mutations.directory();
            if (refusal(() -> fs.namespace().readDir(MOUNT, directory, null, 1, version)) == null
                    && refusal(() -> fs.namespace().readDir(MOUNT, directory, null, 1, 0)) == null) {
                int atOnce = entropy.nextInt(2) == 0 ? SubtreeRestore.AT_ONCE : 4 + entropy.nextInt(40);
                boolean isThere = true;
                while (isThere && !restore(directory, version, atOnce, interruptAfter(entropy.nextInt(30)))) {
                    apply(mutations);
                    isThere = refusal(() -> fs.namespace().readDir(MOUNT, directory, null, 1, 0)) == null;
                }
                if (isThere) {
                    assertEquals("", unlike(shape(directory, version), shape(directory, 0)));
                }
            }
            assertEquals(Collections.emptyList(), Fsck.findings(fs.runner.latest(), 10));
        }
    }

    private static LongConsumer interruptAfter(int calls) {
        int[] left = {calls};
        return _ -> {
            if (--left[0] == 0) {
                throw new Interrupted();
            }
        };
    }

    /** False when it was interrupted. */
    private boolean restore(long directory, long version, int atOnce, LongConsumer progress) {
        try {
            fs.namespace().restoreSubtree(MOUNT, directory, version, Missing.RECREATE, false, atOnce, progress);
            return true;
        } catch (Interrupted e) {
            return false;
        }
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
}
