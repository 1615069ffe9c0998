package io.nokv.fsmeta.exec;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The paths of some directories of one level of a {@link TreeFragments} scan. The paths share their ancestors, in memory and in a request, so a
 * directory costs only its name. Immutable.
 *
 * <pre>
 * paths = varint:maxDepth varint:count (varint:parent bytes:name)* varint:node*
 * </pre>
 *
 * The nodes are numbered from 1, and parent 0 marks a root of the scan. The last list has the node of each directory.
 */
final class LevelPaths {
    /** A directory's path, as its parent and its name. */
    static final class Node {
        private final @Nullable Node parent;
        /** The whole path if there is no parent. That of the mount's root is empty. */
        private final byte[] name;
        private final int depth;

        private Node(@Nullable Node parent, byte[] name) {
            int components = parent == null ? 0 : parent.depth + 1;
            for (int i = 0; parent == null && i < name.length; i++) {
                components += name[i] == '/' ? 1 : 0;
            }
            this.parent = parent;
            this.name = name;
            this.depth = components;
        }

        /** Creates the node of a directory at which a scan starts. */
        static Node root(byte[] path) {
            return new Node(null, path);
        }

        Node child(byte[] childName) {
            return new Node(this, childName);
        }

        int depth() {
            return depth;
        }
    }

    private final long[] groups;
    private final Node[] nodes;
    private final long maxDepth;

    /**
     * @param groups ascending
     * @param nodes the path of each group's directory
     * @param maxDepth the greatest depth of a wanted entry
     */
    LevelPaths(long[] groups, Node[] nodes, long maxDepth) {
        this.groups = groups;
        this.nodes = nodes;
        this.maxDepth = maxDepth;
    }

    Node nodeOf(long group) {
        return nodes[Arrays.binarySearch(groups, group)];
    }

    /** Returns whether the subdirectories of a group's directory can have wanted entries. */
    boolean descendsFrom(long group) {
        return nodeOf(group).depth + 1 < maxDepth;
    }

    /** Returns the path of a group's directory, or "/" for the mount's root. */
    byte[] pathOf(long group) {
        Deque<Node> way = new ArrayDeque<>();
        for (Node node = nodeOf(group); node != null; node = node.parent) {
            way.push(node);
        }
        ByteWriter path = new ByteWriter().raw(way.pop().name);
        way.forEach(node -> path.u8('/').raw(node.name));
        return path.size() == 0 ? new byte[]{'/'} : path.finish();
    }

    /** Writes the paths of some of the groups. */
    void write(ByteWriter out, long[] some) {
        Map<Node, Integer> numbers = new HashMap<>();
        ByteWriter table = new ByteWriter();
        Deque<Node> unwritten = new ArrayDeque<>();
        for (long group : some) {
            for (Node node = nodeOf(group); node != null && !numbers.containsKey(node); node = node.parent) {
                unwritten.push(node);
            }
            while (!unwritten.isEmpty()) {
                Node node = unwritten.pop();
                table.varint(numbers.getOrDefault(node.parent, 0)).bytes(node.name);
                numbers.put(node, numbers.size() + 1);
            }
        }
        out.varint(maxDepth).varint(numbers.size()).raw(table.finish());
        for (long group : some) {
            out.varint(numbers.getOrDefault(nodeOf(group), 0));
        }
    }

    /** Reads the paths that {@link #write} has written for these groups. */
    static LevelPaths read(ByteReader in, long[] groups) {
        long maxDepth = in.varint();
        List<Node> table = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            int parent = in.varint(table.size());
            table.add(new Node(parent == 0 ? null : table.get(parent - 1), in.bytes()));
        }
        Node[] nodes = new Node[groups.length];
        Arrays.setAll(nodes, _ -> table.get(in.varint(table.size()) - 1));
        return new LevelPaths(groups, nodes, maxDepth);
    }
}
