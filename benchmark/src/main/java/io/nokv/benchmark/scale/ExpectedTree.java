package io.nokv.benchmark.scale;

import io.nokv.benchmark.tree.RealisticTree;
import io.nokv.benchmark.tree.TreeEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;

/** The results that the queries of a {@link SizeRun} must return, computed from the generator. A row is its values with spaces between them. */
final class ExpectedTree {
    /** The directory into which the tree is loaded. */
    static final String TOP = "/data/tree";
    /** The start of the names that the search finds. About one hexadecimal name in 4,096 has it. */
    static final String SEARCHED = "abc";
    static final int LARGEST = 10;
    static final int PATHS_PER_SAMPLE = 1_000;
    private static final int SAMPLES = 3;
    private static final int SUBTREE_ENTRIES = 2_000;

    /** A number of entries, and the sum of their sizes. */
    record Totals(long entries, long bytes) {
        static final Totals NONE = new Totals(0, 0);

        Totals plus(Totals other) {
            return new Totals(entries + other.entries, bytes + other.bytes);
        }

        String row() {
            return entries + " " + bytes;
        }
    }

    /** A directory relative to {@link #TOP}, with the totals of the entries below it. */
    record Subtree(String path, Totals totals) {}

    /** A directory whose entries are being generated, with the totals of the whole tree up to its own entry. */
    private record Open(String path, Totals before) {}

    private final Map<Integer, Totals> byOwner = new TreeMap<>();
    private final PriorityQueue<TreeEntry> largest = new PriorityQueue<>(Comparator.comparingLong(TreeEntry::size));
    private final List<String> found = new ArrayList<>();
    private final List<TreeEntry> sampled = new ArrayList<>();
    private final Deque<Open> open = new ArrayDeque<>();
    private Totals all = Totals.NONE;
    private Subtree subtree = new Subtree("", Totals.NONE);

    ExpectedTree(RealisticTree tree) {
        // Not all entries are files, so the candidates are twice as many as needed.
        long stride = Math.max(1, tree.entries() / (2 * SAMPLES * PATHS_PER_SAMPLE));
        for (TreeEntry entry : tree) {
            add(entry);
            if (!entry.isDirectory() && entry.number() % stride == 0) {
                sampled.add(entry);
            }
        }
        closeBelow(0);
        Collections.shuffle(sampled, new Random(1));
    }

    private void add(TreeEntry entry) {
        closeBelow(entry.depth() - 1);
        Totals own = new Totals(1, entry.size());
        all = all.plus(own);
        byOwner.merge(entry.uid(), own, Totals::plus);
        if (entry.isDirectory()) {
            open.push(new Open(entry.path(), all));
        }
        if (largest.size() < LARGEST || entry.size() > largest.element().size()) {
            largest.add(entry);
        }
        if (largest.size() > LARGEST) {
            largest.remove();
        }
        if (entry.name().startsWith(SEARCHED)) {
            found.add(TOP + entry.path());
        }
    }

    private void closeBelow(int depth) {
        while (open.size() > depth) {
            Open ended = open.pop();
            Totals below = new Totals(all.entries - ended.before.entries, all.bytes - ended.before.bytes);
            if (Math.abs(below.entries - SUBTREE_ENTRIES) < Math.abs(subtree.totals.entries - SUBTREE_ENTRIES)) {
                subtree = new Subtree(ended.path, below);
            }
        }
    }

    Totals totals() {
        return all;
    }

    /** Returns the uid, the entries and the bytes of each owner. */
    List<String> owners() {
        return byOwner.entrySet().stream().map(owner -> owner.getKey() + " " + owner.getValue().row()).toList();
    }

    /** Returns the paths and the sizes of the largest files. */
    List<String> largest() {
        return largest.stream().sorted(Comparator.comparingLong(TreeEntry::size).reversed())
                .map(file -> TOP + file.path() + " " + file.size()).toList();
    }

    /** Returns the paths of the entries whose names start with {@link #SEARCHED}. */
    List<String> found() {
        return found.stream().sorted().toList();
    }

    /** Returns one of three disjoint samples of files from the whole tree, in random order. */
    List<TreeEntry> sample(int index) {
        return sampled.subList(index * PATHS_PER_SAMPLE, (index + 1) * PATHS_PER_SAMPLE);
    }

    /** Returns the directory that has closest to 2,000 entries below it. */
    Subtree subtree() {
        return subtree;
    }

    /** Fails unless a step has found what it should. */
    static void require(String what, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException(
                    "wrong result of " + what + ": expected " + expected + ", but found " + actual);
        }
    }
}
