package io.nokv.gateway.fuse;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A model of the rule of private entries, for the entries below a top directory.
 *
 * @param version 0 for the latest
 */
record PrivateTree(long version, Map<Long, Node> nodes) {
    /** @param text null for a directory */
    record Node(long inode, long parent, String name, String creator, int mode, @Nullable String text) {
        boolean excludes(String login) {
            return (mode & 077) == 0 && !login.equals(creator) && !login.equals(Colleagues.SUPERUSER);
        }
    }

    /** Returns the inode and its ancestors, without the top directory. */
    List<Node> chain(long inode) {
        return Stream.iterate(nodes.get(inode), Objects::nonNull, node -> nodes.get(node.parent)).toList();
    }

    boolean opens(String login, long inode) {
        return chain(inode).stream().noneMatch(node -> node.excludes(login));
    }

    List<Node> visible(String login) {
        return nodes.values().stream().filter(node -> opens(login, node.parent)).toList();
    }

    /** Returns the path from the top directory, without a leading slash. */
    String key(long inode) {
        return chain(inode).reversed().stream().map(Node::name).collect(Collectors.joining("/"));
    }

    String path(long inode) {
        return "/" + Colleagues.BUCKET + "/" + key(inode);
    }

    List<Node> below(long inode) {
        return nodes.values().stream().filter(node -> chain(node.inode).contains(nodes.get(inode))).toList();
    }
}
