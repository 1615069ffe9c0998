package io.nokv.fsmeta.exec.index;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.Slice;
import io.nokv.base.port.Ports;
import io.nokv.base.spill.ExternalSorter;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.vfs.Vfs;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.table.ColumnIndexRows;
import io.nokv.fsmeta.record.table.IndexRecord;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.RowIngestion;
import io.nokv.fsmeta.txn.RunWriter;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The build of an index on columns. Each pass reads the next rows of the mount at one version, including the trash. It sorts their entries, writes
 * them in key order, and stores its progress.
 *
 * <p>The writes of a pass are transactions that read at the version of the pass. A change that invalidates an entry deletes its key, even if the build
 * has not written it yet. A stale entry therefore conflicts on its own key, and the rows need no check. Only an entry that has conflicted is compared
 * with its row. The index never has a wrong entry, so an interrupted pass can be repeated.
 *
 * <p>A single server instead ingests a large pass at the version that it has read. The later deletion then hides a stale entry, and nothing conflicts.
 * Used by one thread.
 */
final class ColumnIndexBuild {
    private static final int MAX_RUN_BYTES = 32 << 20;
    /** The SSTables of different passes overlap, so only a large pass avoids compactions. */
    private static final int MAX_INGESTED_RUNS = 32;
    /** With less free disk space, a pass ends instead of writing another run. */
    private static final long MIN_FREE_BYTES = 4L << 30;
    /** More than the longest entry, which has a name and an extension. */
    private static final int MAX_ENTRY_BYTES = 4 << 10;
    /** The build can stop only between two ingestions. */
    private static final int MAX_INGESTED_BYTES = 64 << 20;
    /** A pass steps over this many adjacent rows that cannot have entries, and seeks past the others. */
    private static final int STEPS_BEFORE_SEEK = 8;
    private static final int ROWS_PER_YIELD = 64;
    /** Bounds the time for which a pass holds its version, also if few rows have entries. */
    private static final int MAX_PASS_ROWS = 1 << 25;
    private static final int MAX_PASS_DIRECTORIES = 1 << 16;
    private static final int MAX_BATCH_ENTRIES = 8_192;
    private static final int MAX_BATCH_BYTES = 512 << 10;
    private static final int MIN_BATCH_ENTRIES = 256;
    /** Fewer entries are not worth an SSTable of their own. */
    private static final int MIN_INGESTED_ENTRIES = 2 * MAX_BATCH_ENTRIES;
    /** A commit names only one conflict. After this many, a shorter pass at a later version is cheaper. */
    private static final int MAX_CONFLICTS = 1_024;
    private static final int MAX_CHECKED_ENTRIES = 64;
    private static final int DIRECTORIES_PER_STEP = 2_048;
    private static final int SHRINK_FACTOR = 8;
    private static final byte[] EMPTY_ROW = ColumnIndexRows.value(Bytes.EMPTY);

    /** The worker that runs a build. */
    interface Host {
        boolean shouldStop();

        /** Runs a transaction at the latest version, unless the index has changed its state. */
        void run(Consumer<MountChanges> step);

        /** Leaves part of the time to the clients, after work that began at a monotonic time. */
        void pauseAfter(long beganNanos);
    }

    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts.Registered mount;
    private final ColumnIndexRows index;
    private final Host host;
    private final byte[] mountPrefix;
    /** The progress of a complete build. */
    private final byte[] end;
    private int rowsPerPass = MAX_PASS_ROWS;
    private int entriesPerBatch = MAX_BATCH_ENTRIES;

    ColumnIndexBuild(TxnRunner runner, Ports ports, Mounts.Registered mount, ColumnIndexRows index, Host host) {
        this.runner = runner;
        this.ports = ports;
        this.mount = mount;
        this.index = index;
        this.host = host;
        this.mountPrefix = Keys.mountPrefix(mount.mount());
        this.end = Bytes.prefixEnd(mountPrefix);
    }

