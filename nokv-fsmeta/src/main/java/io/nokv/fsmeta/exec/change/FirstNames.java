package io.nokv.fsmeta.exec.change;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.watch.Announcement;
import io.nokv.fsmeta.watch.ChangedNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The names at which watchers hear of a change, for the last files that got one of many names: reading them again was half of each link. They
 * hold for one version of the inode's row, which every change of a name writes. Thread-safe.
 */
final class FirstNames {
    /** Fewer are read as fast as they are kept. */
    private static final int MANY = 16;
    private static final int MAX_BYTES = 1 << 20;
    /** The heap size of a name, and of its event, without its bytes. */
    private static final int NAME_BYTES = 80;
    private static final Comparator<RowKey.LinkName> KEY_ORDER = Comparator.comparingLong(RowKey.LinkName::parent)
            .thenComparing(RowKey.LinkName::name);

    private record File(long mount, String mountName, long inode) {}

    /** @param events of a change at all of the names; null until a link needs them */
    private record Known(long version, List<RowKey.LinkName> names, Announcement.Encoded events, long bytes) {}

    private final BoundedCache<File, Known> files = new BoundedCache<>(MAX_BYTES, (_, known) -> known.bytes);

    /**
     * Tells of a change at those of a file that has just got {@code added} in the transaction of {@code m}.
     *
     * @param version of the inode's row before; 0 when the transaction had written it
     */
    void tell(MountChanges m, long version, RowKey.LinkName added) {
        File file = new File(m.mount, m.reads.mountName, added.inode());
        Known known = files.get(file);
        boolean holds = known != null && known.version == version;
        if (holds && known.names.size() == Limits.MAX_NAMES_TOLD
                && KEY_ORDER.compare(added, known.names.getLast()) > 0) {
            Announcement.Encoded events = known.events != null
                    ? known.events
                    : ChangedNames.encode(file.mount, file.mountName, file.inode, known.names);
            m.changes.events(events);
            keep(m, file, known.names, events, known.bytes);
            return;
        }
        List<RowKey.LinkName> names = holds
                ? inserted(known.names, added)
                : m.reads.linkNames(added.inode(), Limits.MAX_NAMES_TOLD);
        Removal.changedAt(m, names, added.parent(), added.name());
        if (names.size() >= MANY) {
            keep(m, file, names, null, names.stream().mapToLong(name -> NAME_BYTES + 2L * name.name().length()).sum());
        }
    }

    private void keep(MountChanges m, File file, List<RowKey.LinkName> names, Announcement.Encoded events, long bytes) {
        m.changes.whenCommittedAsItIs(committed -> files.put(file, new Known(committed, names, events, bytes)));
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
