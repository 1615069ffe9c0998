package io.nokv.fsmeta.exec.totals;

import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The application of a batch of deltas to totals. It loads the changed directories with their old and new ancestors, subtracts each from its old
 * parent, and adds it to its new parent from the bottom up. So it visits each ancestor once, and the order of the moves in the batch is irrelevant.
 */
final class Propagation {
    private static final int PREFETCHED_DIRECTORIES = 2_048;

    private static final class Node {
        final Long directory;
        DirectoryTotals before = DirectoryTotals.NONE;
        @Nullable
        Node parent;
        /** The loaded children whose totals have not been added yet. */
        int pendingChildren;
        long entries;
        long directories;
        long inodes;
        long bytes;
        long allocated;

        Node(Long directory) {
            this.directory = directory;
        }

        void add(DirectoryTotals totals, int sign) {
            entries += sign * totals.entries();
            directories += sign * totals.directories();
            inodes += sign * totals.inodes();
            bytes += sign * totals.bytes();
            allocated += sign * totals.allocatedBytes();
        }
    }

    private final TotalsView base;
    private final DirectoryDeltas deltas;
    private final Map<Long, Node> nodes = new HashMap<>();
    /** All nodes, in the order in which they are loaded. */
    private final List<Node> queue = new ArrayList<>();

    private Propagation(TotalsView base, DirectoryDeltas deltas) {
        this.base = base;
        this.deltas = deltas;
    }

    /**
     * Returns the totals that differ from those of {@code base}.
     *
     * @throws io.nokv.base.error.NokvException CORRUPTION if the deltas contradict the totals
     */
    static Map<Long, DirectoryTotals> run(TotalsView base, DirectoryDeltas deltas) {
        Propagation propagation = new Propagation(base, deltas);
        propagation.loadWithAncestors(deltas.byDirectory.keySet());
        return propagation.sumUp();
    }

    private void loadWithAncestors(Collection<Long> changed) {
        changed.forEach(this::node);
        for (int from = 0; from < queue.size();) {
            List<Node> batch = List.copyOf(queue.subList(from, Math.min(queue.size(), from + PREFETCHED_DIRECTORIES)));
            base.prefetch(batch.stream().map(node -> node.directory).toList());
            batch.forEach(this::load);
            from += batch.size();
        }
    }

    private Node node(Long directory) {
        return nodes.computeIfAbsent(directory, _ -> {
            queue.add(new Node(directory));
            return queue.getLast();
        });
    }

    private void load(Node node) {
        node.before = base.find(node.directory);
        node.add(node.before, 1);
        long parent = node.before.parent();
        if (parent != 0) {
            node(parent).add(node.before, -1);
        }
        DirectoryDeltas.Delta delta = deltas.byDirectory.get(node.directory);
        if (delta != null) {
            node.add(new DirectoryTotals(0, delta.entries, delta.directories, delta.inodes, delta.bytes,
                    delta.allocated), 1);
        }
        if (delta != null && delta.parent != DirectoryDeltas.SAME_PARENT) {
            parent = delta.parent;
        } else if (parent == 0 && !Inodes.isRoot(node.directory)) {
            throw base.damaged("directory " + node.directory + " is missing");
        }
        if (parent != 0) {
            node.parent = node(parent);
            node.parent.pendingChildren++;
        }
    }

    private Map<Long, DirectoryTotals> sumUp() {
        Map<Long, DirectoryTotals> changed = HashMap.newHashMap(queue.size());
        Deque<Node> ready = new ArrayDeque<>(queue.stream().filter(node -> node.pendingChildren == 0).toList());
        int done = 0;
        for (Node node = ready.poll(); node != null; node = ready.poll()) {
            done++;
            Node parent = node.parent;
            DirectoryTotals after = new DirectoryTotals(parent == null ? 0 : parent.directory, node.entries,
                    node.directories, node.inodes, node.bytes, node.allocated);
            if (!after.equals(node.before)) {
                changed.put(node.directory, after);
            }
            if (parent != null) {
                parent.add(after, 1);
                if (--parent.pendingChildren == 0) {
                    ready.add(parent);
                }
            } else if (!Inodes.isRoot(node.directory) && !after.equals(DirectoryTotals.NONE)) {
                throw base.damaged("the removed directory " + node.directory + " is not empty");
            }
        }
        if (done != queue.size()) {
            throw base.damaged("the parents of directories form a cycle");
        }
        return changed;
    }
}
