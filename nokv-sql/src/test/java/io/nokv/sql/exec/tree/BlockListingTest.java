package io.nokv.sql.exec.tree;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.tree.NameOrderWalk;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.expr.PathGlob;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Compares pruned walks of a namespace, in both orders, with a filtered and sorted list of all its paths. */
class BlockListingTest {
    private static final Set<Field> FIELDS = EnumSet.of(Field.INODE, Field.TYPE);
    private static final List<String> NAMES = List.of("a", "a-", "a-b", "a.", "a.b", "a0", "ab", "b", "b c", "-", "z");

    private final NamespaceUnderTest fs = NamespaceUnderTest.open();
    /** The target of each path; empty unless it is a symlink. */
    private final Map<String, String> targets = new HashMap<>();

    @AfterEach
    void close() {
        fs.close();
    }

    /** Builds a bushy tree, with one branch that is so deep that its upper listings are suspended. */
    private void build(Random random, long directory, String path, int levelsLeft) {
        String longest = NAMES.get(random.nextInt(NAMES.size()));
        for (String name : NAMES) {
            String child = path + "/" + name;
            int choice = random.nextInt(6);
            if (levelsLeft > 0 && (name.equals(longest) || (choice == 0 && path.length() < 12))) {
                targets.put(child, "");
                build(random, fs.mkdir(directory, name), child,
                        name.equals(longest) ? levelsLeft - 1 : Math.min(levelsLeft - 1, 2));
            } else if (choice == 1) {
                targets.put(child, "");
                fs.file(directory, name);
            } else if (choice == 2) {
                targets.put(child, "to" + targets.size());
                fs.symlink(directory, name, targets.get(child));
            }
        }
    }

    private static List<String> depthFirst(NamespaceView view, PathRange range, @Nullable PathGlob glob, int depth) {
        BlockListing root = BlockListing.root(
                new BlockListing.Reads(view, MOUNT, FIELDS, view.directoryScans(MOUNT, depth, FIELDS), glob, true),
                ROOT,
                "", range);
        List<String> paths = new ArrayList<>();
        if (root != null) {
            NameOrderWalk<BlockListing> walk = new NameOrderWalk<>(MOUNT, root, depth);
            for (BlockListing at = walk.nextEntry(); at != null; at = walk.nextEntry()) {
                paths.add(at.pathStart().with(at.block(), at.index()));
            }
        }
        return paths;
    }

    private List<String> byPath(NamespaceView view, PathRange range, @Nullable PathGlob glob, int depth) {
        List<String> paths = new ArrayList<>();
        try (FileWalk walk = new FileWalk(view, MOUNT, ROOT, "", range,
                new FileWalk.Options(FIELDS, FileColumns.Lookups.SYMLINKS, _ -> true, glob, depth, false), () -> {})) {
            for (FileRow row = walk.next(); row != null; row = walk.next()) {
                byte[] target = row.entry().attributes().target();
                assertEquals(targets.get(row.path()), target == null ? "" : new String(target, StandardCharsets.UTF_8));
                paths.add(row.path());
            }
        }
        return paths;
    }

    private static @Nullable String bound(Random random, List<String> paths) {
        String path = paths.get(random.nextInt(paths.size()));
        return switch (random.nextInt(4)) {
            case 0 -> null;
            // This sorts between a directory and its entries.
            case 1 -> path.substring(0, path.lastIndexOf('/')) + ".";
            default -> path.substring(0, random.nextInt(path.length() + 1));
        };
    }

    @Test
    void bothOrdersFindEveryWantedPath() {
        TestSeed.check(BlockListingTest.class, random -> {
            build(random, ROOT, "", 140);
            List<String> all = targets.keySet().stream().sorted().toList();
            List<String> globs = List.of("/a*/**", "/*/a.*", "**/b", "/a/**/a-*", "/{a,b}/*/*");
            try (NamespaceView view = fs.namespace().view(0)) {
                for (int round = Tier.size(100, 2_000); round > 0; round--) {
                    String low = bound(random, all);
                    String high = bound(random, all);
                    PathGlob glob = random.nextInt(3) == 0
                            ? new PathGlob(globs.get(random.nextInt(globs.size())))
                            : null;
                    int depth = random.nextInt(3) == 0 ? 1 + random.nextInt(70) : Integer.MAX_VALUE;
                    Predicate<String> isWanted = path -> (low == null || path.compareTo(low) >= 0)
                            && (high == null || path.compareTo(high) <= 0) && (glob == null || glob.matches(path));
                    List<String> expected = all.stream().filter(isWanted).filter(path -> FileRow.depth(path) <= depth)
                            .toList();
                    PathRange range = PathRange.between(low, high);
                    assertEquals(expected, byPath(view, range, glob, depth).stream().filter(isWanted).toList());
                    assertEquals(
                            expected.stream().sorted(Comparator.comparing(path -> path.replace('/', '\0'))).toList(),
                            depthFirst(view, range, glob, depth).stream().filter(isWanted).toList());
                }
            }
        });
    }

    @Test
    void aDepthFirstWalkListsOnlyTheWayToAPrefix() {
        for (String upper : List.of("data", "data-1", "data-2", "logs")) {
            long directory = fs.mkdir(ROOT, upper);
            List.of("a", "b", "c").forEach(name -> fs.file(fs.mkdir(directory, name), "f"));
        }
        List<String> expected = List.of("/data-1", "/data-1/b", "/data-1/b/f");
        try (NamespaceView view = fs.namespace().view(0)) {
            assertEquals(expected, depthFirst(view, PathRange.startingWith("/data-1/b/"), null, 0));
            assertEquals(expected, depthFirst(view, PathRange.ALL, new PathGlob("/data-1/b/*"), 0));
        }
    }
}