    /** Returns whether all rows have their entries. */
    boolean isComplete(View view) {
        return Arrays.equals(progress(view), end);
    }

    private byte[] progress(View view) {
        byte[] row = view.get(index.progress());
        return row == null
                ? Keys.groupPrefix(mount.mount(), Inodes.ROOT_GROUP)
                : NamespaceReads.decoded(index.progress(), row, IndexRecord::decodeNextKey);
    }

    /** Runs passes until the build is complete, the index or the mount changes its state, or the host stops. */
    void run(Mounts mounts) {
        while (!host.shouldStop()) {
            // The open transaction keeps the deletions after its version from being collected.
            try (Txn snapshot = runner.begin();
                    ExternalSorter entries = new ExternalSorter(TemporarySpace.of(ports, ports.memory().operators(), 0),
                            MAX_RUN_BYTES, ports.scheduler())) {
                MountRecord record = mounts.cachedState(snapshot, mount.mount(), mount.name()).record();
                if (record.state() != Mount.State.ACTIVE || !record.indexes().contains(index.index())
                        || isComplete(snapshot)) {
                    return;
                }
                Pass pass = new Pass(runner.viewAt(snapshot.version()), entries);
                // A mount whose rows or settings change often gets passes that are short enough to complete.
                rowsPerPass = Math.clamp(pass.run() ? 2L * rowsPerPass : pass.rowsRead / SHRINK_FACTOR, 1,
                        MAX_PASS_ROWS);
            }
        }
    }

    /** Returns whether a pass may write another run to a temporary file. */
    static boolean hasDiskSpace(Vfs vfs) {
        long free = vfs.freeTemporaryBytes();
        // The files of an in-memory database are on the heap. Its file system reports unlimited space.
        return free >= MIN_FREE_BYTES && free < Long.MAX_VALUE / 2;
    }

    private final class Pass {
        private final View snapshot;
        private final NamespaceReads reads;
        private final ExternalSorter entries;
        private final List<Long> directories = new ArrayList<>();
        private int rowsRead;

        Pass(View snapshot, ExternalSorter entries) {
            this.snapshot = snapshot;
            this.reads = new NamespaceReads(snapshot, mount.mount(), mount.name());
            this.entries = entries;
        }

        /** Returns whether the pass has stored its progress. */
        boolean run() {
            byte[] next = read();
            RowIngestion ingestion = runner.rowIngestion();
            boolean isWritten = (ingestion != null && entries.count() >= MIN_INGESTED_ENTRIES)
                    ? ingest(ingestion, entries.cursor())
                    : writeEntries(entries.cursor());
            if (!isWritten) {
                return false;
            }
            for (int from = 0; from < directories.size() && !host.shouldStop(); from += DIRECTORIES_PER_STEP) {
                List<Long> some = directories.subList(from, Math.min(directories.size(), from + DIRECTORIES_PER_STEP));
                host.run(m -> new DirectoryQueue(index).refresh(m, some));
            }
            return !host.shouldStop() && commit(
                    txn -> txn.put(index.progress(),
                            IndexRecord.encodeNextKey(next))) instanceof CommitOutcome.Committed;
        }

        /** Collects the entries of the next rows, and returns the first key that was not read. */
        private byte[] read() {
            try (View.Rows rows = snapshot.scan(progress(snapshot), end, false)) {
                Slice key = new Slice();
                RowKind ofLinks = index.hasEntryPerLink() ? RowKind.LINK_NAME : RowKind.INODE;
                for (int passed = 0; rows.next(); rowsRead++) {
                    if (rowsRead % ROWS_PER_YIELD == 0) {
                        ports.scheduler().makeWay();
                    }
                    if (rowsRead == rowsPerPass || directories.size() == MAX_PASS_DIRECTORIES || !makeRoom()
                            || (rowsRead % MAX_BATCH_ENTRIES == 0 && host.shouldStop())) {
                        return rows.key();
                    }
                    rows.lendKey(key);
                    int groupAt = key.from() + mountPrefix.length;
                    ByteReader head = new ByteReader(key.array(), groupAt, key.to() - groupAt);
                    head.orderedUnsigned();
                    int letter = head.u8();
                    if (letter == RowKind.DENTRY.letter() || letter == ofLinks.letter()) {
                        passed = 0;
                        byte[] entry = entryOf(Arrays.copyOfRange(key.array(), key.from(), key.to()), rows);
                        if (entry != null) {
                            entries.add(entry, Bytes.EMPTY);
                        }
                    } else if (++passed % STEPS_BEFORE_SEEK == 0) {
                        rows.skipTo(Bytes.prefixEnd(Arrays.copyOfRange(key.array(), key.from(), head.position())));
                    }
                }
            }
            return end;
        }

