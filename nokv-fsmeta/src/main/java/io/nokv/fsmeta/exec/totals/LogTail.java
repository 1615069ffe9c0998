package io.nokv.fsmeta.exec.totals;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.watch.Annotations;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The deltas of one mount in the change log after the version of a {@link TotalsView}. Not thread-safe. */
final class LogTail {
    private static final int COMMITS_PER_TICK = 256;

    private final TotalsView start;
    private final DirectoryDeltas deltas = new DirectoryDeltas();
    private long changedAt;
    private long reached;
    private long commits;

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

    /**
     * Fills the tails of different mounts in one pass over the log. It stops before {@code last} once they hold {@code maxDirectories} together.
     *
     * @throws io.nokv.base.error.NokvException VERSION_TOO_OLD if the log no longer reaches back to the oldest start
     */
    static void read(TxnRunner runner, Collection<LogTail> tails, long last, long maxDirectories, Runnable tick) {
        long after = tails.stream().mapToLong(tail -> tail.reached).min().orElse(last);
        if (after >= last) {
            return;
        }
        Pass pass = new Pass(tails);
        long commits = 0;
        long reached = last;
        try (CommitLog.Changes changes = runner.commitLog().changes(after, last)) {
            while (changes.next()) {
                if (++commits % COMMITS_PER_TICK == 0) {
                    tick.run();
                }
                ByteReader in = Annotations.deltas(changes.annotation());
                if (in != null) {
                    pass.version = changes.version();
                    PendingDeltas.decode(in, pass);
                    if (pass.countDirectories() >= maxDirectories) {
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
    private static final class Pass implements LongFunction<@Nullable DirectoryDeltas> {
        private final Map<Long, LogTail> tails = new HashMap<>();
        private long version;
        private long directories;
        /** The deltas that were returned last, and their size at that time. */
        private @Nullable DirectoryDeltas current;
        private int counted;

        Pass(Collection<LogTail> all) {
            all.forEach(tail -> tails.put(tail.start.mount(), tail));
        }

        @Override
        public @Nullable DirectoryDeltas apply(long mount) {
            LogTail tail = tails.get(mount);
            if (tail == null || version <= tail.reached) {
                return null;
            }
            var _ = countDirectories();
            tail.changedAt = version;
            current = tail.deltas;
            counted = tail.deltas.byDirectory.size();
            return tail.deltas;
        }

        long countDirectories() {
            if (current != null) {
                directories += current.byDirectory.size() - counted;
                counted = current.byDirectory.size();
            }
            return directories;
        }
    }

    /** Returns the totals at the end of the tail, or null if one of its commits did not log its deltas. */
    @Nullable
    TotalsView apply() {
        return deltas.isIncomplete() ? null : start.withCommitted(deltas, changedAt, reached, commits);
    }
}
