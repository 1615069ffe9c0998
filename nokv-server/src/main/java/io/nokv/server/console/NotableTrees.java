package io.nokv.server.console;

import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The largest, the coldest and the fastest-growing trees below one directory. The lists are empty if it is too large to be read for a page.
 *
 * @param growing by their growth since {@code baseline}, or without one by the size of their recently written files
 */
record NotableTrees(boolean tooLarge, List<Tree> largest, List<Tree> coldest, List<Tree> growing,
        FileBrowser.@Nullable Snapshot baseline, int coldDays, int recentDays) {
    private static final int LISTED = 5;
    private static final int COLD_DAYS = 90;
    /** Growth over a shorter time says little, so a snapshot of this age is preferred. */
    private static final long BASELINE_MILLIS = 7 * 86_400_000L;
    private static final int MAX_COMPARED = 500;

    /** A directory with the bytes by which it is ranked. */
    record Tree(String path, long bytes, long lastUseMillis) {
        Tree(String path, long bytes, TreeSurvey.Node node) {
            this(path, bytes, node.files == 0 ? 0 : node.lastUseNs / 1_000_000);
        }
    }

    static NotableTrees of(LocalNamespace namespace, String mount, String wanted, TreeSurvey.Options options) {
        try (NamespaceView view = namespace.view(0)) {
            long inode = EscapedPaths.directory(view, mount, wanted);
            TreeSurvey survey = new TreeSurvey(options);
            TreeSurvey.Node all = survey.read(view, mount, Map.of(inode, ""));
            if (all == null) {
                return new NotableTrees(true, List.of(), List.of(), List.of(), null, COLD_DAYS, TreeSurvey.RECENT_DAYS);
            }
            TreeSurvey.Node top = all.children.getFirst();
            String path = wanted;
            for (TreeSurvey.Node only = top.onlySubdirectory(); only != null
                    && only.children.stream().anyMatch(child -> child.isDirectory); only = only.onlySubdirectory()) {
                path = EscapedPaths.join(path, only.name);
                top = only;
            }
            Map<String, TreeSurvey.Node> trees = subdirectories(path, top);
            List<FileBrowser.Snapshot> snapshots = FileBrowser.snapshots(namespace, view, mount, top.inode);
            FileBrowser.Snapshot baseline = snapshots.stream()
                    .filter(each -> each.createdMillis() <= survey.nowNs / 1_000_000 - BASELINE_MILLIS).findFirst()
                    .orElse(snapshots.isEmpty() ? null : snapshots.getLast());
            return new NotableTrees(false, first(trees, node -> node.value),
                    first(cold(trees, survey.nowNs - COLD_DAYS * TreeSurvey.DAY_NANOS), node -> node.value),
                    baseline == null
                            ? first(trees, node -> node.recent)
                            : grown(namespace, view, mount, trees, baseline, options),
                    baseline, COLD_DAYS, TreeSurvey.RECENT_DAYS);
        }
    }

    /** Returns the subdirectories by their paths, the largest first. */
    private static Map<String, TreeSurvey.Node> subdirectories(String path, TreeSurvey.Node directory) {
        Map<String, TreeSurvey.Node> found = new LinkedHashMap<>();
        directory.children.stream().filter(child -> child.isDirectory && child.files > 0)
                .forEach(child -> found.put(EscapedPaths.join(path, child.name), child));
        return found;
    }

    /** Returns the highest directories in which no file was used since the cutoff. */
    private static Map<String, TreeSurvey.Node> cold(Map<String, TreeSurvey.Node> trees, long cutoffNs) {
        Map<String, TreeSurvey.Node> cold = new HashMap<>();
        Queue<Map.Entry<String, TreeSurvey.Node>> largestFirst = new PriorityQueue<>(
                Comparator.comparingLong(tree -> -tree.getValue().value));
        largestFirst.addAll(trees.entrySet());
        while (!largestFirst.isEmpty() && cold.size() < LISTED) {
            Map.Entry<String, TreeSurvey.Node> tree = largestFirst.remove();
            if (tree.getValue().lastUseNs < cutoffNs) {
                cold.put(tree.getKey(), tree.getValue());
            } else {
                largestFirst.addAll(subdirectories(tree.getKey(), tree.getValue()).entrySet());
            }
        }
        return cold;
    }

    /** Compares totals on both sides, because the survey counts a file with hard links in only one of its trees. */
    private static List<Tree> grown(LocalNamespace namespace, NamespaceView view, String mount,
            Map<String, TreeSurvey.Node> trees, FileBrowser.Snapshot baseline, TreeSurvey.Options options) {
        Map<String, TreeSurvey.Node> compared = new HashMap<>();
        trees.entrySet().stream().limit(MAX_COMPARED).forEach(tree -> compared.put(tree.getKey(), tree.getValue()));
        try (NamespaceView past = namespace.view(baseline.version())) {
            return first(compared, node -> bytes(view, mount, node, options) - bytes(past, mount, node, options));
        }
    }

    private static long bytes(NamespaceView view, String mount, TreeSurvey.Node tree, TreeSurvey.Options options) {
        DiskUsage usage = TreeSizes.sum(view, mount, tree.inode, () -> {});
        return usage == null
                ? 0
                : options.measure() == TreeSurvey.Measure.ALLOCATED ? usage.allocatedBytes() : usage.bytes();
    }

    private static List<Tree> first(Map<String, TreeSurvey.Node> trees, ToLongFunction<TreeSurvey.Node> bytes) {
        return trees.entrySet().stream()
                .map(tree -> new Tree(tree.getKey(), bytes.applyAsLong(tree.getValue()), tree.getValue()))
                .filter(tree -> tree.bytes > 0)
                .sorted(Comparator.comparingLong((Tree tree) -> -tree.bytes).thenComparing(Tree::path)).limit(LISTED)
                .toList();
    }
}
