package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.scan.ScannedTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The directories whose subtrees have the rows that a walk returns for a prefix of paths. A user's grants can make that several directories. */
final class ScanRoots {
    /** By path, with a final slash. */
    private final NavigableMap<String, Long> directories = new TreeMap<>();

    private ScanRoots() {}

    /** Returns the directories for a prefix that the tree {@linkplain ScannedTree#coversDirectory covers}. */
    static ScanRoots of(ScannedTree tree, String prefix, Execution x) {
        ScanRoots roots = new ScanRoots();
        if (!tree.isTable() || !tree.isRestricted()) {
            roots.addBelow(tree, prefix);
            return roots;
        }
        try {
            FileReader.of(ScanRoots.class, x, tree.view(), tree.mount()).roots().forEach((path, directory) -> {
                if ((path + "/").startsWith(prefix)) {
                    roots.directories.put(path + "/", directory);
                } else if (prefix.startsWith(path + "/")) {
                    roots.addBelow(new ScannedTree(tree.view(), tree.mount(), path, directory, false), prefix);
                }
            });
        } catch (NamespaceException e) {
            // A grant is older or younger than its mount at some versions.
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
        }
        return roots;
    }

    private void addBelow(ScannedTree tree, String prefix) {
        long directory = tree.directoryOf(prefix);
        if (directory != 0) {
            directories.put(prefix, directory);
        }
    }

    /** Returns all directories. One may be below another, and file modes can hide it there. */
    List<Long> all() {
        return List.copyOf(directories.values());
    }

    /** Returns all directories by their paths, which have no final slash. */
    Map<String, Long> byPath() {
        Map<String, Long> found = new TreeMap<>();
        directories.forEach((prefix, directory) -> found.put(prefix.substring(0, prefix.length() - 1), directory));
        return found;
    }

    /** Returns the directories that are not below another one. */
    List<Long> outermost() {
        List<Long> found = new ArrayList<>();
        String last = null;
        for (Map.Entry<String, Long> each : directories.entrySet()) {
            if (last == null || !each.getKey().startsWith(last)) {
                last = each.getKey();
                found.add(each.getValue());
            }
        }
        return found;
    }
}
