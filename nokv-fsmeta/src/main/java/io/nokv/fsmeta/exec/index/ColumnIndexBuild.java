package io.nokv.fsmeta.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.ColumnIndexRows;
import io.nokv.fsmeta.record.DentryRecord;
import io.nokv.fsmeta.record.IndexRecord;
import io.nokv.fsmeta.record.InodeRecord;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The build of an index on columns. It reads all rows of the mount in key order, including the trash. Used by one thread. */
final class ColumnIndexBuild implements MountIndexes.Build {
    private static final int MAX_SCANNED = 16_384;
    private static final int SHRINK_FACTOR = 8;
    private static final byte[] EMPTY_ROW = ColumnIndexRows.value(Bytes.EMPTY);

    private final ColumnIndexRows index;
    private final Scheduler scheduler;
    private final List<byte[]> entries = new ArrayList<>();
    /** For each entry, the row whose change would invalidate it. */
    private final List<byte[]> sources = new ArrayList<>();
    private final List<Long> directories = new ArrayList<>();
    private byte[] lastStart = Bytes.EMPTY;
    private int rowsPerStep = MAX_SCANNED;
    private long entryBytes;

    ColumnIndexBuild(ColumnIndexRows index, Scheduler scheduler) {
        this.index = index;
        this.scheduler = scheduler;
    }

    @Override
    public boolean step(MountChanges m) {
        byte[] progress = m.txn.get(index.progress());
        byte[] start = progress == null
                ? Keys.groupPrefix(m.mount, Inodes.ROOT_GROUP)
                : NamespaceReads.decoded(index.progress(), progress, IndexRecord::decodeNextKey);
        boolean conflicted = Arrays.equals(start, lastStart);
        lastStart = start;
        rowsPerStep = Math.clamp(conflicted ? rowsPerStep / SHRINK_FACTOR : 2L * rowsPerStep, 1, MAX_SCANNED);
        byte[] next = read(m, start);
        // A concurrent change has written the entry of its row. Without a check of that row, the retry cannot conflict with the next change.
        List<byte[]> existing = conflicted && !entries.isEmpty() ? m.txn.multiGet(entries) : null;
        for (int i = 0; i < entries.size(); i++) {
            if (existing == null || existing.get(i) == null) {
                m.txn.put(entries.get(i), EMPTY_ROW);
                m.txn.check(sources.get(i));
            }
        }
        new DirectoryQueue(index).refresh(m, directories);
        if (next != null) {
            m.txn.put(index.progress(), IndexRecord.encodeNextKey(next));
        }
        return next != null;
    }

    /** Collects the entries of the next rows. Returns the first key that was not read, or null at the end. */
    private byte @Nullable [] read(MountChanges m, byte[] start) {
        entries.clear();
        entryBytes = 0;
        sources.clear();
        directories.clear();
        byte[] mountPrefix = Keys.mountPrefix(m.mount);
        try (View.Rows rows = m.txn.scan(start, Bytes.prefixEnd(mountPrefix), false)) {
            for (int seen = 0; rows.next(); seen++) {
                scheduler.makeWay();
                byte[] key = rows.key();
                if (seen == rowsPerStep || entryBytes >= Limits.BACKGROUND_BYTES) {
                    return key;
                }
                switch (ColumnIndexRows.kindOf(key, mountPrefix)) {
                    case DENTRY -> addDentry(key, rows.value());
                    case INODE -> addInode(key, rows.value());
                    case LINK_NAME -> addLink(m, (RowKey.LinkName) RowKey.parse(key));
                    case null, default -> {
                    }
                }
            }
        }
        return null;
    }

    private void addDentry(byte[] key, byte[] value) {
        RowKey.Dentry at = (RowKey.Dentry) RowKey.parse(key);
        DentryRecord dentry = NamespaceReads.decoded(key, value, row -> DentryRecord.decode(row, at.parent()));
        add(index.ofDentry(at, dentry), key);
        if (index.queuedInode(dentry) != 0) {
            directories.add(dentry.inode());
        }
    }

    private void addInode(byte[] key, byte[] value) {
        if (!index.hasEntryPerLink()
                && NamespaceReads.decoded(key, value, InodeRecord::decode) instanceof InodeRecord.Whole whole) {
            add(index.ofInode(((RowKey.Inode) RowKey.parse(key)).inode(), whole), key);
        }
    }

    /** Adds a name of a hard-linked file. Every change of its names also writes the inode's row. */
    private void addLink(MountChanges m, RowKey.LinkName link) {
        if (index.hasEntryPerLink()) {
            add(index.ofLink(link, m.reads.requireWhole(link.inode()).record()), Keys.inode(m.mount, link.inode()));
        }
    }

    private void add(byte @Nullable [] entry, byte[] source) {
        if (entry != null) {
            entries.add(entry);
            entryBytes += entry.length + source.length;
            sources.add(source);
        }
    }
}
