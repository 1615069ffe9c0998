package io.nokv.server.versioning;

import static io.nokv.server.versioning.FolderDatabase.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.server.versioning.Pull.Policy;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes the same random changes to a draft and its origin, and to a dataset and a folder. The pull must conflict whenever the merge does, and must
 * otherwise give the same files.
 */
@Tag(Tier.INTEGRATION)
class MergeAndPullModelTest {
    private static final String DATASET = "/sets/ds";
    private static final List<String> DIRECTORIES = List.of("in", "train", "test", "in/sub");

    @TempDir
    private Path top;
    private FolderDatabase db;
    private SplittableRandom random;
    private final List<String> log = new ArrayList<>();
    private int serial;

    @Test
    void aPullFindsEveryConflictOfAMerge() throws IOException {
        long first = RunSeed.get();
        Map<String, Integer> outcomes = new TreeMap<>();
        try (FolderDatabase database = new FolderDatabase(top)) {
            db = database;
            for (long seed = first; seed - first < Tier.size(25, 600); seed++) {
                random = new SplittableRandom(seed);
                log.clear();
                log.add("replay: ./nokv test MergeAndPullModelTest --seed " + seed);
                outcomes.merge(round(top.resolve("folder" + seed), top.resolve("source" + seed), "v" + seed), 1,
                        Integer::sum);
            }
        }
        System.out.println(outcomes);
    }

    private String round(Path folder, Path source, String label) throws IOException {
        for (int i = 0; i < 4; i++) {
            put(source, pick(DIRECTORIES) + "/" + ++serial, List.of(DATASET, "/sets/origin"));
        }
        SnapshotInfo base = db.namespace.snapshotSubtree(MOUNT, inode(DATASET), label);
        db.pull(folder, label, Policy.FAIL);
        long draft = db.namespace.drafts()
                .create(MOUNT, inode("/sets/origin"), 0, inode("/sets"), FileName.of("draft"), _ -> {}).inode();
        Map<String, String> original = Folders.read(folder);
        for (int i = 1 + random.nextInt(2); i > 0; i--) {
            edit(source, List.of(DATASET, "/sets/draft"));
            edit(folder, List.of("/sets/origin"));
        }
        Map<String, String> before = Folders.read(folder);
        MergeResult merge = db.namespace.drafts().merge(MOUNT, draft, MergeOptions.DEFAULT, _ -> {});
        Set<String> conflicts = db.pull(folder, null, Policy.FAIL).conflicts();
        String context = log + " " + merge.conflicts() + " " + conflicts;
        if (conflicts.isEmpty()) {
            assertTrue(merge.merged(), context);
            assertEquals(files("/sets/origin"), Folders.read(folder), context);
        } else {
            assertEquals(before, Folders.read(folder), context);
            assertFalse(merge.merged(), context + original);
        }
        db.namespace.drafts().drop(MOUNT, draft, true);
        db.namespace.retireSnapshot(MOUNT, base.rootInode(), base.readVersion());
        db.namespace.apply(Change.removeSubtree(MOUNT, EntryPath.of("/sets")), null);
        return conflicts.isEmpty() ? "merged" : "conflict";
    }

    private Map<String, String> files(String directory) throws IOException {
        StoredTree tree = StoredTree.list(db.contents, inode(directory), db.namespace.readVersion(),
                new FolderRecord());
        return tree.paths((_, item) -> item.isFile()).stream()
                .collect(Collectors.toMap(path -> path, path -> new String(tree.content(path).data(), UTF_8)));
    }

    private long inode(String path) {
        return db.namespace.lookupPath(MOUNT, path.getBytes(UTF_8), true, 0).inode();
    }

    private String pick(Collection<String> values) {
        return List.copyOf(values).get(random.nextInt(values.size()));
    }

    private void edit(Path folder, List<String> trees) throws IOException {
        Set<String> files = Folders.read(folder).keySet();
        int kind = files.isEmpty() ? 0 : random.nextInt(8);
        String file = kind == 0 ? pick(DIRECTORIES) + "/" + ++serial : pick(files);
        String path = kind < 5 ? file : RelativePaths.parent(file);
        switch (kind) {
            case 0, 1 -> put(folder, path, trees);
            case 2, 3, 5 -> {
                String to = kind == 5 ? "d" + ++serial : pick(DIRECTORIES) + "/" + RelativePaths.name(path);
                if (!to.equals(path)) {
                    log.add(trees + " mv " + path + " " + to);
                    Folders.move(folder, path, to);
                    trees.forEach(tree -> db.namespace.apply(Change.rename(MOUNT, EntryPath.of(tree + "/" + path),
                            EntryPath.of(tree + "/" + to), Mutation.RenameMode.NO_REPLACE)
                            .creatingParents(NewInode.directory(0755)), null));
                }
            }
            default -> {
                log.add(trees + " rm " + path);
                // Keeping the inode prevents its reuse within one tick of the clock.
                Files.move(folder.resolve(path), top.resolve("removed" + ++serial));
                trees.forEach(
                        tree -> db.namespace.apply(Change.removeSubtree(MOUNT, EntryPath.of(tree + "/" + path)), null));
                if (kind == 7) {
                    put(folder, path + "/" + ++serial, trees);
                }
            }
        }
    }

    private void put(Path folder, String path, List<String> trees) throws IOException {
        String text = "text" + ++serial;
        log.add(trees + " put " + path);
        List<Change> steps = new ArrayList<>();
        for (String tree : trees) {
            EntryPath at = EntryPath.of(tree + "/" + path);
            if (Files.notExists(folder.resolve(path))) {
                steps.add(Change.create(MOUNT, at, NewInode.file(0644)).creatingParents(NewInode.directory(0755)));
            }
            steps.add(Change.of(new Mutation.WriteContent(MOUNT, 0,
                    new ContentChange.Replace(Content.inline(text.getBytes(UTF_8))))).at(at));
        }
        db.namespace.transact(steps, null);
        Folders.write(folder, path, text);
    }
}
