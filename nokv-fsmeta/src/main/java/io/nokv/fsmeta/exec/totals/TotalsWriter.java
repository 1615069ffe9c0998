package io.nokv.fsmeta.exec.totals;

import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.fsmeta.record.usage.TotalsPage;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A sequence of transactions that write the pages of one mount. Each rewrites the header, and fails with CONFLICT if another writer has changed the
 * header since the previous one. This fences a former leader. Not thread-safe.
 */
final class TotalsWriter {
    private final TxnRunner runner;
    private final Scheduler scheduler;
    private final long mount;
    private final int pagesPerCommit;
    private long headerVersion;

    /** @param headerVersion the version of the header row on which the writes are based; 0 if there is none */
    TotalsWriter(TxnRunner runner, Scheduler scheduler, long mount, int pagesPerCommit, long headerVersion) {
        this.runner = runner;
        this.scheduler = scheduler;
        this.mount = mount;
        this.pagesPerCommit = pagesPerCommit;
        this.headerVersion = headerVersion;
    }

    /** Marks the totals as not built, and deletes all pages. */
    void clear() {
        byte[] from = Keys.totalsPage(mount, 1);
        int deleted;
        do {
            try (Txn txn = runner.begin()) {
                List<byte[]> keys = new ArrayList<>();
                try (View.Rows rows = txn.scan(from, Keys.kindEnd(mount, Keys.MOUNT_GROUP, RowKind.TOTALS), false)) {
                    while (keys.size() < pagesPerCommit && rows.next()) {
                        keys.add(rows.key());
                    }
                }
                keys.forEach(txn::delete);
                commit(txn, TotalsHeader.UNBUILT);
                deleted = keys.size();
                from = keys.isEmpty() ? from : keys.getLast();
            }
        } while (deleted == pagesPerCommit);
    }

    /**
     * Stores totals in their pages.
     *
     * @param meanwhile the header of every transaction but the last
     * @param last the header of the last transaction
     */
    void write(Map<Long, DirectoryTotals> totals, TotalsHeader meanwhile, TotalsHeader last) {
        long[] directories = totals.keySet().stream().mapToLong(Long::longValue).sorted().toArray();
        long[] pages = Arrays.stream(directories).map(TotalsPage::number).distinct().toArray();
        int next = 0;
        int from = 0;
        do {
            long[] batch = Arrays.copyOfRange(pages, from, Math.min(pages.length, from + pagesPerCommit));
            List<byte[]> keys = Arrays.stream(batch).mapToObj(page -> Keys.totalsPage(mount, page)).toList();
            try (Txn txn = runner.begin()) {
                List<byte[]> rows = txn.multiGet(keys);
                for (int i = 0; i < batch.length; i++) {
                    scheduler.makeWay();
                    DirectoryTotals[] slots = TotalsPage.decode(batch[i], rows.get(i));
                    for (; next < directories.length && TotalsPage.number(directories[next]) == batch[i]; next++) {
                        slots[TotalsPage.slot(directories[next])] = Objects
                                .requireNonNull(totals.get(directories[next]));
                    }
                    byte[] page = TotalsPage.encode(batch[i], slots);
                    if (page != null) {
                        txn.put(keys.get(i), page);
                    } else if (rows.get(i) != null) {
                        txn.delete(keys.get(i));
                    }
                }
                from += batch.length;
                commit(txn, from == pages.length ? last : meanwhile);
            }
        } while (from < pages.length);
    }

    /**
     * Undoes an interrupted checkpoint, by restoring the pages that it has written. It can be interrupted and repeated itself.
     *
     * @throws io.nokv.base.error.NokvException VERSION_TOO_OLD if the earlier pages are no longer readable
     */
    void undo(TotalsHeader interrupted) {
        // The transaction keeps the earlier version readable.
        try (Txn earlier = runner.begin(interrupted.pagesAt());
                CommitLog.ChangedKeys written = pagesWrittenAfter(earlier)) {
            byte[] next = written.next();
            do {
                List<byte[]> keys = new ArrayList<>();
                for (; next != null && keys.size() < pagesPerCommit; next = written.next()) {
                    keys.add(next);
                }
                List<byte[]> pages = earlier.multiGet(keys);
                try (Txn txn = runner.begin()) {
                    for (int i = 0; i < keys.size(); i++) {
                        if (pages.get(i) == null) {
                            txn.delete(keys.get(i));
                        } else {
                            txn.put(keys.get(i), pages.get(i));
                        }
                    }
                    commit(txn, next == null ? new TotalsHeader(interrupted.checkpoint(), 0) : interrupted);
                }
            } while (next != null);
        }
    }

    private CommitLog.ChangedKeys pagesWrittenAfter(View earlier) {
        byte[] from = Keys.totalsPage(mount, 1);
        byte[] to = Keys.kindEnd(mount, Keys.MOUNT_GROUP, RowKind.TOTALS);
        View now = runner.latest();
        CommitLog.ChangedKeys changed = runner.commitLog().changedKeys(from, to, earlier.version(), now.version());
        return changed != null ? changed : new ComparedKeys(earlier, now, from, to);
    }

    private void commit(Txn txn, TotalsHeader header) {
        byte[] key = Keys.totalsHeader(mount);
        if (txn.versionOf(key) != headerVersion) {
            throw Attempts.conflict(new CommitOutcome.Conflict(key), 1);
        }
        txn.put(key, header.encode());
        CommitOutcome outcome = txn.commit();
        if (!(outcome instanceof CommitOutcome.Committed(long version))) {
            throw Attempts.conflict(outcome, 1);
        }
        headerVersion = version;
    }
}
