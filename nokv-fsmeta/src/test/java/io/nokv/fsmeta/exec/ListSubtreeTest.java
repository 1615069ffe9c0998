package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.TreeRange.Directories;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Listings of whole trees in the order of their keys. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
class ListSubtreeTest {
    private static final XattrName LABEL = XattrName.of("user.label");
    /** Around the slash in the order of bytes, and two letters. */
    private static final String LETTERS = "-.0ab";

    private final NamespaceUnderTest fs;

    ListSubtreeTest(TestStore store) {
        fs = store.namespace();
    }

    @AfterEach
    void close() {
        fs.close();
    }

    private static TreeRange range(String prefix, String start, String end, Directories directories) {
        return new TreeRange(bytes(prefix), bytes(start), bytes(end), directories);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** All pages. */
    private List<String> list(TreeRange range, int limit) {
        List<String> keys = new ArrayList<>();
        TreePage page = fs.namespace().listSubtree(MOUNT, ROOT, range, List.of(), limit, 0);
        while (true) {
            page.items().forEach(item -> keys.add(text(item.key())));
            if (page.next() == null) {
                return keys;
            }
            assertEquals(limit, page.items().size());
            page = fs.namespace().listSubtree(MOUNT, ROOT, range.from(page.next()), List.of(), limit, page.version());
        }
    }

    @Test
    void keysComeInTheOrderOfBytesAcrossDirectories() {
        long a = fs.mkdir(ROOT, "a");
        fs.file(a, "b");
        fs.mkdir(a, "c");
        fs.file(ROOT, "a-b");
        fs.file(fs.mkdir(ROOT, "a-"), "z");
        fs.file(ROOT, "a0");
        fs.symlink(ROOT, "\u00ff", "a");
        assertEquals(List.of("a-/z", "a-b", "a/b", "a/c/", "a0", "\u00c3\u00bf"), list(TreeRange.ALL, 100));
        assertEquals(List.of("a-/", "a-b", "a/", "a0"), list(range("a", "", "", Directories.GROUPS), 2));
        assertEquals(List.of("a/c/"), list(range("a/", "a/b\0", "", Directories.GROUPS), 1));
        assertEquals(List.of("a-b", "a/b"), list(range("", "a-0", "a/c", Directories.EMPTY), 1));
        assertEquals(List.of("a/", "a/b", "a/c/", "a0"), list(range("a", "a/", "", Directories.ALL), 1));
        assertEquals(List.of(), list(range("a/b/", "", "", Directories.EMPTY), 1));
    }

    @Test
    void entriesBringTheAttributesAskedFor() {
        long a = fs.mkdir(ROOT, "a");
        long labelled = fs.file(a, "1", 5);
        fs.file(a, "2", 6);
        fs.link(labelled, ROOT, "b");
        fs.apply(new Mutation.SetXattr(MOUNT, labelled, LABEL, new byte[]{7}, Mutation.XattrMode.ANY));
        fs.apply(new Mutation.SetXattr(MOUNT, labelled, XattrName.of("user.other"), new byte[]{8},
                Mutation.XattrMode.ANY));
        List<TreePage.Item> items = fs.namespace().listSubtree(MOUNT, ROOT, TreeRange.ALL,
                List.of(XattrName.of("user.none"), LABEL), 10, 0).items();
        List<Xattr> label = List.of(new Xattr(LABEL, new byte[]{7}));
        assertEquals(List.of(label, List.of(), label), items.stream().map(TreePage.Item::xattrs).toList());
        assertEquals(List.of(fs.namespace().lookup(MOUNT, a, items.get(0).entry().name(), 0),
                fs.namespace().lookup(MOUNT, a, items.get(1).entry().name(), 0),
                fs.namespace().lookup(MOUNT, ROOT, items.get(2).entry().name(), 0)),
                items.stream().map(TreePage.Item::entry).toList());
    }

    @Test
    void manyDirectoriesAreReadAtOnce() {
        long a = fs.mkdir(ROOT, "a");
        long b = fs.mkdir(ROOT, "b");
        long file = fs.file(a, "1");
        fs.file(a, "2");
        fs.file(b, "3");
        fs.file(b, "4");
        List<DirPage> pages = fs.namespace().batchReadDir(MOUNT, List.of(a, file, 77L << 24, b, ROOT), 3, 0);
        assertEquals(Arrays.asList(fs.namespace().readDirPlus(MOUNT, a, null, 3, pages.getFirst().version()), null,
                null, fs.namespace().readDirPlus(MOUNT, b, null, 1, pages.getFirst().version())), pages);
        assertEquals("3", pages.getLast().next().escaped());
    }

    @Test
    void aPageEndsWhenItIsLarge() {
        for (int i = 0; i < 40; i++) {
            long file = fs.file(ROOT, "f" + i);
            fs.apply(new Mutation.SetXattr(MOUNT, file, LABEL, new byte[60_000], Mutation.XattrMode.ANY));
        }
        TreePage first = fs.namespace().listSubtree(MOUNT, ROOT, TreeRange.ALL, List.of(LABEL), 100, 0);
        assertEquals(18, first.items().size());
        assertEquals(22, fs.namespace().listSubtree(MOUNT, ROOT, TreeRange.ALL.from(first.next()), List.of(), 100, 0)
                .items().size());
    }

    /** Against a sorted set of all keys. */
    @Test
    @Tag(Tier.INTEGRATION)
    void everyRangeOfRandomTrees() throws Exception {
        Replay.run(getClass(), "everyRangeOfRandomTrees", entropy -> {
            TreeSet<String> leaves = grow(entropy);
            for (int i = 0; i < 200; i++) {
                Directories directories = Directories.values()[entropy.nextInt(3)];
                String prefix = entropy.nextInt(2) == 0 ? "" : key(entropy, leaves);
                String start = entropy.nextInt(2) == 0 ? "" : key(entropy, leaves);
                String end = entropy.nextInt(3) == 0 ? key(entropy, leaves) : "";
                TreeSet<String> expected = new TreeSet<>();
                for (String leaf : directories == Directories.ALL ? withDirectories(leaves) : leaves) {
                    if (leaf.startsWith(prefix) && leaf.compareTo(start) >= 0
                            && (end.isEmpty() || leaf.compareTo(end) < 0)) {
                        int slash = directories == Directories.GROUPS ? leaf.indexOf('/', prefix.length()) : -1;
                        expected.add(slash < 0 ? leaf : leaf.substring(0, slash + 1));
                    }
                }
                assertEquals(List.copyOf(expected),
                        list(range(prefix, start, end, directories), 1 + entropy.nextInt(7)),
                        "prefix " + prefix + " start " + start + " end " + end + " " + directories);
            }
        });
    }

    private static TreeSet<String> withDirectories(TreeSet<String> leaves) {
        TreeSet<String> all = new TreeSet<>(leaves);
        for (String leaf : leaves) {
            for (int slash = leaf.indexOf('/'); slash >= 0; slash = leaf.indexOf('/', slash + 1)) {
                all.add(leaf.substring(0, slash + 1));
            }
        }
        return all;
    }

    /** Answers the keys. */
    private TreeSet<String> grow(SeededEntropy entropy) {
        TreeSet<String> leaves = new TreeSet<>();
        Map<String, Long> directories = new HashMap<>(Map.of("", ROOT));
        List<String> parents = new ArrayList<>(List.of(""));
        for (int i = 0; i < 120; i++) {
            String parent = parents.get(entropy.nextInt(parents.size()));
            String name = name(entropy);
            String path = parent + name;
            if (name.equals(".") || name.equals("..") || leaves.contains(path) || parents.contains(path + "/")) {
                continue;
            }
            leaves.remove(parent);
            if (entropy.nextInt(3) == 0) {
                directories.put(path + "/", fs.mkdir(directories.get(parent), name));
                parents.add(path + "/");
                leaves.add(path + "/");
            } else {
                fs.file(directories.get(parent), name);
                leaves.add(path);
            }
        }
        return leaves;
    }

    private static String name(SeededEntropy entropy) {
        StringBuilder name = new StringBuilder();
        for (int length = 1 + entropy.nextInt(3); length > 0; length--) {
            name.append(LETTERS.charAt(entropy.nextInt(LETTERS.length())));
        }
        return name.toString();
    }

    /** Part of a key, or one with something behind. */
    private static String key(SeededEntropy entropy, TreeSet<String> leaves) {
        String leaf = List.copyOf(leaves).get(entropy.nextInt(leaves.size()));
        return switch (entropy.nextInt(4)) {
            case 0 -> leaf;
            case 1 -> leaf + "\0";
            case 2 -> leaf.substring(0, entropy.nextInt(leaf.length() + 1));
            default -> leaf.substring(0, entropy.nextInt(leaf.length() + 1)) + name(entropy);
        };
    }
}
