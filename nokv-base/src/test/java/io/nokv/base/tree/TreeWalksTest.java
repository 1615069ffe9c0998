package io.nokv.base.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.tree.TreeWalk.Step;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares both walks with recursion and sorting. Names have one character for each byte, so strings and bytes have the same order. */
class TreeWalksTest {
    /** Characters on both sides of the slash. */
    private static final String LETTERS = "-.0a\u00ff";

    /** A directory, or a file if it has no map. */
    private record Node(long inode, @Nullable NavigableMap<String, Node> entries) {}

    /** The listings that have read something, and are neither suspended nor closed. */
    private final Set<Entries> open = new HashSet<>();
    private long inodes;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private final class Entries implements PathListing<Entries> {
        private final Node node;
        private final String path;
        private final String key;
        private final PathBounds bounds;
        private @Nullable String name;

        Entries(Node node, String path, String key, PathBounds bounds) {
            this.node = node;
            this.path = path;
            this.key = key;
            this.bounds = bounds;
        }

        @Override
        public Position advance() {
            open.add(this);
            assertTrue(open.size() <= TreeWalk.MAX_OPEN_LISTINGS);
            name = name == null ? node.entries.ceilingKey(text(bounds.from())) : node.entries.higherKey(name);
            if (name == null || (bounds.to() != null && name.compareTo(text(bounds.to())) >= 0)) {
                return Position.END;
            }
            return node.entries.get(name).entries == null ? Position.FILE : Position.DIRECTORY;
        }

        @Override
        public @Nullable Entries subdirectory() {
            return below(name);
        }

        private @Nullable Entries below(String child) {
            Node found = node.entries.get(child);
            PathBounds inside = bounds.below(bytes(child + "/"));
            return found == null || found.entries == null || inside == null
                    ? null
                    : new Entries(found, path + child + "/", child + "/", inside);
        }

        @Override
        public List<Entries> subdirectories(List<byte[]> names) {
            return names.stream().map(child -> below(text(child))).filter(Objects::nonNull).toList();
        }

        @Override
        public long directory() {
            return node.inode;
        }

        @Override
        public PathBounds bounds() {
            return bounds;
        }

        @Override
        public byte[] key() {
            return bytes(key);
        }

        @Override
        public int compareName(byte[] other) {
            return name.compareTo(text(other));
        }

        @Override
        public void suspend() {
            open.remove(this);
        }

        @Override
        public void close() {
            open.remove(this);
        }
    }

    private Node directory() {
        return new Node(++inodes, new TreeMap<>());
    }

    private static String word(Random random, String letters, int maxLength) {
        StringBuilder word = new StringBuilder();
        random.ints(1 + random.nextInt(maxLength), 0, letters.length()).forEach(i -> word.append(letters.charAt(i)));
        return word.toString();
    }

    /** Returns a bushy tree, or a chain that is deeper than the number of open listings. */
    private Node randomTree(Random random) {
        boolean isDeep = random.nextInt(10) == 0;
        List<Node> directories = new ArrayList<>(List.of(directory()));
        for (int left = isDeep ? 400 : random.nextInt(120); left > 0; left--) {
            String name = word(random, LETTERS, 3);
            Node parent = isDeep && random.nextInt(100) > 0
                    ? directories.getLast()
                    : directories.get(random.nextInt(directories.size()));
            Node child = random.nextBoolean() ? directory() : new Node(++inodes, null);
            if (!name.matches("\\.\\.?") && parent.entries.putIfAbsent(name, child) == null && child.entries != null) {
                directories.add(child);
            }
        }
        return directories.getFirst();
    }

    /** Adds the steps of a depth-first walk. */
    private static void recurse(Node directory, String path, int levelsLeft, Predicate<String> isPruned,
            List<String> steps) {
        steps.add("ENTER " + path);
        if (isPruned.test(path)) {
            return;
        }
        for (Map.Entry<String, Node> entry : directory.entries.entrySet()) {
            steps.add("ENTRY " + path + entry.getKey());
            if (entry.getValue().entries != null && levelsLeft != 1) {
                recurse(entry.getValue(), path + entry.getKey() + "/", levelsLeft - 1, isPruned, steps);
            }
        }
        steps.add("LEAVE " + path);
    }

