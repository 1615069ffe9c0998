package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.fsck.Finding;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The comparison of subtree totals with a walk over all entries. */
final class WalkedTotals {
    private WalkedTotals() {}

    static <T> List<T> all(Rows<T> rows) {
        List<T> list = new ArrayList<>();
        try (rows) {
            for (T row = rows.next(); row != null; row = rows.next()) {
                list.add(row);
            }
        }
        return list;
    }

    static List<Entry> below(NamespaceView view, long directory, int depth) {
        return all(view.walk(MOUNT, directory, depth)).stream().map(NamespaceView.TreeEntry::entry).toList();
    }

    /** Compares the usage and the counts of a directory with its entries. Returns whether they came from totals. */
    static boolean compare(NamespaceView view, long directory) {
        List<Entry> entries = below(view, directory, 0);
        Map<Long, Attributes> inodes = new HashMap<>(Map.of(directory, view.getAttr(MOUNT, directory)));
        entries.forEach(entry -> inodes.put(entry.inode(), entry.attributes()));
        long directories = inodes.values().stream().filter(Attributes::isDirectory).count();
        assertEquals(new DiskUsage(inodes.size() - directories, directories,
                inodes.values().stream().mapToLong(Attributes::size).sum(),
                inodes.values().stream().mapToLong(inode -> inode.facts().countedBytes()).sum()),
                view.du(MOUNT, directory, () -> {}),
                "usage of " + directory);
        Rows<DirectoryCount> names = view.totalsBelow(MOUNT, directory, false, () -> {});
        if (names != null) {
            assertEquals(entries.isEmpty() ? List.of() : List.of((long) entries.size()),
                    all(names).stream().map(DirectoryCount::entries).toList(), "entries below " + directory);
        }
        Rows<DirectoryCount> sizes = view.totalsBelow(MOUNT, directory, true, () -> {});
        if (sizes != null) {
            assertEquals(size(entries), all(sizes).stream()
                    .mapToLong(count -> count.bytes() == DirectoryCount.UNKNOWN
                            ? size(below(view, count.directory(), 1))
                            : count.bytes())
                    .sum(), "sizes below " + directory);
        }
        return names != null && sizes != null;
    }

    private static long size(List<Entry> entries) {
        return entries.stream().mapToLong(entry -> entry.attributes().size()).sum();
    }

    static List<Finding.Kind> findings(TxnRunner runner) {
        List<Finding.Kind> kinds = new ArrayList<>();
        var _ = Fsck.check(runner, runner.latest(), finding -> kinds.add(finding.kind()));
        return kinds;
    }
}
