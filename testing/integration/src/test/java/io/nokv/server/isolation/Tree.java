package io.nokv.server.isolation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The nodes that one transaction sees, or those of the latest version. */
final class Tree {
    /** Returns the rows that {@link #rows} predicts. */
    static final String QUERY = "SELECT path, type, CASE WHEN atime_ns < 1000000 THEN atime_ns ELSE 0 END, size, mode,"
            + " coalesce(xattrs ->> 'user.state', '') FROM files ORDER BY path";

    final Map<Integer, Node> nodes = new HashMap<>();

    Tree copy() {
        Tree copy = new Tree();
        copy.nodes.putAll(nodes);
        return copy;
    }

    /** Returns all nodes in the order of their paths. */
    List<Node> sorted() {
        return nodes.values().stream().sorted(Comparator.comparing(this::path)).toList();
    }

    String path(Node node) {
        return (node.parent() == Node.ROOT ? "" : path(nodes.get(node.parent()))) + "/" + node.name();
    }

    /** Returns {@code directory} and the directories above it, without the root. */
    List<Integer> ancestry(int directory) {
        List<Integer> all = new ArrayList<>();
        for (int at = directory; at != Node.ROOT; at = nodes.get(at).parent()) {
            all.add(at);
        }
        return all;
    }

    Optional<Node> find(Node.Place place) {
        return nodes.values().stream().filter(node -> node.place().equals(place)).findAny();
    }

    boolean hasEntries(int directory) {
        return nodes.values().stream().anyMatch(node -> node.parent() == directory);
    }

    List<String> rows() {
        return sorted().stream().map(node -> String.join("|", path(node), node.isDirectory() ? "DIRECTORY" : "FILE",
                "" + node.tag(), "" + node.size(), "" + node.mode(), node.state())).toList();
    }
}
