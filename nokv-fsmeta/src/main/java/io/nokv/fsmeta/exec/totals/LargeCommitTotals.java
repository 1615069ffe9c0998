package io.nokv.fsmeta.exec.totals;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.watch.Annotations;
import java.util.ArrayList;
import java.util.List;

/**
 * The checkpoint that applies a commit with {@link DeltaPages} to the pages, which show the version before it. Each set of pages ends between two
 * mutations, so it is applied and written by itself. Memory therefore does not grow with the commit. Not thread-safe.
 */
final class LargeCommitTotals {
    private final TxnRunner runner;
    private final Mounts.Registered mount;
    private final TotalsWriter writer;
    private final long version;
    private final TotalsHeader meanwhile;
    private DirectoryDeltas pending = new DirectoryDeltas();

    /** @param meanwhile the header that refers readers to the unchanged pages */
    LargeCommitTotals(TxnRunner runner, Mounts.Registered mount, TotalsWriter writer, long version,
            TotalsHeader meanwhile) {
        this.runner = runner;
        this.mount = mount;
        this.writer = writer;
        this.version = version;
        this.meanwhile = meanwhile;
    }

    /** @throws NokvException VERSION_TOO_OLD if the deltas have expired, or if an earlier release did not store them */
    void run() {
        List<byte[]> annotations = new ArrayList<>(1);
        // The unfiltered entry is needed, because a sum does not keep the order of its records.
        try (CommitLog.Changes changes = runner.commitLog().changes(version - 1, version)) {
            while (changes.next()) {
                annotations.add(changes.annotation());
            }
        }
        for (byte[] annotation : annotations) {
            ByteReader in = Annotations.deltas(annotation);
            if (in != null) {
                PendingDeltas.decode(in, this::add);
            }
        }
        write(new TotalsHeader(version, 0));
    }

    private void add(long of, long directory, long parent, long entries, long directories, long inodes, long bytes,
            long allocated) {
        if (of != mount.mount()) {
            return;
        }
        if (directory != DirectoryDeltas.NOT_INLINE) {
            pending.add(directory, parent, entries, directories, inodes, bytes, allocated);
        } else if (entries == 0) {
            throw new NokvException(FailureCode.VERSION_TOO_OLD,
                    "a large transaction of an earlier release has not logged its deltas");
        } else {
            new DeltaPages(inodes, Math.toIntExact(entries)).read(runner.latest(), pending);
            write(meanwhile);
        }
    }

    private void write(TotalsHeader last) {
        TotalsView written = new TotalsView(new NamespaceReads(runner.latest(), mount.mount(), mount.name()),
                TotalsLayer.empty(meanwhile.checkpoint()));
        writer.write(Propagation.run(written, pending), meanwhile, last);
        pending = new DirectoryDeltas();
    }
}
