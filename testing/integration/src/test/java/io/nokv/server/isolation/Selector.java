package io.nokv.server.isolation;

import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;

/**
 * A condition on the table {@code files} with one parameter, and its meaning in the model.
 *
 * @param isSingle whether it matches at most one row
 */
record Selector(String sql, Object parameter, boolean usesPath, boolean isSingle, BiPredicate<Tree, Node> test) {
    /** Returns a condition that is likely to match rows of {@code tree}. */
    static Selector random(Random random, Tree tree) {
        List<Node> nodes = tree.sorted();
        Node some = nodes.isEmpty() ? null : nodes.get(random.nextInt(nodes.size()));
        String path = some == null ? "/a" : tree.path(some);
        String directory = some == null || some.isDirectory() || some.parent() == Node.ROOT
                ? path
                : tree.path(tree.nodes.get(some.parent()));
        long tag = some == null || some.tag() == 0 ? 1 : some.tag();
        long size = random.nextInt(3);
        String state = Statement.state(random);
        return switch (random.nextInt(12)) {
            case 0, 1 -> new Selector("path = ?", path, true, true, (in, node) -> in.path(node).equals(path));
            case 2 -> new Selector("inode = INODE_OF(?)", path, true, true, (in, node) -> in.path(node).equals(path));
            case 3, 4 -> new Selector("path LIKE ? AND type = 'FILE'", directory + "/%", true, false,
                    (in, node) -> !node.isDirectory() && in.path(node).startsWith(directory + "/"));
            case 5 -> new Selector("path LIKE ?", directory + "%", true, false,
                    (in, node) -> in.path(node).startsWith(directory));
            case 6 -> new Selector("inode IN (SELECT inode FROM SUBTREE('/') WHERE starts_with(path, ?))",
                    directory + "/", true, false, (in, node) -> in.path(node).startsWith(directory + "/"));
            case 7, 8, 9 -> new Selector("atime_ns = ?", tag, false, true, (_, node) -> node.tag() == tag);
            case 10 -> new Selector("size = ? AND type = 'FILE'", size, false, false,
                    (_, node) -> !node.isDirectory() && node.size() == size);
            default -> new Selector("xattrs ->> 'user.state' = ? AND type = 'FILE'", state, false, false,
                    (_, node) -> !node.isDirectory() && node.state().equals(state));
        };
    }

    /** Returns the ORDER BY clause for the order of {@link #rows}. It uses no path unless the condition does. */
    String order() {
        return usesPath ? " ORDER BY path" : " ORDER BY atime_ns";
    }

    List<Node> rows(Tree tree) {
        List<Node> found = tree.sorted().stream().filter(node -> test.test(tree, node)).toList();
        return usesPath ? found : found.stream().sorted(Comparator.comparingInt(Node::tag)).toList();
    }
}
