package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.DirectoryCounters;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;

/** The counters of directories that have entries. */
public final class DirectoryCounts {
    /** The number of groups from which a range is searched for gaps. */
    private static final long MIN_GAP = 1 << 20;

    /** The next counters, or null. */
    private interface Counters {
        DirectoryCount next();
    }

    private DirectoryCounts() {}

    /**
     * In the order of inode numbers.
     *
     * @param to exclusive; 0 for no end
     */
    public static Rows<DirectoryCount> ofMount(NamespaceReads reads, long from, long to) {
        byte[] first = bound(reads.mount, Math.max(from, Inodes.directory(Inodes.ROOT_GROUP)));
        byte[] end = to == 0
                ? null
                : Keys.kindEnd(reads.mount, Inodes.group(Math.max(to, 1) - 1), RowKind.DIRECTORY);
        MountScan scan = new MountScan(reads.scanned(RowKind.DIRECTORY), reads.mount, RowKind.DIRECTORY, first, end,
                reads.hidden(to == from + 1));
        return rows(() -> {
            if (!scan.next()) {
                return null;
            }
            byte[] key = scan.key();
            return count(((RowKey.Directory) RowKey.parse(key)).directory(),
                    NamespaceReads.decoded(key, scan.value(), DirectoryState::decode));
        }, scan::close);
    }

    /** The counters of the first directory at or after {@code inode}, or what comes before them. */
    private static byte[] bound(long mount, long inode) {
        long group = Inodes.group(inode);
        return Keys.kindPrefix(mount, Inodes.mayBeDirectory(inode) ? group : group + 1, RowKind.DIRECTORY);
    }

    /**
     * Returns bounds that divide a range of directories into about equal parts. A single server numbers directories consecutively, and a cluster
     * spreads them evenly over a much larger range; a mount with both kinds gets half of the parts for each.
     */
    public static List<Long> divide(NamespaceReads reads, long from, long to, int parts) {
        long first = Inodes.group(Math.max(from, Inodes.directory(Inodes.ROOT_GROUP)));
        byte[] start = Keys.groupPrefix(reads.mount, first);
        long last = to == 0 || Inodes.isTrash(to) ? Inodes.ORPHANS : Math.max(to, 1);
        byte[] end = Keys.groupPrefix(reads.mount, Inodes.group(last - 1) + 1);
        List<Long> bounds = new ArrayList<>();
        if (Bytes.ORDER.compare(start, end) >= 0) {
            return bounds;
        }
        try (View.Rows rows = reads.view.scan(start, end, true)) {
            if (rows.next()) {
                long past = RowKey.group(rows.key()) + 1;
                long spread = GroupFence.read(reads.view, reads.mount).record().firstArea();
                if (parts > 1 && spread > first + 1 && spread < past) {
                    divideConsecutive(reads, first, spread, parts / 2, bounds);
                    bounds.add(Inodes.directory(spread));
                    divideEvenly(spread, past, parts - parts / 2, bounds);
                } else if (spread == 0) {
                    divideConsecutive(reads, first, past, parts, bounds);
                } else {
                    divideEvenly(first, past, parts, bounds);
                }
            }
        }
        return bounds;
    }

    /** Divides consecutive numbers, and leaves out the gaps that restores have made. */
    private static void divideConsecutive(NamespaceReads reads, long first, long past, int parts, List<Long> bounds) {
        long middle = (first + past) / 2;
        long before = parts > 1 && past - first >= MIN_GAP ? edge(reads, first, middle, true) : -1;
        long after = before < 0 ? -1 : edge(reads, middle, past, false);
        if (before >= 0 && after < 0) {
            divideConsecutive(reads, first, before + 1, parts, bounds);
        } else if (after - before >= MIN_GAP / 2) {
            long left = before + 1 - first;
            int share = Math.clamp(parts * left / (left + past - after), 1, parts - 1);
            divideConsecutive(reads, first, before + 1, share, bounds);
            bounds.add(Inodes.directory(after));
            divideConsecutive(reads, after, past, parts - share, bounds);
        } else {
            divideEvenly(first, past, parts, bounds);
        }
    }

