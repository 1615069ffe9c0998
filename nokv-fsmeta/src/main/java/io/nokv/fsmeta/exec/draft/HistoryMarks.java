package io.nokv.fsmeta.exec.draft;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The rows that prove {@link HistoryMark}s. Each run of a server has one row in a mount, with the version of its newest mark. No other run writes that row,
 * so in an older copy of the database it stays behind for ever. Thread-safe.
 */
public final class HistoryMarks {
    private final TxnRunner runner;
    private final Ports ports;
    private final Attempts attempts;
    private final Mounts mounts;
    /** The last mark that this run has stored, by mount. */
    private final Map<String, HistoryMark> last = new ConcurrentHashMap<>();

    public HistoryMarks(TxnRunner runner, Ports ports, Attempts attempts, Mounts mounts) {
        this.runner = runner;
        this.ports = ports;
        this.attempts = attempts;
        this.mounts = mounts;
    }

    /** Implements {@link Drafts#markHistory}. */
    public HistoryMark add(String mount) {
        runner.awaitDurable();
        HistoryMark before = last.get(mount);
        HistoryMark mark = attempts.runContended(txn -> {
            NamespaceReads reads = mounts.reads(txn, mount);
            mounts.admit(txn, reads.mount, mount);
            // An external store can lose commits while its server keeps running.
            long writer = before != null && has(reads, before) ? before.writer() : ports.entropy().nextSecretLong();
            txn.put(Keys.historyMark(reads.mount, writer), NumberRecord.encode(RowKind.HISTORY_MARK, txn.version()));
            return new HistoryMark(writer, txn.version());
        }).value();
        last.merge(mount, mark, (a, b) -> a.version() > b.version() ? a : b);
        return mark;
    }

    /** Implements {@link Drafts#hasHistory}. */
    public static boolean has(NamespaceReads reads, HistoryMark mark) {
        byte[] key = Keys.historyMark(reads.mount, mark.writer());
        byte[] row = reads.view.get(key);
        return row != null && NamespaceReads.decoded(key, row,
                value -> NumberRecord.decode(value, RowKind.HISTORY_MARK)) >= mark.version();
    }
}
