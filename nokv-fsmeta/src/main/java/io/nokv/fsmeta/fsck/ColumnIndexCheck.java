package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.settings.MountRecord.Index;
import io.nokv.fsmeta.record.settings.MountRecord.IndexState;
import io.nokv.fsmeta.record.table.ColumnIndexRows;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the ready column indexes of one mount. It looks up the entry of every row that must have one. {@link IndexCheck#compare} then finds surplus
 * entries by their number.
 */
final class ColumnIndexCheck {
    private final CheckContext context;
    private final long mount;
    private final Map<Long, ColumnIndexRows> ready = new TreeMap<>();
    private final Set<Long> existing = new HashSet<>();
    /** The queued directories of each index, which are read when first needed. */
    private final Map<Long, Set<Long>> queues = new HashMap<>();

    ColumnIndexCheck(CheckContext context) {
        this.context = context;
        this.mount = context.mount.number();
        for (Index index : context.mount.record().indexes()) {
            if (index.isOnColumns()) {
                existing.add(index.id());
                if (index.state() == IndexState.READY) {
                    ready.put(index.id(), new ColumnIndexRows(mount, index));
                }
            }
        }
    }

    /** Checks a row of an index. */
    void indexRow(RowKey.ColumnIndexRow row, byte[] key, byte[] value) {
        byte[] body = ColumnIndexRows.bodyOf(value);
        ColumnIndexRows index = ready.get(row.index());
        if (!existing.contains(row.index()) || (index != null && index.sectionOf(key) == null)) {
            context.finding(Kind.STRAY_ROW, 0, null, "row " + Bytes.show(key) + " belongs to no index of the mount");
        } else if (index != null && index.sectionOf(key) == ColumnIndexRows.Section.ENTRY) {
            context.result.indexes.add(row.index(), 1, 0);
        } else if (index != null && index.sectionOf(key) == ColumnIndexRows.Section.DIRECTORY) {
            long directory = index.directoryOf(key);
            expect(index, body, directory);
            context.lookUp(Keys.directory(mount, directory), state -> requireCurrent(index, directory, state != null));
        }
    }

    /** Checks the entries of a row in a directory's group. */
    void sourceRow(RowKey key, byte[] value) {
        for (ColumnIndexRows index : ready.values()) {
            switch (key) {
                case RowKey.Dentry at -> {
                    DentryRecord dentry = DentryRecord.decode(value, at.parent());
                    expect(index, index.ofDentry(at, dentry), dentry.inode());
                    if (index.queuedInode(dentry) != 0) {
                        checkDirectory(index, at, dentry.inode(), ((DentryRecord.Embedded) dentry).body());
                    }
                }
                case RowKey.Inode at -> expect(index, index.ofInode(at.inode(), InodeRecord.decode(value)), at.inode());
                case RowKey.LinkName link -> context.lookUp(Keys.inode(mount, link.inode()),
                        row -> expect(index, index.ofLink(link, Ancestry.decode(row)), link.inode()));
                default -> {
                }
            }
        }
    }

    private void expect(ColumnIndexRows index, byte @Nullable [] entry, long inode) {
        if (entry != null) {
            context.result.indexes.add(index.index().id(), 0, 1);
            context.lookUp(entry, row -> {
                if (row == null) {
                    report(index, inode, "has no entry for the inode");
                }
            });
        }
    }

    private void checkDirectory(ColumnIndexRows index, RowKey.Dentry at, long inode, InodeBody body) {
        context.lookUp(Keys.directory(mount, inode), state -> {
            if (state != null) {
                byte[] entry = index.ofDirectory(new Entry(at.parent(), at.name(), NamespaceReads.directoryAttributes(
                        inode, body, 0, new NamespaceReads.FoundDirectory(DirectoryState.decode(state), 0))));
                context.lookUp(index.directory(inode), row -> requireCurrent(index, inode,
                        row != null && Arrays.equals(entry, ColumnIndexRows.bodyOf(row))));
            }
        });
    }

    private void requireCurrent(ColumnIndexRows index, long directory, boolean isCurrent) {
        if (!isCurrent && !queues.computeIfAbsent(index.index().id(), _ -> queued(index)).contains(directory)) {
            report(index, directory,
                    "has no current entry for the directory, and the directory is not queued for reindexing");
        }
    }

    private Set<Long> queued(ColumnIndexRows index) {
        Set<Long> directories = new HashSet<>();
        byte[] prefix = index.prefix(ColumnIndexRows.Section.QUEUE);
        try (View.Rows rows = context.view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                directories.add(index.directoryOf(rows.key()));
            }
        }
        return directories;
    }

    private void report(ColumnIndexRows index, long inode, String problem) {
        context.finding(Kind.INDEX, inode, null,
                "index " + index.index().name() + " " + problem + "; drop the index and create it again");
    }
}