    /** Returns the first or last group in a range that has rows, or -1. */
    private static long edge(NamespaceReads reads, long first, long past, boolean last) {
        try (View.Rows rows = reads.view.scan(Keys.groupPrefix(reads.mount, first), Keys.groupPrefix(reads.mount, past),
                last)) {
            return rows.next() ? RowKey.group(rows.key()) : -1;
        }
    }

    private static void divideEvenly(long first, long past, int parts, List<Long> bounds) {
        long count = Math.min(parts, past - first);
        for (int i = 1; i < count; i++) {
            bounds.add(Inodes.directory(first + (past - first) * i / count));
        }
    }

    /** Implements {@link io.nokv.fsmeta.api.NamespaceView#countersOf}. */
    public static List<DirectoryCounters> of(NamespaceReads reads, long[] numbers) {
        long[] directories = Arrays.stream(numbers).filter(Inodes::mayBeDirectory).toArray();
        List<byte[]> keys = Arrays.stream(directories).mapToObj(each -> Keys.directory(reads.mount, each)).toList();
        List<byte[]> rows = keys.isEmpty() ? List.of() : reads.view.multiGet(keys);
        List<DirectoryCounters> counters = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            if (rows.get(i) != null) {
                DirectoryState state = NamespaceReads.decoded(keys.get(i), rows.get(i), DirectoryState::decode);
                counters.add(new DirectoryCounters(directories[i], state.entries(), state.subdirectories(),
                        state.bytes(), state.allocatedBytes(), state.entries() != state.inodes()));
            }
        }
        return counters;
    }

    /** Of {@code root} and the directories below, whose entries are at most {@code maxDepth} levels down (0: no limit). */
    public static Rows<DirectoryCount> below(NamespaceReads reads, long root, int maxDepth) {
        return counts(reads, SubtreeDirectories.downTo(reads, root, maxDepth), true);
    }

    /** Returns counts that together cover the subtree of {@code root}. See {@link io.nokv.fsmeta.api.NamespaceView#totalsBelow}. */
    public static Rows<DirectoryCount> ofTotals(NamespaceReads reads, long root, LongFunction<DirectoryTotals> totals,
            boolean bytes) {
        return counts(reads, SubtreeDirectories.pruned(reads, root, totals, below -> !bytes || !below.hasExtraNames()),
                bytes);
    }

    /** @param bytes whether the caller lists the directories whose counts have no sizes */
    private static Rows<DirectoryCount> counts(NamespaceReads reads, SubtreeDirectories walk, boolean bytes) {
        return rows(() -> {
            SubtreeDirectories.Visited at = walk.next();
            if (at == null) {
                return null;
            }
            boolean unknown = at.counts().hasExtraNames();
            if (bytes && unknown && walk.reads() != reads) {
                // The caller will read these entries. This fetches them together with those of the next such directories.
                DirectoryListing.read(walk.reads(), at.inode(), null, 1);
            }
            return new DirectoryCount(at.inode(), at.counts().entries(),
                    unknown ? DirectoryCount.UNKNOWN : at.counts().bytes());
        }, () -> {});
    }

    /**
     * Every inode that is charged in a directory has a name there: when there are as many of them as names, each name has
     * an inode of its own, whose size is charged here.
     */
    private static DirectoryCount count(long directory, DirectoryState state) {
        return new DirectoryCount(directory, state.entries(),
                state.entries() == state.inodes() ? state.bytes() : DirectoryCount.UNKNOWN);
    }

    private static Rows<DirectoryCount> rows(Counters counters, Runnable close) {
        return new Rows<>() {
            private boolean ended;

            @Override
            public DirectoryCount next() {
                try {
                    while (!ended) {
                        DirectoryCount count = counters.next();
                        ended = count == null;
                        if (!ended && count.entries() > 0) {
                            return count;
                        }
                    }
                    return null;
                } catch (NokvException e) {
                    throw NamespaceException.of(e);
                }
            }

            @Override
            public void close() {
                ended = true;
                close.run();
            }
        };
    }
}
