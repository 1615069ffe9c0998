package io.nokv.fsmeta.exec.read;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.quota.QuotaConfig;
import io.nokv.fsmeta.exec.quota.QuotaScopes;
import io.nokv.fsmeta.exec.read.AncestorCache.Fact;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** One cache serves reads at current and historical versions while the tree changes. A map of parents is the model. */
class AncestorCacheTest {
    private static final long MOUNT_NUMBER = 1;

    /** The tree at one version. The model leaves out the directory that holds a removed tree in the trash. */
    private record State(long version, Map<Long, Long> parents, Set<Long> scopes) {
        long[] path(long directory) {
            return LongStream.iterate(directory, at -> at != 0, at -> parents.getOrDefault(at, 0L)).toArray();
        }

        boolean isInTrash(long directory) {
            return LongStream.of(path(directory)).anyMatch(at -> at == Inodes.TRASH);
        }
    }

    private final NamespaceUnderTest fs = NamespaceUnderTest.open();
    private final AncestorCache cache = new AncestorCache(fs.runner);
    private final List<Long> directories = new ArrayList<>(List.of(ROOT));
    private final Map<Long, String> names = new HashMap<>();

    @AfterEach
    void close() {
        fs.close();
    }

    private NamespaceReads reads(long version) {
        return new NamespaceReads(fs.runner.viewAt(version), MOUNT_NUMBER, MOUNT);
    }

    /** Applies one random change to the namespace, and returns the next state of the model. */
    private State change(State before, Random random) {
        Map<Long, Long> parents = new HashMap<>(before.parents);
        Set<Long> scopes = new HashSet<>(before.scopes);
        long directory = directories.get(random.nextInt(directories.size()));
        List<Long> live = directories.stream().filter(at -> !before.isInTrash(at)).toList();
        long target = live.get(random.nextInt(live.size()));
        int choice = random.nextInt(10);
        if (choice < 3 || directory == ROOT) {
            String name = "d" + directories.size();
            directories.add(fs.mkdir(target, name));
            names.put(directories.getLast(), name);
            parents.put(directories.getLast(), target);
        } else if (choice == 3 && !before.isInTrash(directory)) {
            fs.apply(new Mutation.RemoveSubtree(MOUNT, parents.get(directory), FileName.of(names.get(directory))));
            parents.put(directory, Inodes.TRASH);
        } else if (choice == 4 && target != ROOT && scopes.add(target)) {
            fs.namespace().setQuota(MOUNT, target, 0, 1_000_000);
        } else if (LongStream.of(before.path(target)).noneMatch(at -> at == directory)) {
            fs.rename(reads(before.version).parentOf(directory), names.get(directory), target, names.get(directory));
            parents.put(directory, target);
        }
        return new State(fs.runner.readVersion(), parents, scopes);
    }

    private void check(State state, long directory) {
        NamespaceReads reads = reads(state.version);
        long[] path = state.path(directory);
        assertArrayEquals(path, LongStream.of(cache.ancestors(reads).path(directory))
                .filter(at -> Inodes.isRoot(at) || names.containsKey(at)).toArray());
        assertEquals(state.isInTrash(directory),
                reads.ancestors().atOrBelow(Inodes::isTrash, cache.memo(Fact.IN_TRASH, reads)).test(directory));
        assertArrayEquals(LongStream.of(path).filter(state.scopes::contains).sorted().toArray(), QuotaScopes.around(
                reads, QuotaConfig.load(reads.view, MOUNT_NUMBER, 0), directory, cache.memo(Fact.QUOTA_SCOPES, reads)));
    }

    @Test
    void everyFactMatchesTheModelAtEveryVersion() {
        TestSeed.check(AncestorCacheTest.class, random -> {
            List<State> history = new ArrayList<>(List.of(new State(fs.runner.readVersion(), Map.of(), Set.of())));
            for (int step = Tier.size(300, 3_000); step > 0; step--) {
                history.add(change(history.getLast(), random));
                for (int i = 0; i < 30; i++) {
                    int age = random.nextBoolean() ? 0 : random.nextInt(Math.min(history.size(), 10));
                    State state = history.get(history.size() - 1 - age);
                    check(state, directories.get(random.nextInt(state.parents.size() + 1)));
                }
            }
        });
    }

    @Test
    void aDamagedTreeWithACycleFailsEveryWalk() {
        long upper = fs.mkdir(ROOT, "upper");
        long lower = fs.mkdir(upper, "lower");
        fs.mkdir(lower, "leaf");
        fs.mkdir(ROOT, "other");
        try (Txn txn = fs.runner.begin()) {
            FileName name = FileName.of("a");
            txn.put(Keys.inode(MOUNT_NUMBER, upper), new InodeRecord.Located(lower, name).encode());
            txn.put(Keys.dentry(MOUNT_NUMBER, lower, name),
                    txn.get(Keys.dentry(MOUNT_NUMBER, ROOT, FileName.of("upper"))));
            txn.commit();
        }
        try (NamespaceView view = fs.namespace().view(0)) {
            for (Executable walk : List.<Executable>of(() -> view.pathOf(MOUNT, lower),
                    () -> drain(view.walk(MOUNT, upper, 0)), () -> drain(view.countBelow(MOUNT, upper, 0)),
                    () -> fs.namespace().listSubtree(MOUNT, upper, TreeRange.ALL, List.of(), 100, 0),
                    () -> fs.rename(ROOT, "other", lower, "other"))) {
                String message = assertThrows(NamespaceException.class, walk).getMessage();
                assertTrue(message.contains("is part of a cycle of parent directories"), message);
            }
        }
    }

    /** Reads many more rows than the damaged tree has, but not endlessly. */
    private static void drain(Rows<?> rows) {
        try (rows) {
            for (int i = 0; i < 100; i++) {
                rows.next();
            }
        }
    }
}
