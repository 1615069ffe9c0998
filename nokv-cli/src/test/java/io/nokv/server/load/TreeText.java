package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.trees.Trees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Describes the tree of a mount as lines of text. */
public final class TreeText {
    private TreeText() {}

    /** Returns the paths below the root, and the size and extended attributes of each file. */
    public static List<String> brief(Namespace namespace, String mount) {
        List<String> lines = new ArrayList<>();
        Trees.export(namespace, List.of(mount), "/".getBytes(UTF_8), 0,
                node -> lines.add(NameEscapes.escape(node.path())
                        + (node.attributes().isDirectory() ? "" : " " + node.attributes().size())
                        + (node.xattrs().isEmpty() ? "" : " " + node.xattrs())));
        return lines.getFirst().equals("/") ? lines.subList(1, lines.size()) : lines;
    }

    /** Returns everything that a sync keeps equal. A hard link is shown by the first line of its inode. */
    public static List<String> exact(Namespace namespace, String mount, String path) {
        List<String> lines = new ArrayList<>();
        Map<Long, Integer> firstLines = new HashMap<>();
        Trees.export(namespace, List.of(mount), path.getBytes(UTF_8), 0, node -> {
            Attributes a = node.attributes();
            lines.add(List.of(NameEscapes.escape(node.path()), firstLines.computeIfAbsent(a.inode(), _ -> lines.size()),
                    a.type(), a.mode(), a.uid(), a.gid(), a.size(), a.rdev(), a.mtimeNs(),
                    a.target() == null ? "" : NameEscapes.escape(a.target()), node.xattrs(), node.limitBytes(),
                    node.limitInodes()).toString());
        });
        return lines;
    }
}