    private List<String> steps(TreeWalk<Entries> walk, Predicate<String> isPruned) {
        List<String> steps = new ArrayList<>();
        for (Step step = walk.next(); step != Step.END; step = walk.next()) {
            Entries at = walk.listing();
            steps.add(step + " " + at.path + (step == Step.ENTRY ? at.name : ""));
            assertEquals(at.path.chars().filter(c -> c == '/').count() + (step == Step.LEAVE ? 0 : 1), walk.depth());
            if (step == Step.ENTER && isPruned.test(at.path)) {
                walk.prune();
            }
        }
        assertEquals(Set.of(), open);
        return steps;
    }

    private static List<String> paths(List<String> steps) {
        return steps.stream().filter(step -> step.startsWith("ENTRY ")).map(step -> step.substring(6)).toList();
    }

    /** Returns the prefix of an existing path, perhaps with further characters. */
    private static String bound(Random random, List<String> paths) {
        String path = paths.isEmpty() ? "" : paths.get(random.nextInt(paths.size()));
        return path.substring(0, random.nextInt(path.length() + 1))
                + (random.nextBoolean() ? "" : word(random, LETTERS + "/\0", 3));
    }

    @Test
    void bothWalksMatchTheModel() {
        TestSeed.check(TreeWalksTest.class, random -> {
            for (int round = Tier.size(500, 20_000); round > 0; round--) {
                Node root = randomTree(random);
                int maxDepth = random.nextBoolean() ? 0 : 1 + random.nextInt(4);
                int pruned = random.nextInt(100);
                Predicate<String> isPruned = path -> pruned < 20 && Math.floorMod(path.hashCode(), 20) == pruned;
                List<String> expected = new ArrayList<>();
                recurse(root, "", maxDepth, isPruned, expected);
                assertEquals(expected,
                        steps(new NameOrderWalk<>("m", new Entries(root, "", "", PathBounds.ALL), maxDepth), isPruned));

                List<String> all = paths(expected);
                String from = random.nextInt(4) == 0 ? "" : bound(random, all);
                String to = random.nextBoolean() ? null : bound(random, all);
                PathBounds bounds = new PathBounds(bytes(from), to == null ? null : bytes(to));
                assertEquals(
                        all.stream().filter(path -> path.compareTo(from) >= 0 && (to == null || path.compareTo(to) < 0))
                                .sorted().toList(),
                        paths(steps(new PathOrderWalk<>("m", new Entries(root, "", "", bounds), maxDepth), isPruned)));
            }
        });
    }

    @Test
    void aCycleFailsBothWalksAfterFewLevels() {
        for (int lead = 0; lead < 20; lead++) {
            for (int length = 1; length < 20; length++) {
                List<Node> chain = new ArrayList<>();
                while (chain.size() < lead + length) {
                    chain.add(directory());
                }
                for (int i = 0; i < chain.size(); i++) {
                    chain.get(i).entries.put("d", chain.get(i + 1 < chain.size() ? i + 1 : lead));
                }
                int maxDepth = 3 * chain.size() + 1;
                for (TreeWalk<Entries> walk : List.of(
                        new NameOrderWalk<>("m", new Entries(chain.getFirst(), "", "", PathBounds.ALL), maxDepth),
                        new PathOrderWalk<>("m", new Entries(chain.getFirst(), "", "", PathBounds.ALL), maxDepth))) {
                    assertEquals(FailureCode.CORRUPTION,
                            assertThrows(NokvException.class, () -> steps(walk, _ -> false)).code());
                    walk.close();
                    assertEquals(Set.of(), open);
                    assertEquals(Step.END, walk.next());
                }
            }
        }
    }
}
