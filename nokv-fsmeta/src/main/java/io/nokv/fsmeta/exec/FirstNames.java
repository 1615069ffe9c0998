package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.record.RowKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The names at which watchers hear of a change, for the last files that got one of many names: reading them again was half of each link. They
 * hold for one version of the inode's row, which every change of a name writes. Thread-safe.
 */
final class FirstNames {
    /** Fewer are read as fast as they are kept. */
    private static final int MANY = 16;
    private static final int MOST_FILES = 64;
    private static final Comparator<RowKey.LinkName> KEY_ORDER = Comparator.comparingLong(RowKey.LinkName::parent)
            .thenComparing(RowKey.LinkName::name);

    private record File(long mount, long inode) {}

    private record Known(long version, List<RowKey.LinkName> names) {}

    private final Map<File, Known> files = new ConcurrentHashMap<>();

    /**
     * Those of a file that has just got {@code added} in the transaction of {@code m}.
     *
     * @param version of the inode's row before; 0 when the transaction had written it
     */
    List<RowKey.LinkName> with(MountChanges m, long version, RowKey.LinkName added) {
        File file = new File(m.mount, added.inode());
        Known known = files.get(file);
        List<RowKey.LinkName> names = known != null && known.version == version
                ? inserted(known.names, added)
                : m.reads.linkNames(added.inode(), Limits.MAX_NAMES_TOLD);
        if (names.size() >= MANY) {
            m.changes.whenCommittedAsItIs(committed -> {
                if (files.put(file, new Known(committed, names)) == null && files.size() > MOST_FILES) {
                    files.clear();
                }
            });
        }
        return names;
    }

    private static List<RowKey.LinkName> inserted(List<RowKey.LinkName> names, RowKey.LinkName added) {
        List<RowKey.LinkName> all = new ArrayList<>(names);
        all.add(-1 - Collections.binarySearch(names, added, KEY_ORDER), added);
        if (all.size() > Limits.MAX_NAMES_TOLD) {
            all.removeLast();
        }
        return all;
    }
}
