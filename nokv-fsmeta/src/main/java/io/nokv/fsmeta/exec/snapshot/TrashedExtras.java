package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.codec.Bytes;
import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.Difference.Kind;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.exec.read.DentryListing;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.snapshot.TreeComparison.Found;
import io.nokv.fsmeta.exec.snapshot.TreeSide.Place;
import io.nokv.fsmeta.record.Inodes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Gatherers;

/**
 * Finds the entries that a restore brings back unintentionally: those created in a directory after the restored version, before that directory went
 * to the trash. A comparison does not report them, because neither side of it contains them.
 */
final class TrashedExtras {
    private static final int BATCH = 1_024;

    private record Directory(long inode, Place place) {}

    private TrashedExtras() {}

    /** Returns a REMOVED difference for each such entry below the directories that {@code differences} bring back. */
    static List<Found> of(List<Found> differences, NamespaceReads now, TreeSide then, Runnable tick) {
        LongPredicate isInTrash = now.ancestors().atOrBelow(directory -> directory == Inodes.TRASH, Memo.ofBooleans());
        Deque<Directory> pending = new ArrayDeque<>();
        for (List<Found> batch : differences.stream()
                .filter(row -> row.kind() == Kind.CREATED && row.type() == FileType.DIRECTORY)
                .gather(Gatherers.windowFixed(BATCH)).toList()) {
            RowPrefetch rows = new RowPrefetch(now).ancestors(true);
            batch.forEach(row -> rows.inode(row.inode()));
            rows.run();
            batch.stream().filter(row -> now.directory(row.inode()) != null && isInTrash.test(row.inode()))
                    .forEach(row -> pending.add(new Directory(row.inode(), row.after())));
        }
        int prefetched = 0;
        List<Found> extras = new ArrayList<>();
        while (!pending.isEmpty()) {
            if (prefetched-- == 0) {
                prefetched = prefetch(pending, now, then.reads) - 1;
            }
            Directory directory = pending.remove();
            DentryListing entries = DentryListing.whole(() -> {
                tick.run();
                return now;
            }, directory.inode);
            for (NamespaceReads.Found entry = entries.next(); entry != null; entry = entries.next()) {
                NamespaceReads.Found wanted = then.hasDirectory(directory.inode)
                        ? then.reads.dentry(directory.inode, entry.name())
                        : null;
                if (wanted != null && wanted.inode() == entry.inode()) {
                    continue;
                }
                Place place = new Place(directory.inode, entry.name(),
                        TreeSide.below(directory.place.path(), entry.name()));
                boolean inTree = then.state(entry.inode()) != null;
                extras.add(new Found(Kind.REMOVED, entry.inode(), entry.record().type(), place, null, Set.of(),
                        true, inTree));
                if (entry.isDirectory() && !inTree) {
                    pending.add(new Directory(entry.inode(), place));
                }
            }
        }
        return extras;
    }

    /** Fetches the entries of the first pending directories at both versions, and returns the number of those directories. */
    private static int prefetch(Deque<Directory> pending, NamespaceReads now, NamespaceReads then) {
        for (NamespaceReads reads : List.of(now, then)) {
            RowPrefetch rows = new RowPrefetch(reads);
            pending.stream().limit(BATCH)
                    .forEach(directory -> rows.inode(directory.inode).entries(directory.inode, Bytes.EMPTY));
            rows.run();
        }
        return Math.min(pending.size(), BATCH);
    }
}
