package io.nokv.fsmeta.exec.totals;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.SubtreeDirectories;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One build of the totals of a mount, by a walk over all its directories at one version. Memory grows only with the depth of the tree. */
final class TotalsBuilder {
    /** A directory whose subdirectories are being summed. */
    private static final class Open {
        final long directory;
        DirectoryTotals totals;

        Open(long directory, DirectoryTotals totals) {
            this.directory = directory;
            this.totals = totals;
        }
    }

    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts.Registered mount;
    private final int batchDirectories;
    private final TotalsWriter writer;
    private final Deque<Open> open = new ArrayDeque<>();
    private final Map<Long, DirectoryTotals> finished = new HashMap<>();

    TotalsBuilder(TxnRunner runner, Ports ports, TotalsOptions options, Mounts.Registered mount, long headerVersion) {
        this.runner = runner;
        this.ports = ports;
        this.mount = mount;
        this.batchDirectories = options.batchDirectories();
        this.writer = new TotalsWriter(runner, ports.scheduler(), mount.mount(), options.pagesPerCommit(),
                headerVersion);
    }

    /** Replaces the pages. If it stops early, the totals remain marked as not built. */
    void run(BooleanSupplier shouldStop) {
        writer.clear();
        try (Txn held = runner.begin()) {
            NamespaceReads reads = new NamespaceReads(runner.viewAt(held.version()), mount.mount(), mount.name());
            for (long root : Stream.concat(Stream.of(Namespace.ROOT_INODE), Inodes.ROOTS_OF_TRASH.stream()).toList()) {
                if (reads.directory(root) != null && !sum(reads, root, shouldStop)) {
                    return;
                }
            }
            writer.write(finished, TotalsHeader.UNBUILT, new TotalsHeader(held.version(), 0));
        }
    }

    private boolean sum(NamespaceReads reads, long root, BooleanSupplier shouldStop) {
        SubtreeDirectories walk = SubtreeDirectories.all(reads, root, _ -> false);
        for (SubtreeDirectories.Visited at = walk.next(); at != null; at = walk.next()) {
            if (shouldStop.getAsBoolean()) {
                return false;
            }
            ports.scheduler().makeWay();
            finishBelow(at.counts().parent());
            open.push(new Open(at.inode(), at.counts()));
        }
        finishBelow(0);
        return true;
    }

    private void finishBelow(long directory) {
        while (!open.isEmpty() && open.getFirst().directory != directory) {
            Open done = open.pop();
            finished.put(done.directory, done.totals);
            Open parent = open.peek();
            if (parent != null) {
                parent.totals = parent.totals.plus(done.totals);
            }
            if (finished.size() >= batchDirectories) {
                writer.write(finished, TotalsHeader.UNBUILT, TotalsHeader.UNBUILT);
                finished.clear();
            }
        }
    }
}
