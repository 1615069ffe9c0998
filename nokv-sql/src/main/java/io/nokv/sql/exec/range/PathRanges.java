package io.nokv.sql.exec.range;

import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.catalog.RangeRow;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/** The ranges of {@code files}, by path. It descends into the directories whose subtree totals are large, and samples the names of large directories. */
final class PathRanges {
    /** A subtree with less than this share of a range is not divided. */
    private static final int GRAINS_PER_PART = 8;
    /** The subdirectories of a directory that has more are assumed to have the same size. */
    private static final int MAX_COUNTED_SUBDIRECTORIES = 20_000;

    /** A subtree. Its path ends with a slash. */
    private record Subtree(String path, long directory, long entries) {}

    private final RangeRequest request;
    private final NamespaceView view;
    private final Histogram<String> paths;
    private final Deque<Subtree> large = new ArrayDeque<>();
    private double rowsPerPart;

    private PathRanges(RangeRequest request) {
        this.request = request;
        this.view = request.view();
        this.paths = new Histogram<>(TextOrder::compare, request.parts(), request.x().budget(),
                path -> RangeRequest.POSITION_BYTES + path.length());
    }

    /** @param base the path of the subtree; empty for the root */
    static List<RangeRow> of(RangeRequest request, String base) {
        PathRanges ranges = new PathRanges(request);
        Map<String, Long> roots = request.roots(base);
        if (request.view().checksModes(request.mount())) {
            roots.forEach(ranges::walk);
        } else {
            ranges.descend(roots);
        }
        String first = base.isEmpty() ? null : RangeRequest.literal(base + "/");
        // The character 0 follows the slash.
        String end = base.isEmpty() ? null : RangeRequest.literal(base + "0");
        return ranges.paths
                .ranges((from, to) -> RangeRequest.between("path", from == null ? first : RangeRequest.literal(from),
                        to == null ? end : RangeRequest.literal(to)));
    }

    /** Reads a whole tree, because its counters include the entries that modes hide. */
    private void walk(String path, long directory) {
        RangeRequest.ifVisible(() -> request.forEach(view.walk(request.mount(), directory, 0),
                entry -> paths.add(path + "/" + NameEscapes.escape(entry.path()), 1)));
    }

    private void descend(Map<String, Long> roots) {
        List<Subtree> trees = new ArrayList<>();
        roots.forEach((path, directory) -> RangeRequest
                .ifVisible(() -> trees.add(new Subtree(path + "/", directory, request.countBelow(directory)))));
        rowsPerPart = (double) trees.stream().mapToLong(Subtree::entries).sum() / request.parts();
        trees.forEach(this::add);
        while (!large.isEmpty()) {
            divide(large.pop());
        }
    }

    private boolean isSmall(long entries) {
        return request.parts() == 1 || entries <= rowsPerPart / GRAINS_PER_PART;
    }

    private void add(Subtree tree) {
        if (!isSmall(tree.entries)) {
            large.push(tree);
        } else if (tree.entries > 0) {
            paths.add(tree.path, (double) tree.entries);
        }
    }

    private void divide(Subtree tree) {
        String mount = request.mount();
        long own = request.sum(view.countBelow(mount, tree.directory, 1));
        long subdirectories = view.getAttr(mount, tree.directory).linkCount() - 2;
        if (own > RangeRequest.MAX_READ_ROWS
                && (isSmall(tree.entries - own) || subdirectories > MAX_COUNTED_SUBDIRECTORIES)) {
            request.spreadNames(tree.directory, own, tree.entries / rowsPerPart,
                    (name, entries) -> paths.add(tree.path + name.escaped(), entries * tree.entries / own));
            return;
        }
        request.forEach(view.scanEntries(mount, NamespaceView.EntryRange.of(tree.directory), false), entry -> {
            String path = tree.path + entry.name().escaped();
            paths.add(path, 1);
            if (entry.attributes().isDirectory()) {
                add(new Subtree(path + "/", entry.inode(), request.countBelow(entry.inode())));
            }
        });
    }
}