        /** Makes room for another entry. Returns false if the pass is full. */
        private boolean makeRoom() {
            if (entries.hasRoom(MAX_ENTRY_BYTES)) {
                return true;
            }
            // The next buffer becomes a run too.
            if (runner.rowIngestion() == null || entries.runCount() + 2 > MAX_INGESTED_RUNS
                    || !hasDiskSpace(ports.vfs())) {
                return false;
            }
            entries.writeRun();
            return true;
        }

        private byte @Nullable [] entryOf(byte[] key, View.Rows rows) {
            return switch (RowKey.parse(key)) {
                case RowKey.Dentry at -> {
                    DentryRecord dentry = NamespaceReads.decoded(key, rows.value(),
                            row -> DentryRecord.decode(row, at.parent()));
                    if (index.queuedInode(dentry) != 0) {
                        directories.add(dentry.inode());
                    }
                    yield index.ofDentry(at, dentry);
                }
                case RowKey.Inode row ->
                    index.ofInode(row.inode(), NamespaceReads.decoded(key, rows.value(), InodeRecord::decode));
                case RowKey.LinkName link -> index.ofLink(link, reads.requireWhole(link.inode()).record());
                case null, default -> null;
            };
        }

        /** Returns false if the pass must be abandoned. If the index is dropped meanwhile, this same worker deletes the rows afterwards. */
        private boolean ingest(RowIngestion ingestion, ExternalSorter.Cursor sorted) {
            for (KeyParts keys = new KeyParts(sorted); keys.beginPart();) {
                if (host.shouldStop()) {
                    return false;
                }
                ingestion.ingest(snapshot.version(), Span.ofPrefix(index.prefix()), keys, () -> EMPTY_ROW);
            }
            return true;
        }

        /** Returns false if the pass must be abandoned. */
        private boolean writeEntries(ExternalSorter.Cursor sorted) {
            List<byte[]> unwritten = new ArrayList<>();
            Set<byte[]> conflicted = new TreeSet<>(Bytes.ORDER);
            while (refill(unwritten, sorted)) {
                long began = ports.clock().monotonicNanos();
                List<byte[]> batch = unwritten.subList(0, Math.min(unwritten.size(), entriesPerBatch));
                CommitOutcome outcome = host.shouldStop() ? null : commit(txn -> {
                    RunWriter rows = RunWriter.ofPuts(txn);
                    for (byte[] entry : batch) {
                        if (!conflicted.contains(entry)) {
                            rows.add(entry, EMPTY_ROW);
                        }
                    }
                    rows.flush();
                });
                if (outcome instanceof CommitOutcome.Committed) {
                    batch.clear();
                    entriesPerBatch = Math.min(2 * entriesPerBatch, MAX_BATCH_ENTRIES);
                } else if (outcome instanceof CommitOutcome.Conflict(byte[] key)
                        && Collections.binarySearch(batch, key, Bytes.ORDER) >= 0 && conflicted.size() < MAX_CONFLICTS
                        && conflicted.add(key)) {
                    entriesPerBatch = Math.max(MIN_BATCH_ENTRIES, entriesPerBatch / 2);
                } else {
                    return false;
                }
                host.pauseAfter(began);
            }
            addIfCurrent(List.copyOf(conflicted));
            return true;
        }

