package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.support.InodeSet;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.LogFilter;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.watch.FeedEvents;
import io.nokv.fsmeta.watch.PagedEvents;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The inodes that may differ between two versions of a tree, and perhaps some that do not. What comes into a tree or leaves it because a
 * directory above was moved is among them. Not thread-safe.
 */
public final class TouchedInodes {
    private static final int FIRST = 64;
    private static final int FIRST_TREE_TRY = 256;
    /** Of the array and of the set. */
    private static final int BYTES_EACH = 24;
    /** A tree with so few entries is listed sooner than anything else is done. */
    public static final int SMALL_TREE = 20_000;

    private final TreeSide before;
    private final TreeSide after;
    /** The same two by their versions. */
    private final TreeSide earlier;
    private final TreeSide later;
    private final LongConsumer progress;
    private final InodeSet known = new InodeSet();
    private long[] inodes = new long[FIRST];
    private int count;

    private TouchedInodes(TreeSide before, TreeSide after, LongConsumer progress) {
        this.before = before;
        this.after = after;
        this.earlier = before.version() < after.version() ? before : after;
        this.later = earlier == before ? after : before;
        this.progress = progress;
    }

    /**
     * In the order of their numbers.
     *
     * @param small entries of a tree that is listed when the log of changes does not reach back, before the rows of the mount are looked through
     * @param progress is told all along how many bytes more are held; what it throws ends the search
     */
    public static long[] between(TreeSide before, TreeSide after, TxnRunner runner, long small,
            LongConsumer progress) {
        TouchedInodes touched = new TouchedInodes(before, after, progress);
        if (before.version() != after.version()) {
            if (!touched.readLog(runner, small > 0) && !touched.compareTrees(small) && !touched.readRows(runner)) {
                touched.compareTrees(Long.MAX_VALUE);
            }
            touched.addOverlaid(runner, before);
            touched.addOverlaid(runner, after);
            touched.addMovedTrees();
            // Where nobody holds them, what was found is right only if both versions can still be read.
            before.requireReadable();
            after.requireReadable();
        }
        long[] sorted = Arrays.copyOf(touched.inodes, touched.count);
        Arrays.sort(sorted);
        return sorted;
    }

    private void add(long inode) {
        boolean first = known.add(inode);
        progress.accept(first ? BYTES_EACH : 0);
        if (first) {
            inodes = count == inodes.length ? Arrays.copyOf(inodes, Math.multiplyExact(count, 2)) : inodes;
            inodes[count++] = inode;
        }
    }

    /**
     * Adds the inodes of the mount's events. Returns false if the log is not kept for so long, or includes a large commit.
     *
     * @param triesTrees whether to list the trees instead if they turn out to be smaller than the log, so that the smaller of the two bounds the cost
     */
    private boolean readLog(TxnRunner runner, boolean triesTrees) {
        long commits = 0;
        long nextTry = FIRST_TREE_TRY;
        LogFilter events = new LogFilter(LogFilter.Kind.EVENTS, List.of(Keys.mountPrefix(before.reads.mount)));
        try (CommitLog.Changes changes = runner.commitLog().changes(events, earlier.version(), later.version())) {
            while (changes.next()) {
                progress.accept(0);
                if (PagedEvents.of(changes.annotation()) != null) {
                    return false;
                }
                FeedEvents.inodes(changes.annotation(), before.reads.mount, this::add);
                if (triesTrees && Math.max(++commits, count) >= nextTry) {
                    if (later.visit(nextTry, (_, _) -> progress.accept(0)) && compareTrees(nextTry)) {
                        return true;
                    }
                    nextTry *= 4;
                }
            }
            return true;
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Takes what either tree has and the other has not, or has changed since; false when one of them has more entries than
     * {@code most}, and then some may be missing.
     */
    private boolean compareTrees(long most) {
        InodeSet there = new InodeSet();
        add(later.top());
        return later.visit(most, (inode, version) -> {
            progress.accept(there.add(inode) ? BYTES_EACH : 0);
            if (version > earlier.version()) {
                add(inode);
            }
        }) && earlier.visit(most, (inode, _) -> {
            progress.accept(0);
            if (!there.contains(inode)) {
                add(inode);
            }
        });
    }

    /** Takes the inodes whose rows have changed anywhere in the mount; false when the store cannot tell. */
    private boolean readRows(TxnRunner runner) {
        long mount = later.reads.mount;
        // Group 0 has no inodes, but may have large tables.
        try (CommitLog.ChangedKeys keys = runner.commitLog().changedKeys(Keys.groupPrefix(mount, Inodes.ROOT_GROUP),
                Bytes.prefixEnd(Keys.mountPrefix(mount)), earlier.version(), later.version())) {
            List<EntryKey> dentries = new ArrayList<>();
            for (byte[] key = keys == null ? null : keys.next(); key != null; key = keys.next()) {
                progress.accept(0);
                switch (RowKey.parse(key)) {
                    case RowKey.Inode i -> add(i.inode());
                    case RowKey.Xattr x -> add(x.inode());
                    // A name that came or went changed a row of its inode as well.
                    case RowKey.Dentry d -> dentries.add(new EntryKey(d.parent(), d.name()));
                    default -> {
                    }
                }
                if (dentries.size() == Limits.BATCH) {
                    addNamed(dentries);
                }
            }
            addNamed(dentries);
            return keys != null;
        }
    }

    /** Adds the inodes that a branch has changed. No commit has reported them. */
    private void addOverlaid(TxnRunner runner, TreeSide side) {
        runner.forEachOverlaid(side.version(), (key, value) -> {
            switch (RowKey.parse(key)) {
                case RowKey.Inode i -> add(i.inode());
                case RowKey.Xattr x -> add(x.inode());
                case RowKey.Directory d -> add(d.directory());
                case RowKey.LinkName l -> add(l.inode());
                case RowKey.Dentry d when value != null -> add(DentryRecord.decode(value, d.parent()).inode());
                default -> progress.accept(0);
            }
        });
    }

    /** Leaves {@code dentries} empty. */
    private void addNamed(List<EntryKey> dentries) {
        for (Found found : EntryBatch.dentries(later.reads, dentries)) {
            if (found != null) {
                add(found.inode());
            }
        }
        dentries.clear();
    }

    /** Adds what is below directories that one of the trees has and the other has not. */
    private void addMovedTrees() {
        for (int from = 0; from < count;) {
            int to = Math.min(count, from + RowPrefetch.batchSize(after.reads));
            List<Long> batch = Arrays.stream(inodes, from, to).boxed().toList();
            for (TreeSide side : List.of(before, after)) {
                RowPrefetch rows = new RowPrefetch(side.reads);
                batch.stream().filter(Inodes::mayBeDirectory).forEach(rows::inode);
                rows.run();
                side.readPaths(batch);
            }
            for (TreeSide side : List.of(before, after)) {
                RowPrefetch rows = new RowPrefetch(side.reads);
                batch.stream().filter(
                        inode -> before.hasDirectory(inode) != after.hasDirectory(inode) && side.hasDirectory(inode))
                        .forEach(directory -> rows.entries(directory, Bytes.EMPTY));
                rows.run();
            }
            for (int i = from; i < to; i++) {
                if (before.hasDirectory(inodes[i]) != after.hasDirectory(inodes[i])) {
                    TreeSide side = before.hasDirectory(inodes[i]) ? before : after;
                    side.entries(inodes[i]).forEach(this::add);
                }
            }
            from = to;
        }
    }
}
