package io.nokv.fsmeta.exec.totals;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.LogFilter;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.watch.Annotations;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The deltas of one mount in the change log after the version of a {@link TotalsView}. It ends before a large commit. Not thread-safe. */
final class LogTail {
    private static final int COMMITS_PER_TICK = 256;

    private final TotalsView start;
    private DirectoryDeltas deltas = new DirectoryDeltas();
    private long changedAt;
    private long reached;
    private long commits;
    private long largeCommit;

    LogTail(TotalsView start) {
        this.start = start;
        this.reached = start.version();
    }

    TotalsView start() {
        return start;
    }

    int directories() {
        return deltas.byDirectory.size();
    }

    /** Returns the version of the first commit whose deltas are not all in its log entry, or 0. */
    long largeCommit() {
        return largeCommit;
    }

    static LogFilter filter(long mount) {
        return new LogFilter(LogFilter.Kind.DELTAS, List.of(Keys.mountPrefix(mount)));
    }

    /**
     * Fills the tails of different mounts in one pass over the log. It stops before {@code last} once they hold {@code maxDirectories} together. A
     * cluster sums the deltas at its stores if there is only one tail.
     *
     * @throws io.nokv.base.error.NokvException VERSION_TOO_OLD if the log no longer reaches back to the oldest start
     */
    static void read(TxnRunner runner, Collection<LogTail> tails, long last, long maxDirectories, Runnable tick) {
        pass(runner, tails, last, maxDirectories, tick);
        for (LogTail tail : tails) {
            long large = tail.largeCommit;
            if (large != 0) {
                // The deltas so far include some of the large commit, and sums may include later ones.
                tail.deltas = new DirectoryDeltas();
                tail.reached = tail.start.version();
                tail.changedAt = 0;
                tail.commits = 0;
                tail.largeCommit = 0;
                pass(runner, List.of(tail), large - 1, maxDirectories, tick);
                tail.largeCommit = large;
            }
        }
    }

    private static void pass(TxnRunner runner, Collection<LogTail> tails, long last, long maxDirectories,
            Runnable tick) {
        long after = tails.stream().mapToLong(tail -> tail.reached).min().orElse(last);
        if (after >= last) {
            return;
        }
        Pass pass = new Pass(tails);
        long commits = 0;
        long reached = last;
        try (CommitLog.Changes changes = runner.commitLog()
                .changes(tails.size() == 1 ? filter(tails.iterator().next().start.mount()) : null, after, last)) {
            while (pass.openTails > 0 && changes.next()) {
                if (++commits % COMMITS_PER_TICK == 0) {
                    tick.run();
                }
                ByteReader in = Annotations.deltas(changes.annotation());
                if (in != null) {
                    pass.version = changes.version();
                    PendingDeltas.decode(in, pass);
                    if (pass.directories >= maxDirectories && changes.isConsistent()) {
                        reached = pass.version;
                        break;
                    }
                }
            }
        }
        for (LogTail tail : tails) {
            tail.reached = Math.max(tail.reached, reached);
            tail.commits = commits;
        }
    }

    /** Routes the deltas of the current commit to the tails that start before it. */
    private static final class Pass implements PendingDeltas.Reader {
        private final Map<Long, LogTail> tails = new HashMap<>();
        private long version;
        private long directories;
        /** The number of tails that have not met a large commit. */
        private int openTails;

        Pass(Collection<LogTail> all) {
            all.forEach(tail -> tails.put(tail.start.mount(), tail));
            openTails = all.size();
        }

        @Override
        public void delta(long mount, long directory, long parent, long entries, long subdirectories, long inodes,
                long bytes, long allocated) {
            LogTail tail = tails.get(mount);
            if (tail == null || version <= tail.reached || tail.largeCommit != 0) {
                return;
            }
            if (directory == DirectoryDeltas.NOT_INLINE) {
                tail.largeCommit = version;
                openTails--;
                return;
            }
            int before = tail.directories();
            tail.changedAt = version;
            tail.deltas.add(directory, parent, entries, subdirectories, inodes, bytes, allocated);
            directories += tail.directories() - before;
        }
    }

    /** Returns the totals at the end of the tail. */
    TotalsView apply() {
        return start.withCommitted(deltas, changedAt, reached, commits);
    }
}
