package io.nokv.fsmeta.exec.change;

import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKey.LinkName;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.Announcement;
import io.nokv.fsmeta.watch.ChangedNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The CHANGED events of a hard-linked file, which go to its first {@link Limits#MAX_NAMES_TOLD} names. Reading those
 * names would dominate each change of a file with many names, so they are cached, and updated with each change.
 *
 * <p>A transaction caches the names of the files that it has changed. The shared cache holds for one version of the
 * inode's row, which every change of a name writes. Thread-safe.
 */
final class FirstNames {
    /** Fewer names are read as fast as they are cached. */
    static final int MANY = 16;
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_FILES_OF_TRANSACTION = 16;
    /** The heap size of a name, and of its event, without its bytes. */
    private static final int NAME_BYTES = 80;
    private static final Comparator<RowKey.LinkName> KEY_ORDER = Comparator.comparingLong(RowKey.LinkName::parent)
            .thenComparing(RowKey.LinkName::name);

    private record File(long mount, String mountName, long inode) {}

    /** @param events the events for all of the names; null until a change needs them */
    private record Names(List<RowKey.LinkName> list, Announcement.@Nullable Encoded events, long bytes) {
        static Names of(List<RowKey.LinkName> list) {
            long bytes = 0;
            for (RowKey.LinkName name : list) {
                bytes += NAME_BYTES + 2L * name.name().length();
            }
            return new Names(list, null, bytes);
        }

        int indexOf(RowKey.@Nullable LinkName name) {
            return name == null ? -1 : Collections.binarySearch(list, name, KEY_ORDER);
        }
    }

    private record Committed(long version, Names names) {}

    /** The names as one transaction sees them. */
    private static final class Uncommitted {
        private final Map<File, Names> files = new HashMap<>();
    }

    private final BoundedCache<File, Committed> files = new BoundedCache<>(MAX_BYTES, (_, known) -> known.names.bytes);

    /** Notifies the watches of a change of attributes; {@code version} is as for {@link #namesChanged}. */
    static void attributesChanged(MountChanges m, long inode, long version) {
        namesChanged(m, inode, version, null, null);
    }

    /**
     * Notifies the watches at the first names of a file, except at the added name. Call it after each change of the
     * link rows that leaves the file a name.
     *
     * @param version the version of the inode's row before the change; 0 if the transaction had written the row
     */
    static void namesChanged(MountChanges m, long inode, long version, RowKey.@Nullable LinkName removed,
            RowKey.@Nullable LinkName added) {
        FirstNames shared = m.changes.shared.firstNames;
        File file = new File(m.mount, m.reads.mountName, inode);
        Names before = shared.cached(m, file, version);
        Names after = before == null
                ? Names.of(m.reads.linkNames(inode, Limits.MAX_NAMES_TOLD))
                : updated(m, before, removed, added);
        int skipped = after.indexOf(added);
        Announcement.Encoded events = after.events;
        if (skipped >= 0) {
            List<RowKey.LinkName> others = new ArrayList<>(after.list);
            others.remove(skipped);
            events = ChangedNames.encode(file.mount, file.mountName, inode, others);
        } else if (events == null) {
            events = ChangedNames.encode(file.mount, file.mountName, inode, after.list);
            after = new Names(after.list, events, after.bytes);
        }
        m.changes.events(events);
        if (before != null || version == 0 || after.list.size() >= MANY) {
            shared.cache(m, file, after);
        }
    }

    private @Nullable Names cached(MountChanges m, File file, long version) {
        if (version == 0) {
            return uncommitted(m).get(file);
        }
        Committed known = files.get(file);
        return known != null && known.version == version ? known.names : null;
    }

    private void cache(MountChanges m, File file, Names names) {
        Map<File, Names> own = uncommitted(m);
        own.remove(file);
        if (names.list.size() >= MANY) {
            if (own.size() == MAX_FILES_OF_TRANSACTION) {
                own.clear();
            }
            own.put(file, names);
        }
        // This also replaces the names from an earlier step of the same batch.
        m.changes.whenCommittedAsItIs(committed -> {
            if (names.list.size() >= MANY) {
                files.put(file, new Committed(committed, names));
            }
        });
    }

    private static Map<File, Names> uncommitted(MountChanges m) {
        return m.changes.txn.memo(Uncommitted.class, Uncommitted::new).files;
    }

    /** Returns the first names after a change. It reads at most one name, which replaces the removed one. */
    private static Names updated(MountChanges m, Names before, RowKey.@Nullable LinkName removed,
            RowKey.@Nullable LinkName added) {
        RowKey.LinkName last = before.list.getLast();
        boolean hasAll = before.list.size() < Limits.MAX_NAMES_TOLD;
        int lost = before.indexOf(removed);
        RowKey.LinkName gained = added != null && (hasAll || KEY_ORDER.compare(added, last) < 0) ? added : null;
        if (lost < 0 && gained == null) {
            return before;
        }
        List<RowKey.LinkName> list = new ArrayList<>(before.list);
        if (lost >= 0) {
            list.remove(lost);
        }
        if (gained != null) {
            list.add(-1 - Collections.binarySearch(list, gained, KEY_ORDER), gained);
        } else if (!hasAll) {
            byte[] from = Bytes.successor(Keys.linkName(m.mount, last.inode(), last.parent(), last.name()));
            try (View.Rows rows = m.txn.scan(from, Bytes.prefixEnd(Keys.linkNames(m.mount, last.inode())), false)) {
                if (rows.next()) {
                    list.add((RowKey.LinkName) RowKey.parse(rows.key()));
                }
            }
        }
        if (list.size() > Limits.MAX_NAMES_TOLD) {
            list.removeLast();
        }
        return Names.of(list);
    }
}
