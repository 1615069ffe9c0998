package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.exec.PlainTree.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A copy of a mount by path, which starts from a listing and then follows only the journal. */
final class JournalReplay {
    private final NavigableMap<String, Long> inodes = new TreeMap<>();
    private final Map<String, Node> nodes = new TreeMap<>();
    private final long start;
    private long lastId;
    /** The total size of the mount, from the deltas of the changes. */
    private long bytes;

    JournalReplay(LocalNamespace namespace) {
        start = namespace.readVersion();
        nodes.putAll(PlainTree.read(namespace, Namespace.ROOT_INODE, start).list());
        nodes.forEach((path, node) -> inodes.put(path, node.inode()));
        bytes = totalBytes(namespace);
    }

    static long totalBytes(LocalNamespace namespace) {
        try (NamespaceView view = namespace.view(0)) {
            return view.du(MOUNT, Namespace.ROOT_INODE, () -> {}).bytes();
        }
    }

    /** Returns all changes that a query selects, page by page. */
    static List<JournalEntry> read(Namespace namespace, JournalQuery query) {
        List<JournalEntry> all = new ArrayList<>();
        List<JournalEntry> page = namespace.journals().read(MOUNT, query, 1_000);
        while (!page.isEmpty()) {
            all.addAll(page);
            page = namespace.journals().read(MOUNT, query.withAfterId(page.getLast().id()), 1_000);
        }
        return all;
    }

    /** Applies the new changes, and requires that the copy equals the mount. */
    void catchUpAndCompare(LocalNamespace namespace) {
        Iterator<JournalEntry> changes = read(namespace, JournalQuery.afterVersion(start).withAfterId(lastId))
                .iterator();
        while (changes.hasNext()) {
            JournalEntry change = changes.next();
            apply(change.cause() == JournalEntry.Cause.EXCHANGE ? List.of(change, changes.next()) : List.of(change));
        }
        Map<String, Node> expected = PlainTree.read(namespace, Namespace.ROOT_INODE, namespace.readVersion()).list();
        assertEquals(expected.keySet(), nodes.keySet());
        expected.forEach((path, node) -> assertEquals(node, nodes.get(path), path));
        assertEquals(totalBytes(namespace), bytes, "the sum of the size deltas");
    }

    private void apply(List<JournalEntry> together) {
        Map<String, Long> movedInodes = new HashMap<>();
        Map<String, Node> movedNodes = new HashMap<>();
        for (JournalEntry change : together) {
            assertTrue(change.id() > lastId && change.id() >= change.version(), change::toString);
            lastId = change.id();
            if (!change.kind().isOfFiles()) {
                return;
            }
            bytes += change.sizeDelta();
            String path = relative(change.path());
            String from = change.oldPath() == null ? path : relative(change.oldPath());
            if (change.kind() == JournalEntry.Kind.CREATE) {
                assertTrue(inodes.containsKey(path.substring(0, Math.max(0, path.lastIndexOf('/')))), path);
                assertNull(inodes.put(path, change.inode()), path);
            }
            assertEquals(change.inode(), inodes.get(from), () -> change.kind() + " " + from);
            if (change.after() != null) {
                nodes.put(from, Node.of(change.after().attributes(), change.after().xattrs()));
            }
            if (change.kind() == JournalEntry.Kind.RENAME || change.kind() == JournalEntry.Kind.DELETE) {
                List<String> tree = new ArrayList<>(inodes.subMap(from + "/", from + "0").keySet());
                tree.add(from);
                for (String old : tree) {
                    long inode = inodes.remove(old);
                    Node node = nodes.remove(old);
                    if (change.kind() == JournalEntry.Kind.RENAME) {
                        movedInodes.put(path + old.substring(from.length()), inode);
                        movedNodes.put(path + old.substring(from.length()), node);
                    }
                }
            }
        }
        movedInodes.forEach((path, inode) -> assertNull(inodes.put(path, inode), path));
        nodes.putAll(movedNodes);
    }

    private static String relative(byte[] path) {
        return PlainTree.text(path).substring(1);
    }
}