        /** Appends keys until they fill a batch. Returns false if there are none left. */
        private boolean refill(List<byte[]> keys, ExternalSorter.Cursor sorted) {
            int bytes = keys.stream().mapToInt(key -> key.length).sum();
            while (keys.size() < entriesPerBatch && bytes < MAX_BATCH_BYTES && sorted.next()) {
                keys.add(sorted.key());
                bytes += sorted.key().length;
            }
            return !keys.isEmpty();
        }

        /** Commits writes that conflict with all changes of their keys, and of the mount's settings, since the version of this pass. */
        private CommitOutcome commit(Consumer<Txn> writes) {
            try (Txn txn = runner.begin(snapshot.version())) {
                writes.accept(txn);
                txn.addsData();
                txn.requireUnchanged(Topic.SETTINGS.of(mount.mount()), snapshot.version());
                return txn.commit();
            }
        }
    }

    /** The sorted keys in parts. The iterator ends after each part. */
    private static final class KeyParts implements Iterator<byte[]> {
        private final ExternalSorter.Cursor sorted;
        private boolean hasKey;
        private int bytes;

        KeyParts(ExternalSorter.Cursor sorted) {
            this.sorted = sorted;
            this.hasKey = sorted.next();
        }

        boolean beginPart() {
            bytes = 0;
            return hasKey;
        }

        @Override
        public boolean hasNext() {
            return hasKey && bytes < MAX_INGESTED_BYTES;
        }

        @Override
        public byte[] next() {
            byte[] key = sorted.key();
            bytes += key.length;
            hasKey = sorted.next();
            return key;
        }
    }

    /** Adds those of some entries that the latest rows still have. A conflict alone proves nothing, because the other transaction may abort. */
    private void addIfCurrent(List<byte[]> doubtful) {
        for (int from = 0; from < doubtful.size(); from += MAX_CHECKED_ENTRIES) {
            List<byte[]> some = doubtful.subList(from, Math.min(doubtful.size(), from + MAX_CHECKED_ENTRIES));
            host.run(m -> {
                // A change writes the entry of its row. Skipping those keeps a busy row from starving the build.
                List<byte[]> existing = m.txn.multiGet(some);
                for (int i = 0; i < some.size(); i++) {
                    byte[] source = existing.get(i) == null ? sourceOf(some.get(i), m.reads) : null;
                    if (source != null) {
                        m.txn.put(some.get(i), EMPTY_ROW);
                        m.txn.check(source);
                    }
                }
            });
        }
    }

    /** Returns the key of the row whose change would invalidate an entry, or null if the entry is already invalid. */
    private byte @Nullable [] sourceOf(byte[] entry, NamespaceReads reads) {
        ColumnIndexRows.Target target = index.targetOf(entry);
        FileName name = target.name();
        NamespaceReads.Found dentry = name == null ? null : reads.dentry(target.parent(), name);
        if (name != null && target.inode() == 0) {
            byte[] key = Keys.dentry(mount.mount(), target.parent(), name);
            return dentry != null
                    && Arrays.equals(entry, index.ofDentry((RowKey.Dentry) RowKey.parse(key), dentry.record()))
                            ? key
                            : null;
        }
        NamespaceReads.FoundInode inode = reads.inode(target.inode());
        InodeRecord record = inode == null ? null : inode.record();
        byte[] current = null;
        if (name == null) {
            current = index.ofInode(target.inode(), record);
        } else if (dentry != null && dentry.inode() == target.inode()) {
            current = index.ofLink((RowKey.LinkName) RowKey.parse(
                    Keys.linkName(mount.mount(), target.inode(), target.parent(), name)), record);
        }
        // Every change of the names of a hard-linked file also writes its inode's row.
        return Arrays.equals(entry, current) ? Keys.inode(mount.mount(), target.inode()) : null;
    }
}
