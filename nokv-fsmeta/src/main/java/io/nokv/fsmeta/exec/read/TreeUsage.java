package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Slice;
import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.exec.support.InodeSet;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.inode.DentryHead;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The files, directories and bytes of a directory with everything below, from the counters of its directories. An inode is
 * charged in one directory, so the sum has each once. It lacks the hard-linked inodes that are charged outside: their names
 * are looked for where a directory has more names than inodes, and nowhere else.
 */
public final class TreeUsage {
    private NamespaceReads reads;
    private final long root;
    private long files;
    private long directories;
    private long bytes;
    private long allocatedBytes;
    /** Hard-linked inodes with names here that are charged outside. */
    private final InodeSet fromOutside = new InodeSet();
    private final LongPredicate isInside;

    private TreeUsage(NamespaceReads reads, long root) {
        this.reads = reads;
        this.root = root;
        this.isInside = reads.ancestors().atOrBelow(directory -> directory == root, Memo.ofBooleans());
    }

    /**
     * NOT_FOUND, NOT_A_DIRECTORY.
     *
     * @param totals the subtree totals at the version of the reads; null to read the counters of every directory
     * @param tick called for every directory; what it throws ends the sum
     */
    public static DiskUsage of(NamespaceReads reads, long root, @Nullable LongFunction<DirectoryTotals> totals,
            Runnable tick) {
        return sum(reads, root, totals, true, tick);
    }

    /** Works like {@link #of}, without the inodes that are charged outside the tree. It reads no entries of files. */
    public static DiskUsage charged(NamespaceReads reads, long root, @Nullable LongFunction<DirectoryTotals> totals) {
        return sum(reads, root, totals, false, () -> {});
    }

    private static DiskUsage sum(NamespaceReads reads, long root, @Nullable LongFunction<DirectoryTotals> totals,
            boolean countsOutside, Runnable tick) {
        TreeUsage sum = new TreeUsage(reads, root);
        // A scan of the mount would fetch the entries between the counters from other nodes.
        if (totals == null && root == Namespace.ROOT_INODE && reads.remote() == null) {
            sum.ofMount(countsOutside, tick);
        } else {
            boolean nothingOutside = !countsOutside || (totals != null && root == Namespace.ROOT_INODE
                    && totals.apply(Inodes.TRASH).inodes() == 0 && totals.apply(Inodes.RECLAIMED).inodes() == 0);
            SubtreeDirectories walk = SubtreeDirectories.pruned(reads, root, totals,
                    below -> nothingOutside || !below.hasExtraNames());
            sum.reads = walk.reads();
            for (SubtreeDirectories.Visited at = walk.next(); at != null; at = walk.next()) {
                tick.run();
                sum.add(at.counts());
                if (!nothingOutside && at.counts().hasExtraNames()) {
                    sum.addFromOutside(at.inode());
                }
            }
        }
        Attributes own = reads.getAttr(root);
        return new DiskUsage(sum.files, sum.directories + 1, sum.bytes + own.size(),
                sum.allocatedBytes + own.facts().countedBytes());
    }

    /** Nothing is outside but the trash. */
    private void ofMount(boolean countsOutside, Runnable tick) {
        try (MountScan rows = new MountScan(reads.view, reads.mount, RowKind.DIRECTORY,
                Keys.directory(reads.mount, root), null, reads.trashed()::contains)) {
            while (rows.next()) {
                tick.run();
                DirectoryState state = NamespaceReads.decoded(rows.key(), rows.value(), DirectoryState::decode);
                add(DirectoryTotals.of(0, state));
                if (countsOutside && !reads.trashed().isEmpty() && state.entries() != state.inodes()) {
                    addFromOutside(Inodes.directory(rows.group()));
                }
            }
        }
    }

    private void add(DirectoryTotals counts) {
        files += counts.inodes() - counts.directories();
        directories += counts.directories();
        bytes += counts.bytes();
        allocatedBytes += counts.allocatedBytes();
    }

    private void addFromOutside(long directory) {
        List<Long> linked = new ArrayList<>();
        forEachLinked(reads, directory, inode -> {
            if (!fromOutside.contains(inode)) {
                linked.add(inode);
            }
            if (linked.size() == Limits.BATCH) {
                addFromOutside(linked);
            }
        });
        addFromOutside(linked);
    }

    /** Passes the inode of every entry of the directory that is a name of a hard-linked inode. */
    public static void forEachLinked(NamespaceReads reads, long directory, LongConsumer inodes) {
        byte[] from = Keys.kindPrefix(reads.mount, Inodes.group(directory), RowKind.DENTRY);
        byte[] end = Keys.kindEnd(reads.mount, Inodes.group(directory), RowKind.DENTRY);
        DentryHead dentry = new DentryHead();
        Slice value = new Slice();
        try (View.Rows rows = reads.view.scan(from, end, false)) {
            while (rows.next()) {
                rows.lendValue(value);
                if (!dentry.read(value, directory, false)) {
                    dentry.take(NamespaceReads.decoded(rows.key(), rows.value(),
                            v -> DentryRecord.decode(v, directory)));
                }
                if (dentry.isRemote()) {
                    inodes.accept(dentry.inode());
                }
            }
        }
    }

    /** Leaves {@code linked} empty. */
    private void addFromOutside(List<Long> linked) {
        List<byte[]> keys = linked.stream().map(inode -> Keys.inode(reads.mount, inode)).toList();
        List<View.Versioned> rows = keys.isEmpty() ? List.of() : reads.view.multiGetVersioned(keys);
        for (int i = 0; i < keys.size(); i++) {
            FoundInode found = rows.get(i) == null
                    ? null
                    : new FoundInode(NamespaceReads.decoded(keys.get(i), rows.get(i).value(), InodeRecord::decode),
                            rows.get(i).version());
            if (found == null || !(found.record() instanceof InodeRecord.Whole whole)) {
                throw reads.damaged("a directory entry refers to inode " + linked.get(i) + ", which has no attributes");
            }
            if (!isInside.test(whole.home()) && fromOutside.add(linked.get(i))) {
                files++;
                bytes += whole.body().size();
                allocatedBytes += whole.body().facts().countedBytes();
            }
        }
        linked.clear();
    }

    /** Returns the usage of the entries below a directory, as quota scopes count it. */
    public static Usage below(NamespaceReads reads, long directory, @Nullable LongFunction<DirectoryTotals> totals) {
        DiskUsage all = of(reads, directory, totals, () -> {});
        return new Usage(all.bytes() - reads.getAttr(directory).size(), all.files() + all.directories() - 1);
    }
}
